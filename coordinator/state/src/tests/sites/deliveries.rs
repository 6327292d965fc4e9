//! When a site is complete, waiting or written off.

use ::exams::edition::Undelivered;
use protocol::{deadline::GRACE_MS, ids::GrantId};

use super::{stage::*, *};
use crate::{Act, closings::ClosingCommand, deliveries::DeliveryCommand};

const NOBODY: [u32; 0] = [];

fn alone(command: SubjectCommand) -> Command {
    Command::Decide {
        act: Act::Subject(command),
        officer: None,
    }
}

fn write_off(venue: &str) -> Command {
    let command = DeliveryCommand::WriteOff(EXAM_SITTING, site(venue), "flood".into());
    alone(SubjectCommand::Deliveries(command))
}

#[test]
fn a_site_is_waiting_until_each_of_its_nodes_has_spoken_after_the_end() {
    let mut stage = Stage::new();
    stage.now = CLOSES + 30 * 24 * HOUR;
    stage.report(&[3, 4, 5], CLOSES - 1);
    assert_eq!(
        stage.awaited(),
        [3, 4, 5],
        "the district's own node serves nobody"
    );
    stage.report(&[3, 5], CLOSES);
    assert_eq!((stage.awaited(), stage.awaited_at("A")), (vec![4], vec![11, 13]));
    assert!(!stage.state().can_settle(stage.sitting(), Instant(stage.now)));
    stage.report(&[4], CLOSES + 1);
    assert_eq!(stage.awaited(), NOBODY);
    stage.apply(deliveries(DeliveryCommand::Settle(EXAM_SITTING)));
    assert_eq!(stage.state().unsettled_sittings().count(), 0);
}

#[test]
fn a_rewound_log_keeps_its_site_waiting_and_a_closing_counts_what_it_had() {
    let mut stage = Stage::new();
    stage.now = CLOSES + HOUR;
    stage.deliver(3, (11, OPENS), start(CLOSES));
    stage.deliver(3, (11, OPENS + 5), hand_in());
    stage.report(&[3, 4, 5], stage.now);
    stage.apply(deliveries(DeliveryCommand::Settle(EXAM_SITTING)));
    let is_counted = |stage: &Stage, after| stage.state().is_counted_after(log(3), Sequence(after));
    assert!(stage.awaited().is_empty() && !is_counted(&stage, 0));

    let whole = stage.world.state.clone();
    stage
        .world
        .state
        .rewind_log(log(3), protocol::watermark::Watermark::default());
    assert_eq!(
        (stage.awaited(), stage.state().watermarks().count()),
        (vec![3], 0)
    );

    stage.world.state = whole;
    let close = ClosingCommand::Close(ExamId::of("tet"), [EXAM_SITTING].into());
    stage.apply(alone(SubjectCommand::Closing(close)));
    assert_eq!([1, 2].map(|after| is_counted(&stage, after)), [true, false]);
}

#[test]
fn extra_time_and_later_records_keep_a_site_waiting() {
    let (mut stage, deadline) = (Stage::new(), CLOSES + HOUR / 2);
    stage.now = CLOSES + 5 * HOUR;
    stage.deliver(3, (11, OPENS), start(deadline));
    stage.report(&[3, 4, 5], deadline);
    assert_eq!(stage.awaited(), [3, 4], "an attempt is open there");
    stage.report(&[3, 4], deadline + GRACE_MS);
    stage.apply(deliveries(DeliveryCommand::Settle(EXAM_SITTING)));
    assert_eq!(stage.awaited(), NOBODY);

    stage.deliver(3, (11, CLOSES + HOUR), hand_in());
    assert_eq!(stage.awaited(), [3]);
    stage.deliver(3, (11, CLOSES + 2 * HOUR), Event::Reopened { id: GrantId(1) });
    assert_eq!(stage.awaited(), [3, 4], "the candidate may go on at either node");
}

