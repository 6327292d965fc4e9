//! The wall between tests and the board's exams. Handlers call each other past the service's permission check, so the
//! state machine itself applies four rules to every command:
//!
//! 1. An examiner may issue only the commands listed here, and everything that they name must be hers.
//! 2. Nobody may name something of the board's together with something of a test's.
//! 3. An account without the role officer changes nothing of an examiner's.
//! 4. A candidate number enters only its owner's tests, and only that owner replaces its code.
//!
//! A programme's managers and trainers count as the programme here. `programmes::wall` has their further rules.
//! Likewise a token counts as its owner, with the further rules in `tokens::wall`.

use std::collections::BTreeSet;

use exams::Patch;
use protocol::{
    exam::{self, ExamId},
    hash::Hash,
    ids::{CandidateId, DistrictId, PaperId, PaperRef, SittingId},
};

use super::{ExaminerCommand, ExaminerId, Side, TESTS_LEVEL, people::OWNED_NUMBERS_LEVEL};
use crate::{
    SubjectCommand,
    model::{
        act::{Act, Change},
        actor::Actor,
        command::{Command, NewSitting, Stamped},
        rejection::Rejection,
    },
    state::State,
    subjects::{
        access::AccessCommand,
        banks::BankCommand,
        closings::ClosingCommand,
        deliveries::DeliveryCommand,
        exam::{Entry, ExamCommand},
        plans::PlanCommand,
        portal::PortalCommand,
        results::ResultCommand,
        rulings::{Reach, Ruling, RulingCommand},
        slips::SlipCommand,
    },
};

/// Something that a command names. The first thing of a command is what it changes or creates.
#[derive(Debug, Clone, Copy)]
enum Thing<'a> {
    /// Stands first in a command that creates something of this side.
    New(Side),
    Exam(ExamId),
    Sitting(SittingId),
    Paper(PaperRef),
    /// A paper that gets a new version.
    Versions(PaperId),
    /// A paper that is only read, as in a draw. It may be a shared bank.
    Source(PaperRef),
    Blob(Hash),
    Person(CandidateId),
    /// The name of an account or a marker, which must be the examiner's own.
    Account(&'a str),
    /// Makes a command one that no examiner may issue.
    Forbidden,
}

