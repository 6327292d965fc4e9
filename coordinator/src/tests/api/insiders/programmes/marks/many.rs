//! Prints how long a large programme's report, workbook and correction take. With `PARIKSHA_FULL=1`, each of its two rounds
//! has 1,000 tests of 40 people.

use std::{fmt::Write as _, time::Duration};

use futures::{StreamExt as _, stream};
use protocol::{
    exam::ExamId,
    frame::{EncodedRecord, FrameBuilder},
    ids::{AttemptKey, OptionId, SittingId},
    record::Record,
    response::Response,
    time::{Instant, When},
    watermark::Watermark,
};
use reqwest::Method;
use serde_json::json;

use super::{
    super::super::hall::{answered, submitted},
    Board, MEERA, close, named, opened, rows,
};

const PEOPLE: usize = 40;
const QUESTIONS: u16 = 30;
const BATCHES: [&str; 4] = ["North", "East", "South", "West"];

/// Everybody answers the first `right` questions with the key A, and the others with B.
async fn sit(board: &Board, exam: ExamId, right: u16) {
    let (sitting, people) = (
        named(board, exam).1,
        board.read(|state| state.candidates_in(exam, None)),
    );
    let answers = (1..=QUESTIONS).map(|item| {
        let option = OptionId(if item <= right { 1 } else { 2 });
        answered(item, item.into(), Response::Choice(option), false)
    });
    let events: Vec<_> = [board.started(sitting)]
        .into_iter()
        .chain(answers)
        .chain([submitted()])
        .collect();
    for some in people.chunks(PEOPLE / 2) {
        let frame = {
            let (log, end, last) = &mut board.logs.lock().unwrap()[0];
            *last = Board::now().max(*last + 1);
            let mut builder = FrameBuilder::new(*log, end.sequence.next(), end.hash);
            for (&candidate, event) in some
                .iter()
                .flat_map(|one| events.iter().map(move |event| (one, event.clone())))
            {
                let when = When {
                    at: Instant(*last),
                    elapsed_ms: 0,
                    error_ms: 1,
                };
                let attempt = AttemptKey {
                    sitting: SittingId(sitting),
                    candidate,
                };
                builder.push(&EncodedRecord::new(&Record { when, attempt, event }).unwrap());
            }
            let frame = builder.finish().unwrap();
            *end = Watermark::after(&frame);
            frame
        };
        board.deliver(frame).await;
    }
}

async fn timed<T>(what: &str, work: impl Future<Output = T>) -> T {
    let began = Board::now();
    let outcome = Box::pin(work).await;
    println!("{what}: {} ms", Board::now() - began);
    outcome
}

async fn hold(board: &Board, tests: usize) {
    let (mut list, mut paper) = (
        "ID,Name,District,Trainer,Batch\n".to_owned(),
        "topic,key,stem,a,b\n".to_owned(),
    );
    for (person, test) in (0..tests * PEOPLE).map(|person| (person, person / PEOPLE)) {
        writeln!(
            list,
            "T{person},Teacher {person},mumbai,trainer-{},{}",
            test / 4,
            BATCHES[test % 4]
        )
        .unwrap();
    }
    for n in 0..QUESTIONS {
        writeln!(
            paper,
            "Unit {},A,What does story {n} teach?,Sharing {n},Counting",
            n % 5
        )
        .unwrap();
    }
    board
        .send(MEERA, "programmes/fln/list?confirmed=true", &list)
        .await
        .unwrap();
    for (round, right) in [("1", 12), ("2", 24)] {
        let slots = BATCHES.map(|name| json!({ "name": name, "time": "now" }));
        let body = format!(
            "{}\n{paper}",
            json!({ "title": round, "slots": slots, "minutes": 120 })
        );
        board
            .send(MEERA, "programmes/fln/rounds-from-file?confirmed=true", &body)
            .await
            .unwrap();
        let all = opened(board, round, tests).await;
        for exam in &all {
            sit(board, *exam, right).await;
        }
        let close_and_show = async |exam| {
            close(board, exam).await;
            board.cluster.until(|state| state.test_revision(exam)).await;
        };
        timed(
            "closing",
            stream::iter(all).for_each_concurrent(32, close_and_show),
        )
        .await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_correction_reaches_every_test_of_large_rounds() {
    let (board, tests) = (
        Board::with_programme().await,
        if fixtures::is_full() { 1_000 } else { 4 },
    );
    let portal = json!({ "url": "https://results.example.org", "is_offline": true });
    board.post("ops", "portals", portal).await.unwrap();
    hold(&board, tests).await;
    let (people, gains) = (tests * PEOPLE, "gain=true&groups=district");
    assert_eq!(
        timed("report", rows(&board, MEERA, gains)).await,
        [format!("mumbai 40>80 of {people}")]
    );
    timed(
        "one trainer's report",
        rows(&board, MEERA, "gain=true&trainer=trainer-0"),
    )
    .await;
    let workbook = board.bytes(
        MEERA,
        Method::GET,
        "/api/v1/programmes/fln/marks?workbook=true",
        Vec::new(),
    );
    timed("workbook", workbook).await.unwrap();
    let found = timed("questions", board.get(MEERA, "programmes/fln/questions"))
        .await
        .unwrap();
    let first = &found["questions"][0];
    assert!(first["answered"] == people && first["doubt"]["has_majority_against"] == true);

    let (path, file) = (
        format!("papers/{}/key", first["paper"].as_str().unwrap()),
        "item,key\n28,B\n29,B\n30,B\n",
    );
    let preview = timed("preview", board.send(MEERA, &format!("{path}/preview"), file))
        .await
        .unwrap();
    assert_eq!(preview["tests"][1]["gain_and_lose"], json!([people, 0]));
    let ruled = Board::now();
    timed("correction", async {
        board.send(MEERA, &path, file).await.unwrap();
        while board
            .get(MEERA, "corrections/progress?programme=fln")
            .await
            .unwrap()["is_running"]
            == true
        {
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
    })
    .await;
    assert_eq!(
        board.read(|state| state.tests_revised_after(Instant(ruled)).count()),
        2 * tests
    );
    assert_eq!(
        rows(&board, MEERA, gains).await,
        [format!("mumbai 50>90 of {people}")]
    );
    board.stop().await;
}
