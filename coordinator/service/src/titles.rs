//! Restates a message for somebody who knows her tests by their titles. Messages name a sitting, a paper, an exam or a
//! programme as the API and the command line do, and the state's are a stored format, so they cannot be worded anew.
//!
//! A title is given only to a caller who may open the thing. Otherwise a refusal would tell what exists.

use ops_api::Permission;
use papers::plural::counted;
use protocol::ids::PaperRef;
use state::State;

use crate::{Caller, Service, query::Listed};

/// The pairs of signs around what a message quotes. Quoted words are people's own, and stay as they are.
const QUOTES: [(char, char); 3] = [('`', '`'), ('“', '”'), ('"', '"')];

/// After these words a message is about the name itself, as in "there is no exam quiz".
const ABOUT_THE_NAME: [&str; 3] = [" a ", " an ", " no "];

/// What stands in place of a noun and a name, such as `sitting 9`.
struct Title {
    /// It is empty for a sitting, whose title says what it is.
    noun: &'static str,
    title: String,
}

impl Service {
    /// Returns `message` with titles in place of numbers and short names, with lengths of time in words, and without the
    /// name of an [implied district](Self::is_district_implied).
    pub fn with_titles(&self, caller: &Caller, message: &str) -> String {
        self.centre.read(|state| {
            restate(message, implied_district(state), |noun, name| {
                title(state, caller, noun, name)
            })
        })
    }

    /// Whether the installation has only the district that `pariksha serve` made up, whose name tells nobody anything.
    pub fn is_district_implied(&self) -> bool {
        self.centre.read(|state| implied_district(state).is_some())
    }
}

fn implied_district(state: &State) -> Option<&str> {
    let mut all = state.districts();
    let (_, first) = all.next()?;
    (state.is_one_pc() && all.next().is_none()).then_some(first.name.as_str())
}

fn title(state: &State, caller: &Caller, noun: &str, name: &str) -> Option<Title> {
    let (reads_all, own) = (caller.has(Permission::Records), Listed::new(state, caller));
    if !reads_all && caller.examiner().is_none() {
        return None;
    }
    let (noun, title) = match noun {
        "sitting" | "Sitting" => {
            let sitting = state.sitting(name.parse().ok()?)?;
            (reads_all || own.has_sitting(sitting)).then(|| ("", sitting.title.clone()))?
        }
        "paper" | "Paper" => {
            let paper: PaperRef = name.parse().ok()?;
            let title = &state.paper(paper)?.title;
            let is_own = own.has_source(paper) || state.sittings_on(paper).any(|one| own.has_sitting(one));
            (reads_all || is_own).then(|| ("paper", title.clone()))?
        }
        "exam" | "Exam" | "test" | "Test" => {
            let exam = state.exam_named(name).ok().filter(|exam| exam.name == name)?;
            let noun = if reads_all && noun.eq_ignore_ascii_case("exam") {
                "exam"
            } else {
                "test"
            };
            (reads_all || own.has_exam(exam.id())).then(|| (noun, exam.settings.title.clone()))?
        }
        "programme" | "Programme" => {
            let id = state.programme_named(name).ok()?;
            let duty = caller.person().and_then(|person| state.duty_in(id, person));
            let title = &state.programme(id)?.title;
            (reads_all || duty.is_some()).then(|| ("programme", title.clone()))?
        }
        _ => return None,
    };
    Some(Title { noun, title })
}

/// `find` gets each pair of words that may be a noun and a name.
fn restate(message: &str, district: Option<&str>, find: impl Fn(&str, &str) -> Option<Title>) -> String {
    // A table's cell may have nothing else.
    if district == Some(message) {
        return "This PC".into();
    }
    let (mut done, mut rest) = (String::new(), message);
    while let Some(sign) = rest.chars().next() {
        let replaced = titled(&done, rest, &find)
            .or_else(|| bare_paper(&done, rest, &find))
            .or_else(|| length_in_words(&done, rest))
            .or_else(|| Some((String::new(), after_district(&done, rest, district?)?)));
        if let Some((words, after)) = replaced {
            done.push_str(&words);
            rest = after;
            continue;
        }
        let closing = QUOTES.iter().find(|(opening, _)| *opening == sign);
        let quoted = closing.and_then(|(_, closing)| {
            let inside = rest[sign.len_utf8()..].find(*closing)?;
            Some(sign.len_utf8() + inside + closing.len_utf8())
        });
        let (kept, after) = rest.split_at(quoted.unwrap_or(word(rest).0.len().max(sign.len_utf8())));
        done.push_str(kept);
        rest = after;
    }
    done
}

/// Splits `text` after its first word, which may have dashes as a short name does.
fn word(text: &str) -> (&str, &str) {
    let end = text.find(|sign: char| !sign.is_alphanumeric() && !"-_".contains(sign));
    text.split_at(end.unwrap_or(text.len()))
}

