//! Changes to sittings. [`Registry::plan_change`] computes everything that a change would do. The preview shows that
//! plan, and the second approval applies it.

use std::collections::{BTreeMap, BTreeSet};

use protocol::{
    amendment::{Amendment, Notice, Replacement},
    hash::Hash,
    ids::{DistrictId, PaperRef, Revision, SittingId},
    site::Site,
    telephone::Order,
    time::Instant,
};
use serde::{Deserialize, Serialize};

use super::{
    Clashes, Registry, ScheduleRow, Terms,
    change_rules::refusal,
    rows::AmendmentRow,
    venue_amendments::{VenueAmendments, VenueRow, effective, within},
};
use crate::{
    model::{
        act::{Change, SittingChange},
        bounds::{NOTICES_MAX, count_within, room},
        effects::{Changes, Outcome},
        rejection::Rejection,
    },
    storage::{
        row::Number,
        table::{Table, Tag},
    },
};

#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Amendments {
    pub(crate) by_district: Table<(SittingId, DistrictId), AmendmentRow>,
    pub(crate) venues: VenueAmendments,
    /// The history of changes to each sitting, numbered from 1.
    pub(crate) revisions: Table<(SittingId, Number), SittingRevision>,
    /// The reserves and resits, including lost ones, each with its link to the original sitting.
    pub(crate) replacements: Table<SittingId, Replacement>,
    /// The changes to sittings that nodes have and `by_district` lacks, because the centre lost them in a restore.
    pub(crate) lost: Table<(SittingId, DistrictId), Amendment>,
    pub(crate) telephone_keys: Table<DistrictId, (Revision, Hash)>,
}

/// One change in the history of a sitting.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SittingRevision {
    /// When the change was decided. It is always later than the previous change, even if the clock went back.
    pub at: Instant,
    /// The two approving officers, or the one person who decided it while the two-officer rule was not in force.
    pub by: String,
    pub change: SittingChange,
}

/// All effects of one change to a sitting, computed before it is applied.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ChangePlan {
    /// The original sitting, under which the amendments are stored. It is never a reserve.
    pub original: SittingId,
    /// The new amendment (the sum of all changes) of each district that changes. A venue that changes is included if
    /// the change names it or it already has its own amendment.
    pub amendments: BTreeMap<Site, Amendment>,
    /// The papers whose scheduled release changes, each with its new time, or `None` if nobody will sit it any more.
    pub releases: BTreeMap<PaperRef, Option<Instant>>,
    /// The paper for which a reserve sitting must be created first, if any.
    pub new_reserve: Option<PaperRef>,
    /// For each venue in `amendments`, its own part, without what it inherits from its district.
    own: BTreeMap<Site, Amendment>,
    decided: Instant,
}

impl Amendments {
    pub(crate) fn new() -> Self {
        Self {
            by_district: Table::new(Tag::Amendments),
            venues: VenueAmendments::new(),
            revisions: Table::new(Tag::SittingRevisions),
            replacements: Table::new(Tag::Replacements),
            lost: Table::new(Tag::LostAmendments),
            telephone_keys: Table::new(Tag::TelephoneKeys),
        }
    }

    pub(crate) fn revisions_of(
        &self,
        sitting: SittingId,
    ) -> impl DoubleEndedIterator<Item = (Number, &SittingRevision)> {
        self.revisions
            .range((sitting, Number(0))..=(sitting, Number(u64::MAX)))
            .map(|((_, number), row)| (*number, row))
    }

    pub(super) fn revision_count(&self, sitting: SittingId) -> u64 {
        self.revisions_of(sitting)
            .next_back()
            .map_or(0, |(number, _)| number.0)
    }
}

