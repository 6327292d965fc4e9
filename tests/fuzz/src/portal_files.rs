//! What the centre and a portal read from each other. The keys are those of the golden files, and results are as in [`crate::signed`].
//!
//! Known gap: the fuzzer changes a portal's records only in their encrypted form, and never their plaintext.

use std::io::Write as _;

use exams::{
    portal::{Ground, Objection},
    tlog::Tree,
};
use portal_format::{
    CentreKey, ExamFile, FileName, RecordKey,
    board::Board,
    certificate::CertificateId,
    codes::Codes,
    objections::{ListEntry, PromisedFile},
    publication::PublicationFile,
    schedule::Schedule,
    signed_file::SignedFile,
    wire::{Page, SealedList},
};
use protocol::{codec, hash::Hash, ids::CandidateId, time::Instant};
use results::candidate_file::CandidateFile;
use serde_json::{Map, Value};

use crate::signed::board_key;

const EXAM: &str = "tet-1";
const CANDIDATE: CandidateId = CandidateId(700_101);

/// Room for the longest text in characters of four bytes, the longest proposed answer, and the small fields.
const OBJECTION_BYTES_MAX: usize = 12 * 1024;

/// A portal's file as its trailer, a line feed and its sections. The trailer gets the right length, checksum and signature here.
pub fn portal(bytes: &[u8]) -> Option<()> {
    drop(open(bytes));
    let file = open(&sign(bytes)?)?;
    file.check_whole().expect("it has its checksum");
    match file.name().clone() {
        FileName::Board => {
            let (board, mut written) = (Board::read(&file).ok()?, Vec::new());
            board
                .write(&mut written, file.revision(), &board_key())
                .expect("it is in memory");
            assert_eq!(
                open(&written).and_then(|file| Board::read(&file).ok()),
                Some(board)
            );
            Some(())
        }
        FileName::Exam(_, ExamFile::Codes) => {
            let (codes, keys) = (Codes::open(file).ok()?, centre().portal_keys(Hash([2; 32])));
            let key = codes.record_key(&keys, CANDIDATE, "ABCD-EFGH-JKLM-NPQR").ok()??;
            assert!(key != record_key(), "a wrong code gives no record's key");
            Some(())
        }
        FileName::Exam(_, ExamFile::Schedule) => {
            let objection = Objection {
                publication: 2,
                question: None,
                medium: String::new(),
                ground: Ground::Details,
                proposed: None,
                text: String::new(),
                evidence: None,
                at: Instant(0),
                is_withdrawn: false,
            };
            let schedule = Schedule::open(file).ok()?;
            schedule
                .answer(&record_key(), CANDIDATE, &objection)
                .ok()?
                .map(drop)
        }
        FileName::Exam(_, ExamFile::Publication(_)) => publication(file),
        FileName::Exam(_, ExamFile::Marks) => {
            let marks = portal_format::marks::MarksFile::open(file).ok()?;
            marks.marks(&record_key(), CANDIDATE).ok()?.map(drop)
        }
        FileName::Completions(programme) => {
            let file = portal_format::completions::CompletionsFile::open(file).ok()?;
            let id = portal_format::completions::CompletionId::new(&centre(), &programme, "T1");
            file.holder(&centre().portal_keys(Hash([2; 32])), &id)
                .ok()?
                .map(drop)
        }
        FileName::Test(..) => None,
    }
}

fn publication(file: SignedFile) -> Option<()> {
    let file = PublicationFile::open(file, &board_key().public()).ok()?;
    let _ = (
        file.ranked(),
        file.paper("1v1").map(|span| file.file().read(span)),
    );
    let id = CertificateId::new(&centre(), EXAM, CANDIDATE);
    let certified = file.certificate(&centre().portal_keys(Hash([2; 32])), &id);
    let record = file.record(&record_key(), CANDIDATE).ok()??;
    assert!(certified.ok().flatten().is_none_or(|other| other == record));
    let proof = file.candidate_file(&record, &file.keys().ok()?).ok()?;
    file.check_whole().ok()?;
    let proved = CandidateFile::verify(&proof).ok()?;
    assert_eq!((proved.root, proved.leaf.candidate), (file.root, CANDIDATE));
    Some(())
}

/// A candidate's list of objections as JSON. It is encrypted here, and takes its way through a page to a Raft command.
pub fn objections(bytes: &[u8]) -> Option<()> {
    let key = record_key();
    assert!(key.open_entries(bytes).is_err(), "only what was encrypted opens");
    let evidence = key.seal_evidence(bytes).expect("it is small");
    assert_eq!(
        key.open_evidence(key.evidence_id(bytes), &evidence)
            .ok()
            .as_deref(),
        Some(bytes)
    );
    assert!(key.open_entries(&evidence).is_err(), "evidence is no list");

    let all: Vec<Objection> = serde_json::from_slice(bytes).ok()?;
    let entry = |one: &Objection| ListEntry {
        sent_with: None,
        earlier_evidence: Vec::new(),
        objection: one.clone(),
        promised: one.evidence.map(|file| PromisedFile {
            blake3: file.id,
            kind: file.kind,
            bytes: file.bytes,
        }),
        sent_at: one.evidence.map(|_| one.at),
    };
    let entries: Vec<_> = all.iter().map(entry).collect();
    let lists = vec![SealedList::new(
        CANDIDATE,
        &key.seal_entries(&entries).expect("it is small"),
    )];
    let sent = serde_json::to_vec(&Page { lists }).expect("a page is JSON");
    let page: Page = serde_json::from_slice(&sent).expect("a page is read");
    let opened = page.lists[0].bytes().and_then(|sealed| key.open_entries(&sealed));
    assert_eq!(opened.ok(), Some(entries));
    for one in all {
        one.refusal().is_none().then_some(())?;
        let stored = codec::encode(&one).expect("it is small");
        assert!(stored.len() <= OBJECTION_BYTES_MAX);
        assert_eq!(codec::decode::<Objection>(&stored).ok(), Some(one));
    }
    Some(())
}

fn sign(bytes: &[u8]) -> Option<Vec<u8>> {
    let mut parts = bytes.splitn(2, |byte| *byte == b'\n');
    let mut trailer: Map<String, Value> = serde_json::from_slice(parts.next()?).ok()?;
    let sections = parts.next()?;
    trailer.insert("bytes".into(), sections.len().into());
    trailer.insert("blake3".into(), Hash::blake3(sections).to_string().into());
    let origin = format!("pariksha-portal/{}", trailer.get("name")?.as_str()?);
    let line = Value::Object(trailer).to_string();
    let checkpoint = Tree::from_iter([line.clone().into_bytes()]).checkpoint(origin);
    let end = format!("{line}\n{}", board_key().sign(&checkpoint).ok()?);
    Some(
        [
            sections,
            end.as_bytes(),
            &(end.len() as u32).to_be_bytes(),
            b"PKP\x01",
        ]
        .concat(),
    )
}

fn open(bytes: &[u8]) -> Option<SignedFile> {
    let mut file = tempfile::tempfile().expect("there is a temporary folder");
    file.write_all(bytes).expect("the temporary folder has room");
    SignedFile::open(file, &board_key().public()).ok()
}

fn centre() -> CentreKey {
    CentreKey::new([1; 32])
}

fn record_key() -> RecordKey {
    centre().record_key(EXAM, CANDIDATE)
}
