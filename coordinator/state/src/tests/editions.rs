//! How signed editions of answer sheets stand in the feed.

use ::exams::edition::{Edition, Exception, Heads, Scope};
use protocol::{
    exam::{ExamId, SignedEdition, batch_of},
    feed::Document,
    gate::VersionRange,
    ids::Revision,
};

use super::*;
use crate::{
    Act, NewResit, SubjectCommand,
    subjects::{
        closings::{ClosingCommand, Signature},
        exam::{ExamCommand, ExamSettings},
        retirement::{RETIRED_AFTER_MS, RetirementCommand},
    },
};

const OF_THE_EXAM: SittingId = SittingId(2);

fn exam() -> ExamId {
    ExamId::of("tet-1")
}

fn closing(command: ClosingCommand) -> Command {
    Command::Subject(SubjectCommand::Closing(command))
}

/// With an exam whose only sitting is in Pune.
fn world() -> World {
    let mut world = World::ready();
    world.apply(Command::FinishUpgrade { level: 9 });
    let settings = ExamSettings {
        title: "TET".into(),
        board: "Board".into(),
        report_before_minutes: 60,
    };
    let create = ExamCommand::Create("tet-1".into(), settings);
    world.apply(Command::Subject(SubjectCommand::Exam(create)));
    let sitting = NewSitting {
        paper: world.publish(None, b"of the exam"),
        opens: Instant(60_000_000),
        closes: Instant(69_000_000),
        duration_ms: 9_000_000,
        batch: batch_of("tet-1"),
        ..sitting(vec![PUNE])
    };
    let versions = VersionRange::default();
    world.apply(Command::PlanSitting { sitting, versions });
    world
}

/// Edition 1 closes the sitting, and later ones are exceptions.
fn begin(number: u32) -> Command {
    let exception = Exception {
        scope: Scope::Logs(PUNE),
        reason: "cut off".into(),
    };
    let edition = Edition {
        number,
        at: Instant(1),
        by: "ops".into(),
        sittings: (number == 1).then_some(OF_THE_EXAM).into_iter().collect(),
        exception: (number > 1).then_some(exception),
        heads: Heads::default(),
        audit_entries: 0,
        audit_hash: Hash::ZERO,
    };
    closing(ClosingCommand::TakeBack(exam(), edition, String::new()))
}

fn named(number: u32) -> SignedEdition {
    SignedEdition::new(exam(), number, Hash::blake3(&number.to_be_bytes()))
}

fn sign(number: u32) -> Command {
    closing(ClosingCommand::Sign {
        exam: exam(),
        number,
        writes: 0,
        signature: Signature {
            proof: String::new(),
            root: Hash::ZERO,
            mac: named(number).mac,
        },
        sat: [].into(),
    })
}

fn told(world: &World, district: DistrictId, after: Revision) -> Vec<(SignedEdition, Vec<SittingId>)> {
    let entries = world.state.feed(district, after, 1000).into_iter();
    let notices = entries.filter_map(|entry| match entry.document {
        Document::Edition(notice) => Some(notice),
        _ => None,
    });
    notices
        .map(|notice| {
            (
                notice.edition,
                notice.sittings.iter().map(|(id, _)| *id).collect(),
            )
        })
        .collect()
}

#[test]
fn each_district_hears_of_an_edition_once_it_is_signed_with_its_own_sittings() {
    let mut world = world();
    world.apply(begin(1));
    assert_eq!(told(&world, PUNE, Revision(0)), []);
    let before = world.state.revision();
    world.apply(sign(1));
    assert_eq!(told(&world, PUNE, before), [(named(1), vec![OF_THE_EXAM])]);
    assert_eq!(told(&world, MUMBAI, before), [(named(1), vec![])]);

    let before = world.state.revision();
    world.apply(begin(2));
    world.apply(sign(2));
    assert_eq!(told(&world, PUNE, before), [(named(2), vec![])]);
    assert_eq!(told(&world, PUNE, Revision(0)).len(), 2);
}

#[test]
fn editions_are_lost_until_the_highest_that_nodes_know_is_signed() {
    let mut world = world();
    for number in [2, 1] {
        world.apply(closing(ClosingCommand::NoteLost(exam(), number)));
    }
    for number in [1, 2] {
        assert_eq!(world.state.lost_editions().collect::<Vec<_>>(), [(exam(), 2)]);
        world.apply(begin(number));
        world.apply(sign(number));
    }
    assert_eq!(world.state.lost_editions().count(), 0);
}

#[test]
fn an_exam_is_retired_only_once_it_is_closed_and_a_resit_brings_its_candidates_back() {
    let (mut world, late) = (world(), Instant(69_000_000 + RETIRED_AFTER_MS));
    let review = |world: &mut World| {
        let command = Command::Subject(SubjectCommand::Retirement(RetirementCommand::Review(PUNE)));
        let by = "test".into();
        world
            .state
            .apply(&Stamped {
                at: late,
                by,
                command,
            })
            .outcome
            .unwrap();
    };
    let entrants = |world: &World, after| -> usize {
        let entries = world.state.feed(PUNE, after, 1000).into_iter();
        let counts = entries.map(|entry| match entry.document {
            Document::Entrants(page) => page.entrants.len(),
            _ => 0,
        });
        counts.sum()
    };
    world.apply(exams::register("tet-1", &[(881, exams::in_district(PUNE))]));
    assert!(!world.state.is_retirement_due(PUNE, late));
    world.apply(begin(1));
    world.apply(sign(1));
    assert_eq!(entrants(&world, Revision(0)), 1);
    review(&mut world);
    assert_eq!(entrants(&world, Revision(0)), 0);
    assert_eq!(
        told(&world, PUNE, Revision(0)).len(),
        1,
        "a restored centre still hears of the closing"
    );

    let resit = NewResit {
        original: OF_THE_EXAM,
        title: "Resit".into(),
        paper: world.publish(None, b"of the resit"),
        opens: late,
        closes: late.plus_ms(9_000_000),
        candidates: [CandidateId(881)].into(),
        reason: "court order".into(),
    };
    world.apply(Command::Decide {
        act: Act::Resit(resit),
        officer: None,
    });
    let before = world.state.revision();
    assert!(world.state.lacks_retired(PUNE, late));
    review(&mut world);
    assert_eq!(entrants(&world, before), 1);
}

#[test]
fn an_edition_keeps_the_labels_that_were_approved_while_its_sheets_are_written() {
    let mut world = world();
    for command in [begin(1), sign(1), Command::FinishUpgrade { level: 10 }] {
        world.apply(command);
    }
    let new = crate::closings::NewException {
        exception: Exception {
            scope: Scope::Logs(PUNE),
            reason: "cut off".into(),
        },
        heads: Heads::default(),
        patches: Vec::new(),
    };
    let act = Act::Subject(SubjectCommand::Closing(ClosingCommand::Except(exam(), new)));
    let shown = world.state.edition_labels(exam(), 2).unwrap();
    world.apply(Command::Decide { act, officer: None });
    world.apply(Command::RenameDistrict {
        district: PUNE,
        name: "Beed".into(),
    });
    assert_eq!(world.state.edition_labels(exam(), 2).unwrap(), shown);
    assert_eq!(
        world.state.edition_labels(exam(), 3).unwrap().districts[&PUNE],
        "Beed"
    );
}
