//! Checks a request for a class test, and fills in its defaults. Whatever can be refused is refused here, so that a
//! mistake leaves no test half created.

mod repeat;

use std::{collections::BTreeMap, sync::Arc};

use ops_api::{
    Permission,
    prepare::{
        class_tests::{
            CheckClassTest, ClassPeople, ClassQuestions, ClassTestPlan, NameDoubt, NewClassTest,
            post_test_title,
        },
        slips::SLIPS_MAX,
        test_banks::SaveBank,
    },
};
use protocol::{
    choices::Electives,
    exam::ExamId,
    ids::{DistrictId, PaperRef},
    sitting::Sitting,
    time::Instant,
    wording::first_few,
};
use state::{
    Command, Stamped, State, SubjectCommand,
    exam::{Exam, ExamCommand, ExamSettings},
    examiners::{ExaminerId, NewTest, TestOptions},
};

use self::repeat::{Difference, HeldBatch};
use super::{
    batches::{self, Timing},
    file::QuestionFile,
    lengths::{AskedLengths, Lengths},
    naming,
    questions::Questions,
};
use crate::{
    Caller, Handler, Service, ServiceError, blocking,
    exam_day::board_days,
    lookup,
    machines::districts,
    prepare::exams::{
        checker,
        listed_people::{ListReader, Person},
    },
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
    pub(super) timing: Timing,
    pub(super) district: DistrictId,
    pub(super) options: TestOptions,
    /// The command that creates the exam. `None` if an earlier request has done that.
    pub(super) create: Option<Command>,
    /// The batches that an earlier request has planned.
    pub(super) held: Vec<HeldBatch>,
    /// The first batch's paper, if an earlier request has sealed it.
    pub(super) first: Option<PaperRef>,
}

/// Checks one request against one view of the state.
struct Planner<'a> {
    state: &'a State,
    caller: &'a Caller,
    asked: &'a NewClassTest,
    file: Option<Arc<QuestionFile>>,
    owner: Option<ExaminerId>,
    now: Instant,
}

impl Handler for CheckClassTest {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        Ok(Plan::new(&service, &caller, self.body, None).await?.reply)
    }
}

impl Plan {
    pub(super) async fn new(
        service: &Service,
        caller: &Caller,
        asked: NewClassTest,
        file: Option<SaveBank>,
    ) -> Result<Self, ServiceError> {
        let named = asked
            .district
            .as_deref()
            .map(|name| districts::find(service, name));
        let (named, worker, own) = (named.transpose()?, service.clone(), caller.clone());
        let check = move || {
            let file = file.map(QuestionFile::read).transpose()?.map(Arc::new);
            let (plan, differences) = worker.centre.read(|state| {
                let planner = Planner {
                    state,
                    caller: &own,
                    asked: &asked,
                    file,
                    owner: lookup::test_owner(state, &own),
                    now: worker.now(),
                };
                let plan = planner.plan(named)?;
                let exam = state.exam(ExamId::of(&plan.reply.name));
                let differences = exam.map(|exam| repeat::compare(state, exam, &plan));
                Ok::<_, ServiceError>((plan, differences.unwrap_or_default()))
            })?;
            plan.with_papers_checked(&worker, &own, differences)
        };
        let mut plan = blocking::run(check).await??;
        if caller.examiner().is_some() || plan.reply.unsupervised {
            for batch in &plan.reply.batches {
                let (opens, closes) = (Instant(batch.opens), Instant(batch.closes));
                let mut found =
                    board_days::warnings(service, plan.district, opens..closes, plan.reply.unsupervised);
                found.retain(|one| !plan.reply.warnings.contains(one));
                plan.reply.warnings.extend(found);
            }
        }
        Ok(plan)
    }

    /// Does the checks that open papers, and refuses a request that differs from its test. Blocks the thread.
    fn with_papers_checked(
        mut self,
        service: &Service,
        caller: &Caller,
        mut differences: Vec<Difference>,
    ) -> Result<Self, ServiceError> {
        differences.extend(repeat::compare_questions(service, caller, &mut self)?);
        repeat::check(&self.reply.name, &differences)?;
        for (batch, held) in self.reply.batches.iter_mut().zip(&self.held) {
            (batch.opens, batch.closes) = (held.opens.0, held.closes.0);
        }
        self.first = match self.held.first() {
            Some(batch) => Some(batch.paper),
            None => repeat::unused_draw(service, &self)?,
        };
        if let (Questions::File(file, _), None, None) = (&self.questions, self.owner, self.first)
            && let Some(blueprint) = self.questions.blueprint(&self.reply)
        {
            file.check_enough(service, &blueprint)?;
        }
        Ok(self)
    }
}

