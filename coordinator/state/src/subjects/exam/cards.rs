//! Tracks which admit cards are still correct. The centre stores a fingerprint of each card's contents, so it detects
//! any later change, whichever command made it.

use exams::Registration;
use protocol::{codec, exam::ExamId, hash::Hash, ids::CandidateId, site::Site};

use super::{Timetable, seated_at};
use crate::{model::effects::Changes, state::State};

impl State {
    /// Hashes everything that an admit card shows about one registration, except titles. The result is stored, so never
    /// change its inputs.
    ///
    /// It takes the sitting to last as long as was planned. Time that the board adds at the end makes no card wrong,
    /// because nobody comes at another time or to another place.
    pub fn card_fingerprint(
        &self,
        timetable: &Timetable,
        (exam, id): (ExamId, CandidateId),
        one: &Registration,
        code_hash: Hash,
    ) -> u64 {
        let times = timetable.slot(exam, one).shift().map(|shift| {
            let planned = self.sitting(shift.sitting);
            let ends = planned.map_or(shift.ends, |planned| {
                shift.opens.plus_ms(planned.closes.since_ms(planned.opens))
            });
            (shift.opens, ends, shift.duration_ms)
        });
        let venue = one
            .district
            .and_then(|district| self.venue(district, &one.seat.hall.centre));
        let facts = (
            (
                &one.name,
                one.shown_roll(),
                code_hash,
                one.extra_permille,
                &one.choices,
            ),
            (one.district, &one.seat, venue.map_or("", |venue| &venue.address)),
            (
                times,
                self.exam(exam).map(|exam| exam.settings.report_before_minutes),
            ),
        );
        let (mut bytes, mut first) = (codec::encode(&facts).unwrap_or_default(), [0; 8]);
        if let Some(site) = seated_at(one).filter(|site| self.has_own_nodes(*site)) {
            bytes.push(0);
            bytes.extend(self.address_at(site, id).unwrap_or_default().bytes());
        }
        if !self.zone().is_india() {
            bytes.push(1);
            bytes.extend(self.zone().name().bytes());
        }
        first.copy_from_slice(&Hash::blake3(&bytes).as_bytes()[..8]);
        u64::from_be_bytes(first)
    }

    /// Returns the URL at which a candidate signs in at a site. Candidates are spread over the site's joined nodes by
    /// their number and the sorted URLs, so replacing a node under the same URL changes nobody's address.
    pub fn address_at(&self, site: Site, id: CandidateId) -> Option<&str> {
        let joined = self.nodes_at(site).filter_map(|(_, row)| row.contact.as_ref());
        let mut all: Vec<_> = joined.map(|contact| contact.candidate_url.as_str()).collect();
        all.sort_unstable();
        all.get(id.0 as usize % all.len().max(1)).copied()
    }

    /// Returns the fingerprint of the newest admit card that was made for a registration.
    pub fn card(&self, exam: ExamId, id: CandidateId) -> Option<u64> {
        self.subjects.exams.cards.get(&(exam, id)).copied()
    }

    /// Whether a candidate's newest admit card is still correct. Returns `None` if no card was made.
    pub fn is_card_right(&self, timetable: &Timetable, exam: ExamId, id: CandidateId) -> Option<bool> {
        let (made, row) = (self.card(exam, id)?, self.registered(exam, id)?);
        Some(
            row.removed.is_none()
                && made
                    == self.card_fingerprint(timetable, (exam, id), &row.registration, self.code_hash(id)?),
        )
    }

    /// Stores the fingerprints of new admit cards, skipping candidates who are not registered in the exam.
    pub(super) fn note_cards(&mut self, exam: ExamId, cards: &[(CandidateId, u64)], changes: &mut Changes) {
        let mut new = 0;
        for (id, fingerprint) in cards {
            let made = self.card(exam, *id);
            if made != Some(*fingerprint) && self.registered(exam, *id).is_some() {
                new += u32::from(made.is_none());
                self.subjects.exams.cards.put(changes, (exam, *id), *fingerprint);
            }
        }
        if let Some(mut row) = self.exam(exam).cloned() {
            row.cards += new;
            self.subjects.exams.all.put(changes, exam, row);
        }
    }
}
