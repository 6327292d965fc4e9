//! Says of one file, by itself, whether its item or test can be delivered: for `parikshactl paper check`. Files that it
//! names are listed, not looked for.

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

/// A file that can be delivered.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Deliverable {
    /// Pictures that it names and cannot do without, within its own folder.
    pub references: Vec<String>,
    /// Pictures without a text for those who do not see them.
    pub wordless: Vec<Remark>,
    /// What a person should look at.
    pub remarks: Vec<Remark>,
}

/// Checks an item or a test; its texts are in this language.
pub fn deliverable(bytes: &[u8], language: &str) -> Result<Deliverable, Faults> {
    deliverable_item(bytes, language).map(|(good, _)| good)
}

/// The same with what candidates would see of an item. Its pictures have the names of their files.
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