#[test]
fn removing_nodes_clears_nothing_and_their_disks_still_deliver() {
    let mut stage = Stage::new();
    stage.now = CLOSES + HOUR;
    stage.report(&[5], stage.now);
    stage.apply(remove(3));
    stage.apply(remove(4));
    assert_eq!(
        (stage.awaited(), stage.awaited_at("A")),
        (vec![3, 4], vec![11, 13])
    );
    stage.deliver(3, (11, OPENS), start(CLOSES));
    stage.report(&[3, 4], stage.now + HOUR);
    assert_eq!(stage.awaited(), NOBODY);
}

#[test]
fn a_node_that_left_before_the_opening_or_joined_after_the_end_has_no_part() {
    let mut stage = Stage::new();
    stage.apply(remove(4));
    stage.now = CLOSES + 2 * HOUR;
    let mut invitation = invite("A", &["a-3"]);
    if let Command::Subject(SubjectCommand::Sites(SiteCommand::Invite(asked))) = &mut invitation {
        asked.expires = Instant(i64::MAX);
    }
    stage.apply(invitation);
    let mut joining = join(6, "a-3", "10.0.0.6");
    if let Command::AdmitSharingPrivate { at, .. } = &mut joining {
        *at = Instant(stage.now);
    }
    stage.apply(joining);
    assert_eq!(stage.awaited(), [3, 5]);
}

#[test]
fn a_site_whose_candidates_were_all_moved_away_may_still_have_sat_them() {
    let mut stage = Stage::new();
    stage.now = OPENS;
    stage.apply(seat(12, "A"));
    stage.now = CLOSES;
    stage.report(&[3, 4], CLOSES);
    assert_eq!((stage.awaited(), stage.awaited_at("B")), (vec![5], vec![12]));
}

#[test]
fn a_site_at_which_all_have_handed_in_confirms_before_the_end() {
    let mut stage = Stage::new();
    stage.now = OPENS + 10;
    for (node, who) in [(3, 11), (5, 12)] {
        stage.deliver(node, (who, OPENS), start(CLOSES));
        stage.deliver(node, (who, OPENS + 5), hand_in());
    }
    stage.report(&[3, 4, 5], OPENS + 6);
    assert_eq!(stage.awaited(), [3, 4], "13 can still begin");
    stage.apply(seat(14, "B"));
    assert_eq!(stage.awaited(), [3, 4, 5], "and now 14");
}

#[test]
fn a_closing_signs_who_is_waiting_and_who_is_written_off() {
    let (mut stage, exam) = (Stage::new(), ExamId::of("tet"));
    stage.now = CLOSES - 1;
    assert!(
        stage
            .try_apply(write_off("B"))
            .unwrap_err()
            .to_string()
            .contains("may yet come")
    );
    stage.now = CLOSES;
    stage.apply(write_off("B"));
    assert!(stage.try_apply(write_off("B")).is_err() && stage.try_apply(write_off("C")).is_err());
    stage.apply(alone(SubjectCommand::Closing(ClosingCommand::Close(
        exam,
        [EXAM_SITTING].into(),
    ))));
    let (format, sites) = stage.state().edition_format(exam, 1);
    let mut signed: Vec<_> = sites
        .iter()
        .map(|one| (one.venue.as_str(), one.state == Undelivered::Waiting))
        .collect();
    signed.sort_unstable();
    assert_eq!((format, signed), (2, vec![("A", true), ("B", false)]));

    stage.report(&[3, 4], CLOSES);
    stage.apply(deliveries(DeliveryCommand::Settle(EXAM_SITTING)));
    assert_eq!(stage.awaited(), [5]);
    stage.report(&[5], CLOSES);
    assert_eq!(
        stage.awaited(),
        NOBODY,
        "a site that was written off can still deliver"
    );
}

#[test]
fn what_ended_before_the_upgrade_is_not_tracked_and_an_earlier_closing_keeps_format_1() {
    let (mut stage, exam) = (Stage::before_the_upgrade(), ExamId::of("tet"));
    stage.now = CLOSES;
    stage.apply(alone(SubjectCommand::Closing(ClosingCommand::Close(
        exam,
        [EXAM_SITTING].into(),
    ))));
    stage.apply(Command::FinishUpgrade { level: 10 });
    assert_eq!(stage.awaited(), NOBODY);
    assert_eq!(stage.state().edition_format(exam, 1), (1, &[][..]));
}