impl Registry {
    /// Computes what the change would do in its districts and at `venues`, without applying it. Fails if it is not
    /// possible.
    pub(crate) fn plan_change(
        &self,
        asked: &SittingChange,
        venues: &BTreeSet<Site>,
        now: Instant,
    ) -> Result<ChangePlan, Rejection> {
        let original = self.known_sitting(self.original_of(asked.sitting))?;
        let named: Vec<Site> = asked
            .districts
            .iter()
            .map(|id| Site::from(*id))
            .chain(venues.iter().copied())
            .collect();
        self.check_change(asked, &named, original, now)?;
        let last = self.amendments.revisions_of(original.id).next_back();
        let mut plan = ChangePlan {
            original: original.id,
            amendments: BTreeMap::new(),
            releases: BTreeMap::new(),
            new_reserve: None,
            own: BTreeMap::new(),
            decided: last.map_or(now, |(_, last)| now.max(last.at.plus_ms(1))),
        };
        for site in named {
            self.plan_at(asked, &self.selected(original, site), &mut plan, now)?;
        }
        if matches!(asked.change, Change::Move(_)) {
            self.check_overlap(
                &self.terms_after(original, &plan.amendments),
                Clashes::NotWithdrawn,
            )?;
        }
        plan.releases = match asked.change {
            Change::Paper(paper) => self
                .reserve_release(original, &plan, paper, now)
                .map(|at| (paper, Some(at)))
                .into_iter()
                .collect(),
            Change::Move(_) | Change::StartLate(_) | Change::Cancel => {
                self.shifted_releases(original, &plan.amendments, now)
            }
            Change::MoreTime(_) | Change::Notice(_) => BTreeMap::new(),
        };
        Ok(plan)
    }

    /// Adds the change at one site to the plan. For a district, it also updates the venues that have their own
    /// amendments.
    fn plan_at(
        &self,
        asked: &SittingChange,
        terms: &Terms<'_>,
        plan: &mut ChangePlan,
        now: Instant,
    ) -> Result<(), Rejection> {
        let (original, site) = (terms.original, terms.site);
        let held = match site.venue {
            Some(_) => self.own_amendment(original, site),
            None => terms.amendment.clone(),
        };
        let mut own = held.join(&self.increment(asked, terms, plan, now)?);
        if own == held {
            return Ok(());
        }
        if !asked.reason.is_empty() {
            own.reason = Some((plan.decided, asked.reason.clone()));
        }
        let district = self.amendment(original, site.of_district());
        let amendment = match site.venue {
            Some(_) => effective(terms.planned, terms.amendment, [district, &own], now),
            None => own.clone(),
        };
        let after = Terms {
            amendment: &amendment,
            ..*terms
        };
        if let Some(why) = refusal(&asked.change, terms, &after, now) {
            let place = self.place_name(site);
            return Err(Rejection::NotPossible(format!(
                "in {place}, sitting {} {why}",
                asked.sitting
            )));
        }
        count_within("notices of a sitting", own.notices.len(), NOTICES_MAX)?;
        if site.venue.is_none() {
            for ((_, venue), row) in self.amendments.venues.rows.range(within(original, site.district)) {
                let (held, own) = (&row.effective.amendment, self.own_amendment(original, *venue));
                let sum = effective(terms.planned, held, [&amendment, &own], now);
                if sum != *held {
                    plan.amendments.insert(*venue, sum);
                    plan.own.insert(*venue, own);
                }
            }
        }
        if amendment != *terms.amendment {
            plan.amendments.insert(site, amendment);
            plan.own.extend(site.venue.map(|_| (site, own)));
        }
        Ok(())
    }

    pub(super) fn change_sitting(
        &mut self,
        (asked, venues): (&SittingChange, &BTreeSet<Site>),
        by: &str,
        now: Instant,
        changes: &mut Changes,
    ) -> Result<(), Rejection> {
        let plan = self.plan_change(asked, venues, now)?;
        if plan.amendments.is_empty() {
            return Ok(());
        }
        if let Some(paper) = plan.new_reserve {
            self.place_reserve(plan.original, paper, changes)?;
        }
        self.amend(plan.original, plan.amendments, plan.own, changes);
        for (paper, at) in plan.releases {
            match at {
                Some(at) => self
                    .consent
                    .schedules
                    .put(changes, paper, ScheduleRow { at, by: by.into() }),
                None => self.consent.schedules.remove(changes, &paper),
            }
        }
        let number = Number(self.amendments.revision_count(plan.original) + 1);
        if !venues.is_empty() {
            self.amendments
                .venues
                .named
                .put(changes, (plan.original, number), venues.clone());
        }
        let revision = SittingRevision {
            at: plan.decided,
            by: by.into(),
            change: asked.clone(),
        };
        self.amendments
            .revisions
            .put(changes, (plan.original, number), revision);
        Ok(())
    }

