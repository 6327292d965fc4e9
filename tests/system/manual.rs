//! The manual and the programs' help: links, quoted commands, words, and the generated reference of commands. No server is started.

mod commands;
mod help;
mod links;
mod page;
mod reference;

use std::{collections::BTreeMap, process::Command};

use tests::binary::workspace;

use self::{help::PROGRAMS, page::Files};

/// The parts of the manual, by how their paths begin. A page counts for the first part that has it.
#[rustfmt::skip]
const PARTS: [(&str, &[&str]); 8] = [
    ("generated, and not counted", &[reference::PATH, "docs/reference/permissions.md", "docs/screens/"]),
    ("README, index and changelog", &["README.md", "docs/README.md", "docs/CHANGELOG.md", "docs/SECURITY.md"]),
    ("for candidates, invigilators and setters",
        &["docs/guides/candidate.md", "docs/guides/portal.md", "docs/guides/invigilator.md", "docs/guides/word.md"]),
    ("for the board", &["docs/guides/"]),
    ("operating", &["docs/operating/"]),
    ("reference", &["docs/reference/"]),
    ("developing", &["docs/developing/", "docs/CONTRIBUTING.md"]),
    ("decisions", &["docs/decisions/"]),
];

/// The words that people no longer read, each with the one word after which it may still stand.
const RETIRED: [(&str, Option<&str>); 12] = [
    ("batch", None),
    ("batches", None),
    ("centre", Some("exam")),
    ("cluster", None),
    ("coordinator", None),
    ("correction", Some("key")),
    ("item", None),
    ("node", None),
    ("roster", None),
    ("site", None),
    ("stick", Some("exam")),
    ("venue", None),
];

/// Every file of the checkout that git does not ignore. A binary file has an empty text.
fn checkout() -> Files {
    let (root, list) = (workspace(), ["ls-files", "-coz", "--exclude-standard"]);
    let listed = Command::new("git")
        .args(list)
        .current_dir(&root)
        .output()
        .expect("git is installed");
    assert!(listed.status.success(), "{listed:?}");
    let read = |path: &str| {
        let bytes = std::fs::read(root.join(path)).ok()?;
        Some((path.to_owned(), String::from_utf8(bytes).unwrap_or_default()))
    };
    String::from_utf8_lossy(&listed.stdout)
        .split('\0')
        .filter_map(read)
        .collect()
}

fn faults(files: &Files) -> Vec<String> {
    let pages = page::parse_all(files);
    [links::faults(files, &pages), commands::faults(&pages)].concat()
}

/// Counts as `wc -w` does.
fn print_words(files: &Files) {
    let mut words = BTreeMap::<usize, usize>::new();
    for (path, text) in files.iter().filter(|(path, _)| page::is_page(path)) {
        if let Some(part) = PARTS
            .iter()
            .position(|(_, starts)| starts.iter().any(|start| path.starts_with(start)))
        {
            *words.entry(part).or_default() += text.split_whitespace().count();
        }
    }
    for (part, count) in &words {
        println!("{count:>7}  {}", PARTS[*part].0);
    }
    println!(
        "{:>7}  words in all",
        words.range(1..).map(|(_, count)| count).sum::<usize>()
    );
}

/// Flags, file names and whatever stands in backticks keep their released names.
fn retired_words(text: &str) -> Vec<String> {
    let prose = text.split('`').step_by(2).collect::<String>().to_lowercase();
    let words = prose.split_whitespace().map(|word| {
        let word = word.trim_matches(|letter: char| !letter.is_alphanumeric() && letter != '-');
        word.trim_end_matches("'s")
    });
    let pairs = std::iter::once("").chain(words.clone()).zip(words);
    let is_retired = |(before, word): &(&str, &str)| {
        let is = |name: &str| *word == name || word.strip_suffix('s') == Some(name);
        (*before == "roll" && is("number"))
            || RETIRED
                .iter()
                .any(|(name, after)| is(name) && *after != Some(before))
    };
    pairs
        .filter(is_retired)
        .map(|(before, word)| format!("{before} {word}"))
        .collect()
}

