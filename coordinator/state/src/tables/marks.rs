//! Manual marks for responses that no rule can judge: who gave which marks to which script, and when. Each script has
//! two markers, who cannot see each other's marks, and a moderator if they differ. In an exam that was created while
//! one officer approved alone, one marker is enough. Decimals are stored as text; the reader (`content::manual`)
//! decides whether two marks differ by more than the tolerance. Nothing is overwritten: a revised mark is a further
//! entry, and a withdrawn mark moves to a separate table.
//!
//! A script is identified by a [`ScriptId`], which the caller derives from the candidate and the exact response, so
//! marks never apply to a response that the marker did not read. These tables do not identify the candidate.

use std::collections::BTreeMap;

use protocol::{
    ids::{ItemNo, SittingId},
    time::Instant,
};
use serde::{Deserialize, Serialize};

use crate::{
    model::{
        bounds::{
            DECIMAL_BYTES_MAX, MARKS_PER_COMMAND_MAX, MARKS_PER_SCRIPT_MAX, NAME_BYTES_MAX, REASON_BYTES_MAX,
            WITHDRAWN_PER_SCRIPT_MAX, count_within, room, text,
        },
        command::{NewMark, Stamped},
        effects::{Changes, Outcome},
        rejection::Rejection,
        script::{MarkerRole, ScriptId},
    },
    storage::{
        paged_table::PagedTable,
        table::{Table, Tag},
    },
};

/// The maximum number of markers for one script (one candidate's response to a manually marked item).
pub const MARKERS: usize = 2;

/// One mark that a person gave to a script.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct GivenMark {
    /// The marker's name, a label that the operators chose.
    pub marker: String,
    pub role: MarkerRole,
    /// The marks and their maximum, such as `3/10`. A mark that was stored below feature level 5 has no maximum, such
    /// as `3`.
    pub marks: String,
    /// The leader's time when the mark was recorded.
    pub at: Instant,
}

/// A mark that was withdrawn and no longer counts.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct WithdrawnMark {
    pub given: GivenMark,
    pub at: Instant,
    pub reason: String,
}

/// All marks of one script that are not withdrawn, including those that were later revised.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct ScriptMarks {
    /// The marks, oldest first.
    pub given: Vec<GivenMark>,
}

/// How far two markers may differ for an item.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tolerance {
    /// The allowed difference, in the format of [`GivenMark::marks`].
    pub marks: String,
}

impl ScriptMarks {
    /// Returns each marker's latest mark, in the order in which the markers first marked the script.
    pub fn markers(&self) -> Vec<&GivenMark> {
        let mut latest: Vec<&GivenMark> = Vec::with_capacity(MARKERS);
        for given in self.of_role(MarkerRole::Marker) {
            match latest.iter_mut().find(|held| held.marker == given.marker) {
                Some(held) => *held = given,
                None => latest.push(given),
            }
        }
        latest
    }

    /// Returns the latest mark that a moderator gave.
    pub fn moderation(&self) -> Option<&GivenMark> {
        self.of_role(MarkerRole::Moderator).last()
    }

    fn of_role(&self, role: MarkerRole) -> impl Iterator<Item = &GivenMark> {
        self.given.iter().filter(move |given| given.role == role)
    }

    /// Returns this person's current mark in this role.
    pub fn by(&self, marker: &str, role: MarkerRole) -> Option<&GivenMark> {
        match role {
            MarkerRole::Marker => self.markers().into_iter().find(|held| held.marker == marker),
            MarkerRole::Moderator => self.moderation().filter(|held| held.marker == marker),
        }
    }

    fn is_changed_by(&self, new: &GivenMark) -> bool {
        self.by(&new.marker, new.role)
            .is_none_or(|held| held.marks != new.marks)
    }

    /// Removes and returns the marks that `marker` gave at these times.
    fn take_out(&mut self, marker: &str, times: &[Instant]) -> Vec<GivenMark> {
        let is_named = |given: &mut GivenMark| given.marker == marker && times.contains(&given.at);
        self.given.extract_if(.., is_named).collect()
    }

    /// Removes and returns the moderators' marks if the script no longer has two markers. Such a moderation has lost
    /// its basis, and would block a new marker.
    fn take_out_baseless_moderations(&mut self) -> Vec<GivenMark> {
        let is_baseless = self.markers().len() < MARKERS;
        let is_named = |given: &mut GivenMark| is_baseless && given.role == MarkerRole::Moderator;
        self.given.extract_if(.., is_named).collect()
    }

    /// Checks that this person may mark this script in this role now.
    pub fn admits(&self, script: ScriptId, marker: &str, role: MarkerRole) -> Result<(), Rejection> {
        let named = || marker.to_owned();
        let markers = self.markers();
        let is_marker = markers.iter().any(|held| held.marker == marker);
        match role {
            MarkerRole::Moderator if is_marker => Err(Rejection::OwnModerator {
                script,
                marker: named(),
            }),
            MarkerRole::Moderator if markers.len() < MARKERS => Err(Rejection::NotMarkedTwice(script)),
            MarkerRole::Marker if self.moderation().is_some() => Err(Rejection::Moderated(script)),
            MarkerRole::Marker if !is_marker && markers.len() >= MARKERS => Err(Rejection::ThirdMarker {
                script,
                marker: named(),
            }),
            MarkerRole::Moderator | MarkerRole::Marker => {
                room("marks of one script", self.given.len(), MARKS_PER_SCRIPT_MAX)
            }
        }
    }
}

