//! Importing and exporting a programme's list.

use reqwest::Method;
use serde_json::{Value, json};

use super::{
    super::board::{PAPER, Reply},
    Board, FLN, MEERA,
};

const LIST: &str = "Sr No,Staff No,Name of the Teacher,जिल्हा,Trainer Name,Batch,Extra time,School\n\
    1,0041,Asha Patil,Mumbai,Tara Naik,Morning,,Grand Road School\n\
    2,0042,Ravi Patil,MUMBAI,tara  naik,morning,20,=1+1\n\
    3,0043,सना शेख,Pune,Uday Rao,Evening,33.4%,\n\
    4,0044,Om Kale,Pune,Uday Rao,Evening,,ZP 3\n\
    ,,Total: 4,,,,,\n";

impl Board {
    async fn send_list(&self, query: &str, file: impl Into<Vec<u8>>) -> Reply {
        let path = format!("/api/v1/programmes/{FLN}/list?{query}");
        let reply = self.bytes(MEERA, Method::POST, &path, file.into()).await?;
        Ok(serde_json::from_slice(&reply).unwrap())
    }

    async fn confirm_list(&self, preview: &Value, file: &str) -> Reply {
        let query = format!("confirmed=true&preview={}", preview["preview"].as_str().unwrap());
        self.send_list(&query, file).await
    }

    fn number_of_member(&self, id: &str) -> Option<u32> {
        let programme = self.programme_id(FLN);
        self.read(|state| state.person_with_id(programme, id))
            .map(|id| id.0)
    }
}

