//! The explanations of a closed test's questions, for its examiner and for the portals. An explanation that was written
//! for another key than the present one is probably wrong, so no candidate sees it.

use std::collections::BTreeSet;

use ops_api::publish::class_marks::{ListExplanations, QuestionExplanation};
use papers::answer_key::question_words;
use portal_format::marks::Explanations;
use results::Inputs;

use super::{handler::on_exam, view::View};
use crate::{
    Caller, Handler, Service, ServiceError, lookup,
    prepare::papers::{publish, tags::Notes},
};

impl Handler for ListExplanations {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        lookup::class_test(&service, &self.exam)?;
        on_exam(&service, &self.exam, |service, exam| {
            let (view, mut all, mut seen) = (View::of(service, exam, None)?, Vec::new(), BTreeSet::new());
            let sittings = view.inputs.decisions.sittings.values();
            let papers: BTreeSet<_> = sittings.map(|one| one.paper.as_str()).collect();
            for paper in papers {
                let mut own = of_paper(service, paper, &view.inputs)?;
                // A make-up has the same questions, and drawn papers share some.
                own.retain(|one| seen.insert((one.question.clone(), one.text.clone(), one.is_outdated)));
                all.extend(own);
            }
            Ok(all)
        })
        .await
    }
}

fn of_paper(
    service: &Service,
    name: &str,
    inputs: &Inputs,
) -> Result<Vec<QuestionExplanation>, ServiceError> {
    let paper = lookup::paper_ref(name)?;
    let mut explanations = Notes::read(service, paper)?.explanations;
    let Some(keys) = inputs.key(name).filter(|_| !explanations.is_empty()) else {
        return Ok(Vec::new());
    };
    let paper = publish::opened(service, paper)?;
    let all = paper.items.iter().filter_map(|item| {
        let own = explanations.remove(&item.no)?;
        Some(QuestionExplanation {
            paper: name.to_owned(),
            item: item.no.0,
            question: question_words(item, &paper.languages),
            is_outdated: own.is_outdated(item.no, keys),
            text: own.text,
            body: own.body,
        })
    });
    Ok(all.collect())
}

/// Returns the explanations of the paper called `name` that fit its key in `inputs`. Blocks the thread.
pub(super) fn fitting(service: &Service, name: &str, inputs: &Inputs) -> Result<Explanations, ServiceError> {
    let (notes, keys) = (Notes::read(service, lookup::paper_ref(name)?)?, inputs.key(name));
    let mut all = Explanations::default();
    for (no, own) in notes.explanations {
        if keys.is_some_and(|keys| !own.is_outdated(no, keys)) {
            all.texts.insert(no, own.text);
            all.bodies
                .extend((!own.body.is_empty()).then_some((no, own.body)));
        }
    }
    Ok(all)
}
