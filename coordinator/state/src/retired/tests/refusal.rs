//! What the proposer refuses, and which sittings by batch an upgrade waits for.

use std::collections::BTreeSet;

use protocol::{
    exam::{ExamId, batch_of},
    ids::{PaperId, PaperRef, SittingId},
    time::Instant,
};

use crate::{
    Act, Change, Command, LEVEL, NewSitting, SittingChange, State, SubjectCommand,
    closings::ClosingCommand,
    countersigned::Countersigned,
    exam::{ExamCommand, ExamSettings},
    model::effects::Changes,
    tests::{MUMBAI, PAPER, PUNE, SITTING, World, golden_commands, replay::stands_after_a_restart, sitting},
};

/// The names of the golden commands that are refused whatever the state holds. The golden plans are all by batch.
const RETIRED: &str = "CorrectKey CorrectNames CreateSitting Enrol EnrolPastWithdrawn ImportCandidates MoveLater \
    PlanPastWithdrawn PlanSitting PlanWithReserve RecordScoreInputs RecordScores RemoveCandidate \
    RestoreCandidate SetChoices SetNeeds SetSeats Act.AddOfficer Act.AppointOfficer Act.Deal Act.DealShares \
    Act.DismissOfficer Act.RemoveOfficer Results.Order";

/// The further golden commands that are refused if their sitting or paper is by batch.
const BY_BATCH: &str = "AssignMarks DecideReview Release Reopen SetTolerance WithdrawMarks \
    Act.CorrectKey Act.Release Act.Resit Act.Schedule Change.MoreTime Change.Move Change.Notice Change.Paper \
    Change.StartLate Countersigned.Command Plans.Replan Shares.Deal Shares.Fetch";

/// Returns the name of a command's variant, or that of the act, change or subject's command inside it.
fn name(command: &Command) -> String {
    let first = |value: serde_json::Value| match value {
        serde_json::Value::Object(map) => map.into_iter().next().unwrap(),
        unit => (unit.as_str().unwrap().to_owned(), unit),
    };
    let (outer, mut inner) = first(serde_json::to_value(command).unwrap());
    match outer.as_str() {
        "Decide" => match first(inner["act"].take()) {
            (act, mut fields) if act == "ChangeSitting" => {
                format!("Change.{}", first(fields["change"].take()).0)
            }
            (act, _) => format!("Act.{act}"),
        },
        "Subject" => {
            let (subject, command) = first(inner);
            format!("{subject}.{}", first(command).0)
        }
        _ => outer,
    }
}

fn refused_in(state: &State, wrap: fn(Command) -> Command) -> BTreeSet<String> {
    let all = golden_commands().into_iter();
    all.filter(|command| state.refuse_retired(&wrap(command.clone())).is_err())
        .map(|command| name(&command))
        .collect()
}

fn names(lists: &[&str]) -> BTreeSet<String> {
    lists
        .iter()
        .flat_map(|list| list.split(' '))
        .map(Into::into)
        .collect()
}

fn alone(act: Act) -> Command {
    Command::Decide { act, officer: None }
}

fn countersigned(command: Command) -> Command {
    alone(Act::Subject(SubjectCommand::Countersigned(
        Countersigned::Command(Box::new(command)),
    )))
}

/// Returns a state in which every sitting and paper that a golden command names is of this batch.
fn with_sittings(batch: &str) -> State {
    let mut state = State::new();
    for id in (1..=10).chain(1000..1010) {
        let new = NewSitting {
            batch: batch.into(),
            paper: PaperRef {
                paper: PaperId(id % 10),
                ..PAPER
            },
            ..sitting(vec![MUMBAI])
        };
        let versions = protocol::gate::VersionRange::default();
        state
            .registry
            .place_planned(new.numbered(SittingId(id)), versions, &mut Changes::default());
    }
    state
}

#[test]
fn exactly_these_golden_commands_are_refused_wrapped_or_not() {
    for wrap in [|command| command, countersigned] {
        assert_eq!(refused_in(&State::new(), wrap), names(&[RETIRED]));
        assert_eq!(
            refused_in(&with_sittings(&batch_of("tet")), wrap),
            names(&[RETIRED])
        );
        assert_eq!(refused_in(&with_sittings("A"), wrap), names(&[RETIRED, BY_BATCH]));
    }
}

#[test]
fn a_sitting_is_planned_only_in_an_exam() {
    let mut plans = golden_commands();
    plans.retain(|command| command.plan().is_some() && !matches!(command, Command::CreateSitting(_)));
    assert_eq!(plans.len(), 3);
    for mut plan in plans {
        if let Command::PlanSitting { sitting, .. }
        | Command::PlanPastWithdrawn { sitting, .. }
        | Command::PlanWithReserve { sitting, .. } = &mut plan
        {
            sitting.batch = batch_of("tet");
        }
        State::new().refuse_retired(&plan).unwrap();
    }
}

