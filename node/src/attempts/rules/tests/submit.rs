//! Handing in.

use protocol::{
    deadline::GRACE_MS,
    hash::Hash,
    ids::GrantId,
    record::{Event, SubmittedBy},
};

use super::{
    super::*,
    bench::{Bench, HERE, OPENS, TABLET, choose},
};

#[test]
fn a_submission_needs_the_same_digest_and_is_idempotent() {
    let mut bench = Bench::started();
    let epoch = bench.epoch();
    bench.save(epoch, &[choose(1, 1, 2)], OPENS);
    let digest = Hash::sha256(b"1:c2\n");
    let wrong = decide_submit(
        &bench.state,
        SubmitRequest {
            id: [1; 16],
            digest: Hash::ZERO,
            epoch,
        },
        OPENS,
    );
    assert_eq!(wrong, Err(SubmitRefusal::DigestDiffers { expected: digest }));
    let request = SubmitRequest {
        id: [1; 16],
        digest,
        epoch,
    };
    let Ok(SubmitOutcome::Record(events)) = decide_submit(&bench.state, request, OPENS) else {
        panic!("a first submission is recorded");
    };
    bench.apply(events, HERE, OPENS);
    assert_eq!(
        decide_submit(&bench.state, request, OPENS),
        Ok(SubmitOutcome::Repeated)
    );
    let other = SubmitRequest {
        id: [2; 16],
        digest: Hash::ZERO,
        epoch,
    };
    assert_eq!(
        decide_submit(&bench.state, other, OPENS),
        Ok(SubmitOutcome::Already)
    );
    assert_eq!(
        bench.decide(epoch, &[choose(1, 2, 1)], OPENS),
        Err(SaveRefusal::Submitted)
    );
    assert_eq!(Bench::new().state.merged.submission(), None);
    assert_eq!(
        decide_submit(&Bench::new().state, request, OPENS),
        Err(SubmitRefusal::NotStarted)
    );
}

#[test]
fn a_device_that_was_left_behind_does_not_hand_in_for_the_one_that_goes_on() {
    let mut bench = Bench::started();
    let phone = bench.epoch();
    let moved = bench.start(TABLET, HERE, Elsewhere::Move, OPENS).unwrap();
    bench.apply(moved, HERE, OPENS);
    let hand_in = |bench: &Bench, epoch| {
        let request = SubmitRequest {
            id: [1; 16],
            digest: Hash::sha256(b""),
            epoch,
        };
        decide_submit(&bench.state, request, OPENS)
    };
    assert_eq!(hand_in(&bench, phone), Err(SubmitRefusal::OpenElsewhere));
    let SubmitOutcome::Record(events) = hand_in(&bench, bench.epoch()).unwrap() else {
        panic!("who goes on hands in");
    };
    bench.apply(events, HERE, OPENS);
    assert_eq!(
        hand_in(&bench, phone),
        Ok(SubmitOutcome::Repeated),
        "what stands is told to everybody"
    );
}

#[test]
fn an_expired_attempt_is_handed_in_under_one_identity_until_it_is_reopened() {
    let mut bench = Bench::started();
    let deadline = bench.state.merged.deadline().unwrap();
    let expired = deadline.plus_ms(GRACE_MS + 1);
    assert_eq!(decide_expiry(&bench.state, deadline.plus_ms(GRACE_MS)), None);
    let first = decide_expiry(&bench.state, expired).unwrap();
    let again = decide_expiry(&bench.state, expired.plus_ms(500)).unwrap();
    assert_eq!(first, again, "two nodes mean the same submission");
    let Event::Submitted(submission) = &first else {
        panic!("{first:?}")
    };
    assert_eq!(submission.by, SubmittedBy::Deadline);
    let key = protocol::codec::encode(&bench.state.key).unwrap();
    assert_eq!(submission.id, Hash::blake3(&key).as_bytes()[..16]);
    let id = submission.id;
    bench.apply(vec![first], HERE, expired);
    assert_eq!(decide_expiry(&bench.state, expired), None);
    bench.apply(vec![Event::Reopened { id: GrantId(1) }], HERE, expired.plus_ms(1));
    let Some(Event::Submitted(submission)) = decide_expiry(&bench.state, expired.plus_ms(2)) else {
        panic!("a reopened attempt expires again");
    };
    assert_ne!(submission.id, id);
}
