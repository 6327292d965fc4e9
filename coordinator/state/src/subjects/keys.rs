//! Decides when an answer key is open (readable by staff). In an exam, the closing opens it. Outside an exam, it opens
//! when somebody first uses it after its sittings. That moment is recorded, and anything that changes a result
//! afterwards is an irregularity.
//!
//! Candidates' answers are sealed like the key, because the most frequent answers would reveal it.

use std::collections::BTreeSet;

use numbered::numbered;
use protocol::{
    exam::ExamId,
    ids::{AttemptKey, CandidateId, LogId, PaperRef, SittingId},
    sitting::Sitting,
    time::Instant,
};
use serde::{Deserialize, Serialize};

use crate::{
    model::{
        command::{
            Audit::Audited,
            CommandSpec,
            Retry::{AtMostOnce, Idempotent},
        },
        effects::{Changes, Outcome},
        rejection::Rejection,
        wording::time,
    },
    rules::Rules,
    state::State,
    storage::{any_table::tables, table::Table},
    tables::ledger::Folded,
};

/// The maximum number of comparisons with a sealed key in 24 hours, because each reveals whether one guess at the whole
/// key is right.
const COMPARISONS_PER_DAY_MAX: usize = 10;
const DAY_MS: i64 = 24 * 3_600_000;
/// The feature level from which a closed exam's key stays open. Below it, planning another version of the paper seals
/// the key again.
const KEYS_STAY_OPEN_LEVEL: u16 = 10;

/// The commands that record a use of an answer key.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum KeyCommand {
    /// Opens the key of a paper outside any exam, on its first use after the paper's sittings.
    Open(PaperRef) = 0,
    /// Records that a file is compared with a paper and its key. Comparisons with a sealed key are rate-limited.
    Compare(PaperRef) = 1,
}

tables! {
    pub(crate) struct Keys {
        opened: Table<PaperRef, Instant> = Table::new(87_u8),
        /// For each key that is not open, the times of its comparisons in the last 24 hours.
        comparisons: Table<PaperRef, Vec<Instant>> = Table::new(88_u8),
        /// For each sitting that belongs to no exam, the candidates who were removed from it before it closed. They are
        /// recorded only while the two-officer rule is in force.
        pub(crate) taken_out: Table<SittingId, roaring::RoaringBitmap> = Table::new(89_u8),
    }
}

impl State {
    /// Whether there are officers and the two-officer rule is in force. Otherwise the operators' token can do
    /// everything alone.
    pub fn has_officers(&self) -> bool {
        !self.approves_alone() && self.registry.consent.active().next().is_some()
    }

    /// Returns when a paper's answer key was opened, or `None` if it has not been.
    pub fn key_opened(&self, paper: PaperRef) -> Option<Instant> {
        self.subjects.keys.opened.get(&paper).copied()
    }

    /// Whether a sitting's answers and their digests must be hidden from staff, because it belongs to an exam and its
    /// closing is not signed yet. This also covers a sitting that a restored centre knows only from its nodes.
    pub fn are_answers_sealed(&self, sitting: SittingId) -> bool {
        let lost = || self.lost_sittings().find(|one| one.id == sitting);
        let exam = self.sitting(sitting).or_else(lost).and_then(Sitting::exam_name);
        exam.is_some() && !self.is_closed(sitting)
    }

    /// Returns the sittings in `log` whose answers are sealed. Any record counts, even just a sign-in.
    pub fn sealed_sittings_in(&self, log: &LogId) -> BTreeSet<SittingId> {
        let held = self.ledger.folded.get(log);
        let sittings = held.into_iter().flat_map(Folded::sittings);
        sittings.filter(|id| self.are_answers_sealed(*id)).collect()
    }

    /// Whether any answer of this sitting has arrived.
    pub fn has_answers(&self, sitting: SittingId) -> bool {
        self.ledger.folded.values().any(|log| log.answers_of(sitting) > 0)
    }

