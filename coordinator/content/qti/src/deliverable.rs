//! Checks whether the item or test in a single QTI file can be delivered, for `parikshactl paper check`. The files that
//! it references are listed, but not loaded.

use protocol::paper::Item;

use super::{
    compile::compile_normalised,
    deliver::{self, DeliveryOptions, Source},
    fault::{Fault, Faults},
    files::resolve,
    names::normalise,
    package,
    program::Remark,
    real::Real,
};
use crate::xml;

/// The findings about a file that can be delivered.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Deliverable {
    /// The pictures and shared stimuli that the file needs from its own folder.
    pub references: Vec<String>,
    /// Remarks about pictures that lack an alternative text.
    pub wordless: Vec<Remark>,
    /// Remarks for a person to review.
    pub remarks: Vec<Remark>,
}

/// Checks that an item or a test can be delivered. `language` is the language of its texts.
pub fn deliverable(bytes: &[u8], language: &str) -> Result<Deliverable, Faults> {
    deliverable_item(bytes, language).map(|(good, _)| good)
}

/// Like [`deliverable`], but also returns the item as candidates would see it (`None` for a test). Its pictures are
/// named after their files.
pub fn deliverable_item(bytes: &[u8], language: &str) -> Result<(Deliverable, Option<Item>), Faults> {
    let root = xml::parse(bytes).map_err(|error| Fault {
        line: error.line,
        problem: error.fault.to_string(),
    })?;
    let normalised = normalise(root);
    if normalised.root.name == "assessmentTest" {
        let program = compile_normalised(&normalised)?;
        let remarks = package::check_test(&normalised.root, &program)?;
        let good = Deliverable {
            remarks,
            ..Deliverable::default()
        };
        return Ok((good, None));
    }
    let wanted = DeliveryOptions {
        language,
        source: Source::Alone,
        weight: Real::from(1),
    };
    let made = deliver::item(&normalised, wanted)?;
    let stimuli = made.stimuli.iter().filter_map(|(href, _)| resolve("", href));
    let good = Deliverable {
        references: stimuli.chain(made.references.iter().cloned()).collect(),
        wordless: made.wordless,
        remarks: made.remarks,
    };
    Ok((good, Some(made.item)))
}
