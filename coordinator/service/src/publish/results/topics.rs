//! Reads the topics of a closed exam's questions. Everything here blocks the thread.

use std::collections::BTreeMap;

use exams::blueprint::Tags;
use protocol::ids::{ItemNo, PaperRef};
use results::report::{OwnTopic, PaperFacts, ShownParts, own_topics, shown_parts, topics::Kinds};

use super::view::View;
use crate::{
    Service, ServiceError, lookup,
    prepare::papers::{answer_key, tags},
};

/// Returns a paper's tags. A paper from before 0.7.0 has none stored, and gets its sections.
pub(super) fn tags_of(service: &Service, paper: PaperRef) -> Result<BTreeMap<ItemNo, Tags>, ServiceError> {
    let mut all = tags::read(service, paper)?;
    if all.is_empty() {
        for section in answer_key::newest(service, paper)?.common.sections {
            for item in &section.items {
                all.entry(*item)
                    .or_default()
                    .insert(("section".into(), section.name.clone()));
            }
        }
    }
    Ok(all)
}

/// Returns the tags of each paper on which somebody has marks, by its version. The fingerprints are left empty.
pub(super) fn papers_of(
    service: &Service,
    view: &View,
) -> Result<BTreeMap<String, PaperFacts>, ServiceError> {
    let each = view.results.papers.iter().map(|group| {
        let tags = tags_of(service, lookup::paper_ref(&group.paper)?)?;
        Ok((
            group.paper.clone(),
            PaperFacts {
                tags,
                ..PaperFacts::default()
            },
        ))
    });
    each.collect()
}

/// Returns each candidate's marks by topic, in the order of the table's entries.
pub(super) fn of_each_candidate(service: &Service, view: &View) -> Result<Vec<Vec<OwnTopic>>, ServiceError> {
    let papers = papers_of(service, view)?;
    let exam = (&view.sheets.table, &view.inputs, &view.results);
    own_topics(exam, &papers, usual_kind(&papers)).map_err(ServiceError::fault)
}

/// Returns the sections and topics that each candidate may see without the key, in the same order.
pub(super) fn without_key(service: &Service, view: &View) -> Result<Vec<ShownParts>, ServiceError> {
    let papers = papers_of(service, view)?;
    let exam = (&view.sheets.table, &view.inputs, &view.results);
    shown_parts(exam, &papers, usual_kind(&papers)).map_err(ServiceError::fault)
}

/// Returns the kind of tag that a report has by default. It is empty if the questions have no tags.
fn usual_kind(papers: &BTreeMap<String, PaperFacts>) -> &'static str {
    let mut kinds = Kinds::default();
    for tags in papers.values().flat_map(|paper| paper.tags.values()) {
        kinds.add(tags);
    }
    kinds.usable().first().copied().unwrap_or_default()
}
