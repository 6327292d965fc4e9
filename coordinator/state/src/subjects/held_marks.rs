//! What keeps a test from showing a mark that may be wrong: the people whose marks are held back, their examiner's
//! decisions, and the outages after which a test waits for her.
//!
//! The service decides whose marks are held, because that takes the answer sheets and the logs. The state keeps its last
//! finding, for the portals' files and the list of tests.

use std::collections::BTreeSet;

use exams::{Patch, Registration, fold};
use numbered::numbered;
use protocol::{
    exam::ExamId,
    hash::Hash,
    ids::{CandidateId, SittingId},
    time::Instant,
};
use serde::{Deserialize, Serialize};

use super::{
    exam::{Entry, ExamCommand},
    examiners::Test,
};
use crate::{
    model::{
        bounds::{NAME_BYTES_MAX, RESIT_CANDIDATES_MAX, count_within, text},
        command::{
            Audit::{Audited, Unaudited},
            CommandSpec,
            Retry::Idempotent,
        },
        effects::{Changes, Outcome},
        rejection::Rejection,
        wording::list,
    },
    rules::Rules,
    state::State,
    storage::{any_table::tables, table::Table},
};

/// The cluster's feature level from which marks are held back.
pub const HELD_MARKS_LEVEL: u16 = 13;

/// The commands about a test's doubtful marks.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum HeldMarksCommand {
    /// Replaces the people to whom the portals show no marks.
    Hold(ExamId, Held) = 0,
    /// Decides that these attempts count as they are on the sheets. Each hash identifies the answers that are left out,
    /// so that further answers need a new decision. It is an act.
    KeepSheets(ExamId, Vec<(SittingId, CandidateId, Hash)>) = 1,
    /// Names somebody who began a test although its list lacks them, also after its closing. It is an act.
    Admit(ExamId, Unlisted) = 2,
    /// Records that no exam server was running when these candidates' time in a sitting ended.
    NoteOutage(SittingId, BTreeSet<CandidateId>) = 3,
}

/// The people of one test whose marks the portals do not show.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Held {
    /// The candidates whose marks are withheld until the examiner decides about their answers.
    pub undecided: BTreeSet<CandidateId>,
    /// The candidates whose late answers now count. Their marks stay withheld until new marks are shown.
    pub outdated: BTreeSet<CandidateId>,
}

/// Somebody whose registration was lost in a restore.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Unlisted {
    pub candidate: CandidateId,
    /// The sitting that they began.
    pub sitting: SittingId,
    pub name: String,
    /// The hash of the code on their slip. It is ignored if they have a code from another test.
    pub code_hash: Hash,
}

tables! {
    pub(crate) struct HeldMarks {
        /// It has no row for a test in which nobody is held. An empty row asks the service to look.
        held: Table<ExamId, Held> = Table::new(255_u8),
        kept_sheets: Table<(SittingId, CandidateId), Hash> = Table::new(254_u8),
        /// The sitting and the name of each person who was admitted.
        admitted: Table<(ExamId, CandidateId), (SittingId, String)> = Table::new(253_u8),
        outages: Table<SittingId, BTreeSet<CandidateId>> = Table::new(252_u8),
    }
}

impl Held {
    /// Returns everybody, for whichever reason they are held.
    pub fn all(&self) -> BTreeSet<CandidateId> {
        &self.undecided | &self.outdated
    }
}

impl HeldMarksCommand {
    /// Returns the test of a command that an examiner may give, for the wall around tests.
    pub(crate) fn examiners_test(&self) -> Option<ExamId> {
        match self {
            Self::KeepSheets(exam, _) | Self::Admit(exam, _) => Some(*exam),
            Self::Hold(..) | Self::NoteOutage(..) => None,
        }
    }
}

impl State {
    /// Returns `None` if the service has found that nobody's marks are held back in the test.
    pub fn held_marks(&self, exam: ExamId) -> Option<&Held> {
        self.subjects.held_marks.held.get(&exam)
    }

    pub fn tests_with_held_marks(&self) -> impl Iterator<Item = ExamId> {
        self.subjects.held_marks.held.iter().map(|(exam, _)| *exam)
    }

    /// Has the service look once at each test that was shown before marks were held back. `before` is the former level.
    pub(crate) fn doubt_shown_tests(&mut self, before: u16, changes: &mut Changes) {
        if before < HELD_MARKS_LEVEL && HELD_MARKS_LEVEL <= self.level() {
            for (_, exam) in self.tests_revised_after(Instant(0)).collect::<Vec<_>>() {
                self.subjects.held_marks.held.put(changes, exam, Held::default());
            }
        }
    }

