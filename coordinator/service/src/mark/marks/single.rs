//! On-screen marking: one script at a time, without reading the sitting's other attempts.
//!
//! The marker refers to a script by a ticket: the script's id, and the candidate's number masked with a MAC of that id.
//! So the centre can find the script directly, and the marker cannot tell whose it is.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, btree_map::Entry},
};

use import::{digits, spreadsheet};
use ops_api::{
    Permission, ScriptToMark, SittingItem,
    mark::marks::{GetScript, GiveMark, ImportMarks},
};
use papers::Marks;
use protocol::{
    ids::{CandidateId, SittingId},
    time::Instant,
};
use rand::seq::SliceRandom;
use state::{GivenMark, ScriptId};

use super::{batches::Piles, by_hand, is_open_to, known_as, not_by_hand, revision, scripts::shown, taking};
use crate::{
    Caller, Handler, Service, ServiceError, blocking,
    lookup::known_sitting,
    mark::scripts::{ByHand, Scripts, role},
    query::policy_of,
    verdicts,
};

const MARKED_LISTED_MAX: usize = 200;
const READ_AT_ONCE: usize = 50;

impl Handler for GetScript {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (sitting, item) = (known_sitting(&service, self.sitting)?, self.item);
        if self.candidate.is_some() {
            check_by_name(&service, &caller, sitting)?;
        }
        // Wait until the exam is over. A mark for an unfinished response would be lost as soon as the response changed.
        verdicts::require_exam_over(&service, [sitting].into()).await?;
        let named = SittingItem { sitting, item };
        let (mut scripts, mut copies) = (BTreeMap::new(), vec![named]);
        if self.whole_test {
            let piles = Piles::load(&service, sitting).await?;
            let pile = piles.questions.into_iter().find(|copies| copies.contains(&named));
            (scripts, copies) = (piles.scripts, pile.unwrap_or(copies));
        }
        if let Entry::Vacant(missing) = scripts.entry(sitting) {
            missing.insert(by_hand(&service, sitting).await?);
        }
        let wanted = self
            .ticket
            .as_deref()
            .map(|ticket| parse_ticket(&service, ticket))
            .transpose()?;
        blocking::run(move || find_in_all(&service, &self, (&scripts, &copies), wanted.as_ref())).await?
    }
}

/// Calls [`find`] for the `copies` of a question, until one has a script to mark. Marked scripts come from all of them.
fn find_in_all(
    service: &Service,
    request: &GetScript,
    (scripts, copies): (&BTreeMap<SittingId, Scripts>, &[SittingItem]),
    wanted: Option<&(String, CandidateId)>,
) -> Result<Vec<ScriptToMark>, ServiceError> {
    let (mut found, mut marked) = (Vec::new(), 0);
    for &copy in copies {
        let scripts = &scripts[&copy.sitting];
        let rules = scripts
            .item(copy.item)
            .ok_or_else(|| not_by_hand(copy.sitting, copy.item))?;
        let own = own_marks(service, request, copy);
        marked += own.len();
        if request.marked || found.is_empty() {
            let latest = own.iter().rev().take(MARKED_LISTED_MAX).map(|(_, id)| *id);
            let latest: Vec<_> = latest.collect();
            found.extend(find(service, request, (copy, scripts, rules), &latest, wanted));
        }
    }
    found.sort_by_cached_key(|(at, one)| Reverse((*at, one.ticket.clone())));
    let newest = found.into_iter().take(MARKED_LISTED_MAX);
    Ok(newest.map(|(_, one)| ScriptToMark { marked, ..one }).collect())
}

/// Returns the scripts of `copy` that the request's marker has marked, each with the time of the mark, the oldest first.
fn own_marks(service: &Service, request: &GetScript, copy: SittingItem) -> Vec<(Instant, ScriptId)> {
    let marker = known_as(service, copy.sitting, copy.item, &request.marker);
    let mut all: Vec<_> = service.centre.read(|state| {
        state
            .marked_scripts(copy.sitting, copy.item)
            .filter_map(|(id, held)| Some((held.by(&marker, role(request.moderate))?.at, id)))
            .collect()
    });
    all.sort_unstable();
    all
}

/// Refuses to find a script by its candidate, except in a class test for a caller who may read its answers by name.
fn check_by_name(service: &Service, caller: &Caller, sitting: SittingId) -> Result<(), ServiceError> {
    let has_slips = service
        .centre
        .read(|state| state.slips_since(state.sitting(sitting)?.exam()?))
        .is_some();
    if has_slips && (caller.examiner().is_some() || caller.has(Permission::Records)) {
        return Ok(());
    }
    Err(ServiceError::forbidden(
        "this marking is anonymous; ask for the next answer, without a candidate",
    ))
}

