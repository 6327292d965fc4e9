//! The commands about portals, notices and objections, and their entries in the audit log. None of them changes a
//! result, so one person can issue each alone, except the approval of links.

use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Bound,
};

use exams::board::BoardDetails;
use exams::portal::{
    Ground, KeyRemedy, Notice, Objection, QuestionAnswer, ResultAnswer, Timing, text_refusal,
};
use numbered::numbered;
use protocol::{
    exam::ExamId,
    hash::Hash,
    ids::{CandidateId, ItemNo, PaperRef},
    time::Instant,
};
use serde::{Deserialize, Serialize};

use super::{Answered, Portal, after};
use crate::{
    model::{
        bounds::{REASON_BYTES_MAX, TITLE_BYTES_MAX, count_within, optional_text, room, size, text},
        command::{
            Audit::{Audited, Unaudited},
            CommandSpec,
            Retry::{AtMostOnce, Idempotent},
        },
        effects::{Changes, Outcome},
        rejection::Rejection,
        wording::list,
    },
    rules::Rules,
    state::State,
    storage::row::Offset,
};

/// The maximum number of objections in one [`PortalCommand::Collect`].
pub const OBJECTIONS_PER_COMMAND_MAX: usize = 50;

const PORTALS_MAX: usize = 16;
/// The maximum number of notices, because every visitor of a portal loads all of them.
const NOTICES_MAX: usize = 20;
const LANGUAGES_MAX: usize = 16;
const URL_BYTES_MAX: usize = 200;
/// The feature level from which a link needs the officers' approval.
pub(super) const APPROVED_LEVEL: u16 = 13;
const LINKS_AT_ONCE_MAX: usize = 200;
const LINK_BYTES_MAX: usize = 300;
const CA_BYTES_MAX: usize = 16 * 1024;
const CURSOR_BYTES_MAX: usize = 100;
/// The maximum number of objections over the cluster's lifetime.
const OBJECTIONS_MAX: usize = 10_000_000;
const QUESTION_ANSWERS_MAX: usize = 100_000;

#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum PortalCommand {
    /// Adds a portal, or updates the one with the same URL. If it accepts objections, all other portals stop accepting
    /// them.
    SetPortal(Portal) = 0,
    /// Removes the portal with this URL, so that the centre no longer connects to it.
    RemovePortal(String) = 1,
    /// Posts a notice, given as its text in each language.
    PostNotice(BTreeMap<String, String>) = 2,
    /// Removes the notice that was posted at this time.
    RemoveNotice(Instant) = 3,
    /// Sets when the publication with this number goes live, and when its objections close. Once it is live, only the
    /// closing time can change, and only to a later time unless the stored one is implausibly late.
    Schedule(ExamId, u32, Timing) = 4,
    /// Stores the given objections that are newer than the stored versions.
    Collect(ExamId, Vec<(CandidateId, Objection)>) = 5,
    /// Records that all objections which the portal with this URL had up to this cursor have been collected.
    NoteCursor(String, ExamId, String) = 6,
    /// Answers all objections to a question of the publication with this number. The proposer has checked the remedy against the key.
    AnswerQuestion(ExamId, u32, (PaperRef, ItemNo), QuestionAnswer) = 7,
    /// Answers a candidate's objections to their own sheet or result in the publication with this number.
    AnswerResult(ExamId, u32, CandidateId, ResultAnswer) = 8,
    /// Replaces the board's name and contact details.
    SetBoard(BoardDetails) = 9,
    /// Like [`Self::Collect`], for objections whose promised evidence file has not reached the portal.
    CollectAwaitingEvidence(ExamId, Vec<(CandidateId, Objection)>) = 10,
    /// Lets portals, nodes and admit cards send candidates to these addresses. It is an act.
    ApproveLinks(BTreeSet<String>) = 11,
}

