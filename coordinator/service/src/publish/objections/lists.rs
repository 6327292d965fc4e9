//! Lists individual objections, and records the board's answer to an objection about a result.

use std::{collections::BTreeMap, ops::Bound};

use exams::portal::{Ground, Objection, ResultAnswer, plain_text};
use ops_api::{
    Paging,
    publish::objections::{
        AnswerResultObjection, EarlierObjection, ListObjections, ListQuestionObjections, OBJECTIONS_PER_PAGE,
        ObjectionPage, ObjectionRow, ReplacedCode,
    },
};
use papers::{
    analysis::ItemOrder,
    answer_key::{question_words, response_words},
};
use protocol::{
    ids::{CandidateId, ItemNo},
    paper::Item,
};
use state::portal::PortalCommand;

use super::{Round, command, remedy::Keys};
use crate::{Caller, Handler, Service, ServiceError, lookup};

impl Handler for ListQuestionObjections {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let paging = Paging::new(self.skip, self.limit, OBJECTIONS_PER_PAGE)?;
        Round::with(&service, (&self.exam, self.number), move |round| {
            let own = round.key_objections().filter(|(_, one)| {
                one.question
                    .as_ref()
                    .is_some_and(|of| of.paper == self.paper && of.item.0 == self.item)
                    && self.medium.as_ref().is_none_or(|medium| *medium == one.medium)
            });
            // Sort by time, because sorting by candidate number would hint at who objected.
            let ranked = own.map(|(id, one)| ((one.evidence.is_none(), one.at), id, ItemNo(self.item)));
            let mut page = page(round, ranked.collect(), paging)?;
            for row in &mut page.rows {
                (row.candidate, row.slip, row.shown_as) = (None, None, None);
                (row.new_codes, row.earlier) = (Vec::new(), Vec::new());
            }
            Ok(page)
        })
        .await
    }
}

impl Handler for ListObjections {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let paging = Paging::new(self.skip, self.limit, OBJECTIONS_PER_PAGE)?;
        Round::with(&service, (&self.exam, self.number), move |round| {
            let from = self
                .candidate
                .map_or(Bound::Unbounded, |id| Bound::Included((id, ItemNo(0))));
            let own = round
                .objections_from(from)
                .take_while(|(id, _)| self.candidate.is_none_or(|only| only == *id))
                .filter(|(_, one)| self.personal != Some(true) || one.is_personal());
            let ranked = own.map(|(id, one)| {
                (
                    (one.is_withdrawn, round.answer(id, &one).is_some()),
                    id,
                    one.place().1,
                )
            });
            page(round, ranked.collect(), paging)
        })
        .await
    }
}

impl Handler for AnswerResultObjection {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (round, id) = (
            (lookup::exam(&service, &self.exam)?.id(), self.number),
            self.candidate,
        );
        let answer = ResultAnswer {
            text: plain_text(&self.body.text),
            ..self.body
        };
        let new = PortalCommand::AnswerResult(round.0, round.1, id, answer.clone());
        service.propose(&caller, command(new)).await?;
        let is_stored = |state: &state::State| {
            let next = state.result_answers(round, id).next();
            next.filter(|(of, one)| *of == id && one.answer == answer)
                .map(drop)
        };
        service.wait_until_applied(is_stored).await
    }
}

/// Returns one page of objections. `places` has a sort key, candidate and item for every objection. Only those on the
/// page are read in full.
fn page(
    round: &Round,
    mut places: Vec<(impl Ord, CandidateId, ItemNo)>,
    paging: Paging,
) -> Result<ObjectionPage, ServiceError> {
    places.sort_unstable();
    let (mut rows, mut papers) = (Vec::new(), BTreeMap::new());
    for (_, id, item) in paging.rows(&places) {
        let found = round.service.centre.read(|state| {
            let mut rest = state.objections((round.exam, round.number), Bound::Included((*id, *item)));
            rest.next().map(|(_, one)| one.clone())
        });
        let Some(one) = found else { continue };
        let name = one.question.as_ref().map(|question| question.paper.clone());
        if let Some(name) = name.clone().filter(|name| !papers.contains_key(name)) {
            papers.insert(name.clone(), Keys::of(round, &name)?);
        }
        rows.push(row(round, *id, one, name.and_then(|name| papers.get(&name))));
    }
    Ok(ObjectionPage {
        total: places.len() as u32,
        rows,
    })
}

