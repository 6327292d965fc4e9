//! Checks a request for a class test, and fills in its defaults. Whatever can be refused is refused here, so that a
//! mistake leaves no test half created.

use ops_api::{
    Permission,
    prepare::{
        class_tests::{
            CheckClassTest, ClassPeople, ClassQuestions, ClassTestPlan, NameDoubt, NewClassTest,
            USUAL_GRACE_MINUTES, USUAL_MINUTES, post_test_title,
        },
        slips::SLIPS_MAX,
    },
};
use protocol::{exam::ExamId, ids::DistrictId, sitting::Sitting, time::Instant};
use state::{
    Command, Stamped, State, SubjectCommand,
    exam::{Exam, ExamCommand, ExamSettings},
    examiners::{ExaminerCommand, ExaminerId, NewTest, TestOptions},
};

use super::{batches, naming, questions::Questions};
use crate::{
    Caller, Handler, Service, ServiceError, blocking,
    exam_day::board_days,
    lookup,
    machines::districts,
    prepare::exams::listed_people::{ListReader, Person},
    query,
};

const MINUTE_MS: i64 = 60_000;
/// The longest attempt that the centre accepts.
const MINUTES_MAX: u16 = 24 * 60;

/// A request that was checked.
pub(super) struct Plan {
    pub(super) reply: ClassTestPlan,
    pub(super) owner: Option<ExaminerId>,
    pub(super) people: Vec<Person>,
    pub(super) questions: Questions,
    /// The command that creates the exam. `None` if an earlier request has done that.
    pub(super) create: Option<Command>,
    district: DistrictId,
}

/// Checks one request against one view of the state.
struct Planner<'a> {
    state: &'a State,
    caller: &'a Caller,
    asked: &'a NewClassTest,
    owner: Option<ExaminerId>,
    now: Instant,
}

impl Handler for CheckClassTest {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        Ok(Plan::new(&service, &caller, self.body).await?.reply)
    }
}

impl Plan {
    pub(super) async fn new(
        service: &Service,
        caller: &Caller,
        asked: NewClassTest,
    ) -> Result<Self, ServiceError> {
        let named = asked
            .district
            .as_deref()
            .map(|name| districts::find(service, name));
        let (named, worker, own) = (named.transpose()?, service.clone(), caller.clone());
        let check = move || {
            worker.centre.read(|state| {
                let planner = Planner {
                    state,
                    caller: &own,
                    asked: &asked,
                    owner: lookup::test_owner(state, &own),
                    now: worker.now(),
                };
                planner.plan(named)
            })
        };
        let mut plan = blocking::run(check).await??;
        if caller.examiner().is_some() {
            for batch in &plan.reply.batches {
                let (opens, closes) = (Instant(batch.opens), Instant(batch.closes));
                let mut found = board_days::warnings(service, plan.district, opens, closes).await;
                found.retain(|one| !plan.reply.warnings.contains(one));
                plan.reply.warnings.extend(found);
            }
        }
        Ok(plan)
    }
}

