//! The stricter rules that apply to commands within an exam, in one place. Each command is allowed, refused, or needs
//! two officers. A command that needs two officers is proposed wrapped in [`Countersigned`].

use protocol::{
    exam::{self, ExamId},
    ids::{PaperRef, SittingId},
    merge::LatePolicy,
    sitting::Sitting,
    time::Instant,
};
use serde::{Deserialize, Serialize};

use crate::{
    SubjectCommand,
    model::{
        act::{Act, Change, Profile},
        actor::Actor,
        command::{Audit::Audited, Command, CommandSpec, NewSitting, Retry::AtMostOnce, Stamped},
        effects::{Changes, Outcome},
        rejection::Rejection,
        wording::{length, time},
    },
    rules::{Rules, Values},
    state::State,
    subjects::{locks::LockCommand, shifts::LEAD_USUAL_MS},
};

/// A command that one person may normally issue, wrapped so that two officers approve it.
#[numbered::numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Countersigned {
    /// A command for which [`State::approval_needed`] requires a second officer.
    Command(Box<Command>) = 0,
}

impl Countersigned {
    pub fn command(&self) -> &Command {
        let Self::Command(command) = self;
        command
    }
}

impl Command {
    /// Returns the sitting that this command plans and its reserve paper, or `None` for any other command.
    pub(crate) fn plan(&self) -> Option<(&NewSitting, Option<PaperRef>)> {
        match self {
            Self::CreateSitting(sitting)
            | Self::PlanSitting { sitting, .. }
            | Self::PlanPastWithdrawn { sitting, .. } => Some((sitting, None)),
            Self::PlanWithReserve { sitting, reserve, .. } => Some((sitting, Some(*reserve))),
            _ => None,
        }
    }
}

/// Whether `by`, a command's author in its stored form, is the account or token called `name`.
pub(crate) fn is_own_name(by: &str, name: &str) -> bool {
    Actor::parse(by).is_some_and(|own| {
        let profile = Profile {
            name: own.name().into(),
            ..Profile::default()
        };
        profile.is_named(name)
    })
}

impl State {
    /// Applies an exam's stricter rules to `command`. Returns `None` if `by` may issue it alone, the explanation if it
    /// needs two officers, and an error if nobody may issue it.
    pub(crate) fn exam_rule(&self, command: &Command, by: &str) -> Result<Option<String>, Rejection> {
        let refused = |why: String| Err(Rejection::NotPossible(why));
        let exam_of = |id: &SittingId| self.sitting(*id).and_then(Sitting::exam_name);
        let two = |sitting: &SittingId, what: &str| {
            self.check_key_is_open(*sitting)?;
            Ok(exam_of(sitting).map(|_| format!("in an exam, {what} takes two officers")))
        };
        match command {
            Command::AssignMarks { sitting, marker, .. } if is_own_name(by, marker) => self.check_key_is_open(*sitting).map(|()| None),
            Command::AssignMarks { sitting, .. } => two(sitting, "entering another person's marks"),
            Command::WithdrawMarks { sitting, .. } => two(sitting, "withdrawing marks"),
            Command::SetTolerance { sitting, .. } => two(sitting, "changing a tolerance"),
            Command::DecideReview { attempt, .. } => two(&attempt.sitting, "deciding an answer"),
            Command::RecordScores { sitting, policy, .. } => self.check_scoring(*sitting, *policy).map(|()| None),
            Command::CorrectNames { sitting, .. } => exam_of(sitting).map_or(Ok(None), |exam| {
                refused(format!(
                    "sitting {sitting} is in exam {exam}: correct the registration while the exam is open, and afterwards ask for an exception"
                ))
            }),
            Command::CorrectKey { paper, .. } => self.exam_of_paper(*paper).map_or(Ok(None), |exam| {
                refused(format!("paper {paper} belongs to exam {exam}, so {} correct its key", self.approvers()))
            }),
            Command::Reopen { order, .. } if self.closing_of(order.attempt.sitting).is_some() => refused(format!(
                "sitting {} is closed, and its answer key is open; plan a resit on another paper",
                order.attempt.sitting
            )),
            Command::Subject(SubjectCommand::Exam(command)) => self.check_not_frozen(command).map(|()| None),
            Command::Subject(SubjectCommand::Locks(LockCommand::Require(exam, false))) => {
                Ok(self.needs_lock(*exam).then(|| "taking an exam's lock off takes two officers".into()))
            }
            other => other.plan().map_or(Ok(None), |(new, reserve)| self.plan_rule(new, reserve)),
        }
    }

    /// Checks that a sitting may be scored under `policy`.
    pub fn check_scoring(&self, sitting: SittingId, policy: LatePolicy) -> Result<(), Rejection> {
        self.check_key_is_open(sitting)?;
        if policy == LatePolicy::CountLate && self.closing_of(sitting).is_some() {
            return Err(Rejection::NotPossible(
                "in an exam, late answers count only for named candidates, by an exception".into(),
            ));
        }
        Ok(())
    }

    fn check_key_is_open(&self, sitting: SittingId) -> Result<(), Rejection> {
        let sealed = self
            .sitting(sitting)
            .and_then(|one| self.sealed_by_exam(one.paper));
        sealed.map_or(Ok(()), |why| Err(Rejection::NotPossible(why)))
    }