/// Returns the script to mark, or the scripts in `latest` if `request.marked` is set, each with the time of the marker's
/// own mark. `wanted` is the script id and candidate from a ticket. Without it or `request.candidate`, a new script is
/// picked at random.
fn find(
    service: &Service,
    request: &GetScript,
    (asked, scripts, rules): (SittingItem, &Scripts, &ByHand),
    latest: &[ScriptId],
    wanted: Option<&(String, CandidateId)>,
) -> Vec<(Option<Instant>, ScriptToMark)> {
    let (sitting, item, role) = (asked.sitting, asked.item, role(request.moderate));
    let marker = known_as(service, sitting, item, &request.marker);
    let only = wanted.map(|(_, candidate)| *candidate).or(request.candidate);
    let everybody = || service.centre.read(|state| state.candidates_of([sitting]));
    let mut candidates = only.map_or_else(everybody, |candidate| vec![candidate]);
    // Shuffle, so that markers who work at the same time rarely get the same script.
    candidates.shuffle(&mut rand::rng());
    let all = candidates
        .chunks(READ_AT_ONCE)
        .flat_map(|some| scripts.read(some, item, policy_of(request.count_late)));
    let found = all.filter_map(|(script, response)| {
        service.centre.read(|state| {
            let (id, held) = (
                script.id.to_string(),
                state.script_marks(sitting, item, script.id),
            );
            let own = held.and_then(|held| held.by(&marker, role));
            let is_new = own.is_none() && held.is_none_or(|held| held.moderation().is_none());
            let is_wanted = wanted.map_or(
                if request.marked {
                    latest.contains(&script.id)
                } else {
                    is_new || only.is_some()
                },
                |(wanted, _)| *wanted == id,
            );
            let scaled = |given: &GivenMark| rules.shown(rules.mark(given));
            let to_mark = (is_wanted && is_open_to(held, &marker, role, rules)).then(|| ScriptToMark {
                asked,
                ticket: format!("{id}-{:08x}", script.candidate.0 ^ mask(service, &id)),
                response: shown(&response),
                max: rules.max.to_string(),
                marks: own.map(scaled),
                differing: held
                    .filter(|_| request.moderate)
                    .iter()
                    .flat_map(|held| held.markers())
                    .map(scaled)
                    .collect(),
                revision: revision(state, (sitting, item, script.id), &marker, role) as u32,
                marked: 0,
            })?;
            Some((own.map(|given| given.at), to_mark))
        })
    });
    found
        .take(if request.marked { latest.len() } else { 1 })
        .collect()
}

impl Handler for GiveMark {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (mark, (marker, moderate)) = (self.body, (self.marker, self.moderate));
        let (script, candidate) = parse_ticket(&service, &mark.ticket)?;
        // Convert to ASCII digits, because a Marathi keyboard types Devanagari digits.
        let marks = digits::plain(&mark.marks);
        if !matches!((marks.parse::<Marks>(), mark.max.parse::<Marks>()), (Ok(marks), Ok(max)) if marks <= max)
        {
            return Err(ServiceError::bad_request(format!(
                "write one number from 0 to {}; halves are written like 0.5",
                mark.max
            )));
        }
        let header = ["sitting", "item", "script", "marks", "max", "revision"].map(str::to_owned);
        let row = [
            self.sitting.to_string(),
            self.item.to_string(),
            script,
            marks,
            mark.max,
            mark.revision.to_string(),
        ];
        let body = spreadsheet::rows([header, row])
            .map_err(ServiceError::fault)?
            .into();
        let taken = taking::take(
            &service,
            &caller,
            ImportMarks {
                marker,
                moderate,
                overwrite: false,
                body,
            },
            Some(candidate),
        )
        .await;
        taken.map_err(ServiceError::without_lines)
    }
}

fn parse_ticket(service: &Service, ticket: &str) -> Result<(String, CandidateId), ServiceError> {
    let parsed = ticket.split_once('-').and_then(|(id, masked)| {
        Some((
            id.to_owned(),
            CandidateId(u32::from_str_radix(masked, 16).ok()? ^ mask(service, id)),
        ))
    });
    parsed.ok_or_else(|| {
        ServiceError::bad_request("this is not the ticket of a script; ask for the next script")
    })
}

fn mask(service: &Service, script: &str) -> u32 {
    let [a, b, c, d, ..] = *service
        .cluster_key
        .mac("pariksha script ticket v1", script)
        .as_bytes();
    u32::from_be_bytes([a, b, c, d])
}
