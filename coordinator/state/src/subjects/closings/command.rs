//! The commands that make an edition, and their entries in the audit log.

use std::collections::BTreeSet;

use exams::{
    Patch,
    edition::{Edition, Exception, Heads, Scope, SignedScale},
};
use numbered::numbered;
use protocol::{
    audit::AuditEntry,
    exam::ExamId,
    hash::Hash,
    ids::{CandidateId, SittingId},
    limits::ROSTER_PAGE_MAX,
    time::Instant,
};
use roaring::RoaringBitmap;
use serde::{Deserialize, Serialize};

use super::{EditionRow, SHEETS_BYTES_PER_COMMAND_MAX, SheetPart, Stage};
use crate::{
    model::{
        bounds::{count_within, size},
        command::{
            Audit::{Audited, Unaudited},
            CommandSpec,
            Retry::{AtMostOnce, Idempotent},
        },
        effects::{Changes, Outcome},
        rejection::Rejection,
        wording::list,
    },
    rules::{Rules, Values},
    state::State,
    storage::row::{Number, Offset},
};

/// The commands that close an exam and change its answer sheets.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ClosingCommand {
    /// Closes all of an exam's unclosed sittings, with two officers' approval. The proposer has checked that nobody can
    /// still answer.
    Close(ExamId, BTreeSet<SittingId>) = 0,
    /// Admits an exception, which amends the answer sheets of a closed exam in a new edition. It needs two officers'
    /// approval.
    Except(ExamId, NewException) = 1,
    /// Stores sheets of the unsigned edition with this number.
    Write(ExamId, u32, Vec<SheetPart>) = 2,
    /// Signs an edition, so that its sheets count.
    Sign {
        exam: ExamId,
        number: u32,
        /// The value of [`EditionRow::writes`] before the signer read the sheets. The command is rejected if it has
        /// changed.
        writes: u64,
        signature: Signature,
        /// The sittings in which the sheets have at least one attempt.
        sat: BTreeSet<SittingId>,
    } = 3,
    /// Begins or restarts the recovery of an edition that was lost in a restore. The string is the edition's signed
    /// file for observers, whose signature the proposer has verified.
    TakeBack(ExamId, Edition, String) = 4,
    /// Patches registrations to match the sheets of the edition that is being recovered.
    Reinstate(ExamId, u32, Vec<(CandidateId, Patch)>) = 5,
    /// Records a node's proof that the edition with this number was signed before a restore from backup.
    NoteLost(ExamId, u32) = 6,
    /// Begins moving finished sittings that belong to no exam into this exam. It needs two officers' approval.
    Adopt(ExamId, BTreeSet<SittingId>) = 7,
    /// Registers candidates of a sitting that is being adopted.
    Enlist(SittingId, Vec<CandidateId>) = 8,
    /// Makes the adopted sittings the exam's own, once all their candidates are registered.
    FinishAdoption(ExamId) = 9,
    /// Records that the centre was just restored or recovered.
    NoteRestored = 10,
    /// Truncates the unsigned edition's list of differences at this byte offset, and appends these bytes.
    WriteDifferences(ExamId, u32, u64, bytes::Bytes) = 11,
    /// Like [`Self::Close`], for a first closing that also signs the scale of the normalisation. The proposer has
    /// checked that this is the scale which the rules declare, or else the one which it proposes.
    CloseWithScale(ExamId, BTreeSet<SittingId>, SignedScale) = 12,
}

/// A request to amend the answer sheets of a closed exam, as the first officer makes it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewException {
    pub exception: Exception,
    /// The latest position of each log when the first officer made the request. The approval does not cover records
    /// that arrive later.
    pub heads: Heads,
    /// For [`Scope::Details`], one patch for each of its candidates. Otherwise empty.
    pub patches: Vec<(CandidateId, Patch)>,
}

/// The signature that completes an edition.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Signature {
    /// The signed file that observers get.
    pub proof: String,
    /// The root hash of the sheets, which `proof` signs.
    pub root: Hash,
    /// The MAC with which a node can prove to a restored centre that the edition exists.
    pub mac: Hash,
}

impl ClosingCommand {
    /// Returns the scale that the command signs, if it is a closing with one.
    pub fn scale(&self) -> Option<&SignedScale> {
        let Self::CloseWithScale(_, _, scale) = self else {
            return None;
        };
        Some(scale)
    }
}

