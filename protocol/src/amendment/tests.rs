use proptest::{option, prelude::*};

use super::*;

fn planned() -> Sitting {
    Sitting {
        opens: Instant(1_000),
        closes: Instant(2_000),
        duration_ms: 800,
        ..Sitting::sample()
    }
}

prop_compose! {
    fn amendments()(
        moved in option::of((0..4i64, -500..500i64)),
        (opens_late_ms, late_ms, more_ms) in (0..500u32, 0..3_000u32, 0..500u32),
        reserve in option::of(2..5u32),
        cancelled in option::of("[ab]?"),
        reason in option::of((0..4i64, "[ab]")),
        notices in prop::collection::vec(0..4i64, 0..3),
    ) -> Amendment {
        let message = Message { question: None, text: "Read 50".into(), translations: BTreeMap::new() };
        Amendment {
            moved: moved.map(|(at, by_ms)| (Instant(at), by_ms)),
            opens_late_ms,
            time: BoardTime { late_ms, more_ms },
            reserve: reserve.map(SittingId),
            cancelled,
            reason: reason.map(|(at, text)| (Instant(at), text)),
            notices: notices.into_iter().map(|at| Notice { at: Instant(at), message: message.clone() }).collect(),
        }
    }
}

proptest! {
    #[test]
    fn changes_may_arrive_in_any_order_and_twice(a in amendments(), b in amendments(), c in amendments()) {
        prop_assert_eq!(a.join(&b), b.join(&a));
        prop_assert_eq!(a.join(&b).join(&c), a.join(&b.join(&c)));
        prop_assert!(a.includes(&a) && a.includes(Amendment::NONE) && a.join(&b).includes(&b));
    }

    #[test]
    fn no_change_after_the_opening_makes_a_deadline_earlier(a in amendments(), b in amendments(), started in 0..5_000i64, extra in 0..1_000u16) {
        let later = a.join(&Amendment { moved: None, ..b });
        let deadline = |of: &Amendment| of.deadline(&planned(), Instant(started), extra);
        prop_assert!(deadline(&later) >= deadline(&a));
    }

    #[test]
    fn the_first_deadline_and_the_two_grants_add_up_to_the_promised_one(a in amendments(), started in 0..5_000i64, extra in 0..1_000u16) {
        let (amended, started) = (a.apply(&planned()), Instant(started));
        let first = deadline::at_start(&a.time.without_late_start(&amended), started, extra);
        let granted = a.time.restored_ms(&amended, started) + a.time.more_ms;
        prop_assert_eq!(first.plus_ms(granted.into()), a.deadline(&planned(), started, extra));
    }
}