impl Rules for PortalCommand {
    fn spec(&self) -> CommandSpec {
        let (name, retry, audit) = match self {
            Self::SetBoard(_) => return CommandSpec::new("set board's details", 10, AtMostOnce, Audited),
            Self::ApproveLinks(_) => {
                return CommandSpec::new("approve links", APPROVED_LEVEL, AtMostOnce, Audited);
            }
            Self::SetPortal(_) => ("invite portal", AtMostOnce, Audited),
            Self::RemovePortal(_) => ("remove portal", AtMostOnce, Audited),
            Self::PostNotice(_) => ("post notice", AtMostOnce, Audited),
            Self::RemoveNotice(_) => ("remove notice", AtMostOnce, Audited),
            Self::Schedule(..) => ("schedule publication", AtMostOnce, Audited),
            Self::Collect(_, all) if all.iter().all(|(_, one)| one.ground != Ground::NotMyAnswer) => {
                ("collect objections", Idempotent, Unaudited)
            }
            Self::Collect(..) | Self::CollectAwaitingEvidence(..) => {
                return CommandSpec::new("collect objections", 10, Idempotent, Unaudited);
            }
            Self::NoteCursor(..) => ("note cursor of portal", Idempotent, Unaudited),
            Self::AnswerQuestion(.., answer) if answer.has_newer_remedy() => {
                return CommandSpec::new("answer objection", 10, AtMostOnce, Audited);
            }
            Self::AnswerQuestion(..) | Self::AnswerResult(..) => ("answer objection", AtMostOnce, Audited),
        };
        CommandSpec::new(name, 9, retry, audit)
    }

    fn needs_two_officers(&self, _: &State) -> bool {
        matches!(self, Self::ApproveLinks(_))
    }

    fn check(&self, state: &State, at: Instant) -> Result<(), Rejection> {
        let known_portal = |url: &String| {
            let is_known = state.portal_board().portals.iter().any(|one| one.url == *url);
            is_known
                .then_some(())
                .ok_or_else(|| Rejection::NotFound(format!("there is no portal {}", url.escape_debug())))
        };
        match self {
            Self::SetPortal(new) => {
                text("a portal's address", &new.url, URL_BYTES_MAX)?;
                size(
                    "a portal's CA certificate",
                    new.ca_certificate.len(),
                    CA_BYTES_MAX,
                )?;
                let others = state
                    .portal_board()
                    .portals
                    .into_iter()
                    .filter(|one| one.url != new.url);
                room("portals", others.count(), PORTALS_MAX)
            }
            Self::SetBoard(details) => check_details(details),
            Self::ApproveLinks(urls) => check_links(urls),
            Self::RemovePortal(url) => known_portal(url),
            Self::PostNotice(texts) => check_notice(state, texts),
            Self::RemoveNotice(id) => {
                let is_known = state.portal_board().notices.iter().any(|one| one.at == *id);
                is_known
                    .then_some(())
                    .ok_or_else(|| Rejection::NotFound(format!("there is no notice {}", id.0)))
            }
            Self::Schedule(exam, _, new)
                if new.objections_until.is_some() && state.is_examiners_exam(Some(*exam)) =>
            {
                Err(Rejection::NotPossible(
                    "an examiner's test takes no objections".into(),
                ))
            }
            Self::Schedule(exam, number, new) => check_timing(state, (*exam, *number), *new, at),
            Self::Collect(exam, all) | Self::CollectAwaitingEvidence(exam, all) => {
                state.known_exam(*exam)?;
                count_within("objections at once", all.len(), OBJECTIONS_PER_COMMAND_MAX)?;
                count_within(
                    "objections",
                    state.subjects.portal.objections.len() + all.len(),
                    OBJECTIONS_MAX,
                )?;
                invalid(all.iter().find_map(|(_, one)| one.refusal()))
            }
            Self::NoteCursor(url, exam, cursor) => {
                state.known_exam(*exam)?;
                known_portal(url)?;
                optional_text("a portal's cursor", cursor, CURSOR_BYTES_MAX)
            }
            Self::AnswerQuestion(exam, number, _, answer) => {
                check_scheduled(state, *exam, *number)?;
                room(
                    "answers to objections",
                    state.subjects.portal.question_answers.len(),
                    QUESTION_ANSWERS_MAX,
                )?;
                check_question_answer(answer)
            }
            Self::AnswerResult(exam, number, id, answer) => {
                check_scheduled(state, *exam, *number)?;
                check_has_objected(state, (*exam, *number), *id)?;
                check_text("the answer", &answer.text)
            }
        }
    }

