//! Collects what could be read of a refused question, for its row in the workbook of corrections.

use super::{Origin, row::Row};
use crate::{
    Options,
    documents::{
        blocks::{Block, Style, html},
        document::{
            key::Answer,
            note::Note,
            options::Split,
            question::{Question, files, indented},
        },
    },
    draft::{Passage, Passages},
    question::remains::Remains,
};

/// Returns the question's keys as a table writes them, or as the file does if they name no option. Keys that disagree
/// are all given.
fn keys(row: &Row<'_>, options: &Options) -> (Vec<String>, Option<Answer>) {
    let mut found: Vec<(String, Option<Answer>)> = Vec::new();
    let named = |answer: Answer| (answer.to_string().replace("option ", ""), Some(answer));
    for member in &row.members {
        let (question, split) = (member.question, member.question.split.as_ref());
        if let Some(Ok(decided)) = question.decided.clone() {
            let (key, answer) = named(decided);
            return (vec![key], answer);
        }
        for key in question
            .keys
            .iter()
            .chain(&row.keys)
            .flatten()
            .chain(&question.unused_key)
        {
            let answer = split.and_then(|split| split.answer(key).ok());
            found.push(answer.map_or_else(|| (key.clone(), None), named));
        }
        let marked = split
            .into_iter()
            .flat_map(Split::emphasised)
            .filter(|_| options.key_from_emphasis);
        found.extend(marked.map(|(place, _)| named(Answer::Option(place))));
    }
    found.sort();
    found.dedup();
    let answer = found
        .first()
        .and_then(|(_, answer)| answer.clone())
        .filter(|_| found.len() == 1);
    (found.into_iter().map(|(key, _)| key).collect(), answer)
}

/// Returns the blocks of the question's text and of each option. An unclear line below the options counts as one more
/// option, so that its words are not lost.
fn parts(question: &Question) -> (&[Block], Vec<&[Block]>) {
    let Some(split) = &question.split else {
        return (&question.unsplit, Vec::new());
    };
    let options = split.options.iter().map(|option| option.blocks.as_slice());
    (&split.stem, options.chain(split.rest.chunks(1)).collect())
}

pub(super) fn remains(
    row: &Row<'_>,
    origin: &Origin,
    refusal: &Note,
    languages: &[String],
    options: &Options,
) -> Remains {
    let first = &row.members[0];
    let (keys, answer) = keys(row, options);
    let mut remains = Remains {
        line: first.index as u64 + 1,
        problems: vec![refusal.text.clone()],
        number: row.number.to_string(),
        section: first.heading.name.clone(),
        section_names: origin.section_names.clone(),
        tags: origin
            .headings
            .iter()
            .filter(|name| !name.is_empty())
            .cloned()
            .collect(),
        key: keys.join(" or "),
        marks: origin.marks.clone().unwrap_or_default(),
        explanation: origin.explanation.clone(),
        ..Remains::default()
    };
    remains.set("Elective", first.heading.elective.clone());
    match answer {
        Some(Answer::Number(_)) => remains.kind = "number",
        Some(Answer::Truth(is_true)) => {
            let option = |word: &str| {
                let text = |language: &String| (language.clone(), Passage::of_cell(word.to_owned()));
                languages.iter().map(text).collect()
            };
            remains.options = vec![option("True"), option("False")];
            remains.key = String::from(if is_true { "A" } else { "B" });
        }
        Some(Answer::Text(_)) => remains.kind = "text",
        Some(Answer::Essay(marks)) => {
            (remains.kind, remains.key, remains.marks) = ("long", String::new(), marks.to_string());
        }
        Some(Answer::Option(_) | Answer::Options(_)) | None => {}
    }
    for member in &row.members {
        let (question, own) = (member.question, std::slice::from_ref(&member.version.language));
        let languages = if member.heading.is_only { languages } else { own };
        let put = |texts: &mut Passages, text: Passage| {
            texts.extend(languages.iter().map(|language| (language.clone(), text.clone())));
        };
        let (stem, choices) = parts(question);
        put(
            &mut remains.stem,
            html::despite_losses(&indented(stem), Style::default()),
        );
        remains.files.extend(files(stem));
        if let Some(passage) = &question.passage {
            if let Some(text) = passage.despite_losses() {
                put(&mut remains.about, text);
            }
            remains.files.extend(passage.files.iter().cloned());
        }
        // An emphasis that sets some options apart would give the key away.
        let marked = question.split.iter().flat_map(Split::marked);
        let hidden = marked.fold(Style::default(), |all, (style, _)| all.with(style));
        remains
            .options
            .resize(choices.len().max(remains.options.len()), Passages::new());
        for (texts, blocks) in remains.options.iter_mut().zip(choices) {
            put(texts, html::despite_losses(&indented(blocks), hidden));
            remains.files.extend(files(blocks));
        }
    }
    remains
}
