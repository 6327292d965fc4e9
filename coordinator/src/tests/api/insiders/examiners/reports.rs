//! Who gets a report on which exams, and that it follows the marks. The crate `results` tests its arithmetic.

use protocol::{
    ids::{DistrictId, OptionId},
    response::Response,
    role::Role,
};
use serde_json::{Value, json};
use state::Profile;

use super::{
    super::{
        board::{Board, RIGHT, WRONG, refused},
        hall::{answered, submitted},
    },
    ESHA, FARID, Held, QUIZ,
};

/// It has the key of `QUIZ`.
const BANK: &str = "topic,key,stem,a,b,c,d\nSums,C,Two and two?,Two,Three,Four,Five\n\
    Halves,A,Half of two?,One,Two,Three,Four\nSums,D,Three and three?,Three,Four,Five,Six\n";

/// Holds and closes a test for the teachers with the IDs `T1` and `T2`.
async fn held(board: &Board, owner: &'static str, (title, paper): (&str, &str), given: [[u8; 3]; 2]) -> Held {
    let mut body = Board::test_body(title, paper);
    for (index, block) in ["Karad", "Wai"].into_iter().enumerate() {
        let person = &mut body["people"]["list"][index];
        person["id"] = format!("T{}", index + 1).into();
        person["columns"] = json!([["Block", block]]);
    }
    let test = board.hold_with(owner, body).await;
    board.answer(&test, &given).await;
    board.close_test(&test).await;
    test
}

/// Returns each group as its name and its percentages: the total, and then the topics.
fn table(found: &Value) -> Vec<String> {
    let rows = found["report"]["groups"].as_array().unwrap().iter().map(|row| {
        let figures = [&row["total"]]
            .into_iter()
            .chain(row["topics"].as_array().unwrap());
        let figures: Vec<_> = figures
            .map(|one| format!("{:.0}", one["percent"].as_f64().unwrap()))
            .collect();
        format!(
            "{}: {}",
            row["group"]["name"].as_str().unwrap(),
            figures.join(" ")
        )
    });
    rows.collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_report_joins_the_tests_that_its_caller_may_see() {
    let mut board = Board::with_examiners().await;
    for (name, district) in [("own", 1), ("other", 2)] {
        let profile = Profile {
            name: name.into(),
            roles: [Role::District].into(),
            districts: [DistrictId(district)].into(),
            ..Profile::default()
        };
        board.add_profile(name, profile).await;
    }
    let bank = super::banks::share(&board, BANK, None).await;
    let before = held(&board, ESHA, ("Before", &bank), [[3, 2, 1], WRONG]).await;
    let after = held(&board, FARID, ("After", &bank), [RIGHT, [3, 2, 4]]).await;
    let other = held(
        &board,
        ESHA,
        ("Other", &board.seal(ESHA, QUIZ).await),
        [RIGHT, RIGHT],
    )
    .await;
    let report = async |who: &str, query: &str| board.get(who, &format!("report?{query}")).await;

    let hers = report(ESHA, "bank=training").await.unwrap();
    assert_eq!(hers["exams"][0]["name"], before.name.as_str());
    assert_eq!(hers["report"]["topics"], json!(["Sums", "Halves"]));
    assert_eq!(table(&hers), ["Gita Gore: 33 50 0", "Hari Hande: 0 0 0"]);
    assert_eq!(hers["report"]["everybody"]["total"]["is_too_few"], true);

    // Two examiners gave each teacher two slips, and the district's report joins them by their IDs.
    for who in ["own", "asha"] {
        let gain = report(who, "bank=Training&gain=true&groups=block").await.unwrap();
        assert_eq!(table(&gain), ["Karad: 100 100 100", "Wai: 67 100 0"]);
        let total = &gain["report"]["everybody"]["total"];
        assert_eq!((&total["before"], &total["people"]), (&json!(16.6667), &json!(2)));
        assert_eq!(gain["notes"], json!([]));
    }
    let pooled = report("own", "bank=Training&topics=Topic").await.unwrap();
    assert_eq!(pooled["report"]["counted_again"], 2);
    let changed = report(ESHA, "gain=true").await.unwrap();
    assert!(
        changed["notes"]
            .to_string()
            .contains("no question or topic in common for 2 people")
    );
    assert_eq!(changed["exams"][1]["name"], other.name.as_str());

    assert_eq!(report("other", "").await.unwrap()["exams"], json!([]));
    assert_eq!(
        report("asha", "last_day=2020-01-31").await.unwrap()["exams"],
        json!([])
    );
    for (who, exam) in [
        ("other", before.name.as_str()),
        (ESHA, &after.name),
        ("own", "tet"),
    ] {
        refused(report(who, &format!("exams={exam}")).await, "there is no exam");
    }
    refused(report("asha", "exams=tet").await, "until it is closed");
    refused(report("asha", "bank=Quiz").await, "there is no bank");
    refused(report(ESHA, "topics=unit").await, "choose one of: topic");
    refused(
        report(ESHA, "groups=school").await,
        "district, batch, Block, person",
    );
    refused(report(ESHA, "first_day=31.1.2027").await, "write it as");

    let key = format!("papers/{}/key", before.paper);
    board.send(ESHA, &key, "item,key\n2,B\n").await.unwrap();
    let corrected = report(ESHA, &format!("exams={}", before.name)).await.unwrap();
    assert_eq!(
        table(&corrected),
        ["Gita Gore: 67 50 100", "Hari Hande: 33 0 100"]
    );
    board.stop().await;
}

/// For 1,000 tests, run `PARIKSHA_FULL=1 PARIKSHA_TESTS_VERBOSE=1 tests/run unit coordinator many_tests_of_forty`.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_report_covers_many_tests_of_forty() {
    let is_full = std::env::var("PARIKSHA_FULL").is_ok_and(|value| value == "1");
    let (count, board) = (if is_full { 1_000 } else { 3 }, Board::with_examiners().await);
    let rows: Vec<_> = (1..=30)
        .map(|no| format!("Unit {},A,Question #{no}#?,Yes,No", no % 5))
        .collect();
    let bank = super::banks::share(&board, &format!("unit,key,stem,a,b\n{}", rows.join("\n")), None).await;
    for number in 0..count {
        let mut body = Board::test_body(&format!("Training {number}"), &bank);
        let people = (0..40).map(|index| json!({ "person": { "name": format!("Teacher {index}") } }));
        body["people"]["list"] = people.collect();
        let test = board.hold_with(ESHA, body).await;
        for id in &test.people {
            // Everybody is wrong in unit 0, and right in the others.
            let given = |no: u16| Response::Choice(OptionId(if no.is_multiple_of(5) { 2 } else { 1 }));
            let mut events = vec![board.started(test.sitting)];
            events.extend((1..=30).map(|no| answered(no, no.into(), given(no), false)));
            events.push(submitted());
            board.record(0, (test.sitting, *id), events).await;
        }
        board.close_test(&test).await;
    }
    let begun = tokio::time::Instant::now();
    let found = board
        .get("asha", "report?bank=Training&groups=district")
        .await
        .unwrap();
    println!("the report on {count} tests took {:?}", begun.elapsed());
    let (report, total) = (&found["report"], &found["report"]["everybody"]["total"]);
    assert_eq!(report["topics"][0], "Unit 0");
    assert_eq!(
        json!([total["percent"], total["people"], total["questions"]]),
        json!([80.0, 40 * count, 30])
    );
    board.stop().await;
}
