//! The marks that a test shows without its key. They are stored as they were shown, as gzipped JSON, so that a portal
//! never gets marks that nobody has decided to show. Everything here but [`complete_at`] blocks the thread.
//!
//! Marks that follow a correction leave out a make-up that still waits to be shown. The comment in their gzip header
//! then has the time of the last complete showing, in milliseconds.

use std::{collections::BTreeSet, io::Write};

use flate2::{Compression, GzBuilder, bufread::GzDecoder};
use ops_api::publish::results::{ExamResult, SectionResult};
use portal_format::marks::{self, Head, OwnMarks, Published, Rank, SectionMarks};
use protocol::{exam::ExamId, ids::CandidateId, time::Instant};
use state::{
    held_marks::Held,
    shown_marks::{MARKS_BYTES_MAX, MarksOnly},
};

use super::{explanations, stored, topics, view::View};
use crate::{Service, ServiceError};

/// How far the clock of the coordinator that schedules a publication for "now" may be ahead of the leader's.
const CLOCK_SKEW_MS: i64 = 10_000;

/// How stored marks compare with the present ones.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Freshness {
    Current,
    /// They are the present ones, except that they leave out a make-up.
    LacksMakeUp,
    Outdated,
}

/// The people whose marks come from a make-up that was closed after the last complete showing.
pub(super) struct Waiting {
    since: Instant,
    people: BTreeSet<CandidateId>,
}

impl Waiting {
    /// Returns `None` if nobody's marks come from a sitting that was closed after `since`.
    pub(super) fn find(service: &Service, view: &View, since: Instant) -> Option<Self> {
        let people: BTreeSet<_> = service.centre.read(|state| {
            let waiting = view.sheets.table.entries().iter().filter(|entry| {
                let attempt = view.inputs.decisions.counting(entry);
                let closing = attempt.and_then(|one| state.closing_of(one.sitting));
                closing.is_some_and(|row| since < row.edition.at)
            });
            waiting.map(|entry| entry.candidate).collect()
        });
        (!people.is_empty()).then_some(Self { since, people })
    }
}

/// Returns the present marks in the form in which they are stored, without those of the `waiting` people. If they are
/// too large, they have only the totals.
pub(super) fn packed(
    service: &Service,
    view: &View,
    waiting: Option<&Waiting>,
) -> Result<Vec<u8>, ServiceError> {
    let mut all = with_parts(service, view)?;
    if let Some(waiting) = waiting {
        leave_out(&mut all, &waiting.people);
    }
    let since = waiting.map(|waiting| waiting.since);
    let packed = pack(&all, since)?;
    if packed.len() <= MARKS_BYTES_MAX {
        return Ok(packed);
    }
    pack(&only_totals(all), since)
}

/// Returns when marks were last shown without leaving anybody out. It reads only the header.
pub(crate) fn complete_at(shown: &MarksOnly) -> Instant {
    let unpacker = GzDecoder::new(shown.packed.as_slice());
    let noted = unpacker
        .header()
        .and_then(|header| str::from_utf8(header.comment()?).ok()?.parse().ok());
    noted.map_or(shown.at, Instant)
}

pub(super) fn freshness(
    service: &Service,
    view: &View,
    shown: &MarksOnly,
) -> Result<Freshness, ServiceError> {
    let (shown, mut present) = (unpack(shown)?, with_parts(service, view)?);
    let left_out = shown.iter().filter(|own| own.is_being_checked);
    let left_out: BTreeSet<_> = left_out.map(|own| own.candidate).collect();
    leave_out(&mut present, &left_out);
    Ok(if shown != present && shown != only_totals(present) {
        Freshness::Outdated
    } else if left_out.is_empty() {
        Freshness::Current
    } else {
        Freshness::LacksMakeUp
    })
}

fn leave_out(all: &mut [OwnMarks], people: &BTreeSet<CandidateId>) {
    for own in all.iter_mut().filter(|own| people.contains(&own.candidate)) {
        let (name, roll, medium) = (own.name.clone(), own.roll.clone(), own.medium.clone());
        *own = OwnMarks::being_checked(own.candidate, name, roll, medium);
    }
}

/// Returns each candidate's marks with those sections and topics that reveal no key.
fn with_parts(service: &Service, view: &View) -> Result<Vec<OwnMarks>, ServiceError> {
    let mut all = marks_in(view);
    for (own, parts) in all.iter_mut().zip(topics::without_key(service, view)?) {
        let mut are_shown = parts.sections.into_iter();
        own.sections.retain(|_| are_shown.next() == Some(true));
        if own.marks.is_some() {
            (own.topics, own.has_hidden_parts) = (parts.topics, parts.has_hidden);
        }
    }
    Ok(all)
}

fn only_totals(mut all: Vec<OwnMarks>) -> Vec<OwnMarks> {
    for own in &mut all {
        own.has_hidden_parts |= own.sections.len() > 1 || !own.topics.is_empty();
        (own.sections, own.topics) = (Vec::new(), Vec::new());
    }
    all
}

