//! What people type or paste: names of files, certificates' numbers and invitations.

use proptest::prelude::*;
use protocol::{hash::Hash, ids::CandidateId};

use super::centre::{EXAM, QUALIFIED, board_key, centre, portal};
use crate::{ExamFile, FileName, Invitation, certificate::CertificateId};

const EXAM_NAME: &str = "board|[a-z0-9][a-z0-9._-]{0,39}|[a1]\\.(codes|schedule|portal|1)";
const URL: &str = "https://results.example.org";

pub(super) fn invitation() -> Invitation {
    Invitation {
        url: URL.into(),
        board_key: board_key().public(),
        token_hash: Hash::blake3(centre().token(URL).as_bytes()),
        keys: portal(),
    }
}

proptest! {
    #[test]
    fn a_name_is_read_as_it_was_written(exam in EXAM_NAME, number in any::<u32>()) {
        for kind in [ExamFile::Codes, ExamFile::Publication(number), ExamFile::Schedule] {
            let name = FileName::Exam(exam.clone(), kind);
            prop_assert_eq!(name.to_string().parse::<FileName>().unwrap(), name);
        }
    }

    #[test]
    fn a_certificate_is_read_as_it_was_printed(exam in EXAM_NAME, number in any::<u32>()) {
        let id = CertificateId::new(&centre(), &exam, CandidateId(number));
        let typed = CertificateId::parse(&id.number().replace('/', " / "), &id.check_code.to_lowercase()).unwrap();
        prop_assert_eq!(typed.number(), id.number());
        prop_assert!(typed.key(&portal()) == id.key(&portal()));
    }
}

#[test]
fn a_name_has_one_spelling_and_cannot_leave_its_folder() {
    for stem in [
        "",
        "tet",
        ".1",
        "..1",
        "../tet.1",
        "a/b.1",
        "a\\b.1",
        "TET.1",
        "tet.01",
        "tet.+1",
        "tet.4294967296",
        "tet.keys",
    ] {
        assert!(format!("{stem}.portal").parse::<FileName>().is_err(), "{stem}");
    }
    assert!("tet.1.portal.part".parse::<FileName>().is_err());
}

#[test]
fn names_sort_so_that_a_schedule_follows_all_that_it_makes_live() {
    let names = ["board", "tet.codes", "tet.2", "tet.10", "tet.schedule"];
    assert!(
        names
            .map(|stem| format!("{stem}.portal").parse::<FileName>().unwrap())
            .is_sorted()
    );
}

#[test]
fn what_no_certificate_has_is_not_read_as_one() {
    let id = CertificateId::new(&centre(), EXAM, QUALIFIED);
    for number in [
        "",
        "TET-1",
        "TET-1/",
        "/1",
        "../1",
        "TET-1/-1",
        "TET-1/4294967296",
        "TET-1/1/1",
    ] {
        assert!(CertificateId::parse(number, &id.check_code).is_none(), "{number}");
    }
    assert!(CertificateId::parse(&id.number(), &id.check_code[1..]).is_none());
}

#[test]
fn an_invitation_survives_a_mail_program_and_no_slip() {
    let line = invitation().to_string();
    let mailed = format!("\u{feff} {}\r\n  {}\n", &line[..70], &line[70..]);
    assert!(mailed.parse::<Invitation>() == Ok(invitation()));
    for place in 0..line.len() {
        let (before, after) = (&line[..place], &line[place + 1..]);
        assert!(
            before.parse::<Invitation>().is_err()
                && format!("{before}{after}").parse::<Invitation>().is_err()
        );
    }
}

#[test]
fn a_portal_takes_only_the_token_for_its_own_address_and_cannot_show_it() {
    let invitation = invitation();
    assert!(invitation.is_token(&centre().token(URL)));
    for other in [
        centre().token("https://copy.example.org"),
        invitation.token_hash.to_string(),
        String::new(),
    ] {
        assert!(!invitation.is_token(&other));
    }
    assert!(
        !serde_json::to_string(&invitation)
            .unwrap()
            .contains(&centre().token(URL))
    );
}
