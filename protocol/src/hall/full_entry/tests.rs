use super::*;
use crate::hall::{Entry, NAME_CHARS_MAX};

const ID: EntryId = EntryId([1, 2, 3, 4, 5, 6]);

fn stored(entry: &FullEntry) -> BTreeMap<GrantId, String> {
    let notes = entry.events(ID).into_iter().map(|event| match event {
        Event::Incident { id, note } => (id, note),
        other => panic!("{other:?} is no note"),
    });
    notes.collect()
}

fn report(text: &str, witnesses: usize) -> Deed {
    Deed::Incident {
        kind: IncidentKind::Conduct,
        text: text.into(),
        report: Some(Report::new(
            text.into(),
            text.into(),
            vec!["क".repeat(WITNESS_CHARS_MAX); witnesses],
        )),
    }
}

#[test]
fn stored_entries_are_read_and_written_alike_and_an_older_program_reads_what_it_knows() {
    for (act, wording, is_known) in [
        (r#""present""#, "marked present", true),
        (r#""incident","kind":"power""#, "incident: power", true),
        (
            r#""incident","kind":"illness","text":"fainted""#,
            "incident: illness (fainted)",
            true,
        ),
        (
            r#""incident","kind":"conduct","text":"a","report":{"found":"b","statement":"c","witnesses":["d"]}"#,
            "report of unfair means (a)",
            true,
        ),
        (
            r#""more-time","minutes":4,"entitled":false,"why":"power""#,
            "4 min of lost time given in all (power)",
            true,
        ),
        (
            r#""more-time","minutes":15,"entitled":false,"why":"power","added_ms":300000"#,
            "5 min added for lost time (power)",
            true,
        ),
        (
            r#""corrected","medium":"ur","electives":["science"],"place":{"hall":{"centre":"C","name":"2"},"label":"A6"}"#,
            "corrected in the hall: medium ur; subjects science; place C, 2, seat A6",
            false,
        ),
        (
            r#""code-replaced","hall":"0a0b0c0d0e0f","day":20800,"generation":2"#,
            "signed in with replacement code 2",
            false,
        ),
    ] {
        let note = format!(r#"{{"at":5,"by":"मीरा","act":{act}}}"#);
        assert_eq!(Entry::parse(ID.record_id(), &note).is_some(), is_known, "{act}");
        let notes = [(ID.record_id(), note)].into();
        let entry = FullEntry::read(&notes, ID).unwrap();
        assert_eq!(stored(&entry), notes);
        assert_eq!(entry.to_string(), format!("{wording}, by मीरा"));
    }
}

#[test]
fn the_longest_texts_come_back_whole_from_notes_that_fit() {
    let text = "\"क\u{1} ".repeat(TEXT_CHARS_MAX / 4);
    let time = Deed::TimeAdded {
        minutes: 240,
        entitled: false,
        why: "\u{1}".repeat(TEXT_CHARS_MAX),
        added_ms: 1,
    };
    let reopened = Act::Reopened { why: text.clone() };
    for deed in [report(&text, WITNESSES_MAX), time, reopened.into()] {
        assert!(deed.check().is_ok());
        let entry = FullEntry::new(Instant(1_797_574_330_000), "\"".repeat(NAME_CHARS_MAX), deed);
        let mut notes = stored(&entry);
        for (id, note) in &notes {
            assert!(note.chars().count() <= NOTE_CHARS_MAX && FullEntry::owns(*id, note));
            assert_eq!(Entry::parse(*id, note).is_some(), *id == ID.record_id());
        }
        assert_eq!(FullEntry::all_in(&notes), [(ID, entry)]);
        notes.retain(|id, _| *id == ID.record_id());
        assert_eq!(FullEntry::all_in(&notes).len(), 1, "the head stands alone");
    }
}

#[test]
fn a_stored_long_entry_is_found_by_its_head() {
    let entry = FullEntry::new(Instant(5), String::new(), Act::Reopened { why: "x".repeat(500) });
    let whole = EntryId::derived(json(&entry).as_bytes());
    let notes = stored(&entry);
    assert_eq!(
        notes[&ID.record_id()],
        format!(
            r#"{{"at":5,"by":"","act":"reopened","why":"{}…","whole":"{}","parts":2}}"#,
            "x".repeat(30),
            hex::encode(whole.0)
        )
    );
    let second = EntryId::derived(&[&whole.0[..], &[0, 0, 0, 0, 0, 0, 0, 1]].concat());
    assert_eq!(
        notes[&second.record_id()],
        format!("continued: {}\"}}", "x".repeat(51))
    );
}

#[test]
fn a_text_above_its_bound_is_refused() {
    assert_eq!(report("ab", 1).check(), Ok(6 + WITNESS_CHARS_MAX));
    assert_eq!(report(&"x".repeat(TEXT_CHARS_MAX + 1), 1).check(), Err(TooLong));
    assert_eq!(report("x", WITNESSES_MAX + 1).check(), Err(TooLong));
}