#[test]
fn a_request_that_an_earlier_version_left_can_be_rejected_but_not_approved() {
    let appoint = |name: &str| Act::AppointOfficer {
        name: name.into(),
        secret_hash: protocol::hash::Hash::blake3(name.as_bytes()),
    };
    let all_shares = Act::DealShares {
        paper: PAPER,
        officers: 3,
        need: 2,
    };
    for act in [appoint("Chitra"), all_shares, Act::Release(PAPER)] {
        let mut world = World::ready();
        world.apply(Command::FinishUpgrade { level: 9 });
        world.apply(alone(appoint("Asha")));
        world.apply(alone(appoint("Balu")));
        world.apply(Command::Decide {
            act,
            officer: Some("Asha".into()),
        });
        let (request, officer) = (world.state.approvals().next().unwrap().id(), "Balu".to_owned());
        let approve = Command::ApproveRequest {
            request: request.clone(),
            officer: officer.clone(),
        };
        assert!(world.state.refuse_retired(&approve).is_err());
        let reject = Command::RejectRequest {
            request,
            officer,
            reason: "retired".into(),
        };
        world.state.refuse_retired(&reject).unwrap();
        world.apply(reject);
    }
}

fn change(district: protocol::ids::DistrictId, change: Change) -> Command {
    alone(Act::ChangeSitting(SittingChange {
        sitting: SittingId(2),
        districts: [district].into(),
        change,
        reason: "x".into(),
    }))
}

fn open_at(world: &World, now: i64) -> Vec<u32> {
    let open = world.state.open_sittings_by_batch(Instant(now));
    open.iter().map(|one| one.id.0).collect()
}

#[test]
fn a_sitting_by_batch_is_open_until_all_extra_time_is_over_or_it_is_stopped_everywhere() {
    let mut world = World::ready();
    world.apply(Command::FinishUpgrade { level: 9 });
    let [paper, reserve] = [b"second", b"unused"].map(|sealed| world.publish(None, sealed));
    world.apply(Command::PlanWithReserve {
        sitting: NewSitting {
            paper,
            opens: Instant(20_000),
            closes: Instant(30_000),
            ..sitting(vec![MUMBAI, PUNE])
        },
        versions: protocol::gate::VersionRange::default(),
        reserve,
    });
    assert_eq!(
        [-1, 14_999, 15_000, 35_000].map(|now| open_at(&world, now)),
        [vec![1, 2], vec![1, 2], vec![2], vec![]]
    );
    world.apply(change(PUNE, Change::MoreTime(10)));
    assert_eq!(open_at(&world, 44_999), [2]);
    world.apply(change(PUNE, Change::Cancel));
    assert_eq!(
        [34_999, 35_000].map(|now| open_at(&world, now)),
        [vec![2], vec![]]
    );
    world.apply(change(MUMBAI, Change::Paper(reserve)));
    assert_eq!(open_at(&world, 0), [1, 3]);
    world.apply(change(MUMBAI, Change::Cancel));
    world.apply(alone(Act::Withdraw {
        paper: PAPER,
        reason: "x".into(),
    }));
    assert_eq!(open_at(&world, 0), [0; 0]);
}

#[test]
fn an_adopted_sitting_and_its_paper_are_an_exams() {
    let mut world = World::ready();
    world.apply(Command::FinishUpgrade { level: LEVEL });
    world.apply(alone(Act::Release(PAPER)));
    let changes = [
        Command::Release {
            paper: PAPER,
            key: [3; 32],
        },
        Command::SetTolerance {
            sitting: SITTING,
            item: protocol::ids::ItemNo(1),
            tolerance: "1".into(),
        },
    ];
    for command in &changes {
        let why = world.state.refuse_retired(command).unwrap_err().to_string();
        assert!(why.contains("adopt"), "{why}");
    }
    assert_eq!(world.state.due_releases(Instant(0)), []);

    let (tet, closed) = (ExamId::of("tet"), Instant(10_000));
    let settings = ExamSettings {
        title: "TET".into(),
        board: "Board".into(),
        report_before_minutes: 60,
    };
    let everybody = world.state.candidates_of([SITTING]);
    for command in [
        Command::Subject(SubjectCommand::Exam(ExamCommand::Create("tet".into(), settings))),
        alone(Act::Subject(SubjectCommand::Closing(ClosingCommand::Adopt(
            tet,
            [SITTING].into(),
        )))),
        Command::Subject(SubjectCommand::Closing(ClosingCommand::Enlist(
            SITTING, everybody,
        ))),
        Command::Subject(SubjectCommand::Closing(ClosingCommand::FinishAdoption(tet))),
    ] {
        assert_eq!(open_at(&world, closed.0), [1]);
        world.state.refuse_retired(&command).unwrap();
        world.try_apply_at(closed, command).outcome.unwrap();
    }
    assert_eq!(open_at(&world, closed.0), [0; 0]);
    for command in &changes {
        world.state.refuse_retired(command).unwrap();
    }
    assert_eq!(world.state.due_releases(Instant(0)), [PAPER]);
    stands_after_a_restart(&world);
}