impl Rules for ClosingCommand {
    fn spec(&self) -> CommandSpec {
        let (name, retry, audit) = match self {
            Self::Close(..) => ("close exam", AtMostOnce, Audited),
            Self::Except(..) => ("admit exception", AtMostOnce, Audited),
            Self::Write(..) => ("write answer sheets", Idempotent, Unaudited),
            Self::Sign { .. } => ("sign answer sheets", AtMostOnce, Audited),
            Self::TakeBack(..) => ("take closing back", AtMostOnce, Audited),
            Self::Reinstate(..) => ("reinstate registrations", Idempotent, Audited),
            Self::NoteLost(..) => ("note lost closing", Idempotent, Audited),
            Self::Adopt(..) => ("adopt sittings", AtMostOnce, Audited),
            Self::Enlist(..) => ("register candidates of adopted sitting", Idempotent, Unaudited),
            Self::FinishAdoption(_) => ("finish adoption", Idempotent, Unaudited),
            Self::NoteRestored => ("note restore", Idempotent, Unaudited),
            Self::CloseWithScale(..) => return CommandSpec::new("close exam", 12, AtMostOnce, Audited),
            Self::WriteDifferences(..) => {
                return CommandSpec::new("write differences", 10, Idempotent, Unaudited);
            }
        };
        CommandSpec::new(name, 9, retry, audit)
    }

    fn needs_two_officers(&self, _: &State) -> bool {
        matches!(
            self,
            Self::Close(..) | Self::CloseWithScale(..) | Self::Except(..) | Self::Adopt(..)
        )
    }

    fn check(&self, state: &State, at: Instant) -> Result<(), Rejection> {
        match self {
            Self::CloseWithScale(exam, ..) if state.editions(*exam).next().is_some() => Err(
                Rejection::NotPossible("only an exam's first closing signs its scale; ask again".into()),
            ),
            Self::Close(exam, sittings) | Self::CloseWithScale(exam, sittings, _) => {
                state.check_close(*exam, sittings, at)
            }
            Self::Except(exam, new) => state.check_exception(*exam, new),
            Self::Write(exam, number, parts) => {
                unsigned(state, *exam, *number)?;
                size(
                    "one command's sheets",
                    parts.iter().map(SheetPart::size).sum(),
                    SHEETS_BYTES_PER_COMMAND_MAX,
                )
            }
            Self::Sign {
                exam, number, writes, ..
            } if unsigned(state, *exam, *number)?.writes != *writes => Err(Rejection::NotPossible(
                "sheets were written while they were being checked; try again".into(),
            )),
            Self::WriteDifferences(exam, number, _, bytes) => {
                unsigned(state, *exam, *number)?;
                size("one command's differences", bytes.len(), super::PART_BYTES_MAX)
            }
            Self::TakeBack(exam, edition, _) => check_take_back(state, *exam, edition),
            Self::Reinstate(exam, number, patches) => match unsigned(state, *exam, *number)?.stage {
                Stage::TakingBack(_) => state.check_personal_patches(*exam, patches),
                Stage::Writing | Stage::Signed(..) => {
                    Err(Rejection::NotPossible("no closing is being taken back".into()))
                }
            },
            Self::Adopt(exam, sittings) => state.check_adoption(*exam, sittings, at),
            Self::Enlist(_, ids) => count_within("candidates at once", ids.len(), ROSTER_PAGE_MAX),
            Self::Sign { exam, number, .. }
                if unsigned(state, *exam, *number)?.stage == Stage::Writing
                    && state.edition_to_take_back(*exam).is_some() =>
            {
                Err(Rejection::NotPossible(format!(
                    "edition {number} was signed before this main server was restored; take it back"
                )))
            }
            Self::Sign { .. } | Self::NoteLost(..) | Self::FinishAdoption(_) | Self::NoteRestored => Ok(()),
        }
    }

