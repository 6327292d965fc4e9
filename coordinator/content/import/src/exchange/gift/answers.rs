//! Parses the text between the braces of a GIFT question into its kind of interaction and its answers.

use qti::number::DecimalSign;

use super::{
    answer::{Answer, before_feedback, split, split_cloze},
    numbers, passage,
    rich::{LocatedFault, find, rich, written},
    texts,
};
use crate::{
    draft::{AcceptedText, ChoicesRule, DraftOption, Interaction, Markup, Pair, Passage},
    drafts::Reason,
    fault::excerpt,
};

pub(super) struct Answers {
    pub(super) interaction: Interaction,
    pub(super) feedback: Option<Passage>,
}

/// Parses the text between the braces. Texts that declare no markup of their own use the question's `markup`.
pub(super) fn read(text: &str, markup: Markup, language: &str) -> Result<Answers, LocatedFault> {
    let (body, general) = match find(text, "####") {
        Some(place) => (&text[..place], &text[place + 4..]),
        None => (text, ""),
    };
    let (markup_of_it, general) = rich(general, markup);
    let feedback = Passage::new(markup_of_it, &general)
        .ok()
        .filter(|text| !text.is_empty());
    let interaction = if body.trim().is_empty() {
        Interaction::ExtendedText
    } else if let Some(numeric) = body.trim_start().strip_prefix('#') {
        let offset = body.len() - numeric.len();
        // GIFT has a decimal point and no groups, so a comma or a language that writes one leaves `1,125` in doubt.
        let sign = crate::text::numbers::agreed(language, DecimalSign::Point)
            .filter(|_| !has_decimal_comma(numeric));
        let accepted = numbers::read(numeric, sign).map_err(|(place, reason)| (offset + place, reason))?;
        Interaction::Number(accepted)
    } else if let truth @ ("T" | "TRUE" | "F" | "FALSE") = before_feedback(body).trim() {
        Interaction::TrueFalse(truth.starts_with('T'))
    } else if let Some(gap) = cloze(body, &["MC", "MULTICHOICE"]) {
        Interaction::Choice(options(&split_cloze(gap)?, markup, language)?)
    } else if let Some(gap) = cloze(body, &["SA", "SHORTANSWER"]) {
        short_text(&split_cloze(gap)?, markup)?
    } else {
        listed(&split(body)?, markup, language)?
    };
    Ok(Answers {
        interaction,
        feedback,
    })
}

fn has_decimal_comma(text: &str) -> bool {
    text.split(',')
        .skip(1)
        .any(|after| after.starts_with(char::is_numeric))
}

/// Returns the answers after a prefix such as `1:MC:`, if its type is one of `types`. Question banks borrow this syntax
/// from Moodle's Cloze.
fn cloze<'a>(body: &'a str, types: &[&str]) -> Option<&'a str> {
    let (weight, rest) = body.trim_start().split_once(':')?;
    let (name, answers) = rest.split_once(':')?;
    (matches!(weight, "" | "1") && types.contains(&name)).then_some(answers)
}

fn listed(answers: &[Answer<'_>], markup: Markup, language: &str) -> Result<Interaction, LocatedFault> {
    if answers.iter().any(|answer| !answer.is_right) {
        return choices(answers, markup, language);
    }
    let pairs = answers
        .iter()
        .filter(|answer| find(answer.text, "->").is_some())
        .count();
    if pairs == answers.len() {
        return matching(answers, markup, language);
    }
    if pairs > 0 {
        return Err((answers[0].place, Reason::MixedPairs));
    }
    short_text(answers, markup)
}

fn short_text(answers: &[Answer<'_>], markup: Markup) -> Result<Interaction, LocatedFault> {
    let accepted = answers.iter().map(|answer| {
        let (markup_of_it, text) = rich(answer.text, markup);
        Ok(AcceptedText {
            text: passage("an answer", markup_of_it, &text)?,
            fraction: answer.fraction,
        })
    });
    let accepted: Result<Vec<AcceptedText>, Reason> = accepted.collect();
    Ok(Interaction::ShortText {
        accepted: accepted.map_err(|reason| (answers[0].place, reason))?,
        is_case_sensitive: false,
    })
}

fn options(answers: &[Answer<'_>], markup: Markup, language: &str) -> Result<Vec<DraftOption>, LocatedFault> {
    let options = answers.iter().map(|answer| {
        let (markup_of_it, text) = rich(answer.text, markup);
        let text = passage("an option", markup_of_it, &text).map_err(|reason| (answer.place, reason))?;
        Ok(DraftOption {
            text: texts(language, text),
            fraction: answer.fraction,
        })
    });
    options.collect()
}

fn choices(answers: &[Answer<'_>], markup: Markup, language: &str) -> Result<Interaction, LocatedFault> {
    let options = options(answers, markup, language)?;
    // As in Moodle, a question with no `=` answer lets candidates choose several options.
    if answers.iter().any(|answer| answer.is_right) {
        Ok(Interaction::Choice(options))
    } else {
        Ok(Interaction::Choices(options, ChoicesRule::SumOfFractions))
    }
}

fn matching(answers: &[Answer<'_>], markup: Markup, language: &str) -> Result<Interaction, LocatedFault> {
    let pair = |answer: &Answer<'_>| {
        let arrow = find(answer.text, "->").unwrap_or(answer.text.len());
        let (prompt, rest) = answer.text.split_at(arrow);
        let given = written(rest.trim_start_matches("->"), Markup::Moodle);
        if given.is_empty() {
            return Err(Reason::PairWithoutAnswer(excerpt(prompt.trim())));
        }
        let (markup_of_it, prompt) = rich(prompt, markup);
        let prompt = match prompt.as_str() {
            "" => None,
            prompt => Some(texts(language, passage("a pair", markup_of_it, prompt)?)),
        };
        Ok(Pair {
            prompt,
            answer: texts(language, passage("a pair", Markup::Plain, &given)?),
        })
    };
    let pairs = answers
        .iter()
        .map(|answer| pair(answer).map_err(|reason| (answer.place, reason)));
    pairs
        .collect::<Result<Vec<Pair>, LocatedFault>>()
        .map(Interaction::Matching)
}