    /// Returns the hash with which [`HeldMarksCommand::KeepSheets`] last named an attempt.
    pub fn kept_sheet(&self, sitting: SittingId, candidate: CandidateId) -> Option<Hash> {
        self.subjects
            .held_marks
            .kept_sheets
            .get(&(sitting, candidate))
            .copied()
    }

    /// Whether [`HeldMarksCommand::Admit`] has named this candidate.
    pub fn was_admitted(&self, exam: ExamId, candidate: CandidateId) -> bool {
        self.subjects.held_marks.admitted.contains(&(exam, candidate))
    }

    /// Returns the registration from which a candidate's answer sheet is made. Somebody who was admitted has one even
    /// if they could not be registered, because their number has gone to another person since.
    pub fn registration_for_sheet(&self, exam: ExamId, candidate: CandidateId) -> Option<Registration> {
        if let Some(row) = self.registered(exam, candidate) {
            return Some(row.registration.clone());
        }
        let (sitting, name) = self.subjects.held_marks.admitted.get(&(exam, candidate))?;
        Some(Registration {
            name: name.clone(),
            district: Some(self.test(exam)?.district),
            sitting: Some(*sitting),
            ..Registration::default()
        })
    }

    /// Returns the candidates whose time in a sitting ended while no exam server was running.
    pub fn cut_off_in(&self, sitting: SittingId) -> impl Iterator<Item = CandidateId> {
        self.subjects
            .held_marks
            .outages
            .get(&sitting)
            .into_iter()
            .flatten()
            .copied()
    }

    /// Whether an unlisted candidate's number is still theirs: it is free, or it is that of a person of the same name
    /// in the same owner's tests.
    fn is_own_number(&self, exam: ExamId, who: &Unlisted) -> bool {
        let id = who.candidate;
        if let Some(programme) = self.programme_of_number(id) {
            let member = self.member(programme, id);
            return self.programme_of(exam) == Some(programme)
                && member.is_some_and(|one| fold(&one.name) == fold(&who.name));
        }
        match (self.test_of_number(id), self.code_hash(id)) {
            (None, code) => code.is_none(),
            (Some(first), None) => first == exam,
            (Some(first), Some(_)) => {
                self.side_of_exam(first) == self.side_of_exam(exam)
                    && self.entrants(id).any(|one| fold(one.name) == fold(&who.name))
            }
        }
    }
}

fn known_test(state: &State, exam: ExamId) -> Result<&Test, Rejection> {
    let name = &state.known_exam(exam)?.name;
    let test = state.test(exam);
    test.ok_or_else(|| Rejection::NotPossible(format!("exam {name} is the board's, and not a test")))
}

fn check_sitting(state: &State, exam: ExamId, sitting: SittingId) -> Result<(), Rejection> {
    let own = state.sitting(sitting).filter(|one| one.exam() == Some(exam));
    own.map(drop)
        .ok_or_else(|| Rejection::NotFound(format!("the test has no sitting {sitting}")))
}

fn admit(
    state: &mut State,
    (exam, who): (ExamId, &Unlisted),
    (by, at): (&str, Instant),
    changes: &mut Changes,
) -> Result<(), Rejection> {
    let id = who.candidate;
    let entry = Entry {
        id,
        code_hash: state.code_hash(id).is_none().then_some(who.code_hash),
        patch: Patch {
            name: Some(who.name.clone()),
            preferences: Some(vec![known_test(state, exam)?.district]),
            sitting: Some(who.sitting),
            ..Patch::default()
        },
    };
    // A registration only opens the portal to them. If it is refused, their answers still count under the name.
    let register = ExamCommand::Register(exam, vec![entry]);
    if state.is_own_number(exam, who) && register.apply(state, by, at, changes).is_ok() {
        state.claim_number(exam, id, changes);
    }
    let admitted = &mut state.subjects.held_marks.admitted;
    admitted.put(changes, (exam, id), (who.sitting, who.name.clone()));
    Ok(())
}

impl Rules for HeldMarksCommand {
    fn spec(&self) -> CommandSpec {
        let (name, audit) = match self {
            Self::Hold(..) => ("hold marks back", Unaudited),
            Self::KeepSheets(..) => ("leave late answers out", Audited),
            Self::Admit(..) => ("admit unlisted candidate", Audited),
            Self::NoteOutage(..) => ("note outage", Unaudited),
        };
        CommandSpec::new(name, HELD_MARKS_LEVEL, Idempotent, audit)
    }

    fn needs_two_officers(&self, _: &State) -> bool {
        self.examiners_test().is_some()
    }

