//! The packed form against the plain merge.

use super::*;

#[derive(Debug, Clone)]
enum Step {
    Record(Record),
    /// Hands in what is held, as a node does, at this time.
    HandIn(i64),
}

fn any_response() -> impl Strategy<Value = Option<Response>> {
    prop::option::of(prop_oneof![
        (0..27u8).prop_map(|option| Response::Choice(OptionId(option))),
        prop::collection::btree_set((0..11u8).prop_map(OptionId), 0..3).prop_map(Response::Choices),
        "[12]".prop_map(Response::Number),
        "[aक]{0,16}".prop_map(Response::Text),
        prop::collection::vec((1..9u8).prop_map(OptionId), 0..16).prop_map(Response::Order),
    ])
}

/// Most answers are one device's and in time, or no item would stay plain.
fn any_answer() -> impl Strategy<Value = Record> {
    let of = |number, device| {
        Just(Epoch {
            number,
            device: DeviceTag(device),
        })
    };
    let epoch = prop_oneof![12 => of(3, 2), 1 => of(3, 1), 1 => of(1, 2), 1 => Just(Epoch::UNPROVED)];
    let flags = (any::<bool>(), prop::bool::weighted(0.15));
    (0..20i64, 0..8u16, epoch, 1..9u32, any_response(), flags).prop_map(
        |(at, item, epoch, seq, response, (marked, late))| {
            let (item, seq) = (ItemNo(item), ResponseSeq(seq));
            record(
                at,
                Event::Answered {
                    item,
                    epoch,
                    seq,
                    response,
                    marked,
                    late,
                },
            )
        },
    )
}

fn any_step() -> impl Strategy<Value = Step> {
    prop_oneof![
        10 => any_answer().prop_map(Step::Record),
        3 => any_record().prop_map(Step::Record),
        1 => (10..40i64).prop_map(Step::HandIn),
    ]
}

fn hand_in(packed: &PackedItems, at: i64) -> Vec<Record> {
    let (id, digest) = ([1; 16], Hash::ZERO);
    let part = HandedInPart {
        submission: id,
        digest,
        at: Instant(at),
        heard: vec![(DeviceTag(2), ResponseSeq(5))],
        answers: packed.latest().collect(),
    };
    let submission = Submission {
        id,
        by: SubmittedBy::Candidate,
        digest,
        answered: 0,
    };
    vec![
        record(at, Event::HandedIn(part)),
        record(at, Event::Submitted(submission)),
    ]
}

fn assert_reads_the_same(packed: &PackedItems, remainder: &MergedAttempt, merged: &MergedAttempt) {
    let mut times = BTreeSet::new();
    assert!(
        packed
            .latest()
            .map(|answer| answer.item)
            .eq(merged.items.keys().copied())
    );
    for (answer, (item, state)) in packed.latest().zip(&merged.items) {
        let latest = state.latest.as_ref().unwrap();
        assert_eq!(packed.get(*item).as_ref(), Some(state));
        assert_eq!(packed.latest_rank(*item), Some((latest.epoch, latest.seq)));
        assert_eq!(
            (answer.epoch.number, answer.seq, answer.late),
            (latest.epoch, latest.seq, state.is_late())
        );
        let content = Content {
            device: answer.epoch.device,
            response: answer.response,
            marked: answer.marked,
        };
        assert_eq!(content, latest.versions[0].content);
        times.extend(latest.versions.iter().map(|version| version.at));
    }
    assert_eq!(packed.latest_times().collect::<BTreeSet<_>>(), times);
    for policy in [LatePolicy::InTimeOnly, LatePolicy::CountLate] {
        let part = packed.unpack_under(remainder, policy);
        assert_eq!(part.digest(policy), merged.digest(policy));
        for item in merged.items.keys() {
            assert_eq!(
                part.counting(policy).register(*item),
                merged.counting(policy).register(*item)
            );
        }
    }
}

fn assert_ordinary_responses_count(packed: &PackedItems, remainder: &MergedAttempt, merged: &MergedAttempt) {
    let Some(ordinary) = packed.ordinary_responses(remainder) else {
        return;
    };
    for policy in [LatePolicy::InTimeOnly, LatePolicy::CountLate] {
        let counting = merged.responses(policy).map(|(item, one)| (item, one.clone()));
        assert_eq!(ordinary, counting.collect::<Vec<_>>());
    }
    assert_eq!(merged.under_review().count(), 0);
    assert_eq!(merged.set_aside(), SetAside::default());
}

proptest! {
    #[test]
    fn packed_items_are_what_the_plain_merge_gives(steps in prop::collection::vec(any_step(), 0..40)) {
        let (mut packed, mut remainder) = (PackedItems::default(), MergedAttempt::default());
        let mut merged = MergedAttempt::default();
        for step in steps {
            let records = match step {
                Step::Record(record) => vec![record],
                Step::HandIn(at) => hand_in(&packed, at),
            };
            for record in &records {
                packed.apply(&mut remainder, record);
                merged.apply(record);
            }
            prop_assert!(remainder.items.is_empty());
            prop_assert_eq!(&packed.unpack(&remainder), &merged);
            prop_assert_eq!(&PackedItems::take_from(&mut merged.clone()), &packed);
            assert_ordinary_responses_count(&packed, &remainder, &merged);
        }
        assert_reads_the_same(&packed, &remainder, &merged);
    }
}