/// Returns the title for the noun and name with which `rest` begins, and what follows them.
fn titled<'a>(
    before: &str,
    rest: &'a str,
    find: impl Fn(&str, &str) -> Option<Title>,
) -> Option<(String, &'a str)> {
    let (noun, after) = word(rest);
    let (name, after) = word(after.strip_prefix(' ')?);
    if ABOUT_THE_NAME.iter().any(|words| before.ends_with(words)) {
        return None;
    }
    let Title { noun: own, title } = find(noun, name)?;
    // Some messages have the title beside the number already.
    let repeated = [
        format!(", {title}"),
        format!(" ({title})"),
        format!(" (`{title}`)"),
    ];
    let mut repeated = repeated
        .iter()
        .filter_map(|words| after.strip_prefix(words.as_str()));
    let after = repeated.find(|after| word(after).0.is_empty()).unwrap_or(after);
    let words = match own.split_at_checked(1) {
        Some((first, others)) if noun.starts_with(char::is_uppercase) => {
            format!("{}{others} “{title}”", first.to_uppercase())
        }
        Some(_) => format!("{own} “{title}”"),
        None => format!("“{title}”"),
    };
    Some((words, after))
}

/// Like [`titled`], for a paper's version without its noun, as in "another version of 1v1".
fn bare_paper<'a>(
    before: &str,
    rest: &'a str,
    find: impl Fn(&str, &str) -> Option<Title>,
) -> Option<(String, &'a str)> {
    let (name, after) = word(rest);
    let is_named = name.starts_with(|sign: char| sign.is_ascii_digit())
        && !before.ends_with("paper ")
        && !before.ends_with("example ");
    let found = is_named.then(|| find("paper", name))??;
    Some((format!("“{}”", found.title), after))
}

/// Returns the words for a length of time such as `1h 30m` with which `rest` begins, and what follows it. It knows the
/// phrases in which the state writes one, because elsewhere `2m` may be metres.
fn length_in_words<'a>(before: &str, rest: &'a str) -> Option<(String, &'a str)> {
    let (mut parts, mut after) = (Vec::new(), rest);
    for (letter, one, many) in [
        ('h', "hour", "hours"),
        ('m', "minute", "minutes"),
        ('s', "second", "seconds"),
    ] {
        let (part, next) = word(if parts.is_empty() {
            after
        } else {
            after.trim_start()
        });
        if let Some(count) = part
            .strip_suffix(letter)
            .and_then(|count| count.parse::<u32>().ok())
        {
            parts.push(counted(count, one, many));
            after = next;
        }
    }
    let is_time = ["late by ", "give between ", " second and "]
        .iter()
        .any(|words| before.ends_with(words))
        || [" more time", " between "]
            .iter()
            .any(|words| after.starts_with(words))
        || (before.is_empty() && after.is_empty());
    (is_time && !parts.is_empty()).then(|| (parts.join(" "), after))
}

/// Returns what follows a phrase such as ` in Campus` with which `rest` begins.
fn after_district<'a>(before: &str, rest: &'a str, district: &str) -> Option<&'a str> {
    let after = |words: &str| rest.strip_prefix(words)?.strip_prefix(district);
    if before.is_empty() {
        let after = after("in ").or_else(|| after(""))?;
        return after.strip_prefix(", ").or_else(|| after.strip_prefix(": "));
    }
    let found = [" in ", " of "].into_iter().find_map(after);
    found.filter(|after| word(after).0.is_empty() && !after.starts_with('\''))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn restated(message: &str) -> String {
        restate(message, Some("Campus"), |noun, name| {
            let (noun, title) = match (noun.to_lowercase().as_str(), name) {
                ("sitting", "9") => ("", "Batch A"),
                ("paper", "1v1") => ("paper", "भूगोल"),
                ("exam", "unit-1") => ("test", "Unit 1"),
                _ => return None,
            };
            let title = title.to_owned();
            Some(Title { noun, title })
        })
    }

    #[test]
    fn numbers_become_titles_and_lengths_become_words() {
        for (message, words) in [
            (
                "The attempt in sitting 9, on paper 1v1, counts.",
                "The attempt in “Batch A”, on paper “भूगोल”, counts.",
            ),
            ("Exam unit-1 is closed", "Test “Unit 1” is closed"),
            ("sitting 9, Batch A has begun", "“Batch A” has begun"),
            (
                "2m more time for sitting 9 in Campus",
                "2 minutes more time for “Batch A”",
            ),
            (
                "starting sitting 9 late by 1h 30m",
                "starting “Batch A” late by 1 hour 30 minutes",
            ),
            (
                "give between 1s and 4h; or move it",
                "give between 1 second and 4 hours; or move it",
            ),
            ("in Campus, sitting 9 is over", "“Batch A” is over"),
            ("45m", "45 minutes"),
            ("Campus", "This PC"),
            ("another version of 1v1", "another version of “भूगोल”"),
        ] {
            assert_eq!(restated(message), words);
        }
    }

    #[test]
    fn what_is_quoted_unknown_or_about_the_name_stays() {
        for message in [
            "sitting 90 and paper 1v12 are in exam unit-10",
            "there is an exam unit-1 already; give another short name",
            "the notice \"see paper 1v1 in Campus\", `sitting 9` and “2m more time”",
            "a rod of 2m in Campuses, resitting 9",
            "an open ` quote, “ and रवी",
            "there is no paper 1v1; write for example 1v1",
            "",
        ] {
            assert_eq!(restated(message), message);
        }
    }
}
