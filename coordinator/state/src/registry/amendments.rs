//! Changes to sittings. [`Registry::plan_change`] works out all that a change would do; the preview shows that plan, and the second
//! approval writes it.

use std::collections::BTreeMap;

use protocol::{
    amendment::{Amendment, BOARD_TIME_MS_MAX, Message, Notice, Replacement},
    hash::Hash,
    ids::{DistrictId, PaperRef, Revision, SittingId},
    sitting::Sitting,
    telephone::Order,
    time::Instant,
};
use serde::{Deserialize, Serialize};

use super::{Clashes, Registry, ScheduleRow, Terms};
use crate::{
    act::{Change, SittingChange},
    bounds::{
        NAME_BYTES_MAX, NOTICE_BYTES_MAX, NOTICES_MAX, REASON_BYTES_MAX, REVISIONS_MAX, SITTINGS_MAX,
        TRANSLATIONS_MAX, count_within, optional_text, room, text,
    },
    effects::{Changes, Outcome},
    rejection::Rejection,
    row::Number,
    table::{Table, Tag},
    wording,
};

/// A reserve that replaces a released paper is released so long before the opening.
const RESERVE_LEAD_MS: i64 = 15 * 60_000;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Amendments {
    pub(crate) by_district: Table<(SittingId, DistrictId), AmendmentRow>,
    /// The history of each sitting, from 1.
    pub(crate) revisions: Table<(SittingId, Number), SittingRevision>,
    /// Reserves and resits, lost ones too.
    pub(crate) replacements: Table<SittingId, Replacement>,
    /// What nodes hold beyond `by_district`, after a restore.
    pub(crate) lost: Table<(SittingId, DistrictId), Amendment>,
    pub(crate) telephone_keys: Table<DistrictId, (Revision, Hash)>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct AmendmentRow {
    pub(crate) amendment: Amendment,
    pub(crate) revision: Revision,
}

/// One step in the history of a sitting.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SittingRevision {
    /// Later than the step before, whatever the clock did.
    pub at: Instant,
    /// The two officers, or who decided it alone while there were none.
    pub by: String,
    /// What they approved.
    pub change: SittingChange,
}

/// All that a change does.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ChangePlan {
    /// The sitting that holds the amendments; never a reserve.
    pub original: SittingId,
    /// The new amendment of each district in which something changes.
    pub amendments: BTreeMap<DistrictId, Amendment>,
    /// The papers that get another time of release; `None` for one that nobody will sit any more.
    pub releases: BTreeMap<PaperRef, Option<Instant>>,
    /// The paper for which a reserve sitting must be made first.
    pub new_reserve: Option<PaperRef>,
    decided: Instant,
}

impl Amendments {
    pub(crate) fn new() -> Self {
        Self {
            by_district: Table::new(Tag::Amendments),
            revisions: Table::new(Tag::SittingRevisions),
            replacements: Table::new(Tag::Replacements),
            lost: Table::new(Tag::LostAmendments),
            telephone_keys: Table::new(Tag::TelephoneKeys),
        }
    }

    pub(crate) fn revisions_of(
        &self,
        sitting: SittingId,
    ) -> impl DoubleEndedIterator<Item = &SittingRevision> {
        self.revisions
            .range((sitting, Number(0))..=(sitting, Number(u64::MAX)))
            .map(|(_, row)| row)
    }
}

