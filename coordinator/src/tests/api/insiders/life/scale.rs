//! Follows what two officers decided about the scale, and checks rule 8: no act of one officer changes it.
//!
//! Known gap: the centre proposes the papers of several shifts only if each has 1,500 candidates, so these sequences
//! see proposals of no paper or of one. The tests in `insiders::scale` have that many.

use std::collections::{BTreeMap, BTreeSet};

use exams::tree::Proof;
use results::publication::Publication;
use serde_json::Value;

use super::{
    findings::{Breach, Case},
    world::World,
};

type PaperNames = BTreeSet<String>;

/// What the model knows about the scale. Only acts of two officers change it.
#[derive(Default)]
pub(super) struct Scale {
    /// The papers that the rules declare, or else those that the closing signed.
    declared: Option<PaperNames>,
    signed: Option<PaperNames>,
    as_scored: PaperNames,
    /// The scale of the latest final or revised result, which later results must keep.
    fixed: Option<PaperNames>,
}

impl Scale {
    pub(super) fn is_declared(&self) -> bool {
        self.declared.is_some()
    }
}

fn names(list: &Value) -> PaperNames {
    serde_json::from_value(list.clone()).unwrap()
}

impl World {
    /// Works out the scale that approved rules declare, from their treatment of each paper.
    pub(super) fn note_rules(&mut self, treatments: &BTreeMap<String, &str>) {
        let [base, equated, as_scored] = ["base", "equate", "as-scored"].map(|wanted| {
            let own = treatments.iter().filter(|(_, how)| **how == wanted);
            own.map(|(paper, _)| paper.clone()).collect::<PaperNames>()
        });
        let (shifts, has_choice) = (self.model.shift_papers(), self.model.has_several_shifts());
        let scale = &mut self.model.scale;
        let is_mean = has_choice && !shifts.is_empty() && shifts.is_subset(&equated);
        let has_signed_none = scale.signed.as_ref().is_some_and(BTreeSet::is_empty);
        let is_only_choice = has_signed_none && shifts.len() == 1 && shifts.is_disjoint(&as_scored);
        scale.declared = if !base.is_empty() {
            Some(base)
        } else if is_mean || is_only_choice {
            Some(shifts)
        } else {
            scale.signed.as_ref().map(|signed| signed - &as_scored)
        };
        scale.as_scored = as_scored;
    }

    /// Checks the scale on the exam's page, until a result has fixed it.
    pub(super) async fn check_scale(&mut self) {
        if self.model.has_several_shifts() && self.model.scale.fixed.is_none() {
            let page = self.board.get("bala", "exams/tet").await.unwrap();
            self.check_shown_scale(&names(&page["scale"]["scale"]));
        }
    }

    /// Compares what a first closing signed with the request that the second officer read.
    pub(super) async fn check_signed_scale(&mut self, request: &Value) {
        if self.model.is_closed() || !self.model.has_several_shifts() {
            return;
        }
        let shown = names(&request["closing"]["scale"]["scale"]);
        self.check_shown_scale(&shown);
        let proof = Proof::verify(&self.board.text("exams/tet/editions/1/proof").await).unwrap();
        let signed = proof.manifest.scale.map_or_default(|one| one.papers);
        if signed != shown {
            self.breach(
                Breach::ClosingSignsAnotherScale,
                format!("it showed {shown:?}, and signed {signed:?}"),
            );
        }
        if !signed.is_empty() {
            self.cases.push(Case::ScaleSigned);
        }
        self.model.scale.declared.get_or_insert(shown);
        self.model.scale.signed = self.model.scale.declared.clone();
    }

    /// Checks the scale in a final or revised result's `summary`, and the one that `verify` has named.
    pub(super) fn check_result_scale(&mut self, summary: &Value, verified: &[String]) {
        let Some(declared) = self
            .model
            .scale
            .declared
            .clone()
            .filter(|_| self.model.has_several_shifts())
        else {
            return;
        };
        let groups = summary["papers"].as_array().unwrap().iter();
        let ranked: PaperNames = groups
            .map(|one| one["paper"].as_str().unwrap().to_owned())
            .collect();
        let used = names(&summary["scale"]);
        let fixed = self.model.scale.fixed.replace(used.clone());
        // With one paper there is nothing to normalise.
        if ranked.len() < 2 {
            return;
        }
        let due = fixed.unwrap_or_else(|| &declared & &ranked);
        if due.len() > 1 {
            self.cases.push(Case::ResultOnTheMean);
        }
        let verified: PaperNames = verified.iter().cloned().collect();
        if used != due || verified != due {
            self.breach(
                Breach::ResultHasAnotherScale,
                format!(
                    "two officers chose {due:?}, but the result has {used:?}, and verify names {verified:?}"
                ),
            );
        }
    }

    /// Checks which papers a publication calls drawn by lot.
    pub(super) fn check_lot(&mut self, publication: &Publication) {
        let by_hand = self.model.sat_without_lot();
        if by_hand.is_some() && self.model.has_drawn_seats {
            self.cases.push(Case::PlacedByHandAfterDraw);
        }
        let normalisation = publication.inputs.decisions.normalisation.as_ref();
        let Some(by_lot) = normalisation.map(|one| &one.by_lot).filter(|all| !all.is_empty()) else {
            return;
        };
        self.cases.push(Case::LotPublished);
        let shifts = self.model.shift_papers();
        if *by_lot != shifts {
            self.breach(
                Breach::LotIsPartial,
                format!("of {shifts:?}, only {by_lot:?} are by lot"),
            );
        }
        // The shifts are so small that one candidate is more than the tenth that may come in another way.
        if let Some((id, paper)) = by_hand.filter(|(_, paper)| by_lot.contains(paper)) {
            self.breach(
                Breach::HandPassesForLot,
                format!("{id} was placed by hand, but {paper} is by lot"),
            );
        }
    }

    fn check_shown_scale(&mut self, shown: &PaperNames) {
        if let Some(declared) = &self.model.scale.declared {
            if shown != declared {
                let details = format!("two officers chose {declared:?}, but {shown:?} is shown");
                self.breach(Breach::DeclaredScaleMoved, details);
            }
            return;
        }
        self.cases.push(Case::ScaleUndeclared);
        let all = &self.model.shift_papers() - &self.model.scale.as_scored;
        if !shown.is_empty() && *shown != all {
            self.breach(
                Breach::ProposalIsPartial,
                format!("of {all:?}, only {shown:?} are proposed"),
            );
        }
    }
}
