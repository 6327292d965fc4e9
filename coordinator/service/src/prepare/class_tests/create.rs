//! Creates a class test with the commands that a board gives one by one. Each step that is already done is skipped, so
//! repeating a request completes an interrupted one.

use std::collections::BTreeMap;

use ops_api::{
    CreateSitting, Decided,
    prepare::{
        class_tests::{ClassTestPlan, CreateClassTest, CreateTestFromFile, CreatedClassTest, NewClassTest},
        sittings::PlanSitting,
        test_banks::SaveBank,
    },
};
use protocol::{exam::ExamId, ids::PaperRef, sitting::Sitting, time::Instant};
use state::{Act, State};

use super::{check_decides, plan::Plan, questions::Questions, release_at};
use crate::{Caller, Handler, Service, ServiceError, access::approvals, prepare::exams::class_list};

impl Handler for CreateClassTest {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        Box::pin(create(&service, &caller, self.body, None)).await
    }
}

impl Handler for CreateTestFromFile {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (asked, file) = self.split().map_err(|why| ServiceError::bad_request(why.0))?;
        if self.confirmed {
            return Box::pin(create(&service, &caller, asked, Some(file))).await;
        }
        let plan = Plan::new(&service, &caller, asked, Some(file)).await?;
        let order = (plan.owner, plan.reply.title.as_str(), plan.reply.batches.len());
        let (bank, warnings) = match plan.first {
            None => Box::pin(plan.questions.preview_file(&service, &caller, order)).await?,
            Some(_) => (None, Vec::new()),
        };
        Ok(CreatedClassTest {
            plan: plan.reply,
            releases: Vec::new(),
            bank,
            warnings,
        })
    }
}

async fn create(
    service: &Service,
    caller: &Caller,
    asked: NewClassTest,
    file: Option<SaveBank>,
) -> Result<CreatedClassTest, ServiceError> {
    service.centre.read(|state| check_decides(state, caller))?;
    let _turn = service.caches.creating_test.lock().await;
    let names_questions = asked.questions.is_some();
    let Plan {
        reply: mut plan,
        owner,
        mut people,
        mut questions,
        timing,
        create,
        held,
        first,
        ..
    } = Plan::new(service, caller, asked, file).await?;
    check_settled(&plan)?;
    if let (Questions::Missing(why), true) = (&questions, names_questions) {
        return Err(ServiceError::bad_request(*why));
    }
    // The papers come first, so that no exam is left behind if a bank has too few questions.
    let (id, mut papers, mut warnings) = (ExamId::of(&plan.name), Vec::new(), Vec::new());
    if held.len() < plan.batches.len() {
        let order = (owner, plan.title.as_str(), plan.batches.len());
        if first.is_none() {
            (questions, warnings) = Box::pin(questions.seal_file(service, caller, order)).await?;
        }
        papers = Box::pin(questions.seal(service, caller, order, first)).await?;
    }
    if let Some(command) = create {
        service.propose(caller, command).await?;
    }
    let exam = service
        .wait_until_applied(|state| state.exam(id).cloned())
        .await?;
    if held.is_empty() {
        let created = class_list::use_slips(service, caller, &exam, people.len()).await?;
        timing.set(&mut plan.batches, (created, 0), service.now());
    }
    for request in sittings(&plan, &papers).into_iter().skip(held.len()) {
        Box::pin(request.run(service.clone(), caller.clone())).await?;
    }
    let planned = service.centre.read(|state| batches_of(state, id));
    // The names come before the release. Otherwise a test that starts at once would list them as changes during the exam.
    if !plan.exists {
        for (batch, sitting) in plan.batches.iter().zip(&planned) {
            for place in &batch.people {
                people[*place].patch.sitting = (plan.batches.len() > 1).then_some(sitting.id);
            }
        }
        Box::pin(class_list::register(service, caller, &exam, people)).await?;
    }
    let releases = Box::pin(release(service, caller, &planned)).await?;
    Ok(CreatedClassTest {
        plan,
        releases,
        bank: None,
        warnings,
    })
}

fn check_settled(plan: &ClassTestPlan) -> Result<(), ServiceError> {
    if plan.people.is_empty() {
        return Err(ServiceError::bad_request(
            "the list has no name; give at least one person",
        ));
    }
    match plan.doubts.iter().find(|doubt| doubt.keeps.is_none()) {
        Some(doubt) => Err(ServiceError::conflict(format!(
            "the ID {} was that of {}, and now has the name {}; say which name is right if it is the same person, or else mend the list",
            doubt.id, doubt.known, doubt.listed
        ))),
        None => Ok(()),
    }
}

/// Returns an exam's sittings in the order of their planning, without reserves and resits.
fn batches_of(state: &State, exam: ExamId) -> Vec<Sitting> {
    let own = state.sittings_in(Some(exam));
    let mut all: Vec<_> = own
        .filter(|one| state.replacement(one.id).is_none())
        .cloned()
        .collect();
    all.sort_by_key(|one| one.id);
    all
}

fn sittings(plan: &ClassTestPlan, papers: &[PaperRef]) -> Vec<PlanSitting> {
    let all = plan.batches.iter().zip(papers.iter().cycle());
    all.map(|(batch, paper)| PlanSitting {
        body: CreateSitting {
            paper: paper.to_string(),
            title: batch.title.clone(),
            opens: batch.opens,
            closes: batch.closes,
            duration_ms: plan.duration_ms,
            districts: vec![plan.district.clone()],
            batch: String::new(),
            node_max: String::new(),
            reserve: None,
            exam: Some(plan.name.clone()),
        },
    })
    .collect()
}

/// Releases each paper at the first opening of its batches, unless that is decided or requested already. Where two officers
/// decide, this is the first approval.
async fn release(
    service: &Service,
    caller: &Caller,
    batches: &[Sitting],
) -> Result<Vec<Decided>, ServiceError> {
    let mut openings = BTreeMap::<PaperRef, Instant>::new();
    for batch in batches {
        let opens = openings.entry(batch.paper).or_insert(batch.opens);
        *opens = batch.opens.min(*opens);
    }
    let mut all = Vec::new();
    for (paper, opens) in openings {
        let now = service.now();
        if !service.centre.read(|state| is_decided(state, paper, now)) {
            all.push(approvals::decide(service, caller, release_at(paper, opens, now)).await?);
        }
    }
    Ok(all)
}

fn is_decided(state: &State, paper: PaperRef, now: Instant) -> bool {
    let is_asked =
        |act: &Act| matches!(act, Act::Release(own) | Act::Schedule { paper: own, .. } if *own == paper);
    state.is_released(paper)
        || state.withdrawal(paper).is_some()
        || state.schedule(paper).is_some()
        || state.pending_requests(now).any(|row| is_asked(&row.act))
}
