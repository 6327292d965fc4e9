//! The hall page's read operations: the overview of the room, one candidate's details, and the hall's entries.

use std::{
    collections::BTreeSet,
    hash::{BuildHasher, BuildHasherDefault, DefaultHasher},
};

use protocol::{
    hall::{Act, EntryId, FullEntry, hall_key},
    ids::{AttemptKey, CandidateId, SittingId},
    merge::LatePolicy,
    sitting::Sitting,
    time::Instant,
};
use serde::Serialize;

use super::{
    correct::Offer,
    days::{MARGIN_MS, is_due, originals_of},
    seat::{Exam, SeatState, SeatView},
    signs,
};
use crate::{
    attempts::DeviceNumber,
    feed::Catalogue,
    service::{Error, Invigilator, Service, caller::Scope},
};

/// A peer is shown as not answering after this long without a presence report. Peers report every two seconds.
const PEER_SILENT_AFTER_MS: i64 = 8_000;

#[derive(Debug, Serialize)]
pub struct HallView {
    now: Instant,
    /// The hall's name, or the district's if the list names no halls.
    hall: String,
    /// Whether the code is that of an examiner's test, whose title `hall` then is.
    is_test: bool,
    /// The site's nodes, this one first.
    servers: Vec<Server>,
    /// Whether a peer is currently confirming copies of this node's answers.
    replicated: bool,
    /// Whether this node is not ready to serve exams. The doctor's findings give the reason.
    faulty: bool,
    /// Since when the line to the centre has been down, or `None` if it is up.
    cut: Option<Instant>,
    exams: Vec<ExamView>,
    /// The sittings that `seats` covers, the earliest first.
    room: Vec<SittingId>,
    /// The sitting that the page asked for, or else `current`.
    exam: Option<SittingId>,
    /// The earliest sitting that is being sat, or else the next one.
    current: Option<SittingId>,
    tag: String,
    /// The seats. Omitted if the page sent the current `tag`, and so already has them.
    #[serde(skip_serializing_if = "Option::is_none")]
    seats: Option<Vec<SeatView>>,
}

#[derive(Debug, Serialize)]
pub(super) struct Server {
    name: String,
    url: String,
    pub(super) answers: bool,
    /// When the node last reported. Set only if it is not answering now.
    heard: Option<Instant>,
}

#[derive(Debug, Serialize)]
struct ExamView {
    id: SittingId,
    title: String,
    opens: Instant,
    closes: Instant,
    duration_ms: u32,
    /// Whether the invigilator's code may act in this sitting.
    today: bool,
    paper: String,
    /// The codes of the paper's languages; empty if the centre has not sent them.
    languages: Vec<String>,
    /// The paper's state: `closed`, `stopped` (withdrawn or cancelled), `missing`, `sealed` or `open`.
    state: &'static str,
    /// When the hall was reported ready, if it was.
    ready: Option<Instant>,
}

#[derive(Debug, Default, Serialize)]
pub struct CandidateDetail {
    answered: usize,
    last_answer: Option<Instant>,
    /// The numbers shown on the devices that are waiting for an unlock.
    waiting: Vec<DeviceNumber>,
    entries: Vec<EntryView>,
    #[serde(flatten)]
    offer: Offer,
}

#[derive(Debug, Serialize)]
pub struct EntryView {
    id: EntryId,
    reference: String,
    candidate: CandidateId,
    #[serde(flatten)]
    entry: FullEntry,
}

pub(super) struct Exams<'a> {
    /// The hall's sittings of the day, the earliest first. On a day without any, the nearest sitting.
    all: Vec<&'a Sitting>,
    /// The sittings among `all` that are in progress, plus `current`.
    room: Vec<&'a Sitting>,
    pub(super) current: Option<&'a Sitting>,
}

