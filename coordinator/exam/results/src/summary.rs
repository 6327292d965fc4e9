//! The statistics of a result: the counts by status, the pass marks of each group, and what the board must check before
//! it publishes.

mod equating;
mod sittings;

use std::collections::{BTreeMap, BTreeSet, HashMap};

use exams::fold;
use papers::plural;
use protocol::ids::DistrictId;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

pub use self::{
    equating::{EquatedMarks, EquatingEffect},
    sittings::{CURVE_STEPS, GroupMarks, SittingResult},
};
pub use crate::outcome::Counts;
use crate::{
    Entry, Inputs, Location, PaperGroup, Points, Results, Rules, Status, Table,
    listed::some_of,
    rules::{Percent, TieBreak},
};

/// The summary of an exam's result. It contains no individual result.
#[derive(Debug, Clone, Default, Serialize, Deserialize, JsonSchema)]
pub struct Summary {
    /// The counts by status over all registrations.
    pub counts: Counts,
    /// The counts by the name of the district in which the candidates sat. The empty name is for candidates without a
    /// district.
    pub districts: BTreeMap<String, Counts>,
    /// The counts by the exam centre at which the candidates sat or were to sit, sorted by the names of district and
    /// exam centre.
    #[serde(default)]
    pub venues: Vec<VenueCounts>,
    /// The counts by category, in the board's words.
    pub categories: BTreeMap<String, Counts>,
    /// The counts by the language code of the medium.
    pub mediums: BTreeMap<String, Counts>,
    /// One entry for each pass rule and each maximum that occurs under it. Empty if there is no pass mark.
    pub pass_marks: Vec<PassMark>,
    /// How the papers are compared.
    pub papers: Vec<PaperGroup>,
    /// One row for each sitting that anybody was allotted to or sat.
    #[serde(default)]
    pub sittings: Vec<SittingResult>,
    /// The papers whose totals form the scale: several papers, or the base paper.
    #[serde(default)]
    pub scale: Vec<String>,
    /// The number of the earlier publication that froze the equating scale. Null if none did.
    #[serde(default)]
    pub scale_fixed_by: Option<u32>,
    /// The number of candidates whose sitting was not allotted by a draw. Null if there is only one paper, and for an
    /// exam from before version 0.7.0.
    #[serde(default)]
    pub placed_by_hand: Option<u32>,
    /// The questions whose key differs from that of the same question in another paper, such as `2v1:7`, each with an
    /// English explanation.
    #[serde(default)]
    pub differing_keys: BTreeMap<String, String>,
    /// What equating does, for each paper that is equated.
    #[serde(default)]
    pub equating: Vec<EquatingEffect>,
    /// How many declared results include extra marks awarded by an order.
    #[serde(default)]
    pub awarded: u32,
    /// The number of candidates who qualify only because of awarded marks.
    #[serde(default)]
    pub qualified_by_award: u32,
    /// The names of the sections, in the order of the columns in the list of results.
    pub sections: Vec<String>,
    /// Why no result can be published, in English. Each says what to do.
    pub blockers: Vec<String>,
    /// Warnings about possible mistakes, in English.
    pub warnings: Vec<String>,
}

/// How many have each status at one exam centre.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct VenueCounts {
    /// The district's name; empty for none.
    pub district: String,
    /// The exam centre's name; empty for the candidates without a seat.
    pub venue: String,
    /// The number of candidates with each status. A status that nobody has there is left out.
    pub counts: Counts,
}

/// The pass mark of one group of candidates, for one maximum score.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct PassMark {
    /// Whom the rule is for, in English.
    pub group: String,
    /// The percentage that the rule requires.
    pub pass: Percent,
    /// The candidates' maximum score. It can differ between candidates, for example where questions were cancelled for
    /// one medium.
    pub max: Points,
    /// The least total that passes.
    pub needed: Points,
    /// The number of candidates who are ranked under this rule with this maximum, including the withheld.
    pub candidates: u32,
    /// How many of `candidates` pass.
    pub reached: u32,
}

