//! Tests on the portal: what their candidates see, what the public does not, and what thousands of them cost.

use std::{
    fs,
    net::{IpAddr, Ipv4Addr},
    sync::{Arc, atomic::Ordering::Relaxed},
};

use daemon::{Clock as _, ManualClock, SystemClock};
use exams::{Stage, tlog::ProofFile};
use portal_format::{FileName, marks::Head, wire::TestPage};
use protocol::{ids::CandidateId, time::Instant};
use results::candidate_file::CandidateFile;

use super::{
    centre::{ASHA, BINA, Centre, File, START, code},
    running::{Running, eventually},
};
use crate::{
    api::{BoardView, MyExam},
    data::DataDirectory,
    guessing::Visitor,
    library::TestShelf,
    service::{Credentials, Portal},
    settings::PortalSettings,
};

fn head(shows_rank: bool, shown_at: Option<Instant>) -> Head {
    Head {
        title: "Training".into(),
        shows_rank,
        shown_at,
    }
}

fn show(portal: &mut Running, exam: &'static str, publications: Vec<File>, head: &Head) {
    portal.centre.exam = exam;
    for file in portal.centre.test_files(publications, head) {
        portal.upload(&file).assert(204);
    }
}

fn rank(exam: &MyExam) -> Option<u32> {
    exam.result.as_ref().unwrap().marks.as_ref().unwrap().rank
}

#[test]
fn a_candidate_sees_the_marks_of_her_tests_newest_first_until_her_code_is_replaced() {
    let mut portal = Running::with(|_| ());
    show(
        &mut portal,
        "test-pre",
        Vec::new(),
        &head(true, Some(START.plus_ms(-1))),
    );
    show(&mut portal, "test-post", Vec::new(), &head(false, Some(START)));
    portal.restart();
    let mine: Vec<MyExam> = portal.as_candidate(ASHA, "GET /me", b"").json();
    let seen: Vec<_> = mine.iter().map(|one| (one.exam.as_str(), rank(one))).collect();
    assert_eq!(seen, [("test-post", None), ("test-pre", Some(1))]);
    assert!(mine.iter().all(|one| one.is_marks_only && !one.has_sheet));
    assert!(portal.get("/board").json::<BoardView>().exams.is_empty());
    assert!(portal.status().files.is_empty());

    let old = portal.authorization(ASHA);
    portal.centre.codes.insert(ASHA, code(7));
    for exam in ["test-pre", "test-post"] {
        show(&mut portal, exam, Vec::new(), &head(false, Some(START)));
    }
    portal.send("GET /api/v1/me", &[&old], b"").assert(401);
    assert!(portal.exam(ASHA).is_test);
}

#[test]
fn the_answers_of_a_test_are_only_for_its_candidates() {
    let mut portal = Running::with(|_| ());
    let publication = portal.centre.publish(Stage::Interim, START);
    show(&mut portal, "tet", vec![publication], &head(true, None));
    let mine = portal.exam(ASHA);
    assert!(mine.is_test && mine.has_sheet);
    portal.as_candidate(ASHA, "GET /me/tet/sheet", b"").assert(200);
    let stranger = format!("Authorization: Candidate {BINA} {}", code(7));
    for part in ["", "/proof", "/papers/1v1", "/keys/1v1"] {
        let path = format!("/exams/tet/1{part}");
        portal.get(&path).assert(404);
        portal
            .send(&format!("GET /api/v1{path}"), &[&stranger], b"")
            .assert(401);
        let own = portal.as_candidate(ASHA, &format!("GET {path}"), b"");
        assert_eq!(own.assert(200).header("cache-control"), Some("no-store"));
    }
    assert!(portal.get("/board").json::<BoardView>().exams.is_empty());
}