    fn apply(
        &self,
        state: &mut State,
        by: &str,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        let next = |state: &State, exam, heads| next_edition(state, exam, (by, at), heads);
        match self {
            Self::Close(exam, sittings) | Self::CloseWithScale(exam, sittings, _) => {
                if let Some(scale) = self.scale() {
                    state.approve_scale(*exam, scale.clone(), changes);
                }
                let edition = Edition {
                    sittings: sittings.clone(),
                    ..next(state, *exam, state.heads_of(|one| sittings.contains(&one)))
                };
                begin(state, *exam, edition, Stage::Writing, changes);
            }
            Self::Except(exam, new) => {
                let edition = Edition {
                    exception: Some(new.exception.clone()),
                    ..next(state, *exam, new.heads.clone())
                };
                state.patch_persons(*exam, &new.patches, changes);
                begin(state, *exam, edition, Stage::Writing, changes);
            }
            Self::Write(exam, number, parts) => write(state, (*exam, *number), parts, changes)?,
            Self::Sign {
                exam,
                number,
                signature,
                sat,
                ..
            } => {
                let mut row = unsigned(state, *exam, *number)?.clone();
                row.stage = Stage::Signed(signature.clone(), state.registry.bump(changes));
                let since = row.edition.at;
                state
                    .subjects
                    .closings
                    .editions
                    .put(changes, (*exam, Offset(*number)), row);
                state.open_keys_of(*exam, sat, since, changes);
            }
            Self::TakeBack(exam, edition, proof) => {
                let stage = Stage::TakingBack(proof.clone());
                begin(state, *exam, edition.clone(), stage, changes);
            }
            Self::Reinstate(exam, number, patches) => {
                write(state, (*exam, *number), &[], changes)?;
                state.patch_persons(*exam, patches, changes);
            }
            Self::NoteLost(exam, number) => {
                let lost = &mut state.subjects.closings.lost;
                let highest = lost.get(exam).copied().unwrap_or_default().max(*number);
                lost.put(changes, *exam, highest);
            }
            Self::Adopt(exam, sittings) => {
                for sitting in sittings {
                    state.subjects.closings.adopting.put(changes, *sitting, *exam);
                }
            }
            Self::WriteDifferences(exam, number, offset, bytes) => {
                write(state, (*exam, *number), &[], changes)?;
                write_differences(state, (*exam, Offset(*number)), *offset, bytes, changes);
            }
            Self::NoteRestored => {
                state.subjects.closings.restored.put(changes, (), at);
                state.drop_announced_resets(changes);
            }
            Self::Enlist(sitting, ids) => state.enlist(*sitting, ids, changes),
            Self::FinishAdoption(exam) => state.finish_adoption(*exam, changes),
        }
        Ok(Outcome::Done)
    }

    fn describe(&self, state: &State) -> String {
        let (exam, what) = match self {
            Self::Close(exam, sittings) => {
                return format!(
                    "the closing of exam {}, with {}",
                    state.exam_name(*exam),
                    numbered_sittings(sittings)
                );
            }
            Self::CloseWithScale(exam, sittings, scale) => {
                let close = Self::Close(*exam, sittings.clone()).describe(state);
                return match scale.papers.len() {
                    0 => format!("{close}, and without a scale"),
                    _ => format!("{close}, and the scale of {}", list(&scale.papers)),
                };
            }
            Self::Adopt(exam, sittings) => {
                return format!(
                    "the adoption of {} by exam {}",
                    numbered_sittings(sittings),
                    state.exam_name(*exam)
                );
            }
            Self::Except(exam, new) => {
                let scope = state.describe_scope(&new.exception.scope);
                return format!("an exception in exam {} for {scope}", state.exam_name(*exam));
            }
            Self::Sign {
                exam,
                number,
                signature,
                ..
            } => (exam, format!("edition {number} has the root {}", signature.root)),
            Self::TakeBack(exam, Edition { number, .. }, _)
            | Self::Write(exam, number, _)
            | Self::WriteDifferences(exam, number, ..)
            | Self::Reinstate(exam, number, _)
            | Self::NoteLost(exam, number) => (exam, format!("edition {number}")),
            Self::FinishAdoption(exam) => (exam, "adopted sittings".into()),
            Self::NoteRestored => return String::new(),
            Self::Enlist(sitting, _) => return format!("sitting {sitting}"),
        };
        format!("exam {}: {what}", state.exam_name(*exam))
    }

    fn reason(&self) -> Option<&str> {
        let Self::Except(_, new) = self else { return None };
        Some(&new.exception.reason)
    }

    fn values(&self, state: &State) -> Values {
        let (Self::Except(exam, NewException { patches, .. }) | Self::Reinstate(exam, _, patches)) = self
        else {
            return Values::new();
        };
        patches
            .iter()
            .filter_map(|(id, _)| state.registration_values(*exam, *id))
            .collect()
    }
}

impl State {
    /// Describes what an exception admits, for people to read.
    pub fn describe_scope(&self, scope: &Scope) -> String {
        match scope {
            Scope::Logs(district) => format!("the logs of {}", self.registry.district_names([district])),
            Scope::Attempts(all) => format!("the attempts of {}", list(all)),
            Scope::LateAnswers(all) => format!("the late answers of {}", list(all)),
            Scope::Details(all) => format!("other personal details of {}", list(all)),
        }
    }
}

fn numbered_sittings(all: &BTreeSet<SittingId>) -> String {
    format!("sitting{} {}", if all.len() == 1 { "" } else { "s" }, list(all))
}

