//! Previews a new round or repeat, seals one paper for each of its slots, and stores it.

use std::sync::Arc;

use ops_api::{
    prepare::{
        banks::{NewDraw, PreviewDraw},
        class_tests::ClassQuestions,
        test_banks::SaveBank,
    },
    programmes::planning::{NewRound, PlanRound, PlanRoundFromFile, RoundPlan},
};
use protocol::{hash::Hash, ids::PaperRef, time::Instant};
use state::{
    State,
    examiners::ExaminerId,
    rounds::{Round, RoundCommand, RoundId},
};

use super::{
    Key,
    draft::{self, Draft, Request},
    find, placement, preview, propose,
};
use crate::{
    Caller, Handler, Service, ServiceError, blocking, lookup,
    prepare::class_tests::{file::QuestionFile, questions::Questions},
};

/// One request for a round or a repeat.
pub(super) struct Planner {
    pub(super) service: Service,
    pub(super) caller: Caller,
    pub(super) programme: ExaminerId,
    /// The hash of all that the request says.
    hash: Hash,
    confirmed: bool,
}

impl Handler for PlanRound {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let planner = Planner::new(
            (service, caller),
            &self.programme,
            (&self.body, &[]),
            self.confirmed,
        )?;
        Box::pin(planner.plan_round(self.body, None)).await
    }
}

impl Handler for PlanRoundFromFile {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (asked, file) = self.split().map_err(|why| ServiceError::bad_request(why.0))?;
        let planner = Planner::new(
            (service, caller),
            &self.programme,
            (&asked, &file.body.0),
            self.confirmed,
        )?;
        Box::pin(planner.plan_round(asked, Some(file))).await
    }
}

/// Fails with the first reason for which a preview refuses its request.
pub(super) fn check_allowed(plan: &RoundPlan) -> Result<(), ServiceError> {
    plan.refusals
        .first()
        .map_or(Ok(()), |why| Err(ServiceError::conflict(why)))
}

impl Planner {
    pub(super) fn new(
        (service, caller): (Service, Caller),
        programme: &str,
        (asked, file): (&impl serde::Serialize, &[u8]),
        confirmed: bool,
    ) -> Result<Self, ServiceError> {
        let programme = lookup::programme(&service, programme)?;
        if caller.examiner() != Some(programme) {
            return Err(ServiceError::forbidden(
                "only a programme's managers plan its rounds",
            ));
        }
        let json = serde_json::to_vec(asked).map_err(ServiceError::fault)?;
        Ok(Self {
            service,
            caller,
            programme,
            hash: Hash::blake3(&[&json[..], &Hash::blake3(file).0].concat()),
            confirmed,
        })
    }

    async fn plan_round(self, asked: NewRound, file: Option<SaveBank>) -> Result<RoundPlan, ServiceError> {
        let _turn = self.turn().await;
        if let Some(plan) = self.earlier().await? {
            return Ok(plan);
        }
        let mut request = self.request(asked, None)?;
        request.file = blocking::run(move || file.map(QuestionFile::read).transpose())
            .await??
            .map(Arc::new);
        self.plan(request).await
    }