impl State {
    /// Refuses a command that crosses the wall.
    pub(crate) fn check_wall(&self, stamped: &Stamped) -> Result<(), Rejection> {
        if self.level() < TESTS_LEVEL {
            return Ok(());
        }
        let things = things_of(&stamped.command);
        let author = self.author_of(&stamped.by)?;
        let examiner = author.map(|one| one.owner);
        if let Some(author) = author {
            if things.iter().any(|thing| matches!(thing, Thing::Forbidden)) {
                return Err(Rejection::NotPossible(
                    "an examiner cannot do this; ask an officer".into(),
                ));
            }
            // The refusal is the same for what is another's and for what does not exist.
            if !things
                .iter()
                .all(|thing| self.is_hers((author.owner, author.person), *thing))
            {
                return Err(Rejection::NotFound(
                    "this names a test, paper or person that is not yours".into(),
                ));
            }
            self.check_examiners_room(&stamped.command, stamped.at)?;
        }
        let is_examiners = |thing: &Thing<'_>| match self.side_of(*thing) {
            Some(Side::Examiner(owner)) => owner != ExaminerId::OFFICER,
            Some(Side::Board | Side::Shared) | None => false,
        };
        if matches!(Actor::parse(&stamped.by), Some(Actor::User(_))) && things.iter().any(is_examiners) {
            return Err(Rejection::NotPossible(
                "this belongs to an examiner's test, which only its examiners and officers can change".into(),
            ));
        }
        self.check_one_side(&things)?;
        if self.level() >= OWNED_NUMBERS_LEVEL {
            self.check_numbers(examiner, &stamped.command)?;
            self.check_colleague(examiner, &stamped.command)?;
            self.check_programme_wall(author, &stamped.command)?;
            self.check_token_wall(author.map(|one| one.person), stamped)?;
        }
        self.check_planned_batch(&stamped.command)?;
        self.check_district_of_test(&stamped.command)
    }

    /// Returns the exams that a command names by themselves, a sitting or a paper. Returns `None` for a command that no
    /// examiner may issue, because nothing lists what that changes.
    pub(crate) fn exams_named_by(&self, command: &Command) -> Option<BTreeSet<ExamId>> {
        let mut exams = BTreeSet::new();
        for thing in things_of(command) {
            match thing {
                Thing::Exam(exam) => exams.extend([exam]),
                Thing::Sitting(sitting) => {
                    exams.extend(self.sitting(sitting).and_then(protocol::sitting::Sitting::exam));
                }
                Thing::Paper(paper) => exams.extend(
                    self.sittings_on(paper)
                        .filter_map(protocol::sitting::Sitting::exam),
                ),
                Thing::Forbidden => return None,
                _ => {}
            }
        }
        Some(exams)
    }

    /// Applies the fourth rule. `examiner` is the command's author.
    fn check_numbers(&self, examiner: Option<ExaminerId>, command: &Command) -> Result<(), Rejection> {
        let is_others = |id| examiner.is_some_and(|own| !self.issues_slip(own, id));
        let is_unknown = |id| examiner.is_some_and(|own| !self.may_enrol(own, id));
        let refused = match command {
            Command::Subject(SubjectCommand::Slips(SlipCommand::Renew(id))) => {
                Some(*id).filter(|id| is_others(*id))
            }
            Command::Subject(SubjectCommand::Exam(command)) => {
                entries_of(command).and_then(|(exam, entries)| {
                    let owner = self.test(exam)?.owner;
                    let is_refused = |one: &&Entry| match self.registered(exam, one.id) {
                        Some(_) => one.code_hash.is_some() && is_others(one.id),
                        None => self.is_foreign_number(owner, one.id) || is_unknown(one.id),
                    };
                    entries.iter().find(is_refused).map(|one| one.id)
                })
            }
            Command::Decide {
                act: Act::Subject(SubjectCommand::Countersigned(wrapped)),
                ..
            } => return self.check_numbers(examiner, wrapped.command()),
            _ => None,
        };
        refused.map_or(Ok(()), |id| {
            Err(Rejection::NotPossible(format!(
                "candidate {id} has their slip from another examiner; ask that examiner or an officer for it, \
                 or add this person by name"
            )))
        })
    }

    /// `examiner` is the owner for whom `person` acts.
    fn is_hers(&self, (examiner, person): (ExaminerId, ExaminerId), thing: Thing<'_>) -> bool {
        match thing {
            Thing::New(side) => side == Side::Examiner(examiner),
            Thing::Exam(exam) => self.runs_test(examiner, exam),
            Thing::Sitting(sitting) => self.runs_sitting(examiner, sitting),
            Thing::Paper(paper) => self.has_paper(examiner, paper),
            Thing::Versions(paper) => self
                .newest_version(paper)
                .is_some_and(|paper| self.has_paper(examiner, paper)),
            Thing::Source(paper) => self.may_copy_paper(examiner, paper),
            Thing::Blob(blob) => self.side_of_blob(blob) == Side::Examiner(examiner),
            Thing::Person(id) => self.has_person(examiner, id),
            Thing::Account(name) => self
                .examiner(person)
                .is_some_and(|own| own.profile.is_named(name)),
            Thing::Forbidden => false,
        }
    }

    fn newest_version(&self, paper: PaperId) -> Option<PaperRef> {
        let mut next = self.next_paper(Some(paper)).ok()?;
        next.version.0 = next.version.0.checked_sub(1)?;
        Some(next)
    }

    fn side_of(&self, thing: Thing<'_>) -> Option<Side> {
        let of_test = |exam: Option<ExamId>| exam.map_or(Side::Board, |exam| self.side_of_exam(exam));
        Some(match thing {
            Thing::New(side) => side,
            Thing::Exam(exam) => self.side_of_exam(exam),
            Thing::Sitting(sitting) => of_test(self.sitting(sitting)?.exam()),
            Thing::Paper(paper) | Thing::Source(paper) => {
                self.paper(paper).map(|_| self.side_of_paper(paper))?
            }
            Thing::Versions(paper) => self.side_of_paper(self.newest_version(paper)?),
            Thing::Blob(blob) => self.side_of_blob(blob),
            Thing::Person(id) => self.side_of_number(id),
            Thing::Account(_) | Thing::Forbidden => return None,
        })
    }

    fn check_one_side(&self, things: &[Thing<'_>]) -> Result<(), Rejection> {
        let mut sides = things
            .iter()
            .filter_map(|thing| Some((*thing, self.side_of(*thing)?)));
        let Some((first, target)) = sides.next() else {
            return Ok(());
        };
        let is_sat =
            |thing, side| side == Side::Shared && matches!(thing, Thing::Paper(_) | Thing::Versions(_));
        let may_mix = target == Side::Examiner(ExaminerId::OFFICER) && !self.has_colleagues(first);
        let crossing = std::iter::once((first, target))
            .chain(sides)
            .find(|&(thing, side)| {
                let is_mixed = (side == Side::Board) != (target == Side::Board);
                is_sat(thing, side) || (is_mixed && !may_mix)
            });
        crossing.map_or(Ok(()), |(thing, side)| Err(crossed(thing, side)))
    }

    /// Whether `thing` is a test with further examiners, or one of its sittings. They print its slips and show its key.
    fn has_colleagues(&self, thing: Thing<'_>) -> bool {
        let test = match thing {
            Thing::Exam(exam) => self.test(exam),
            Thing::Sitting(sitting) => self.test_of_sitting(sitting),
            _ => None,
        };
        test.is_some_and(|test| !test.colleagues.is_empty())
    }

    /// Keeps an examiner's test on its district's own nodes, and its people out of the board's applications.
    fn check_district_of_test(&self, command: &Command) -> Result<(), Rejection> {
        let district_of = |exam: ExamId| {
            let test = self.test(exam).filter(|test| test.owner != ExaminerId::OFFICER);
            test.map(|test| test.district)
        };
        let (district, is_within) = match (command, command.plan()) {
            (_, Some((new, _))) => {
                let district = exam::name_in(&new.batch).map(ExamId::of).and_then(district_of);
                (district, new.districts.iter().all(|one| Some(*one) == district))
            }
            (Command::Subject(SubjectCommand::Exam(command)), _) => {
                let (exam, entries) = entries_of(command).unzip();
                let district = exam.and_then(district_of);
                let mut entries = entries.into_iter().flatten();
                (district, entries.all(|one| is_of_a_list(&one.patch, district)))
            }
            (
                Command::Decide {
                    act: Act::Subject(SubjectCommand::Countersigned(wrapped)),
                    ..
                },
                _,
            ) => return self.check_district_of_test(wrapped.command()),
            _ => return Ok(()),
        };
        match district.filter(|_| !is_within) {
            Some(district) => Err(Rejection::NotPossible(format!(
                "this test is held in {} alone, and its people have no exam centre, seat or application number",
                self.registry.district_names(&[district])
            ))),
            None => Ok(()),
        }
    }
}