impl Summary {
    pub fn new(
        table: &Table,
        results: &Results,
        inputs: &Inputs,
        districts: &BTreeMap<DistrictId, String>,
    ) -> Self {
        let rules = &inputs.current_rules();
        let district = |entry: &Entry, row: &crate::Row| {
            districts
                .get(&row.location(entry).district)
                .map_or("", String::as_str)
        };
        let categories = counts_by(table, results, |entry, _| &entry.category);
        let sizes = categories
            .iter()
            .map(|(name, counts)| (name.clone(), counts.values().sum()));
        let mut warnings = category_warnings(rules, &sizes.collect());
        warnings.extend(other_warnings(table, results, rules));
        let equating = equating::effects(table, results, inputs);
        warnings.extend(equating::scale_warnings(results));
        warnings.extend(equating::warning(&equating, results));
        let awarded = results.rows.iter().filter(|row| row.awarded.is_some());
        Self {
            counts: results.counts(),
            venues: venue_counts(table, results, districts),
            sittings: sittings::rows(table, results, inputs),
            scale: results.scale.keys().cloned().collect(),
            scale_fixed_by: results.fixed_by,
            placed_by_hand: inputs
                .decisions
                .normalisation
                .as_ref()
                .map(|one| one.placed_by_hand),
            differing_keys: BTreeMap::new(),
            equating,
            awarded: awarded.clone().map(|row| u32::from(row.is_declared())).sum(),
            qualified_by_award: awarded.map(|row| u32::from(row.qualifies_only_by_awards())).sum(),
            districts: counts_by(table, results, district),
            mediums: counts_by(table, results, |entry, _| &entry.medium),
            categories,
            pass_marks: pass_marks(results, rules),
            papers: results.papers.clone(),
            sections: results.sections.clone(),
            blockers: blockers(table, results, rules),
            warnings,
        }
    }

    /// Returns the name of `paper` for display, with the titles of its sittings.
    pub fn paper_name(&self, paper: &str) -> String {
        self.papers
            .iter()
            .find(|one| one.paper == paper)
            .map_or_else(|| format!("paper {paper}"), PaperGroup::name)
    }

    /// Describes in English the scale to which marks are normalised. Returns `None` if no paper is equated.
    pub fn scale_in_words(&self) -> Option<String> {
        self.equating.first()?;
        let scale = match self.scale.as_slice() {
            [base] => self.paper_name(base),
            all => format!("the mean of {} papers", all.len()),
        };
        let fixed = self
            .scale_fixed_by
            .map_or_default(|number| format!(", as publication {number} has fixed it"));
        Some(format!("marks are normalised to {scale}{fixed}"))
    }

    /// Describes in English the effect of the extra marks that orders awarded. Returns `None` if no declared result has
    /// any.
    pub fn awards_in_words(&self) -> Option<String> {
        (self.awarded > 0).then(|| {
            format!(
                "{} marks that were awarded by an order; {} only by them",
                plural::counted(self.awarded, "candidate has", "candidates have"),
                plural::counted(self.qualified_by_award, "qualifies", "qualify")
            )
        })
    }
}

fn venue_counts(
    table: &Table,
    results: &Results,
    districts: &BTreeMap<DistrictId, String>,
) -> Vec<VenueCounts> {
    let mut all = HashMap::<_, (&Location, Counts)>::new();
    for (entry, row) in table.entries().iter().zip(&results.rows) {
        let place = row.location(entry);
        let (_, counts) = all
            .entry((place.district, &*place.venue))
            .or_insert((place, Counts::new()));
        *counts.entry(row.status).or_default() += 1;
    }
    let named = all.into_values().map(|(place, counts)| VenueCounts {
        district: districts.get(&place.district).cloned().unwrap_or_default(),
        venue: table.venue_name(place).to_owned(),
        counts,
    });
    let mut named: Vec<_> = named.collect();
    named.sort_by_cached_key(|one| (fold(&one.district), fold(&one.venue)));
    named
}

fn counts_by<'a>(
    table: &'a Table,
    results: &Results,
    name: impl Fn(&'a Entry, &crate::Row) -> &'a str,
) -> BTreeMap<String, Counts> {
    let mut all = BTreeMap::<&str, Counts>::new();
    for (entry, row) in table.entries().iter().zip(&results.rows) {
        *all.entry(name(entry, row))
            .or_default()
            .entry(row.status)
            .or_default() += 1;
    }
    let sizes = |counts: &Counts| counts.values().sum::<u32>();
    let mut merged = BTreeMap::<String, Counts>::new();
    for (name, counts) in usual_spellings(all.into_iter().collect(), sizes) {
        let sums = merged.entry(name.to_owned()).or_default();
        for (status, count) in counts {
            *sums.entry(status).or_default() += count;
        }
    }
    merged
}

/// Replaces names that differ only in case and spaces by their most common spelling. The rules do not tell such names
/// apart either.
fn usual_spellings<T>(mut all: Vec<(&str, T)>, size: impl Fn(&T) -> u32) -> impl Iterator<Item = (&str, T)> {
    all.sort_by_key(|(_, value)| std::cmp::Reverse(size(value)));
    let mut usual = BTreeMap::new();
    all.into_iter()
        .map(move |(name, value)| (*usual.entry(fold(name)).or_insert(name), value))
}

