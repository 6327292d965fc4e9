//! What the hall page reads: the hall at a glance, one candidate, and the hall's entries.

use std::{
    collections::BTreeSet,
    hash::{BuildHasher, BuildHasherDefault, DefaultHasher},
};

use protocol::{
    hall::{Act, Day, Entry, EntryId, HallId, hall_key},
    ids::{AttemptKey, CandidateId, SittingId},
    merge::LatePolicy,
    sitting::Sitting,
    time::Instant,
};
use serde::Serialize;

use super::seat::{Exam, SeatView};
use crate::{
    attempts::DeviceNumber,
    feed::Catalogue,
    service::{Error, Invigilator, Service, caller::days_of},
};

/// Another node reports every two seconds.
const PEER_SILENT_AFTER_MS: i64 = 8_000;
/// The hall's next exam takes the place of a finished one this long before it opens.
const NEXT_WITHIN_MS: i64 = 2 * 3_600_000;

#[derive(Debug, Serialize)]
pub struct HallView {
    now: Instant,
    /// The district's name where the roster names no halls.
    hall: String,
    /// This one first.
    servers: Vec<Server>,
    /// Whether answers are confirmed on two disks.
    replicated: bool,
    /// Whether something keeps this node from serving exams; the doctor says what.
    faulty: bool,
    /// Since when the line to the centre is cut.
    cut: Option<Instant>,
    exams: Vec<ExamView>,
    /// The exam that `seats` is about.
    exam: Option<SittingId>,
    /// The one that is on.
    current: Option<SittingId>,
    tag: String,
    /// Left out if the page has those of this `tag`.
    #[serde(skip_serializing_if = "Option::is_none")]
    seats: Option<Vec<SeatView>>,
}

#[derive(Debug, Serialize)]
pub(super) struct Server {
    name: String,
    url: String,
    pub(super) answers: bool,
    /// When one that does not answer was last heard.
    heard: Option<Instant>,
}

#[derive(Debug, Serialize)]
struct ExamView {
    id: SittingId,
    title: String,
    opens: Instant,
    closes: Instant,
    /// On other days nothing can be done in it.
    today: bool,
    paper: String,
    /// `stopped`, `missing`, `sealed` or `open`.
    state: &'static str,
    /// When the hall was reported ready.
    ready: Option<Instant>,
}

#[derive(Debug, Default, Serialize)]
pub struct CandidateDetail {
    answered: usize,
    last_answer: Option<Instant>,
    /// The numbers that the waiting devices show.
    waiting: Vec<DeviceNumber>,
    entries: Vec<EntryView>,
}

#[derive(Debug, Serialize)]
pub struct EntryView {
    id: EntryId,
    reference: String,
    candidate: CandidateId,
    #[serde(flatten)]
    entry: Entry,
}

pub(super) struct Exams<'a> {
    /// Those of the day, the earliest first. On a day without any: the nearest one.
    all: Vec<&'a Sitting>,
    pub(super) current: Option<&'a Sitting>,
}

/// The sittings that are no drills and no reserves.
pub(super) fn originals(catalogue: &Catalogue) -> impl Iterator<Item = &Sitting> {
    catalogue
        .sittings
        .values()
        .filter(|one| !one.id.is_drill() && catalogue.original_of(one.id) == one.id)
}

impl Service {
    /// The hall in the exam that is `wanted`, or else in the one that is on.
    pub fn hall_view(&self, who: &Invigilator, wanted: Option<SittingId>, known: &str) -> HallView {
        let (catalogue, hall) = (&*self.deps.feed.catalogue(), who.session.hall);
        let exams = self.exams_of_hall(catalogue, hall, who.session.day);
        let exam = exams
            .all
            .iter()
            .copied()
            .find(|one| Some(one.id) == wanted.map(|id| catalogue.original_of(id)))
            .or(exams.current);
        let seats: Vec<_> = exam.map_or_else(Vec::new, |exam| {
            Exam::new(self, catalogue, exam).seats_in(hall).collect()
        });
        let tag = format!(
            "{:x}",
            BuildHasherDefault::<DefaultHasher>::default().hash_one(&seats)
        );
        let name = catalogue
            .halls()
            .get(&hall)
            .map(|(hall, _)| hall.to_string())
            .filter(|name| !name.is_empty());
        let wan = *self.deps.ship.status().borrow();
        HallView {
            now: self.deps.time.now(),
            hall: name
                .or_else(|| Some(catalogue.district.as_ref()?.name.clone()))
                .unwrap_or_default(),
            servers: self.servers(catalogue),
            replicated: *self.deps.attempts.log().live_peers().borrow() > 0,
            faulty: self.was_not_ready(),
            cut: (!wan.connected).then_some(wan.since),
            exams: exams
                .all
                .iter()
                .map(|one| self.exam_view(catalogue, who, one))
                .collect(),
            exam: exam.map(|exam| exam.id),
            current: exams.current.map(|exam| exam.id),
            seats: (tag != known).then_some(seats),
            tag,
        }
    }

    /// What changes too often to be in the hall's view.
    pub fn candidate_detail(&self, who: &Invigilator, key: AttemptKey) -> Result<CandidateDetail, Error> {
        self.authorize(&who.caller(), Some(key.sitting), &[key.candidate])?;
        let mut detail = CandidateDetail {
            entries: self.entries(key),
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

    /// All that was written about the hall's candidates in an exam, for the sheets.
    pub fn hall_entries(&self, who: &Invigilator, sitting: SittingId) -> Result<Vec<EntryView>, Error> {
        let catalogue = self.deps.feed.catalogue();
        let members = catalogue.members(who.session.hall, sitting);
        self.authorize(&who.caller(), Some(sitting), members)?;
        let exam = Exam::new(
            self,
            &catalogue,
            catalogue.sittings.get(&sitting).ok_or(Error::OtherDay)?,
        );
        let seats = members.iter().filter_map(|id| exam.seat(*id));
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
        let all = slots.flat_map(|slot| slot.read(|state| state.entries.clone()));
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

    pub(super) fn exams_of_hall<'a>(&'a self, catalogue: &'a Catalogue, hall: HallId, day: Day) -> Exams<'a> {
        let any = |sitting, is_so: fn(&Exam<'a>, &SeatView) -> bool| {
            let exam = Exam::new(self, catalogue, sitting);
            exam.seats_in(hall).any(|seat| is_so(&exam, &seat))
        };
        let now = self.deps.time.now();
        let (mut all, mut others): (Vec<_>, Vec<_>) =
            originals(catalogue).partition(|one| days_of(one).contains(&day));
        all.retain(|one| any(*one, |_, _| true));
        all.sort_by_key(|one| (one.opens, one.id));
        if all.is_empty() {
            others.sort_by_key(|one| one.opens.since_ms(now).abs());
            all.extend(others.into_iter().find(|one| any(*one, |_, _| true)));
        }
        let mut near = all
            .iter()
            .copied()
            .filter(|one| one.opens.since_ms(now) < NEXT_WITHIN_MS);
        let first = |is_so| near.clone().find(|one| all.len() == 1 || any(*one, is_so));
        let current = first(|exam, seat| seat.deadline.is_some() && exam.is_unfinished(seat))
            .or_else(|| first(Exam::is_unfinished))
            .or_else(|| near.next_back())
            .or(all.first().copied());
        Exams { all, current }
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
            today: who.has_day_of(original),
            paper: sitting.paper.to_string(),
            state: match catalogue.stopped(sitting) {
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
