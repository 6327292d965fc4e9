//! The candidates of some sittings in eight bytes each, for counts that are made again and again.

use std::collections::{BTreeMap, BTreeSet};

use protocol::{exam::ExamId, ids::CandidateId, site::Site};
use state::{Group, State};

#[derive(Debug, Default)]
pub(crate) struct RosterIndex {
    /// Candidates who are listed alike have the same sittings, resits apart.
    pub(crate) groups: Vec<Vec<Listed>>,
    /// In ascending order, each with the index of its group.
    pub(crate) candidates: Vec<(CandidateId, u32)>,
    known: BTreeMap<Vec<Listed>, u32>,
}

/// How the roster or one exam has a candidate.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Listed {
    /// Whose nodes serve them.
    pub(crate) site: Site,
    pub(crate) is_removed: bool,
    pub(crate) group: Group<String>,
}

impl RosterIndex {
    /// `ids` continue the ascending order. `lists` are the sittings' exams, with `None` for the roster.
    pub(crate) fn extend(&mut self, state: &State, lists: &BTreeSet<Option<ExamId>>, ids: &[CandidateId]) {
        for &id in ids {
            let listed = lists.iter().filter_map(|exam| state.entrant(*exam, id));
            let group: Vec<_> = listed
                .map(|one| Listed {
                    site: state
                        .site_of_candidate(one.group.exam(), id)
                        .unwrap_or(one.district.into()),
                    is_removed: one.is_removed,
                    group: one.group.owned(),
                })
                .collect();
            if group.is_empty() {
                continue;
            }
            let index = self.known.entry(group).or_insert_with_key(|group| {
                self.groups.push(group.clone());
                self.groups.len() as u32 - 1
            });
            self.candidates.push((id, *index));
        }
    }
}
