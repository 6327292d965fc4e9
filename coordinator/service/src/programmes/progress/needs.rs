//! Sums up what a round's tests need, with one entry for each kind however many tests have it.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::PoisonError,
};

use daemon::Clock as _;
use ops_api::programmes::progress::{Need, NeedKind, RoundStage};
use papers::plural::counted;
use protocol::{exam::ExamId, ids::ItemNo, wording::first_few};
use state::{ScriptId, State};

use super::test_progress::{OVERDUE_AFTER_MS, TestProgress};
use crate::{
    Service, blocking,
    close::endings,
    prepare::{questions::disagreements, venues::names::some_of},
    publish::results,
};

/// How long a search for disagreeing keys is reused, and how long after a closing the first is made.
const KEYS_SEARCHED_EVERY_MS: u64 = 60_000;

/// How many answers of [`is_marked`] are cached.
const MARKED_TESTS_MAX: usize = 50_000;

/// In how many tests without any mark one request looks whether all essays are blank. Later requests look in the rest.
const UNMARKED_COMPUTED_MAX: usize = 10;

/// Spares a district whose line is cut the further need that its later tests are not connected.
pub(super) fn report_cut_lines_once(tests: &mut [TestProgress]) {
    for own in tests.chunk_by_mut(|one, other| one.row.district == other.row.district) {
        if own.iter().any(|one| one.row.needs.contains(&NeedKind::CutLine)) {
            for one in own {
                one.row.needs.retain(|kind| *kind != NeedKind::NotConnected);
            }
        }
    }
}

/// Notes why closed tests show no marks. The tests of a slot have the same questions, so one of them stands for all.
pub(super) async fn explain_unshown(service: &Service, tests: &mut [TestProgress]) {
    let now = service.now();
    let has_portal = service
        .centre
        .read(|state| !state.portal_board().portals.is_empty());
    let (mut essays, mut keys, mut room) = (BTreeMap::new(), BTreeMap::new(), UNMARKED_COMPUTED_MAX);
    for test in tests.iter_mut().filter(|one| one.row.stage == RoundStage::Closed) {
        let (exam, closed_ms) = (
            ExamId::of(&test.row.test),
            now.since_ms(test.closed_at.unwrap_or(now)),
        );
        // The key stays sealed until the closing is signed.
        if !service
            .centre
            .read(|state| state.is_closing_complete(exam) && state.is_closed(test.row.sitting))
        {
            continue;
        }
        let has_essays = *essays
            .entry(test.slot)
            .or_insert_with(|| endings::has_essays(service, exam));
        let is_late = closed_ms > KEYS_SEARCHED_EVERY_MS as i64;
        if is_late && !keys.contains_key(&test.slot) {
            keys.insert(test.slot, keys_disagree(service, exam).await);
        }
        let need = match () {
            () if keys.get(&test.slot) == Some(&true) => NeedKind::Keys,
            () if has_essays && !is_marked(service, test, &mut room).await => NeedKind::Essays,
            () if !has_portal => NeedKind::NoPortal,
            () if has_essays => NeedKind::Marked,
            () if closed_ms > OVERDUE_AFTER_MS => NeedKind::Waiting,
            () => continue,
        };
        test.row.needs.push(need);
        test.row.needs.sort_unstable();
    }
}

/// Whether all essays of a closed test are marked. Its result is computed only after a new mark or a new closing.
/// `room` is what is left of [`UNMARKED_COMPUTED_MAX`].
async fn is_marked(service: &Service, test: &TestProgress, room: &mut usize) -> bool {
    let (exam, sitting) = (ExamId::of(&test.row.test), test.row.sitting);
    let marks = service
        .centre
        .read(|state| state.marked_scripts_from(sitting, ItemNo(0), ScriptId(0)).count());
    let (key, cache) = ((exam, test.closed_at, marks), &service.caches.marked_tests);
    let lock = || cache.lock().unwrap_or_else(PoisonError::into_inner);
    if let Some(known) = lock().get(&key) {
        return *known;
    }
    if marks == 0 {
        let Some(rest) = room.checked_sub(1) else {
            return false;
        };
        *room = rest;
    }
    let worker = service.clone();
    let Ok(Ok(found)) = blocking::run(move || results::is_fully_marked(&worker, exam)).await else {
        return false;
    };
    let mut all = lock();
    if all.len() >= MARKED_TESTS_MAX {
        all.clear();
    }
    all.insert(key, found);
    found
}

/// A search that fails finds nothing. The test then counts as waiting, and its own page reports the error.
async fn keys_disagree(service: &Service, exam: ExamId) -> bool {
    let version = (
        service.clock.monotonic_ms() / KEYS_SEARCHED_EVERY_MS,
        service.centre.read(State::last_ruling).into(),
    );
    let worker = service.clone();
    let search = async {
        Ok(!blocking::run(move || disagreements::in_test(&worker, exam))
            .await??
            .is_empty())
    };
    let found = service.caches.disagreeing_keys.get(exam, version, search).await;
    found.is_ok_and(|found| *found)
}

