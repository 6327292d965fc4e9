//! Holds the tables of links in docs/reference/permissions.md against the sources: every message has a row, no row is left over, and every
//! test that a row names is there. The page's tables of HTTP routes are generated.

use std::{
    collections::BTreeSet,
    path::{Path, PathBuf},
};

fn repository() -> &'static Path {
    Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/.."))
}

fn source(path: &str) -> String {
    std::fs::read_to_string(repository().join(path)).unwrap_or_else(|error| panic!("{path}: {error}"))
}

/// What stands in back quotes.
fn quoted(text: &str) -> impl Iterator<Item = &str> {
    text.split('`').skip(1).step_by(2)
}

/// The rows of all tables: what they are about, and the whole row.
fn rows(page: &str) -> Vec<(String, &str)> {
    let rows = page.lines().filter(|line| line.starts_with("| `"));
    rows.map(|row| (quoted(row).next().unwrap_or_default().to_owned(), row))
        .collect()
}

/// The variants of an enum as its source has them.
fn messages(path: &str, module: &str, name: &str) -> Vec<String> {
    let source = source(path);
    let body = source.split(&format!("enum {name} {{\n")).nth(1);
    let body = body.and_then(|rest| rest.split("\n}").next()).unwrap_or_default();
    let variants = body.lines().filter_map(|line| line.strip_prefix("    "));
    let variants = variants.filter(|line| line.starts_with(|first: char| first.is_ascii_uppercase()));
    let variants = variants.filter_map(|line| line.split(|letter: char| !letter.is_alphanumeric()).next());
    let messages: Vec<String> = variants
        .map(|variant| format!("{module}::{name}::{variant}"))
        .collect();
    assert!(!messages.is_empty(), "{path} has an enum {name}");
    messages
}

/// Every function of the Rust sources below a directory.
fn functions(directory: &Path, found: &mut BTreeSet<String>) {
    for entry in std::fs::read_dir(directory).into_iter().flatten().flatten() {
        let path: PathBuf = entry.path();
        let name = entry.file_name();
        if path.is_dir() && !["target", "node_modules", ".git"].contains(&&*name.to_string_lossy()) {
            functions(&path, found);
        } else if path.extension().is_some_and(|extension| extension == "rs") {
            let source = std::fs::read_to_string(&path).unwrap_or_default();
            let names = source
                .split("fn ")
                .skip(1)
                .filter_map(|rest| rest.split('(').next());
            found.extend(names.map(str::to_owned));
        }
    }
}

#[test]
fn every_message_has_its_row_and_every_row_its_tests() {
    let page_of_access = source("docs/reference/permissions.md");
    let (_, links) = page_of_access.split_once("## Links").unwrap();
    let rows = rows(links);
    let known = [
        messages("protocol/src/wire/centre.rs", "centre", "Open"),
        messages("protocol/src/wire/centre.rs", "centre", "Up"),
        messages("protocol/src/wire/peer.rs", "peer", "Open"),
        messages("coordinator/cluster/src/raft/message.rs", "raft", "PeerRequest"),
        [
            "probe::Probe",
            "join::JoinRequest",
            "renewal::RenewalRequest",
            "gossip datagram",
        ]
        .map(String::from)
        .to_vec(),
    ];
    let known: BTreeSet<String> = known.into_iter().flatten().collect();
    let listed: BTreeSet<String> = rows.iter().map(|(what, _)| what.clone()).collect();
    let missing: Vec<_> = known.difference(&listed).collect();
    let left_over: Vec<_> = listed.difference(&known).collect();
    assert!(
        missing.is_empty(),
        "docs/reference/permissions.md lacks {missing:?}"
    );
    assert!(
        left_over.is_empty(),
        "docs/reference/permissions.md lists what there is not: {left_over:?}"
    );

    let mut tests = BTreeSet::new();
    functions(repository(), &mut tests);
    for (what, row) in rows {
        let named: Vec<&str> = row.rsplit('|').nth(1).map(quoted).into_iter().flatten().collect();
        assert!(!named.is_empty(), "{what} names no test");
        for test in named {
            assert!(tests.contains(test), "{what}: there is no test {test}");
        }
    }
}
