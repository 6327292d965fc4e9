//! More time.

use protocol::{
    deadline::GRACE_MS, ids::GrantId, merge::LatePolicy, record::Event, time::Instant, token::AttemptClaim,
};

use super::{
    super::*,
    bench::{Bench, HERE, HOUR_MS, OPENS, SAVE, THERE, choose, sitting},
};

const TEN_MIN_MS: u32 = 600_000;

fn ends() -> Instant {
    OPENS.plus_ms(HOUR_MS)
}

fn more(extra_ms: u32) -> Event {
    Event::Extended {
        id: GrantId::EXTRA_TIME,
        extra_ms,
    }
}

#[test]
fn a_grant_is_a_sum_that_is_repeated_without_harm_and_never_taken_back() {
    let mut bench = Bench::started();
    assert_eq!(
        decide_extension(&Bench::new().state, &MoreTime::Lost(TEN_MIN_MS), OPENS),
        Err(ExtendRefusal::NotBegun)
    );
    let granted = decide_extension(&bench.state, &MoreTime::Lost(TEN_MIN_MS), OPENS).unwrap();
    assert_eq!(granted, Some(more(TEN_MIN_MS)));
    // Two nodes that cannot hear each other grant the same.
    bench.apply(vec![more(TEN_MIN_MS)], HERE, OPENS);
    bench.apply(vec![more(TEN_MIN_MS)], THERE, OPENS);
    assert_eq!(
        bench.state.merged.deadline(),
        Some(ends().plus_ms(TEN_MIN_MS.into()))
    );
    for less in [TEN_MIN_MS, TEN_MIN_MS / 2] {
        assert_eq!(
            decide_extension(&bench.state, &MoreTime::Lost(less), OPENS),
            Ok(None)
        );
    }
    let second = decide_extension(&bench.state, &MoreTime::Lost(2 * TEN_MIN_MS), OPENS).unwrap();
    assert_eq!(second, Some(more(2 * TEN_MIN_MS)));
}

#[test]
fn what_the_deadline_handed_in_is_open_again_and_is_handed_in_once_more() {
    let mut bench = Bench::started();
    let epoch = bench.epoch();
    let expired = ends().plus_ms(GRACE_MS + 1);
    let first = decide_expiry(&bench.state, expired).unwrap();
    bench.apply(vec![first.clone()], HERE, expired);
    let now = ends().plus_ms(90_000);
    let refused = decide_extension(&bench.state, &MoreTime::Lost(60_000), now);
    assert_eq!(refused, Err(ExtendRefusal::StillOver { ago_minutes: 2 }));
    let granted = decide_extension(&bench.state, &MoreTime::Lost(TEN_MIN_MS), now).unwrap();
    bench.apply(granted.into_iter().collect(), HERE, now);
    assert_eq!(bench.state.merged.submission(), None);
    assert_eq!(bench.save(epoch, &[choose(1, 1, 2)], now), [SAVE]);

    let expired = expired.plus_ms(TEN_MIN_MS.into());
    assert_eq!(decide_expiry(&bench.state, expired.plus_ms(-1)), None);
    let second = decide_expiry(&bench.state, expired).unwrap();
    assert_ne!(second, first, "it would stay undone for ever");
    bench.apply(vec![second], HERE, expired);
    assert!(bench.state.merged.submission().is_some());
    assert_eq!(decide_expiry(&bench.state, expired), None);
}

#[test]
fn what_came_late_counts_at_its_own_place_when_it_is_told_again_in_time() {
    let mut bench = Bench::started();
    let epoch = bench.epoch();
    bench.save(epoch, &[choose(1, 1, 2)], OPENS);
    let late = ends().plus_ms(60_000);
    let given = [choose(1, 2, 3)];
    assert_eq!(bench.save(epoch, &given, late), [Verdict::Save { late: true }]);
    let repeat = bench.save(epoch, &given, late);
    assert!(
        matches!(repeat[..], [Verdict::AlreadySaved { late: true, .. }]),
        "{repeat:?}"
    );
    let in_time = |bench: &Bench| {
        let attempt = bench.state.unpack();
        let counting = attempt.responses(LatePolicy::InTimeOnly);
        counting.map(|(_, response)| response.clone()).collect::<Vec<_>>()
    };
    assert_eq!(in_time(&bench), [choose(1, 1, 2).response.unwrap()]);

    bench.apply(vec![more(TEN_MIN_MS)], HERE, late);
    assert_eq!(bench.save(epoch, &given, late), [SAVE]);
    assert_eq!(in_time(&bench), [choose(1, 2, 3).response.unwrap()]);
    let repeat = bench.save(epoch, &given, late);
    assert!(
        matches!(repeat[..], [Verdict::AlreadySaved { late: false, .. }]),
        "{repeat:?}"
    );
    assert_eq!(bench.state.unpack().under_review().count(), 0);
}

