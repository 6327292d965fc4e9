//! How long a hall's code holds, and how it is replaced.

use protocol::hall::{GENERATIONS_AHEAD, hall_key};

use super::*;

impl School {
    async fn admits(&self, token: &str) -> Result<(), String> {
        let who = self.service.invigilator(token, new_id());
        outcome(who.map(drop)).await.map(drop)
    }
}

#[tokio::test]
async fn the_evenings_code_holds_after_midnight_until_its_sitting_has_ended() {
    let (day, next) = (Day::of(Instant(OPENS)), Day(Day::of(Instant(OPENS)).0 + 1));
    // The second sitting is from 20:30 to 22:30.
    let opens = next.begins().plus_ms(-5 * HOUR_MS);
    let school = School::opening_at(opens).await;
    let until_open = Duration::from_millis(opens.since_ms(Instant(OPENS)).unsigned_abs());
    school.node.clock.advance(until_open);
    school.wait(180);
    school.start(2, 5).await;
    let token = school.token("1").await;
    let form = json!({ "sitting": 2, "candidates": [5], "minutes": 150, "add": true, "why": "power" });
    let caller = school.who(&token, new_id()).caller();
    school
        .service
        .extend(&caller, from_value(form).unwrap())
        .await
        .unwrap();

    // At 00:45, with a quarter of an hour left.
    school.wait(165);
    assert_eq!(school.sign_in("2", day, 0).await, Err("wrong-code".into()));
    for day in [day, next] {
        let token = school.sign_in("1", day, 0).await.unwrap();
        assert_eq!(school.view(&token)["room"], json!([2]));
        school.detail(&token, key(2, 5));
        let end = school.service.day_end(&school.who(&token, new_id()));
        assert_eq!(to_value(end).unwrap()["sitting"], 1);
    }
    school.wait(134);
    assert_eq!(school.admits(&token).await, Ok(()));
    school.wait(1);
    assert_eq!(school.admits(&token).await, Err("signed-out".into()));
    assert_eq!(school.sign_in("1", day, 0).await, Err("wrong-code".into()));
    school.stop().await;
}

#[tokio::test]
async fn a_code_that_came_by_telephone_ends_the_lower_ones_at_both_nodes() {
    let (first, other) = (School::open().await, School::open().await);
    let (day, replaced) = (Day::of(Instant(OPENS)), Err("code-replaced".to_owned()));
    let (leaked, next_door) = (first.token("1").await, first.token("2").await);
    let too_far = first.sign_in("1", day, GENERATIONS_AHEAD + 1).await;
    assert_eq!(too_far, Err("wrong-code".into()));
    let new = first.sign_in("1", day, 2).await.unwrap();
    other.hear(&first, hall_key(SittingId(1))).await;
    for node in [&first, &other] {
        assert_eq!(node.admits(&leaked).await, replaced);
        for generation in [0, 1] {
            assert_eq!(node.sign_in("1", day, generation).await.map(drop), replaced);
        }
        assert_eq!(
            (node.admits(&new).await, node.admits(&next_door).await),
            (Ok(()), Ok(()))
        );
    }
    first.stop().await;
    other.stop().await;
}

#[tokio::test]
async fn the_feed_ends_a_code_before_anybody_uses_the_new_one() {
    let school = School::open().await;
    let (day, leaked) = (Day::of(Instant(OPENS)), school.token("1").await);
    let codes = [((room("1").id(), day), 9)].into_iter().collect();
    school.node.receive(Document::HallCodes(codes));
    assert_eq!(school.admits(&leaked).await, Err("code-replaced".into()));
    school.sign_in("1", day, 9).await.unwrap();
    school.stop().await;
}

#[tokio::test]
async fn the_extra_digits_admit_an_invigilator_whose_address_strangers_have_used_up() {
    let (school, day) = (School::open().await, Day::of(Instant(OPENS)));
    for _ in 0..10 {
        assert_eq!(school.sign_in("none", day, 0).await, Err("wrong-code".into()));
    }
    assert_eq!(school.sign_in("1", day, 0).await, Err("too-many".into()));
    for (day, refusal) in [(day, None), (Day(day.0 + 1), Some("wrong-code".to_owned()))] {
        let code = room("1").id().code(&KEY, day);
        let code = format!("{code} {}", protocol::hall::extra_digits(&KEY, &code));
        let form = from_value(json!({ "name": "Meera", "code": code })).unwrap();
        let token = school
            .service
            .sign_in(Ipv4Addr::LOCALHOST.into(), &form, new_id());
        assert_eq!(outcome(token.await).await.err(), refusal);
    }
    school.stop().await;
}
