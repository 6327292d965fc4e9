//! Finds questions that appear in two papers of a closed exam with different right answers. One of the two shifts would
//! then be marked wrongly. Blocks the thread.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use papers::{
    KeySet,
    answer_key::{ItemStatus, words},
};
use protocol::{
    hash::Hash,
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

/// The number of hexadecimal digits by which a difference's name records the two keys.
const KEYS_DIGITS: usize = 6;

/// A question's copies, in the order of the papers. Each has the index of its paper.
type Copies = Vec<(usize, ItemNo)>;

/// Two copies of a question with different right answers.
struct Difference {
    text: String,
    /// The hash of both keys.
    keys: Hash,
}

/// Describes each question whose right answer differs from that in the first paper in which it counts.
///
/// The map's keys are the names by which the rules accept a difference. One that the closing signed is named by its
/// question, such as `2v1:7`. Any other also has a hash of the two keys, so a name never accepts other keys than
/// officers saw.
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
    let mut shared = BTreeMap::<_, Copies>::new();
    for [first, later] in questions::in_common(service, &papers) {
        shared.entry(first).or_insert_with(|| vec![first]).push(later);
    }
    let concerned: BTreeSet<_> = shared.values().flatten().map(|(group, _)| *group).collect();
    let (mut at_closing, mut current) = (BTreeMap::new(), BTreeMap::new());
    for group in concerned {
        let (paper, name) = (publish::opened(service, papers[group])?, &groups[group].paper);
        let signed = inputs
            .keys
            .iter()
            .find(|one| one.paper == *name)
            .map(|one| &one.set);
        for (answers, set) in [(&mut at_closing, signed), (&mut current, inputs.key(name))] {
            let each = paper.items.iter();
            answers
                .extend(each.filter_map(|item| Some(((group, item.no), right_answer(&paper, item, set?)?))));
        }
    }
    let signed = differences(shared.values(), &at_closing, groups);
    let named = differences(shared.values(), &current, groups)
        .into_iter()
        .map(|(question, found)| {
            if signed.get(&question).is_some_and(|one| one.keys == found.keys) {
                return (question, found.text);
            }
            let keys = found.keys.to_string();
            (format!("{question}-{keys:.KEYS_DIGITS$}"), found.text)
        });
    Ok(named.collect())
}

fn differences<'a>(
    shared: impl Iterator<Item = &'a Copies>,
    answers: &BTreeMap<(usize, ItemNo), RightAnswer>,
    groups: &[PaperGroup],
) -> BTreeMap<String, Difference> {
    let mut found = BTreeMap::new();
    for copies in shared {
        let mut counting = copies
            .iter()
            .filter_map(|copy| Some((&groups[copy.0], answers.get(copy)?)));
        let Some((first_paper, first)) = counting.next() else {
            continue;
        };
        for (paper, other) in counting {
            if first
                .fingerprints
                .iter()
                .any(|print| other.fingerprints.contains(print))
            {
                continue;
            }
            let text = format!(
                "question {} of {} has the key {}, but as question {} of {} it has {}",
                other.item,
                paper.name(),
                other.words,
                first.item,
                first_paper.name(),
                first.words
            );
            let keys = Hash::blake3(format!("{}\n{}", first.json, other.json).as_bytes());
            found.insert(
                format!("{}:{}", paper.paper, other.item),
                Difference { text, keys },
            );
        }
    }
    found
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
        let set = inputs.key(&paper.paper.to_string());
        for item in &paper.items {
            let Some(&identity) = identities.get(&item.no) else {
                continue;
            };
            let own = set
                .and_then(|set| right_answer(paper, item, set))
                .map(|one| one.fingerprints);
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
    /// All accepted keys in their stored form. Unlike `fingerprints`, it is the same in every process.
    json: String,
    fingerprints: Vec<u64>,
}

/// Returns a question's right answer, or `None` if the question is cancelled, because two officers have already decided
/// about it.
fn right_answer(paper: &Paper, item: &Item, set: &KeySet) -> Option<RightAnswer> {
    let key = set.common.items.get(&item.no)?;
    (key.standing == ItemStatus::Counts).then(|| RightAnswer {
        item: item.no,
        words: words(item, key, &paper.languages),
        json: serde_json::json!([key.key, key.also]).to_string(),
        fingerprints: fingerprints::of_key(paper, item, key),
    })
}