    /// Stores amendments with new feed revisions. `own` has the part of each venue's amendment that is not inherited
    /// from its district. A venue that is not in `own` keeps its current part.
    pub(super) fn amend(
        &mut self,
        sitting: SittingId,
        amendments: BTreeMap<Site, Amendment>,
        mut own: BTreeMap<Site, Amendment>,
        changes: &mut Changes,
    ) {
        for (site, amendment) in amendments {
            let effective = AmendmentRow {
                amendment,
                revision: self.bump(changes),
            };
            if site.venue.is_none() {
                self.amendments
                    .by_district
                    .put(changes, (sitting, site.district), effective);
                continue;
            }
            let (rows, key) = (&mut self.amendments.venues.rows, (sitting, site));
            let own = own.remove(&site).or_else(|| Some(rows.get(&key)?.own.clone()));
            rows.put(
                changes,
                key,
                VenueRow {
                    own: own.unwrap_or_default(),
                    effective,
                },
            );
        }
        self.forget_regained(sitting, changes);
    }

    /// Stores a district's telephone key, unless it already has one. The first key is never replaced, because the
    /// district may be offline and still using it.
    pub(crate) fn set_telephone_key(
        &mut self,
        district: DistrictId,
        key: Hash,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        self.known_district(district)?;
        if !self.amendments.telephone_keys.contains(&district) {
            let revision = self.bump(changes);
            self.amendments
                .telephone_keys
                .put(changes, district, (revision, key));
        }
        Ok(Outcome::Done)
    }

    /// Returns what `asked` adds to a site's amendment. The result is empty if the site already has the change.
    fn increment(
        &self,
        asked: &SittingChange,
        terms: &Terms<'_>,
        plan: &mut ChangePlan,
        now: Instant,
    ) -> Result<Amendment, Rejection> {
        let (held, mut more) = (terms.amendment, Amendment::default());
        match &asked.change {
            Change::Move(opens) if *opens != terms.opens() => {
                more.moved = Some((
                    plan.decided,
                    held.moved_ms().saturating_add(opens.since_ms(terms.opens())),
                ));
            }
            Change::StartLate(seconds) if now < terms.opens() => more = Order::OpenLate(*seconds).amendment(),
            Change::StartLate(seconds) => more = Order::CloseLate(*seconds).amendment(),
            Change::MoreTime(seconds) => more = Order::MoreTime(*seconds).amendment(),
            Change::Paper(paper) if *paper != terms.planned.paper => {
                // The reserve with the greater number wins, so returning to an earlier reserve's paper needs a new
                // reserve.
                let mut reserves = self.reserves_of(terms.original);
                more.reserve = reserves
                    .find(|one| one.paper == *paper && one.id > terms.planned.id)
                    .map(|one| one.id);
                if more.reserve.is_none() {
                    room("sittings", self.sittings.len(), self.capacity().sittings)?;
                    more.reserve = Some(SittingId(self.counters().sitting.0 + 1));
                    plan.new_reserve = Some(*paper);
                }
            }
            Change::Cancel if !terms.is_cancelled() => more.cancelled = Some(asked.reason.clone()),
            Change::Notice(message) if held.notices.iter().all(|sent| sent.message != *message) => {
                more.notices.insert(Notice {
                    at: plan.decided,
                    message: message.clone(),
                });
            }
            Change::Move(_) | Change::Paper(_) | Change::Cancel | Change::Notice(_) => {}
        }
        Ok(more)
    }
}