impl<'a> Planner<'a> {
    fn plan(&self, named: Option<DistrictId>) -> Result<Plan, ServiceError> {
        let (state, asked) = (self.state, self.asked);
        let (of_people, of_questions) = self.earlier_tests()?;
        let (questions, title) = self.questions(of_questions)?;
        let name = naming::choose(state, self.caller, (asked, &title), self.now)?;
        let first_of = |exam: &'a Exam| state.sittings_of(exam).next();
        let lengths = self.lengths(of_questions.or(of_people).and_then(first_of))?;
        let (duration_ms, unsupervised) = (lengths.duration_ms as u32, lengths.is_unsupervised);
        let before = of_people.or(of_questions).and_then(first_of);
        let district = self.district(named.or(before.and_then(|one| one.districts.first().copied())))?;
        let (mut people, doubts) = self.people(of_people, duration_ms)?;
        for person in &mut people {
            (person.patch.preferences, person.patch.sitting) = (Some(vec![district]), None);
        }
        let repeated = of_people.or(of_questions).into_iter();
        let repeated: Vec<_> = repeated.flat_map(|exam| state.sittings_of(exam)).collect();
        let (id, timing) = (
            ExamId::of(&name),
            Timing::new(asked, lengths.window_ms, &repeated),
        );
        let held = state
            .exam(id)
            .map_or_default(|exam| repeat::held_batches(state, exam));
        let mut batches = batches::divide(asked, lengths, &people)?;
        timing.set(
            &mut batches,
            (state.slips_since(id).unwrap_or(self.now), held.len()),
            self.now,
        );
        let create = state
            .exam(id)
            .is_none()
            .then(|| self.command((&name, &title), district, lengths));
        let shown = |one: &Person| (one.name().to_owned(), one.patch.roll.clone().unwrap_or_default());
        let reply = ClassTestPlan {
            name,
            title,
            district: query::district_name(state, district),
            is_test: self.owner.is_some(),
            unsupervised,
            has_paper: !held.is_empty(),
            exists: state.registration_count(id) > 0,
            electives: questions.electives(state),
            people: people.iter().map(shown).collect(),
            known: people.iter().filter(|one| one.number.is_some()).count(),
            doubts,
            batches,
            duration_ms,
            warnings: self.warnings(district, of_people, &people),
        };
        let plan = Plan {
            reply,
            owner: self.owner,
            people,
            questions,
            timing,
            district,
            options: self.options(lengths),
            create: create.transpose()?,
            held,
            first: None,
        };
        if !plan.reply.exists {
            self.check_steps(&plan)?;
        }
        Ok(plan)
    }

    /// `earlier` is the test that `people` were taken from.
    fn warnings(&self, district: DistrictId, earlier: Option<&Exam>, people: &[Person]) -> Vec<String> {
        let (state, mut all) = (self.state, Vec::new());
        if !is_served(state, district) {
            let place = query::district_name(state, district);
            all.push(format!(
                "{place} has no exam server of its own; add one before the test starts"
            ));
        }
        all.extend(other_districts(state, district, people));
        let keeps_slip = |exam: &Exam, one: &Person| {
            one.number
                .is_some_and(|id| state.registered(exam.id(), id).is_some())
        };
        if let Some(exam) = earlier.filter(|exam| !people.iter().all(|one| keeps_slip(exam, one))) {
            all.push(format!(
                "slips of “{}” that are another examiner's do not open this test; hand out its own slips",
                exam.settings.title
            ));
        }
        all
    }

    /// Refuses what planning the batches or registering the people would refuse.
    fn check_steps(&self, plan: &Plan) -> Result<(), ServiceError> {
        let (state, reply, exam) = (self.state, &plan.reply, ExamId::of(&plan.reply.name));
        plan.timing
            .check(plan.held.len()..reply.batches.len(), self.now)?;
        if plan.held.is_empty() {
            plan.questions.check_usable(state, self.owner, exam)?;
        }
        let (timetable, any) = (state.timetable_for(exam), Electives::new());
        for person in &plan.people {
            // A known person's electives are reduced to those that are offered.
            let offered = if person.is_carried_over {
                &any
            } else {
                &reply.electives
            };
            checker::check_newcomer(state, (exam, &timetable), &person.patch, offered).map_err(|why| {
                ServiceError::bad_request(format!("mend “{}” in the list: {why}", person.name()))
            })?;
        }
        if reply.unsupervised {
            return Ok(());
        }
        batches::check_free(
            state,
            self.caller,
            (exam, reply.duration_ms),
            &plan.people,
            &reply.batches,
        )
    }

