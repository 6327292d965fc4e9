//! A programme's round each month, written directly into a state. For ten years of 40,000 people, with the times and the
//! memory, run `PARIKSHA_FULL=1 PARIKSHA_TESTS_VERBOSE=1 tests/run unit state ten_years`.
#![expect(clippy::disallowed_methods, reason = "it measures how long commands take")]

mod history;

use std::{fs, io::Write as _, process, sync::Arc, time::Duration};

use protocol::codec;

use self::history::History;
use super::*;
use crate::{
    EvictedTally, is_resident,
    mark_changes::{ChangePosition, Changed},
    programmes::FLN,
    storage::paged_table::{RowSource, StoredRow},
    tables::ledger::EvictedPrefix,
};

/// Set for the process that only starts from the history, and reports what that took.
const START_FROM_STDIN: &str = "PARIKSHA_TEN_YEARS_START";

/// What a coordinator reads at its start: directories, resident rows, and the summaries of logs and sittings.
type Stored = (
    Vec<(u8, Vec<u8>)>,
    Vec<StoredRow>,
    Vec<(LogId, EvictedPrefix)>,
    Vec<EvictedTally>,
);

fn timed<T>(total: &mut Duration, work: impl FnOnce() -> T) -> T {
    let began = std::time::Instant::now();
    let done = work();
    *total += began.elapsed();
    done
}

fn stored(history: &History) -> Stored {
    let state = &history.state;
    let directory = |(tag, _)| (tag, state.page_directory(tag).unwrap());
    let rows = history.disk.rows.lock().unwrap();
    let resident = rows.iter().filter(|(key, _)| is_resident(key));
    (
        state.page_counts().map(directory).collect(),
        resident
            .map(|(key, value)| (key.clone(), value.clone()))
            .collect(),
        history.logs.clone(),
        history.tallies.clone(),
    )
}

fn start((directories, rows, logs, tallies): &Stored, disk: &Arc<dyn RowSource>) -> State {
    let mut state = State::restore_paged(directories, rows.iter().cloned(), disk).unwrap();
    state.refold(logs.iter().cloned(), []).unwrap();
    state.resume_tallies(tallies.iter().cloned());
    state
}

fn resident_kb() -> usize {
    let pages = fs::read_to_string("/proc/self/statm").unwrap();
    4 * pages.split(' ').nth(1).unwrap().parse::<usize>().unwrap()
}

fn print_start(history: &History) {
    let mut command = process::Command::new(std::env::current_exe().unwrap());
    command
        .args(["ten_years_of", "--nocapture"])
        .env(START_FROM_STDIN, "1");
    let mut child = command.stdin(process::Stdio::piped()).spawn().unwrap();
    let (mut stdin, mut stored) = (child.stdin.take().unwrap(), stored(history));
    // All rows together exceed the codec's limit, and no coordinator reads them as one value.
    let rows = std::mem::take(&mut stored.1);
    let head = codec::encode_large(&stored).unwrap();
    println!("directories and summaries: {} MB", head.len() / 1_000_000);
    let rows = rows.iter().map(|row| codec::encode_large(row).unwrap());
    for piece in std::iter::once(head).chain(rows) {
        stdin
            .write_all(&[&piece.len().to_le_bytes()[..], &piece].concat())
            .unwrap();
    }
    drop(stdin);
    assert!(child.wait().unwrap().success());
}

/// This process is new, so what it grows by is the state's memory. Its disk is empty, so no page may be read.
fn measure_start() {
    let mut bytes = Vec::new();
    std::io::copy(&mut std::io::stdin(), &mut bytes).unwrap();
    let mut rest = bytes.as_slice();
    let mut pieces = std::iter::from_fn(|| {
        let (length, after) = rest.split_first_chunk()?;
        rest = after;
        rest.split_off(..usize::from_le_bytes(*length))
    });
    let mut stored: Stored = codec::decode_large(pieces.next().unwrap()).unwrap();
    stored.1 = pieces.map(|row| codec::decode_large(row).unwrap()).collect();
    let (before_kb, mut took) = (resident_kb(), Duration::ZERO);
    let disk: Arc<dyn RowSource> = Arc::new(paging::Disk::default());
    let state = timed(&mut took, || start(&stored, &disk));
    let (kb, tests) = (resident_kb() - before_kb, state.tests().count());
    println!(
        "{tests} tests: a start takes {took:.1?} and {} MB, {} bytes a test",
        kb / 1000,
        kb * 1024 / tests
    );
}