impl<'a> Planner<'a> {
    fn plan(&self, named: Option<DistrictId>) -> Result<Plan, ServiceError> {
        let (state, asked) = (self.state, self.asked);
        let (of_people, of_questions) = self.earlier_tests()?;
        let (questions, title) = self.questions(of_questions)?;
        let name = naming::choose(state, self.caller, (asked.name.as_deref(), &title), self.now)?;
        let first_of = |exam: &'a Exam| state.sittings_of(exam).next();
        let (duration_ms, window_ms) = self.lengths(of_questions.or(of_people).and_then(first_of))?;
        let before = of_people.or(of_questions).and_then(first_of);
        let district = self.district(named.or(before.and_then(|one| one.districts.first().copied())))?;
        let (mut people, doubts) = self.people(of_people, duration_ms)?;
        for person in &mut people {
            person.patch.preferences = Some(vec![district]);
        }
        let (exam, batches) = (
            ExamId::of(&name),
            batches::divide(asked, &people, window_ms, self.now)?,
        );
        batches::check_free(state, self.caller, (exam, duration_ms), &people, &batches)?;
        let create = state
            .exam(exam)
            .is_none()
            .then(|| self.command(&name, &title, district));
        let shown = |one: &Person| (one.name().to_owned(), one.patch.roll.clone().unwrap_or_default());
        let place = query::district_name(state, district);
        let unserved = format!("{place} has no exam server of its own; add one before the test starts");
        let reply = ClassTestPlan {
            name,
            title,
            district: place,
            is_test: self.owner.is_some(),
            has_paper: state.sittings_in(Some(exam)).next().is_some(),
            people: people.iter().map(shown).collect(),
            known: people.iter().filter(|one| one.number.is_some()).count(),
            doubts,
            batches,
            duration_ms,
            warnings: (!is_served(state, district))
                .then_some(unserved)
                .into_iter()
                .collect(),
        };
        Ok(Plan {
            reply,
            owner: self.owner,
            people,
            questions,
            create: create.transpose()?,
            district,
        })
    }

    /// Returns the earlier tests that the people and the questions come from.
    fn earlier_tests(&self) -> Result<(Option<&'a Exam>, Option<&'a Exam>), ServiceError> {
        let of_people = match &self.asked.people {
            ClassPeople::Earlier(name) => Some(self.earlier(name)?),
            ClassPeople::List(_) => None,
        };
        let of_questions = match &self.asked.questions {
            Some(ClassQuestions::SameAs(name)) => Some(self.earlier(name)?),
            Some(ClassQuestions::Papers(_)) | None => None,
        };
        Ok((of_people, of_questions))
    }

