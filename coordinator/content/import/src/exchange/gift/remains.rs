//! Collects what can be read of a refused question, for the workbook of corrections.

use std::ops::Range;

use rust_decimal::Decimal;

use super::{GAP, blocks::Block, rich};
use crate::{
    draft::{ANSWERS_MAX, Markup, Passage},
    drafts::Reason,
    exchange::remains::text,
    question::{
        explanation,
        remains::{Remains, letters, listed_key},
        tags,
    },
};

/// Reads the question at `range` of the block. Unless it has exactly one opening brace, all of it becomes the stem.
pub(super) fn of_question(block: &Block, range: Range<usize>, language: &str, reason: &Reason) -> Remains {
    let mut parts = Remains {
        line: block.line_at(range.start),
        filed: tags::of_kind("tag", &block.tags),
        marks: block.marks.clone().unwrap_or_default(),
        ..Remains::default()
    };
    let whole = block.text.get(range).unwrap_or_default();
    let body = &whole[rich::title(whole).map_or(0, |(_, from)| from)..];
    let mut opening = rich::unescaped(body).filter(|(_, sign)| *sign == '{');
    let (Some((open, _)), None) = (opening.next(), opening.next()) else {
        parts.stem = text(language, Markup::Plain, &rich::written(body, Markup::Plain));
        return parts;
    };
    let rest = &body[open + 1..];
    let (answers, after) =
        rich::find(rest, "}").map_or((rest, ""), |close| (&rest[..close], &rest[close + 1..]));
    let (markup, mut stem) = rich::rich(&body[..open], Markup::Moodle);
    if !after.trim().is_empty() {
        stem = format!("{stem} {GAP} {}", rich::written(after, markup));
    }
    parts.stem = text(language, markup, &stem);
    let (answers, feedback) = answers.split_at(rich::find(answers, "####").unwrap_or(answers.len()));
    let feedback = rich::written(feedback.trim_start_matches('#'), markup);
    let feedback = Passage::new(markup, &feedback).unwrap_or_else(|_| Passage::of_cell(feedback));
    explanation::add(&mut parts.explanation, language, &feedback);
    let is_hash_text = matches!(reason, Reason::SignOrSyntax('#', ..));
    add_answers(answers.trim(), (language, markup, is_hash_text), &mut parts);
    parts
}

/// `is_hash_text` keeps what follows a `#`, which would otherwise be cut off as feedback.
fn add_answers(answers: &str, (language, markup, is_hash_text): (&str, Markup, bool), parts: &mut Remains) {
    if let Some(number) = answers.strip_prefix('#') {
        (parts.kind, parts.key) = ("number", number.trim().to_owned());
        return;
    }
    // A sign within a word is more likely part of an answer than the start of another.
    let begins_answer = |(place, sign): &(usize, char)| {
        *sign == '~' || (*sign == '=' && !answers[..*place].ends_with(|last: char| !last.is_whitespace()))
    };
    let starts: Vec<usize> = rich::unescaped(answers)
        .filter(begins_answer)
        .map(|(place, _)| place)
        .take(ANSWERS_MAX + 1)
        .collect();
    if starts.first() != Some(&0) || starts.len() > ANSWERS_MAX {
        parts.key = rich::written(answers, Markup::Plain);
        return;
    }
    let ends = starts.iter().skip(1).copied().chain([answers.len()]);
    let all = starts.iter().zip(ends).map(|(start, end)| {
        let (sign, answer) = answers[*start..end].split_at(1);
        let answer = &answer[..rich::find(answer, "#")
            .filter(|_| !is_hash_text)
            .unwrap_or(answer.len())];
        let weighed = answer.strip_prefix('%').and_then(|rest| rest.split_once('%'));
        let weighed = weighed.and_then(|(share, answer)| Some((share.parse().ok()?, answer)));
        let usual = if sign == "=" {
            Decimal::ONE_HUNDRED
        } else {
            Decimal::ZERO
        };
        let (share, answer) = weighed.unwrap_or((usual, answer));
        (rich::rich(answer, markup).1, share)
    });
    let all: Vec<(String, Decimal)> = all.collect();
    let has_wrong = starts.iter().any(|start| answers[*start..].starts_with('~'));
    if !has_wrong && !answers.contains("->") {
        (parts.kind, parts.key) = ("text", listed_key("text", all));
        return;
    }
    parts.options = all
        .iter()
        .map(|(answer, _)| text(language, markup, answer))
        .collect();
    if has_wrong {
        let has_whole = all.iter().any(|(_, share)| *share == Decimal::ONE_HUNDRED);
        let named = all
            .iter()
            .enumerate()
            .map(|(place, (_, share))| (letters([place]), *share));
        let named: Vec<_> = named.filter(|(_, share)| !share.is_zero()).collect();
        parts.kind = if has_whole || named.is_empty() {
            "choice"
        } else {
            "choices"
        };
        parts.key = listed_key(parts.kind, named);
    } else {
        parts.kind = "match";
    }
}