    fn check(&self, state: &State, _: Instant) -> Result<(), Rejection> {
        let few = |count| count_within("candidates at once", count, RESIT_CANDIDATES_MAX);
        match self {
            Self::Hold(exam, held) => known_test(state, *exam).and(few(held.all().len())),
            Self::KeepSheets(exam, all) => {
                known_test(state, *exam).and(few(all.len()))?;
                all.iter()
                    .try_for_each(|(sitting, ..)| check_sitting(state, *exam, *sitting))
            }
            Self::Admit(exam, who) => {
                known_test(state, *exam).and(check_sitting(state, *exam, who.sitting))?;
                text("the name", &who.name, NAME_BYTES_MAX)?;
                let is_unlisted = state.registered(*exam, who.candidate).is_none()
                    && state.has_begun(who.sitting, who.candidate);
                is_unlisted.then_some(()).ok_or_else(|| {
                    Rejection::NotPossible(format!(
                        "candidate {} is on the test's list, or has not begun it",
                        who.candidate
                    ))
                })
            }
            Self::NoteOutage(sitting, all) => state.original_of(*sitting).and(few(all.len())),
        }
    }

    fn apply(
        &self,
        state: &mut State,
        by: &str,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        let tables = &mut state.subjects.held_marks;
        match self {
            Self::Hold(exam, held) => {
                let before = tables.held.get(exam).map_or_default(Held::all);
                if *held == Held::default() {
                    tables.held.remove(changes, exam);
                } else {
                    tables.held.put(changes, *exam, held.clone());
                }
                if before != held.all() {
                    state.revise_shown_test(*exam, at, changes);
                }
            }
            Self::KeepSheets(_, all) => {
                for (sitting, candidate, hash) in all {
                    tables.kept_sheets.put(changes, (*sitting, *candidate), *hash);
                }
            }
            Self::Admit(exam, who) => admit(state, (*exam, who), (by, at), changes)?,
            Self::NoteOutage(sitting, new) => {
                let all = tables
                    .outages
                    .get(sitting)
                    .map_or_else(|| new.clone(), |old| old | new);
                tables.outages.put(changes, *sitting, all);
            }
        }
        Ok(Outcome::Done)
    }

    fn describe(&self, state: &State) -> String {
        match self {
            Self::Hold(exam, _) => format!("test {}", state.exam_name(*exam)),
            Self::KeepSheets(exam, all) => format!(
                "marks without the late or missing answers of {} in test {}",
                list(all.iter().map(|(_, id, _)| id).collect::<BTreeSet<_>>()),
                state.exam_name(*exam)
            ),
            Self::Admit(exam, who) => format!(
                "the admission of candidate {} to test {}",
                who.candidate,
                state.exam_name(*exam)
            ),
            Self::NoteOutage(sitting, _) => format!("sitting {sitting}"),
        }
    }
}

/// Lets candidate 900001, who is on no list, begin the golden sitting.
#[cfg(test)]
pub(crate) fn prepare_golden(state: &mut State) {
    state.note_golden_start(super::exam::GOLDEN_SITTING, CandidateId(900_001));
    super::final_hand_ins::prepare_golden(state);
}

#[cfg(test)]
pub(crate) fn golden() -> crate::tests::Golden {
    use crate::SubjectCommand::HeldMarks as Subject;
    let (exam, sitting, candidate) = (ExamId::of("g"), super::exam::GOLDEN_SITTING, CandidateId(900_001));
    let held = Held {
        undecided: [CandidateId(7)].into(),
        outdated: [CandidateId(8)].into(),
    };
    let who = Unlisted {
        candidate,
        sitting,
        name: "N".into(),
        code_hash: Hash([6; 32]),
    };
    let kept = vec![(sitting, CandidateId(7), Hash([5; 32]))];
    crate::tests::Golden {
        commands: vec![
            (
                "20 00 fdd3a0a2e1de315a80 01 07 01 08",
                Subject(HeldMarksCommand::Hold(exam, held)),
                "level 13",
            ),
            (
                "20 01 fdd3a0a2e1de315a80 01 fbe803 07 05x32",
                Subject(HeldMarksCommand::KeepSheets(exam, kept)),
                "level 13|leave late answers out|marks without the late or missing answers of 7 in test g||asked by  Asha",
            ),
            (
                "20 02 fdd3a0a2e1de315a80 fca1bb0d00 fbe803 014e 06x32",
                Subject(HeldMarksCommand::Admit(exam, who)),
                "level 13|admit unlisted candidate|the admission of candidate 900001 to test g||asked by  Asha",
            ),
            (
                "20 03 fbe803 01 07",
                Subject(HeldMarksCommand::NoteOutage(sitting, [CandidateId(7)].into())),
                "level 13",
            ),
        ],
        rows: &[
            "ff 805a31dee1a2a0d3, 01 01 07 01 08",
            "fe 000003e8 00000007, 01 05x32",
            "fd 805a31dee1a2a0d3 000dbba1, 01 fbe803 014e",
            "fc 000003e8, 01 01 07",
            "fb 805a31dee1a2a0d3 00000007, 01 fbe803 05x16 06x32 01",
        ],
    }
}
