//! A question is whole, or it is held back. Papers are generated with the habits of real ones and then damaged. Each
//! question that is taken must equal a generated one in text, options and key, or have a warning of its own.

use proptest::{collection::vec, prelude::*, sample::select};

use super::*;
use crate::{decisions::Decisions, review::review};

const CODE: [&str; 5] = ["class Sum {", "int a = 3;", "print(a + 4)", "}", "}"];
const STATEMENTS: [&str; 3] = ["Bats are mammals.", "Whales are fish.", "Owls hunt by night."];

/// What follows the first line of a question's text.
#[derive(Debug, Clone, Copy, PartialEq)]
enum Body {
    Nothing,
    PastedCode,
    NumberedPastedCode,
    Statements(usize),
    StatementsAndQuestion,
    ListsToMatch,
}

#[derive(Debug, Clone, Copy, PartialEq)]
enum Damage {
    LostNumber,
    WrongNumber,
    LostKey,
    LostOptions,
    LostOption(usize),
    LostLabel(usize),
    LostText,
    /// The paragraph is inserted above this line, counted from the second option.
    Stray(&'static str, usize),
}

#[derive(Debug, Clone, Copy, PartialEq)]
enum Keys {
    Below,
    OnNextLine,
    WithReason,
    Explained,
    AtTheEnd,
}

#[derive(Debug, Clone)]
struct Paper {
    number: &'static str,
    label: (&'static str, &'static str),
    keys: Keys,
    /// Each question's body and key, and whether its first line has an outline level.
    questions: Vec<(Body, usize, bool)>,
    damages: Vec<(usize, Damage)>,
}

fn papers() -> impl Strategy<Value = Paper> {
    use {Body::*, Damage::*, Keys::*};
    let body = select(&[
        Nothing,
        Nothing,
        PastedCode,
        NumberedPastedCode,
        Statements(2),
        Statements(3),
        StatementsAndQuestion,
        ListsToMatch,
    ]);
    let strays = select(&[
        "Page 2",
        "Look at it well.",
        "Why is that so?",
        "}",
        "Downloaded from a site",
    ]);
    let damage = prop_oneof![
        3 => select(&[LostNumber, LostNumber, WrongNumber, LostKey, LostOptions, LostText]),
        1 => (0..4usize).prop_map(LostOption),
        1 => select(&[0usize, 1, 2, 3]).prop_map(LostLabel),
        1 => (strays, 0..6usize).prop_map(|(text, at)| Stray(text, at)),
    ];
    (
        select(&["#.", "#)", "Q.#", "Q.", "Q.", "Question:"]),
        select(&[("(#)", "abcd"), ("#)", "ABCD"), ("#.", "ABCD"), ("(#)", "1234")]),
        select(&[Below, OnNextLine, WithReason, Explained, AtTheEnd]),
        vec((body, 0..4usize, prop::bool::weighted(0.2)), 6..10),
        vec((0..10usize, damage), 0..3),
    )
        .prop_map(|(number, label, keys, questions, mut damages)| {
            for (at, _) in &mut damages {
                *at %= questions.len();
            }
            damages.dedup_by_key(|(at, _)| *at);
            Paper {
                number,
                label,
                keys,
                questions,
                damages,
            }
        })
}

/// Returns the lines of a question's text. A line that begins with `^` has an outline level.
fn stem(place: usize, body: Body) -> Vec<String> {
    let numbered = |lines: &[&str], sign: &str| -> Vec<String> {
        (1..)
            .zip(lines)
            .map(|(no, line)| format!("{sign}{no}. {line}"))
            .collect()
    };
    let (end, lines) = match body {
        Body::Nothing => ("?", Vec::new()),
        Body::PastedCode => ("?", CODE.map(|line| format!("^{line}")).to_vec()),
        Body::NumberedPastedCode => ("?", numbered(&CODE, "^")),
        Body::Statements(count) => (":", numbered(&STATEMENTS[..count], "")),
        Body::StatementsAndQuestion => (
            ":",
            [numbered(&STATEMENTS, ""), vec!["Which hold?".to_owned()]].concat(),
        ),
        Body::ListsToMatch => (
            ":",
            ["P. Tapi", "Q. Mula", "R. Nira", "1. Pune", "2. Karad", "3. Surat"]
                .map(String::from)
                .to_vec(),
        ),
    };
    [vec![format!("What of case {place}{end}")], lines].concat()
}

impl Paper {
    fn damage(&self, place: usize) -> Option<Damage> {
        self.damages
            .iter()
            .find(|(at, _)| *at == place)
            .map(|(_, damage)| *damage)
    }

