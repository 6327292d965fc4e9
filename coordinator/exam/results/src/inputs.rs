//! Everything that a result depends on apart from the answer sheets: what officers and markers decided. The lists only
//! grow, so each publication shows the whole history, and a later one must continue it.

use std::collections::{BTreeMap, BTreeSet};

use exams::{Hold, edition::UndeliveredSite};
use papers::{KeySet, plural};
use protocol::{
    hash::Hash,
    ids::{CandidateId, DistrictId, ItemNo, SittingId},
    time::Instant,
};
use rust_decimal::Decimal;
use serde::{Deserialize, Serialize};

use crate::{
    Adjustment, Adjustments, Attempt, Entry, Rules,
    keys::KeyVersion,
    normalisation::{FixedScale, Normalisation},
};

#[derive(Debug, Clone, Default, PartialEq)]
pub struct Inputs {
    /// The versions of the rules, the oldest first. The last is in force.
    pub rules: Vec<RulesVersion>,
    /// The versions of each paper's answer key since its closing, the oldest first. Each paper's last version is in
    /// force.
    pub keys: Vec<KeyVersion>,
    pub decisions: Decisions,
    /// The manual marks and decisions, sorted by [`Mark::place`], without duplicates.
    pub marks: Vec<Mark>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RulesVersion {
    /// The complete rules, not only what changed.
    pub rules: Rules,
    /// The officers who approved the rules, or `ops` for the operators' token.
    pub by: String,
    /// When the second officer approved.
    pub at: Instant,
}

/// The inputs that name candidates. A manifest has only their hash, because every candidate gets the manifest.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Decisions {
    /// A salt that keeps a reader of the manifest from finding candidate numbers by brute force against the hash.
    pub salt: Hash,
    /// All closed sittings.
    pub sittings: BTreeMap<SittingId, SittingFacts>,
    /// The orders that withhold, disqualify or reinstate, the oldest first.
    pub orders: Vec<Order>,
    /// When the exam was first closed, if any of `orders` is older than that, or if the closing signed a scale. Format
    /// 1 has neither.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub closed_at: Option<Instant>,
    /// The annulments of attempts, the awards of extra marks, and their revocations. Format 1 has none.
    #[serde(default, skip_serializing_if = "Adjustments::is_empty")]
    pub adjustments: Adjustments,
    /// The sites whose answers may currently be missing from the sheets. Unlike the other lists it may shrink. Format 1
    /// lacks this field.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub undelivered: Vec<UndeliveredSite>,
    /// The candidates who may have sat at a site in `undelivered`, and have no attempt in that sitting.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub not_received: BTreeSet<CandidateId>,
    /// The candidates who have a counting attempt, but whose last answers or resit may still be at a site in `undelivered`.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub incomplete: BTreeSet<CandidateId>,
    /// The normalisation method of an exam with several papers. This field, `fixed` and `fixed_by` exist only from
    /// format 3 on.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub normalisation: Option<Normalisation>,
    /// The scale that makes different papers' marks comparable, as the earlier results in `fixed_by` have fixed it.
    /// Read it through [`Inputs::fixed_scale`].
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub fixed: Option<FixedScale>,
    /// The earlier result that froze the equating scale, and each later result that was the first to rank some paper.
    /// It must stay the last field: see [`FixingResult`].
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub fixed_by: Vec<FixingResult>,
}

/// The files of an earlier final or revised result that froze the equating scale, as a later publication embeds them.
/// Its keys and sheets are omitted, because they are a prefix of the later publication's.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct FixingResult {
    /// The earlier result's manifest, which is its leaf 0.
    pub manifest: String,
    /// The inclusion proof of `manifest`, under the root that the later publication names for the earlier result.
    pub path: Vec<Hash>,
    /// The earlier result's `decisions.json` without the field `fixed_by`, which equals the entries before this one.
    /// Including it would double the file with each entry.
    pub decisions: String,
    /// The earlier result's `marks.jsonl`.
    pub marks: String,
}

