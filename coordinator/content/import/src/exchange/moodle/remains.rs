//! Collects what can be read of a refused question, for the workbook of corrections.

use qti::xml::Element;
use rust_decimal::Decimal;

use super::{TAGS_MAX, marks, own_text, texts};
use crate::{
    draft::{Markup, Passages},
    exchange::remains::text,
    question::{
        explanation,
        remains::{Remains, letters, listed_key, pair},
        tags,
    },
};

pub(super) fn of_question(question: &Element, language: &str) -> Remains {
    let mut files = Vec::new();
    let mut read = |element: &Element| match texts::passage("", element, &mut files) {
        Ok(passage) => texts::of(language, passage),
        Err(_) => text(language, Markup::Html, &own_text(element, "text")),
    };
    let mut parts = Remains {
        line: u64::from(question.line),
        stem: question.first("questiontext").map_or_default(&mut read),
        marks: marks(question).map_or_else(|_| own_text(question, "defaultgrade"), |marks| marks.to_string()),
        ..Remains::default()
    };
    let answers: Vec<&Element> = question.elements_named("answer").collect();
    let share = |answer: &Element| -> Decimal {
        let share = answer.attribute("fraction").and_then(|share| share.parse().ok());
        share.unwrap_or_default()
    };
    match question.attribute("type").unwrap_or_default() {
        "essay" => parts.kind = "long",
        "matching" => {
            parts.kind = "match";
            for line in question.elements_named("subquestion") {
                let answer: Passages = line.first("answer").map_or_default(&mut read);
                parts.options.push(pair(Some(&read(line)), &answer));
            }
        }
        kind @ ("shortanswer" | "numerical") => {
            parts.kind = if kind == "numerical" { "number" } else { "text" };
            let accepted = answers.iter().map(|answer| {
                let tolerance = own_text(answer, "tolerance");
                let is_exact = tolerance.trim_matches(['0', '.']).is_empty();
                let tolerance = if is_exact {
                    String::new()
                } else {
                    format!(" ± {tolerance}")
                };
                (own_text(answer, "text") + &tolerance, share(answer))
            });
            parts.key = listed_key(parts.kind, accepted);
        }
        _ => {
            let are_several = matches!(own_text(question, "single").as_str(), "false" | "0");
            parts.kind = if are_several { "choices" } else { "choice" };
            parts.options = answers.iter().map(|answer| read(answer)).collect();
            let named = answers
                .iter()
                .enumerate()
                .map(|(place, answer)| (letters([place]), share(answer)));
            parts.key = listed_key(parts.kind, named.filter(|(_, share)| !share.is_zero()));
        }
    }
    parts.set_fixed(
        matches!(own_text(question, "shuffleanswers").as_str(), "false" | "0"),
        [],
    );
    let named = question.elements_named("tags").flat_map(Element::elements);
    parts.filed = tags::of_kind("tag", named.take(TAGS_MAX).map(|tag| own_text(tag, "text")));
    if let Some(feedback) = texts::feedback(question) {
        explanation::add(&mut parts.explanation, language, &feedback);
    }
    parts.files = files;
    parts
}