fn is_of_a_list(patch: &Patch, district: Option<DistrictId>) -> bool {
    let texts = [&patch.application, &patch.venue, &patch.hall, &patch.seat];
    texts.into_iter().flatten().all(String::is_empty)
        && patch
            .preferences
            .iter()
            .flatten()
            .all(|one| Some(*one) == district)
}

fn crossed(thing: Thing<'_>, side: Side) -> Rejection {
    let whose = match side {
        Side::Board => "is the board's, and cannot be part of a test",
        Side::Examiner(_) => "belongs to tests, and cannot be part of the board's exams",
        Side::Shared => "is a shared bank, which only tests can copy or draw from",
    };
    Rejection::NotPossible(match thing {
        Thing::Person(id) => format!("candidate number {id} {whose}; give this person another number"),
        Thing::Paper(paper) | Thing::Source(paper) => format!("paper {paper} {whose}; take another paper"),
        Thing::Versions(paper) => format!("paper {paper} {whose}; seal the file as a new paper"),
        Thing::Sitting(sitting) => format!("sitting {sitting} {whose}"),
        Thing::New(_) | Thing::Exam(_) | Thing::Blob(_) | Thing::Account(_) | Thing::Forbidden => {
            format!("this {whose}")
        }
    })
}

/// Lists what a command names. A command that is missing here is forbidden to examiners, so a new one is safe by default.
fn things_of(command: &Command) -> Vec<Thing<'_>> {
    use Thing::{Account, Blob, Forbidden, New, Paper, Person, Sitting, Versions};
    if let Some((new, reserve)) = command.plan() {
        return planned(new, reserve);
    }
    match command {
        Command::SignIn { name, .. } | Command::SetCredentials { name, .. } | Command::SignOut(name) => {
            vec![Account(name)]
        }
        Command::NoteRefusal { .. } | Command::NoteHallSheets(_) => Vec::new(),
        Command::PutBlob { hash, .. } | Command::SetElectives(hash, _) => vec![Blob(*hash)],
        Command::PublishPaper { paper, blob, .. } => {
            [Blob(*blob)].into_iter().chain(paper.map(Versions)).collect()
        }
        Command::Release { paper, .. } => vec![Paper(*paper)],
        // The leader notes a check value for every paper, and sets no gate until it has.
        Command::SetCheck(check) => vec![Thing::Source(check.paper)],
        Command::SetGate { gate, .. } => vec![Sitting(gate.sitting)],
        Command::AssignMarks { sitting, marker, .. } => vec![Sitting(*sitting), Account(marker)],
        Command::WithdrawMarks { sitting, .. }
        | Command::RecordScores { sitting, .. }
        | Command::RecordScoreInputs { sitting, .. } => vec![Sitting(*sitting)],
        Command::DecideReview { attempt, .. } => vec![Sitting(attempt.sitting)],
        Command::Reopen { order, .. } => vec![Sitting(order.attempt.sitting)],
        Command::Decide { act, officer } => {
            let mut things = things_of_act(act);
            things.extend(officer.as_ref().map(|_| Forbidden));
            things
        }
        Command::Subject(command) => things_of_subject(command),
        Command::ImportCandidates { candidates }
        | Command::Enrol { candidates }
        | Command::EnrolPastWithdrawn { candidates } => [New(Side::Board)]
            .into_iter()
            .chain(candidates.iter().map(|one| Person(one.id)))
            .collect(),
        _ => vec![Forbidden],
    }
}

