//! All that a result depends on beside the sheets: what officers and markers decided. The lists only grow, so each publication shows the
//! whole history, and a later one must continue it.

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

/// What people decided in one exam.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Inputs {
    /// The oldest first. The last counts.
    pub rules: Vec<RulesVersion>,
    /// Each paper's versions from its closing on, the oldest first. A paper's last counts.
    pub keys: Vec<KeyVersion>,
    /// About sittings and candidates.
    pub decisions: Decisions,
    /// In the order of [`Mark::place`], each place once.
    pub marks: Vec<Mark>,
}

/// Rules that two officers approved.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RulesVersion {
    /// All of them, and not only what changed.
    pub rules: Rules,
    /// The officers, or `ops`.
    pub by: String,
    /// When the second approved.
    pub at: Instant,
}

/// The inputs that name candidates. A manifest has only their hash, because every candidate gets the manifest.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Decisions {
    /// Keeps a reader of that hash from trying numbers.
    pub salt: Hash,
    /// All that are closed.
    pub sittings: BTreeMap<SittingId, SittingFacts>,
    /// The oldest first.
    pub orders: Vec<Order>,
    /// When the exam was first closed, if any of `orders` is older than that. Format 1 has no such orders.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub closed_at: Option<Instant>,
    /// The annulments, awards and revocations. Format 1 has none.
    #[serde(default, skip_serializing_if = "Adjustments::is_empty")]
    pub adjustments: Adjustments,
    /// The sites whose answers may be missing from the sheets now. Unlike the other lists it may shrink. Format 1 does not say.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub undelivered: Vec<UndeliveredSite>,
    /// Those who may have sat at one of these sites, and have no attempt in that sitting.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub not_received: BTreeSet<CandidateId>,
    /// The candidates who have a counting attempt, but whose last answers or resit may still be at a site in `undelivered`.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub incomplete: BTreeSet<CandidateId>,
    /// The method of an exam with several papers. This and the next two are only in format 3.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub normalisation: Option<Normalisation>,
    /// What the results in `fixed_by` have fixed. Read it through [`Inputs::fixed_scale`].
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub fixed: Option<FixedScale>,
    /// The result that fixed the scale, and each later one that first ranked a paper. It must stay the last field: see [`FixingResult`].
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub fixed_by: Vec<FixingResult>,
}

/// The files of an earlier final or revised result, as a later publication carries them. Its keys and sheets begin the later one's.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct FixingResult {
    /// Its leaf 0.
    pub manifest: String,
    /// The inclusion proof of that leaf, under the root that the later publication names.
    pub path: Vec<Hash>,
    /// Its `decisions.json` without the field `fixed_by`, which is the list before this entry. Otherwise each entry would double the file.
    pub decisions: String,
    /// Its `marks.jsonl`.
    pub marks: String,
}

/// What decides whether an attempt in a sitting counts.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SittingFacts {
    /// Such as `1v1`.
    pub paper: String,
    /// The sitting that this is a reserve of.
    pub reserve_of: Option<SittingId>,
    /// The candidates of a resit; empty for another sitting.
    pub resit: BTreeSet<CandidateId>,
    /// The districts in which it was cancelled, each with the reason.
    pub cancelled: BTreeMap<DistrictId, String>,
    /// The venues at which it was cancelled by name, each with the reason.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub cancelled_at: Vec<(VenueKey, String)>,
    /// Those who began it at another place than their sheet names, where only one of the two is cancelled. A sheet in format 1 has one
    /// seat, and that may be a resit's.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub began_at: BTreeMap<CandidateId, VenueKey>,
}

/// A district's number, and a venue's name after [`exams::fold`]. The name is empty for the district's own nodes.
pub type VenueKey = (DistrictId, String);

impl SittingFacts {
    /// Whether it is neither a reserve nor a resit.
    pub fn is_shift(&self) -> bool {
        self.reserve_of.is_none() && self.resit.is_empty()
    }

    /// Why it was cancelled at a venue, or else in that venue's district.
    pub fn cancellation(&self, district: DistrictId, venue: &str) -> Option<&str> {
        let own = self
            .cancelled_at
            .iter()
            .find(|((of, name), _)| *of == district && name == venue);
        own.map(|(_, why)| why)
            .or_else(|| self.cancelled.get(&district))
            .map(String::as_str)
    }

    /// Whether it has all that an earlier publication had.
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

/// Two officers withhold, disqualify or reinstate some candidates.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Order {
    /// Which of the three.
    pub kind: Hold,
    /// Whom it names: at least one, each with a sheet.
    pub candidates: BTreeSet<CandidateId>,
    /// Each of the candidates may read it.
    pub reason: String,
    /// The officers, or `ops`.
    pub by: String,
    /// When the second approved.
    pub at: Instant,
}

/// What people made of one answer that the key cannot score.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Mark {
    /// Whose answer it is.
    pub candidate: CandidateId,
    /// Of the attempt.
    pub sitting: SittingId,
    /// The question's number in the paper.
    pub item: ItemNo,
    /// Empty if the previous publication had a ruling, and none stands now.
    pub ruling: Ruling,
    /// What the previous publication had instead, if it had something else.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub was: Option<Ruling>,
}

