use std::collections::BTreeMap;

use import::mapping::ColumnMapping;
use ops_api::prepare::cards::{CardRow, VenueCards};
use papers::cards::{AdmitCard, CardExam};
use protocol::ids::CandidateId;

use super::*;
use crate::sheet::Sheet;

const OLD: &str = "ABCDEFGHJKLMNPQR";
const NEW: &str = "RQPNMLKJHGFEDCBA";

fn add(codes: &mut Codes, bytes: impl AsRef<[u8]>) -> Result<(), Vec<ops_api::InputError>> {
    codes.add(bytes.as_ref(), &ColumnMapping::default())
}

#[test]
fn codes_are_gathered_from_files_of_every_form() {
    let mut codes = Codes::default();
    add(
        &mut codes,
        format!("\u{feff}number,application,name,access_code\n7,A1,Asha,{OLD}\n9,A2,Ila,\n"),
    )
    .unwrap();
    add(
        &mut codes,
        format!("Candidate No;Access Code;Slot\n7;{};9 to 11\n", in_groups(NEW)),
    )
    .unwrap();
    let mut sheet = Sheet::new(
        ["number", "application", "name", "access_code"]
            .map(|name| (name, name == "number"))
            .into_iter(),
    )
    .unwrap();
    sheet.add(["8", "A3", "Ravi", OLD]).unwrap();
    add(&mut codes, sheet.finish().unwrap()).unwrap();
    let of = |number| {
        codes
            .of(CandidateId(number))
            .iter()
            .map(|line| line.code.as_deref())
            .collect::<Vec<_>>()
    };
    assert_eq!(
        [of(7), of(8), of(9), of(10)],
        [vec![Some(NEW), Some(OLD)], vec![Some(OLD)], vec![None], vec![]]
    );
    assert_eq!(codes.people(), 3);
}

#[test]
fn a_file_with_an_error_names_its_line_and_adds_nothing() {
    let mut codes = Codes::default();
    let errors = add(
        &mut codes,
        format!("number,application,name,access_code\n7,A1,Asha,{OLD}\n8,A2,Ila,short\n"),
    )
    .unwrap_err();
    assert_eq!((errors[0].line, errors[0].column.as_str()), (3, "access_code"));
    let errors = add(&mut codes, "application,name\nA1,Asha\n").unwrap_err();
    assert_eq!((errors[0].line, errors[0].column.as_str()), (2, "number"));
    assert_eq!(codes.people(), 0);
}

#[test]
fn candidates_are_spread_over_their_districts_nodes() {
    let nodes = Addresses {
        everywhere: None,
        of_nodes: BTreeMap::from([(
            "Pune".into(),
            vec!["https://a:8443".into(), "https://b:8443/".into()],
        )]),
    };
    assert_eq!(
        nodes.of_candidate("Pune", 27_001).unwrap(),
        "https://b:8443/#c=27001"
    );
    assert_eq!(
        nodes.of_candidate("Pune", 27_002).unwrap(),
        "https://a:8443/#c=27002"
    );
    assert_eq!(
        nodes.of_candidate("Beed", 1),
        Err(CardsError::NoAddress("Beed".into()))
    );
    assert!(Addresses::everywhere("http://a".into()).is_err());
}

#[test]
fn no_two_people_share_a_file_and_none_leaves_its_folder() {
    let name = |application: &str, is_number_ambiguous| {
        let (mut card, mut exam) = (AdmitCard::default(), CardExam::default());
        exam.application = application.into();
        (card.number, card.exams) = (7, vec![exam]);
        file_names::of_person(&CardRow {
            photo_names: Vec::new(),
            card,
            working_code: None,
            fingerprints: BTreeMap::new(),
            is_number_ambiguous,
        })
    };
    let names = ["TET-27/1", "TET-27_1", "../X", ""].map(|application| name(application, false));
    assert_eq!(names, ["TET-27_1", "TET-27~5F1", "~2E~2E_X", "7"]);
    assert_eq!(name("", true), "7.candidate");
}

#[test]
fn no_two_venues_share_a_file() {
    let long = "शाळा".repeat(50);
    let venues = [
        "Z.P. School",
        "z p school",
        "../..",
        "जिल्हा परिषद शाळा, क्र. 2",
        &long,
    ]
    .map(|venue| VenueCards {
        district: "Pune".into(),
        venue: venue.into(),
        own_nodes: None,
        candidates: Vec::new(),
    });
    let files = venue_files(&venues);
    assert_eq!(
        files[..4],
        [
            "Pune/Z-P-School",
            "Pune/z-p-school+2",
            "Pune/no-venue",
            "Pune/जिल्हा-परिषद-शाळा-क्र-2"
        ]
    );
    assert!(files[4].len() < 200);
}
