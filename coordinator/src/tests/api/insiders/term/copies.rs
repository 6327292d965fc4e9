//! Keeps a copy of each owner's marks by the list of changes alone, as a connected system would.

use std::collections::BTreeMap;

use ops_api::publish::{
    changes::{ChangedTest, MarkChanges, MarksStatus},
    class_marks::MarkList,
};
use protocol::history::HistoryId;
use results::OutOf;

use super::{
    super::board::{Board, refused},
    findings::{Breach, View},
    steps::Examiner,
};

/// What the owners' programs have stored.
#[derive(Default)]
pub(super) struct Copies {
    cursors: BTreeMap<Examiner, String>,
    tests: BTreeMap<String, ChangedTest>,
}

/// Pages of two make most catching up take several.
fn path(owner: Examiner, cursor: &str) -> String {
    let programme = if owner == Examiner::Programme {
        "&programme=fln"
    } else {
        ""
    };
    format!("changes?limit=2&cursor={cursor}{programme}")
}

impl Copies {
    pub(super) async fn catch_up(&mut self, board: &Board, owner: Examiner) {
        let cursor = self.cursors.entry(owner).or_default();
        loop {
            let page = board.get(owner.account(), &path(owner, cursor)).await;
            let page: MarkChanges = serde_json::from_value(page.unwrap()).unwrap();
            self.tests
                .extend(page.tests.into_iter().map(|one| (one.name.clone(), one)));
            *cursor = page.cursor;
            if !page.has_more {
                return;
            }
        }
    }

    /// The restored centre must refuse every cursor, and the programs then begin with empty copies.
    pub(super) async fn start_again(&mut self, board: &Board) {
        let is_restored = |state: &state::State| (state.history_id() != HistoryId::default()).then_some(());
        board.cluster.until(is_restored).await;
        for (owner, cursor) in std::mem::take(self).cursors {
            let reply = board.get(owner.account(), &path(owner, &cursor)).await;
            refused(reply, "was restored since");
        }
    }

    /// The rules compare the list with the model, so a copy that equals the list is right.
    pub(super) fn compare(&self, name: &str, list: &MarkList) -> Option<(Breach, String)> {
        let rows = self.tests.get(name).map_or(&[][..], |test| &test.marks);
        let copied = rows.iter().filter_map(|row| {
            let marks = row.total.zip(row.max).map(|(total, max)| OutOf { total, max });
            let is_absent = row.status == MarksStatus::Absent;
            (!is_absent).then_some((row.candidate, marks))
        });
        let listed = list.people.iter().map(|one| &one.result).filter_map(|result| {
            let is_absent = matches!(
                result.status,
                results::Status::Absent | results::Status::Cancelled
            );
            (!is_absent).then_some((result.candidate, result.marks))
        });
        let (mut copied, listed): (BTreeMap<_, _>, BTreeMap<_, _>) = (copied.collect(), listed.collect());
        // Somebody who joined the test after its closing has no sheet, and so is only in the copy.
        copied
            .retain(|id, marks| marks.is_some() || list.people.iter().any(|one| one.result.candidate == *id));
        let details = format!("the copy of {name} has {copied:?}, and its list {listed:?}");
        (copied != listed).then_some((Breach::WrongMark(View::Copy), details))
    }
}