/// Converts an objection to a row. `keys` are those of the paper that the objection names, if any.
fn row(round: &Round, id: CandidateId, one: Objection, keys: Option<&Keys>) -> ObjectionRow {
    let item = keys.and_then(|keys| Some((keys, keys.item(one.place().1).ok()?)));
    let languages = |keys: &Keys| [std::slice::from_ref(&one.medium), &keys.paper.languages].concat();
    let proposed = item.zip(one.proposed.as_ref());
    let earlier = |one: Objection| EarlierObjection {
        at: one.at.0,
        ground: one.ground,
        text: one.text,
        evidence: one.evidence,
    };
    ObjectionRow {
        candidate: Some(id),
        earlier: round
            .earlier_versions(id, &one)
            .into_iter()
            .map(earlier)
            .collect(),
        new_codes: round.service.centre.read(|state| {
            let all = state.new_codes(round.exam, id..=id);
            all.map(|(_, code)| ReplacedCode {
                by: code.by.clone(),
                at: code.at.0,
            })
            .collect()
        }),
        slip: Some(one.slip(&round.name, id)),
        answer: round.answer(id, &one).filter(|_| !one.is_withdrawn),
        shown_as: item.and_then(|(keys, item)| shown_as(round, id, keys, item.no)),
        question_words: item.map(|(keys, item)| question_words(item, &languages(keys))),
        proposed: proposed
            .map(|((keys, item), response)| response_words(item, response, &keys.paper.languages)),
        recorded: item
            .filter(|_| one.ground == Ground::NotMyAnswer)
            .and_then(|(keys, item)| recorded(round, id, keys, item)),
        awaits_evidence: round
            .service
            .centre
            .read(|state| state.awaits_evidence(round.exam, id, &one)),
        is_personal: one.is_personal(),
        is_withdrawn: one.is_withdrawn,
        question: one.question.map(|question| (question.paper, question.item)),
        medium: one.medium,
        ground: one.ground,
        text: one.text,
        evidence: one.evidence,
        at: one.at.0,
    }
}

/// Describes the candidate's recorded responses to a question, in their last attempt on this paper.
fn recorded(round: &Round, id: CandidateId, keys: &Keys, item: &Item) -> Option<Vec<String>> {
    let attempt = round.service.centre.read(|state| {
        let attempts = state.sheet(round.exam, id)?.sheet().ok()?.attempts;
        attempts.into_iter().rfind(|one| {
            state
                .sitting(one.sitting)
                .is_some_and(|of| of.paper == keys.paper.paper)
        })
    })?;
    let answers = attempt.answers().remove(&item.no).unwrap_or_default();
    Some(
        answers
            .iter()
            .flatten()
            .map(|one| response_words(item, one, &keys.paper.languages))
            .collect(),
    )
}

/// Returns the number under which the candidate saw a question, in their last attempt on this paper.
fn shown_as(round: &Round, id: CandidateId, keys: &Keys, item: ItemNo) -> Option<u16> {
    let (secret, chosen) = round.service.centre.read(|state| {
        let attempts = state.sheet(round.exam, id)?.sheet().ok()?.attempts;
        attempts.into_iter().rev().find_map(|one| {
            let sitting = state
                .sitting(one.sitting)
                .filter(|of| of.paper == keys.paper.paper)?;
            Some((sitting.order_secret, one.electives))
        })
    })?;
    let mut order = ItemOrder::of(&keys.paper, secret).of_candidate(id);
    order.retain(|no| keys.published.common.electives.includes(&chosen, *no));
    Some(order.iter().position(|no| *no == item)? as u16 + 1)
}
