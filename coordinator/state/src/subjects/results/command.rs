//! The commands that decide an exam's result, and their entries in the audit log.

use std::collections::BTreeSet;

use bytes::Bytes;
use exams::Stage;
use numbered::numbered;
use protocol::{exam::ExamId, ids::PaperRef, time::Instant};
use serde::{Deserialize, Serialize};

use super::{
    Adjustment, Approved, Draft, ORDER_CASES_MAX, Order, PART_BYTES_MAX, PARTS_MAX, Publication,
    VERSIONS_MAX,
    adjustment::{NAMED_MAX, candidates_in_words},
};
use crate::{
    model::{
        bounds::{REASON_BYTES_MAX, RESIT_CANDIDATES_MAX, count_within, room, size, text},
        command::{
            Audit::{Audited, Unaudited},
            CommandSpec,
            Retry::AtMostOnce,
        },
        effects::{Changes, Outcome},
        rejection::Rejection,
        wording::list,
    },
    rules::{Rules, Values},
    state::State,
    storage::row::Offset,
    subjects::case_id::CaseId,
};

const ORDERS_MAX: usize = 2000;
const JSON_BYTES_MAX: usize = 16 * 1024;

#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ResultCommand {
    /// Replaces the rules, with two officers' approval. The proposer has validated the JSON.
    SetRules(ExamId, String) = 0,
    /// Retired. Withholds results, disqualifies or reinstates candidates, with two officers' approval.
    /// [`Self::OrderWithCases`] is proposed instead.
    Order(ExamId, Order) = 1,
    /// Adds a part to the draft of a publication.
    Draft {
        exam: ExamId,
        /// The draft to which the part is appended. `Draft::default()` begins a new draft, which invalidates any
        /// request to publish the old one.
        after: Draft,
        /// The bytes to append, at most [`PART_BYTES_MAX`].
        part: Bytes,
    } = 2,
    /// Publishes the draft, with two officers' approval. The proposer has checked that the exam's current inputs still
    /// produce it.
    Publish(ExamId, Publication) = 3,
    /// Re-imports a publication that this centre lost when it was restored from a backup. Its files are in the draft,
    /// and the proposer has verified the board's signature.
    TakeBack(ExamId, Publication) = 4,
    /// Re-imports a wrapped answer key that a [`Self::TakeBack`] publication uses and the centre lacks.
    TakeBackKey(PaperRef, Vec<u8>) = 5,
    /// Like [`Self::Order`], but also decides exactly these cases (events in the halls that need a ruling).
    OrderWithCases(ExamId, Order, BTreeSet<CaseId>) = 6,
    /// Annuls attempts, awards marks or revokes such an order, with two officers' approval.
    Adjust(ExamId, Adjustment) = 7,
}

impl ResultCommand {
    /// The cases that an order names, or `None` for any command that cannot name cases.
    pub fn cases(&self) -> Option<&BTreeSet<CaseId>> {
        let Self::OrderWithCases(_, _, cases) = self else {
            return None;
        };
        Some(cases)
    }
}

impl Rules for ResultCommand {
    fn spec(&self) -> CommandSpec {
        let (name, audit) = match self {
            Self::SetRules(..) => ("set rules of result", Audited),
            Self::Order(..) | Self::OrderWithCases(..) | Self::Adjust(..) => {
                ("give order about results", Audited)
            }
            Self::Draft { .. } => ("write draft of publication", Unaudited),
            Self::Publish(..) => ("publish", Audited),
            Self::TakeBack(..) => ("take publication back", Audited),
            Self::TakeBackKey(..) => ("take published answer key back", Audited),
        };
        let level = if matches!(self, Self::OrderWithCases(..) | Self::Adjust(..)) {
            10
        } else {
            9
        };
        CommandSpec::new(name, level, AtMostOnce, audit)
    }