/// Returns each candidate's marks in `view`, with their ranks and without topics.
fn marks_in(view: &View) -> Vec<OwnMarks> {
    let lines: Vec<_> = (0..view.results.rows.len())
        .map(|place| view.line(place))
        .collect();
    let among = lines.iter().filter(|line| line.rank.is_some()).count() as u32;
    let section = |SectionResult { name, marks, missed }| SectionMarks { name, marks, missed };
    let own = |line: ExamResult| OwnMarks {
        candidate: line.candidate,
        name: line.name,
        roll: line.roll,
        medium: line.medium,
        status: line.status,
        reason: if line.marks.is_some() {
            String::new()
        } else {
            line.remark
        },
        marks: line.marks,
        needed: line.needed,
        sections: line.sections.into_iter().map(section).collect(),
        topics: Vec::new(),
        has_hidden_parts: false,
        is_being_checked: false,
        rank: line.rank.zip(line.percentile).map(|(place, percentile)| Rank {
            place,
            among,
            percentile,
        }),
    };
    lines.into_iter().map(own).collect()
}

fn pack(all: &[OwnMarks], complete_at: Option<Instant>) -> Result<Vec<u8>, ServiceError> {
    let header = complete_at.map_or_else(GzBuilder::new, |at| GzBuilder::new().comment(at.0.to_string()));
    let mut packer = header.write(Vec::new(), Compression::default());
    serde_json::to_writer(&mut packer, all).map_err(ServiceError::fault)?;
    packer.finish().map_err(ServiceError::fault)
}

pub(super) fn unpack(shown: &MarksOnly) -> Result<Vec<OwnMarks>, ServiceError> {
    let json = std::io::BufReader::new(GzDecoder::new(shown.packed.as_slice()));
    serde_json::from_reader(json).map_err(ServiceError::fault)
}

/// Writes the portals' marks file of the test called `name`.
pub(crate) fn write_marks_file(service: &Service, name: &str, out: impl Write) -> Result<(), ServiceError> {
    let exam = ExamId::of(name);
    let found = service.centre.read(|state| {
        let shown = state.marks_only(exam).cloned();
        let head = Head {
            title: state.exam(exam)?.settings.title.clone(),
            shows_rank: state.test(exam)?.options.shows_rank,
            shown_at: shown.as_ref().map(|one| one.at),
        };
        Some((state.test_revision(exam)?, head, shown))
    });
    let (revision, head, shown) =
        found.ok_or_else(|| ServiceError::not_found(format!("the portals show no test {name}")))?;
    let mut all = shown.as_ref().map(unpack).transpose()?.unwrap_or_default();
    // The row of somebody who was left out hides every publication from them, so it must go once a later one has their marks.
    let is_superseded = service.centre.read(|state| {
        let mut timings = state.timings(exam);
        timings.any(|(_, timing)| head.shown_at <= Some(timing.live_at))
    });
    all.retain(|own| !(is_superseded && own.is_being_checked));
    let all = withdraw(service, exam, all);
    let (centre, board) = (service.cluster_key.portal_key(), service.cluster_key.board_key());
    let published = published(service, exam, revision)?;
    marks::write(
        out,
        (name, revision.0),
        (&centre, &board),
        (&head, all),
        &published,
    )
    .map_err(ServiceError::fault)
}

/// Returns what goes with the newest publication that was live at `revision`, and the topics of later ones. It does not
/// read the clock, because a revision of a file always has the same bytes.
///
/// Known gap: a publication that officers schedule for later has no explanations until the test's next revision.
fn published(service: &Service, exam: ExamId, revision: Instant) -> Result<Published, ServiceError> {
    let timings: Vec<_> = service.centre.read(|state| state.timings(exam).collect());
    let live = timings
        .iter()
        .filter(|(_, timing)| timing.live_at <= revision.plus_ms(CLOCK_SKEW_MS))
        .map(|(number, _)| *number)
        .max();
    let mut all = Published::default();
    for (number, _) in timings.into_iter().rev() {
        let row = stored::row(service, exam, number)?;
        let publication = stored::read(service, exam, &row)?;
        if live == Some(number) {
            for paper in publication.manifest.papers.keys() {
                let fitting = explanations::fitting(service, paper, &publication.inputs)?;
                if !fitting.is_empty() {
                    all.explanations.insert((number, paper.clone()), fitting);
                }
            }
        }
        if !row.stage.has_results() {
            continue;
        }
        let view = View::published(service, exam, &publication)?;
        let each = topics::of_each_candidate(service, &view)?;
        for (entry, own) in view.sheets.table.entries().iter().zip(each) {
            if !own.is_empty() {
                all.topics.entry(entry.candidate).or_default().insert(number, own);
            }
        }
        if Some(number) <= live {
            break;
        }
    }
    Ok(all)
}

/// Replaces the marks of everybody whom the state holds back, for the portals' marks file. They get a row even if the
/// test was shown only with its answers, because that row hides the publication from them.
fn withdraw(service: &Service, exam: ExamId, mut all: Vec<OwnMarks>) -> Vec<OwnMarks> {
    service.centre.read(|state| {
        let held = state.held_marks(exam).map_or_default(Held::all);
        all.retain(|own| !held.contains(&own.candidate));
        all.extend(held.into_iter().filter_map(|candidate| {
            let one = state.registered(exam, candidate)?.registration.clone();
            Some(OwnMarks::being_checked(
                candidate,
                one.name,
                one.roll,
                one.choices.medium,
            ))
        }));
    });
    all.sort_by_key(|own| own.candidate);
    all
}