    fn apply(
        &self,
        state: &mut State,
        by: &str,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        fn answered<T: Clone>(answer: &T, by: &str, at: Instant) -> Answered<T> {
            Answered {
                answer: answer.clone(),
                by: by.into(),
                at,
            }
        }
        let before = state.portal_board().portals;
        let tables = &mut state.subjects.portal;
        match self {
            Self::SetBoard(details) => {
                tables.board_details.put(changes, (), details.clone());
                change_board(state, at, changes, |_| ());
            }
            Self::ApproveLinks(urls) => state.approve_links(urls, changes),
            Self::SetPortal(new) => {
                change_board(state, at, changes, |board| board.set_portal(new));
                state.approve_without_officers(new, changes);
            }
            Self::RemovePortal(url) => state.remove_portal(url, at, changes),
            Self::PostNotice(text) => change_board(state, at, changes, |board| {
                let (at, text) = (board.revision, text.clone());
                board.notices.insert(0, Notice { at, text });
            }),
            Self::RemoveNotice(id) => change_board(state, at, changes, |board| {
                board.notices.retain(|one| one.at != *id);
            }),
            Self::Schedule(exam, number, timing) => {
                let late = state.late_correction((*exam, *number), *timing, at);
                state.record_portal_irregularities(late, by, at, changes);
                let timings = &mut state.subjects.portal.timings;
                timings.put(changes, (*exam, Offset(*number)), *timing);
                revise_schedule(state, *exam, at, changes);
                // An examiner must not rename the board.
                let named = state
                    .exam(*exam)
                    .filter(|_| !state.is_examiners_exam(Some(*exam)));
                let name = named.map(|one| one.settings.board.clone());
                if let Some(name) = name.filter(|name| *name != state.portal_board().name) {
                    change_board(state, at, changes, |board| board.name = name);
                }
            }
            Self::Collect(exam, all) => collect(state, *exam, all, changes),
            Self::CollectAwaitingEvidence(exam, all) => collect_awaiting(state, *exam, all, changes),
            Self::NoteCursor(url, exam, cursor) => {
                let key = (Hash::blake3(url.as_bytes()), *exam);
                tables.cursors.put(changes, key, cursor.clone());
            }
            Self::AnswerQuestion(exam, number, question, answer) => {
                let (key, row) = (((*exam, Offset(*number)), *question), answered(answer, by, at));
                tables.question_answers.put(changes, key, row);
                revise_schedule(state, *exam, at, changes);
            }
            Self::AnswerResult(exam, number, id, answer) => {
                let (key, row) = (((*exam, Offset(*number)), *id), answered(answer, by, at));
                tables.result_answers.put(changes, key, row);
                revise_schedule(state, *exam, at, changes);
            }
        }
        if matches!(
            self,
            Self::PostNotice(_) | Self::RemoveNotice(_) | Self::SetBoard(_)
        ) && state.level() >= 13
        {
            let revision = state.portal_board().revision;
            state.subjects.portal.notices_revision.put(changes, (), revision);
        }
        state.record_portal_irregularities(state.portal_changes(&before), by, at, changes);
        Ok(Outcome::Done)
    }

    fn describe(&self, state: &State) -> String {
        let round =
            |exam: &ExamId, number| format!("publication {number} of exam {}", state.exam_name(*exam));
        let verdict = |is_accepted| if is_accepted { "accepted" } else { "rejected" };
        match self {
            Self::SetPortal(Portal {
                url,
                takes_objections: true,
                ..
            }) => format!("{url}, which takes objections"),
            Self::SetPortal(Portal { url, .. }) | Self::RemovePortal(url) | Self::NoteCursor(url, ..) => {
                url.clone()
            }
            Self::PostNotice(texts) => {
                let first = texts.get("en").or_else(|| texts.values().next());
                let words: Vec<_> = first
                    .into_iter()
                    .flat_map(|text| text.split_whitespace())
                    .collect();
                format!("in {}: {:.100}", list(texts.keys()), words.join(" "))
            }
            Self::ApproveLinks(urls) => urls.iter().cloned().collect::<Vec<_>>().join(", "),
            Self::SetBoard(details) => describe_details(details),
            Self::RemoveNotice(id) => format!("the notice of {}", utc(*id)),
            Self::Schedule(exam, number, timing) => {
                let until = timing
                    .objections_until
                    .map(|until| format!(", with objections until {}", utc(until)));
                format!(
                    "{} goes live at {}{}",
                    round(exam, number),
                    utc(timing.live_at),
                    until.unwrap_or_default()
                )
            }
            Self::Collect(exam, _) | Self::CollectAwaitingEvidence(exam, _) => {
                format!("exam {}", state.exam_name(*exam))
            }
            Self::AnswerQuestion(exam, number, (paper, item), answer) => {
                format!(
                    "question {item} of paper {paper} in {}: {}",
                    round(exam, number),
                    verdict(answer.remedy.is_some())
                )
            }
            Self::AnswerResult(exam, number, id, answer) => {
                format!(
                    "candidate {id} in {}: {}",
                    round(exam, number),
                    verdict(answer.is_accepted)
                )
            }
        }
    }
}