#[test]
fn a_test_under_the_name_of_a_lost_one_shows_nothing_of_that() {
    let mut portal = Running::with(|_| ());
    portal.centre.lineage = vec![1];
    let mut restored = portal.centre.clone();
    let (name, bytes) = portal.centre.publish(Stage::Interim, START);
    let lost = (name.replace(".portal", ".test.portal"), bytes);
    // The publication's own revision is in the lineage of the codes that come with it.
    portal.upload(&lost).assert(204);
    let folder = TestShelf::new(&DataDirectory(portal.data()), &restored.invitation().board_key);
    let published = folder.library("tet").unwrap().catalogue().sound[&name.parse().unwrap()];
    portal.centre.lineage.push(published);
    let mut files = portal.centre.test_files(Vec::new(), &head(true, None));
    files.insert(1, lost.clone());
    for file in &files {
        portal.upload(file).assert(204);
    }
    show(&mut portal, "tet", Vec::new(), &head(true, None));
    portal.as_candidate(ASHA, "GET /me/tet/sheet", b"").assert(200);

    (restored.lineage, restored.revision) = (vec![2], portal.centre.revision);
    portal.centre = restored;
    show(&mut portal, "tet", Vec::new(), &head(true, Some(START)));
    portal.upload(&lost).says(422, "older");
    assert!(portal.exam(ASHA).is_marks_only);
    for path in ["GET /me/tet/sheet", "GET /exams/tet/1/keys/1v1"] {
        portal.as_candidate(ASHA, path, b"").assert(401);
    }
}

#[test]
fn a_test_that_came_without_a_lineage_stays_only_if_the_new_codes_continue_it() {
    // The stored codes have the revision 1, and their publication was made a millisecond after `START`.
    let published = START.0 + 1;
    for (lineage, status) in [
        (vec![1, published], 200),
        (vec![2, published], 401),
        (vec![1, published + 1], 401),
        (vec![1], 401),
    ] {
        let mut portal = Running::with(|_| ());
        let publication = portal.centre.publish(Stage::Interim, START);
        show(&mut portal, "tet", vec![publication], &head(true, None));
        portal.centre.lineage = lineage;
        if status != 200 {
            portal.centre.rounds.clear();
        }
        show(&mut portal, "tet", Vec::new(), &head(true, Some(START)));
        portal.as_candidate(ASHA, "GET /me/tet/sheet", b"").assert(status);
    }
}

#[test]
fn no_reply_has_a_hidden_rank_or_how_the_others_did() {
    let mut portal = Running::with(|_| ());
    let publication = portal.centre.publish(Stage::Interim, START);
    show(&mut portal, "tet", vec![publication], &head(false, None));
    let get = |portal: &Running, path| portal.as_candidate(ASHA, &format!("GET {path}"), b"");
    for path in ["/me", "/marks", "/me/tet/statement"] {
        let hidden = r#""rank":null,"ranked":null,"percentile":null"#;
        get(&portal, path).says(200, hidden);
    }
    let telling = ["/me/tet/proof", "/exams/tet/1", "/exams/tet/1/proof"];
    for path in telling {
        get(&portal, path).assert(404);
    }
    assert!(portal.exam(ASHA).hides_ranks);

    show(&mut portal, "tet", Vec::new(), &head(true, None));
    let proof = ProofFile::parse(&get(&portal, telling[0]).text()).unwrap();
    let signed = CandidateFile::verify(&proof).unwrap().leaf.result.unwrap();
    assert_eq!(rank(&portal.exam(ASHA)), Some(signed.rank));
}

#[test]
fn a_damaged_test_is_asked_for_again() {
    let mut portal = Running::with(|_| ());
    show(&mut portal, "test-pre", Vec::new(), &head(false, Some(START)));
    let listed = |portal: &Running| portal.as_centre("GET /tests", b"").json::<TestPage>().len();
    assert_eq!(listed(&portal), 1);
    let before = portal.status().tests.unwrap().epoch;

    let path = portal.data().join("tests/test-pre/test-pre.marks.portal");
    let mut bytes = fs::read(&path).unwrap();
    bytes[200] ^= 1;
    fs::write(path, bytes).unwrap();
    let shelf = TestShelf::new(
        &DataDirectory(portal.data()),
        &portal.centre.invitation().board_key,
    );
    assert!(
        shelf
            .check_all()
            .unwrap()
            .iter()
            .any(|(_, checked)| checked.is_err())
    );
    eventually(|| portal.status().tests.unwrap().epoch != before);
    assert_eq!(listed(&portal), 0);

    show(&mut portal, "test-pre", Vec::new(), &head(false, Some(START)));
    assert_eq!(listed(&portal), 1);
}