/// Both may be given: first the answer is chosen, and then it is marked.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Ruling {
    /// Where devices disagree, the place of the answer that counts, from 0.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub answer: Option<u8>,
    /// Out of the item's worth under the newest key, with up to 14 places.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub marks: Option<Decimal>,
}

impl Inputs {
    /// Those that count; the default until officers have set any.
    pub fn current_rules(&self) -> Rules {
        self.rules.last().map(|one| one.rules.clone()).unwrap_or_default()
    }

    /// The last publication whose scale officers have set aside, or 0. Later rules do not take that back.
    pub fn normalised_anew_after(&self) -> u32 {
        self.rules
            .iter()
            .filter_map(|one| one.rules.normalise_anew_after)
            .max()
            .unwrap_or_default()
    }

    /// The scale that an earlier result has fixed, unless officers have ordered a new normalisation since.
    pub fn fixed_scale(&self) -> Option<&FixedScale> {
        self.decisions
            .fixed
            .as_ref()
            .filter(|one| one.publication > self.normalised_anew_after())
    }

    /// Whether they have anything that version 0.6 cannot read. Other publications stay in format 2, which older portals show.
    pub fn needs_format_3(&self) -> bool {
        let Decisions {
            normalisation,
            fixed,
            fixed_by,
            ..
        } = &self.decisions;
        normalisation.is_some()
            || fixed.is_some()
            || !fixed_by.is_empty()
            || self.rules.iter().any(|one| one.rules.needs_format_3())
    }

    /// Whether more than one paper's key is open, so that there may be something to normalise.
    pub fn has_several_papers(&self) -> bool {
        self.keys.windows(2).any(|pair| pair[0].paper != pair[1].paper)
    }

    /// The key that counts for a paper.
    pub fn key(&self, paper: &str) -> Option<&KeySet> {
        self.keys
            .iter()
            .rfind(|one| one.paper == paper)
            .map(|one| &one.set)
    }

    /// People's marks in one attempt, by item.
    pub fn marks_of(&self, candidate: CandidateId, sitting: SittingId) -> &[Mark] {
        let from = self
            .marks
            .partition_point(|one| (one.candidate, one.sitting) < (candidate, sitting));
        let rest = &self.marks[from..];
        &rest[..rest.partition_point(|one| (one.candidate, one.sitting) == (candidate, sitting))]
    }

    /// Begins the histories with those that were published, and notes which marks have changed since. A centre that was restored from a
    /// backup so keeps the rules, orders and cancellations that it has published. The adjustments must continue the published
    /// ones already, because their numbers depend on that.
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
    /// For each candidate whom any order names, the one that stands.
    pub fn standing_orders(&self) -> exams::StandingOrders<&Order> {
        let mut standing = exams::StandingOrders::default();
        for order in &self.orders {
            standing.add(order.kind, &order.candidates, order);
        }
        standing
    }

    /// Those whose removal from the exam an order undoes. A reinstatement before the closing undoes none, because the removal may be later.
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

    /// Whether the same site is undelivered in the same sitting, for whatever reason.
    pub(crate) fn lists_site_of(&self, other: &UndeliveredSite) -> bool {
        self.undelivered.iter().any(|one| one.is_same_site(other))
    }

    /// Of the attempts that were neither cancelled nor annulled, the last: a resit comes after all papers of the sitting that it repeats.
    pub fn counting<'a>(&self, entry: &'a Entry) -> Option<&'a Attempt> {
        let order = |one: &&Attempt| (self.original_of(one.sitting), one.sitting);
        let standing = entry
            .attempts
            .iter()
            .filter(|one| self.cancellation(one.sitting, entry).is_none());
        standing.max_by_key(order)
    }

    /// For somebody without an attempt that counts: why their last chance was cancelled, unless they just did not come.
    pub fn why_cancelled(&self, entry: &Entry) -> Option<&str> {
        let resits = self
            .sittings
            .iter()
            .filter(|(_, one)| one.resit.contains(&entry.candidate));
        let sat = entry.attempts.iter().map(|one| one.sitting);
        let last = resits.map(|(id, _)| *id).chain(sat).chain(entry.sitting).max()?;
        self.cancellation(last, entry)
    }

    /// Why a sitting does not count for this candidate: it was cancelled at their place, or an order annuls it for them.
    pub fn cancellation(&self, sitting: SittingId, entry: &Entry) -> Option<&str> {
        self.cancellation_at_place(sitting, entry)
            .or_else(|| Some(&self.annulment(sitting, entry.candidate)?.reason))
    }

    /// The standing order that annuls this sitting for a candidate, or the sitting that it is a reserve of.
    pub fn annulment(&self, sitting: SittingId, candidate: CandidateId) -> Option<&Adjustment> {
        self.adjustments.annulment(self.original_of(sitting), candidate)
    }

    /// Whether the candidate has an attempt in a sitting that was not cancelled at their place. An annulled attempt is one too.
    pub(crate) fn has_sat(&self, entry: &Entry) -> bool {
        entry
            .attempts
            .iter()
            .any(|one| self.cancellation_at_place(one.sitting, entry).is_none())
    }

    /// Why a sitting was cancelled where this candidate began it, or was to sit it.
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
    /// What it is about.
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