/// Prints the cost of what the leader's tasks and the board's status ask all the time.
fn print_polls(History { state, now, .. }: &History) {
    let polls: [(&str, &dyn Fn() -> usize); 8] = [
        ("due releases", &|| state.due_releases(*now).len()),
        ("unsettled sittings", &|| state.unsettled_sittings().count()),
        ("live exams", &|| state.live_exams().len()),
        ("a district's feed", &|| state.feed_index_for(PUNE.into()).len()),
        ("no changed marks", &|| {
            state.changes_after(FLN, state.newest_change(FLN), 101).len()
        }),
        ("a first page of marks", &|| {
            state.changes_after(FLN, ChangePosition::default(), 101).len()
        }),
        ("bounds", &|| state.nearly_full().len()),
        ("people by district", &|| state.people_by_district().len()),
    ];
    for (name, poll) in polls {
        let mut took = Duration::ZERO;
        poll();
        timed(&mut took, poll);
        println!("  {name}: {took:.1?}");
    }
}

/// A state from before the upgrade has no revisions, and its closed tests must be listed all the same.
fn check_changes_without_revisions(state: &State) {
    let older = state.rows().filter(|(key, _)| !(127..=129).contains(&key[0]));
    let older = State::restore(older).unwrap();
    let mut closed = Vec::from_iter(state.tests().map(|(exam, _)| Changed::Test(exam)));
    closed.sort_unstable();
    for state in [state, &older] {
        let mut listed = Vec::<(ChangePosition, Changed)>::new();
        loop {
            let after = listed.last().map_or_default(|(position, _)| *position);
            match state.changes_after(FLN, after, 3) {
                page if page.is_empty() => break,
                page => listed.extend(page),
            }
        }
        let mut listed = Vec::from_iter(listed.into_iter().map(|(_, changed)| changed));
        listed.sort_unstable();
        assert_eq!(listed, closed);
    }
}

#[test]
fn ten_years_of_monthly_rounds_fit() {
    if std::env::var_os(START_FROM_STDIN).is_some() {
        return measure_start();
    }
    let is_full = std::env::var_os("PARIKSHA_FULL").is_some();
    let (rounds, groups) = if is_full { (120, 1000) } else { (4, 4) };
    let mut history = History::new(groups);
    for number in 1..=rounds {
        let [making, ending] = history.hold_round(number).map(|took| took / groups);
        if number % 12 == 0 {
            println!("round {number}: making a test takes {making:.1?}, and ending it {ending:.1?}");
        }
        if [12, 24, 120].contains(&number) {
            print_polls(&history);
            print_start(&history);
        }
    }
    assert!(history.state.active_sittings().count() <= 2 * groups as usize + 1);
    assert_eq!(history.state.nearly_full(), []);

    // Each round may be repeated in all its groups, or have 100,000 people, within the examiners' three quarters.
    let capacity = history.state.registry.capacity();
    let least = [capacity.exams, capacity.papers, capacity.sittings]
        .into_iter()
        .min();
    assert!(least.unwrap() * 3 / 4 > 120 * 2500 && capacity.registrations * 3 / 4 > 120 * 100_000);

    if !is_full {
        let disk: Arc<dyn RowSource> = history.disk.clone();
        let started = start(&stored(&history), &disk);
        assert_eq!(started.loaded_rows(), 0);
        assert!(started.registry == history.state.registry && started.blobs == history.state.blobs);
        check_changes_without_revisions(&history.state);
    }
}