fn unsigned(state: &State, exam: ExamId, number: u32) -> Result<&EditionRow, Rejection> {
    let row = state
        .edition(exam, number)
        .filter(|row| row.signature().is_none());
    row.ok_or_else(|| Rejection::NotPossible(format!("edition {number} is signed, or was never begun")))
}

fn check_take_back(state: &State, exam: ExamId, edition: &Edition) -> Result<(), Rejection> {
    let name = &state.known_exam(exam)?.name;
    let next = state
        .editions(exam)
        .filter(|row| row.signature().is_some())
        .count()
        + 1;
    if edition.number as usize != next {
        return Err(Rejection::NotPossible(format!(
            "exam {name} takes edition {next} next, and this is edition {}",
            edition.number
        )));
    }
    let is_missing = |id: &&SittingId| state.sitting(**id).is_none_or(|one| one.exam() != Some(exam));
    edition.sittings.iter().find(is_missing).map_or(Ok(()), |id| {
        Err(Rejection::NotPossible(format!(
            "exam {name} lacks sitting {id}; take that sitting back first"
        )))
    })
}

/// Builds the exam's next edition. The caller fills in its sittings or its exception.
fn next_edition(state: &State, exam: ExamId, (by, at): (&str, Instant), heads: Heads) -> Edition {
    let audit = state.audit_from(1).next_back().map_or_default(AuditEntry::head);
    Edition {
        number: state.editions(exam).count() as u32 + 1,
        at,
        by: state.signed_by(exam, by),
        sittings: BTreeSet::new(),
        exception: None,
        heads,
        audit_entries: audit.entries,
        audit_hash: audit.hash,
    }
}

/// Stores a new edition, replacing any unsigned edition with the same number. The replaced edition's sheet rows remain
/// stored, but the new edition does not list them.
fn begin(state: &mut State, exam: ExamId, edition: Edition, stage: Stage, changes: &mut Changes) {
    write_differences(state, (exam, Offset(edition.number)), 0, &[], changes);
    if edition.exception.is_none() {
        state.close_differences(exam, edition.number, changes);
    }
    let is_format_2 = stage == Stage::Writing && state.current_format() == 2;
    let (closings, key) = (&mut state.subjects.closings, (exam, Offset(edition.number)));
    for sitting in closings
        .editions
        .get(&key)
        .into_iter()
        .flat_map(|held| &held.edition.sittings)
    {
        closings.sittings.remove(changes, sitting);
    }
    for sitting in &edition.sittings {
        closings.sittings.put(changes, *sitting, (exam, edition.number));
    }
    let row = EditionRow {
        edition,
        stage,
        writes: closings.editions.get(&key).map_or(0, |held| held.writes + 1),
        candidates: RoaringBitmap::new(),
    };
    closings.editions.put(changes, key, row);
    if is_format_2 {
        let undelivered = state.undelivered_in_closed(exam);
        state.subjects.closings.undelivered.put(changes, key, undelivered);
        if let Some(labels) = state.edition_labels(exam, key.1.0) {
            state.subjects.closings.labels.put(changes, key, labels);
        }
    }
    // Advance the revision, because cached views are invalidated by it.
    state.registry.bump(changes);
}

fn write(
    state: &mut State,
    (exam, number): (ExamId, u32),
    parts: &[SheetPart],
    changes: &mut Changes,
) -> Result<(), Rejection> {
    let mut row = unsigned(state, exam, number)?.clone();
    let (closings, key) = (&mut state.subjects.closings, (exam, Offset(number)));
    for part in parts {
        // Copy the bytes, so that a loaded page does not keep the whole command's buffer in memory.
        let value = (part.bytes.to_vec().into(), part.is_last);
        closings
            .parts
            .put(changes, (key, (part.candidate, Offset(part.index))), value);
        row.candidates.insert(part.candidate.0);
    }
    row.writes += 1;
    closings.editions.put(changes, key, row);
    Ok(())
}

fn write_differences(
    state: &mut State,
    edition: (ExamId, Offset),
    offset: u64,
    bytes: &[u8],
    changes: &mut Changes,
) {
    let (parts, key) = (
        &mut state.subjects.closings.differences,
        (edition, Number(offset)),
    );
    let later = parts.range(key..=(edition, Number(u64::MAX)));
    for later in later.map(|(key, _)| *key).collect::<Vec<_>>() {
        parts.remove(changes, &later);
    }
    if !bytes.is_empty() {
        parts.put(changes, key, bytes.to_vec().into());
    }
}