    /// Whether a paper was really sat: answers have arrived, or it was released and one of its sittings has opened. A
    /// past sitting alone must not open the key, because a single officer can plan one.
    pub fn was_sat(&self, paper: PaperRef, now: Instant) -> bool {
        let took_place = |one: &Sitting| {
            self.all_terms(one)
                .any(|terms| terms.is_selected() && !terms.is_cancelled() && terms.opens() <= now)
        };
        let mut sittings = self.sittings_on(paper);
        sittings.any(|one| self.has_answers(one.id) || (self.is_released(paper) && took_place(one)))
    }

    /// Whether a candidate who was removed from this sitting has not yet handed in its paper anywhere. A single officer
    /// could put them back, to sit the paper later.
    pub fn may_be_refilled(&self, sitting: &Sitting) -> bool {
        let same_paper: Vec<_> = self.sittings_on(sitting.paper).map(|one| one.id).collect();
        let has_handed_in = |candidate| {
            let attempts = same_paper.iter().map(|sitting| AttemptKey {
                sitting: *sitting,
                candidate,
            });
            attempts
                .map(|key| self.milestones(key))
                .any(|one| one.handed_in.is_some())
        };
        let taken_out = self
            .subjects
            .keys
            .taken_out
            .get(&sitting.id)
            .into_iter()
            .flatten();
        !taken_out.map(CandidateId).all(has_handed_in)
    }

    /// Returns the name of the open exam that keeps a paper's key sealed, or else of the last exam that planned this
    /// version of the paper. Any earlier exam had it only as an unused reserve.
    pub fn exam_of_paper(&self, paper: PaperRef) -> Option<&str> {
        let own = || self.sittings_on(paper).filter_map(Sitting::exam_name).last();
        self.sittings_sealing(paper)
            .find_map(Sitting::exam_name)
            .or_else(own)
    }

    /// Returns a message that explains why an exam keeps a paper's key sealed, or `None` if no exam does.
    pub fn sealed_by_exam(&self, paper: PaperRef) -> Option<String> {
        let exam = self.exam_of_paper(paper)?;
        if self.sittings_sealing(paper).next().is_some() {
            return Some(format!(
                "the answer key of paper {paper} stays sealed until {} have closed exam {exam}; scoring, marking and key corrections begin then",
                self.approvers_in(Some(ExamId::of(exam)))
            ));
        }
        let unused = || format!("nobody sat paper {paper} in exam {exam}, so its answer key stays sealed");
        self.key_opened(paper).is_none().then(unused)
    }

    /// Returns the sittings that must be closed before a paper's key opens. Sittings of any version of the paper count,
    /// because versions share most of their key. The exception is a key that a closing has already opened: it is
    /// public, and resealing it for a later version would only block work on the closed exam.
    fn sittings_sealing(&self, paper: PaperRef) -> impl Iterator<Item = &Sitting> {
        let is_public = self.level() >= KEYS_STAY_OPEN_LEVEL
            && self.key_opened(paper).is_some()
            && self.sittings_on(paper).any(|one| self.is_closed(one.id));
        self.open_sittings_of(paper)
            .filter(move |one| !is_public || one.paper == paper)
    }

    /// Returns the unclosed exam sittings that use any version of a paper.
    fn open_sittings_of(&self, paper: PaperRef) -> impl Iterator<Item = &Sitting> {
        self.sittings_on_any_version(paper.paper)
            .filter(move |one| one.exam_name().is_some() && !self.is_closed(one.id))
    }

    /// Checks that a paper may be sat in `exam`, or outside any exam if `exam` is `None`.
    pub fn check_paper_for(&self, exam: Option<ExamId>, paper: PaperRef) -> Result<(), Rejection> {
        let refused = |why: String| Err(Rejection::NotPossible(format!("paper {paper} {why}")));
        if let Some(other) = self.open_sittings_of(paper).find(|one| one.exam() != exam) {
            let name = other.exam_name().unwrap_or_default();
            return refused(format!(
                "belongs to exam {name}, which is not closed; take another paper"
            ));
        }
        if exam.is_none() {
            return match self.sealed_by_exam(paper) {
                Some(_) => refused("is an exam's unused reserve, and can be sat only in an exam".into()),
                None => Ok(()),
            };
        }
        if let Some(since) = self.key_opened(paper) {
            return refused(format!(
                "has had an open answer key since {}; take another paper",
                time(since)
            ));
        }
        let counts = |one: &Sitting| {
            self.retired.scores.has_any(one.id) || self.all_terms(one).any(|terms| !terms.is_cancelled())
        };
        match self
            .sittings_on(paper)
            .find(|one| one.exam_name().is_none() && counts(one))
        {
            Some(other) => refused(format!(
                "is planned outside any exam, in sitting {}; take another paper, or cancel or adopt that sitting",
                other.id
            )),
            None => Ok(()),
        }
    }

