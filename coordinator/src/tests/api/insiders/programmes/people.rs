//! Finding and changing one person of a programme.

use protocol::{exam::ExamId, ids::CandidateId};
use serde_json::{Value, json};

use super::{
    super::board::{Board, Reply, refused},
    FLN, MEERA,
};

const LIST: &str = "ID,Name,District,Trainer,Batch,School\nT1,Asha Ptil,mumbai,tara,A,Wagholi\n\
    T2,सुनीता पाटील,mumbai,uma,A,Hadapsar\nT3,Ravi Kale,mumbai,tara,A,Wagholi\n";
const QUIZ: &str = "key,stem,a,b\nA,Half of two?,One,Two\n";

impl Board {
    async fn import_people(&self, list: &str) {
        let path = format!("programmes/{FLN}/list?confirmed=true");
        self.send(MEERA, &path, list).await.unwrap();
    }

    async fn find(&self, who: &str, text: &str) -> Value {
        let found = self.get(who, &format!("candidates/search?text={text}")).await;
        found.unwrap()
    }

    /// Waits until a person is in exactly one test, which has this name and extra time for them.
    async fn until_registered(&self, id: CandidateId, wanted: (&str, u16)) -> ExamId {
        let found = self.cluster.until(|state| {
            let mut all = state.entrants(id).filter(|one| !one.is_removed);
            let one = all
                .next()
                .filter(|one| (one.name, one.extra_permille) == wanted)?;
            one.group.exam().filter(|_| all.next().is_none())
        });
        found.await
    }
}

async fn change(board: &Board, who: &str, id: CandidateId, mut body: Value) -> Reply {
    if body["patch"].is_null() {
        body["patch"] = json!({});
    }
    board
        .post(who, &format!("candidates/{id}/registrations"), body)
        .await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_person_is_found_before_any_round_and_only_by_those_who_may() {
    let mut board = Board::with_programme().await;
    board.add_programme("other", "omar").await;
    board.import_people(LIST).await;
    board.sign_in_as("tara").await;
    let callers = [
        (MEERA, 1),
        ("asha", 1),
        ("auditor", 1),
        ("tara", 0),
        ("omar", 0),
        ("clerk", 0),
    ];
    let sunita = board.find(MEERA, "t2").await["candidates"][0]["number"].to_string();
    for (who, total) in callers {
        for text in ["T2", "sunita", "सुनीता", &sunita] {
            assert_eq!(
                board.find(who, text).await["total"],
                total,
                "{who} looks for {text}"
            );
        }
        let record = board.get(who, &format!("candidates/{sunita}")).await;
        if total == 0 {
            refused(record, "404");
        } else {
            assert_eq!(
                record.unwrap()["person"]["columns"],
                json!([["School", "Hadapsar"]])
            );
        }
    }
    assert_eq!(
        board.find("tara", "kale&programme=fln").await["candidates"][0]["trainer"],
        "tara"
    );
    refused(
        board
            .get("omar", "candidates/search?text=kale&programme=fln")
            .await,
        "404",
    );

    let many = (0..600).map(|place| format!("M{place},Uma Joshi,pune,uma,B{},\n", place / 100));
    board
        .import_people(&(LIST.to_owned() + &many.collect::<Vec<_>>().concat()))
        .await;
    let found = board.find(MEERA, "joshi").await;
    assert_eq!(found["total"], 600);
    assert_eq!(found["candidates"].as_array().unwrap().len(), 50);
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_change_goes_to_the_list_and_from_there_to_the_round() {
    let mut board = Board::with_programme().await;
    board.import_people(LIST).await;
    board.sign_in_as("tara").await;
    let asha = board.find(MEERA, "T1").await["candidates"][0]["number"].take();
    let asha: CandidateId = serde_json::from_value(asha).unwrap();
    let plan = async |time: &str| {
        let round = json!({ "title": time, "slots": [{ "name": "A", "time": time }], "minutes": 60 });
        let path = format!("programmes/{FLN}/rounds-from-file?confirmed=true");
        board
            .send(MEERA, &path, &format!("{round}\n{QUIZ}"))
            .await
            .unwrap();
    };
    plan("+5h").await;
    let first = board.until_registered(asha, ("Asha Ptil", 0)).await;
    let name = board.read(|state| state.exam(first).unwrap().name.clone());

    let renaming = json!({ "exam": name, "patch": { "name": "Asha Patil" } });
    refused(
        change(&board, "tara", asha, renaming.clone()).await,
        "only extra time",
    );
    refused(change(&board, "auditor", asha, renaming.clone()).await, "403");
    let done = change(&board, "asha", asha, renaming).await.unwrap();
    assert!(done["warnings"].to_string().contains("next import"), "{done}");
    let extra = json!({ "listed": { "extra_time": "15" } });
    change(&board, "tara", asha, extra.clone()).await.unwrap();
    assert_eq!(board.until_registered(asha, ("Asha Patil", 250)).await, first);

    for (body, words) in [
        (json!({ "listed": { "trainer": "nobody" } }), "no trainer nobody"),
        (json!({ "listed": { "extra_time": "long" } }), "as minutes"),
        (json!({ "patch": { "name": "=1+1" } }), "formula"),
        (json!({ "patch": { "sitting": 1 } }), "list has only"),
    ] {
        refused(change(&board, MEERA, asha, body).await, words);
    }
    let (path, reason) = (format!("candidates/{asha}/remove"), json!({ "reason": "Left" }));
    refused(board.post("asha", &path, reason).await, "import the list again");

    change(&board, MEERA, asha, json!({ "listed": { "trainer": "Uma" } }))
        .await
        .unwrap();
    let has_left = |state: &state::State| state.entrant(Some(first), asha)?.is_removed.then_some(());
    board.cluster.until(has_left).await;
    assert_ne!(board.until_registered(asha, ("Asha Patil", 250)).await, first);
    refused(change(&board, "tara", asha, extra).await, "404");
    let person = board.get(MEERA, &format!("candidates/{asha}")).await.unwrap()["person"].take();
    assert_eq!(person["tests"].as_array().unwrap().len(), 1, "{person}");
    let code = board
        .post(MEERA, &format!("candidates/{asha}/slip"), json!({}))
        .await;
    let slips = format!("exams/{}/slips", person["slip_of"].as_str().unwrap());
    assert_eq!(
        board.get(MEERA, &slips).await.unwrap()[0]["access_code"],
        code.unwrap()
    );

    board
        .import_people(&LIST.replace("Asha Ptil", "Asha R. Patil"))
        .await;
    assert_eq!(board.until_registered(asha, ("Asha R. Patil", 250)).await, first);
    board.stop().await;
}