pub(crate) type OfItem = (SittingId, ItemNo);

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct ManualMarks {
    pub(crate) scripts: PagedTable<(OfItem, ScriptId), ScriptMarks>,
    pub(crate) tolerances: Table<OfItem, Tolerance>,
    /// The withdrawn marks of each script. A script that has a row here keeps its row in `scripts`, even if that is
    /// empty.
    pub(crate) withdrawn: PagedTable<(OfItem, ScriptId), Vec<WithdrawnMark>>,
}

impl ManualMarks {
    pub(crate) fn new() -> Self {
        Self {
            scripts: PagedTable::new(Tag::Marks),
            tolerances: Table::new(Tag::Tolerances),
            withdrawn: PagedTable::new(Tag::WithdrawnMarks),
        }
    }

    /// Records one person's marks, either all of them or none. The caller has checked that the sitting has the item.
    pub(crate) fn assign(
        &mut self,
        of: OfItem,
        (marker, role): (&str, MarkerRole),
        marks: &[NewMark],
        scripts_max: usize,
        stamped: &Stamped,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        text("the marker's name", marker, NAME_BYTES_MAX)?;
        count_within("marks in one command", marks.len(), MARKS_PER_COMMAND_MAX)?;
        let mut taken: Vec<(ScriptId, ScriptMarks)> = Vec::new();
        for mark in marks {
            text("a mark", &mark.marks, DECIMAL_BYTES_MAX)?;
            let given = GivenMark {
                marker: marker.to_owned(),
                role,
                marks: mark.marks.clone(),
                at: stamped.at,
            };
            if taken.iter().any(|(script, _)| *script == mark.script) {
                return Err(Rejection::ScriptTwice(mark.script));
            }
            let mut row = self.scripts.get(&(of, mark.script)).cloned().unwrap_or_default();
            if row.is_changed_by(&given) {
                row.admits(mark.script, marker, role)?;
                row.given.push(given);
                taken.push((mark.script, row));
            }
        }
        let is_new = |(script, _): &&(ScriptId, ScriptMarks)| !self.scripts.contains(&(of, *script));
        let new = taken.iter().filter(is_new).count();
        count_within("marked scripts", self.scripts.len() + new, scripts_max)?;
        let changed = taken.len();
        for (script, row) in taken {
            self.scripts.put(changes, (of, script), row);
        }
        Ok(Outcome::Marks {
            taken: changed as u32,
            unchanged: (marks.len() - changed) as u32,
        })
    }

    /// Withdraws these marks, either all of them or none. Marks that do not exist are skipped, so the command is
    /// idempotent.
    pub(crate) fn withdraw(
        &mut self,
        of: OfItem,
        (marker, reason): (&str, &str),
        marks: &[(ScriptId, Instant)],
        at: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        text("the marker's name", marker, NAME_BYTES_MAX)?;
        text("the reason", reason, REASON_BYTES_MAX)?;
        count_within("marks in one command", marks.len(), MARKS_PER_COMMAND_MAX)?;
        let mut by_script: BTreeMap<ScriptId, Vec<Instant>> = BTreeMap::new();
        for (script, given_at) in marks {
            by_script.entry(*script).or_default().push(*given_at);
        }
        let (mut withdrawn, mut moderations, mut rows) = (0, 0, Vec::new());
        for (script, times) in by_script {
            let key = (of, script);
            let mut row = self.scripts.get(&key).cloned().unwrap_or_default();
            let own = row.take_out(marker, &times);
            if own.is_empty() {
                continue;
            }
            let baseless = row.take_out_baseless_moderations();
            withdrawn += own.len() as u32;
            moderations += u32::from(!baseless.is_empty());
            let mut history = self.withdrawn.get(&key).cloned().unwrap_or_default();
            history.extend(own.into_iter().chain(baseless).map(|given| WithdrawnMark {
                given,
                at,
                reason: reason.to_owned(),
            }));
            count_within(
                "withdrawn marks of one script",
                history.len(),
                WITHDRAWN_PER_SCRIPT_MAX,
            )?;
            rows.push((key, row, history));
        }
        for (key, row, history) in rows {
            self.scripts.put(changes, key, row);
            self.withdrawn.put(changes, key, history);
        }
        Ok(Outcome::MarksWithdrawn {
            marker: marker.to_owned(),
            withdrawn,
            moderations,
        })
    }

    pub(crate) fn tolerate(
        &mut self,
        of: OfItem,
        marks: &str,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        text("the tolerance", marks, DECIMAL_BYTES_MAX)?;
        let marks = marks.to_owned();
        self.tolerances.put(changes, of, Tolerance { marks });
        Ok(Outcome::Done)
    }

    /// Returns the number of entries in the history of a sitting's marks. It must grow with every change that can
    /// affect a decided mark, other than tolerances and keys, because [`crate::ScoreInputs`] uses it to detect outdated
    /// scores.
    pub(crate) fn entries(&self, sitting: SittingId) -> u64 {
        let first = ((sitting, ItemNo(0)), ScriptId(0));
        let last = ((sitting, ItemNo(u16::MAX)), ScriptId(u64::MAX));
        let given = self.scripts.range(first..=last).map(|(_, row)| row.given.len());
        // A withdrawn mark is two entries: it was given, and it was withdrawn.
        let withdrawn = self.withdrawn.range(first..=last).map(|(_, row)| 2 * row.len());
        given.chain(withdrawn).sum::<usize>() as u64
    }

    pub(crate) fn of(&self, of: OfItem) -> impl Iterator<Item = (ScriptId, &ScriptMarks)> {
        self.scripts
            .range((of, ScriptId(0))..=(of, ScriptId(u64::MAX)))
            .map(|((_, script), row)| (*script, row))
    }
}