    fn needs_two_officers(&self, _: &State) -> bool {
        matches!(
            self,
            Self::SetRules(..)
                | Self::Order(..)
                | Self::OrderWithCases(..)
                | Self::Adjust(..)
                | Self::Publish(..)
        )
    }

    fn check(&self, state: &State, _: Instant) -> Result<(), Rejection> {
        match self {
            Self::SetRules(exam, rules) => {
                state.known_exam(*exam)?;
                size("the rules", rules.len(), JSON_BYTES_MAX)?;
                room(
                    "versions of an exam's rules",
                    state.rules_of(*exam).count(),
                    VERSIONS_MAX,
                )
            }
            Self::Order(exam, order) | Self::OrderWithCases(exam, order, _) => {
                state.known_exam(*exam)?;
                text("the reason", &order.reason, REASON_BYTES_MAX)?;
                count_within(
                    "candidates of one order",
                    order.candidates.len(),
                    RESIT_CANDIDATES_MAX,
                )?;
                count_within(
                    "cases of one order",
                    self.cases().map_or(0, BTreeSet::len),
                    ORDER_CASES_MAX,
                )?;
                room("orders in an exam", state.orders_of(*exam).count(), ORDERS_MAX)
            }
            Self::Draft { exam, after, part } => {
                state.known_exam(*exam)?;
                size("a part of a publication", part.len(), PART_BYTES_MAX)?;
                room("parts of a publication", after.parts as usize, PARTS_MAX as usize)?;
                if *after == Draft::default() {
                    Ok(())
                } else {
                    check_draft(state, *exam, *after)
                }
            }
            Self::Publish(exam, new) | Self::TakeBack(exam, new) => check_publication(state, *exam, new),
            Self::TakeBackKey(..) => Ok(()),
            Self::Adjust(exam, order) => {
                state.known_exam(*exam)?;
                order.check()?;
                room(
                    "annulments, awards and revocations in an exam",
                    state.adjustments_of(*exam).count(),
                    ORDERS_MAX,
                )
            }
        }
    }

    fn apply(
        &self,
        state: &mut State,
        by: &str,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        fn approved<T: Clone>(value: &T, by: &str, at: Instant) -> Approved<T> {
            let (value, by) = (value.clone(), by.into());
            Approved { value, by, at }
        }
        match self {
            Self::SetRules(exam, rules) => {
                let by = &state.signed_by(*exam, by);
                let key = (*exam, Offset(state.rules_of(*exam).count() as u32 + 1));
                state
                    .subjects
                    .publications
                    .rules
                    .put(changes, key, approved(rules, by, at));
            }
            Self::Order(exam, order) | Self::OrderWithCases(exam, order, _) => {
                let by = &state.signed_by(*exam, by);
                let key = (*exam, Offset(state.orders_of(*exam).count() as u32 + 1));
                state
                    .subjects
                    .publications
                    .orders
                    .put(changes, key, approved(order, by, at));
                if let Some(cases) = self.cases() {
                    state
                        .subjects
                        .publications
                        .order_cases
                        .put(changes, key, cases.clone());
                }
            }
            Self::Draft { exam, after, part } => {
                let key = (*exam, Offset(state.next_publication(*exam)));
                let tables = &mut state.subjects.publications;
                for index in after.parts..tables.drafts.get(exam).map_or(0, |old| old.parts) {
                    tables.parts.remove(changes, &(key, Offset(index)));
                }
                // Copy the bytes, so that a loaded page does not keep the whole command's buffer in memory.
                tables
                    .parts
                    .put(changes, (key, Offset(after.parts)), Bytes::copy_from_slice(part));
                tables.drafts.put(changes, *exam, after.with(part));
            }
            Self::Publish(exam, new) | Self::TakeBack(exam, new) => {
                let by = &state.signed_by(*exam, by);
                let tables = &mut state.subjects.publications;
                tables
                    .published
                    .put(changes, (*exam, Offset(new.number)), approved(new, by, at));
                tables.drafts.remove(changes, exam);
            }
            Self::Adjust(exam, order) => {
                let row = approved(order, &state.signed_by(*exam, by), at);
                let key = (*exam, Offset(state.adjustments_of(*exam).count() as u32 + 1));
                state.subjects.publications.adjustments.put(changes, key, row);
            }
            Self::TakeBackKey(paper, wrapped) => {
                state.registry.correct_key(*paper, wrapped, at, changes)?;
            }
        }
        Ok(Outcome::Done)
    }