fn pass_marks(results: &Results, rules: &Rules) -> Vec<PassMark> {
    let mut groups = BTreeMap::<_, [u32; 2]>::new();
    for row in &results.rows {
        if let Some((marks, needed)) = row.marks().zip(row.needed) {
            let [candidates, reached] = groups
                .entry((row.relaxation, std::cmp::Reverse(marks.max), needed))
                .or_default();
            *candidates += 1;
            *reached += u32::from(row.passes() == Some(true));
        }
    }
    let rows = groups
        .into_iter()
        .filter_map(|((relaxation, max, needed), [candidates, reached])| {
            Some(PassMark {
                group: rules.group(relaxation),
                pass: rules.percent(relaxation)?,
                max: max.0,
                needed,
                candidates,
                reached,
            })
        });
    rows.collect()
}

pub fn blockers(table: &Table, results: &Results, rules: &Rules) -> Vec<String> {
    let mut found = Vec::new();
    let undecided: Vec<_> = results
        .undecided()
        .map(|place| table.entries()[place].candidate)
        .collect();
    if !undecided.is_empty() {
        found.push(format!(
            "answers of {} wait for a person; finish the marking, and decide the answers under review",
            some_of(undecided.iter())
        ));
    }
    found.extend(equating::blockers(results, rules));
    for step in &rules.tie_breaks {
        if let TieBreak::Section(name) = step
            && !results.sections.iter().any(|one| fold(one) == fold(name))
        {
            let known = results.sections.join(", ");
            found.push(format!(
                "the tie-break names the section {name}, which no paper has; write one of: {known}"
            ));
        }
    }
    found
}

/// Warns of candidates' categories that the rules omit, of categories in the rules that nobody has, and of implausibly
/// low pass marks. `sizes` has the number of candidates in each category.
pub fn category_warnings(rules: &Rules, sizes: &BTreeMap<String, u32>) -> Vec<String> {
    let Some(pass) = rules.pass else { return Vec::new() };
    let mentioned: BTreeSet<_> = rules.mentioned().map(|name| fold(name)).collect();
    let used: BTreeSet<_> = sizes.keys().map(|name| fold(name)).collect();
    let mut merged = BTreeMap::<&str, u32>::new();
    for (name, count) in usual_spellings(
        sizes
            .iter()
            .map(|(name, count)| (name.as_str(), *count))
            .collect(),
        |count| *count,
    ) {
        *merged.entry(name).or_default() += count;
    }
    let forgotten = merged.iter().filter(|(name, _)| !mentioned.contains(&fold(name)));
    let forgotten = forgotten.filter_map(|(name, count)| match *name {
        "" if mentioned.is_empty() => None,
        "" => Some(format!(
            "{} no category, and {} {pass}",
            plural::counted(count, "has", "have"),
            plural::form(count, "needs", "need")
        )),
        _ => Some(format!(
            "the rules never mention the category {name} ({count} registered), so it needs {pass}"
        )),
    });
    let unused = rules.mentioned().filter(|name| !used.contains(&fold(name)));
    let all = rules.relaxed.iter().map(|one| one.pass).chain([pass]);
    let tiny = all.filter(|one| one.looks_like_a_fraction());
    forgotten
        .chain(unused.map(|name| format!("nobody has the category {name}")))
        .chain(
            tiny.map(|one| format!("the rules have a pass mark of only {one}; six tenths is written as 60%")),
        )
        .collect()
}

fn other_warnings(table: &Table, results: &Results, rules: &Rules) -> Vec<String> {
    let all = || table.entries().iter().zip(&results.rows);
    let mut found = Vec::new();
    let removed = all().filter(|(entry, row)| entry.removed && row.status == Status::Disqualified);
    let removed: Vec<_> = removed.map(|(entry, _)| entry.candidate).collect();
    if !removed.is_empty() {
        found.push(format!(
            "{} sat the exam but had been taken out of it, and {} disqualified unless an order reinstates them",
            some_of(removed.iter()),
            plural::form(removed.len(), "is", "are")
        ));
    }
    let is_by_age = rules
        .tie_breaks
        .iter()
        .any(|step| matches!(step, TieBreak::Older | TieBreak::Younger));
    let ageless = all()
        .filter(|(entry, row)| row.rank.is_some() && entry.date_of_birth.is_empty())
        .count();
    if is_by_age && ageless > 0 {
        found.push(format!(
            "{} no date of birth, and {} last in a tie by age",
            plural::counted(ageless, "has", "have"),
            plural::form(ageless, "comes", "come")
        ));
    }
    let unsat = rules
        .papers
        .keys()
        .filter(|name| results.papers.iter().all(|one| one.paper != **name));
    found.extend(unsat.map(|name| format!("the rules name paper {name}, on which nobody is ranked")));
    found
}
