//! Warnings about scores that scoring again would not remove.

use ops_api::{ScoreWarning, WarningKind};
use protocol::{ids::SittingId, merge::LatePolicy};
use state::{ScoreSetKey, State};

use super::affected::Affected;
use crate::{
    query::CANDIDATES_AT_ONCE,
    raft::{Centre, StateDiskError},
    scoring::{score_pages, scorer::RowsChecksum},
};

/// What the stored rows of a set say by themselves.
#[derive(Debug, Default)]
pub(super) struct Stored {
    pub(super) checksum: RowsChecksum,
    under_review: Affected,
    renamed: Affected,
}

impl Stored {
    pub(super) fn read(centre: &Centre, set: ScoreSetKey) -> Result<Self, StateDiskError> {
        let mut stored = Self::default();
        for rows in score_pages::pages(centre, set, CANDIDATES_AT_ONCE)? {
            for row in &rows {
                stored.checksum.add(row);
                if row.review > 0 {
                    stored.under_review.add(row.candidate);
                }
            }
            centre.read(|state| {
                for current in rows.iter().filter_map(|row| state.candidate(row.candidate)) {
                    let sat = state
                        .person(set.sitting, current.id)
                        .filter(|_| !state.is_name_corrected(set.sitting, current.id));
                    if sat.is_some_and(|sat| sat.name != current.name || sat.roll != current.roll) {
                        stored.renamed.add(current.id);
                    }
                }
            });
        }
        Ok(stored)
    }

    pub(super) fn warnings(&self) -> impl Iterator<Item = ScoreWarning> {
        let review = self.under_review.any().map(|who| {
            let text =
                format!("the marks of {who} are incomplete: a person must still mark or decide an answer");
            ScoreWarning::new(WarningKind::Review, text)
        });
        let renamed = self.renamed.any().map(|who| {
            let text =
                format!("the roster has another name or roll number for {who}; the results name who sat");
            ScoreWarning::new(WarningKind::Roster, text)
        });
        review.into_iter().chain(renamed)
    }
}

/// Whether the sitting's paper was withdrawn, and why.
pub(crate) fn withdrawal(state: &State, sitting: SittingId) -> Option<ScoreWarning> {
    let paper = state.sitting(sitting)?.paper;
    let text = format!(
        "its paper {paper} was withdrawn: {}",
        state.withdrawal(paper)?.reason
    );
    Some(ScoreWarning::new(WarningKind::Withdrawn, text))
}

/// Whether the set that stands treats late answers otherwise than this one.
pub(super) fn policy(state: &State, set: ScoreSetKey) -> Option<ScoreWarning> {
    let current = state.current_scores(set.sitting)?.policy;
    let text = match current {
        LatePolicy::CountLate => "the scores that stand count late answers, and these do not",
        LatePolicy::InTimeOnly => "these scores count late answers, and those that stand do not",
    };
    (current != set.policy).then(|| ScoreWarning::new(WarningKind::Policy, text))
}
