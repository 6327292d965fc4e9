//! Evidence that follows its objection in chunks.

use std::{fs, path::PathBuf};

use exams::{Stage, portal::EVIDENCE_BYTES_MAX};
use protocol::hash::Hash;
use serde_json::{Value, json};

use super::{
    centre::{ASHA, BINA, HOUR_MS, START},
    objections::{collected, object},
    running::{Reply, Running},
};
use crate::api::{EVIDENCE_CHUNK_BYTES as CHUNK, MyObjection, Refusal, UploadProgress};

/// Three chunks, of which the last is short.
fn document() -> Vec<u8> {
    b"%PDF-1.7 textbook".repeat(2_000)
}

fn promise(file: &[u8]) -> Value {
    json!({"evidence": {"promised": {"blake3": Hash::blake3(file), "kind": "pdf", "bytes": file.len()}}})
}

fn put(portal: &Running, file: &[u8], offset: usize, chunk: &[u8]) -> Reply {
    let line = format!("PUT /me/tet/evidence/{}?offset={offset}", Hash::blake3(file));
    portal.as_candidate(ASHA, &line, chunk)
}

/// Sends the chunk with this index, and returns how many bytes the portal then has.
fn send(portal: &Running, file: &[u8], index: usize) -> usize {
    let reply = put(
        portal,
        file,
        index * CHUNK,
        file.chunks(CHUNK).nth(index).unwrap(),
    );
    reply.json::<UploadProgress>().received
}

fn stored(portal: &Running) -> Vec<PathBuf> {
    let all = fs::read_dir(portal.data().join("evidence/tet")).unwrap();
    all.map(|one| one.unwrap().path()).collect()
}

#[test]
fn a_promised_file_arrives_once_through_repeats_a_restart_and_the_closing_time() {
    let (mut portal, file) = (Running::provisional(), document());
    let slip: MyObjection = object(&portal, ASHA, "1/3", &promise(&file)).json();
    assert!(slip.awaited.is_some() && collected(&portal)[0].evidence.is_none());
    assert_eq!(
        [1, 0, 0].map(|index| send(&portal, &file, index)),
        [0, CHUNK, CHUNK]
    );
    assert!(!String::from_utf8_lossy(&fs::read(&stored(&portal)[0]).unwrap()).contains("textbook"));

    portal.restart();
    portal.clock.set_wall_ms(START.0 + HOUR_MS);
    let cursors = portal.status().objections;
    assert_eq!(
        put(&portal, &file, 0, b"").json::<UploadProgress>().received,
        CHUNK
    );
    assert_eq!(
        [1, 2, 2].map(|index| send(&portal, &file, index)),
        [2 * CHUNK, file.len(), file.len()]
    );
    assert_ne!(portal.status().objections, cursors);

    let repeated: MyObjection = object(&portal, ASHA, "1/3", &promise(&file)).json();
    assert_eq!((repeated.at, repeated.awaited), (slip.at, None));
    let at_centre = collected(&portal).remove(0);
    assert_eq!((at_centre.at, stored(&portal).len()), (slip.at.plus_ms(1), 1));
    let id = at_centre.evidence.unwrap().id;
    let sealed = portal
        .as_centre(&format!("GET /evidence/tet/{ASHA}/{id}"), b"")
        .body;
    assert_eq!(
        portal
            .centre
            .key
            .record_key("tet", ASHA)
            .open_evidence(id, &sealed)
            .unwrap(),
        file
    );
}

#[test]
fn only_the_promised_file_is_taken() {
    let (mut portal, file) = (Running::provisional(), document());
    object(&portal, ASHA, "1/3", &promise(&vec![0; EVIDENCE_BYTES_MAX + 1])).assert(413);
    object(&portal, ASHA, "1/3", &promise(b"")).assert(422);
    object(&portal, ASHA, "1/3", &promise(&file)).assert(200);
    object(&portal, ASHA, "1/4", &promise(b"<html>")).assert(200);
    object(&portal, BINA, "1/3", &promise(b"%PDF-2")).assert(200);
    portal.publish(Stage::Interim);

    assert_eq!(
        put(&portal, b"<html>", 0, b"<html>").refusal(422),
        Refusal::EvidenceKind
    );
    put(&portal, b"%PDF-2", 0, b"%PDF-2").assert(404);
    put(&portal, &file, 0, &file[..10]).assert(422);
    put(&portal, &file, 0, &file).assert(413);
    send(&portal, &file, 0);
    put(&portal, &file, CHUNK, &vec![b'x'; CHUNK]).assert(200);
    put(&portal, &file, 2 * CHUNK, &file[2 * CHUNK..]).says(422, "not the file");
    assert!(stored(&portal).is_empty() && collected(&portal)[0].evidence.is_none());
    assert_eq!([0, 1, 2].map(|index| send(&portal, &file, index))[2], file.len());
}

#[test]
fn what_a_power_cut_tears_or_damages_is_asked_for_again() {
    let (portal, file) = (Running::provisional(), document());
    object(&portal, ASHA, "1/3", &promise(&file)).assert(200);
    send(&portal, &file, 0);
    fs::write(&stored(&portal)[0], vec![0; CHUNK + CHUNK / 2]).unwrap();
    assert_eq!(
        [2, 1, 2, 0, 1, 2].map(|index| send(&portal, &file, index)),
        [CHUNK, 2 * CHUNK, 0, CHUNK, 2 * CHUNK, file.len()]
    );
}

#[test]
fn an_upload_outlives_a_change_serves_two_objections_and_goes_with_a_withdrawal() {
    let (portal, file) = (Running::provisional(), document());
    object(&portal, ASHA, "1/3", &promise(&file)).assert(200);
    send(&portal, &file, 0);
    portal
        .as_candidate(ASHA, "DELETE /me/tet/objections/1/3", b"")
        .assert(204);
    assert!(stored(&portal).is_empty());
    put(&portal, &file, 0, b"").assert(404);

    let change = |text: &str, held: &MyObjection| -> MyObjection {
        object(
            &portal,
            ASHA,
            "1/3",
            &json!({"text": text, "evidence": "keep", "replaces": held.at}),
        )
        .json()
    };
    let first = object(&portal, ASHA, "1/3", &promise(&file)).json();
    send(&portal, &file, 0);
    let second = change("second", &first);
    assert_eq!([1, 2].map(|index| send(&portal, &file, index))[1], file.len());
    // The file's arrival is no change from another device.
    let third = change("third", &second);
    let other: MyObjection = object(&portal, ASHA, "1/4", &promise(&file)).json();
    assert!(third.evidence.is_some() && other.evidence == third.evidence && other.awaited.is_none());
}
