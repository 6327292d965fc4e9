//! Starting, resuming, moving.

use protocol::{epoch::Epoch, hash::Hash, record::Event, token::AttemptClaim};

use super::{
    super::*,
    bench::{Bench, HERE, HOUR_MS, OPENS, PHONE, TABLET, THERE, choose, sitting},
};

#[test]
fn an_attempt_starts_only_while_its_sitting_is_open_and_released() {
    let bench = Bench::new();
    let early = bench.start(PHONE, HERE, Elsewhere::Refuse, OPENS.plus_ms(-5));
    assert_eq!(early, Err(StartRefusal::NotOpen { wait_ms: 5 }));
    let late = bench.start(PHONE, HERE, Elsewhere::Refuse, sitting().closes);
    assert_eq!(late, Err(StartRefusal::Closed));
    let sealed = StartRequest {
        sitting: &sitting(),
        electives: None,
        board: protocol::amendment::BoardTime::default(),
        extra_permille: 0,
        device: PHONE,
        node: HERE,
        elsewhere: Elsewhere::Refuse,
        release: ReleaseState::Sealed,
        stay: None,
        has_new_code: false,
    };
    assert_eq!(
        decide_start(&bench.state, sealed, OPENS),
        Err(StartRefusal::NotReleased)
    );
    let without_paper = StartRequest {
        release: ReleaseState::NoPaper,
        ..sealed
    };
    assert_eq!(
        decide_start(&bench.state, without_paper, OPENS),
        Err(StartRefusal::NoPaper),
        "no time runs while nothing can be shown"
    );
    let begun_elsewhere = StartRequest {
        stay: Some(AttemptClaim {
            sitting: sitting().id,
            epoch: Epoch::first(PHONE),
            deadline: OPENS.plus_ms(HOUR_MS),
            extra_time_ms: 0,
            entitled_ms: 0,
            board_ms: 0,
            late_start_ms: 0,
            electives: None,
        }),
        ..without_paper
    };
    assert!(decide_start(&bench.state, begun_elsewhere, OPENS).is_ok());
    let started = bench.start(PHONE, HERE, Elsewhere::Refuse, OPENS).unwrap();
    let expected = Event::Started {
        epoch: Epoch::first(PHONE),
        paper: sitting().paper,
        deadline: OPENS.plus_ms(HOUR_MS),
    };
    assert_eq!(started, [expected]);
}

#[test]
fn the_same_device_goes_on_and_another_one_must_say_that_it_moves() {
    let mut bench = Bench::started();
    assert_eq!(bench.start(PHONE, HERE, Elsewhere::Refuse, OPENS), Ok(vec![]));
    let other = bench.start(TABLET, HERE, Elsewhere::Refuse, OPENS);
    assert_eq!(other, Err(StartRefusal::OpenElsewhere));
    let locked = bench.start(TABLET, HERE, Elsewhere::Locked, OPENS);
    let candidate = bench.state.key.candidate;
    assert_eq!(locked, Err(StartRefusal::UnlockNeeded { candidate }));
    assert_eq!(bench.start(PHONE, HERE, Elsewhere::Locked, OPENS), Ok(vec![]));
    let moved = bench.start(TABLET, HERE, Elsewhere::Move, OPENS).unwrap();
    let epoch = Epoch {
        number: 2,
        device: TABLET,
    };
    assert_eq!(moved, [Event::Moved { epoch }]);
    bench.apply(moved, HERE, OPENS);
    assert_eq!(
        bench.state.merged.deadline(),
        Some(OPENS.plus_ms(HOUR_MS)),
        "the deadline stays"
    );
}

#[test]
fn the_same_device_at_another_node_gets_the_next_epoch() {
    let mut bench = Bench::started();
    let moved = bench.start(PHONE, THERE, Elsewhere::Refuse, OPENS).unwrap();
    assert_eq!(
        moved,
        [Event::Moved {
            epoch: Epoch {
                number: 2,
                device: PHONE
            }
        }]
    );
    bench.apply(moved, THERE, OPENS);
    assert_eq!(bench.state.node(), Some(THERE));
    assert_eq!(bench.start(PHONE, THERE, Elsewhere::Refuse, OPENS), Ok(vec![]));
}

