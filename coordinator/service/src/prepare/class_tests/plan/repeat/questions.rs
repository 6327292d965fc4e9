//! Finds out whether papers that an earlier request sealed have the questions that this one asks for. Everything here blocks
//! the thread.

use std::collections::BTreeSet;

use exams::blueprint::Blueprint;
use protocol::ids::PaperRef;
use state::{State, banks::Draw, examiners::Side};

use super::Difference;
use crate::{
    Caller, Service, ServiceError,
    prepare::{
        class_tests::{file::have_same_texts, plan::Plan, questions::Questions},
        papers::{answer_key, publish, unsealed},
        pools::Pool,
        test_banks,
    },
};

const KEY_NOT_COMPARED: &str = "the exam has these questions already, and keeps its key. The file's key was not compared with that, because it is sealed";

/// Compares the papers of the batches that exist. A key that the caller may not read is left out, because the answer would
/// confirm a guess. The plan then gets a warning.
pub(in crate::prepare::class_tests) fn compare_questions(
    service: &Service,
    caller: &Caller,
    plan: &mut Plan,
) -> Result<Option<Difference>, ServiceError> {
    let Some(first) = plan.held.first().map(|batch| batch.paper) else {
        return Ok(None);
    };
    let (is_own, draw) = service
        .centre
        .read(|state| (unsealed::is_own(state, caller, first), draw_of(state, first)));
    let papers = || plan.held.iter().map(|batch| batch.paper);
    let is_same = match (&plan.questions, plan.questions.blueprint(&plan.reply)) {
        (Questions::Missing(_), _) => true,
        (_, Some(blueprint)) => match draw {
            Some(draw) if papers().all(|paper| draw.papers.contains(&paper)) => {
                is_drawn_as(service, (&plan.questions, &blueprint), &draw, is_own)?
            }
            _ => false,
        },
        (Questions::Whole(sources), None) => {
            let pairs: BTreeSet<_> = papers().zip(sources.iter().copied().cycle()).collect();
            let each = pairs.into_iter().map(|(held, source)| {
                Ok(held == source || (is_own && is_copy(service, plan, held, source)?))
            });
            !each.collect::<Result<Vec<_>, ServiceError>>()?.contains(&false)
        }
        (questions, None) => are_sources(service, questions, &papers().collect(), is_own)?,
    };
    if is_same && !is_own && matches!(plan.questions, Questions::File(..)) {
        plan.reply.warnings.push(KEY_NOT_COMPARED.into());
    }
    Ok((!is_same).then(|| Difference("it has other questions or keys".into(), "replace its paper")))
}

/// Returns the first paper of a draw that an interrupted request made for this test. Drawing again would use more questions up.
pub(in crate::prepare::class_tests) fn unused_draw(
    service: &Service,
    plan: &Plan,
) -> Result<Option<PaperRef>, ServiceError> {
    let Some((owner, blueprint)) = plan.owner.zip(plan.questions.blueprint(&plan.reply)) else {
        return Ok(None);
    };
    let newest = service.centre.read(|state| {
        let is_unused = |paper: &PaperRef| {
            state.sittings_on(*paper).next().is_none()
                && state.withdrawal(*paper).is_none()
                && !state.is_released(*paper)
        };
        let found = Pool::of_owner(Some(owner))
            .draws(state)
            .into_iter()
            .rfind(|(number, draw)| {
                draw.blueprint.title == blueprint.title
                    && state.side_of_draw(*number) == Side::Examiner(owner)
                    && draw.papers.len() == usize::from(blueprint.papers)
                    && draw.papers.iter().all(is_unused)
            });
        found.map(|(_, draw)| draw.clone())
    });
    match newest {
        Some(draw) if is_drawn_as(service, (&plan.questions, &blueprint), &draw, true)? => {
            Ok(draw.papers.first().copied())
        }
        _ => Ok(None),
    }
}

fn draw_of(state: &State, paper: PaperRef) -> Option<Draw> {
    state.paper_draw(state.draw_of(paper)?).cloned()
}

fn is_drawn_as(
    service: &Service,
    (questions, blueprint): (&Questions, &Blueprint),
    draw: &Draw,
    with_keys: bool,
) -> Result<bool, ServiceError> {
    let held = &draw.blueprint;
    Ok(
        (held.papers, &held.rows, &held.penalty) == (blueprint.papers, &blueprint.rows, &blueprint.penalty)
            && are_sources(service, questions, &draw.sources, with_keys)?,
    )
}

/// Whether `papers` are those that `questions` names, or its file when it is sealed.
fn are_sources(
    service: &Service,
    questions: &Questions,
    papers: &BTreeSet<PaperRef>,
    with_keys: bool,
) -> Result<bool, ServiceError> {
    match questions {
        Questions::File(file, _) if with_keys => file.is_sealed_as(service, papers),
        Questions::File(file, _) => file.has_texts_of(service, papers),
        Questions::Whole(own) | Questions::Drawn(own, _) => {
            Ok(own.iter().copied().collect::<BTreeSet<_>>() == *papers)
        }
        Questions::Missing(_) => Ok(false),
    }
}

/// Whether `held` has the questions of `source`, apart from those that the owner has dropped. Corrections reach the copies of
/// a bank or of an earlier test at different times, so the keys count only for a paper that was uploaded for this request.
fn is_copy(service: &Service, plan: &Plan, held: PaperRef, source: PaperRef) -> Result<bool, ServiceError> {
    let corrected = plan
        .owner
        .map(|owner| test_banks::corrections(service, owner, source));
    let dropped = corrected.transpose()?.unwrap_or_default().faulty;
    let texts = |paper| {
        let mut opened = publish::opened(service, paper)?;
        opened.items.retain(|item| !dropped.contains(&item.no));
        Ok::<_, ServiceError>(opened)
    };
    let is_upload = service
        .centre
        .read(|state| state.test_bank_of(source).is_none() && state.sittings_on(source).next().is_none());
    let keys = |paper| answer_key::newest(service, paper).map(|set| set.common.items);
    Ok(have_same_texts(&texts(held)?, texts(source)?) && (!is_upload || keys(held)? == keys(source)?))
}
