//! Which of the centre's files a portal takes.

use std::{fs, time::Duration};

use exams::Stage;
use portal_format::wire::CHUNK_BYTES_MAX;

use super::{
    centre::{ASHA, Centre, HOUR_MS, START, URL},
    running::{Running, eventually},
};

fn uploads(portal: &Running) -> usize {
    fs::read_dir(portal.data().join("uploads")).map_or(0, Iterator::count)
}

#[test]
fn a_damaged_older_or_foreign_file_changes_nothing_and_the_centre_learns_why() {
    let mut portal = Running::with(|_| ());
    let [older, ..] = portal.centre.small_files();
    let mut fork = portal.centre.clone();
    portal.publish(Stage::Provisional);
    let held = portal.status().files;

    let (name, sound) = portal.centre.publish(Stage::Interim, START);
    let mut altered = sound.clone();
    altered[sound.len() / 2] ^= 1;
    let (other_first, other_second) = (
        fork.publish(Stage::Interim, START),
        fork.publish(Stage::Final, START),
    );
    let refused = [
        ((name.clone(), altered), "damaged"),
        (
            (name.clone(), sound[..sound.len() - 1].to_vec()),
            "its end is missing",
        ),
        (("tet.3.portal".into(), sound.clone()), "signed as tet.2.portal"),
        (
            Centre::new(50).publish(Stage::Provisional, START),
            "another main server",
        ),
        (older, "older"),
        (other_first, "does not fit publication 1"),
        (other_second, "does not fit publication 1"),
    ];
    for (file, why) in refused {
        portal.upload(&file).says(422, why);
        let status = portal.status();
        assert!(status.refused[&file.0.parse().unwrap()].contains(why));
        assert_eq!((status.files, uploads(&portal)), (held.clone(), 0));
        assert_eq!(portal.exam(ASHA).publication.stage, Stage::Provisional);
    }
    for _ in 0..2 {
        portal.upload(&(name.clone(), sound.clone())).assert(204);
    }
    assert!(!portal.status().refused.contains_key(&name.parse().unwrap()));
}

#[test]
fn a_new_address_from_a_restored_centre_takes_no_notice_away() {
    let mut portal = Running::with(|_| ());
    portal.centre.board.notices_revision = Some(5);
    portal.send_small_files();
    portal
        .centre
        .board
        .exam_servers
        .insert("Pune".into(), vec![URL.into()]);
    for (revision, status) in [(None, 422), (Some(4), 422), (Some(5), 204), (Some(6), 204)] {
        portal.centre.board.notices_revision = revision;
        let [board, ..] = portal.centre.small_files();
        portal.upload(&board).assert(status);
    }
}

#[test]
fn a_schedule_can_move_what_is_to_come_but_not_what_is_live() {
    let mut portal = Running::provisional();
    let next = portal.centre.publish(Stage::Interim, START.plus_ms(HOUR_MS));
    portal.upload(&next).assert(204);
    portal.send_small_files();
    portal.centre.rounds.remove(&2);
    portal.send_small_files();

    portal.centre.rounds.get_mut(&1).unwrap().timing.live_at = START.plus_ms(1);
    let [.., moved] = portal.centre.small_files();
    portal.centre.rounds.clear();
    let [.., without] = portal.centre.small_files();
    for schedule in [moved, without] {
        portal.upload(&schedule).says(422, "take back publication 1");
    }
    assert_eq!(portal.exam(ASHA).publication.number, 1);
}

#[test]
fn a_file_that_no_longer_opens_is_asked_for_again() {
    let mut portal = Running::with(|_| ());
    let file = portal.publish(Stage::Provisional);
    fs::write(portal.data().join("files").join(&file.0), &file.1[..100]).unwrap();
    portal.restart();
    assert!(!portal.status().files.contains_key(&file.0.parse().unwrap()));
    assert_eq!(portal.metric("files_damaged"), Some(1));
    portal.upload(&file).assert(204);
    assert_eq!(portal.exam(ASHA).publication.number, 1);
}

#[test]
fn uploads_need_the_token_come_in_order_and_leave_nothing_behind() {
    let mut portal = Running::with(|_| ());
    let other = format!("Authorization: Bearer {}", Centre::new(50).key.token(URL));
    portal
        .send("PUT /centre/v1/files/board.portal?offset=0", &[&other], b"x")
        .assert(401);
    portal.send("GET /centre/v1/status", &[], b"").assert(401);
    portal
        .as_centre("PUT /files/invitation?offset=0", b"x")
        .assert(404);
    portal.as_centre("GET /objections/..", b"").assert(404);
    portal.as_centre("PUT /files/board.portal", b"x").assert(400);
    portal
        .as_centre("PUT /files/board.portal?offset=0", &vec![0; CHUNK_BYTES_MAX + 1])
        .assert(413);
    portal.as_centre("POST /files/board.portal", b"").assert(409);

    let begin = |portal: &Running, number| {
        portal
            .as_centre(&format!("PUT /files/tet.{number}.portal?offset=0"), b"abc")
            .assert(204)
            .status
    };
    begin(&portal, 1);
    portal
        .as_centre("PUT /files/tet.1.portal?offset=2", b"x")
        .says(409, "3 bytes so far");
    for number in 2..10 {
        portal.clock.advance(Duration::from_secs(1));
        begin(&portal, number);
    }
    assert_eq!(uploads(&portal), 4);
    portal.clock.advance(Duration::from_hours(1));
    eventually(|| uploads(&portal) == 0);

    fs::write(portal.data().join("uploads/tet.1.portal"), b"left by a kill").unwrap();
    portal.restart();
    assert_eq!(uploads(&portal), 0);
}
