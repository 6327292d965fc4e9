//! A centre that was put back from an older copy.

use protocol::{
    history::{History, HistoryId},
    ids::SittingId,
    sitting::Sitting,
};

use super::*;
use crate::{SubjectCommand, histories::HistoryCommand};

fn lost(id: u32, opens: i64) -> Sitting {
    let new = NewSitting {
        opens: Instant(opens),
        closes: Instant(opens + 10_000),
        ..sitting(vec![MUMBAI])
    };
    new.numbered(SittingId(id))
}

fn note(sittings: Vec<Sitting>) -> Command {
    Command::NoteLost { sittings }
}

fn take_back(id: u32) -> Command {
    Command::TakeBackSitting {
        sitting: SittingId(id),
    }
}

#[test]
fn nobody_gets_the_number_of_a_lost_sitting_and_it_comes_back_as_it_was() {
    let mut world = World::ready();
    let (third, second) = (lost(3, 50_000), lost(2, 70_000));
    world.apply(note(vec![third.clone(), second]));
    assert_eq!(world.state.sittings().count(), 1, "a person decides");
    let other = Command::CreateSitting(sitting(vec![PUNE]));
    assert_eq!(world.apply(other), Outcome::Sitting(SittingId(4)));

    let outcome = world.apply(take_back(3));
    assert_eq!(outcome, Outcome::Sitting(SittingId(3)));
    assert_eq!(world.state.sitting(SittingId(3)), Some(&third));
    let left: Vec<SittingId> = world.state.lost_sittings().map(|one| one.id).collect();
    assert_eq!(left, [SittingId(2)]);
    assert_eq!(world.apply(take_back(3)), outcome, "once more changes nothing");
    assert_eq!(
        world.refused(take_back(9)),
        Rejection::UnknownSitting(SittingId(9))
    );
    let revisions = |world: &World| {
        let index = world.state.feed_index(MUMBAI);
        let of = |id: u32| {
            index
                .iter()
                .find(|(_, key)| *key == protocol::feed::DocumentKey::Sitting(SittingId(id)))
                .map(|(revision, _)| *revision)
        };
        (of(1), of(3))
    };
    let (first, third) = revisions(&world);
    assert!(third > first && first.is_some(), "nodes hear of it again");
}

#[test]
fn what_nodes_say_of_lost_sittings_changes_nothing_else() {
    let mut world = World::ready();
    let mine = world.state.sitting(SittingId(1)).cloned();
    world.apply(note(vec![lost(1, 50_000), lost(2, 50_000)]));
    assert_eq!(world.state.sitting(SittingId(1)).cloned(), mine);
    // The first word stands, and no node uses the numbers up.
    world.apply(note(vec![lost(2, 90_000), lost(u32::MAX, 50_000)]));
    let held: Vec<Sitting> = world.state.lost_sittings().cloned().collect();
    assert_eq!(held, [lost(2, 50_000)]);
    // Somebody planned the same morning anew meanwhile.
    let anew = NewSitting::from(lost(2, 50_000));
    assert_eq!(
        world.apply(Command::CreateSitting(anew)),
        Outcome::Sitting(SittingId(3))
    );
    let refused = world.refused(take_back(2));
    assert!(matches!(refused, Rejection::TwoAtOnce { .. }), "{refused}");
    // Once nobody can begin it any more, its answers count beside those of the other.
    let later = Stamped {
        at: Instant(60_000),
        by: "test".into(),
        command: take_back(2),
    };
    let outcome = world.state.apply(&later).outcome;
    assert_eq!(outcome, Ok(Outcome::Sitting(SittingId(2))));
}

/// Returns a centre at `level` that was restored at the start of 2027, from a backup whose last sitting is 1.
fn restored_at(level: u16) -> World {
    let mut world = World::ready();
    world.apply(Command::FinishUpgrade { level });
    let history = History::new(HistoryId(5), Instant(1_798_761_600_000));
    let restore = HistoryCommand::Restore(CoordinatorId(1), history);
    world.apply(Command::Subject(SubjectCommand::Histories(restore)));
    world
}

fn plan_in_pune(world: &mut World) -> Outcome {
    world.apply(Command::CreateSitting(sitting(vec![PUNE])))
}

#[test]
fn answers_of_a_lost_sitting_that_nobody_reports_count_in_no_new_sitting() {
    let (old, new) = (SittingId(2), SittingId(31_536_001));
    let mut records = vec![started(3), answered(3, 1, 1, 1)];
    for record in &mut records {
        record.attempt.sitting = old;
    }
    let frames = chain(log(2), &[records]);
    for is_imported_first in [true, false] {
        let mut world = restored_at(13);
        if is_imported_first {
            world.deliver(&[&frames[0]]);
        }
        assert_eq!(plan_in_pune(&mut world), Outcome::Sitting(new));
        world.deliver(&[&frames[0]]);
        assert!(!world.state.holds_attempts(new));
        let unknown = |world: &World, node| Vec::from_iter(world.state.unknown_sittings(NodeId(node)));
        assert_eq!([unknown(&world, 1), unknown(&world, 2)], [vec![], vec![old]]);
        world.apply(note(vec![lost(2, 50_000)]));
        assert_eq!(world.apply(take_back(2)), Outcome::Sitting(old));
        assert!(unknown(&world, 2).is_empty());
    }
}

#[test]
fn a_restore_below_level_13_skips_sitting_numbers_only_at_the_upgrade() {
    let mut world = restored_at(12);
    assert_eq!(plan_in_pune(&mut world), Outcome::Sitting(SittingId(2)));
    world.apply(Command::FinishUpgrade { level: 13 });
    assert_eq!(plan_in_pune(&mut world), Outcome::Sitting(SittingId(31_536_001)));
}

#[test]
fn a_restore_with_a_clock_that_is_behind_gives_out_no_lost_number() {
    // The second restore is from a backup of the first, whose lost sittings have the numbers from 31,536,001 on.
    for (began, id, first) in [(0, 6, 32_536_007), (1_798_761_600_000, 70_000, 32_606_001)] {
        let mut world = restored_at(13);
        let restore = HistoryCommand::Restore(CoordinatorId(1), History::new(HistoryId(id), Instant(began)));
        world.apply(Command::Subject(SubjectCommand::Histories(restore)));
        assert_eq!(plan_in_pune(&mut world), Outcome::Sitting(SittingId(first)));
        let reserve = SubjectCommand::Exam(crate::exam::ExamCommand::ReserveNumbers(1));
        let reserved = world.apply(Command::Subject(reserve));
        assert_eq!(reserved, Outcome::Numbers(CandidateId(first - 1)));
    }
}
