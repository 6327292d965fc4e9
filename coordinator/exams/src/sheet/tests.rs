use proptest::prelude::*;
use protocol::{epoch::Epoch, ids::AttemptKey, record::Record, time::When};

use super::*;

fn any_answer() -> impl Strategy<Value = Event> {
    let response = prop_oneof![
        Just(None),
        (1..60u8).prop_map(|option| Some(Response::Choice(OptionId(option)))),
        ".{1,5}".prop_map(|text| Some(Response::Text(text))),
    ];
    let item = prop_oneof![0..6u16, 999..1003u16];
    (item, 1..3u32, 1..3u32, response, any::<bool>()).prop_map(|(item, device, seq, response, late)| {
        Event::Answered {
            item: ItemNo(item),
            epoch: Epoch {
                number: 1,
                device: DeviceTag(device),
            },
            seq: ResponseSeq(seq),
            response,
            marked: false,
            late,
        }
    })
}

proptest! {
    #[test]
    fn a_sheet_read_from_its_line_counts_what_the_attempt_counts(events in prop::collection::vec(any_answer(), 1..20)) {
        let mut attempt = MergedAttempt::default();
        let electives: Electives = ["science".parse().unwrap()].into();
        for event in events.into_iter().chain([choices::note(&electives, Instant(5))]) {
            attempt.apply(&Record {
                when: When { at: Instant(7), elapsed_ms: 0, error_ms: 0 },
                attempt: AttemptKey { sitting: SittingId(1), candidate: CandidateId(1) },
                event,
            });
        }
        for policy in [LatePolicy::InTimeOnly, LatePolicy::CountLate] {
            let line = serde_json::to_string(&SheetAttempt::new(SittingId(1), &attempt, policy)).unwrap();
            let merged = serde_json::from_str::<SheetAttempt>(&line).unwrap().merged("1v1".parse().unwrap());
            prop_assert_eq!(merged.digest(LatePolicy::InTimeOnly), attempt.digest(policy));
            prop_assert_eq!(&choices::fixed(&merged), &electives);
            let is_disputed = |item: &ItemNo| responses(attempt.counting(policy).register(*item)).count() > 1;
            let disputed: Vec<_> = attempt.items.keys().copied().filter(is_disputed).collect();
            prop_assert_eq!(merged.under_review().collect::<Vec<_>>(), disputed);
        }
    }
}