/// Stores `rounds` rounds of `groups` tests, each for 40 people.
fn fill(data: &DataDirectory, centre: &mut Centre, rounds: u32, groups: u32) {
    for test in 0..rounds * groups {
        centre.exam = format!("test-{test}").leak();
        let people = (0..40).map(|place| (CandidateId(test % groups * 40 + place + 1), code(1)));
        centre.codes = people.collect();
        let folder = data.tests().join(centre.exam);
        fs::create_dir_all(&folder).unwrap();
        for (name, bytes) in centre.test_files(Vec::new(), &head(false, Some(START))) {
            let stored = name.parse::<FileName>().unwrap().signed();
            fs::write(folder.join(stored.to_string()), bytes).unwrap();
        }
    }
}

fn resident_megabytes() -> u64 {
    let pages = fs::read_to_string("/proc/self/statm").unwrap();
    pages.split(' ').nth(1).unwrap().parse::<u64>().unwrap() / 256
}

/// `PARIKSHA_FULL=1` takes ten years of a programme. Run it with `--nocapture` for the times.
#[test]
fn a_start_and_a_sign_in_open_only_the_tests_that_they_need() {
    let is_full = std::env::var_os("PARIKSHA_FULL").is_some();
    let (rounds, groups) = if is_full { (120, 1000) } else { (3, 10) };
    let (folder, mut centre) = (tempfile::tempdir().unwrap(), Centre::new(1));
    let data = DataDirectory(folder.path().into());
    fill(&data, &mut centre, rounds, groups);
    let start = |what: &str| {
        let (clock, settings) = (
            Arc::new(ManualClock::at_wall_ms(START.0)),
            PortalSettings::default(),
        );
        let (began_ms, megabytes) = (SystemClock.monotonic_ms(), resident_megabytes());
        let portal = Portal::open(&data, centre.invitation(), &settings, clock).unwrap();
        let opened = portal.tests.shelf.opened.swap(0, Relaxed);
        let (took_ms, more) = (
            SystemClock.monotonic_ms() - began_ms,
            resident_megabytes().saturating_sub(megabytes),
        );
        println!("a start {what} opened {opened} tests, and took {took_ms} ms and {more} MB");
        (portal, opened as u32)
    };
    let (_first, opened) = start("without an index");
    assert_eq!(opened, rounds * groups);
    eventually(|| start("soon after").1 == 0);
    let (portal, _) = start("with an index");

    let credentials = Credentials {
        visitor: Visitor {
            network: IpAddr::from(Ipv4Addr::LOCALHOST).into(),
            stamp: None,
        },
        candidate: CandidateId(41),
        code: code(1),
    };
    let began_us = SystemClock.monotonic_us();
    for _ in 0..10 {
        assert_eq!(portal.my_exams(&credentials).unwrap().len(), rounds as usize);
    }
    println!(
        "a sign-in with {rounds} tests took {} µs",
        (SystemClock.monotonic_us() - began_us) / 10
    );
    portal.tend();
    assert!(serde_json::to_vec(&portal.status()).unwrap().len() < 500);
    assert_eq!(portal.tests.shelf.opened.load(Relaxed), 10 * rounds as usize);
    let (mut listed, mut after) = (0, None::<String>);
    loop {
        let mut page = portal.tests.page(after.as_deref());
        listed += page.len() as u32;
        let Some((last, _)) = page.pop_last() else { break };
        after = Some(last);
    }
    assert_eq!(listed, rounds * groups);

    // The index hides nothing that happened while the portal was off.
    fs::remove_dir_all(data.tests().join("test-1")).unwrap();
    fs::remove_file(data.tests().join("test-2/test-2.marks.portal")).unwrap();
    let (portal, opened) = start("after a loss");
    assert_eq!((opened, portal.tests.status().count as u32), (1, listed - 2));
    assert_eq!(portal.my_exams(&credentials).unwrap().len(), rounds as usize - 1);
    if !is_full {
        let mut index = fs::read(data.tests().join(".index")).unwrap();
        index[50] ^= 1;
        fs::write(data.tests().join(".index"), index).unwrap();
        assert_eq!(start("with a damaged index").1, listed - 1);
    }
}