/// Formats a time in UTC, because every coordinator must produce the same text whatever its time zone data.
fn utc(time: Instant) -> String {
    jiff::Timestamp::from_millisecond(time.0).map_or_else(|_| time.0.to_string(), |time| format!("{time:.0}"))
}

fn invalid(why: Option<String>) -> Result<(), Rejection> {
    why.map_or(Ok(()), |why| Err(Rejection::Invalid(why)))
}

fn check_text(what: &str, text: &str) -> Result<(), Rejection> {
    if text.trim().is_empty() {
        return Err(Rejection::Empty { what: what.into() });
    }
    invalid(text_refusal(text))
}

fn check_links(urls: &BTreeSet<String>) -> Result<(), Rejection> {
    if urls.is_empty() {
        return Err(Rejection::Empty {
            what: "the list of addresses".into(),
        });
    }
    count_within("addresses at once", urls.len(), LINKS_AT_ONCE_MAX)?;
    urls.iter()
        .try_for_each(|url| text("an address", url, LINK_BYTES_MAX))
}

fn check_details(details: &BoardDetails) -> Result<(), Rejection> {
    text("the board's name", &details.name, TITLE_BYTES_MAX)?;
    invalid(details.contact.refusal())
}

/// Describes the board's details for the audit log. Candidates trust the telephone number and e-mail address, so both
/// appear in full.
fn describe_details(BoardDetails { name, contact }: &BoardDetails) -> String {
    let privacy = contact
        .privacy
        .keys()
        .map(|code| format!("privacy notice in {code}"));
    let parts = [name, &contact.telephone, &contact.email]
        .into_iter()
        .filter(|part| !part.is_empty());
    parts.cloned().chain(privacy).collect::<Vec<_>>().join("; ")
}

fn check_notice(state: &State, texts: &BTreeMap<String, String>) -> Result<(), Rejection> {
    if texts.is_empty() {
        return Err(Rejection::Empty {
            what: "the notice".into(),
        });
    }
    if state.portal_board().notices.len() >= NOTICES_MAX {
        return Err(Rejection::NotPossible(format!(
            "the portal shows {NOTICES_MAX} notices at most; remove an old one first"
        )));
    }
    count_within("languages of a notice", texts.len(), LANGUAGES_MAX)?;
    texts.iter().try_for_each(|(language, words)| {
        text("the code of a language", language, 3)?;
        check_text("the notice", words)
    })
}

fn check_question_answer(answer: &QuestionAnswer) -> Result<(), Rejection> {
    if let Some(KeyRemedy::Key(key) | KeyRemedy::Also(key)) = &answer.remedy {
        text("the right answer", key, REASON_BYTES_MAX)?;
    }
    count_within("mediums", answer.mediums.len(), LANGUAGES_MAX)?;
    answer
        .mediums
        .iter()
        .try_for_each(|one| text("the code of a medium", one, 3))?;
    check_text("the answer", &answer.text)
}

fn check_scheduled(state: &State, exam: ExamId, number: u32) -> Result<(), Rejection> {
    if state.timings(exam).any(|(of, _)| of == number) {
        return Ok(());
    }
    Err(Rejection::NotPossible(format!(
        "publication {number} is not scheduled for the portal; schedule it first"
    )))
}

