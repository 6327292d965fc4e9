//! Lists the tests, and changes their options and examiners.

use std::collections::BTreeSet;

use ops_api::{
    Decided, Paging, Permission, SittingRow,
    access::examiners::{
        self as api, FindTest, FoundTest, GiveTest, ListTests, SetColleagues, SetTestOptions, TESTS_AT_ONCE,
        TestBatch, TestList, TestRow,
    },
};
use protocol::{
    exam::ExamId,
    ids::{DistrictId, PaperRef, SittingId},
    sitting::Sitting,
    time::Instant,
};
use state::{
    Act, State, SubjectCommand,
    exam::Exam,
    examiners::{ExaminerCommand, ExaminerId, Test, TestOptions},
};

use crate::{
    Caller, Handler, Service, ServiceError, access::approvals, close::endings, exam_day::board_days, lookup,
    machines::districts, programmes::listed_rounds, query,
};

impl Handler for ListTests {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (scope, now) = (caller.scope(Permission::Status), service.now());
        let sees_all = caller.examiner().is_some() || caller.has(Permission::Records);
        let only = self.exam.map(|name| ExamId::of(&name.to_ascii_lowercase()));
        let paging = Paging::new(self.skip, self.limit, TESTS_AT_ONCE)?;
        let district = self
            .district
            .map(|name| districts::find(&service, &name))
            .transpose()?;
        let is_wanted = |id: DistrictId| scope.sees(id) && district.is_none_or(|only| only == id);
        Ok(service.centre.read(|state| {
            let is_listed = |id: ExamId| {
                lookup::reaches(state, &caller, id)
                    && state.test(id).is_some_and(|test| is_wanted(test.district))
            };
            let all = match only {
                Some(id) => Vec::from_iter(state.exam(id).filter(|_| is_listed(id))),
                None => state.exams_where(|id| state.round_test(id).is_none() && is_listed(id)),
            };
            let rows = paging.rows(&all).filter_map(|exam| {
                let test = state.test(exam.id())?;
                let brief = brief_row(state, exam, test, now);
                Some(if sees_all {
                    whole_row(state, (exam, test), brief, now)
                } else {
                    brief
                })
            });
            TestList {
                tests: rows.collect(),
                total: all.len() as u64,
                rounds: match (only, self.skip) {
                    (None, None | Some(0)) => listed_rounds::newest(state, &caller, is_wanted),
                    _ => Vec::new(),
                },
            }
        }))
    }
}

impl Handler for FindTest {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let paper = self.paper.and_then(|text| text.parse::<PaperRef>().ok());
        let (named, now) = (self.exam.map(|name| name.to_ascii_lowercase()), service.now());
        let sitting = self.sitting;
        Ok(service.centre.read(|state| {
            let id = named
                .as_deref()
                .map(ExamId::of)
                .or_else(|| state.sitting(sitting?)?.exam())
                .or_else(|| state.sittings_on(paper?).filter_map(Sitting::exam).last())
                .filter(|id| state.test(*id).is_some() && lookup::reaches(state, &caller, *id))?;
            let papers: BTreeSet<PaperRef> = state.sittings_in(Some(id)).map(|one| one.paper).collect();
            Some(FoundTest {
                exam: super::row(state, state.exam(id)?, now),
                papers: query::papers(state, |paper| papers.contains(&paper)),
            })
        }))
    }
}

impl Handler for SetTestOptions {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let exam = lookup::exam(&service, &self.exam)?.id();
        let held = service
            .centre
            .read(|state| state.test(exam).map(|test| test.options))
            .unwrap_or_default();
        let options = TestOptions {
            closes_itself: self.body.closes_itself.unwrap_or(held.closes_itself),
            shows_rank: self.body.shows_rank.unwrap_or(held.shows_rank),
        };
        decide(&service, &caller, ExaminerCommand::SetOptions(exam, options)).await
    }
}

impl Handler for SetColleagues {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let exam = lookup::exam(&service, &self.exam)?.id();
        let names = self.body.names.iter().map(|name| examiner_named(&service, name));
        let colleagues = names.collect::<Result<BTreeSet<_>, _>>()?;
        decide(
            &service,
            &caller,
            ExaminerCommand::SetColleagues(exam, colleagues),
        )
        .await
    }
}

impl Handler for GiveTest {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let exam = lookup::exam(&service, &self.exam)?.id();
        let owner = examiner_named(&service, &self.body.examiner)?;
        decide(&service, &caller, ExaminerCommand::Give(exam, owner)).await
    }
}

/// Builds the part of a test's row that every role may see.
fn brief_row(state: &State, exam: &Exam, test: &Test, now: Instant) -> TestRow {
    let row = super::row(state, exam, now);
    let batch = |one: SittingRow| {
        let sitting = SittingId(one.id);
        TestBatch {
            sitting,
            title: one.title,
            opens: one.opens,
            closes: one.closes,
            is_blocked: board_days::warning(state, sitting, now).is_some(),
        }
    };
    let mut batches: Vec<_> = row.joined_sittings().into_iter().map(batch).collect();
    batches.sort_by_key(|one| (one.opens, one.sitting));
    TestRow {
        name: row.name,
        title: row.title,
        district: query::district_name(state, test.district),
        is_blocked: batches.iter().any(|one| one.is_blocked),
        batches,
        step: row.step,
        is_hidden: row.is_hidden,
        unsupervised: row.unsupervised,
        round: state
            .round_test(exam.id())
            .and_then(|place| listed_rounds::name(state, test.owner, place.round)),
        ..TestRow::default()
    }
}

fn whole_row(state: &State, (exam, test): (&Exam, &Test), brief: TestRow, now: Instant) -> TestRow {
    let name = |id: &ExaminerId| state.examiner_name(*id).to_owned();
    // A colleague whose account was removed is left out, so that the list can be sent back with a name added.
    let colleagues = test.colleagues.iter().filter(|id| state.examiner(**id).is_some());
    TestRow {
        owner: (test.owner != ExaminerId::OFFICER).then(|| name(&test.owner)),
        colleagues: colleagues.map(name).collect(),
        options: api::TestOptions {
            closes_itself: test.options.closes_itself,
            shows_rank: test.options.shows_rank,
        },
        registered: state.registration_count(exam.id()),
        held_marks: state
            .held_marks(exam.id())
            .map_or(0, |held| held.all().len() as u64),
        waits_for_examiner: endings::waits_for_examiner(state, exam.id(), now),
        has_exposed_slips: state.has_exposed_slips(exam.id()),
        group: state.round_test(exam.id()).map(|place| {
            let batch = brief.batches.first().map(|one| one.title.clone());
            let parts = place.group.trainer.iter().map(name).chain(batch);
            parts.collect::<Vec<_>>().join(", ")
        }),
        ..brief
    }
}

/// The error is the same for an account with roles as for none, so that an examiner learns no names of the staff.
fn examiner_named(service: &Service, name: &str) -> Result<ExaminerId, ServiceError> {
    let found = service.centre.read(|state| {
        let account = state.account(name).ok().filter(|one| one.profile.is_examiner());
        account.map(|one| ExaminerId(one.number))
    });
    found.ok_or_else(|| {
        ServiceError::not_found(format!(
            "there is no examiner {}; give the name with which they sign in",
            name.escape_debug()
        ))
    })
}

async fn decide(
    service: &Service,
    caller: &Caller,
    command: ExaminerCommand,
) -> Result<Decided, ServiceError> {
    approvals::decide(service, caller, Act::Subject(SubjectCommand::Examiners(command))).await
}