fn planned(new: &NewSitting, reserve: Option<PaperRef>) -> Vec<Thing<'static>> {
    let exam = exam::name_in(&new.batch).map(ExamId::of);
    let target = exam.map_or(Thing::New(Side::Board), Thing::Exam);
    [target, Thing::Paper(new.paper)]
        .into_iter()
        .chain(reserve.map(Thing::Paper))
        .collect()
}

fn things_of_act(act: &Act) -> Vec<Thing<'_>> {
    use Thing::{Forbidden, Paper, Person, Sitting};
    match act {
        Act::Release(paper)
        | Act::Schedule { paper, .. }
        | Act::Unschedule(paper)
        | Act::Withdraw { paper, .. } => vec![Paper(*paper)],
        Act::CorrectKey(correction) => vec![Paper(correction.paper)],
        Act::ChangeSitting(asked) | Act::ChangeVenues(asked, _) => {
            let mut things = vec![Sitting(asked.sitting)];
            if let Change::Paper(paper) = asked.change {
                things.push(Paper(paper));
            }
            things.extend(matches!(act, Act::ChangeVenues(..)).then_some(Forbidden));
            things
        }
        Act::Resit(resit) => [Sitting(resit.original), Paper(resit.paper)]
            .into_iter()
            .chain(resit.candidates.iter().copied().map(Person))
            .collect(),
        Act::Subject(command) => things_of_subject(command),
        Act::Deal(paper) | Act::DealShares { paper, .. } => vec![Paper(*paper), Forbidden],
        Act::AddOfficer { .. }
        | Act::RemoveOfficer { .. }
        | Act::AppointOfficer { .. }
        | Act::DismissOfficer { .. }
        | Act::Access(_) => vec![Forbidden],
    }
}

