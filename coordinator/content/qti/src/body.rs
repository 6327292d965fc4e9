//! Reads an item's body: its interactions, and its text with the values of printed variables.

use serde::{Deserialize, Serialize};

use super::{
    evaluate::Outcomes,
    fault::{Faults, Problem},
};
use crate::{
    tag::Tag,
    xml::{Element, Node},
};

const INTERACTIONS_MAX: usize = 200;

/// A QTI interaction: an element of the item's body through which the candidate answers.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Interaction {
    /// The element's name in its QTI 2.x spelling, such as `choiceInteraction`.
    pub name: String,
    /// The identifier of the variable that receives the response.
    pub response: String,
    /// The element's line in the file.
    pub line: u32,
    /// How responses to the interaction are marked.
    pub support: Support,
}

/// How responses to a supported interaction are marked.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Support {
    /// Scored by the item's own rules.
    Scored,
    /// The response is stored, and marked by people.
    Marked,
}

/// The interactions whose responses an item's rules can score, besides `textEntryInteraction`.
const SCORED: [&str; 14] = [
    "associateInteraction",
    "choiceInteraction",
    "gapMatchInteraction",
    "graphicAssociateInteraction",
    "graphicGapMatchInteraction",
    "graphicOrderInteraction",
    "hotspotInteraction",
    "hottextInteraction",
    "inlineChoiceInteraction",
    "matchInteraction",
    "orderInteraction",
    "positionObjectInteraction",
    "selectPointInteraction",
    "sliderInteraction",
];

/// Returns the interactions in the item's body, in document order. `root` must be normalised to the 2.x spelling.
/// Unsupported interactions are added to `faults`.
pub(super) fn interactions(root: &Element, faults: &mut Faults) -> Vec<Interaction> {
    let mut found = Vec::new();
    if let Some(body) = root.first("itemBody") {
        collect(body, &mut found, faults);
    }
    found
}

fn collect(parent: &Element, found: &mut Vec<Interaction>, faults: &mut Faults) {
    for element in parent.elements() {
        if element.name.ends_with("Interaction") {
            match interaction(element) {
                Ok(interaction) if found.len() < INTERACTIONS_MAX => found.push(interaction),
                Ok(_) => {
                    let (what, max) = ("interactions", INTERACTIONS_MAX);
                    faults.add(Problem::TooMany { what, max }.at(element.line));
                    return;
                }
                Err(fault) => faults.add(fault),
            }
        }
        collect(element, found, faults);
    }
}

fn interaction(element: &Element) -> Result<Interaction, super::fault::Fault> {
    let tag = Tag(element);
    let support = match tag.name() {
        "textEntryInteraction" => Support::Scored,
        "extendedTextInteraction" => Support::Marked,
        name if SCORED.contains(&name) => Support::Scored,
        name => return Err(Problem::RefusedInteraction(name.to_owned()).at(tag.line())),
    };
    Ok(Interaction {
        name: tag.name().to_owned(),
        response: tag.required("responseIdentifier")?.to_owned(),
        line: tag.line(),
        support,
    })
}

/// Returns the body's text, with printed variables replaced by their values.
pub(super) fn text(root: &Element, outcomes: &Outcomes) -> String {
    let mut text = String::new();
    if let Some(body) = root.first("itemBody") {
        write(body, outcomes, &mut text);
    }
    text
}

fn write(parent: &Element, outcomes: &Outcomes, text: &mut String) {
    for node in &parent.children {
        match node {
            Node::Text(piece) => text.push_str(piece),
            Node::Element(element) if element.name == "printedVariable" => {
                let name = element.attribute("identifier").unwrap_or_default();
                if let Some(value) = outcomes.values.get(name) {
                    text.push_str(&value.to_string());
                }
            }
            Node::Element(element) => write(element, outcomes, text),
        }
    }
}
