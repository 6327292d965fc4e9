//! The bytes of what commands carry: their stamp, officers' acts, and small enums.

use protocol::{
    codec::golden::{check, check_variants},
    hash::Hash,
    merge::LatePolicy,
    time::Instant,
};

use super::samples::{PUNE, officer, paper, schedule, withdrawal};
use crate::{Act, Command, MarkerRole, NewNewcomer, Ruling, Stamped, SubjectCommand};

#[test]
fn a_command_with_its_time() {
    let stamped = Stamped {
        at: Instant(1_700_000_000_000),
        by: "ops".into(),
        command: Command::AddDistrict { name: "Pune".into() },
    };
    check(&[("fd00d0ca9f17030000036f7073010450756e65", stamped)]);
}

#[test]
fn acts_of_officers() {
    check_variants(&acts());
}

pub(super) fn acts() -> Vec<(&'static str, Act)> {
    let first = vec![
        ("000101", Act::Release(paper(1))),
        ("010201fd00d0ca9f17030000", schedule()),
        ("020101", Act::Unschedule(paper(1))),
        ("0303010b697420776173207365656e", withdrawal()),
        ("040101", Act::Deal(paper(1))),
        ("050441736861 01x32", officer("Asha", 1)),
        ("060441736861", Act::RemoveOfficer { name: "Asha".into() }),
        // Since then
        (
            "070441736861 01x32",
            Act::AppointOfficer {
                name: "Asha".into(),
                secret_hash: Hash([1; 32]),
            },
        ),
        (
            "0801010302",
            Act::DealShares {
                paper: paper(1),
                officers: 3,
                need: 2,
            },
        ),
        ("090441736861", Act::DismissOfficer { name: "Asha".into() }),
    ];
    let of_subject = ("0e 00 00 0107", Act::Subject(SubjectCommand::see_incidents(&[7])));
    let change = crate::SittingChange {
        sitting: protocol::ids::SittingId(1),
        districts: [].into(),
        change: crate::Change::Cancel,
        reason: "r".into(),
    };
    let venue = protocol::site::Site {
        district: protocol::ids::DistrictId(2),
        venue: Some(protocol::site::VenueId(3)),
    };
    let at_venues = (
        "0f 01 00 04 0172 01 020103",
        Act::ChangeVenues(change, [venue].into()),
    );
    [first, super::level_seven::acts(), vec![of_subject, at_venues]].concat()
}

#[test]
fn whom_tokens_are_for_and_who_marks() {
    let name = "pune-1".into();
    check_variants(&[
        (
            "000670756e652d3101",
            NewNewcomer::NewNode { name, district: PUNE },
        ),
        ("01", NewNewcomer::NewCoordinator),
    ]);
    check_variants(&[("00", MarkerRole::Marker), ("01", MarkerRole::Moderator)]);
    check_variants(&[("00", LatePolicy::InTimeOnly), ("01", LatePolicy::CountLate)]);
}

#[test]
fn rulings_on_answers_under_review() {
    check_variants(&[("0001", Ruling::Answer(1)), ("010132", Ruling::Marks("2".into()))]);
}