/// The facts about a sitting that decide whether an attempt in it counts.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SittingFacts {
    /// The paper's version, such as `1v1`.
    pub paper: String,
    /// If this is a reserve sitting, the sitting that it stands in for.
    pub reserve_of: Option<SittingId>,
    /// The candidates of a resit. Empty if the sitting is not a resit.
    pub resit: BTreeSet<CandidateId>,
    /// The districts in which it was cancelled, each with the reason.
    pub cancelled: BTreeMap<DistrictId, String>,
    /// The individual venues at which the sitting was cancelled, each with the reason.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub cancelled_at: Vec<(VenueKey, String)>,
    /// The venue at which each listed candidate began the sitting. A candidate is listed if their sheet names another
    /// venue, and the sitting is cancelled at only one of the two. This is needed because a sheet in format 1 has only
    /// one seat, which may be that of a resit.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub began_at: BTreeMap<CandidateId, VenueKey>,
}

/// A district's number, and a venue's name as normalised by [`exams::fold`]. The name is empty for the district's own
/// nodes.
pub type VenueKey = (DistrictId, String);

impl SittingFacts {
    /// Returns whether this is a regular sitting: neither a reserve nor a resit.
    pub fn is_shift(&self) -> bool {
        self.reserve_of.is_none() && self.resit.is_empty()
    }

    /// Returns the reason why the sitting was cancelled at `venue`, or else in its `district`. Returns `None` if it was
    /// not cancelled there.
    pub fn cancellation(&self, district: DistrictId, venue: &str) -> Option<&str> {
        let own = self
            .cancelled_at
            .iter()
            .find(|((of, name), _)| *of == district && name == venue);
        own.map(|(_, why)| why)
            .or_else(|| self.cancelled.get(&district))
            .map(String::as_str)
    }

    /// Returns whether these facts preserve everything that `earlier`, from a previous publication, recorded.
    pub(crate) fn continues(&self, earlier: &Self) -> bool {
        (self.reserve_of, &self.resit) == (earlier.reserve_of, &earlier.resit)
            && earlier
                .cancelled
                .iter()
                .all(|(district, why)| self.cancelled.get(district) == Some(why))
            && self.cancelled_at.starts_with(&earlier.cancelled_at)
            && earlier
                .began_at
                .iter()
                .all(|(id, place)| self.began_at.get(id) == Some(place))
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Order {
    pub kind: Hold,
    /// The candidates whom the order names. There is at least one, and each has a sheet.
    pub candidates: BTreeSet<CandidateId>,
    /// The reason for the order. Each of its candidates may read it.
    pub reason: String,
    /// The officers who approved the order, or `ops` for the operators' token.
    pub by: String,
    /// When the second officer approved.
    pub at: Instant,
}

/// The manual ruling on one answer that the key cannot score.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Mark {
    pub candidate: CandidateId,
    pub sitting: SittingId,
    /// The question's number in the paper.
    pub item: ItemNo,
    /// The current ruling. It is empty if the previous publication had a ruling, and none is in force now.
    pub ruling: Ruling,
    /// The ruling in the previous publication, if it had a different one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub was: Option<Ruling>,
}

/// A choice among conflicting answers, manually given marks, or both: first the answer is chosen, and then it is
/// marked.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Ruling {
    /// Where devices disagree, the index of the answer that counts.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub answer: Option<u8>,
    /// The given marks, out of the item's worth under the newest key, with up to 14 decimal places.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub marks: Option<Decimal>,
}

impl Inputs {
    /// Returns the rules in force, which are the default rules until officers have set any.
    pub fn current_rules(&self) -> Rules {
        self.rules.last().map_or_default(|one| one.rules.clone())
    }

    /// Returns the highest `normalise_anew_after` in any version of the rules, or 0 if none has it. Scales frozen by
    /// publications up to that number are discarded, and later rules cannot undo that.
    pub fn normalised_anew_after(&self) -> u32 {
        self.rules
            .iter()
            .filter_map(|one| one.rules.normalise_anew_after)
            .max()
            .unwrap_or_default()
    }

    /// Returns the equating scale that an earlier result has frozen, unless officers have ordered a new normalisation
    /// since.
    pub fn fixed_scale(&self) -> Option<&FixedScale> {
        self.decisions
            .fixed
            .as_ref()
            .filter(|one| one.publication > self.normalised_anew_after())
    }