    fn describe(&self, state: &State) -> String {
        match self {
            Self::SetRules(exam, _) => format!("the rules of exam {}", state.exam_name(*exam)),
            Self::Order(exam, Order { kind, candidates, .. })
            | Self::OrderWithCases(exam, Order { kind, candidates, .. }, _) => {
                let whom = candidates_in_words(candidates);
                let cases = match self.cases().map(|all| (all, all.len())) {
                    None | Some((_, 0)) => String::new(),
                    Some((all, 1)) => format!(", which decides case {}", list(all)),
                    Some((all, ..=NAMED_MAX)) => format!(", which decides cases {}", list(all)),
                    Some((_, count)) => format!(", which decides {count} cases"),
                };
                format!("the {kind} of {whom} in exam {}{cases}", state.exam_name(*exam))
            }
            Self::Draft { exam, .. } => format!("exam {}", state.exam_name(*exam)),
            Self::Publish(exam, new) | Self::TakeBack(exam, new) => format!(
                "the {} of exam {}, as publication {} with the root {}",
                audit_name(new.stage),
                state.exam_name(*exam),
                new.number,
                new.root
            ),
            Self::Adjust(exam, order) => order.describe(state, *exam),
            Self::TakeBackKey(paper, _) => format!("paper {paper}"),
        }
    }

    fn reason(&self) -> Option<&str> {
        match self {
            Self::Order(_, order) | Self::OrderWithCases(_, order, _) => Some(&order.reason),
            Self::Adjust(_, order) => Some(&order.reason),
            _ => None,
        }
    }

    fn values(&self, state: &State) -> Values {
        let Self::SetRules(exam, _) = self else {
            return Values::new();
        };
        let rules = state.rules_of(*exam).next_back().map(|one| one.value.clone());
        let fields = [("rules", rules.unwrap_or_default())].into();
        [(format!("exam {}", state.exam_name(*exam)).into(), fields)].into()
    }
}

fn check_draft(state: &State, exam: ExamId, draft: Draft) -> Result<(), Rejection> {
    if state.subjects.publications.drafts.get(&exam) == Some(&draft) {
        return Ok(());
    }
    Err(Rejection::NotPossible(
        "somebody has asked for another publication of this exam meanwhile; look at the requests, or ask again".into(),
    ))
}

fn check_publication(state: &State, exam: ExamId, new: &Publication) -> Result<(), Rejection> {
    let next = state.next_publication(exam);
    room("publications of an exam", next as usize - 1, VERSIONS_MAX)?;
    size("the summary of a publication", new.summary.len(), JSON_BYTES_MAX)?;
    if new.number != next {
        return Err(Rejection::NotPossible(format!(
            "exam {} takes publication {next} next, and this is publication {}",
            state.exam_name(exam),
            new.number
        )));
    }
    match new
        .stage
        .refusal(state.publications(exam).map(|one| one.value.stage))
    {
        Some(why) => Err(Rejection::NotPossible(why.into())),
        None => check_draft(state, exam, new.draft),
    }
}

/// Returns a stage's name for the audit log. Every coordinator must write the same words, so they must not change when
/// the screens' wording does.
fn audit_name(stage: Stage) -> &'static str {
    match stage {
        Stage::Provisional => "provisional key",
        Stage::Interim => "interim result",
        Stage::Final => "final result",
        Stage::Correction => "corrected result",
    }
}
