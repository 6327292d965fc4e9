//! For the tests that keep the generated files under `docs/reference` up to date. With `PARIKSHA_UPDATE_DOCS=1` they rewrite the files
//! instead of failing.

use std::{fmt::Write as _, fs, path::Path};

/// Panics unless the file at `path` contains exactly `generated`.
pub fn assert_file(path: &Path, generated: &str) {
    if std::env::var_os("PARIKSHA_UPDATE_DOCS").is_some_and(|value| value == "1") {
        fs::write(path, generated).expect("the checkout can be written");
    }
    let is_current = fs::read_to_string(path).is_ok_and(|held| held == generated);
    assert!(
        is_current,
        "{} is out of date: run this test with PARIKSHA_UPDATE_DOCS=1",
        path.display()
    );
}

/// Panics unless the page at `path` contains the table of `rows` between the markers for `name`. Each row has a
/// request, who may send it, and what it does.
pub fn assert_permission_table(path: &Path, name: &str, rows: impl Iterator<Item = [String; 3]>) {
    let page = fs::read_to_string(path).expect("the page is committed");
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
    assert_file(path, &format!("{before}{begin}\n{table}\n{end}{after}"));
}
