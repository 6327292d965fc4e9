//! A portal whose disk goes bad says that it has a fault. It never shows an outdated result, or calls a right code wrong.

use std::{fs, os::unix::fs::FileExt as _, path::Path};

use exams::{Hold, Stage};
use portal_format::{marks::Head, wire::TestPage};

use super::{
    centre::{ASHA, File, START},
    running::{Running, eventually},
};
use crate::api::{MyExam, Refusal};

type Fault = fn(&Path);

fn flip(path: &Path, place: impl Fn(&[u8]) -> usize) {
    let bytes = fs::read(path).unwrap();
    let (place, file) = (place(&bytes), fs::File::options().write(true).open(path));
    file.unwrap()
        .write_all_at(&[bytes[place] ^ 1], place as u64)
        .unwrap();
}

/// Asha's is the first encrypted value of a file.
fn damage_record(path: &Path) {
    flip(path, |bytes| {
        bytes.windows(4).position(|some| some == b"PKW\x01").unwrap() + 20
    });
}

fn damage_start(path: &Path) {
    flip(path, |_| 0);
}

fn empty(path: &Path) {
    fs::write(path, b"").unwrap();
}

fn remove(path: &Path) {
    fs::remove_file(path).unwrap();
}

fn refusal(portal: &Running) -> Refusal {
    portal.as_candidate(ASHA, "GET /me", b"").refusal(500)
}

/// Shows a test with these publications, or marks only if there is none, and returns its files.
fn show_test(portal: &mut Running, name: &'static str, stages: &[Stage]) -> Vec<File> {
    portal.centre.exam = name;
    let publish = |stage: &Stage| portal.centre.publish(*stage, START);
    let publications = stages.iter().map(publish).collect();
    let head = Head {
        title: "Training".into(),
        shows_rank: true,
        shown_at: stages.is_empty().then_some(START),
    };
    let files = portal.centre.test_files(publications, &head);
    send(portal, &files);
    files
}

fn send(portal: &Running, files: &[File]) {
    for file in files {
        portal.upload(file).assert(204);
    }
}

#[test]
fn damage_in_an_exams_files_is_a_fault_until_the_centre_has_sent_them_again() {
    let mut portal = Running::with(|settings| settings.guessing.failures_per_number = 100);
    portal.centre.correct_the_key();
    portal.publish(Stage::Final);
    portal.centre.order(Hold::Disqualify, ASHA);
    let revised = portal.publish(Stage::Correction);
    let [_, codes, schedule] = portal.centre.small_files();
    send(&portal, &[codes.clone(), schedule.clone()]);
    let cases: [(&File, Fault); 7] = [
        (&revised, damage_record),
        (&revised, empty),
        (&revised, remove),
        (&codes, damage_start),
        (&codes, empty),
        (&codes, remove),
        (&schedule, empty),
    ];
    for (file, fault) in cases {
        fault(&portal.data().join("files").join(&file.0));
        portal.restart();
        assert_eq!(refusal(&portal), Refusal::Storage, "{}", file.0);
        portal
            .as_candidate(ASHA, "GET /me/tet/statement", b"")
            .assert(500);
        eventually(|| !portal.status().files.contains_key(&file.0.parse().unwrap()));
        portal.upload(file).assert(204);
        assert_eq!(portal.exam(ASHA).publication.stage, Stage::Correction);
    }
}

#[test]
fn damage_in_a_tests_files_is_a_fault_until_the_centre_has_sent_them_again() {
    let mut portal = Running::with(|settings| settings.guessing.failures_per_number = 100);
    let files = show_test(&mut portal, "tet", &[Stage::Interim, Stage::Interim]);
    let listed = |portal: &Running| portal.as_centre("GET /tests", b"").json::<TestPage>().len();
    let cases: [(&str, Fault); 4] = [
        ("2", damage_record),
        ("2", remove),
        ("codes", damage_start),
        ("marks", empty),
    ];
    for (kind, fault) in cases {
        let epoch = portal.status().tests.unwrap().epoch;
        fault(&portal.data().join(format!("tests/tet/tet.{kind}.portal")));
        assert_eq!(refusal(&portal), Refusal::Storage, "{kind}");
        eventually(|| portal.status().tests.unwrap().epoch != epoch);
        assert_eq!((refusal(&portal), listed(&portal)), (Refusal::Storage, 0));
        send(&portal, &files);
        assert_eq!((portal.exam(ASHA).publication.number, listed(&portal)), (2, 1));
    }
}

#[test]
fn the_other_exams_are_shown_and_say_that_one_may_be_missing() {
    let mut portal = Running::with(|_| ());
    show_test(&mut portal, "test-pre", &[]);
    show_test(&mut portal, "test-post", &[]);
    let seen = |portal: &Running| {
        let mine: Vec<MyExam> = portal.as_candidate(ASHA, "GET /me", b"").json();
        mine.iter().map(|one| one.may_lack_others).collect::<Vec<_>>()
    };
    assert_eq!(seen(&portal), [false, false]);
    damage_record(&portal.data().join("tests/test-post/test-post.marks.portal"));
    assert_eq!(seen(&portal), [true]);
}