impl Service {
    /// Returns the hall's overview, with the seats of all sittings in progress, or only those of the sitting `wanted`.
    /// `known` is the `tag` of the seats that the page already has.
    pub fn hall_view(&self, who: &Invigilator, wanted: Option<SittingId>, known: &str) -> HallView {
        let (catalogue, hall) = (&*self.deps.feed.catalogue(), who.session.hall);
        let exams = self.exams_of_hall(catalogue, who.scope());
        let wanted = wanted.map(|id| catalogue.original_of(id));
        let wanted = exams.all.iter().copied().find(|one| Some(one.id) == wanted);
        let room = wanted.map_or_else(|| exams.room.clone(), |one| vec![one]);
        let mut seats = Vec::<SeatView>::new();
        for sitting in &room {
            seats.extend(Exam::new(self, catalogue, sitting).seats_in(hall));
        }
        let all_signs = seats.iter_mut().map(|seat| (seat.candidate, &mut seat.signs));
        signs::compare(self.deps.attempts.table(), all_signs.collect());
        let tag = format!(
            "{:x}",
            BuildHasherDefault::<DefaultHasher>::default().hash_one(&seats)
        );
        let name = catalogue
            .halls()
            .get(&hall)
            .map(|(hall, _)| hall.to_string())
            .filter(|name| !name.is_empty());
        let title = |test| catalogue.exam_titles.get(&test).cloned();
        let name = who.session.test.and_then(title).or(name);
        let wan = *self.deps.ship.status().borrow();
        HallView {
            now: self.deps.time.now(),
            hall: name
                .or_else(|| Some(catalogue.district.as_ref()?.name.clone()))
                .unwrap_or_default(),
            is_test: who.session.test.is_some(),
            servers: self.servers(catalogue),
            replicated: *self.deps.attempts.log().live_peers().borrow() > 0,
            faulty: self.was_not_ready(),
            cut: (!wan.connected).then_some(wan.since),
            exams: exams
                .all
                .iter()
                .map(|one| self.exam_view(catalogue, who, one))
                .collect(),
            room: room.iter().map(|exam| exam.id).collect(),
            exam: wanted.or(exams.current).map(|exam| exam.id),
            current: exams.current.map(|exam| exam.id),
            seats: (tag != known).then_some(seats),
            tag,
        }
    }

    /// Returns one candidate's details, which change too often to be part of the hall's overview.
    pub fn candidate_detail(&self, who: &Invigilator, key: AttemptKey) -> Result<CandidateDetail, Error> {
        self.authorize(&who.caller(), Some(key.sitting), &[key.candidate])?;
        let mut detail = CandidateDetail {
            entries: self.entries(key),
            offer: Offer::of(&self.deps.feed.catalogue(), who.session.hall, key.sitting),
            ..CandidateDetail::default()
        };
        let now = self.deps.time.now();
        if let Some(slot) = self.deps.attempts.table().get(key) {
            slot.with_presence(|state, presence| {
                detail.answered = state.unpack().responses(LatePolicy::CountLate).count();
                detail.last_answer = state.last_answer();
                detail.waiting = presence
                    .waiting(state, now)
                    .into_iter()
                    .map(DeviceNumber::of)
                    .collect();
            });
        }
        Ok(detail)
    }

    /// Returns all entries about the hall's candidates in `sitting`, for the printed sheets.
    pub fn hall_entries(&self, who: &Invigilator, sitting: SittingId) -> Result<Vec<EntryView>, Error> {
        let catalogue = self.deps.feed.catalogue();
        self.authorize_hall(who, sitting)?;
        let original = catalogue.sittings.get(&catalogue.original_of(sitting));
        let exam = Exam::new(self, &catalogue, original.ok_or(Error::OtherDay)?);
        let seats = exam.seats_in(who.session.hall);
        Ok(seats
            .flat_map(
                |SeatView {
                     sitting, candidate, ..
                 }| self.entries(AttemptKey { sitting, candidate }),
            )
            .collect())
    }

    fn entries(&self, AttemptKey { sitting, candidate }: AttemptKey) -> Vec<EntryView> {
        let sittings = BTreeSet::from([self.deps.feed.catalogue().original_of(sitting), sitting]);
        let slots = sittings
            .into_iter()
            .filter_map(|sitting| self.deps.attempts.table().get(AttemptKey { sitting, candidate }));
        let all = slots.flat_map(|slot| slot.read(|state| FullEntry::all_in(&state.merged.incidents)));
        let mut all: Vec<_> = all
            .map(|(id, entry)| EntryView {
                id,
                reference: id.to_string(),
                candidate,
                entry,
            })
            .collect();
        all.sort_by_key(|one| one.entry.at);
        all
    }

