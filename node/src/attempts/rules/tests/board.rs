//! The board's time: whenever and wherever a change is heard of, the attempt ends when the amendment says.

use proptest::prelude::*;
use protocol::{
    amendment::{Amendment, BoardTime},
    ids::{GrantId, NodeId},
    record::Event,
    time::Instant,
    token::AttemptClaim,
};

use super::bench::{Bench, HERE, HOUR_MS, PHONE, THERE, sitting};
use crate::attempts::rules::{
    Elsewhere, MoreTime, ReleaseState, StartRequest, decide_board_time, decide_expiry, decide_extension,
    decide_start, due_by_registration,
};

const HOUR: u32 = HOUR_MS as u32;

fn amendment((late_ms, more_ms): (u32, u32)) -> Amendment {
    Amendment {
        time: BoardTime { late_ms, more_ms },
        ..Amendment::default()
    }
}

fn start(
    heard: &Amendment,
    extra_permille: u16,
    (node, stay): (NodeId, Option<AttemptClaim>),
    now: Instant,
) -> (Bench, Vec<Event>) {
    let (mut bench, amended) = (Bench::new(), heard.apply(&sitting()));
    let request = StartRequest {
        sitting: &amended,
        electives: None,
        board: heard.time,
        extra_permille,
        device: PHONE,
        node,
        elsewhere: Elsewhere::Refuse,
        release: ReleaseState::Released,
        stay,
        has_new_code: false,
    };
    let events = decide_start(&bench.state, request, now).unwrap();
    bench.apply(events.clone(), node, now);
    (bench, events)
}

/// What the node's tasks do when they look at an attempt.
fn follow(bench: &mut Bench, heard: &Amendment, extra_permille: u16, now: Instant) -> Vec<Event> {
    let amended = heard.apply(&sitting());
    let mut events = decide_board_time(&bench.state, &amended, heard.time, extra_permille, now);
    let entitled = due_by_registration(
        &bench.state,
        &heard.time.without_late_start(&amended),
        extra_permille,
        now,
    );
    events.extend(entitled.and_then(|more| decide_extension(&bench.state, &more, now).unwrap()));
    bench.apply(events.clone(), HERE, now);
    events
}

proptest! {
    #[test]
    fn every_minute_counts_once_across_changes_a_halls_grant_and_a_failover(
        changes in [(0..3 * HOUR, 0..HOUR), (0..3 * HOUR, 0..HOUR), (0..3 * HOUR, 0..HOUR)],
        before_close_ms in 60_000..=HOUR_MS,
        extra in prop_oneof![Just(0u16), 1..1_000u16],
        hall_ms in 1..HOUR,
    ) {
        let [first, second, third] = changes.map(amendment);
        let (second, all) = (first.join(&second), first.join(&second).join(&third));
        let began = first.closes(&sitting()).plus_ms(-before_close_ms);
        let (mut here, _) = start(&first, extra, (HERE, None), began);
        prop_assert_eq!(here.state.merged.deadline(), Some(first.deadline(&sitting(), began, extra)));

        let now = began.plus_ms(30_000);
        follow(&mut here, &second, extra, now);
        let lost = decide_extension(&here.state, &MoreTime::Lost(hall_ms), now).unwrap();
        here.apply(Vec::from_iter(lost), HERE, now);
        let deadline = second.deadline(&sitting(), began, extra).plus_ms(hall_ms.into());
        prop_assert_eq!(here.state.merged.deadline(), Some(deadline));

        // The other node has none of these records, only the token.
        let granted = |id| here.state.merged.granted_ms(id);
        let stay = AttemptClaim {
            sitting: sitting().id,
            epoch: here.epoch(),
            deadline,
            extra_time_ms: hall_ms,
            entitled_ms: granted(GrantId::ENTITLED_TIME),
            board_ms: granted(GrantId::BOARD_TIME),
            late_start_ms: granted(GrantId::LATE_START),
electives: None,
        };
        let (mut there, mut its_events) = start(&second, extra, (THERE, Some(stay)), now);
        its_events.extend(follow(&mut there, &second, extra, now));
        prop_assert_eq!(there.state.merged.deadline(), Some(deadline));

        its_events.extend(follow(&mut there, &all, extra, now));
        here.apply(its_events, THERE, now);
        follow(&mut here, &all, extra, now);
        let promised = all.deadline(&sitting(), began, extra).plus_ms(hall_ms.into());
        prop_assert_eq!(here.state.merged.deadline(), Some(promised));
        prop_assert_eq!(follow(&mut here, &all, extra, now), []);
    }
}

#[test]
fn more_time_opens_what_the_deadline_handed_in_only_if_some_is_left() {
    let mut bench = Bench::started();
    let now = bench.state.merged.deadline().unwrap().plus_ms(120_000);
    bench.apply(Vec::from_iter(decide_expiry(&bench.state, now)), HERE, now);
    for (more_ms, is_open) in [(60_000, false), (300_000, true)] {
        follow(&mut bench, &amendment((0, more_ms)), 0, now);
        assert_eq!(bench.state.merged.submission().is_none(), is_open);
    }
}
