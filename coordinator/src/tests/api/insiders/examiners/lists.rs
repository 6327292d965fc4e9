//! The rules for queries and for pages, checked over HTTP for the whole table of operations.

use ops_api::{Permission, Spec, dry_run, operations::specs};
use serde_json::{Value, json};

use super::{
    super::board::{ACCOUNTS, Board, refused},
    ESHA, FARID, QUIZ,
};

/// Returns an account that may call the operation.
fn caller(spec: Spec) -> &'static str {
    let is_allowed = |role| spec.permission.roles().contains(role);
    ACCOUNTS.iter().find(|(_, role)| is_allowed(role)).unwrap().0
}

/// Returns the `detail` of the 400 that a request must get. [`Board::bytes`] would panic on it.
async fn bad_request(board: &Board, http: &reqwest::Client, spec: Spec, rest: &str) -> String {
    let path = spec.path.replace(['{', '}'], "");
    let url = format!("{}{path}{rest}", board.cluster.context.urls[0]);
    let request = http.request(spec.method.as_str().parse().unwrap(), url);
    let response = request
        .bearer_auth(&board.tokens[caller(spec)])
        .send()
        .await
        .unwrap();
    assert_eq!(response.status(), 400, "{}{rest}", spec.name);
    let problem: Value = serde_json::from_slice(&response.bytes().await.unwrap()).unwrap();
    problem["detail"].as_str().unwrap().to_owned()
}

async fn every_operation_refuses_an_unknown_or_repeated_parameter(board: &Board) {
    let http = board.cluster.http();
    for spec in specs()
        .into_iter()
        .filter(|spec| spec.permission != Permission::Host)
    {
        let known = spec.query_parameters();
        let mut wrong = vec![("?colour=red".to_owned(), "`colour` is unknown".to_owned())];
        if dry_run::OPERATIONS.contains(&spec) {
            wrong.push(("/dry-run?colour".into(), "`colour` is unknown".into()));
        }
        if let Some(name) = spec.parameters.iter().find(|name| spec.has_path_parameter(name)) {
            wrong.push((format!("?{name}=1"), format!("`{name}` is unknown")));
        }
        if let Some(name) = known.first() {
            wrong.push((
                format!("?{name}=1&{name}=1"),
                format!("`{name}` is given more than once"),
            ));
        }
        for (rest, words) in wrong {
            let detail = bad_request(board, &http, spec, &rest).await;
            let takes = if known.is_empty() {
                "none".into()
            } else {
                known.join(", ")
            };
            assert!(
                detail.contains(&words) && detail.ends_with(&takes),
                "{}: {detail}",
                spec.name
            );
        }
    }
}

/// Returns the rows of a reply: the reply itself, or else its first field that is an array with rows.
fn rows(reply: Value) -> Vec<Value> {
    match reply {
        Value::Array(rows) => rows,
        Value::Object(fields) => {
            let mut arrays = fields.values().filter_map(Value::as_array);
            arrays.find(|rows| !rows.is_empty()).cloned().unwrap_or_default()
        }
        other => panic!("{other} is no list"),
    }
}

/// Returns the names of the lists that had several rows. Other tests have the set-up for the remaining lists.
async fn pages_make_up_each_list(board: &Board, exam: &str) -> Vec<&'static str> {
    let mut long = Vec::new();
    for spec in specs()
        .into_iter()
        .filter(|spec| spec.query_parameters().contains(&"skip"))
    {
        let search = if spec.name == "FindCandidates" {
            "text=Gita"
        } else {
            ""
        };
        let path = spec.path.replace("/api/v1/", "").replace("{exam}", exam);
        let page = async |query: &str| board.get(caller(spec), &format!("{path}?{search}{query}")).await;
        if path.contains('{') {
            continue;
        }
        let Ok(all) = page("").await.map(rows) else {
            continue;
        };
        for (query, expected) in [
            ("&limit=1", all.len().min(1)),
            ("&skip=1", all.len().saturating_sub(1)),
            ("&skip=4294967295&limit=1", 0),
        ] {
            assert_eq!(rows(page(query).await.unwrap()).len(), expected, "{path} {query}");
        }
        refused(page("&limit=0").await, "at least 1");
        refused(page("&skip=-1").await, "is not a whole number");
        if let Some(second) = all.get(1) {
            let found = rows(page("&skip=1&limit=1").await.unwrap());
            // A row of a machine also has the time since it was heard, so only names are compared.
            assert_eq!((found.len(), &found[0]["name"]), (1, &second["name"]), "{path}");
            long.push(spec.name);
        }
    }
    long
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn queries_are_strict_and_every_list_pages_by_skip_and_limit() {
    let board = Board::with_examiners().await;
    every_operation_refuses_an_unknown_or_repeated_parameter(&board).await;
    let hers = board.hold(ESHA, "Fractions", QUIZ).await;
    let mut body = Board::test_body("Grammar", &board.seal(FARID, QUIZ).await);
    body["district"] = json!("pune");
    board.hold_with(FARID, body).await;

    let long = pages_make_up_each_list(&board, &hers.name).await;
    for name in [
        "ListAccounts",
        "ListDistricts",
        "ListSlips",
        "ListTests",
        "FindCandidates",
    ] {
        assert!(long.contains(&name), "{name} is not among {long:?}");
    }

    for (who, query, titles, total) in [
        ("asha", "limit=1", json!(["Grammar"]), 2),
        ("asha", "district=Mumbai", json!(["Fractions"]), 1),
        ("viewer", "district=pune", json!(["Grammar"]), 1),
        (FARID, "district=mumbai", json!([]), 0),
        (ESHA, "district=mumbai&limit=50", json!(["Fractions"]), 1),
    ] {
        let list = board.get(who, &format!("tests?{query}")).await.unwrap();
        let found = list["tests"].as_array().unwrap().iter();
        let found: Value = found.map(|row| row["title"].clone()).collect();
        assert_eq!((found, &list["total"]), (titles, &json!(total)), "{who} {query}");
    }
    refused(board.get("asha", "tests?limit=51").await, "at most 50 rows");
    refused(
        board.get("asha", "tests?district=thane").await,
        "there is no district",
    );
    refused(
        board.get("clerk", "tests?district=pune").await,
        "not one of your districts",
    );
    board.stop().await;
}
