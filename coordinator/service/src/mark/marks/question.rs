//! Serves the question that markers read beside the responses. It is part of the paper, so nobody gets it before the
//! paper's release.

use import::sanitise::plain_of;
use ops_api::{MarkedQuestion, mark::marks::GetMarkedQuestion};
use protocol::paper::{Flow, Item, Node, Paper, Text};

use super::not_by_hand;
use crate::{
    Caller, Handler, Service, ServiceError, blocking,
    lookup::{known_sitting, unknown_sitting},
    prepare::papers::publish,
};

impl Handler for GetMarkedQuestion {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (sitting, no) = (known_sitting(&service, self.sitting)?, self.item);
        // Markers do not need the question until the exam is over and there are answers to mark.
        if !caller.has(ops_api::Permission::Content) {
            crate::verdicts::require_exam_over(&service, [sitting].into()).await?;
        }
        // Other groups may sit the same questions later, so a trainer reads only those that she marks.
        if caller.trainer().is_some() && super::by_hand(&service, sitting).await?.item(no).is_none() {
            return Err(not_by_hand(sitting, no));
        }
        let paper = service.centre.read(|state| Some(state.sitting(sitting)?.paper));
        let paper = paper.ok_or_else(|| unknown_sitting(sitting))?;
        if !service.centre.read(|state| state.is_released(paper)) {
            return Err(ServiceError::conflict(format!(
                "paper {paper} is not released, and nobody reads it before that"
            )));
        }
        let paper = blocking::run(move || publish::opened(&service, paper)).await??;
        let item = paper.items.iter().find(|item| item.no == no);
        let item = item.ok_or_else(|| not_by_hand(sitting, no))?;
        Ok(in_plain_text(&paper, item))
    }
}

fn in_plain_text(paper: &Paper, item: &Item) -> MarkedQuestion {
    let passage = item
        .stimulus
        .and_then(|place| paper.stimuli.get(usize::from(place)));
    let plain = |flow: &Flow| -> Text {
        let of_language = |(language, nodes): (&String, &Vec<Node>)| (language.clone(), plain_of(nodes));
        flow.iter().map(of_language).collect()
    };
    let in_order = |text: &Text| {
        let texts = paper.languages.iter().filter_map(|language| text.get(language));
        let mut ordered: Vec<String> = Vec::new();
        for text in texts.chain(text.values()) {
            if !text.is_empty() && !ordered.contains(text) {
                ordered.push(text.clone());
            }
        }
        ordered
    };
    let mut shown = item
        .body
        .values()
        .chain(passage.into_iter().flat_map(Flow::values));
    MarkedQuestion {
        question: in_order(&item.stem),
        passage: in_order(&passage.map_or_default(plain)),
        has_pictures: shown.any(|nodes| has_picture(nodes)),
    }
}

fn has_picture(nodes: &[Node]) -> bool {
    nodes.iter().any(|node| match node {
        Node::Image(_) => true,
        Node::Element(element) => has_picture(&element.content),
        Node::Hottext { content, .. } => has_picture(content),
        Node::Text(_) | Node::Part { .. } | Node::Gap { .. } => false,
    })
}
