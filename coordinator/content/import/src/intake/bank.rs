//! Imports a file as a question bank. Its questions keep their tags, and are split over as many papers as they need.

use std::collections::{BTreeMap, BTreeSet};

use protocol::{ids::ItemNo, paper::Flow};

use super::paper::{self, Content};
use crate::{
    ImportErrors, Options, beside,
    csv::{Imported, PartlyImported},
    decisions::Decisions,
    drafts::DRAFTS_MAX,
    question::{
        explanation::Explanation,
        tags::{self, Tags},
    },
};

/// The questions of one file.
#[derive(Debug, Clone)]
pub struct Bank {
    /// At least one part, in the file's order. The first part has the file's warnings.
    pub parts: Vec<Part>,
    /// The errors of the questions that were left out. Empty for a faultless file.
    pub errors: ImportErrors,
}

/// A subset of a bank's questions that is small enough to form a valid paper.
#[derive(Debug, Clone)]
pub struct Part {
    /// The paper and its key. Where a file has several parts, each numbers its items from 1.
    pub imported: Imported,
    /// Every item's tags as (kind, value). The kinds are `unit`, `topic`, `difficulty`, `level`, `sheet`, `section` and `tag`.
    /// A `level` from a column of course outcomes is also an `outcome`, and one from a column of Bloom's levels also a `bloom`.
    pub tags: BTreeMap<ItemNo, BTreeSet<(String, String)>>,
    /// What the file labels as an item's explanation.
    pub explanations: BTreeMap<ItemNo, Explanation>,
}

/// Reads up to [`DRAFTS_MAX`] questions. For a file that fits into one paper, the paper and errors are the same as from
/// [`paper::read_with`].
pub fn read(
    source: paper::Source<'_>,
    options: &Options,
    decisions: &Decisions,
) -> Result<Bank, ImportErrors> {
    read_with_files(source, &beside::nothing, options, decisions)
}

/// Like [`read`], but also looks up pictures through `beside`.
pub fn read_with_files(
    source: paper::Source<'_>,
    beside: beside::Beside<'_>,
    options: &Options,
    decisions: &Decisions,
) -> Result<Bank, ImportErrors> {
    let mut bank = Bank {
        parts: Vec::new(),
        errors: ImportErrors::default(),
    };
    match paper::content(source, beside, options, decisions, DRAFTS_MAX)? {
        Content::Paper(read) => bank.add(*read, BTreeMap::new(), BTreeMap::new()),
        Content::Questions(all) => {
            for mut part in all.split() {
                let tags = std::mem::take(&mut part.questions.tags);
                let explanations = std::mem::take(&mut part.questions.explanations);
                bank.add(part.into_paper(source.title)?, tags, explanations);
            }
        }
    }
    Ok(bank)
}

impl Bank {
    /// Returns the parts, or the errors if any question was left out.
    pub fn whole(self) -> Result<Vec<Part>, ImportErrors> {
        if self.errors.is_empty() {
            Ok(self.parts)
        } else {
            Err(self.errors)
        }
    }

    fn add(
        &mut self,
        PartlyImported { imported, errors }: PartlyImported,
        mut known: BTreeMap<ItemNo, Tags>,
        mut written: BTreeMap<ItemNo, Flow>,
    ) {
        let mut mathml_bytes = 0;
        let explanations = imported.paper.items.iter().filter_map(|item| {
            let own = written.remove(&item.no).filter(|own| !own.is_empty())?;
            Some((item.no, Explanation::new(&own, &item.stem, &mut mathml_bytes)))
        });
        let explanations = explanations.collect();
        let tags = imported
            .paper
            .items
            .iter()
            .map(|item| {
                (
                    item.no,
                    known
                        .remove(&item.no)
                        .unwrap_or_else(|| tags::of_kind("section", [&item.section])),
                )
            })
            .collect();
        self.parts.push(Part {
            imported,
            tags,
            explanations,
        });
        self.errors.errors.extend(errors.errors);
        self.errors.more += errors.more;
    }
}