/// `problems` are those of the task that makes the round's tests.
pub(super) fn of_round(state: &State, problems: &[String], tests: &[TestProgress]) -> Vec<Need> {
    let mut by_kind = BTreeMap::<_, Vec<_>>::new();
    if !problems.is_empty() {
        by_kind.insert(NeedKind::Planning, Vec::new());
    }
    for test in tests {
        for kind in &test.row.needs {
            by_kind.entry(*kind).or_default().push(test);
        }
    }
    let need = |(kind, own): (NeedKind, Vec<&TestProgress>)| {
        let (who, remedy) = remedy(kind);
        Need {
            kind,
            who: who.to_owned(),
            text: text(state, kind, problems, &own),
            remedy: remedy.to_owned(),
            tests: own.len() as u32,
            first_test: own.first().map(|one| one.row.test.clone()),
        }
    };
    by_kind.into_iter().map(need).collect()
}

fn text(state: &State, kind: NeedKind, problems: &[String], own: &[&TestProgress]) -> String {
    let names = |name: fn(&TestProgress) -> &String| -> BTreeSet<String> {
        own.iter().map(|one| name(one).clone()).collect()
    };
    let districts = some_of(names(|one| &one.row.district));
    let tests = counted(own.len(), "test", "tests");
    match kind {
        NeedKind::Planning => format!(
            "Not every test follows the round and the list: {}.",
            some_of(problems.to_vec())
        ),
        NeedKind::BoardsDay => {
            format!("{tests} in {districts} cannot start, because the board has that day.")
        }
        NeedKind::NotConnected => format!("No exam server is connected in {districts}, for {tests}."),
        NeedKind::CutLine => {
            let since = own.iter().map(|one| one.known_until).min().flatten();
            let since =
                since.map_or_default(|at| format!(" since {}", state.zone().format(at, "%-d %b, %H:%M")));
            format!("The line to {districts} is cut or slow, so nothing is known of {tests}{since}.")
        }
        NeedKind::Undelivered => {
            let nodes = own
                .iter()
                .flat_map(|one| &one.awaited)
                .filter_map(|id| state.node(*id));
            let nodes = some_of(nodes.map(|node| node.name.clone()).collect::<BTreeSet<_>>());
            format!("The answers of {tests} have not all arrived from {nodes}.")
        }
        NeedKind::Waiting => format!("{tests} will not go on without a manager."),
        NeedKind::Keys => format!("A question of {tests} has different keys, so no marks are shown."),
        NeedKind::HeldMarks => {
            let people: u64 = own.iter().map(|one| one.held).sum();
            format!(
                "The marks of {} are held back, in {tests}.",
                counted(people, "person", "people")
            )
        }
        NeedKind::Essays => format!("The marks of {tests} wait for essays."),
        NeedKind::Marked => format!("No essay of {tests} is left to mark, but the marks are not shown."),
        NeedKind::NoPortal => format!("There is no portal that could show the marks of {tests}."),
        NeedKind::NotActivated => {
            let trainers = names(|one| &one.row.trainer);
            let count = counted(trainers.len(), "trainer has", "trainers have");
            format!("{count} not activated their account: {}.", first_few(trainers, 3))
        }
    }
}

/// Returns who must act, and how.
fn remedy(kind: NeedKind) -> (&'static str, &'static str) {
    match kind {
        NeedKind::Planning => (
            "manager",
            "Mend the list, or move the round. The main server keeps trying.",
        ),
        NeedKind::BoardsDay => ("manager", "Move the round to another day."),
        NeedKind::NotConnected => (
            "engineer",
            "Have the exam servers switched on and connected. A test cannot start without a line, because its paper is unlocked only then.",
        ),
        NeedKind::CutLine => (
            "engineer",
            "Ask the district whether people are sitting. A test that opened before the cut goes on, and closes once its answers have arrived. \
             Later tests cannot start without the line or a bundle made after their opening. Move them in time, or else use Start late or Hold again.",
        ),
        NeedKind::Undelivered => (
            "engineer",
            "Have each of these exam servers switched on and connected. The tests then close by themselves.",
        ),
        NeedKind::Waiting => ("manager", "Each test says what it waits for."),
        NeedKind::Keys => (
            "manager",
            "Choose the right key among the programme's corrections.",
        ),
        NeedKind::HeldMarks => ("manager", "Decide in each test whether the late answers count."),
        NeedKind::Essays => (
            "trainer",
            "Mark the essays in the console, and then show the marks.",
        ),
        NeedKind::Marked => ("trainer", "Open each test's marks in the console, and show them."),
        NeedKind::NoPortal => ("officer", "Add a portal. The marks then follow."),
        NeedKind::NotActivated => (
            "manager",
            "Hand out their invitations, or print their slips for them.",
        ),
    }
}
