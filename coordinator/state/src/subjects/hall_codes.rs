//! Counts how often each hall's code for a day was replaced. That count is the code's **generation**. The codes
//! themselves are derived, and are stored nowhere.
//!
//! A generation only grows: by the board's command, or when a node's log entry names a later generation, which happens
//! after the centre is restored from a backup.

use std::collections::BTreeMap;

use numbered::numbered;
use protocol::{
    hall::{Day, Hall, HallCodes, HallId},
    ids::{DistrictId, Revision},
    time::Instant,
};
use serde::{Deserialize, Serialize};

use crate::{
    model::{
        bounds::{REASON_BYTES_MAX, room, text},
        command::{Audit::Audited, CommandSpec, Retry::AtMostOnce},
        effects::{Changes, Outcome},
        rejection::Rejection,
        wording,
    },
    rules::Rules,
    state::State,
    storage::{any_table::tables, table::Table},
};

/// The maximum number of (hall, day) pairs with a replaced code in one district. It keeps their feed document far below
/// the message size limit.
const REPLACED_MAX: usize = 2_000;
const DAYS_AHEAD_MAX: i64 = 366;

type Generations = BTreeMap<(HallId, Day), u32>;

tables! {
    pub(crate) struct ReplacedCodes {
        by_district: Table<DistrictId, (Revision, Generations)> = Table::new(119_u8),
    }
}

#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum HallCodeCommand {
    /// Invalidates a hall's code for one day, by moving to the next generation.
    Replace {
        /// The hall's district, which is needed because halls in different districts may have the same name.
        district: DistrictId,
        /// The hall. The proposer has checked that somebody sits there.
        hall: Hall,
        /// The day of the code. It may be yesterday, because an evening's code stays valid past midnight.
        day: Day,
        /// The new generation. It must be the current one plus one, so that only one of two concurrent requests
        /// succeeds.
        generation: u32,
        reason: String,
    } = 0,
}

impl State {
    /// Returns the generation of a hall's current code for a day, which is 0 if it was never replaced.
    pub fn hall_code_generation(&self, district: DistrictId, hall: HallId, day: Day) -> u32 {
        let row = self.subjects.hall_codes.by_district.get(&district);
        row.and_then(|(_, all)| all.get(&(hall, day)).copied())
            .unwrap_or_default()
    }

    /// Whether the code of one more test may be replaced. A quarter of a district's replacements is kept for the board.
    pub fn may_replace_test_code(&self, district: DistrictId, at: Instant) -> bool {
        let row = self.subjects.hall_codes.by_district.get(&district);
        let all = row.into_iter().flat_map(|(_, all)| all.keys());
        all.filter(|(_, day)| day.0 >= self.zone().day(at).0 - 1).count() < REPLACED_MAX / 4 * 3
    }

    pub(crate) fn hall_codes_revision(&self, district: DistrictId) -> Option<Revision> {
        Some(self.subjects.hall_codes.by_district.get(&district)?.0)
    }

    pub(crate) fn hall_codes(&self, district: DistrictId) -> Option<HallCodes> {
        let (_, all) = self.subjects.hall_codes.by_district.get(&district)?;
        Some(all.clone().into_iter().collect())
    }

    /// Raises a code's generation. Does nothing if `generation` is not higher, the day is out of range, or the district
    /// has reached [`REPLACED_MAX`].
    pub(crate) fn raise_hall_code(
        &mut self,
        district: DistrictId,
        key: (HallId, Day),
        generation: u32,
        at: Instant,
        changes: &mut Changes,
    ) {
        if generation <= self.hall_code_generation(district, key.0, key.1) {
            return;
        }
        if let Ok(mut all) = self.generations_with_room(district, key, at) {
            all.insert(key, generation);
            let row = (self.registry.bump(changes), all);
            self.subjects.hall_codes.by_district.put(changes, district, row);
        }
    }

    /// Checks that `key` can be added to a district's generations. Returns the generations without `key` and without
    /// expired days.
    fn generations_with_room(
        &self,
        district: DistrictId,
        key: (HallId, Day),
        at: Instant,
    ) -> Result<Generations, Rejection> {
        let days = Day(self.zone().day(at).0 - 1)..=Day(self.zone().day(at).0 + DAYS_AHEAD_MAX);
        if !days.contains(&key.1) {
            return Err(Rejection::Invalid(
                "a code can be replaced for yesterday, today or a day of the next year; name such a day"
                    .into(),
            ));
        }
        let mut all = self.hall_codes(district).unwrap_or_default().generations;
        all.retain(|held, _| days.contains(&held.1) && *held != key);
        room("replaced codes in a district", all.len(), REPLACED_MAX)?;
        Ok(all)
    }
}

impl Rules for HallCodeCommand {
    fn spec(&self) -> CommandSpec {
        CommandSpec::new("replace hall code", 9, AtMostOnce, Audited)
    }

    fn needs_two_officers(&self, _: &State) -> bool {
        false
    }

    fn check(&self, state: &State, at: Instant) -> Result<(), Rejection> {
        let Self::Replace {
            district,
            hall,
            day,
            generation,
            reason,
        } = self;
        state.registry.known_district(*district)?;
        text("the reason", reason, REASON_BYTES_MAX)?;
        state.generations_with_room(*district, (hall.id(), *day), at)?;
        if state
            .hall_code_generation(*district, hall.id(), *day)
            .checked_add(1)
            != Some(*generation)
        {
            return Err(Rejection::NotPossible(
                "somebody has just replaced this code; the hall's sheet shows the new one".into(),
            ));
        }
        Ok(())
    }

    fn apply(
        &self,
        state: &mut State,
        _: &str,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        let Self::Replace {
            district,
            hall,
            day,
            generation,
            ..
        } = self;
        state.raise_hall_code(*district, (hall.id(), *day), *generation, at, changes);
        Ok(Outcome::Done)
    }

    fn describe(&self, state: &State) -> String {
        let Self::Replace {
            district,
            hall,
            day,
            generation,
            ..
        } = self;
        let (district, begins) = (
            state.district(*district).map_or("", |row| &row.name),
            wording::time(day.begins()),
        );
        let day = begins.split(' ').next().unwrap_or_default();
        format!("hall `{hall}` of {district} on {day}, replacement {generation}")
    }

    fn reason(&self) -> Option<&str> {
        let Self::Replace { reason, .. } = self;
        Some(reason)
    }
}

#[cfg(test)]
pub(crate) fn golden() -> crate::tests::Golden {
    let command = HallCodeCommand::Replace {
        district: DistrictId(1),
        hall: Hall {
            centre: "c".into(),
            name: "h".into(),
        },
        day: Day(0),
        generation: 1,
        reason: "r".into(),
    };
    crate::tests::Golden {
        commands: vec![(
            "0d 00 01 0163 0168 00 01 0172",
            crate::SubjectCommand::HallCodes(command),
            "level 9|replace hall code|hall `c, h` of Poona on 1970-01-01, replacement 1|r|",
        )],
        rows: &["77 0001, 01 83 01 0c 386532666334316537666334 00 01"],
    }
}
