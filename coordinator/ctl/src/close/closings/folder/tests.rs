//! Folders as the centre writes them, and as somebody altered them.

use std::fs;

use exams::{
    Registration,
    edition::{Edition, Heads, Manifest},
    sheet::{Salts, Sheet},
    tlog::BoardKey,
};
use protocol::{audit::AuditHead, time::Instant};
use tempfile::TempDir;

use super::*;

/// One edition of a made-up exam.
#[derive(Default)]
pub(crate) struct Sample {
    pub(crate) number: u32,
    pub(crate) previous: Option<Hash>,
    pub(crate) key: u8,
    pub(crate) audit: AuditHead,
}

impl Sample {
    /// Writes its three files with the sheets of Asha and Bala, and returns its root.
    pub(crate) fn write(&self, folder: &Path) -> Hash {
        let key = BoardKey::new([self.key; 32]);
        let manifest = Manifest {
            format: 2,
            undelivered: Vec::new(),
            outside_scope: Vec::new(),
            scale: None,
            differences: None,
            exam: "tet-1".into(),
            title: "TET".into(),
            board: "Board".into(),
            edition: Edition {
                number: self.number,
                at: Instant(5),
                by: "meera and ravi".into(),
                sittings: [protocol::ids::SittingId(1)].into(),
                exception: None,
                heads: Heads::default(),
                audit_entries: self.audit.entries,
                audit_hash: self.audit.hash,
            },
            previous: self.previous,
            sheets: 2,
            sittings: BTreeMap::new(),
            districts: BTreeMap::new(),
            key: key.public(),
        };
        let (mut sheets, mut names) = (Vec::new(), Vec::new());
        for (id, name) in [(1, "Asha"), (2, "Bala")] {
            let registration = Registration {
                name: name.into(),
                ..Registration::default()
            };
            let salts = Salts {
                sheet: Hash::ZERO,
                name: Hash::ZERO,
            };
            let (sheet, identity) = Sheet::new(CandidateId(id), &registration, salts);
            sheets.push(serde_json::to_string(&sheet).unwrap() + "\n");
            names.push(serde_json::to_string(&identity).unwrap() + "\n");
        }
        let (paths, proof) = (
            Paths::new(folder, self.number),
            exams::tree::sign(&manifest, sheets.iter().map(|line| line.trim_end().into()), &key).unwrap(),
        );
        fs::write(paths.sheets, sheets.concat()).unwrap();
        fs::write(paths.names, names.concat()).unwrap();
        fs::write(paths.proof, &proof).unwrap();
        Proof::verify(&proof).unwrap().root
    }
}

fn edition(number: u32, previous: Option<Hash>) -> Sample {
    Sample {
        number,
        previous,
        ..Sample::default()
    }
}

fn two_editions() -> (TempDir, [Hash; 2]) {
    let folder = tempfile::tempdir().unwrap();
    let first = edition(1, None).write(folder.path());
    let second = edition(2, Some(first)).write(folder.path());
    (folder, [first, second])
}

fn edit(folder: &TempDir, name: &str, change: impl FnOnce(&str) -> String) {
    let path = folder.path().join(name);
    fs::write(&path, change(&fs::read_to_string(&path).unwrap())).unwrap();
}

#[track_caller]
fn assert_not_proved(folder: &TempDir, words: &str) {
    let failure = verify(folder.path()).unwrap_err();
    assert!(
        failure.exit_code() == 7 && failure.to_string().contains(words),
        "{failure}"
    );
}

#[test]
fn a_whole_folder_passes_with_either_kind_of_line_ends() {
    let (folder, roots) = two_editions();
    for name in ["1.tlog-proof", "1-sheets.jsonl", "1-names.jsonl"] {
        edit(&folder, name, |text| text.replace('\n', "\r\n"));
    }
    let verified = verify(folder.path()).unwrap();
    assert!(verified.editions.iter().map(|one| one.root).eq(roots));
    assert!(
        verified
            .editions
            .iter()
            .all(|one| one.sheets_checked && one.names_checked)
    );
    assert_eq!(verified.key, BoardKey::new([0; 32]).public());
}

#[test]
fn a_changed_sheet_or_name_is_noticed() {
    let changed = |name: &str, change: fn(&str) -> String, words: &str| {
        let (folder, _) = two_editions();
        edit(&folder, name, change);
        assert_not_proved(&folder, words);
    };
    let first_line: fn(&str) -> String = |text| text.lines().next().unwrap().to_owned();
    changed(
        "2-sheets.jsonl",
        |text| text.replacen("false", "true", 1),
        "that were signed",
    );
    changed("1-sheets.jsonl", first_line, "these 1 sheets are not the 2");
    changed(
        "1-names.jsonl",
        |text| text.replace("Bala", "Bela"),
        "the name of candidate 2 is not",
    );
    changed(
        "1-names.jsonl",
        |text| text.replace(":1,", ":3,"),
        "the name of candidate 1 is not",
    );
    changed("1-names.jsonl", first_line, "ends before the name of candidate 2");
    changed("1-names.jsonl", |text| text.repeat(2), "more names");
    changed(
        "1.tlog-proof",
        |text| text.replace("sheets/1", "sheets/3"),
        "the signature is wrong",
    );
}

#[test]
fn editions_must_form_one_chain_under_one_key() {
    let (folder, [first, _]) = two_editions();
    edition(2, Some(Hash::ZERO)).write(folder.path());
    assert_not_proved(&folder, "does not continue");
    Sample {
        key: 9,
        ..edition(2, Some(first))
    }
    .write(folder.path());
    assert_not_proved(&folder, "another key");
    fs::remove_file(folder.path().join("2.tlog-proof")).unwrap();
    assert_not_proved(&folder, "2.tlog-proof is missing");
    assert_not_proved(&tempfile::tempdir().unwrap(), "no observer's file");
}

#[test]
fn an_observers_copy_in_the_folder_must_be_the_same_edition() {
    let (folder, _) = two_editions();
    fs::copy(
        folder.path().join("1.tlog-proof"),
        folder.path().join("observer.tlog-proof"),
    )
    .unwrap();
    assert_eq!(verify(folder.path()).unwrap().editions.len(), 2);
    Sample {
        key: 9,
        ..edition(1, None)
    }
    .write(folder.path());
    assert_not_proved(&folder, "two different editions 1");
}

#[test]
fn what_is_not_there_is_named_as_unchecked() {
    let (folder, _) = two_editions();
    let alone = verify(&folder.path().join("2.tlog-proof")).unwrap();
    assert!(!alone.editions[0].sheets_checked);
    assert!(
        alone
            .unchecked
            .iter()
            .any(|text| text.contains("editions before"))
    );
    fs::remove_file(folder.path().join("1-names.jsonl")).unwrap();
    let verified = verify(folder.path()).unwrap();
    assert!(verified.editions[0].sheets_checked && !verified.editions[0].names_checked);
    assert!(verified.unchecked[0].contains("1-names.jsonl"));
    fs::remove_file(folder.path().join("2-sheets.jsonl")).unwrap();
    assert!(matches!(verify(folder.path()), Err(Failure::NotProved(_))));
}
