//! Records which seat draw gave each candidate their shift. A registration alone does not say whether its sitting was
//! drawn, and only groups that were drawn by lot can be taken to be equally able.

use std::collections::BTreeMap;

use exams::{Registration, Shift};
use protocol::{
    exam::ExamId,
    ids::{CandidateId, DistrictId, SittingId},
    sitting::Sitting,
    time::Instant,
};
use roaring::RoaringBitmap;

use crate::{model::effects::Changes, state::State, storage::row::Offset, subjects::exam::Timetable};

/// The number of consecutive candidate numbers that one row covers. Each command of a seat draw rewrites whole rows, so
/// they must be small.
const NUMBERS_PER_ROW: u32 = 8192;

/// The draw number under which a candidate is recorded if the draw could not choose freely for them. Real draws are
/// numbered from 1.
const RESTRICTED: u32 = 0;

/// How an exam gets the scale of its normalisation. The feature level at the exam's creation decides it for good.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum ScaleMethod {
    /// Before level 11: the paper that most candidates sat is the base.
    LargestPaper,
    /// At level 11: the scale follows from the registrations and [`State::drawn_into`].
    Inferred,
    /// From level 12 on: two officers declare the scale, and the first closing signs it.
    Declared,
}

/// How the candidates of one sitting in one district came to it.
#[derive(Debug, Clone)]
pub struct Placement {
    pub district: DistrictId,
    /// Everybody who is registered for the sitting in the district.
    pub members: RoaringBitmap,
    /// The members whom a draw placed freely, by the draw's number.
    pub by_draw: BTreeMap<u32, RoaringBitmap>,
    /// The members whom a draw placed, but not freely: they were tied to a venue, or had another exam then.
    pub restricted: RoaringBitmap,
}

fn row_key(sitting: SittingId, id: CandidateId) -> (SittingId, Offset) {
    (sitting, Offset(id.0 / NUMBERS_PER_ROW))
}

/// Whether a registration is still the same person in the same shift. An officer could otherwise sort the shifts by
/// swapping names among the drawn numbers.
fn is_as_drawn(held: &Registration, new: &Registration) -> bool {
    (held.sitting, held.district) == (new.sitting, new.district)
        && (&held.name, &held.details.date_of_birth) == (&new.name, &new.details.date_of_birth)
}

fn rows_of(sitting: SittingId) -> std::ops::RangeInclusive<(SittingId, Offset)> {
    (sitting, Offset(0))..=(sitting, Offset(u32::MAX))
}

impl State {
    pub fn scale_method(&self, exam: ExamId) -> ScaleMethod {
        let shifts = &self.subjects.shifts;
        if shifts.declaring.contains(&exam) {
            ScaleMethod::Declared
        } else if shifts.created.contains(&exam) {
            ScaleMethod::Inferred
        } else {
            ScaleMethod::LargestPaper
        }
    }

    /// Returns the candidates whom any draw ever assigned to this sitting of an exam with [`ScaleMethod::Inferred`].
    pub fn drawn_into(&self, sitting: SittingId) -> RoaringBitmap {
        let rows = self.subjects.shifts.drawn.range(rows_of(sitting));
        rows.fold(RoaringBitmap::new(), |all, (_, some)| all | some)
    }

    /// Returns how a sitting got its candidates in each of its districts. Draws are known only for an exam with
    /// [`ScaleMethod::Declared`].
    pub fn placements(&self, sitting: &Sitting) -> Vec<Placement> {
        let mut drawn = BTreeMap::<u32, RoaringBitmap>::new();
        let rows = self.subjects.shifts.lots.range(rows_of(sitting.id));
        for (draw, ids) in rows.flat_map(|(_, row)| row) {
            *drawn.entry(*draw).or_default() |= ids;
        }
        let each = self.district_terms(sitting).map(|terms| {
            let members = self.registry.admitted(&terms);
            let mut by_draw: BTreeMap<_, _> =
                drawn.iter().map(|(draw, ids)| (*draw, ids & &members)).collect();
            Placement {
                district: terms.district,
                restricted: by_draw.remove(&RESTRICTED).unwrap_or_default(),
                by_draw,
                members,
            }
        });
        each.collect()
    }

