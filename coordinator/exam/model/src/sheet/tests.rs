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
            let read: SheetAttempt = serde_json::from_str(&line).unwrap();
            let counting: Vec<_> = attempt.responses(policy).map(|(item, one)| (item, one.clone())).collect();
            prop_assert_eq!(read.responses(), counting);
            let merged = read.merged("1v1".parse().unwrap());
            prop_assert_eq!(merged.digest(LatePolicy::InTimeOnly), attempt.digest(policy));
            prop_assert_eq!(&choices::fixed(&merged), &electives);
            let is_disputed = |item: &ItemNo| responses(attempt.counting(policy).register(*item)).count() > 1;
            let disputed: Vec<_> = attempt.items.keys().copied().filter(is_disputed).collect();
            prop_assert_eq!(merged.under_review().collect::<Vec<_>>(), disputed);
        }
    }
}

#[test]
fn the_working_time_runs_to_the_last_answer_of_an_undisturbed_attempt() {
    let epoch = Epoch::first(DeviceTag(1));
    let answer = |item, late| Event::Answered {
        item: ItemNo(item),
        epoch,
        seq: ResponseSeq(item.into()),
        response: Some(Response::Choice(OptionId(1))),
        marked: false,
        late,
    };
    let seconds = |trouble: Option<Event>| {
        let started = Event::Started {
            epoch,
            paper: "1v1".parse().unwrap(),
            deadline: Instant(9_000_000),
        };
        let events = [
            (1_000, started),
            (61_500, answer(2, false)),
            (5_000, answer(1, false)),
        ];
        let mut attempt = MergedAttempt::default();
        for (at, event) in events.into_iter().chain(trouble.map(|event| (70_000, event))) {
            let when = When {
                at: Instant(at),
                elapsed_ms: 0,
                error_ms: 0,
            };
            let key = AttemptKey {
                sitting: SittingId(1),
                candidate: CandidateId(1),
            };
            attempt.apply(&Record {
                when,
                attempt: key,
                event,
            });
        }
        SheetAttempt::new(SittingId(1), &attempt, LatePolicy::InTimeOnly)
            .unwrap()
            .working_seconds
    };
    assert_eq!(seconds(None), Some(60));
    let id = protocol::ids::GrantId(1);
    for trouble in [
        Event::Extended { id, extra_ms: 1 },
        Event::Paused { id },
        Event::Reopened { id },
        Event::Moved {
            epoch: Epoch { number: 2, ..epoch },
        },
        answer(3, true),
    ] {
        assert_eq!(seconds(Some(trouble.clone())), None, "{trouble:?}");
    }
}

#[test]
fn choices_beyond_the_last_item_number_do_not_wrap_around() {
    let mut merged = MergedAttempt::default();
    merged.items.entry(ItemNo(1)).or_default();
    let mut attempt = SheetAttempt::new(SittingId(1), &merged, LatePolicy::InTimeOnly).unwrap();
    attempt.choices = format!("1{}2", "-".repeat(70_000));
    assert_eq!(attempt.responses(), [(ItemNo(1), Response::Choice(OptionId(1)))]);
    assert_eq!(attempt.answers().len(), 1);
}