    /// Opens the keys of an exam's closed sittings that took place. Unused reserves stay sealed.
    pub(crate) fn open_keys_of(
        &mut self,
        exam: ExamId,
        sat: &BTreeSet<SittingId>,
        at: Instant,
        changes: &mut Changes,
    ) {
        let took_place = |one: &Sitting| {
            sat.contains(&one.id)
                || (self.is_released(one.paper) && self.all_terms(one).any(|terms| terms.takes_place()))
        };
        let closed = self
            .sittings_in(Some(exam))
            .filter(|one| self.is_closed(one.id) && took_place(one));
        for paper in closed.map(|one| one.paper).collect::<Vec<_>>() {
            self.open_key(paper, at, changes);
        }
        self.queue_for_rulings(exam, at, changes);
    }

    fn open_key(&mut self, paper: PaperRef, at: Instant, changes: &mut Changes) {
        if self.key_opened(paper).is_none() {
            self.subjects.keys.opened.put(changes, paper, at);
        }
    }

    fn recent_comparisons(&self, paper: PaperRef, at: Instant) -> Vec<Instant> {
        let all = self.subjects.keys.comparisons.get(&paper).into_iter().flatten();
        all.copied().filter(|then| at.since_ms(*then) < DAY_MS).collect()
    }
}

impl Rules for KeyCommand {
    fn spec(&self) -> CommandSpec {
        match self {
            Self::Open(_) => CommandSpec::new("open answer key", 9, Idempotent, Audited),
            Self::Compare(_) => CommandSpec::new("compare paper", 9, AtMostOnce, Audited),
        }
    }

    fn needs_two_officers(&self, _: &State) -> bool {
        false
    }

    fn check(&self, state: &State, at: Instant) -> Result<(), Rejection> {
        match *self {
            Self::Open(paper) => state
                .sealed_by_exam(paper)
                .map_or(Ok(()), |why| Err(Rejection::NotPossible(why))),
            Self::Compare(paper) => {
                state.registry.known_paper(paper)?;
                let recent = state.recent_comparisons(paper, at);
                if recent.len() < COMPARISONS_PER_DAY_MAX || state.key_opened(paper).is_some() {
                    return Ok(());
                }
                Err(Rejection::NotPossible(format!(
                    "paper {paper} was compared {COMPARISONS_PER_DAY_MAX} times within a day, and more tries could guess its key; compare it again from {}",
                    time(recent[0].plus_ms(DAY_MS))
                )))
            }
        }
    }

    fn apply(
        &self,
        state: &mut State,
        _: &str,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        match *self {
            Self::Open(paper) => state.open_key(paper, at, changes),
            Self::Compare(paper) if state.key_opened(paper).is_none() => {
                let recent = [state.recent_comparisons(paper, at), vec![at]].concat();
                state.subjects.keys.comparisons.put(changes, paper, recent);
            }
            Self::Compare(_) => {}
        }
        Ok(Outcome::Done)
    }

    fn describe(&self, _: &State) -> String {
        let (Self::Open(paper) | Self::Compare(paper)) = self;
        format!("paper {paper}")
    }
}

#[cfg(test)]
pub(crate) fn golden() -> crate::tests::Golden {
    let paper = crate::tests::PAPER;
    crate::tests::Golden {
        commands: vec![
            (
                "05 01 0101",
                crate::SubjectCommand::Keys(KeyCommand::Compare(paper)),
                "level 9|compare paper|paper 1v1||",
            ),
            (
                "05 00 0101",
                crate::SubjectCommand::Keys(KeyCommand::Open(paper)),
                "level 9|open answer key|paper 1v1||",
            ),
        ],
        rows: &["57 00000001 0001, 01 c8", "58 00000001 0001, 01 01 c8"],
    }
}
