//! Finds questions that appear in two papers of a closed exam with different right answers. One of the two shifts would
//! then be marked wrongly. Blocks the thread.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use papers::answer_key::{ItemStatus, words};
use protocol::{
    ids::ItemNo,
    paper::{Item, Paper},
};
use results::{Inputs, PaperGroup};

use crate::{
    Service, ServiceError, lookup,
    prepare::{
        papers::publish,
        questions::{self, fingerprints},
    },
};

/// Describes each question whose right answer differs from that in the first paper that contains it. The map's keys are
/// the questions' names as the rules write them, such as `2v1:7`.
pub(super) fn find(
    service: &Service,
    inputs: &Inputs,
    groups: &[PaperGroup],
) -> Result<BTreeMap<String, String>, ServiceError> {
    if groups.len() < 2 {
        return Ok(BTreeMap::new());
    }
    let papers = groups.iter().map(|one| lookup::paper_ref(&one.paper));
    let papers = papers.collect::<Result<Vec<_>, _>>()?;
    let pairs = questions::in_common(service, &papers);
    let mut keys = BTreeMap::new();
    for group in pairs
        .iter()
        .flatten()
        .map(|(group, _)| *group)
        .collect::<BTreeSet<_>>()
    {
        let paper = publish::opened(service, papers[group])?;
        let each = paper.items.iter();
        keys.extend(each.filter_map(|item| Some(((group, item.no), right_answer(&paper, item, inputs)?))));
    }
    let differing = pairs.into_iter().filter_map(|[earlier, later]| {
        let (one, other) = (keys.get(&earlier)?, keys.get(&later)?);
        let (its_paper, paper) = (&groups[earlier.0], &groups[later.0]);
        let text = format!(
            "question {} of {} has the key {}, but as question {} of {} it has {}",
            other.item,
            paper.name(),
            other.words,
            one.item,
            its_paper.name(),
            one.words
        );
        one.fingerprints
            .iter()
            .all(|print| !other.fingerprints.contains(print))
            .then(|| (format!("{}:{}", paper.paper, other.item), text))
    });
    Ok(differing.collect())
}

/// Collects the keys of several exams, to find the questions that they marked differently.
#[derive(Default)]
pub(super) struct AcrossExams {
    /// The fingerprints of each question's first key, by its identity. `None` stands for a cancelled question.
    first: HashMap<u64, Option<Vec<u64>>>,
    pub(super) differing: BTreeSet<u64>,
}

impl AcrossExams {
    /// Adds a paper's keys as `inputs` has them. `identities` has a number for each question that is the same in all papers.
    pub(super) fn add(&mut self, paper: &Paper, identities: &BTreeMap<ItemNo, u64>, inputs: &Inputs) {
        for item in &paper.items {
            let Some(&identity) = identities.get(&item.no) else {
                continue;
            };
            let own = right_answer(paper, item, inputs).map(|one| one.fingerprints);
            let first = self.first.entry(identity).or_insert_with(|| own.clone());
            let mut prints = own.iter().flatten();
            if *first != own && !prints.any(|print| first.iter().flatten().any(|one| one == print)) {
                self.differing.insert(identity);
            }
        }
    }
}

struct RightAnswer {
    item: ItemNo,
    words: String,
    fingerprints: Vec<u64>,
}

/// Returns a question's right answer, or `None` if the question is cancelled, because two officers have already decided
/// about it.
fn right_answer(paper: &Paper, item: &Item, inputs: &Inputs) -> Option<RightAnswer> {
    let key = inputs.key(&paper.paper.to_string())?.common.items.get(&item.no)?;
    (key.standing == ItemStatus::Counts).then(|| RightAnswer {
        item: item.no,
        words: words(item, key, &paper.languages),
        fingerprints: fingerprints::of_key(paper, item, key),
    })
}