fn counts(found: &Value) -> Value {
    let kinds = ["added", "returning", "moved", "corrected", "removed"];
    kinds.iter().map(|kind| found[kind]["count"].clone()).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_list_is_previewed_imported_changed_and_exported() {
    let board = Board::with_programme().await;
    let first = board.send_list("", LIST).await.unwrap();
    assert_eq!(first["new_trainers"], json!(["Tara Naik", "Uday Rao"]));
    let mumbai = json!({ "name": "mumbai", "people": 2, "trainers": 1, "groups": 1 });
    assert_eq!(
        (&first["districts"][0], board.number_of_member("0041")),
        (&mumbai, None)
    );
    for _ in 0..2 {
        assert_eq!(
            board.confirm_list(&first, LIST).await.unwrap()["is_imported"],
            true
        );
    }
    let om = board.number_of_member("0044").unwrap();
    for format in ["csv", "xlsx"] {
        let path = format!("/api/v1/programmes/{FLN}/list?format={format}");
        let file = board.bytes(MEERA, Method::GET, &path, Vec::new()).await.unwrap();
        assert!(format == "xlsx" || String::from_utf8_lossy(&file).contains(",'=1+1"));
        let again = board.send_list("", file).await.unwrap();
        assert_eq!(
            (&again["unchanged"], &again["is_imported"]),
            (&json!(4), &json!(true)),
            "{again}"
        );
    }

    // Without a column of extra time, everybody keeps theirs.
    let next = "ID,Name,District,Trainer,Batch,School\n0041,Asha R Patil,Mumbai,Tara Naik,MORNING,Grand Road School\n\
        0042,Ravi Patil,Mumbai,Tara Naik,Morning,=1+1\n0043,सना शेख,Mumbai,Tara Naik,Morning,\n0045,Ila Joshi,Pune,,,\n";
    let (second, stale) = (
        board.send_list("", next).await.unwrap(),
        LIST.replace("ZP 3", "ZP 4"),
    );
    let other = board.send_list("", stale.clone()).await.unwrap();
    assert_eq!(
        (counts(&second), &second["warnings"]),
        (json!([1, 0, 1, 1, 1]), &json!([]))
    );
    let renamed = json!([{ "column": "Name", "old": "Asha Patil", "new": "Asha R Patil" }]);
    assert_eq!(second["corrected"]["first"][0]["values"], renamed);
    assert!(
        board
            .confirm_list(&other, next)
            .await
            .unwrap_err()
            .contains("preview it again")
    );
    board.confirm_list(&second, next).await.unwrap();
    assert!(
        board
            .confirm_list(&other, &stale)
            .await
            .unwrap_err()
            .contains("preview it again")
    );
    let programme = board.get(MEERA, "programmes/fln").await.unwrap();
    assert_eq!(
        (&programme["people"], &programme["trainers"]),
        (&json!(4), &json!(1))
    );

    let back = board.send_list("", LIST).await.unwrap();
    assert_eq!(
        (counts(&back), &back["known_trainers"]),
        (json!([0, 1, 1, 1, 1]), &json!(["Uday Rao"]))
    );
    board.confirm_list(&back, LIST).await.unwrap();
    assert_eq!(board.number_of_member("0044"), Some(om));
    let audit = board.audit();
    assert!(audit.contains("programme fln: 4 changed, 4 listed") && !audit.contains("Patil"));
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn bad_rows_are_all_named_and_a_doubtful_file_needs_its_preview() {
    let board = Board::with_programme().await;
    board.send_list("confirmed=true", LIST).await.unwrap();
    let bad = "ID,Name,District,Trainer,Extra time\n41,Asha Patil,Mumbai,,\n,Ravi Patil,Mumbai,,\nA,Uma,Poona,,\n\
        a,Ila,Poona,bala,\n2.7E+11,Om,Pune,,\nB,Dev,,,1 hour\n";
    let refusal = board.send_list("confirmed=true", bad).await.unwrap_err();
    let refusal: Value = serde_json::from_str(&refusal[refusal.find('{').unwrap()..]).unwrap();
    let places = refusal["errors"].as_array().unwrap().iter();
    let places: Vec<_> = places
        .map(|one| format!("{} {}", one["line"], one["column"].as_str().unwrap()))
        .collect();
    let expected = "2 ID, 3 ID, 4 District, 5 ID, 5 Trainer, 6 ID, 7 District, 7 Extra time";
    assert_eq!(places.join(", "), expected, "{refusal}");
    assert!(refusal.to_string().contains("9 errors") && refusal.to_string().contains("(also in line 5)"));

    let shifted = LIST
        .replace("Asha P", "X P")
        .replace("Ravi P", "Asha P")
        .replace("X P", "Ravi P");
    let one_district = LIST.lines().take(3).collect::<Vec<_>>().join("\n");
    for (file, warning) in [
        (shifted, "0041 (Asha Patil → Ravi Patil)"),
        (one_district, "nobody in these districts"),
        (LIST.replace("0044", "0099"), "Om Kale (0044 → 0099)"),
    ] {
        let refusal = board.send_list("confirmed=true", file).await.unwrap_err();
        assert!(refusal.contains(warning), "{refusal}");
    }
    assert_eq!(board.send_list("", LIST).await.unwrap()["unchanged"], 4);
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_list_of_several_chunks_is_one_revision() {
    let board = Board::with_programme().await;
    let rows: Vec<_> = (0..1500)
        .map(|n| format!("T{n},Asha Patil,Pune,{}\n", "x".repeat(200)))
        .collect();
    let file = format!("ID,Name,District,School\n{}", rows.concat());
    board.send_list("confirmed=true", file).await.unwrap();
    let programme = board.programme_id(FLN);
    let head = board.read(|state| state.list_head(programme));
    assert_eq!((head.revision, head.people), (1, 1500));
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_ordinary_test_warns_of_people_whom_its_list_puts_in_another_district() {
    let board = Board::with_programme().await;
    let paper = board.send(MEERA, "papers?title=Quiz", PAPER).await.unwrap();
    let people = [("Asha Patil", "Mumbai"), ("Ravi Kale", "PUNE")]
        .map(|(name, district)| json!({ "person": { "name": name }, "columns": [["जिल्हा", district]] }));
    let body = json!({
        "title": "Quiz",
        "district": "mumbai",
        "people": { "list": people },
        "questions": { "papers": [paper["paper"]] },
        "opens": Board::now(),
    });
    let created = board.post(MEERA, "class-tests", body).await.unwrap();
    let warnings = created["plan"]["warnings"].to_string();
    assert!(warnings.contains("puts Ravi Kale in pune"), "{warnings}");
    board.stop().await;
}
