//! What programmes add to the wall around tests. That wall treats a manager or a trainer as the programme itself, and
//! this module then narrows what a trainer may do, and keeps a programme's account and tests in their place.

use protocol::{exam::ExamId, sitting::Sitting};

use super::{Duty, ExaminerId};
use crate::{
    SubjectCommand,
    model::{
        act::{AccessChange, Act, Change, Profile},
        actor::Actor,
        command::Command,
        rejection::Rejection,
    },
    state::State,
    subjects::{
        exam::ExamCommand,
        examiners::ExaminerCommand,
        programme_lists::{ListCommand, Member},
        shown_marks::ShownMarksCommand,
    },
};

/// An examiner who issues a command, herself or through a token that she made.
#[derive(Clone, Copy)]
pub(crate) struct Author {
    /// Whose tests, papers and people the command may name: the person's own, or a programme's.
    pub(crate) owner: ExaminerId,
    pub(crate) person: ExaminerId,
    is_trainer: bool,
}

impl State {
    /// Returns `None` unless an examiner is a command's author. Fails if her account was removed, or her duty has ended.
    pub(crate) fn author_of(&self, by: &str) -> Result<Option<Author>, Rejection> {
        let is_named = |id: &ExaminerId, name| self.examiner(*id).is_some_and(|one| one.profile.name == name);
        let (name, author) = match Actor::parse(by) {
            Some(Actor::Examiner(name)) => {
                let mut all = self.accounts().filter(|one| one.profile.name == name);
                let found = all.find_map(|one| Some(ExaminerId(one.number)).filter(|id| is_named(id, name)));
                let author = found.map(|id| (id, id, self.is_only_trainer(id)));
                (name, author)
            }
            Some(Actor::Acting(duty, name, programme)) => {
                let owner = self.programme_named(programme)?;
                let found = match duty {
                    Duty::Manager => self.managers(owner).find(|id| is_named(id, name)),
                    Duty::Trainer => self.trainers(owner).find(|id| is_named(id, name)),
                };
                (name, found.map(|person| (owner, person, duty == Duty::Trainer)))
            }
            Some(Actor::Program(label, _)) => {
                let token = self.token_labelled(label);
                let token = token.ok_or_else(|| Rejection::UnknownToken(label.into()))?;
                (label, Some((token.owner, token.maker, false)))
            }
            Some(Actor::Officer(_) | Actor::User(_) | Actor::Token(_)) | None => return Ok(None),
        };
        let (owner, person, is_trainer) = author.ok_or_else(|| Rejection::UnknownAccount(name.into()))?;
        Ok(Some(Author {
            owner,
            person,
            is_trainer,
        }))
    }

    /// Refuses a command that a programme's rules forbid. The rest of the wall has accepted it.
    pub(crate) fn check_programme_wall(
        &self,
        author: Option<Author>,
        command: &Command,
    ) -> Result<(), Rejection> {
        if let Some(trainer) = author.filter(|one| one.is_trainer)
            && !self.is_trainers(trainer.person, command)
        {
            return Err(Rejection::NotPossible(
                "a trainer cannot do this; ask a manager of the programme".into(),
            ));
        }
        match command {
            Command::SetCredentials { name, .. }
            | Command::Decide {
                act:
                    Act::Access(
                        AccessChange::EditAccount(Profile { name, .. })
                        | AccessChange::ResetAccount(name)
                        | AccessChange::RemoveAccount(name),
                    ),
                ..
            } if self.is_programmes_account(name) => Err(Rejection::NotPossible(format!(
                "{name} is a programme, which nobody signs in as; change its managers under Programmes"
            ))),
            Command::Subject(subject)
            | Command::Decide {
                act: Act::Subject(subject),
                ..
            } => self.check_follows_list(subject),
            _ => Ok(()),
        }
    }

    fn is_programmes_account(&self, name: &str) -> bool {
        let mut all = self.programmes().filter_map(|(id, _)| self.examiner(id));
        all.any(|account| account.profile.is_named(name))
    }

    /// Whether `command` is one of the few that `trainer` needs, in a test that she trains.
    fn is_trainers(&self, trainer: ExaminerId, command: &Command) -> bool {
        let trains = |sitting| {
            let exam = self.sitting(sitting).and_then(Sitting::exam);
            exam.is_some_and(|exam| self.trains(trainer, exam))
        };
        match command {
            // The rest of the wall limits these to her own account, and to notes.
            Command::SignIn { .. }
            | Command::SetCredentials { .. }
            | Command::SignOut(_)
            | Command::NoteRefusal { .. }
            | Command::NoteHallSheets(_)
            | Command::Subject(SubjectCommand::Access(_)) => true,
            Command::AssignMarks { sitting, .. } => trains(*sitting),
            Command::Subject(SubjectCommand::ProgrammeLists(ListCommand::Change(programme, id, new))) => {
                self.member(*programme, *id).is_some_and(|held| {
                    let allowed = Member {
                        extra_time: new.extra_time,
                        ..held.clone()
                    };
                    held.group.trainer == Some(trainer) && !held.is_removed && **new == allowed
                })
            }
            Command::Decide { act, .. } => match act {
                Act::ChangeSitting(asked) => {
                    matches!(asked.change, Change::MoreTime(_) | Change::StartLate(_))
                        && trains(asked.sitting)
                }
                Act::Subject(SubjectCommand::ShownMarks(ShownMarksCommand::Show(exam, _))) => {
                    self.trains(trainer, *exam)
                }
                _ => false,
            },
            _ => false,
        }
    }

    /// Refuses to give a programme's test people or examiners that its list does not name, whoever asks. Also refuses a
    /// programme, or an account that is only a trainer's, as the examiner of another's test.
    fn check_follows_list(&self, command: &SubjectCommand) -> Result<(), Rejection> {
        let is_programmes = |exam: &ExamId| self.programme_of(*exam).is_some();
        let is_unfit = |id: &ExaminerId| self.programme(*id).is_some() || self.is_only_trainer(*id);
        let unfit = |id: &ExaminerId| {
            format!(
                "{} is a programme or only a trainer; name somebody with an examiner's account",
                self.examiner_name(*id)
            )
        };
        let latecomers = || {
            "this test takes its people from its programme's list; add them there, and import the list again"
                .to_owned()
        };
        let why = match command {
            SubjectCommand::Examiners(
                ExaminerCommand::SetColleagues(exam, _) | ExaminerCommand::Give(exam, _),
            ) if is_programmes(exam) => Some(
                "this test is a programme's; change the programme's managers, or the trainer on its list"
                    .into(),
            ),
            SubjectCommand::Examiners(ExaminerCommand::SetColleagues(_, all)) => {
                all.iter().find(|id| is_unfit(id)).map(unfit)
            }
            SubjectCommand::Examiners(ExaminerCommand::Give(_, to)) => is_unfit(to).then(|| unfit(to)),
            SubjectCommand::Examiners(ExaminerCommand::ReserveNumbers(exam, _)) => {
                is_programmes(exam).then(latecomers)
            }
            SubjectCommand::Exam(ExamCommand::Register(exam, entries)) => {
                let is_stranger = |programme, id| {
                    self.programme_of_number(id) != Some(programme) && self.registered(*exam, id).is_none()
                };
                self.programme_of(*exam)
                    .filter(|programme| entries.iter().any(|one| is_stranger(*programme, one.id)))
                    .map(|_| latecomers())
            }
            _ => None,
        };
        why.map_or(Ok(()), |why| Err(Rejection::NotPossible(why)))
    }
}
