//! Draws of papers from a bank, which is a set of sealed papers that nobody sits. Officers approve a draw. The leader
//! then stores its deal (the assignment of questions to the new papers) and seals the papers one by one. The questions'
//! tags and the deals are wrapped (encrypted), so the state knows only counts.

mod command;
#[cfg(test)]
mod golden;

use std::collections::BTreeSet;

use exams::blueprint::{Blueprint, DEALT_MAX, PAPERS_MAX, ROWS_MAX, SOURCES_MAX};
use protocol::{hash::Hash, ids::PaperRef, limits::ITEMS_MAX, time::Instant};
use serde::{Deserialize, Serialize};

pub use self::command::BankCommand;
#[cfg(test)]
pub(crate) use self::golden::golden;
use crate::{
    model::{
        bounds::{TITLE_BYTES_MAX, count_within, optional_text, room, text},
        rejection::Rejection,
    },
    state::State,
    storage::{any_table::tables, paged_table::PagedTable, row::Offset, table::Table},
};

/// The maximum size in bytes of one paper's encrypted question tags, or of one encrypted deal (the assignment of
/// questions to papers).
pub const WRAPPED_BYTES_MAX: usize = 512 * 1024;
const TAGS_PER_ROW_MAX: usize = 8;
/// The bytes reserved at the end of a drawn paper's title for its position in the draw.
const SUFFIX_BYTES: usize = 12;

/// An approved draw of new papers from a question bank.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Draw {
    /// The sealed papers from which questions are drawn.
    pub sources: BTreeSet<PaperRef>,
    pub blueprint: Blueprint,
    /// The names of the officers who approved the draw.
    pub by: String,
    /// The time of the last approval.
    pub at: Instant,
    /// The drawn papers that have been sealed so far.
    pub papers: Vec<PaperRef>,
    /// Why the questions could not be assigned to papers, if the draw failed. A failed draw has no papers.
    pub failure: Option<String>,
}

tables! {
    pub(crate) struct Banks {
        /// The wrapped tags of each paper's questions, and a test's explanations, keyed by the hash of the sealed paper.
        tags: PagedTable<Hash, Vec<u8>> = PagedTable::new(243_u8),
        /// The draws, keyed by their number, which starts at 1.
        draws: Table<Offset, Draw> = Table::new(244_u8),
        deals: PagedTable<Offset, Vec<u8>> = PagedTable::new(245_u8),
        /// For each drawn paper, the number of the draw that produced it.
        drawn: Table<PaperRef, u32> = Table::new(246_u8),
        /// For each paper in a bank, the number of the draw that withdrew it, or 0 if an examiner kept it as her bank.
        sources: Table<PaperRef, u32> = Table::new(247_u8),
    }
}

impl Draw {
    /// Whether the draw has neither failed nor sealed all its papers.
    pub fn is_running(&self) -> bool {
        self.failure.is_none() && self.papers.len() < self.blueprint.papers.into()
    }
}

impl State {
    /// Returns the wrapped tags of a paper's questions, if its source file had any.
    pub fn wrapped_tags(&self, paper: PaperRef) -> Option<&Vec<u8>> {
        self.subjects.banks.tags.get(&self.paper(paper)?.blob)
    }

    /// All draws of papers with their numbers, the oldest first.
    pub fn paper_draws(&self) -> impl DoubleEndedIterator<Item = (u32, &Draw)> {
        self.subjects
            .banks
            .draws
            .iter()
            .map(|(number, draw)| (number.0, draw))
    }

    pub fn paper_draw(&self, number: u32) -> Option<&Draw> {
        self.subjects.banks.draws.get(&Offset(number))
    }

    /// Returns a draw's encrypted assignment of questions to papers, once the leader has stored it.
    pub fn wrapped_deal(&self, number: u32) -> Option<&Vec<u8>> {
        self.subjects.banks.deals.get(&Offset(number))
    }

