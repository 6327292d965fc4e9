//! Each sitting's gate (what a node must have in order to serve it) and each paper's key check value, as stored for the
//! feed. Also enforces that nobody sits two exams at once. The leader computes a gate's contents, which arrive in the
//! command.

use std::collections::BTreeMap;

use protocol::{
    feed::KeyCheck,
    gate::{SittingGate, VersionRange},
    ids::{CandidateId, DistrictId, PaperRef, Revision, SittingId},
    site::Site,
    sitting::Sitting,
};
use roaring::RoaringBitmap;
use serde::{Deserialize, Serialize};

use super::{Registry, SittingRow, Terms};
use crate::{
    model::{
        command::NewSitting,
        effects::{Changes, Outcome},
        rejection::Rejection,
    },
    storage::table::{Table, Tag},
};

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct CheckRow {
    pub(crate) check: KeyCheck,
    pub(crate) revision: Revision,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct GateRow {
    pub(crate) gate: SittingGate,
    pub(crate) revision: Revision,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Gates {
    pub(crate) checks: Table<PaperRef, CheckRow>,
    pub(crate) of_sittings: Table<(SittingId, DistrictId), GateRow>,
    /// The allowed node versions of each sitting that was planned with a version range. Such a sitting reserves five
    /// feed revisions: the three of [`SittingRow`], plus one each for its paper's key check value and withdrawal.
    pub(crate) versions: Table<SittingId, VersionRange>,
}

/// Which sittings count when checking that a candidate has no overlapping sittings.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Clashes {
    Every,
    /// Sittings of withdrawn papers do not count, because nobody sits them.
    NotWithdrawn,
}

/// The number of feed revisions that a planned sitting reserves in addition to those of [`SittingRow`].
const MORE_REVISIONS: u64 = 2;

impl Gates {
    pub(crate) fn new() -> Self {
        Self {
            checks: Table::new(Tag::Checks),
            of_sittings: Table::new(Tag::Gates),
            versions: Table::new(Tag::Versions),
        }
    }

    fn reserved(&self, row: &SittingRow, before: u64) -> Revision {
        if self.versions.contains(&row.sitting.id) {
            Revision(row.revision.0 - before)
        } else {
            Revision(0)
        }
    }

    /// Returns the feed revision that a sitting reserved for its paper's key check value, or zero if it reserved none.
    pub(crate) fn check_revision(&self, row: &SittingRow) -> Revision {
        self.reserved(row, 3)
    }

    /// Like [`Self::check_revision`], for the paper's withdrawal.
    pub(crate) fn withdrawal_revision(&self, row: &SittingRow) -> Revision {
        self.reserved(row, 4)
    }
}

impl Registry {
    /// Creates a sitting, unless a candidate would then have two overlapping sittings.
    pub(crate) fn plan_sitting(
        &mut self,
        new: &NewSitting,
        versions: &VersionRange,
        rule: Clashes,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        self.may_be_planned(new, versions, rule)?;
        let id = self.next_sitting(changes);
        self.place_planned(new.clone().numbered(id), versions.clone(), changes);
        Ok(Outcome::Sitting(id))
    }

    pub(crate) fn may_be_planned(
        &self,
        new: &NewSitting,
        versions: &VersionRange,
        rule: Clashes,
    ) -> Result<(), Rejection> {
        versions
            .check()
            .map_err(|error| Rejection::Version(error.to_string()))?;
        if self.consent.withdrawals.contains(&new.paper) {
            return Err(Rejection::Withdrawn(new.paper));
        }
        self.check_sitting(new)?;
        let new = new.clone().numbered(SittingId(0));
        self.check_overlap(&self.all_terms(&new).collect::<Vec<_>>(), rule)
    }

    /// Stores an already validated sitting with its version range, and reserves its feed revisions.
    pub(crate) fn place_planned(&mut self, sitting: Sitting, versions: VersionRange, changes: &mut Changes) {
        self.count(changes, |counters| counters.revision.0 += MORE_REVISIONS);
        self.gates.versions.put(changes, sitting.id, versions);
        self.place_sitting(sitting, changes);
    }

    /// Returns the other sittings that overlap in time with `own`, each with the candidates who are in both. `own`
    /// describes one sitting, with an entry for each site to check. An unsupervised test overlaps nothing.
    pub(crate) fn overlaps(&self, own: &[Terms<'_>], rule: Clashes) -> Vec<(&Sitting, Vec<CandidateId>)> {
        // Group by time window, because hundreds of venues have only a few different times.
        let mut windows = BTreeMap::<_, RoaringBitmap>::new();
        let has_fixed_time = |terms: &Terms<'_>| !self.active.is_unsupervised(terms.exam);
        for own in own.iter().filter(|own| has_fixed_time(own)) {
            *windows
                .entry((own.original, own.opens(), own.ends()))
                .or_default() |= self.members(own);
        }
        let shared = |other: &Sitting| -> Vec<CandidateId> {
            let mut both = RoaringBitmap::new();
            // Compare across all sites, because one person may sit two exams in different districts.
            for other in self
                .all_terms(other)
                .filter(|other| rule.counts(other) && has_fixed_time(other))
            {
                let mut theirs = None;
                for ((original, opens, ends), members) in &windows {
                    if *original != other.original && *opens < other.ends() && other.opens() < *ends {
                        both |= members & &*theirs.get_or_insert_with(|| self.members(&other));
                    }
                }
            }
            both.into_iter().map(CandidateId).collect()
        };
        // From level 13, retired tests no longer count, as in the timetable's checks.
        let rows: Vec<&SittingRow> = if self.level.get(&()) >= Some(&13) {
            self.active_sittings_with(own.first().and_then(|one| one.exam))
                .collect()
        } else {
            self.sittings.values().collect()
        };
        let all = rows.into_iter().map(|row| (&row.sitting, shared(&row.sitting)));
        all.filter(|(_, candidates)| !candidates.is_empty()).collect()
    }

    pub(crate) fn check_overlap(&self, own: &[Terms<'_>], rule: Clashes) -> Result<(), Rejection> {
        match self.overlaps(own, rule).first() {
            Some((other, candidates)) => Err(Rejection::TwoAtOnce {
                candidate: candidates[0],
                first: named(other),
                second: named(own[0].planned),
            }),
            None => Ok(()),
        }
    }

    pub(crate) fn set_check(&mut self, check: KeyCheck, changes: &mut Changes) -> Result<Outcome, Rejection> {
        self.known_paper(check.paper)?;
        // Keep the first check value, because a paper's key never changes.
        if !self.gates.checks.contains(&check.paper) {
            let revision = self.bump(changes);
            self.gates
                .checks
                .put(changes, check.paper, CheckRow { check, revision });
            self.paper_index.unchecked.remove(&check.paper);
        }
        Ok(Outcome::Done)
    }

    pub(crate) fn check_gate(&self, site: Site, gate: &SittingGate) -> Result<(), Rejection> {
        let known = self.sittings.get(&gate.sitting);
        let there = known.filter(|row| row.sitting.districts.contains(&site.district));
        there.map(drop).ok_or(Rejection::UnknownSitting(gate.sitting))
    }

    pub(crate) fn set_gate(
        &mut self,
        site: Site,
        gate: &SittingGate,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        self.check_gate(site, gate)?;
        let sitting = gate.sitting;
        if self.gate(sitting, site).is_none_or(|row| row.gate != *gate) {
            let row = GateRow {
                gate: gate.clone(),
                revision: self.bump(changes),
            };
            match site.venue {
                Some(_) => self.sites.gates.put(changes, (site, sitting), row),
                None => self.gates.of_sittings.put(changes, (sitting, site.district), row),
            }
        }
        Ok(Outcome::Done)
    }

    pub(crate) fn gate(&self, sitting: SittingId, site: Site) -> Option<&GateRow> {
        match site.venue {
            Some(_) => self.sites.gates.get(&(site, sitting)),
            None => self.gates.of_sittings.get(&(sitting, site.district)),
        }
    }
}

impl Clashes {
    pub(crate) fn counts(self, terms: &Terms<'_>) -> bool {
        terms.is_selected() && !terms.is_cancelled() && (self == Self::Every || !terms.is_withdrawn)
    }
}

pub(crate) fn named(sitting: &Sitting) -> String {
    match sitting.id {
        SittingId(0) => format!("the new one, {}", sitting.title),
        id => format!("sitting {id}, {}", sitting.title),
    }
}
