//! Records changes by one person that could keep a result from candidates, or objections from the board. Such a change
//! is allowed, but becomes an incident that somebody else must mark as seen. The portals are compared before and after
//! each portal command.
//!
//! A centre without officers, or in which one officer approves alone, records nothing, because there is nobody else to
//! review it.

use exams::{Stage, portal::Timing};
use numbered::numbered;
use protocol::{exam::ExamId, hash::Hash, time::Instant};
use serde::{Deserialize, Serialize};

use super::Portal;
use crate::{
    model::{effects::Changes, wording::time},
    state::State,
    storage::row::Number,
};

/// The time within which a corrected publication should go live. Until then, the portals still confirm certificates
/// that it cancels.
const CORRECTION_WITHIN_MS: i64 = 24 * 3_600_000;

/// The maximum number of these irregularities that are kept. Beyond it the oldest is dropped, but its command remains
/// in the audit log.
const KEPT_MAX: u64 = 10_000;

/// A change to the portals that a second person should know about.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PortalIrregularity {
    change: PortalChange,
    /// Who made the change, in the form that the audit log uses.
    pub by: String,
    pub at: Instant,
}

/// The kind of a [`PortalIrregularity`]. A portal is identified by its URL.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum PortalChange {
    Offline(String) = 0,
    Removed(String) = 1,
    OtherCa(String) = 2,
    /// The portal that accepts objections from now on, or `None` if none does.
    Objections(Option<String>) = 3,
    /// A correction was scheduled late. The fields are the exam's name, the publication's number and the time at which
    /// it goes live.
    LateCorrection(String, u32, Instant) = 4,
}

impl PortalIrregularity {
    /// Describes who did what, and its consequence.
    pub fn text(&self) -> String {
        let what = match &self.change {
            PortalChange::Offline(url) => {
                format!("marked the portal {url} as offline, so revised results reach it only on a USB drive")
            }
            PortalChange::Removed(url) => {
                format!("removed the portal {url}; it shows its old results until somebody turns it off")
            }
            PortalChange::OtherCa(url) => format!("changed the CA that vouches for the portal {url}"),
            PortalChange::Objections(Some(url)) => format!("sent all objections to {url}"),
            PortalChange::Objections(None) => "left no portal that takes objections".to_owned(),
            PortalChange::LateCorrection(exam, number, live_at) => format!(
                "put off the revised result of exam {exam} (publication {number}) until {}; the portals show the old one until then",
                time(*live_at)
            ),
        };
        format!("{} alone {what}", self.by)
    }
}

impl State {
    /// Returns the portal irregularities, newest first, each with its id as an incident.
    pub(crate) fn portal_irregularities(&self) -> impl Iterator<Item = (u64, &PortalIrregularity)> {
        self.subjects
            .portal
            .irregularities
            .iter()
            .rev()
            .map(|(number, one)| {
                let hash = Hash::blake3(format!("portal {}", number.0).as_bytes());
                (
                    u64::from_be_bytes(std::array::from_fn(|place| hash.0[place])),
                    one,
                )
            })
    }

    /// Whether the cluster's feature level records portal irregularities, and lets an implausible closing time for
    /// objections be moved back.
    pub(super) fn watches_portals(&self) -> bool {
        self.level() >= 10
    }

    /// Returns the irregular changes to the portals since `before`. Adding the board's very first portal is routine,
    /// and so is adding a further portal that accepts no objections.
    pub(super) fn portal_changes(&self, before: &[Portal]) -> Vec<PortalChange> {
        let (after, mut found) = (self.portal_board().portals, Vec::new());
        for old in before {
            let url = || old.url.clone();
            let Some(new) = after.iter().find(|one| one.url == old.url) else {
                found.push(PortalChange::Removed(url()));
                continue;
            };
            found.extend((new.is_offline && !old.is_offline).then(|| PortalChange::Offline(url())));
            found.extend((new.ca_certificate != old.ca_certificate).then(|| PortalChange::OtherCa(url())));
        }
        let taker = |all: &[Portal]| Some(all.iter().find(|one| one.takes_objections)?.url.clone());
        let is_first = before.is_empty() && self.portal_irregularities().next().is_none();
        if !is_first && taker(before) != taker(&after) {
            found.push(PortalChange::Objections(taker(&after)));
        }
        found
    }

    /// Returns an irregularity if the timing `new` makes a corrected publication go live too late. Call it before the
    /// timing is stored. The delay counts from the officers' approval, so that postponing it day by day is detected
    /// too.
    pub(super) fn late_correction(
        &self,
        (exam, number): (ExamId, u32),
        new: Timing,
        at: Instant,
    ) -> Option<PortalChange> {
        let published = self
            .publications(exam)
            .find(|one| one.value.number == number && one.value.stage == Stage::Correction)?;
        let is_held = self
            .timings(exam)
            .any(|(of, held)| of == number && held.live_at == new.live_at);
        let is_late = new.live_at > published.at.plus_ms(CORRECTION_WITHIN_MS).max(at);
        (is_late && !is_held && !self.is_examiners_exam(Some(exam)))
            .then(|| PortalChange::LateCorrection(self.exam_name(exam).to_owned(), number, new.live_at))
    }

    pub(super) fn record_portal_irregularities(
        &mut self,
        found: impl IntoIterator<Item = PortalChange>,
        by: &str,
        at: Instant,
        changes: &mut Changes,
    ) {
        if !self.watches_portals() || !self.has_officers() {
            return;
        }
        let all = &mut self.subjects.portal.irregularities;
        for change in found {
            let number = all.iter().next_back().map_or(0, |(last, _)| last.0 + 1);
            all.put(
                changes,
                Number(number),
                PortalIrregularity {
                    change,
                    by: by.into(),
                    at,
                },
            );
            if let Some(oldest) = number.checked_sub(KEPT_MAX) {
                all.remove(changes, &Number(oldest));
            }
        }
    }

    /// Writes a row of each kind. The golden commands run at level 9, which records none.
    #[cfg(test)]
    pub(crate) fn put_golden_portal_irregularities(&mut self) {
        let all = [
            PortalChange::Offline("u".into()),
            PortalChange::Removed("u".into()),
            PortalChange::OtherCa("u".into()),
            PortalChange::Objections(Some("u".into())),
            PortalChange::LateCorrection("e".into(), 2, Instant(3)),
        ];
        for (number, change) in (0..).zip(all) {
            let row = PortalIrregularity {
                change,
                by: "b".into(),
                at: Instant(1),
            };
            self.subjects
                .portal
                .irregularities
                .put(&mut Changes::default(), Number(number), row);
        }
    }
}