    /// Returns the number of the draw that produced a paper, or `None` if it was not drawn.
    pub fn draw_of(&self, paper: PaperRef) -> Option<u32> {
        self.subjects.banks.drawn.get(&paper).copied()
    }

    /// Whether a paper was drawn and is not yet released. While that is so, no reply may depend on which questions it
    /// has.
    pub fn is_drawn_and_unreleased(&self, paper: PaperRef) -> bool {
        self.draw_of(paper).is_some() && !self.is_released(paper)
    }

    /// Whether this paper was withdrawn to be part of a question bank.
    pub fn is_in_bank(&self, paper: PaperRef) -> bool {
        self.subjects.banks.sources.contains(&paper)
    }

    /// Checks that questions may be drawn from these papers.
    pub fn check_sources(&self, sources: &BTreeSet<PaperRef>) -> Result<(), Rejection> {
        if !(1..=SOURCES_MAX).contains(&sources.len()) {
            return Err(Rejection::Invalid(format!(
                "name 1 to {SOURCES_MAX} sealed papers to draw from"
            )));
        }
        for &paper in sources.iter().filter(|paper| !self.is_in_bank(**paper)) {
            self.registry.known_paper(paper)?;
            let why = match () {
                () if self.is_released(paper) || self.authorised(paper).is_some() => "was released",
                () if self.was_dealt_openly(paper) || self.dealing(paper).is_some() => "was dealt in shares",
                () if self.draw_of(paper).is_some() => "was drawn itself",
                () if self.withdrawal(paper).is_some() => "was withdrawn",
                () if self.schedule(paper).is_some() || self.sittings_on(paper).next().is_some() => {
                    "is planned to be sat"
                }
                () => continue,
            };
            return Err(Rejection::NotPossible(format!(
                "paper {paper} {why}, so it cannot be part of a bank; leave it out"
            )));
        }
        Ok(())
    }

    /// Checks that a draw may begin, as far as that can be decided without reading the sources' questions.
    pub fn check_paper_draw(
        &self,
        sources: &BTreeSet<PaperRef>,
        blueprint: &Blueprint,
    ) -> Result<(), Rejection> {
        self.check_sources(sources)?;
        self.check_present_files(sources)?;
        self.check_blueprint(blueprint)
    }

    /// Checks a blueprint's bounds, and that there is room for its papers.
    pub fn check_blueprint(&self, blueprint: &Blueprint) -> Result<(), Rejection> {
        let papers = usize::from(blueprint.papers);
        if papers == 0 || blueprint.rows.is_empty() || blueprint.rows.iter().any(|row| row.questions == 0) {
            return Err(Rejection::Invalid(
                "draw at least one paper, with at least one question in each row of its blueprint".into(),
            ));
        }
        text(
            "the papers' title",
            &blueprint.title,
            TITLE_BYTES_MAX - SUFFIX_BYTES,
        )?;
        count_within("papers of one draw", papers, PAPERS_MAX)?;
        count_within(
            "papers",
            self.registry.papers.len() + papers,
            self.registry.capacity().papers,
        )?;
        count_within("rows of a blueprint", blueprint.rows.len(), ROWS_MAX)?;
        count_within("questions of a paper", blueprint.questions(), ITEMS_MAX)?;
        count_within(
            "questions in all papers of one draw",
            blueprint.questions() * papers,
            DEALT_MAX,
        )?;
        room(
            "draws",
            self.subjects.banks.draws.len(),
            self.registry.capacity().papers,
        )?;
        for row in &blueprint.rows {
            count_within("tags of a row", row.tags.len(), TAGS_PER_ROW_MAX)?;
            let mut texts = row
                .tags
                .iter()
                .chain([&row.section])
                .chain(&row.marks)
                .chain(&row.elective)
                .chain(&blueprint.penalty);
            texts.try_for_each(|own| optional_text("a cell of the blueprint", own, TITLE_BYTES_MAX))?;
        }
        Ok(())
    }
}
