//! Works out which actions are currently possible for a sitting, using the same rules that would refuse them. The
//! console offers no others.

use std::collections::BTreeSet;

use ops_api::exam_day::amendments::SittingAction;
use protocol::{amendment::Message, sitting::Sitting, time::Instant};
use state::{Change, State};

pub(super) fn actions(state: &State, original: &Sitting, now: Instant) -> BTreeSet<SittingAction> {
    let notice = Message {
        question: None,
        text: String::new(),
        translations: [].into(),
    };
    let changes = [
        (SittingAction::Move, Change::Move(now)),
        (SittingAction::StartLate, Change::StartLate(0)),
        (SittingAction::MoreTime, Change::MoreTime(0)),
        (SittingAction::Notice, Change::Notice(notice)),
        (SittingAction::Paper, Change::Paper(original.paper)),
        (SittingAction::Cancel, Change::Cancel),
    ];
    let mut possible: BTreeSet<_> = changes
        .into_iter()
        .filter(|(_, change)| state.all_terms(original).any(|terms| terms.allows(change, now)))
        .map(|(action, _)| action)
        .collect();
    if state.is_closed(original.id) || original.exam().is_none() {
        possible.retain(|action| *action == SittingAction::Cancel);
    } else if state.check_replannable(original.id).is_ok() {
        possible.insert(SittingAction::Replan);
    }
    possible
}
