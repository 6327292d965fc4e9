//! A packed attempt equals the merge of its records, in whatever order and parts they come.

use proptest::prelude::*;
use protocol::{
    epoch::Epoch,
    ids::{DeviceTag, OptionId, ResponseSeq},
    time::{Instant, When},
};

use super::*;

fn any_answer() -> impl Strategy<Value = Record> {
    let response = prop_oneof![
        Just(None),
        (1..4u8).prop_map(|option| Some(Response::Choice(OptionId(option)))),
        (1..4u8).prop_map(|option| Some(Response::Choices([OptionId(option), OptionId(9)].into()))),
        Just(Some(Response::Number("2.5".into()))),
    ];
    let places = (0..5u16, 1..3u16, 1..3u32, 1..4u32);
    (places, response, any::<bool>(), any::<bool>(), 0..5i64).prop_map(
        |((item, number, device, seq), response, marked, late, at)| Record {
            when: When {
                at: Instant(at),
                elapsed_ms: 0,
                error_ms: 0,
            },
            attempt: AttemptKey {
                sitting: SittingId(1),
                candidate: CandidateId(1),
            },
            event: Event::Answered {
                item: ItemNo(item),
                epoch: Epoch {
                    number,
                    device: DeviceTag(device),
                },
                seq: ResponseSeq(seq),
                response,
                marked,
                late,
            },
        },
    )
}

proptest! {
    #[test]
    fn the_short_way_is_the_merge(records in prop::collection::vec((1..5u32, any_answer()), 0..24)) {
        let (mut packed, mut merged) = (PackedAttempt::default(), MergedAttempt::default());
        let mut counts = BTreeMap::<NodeId, u32>::new();
        for (node, record) in &records {
            packed.apply(NodeId(*node), record);
            merged.apply(record);
            *counts.entry(NodeId(*node)).or_default() += 1;
            prop_assert_eq!(&packed.unpack(), &merged);
        }
        prop_assert_eq!(packed.answers().collect::<Vec<_>>(), counts.into_iter().collect::<Vec<_>>());
    }

    #[test]
    fn what_counts_under_a_policy_is_what_the_whole_attempt_says(records in prop::collection::vec(any_answer(), 0..24)) {
        let mut packed = PackedAttempt::default();
        for record in &records {
            packed.apply(NodeId(1), record);
        }
        for policy in [LatePolicy::InTimeOnly, LatePolicy::CountLate] {
            let (whole, part) = (packed.unpack(), packed.unpack_under(policy));
            prop_assert_eq!(whole.digest(policy), part.digest(policy));
            for (item, state) in &whole.items {
                prop_assert_eq!(state.register(policy), part.items[item].register(policy));
            }
        }
    }

    #[test]
    fn two_parts_joined_are_the_whole(
        records in prop::collection::vec((any::<bool>(), 1..4u32, any_answer()), 0..16)
    ) {
        let packed = |wanted: &dyn Fn(bool) -> bool| {
            let mut packed = PackedAttempt::default();
            for (_, node, record) in records.iter().filter(|(part, ..)| wanted(*part)) {
                packed.apply(NodeId(*node), record);
            }
            packed
        };
        let mut joined = packed(&|part| part);
        joined.join(&packed(&|part| !part));
        prop_assert_eq!(joined, packed(&|_| true));
    }

    #[test]
    fn the_order_in_which_records_come_leaves_no_trace(
        records in prop::collection::vec((1..4u32, any_answer()), 0..12)
    ) {
        let packed = |records: &mut dyn Iterator<Item = &(u32, Record)>| {
            let mut packed = PackedAttempt::default();
            records.for_each(|(node, record)| packed.apply(NodeId(*node), record));
            packed
        };
        prop_assert_eq!(packed(&mut records.iter()), packed(&mut records.iter().rev()));
    }
}
#[test]
fn an_attempt_in_the_map_stays_small() {
    let bytes = size_of::<PackedAttempt>();
    assert!(bytes <= 104, "{bytes} bytes");
}