    /// Returns the format that the keys, normalisation or rules need, if that is newer than format 2. A publication gets
    /// the oldest format that will do, so that older portals and verifiers can read it.
    pub fn needed_format(&self) -> Option<u16> {
        let Decisions {
            normalisation,
            fixed,
            fixed_by,
            ..
        } = &self.decisions;
        if self.keys.iter().any(KeyVersion::names_folding) {
            return Some(5);
        }
        let mut rules = self.rules.iter().map(|one| &one.rules);
        if self.signed_scale().is_some() || rules.clone().any(|one| !one.scale.is_empty()) {
            return Some(4);
        }
        let is_normalised = normalisation.is_some() || fixed.is_some() || !fixed_by.is_empty();
        (is_normalised || rules.any(Rules::needs_format_3)).then_some(3)
    }

    /// Returns the papers that the first closing signed as the scale, or `None` if it had no scale to sign.
    pub fn signed_scale(&self) -> Option<&BTreeSet<String>> {
        self.decisions.normalisation.as_ref()?.scale.as_ref()
    }

    /// Returns the papers that officers have declared as the scale, or `None` if the exam has an older method.
    ///
    /// Rules from before the closing cannot change what it signed. So neither a restore to older rules nor a backdated
    /// version moves the scale.
    pub fn declared_scale(&self) -> Option<BTreeSet<String>> {
        let is_later = |one: &&RulesVersion| {
            self.signed_scale().is_none() || self.decisions.closed_at.is_none_or(|closed| closed < one.at)
        };
        match self.rules.last().filter(is_later) {
            Some(later) => later.rules.scale_after(self.signed_scale()),
            None => self.signed_scale().cloned(),
        }
    }

    /// Returns whether `keys` covers more than one paper, so that there may be something to normalise.
    pub fn has_several_papers(&self) -> bool {
        self.keys.windows(2).any(|pair| pair[0].paper != pair[1].paper)
    }

    /// Returns the newest key of `paper`.
    pub fn key(&self, paper: &str) -> Option<&KeySet> {
        self.keys
            .iter()
            .rfind(|one| one.paper == paper)
            .map(|one| &one.set)
    }

    /// Returns the manual rulings in one attempt, sorted by item.
    pub fn marks_of(&self, candidate: CandidateId, sitting: SittingId) -> &[Mark] {
        let from = self
            .marks
            .partition_point(|one| (one.candidate, one.sitting) < (candidate, sitting));
        let rest = &self.marks[from..];
        &rest[..rest.partition_point(|one| (one.candidate, one.sitting) == (candidate, sitting))]
    }

    /// Prepends the lists in `previous`, the last published inputs, to this value's lists, and records which marks have
    /// changed since. A centre that was restored from a backup thus keeps the rules, orders and cancellations that it
    /// has published. The adjustments must already extend the published adjustments, because their numbers depend on
    /// that.
    pub fn continue_from(&mut self, previous: &Self) {
        fn prepend<T: Clone>(own: &mut Vec<T>, published: &[T], is_same: impl Fn(&T, &T) -> bool) {
            own.retain(|one| !published.iter().any(|other| is_same(one, other)));
            own.splice(..0, published.iter().cloned());
        }
        prepend(&mut self.rules, &previous.rules, PartialEq::eq);
        prepend(
            &mut self.decisions.orders,
            &previous.decisions.orders,
            PartialEq::eq,
        );
        prepend(&mut self.keys, &previous.keys, KeyVersion::is_same);
        for (id, published) in &previous.decisions.sittings {
            if let Some(own) = self.decisions.sittings.get_mut(id) {
                own.cancelled.extend(published.cancelled.clone());
                prepend(&mut own.cancelled_at, &published.cancelled_at, |one, other| {
                    one.0 == other.0
                });
                own.began_at.extend(published.began_at.clone());
            }
        }
        let mut marks: BTreeMap<_, _> = self.marks.drain(..).map(|one| (one.place(), one)).collect();
        for published in previous
            .marks
            .iter()
            .filter(|one| one.ruling != Ruling::default())
        {
            let own = marks.entry(published.place()).or_insert(Mark {
                ruling: Ruling::default(),
                ..published.clone()
            });
            own.was = (own.ruling != published.ruling).then_some(published.ruling);
        }
        self.marks = marks.into_values().collect();
    }
}

