//! The languages of sealed papers. A node never opens a paper, so it learns from the feed which mediums the paper
//! lacks.

use numbered::numbered;
use protocol::{hash::Hash, ids::PaperRef, limits::LANGUAGES_MAX, time::Instant};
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
    }
}

#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum LanguageCommand {
    /// Stores the language codes of the sealed paper with this hash. It is proposed before the paper is published, so
    /// that its feed document can share the paper's revision.
    Note(Hash, Vec<String>) = 0,
}

impl State {
    /// Returns the codes of the languages in which a paper is complete, or `None` if it was sealed before feature
    /// level 10.
    pub(crate) fn paper_languages(&self, paper: PaperRef) -> Option<&Vec<String>> {
        self.subjects.languages.by_blob.get(&self.paper(paper)?.blob)
    }
}

impl Rules for LanguageCommand {
    fn spec(&self) -> CommandSpec {
        CommandSpec::new("note languages of paper", 10, Idempotent, Unaudited)
    }

    fn needs_two_officers(&self, _: &State) -> bool {
        false
    }

    fn check(&self, state: &State, _: Instant) -> Result<(), Rejection> {
        let Self::Note(_, codes) = self;
        room("papers", state.subjects.languages.by_blob.len(), ROWS_MAX)?;
        count_within("languages of a paper", codes.len(), LANGUAGES_MAX)?;
        codes
            .iter()
            .try_for_each(|code| text("the code of a language", code, CODE_BYTES_MAX))
    }

    fn apply(
        &self,
        state: &mut State,
        _: &str,
        _: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        let Self::Note(blob, codes) = self;
        state
            .subjects
            .languages
            .by_blob
            .put(changes, *blob, codes.clone());
        Ok(Outcome::Done)
    }

    fn describe(&self, _: &State) -> String {
        let Self::Note(_, codes) = self;
        codes.join(", ")
    }
}

#[cfg(test)]
pub(crate) fn golden() -> crate::tests::Golden {
    let command = LanguageCommand::Note(Hash([7; 32]), vec!["mr".into()]);
    crate::tests::Golden {
        commands: vec![(
            "17 00 07x32 01 026d72",
            crate::SubjectCommand::Languages(command),
            "level 10",
        )],
        rows: &["b0 07x32, 01 01 026d72"],
    }
}