#[test]
fn what_the_candidate_handed_in_stays_so() {
    let mut bench = Bench::started();
    let request = SubmitRequest {
        id: [1; 16],
        digest: protocol::hash::Hash::sha256(b""),
        epoch: bench.epoch(),
    };
    let Ok(SubmitOutcome::Record(events)) = decide_submit(&bench.state, request, OPENS) else {
        panic!("a first submission is recorded");
    };
    bench.apply(events, HERE, OPENS);
    assert_eq!(
        decide_extension(&bench.state, &MoreTime::Lost(TEN_MIN_MS), OPENS),
        Err(ExtendRefusal::HandedIn)
    );
    bench.apply(vec![more(TEN_MIN_MS)], THERE, OPENS);
    assert!(
        bench.state.merged.submission().is_some(),
        "nor does a grant elsewhere undo it"
    );
}

#[test]
fn a_device_brings_its_time_to_a_node_that_has_not_heard_of_it() {
    let stay = |bench: &Bench| AttemptClaim {
        sitting: sitting().id,
        epoch: bench.epoch(),
        deadline: ends().plus_ms(TEN_MIN_MS.into()),
        extra_time_ms: TEN_MIN_MS,
        entitled_ms: 0,
        board_ms: 0,
        late_start_ms: 0,
        electives: None,
    };
    let mut bench = Bench::started();
    let stay = stay(&bench);
    // It has handed the attempt in by now.
    let expired = ends().plus_ms(GRACE_MS + 1);
    bench.apply(
        decide_expiry(&bench.state, expired).into_iter().collect(),
        THERE,
        expired,
    );
    let events = bench.start_after(Some(stay), THERE, expired).unwrap();
    assert_eq!(events[0], more(TEN_MIN_MS));
    assert!(matches!(events[1..], [Event::Moved { .. }]), "{events:?}");
    bench.apply(events, THERE, expired);
    assert_eq!(bench.state.merged.deadline(), Some(stay.deadline));
    assert_eq!(bench.state.merged.submission(), None);

    // Where not even the start is known.
    let mut bench = Bench::new();
    let events = bench.start_after(Some(stay), THERE, OPENS).unwrap();
    bench.apply(events, THERE, OPENS);
    assert_eq!(bench.state.merged.deadline(), Some(stay.deadline));
    assert_eq!(bench.state.merged.extra_time_ms(), TEN_MIN_MS);
}

/// Twenty minutes an hour.
const THIRD: u16 = 334;

fn entitled(extra_ms: u32) -> MoreTime {
    MoreTime::Entitled(extra_ms, Box::new(sitting()))
}

#[test]
fn what_was_lost_and_what_somebody_is_entitled_to_add_up() {
    let mut bench = Bench::started();
    for more in [
        entitled(2 * TEN_MIN_MS),
        MoreTime::Lost(TEN_MIN_MS),
        // Said again, for everybody.
        MoreTime::Lost(TEN_MIN_MS),
        entitled(2 * TEN_MIN_MS),
    ] {
        let event = decide_extension(&bench.state, &more, OPENS).unwrap();
        bench.apply(event.into_iter().collect(), HERE, OPENS);
    }
    let all = ends().plus_ms(3 * i64::from(TEN_MIN_MS));
    assert_eq!(bench.state.merged.deadline(), Some(all));
    // A device brings both to a node that knows neither.
    let stay = AttemptClaim {
        sitting: sitting().id,
        epoch: bench.epoch(),
        deadline: all,
        extra_time_ms: TEN_MIN_MS,
        entitled_ms: 2 * TEN_MIN_MS,
        board_ms: 0,
        late_start_ms: 0,
        electives: None,
    };
    let mut other = Bench::new();
    let events = other.start_after(Some(stay), THERE, OPENS).unwrap();
    other.apply(events, THERE, OPENS);
    assert_eq!(other.state.merged.deadline(), Some(all));
}

#[test]
fn a_disability_that_is_registered_after_the_start_lengthens_the_open_exam_once() {
    let mut bench = Bench::started();
    let due = |bench: &Bench, now| due_by_registration(&bench.state, &sitting(), THIRD, now);
    let more = due(&bench, OPENS).unwrap();
    let event = decide_extension(&bench.state, &more, OPENS).unwrap();
    bench.apply(event.into_iter().collect(), HERE, OPENS);
    let third = i64::from(sitting().duration_ms) * i64::from(THIRD) / 1000;
    assert_eq!(bench.state.merged.deadline(), Some(ends().plus_ms(third)));
    assert_eq!(due(&bench, OPENS), None, "twice is once");
    assert_eq!(
        due_by_registration(&bench.state, &sitting(), 0, OPENS),
        None,
        "and nothing is taken back"
    );
    // The same said in the hall is the same time.
    let said = entitled(u32::try_from(third).unwrap());
    assert_eq!(decide_extension(&bench.state, &said, OPENS), Ok(None));
    // It comes too late for an exam that would be over with it too.
    let bench = Bench::started();
    assert_eq!(due(&bench, ends().plus_ms(third)), None);
}
