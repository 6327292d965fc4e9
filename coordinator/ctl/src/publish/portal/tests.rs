//! Times as they are typed, what `portal status` says and returns, and sticks that are pulled or damaged.

use std::{fs, path::Path};

use bytes::Bytes;
use clap::Parser;
use ops_api::publish::objections::ObjectionsImported;
use portal_format::{
    FileName,
    objections::{LIST_BYTES_MAX, evidence_path, list_path},
    wire::{PAGE_BYTES, Page},
};
use protocol::{hash::Hash, ids::CandidateId};
use serde_json::json;

use super::*;

const HOUR: i64 = 3_600_000;

#[derive(Parser)]
struct Line {
    #[command(subcommand)]
    command: PortalCommand,
}

fn parse(line: &str) -> Option<PortalCommand> {
    let words = ["portal"].into_iter().chain(line.split_whitespace());
    Line::try_parse_from(words).ok().map(|line| line.command)
}

fn row(is_current: bool, problems: &[&str]) -> PortalRow {
    let state = if is_current { "held" } else { "sending" };
    let row = json!({
        "url": "https://a.example.org", "is_offline": false, "takes_objections": true, "version": "0.5.0\u{1b}[2J",
        "is_current": is_current, "uncollected": [], "problems": problems,
        "files": [{"file": {"name": "board.portal", "revision": 1}, "state": state}],
    });
    serde_json::from_str(&row.to_string()).unwrap()
}

fn put(path: &Path, bytes: &[u8]) {
    fs::create_dir_all(path.parent().unwrap()).unwrap();
    fs::write(path, bytes).unwrap();
}

#[test]
fn a_closing_time_counts_from_going_live_or_from_now_once_that_is_past() {
    for (flags, held, expected) in [
        ("", None, (None, None)),
        ("--objections-until +1d", None, (None, Some(34))),
        ("--at +2h --objections-until +1d", Some(20), (Some(12), Some(36))),
        ("--objections-until +1d", Some(20), (None, Some(44))),
        ("--objections-until +1d", Some(3), (None, Some(34))),
        ("--at +1d --objections-until 17:30", None, (Some(34), Some(36))),
    ] {
        let Some(PortalCommand::Schedule(options)) = parse(&format!("schedule tet-1 1 {flags}")) else {
            panic!("{flags}");
        };
        let new = timing(
            &options,
            &protocol::zone::Zone::INDIA,
            held.map(|hours| hours * HOUR),
            10 * HOUR,
        )
        .unwrap();
        let hours = |at: Option<i64>| at.map(|at| at / HOUR);
        assert_eq!(
            (hours(new.live_at), hours(new.objections_until)),
            expected,
            "{flags}"
        );
    }
    assert!(parse("schedule tet-1").is_some() && parse("schedule tet-1 --at now").is_none());
    assert!(parse("status --wait --timeout 90s").is_some() && parse("status --timeout 90s").is_none());
}

#[test]
fn a_problem_always_fails_and_a_file_on_its_way_only_after_a_wait() {
    let offline = PortalRow {
        is_offline: true,
        ..row(false, &[])
    };
    for (rows, without_wait, with_wait) in [
        (vec![row(true, &[]), offline], true, true),
        (vec![row(true, &[]), row(false, &[])], true, false),
        (vec![row(true, &["its disk is full"])], false, false),
        (vec![], true, false),
    ] {
        assert_eq!(verdict(&rows, None).is_ok(), without_wait, "{rows:?}");
        assert_eq!(
            verdict(&rows, Some(Duration::ZERO)).is_ok(),
            with_wait,
            "{rows:?}"
        );
    }
}

#[test]
fn what_a_portal_says_stays_within_its_line() {
    assert_eq!(
        view::portals(&[row(false, &["no\nup to date"])]),
        "https://a.example.org: not up to date; version 0.5.0 [2J; takes the objections\n  is getting: board.portal\n  PROBLEM: no up to date"
    );
}

#[tokio::test]
async fn a_download_that_breaks_off_leaves_the_file_that_the_stick_had() {
    let stick = tempfile::tempdir().unwrap();
    put(
        &stick.path().join(".board.portal.part"),
        b"left by a stick that was pulled",
    );
    let piece = |text: &'static str| Ok(Some(Bytes::from(text)));
    let broken = Err(Failure::Unreachable("the answer broke off".into()));
    for (pieces, is_whole) in [
        (vec![piece("fir"), piece("st"), Ok(None)], true),
        (vec![piece("sec"), broken], false),
    ] {
        let mut pieces = pieces.into_iter();
        let written = stick::write_whole(stick.path(), &FileName::Board, async || pieces.next().unwrap());
        assert_eq!(written.await.is_ok(), is_whole);
        assert_eq!(fs::read(stick.path().join("board.portal")).unwrap(), b"first");
        assert_eq!(fs::read_dir(stick.path()).unwrap().count(), 1);
    }
}

#[tokio::test]
async fn lists_go_in_pages_past_whatever_else_is_on_the_stick() {
    let stick = tempfile::tempdir().unwrap();
    let root = stick.path();
    assert!(
        stick::lists(root)
            .unwrap_err()
            .to_string()
            .contains("pariksha-portal export")
    );
    for (id, bytes) in [(9, 5), (10, PAGE_BYTES), (11, LIST_BYTES_MAX + 1), (100, 5)] {
        put(&list_path(root, "tet-1", CandidateId(id)), &vec![1; bytes]);
    }
    for other in [
        "tet-1/._9",
        "tet-1/9.new",
        "tet-1/009",
        "tet-1/12/a",
        ".Trashes/1",
        "notes.txt",
    ] {
        put(&root.join("objections").join(other), b"other");
    }
    let [(exam, candidates)] = <[_; 1]>::try_from(stick::lists(root).unwrap()).unwrap();
    let mut pages = Vec::new();
    let send = async |page: Page| {
        pages.push(page.lists.iter().map(|list| list.candidate.0).collect::<Vec<_>>());
        Ok(ObjectionsImported {
            new: 2,
            ..ObjectionsImported::default()
        })
    };
    let done = stick::send_lists((root, &exam), &candidates, send, &Output::new(true))
        .await
        .unwrap();
    assert_eq!(pages, [vec![9, 10], vec![100]]);
    assert_eq!(
        view::collected(&[(exam, done)].into()),
        "exam tet-1: 4 objections are new or changed, and 0 were known\n  NOT TAKEN: those of candidates 11, 12"
    );
}

#[test]
fn evidence_is_found_by_its_id_alone() {
    let stick = tempfile::tempdir().unwrap();
    let (root, id) = (stick.path(), Hash::blake3(b"a"));
    put(&evidence_path(root, "tet-1", CandidateId(7), id), b"sealed");
    put(&root.join(format!("evidence/tet-1/._7-{id}")), b"other");
    assert_eq!(stick::read_evidence(root, "tet-1", id).unwrap(), b"sealed");
    assert!(stick::read_evidence(root, "tet-1", Hash::ZERO).is_err());
    assert!(stick::read_evidence(root, "../evidence/tet-1", id).is_err());
}
