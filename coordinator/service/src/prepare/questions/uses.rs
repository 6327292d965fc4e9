//! Finds where questions have been: in which draws, and in which papers that people have seen.
//!
//! A count of the unused questions with a rare tag would tell their setter whether one was drawn. So each draw is also
//! rehearsed with a fixed seed, and replies count the rehearsal's questions until all the draw's papers are released.

use std::collections::{BTreeSet, HashMap, HashSet};

use ops_api::prepare::sittings::RepeatedQuestions;
use protocol::ids::{ItemNo, PaperRef, PaperVersion};
use state::{State, examiners::Side};

use super::{
    Reader, crossing,
    index::{self, Print},
    known,
};
use crate::{Service, ServiceError, prepare::pools::Pool};

/// Returns those of the `asked` fingerprints that any draw has dealt, or that stood in a paper that was released or
/// sat.
pub(super) fn used(
    service: &Service,
    pool: Pool,
    asked: &HashSet<u64>,
    reader: Reader,
) -> Result<HashSet<u64>, ServiceError> {
    let now = service.now();
    let (draws, papers): (Vec<_>, _) = service.centre.read(|state| {
        let draws = pool.draws(state).into_iter();
        let draws = draws.map(|(number, draw)| (number, known::is_secret(state, draw)));
        (draws.collect(), known::seen(state, pool, now))
    });
    let mut found = HashSet::new();
    for (number, is_secret) in draws {
        let dealt = index::of_draw(service, number)?;
        let prints = if is_secret && reader == Reader::Staff {
            &dealt.rehearsed
        } else {
            &dealt.real
        };
        found.extend(prints.iter().copied().filter(|print| asked.contains(print)));
    }
    for paper in papers {
        if drawn_original(service, paper).is_none() {
            let prints = index::of_paper(service, paper);
            found.extend(
                prints
                    .iter()
                    .map(|one| one.hash)
                    .filter(|print| asked.contains(print)),
            );
        }
    }
    Ok(found)
}

/// Returns the questions that `paper` repeats from papers whose answers candidates may know. A reworded question is
/// missed, but another version of the same paper is named even if nothing matches.
///
/// For a sealed paper of a draw, the draw's sources are compared instead, so the count is only an upper bound. It is
/// the same for all the draw's papers, and for every deal.
///
/// An examiner's questions and those of shared banks are meant to be used again, so they get no warning.
pub(crate) fn repeats(service: &Service, paper: PaperRef) -> Result<Option<RepeatedQuestions>, ServiceError> {
    let now = service.now();
    let Some((questions, bank, open, sat)) = service.centre.read(|state| {
        let row = state
            .paper(paper)
            .filter(|_| Pool::of_paper(state, paper) == Pool::Board)?;
        let questions = row.outline.items.len();
        let bank = state
            .draw_of(paper)
            .filter(|_| state.has_officers() && !state.is_released(paper))
            .and_then(|number| Some((number, state.paper_draw(number)?.sources.clone())));
        let last_opening = known::last_opening(state, paper).filter(|_| bank.is_none());
        let until = last_opening.map_or(now, |opens| opens.min(now));
        let (open, mut sat): (BTreeSet<_>, BTreeSet<_>) = Pool::Board
            .papers(state)
            .into_iter()
            .partition(|other| known::is_key_open(state, *other, now));
        sat.retain(|other| known::was_sat_by(state, *other, until, now));
        Some((questions, bank, open, sat))
    }) else {
        return Ok(None);
    };
    let mut others = &open | &sat;
    others.remove(&paper);
    if others.is_empty() {
        return Ok(None);
    }
    let draw = bank.as_ref().map(|(number, _)| *number);
    let mut own = numbered(
        service,
        bank.map_or_else(|| BTreeSet::from([paper]), |(_, sources)| sources),
    );
    if service.centre.read(|state| state.side_of_paper(paper)) != Side::Board {
        let shared = crossing::shared_prints(service);
        own.retain(|print, _| !shared.contains(print));
    }
    let dealt = draw.map(|number| index::of_draw(service, number)).transpose()?;
    let dealt: HashSet<u64> = dealt
        .iter()
        .flat_map(|dealt| dealt.real.iter().copied())
        .collect();
    let (mut repeated, mut sources) = (BTreeSet::<usize>::new(), Vec::new());
    for other in others {
        let mut shared = with_keys(service, other);
        shared.retain(|one| own.contains_key(&one.hash));
        if let Some(number) = draw.filter(|_| !shared.is_empty())
            && is_kept_apart(service, number, other, || {
                shared.iter().all(|one| !dealt.contains(&one.hash))
            })
        {
            shared.clear();
        }
        if !shared.is_empty() || other.paper == paper.paper {
            sources.push(other);
        }
        repeated.extend(shared.iter().flat_map(|one| &own[&one.hash]));
    }
    Ok((!sources.is_empty()).then(|| RepeatedQuestions {
        paper: paper.to_string(),
        repeated: repeated.len().min(questions),
        questions,
        is_key_sealed: sources.iter().any(|one| !open.contains(one)),
        is_upper_bound: draw.is_some(),
        sources: sources.iter().map(ToString::to_string).collect(),
    }))
}