impl Registry {
    /// What the change would do now, or why it is not possible.
    pub(crate) fn plan_change(&self, asked: &SittingChange, now: Instant) -> Result<ChangePlan, Rejection> {
        let original = self.known_sitting(self.original_of(asked.sitting))?;
        self.check_change(asked, original, now)?;
        let last = self.amendments.revisions_of(original.id).next_back();
        let mut plan = ChangePlan {
            original: original.id,
            amendments: BTreeMap::new(),
            releases: BTreeMap::new(),
            new_reserve: None,
            decided: last.map_or(now, |last| now.max(last.at.plus_ms(1))),
        };
        for district in &asked.districts {
            let terms = self.selected(original, *district);
            let mut amendment = terms
                .amendment
                .join(&self.increment(asked, &terms, &mut plan, now)?);
            if amendment == *terms.amendment {
                continue;
            }
            let after = Terms {
                amendment: &amendment,
                ..terms
            };
            if let Some(why) = refusal(&asked.change, &terms, &after, now) {
                let place = self.district_names([district]);
                return Err(Rejection::NotPossible(format!(
                    "in {place}, sitting {} {why}",
                    asked.sitting
                )));
            }
            if matches!(asked.change, Change::Move(_)) {
                self.check_overlap(&[after], Clashes::NotWithdrawn)?;
            }
            count_within("notices of a sitting", amendment.notices.len(), NOTICES_MAX)?;
            if !asked.reason.is_empty() {
                amendment.reason = Some((plan.decided, asked.reason.clone()));
            }
            plan.amendments.insert(*district, amendment);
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

    pub(super) fn change_sitting(
        &mut self,
        asked: &SittingChange,
        by: &str,
        now: Instant,
        changes: &mut Changes,
    ) -> Result<(), Rejection> {
        let plan = self.plan_change(asked, now)?;
        if plan.amendments.is_empty() {
            return Ok(());
        }
        if let Some(paper) = plan.new_reserve {
            self.place_reserve(plan.original, paper, changes)?;
        }
        self.amend(plan.original, plan.amendments, changes);
        for (paper, at) in plan.releases {
            match at {
                Some(at) => self
                    .consent
                    .schedules
                    .put(changes, paper, ScheduleRow { at, by: by.into() }),
                None => self.consent.schedules.remove(changes, &paper),
            }
        }
        let number = Number(self.amendments.revisions_of(plan.original).count() as u64 + 1);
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

    /// Puts amendments into the districts' feeds.
    pub(super) fn amend(
        &mut self,
        sitting: SittingId,
        amendments: BTreeMap<DistrictId, Amendment>,
        changes: &mut Changes,
    ) {
        for (district, amendment) in amendments {
            let key = (sitting, district);
            if self
                .amendments
                .lost
                .get(&key)
                .is_some_and(|lost| amendment.includes(lost))
            {
                self.amendments.lost.remove(changes, &key);
            }
            let revision = self.bump(changes);
            self.amendments
                .by_district
                .put(changes, key, AmendmentRow { amendment, revision });
        }
    }

    /// The first key stands: a district may be cut off with it.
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

    /// The terms of the paper that a district sits: the original's, or a reserve's.
    pub(crate) fn selected<'a>(&'a self, original: &'a Sitting, district: DistrictId) -> Terms<'a> {
        let terms = self.terms(original, district);
        let reserve = terms.amendment.reserve.and_then(|id| self.sittings.get(&id));
        reserve.map_or(terms, |row| self.terms(&row.sitting, district))
    }

    /// What does not depend on the district.
    fn check_change(&self, asked: &SittingChange, original: &Sitting, now: Instant) -> Result<(), Rejection> {
        optional_text("the reason", &asked.reason, REASON_BYTES_MAX)?;
        room(
            "changes of a sitting",
            self.amendments.revisions_of(original.id).count(),
            REVISIONS_MAX,
        )?;
        if asked.districts.is_empty() {
            return Err(Rejection::SittingDistricts);
        }
        if let Some(other) = asked.districts.iter().find(|id| !original.districts.contains(id)) {
            let (other, own) = (
                self.district_names([other]),
                self.district_names(&original.districts),
            );
            return Err(Rejection::Invalid(format!(
                "sitting {} is not held in {other}; its districts are {own}",
                asked.sitting
            )));
        }
        match &asked.change {
            Change::Move(opens) if *opens <= now => Err(Rejection::Invalid(format!(
                "{} has passed; give a later time",
                wording::time(*opens)
            ))),
            Change::StartLate(seconds) | Change::MoreTime(seconds)
                if !(1..=BOARD_TIME_MS_MAX / 1000).contains(seconds) =>
            {
                let most = wording::length(BOARD_TIME_MS_MAX / 1000);
                Err(Rejection::Invalid(format!(
                    "give between 1s and {most}; for another day, move the sitting or plan a resit"
                )))
            }
            Change::Move(_) | Change::StartLate(_) | Change::MoreTime(_) => Ok(()),
            Change::Paper(paper) => self.check_reserve(*paper),
            Change::Cancel => text("the reason", &asked.reason, REASON_BYTES_MAX),
            Change::Notice(message) => {
                check_message(message)?;
                let Some((paper, item)) = message.question else {
                    return Ok(());
                };
                let items = &self.known_paper(paper)?.outline.items;
                items.get(&item).map(drop).ok_or_else(|| {
                    Rejection::Invalid(format!("paper {paper} has no question {item}; give its number in the paper's own order, up to {}", items.len()))
                })
            }
        }
    }

    /// What the change joins to one district's amendment; nothing if the district has it already.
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
                // Of two reserves the greater number counts, so an earlier one cannot be chosen again.
                let mut reserves = self.reserves_of(terms.original);
                more.reserve = reserves
                    .find(|one| one.paper == *paper && one.id > terms.planned.id)
                    .map(|one| one.id);
                if more.reserve.is_none() {
                    room("sittings", self.sittings.len(), SITTINGS_MAX)?;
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

    /// A scheduled release keeps its distance from the first opening of its paper, in whichever sitting and district that is.
    pub(super) fn shifted_releases(
        &self,
        original: &Sitting,
        amendments: &BTreeMap<DistrictId, Amendment>,
        now: Instant,
    ) -> BTreeMap<PaperRef, Option<Instant>> {
        let shifted = |paper: PaperRef| {
            let schedule = self
                .consent
                .schedules
                .get(&paper)
                .filter(|_| !self.releases.contains(&paper))?;
            let sittings = self.sittings.values().filter(|row| row.sitting.paper == paper);
            let all = sittings.flat_map(|row| self.all_terms(&row.sitting));
            let coming: Vec<Terms<'_>> = all
                .filter(|terms| terms.takes_place() && now < terms.closes())
                .collect();
            let opens_then = |terms: &Terms<'_>| {
                let changed = amendments
                    .get(&terms.district)
                    .filter(|_| terms.original == original.id);
                let amendment = changed.unwrap_or(terms.amendment);
                amendment
                    .cancelled
                    .is_none()
                    .then(|| amendment.opens(terms.planned))
            };
            let (before, after) = (
                coming.iter().map(Terms::opens).min()?,
                coming.iter().filter_map(opens_then).min(),
            );
            (after != Some(before)).then(|| {
                (
                    paper,
                    after.map(|after| schedule.at.plus_ms(after.since_ms(before)).max(now)),
                )
            })
        };
        let sittings = std::iter::once(original).chain(self.reserves_of(original.id));
        sittings.filter_map(|sitting| shifted(sitting.paper)).collect()
    }

    /// A reserve takes over the release of the paper that it replaces, unless it has an earlier one.
    fn reserve_release(
        &self,
        original: &Sitting,
        plan: &ChangePlan,
        reserve: PaperRef,
        now: Instant,
    ) -> Option<Instant> {
        let scheduled = |paper| self.consent.schedules.get(&paper).map(|row| row.at);
        let due = plan.amendments.keys().filter_map(|district| {
            let replaced = self.selected(original, *district);
            // A withdrawal has deleted the schedule.
            if self.releases.contains(&replaced.planned.paper) || replaced.is_withdrawn {
                Some(replaced.opens().plus_ms(-RESERVE_LEAD_MS).max(now))
            } else {
                scheduled(replaced.planned.paper)
            }
        });
        due.min()
            .filter(|at| !self.releases.contains(&reserve) && scheduled(reserve).is_none_or(|own| *at < own))
    }
}

/// Why a change is not possible in a district, to follow "sitting 1".
fn refusal(change: &Change, before: &Terms<'_>, after: &Terms<'_>, now: Instant) -> Option<&'static str> {
    let has_opened = before.opens() <= now;
    // Extra time is at most the duration again.
    let is_over = after.ends().plus_ms(after.planned.duration_ms.into()) <= now;
    Some(match change {
        _ if before.is_cancelled() => "is cancelled; leave that district out, or plan a resit",
        Change::Move(_) if has_opened => {
            "has opened and cannot be moved; start it late, or cancel it and plan a resit"
        }
        Change::StartLate(_) if after.closes() <= now => {
            "would still be closed; the delay counts from the planned time, so give a longer one"
        }
        Change::MoreTime(_) if is_over => "would still be over; plan a resit",
        Change::Paper(_) if before.closes() <= now || (has_opened && before.amendment.time.late_ms == 0) => {
            "has opened on its paper; start it late first, or cancel it and plan a resit"
        }
        Change::Notice(_) if is_over => "is over, so nobody would read a notice",
        Change::Move(_)
        | Change::StartLate(_)
        | Change::MoreTime(_)
        | Change::Paper(_)
        | Change::Cancel
        | Change::Notice(_) => return None,
    })
}

/// The bounds of an amendment that a node sent.
pub(super) fn check_amendment(amendment: &Amendment) -> Result<(), Rejection> {
    let longest_ms = amendment
        .opens_late_ms
        .max(amendment.time.late_ms)
        .max(amendment.time.more_ms);
    count_within("milliseconds", longest_ms as usize, BOARD_TIME_MS_MAX as usize)?;
    // A restored centre may send its own before it hears of the lost ones.
    count_within("notices of a sitting", amendment.notices.len(), 2 * NOTICES_MAX)?;
    for reason in amendment
        .reason
        .iter()
        .map(|(_, reason)| reason)
        .chain(&amendment.cancelled)
    {
        optional_text("the reason", reason, REASON_BYTES_MAX)?;
    }
    amendment
        .notices
        .iter()
        .try_for_each(|notice| check_message(&notice.message))
}

fn check_message(message: &Message) -> Result<(), Rejection> {
    text("the notice", &message.text, NOTICE_BYTES_MAX)?;
    count_within("translations", message.translations.len(), TRANSLATIONS_MAX)?;
    message
        .translations
        .iter()
        .try_for_each(|(language, translation)| {
            text("a translation's language", language, NAME_BYTES_MAX)?;
            text("a translation", translation, NOTICE_BYTES_MAX)
        })
}
