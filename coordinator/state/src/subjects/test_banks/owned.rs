//! Indexes each examiner's papers and draws, so that her work costs the same however many tests others hold.

use protocol::ids::{PaperId, PaperRef, PaperVersion};

use crate::{
    model::effects::Changes,
    state::State,
    storage::row::{Number, Offset},
    subjects::examiners::{ExaminerId, Side},
};

impl State {
    /// Returns the papers that an examiner has sealed or drawn, by number and then by version.
    pub fn papers_of_examiner(&self, owner: ExaminerId) -> impl Iterator<Item = PaperRef> {
        let key = |paper, version| {
            let (paper, version) = (PaperId(paper), PaperVersion(version));
            (Number(owner.0), PaperRef { paper, version })
        };
        let own = self
            .subjects
            .test_banks
            .papers
            .range(key(0, 0)..=key(u32::MAX, u16::MAX));
        own.map(|((_, paper), ())| *paper)
    }

    /// Returns the numbers of an examiner's draws, the oldest first.
    pub fn draws_of_examiner(&self, owner: ExaminerId) -> impl Iterator<Item = u32> {
        let key = |number| (Number(owner.0), Offset(number));
        let own = self.subjects.test_banks.draws.range(key(0)..=key(u32::MAX));
        own.map(|((_, number), ())| number.0)
    }

    /// Indexes a paper that has just got its side, unless that side is no examiner.
    pub(crate) fn index_owned_paper(&mut self, paper: PaperRef, changes: &mut Changes) {
        if let Side::Examiner(owner) = self.side_of_paper(paper) {
            let papers = &mut self.subjects.test_banks.papers;
            papers.put(changes, (Number(owner.0), paper), ());
        }
    }

    pub(crate) fn index_owned_draw(&mut self, owner: ExaminerId, number: u32, changes: &mut Changes) {
        let draws = &mut self.subjects.test_banks.draws;
        draws.put(changes, (Number(owner.0), Offset(number)), ());
    }
}