    fn plan_rule(&self, new: &NewSitting, reserve: Option<PaperRef>) -> Result<Option<String>, Rejection> {
        let name = exam::name_in(&new.batch).filter(|_| self.has_exams());
        let exam = name.map(ExamId::of);
        if let Some(name) = name.filter(|name| self.editions(ExamId::of(name)).next().is_some()) {
            return Err(Rejection::NotPossible(format!(
                "exam {name} is closed; {} can plan a resit in it",
                self.approvers_in(exam)
            )));
        }
        let mut why = None;
        for paper in reserve.into_iter().chain([new.paper]) {
            self.check_paper_for(exam, paper)?;
            let is_planned = self.sittings_on(paper).any(|one| one.exam() == exam);
            let has_left =
                self.is_released(paper) || self.authorised(paper).is_some() || self.schedule(paper).is_some();
            if self.was_dealt_openly(paper) {
                why = Some(format!(
                    "one officer got all shares of paper {paper}, so planning it takes two officers"
                ));
            } else if self.is_fixed_by_dealing(paper) {
                why = Some(format!(
                    "the key of paper {paper} was dealt in shares, so planning it takes two officers"
                ));
            } else if is_planned && has_left {
                why = Some(format!(
                    "the release of paper {paper} is approved, so a further sitting takes two officers"
                ));
            } else if self.guards_early_releases()
                && !self.approves_alone()
                && self
                    .approved_release(paper)
                    .is_some_and(|at| new.opens.since_ms(at) > LEAD_USUAL_MS)
            {
                why = Some(format!(
                    "paper {paper} is released long before this sitting, so planning it takes two officers"
                ));
            }
        }
        Ok(why.filter(|_| exam.is_some()))
    }

    /// Applies an exam's stricter rules to an [`Act`]. They can only refuse it, because an act already comes under the
    /// rule of two.
    pub(crate) fn check_exam_act(&self, act: &Act) -> Result<(), Rejection> {
        let exam_of = |id: SittingId| self.sitting(id).and_then(Sitting::exam);
        if let Act::ChangeVenues(asked, venues) = act {
            self.check_changed_venues(asked, venues)?;
        }
        match act {
            Act::CorrectKey(correction) => self
                .sealed_by_exam(correction.paper)
                .map_or(Ok(()), |why| Err(Rejection::NotPossible(why))),
            Act::Resit(resit) => self.check_paper_for(exam_of(resit.original), resit.paper),
            Act::ChangeSitting(asked) | Act::ChangeVenues(asked, _) => match asked.change {
                Change::Cancel => Ok(()),
                _ if self.closing_of(asked.sitting).is_some() => Err(Rejection::NotPossible(format!(
                    "sitting {} is closed; it can only be cancelled, or get a resit",
                    asked.sitting
                ))),
                Change::Paper(paper) => self.check_paper_for(exam_of(asked.sitting), paper),
                Change::Move(_) | Change::StartLate(_) | Change::MoreTime(_) | Change::Notice(_) => Ok(()),
            },
            _ => Ok(()),
        }
    }
}

impl Rules for Countersigned {
    fn spec(&self) -> CommandSpec {
        CommandSpec::new(self.command().spec().name, 9, AtMostOnce, Audited)
    }

    fn needs_two_officers(&self, _: &State) -> bool {
        true
    }

    fn check(&self, state: &State, _: Instant) -> Result<(), Rejection> {
        state
            .exam_rule(self.command(), "")?
            .map(drop)
            .ok_or(Rejection::Misrouted)
    }

    fn apply(
        &self,
        state: &mut State,
        by: &str,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        let stamped = Stamped {
            at,
            by: by.into(),
            command: self.command().clone(),
        };
        state.decide(&stamped, changes)
    }

    fn describe(&self, state: &State) -> String {
        match (self.command(), self.command().plan()) {
            (_, Some((new, _))) => format!(
                "{} in exam {}: paper {}, {} between {} and {}, in {}",
                new.title,
                exam::name_in(&new.batch).unwrap_or_default(),
                new.paper,
                length(new.duration_ms / 1000),
                time(new.opens),
                time(new.closes),
                state.registry.district_names(&new.districts)
            ),
            (
                Command::AssignMarks {
                    sitting,
                    item,
                    marker,
                    marks,
                    ..
                },
                _,
            ) => {
                format!(
                    "sitting {sitting}, question {item}: {} marks under the name {marker}",
                    marks.len()
                )
            }
            (
                Command::WithdrawMarks {
                    sitting,
                    item,
                    marker,
                    marks,
                    ..
                },
                _,
            ) => {
                format!(
                    "sitting {sitting}, question {item}: {} marks of {marker}",
                    marks.len()
                )
            }
            (other, None) => state.audit_subject(other),
        }
    }

    fn reason(&self) -> Option<&str> {
        self.command().reason()
    }

    fn values(&self, state: &State) -> Values {
        state.audit_values(self.command())
    }
}

#[cfg(test)]
pub(crate) fn golden() -> crate::tests::Golden {
    let command = Command::SetTolerance {
        sitting: crate::subjects::closings::PAST_SITTING,
        item: protocol::ids::ItemNo(1),
        tolerance: "2".into(),
    };
    crate::tests::Golden {
        commands: vec![(
            "06 00 11 fbe903 01 0132",
            SubjectCommand::Countersigned(Countersigned::Command(Box::new(command))),
            "level 9|set tolerance|sitting 1001, question 1: 2||asked by  Asha",
        )],
        rows: &[],
    }
}
