//! The languages and negative marks of sealed papers. A node never opens a paper, so it learns from the feed which mediums
//! the paper lacks, and what a test's start screen says about wrong answers.

use numbered::numbered;
use protocol::{feed::Document, hash::Hash, ids::PaperRef, limits::LANGUAGES_MAX, time::Instant};
use serde::{Deserialize, Serialize};

use crate::{
    model::{
        bounds::{count_within, room, text},
        command::{Audit::Unaudited, CommandSpec, Retry::Idempotent},
        effects::{Changes, Outcome},
        rejection::Rejection,
    },
    rules::Rules,
    state::State,
    storage::{any_table::tables, table::Table},
};

const CODE_BYTES_MAX: usize = 64;
const ROWS_MAX: usize = 1_000_000;

tables! {
    pub(crate) struct Languages {
        /// Each paper's language codes, keyed by the hash of the sealed paper.
        by_blob: Table<Hash, Vec<String>> = Table::new(176_u8),
        /// The greatest negative mark in each paper of a test that has any, keyed likewise.
        penalties: Table<Hash, String> = Table::new(92_u8),
    }
}

#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum LanguageCommand {
    /// Stores the language codes of the sealed paper with this hash. It is proposed before the paper is published, so
    /// that its feed document can share the paper's revision.
    Note(Hash, Vec<String>) = 0,
    /// Stores the greatest negative mark of the sealed paper with this hash, such as `0.25`. It is proposed at the same time.
    NotePenalty(Hash, String) = 1,
}

impl State {
    /// Returns the codes of the languages in which a paper is complete, or `None` if it was sealed before feature
    /// level 10.
    pub(crate) fn paper_languages(&self, paper: PaperRef) -> Option<&Vec<String>> {
        self.subjects.languages.by_blob.get(&self.paper(paper)?.blob)
    }

    pub(crate) fn paper_penalty(&self, paper: PaperRef) -> Option<&String> {
        self.subjects.languages.penalties.get(&self.paper(paper)?.blob)
    }

    pub(crate) fn languages_document(&self, paper: PaperRef) -> Option<Document> {
        let codes = self.paper_languages(paper)?.clone();
        Some(match self.paper_penalty(paper) {
            Some(penalty) => Document::LanguagesAndPenalty(paper, codes, penalty.clone()),
            None => Document::Languages(paper, codes),
        })
    }
}

impl LanguageCommand {
    pub(crate) fn blob(&self) -> Hash {
        let (Self::Note(blob, _) | Self::NotePenalty(blob, _)) = self;
        *blob
    }
}

impl Rules for LanguageCommand {
    fn spec(&self) -> CommandSpec {
        match self {
            Self::Note(..) => CommandSpec::new("note languages of paper", 10, Idempotent, Unaudited),
            Self::NotePenalty(..) => {
                CommandSpec::new("note negative marks of paper", 13, Idempotent, Unaudited)
            }
        }
    }

    fn needs_two_officers(&self, _: &State) -> bool {
        false
    }

    fn check(&self, state: &State, _: Instant) -> Result<(), Rejection> {
        let tables = &state.subjects.languages;
        match self {
            Self::Note(_, codes) => {
                room("papers", tables.by_blob.len(), ROWS_MAX)?;
                count_within("languages of a paper", codes.len(), LANGUAGES_MAX)?;
                codes
                    .iter()
                    .try_for_each(|code| text("the code of a language", code, CODE_BYTES_MAX))
            }
            Self::NotePenalty(_, penalty) => {
                room("papers", tables.penalties.len(), ROWS_MAX)?;
                text("the negative marks", penalty, CODE_BYTES_MAX)
            }
        }
    }

    fn apply(
        &self,
        state: &mut State,
        _: &str,
        _: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        let tables = &mut state.subjects.languages;
        match self {
            Self::Note(blob, codes) => tables.by_blob.put(changes, *blob, codes.clone()),
            Self::NotePenalty(blob, penalty) => tables.penalties.put(changes, *blob, penalty.clone()),
        }
        Ok(Outcome::Done)
    }

    fn describe(&self, _: &State) -> String {
        match self {
            Self::Note(_, codes) => codes.join(", "),
            Self::NotePenalty(_, penalty) => penalty.clone(),
        }
    }
}

/// Stores the row that only level 13 writes, because the first golden command runs at the level of its release.
#[cfg(test)]
pub(crate) fn prepare_golden(state: &mut State) {
    let penalties = &mut state.subjects.languages.penalties;
    penalties.put(&mut Changes::default(), Hash([7; 32]), "1".into());
}

#[cfg(test)]
pub(crate) fn golden() -> crate::tests::Golden {
    use crate::SubjectCommand::Languages;
    let blob = Hash([7; 32]);
    crate::tests::Golden {
        commands: vec![
            (
                "17 00 07x32 01 026d72",
                Languages(LanguageCommand::Note(blob, vec!["mr".into()])),
                "level 10",
            ),
            (
                "17 01 07x32 0131",
                Languages(LanguageCommand::NotePenalty(blob, "1".into())),
                "level 13",
            ),
        ],
        rows: &["b0 07x32, 01 01 026d72", "5c 07x32, 01 0131"],
    }
}
