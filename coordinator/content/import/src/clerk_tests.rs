//! Tests that import the files in `clerk-files`, which are saved the way offices save them.

mod applicants;
mod banks;
mod class_lists;
mod doubts;
mod explanations;
mod generated;
mod keys_and_marks;
mod questions;
mod real_shapes;
mod rules;
mod setters;
mod signs;
mod tables;
mod variants;

use std::{fmt::Write, path::Path};

use papers::answer_key::words;
use protocol::paper::{Flow, PaperOrder};

use crate::{
    csv::Imported,
    format::{Recognised, recognise},
    paper::{Source, read},
};

fn bytes(path: &str) -> Vec<u8> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("clerk-files");
    std::fs::read(folder.join(path)).unwrap_or_else(|error| panic!("{path}: {error}"))
}

fn imported(path: &str) -> Result<Imported, String> {
    let bytes = bytes(path);
    let format = match recognise(path, &bytes) {
        Recognised::Questions(format) => format,
        Recognised::Other(why) | Recognised::Unknown(why) => return Err(why),
    };
    let source = Source {
        name: path,
        bytes: &bytes,
        format: Some(format),
        language: "en",
        title: "T",
    };
    read(source).map_err(|errors| errors.to_string())
}

/// Renders `body` as its text with the opening tag of each element. Returns `text` if `body` has no English version.
fn shown(text: &str, body: &Flow) -> String {
    let Some(nodes) = body.get("en") else {
        return text.to_owned();
    };
    let json = serde_json::to_string(nodes).unwrap();
    let pieces = json.split('"').collect::<Vec<_>>();
    let mut shown = String::new();
    for (place, piece) in pieces.iter().enumerate().skip(1).step_by(2) {
        match (pieces[place - 1], *piece) {
            (_, "tag" | "content") => {}
            (":", tag) => shown.extend(["<", tag, ">"]),
            (_, text) => shown.push_str(text),
        }
    }
    shown
}

/// Renders a paper as text: one line `Section: Question [option / option] = key` for each item, and then the warnings.
fn message(imported: &Imported) -> String {
    assert_eq!(imported.key.check(&imported.paper.outline()), Ok(()));
    let mut message = String::new();
    for item in &imported.paper.items {
        let options = item
            .kind
            .options()
            .iter()
            .map(|one| shown(&one.text["en"], &one.body));
        let options: Vec<String> = options.collect();
        let key = words(item, &imported.key.items[&item.no], &["en".to_owned()]);
        let key = key.split(" (").next().unwrap();
        let order = if item.is_fixed { " in this order" } else { "" };
        let section = if item.section.is_empty() {
            String::new()
        } else {
            format!("{}: ", item.section)
        };
        let stem = shown(&item.stem["en"], &item.body);
        let _ = writeln!(
            message,
            "{section}{stem} [{}]{order} = {key}",
            options.join(" / ")
        );
        for (language, stem) in item.stem.iter().filter(|(language, _)| *language != "en") {
            let _ = writeln!(message, "{language}: {stem}");
        }
    }
    if imported.paper.order == PaperOrder::Fixed {
        message.push_str("questions in this order\n");
    }
    for warning in &imported.warnings {
        let _ = writeln!(message, "{warning}");
    }
    message
}

/// Asserts that `refused` has exactly one line for each of `pieces`, and that each line contains its piece.
fn assert_refused(path: &str, refused: &str, pieces: &[&str]) {
    let lines: Vec<&str> = refused.lines().collect();
    assert_eq!(lines.len(), pieces.len(), "{path}: {refused}");
    for (line, piece) in lines.iter().zip(pieces) {
        assert!(line.contains(piece), "{path}: {line}\n  not {piece}");
    }
}
