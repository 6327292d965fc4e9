//! The question that markers read beside the responses. It is part of the paper, so nobody gets it before the release.

use axum::extract::{Path, State};
use import::sanitise::plain_of;
use ops_api::MarkedQuestion;
use protocol::paper::{Flow, Item, Node, Paper, Text};

use super::{item_number, not_by_hand};
use crate::service::{
    Api,
    extract::{known_sitting, unknown_sitting},
    long,
    problem::Problem,
    publish,
};

pub(in crate::service) async fn question(
    State(api): State<Api>,
    Path((sitting, item)): Path<(String, String)>,
) -> Result<axum::Json<MarkedQuestion>, Problem> {
    let (sitting, no) = (known_sitting(&api, &sitting)?, item_number(&item)?);
    let paper = api.centre.read(|state| Some(state.sitting(sitting)?.paper));
    let paper = paper.ok_or_else(|| unknown_sitting(sitting))?;
    if !api.centre.read(|state| state.is_released(paper)) {
        return Err(Problem::conflict(format!(
            "paper {paper} is not released, and nobody reads it before that"
        )));
    }
    let paper = long::work(move || publish::opened(&api, paper)).await??;
    let item = paper.items.iter().find(|item| item.no == no);
    let item = item.ok_or_else(|| not_by_hand(sitting, no))?;
    Ok(axum::Json(in_plain_text(&paper, item)))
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
        passage: in_order(&passage.map(plain).unwrap_or_default()),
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