    pub(crate) fn begin_recording_lots(&mut self, exam: ExamId, at: Instant, changes: &mut Changes) {
        if self.has_shifts() && self.exam(exam).is_none() {
            self.subjects.shifts.created.put(changes, exam, at);
            if self.level() >= 12 {
                self.subjects.shifts.declaring.put(changes, exam, ());
            }
        }
    }

    /// Records the candidates whose sitting the exam's latest draw has chosen. Call it before `seated` is stored. A
    /// candidate who already had that sitting got only a seat by lot, and is not recorded.
    pub(crate) fn record_lots(
        &mut self,
        exam: ExamId,
        seated: &[(CandidateId, Registration)],
        changes: &mut Changes,
    ) {
        let chosen = seated.iter().filter_map(|(id, new)| {
            let held = self.registered(exam, *id)?.registration.sitting;
            Some((*id, new.sitting.filter(|_| held != new.sitting)?, new))
        });
        let chosen: Vec<_> = chosen.collect();
        match self.scale_method(exam) {
            ScaleMethod::LargestPaper => {}
            ScaleMethod::Inferred => {
                let (table, mut rows) = (&mut self.subjects.shifts.drawn, BTreeMap::new());
                for (id, sitting, _) in chosen {
                    rows.entry(row_key(sitting, id))
                        .or_insert_with_key(|key| table.get(key).cloned().unwrap_or_default())
                        .insert(id.0);
                }
                for (key, row) in rows {
                    table.put(changes, key, row);
                }
            }
            ScaleMethod::Declared => {
                self.forget_lots(exam, seated, changes);
                let (timetable, latest) = (self.timetable(), self.draws(exam).count() as u32);
                let (shifts, mut rows) = (timetable.shifts(exam).collect::<Vec<_>>(), BTreeMap::new());
                for (id, sitting, new) in chosen {
                    let is_restricted = self.is_restricted((&timetable, &shifts), (exam, id), new);
                    rows.entry(row_key(sitting, id))
                        .or_insert_with_key(|key| {
                            self.subjects.shifts.lots.get(key).cloned().unwrap_or_default()
                        })
                        .entry(if is_restricted { RESTRICTED } else { latest })
                        .or_default()
                        .insert(id.0);
                }
                for (key, row) in rows {
                    self.subjects.shifts.lots.put(changes, key, row);
                }
            }
        }
    }

    /// Whether the candidate was tied to a venue, or has another exam that overlaps one of `shifts` in their district.
    /// An officer can use either to steer chosen people into one shift.
    fn is_restricted(
        &self,
        (timetable, shifts): (&Timetable, &[Shift]),
        key @ (exam, id): (ExamId, CandidateId),
        new: &Registration,
    ) -> bool {
        let held = self.registered(exam, id).map(|row| &row.registration);
        if held.is_some_and(|held| !held.seat.hall.centre.is_empty()) {
            return true;
        }
        let others = timetable
            .span(exam)
            .map(|span| self.other_stays(timetable, key, span));
        others.into_iter().flatten().any(|(_, stay, _)| {
            let mut own = shifts.iter().filter(|shift| Some(shift.district) == new.district);
            own.any(|shift| shift.stay(new.extra_permille).overlaps(stay))
        })
    }

    /// Forgets the draw of each candidate who is moved or renamed, so that a draw which was taken back counts for
    /// nothing. Call it before `changed` is stored.
    pub(crate) fn forget_lots(
        &mut self,
        exam: ExamId,
        changed: &[(CandidateId, Registration)],
        changes: &mut Changes,
    ) {
        let mut leaving = BTreeMap::<_, RoaringBitmap>::new();
        for (id, new) in changed {
            let held = self.registered(exam, *id).map(|row| &row.registration);
            let moved = held.filter(|held| !is_as_drawn(held, new));
            if let Some(sitting) = moved.and_then(|held| held.sitting) {
                leaving.entry(row_key(sitting, *id)).or_default().insert(id.0);
            }
        }
        let table = &mut self.subjects.shifts.lots;
        for (key, ids) in leaving {
            if let Some(mut row) = table.get(&key).cloned() {
                row.retain(|_, drawn| {
                    *drawn -= &ids;
                    !drawn.is_empty()
                });
                table.put(changes, key, row);
            }
        }
    }
}
