//! Tests that the files in docs/reference that are generated from this crate's route declarations are up to date. With
//! `PARIKSHA_UPDATE_DOCS=1`, the tests rewrite the files instead.

use std::path::PathBuf;

use daemon::generated_docs::{assert_file, assert_permission_table};

use crate::{
    admin,
    http::{self, route::Access},
};

fn path(name: &str) -> PathBuf {
    [env!("CARGO_MANIFEST_DIR"), "../docs/reference", name]
        .iter()
        .collect()
}

#[test]
fn the_candidates_openapi_document_is_up_to_date() {
    assert_file(&path("candidate.openapi.json"), &http::api::document());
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
    assert_permission_table(&path("permissions.md"), "candidates' API", candidates);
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
    assert_permission_table(&path("permissions.md"), "operator port", operators);
}