fn check_has_objected(
    state: &State,
    (exam, number): (ExamId, u32),
    id: CandidateId,
) -> Result<(), Rejection> {
    let rest = state.objections((exam, number), Bound::Included((id, ItemNo(0))));
    if rest
        .take_while(|(of, _)| *of == id)
        .any(|(_, one)| one.is_personal())
    {
        return Ok(());
    }
    Err(Rejection::NotFound(format!(
        "candidate {id} has not objected to their result in publication {number}"
    )))
}

fn check_timing(
    state: &State,
    (exam, number): (ExamId, u32),
    new: Timing,
    at: Instant,
) -> Result<(), Rejection> {
    let name = &state.known_exam(exam)?.name;
    if !(1..state.next_publication(exam)).contains(&number) {
        return Err(Rejection::NotFound(format!(
            "exam {name} has no publication {number}"
        )));
    }
    if new.objections_until.is_some_and(|until| until <= new.live_at) {
        return Err(Rejection::Invalid(
            "the closing time for objections must be after the publication goes live".into(),
        ));
    }
    let is_replaced = state
        .timings(exam)
        .any(|(other, one)| other > number && one.live_at <= at);
    let held_until = state
        .timings(exam)
        .find(|(of, _)| *of == number)
        .and_then(|(_, held)| held.objections_until);
    if is_replaced && new.objections_until > held_until.max(Some(at)) {
        return Err(Rejection::NotPossible(format!(
            "a later publication is live, so publication {number} takes no more objections"
        )));
    }
    let live = state
        .timings(exam)
        .find(|(of, held)| *of == number && held.live_at <= at);
    // Older versions accepted any number as a closing time, even one in nanoseconds. Such a time may be moved back.
    let is_repair = state.watches_portals()
        && held_until >= Some(Instant::PLAUSIBLE.end)
        && new.objections_until > Some(at);
    match live {
        Some((_, held)) if new.live_at != held.live_at => Err(Rejection::NotPossible(format!(
            "publication {number} is live, and cannot be taken down; publish another to correct it"
        ))),
        Some((_, held)) if new.objections_until < held.objections_until && !is_repair => {
            Err(Rejection::NotPossible(
                "candidates have read the closing time for objections, so it can only move to a later one"
                    .into(),
            ))
        }
        Some(_) | None => Ok(()),
    }
}

pub(super) fn change_board(
    state: &mut State,
    at: Instant,
    changes: &mut Changes,
    change: impl FnOnce(&mut super::Board),
) {
    let mut board = state.portal_board();
    board.revision = after(Some(board.revision), at);
    change(&mut board);
    state.subjects.portal.board.put(changes, (), board);
}

impl State {
    /// Raises the revision of the portals' file about the board, so that it is sent again.
    pub(crate) fn touch_portal_board(&mut self, at: Instant, changes: &mut Changes) {
        change_board(self, at, changes, |_| {});
    }
}

fn collect(state: &mut State, exam: ExamId, all: &[(CandidateId, Objection)], changes: &mut Changes) {
    for (id, one) in all {
        if state.lacks_objection(exam, *id, one) {
            let (number, item) = one.place();
            let key = ((exam, Offset(number)), (*id, item));
            state.keep_earlier_version(exam, *id, one, changes);
            state.subjects.portal.objections.put(changes, key, one.clone());
        }
    }
}

fn collect_awaiting(
    state: &mut State,
    exam: ExamId,
    all: &[(CandidateId, Objection)],
    changes: &mut Changes,
) {
    for (id, one) in all {
        if state.lacks_objection(exam, *id, one) {
            let (number, item) = one.place();
            let key = ((exam, Offset(number)), (*id, item));
            state.subjects.portal.awaited_evidence.put(changes, key, one.at);
        }
    }
    collect(state, exam, all, changes);
}

fn revise_schedule(state: &mut State, exam: ExamId, at: Instant, changes: &mut Changes) {
    if state.test(exam).is_some() {
        return state.show_test(exam, None, at, changes);
    }
    let revision = after(state.schedule_revision(exam), at);
    state
        .subjects
        .portal
        .schedule_revisions
        .put(changes, exam, revision);
}
