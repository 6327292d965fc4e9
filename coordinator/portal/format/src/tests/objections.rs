//! Encrypted objections and evidence, and the board's answers to them.

use exams::portal::Objection;

use super::centre::{
    ABSENT, EVIDENCE, QUALIFIED, centre, has, key_of, objections, result_answer, rounds, schedule_bytes,
    signed,
};
use crate::{schedule::Schedule, wire::SealedList};

#[test]
fn objections_open_only_whole_and_under_their_own_key() {
    let key = key_of(QUALIFIED);
    let sealed = key.seal_objections(&objections()).unwrap();
    assert!(!has(&sealed, &objections()[0].text));
    let carried = SealedList::new(QUALIFIED, &sealed).bytes().unwrap();
    assert_eq!(key.open_objections(&carried).unwrap(), objections());
    for other in [key_of(ABSENT), centre().record_key("tet-2", QUALIFIED)] {
        assert!(other.open_objections(&sealed).is_err());
    }
    for place in 0..sealed.len() {
        let mut altered = sealed.clone();
        altered[place] ^= 1;
        assert!(key.open_objections(&altered).is_err() && key.open_objections(&sealed[..place]).is_err());
    }
}

#[test]
fn evidence_opens_only_as_the_file_with_its_id_and_never_as_objections() {
    let (key, other) = (key_of(QUALIFIED), key_of(ABSENT));
    let (id, sealed) = (key.evidence_id(EVIDENCE), key.seal_evidence(EVIDENCE).unwrap());
    assert_eq!(key.open_evidence(id, &sealed).unwrap(), EVIDENCE);
    assert_ne!(id, other.evidence_id(EVIDENCE));
    assert!(key.open_evidence(key.evidence_id(b"another"), &sealed).is_err());
    assert!(other.open_evidence(id, &sealed).is_err());
    assert!(key.open_objections(&key.seal_evidence(b"[]").unwrap()).is_err());
}

#[test]
fn an_answer_to_a_question_is_accepted_for_its_mediums_alone() {
    let schedule = Schedule::open(signed(&schedule_bytes())).unwrap();
    assert_eq!((schedule.file().revision(), &schedule.rounds), (30, &rounds()));
    let verdict = |change: fn(&mut Objection)| {
        let [mut objection, _] = objections();
        change(&mut objection);
        let answer = schedule
            .answer(&key_of(QUALIFIED), QUALIFIED, &objection)
            .unwrap();
        answer.map(|one| one.is_accepted)
    };
    assert_eq!(verdict(|_| {}), Some(true));
    assert_eq!(verdict(|one| one.medium = "mr".into()), Some(false));
    assert_eq!(verdict(|one| one.publication = 2), None);
    assert_eq!(
        verdict(|one| one.question.as_mut().unwrap().paper = "2v1".into()),
        None
    );
}

#[test]
fn an_answer_about_a_result_is_the_candidates_alone() {
    let bytes = schedule_bytes();
    assert!(!has(&bytes, result_answer().text));
    let (schedule, [_, objection]) = (Schedule::open(signed(&bytes)).unwrap(), objections());
    let answer = |id, objection: &Objection| schedule.answer(&key_of(id), id, objection).unwrap();
    assert_eq!(answer(QUALIFIED, &objection), Some(result_answer()));
    assert_eq!(answer(ABSENT, &objection), None);
    assert!(schedule.answer(&key_of(ABSENT), QUALIFIED, &objection).is_err());
    assert_eq!(
        answer(
            QUALIFIED,
            &Objection {
                publication: 3,
                ..objection
            }
        ),
        None
    );
}

#[test]
fn a_list_with_promised_files_reads_as_the_released_list_too() {
    use crate::objections::{ListEntry, PromisedFile};

    let key = crate::CentreKey::new([1; 32]).record_key("tet", protocol::ids::CandidateId(7));
    let mut plain = Vec::from_iter(objections());
    plain[0].proposed = serde_json::from_str(r#"{"parts":{"1":{"choice":2}}}"#).unwrap();
    let mut entries: Vec<_> = plain.iter().cloned().map(ListEntry::from).collect();
    assert_eq!(
        key.seal_entries(&entries).unwrap(),
        key.seal_objections(&plain).unwrap()
    );

    entries[0].promised = Some(PromisedFile {
        blake3: protocol::hash::Hash::ZERO,
        kind: exams::portal::EvidenceKind::Jpeg,
        bytes: 9,
    });
    let sealed = key.seal_entries(&entries).unwrap();
    assert_eq!(key.open_entries(&sealed).unwrap(), entries);
    assert_eq!(key.open_objections(&sealed).unwrap(), plain);
}
