//! Makes a bank of tests out of papers that are drawn from without being one: an examiner's sealed papers, and those that
//! one PC's sole officer sealed before there were tests.

use std::collections::BTreeSet;

use protocol::{audit::AuditOutcome, ids::PaperRef};

use super::BankFile;
use crate::{
    model::{actor::Actor, effects::Changes},
    state::State,
    subjects::examiners::{ExaminerId, Side, TESTS_LEVEL},
};

/// Returns `Science` for the title `Science, part 2 of 3`, and any other title as it is.
pub fn without_part(title: &str) -> &str {
    let name = || {
        let (name, rest) = title.rsplit_once(", part ")?;
        rest.split_once(" of ")?.0.parse::<u16>().ok().map(|_| name)
    };
    name().unwrap_or(title)
}

impl State {
    /// Makes one bank of those sources of a test's draw that are its owner's, and in no bank yet.
    pub(crate) fn adopt_sources(
        &mut self,
        owner: ExaminerId,
        sources: &BTreeSet<PaperRef>,
        changes: &mut Changes,
    ) {
        let mut papers = sources.clone();
        papers.retain(|paper| {
            self.side_of_paper(*paper) == Side::Examiner(owner) && self.test_bank_of(*paper).is_none()
        });
        self.adopt(owner, papers, changes);
    }

    /// Gives the sole officer the banks that she sealed, when the level rises from `before` to that of tests. A bank with
    /// a paper that a setter or a program sealed stays the board's, and so do all banks where two officers decide.
    pub(crate) fn adopt_sole_officers_banks(&mut self, before: u16, changes: &mut Changes) {
        if before >= TESTS_LEVEL || self.level() < TESTS_LEVEL || !self.approves_alone() {
            return;
        }
        let mut hers = self.sealed_by_officer();
        let mut banks = Vec::new();
        // A paper can be in only one bank, so the newest draw from it decides.
        for (_, draw) in self.paper_draws().rev() {
            if draw.sources.is_subset(&hers) {
                hers.retain(|paper| !draw.sources.contains(paper));
                banks.push(draw.sources.clone());
            }
        }
        for papers in banks.into_iter().rev() {
            self.adopt(ExaminerId::OFFICER, papers, changes);
        }
    }

    /// Returns the papers that an officer sealed, or the operators' token. Only the audit log records that.
    fn sealed_by_officer(&self) -> BTreeSet<PaperRef> {
        let sealings = self.audit_from(1).filter(|entry| {
            entry.operation == "publish paper"
                && entry.outcome == AuditOutcome::Done
                && matches!(Actor::parse(&entry.by), None | Some(Actor::Officer(_)))
        });
        sealings
            .filter_map(|entry| {
                entry
                    .subject
                    .strip_prefix("paper ")?
                    .split_once(',')?
                    .0
                    .parse()
                    .ok()
            })
            .collect()
    }

    fn adopt(&mut self, owner: ExaminerId, papers: BTreeSet<PaperRef>, changes: &mut Changes) {
        let Some(first) = papers.first().and_then(|paper| self.paper(*paper)) else {
            return;
        };
        let file = BankFile {
            title: without_part(&first.title).to_owned(),
            papers,
            ..BankFile::default()
        };
        self.put_bank_file((Some(owner), None), file, changes);
    }
}

#[cfg(test)]
mod tests {
    use exams::blueprint::{Blueprint, BlueprintRow};
    use protocol::time::Instant;

    use super::*;
    use crate::{
        Act, Command, Stamped, SubjectCommand,
        banks::BankCommand,
        one_pc::OnePcCommand,
        tests::{init, piece, publication},
    };

    fn issue(state: &mut State, by: &str, command: Command) {
        let (at, by) = (Instant(1), by.to_owned());
        state.apply(&Stamped { at, by, command }).outcome.unwrap();
    }

    fn blueprint() -> Blueprint {
        Blueprint {
            title: "Drawn".into(),
            papers: 1,
            rows: vec![BlueprintRow {
                questions: 1,
                ..BlueprintRow::default()
            }],
            ..Blueprint::default()
        }
    }

    fn seal_and_draw(state: &mut State, by: &str, bytes: &'static [u8]) -> PaperRef {
        let paper = state.next_paper(None).unwrap();
        issue(state, by, piece(bytes, 0, bytes));
        issue(state, by, publication(paper, None, bytes));
        let act = Act::Subject(SubjectCommand::Banks(BankCommand::Draw(
            [paper].into(),
            blueprint().into(),
        )));
        issue(state, "ops", Command::Decide { act, officer: None });
        paper
    }

    #[test]
    fn an_older_bank_becomes_readable_only_if_a_sole_officer_sealed_it() {
        for is_one_pc in [true, false] {
            let mut state = State::new();
            issue(&mut state, "ops", init("c"));
            issue(&mut state, "ops", Command::FinishUpgrade { level: 11 });
            if is_one_pc {
                issue(
                    &mut state,
                    "ops",
                    Command::Subject(SubjectCommand::OnePc(OnePcCommand::Found)),
                );
            }
            let hers = seal_and_draw(&mut state, "officer Sunita", b"hers");
            seal_and_draw(&mut state, "user Setter", b"a setter's");
            issue(&mut state, "ops", Command::FinishUpgrade { level: TESTS_LEVEL });
            seal_and_draw(&mut state, "officer Sunita", b"the board's");
            issue(&mut state, "ops", Command::FinishUpgrade { level: TESTS_LEVEL });
            let banks = state.test_banks(Some(ExaminerId::OFFICER));
            let papers: Vec<_> = banks.flat_map(|(_, bank)| bank.all_papers()).collect();
            assert_eq!(papers, Vec::from_iter(is_one_pc.then_some(hers)));
        }
    }

    #[test]
    fn nobody_draws_from_the_replaced_file_of_an_older_bank() {
        let mut state = State::new();
        issue(&mut state, "ops", init("c"));
        issue(&mut state, "ops", Command::FinishUpgrade { level: 11 });
        let found = Command::Subject(SubjectCommand::OnePc(OnePcCommand::Found));
        issue(&mut state, "ops", found);
        let old = seal_and_draw(&mut state, "officer Sunita", b"old");
        issue(&mut state, "ops", Command::FinishUpgrade { level: crate::LEVEL });
        let mended = seal_and_draw(&mut state, "officer Sunita", b"mended");
        let file = BankFile {
            papers: [mended].into(),
            ..BankFile::default()
        };
        state.put_bank_file(
            (Some(ExaminerId::OFFICER), Some(1)),
            file,
            &mut Changes::default(),
        );
        let why = state.check_paper_draw(&[old].into(), &blueprint()).unwrap_err();
        assert!(
            why.to_string().contains("mended file by now; draw from 2v1"),
            "{why}"
        );
        state.check_paper_draw(&[mended].into(), &blueprint()).unwrap();
    }

    #[test]
    fn only_a_numbered_part_is_cut_from_a_title() {
        assert_eq!(without_part("Science, part 2 of 3"), "Science");
        assert_eq!(without_part("Verbs, part one of two"), "Verbs, part one of two");
    }
}