    fn options(&self, lengths: Lengths) -> TestOptions {
        TestOptions {
            closes_itself: self
                .asked
                .closes_itself
                .unwrap_or(self.caller.examiner().is_some() || lengths.is_unsupervised),
            shows_rank: self.asked.shows_rank,
        }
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
            (None, _) => match self.file.clone() {
                Some(file) => (
                    Questions::from_file(state, self.caller, file, asked.draw.clone())?,
                    String::new(),
                ),
                None => (Questions::Missing("name the test's paper or bank"), String::new()),
            },
        };
        match asked.title.trim() {
            "" if usual_title.is_empty() => Err(ServiceError::bad_request("give the test a title")),
            "" => Ok((questions, usual_title)),
            title => Ok((questions, title.to_owned())),
        }
    }

    fn lengths(&self, earlier: Option<&Sitting>) -> Result<Lengths, ServiceError> {
        let asked = AskedLengths {
            minutes: self.asked.minutes,
            grace_minutes: self.asked.grace_minutes,
            unsupervised: self.asked.unsupervised,
            open_days: self.asked.open_days,
        };
        let lengths = asked.resolve(earlier.map(|one| Lengths {
            is_unsupervised: self.state.is_unsupervised_sitting(one.id),
            duration_ms: one.duration_ms.into(),
            window_ms: one.closes.since_ms(one.opens),
        }))?;
        if !(1..=i64::from(MINUTES_MAX) * MINUTE_MS).contains(&lengths.duration_ms) {
            return Err(ServiceError::bad_request("give 1 to 1,440 minutes to answer"));
        }
        let is_long = lengths.window_ms + lengths.duration_ms > state::examiners::BATCH_MS_MAX;
        if is_long && self.caller.examiner().is_some() && !lengths.is_unsupervised {
            return Err(ServiceError::bad_request(
                "a batch lasts at most 12 hours, with its minutes of grace and twice the minutes to answer, for extra time; give fewer minutes",
            ));
        }
        Ok(lengths)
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
        let reader = ListReader {
            state,
            caller,
            owner,
            duration_ms,
        };
        let Some(exam) = earlier else {
            let names = match &self.asked.people {
                ClassPeople::List(names) => names.clone(),
                ClassPeople::Earlier(_) => Vec::new(),
            };
            return reader.read(names);
        };
        let numbers = state.candidates_in(exam.id(), None);
        let why = if numbers.len() > SLIPS_MAX {
            "are too many for a class test"
        } else if owner.is_none()
            && numbers
                .iter()
                .any(|id| state.side_of_number(*id) != state::examiners::Side::Board)
        {
            "belong to tests, and this will be an exam that officers run"
        } else {
            let people = numbers.into_iter().filter_map(|id| reader.copy(exam, id));
            return Ok((people.collect(), Vec::new()));
        };
        Err(ServiceError::conflict(format!(
            "the people of {} {why}; give a new list",
            exam.name
        )))
    }

    /// Returns the command that creates the exam, after the state has checked it.
    fn command(
        &self,
        (name, title): (&str, &str),
        district: DistrictId,
        lengths: Lengths,
    ) -> Result<Command, ServiceError> {
        let settings = ExamSettings {
            title: title.to_owned(),
            board: self.state.default_board_name(),
            report_before_minutes: 0,
        };
        let (name, options) = (name.to_owned(), self.options(lengths));
        let command = match self.owner {
            Some(owner) => {
                let new = NewTest {
                    name,
                    settings,
                    owner,
                    district,
                    options,
                };
                SubjectCommand::Examiners(new.into_command(lengths.is_unsupervised))
            }
            None if options != TestOptions::default() || lengths.is_unsupervised => {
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

/// Warns of the people whose list names another district than the test's.
fn other_districts(state: &State, district: DistrictId, people: &[Person]) -> Vec<String> {
    let (known, mut others) = (districts::known(state), BTreeMap::<_, Vec<_>>::new());
    for person in people {
        let mut columns = person.row.columns.iter();
        let named = columns.find(|(header, _)| import::lists::names::is_district(header));
        if let Some(other) = named
            .and_then(|(_, cell)| known.district(cell))
            .filter(|id| *id != district)
        {
            others.entry(other).or_default().push(person.name());
        }
    }
    let own = query::district_name(state, district);
    let warnings = others.into_iter().map(|(other, names)| {
        let (other, names) = (query::district_name(state, other), first_few(names, 5));
        format!(
            "the list puts {names} in {other}, but they would sit this test in {own} and count there; \
             hold a test for each district, or ask the officers for a programme"
        )
    });
    warnings.collect()
}

pub(crate) fn is_served(state: &State, district: DistrictId) -> bool {
    state
        .nodes_at(district.into())
        .any(|(_, node)| node.contact.is_some())
}