#[test]
fn answers_that_came_before_the_start_hold_the_attempt_for_who_gave_them() {
    // By a file, or from another node's log: this one has not heard of the start.
    let mut bench = Bench::new();
    let phone = Epoch {
        number: 3,
        device: PHONE,
    };
    bench.save(phone, &[choose(1, 1, 2)], OPENS);
    let epoch_of = |events: Vec<Event>| match events.as_slice() {
        [Event::Started { epoch, .. }] => *epoch,
        other => panic!("{other:?}"),
    };
    let same = bench.start(PHONE, HERE, Elsewhere::Refuse, OPENS).unwrap();
    assert_eq!(epoch_of(same), phone.moved_to(PHONE));
    assert_eq!(
        bench.start(TABLET, HERE, Elsewhere::Refuse, OPENS),
        Err(StartRefusal::OpenElsewhere)
    );
    let moved = bench.start(TABLET, HERE, Elsewhere::Move, OPENS).unwrap();
    assert_eq!(epoch_of(moved), phone.moved_to(TABLET));
}

#[test]
fn a_device_that_proves_its_stay_goes_on_after_it_at_a_node_that_has_not_heard_of_it() {
    // It began here, went to another node and comes back before the two have heard from each other.
    let mut bench = Bench::started();
    let stay = AttemptClaim {
        sitting: sitting().id,
        epoch: bench.epoch().moved_to(PHONE),
        deadline: OPENS.plus_ms(HOUR_MS),
        extra_time_ms: 0,
        entitled_ms: 0,
        board_ms: 0,
        late_start_ms: 0,
        electives: None,
    };
    let back = bench.start_after(Some(stay), HERE, OPENS).unwrap();
    let epoch = stay.epoch.moved_to(PHONE);
    assert_eq!(back, [Event::Moved { epoch }]);
    bench.apply(back, HERE, OPENS);
    assert_eq!(
        bench.start_after(Some(stay), HERE, OPENS),
        Ok(vec![]),
        "an answer that was lost"
    );

    // Where nothing is known of the start, the time runs on: it does not begin anew.
    let later = OPENS.plus_ms(HOUR_MS / 2);
    let started = Bench::new().start_after(Some(stay), THERE, later).unwrap();
    let expected = Event::Started {
        epoch,
        paper: sitting().paper,
        deadline: stay.deadline,
    };
    assert_eq!(started, [expected]);
    // Nor is it refused when it is over: somebody must hand it in.
    let over = Bench::new().start_after(Some(stay), THERE, sitting().closes);
    assert_eq!(over.unwrap(), started);
}

#[test]
fn a_stay_at_another_node_does_not_take_the_attempt_back_from_a_device_that_was_unlocked() {
    let mut bench = Bench::started();
    let phone = bench.epoch();
    let moved = bench.start(TABLET, HERE, Elsewhere::Move, OPENS).unwrap();
    bench.apply(moved, HERE, OPENS);
    // Meanwhile the phone failed over twice, to nodes that have not heard of that.
    let stay = AttemptClaim {
        sitting: sitting().id,
        epoch: phone.moved_to(PHONE).moved_to(PHONE),
        deadline: OPENS.plus_ms(HOUR_MS),
        extra_time_ms: 0,
        entitled_ms: 0,
        board_ms: 0,
        late_start_ms: 0,
        electives: None,
    };
    let back = bench.start_after(Some(stay), HERE, OPENS);
    assert_eq!(back, Err(StartRefusal::OpenElsewhere));
}

#[test]
fn a_device_sees_the_questions_once_a_stay_was_its_own_and_until_a_person_handed_in() {
    let mut bench = Bench::started();
    let sees = |bench: &Bench, device| sees_questions(&bench.state, device, None);
    assert!(sees(&bench, PHONE) && !sees(&bench, TABLET));
    let moved = bench.start(TABLET, HERE, Elsewhere::Move, OPENS).unwrap();
    bench.apply(moved, HERE, OPENS);
    assert!(sees(&bench, PHONE) && sees(&bench, TABLET));
    // At a node that has not heard of it.
    let stay = AttemptClaim {
        sitting: sitting().id,
        epoch: Epoch::first(PHONE),
        deadline: OPENS,
        extra_time_ms: 0,
        entitled_ms: 0,
        board_ms: 0,
        late_start_ms: 0,
        electives: None,
    };
    assert!(sees_questions(&Bench::new().state, PHONE, Some(stay)));
    let request = SubmitRequest {
        id: [1; 16],
        digest: Hash::sha256(b""),
        epoch: bench.epoch(),
    };
    let Ok(SubmitOutcome::Record(events)) = decide_submit(&bench.state, request, OPENS) else {
        panic!("a first submission is recorded");
    };
    bench.apply(events, HERE, OPENS);
    assert!(!sees(&bench, PHONE) && !sees_questions(&bench.state, TABLET, Some(stay)));
}
