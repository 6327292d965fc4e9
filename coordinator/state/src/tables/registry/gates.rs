//! Gates of sittings and check values of papers as they go into the feed, and the rule that nobody sits two exams at once.
//! What a gate says is worked out by the leader and comes in with the command.

use std::collections::BTreeMap;

use protocol::{
    feed::KeyCheck,
    gate::{SittingGate, VersionRange},
    ids::{CandidateId, DistrictId, PaperRef, Revision, SittingId},
    roster::Candidate,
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
    tables::cohorts::Group,
};

/// A check value and its place in the feed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct CheckRow {
    pub(crate) check: KeyCheck,
    pub(crate) revision: Revision,
}

/// A gate and its place in the feed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct GateRow {
    pub(crate) gate: SittingGate,
    pub(crate) revision: Revision,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Gates {
    pub(crate) checks: Table<PaperRef, CheckRow>,
    pub(crate) of_sittings: Table<(SittingId, DistrictId), GateRow>,
    /// For each sitting that was planned with one. Such a sitting took five revisions of the feed, see [`SittingRow`]:
    /// two more, for the check value and the withdrawal that a district gets because of it.
    pub(crate) versions: Table<SittingId, VersionRange>,
}

/// Which sittings keep a candidate from another one at the same time.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Clashes {
    Every,
    /// Nobody sits a paper that was withdrawn.
    NotWithdrawn,
}

/// Revisions that a planned sitting takes beyond those of [`SittingRow`].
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

    /// The revision of the check value that a district gets because of a sitting; zero for none of its own.
    pub(crate) fn check_revision(&self, row: &SittingRow) -> Revision {
        self.reserved(row, 3)
    }

    /// The same of the withdrawal.
    pub(crate) fn withdrawal_revision(&self, row: &SittingRow) -> Revision {
        self.reserved(row, 4)
    }
}

impl Registry {
    /// Creates a sitting, if nobody would sit two at once.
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

    /// Puts a sitting that may be planned into its place.
    pub(crate) fn place_planned(&mut self, sitting: Sitting, versions: VersionRange, changes: &mut Changes) {
        self.count(changes, |counters| counters.revision.0 += MORE_REVISIONS);
        self.gates.versions.put(changes, sitting.id, versions);
        self.place_sitting(sitting, changes);
    }

    /// Imports candidates, if none of them would sit two exams at once.
    pub(crate) fn enrol(
        &mut self,
        candidates: &[Candidate],
        rule: Clashes,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        for candidate in candidates {
            self.check_clash(candidate, rule)?;
        }
        self.import_candidates(candidates, changes)
    }

    pub(crate) fn check_clash(&self, candidate: &Candidate, rule: Clashes) -> Result<(), Rejection> {
        match self.clash(candidate, rule) {
            Some((first, second)) => Err(Rejection::TwoAtOnce {
                candidate: candidate.id,
                first: named(first),
                second: named(second),
            }),
            None => Ok(()),
        }
    }

    /// Two sittings of a candidate that overlap in time. A late start or more time does not count here: the board may have to accept
    /// such an overlap, and the roster could then never be imported again.
    fn clash(&self, candidate: &Candidate, rule: Clashes) -> Option<(&Sitting, &Sitting)> {
        let all = self.terms_in(candidate.district);
        let mut theirs: Vec<Terms<'_>> = all
            .filter(|terms| {
                terms.includes(candidate.id, Group::Batch(&candidate.batch)) && rule.counts(terms)
            })
            .collect();
        let closes = |terms: &Terms<'_>| terms.planned.closes.plus_ms(terms.amendment.moved_ms());
        theirs.retain(|terms| terms.opens() < closes(terms));
        // By their opening: where any two overlap, two neighbours do.
        theirs.sort_by_key(|terms| (terms.opens(), terms.planned.id));
        let pair = theirs
            .windows(2)
            .find(|pair| pair[1].opens() < closes(&pair[0]))?;
        Some((pair[0].planned, pair[1].planned))
    }

    /// The other sittings at the time of one, each with the candidates who have both. `own` are that one's terms in some districts.
    pub(crate) fn overlaps(&self, own: &[Terms<'_>], rule: Clashes) -> Vec<(&Sitting, Vec<CandidateId>)> {
        // Hundreds of venues have few different times.
        let mut windows = BTreeMap::<_, RoaringBitmap>::new();
        for own in own {
            *windows
                .entry((own.original, own.opens(), own.ends()))
                .or_default() |= self.members(own);
        }
        let shared = |other: &Sitting| -> Vec<CandidateId> {
            let mut both = RoaringBitmap::new();
            // Two exams may have one person in two districts.
            for other in self.all_terms(other).filter(|other| rule.counts(other)) {
                let mut theirs = None;
                for ((original, opens, ends), members) in &windows {
                    if *original != other.original && *opens < other.ends() && other.opens() < *ends {
                        both |= members & &*theirs.get_or_insert_with(|| self.members(&other));
                    }
                }
            }
            both.into_iter().map(CandidateId).collect()
        };
        let all = self
            .sittings
            .values()
            .map(|row| (&row.sitting, shared(&row.sitting)));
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
        // The first stands: a paper has one key for ever.
        if !self.gates.checks.contains(&check.paper) {
            let revision = self.bump(changes);
            self.gates
                .checks
                .put(changes, check.paper, CheckRow { check, revision });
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
    fn counts(self, terms: &Terms<'_>) -> bool {
        terms.is_selected() && !terms.is_cancelled() && (self == Self::Every || !terms.is_withdrawn)
    }
}

pub(crate) fn named(sitting: &Sitting) -> String {
    match sitting.id {
        SittingId(0) => format!("the new one, {}", sitting.title),
        id => format!("sitting {id}, {}", sitting.title),
    }
}
