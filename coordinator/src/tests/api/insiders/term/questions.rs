//! The few questions from which every file and bank of a term is made, so that papers often share them.

use std::{collections::BTreeSet, fmt};

pub(super) const QUESTIONS: usize = 7;
/// The options of every choice, and what students type for a text. An answer is an index into them.
pub(super) const WORDS: [&str; 4] = ["amber", "beige", "coral", "denim"];

/// One of the [`QUESTIONS`], by the number between the `#` signs in its text.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Question(pub(super) usize);

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Key {
    pub(super) accepted: BTreeSet<usize>,
    pub(super) is_dropped: bool,
}

/// A file of all questions but one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct File {
    pub(super) lacks: usize,
    /// The question whose key differs from that in most files. It may be a number that no question has.
    pub(super) differs: usize,
    /// The file rotates its questions and their options by this many places, so that copies differ in order.
    pub(super) turn: usize,
}

impl Question {
    pub(super) fn is_text(self) -> bool {
        self.0 % 3 == 1
    }

    /// Only two are ever dropped, so that every paper keeps some marks and a bank enough for a draw.
    pub(super) fn may_be_dropped(self) -> bool {
        self.0 < 2
    }

    /// Marks are counted in halves.
    pub(super) fn worth(self) -> i64 {
        [2, 2, 2, 4, 2, 2, 4][self.0]
    }

    pub(super) fn penalty(self) -> i64 {
        i64::from(self.worth() == 4)
    }

    pub(super) fn topic(self) -> &'static str {
        ["Light", "Dyes"][self.0 % 2]
    }
}

impl Key {
    pub(super) fn only(answer: usize) -> Self {
        Self {
            accepted: [answer % WORDS.len()].into(),
            is_dropped: false,
        }
    }

    /// Returns the cell `key` of a file or of a correction.
    pub(super) fn cell(&self) -> String {
        let words: Vec<_> = self.accepted.iter().map(|answer| WORDS[*answer]).collect();
        words.join("|")
    }
}

impl File {
    pub(super) fn key(self, question: Question) -> Key {
        Key::only(question.0 + usize::from(question.0 == self.differs))
    }

    /// Returns its questions, in its order.
    pub(super) fn questions(self) -> impl Iterator<Item = Question> {
        let all = (0..QUESTIONS).map(move |place| Question((place + self.turn) % QUESTIONS));
        all.filter(move |one| one.0 != self.lacks)
    }

    pub(super) fn csv(self) -> String {
        let rows = self.questions().map(|one| {
            let mut options = WORDS;
            options.rotate_left(self.turn % WORDS.len());
            let (kind, options) = if one.is_text() {
                ("text", [""; 4])
            } else {
                ("choice", options)
            };
            let [marks, penalty] = [one.worth(), one.penalty()].map(|halves| halves as f64 / 2.0);
            let (topic, key, options) = (one.topic(), self.key(one).cell(), options.join(","));
            format!(
                "{topic},{kind},{marks},{penalty},{key},Which colour has sample #{}#?,{options}",
                one.0
            )
        });
        let rows: Vec<_> = rows.collect();
        format!("topic,kind,marks,penalty,key,stem,a,b,c,d\n{}\n", rows.join("\n"))
    }
}

impl fmt::Display for File {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { lacks, differs, turn } = self;
        write!(f, "a file without #{lacks}, rotated by {turn}")?;
        if *differs < QUESTIONS {
            write!(f, ", with another key for #{differs}")?;
        }
        Ok(())
    }
}