    /// Makes a second press wait for the first, so that it finds that round.
    pub(super) async fn turn(&self) -> Option<tokio::sync::MutexGuard<'_, ()>> {
        if !self.confirmed {
            return None;
        }
        Some(self.service.caches.creating_test.lock().await)
    }

    /// Describes the round that this very request has planned before, if it can still be sat.
    pub(super) async fn earlier(&self) -> Result<Option<RoundPlan>, ServiceError> {
        let (service, programme, now) = (self.service.clone(), self.programme, self.service.now());
        let found = service.centre.read(|state| {
            let mut all = state
                .rounds(programme)
                .filter(|(_, round)| round.request == self.hash);
            let found = all.rfind(|(id, round)| is_to_be_sat(state, (programme, *id), round, now));
            found.map(|(id, round)| (id, round.clone()))
        });
        let describe = move |(id, round): (RoundId, Round)| RoundPlan {
            is_done: true,
            refusals: Vec::new(),
            ..preview::describe(&service, (programme, id), &round, |test| !test.people.is_empty())
        };
        blocking::run(move || found.map(describe)).await
    }

    /// Resolves a request's names. `repeated` is the number of the round that it repeats.
    pub(super) fn request(&self, asked: NewRound, repeated: Option<u16>) -> Result<Request, ServiceError> {
        let (service, programme) = (&self.service, self.programme);
        let (name, id) = service.centre.read(|state| {
            (
                state.examiner_name(programme).to_owned(),
                state.next_round(programme, repeated),
            )
        });
        let same_as = match &asked.questions {
            Some(ClassQuestions::SameAs(round)) => Some(find(service, &name, round)?.1),
            Some(ClassQuestions::Papers(_)) | None => None,
        };
        let audience = asked
            .audience
            .as_ref()
            .map(|one| draft::audience(service, programme, one));
        Ok(Request {
            key: (programme, id),
            audience: audience.transpose()?,
            asked,
            same_as,
            file: None,
        })
    }

    pub(super) async fn plan(&self, request: Request) -> Result<RoundPlan, ServiceError> {
        let (service, caller, key) = (self.service.clone(), self.caller.clone(), request.key);
        let check = move || {
            let draft = service
                .centre
                .read(|state| request.draft(state, &caller, service.now()))?;
            let plan = preview::describe(&service, key, &draft.round, preview::gets_time);
            Ok::<_, ServiceError>((draft, plan))
        };
        let (
            Draft {
                mut round,
                questions,
                source,
            },
            mut plan,
        ) = blocking::run(check).await??;
        plan.questions = source;
        let (service, caller, title) = (&self.service, &self.caller, round.title.clone());
        let order = (Some(self.programme), title.as_str(), round.slots.len());
        if !self.confirmed {
            (plan.bank, plan.file_warnings) =
                Box::pin(questions.preview_file(service, caller, order)).await?;
            plan.refusals.extend(self.shortage(&questions, &round).await?);
            return Ok(plan);
        }
        check_allowed(&plan)?;
        let (questions, warnings) = Box::pin(questions.seal_file(service, caller, order)).await?;
        let drawn = service
            .centre
            .read(|state| self.unused_draw(state, &questions, &round));
        let papers = Box::pin(questions.seal(service, caller, order, drawn)).await?;
        for (slot, paper) in round.slots.iter_mut().zip(papers.iter().cycle()) {
            slot.paper = *paper;
        }
        round.request = self.hash;
        propose(service, caller, RoundCommand::Plan(key.0, key.1, round.into())).await?;
        let is_applied = |state: &State| {
            state
                .round(key.0, key.1)
                .filter(|one| !one.is_cancelled)
                .map(drop)
        };
        service.wait_until_applied(is_applied).await?;
        (plan.is_done, plan.file_warnings) = (true, warnings);
        Ok(plan)
    }

    /// Says what a bank lacks for the draw.
    async fn shortage(&self, questions: &Questions, round: &Round) -> Result<Option<String>, ServiceError> {
        let (Questions::Drawn(sources, _), Some(blueprint)) = (
            questions,
            questions.blueprint_for(&round.title, round.slots.len()),
        ) else {
            return Ok(None);
        };
        let sources = sources.iter().map(ToString::to_string).collect();
        let preview = PreviewDraw {
            body: NewDraw { sources, blueprint },
        };
        Ok(Box::pin(preview.run(self.service.clone(), self.caller.clone()))
            .await?
            .shortage())
    }

    /// Returns the first paper of the programme's last draw, if an interrupted request made it for this round.
    fn unused_draw(&self, state: &State, questions: &Questions, round: &Round) -> Option<PaperRef> {
        let (Questions::Drawn(sources, _), Some(mut wanted)) = (
            questions,
            questions.blueprint_for(&round.title, round.slots.len()),
        ) else {
            return None;
        };
        let draw = state.paper_draw(state.draws_of_examiner(self.programme).last()?)?;
        wanted.reuse |= draw.blueprint.reuse;
        let mut slots = state.rounds(self.programme).flat_map(|(_, one)| &one.slots);
        let is_used = slots.any(|slot| draw.papers.contains(&slot.paper))
            || draw
                .papers
                .iter()
                .any(|paper| state.sittings_on(*paper).next().is_some());
        let is_same = draw.blueprint == wanted && draw.sources == sources.iter().copied().collect();
        let is_whole = draw.papers.len() == round.slots.len();
        draw.papers
            .first()
            .copied()
            .filter(|_| is_same && is_whole && !is_used)
    }
}

fn is_to_be_sat(state: &State, (programme, id): Key, round: &Round, now: Instant) -> bool {
    let all = state.tests_of_round(programme, id);
    let mut tests = all.filter_map(|exam| state.round_terms(exam)).peekable();
    if tests.peek().is_none() {
        return placement::has_time_left(round, now);
    }
    !round.is_cancelled
        && tests.any(|terms| {
            terms.takes_place() && now < terms.closes() && state.closing_of(terms.original).is_none()
        })
}
