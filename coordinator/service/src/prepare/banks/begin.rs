//! Begins a draw: the board's by its officers' approval, and a test's at once. The leader's dealer then seals the papers.

use std::{collections::BTreeSet, time::Duration};

use exams::blueprint::Blueprint;
use ops_api::{ActKind, Decided};
use protocol::ids::PaperRef;
use state::{
    Act, Command, State, SubjectCommand,
    banks::BankCommand,
    examiners::{ExaminerCommand, ExaminerId, Side},
};

use super::supply;
use crate::{Caller, Service, ServiceError, access::approvals};

const POLL_EVERY: Duration = Duration::from_millis(100);
const POLLS_MAX: usize = 600;

/// Draws papers for `owner`, or for the board with `None`, and returns them once they are sealed. An examiner always draws
/// for herself. A bank that has got a mended file since is drawn from that file, as a make-up needs.
pub(crate) async fn draw_for(
    service: &Service,
    caller: &Caller,
    owner: Option<ExaminerId>,
    sources: BTreeSet<PaperRef>,
    blueprint: Blueprint,
) -> Result<Vec<PaperRef>, ServiceError> {
    let owner = caller.examiner().or(owner);
    let sources = service
        .centre
        .read(|state| with_mended_files(state, owner, sources));
    let (_, number) = draw(service, caller, owner, sources, blueprint).await?;
    let number = number.ok_or_else(|| {
        ServiceError::conflict("the draw waits for a second officer; go on when its papers are sealed")
    })?;
    for _ in 0..POLLS_MAX {
        let ended = service
            .centre
            .read(|state| state.paper_draw(number).filter(|one| !one.is_running()).cloned());
        if let Some(ended) = ended {
            return ended
                .failure
                .map_or(Ok(ended.papers), |why| Err(ServiceError::conflict(why)));
        }
        tokio::time::sleep(POLL_EVERY).await;
    }
    Err(ServiceError::unavailable(
        "the main server is busy with other draws, and has not sealed these papers yet; try again in a few minutes",
    ))
}

fn with_mended_files(
    state: &State,
    owner: Option<ExaminerId>,
    sources: BTreeSet<PaperRef>,
) -> BTreeSet<PaperRef> {
    let current = |paper| match state.test_bank_of(paper) {
        Some(bank)
            if (bank.owner.is_none() || bank.owner == owner)
                && bank.former.contains(&paper)
                && !bank.file.papers.is_empty() =>
        {
            bank.file.papers.clone()
        }
        Some(_) | None => BTreeSet::from([paper]),
    };
    sources.into_iter().flat_map(current).collect()
}

/// Begins a draw for `owner`, or approves a draw of the board. Returns its number, unless it waits for a second officer.
pub(super) async fn draw(
    service: &Service,
    caller: &Caller,
    owner: Option<ExaminerId>,
    sources: BTreeSet<PaperRef>,
    blueprint: Blueprint,
) -> Result<(Decided, Option<u32>), ServiceError> {
    service.has_room()?;
    let blueprint = supply::with_shared_reuse(service, &sources, blueprint);
    if owner.is_some() {
        supply::check(&supply::preview(service, owner, &sources, &blueprint).await?)?;
    }
    // A draw is recognised by its request, so two equal requests must not overlap.
    let _turn = service.caches.numbering_draw.lock().await;
    let last = service
        .centre
        .read(|state| state.paper_draws().next_back().map_or(0, |(number, _)| number));
    let decided = if let Some(owner) = owner {
        let draw = ExaminerCommand::Draw(owner, sources.clone(), blueprint.clone().into());
        let command = Command::Subject(SubjectCommand::Examiners(draw));
        service.propose(caller, command).await?;
        Decided {
            kind: ActKind::Draw,
            paper: None,
            what: format!("draw papers: {}", blueprint.title),
            done: true,
            changed: true,
            first: None,
            request: None,
            also: Vec::new(),
        }
    } else {
        let draw = BankCommand::Draw(sources.clone(), blueprint.clone().into());
        approvals::decide(service, caller, Act::Subject(SubjectCommand::Banks(draw))).await?
    };
    if !decided.done {
        return Ok((decided, None));
    }
    let side = owner.map_or(Side::Board, Side::Examiner);
    let begun = service.wait_until_applied(|state| {
        let mut newer = state.paper_draws().rev().take_while(|(number, _)| *number > last);
        let own = newer.find(|(number, draw)| {
            state.side_of_draw(*number) == side && draw.sources == sources && draw.blueprint == blueprint
        });
        own.map(|(number, _)| number)
    });
    Ok((decided, Some(begun.await?)))
}
