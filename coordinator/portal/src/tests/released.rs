//! A certificate holds for life. `golden/0.5.0` is the data directory of that version's portal, with the generated candidates of its
//! sample. `certificates.jsonl` has each certificate as that version gave it. Never write these files anew.

use std::{
    fs,
    net::{IpAddr, Ipv4Addr},
    path::{Path, PathBuf},
    sync::Arc,
};

use daemon::ManualClock;
use protocol::ids::CandidateId;
use results::candidate_file::CandidateFile;
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::{
    api::CertificateQuery,
    data::DataDirectory,
    guessing::Visitor,
    service::{Credentials, Portal},
    settings::PortalSettings,
};

/// Every publication is live by then.
const NOW_MS: i64 = 1_900_000_000_000;

fn golden(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("golden/0.5.0")
        .join(name)
}

fn open() -> (Portal, TempDir) {
    let data = TempDir::new().unwrap();
    for folder in ["files", "objections/spring", "objections/autumn"] {
        let copy = data.path().join(folder);
        fs::create_dir_all(&copy).unwrap();
        for file in fs::read_dir(golden(folder)).unwrap().map(Result::unwrap) {
            fs::copy(file.path(), copy.join(file.file_name())).unwrap();
        }
    }
    let portal = Portal::open(
        &DataDirectory(data.path().into()),
        fs::read_to_string(golden("invitation")).unwrap().parse().unwrap(),
        &PortalSettings::default(),
        Arc::new(ManualClock::at_wall_ms(NOW_MS)),
    );
    (portal.unwrap(), data)
}

fn credentials(candidate: CandidateId, code: &str) -> Credentials {
    Credentials {
        visitor: Visitor {
            network: IpAddr::from(Ipv4Addr::LOCALHOST).into(),
            stamp: None,
        },
        candidate,
        code: code.replace('-', ""),
    }
}

/// Today's reply may have more fields, but must keep every released one.
fn assert_keeps(today: &Value, released: &Value) {
    match released.as_object() {
        Some(fields) => {
            for (name, value) in fields {
                assert_keeps(&today[name], value);
            }
        }
        None => assert_eq!(today, released),
    }
}

#[test]
fn the_files_and_objections_of_0_5_0_open() {
    let (portal, _data) = open();
    let checked = portal.library.check_all();
    assert!(
        checked.len() == 9 && checked.iter().all(|(_, one)| one.is_ok()),
        "{checked:?}"
    );
    let exams = portal
        .my_exams(&credentials(CandidateId(820_001), "BQ8C-FRAG-B5W5-3HC6"))
        .unwrap();
    assert_eq!(exams[0].objections[0].text, "The textbook names another river.");
}

#[test]
fn the_certificates_of_0_5_0_keep_their_numbers_codes_and_qr_codes_and_check() {
    let (portal, _data) = open();
    let final_at = portal.snapshot().live("spring", 2).unwrap().timing.live_at;
    let papers = fs::read_to_string(golden("certificates.jsonl")).unwrap();
    assert_eq!(papers.lines().count(), 8);
    for line in papers.lines() {
        let line: Value = serde_json::from_str(line).unwrap();
        let paper = &line["certificate"];
        let number = serde_json::from_value(paper["person"]["number"].clone()).unwrap();
        let holder = credentials(number, line["access_code"].as_str().unwrap());
        let today = portal.in_exam(&holder, "spring", |one| {
            CandidateFile::verify(&one.proof()?.1).unwrap();
            one.my_sheet()?;
            one.my_statement()?;
            one.my_certificate()
        });
        assert_keeps(&json!(today.unwrap()), paper);

        let [number, check_code] =
            ["number", "check_code"].map(|name| paper[name].as_str().unwrap().to_owned());
        let checked = portal
            .check_certificate(&holder.visitor, &CertificateQuery { number, check_code })
            .unwrap();
        assert_keeps(&json!(checked), &paper["check"]);
        assert_eq!(checked.declared_at, Some(final_at));
        let earlier: Vec<_> = checked
            .earlier
            .iter()
            .map(|one| &one.particulars.person.name)
            .collect();
        assert_eq!(json!(earlier), paper["check"]["former_names"]);
        let particulars = checked.particulars.unwrap();
        assert_keeps(&json!(particulars.person), &paper["person"]);
        assert!(particulars.exam_day.is_some());
    }
}

#[test]
fn the_files_of_0_5_0_tell_a_changed_name_and_no_changed_status() {
    let (portal, _data) = open();
    for line in fs::read_to_string(golden("certificates.jsonl")).unwrap().lines() {
        let line: Value = serde_json::from_str(line).unwrap();
        let paper = &line["certificate"];
        let number = serde_json::from_value(paper["person"]["number"].clone()).unwrap();
        let holder = credentials(number, line["access_code"].as_str().unwrap());
        let result = portal.my_exams(&holder).unwrap().remove(0).result.unwrap();
        let changes = || result.revisions.iter().map(|one| &one.changes);
        let names: Vec<_> = changes().flat_map(|one| &one.name).map(|one| &one.was).collect();
        assert_eq!(json!(names), paper["check"]["former_names"]);
        assert!(changes().all(|one| one.status.is_none()));
        assert_eq!(json!(result.marks.unwrap().counted), paper["check"]["marks"]);
    }
}