    fn earlier(&self, name: &str) -> Result<&'a Exam, ServiceError> {
        let exam = lookup::own_exam_in(self.state, self.caller, name)?;
        let is_others = self.caller.examiner().is_none() && self.state.is_examiners_exam(Some(exam.id()));
        if is_others || self.state.slips_since(exam.id()).is_none() {
            return Err(ServiceError::conflict(format!(
                "exam {} is no class test of yours; give a new list and a new paper",
                exam.name
            )));
        }
        Ok(exam)
    }

    /// Returns the questions, and the test's title.
    fn questions(&self, earlier: Option<&Exam>) -> Result<(Questions, String), ServiceError> {
        let (state, asked) = (self.state, self.asked);
        let (questions, usual_title) = match (earlier, &asked.questions) {
            (Some(_), _) if asked.draw.is_some() => {
                return Err(ServiceError::bad_request(
                    "ask for the same questions or for a draw, but not both",
                ));
            }
            (Some(exam), _) => (
                Questions::same_as(state, self.caller, exam)?,
                post_test_title(&exam.settings.title),
            ),
            (None, Some(ClassQuestions::Papers(names))) => {
                Questions::from_papers(state, self.caller, names, asked.draw.clone())?
            }
            (None, _) => (Questions::Missing("name the test's paper or bank"), String::new()),
        };
        match asked.title.trim() {
            "" if usual_title.is_empty() => Err(ServiceError::bad_request("give the test a title")),
            "" => Ok((questions, usual_title)),
            title => Ok((questions, title.to_owned())),
        }
    }

    /// Returns the length of an attempt, and for how long a batch is open.
    fn lengths(&self, earlier: Option<&Sitting>) -> Result<(u32, i64), ServiceError> {
        let in_ms = |minutes: u16| i64::from(minutes) * MINUTE_MS;
        let usual = earlier.map_or((in_ms(USUAL_MINUTES), in_ms(USUAL_GRACE_MINUTES)), |one| {
            let duration_ms = i64::from(one.duration_ms);
            (duration_ms, (one.closes.since_ms(one.opens) - duration_ms).max(0))
        });
        let duration_ms = self.asked.minutes.map_or(usual.0, in_ms);
        let window_ms = duration_ms + self.asked.grace_minutes.map_or(usual.1, in_ms);
        if !(1..=in_ms(MINUTES_MAX)).contains(&duration_ms) {
            return Err(ServiceError::bad_request("give 1 to 1,440 minutes to answer"));
        }
        if self.caller.examiner().is_some() && window_ms + duration_ms > state::examiners::BATCH_MS_MAX {
            return Err(ServiceError::bad_request(
                "a batch lasts at most 12 hours, with its minutes of grace and twice the minutes to answer, for extra time; give fewer minutes",
            ));
        }
        Ok((duration_ms as u32, window_ms))
    }

    /// Returns `given`, or else the caller's only district, or her only one with a node.
    fn district(&self, given: Option<DistrictId>) -> Result<DistrictId, ServiceError> {
        let scope = self.caller.scope(Permission::Overview);
        let mut own: Vec<_> = self
            .state
            .districts()
            .map(|(id, _)| id)
            .filter(|id| scope.sees(*id))
            .collect();
        if own.len() > 1 {
            own.retain(|id| is_served(self.state, *id));
        }
        match (given, own.as_slice()) {
            (Some(district), _) | (None, &[district]) => Ok(district),
            (None, _) => Err(ServiceError::bad_request(
                "name the district whose exam servers hold the test",
            )),
        }
    }

    fn people(
        &self,
        earlier: Option<&Exam>,
        duration_ms: u32,
    ) -> Result<(Vec<Person>, Vec<NameDoubt>), ServiceError> {
        let (state, caller, owner) = (self.state, self.caller, self.owner);
        let Some(exam) = earlier else {
            let names = match &self.asked.people {
                ClassPeople::List(names) => names.clone(),
                ClassPeople::Earlier(_) => Vec::new(),
            };
            return ListReader {
                state,
                caller,
                owner,
                duration_ms,
            }
            .read(names);
        };
        let numbers = state.candidates_in(exam.id(), None);
        let why = if numbers.len() > SLIPS_MAX {
            "are too many for a class test"
        } else if owner.is_none() && numbers.iter().any(|id| state.test_of_number(*id).is_some()) {
            "belong to tests, and this will be an exam that officers run"
        } else {
            let people = numbers
                .into_iter()
                .filter_map(|id| Person::from_earlier(state, exam, id));
            return Ok((people.collect(), Vec::new()));
        };
        Err(ServiceError::conflict(format!(
            "the people of {} {why}; give a new list",
            exam.name
        )))
    }

    /// Returns the command that creates the exam, after the state has checked it.
    fn command(&self, name: &str, title: &str, district: DistrictId) -> Result<Command, ServiceError> {
        let settings = ExamSettings {
            title: title.to_owned(),
            board: self.state.default_board_name(),
            report_before_minutes: 0,
        };
        let options = TestOptions {
            closes_itself: self
                .asked
                .closes_itself
                .unwrap_or(self.caller.examiner().is_some()),
            shows_rank: self.asked.shows_rank,
        };
        let name = name.to_owned();
        let command = match self.owner {
            Some(owner) => SubjectCommand::Examiners(ExaminerCommand::Create(NewTest {
                name,
                settings,
                owner,
                district,
                options,
            })),
            None if options != TestOptions::default() => {
                return Err(ServiceError::conflict(
                    "this will be an exam that officers run, which they close and publish themselves; leave out the options of a test",
                ));
            }
            None => SubjectCommand::Exam(ExamCommand::Create(name, settings)),
        };
        let stamped = Stamped {
            at: self.now,
            by: self.caller.audit_name(),
            command: Command::Subject(command),
        };
        self.state.would_await_approval(&stamped)?;
        Ok(stamped.command)
    }
}

fn is_served(state: &State, district: DistrictId) -> bool {
    state
        .nodes_at(district.into())
        .any(|(_, node)| node.contact.is_some())
}
