//! Chooses the equating scale, and each paper's treatment: base, equated or left as scored. Where an automatic choice
//! would be arbitrary, the paper is left undecided for the board.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
};

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{
    Points,
    equating::{CANDIDATES_MIN, Scale, Totals},
    rules::Treatment,
};

/// The size of the group that is ranked on one paper, and whether its marks are normalised.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct PaperGroup {
    /// The paper's version, such as `1v1`.
    pub paper: String,
    /// The titles of its sittings.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub title: String,
    /// The number of candidates on this paper, not counting the disqualified.
    pub candidates: u32,
    /// The greatest maximum score that any of these candidates had.
    pub max: Points,
    /// How the paper's marks are compared with other papers. Null if it cannot be equated automatically and the rules
    /// do not say what to do.
    pub treatment: Option<Treatment>,
}

/// An exam's normalisation method, and how its candidates were assigned to sittings. An exam from before scoring
/// version 3 has none, and uses its largest paper as the base.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Normalisation {
    /// The method that applies unless the rules name a base paper.
    pub method: Method,
    /// The papers whose candidates were drawn by lot from the whole exam.
    pub by_lot: BTreeSet<String>,
    /// The number of registrations whose sitting was not assigned by a random draw.
    pub placed_by_hand: u32,
    /// The papers that the first closing signed as the scale. Only format 4 has them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub scale: Option<BTreeSet<String>>,
}

/// How the equating scale is built.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Method {
    /// A total is converted to the mean of the totals that have the same percentile on each paper of the scale.
    #[default]
    Mean,
    /// Like `Mean`, but a paper that the rules do not name keeps its raw marks. It is meant for a single class, which
    /// is too small to equate.
    AsScored,
}

/// The scale that earlier final or revised results have frozen. [`crate::fixing::derive`] computes it from their
/// inputs.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct FixedScale {
    /// The number of the publication that fixed the scale.
    pub publication: u32,
    /// The scale of that publication. No key correction changes it.
    pub scale: Scale,
    /// Each paper's treatment and totals, from the first final or revised result that ranked the paper.
    pub papers: BTreeMap<String, FixedPaper>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct FixedPaper {
    /// The paper's treatment, unless the rules give another.
    pub treatment: Treatment,
    /// The totals of the attempts that were ranked in that result, rescored under the newest key.
    pub totals: Totals,
}

impl PaperGroup {
    /// Returns the paper's name for display, such as `Evening (paper 2v1)`.
    pub fn name(&self) -> String {
        match self.title.as_str() {
            "" => format!("paper {}", self.paper),
            title => format!("{title} (paper {})", self.paper),
        }
    }
}

impl FixedScale {
    /// Gives each paper its fixed treatment, unless the rules set one. A paper that the rules newly make the base would
    /// change the scale, so it stays undecided until officers order a new normalisation.
    ///
    /// A `declared` paper that was first sat after the scale was fixed is equated to that scale, and does not join it.
    pub(crate) fn decide(&self, papers: &mut [PaperGroup], declared: Option<&BTreeSet<String>>) {
        for one in papers {
            let fixed = self.papers.get(&one.paper).map(|fixed| fixed.treatment);
            let is_declared = declared.is_some_and(|all| all.contains(&one.paper));
            one.treatment = one
                .treatment
                .or(fixed)
                .or(is_declared.then_some(Treatment::Equate))
                .filter(|how| *how != Treatment::Base || fixed == Some(Treatment::Base));
        }
    }
}

impl Normalisation {
    /// Decides the treatments as scoring version 4 does, and returns the papers of `declared` on which somebody is
    /// ranked. No count and no placement can change which papers those are.
    pub(crate) fn decide_declared(
        &self,
        papers: &mut [PaperGroup],
        declared: &BTreeSet<String>,
        base: Option<&String>,
    ) -> Vec<String> {
        let is_only_paper = matches!(&*papers, [only] if only.treatment.is_none());
        let in_scale = papers
            .iter()
            .filter(|one| is_only_paper || declared.contains(&one.paper));
        let scale: Vec<_> = in_scale.map(|one| one.paper.clone()).collect();
        let is_regular =
            |one: &PaperGroup| self.by_lot.contains(&one.paper) && one.candidates >= CANDIDATES_MIN;
        let has_regular_base = papers
            .iter()
            .any(|one| Some(&one.paper) == base && is_regular(one));
        for one in papers {
            if scale == [one.paper.as_str()] {
                one.treatment = Some(Treatment::Base);
            } else if scale.contains(&one.paper) {
                one.treatment = Some(Treatment::Equate);
            } else if has_regular_base && is_regular(one) {
                one.treatment.get_or_insert(Treatment::Equate);
            }
        }
        scale
    }

    /// Decides the treatments as scoring version 3 does, and returns the papers that form the scale. `shifts` are the
    /// papers of the sittings that are neither reserves nor resits.
    pub(crate) fn decide(
        &self,
        papers: &mut [PaperGroup],
        base: Option<&String>,
        shifts: &BTreeSet<&String>,
    ) -> Vec<String> {
        let names = |is_wanted: &dyn Fn(&PaperGroup) -> bool| -> Vec<String> {
            papers
                .iter()
                .filter(|one| is_wanted(one))
                .map(|one| one.paper.clone())
                .collect()
        };
        let shifts_with =
            |how| names(&|one| one.treatment == how && (shifts.contains(&one.paper) || papers.len() == 1));
        let regular = names(&|one| {
            shifts.contains(&one.paper)
                && self.by_lot.contains(&one.paper)
                && one.candidates >= CANDIDATES_MIN
                && one.treatment != Some(Treatment::AsScored)
        });
        let scale = match (base, shifts_with(None)) {
            (Some(base), _) => names(&|one| one.paper == *base),
            _ if !regular.is_empty() => regular.clone(),
            (None, only) if only.len() == 1 => only,
            (None, _) => shifts_with(Some(Treatment::Equate)),
        };
        let is_scale_regular = scale.iter().all(|paper| regular.contains(paper));
        for one in papers {
            if scale == [one.paper.as_str()] {
                one.treatment = Some(Treatment::Base);
            } else if is_scale_regular && regular.contains(&one.paper) {
                one.treatment = Some(Treatment::Equate);
            }
        }
        scale
    }
}

/// Decides the treatments as scoring versions 1 and 2 do: by default the largest paper is the base, and every large
/// enough paper is equated to it. Returns the base, or nothing if nobody is ranked on it.
pub(crate) fn decide_by_size(papers: &mut [PaperGroup], base: Option<&String>) -> Vec<String> {
    let open = papers
        .iter_mut()
        .filter(|one| base.is_none() && one.treatment.is_none());
    if let Some(largest) = open.min_by_key(|one| Reverse(one.candidates)) {
        largest.treatment = Some(Treatment::Base);
    }
    let Some(base) = papers
        .iter()
        .find(|one| one.treatment == Some(Treatment::Base))
        .cloned()
    else {
        return Vec::new();
    };
    for one in papers
        .iter_mut()
        .filter(|one| one.candidates.min(base.candidates) >= CANDIDATES_MIN)
    {
        one.treatment.get_or_insert(Treatment::Equate);
    }
    vec![base.paper]
}