    pub(super) fn exams_of_hall<'a>(&'a self, catalogue: &'a Catalogue, scope: Scope) -> Exams<'a> {
        let any = |sitting, is_so: fn(&Exam<'a>, &SeatView) -> bool| {
            let exam = Exam::new(self, catalogue, sitting);
            exam.seats_in(scope.hall).any(|seat| is_so(&exam, &seat))
        };
        let now = self.deps.time.now();
        let (mut all, mut others): (Vec<_>, Vec<_>) =
            originals_of(catalogue, scope.test).partition(|one| self.is_in_scope(catalogue, scope, one));
        all.retain(|one| any(*one, |_, _| true));
        all.sort_by_key(|one| (one.opens, one.id));
        if all.is_empty() {
            others.sort_by_key(|one| one.opens.since_ms(now).abs());
            all.extend(others.into_iter().find(|one| any(*one, |_, _| true)));
        }
        let mut due = all.iter().copied().filter(|one| is_due(one, now));
        let mut room: Vec<_> = due
            .clone()
            .filter(|one| all.len() == 1 || any(*one, keeps_exam_on))
            .collect();
        let first = |is_so| {
            room.iter()
                .copied()
                .find(|one| all.len() == 1 || any(*one, is_so))
        };
        let current = first(|exam, seat| seat.deadline.is_some() && exam.is_unfinished(seat))
            .or_else(|| first(Exam::is_unfinished))
            .or_else(|| due.next_back())
            .or(all.first().copied());
        room.extend(current);
        room.sort_by_key(|one| (one.opens, one.id));
        room.dedup_by_key(|one| one.id);
        Exams { all, room, current }
    }

    fn exam_view(&self, catalogue: &Catalogue, who: &Invigilator, original: &Sitting) -> ExamView {
        let sitting = Exam::new(self, catalogue, original).selected();
        let is_here = catalogue
            .papers
            .get(&sitting.paper)
            .is_some_and(|notice| self.deps.feed.has_blob(notice.blob));
        let (entries, ready) = (
            self.deps.attempts.table().get(hall_key(original.id)),
            Act::Ready {
                hall: who.session.hall,
            },
        );
        ExamView {
            id: original.id,
            title: match catalogue.exam_title(original) {
                Some(exam) => format!("{exam}: {}", original.title),
                None => original.title.clone(),
            },
            opens: original.opens,
            closes: original.closes,
            duration_ms: original.duration_ms,
            today: self.is_in_scope(catalogue, who.scope(), original),
            paper: sitting.paper.to_string(),
            languages: catalogue
                .languages
                .get(&sitting.paper)
                .cloned()
                .unwrap_or_default(),
            state: match catalogue.stopped(sitting) {
                _ if catalogue.has_ended(sitting, self.deps.time.now()) => "closed",
                Some(_) => "stopped",
                None if !is_here => "missing",
                None if catalogue.releases.contains_key(&sitting.paper) => "open",
                None => "sealed",
            },
            ready: entries.and_then(|slot| {
                slot.read(|state| Some(state.entries.iter().find(|(_, entry)| entry.act == ready)?.1.at))
            }),
        }
    }

    pub(super) fn servers(&self, catalogue: &Catalogue) -> Vec<Server> {
        let (own, now) = (self.deps.node, self.deps.time.now());
        let all = catalogue.node(own).into_iter().chain(catalogue.peers_of(own));
        all.map(|node| {
            let heard = self.deps.presence.last_report(node.id);
            let answers = node.id == own || heard.is_some_and(|at| now.since_ms(at) < PEER_SILENT_AFTER_MS);
            Server {
                name: node.name.clone(),
                url: node.candidate_url.clone(),
                answers,
                heard: heard.filter(|_| !answers),
            }
        })
        .collect()
    }
}

/// Returns whether this seat keeps its sitting in the hall's overview. An unfinished seat does. So does an unresolved
/// mismatch between attendance and attempt, until [`MARGIN_MS`] after the exam's end. After that only the board's list
/// shows the mismatch.
fn keeps_exam_on(exam: &Exam<'_>, seat: &SeatView) -> bool {
    let is_open_case = seat.unchecked.is_some() || (seat.state == SeatState::NotBegun && !seat.written.noted);
    !seat.done || (is_open_case && exam.now.since_ms(exam.end_of(seat)) < MARGIN_MS)
}
