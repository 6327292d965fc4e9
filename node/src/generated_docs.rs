//! Tests that the files under docs/reference which are made from this crate's route declarations are up to date. With
//! `PARIKSHA_UPDATE_DOCS=1` they rewrite the files instead.

use std::{fmt::Write as _, fs, path::PathBuf};

use crate::{
    admin,
    http::{self, route::Access},
};

fn path(name: &str) -> PathBuf {
    [env!("CARGO_MANIFEST_DIR"), "../docs/reference", name]
        .iter()
        .collect()
}

fn read(name: &str) -> String {
    fs::read_to_string(path(name)).expect("the file is committed")
}

fn assert_up_to_date(name: &str, generated: &str) {
    if std::env::var_os("PARIKSHA_UPDATE_DOCS").is_some_and(|value| value == "1") {
        fs::write(path(name), generated).expect("the checkout can be written");
    }
    assert!(
        read(name) == generated,
        "docs/reference/{name} is out of date: run this test with PARIKSHA_UPDATE_DOCS=1"
    );
}

/// `page` with a new table between the markers of `name`. A row is a request, who may send it, and what it does.
fn with_table(page: &str, name: &str, rows: impl Iterator<Item = [String; 3]>) -> String {
    let (begin, end) = (
        format!("<!-- generated: {name} -->\n"),
        "<!-- end of generated -->",
    );
    let (before, rest) = page
        .split_once(&begin)
        .expect("the page marks the table's beginning");
    let (_, after) = rest.split_once(end).expect("the page marks the table's end");
    let mut table = "| request | who | what |\n|---|---|---|\n".to_owned();
    for [request, who, what] in rows {
        let _ = writeln!(table, "| `{request}` | {who} | {what} |");
    }
    format!("{before}{begin}\n{table}\n{end}{after}")
}

#[test]
fn the_candidates_openapi_document_is_up_to_date() {
    assert_up_to_date("candidate.openapi.json", &http::api::document());
}

#[test]
fn the_tables_of_permissions_are_up_to_date() {
    let candidates = http::api::routes().map(|route| {
        let who = match route.access {
            Access::Anyone => "anyone",
            Access::SignedIn => "signed in",
            Access::OnAttempt => "on the attempt",
        };
        let operation = route.operation;
        let request = format!("{} {}{}", operation.method, http::api::BASE_PATH, operation.path);
        [request, who.to_owned(), operation.summary]
    });
    let page = with_table(&read("permissions.md"), "candidates' API", candidates);
    let operators = admin::routes::routes().into_iter().map(|route| {
        let who = match route.access {
            admin::routes::Access::Anyone => "anyone",
            admin::routes::Access::Operator => "a command",
        };
        [
            format!("{} {}", route.method, route.path),
            who.to_owned(),
            route.summary.to_owned(),
        ]
    });
    let page = with_table(&page, "operator port", operators);
    assert_up_to_date("permissions.md", &page);
}
