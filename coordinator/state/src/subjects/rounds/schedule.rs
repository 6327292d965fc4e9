//! Plans, moves and cancels a round. None of this touches a test, except [`State::retime_test`].

use std::collections::BTreeMap;

use exams::fold;
use protocol::{exam::ExamId, ids::DistrictId, time::Instant};

use super::{Round, RoundId, RoundTest};
use crate::{
    model::{
        act::{Act, Change, SittingChange},
        bounds::{DURATION_MS, NAME_BYTES_MAX, TITLE_BYTES_MAX, count_within, room, text},
        effects::Changes,
        rejection::Rejection,
    },
    state::State,
    storage::row::Number,
    subjects::examiners::{BATCH_MS_MAX, ExaminerId, check_window},
};

/// The maximum number of a round's slots. Each has its own draw.
pub const SLOTS_MAX: usize = 12;
/// The maximum number of a round's days.
pub const DAYS_MAX: usize = 31;
/// The maximum number of one programme's rounds and repeats: one a week for twenty years, each with a repeat.
const ROUNDS_MAX: usize = 2000;
/// The maximum number of districts, trainers or batches that an audience names.
const NAMED_MAX: usize = 2000;

/// When each slot opens on each day.
pub type Times = Vec<Vec<Instant>>;

impl Round {
    /// Returns when a slot opens in a district, on each of its days.
    pub fn opens(&self, district: DistrictId, slot: u8) -> &[Instant] {
        let own = match self.moved.get(&district) {
            Some((_, times)) => times.get(usize::from(slot)),
            None => self.slots.get(usize::from(slot)).map(|one| &one.opens),
        };
        own.map_or(&[], Vec::as_slice)
    }

    /// Returns for how long attempts may start.
    pub fn window_ms(&self) -> i64 {
        i64::from(self.duration_ms) + i64::from(self.grace_ms)
    }

    /// Whether the round was moved in a test's district after that test got its time.
    pub fn was_moved_since(&self, test: &RoundTest) -> bool {
        let own = self.moved.get(&test.group.district);
        test.timing < own.map_or(self.timing, |(timing, _)| *timing)
    }

    /// Gives districts their new times. `None` stands for all that have no times of their own.
    pub fn move_to(&mut self, all: &BTreeMap<Option<DistrictId>, Times>) {
        self.revision += 1;
        for (district, times) in all {
            if let Some(district) = district {
                self.moved.insert(*district, (self.revision, times.clone()));
            } else {
                self.timing = self.revision;
                for (slot, opens) in self.slots.iter_mut().zip(times) {
                    slot.opens.clone_from(opens);
                }
            }
        }
    }

    /// Checks all that does not depend on the state.
    pub fn check(&self) -> Result<(), Rejection> {
        text("the round's title", &self.title, TITLE_BYTES_MAX)?;
        text("the board's name", &self.board, TITLE_BYTES_MAX)?;
        if self.is_unsupervised {
            check_window(self.window_ms(), self.duration_ms.into())?;
        }
        if !DURATION_MS.contains(&self.duration_ms)
            || (!self.is_unsupervised && self.window_ms() + i64::from(self.duration_ms) > BATCH_MS_MAX)
        {
            return Err(Rejection::Invalid(
                "give at least one minute to answer. With its minutes of grace and twice those to answer, for extra time, a slot lasts at most 12 hours".into(),
            ));
        }
        let audience = &self.audience;
        let named = audience.districts.len() + audience.trainers.len() + audience.batches.len();
        count_within("districts, trainers and batches of a round", named, NAMED_MAX)?;
        for (index, slot) in self.slots.iter().enumerate() {
            text("a slot's name", &slot.name, 2 * NAME_BYTES_MAX)?;
            if self.slots[..index]
                .iter()
                .any(|one| fold(&one.name) == fold(&slot.name))
            {
                return Err(Rejection::Invalid(format!(
                    "two slots are called {}; give each its own name",
                    slot.name
                )));
            }
        }
        self.check_times(&self.slots.iter().map(|one| one.opens.clone()).collect())
    }

    fn check_times(&self, times: &Times) -> Result<(), Rejection> {
        if self.is_unsupervised && times.iter().flatten().count() > 1 {
            return Err(Rejection::Invalid(
                "an unsupervised round opens once, and then stays open; give only its first day, and at most one slot".into(),
            ));
        }
        let has_days = |opens: &Vec<Instant>| (1..=DAYS_MAX).contains(&opens.len());
        if times.len() == self.slots.len()
            && (1..=SLOTS_MAX).contains(&times.len())
            && times.iter().all(has_days)
        {
            return Ok(());
        }
        Err(Rejection::Invalid(format!(
            "a round has 1 to {SLOTS_MAX} slots, and 1 to {DAYS_MAX} days"
        )))
    }
}

