//! The assignment of candidates to halls. Each exam's list seats its candidates independently, so one person
//! may have a different hall for each of their exams.

use std::{collections::HashMap, sync::Arc};

use protocol::{
    exam::ExamId,
    hall::{Hall, HallId},
    ids::{CandidateId, SittingId},
    sitting::Sitting,
};

use super::{Catalogue, catalogue::Halls};

impl Catalogue {
    /// Carries over from `before`, the previous catalogue, what no document contains: the former seats and the hall
    /// index. Rebuilding the index may take a second.
    pub(super) fn inherit(&mut self, before: &Self) {
        if self.shares_lists(before) && Arc::ptr_eq(&self.former_candidates, &before.former_candidates) {
            self.former_seats = Arc::clone(&before.former_seats);
            self.hall_index = Arc::clone(&before.hall_index);
            return;
        }
        let left = before.missing_from(self).into_iter().map(|(exam, id)| {
            let seat = before.entrant(exam, id).map_or_default(|one| one.seat.clone());
            ((exam, id), seat)
        });
        let earlier = before.former_seats.iter().map(|(key, seat)| (*key, seat.clone()));
        // The results of `knows` are cached, because it searches every list and one candidate can leave many lists.
        let mut is_known = HashMap::new();
        let mut is_gone = |&(exam, id): &(ExamId, CandidateId)| {
            !self.is_listed(exam, id)
                && (self.former_candidates.contains_key(&id)
                    || *is_known.entry(id).or_insert_with(|| self.knows(id)))
        };
        self.former_seats = Arc::new(earlier.chain(left).filter(|(key, _)| is_gone(key)).collect());
        if before.hall_index.get().is_some() {
            // The hall index is in use, so rebuild it now and not on a thread that serves candidates.
            self.halls();
        }
    }

    /// Returns the index of halls, building it on first use. Candidates without a seat are in the default hall.
    pub fn halls(&self) -> &Halls {
        self.hall_index.get_or_init(|| {
            let mut halls = HashMap::<Hall, HashMap<ExamId, Vec<CandidateId>>>::new();
            let mut add = |exam, id, hall: &Hall| match halls.get_mut(hall) {
                Some(lists) => lists.entry(exam).or_default().push(id),
                None => drop(halls.insert(hall.clone(), [(exam, vec![id])].into())),
            };
            for (exam, entrants) in &self.entrants {
                entrants.scan(|one| add(*exam, one.candidate.id, &one.seat.hall));
            }
            for ((exam, id), seat) in self.former_seats.iter() {
                add(*exam, *id, &seat.hall);
            }
            // After a restart it is unknown which list a former candidate left, so add them to the default hall of
            // every list.
            for id in self.former_candidates.keys().filter(|id| !self.knows(**id)) {
                let mut exams = self.entrants.keys();
                if exams.all(|exam| !self.former_seats.contains_key(&(*exam, *id))) {
                    self.entrants
                        .keys()
                        .for_each(|exam| add(*exam, *id, &Hall::default()));
                }
            }
            let sorted = halls.into_iter().map(|(hall, mut lists)| {
                for members in lists.values_mut() {
                    members.sort_unstable();
                }
                (hall.id(), (hall, lists))
            });
            sorted.collect()
        })
    }

    /// Returns the candidates seated in `hall` by the list of the sitting's exam. This includes the candidates of
    /// the exam's other sittings.
    pub fn members(&self, hall: HallId, sitting: SittingId) -> &[CandidateId] {
        let exam = self.sittings.get(&sitting).and_then(Sitting::exam);
        let members = self.halls().get(&hall).and_then(|(_, lists)| lists.get(&exam?));
        members.map_or(&[], Vec::as_slice)
    }

    /// Returns whether any exam's list seats the candidate in `hall`. The hall's invigilators may then see
    /// the candidate.
    pub fn is_in_hall(&self, hall: HallId, candidate: CandidateId) -> bool {
        let mut lists = self
            .halls()
            .get(&hall)
            .into_iter()
            .flat_map(|(_, lists)| lists.values());
        lists.any(|members| members.binary_search(&candidate).is_ok())
    }
}