#[test]
fn links_pictures_and_quoted_commands_hold() {
    let files = checkout();
    print_words(&files);
    let faults = faults(&files);
    assert!(
        faults.is_empty(),
        "{} faults:\n{}",
        faults.len(),
        faults.join("\n")
    );
}

#[test]
fn each_kind_of_fault_is_found() {
    let sound = "[a](DOCS/a.md#the-boards-key-1) `parikshactl --json exam close tet-1 --out DIR` `exam show` `[no](link.md)`\n";
    let with = |path: &str, text: &str| {
        let mut files = Files::new();
        for (path, text) in [
            ("README.md", sound),
            ("DOCS/a.md", "# The board's `key`\n## The board's key"),
            (path, text),
        ] {
            // In capitals, so that the real check does not take these for paths of the manual.
            files
                .entry(path.replace("DOCS", "docs"))
                .or_default()
                .push_str(&text.replace("DOCS", "docs"));
        }
        faults(&files)
    };
    assert_eq!(with("alerts.yml", "See DOCS/a.md#the-boards-key."), [""; 0]);
    for (path, text, fault) in [
        ("README.md", "[b](DOCS/b.md)", "no such file"),
        ("README.md", "![b](b.png)", "no such file"),
        ("README.md", "<img src=\"b.png\">", "no such file"),
        ("README.md", "[b](DOCS/a.md#lost)", "no such heading"),
        ("README.md", "[b](#lost)", "no such heading"),
        ("alerts.yml", "runbook: DOCS/a.md#lost", "no such heading"),
        ("main.rs", "// See `DOCS/b.md`.", "no such file"),
        ("DOCS/b.md", "[itself](b.md)", "no link leads"),
        ("DOCS/b.png", "", "no link leads"),
        ("README.md", "`parikshactl exam\nshut`", "no command shut"),
        ("README.md", "`exam close --fast`", "no flag --fast"),
        ("README.md", "`cargo run -- ctl exams`", "no command exams"),
        (
            "README.md",
            "```sh\nsudo pariksha-node status \\\n --fast\n```",
            "no flag --fast",
        ),
        ("README.md", "`pariksha-coordinator level`", "the help hides"),
    ] {
        let found = with(path, text);
        assert!(
            matches!(&found[..], [only] if only.contains(fault)),
            "{text}: {found:?}"
        );
    }
}

fn no_listed_help_has_a_retired_word() {
    assert_eq!(
        retired_words("The centre's nodes, `node list`, --venue, exam centres"),
        ["the centre", "centre nodes"]
    );
    let mut faults = Vec::new();
    for help in PROGRAMS.iter().flat_map(|(program, _)| help::listed(program)) {
        // In a test, "batch" is the ordinary word for a sitting, and a class list has roll numbers.
        let is_about_tests = ["test", "report", "programme", "round", "candidate correct"]
            .iter()
            .any(|command| help.path.starts_with(&format!("parikshactl {command}")));
        let is_ordinary = |words: &str| words.contains(" batch") || words.starts_with("roll ");
        let found = help.prose().flat_map(retired_words);
        let found = found.filter(|words| !(is_about_tests && is_ordinary(words)));
        faults.extend(found.map(|words| format!("{}: {words}", help.path)));
    }
    faults.extend(retired_words(&help::exit_codes()));
    assert!(faults.is_empty(), "{}", faults.join("\n"));
}

fn what_cannot_be_undone_has_a_dry_run() {
    let mut all = help::listed("parikshactl");
    all.retain(|help| help.about.concat().contains("cannot be undone"));
    assert!(all.iter().any(|help| help.path.ends_with("node remove")));
    for help in all {
        assert!(help.flag("--dry-run").is_some(), "{}", help.path);
    }
}

/// These checks share a test because each reads every command's help, which takes a process for each.
#[test]
fn the_reference_is_the_help_and_that_keeps_its_rules() {
    no_listed_help_has_a_retired_word();
    what_cannot_be_undone_has_a_dry_run();
    daemon::generated_docs::assert_file(&workspace().join(reference::PATH), &reference::page());
}
