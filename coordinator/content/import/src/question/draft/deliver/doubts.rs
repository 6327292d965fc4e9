//! Finds what has two readings in a question of any format, or was damaged before the import. Such a question is not sealed.
//! Each message says how to write the question so that it has one reading.

use crate::{
    draft::{AcceptedText, Draft, Interaction, Markup, Passage, Shown},
    fault::{Problem, excerpt},
    markup::raw_text::Topic,
    text::{
        lost::{accidental_date, check_letters},
        typed_keys,
    },
};

/// Words of a question whose answers may be a spreadsheet's error values.
const ABOUT_SHEETS: [&str; 9] = [
    "excel",
    "spreadsheet",
    "calc ",
    "cell",
    "formula",
    "error",
    "function",
    "एक्सेल",
    "fehler",
];
const ABOUT_RATIOS: [&str; 7] = [
    " ratio",
    "proportion",
    "गुणोत्तर",
    "अनुपात",
    "verhältnis",
    "razón",
    "razão",
];
const ABOUT_TIMES: [&str; 14] = [
    "time",
    "clock",
    "hour",
    "minute",
    "when",
    "वेळ",
    "वाज",
    "समय",
    "बज",
    "uhr",
    "zeit",
    "wann",
    "hora",
    "heure",
];

/// The most characters next to a wildcard with which it is more likely a sign, as in `A*` and `2*x`.
const SIGN_NEIGHBOURS_MAX: usize = 2;

pub(super) fn check(draft: &Draft, topic: Topic) -> Result<(), String> {
    let stem = draft
        .stem
        .values()
        .map(Passage::text)
        .collect::<Vec<_>>()
        .join(" ");
    let mut answers: Vec<(String, String)> = Vec::new();
    for (index, (part, texts)) in draft.shown().into_iter().enumerate() {
        for passage in texts.values() {
            let text = passage.text();
            check_letters(&text).map_err(|problem| format!("{part} {problem}"))?;
            check_tags(passage, topic).map_err(|why| format!("{part}: {why}"))?;
            if index > 0 || is_error_value(&text) {
                answers.push((part.clone(), text));
            }
        }
    }
    if let Interaction::ShortText { accepted, .. } = &draft.interaction {
        check_wildcards(accepted)?;
        answers.extend(accepted.iter().map(|one| ("the key".to_owned(), one.text.text())));
    }
    check_spreadsheet(&format!(" {}", stem.to_lowercase()), &answers)
}

/// Refuses HTML that may be what the question is about, and so would be formatting where its author sees text.
fn check_tags(passage: &Passage, topic: Topic) -> Result<(), String> {
    if !matches!(passage.shown(), Shown::Html(_)) {
        return Ok(());
    }
    let written = passage.written().to_ascii_lowercase();
    let is_open =
        |name: &&&str| written.contains(&format!("<{name}")) && !written.contains(&format!("</{name}"));
    if let Some(name) = ["script", "style", "title", "textarea"].iter().find(is_open) {
        return Err(format!(
            "`<{name}>` is not closed, and hides the text after it; write &lt;{name}&gt; if candidates should see it"
        ));
    }
    if passage.markup() == Markup::Moodle && topic.is_markup() && written.contains('<') {
        return Err("its tags may be formatting, or text that candidates should see; begin it with [html] or [plain], or choose that format in Moodle".to_owned());
    }
    Ok(())
}

fn check_wildcards(accepted: &[AcceptedText]) -> Result<(), String> {
    let patterns: Vec<String> = accepted
        .iter()
        .filter(|one| one.fraction.is_positive())
        .map(|one| one.text.text())
        .collect();
    for pattern in &patterns {
        let parts = typed_keys::fixed_parts(pattern);
        let (longest, bare) = (
            parts.iter().map(|part| part.trim().chars().count()).max(),
            parts.concat(),
        );
        let is_like_code = pattern.contains("(*)") || pattern.contains(" * ");
        if parts.len() > 1
            && (is_like_code || longest <= Some(SIGN_NEIGHBOURS_MAX))
            && !patterns.contains(&bare)
        {
            return Err(format!(
                "`*` in the key `{}` can be a sign that candidates type, or stand for any text; write \\* for the sign, or also accept `{bare}` if any text is meant",
                excerpt(pattern)
            ));
        }
    }
    Ok(())
}

/// Refuses the errors, dates and times that a spreadsheet makes of answers such as `-x`, `1/2` and `5:3`.
fn check_spreadsheet(stem: &str, answers: &[(String, String)]) -> Result<(), String> {
    let mentions = |words: &[&str]| words.iter().any(|word| stem.contains(word));
    let is_alone = is_error_value(&stem.trim().to_uppercase());
    if let Some((part, text)) = answers
        .iter()
        .find(|(_, text)| is_error_value(text) && (is_alone || !mentions(&ABOUT_SHEETS)))
    {
        return Err(format!(
            "{part} is `{text}`, which a spreadsheet makes of a text that begins with -, + or =; format the column as Text and type it again. If the error is meant, write the word Excel in the question"
        ));
    }
    // A day above 12 shows that the answers are real dates.
    let mut dates = answers
        .iter()
        .filter_map(|(part, text)| Some((part, text, accidental_date(text)?)));
    if dates.clone().all(|(.., day)| day <= 12)
        && let Some((part, text, _)) = dates.next()
    {
        return Err(format!("{part}: {}", Problem::DateInstead(text.clone())));
    }
    let times: Vec<_> = answers
        .iter()
        .filter_map(|(part, text)| Some((part, text, clock(text)?)))
        .collect();
    let are_small = times.len() > 1 && times.iter().all(|(.., [_, minutes])| (1..10).contains(minutes));
    let were_ratios = mentions(&ABOUT_RATIOS)
        || !mentions(&ABOUT_TIMES) && (are_small || times.iter().any(|(.., [hours, _])| *hours > 24));
    match times.first().filter(|_| were_ratios) {
        Some((part, text, _)) => Err(format!(
            "{part} is the time `{text}`, which a spreadsheet makes of a ratio; format the column as Text and type it again. If a time is meant, add its unit"
        )),
        None => Ok(()),
    }
}

/// Returns whether `text` is an error value in any language of Excel or LibreOffice, such as `#NAME?` or `#WERT!`.
fn is_error_value(text: &str) -> bool {
    let is_named = |name: &str| {
        name.chars().count() > 2 && !name.contains(|sign: char| sign.is_lowercase() || sign == ' ')
    };
    text.strip_prefix('#')
        .and_then(|rest| rest.strip_suffix(['?', '!']))
        .is_some_and(is_named)
        || matches!(text, "#N/A" | "#NV" | "#N/D")
        || text
            .strip_prefix("Err:")
            .is_some_and(|code| code.len() == 3 && code.parse::<u16>().is_ok())
}

/// Returns the hours and minutes of a time that has a zero which nobody types in a ratio, as `5:03` and `16:10:00` have.
fn clock(text: &str) -> Option<[u32; 2]> {
    let (hours, rest) = text.trim_end_matches([' ', 'A', 'P', 'M']).split_once(':')?;
    let minutes = rest.strip_suffix(":00").unwrap_or(rest);
    let has_zero =
        minutes.len() < rest.len() || minutes.starts_with('0') || hours.len() == 2 && hours.starts_with('0');
    (has_zero && minutes.len() == 2).then_some([hours.parse().ok()?, minutes.parse().ok()?])
}