impl State {
    /// Returns the number that a new round gets, or a new repeat of round `repeated`. It is the last one's if that was
    /// cancelled before it opened, so that a certificate's rule still names the right round.
    pub fn next_round(&self, programme: ExaminerId, repeated: Option<u16>) -> RoundId {
        let mut all = self.rounds(programme).map(|(id, _)| id);
        let last = all.rfind(|id| repeated.is_none_or(|number| id.number == number));
        let last = last.unwrap_or(RoundId::MIN);
        let is_void = self.round(programme, last).is_some_and(|one| one.is_cancelled)
            && self.tests_of_round(programme, last).all(|exam| {
                self.registration_count(exam) == 0
                    && self.round_terms(exam).is_some_and(|one| one.is_cancelled())
            });
        match repeated {
            _ if is_void && repeated.is_some() == (last.repeat > 0) => last,
            Some(number) => RoundId {
                number,
                repeat: last.repeat + 1,
            },
            None => RoundId {
                number: last.number + 1,
                repeat: 0,
            },
        }
    }

    pub(super) fn check_round(
        &self,
        programme: ExaminerId,
        id: RoundId,
        round: &Round,
    ) -> Result<(), Rejection> {
        self.known_programme(programme)?;
        room(
            "rounds of a programme",
            self.rounds(programme).count(),
            ROUNDS_MAX,
        )?;
        if id.repeat > 0 {
            self.known_round(programme, id.original())?;
        }
        if id != self.next_round(programme, (id.repeat > 0).then_some(id.number)) {
            return Err(Rejection::NotPossible(
                "another round was planned meanwhile; look at the programme's rounds, and ask again if yours is missing"
                    .into(),
            ));
        }
        round.check()?;
        let mut papers = round.slots.iter().map(|slot| slot.paper);
        papers.try_for_each(|paper| self.registry.known_paper(paper).map(drop))
    }

    pub(super) fn plan_round(
        &mut self,
        programme: ExaminerId,
        id: RoundId,
        round: &Round,
        changes: &mut Changes,
    ) {
        let key = (Number(programme.0), id);
        for exam in self.tests_of_round(programme, id).collect::<Vec<_>>() {
            self.subjects.rounds.by_round.remove(changes, &(key, exam));
        }
        let revision = self.round(programme, id).map_or(0, |void| void.revision + 1);
        let round = Round {
            revision,
            timing: revision,
            ..round.clone()
        };
        self.subjects.rounds.all.put(changes, key, round);
    }

    /// Returns a round that can still be changed.
    pub fn uncancelled_round(&self, programme: ExaminerId, id: RoundId) -> Result<&Round, Rejection> {
        let round = self.known_round(programme, id)?;
        if round.is_cancelled {
            return Err(Rejection::NotPossible(format!(
                "round {id} is cancelled; plan a new round"
            )));
        }
        Ok(round)
    }

    pub(super) fn check_round_move(
        &self,
        programme: ExaminerId,
        id: RoundId,
        all: &BTreeMap<Option<DistrictId>, Times>,
    ) -> Result<(), Rejection> {
        let round = self.uncancelled_round(programme, id)?;
        for district in all.keys().flatten() {
            self.registry.known_district(*district)?;
        }
        all.values().try_for_each(|times| round.check_times(times))
    }

    /// Moves a test with its release, and records that it follows this revision of its round.
    pub(super) fn retime_test(
        &mut self,
        (exam, timing, opens): (ExamId, u32, Instant),
        (by, at): (&str, Instant),
        changes: &mut Changes,
    ) -> Result<(), Rejection> {
        let (test, terms) = self.known_round_test(exam)?;
        let test = RoundTest {
            timing,
            ..test.clone()
        };
        if terms.opens() != opens {
            let change = SittingChange {
                sitting: terms.original,
                districts: [test.group.district].into(),
                change: Change::Move(opens.max(at.plus_ms(1))),
                reason: String::new(),
            };
            self.decide_as_examiner(&Act::ChangeSitting(change), by, at, changes)?;
        }
        self.subjects.rounds.tests.put(changes, exam, test);
        Ok(())
    }
}