    /// Returns a question's lines as they are written, and the question as `shown` gives it.
    fn question(&self, place: usize) -> (Vec<String>, String) {
        let ((body, key, is_pasted), damage) = (self.questions[place], self.damage(place));
        let name = |at: usize| &self.label.1[at..=at];
        let label = |at: usize| self.label.0.replace('#', name(at));
        let texts = ["Red", "Green", "Blue", "Grey"].map(|colour| format!("{colour} {place}"));
        let mut lines = stem(place, body);
        let marked = (0..4).flat_map(|at| [if at == key { "|*" } else { "|" }, &texts[at]]);
        let whole = lines.join(" ").replace('^', "") + &marked.collect::<String>();
        let mut rest: Vec<String> = (0..4).map(|at| format!("{} {}", label(at), texts[at])).collect();
        rest.extend(match self.keys {
            Keys::Below => vec![format!("Ans: {}", name(key))],
            Keys::OnNextLine => vec!["Correct Answer:".to_owned(), rest[key].clone()],
            Keys::WithReason => vec![format!("({}) - The book says so.", name(key))],
            Keys::Explained => vec![
                format!("Correct: {}", name(key)),
                "Explanation: So.".to_owned(),
                "See the book.".to_owned(),
            ],
            Keys::AtTheEnd => Vec::new(),
        });
        let mut number = self.number.replace('#', &(place + 1).to_string());
        match damage {
            Some(Damage::LostNumber) => number.clear(),
            Some(Damage::WrongNumber) => number = self.number.replace('#', "40"),
            Some(Damage::LostKey) => rest.truncate(4),
            Some(Damage::LostOptions) => drop(rest.drain(..4)),
            Some(Damage::LostOption(at)) => drop(rest.remove(at)),
            Some(Damage::LostLabel(at)) => rest[at].clone_from(&texts[at]),
            Some(Damage::LostText) => lines = vec!["}".to_owned()],
            Some(Damage::Stray(text, at)) => rest.insert((at + 1).min(rest.len()), text.to_owned()),
            None => {}
        }
        lines[0] = format!(
            "{}{}",
            if is_pasted { "^" } else { "" },
            format!("{number} {}", lines[0]).trim()
        );
        ([lines, rest].concat(), whole)
    }

    /// Returns the paper's text, and its questions as they were before the damage.
    fn written(&self) -> (String, Vec<String>) {
        let (lines, whole): (Vec<_>, Vec<_>) = (0..self.questions.len()).map(|at| self.question(at)).unzip();
        let mut lines = lines.concat();
        if self.keys == Keys::AtTheEnd {
            lines.push("Answer key".to_owned());
            let kept = self
                .questions
                .iter()
                .enumerate()
                .filter(|(at, _)| self.damage(*at) != Some(Damage::LostKey));
            lines.extend(kept.map(|(at, (_, key, _))| format!("{}. {}", at + 1, &self.label.1[*key..=*key])));
        }
        (lines.join("\n"), whole)
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: if fixtures::is_full() { 1_000 } else { 100 }, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn a_taken_question_is_whole_or_has_a_warning(paper in papers()) {
        let (text, whole) = paper.written();
        let file = pasted(&text);
        let doubts = review(source("a.docx", &file), &Options::default(), &Decisions::default()).unwrap().doubts;
        let read = read_with(source("a.docx", &file), &|_| None, &Options::default(), &Decisions::default());
        let mut read = read.map(|read| read.imported);
        if !paper.damages.is_empty() {
            // A line that has lost its question may become a heading, and the text below it a passage with its warning.
            for item in read.iter_mut().flat_map(|read| &mut read.paper.items) {
                (item.section, item.stimulus) = (String::new(), None);
            }
        }
        let numbers: Vec<_> = read.iter().flat_map(|read| &read.paper.items).map(|item| item.no).collect();
        let taken = shown(read.map_err(|why| why.to_string()));
        let text = text.replace('\n', "¶");
        if paper.damages.is_empty() {
            prop_assert_eq!(&taken, &whole.join(" // "), "{}", text);
            prop_assert!(doubts.iter().all(|doubt| doubt.line.is_none()), "{text}\n{doubts:?}");
        }
        for (no, question) in numbers.into_iter().zip(taken.split(" // ")) {
            let is_warned = doubts.iter().any(|doubt| doubt.item == Some(no));
            prop_assert!(is_warned || whole.iter().any(|own| own == question), "{question}\n{text}");
        }
    }
}