fn things_of_subject(command: &SubjectCommand) -> Vec<Thing<'_>> {
    use SubjectCommand as S;
    use Thing::{Blob, Exam, Forbidden, New, Person, Sitting, Source};
    let draw = |side, sources: &BTreeSet<PaperRef>| {
        [New(side)]
            .into_iter()
            .chain(sources.iter().copied().map(Source))
            .collect()
    };
    match command {
        S::Exam(command) => things_of_exam(command),
        S::Examiners(ExaminerCommand::Create(new) | ExaminerCommand::CreateUnsupervised(new)) => {
            vec![New(Side::Examiner(new.owner))]
        }
        S::Examiners(ExaminerCommand::OwnBlob(_, side)) => vec![New(*side)],
        S::Examiners(ExaminerCommand::Draw(owner, sources, _)) => draw(Side::Examiner(*owner), sources),
        // The command itself refuses to replace the file of another's bank.
        S::TestBanks(command) => match command.kept() {
            Some((owner, papers)) => draw(Side::Examiner(owner), papers),
            None => vec![Forbidden],
        },
        S::Banks(BankCommand::Draw(sources, _)) => draw(Side::Board, sources),
        S::Examiners(
            ExaminerCommand::ReserveNumbers(exam, _)
            | ExaminerCommand::SetOptions(exam, _)
            | ExaminerCommand::RenewSlips(exam)
            | ExaminerCommand::SetColleagues(exam, _),
        )
        | S::Slips(SlipCommand::Use(exam) | SlipCommand::Hide(exam, _))
        | S::Closing(ClosingCommand::Except(exam, _))
        | S::Results(
            ResultCommand::SetRules(exam, _)
            | ResultCommand::Draft { exam, .. }
            | ResultCommand::Publish(exam, _),
        )
        | S::Portal(PortalCommand::Schedule(exam, ..)) => vec![Exam(*exam)],
        S::Rulings(RulingCommand::Rule(ruling, _)) => things_of_ruling(ruling),
        S::ShownMarks(command) => vec![command.subject(Exam, Thing::Paper)],
        S::HeldMarks(command) => vec![command.examiners_test().map_or(Forbidden, Exam)],
        S::Rounds(command) => command.named(|id| New(Side::Examiner(id)), Thing::Paper, Exam),
        S::ProgrammeLists(command) => vec![New(Side::Examiner(command.programme()))],
        S::Programmes(command) => vec![command.managed().map_or(Forbidden, |id| New(Side::Examiner(id)))],
        S::Completions(command) => vec![command.managed().map_or(Forbidden, |id| New(Side::Examiner(id)))],
        S::Tokens(command) => Vec::from_iter(command.owner().map(|id| New(Side::Examiner(id)))),
        S::ClassLists(command) => [Exam(command.exam())]
            .into_iter()
            .chain(command.people().map(Person))
            .collect(),
        S::Closing(ClosingCommand::Close(exam, all) | ClosingCommand::CloseWithScale(exam, all, _)) => {
            let sittings = all.iter().copied().map(Sitting);
            [Exam(*exam)].into_iter().chain(sittings).collect()
        }
        S::Closing(ClosingCommand::Adopt(exam, _)) => vec![New(Side::Board), Exam(*exam)],
        S::Slips(SlipCommand::Renew(id)) => vec![Person(*id)],
        S::Plans(PlanCommand::Replan(plan)) => vec![Sitting(plan.sitting)],
        S::Deliveries(DeliveryCommand::WriteOff(sitting, ..)) => vec![Sitting(*sitting)],
        S::Banks(BankCommand::NoteTags(blob, _)) => vec![Blob(*blob)],
        S::Languages(command) => vec![Blob(command.blob())],
        // The service counts an examiner's password guesses and reads under her own name.
        S::Access(
            AccessCommand::BeginTry(_)
            | AccessCommand::ReleaseTry(_)
            | AccessCommand::NotePlace { .. }
            | AccessCommand::NoteReading(_),
        ) => Vec::new(),
        S::Access(AccessCommand::NotePassword(name)) => vec![Thing::Account(name)],
        S::Countersigned(wrapped) => {
            let mut things = things_of(wrapped.command());
            things.push(Forbidden);
            things
        }
        _ => vec![Forbidden],
    }
}

/// Only the owner herself makes a ruling for all her tests.
fn things_of_ruling(ruling: &Ruling) -> Vec<Thing<'static>> {
    match &ruling.reach {
        Reach::AllBut(_) => vec![
            Thing::New(Side::Examiner(ruling.owner)),
            Thing::Source(ruling.paper),
        ],
        Reach::Only(tests) => {
            let tests = tests.iter().copied().map(Thing::Exam);
            tests.chain([Thing::Paper(ruling.paper)]).collect()
        }
    }
}

fn things_of_exam(command: &ExamCommand) -> Vec<Thing<'_>> {
    use Thing::{Exam, Forbidden, New, Person};
    if let Some((exam, entries)) = entries_of(command) {
        let people = entries.iter().map(|one| Person(one.id));
        return [Exam(exam)].into_iter().chain(people).collect();
    }
    match command {
        ExamCommand::Update(exam, _) => vec![Exam(*exam)],
        ExamCommand::Remove(exam, id, _) | ExamCommand::Restore(exam, id) => vec![Exam(*exam), Person(*id)],
        ExamCommand::Draw { exam, .. } | ExamCommand::Seat(exam, _) => vec![New(Side::Board), Exam(*exam)],
        _ => vec![Forbidden],
    }
}

/// Returns the exam and the rows of a command that writes registrations.
fn entries_of(command: &ExamCommand) -> Option<(ExamId, &[Entry])> {
    match command {
        ExamCommand::Register(exam, entries) => Some((*exam, entries)),
        ExamCommand::Correct(exam, entry) => Some((*exam, std::slice::from_ref(&**entry))),
        _ => None,
    }
}
