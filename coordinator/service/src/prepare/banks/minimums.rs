//! Decides which section minimums of a draw's sources its papers keep. A minimum is a number of marks, so it fits only
//! a section of the same name and the same total. The preview names every minimum, and says whether it is kept.

use std::collections::BTreeMap;

use ops_api::prepare::banks::SourceMinimum;
use papers::{AnswerKey, Marks};
use rust_decimal::Decimal;

/// The sections of the sources that have a minimum, by name. Each minimum comes with its section's total marks.
#[derive(Default)]
pub(super) struct Minimums(BTreeMap<String, Vec<(Marks, Decimal)>>);

impl Minimums {
    pub(super) fn add(&mut self, source: &AnswerKey) {
        for section in &source.sections {
            if let Some(minimum) = section.minimum.filter(|marks| *marks != Marks::ZERO) {
                let items = section.items.iter().filter_map(|no| source.items.get(no));
                let own = (minimum, items.map(|key| key.marks.decimal()).sum());
                let all = self.0.entry(section.name.clone()).or_default();
                if !all.contains(&own) {
                    all.push(own);
                }
            }
        }
    }

    /// Returns the minimum of a drawn section that is worth `total`, if all sources that give it one agree.
    pub(super) fn kept(&self, section: &str, total: Decimal) -> Option<Marks> {
        match self.0.get(section)?.as_slice() {
            [(minimum, own)] if *own == total => Some(*minimum),
            _ => None,
        }
    }

    /// Lists the minimums for a preview. `total` returns the marks of a section in the drawn papers.
    pub(super) fn listed(&self, total: impl Fn(&str) -> Decimal) -> Vec<SourceMinimum> {
        let mut listed = Vec::new();
        for (section, all) in &self.0 {
            let is_kept = self.kept(section, total(section)).is_some();
            listed.extend(all.iter().map(|(minimum, own)| SourceMinimum {
                section: section.clone(),
                minimum: minimum.to_string(),
                total: own.normalize().to_string(),
                is_kept,
            }));
        }
        listed
    }
}