/// Returns those of `others` that share a question with any of `papers`. Never pass a paper whose deal is secret.
pub(crate) fn sharing(service: &Service, papers: &[PaperRef], others: &[PaperRef]) -> BTreeSet<PaperRef> {
    let own = numbered(service, papers.iter().copied().collect());
    let shares = |other: &PaperRef| {
        with_keys(service, *other)
            .iter()
            .any(|one| own.contains_key(&one.hash))
    };
    others.iter().copied().filter(shares).collect()
}

/// Pairs each question of `papers` with its first copy, if that is in an earlier one of them. Papers are named by their
/// index in `papers`.
pub(crate) fn in_common(service: &Service, papers: &[PaperRef]) -> BTreeSet<[(usize, ItemNo); 2]> {
    let (mut first, mut pairs) = (HashMap::new(), BTreeSet::new());
    for (index, paper) in papers.iter().enumerate() {
        for question in with_keys(service, *paper).chunk_by(|one, next| one.item == next.item) {
            let own = (index, question[0].item);
            let earliest = question
                .iter()
                .map(|one| *first.entry(one.hash).or_insert(own))
                .min();
            pairs.extend(
                earliest
                    .filter(|(other, _)| *other != index)
                    .map(|earlier| [earlier, own]),
            );
        }
    }
    pairs
}

/// Returns a paper's fingerprints without those of hand-marked questions, which have no answer key to leak.
fn with_keys(service: &Service, paper: PaperRef) -> Vec<Print> {
    let all = index::of_paper(service, paper);
    all.iter().filter(|one| !one.is_marked_by_hand).copied().collect()
}

/// Numbers the questions of `papers`, and maps each fingerprint to the questions that have it. A copy of a question
/// from an earlier one of the papers is left out.
fn numbered(service: &Service, papers: BTreeSet<PaperRef>) -> HashMap<u64, Vec<usize>> {
    let (mut numbers, mut next) = (HashMap::<u64, Vec<usize>>::new(), 0);
    for paper in papers {
        let first_own = next;
        for question in with_keys(service, paper).chunk_by(|one, other| one.item == other.item) {
            let earlier = question
                .iter()
                .find_map(|one| numbers.get(&one.hash)?.first().copied());
            let number = earlier.filter(|number| *number < first_own).unwrap_or(next);
            for one in question {
                numbers.entry(one.hash).or_default().push(number);
            }
            next += 1;
        }
    }
    numbers
}

/// Whether the papers of draw `number` share no question with `other`, whatever the deal was.
///
/// `is_disjoint` looks at the real deal, but only where the rules of draws promise its result, so it reveals nothing.
/// It is false only for a draw of version 0.7.0, which overlooked questions that were sealed again.
fn is_kept_apart(
    service: &Service,
    number: u32,
    other: PaperRef,
    is_disjoint: impl FnOnce() -> bool,
) -> bool {
    let other_draw = drawn_original(service, other);
    let is_promised = |state: &State| known::had_to_avoid(state, number, other, other_draw);
    other_draw == Some(number) || (service.centre.read(is_promised) && is_disjoint())
}

/// Returns the draw that made `paper`, or that made the released paper of which it is a copy, as a make-up's can be.
fn drawn_original(service: &Service, paper: PaperRef) -> Option<u32> {
    let first = PaperRef {
        version: PaperVersion(1),
        ..paper
    };
    let (number, is_released) = service
        .centre
        .read(|state| (state.draw_of(first), state.is_released(first)));
    number.filter(|_| {
        paper == first || (is_released && index::of_paper(service, paper) == index::of_paper(service, first))
    })
}