impl Decisions {
    /// Returns the withholding, disqualification or reinstatement in force for each candidate who has one.
    pub fn standing_orders(&self) -> exams::StandingOrders<&Order> {
        let mut standing = exams::StandingOrders::default();
        for order in &self.orders {
            standing.add(order.kind, &order.candidates, order);
        }
        standing
    }

    /// Returns the candidates whose removal from the exam is undone by a reinstatement. A reinstatement from before the
    /// closing undoes no removal, because the removal may have come after it.
    pub(crate) fn readmitted(&self) -> BTreeSet<CandidateId> {
        let counts = |one: &&Order| {
            one.kind == Hold::Reinstate && self.closed_at.is_none_or(|closed| closed <= one.at)
        };
        self.orders
            .iter()
            .filter(counts)
            .flat_map(|one| &one.candidates)
            .copied()
            .collect()
    }

    /// Returns whether `undelivered` lists the site and sitting of `other`, for whatever reason.
    pub(crate) fn lists_site_of(&self, other: &UndeliveredSite) -> bool {
        self.undelivered.iter().any(|one| one.is_same_site(other))
    }

    /// Returns the attempt that counts for `entry`: the last that was neither cancelled nor annulled. A resit sorts
    /// after the sitting that it repeats, and after that sitting's reserves.
    pub fn counting<'a>(&self, entry: &'a Entry) -> Option<&'a Attempt> {
        let order = |one: &&Attempt| (self.original_of(one.sitting), one.sitting);
        let standing = entry
            .attempts
            .iter()
            .filter(|one| self.cancellation(one.sitting, entry).is_none());
        standing.max_by_key(order)
    }

    /// For a candidate without an attempt that counts, returns the reason why their last sitting or resit was cancelled
    /// or annulled. Returns `None` if they were simply absent.
    pub fn why_cancelled(&self, entry: &Entry) -> Option<&str> {
        let resits = self
            .sittings
            .iter()
            .filter(|(_, one)| one.resit.contains(&entry.candidate));
        let sat = entry.attempts.iter().map(|one| one.sitting);
        let last = resits.map(|(id, _)| *id).chain(sat).chain(entry.sitting).max()?;
        self.cancellation(last, entry)
    }

    /// Returns why `sitting` does not count for this candidate: it was cancelled at their venue, or an order annuls it
    /// for them. Returns `None` if it counts.
    pub fn cancellation(&self, sitting: SittingId, entry: &Entry) -> Option<&str> {
        self.cancellation_at_place(sitting, entry)
            .or_else(|| Some(&self.annulment(sitting, entry.candidate)?.reason))
    }

    /// Returns the order in force that annuls `sitting` for `candidate`. For a reserve sitting, it checks the sitting
    /// that it stands in for.
    pub fn annulment(&self, sitting: SittingId, candidate: CandidateId) -> Option<&Adjustment> {
        self.adjustments.annulment(self.original_of(sitting), candidate)
    }

    /// Returns whether the candidate has an attempt in a sitting that was not cancelled at their venue. An annulled
    /// attempt counts here too.
    pub(crate) fn has_sat(&self, entry: &Entry) -> bool {
        entry
            .attempts
            .iter()
            .any(|one| self.cancellation_at_place(one.sitting, entry).is_none())
    }

    /// Returns the reason why `sitting` was cancelled at the venue where this candidate began it, or was to sit it.
    fn cancellation_at_place(&self, sitting: SittingId, entry: &Entry) -> Option<&str> {
        let facts = self.sittings.get(&sitting)?;
        if let Some((district, venue)) = facts.began_at.get(&entry.candidate) {
            return facts.cancellation(*district, venue);
        }
        let place = entry.location(Some(sitting));
        facts.cancellation(place.district, &place.venue)
    }
}

impl Mark {
    /// Returns the key that identifies the answer, by which marks are sorted.
    pub fn place(&self) -> (CandidateId, SittingId, ItemNo) {
        (self.candidate, self.sitting, self.item)
    }
}

impl std::fmt::Display for Ruling {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let answer = self
            .answer
            .map(|place| format!("answer {}", u16::from(place) + 1));
        let marks = self
            .marks
            .map(|marks| plural::counted(marks.normalize(), "mark", "marks"));
        let both: Vec<_> = answer.into_iter().chain(marks).collect();
        f.write_str(&if both.is_empty() {
            "nothing".into()
        } else {
            both.join(", ")
        })
    }
}
