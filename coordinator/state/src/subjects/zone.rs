//! The installation's time zone (`docs/decisions/0067`). The state uses only its fixed offset, and its own wording stays
//! in Indian Standard Time, so that no command depends on a time zone database.

use numbered::numbered;
use protocol::{ids::Revision, time::Instant, zone::Zone};
use serde::{Deserialize, Serialize};

use crate::{
    Terms,
    model::{
        bounds::{room, text},
        command::{Audit::Audited, CommandSpec, Retry::AtMostOnce},
        effects::{Changes, Outcome},
        rejection::Rejection,
    },
    rules::Rules,
    state::State,
    storage::{any_table::tables, table::Table},
};

const NAME_BYTES_MAX: usize = 64;
const CHANGES_MAX: usize = 200;
/// Invigilators sign in up to this long before a sitting, with a code that another zone could make invalid.
const SIGN_IN_AHEAD_MS: i64 = 2 * 3_600_000;

static INDIA: Zone = Zone::INDIA;

tables! {
    pub(crate) struct Zones {
        /// Each zone with the time from which it was in force, oldest first, and the revision of the last in the feed.
        history: Table<(), (Revision, Vec<(Instant, Zone)>)> = Table::new(238_u8),
    }
}

#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ZoneCommand {
    /// Sets the zone of a new installation. The founding coordinator proposes it.
    Found(Zone) = 0,
    /// Changes the zone. It takes two officers, because it changes what each time on their screens means.
    Change(Zone) = 1,
}

impl State {
    pub fn zone(&self) -> &Zone {
        self.zone_history().last().map_or(&INDIA, |(_, zone)| zone)
    }

    /// Returns each zone with the time from which it was in force, oldest first. Before the first, India's was.
    pub fn zone_history(&self) -> &[(Instant, Zone)] {
        self.subjects.zones.history.get(&()).map_or(&[], |(_, all)| all)
    }

    pub(crate) fn zone_revision(&self) -> Option<Revision> {
        Some(self.subjects.zones.history.get(&())?.0)
    }

    /// Checks that the zone may be changed to `zone` now.
    pub fn check_zone_change(&self, zone: &Zone, at: Instant) -> Result<(), Rejection> {
        text("the time zone", zone.name(), NAME_BYTES_MAX)?;
        room("changes of the time zone", self.zone_history().len(), CHANGES_MAX)?;
        if zone == self.zone() {
            return Err(Rejection::NotPossible(format!("the time zone is {zone} already")));
        }
        let is_near = |terms: &Terms<'_>| {
            terms.takes_place()
                && !self.is_unsupervised_sitting(terms.planned.id)
                && self.closing_of(terms.planned.id).is_none()
                && (terms.opens().plus_ms(-SIGN_IN_AHEAD_MS)..terms.ends()).contains(&at)
        };
        match self
            .active_sittings()
            .flat_map(|one| self.all_terms(one))
            .find(is_near)
        {
            Some(terms) => Err(Rejection::NotPossible(format!(
                "sitting {} runs or opens within two hours, and its hall codes could stop working; change the time zone after it, or cancel it",
                terms.planned.id
            ))),
            None => Ok(()),
        }
    }
}

impl Rules for ZoneCommand {
    fn spec(&self) -> CommandSpec {
        CommandSpec::new("set time zone", 12, AtMostOnce, Audited)
    }

    fn needs_two_officers(&self, _: &State) -> bool {
        match self {
            Self::Found(_) => false,
            Self::Change(_) => true,
        }
    }

    fn check(&self, state: &State, at: Instant) -> Result<(), Rejection> {
        match self {
            Self::Found(_) if !state.zone_history().is_empty() => {
                Err(Rejection::NotPossible("this installation is not new".into()))
            }
            Self::Found(zone) => text("the time zone", zone.name(), NAME_BYTES_MAX),
            Self::Change(zone) => state.check_zone_change(zone, at),
        }
    }

    fn apply(
        &self,
        state: &mut State,
        _: &str,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        let mut all = state.zone_history().to_vec();
        all.push(match self {
            Self::Found(zone) => (Instant(0), zone.clone()),
            Self::Change(zone) => (at, zone.clone()),
        });
        let row = (state.registry.bump(changes), all);
        state.subjects.zones.history.put(changes, (), row);
        state.touch_portal_board(at, changes);
        Ok(Outcome::Done)
    }

    fn describe(&self, _: &State) -> String {
        let (Self::Found(zone) | Self::Change(zone)) = self;
        zone.to_string()
    }
}

#[cfg(test)]
pub(crate) fn golden() -> crate::tests::Golden {
    use crate::SubjectCommand::Zone as Subject;
    let utc = Zone::named("UTC", Instant(0)).unwrap();
    crate::tests::Golden {
        commands: vec![
            (
                "1f 00 03555443 00",
                Subject(ZoneCommand::Found(utc)),
                "level 12|set time zone|UTC||",
            ),
            (
                "1f 01 0c417369612f4b6f6c6b617461 fbb09a",
                Subject(ZoneCommand::Change(Zone::INDIA)),
                "level 12|set time zone|Asia/Kolkata||asked by  Asha",
            ),
        ],
        rows: &["ee, 01 02 02 00 03555443 00 c8 0c417369612f4b6f6c6b617461 fbb09a"],
    }
}
