//! Documents are tested through the import, by what a candidate would get.

mod decisions;
mod flaws;
mod generated;
mod habits;
mod languages;
mod layouts;
mod real_shapes;
mod whole;
mod word_files;

use papers::answer_key::Key;

use crate::{
    Options,
    csv::Imported,
    decisions::Decisions,
    documents::word::writer,
    paper::{Source, read_with},
};

fn source<'a>(name: &'a str, bytes: &'a [u8]) -> Source<'a> {
    Source {
        name,
        bytes,
        format: None,
        language: "en",
        title: "T",
    }
}

fn import_with(name: &str, bytes: &[u8], options: &Options) -> Result<Imported, String> {
    let read = read_with(source(name, bytes), &|_| None, options, &Decisions::default())
        .and_then(crate::csv::PartlyImported::whole);
    read.map_err(|errors| errors.to_string())
}

fn import(name: &str, bytes: &[u8]) -> Result<Imported, String> {
    import_with(name, bytes, &Options::default())
}

fn docx(text: &str) -> Vec<u8> {
    writer::document(&writer::paragraphs(text)).unwrap()
}

/// Like [`docx`], but a line that begins with `^` has an outline level and is bold, as if pasted from a web page.
fn pasted(text: &str) -> Vec<u8> {
    let one = |line: &str| match line.strip_prefix('^') {
        Some(line) => format!(
            r#"<w:p><w:pPr><w:outlineLvl w:val="0"/></w:pPr>{}</w:p>"#,
            writer::run("<w:b/>", line)
        ),
        None => writer::paragraphs(line),
    };
    writer::document(&text.lines().map(one).collect::<String>()).unwrap()
}

fn zip(files: &[(&str, Vec<u8>)]) -> Vec<u8> {
    crate::folder::packed(
        &files
            .iter()
            .map(|(name, bytes)| ((*name).to_owned(), bytes.clone()))
            .collect(),
    )
    .unwrap()
}

/// A paper as `Section: {passage} stem|wrong|*right` or `stem=number`, with ` // ` between questions; or its errors.
fn shown(read: Result<Imported, String>) -> String {
    let Imported { paper, key, .. } = match read {
        Ok(imported) => imported,
        Err(errors) => return errors,
    };
    let language = &paper.languages[0];
    let items = paper.items.iter().map(|item| {
        let mut text = if item.section.is_empty() {
            String::new()
        } else {
            format!("{}: ", item.section)
        };
        text.extend(item.stimulus.map(|at| {
            format!(
                "{{{}}} ",
                crate::sanitise::plain_of(&paper.stimuli[usize::from(at)][language])
            )
        }));
        text.push_str(&item.stem[language]);
        if let Key::Number { from: number, .. } = &key.items[&item.no].key {
            text.extend(["=", &number.to_string()]);
        }
        for option in item.kind.options() {
            text.push_str(if key.items[&item.no].key == Key::Choice(option.id) {
                "|*"
            } else {
                "|"
            });
            text.push_str(&option.text[language]);
        }
        text.split_whitespace().collect::<Vec<_>>().join(" ")
    });
    items.collect::<Vec<_>>().join(" // ")
}

/// Compares all cases before it fails. An expectation that begins with `!` is a part of an error.
fn assert_all<'a>(cases: impl IntoIterator<Item = (Result<Imported, String>, &'a str)>) {
    let mut wrong = Vec::new();
    for (place, (read, expected)) in cases.into_iter().enumerate() {
        let (is_refused, found) = (read.is_err(), shown(read));
        if !expected
            .strip_prefix('!')
            .map_or(found == expected, |part| is_refused && found.contains(part))
        {
            wrong.push(format!("case {place}: {found}\n    not {expected}"));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}
