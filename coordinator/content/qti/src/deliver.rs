//! Converts an item's XML into an item of a paper and, separately, its key: validated content for candidates, and a
//! compiled program for scoring. Called by the import of packages ([`super::package`]) and by `paper check`. Anything
//! that cannot be delivered as intended is refused, with its line and name. Feedback, identifiers, correct responses
//! and rules never become part of the item.

mod answered;
mod choices;
mod file_names;
mod flow;
mod html;
mod images;
mod interaction;
mod keyed;
mod limit;
mod nodes;
mod pictures;
mod place;
mod plain;
mod program_key;
mod reason;
mod room;
mod rules;
mod shape;
mod styles;
#[cfg(test)]
mod tests;
mod walk;
mod worth;

use std::collections::{BTreeMap, BTreeSet};

use protocol::{
    hash::Hash,
    paper::{Item, Node, Part, Picture},
};

pub use file_names::{FileName, FileNames};
pub(crate) use html::is_language;
pub use keyed::Judged;
pub(crate) use pictures::Source;
use place::TextContext;
pub use program_key::{NotScored, ProgramKey, SCORE_PLACES_MAX};
pub(crate) use reason::Reason;
use walk::{Occurrence, Walk};

use self::answered::Answered;
use super::{
    body::interactions,
    compile::compile_normalised,
    evaluate::evaluate,
    examine::keys::without_choice,
    fault::Faults,
    names::Normalised,
    program::{Program, Remark, Role},
    real::Real,
    responses::Responses,
    value::Value,
};
use crate::xml::Element;

#[derive(Clone, Copy)]
pub(crate) struct DeliveryOptions<'a> {
    pub(crate) language: &'a str,
    pub(crate) source: Source<'a>,
    /// The item's weight in the test.
    pub(crate) weight: Real,
}

pub(crate) struct Delivered {
    /// The item as candidates see it. It has no number yet.
    pub(crate) item: Item,
    /// How the item is scored. This stays at the centre.
    pub(crate) judged: Judged,
    /// The pictures that the item shows, by the names that its content uses.
    pub(crate) pictures: BTreeMap<String, Picture>,
    /// The paths of the item's pictures, when the item is checked without its package and they cannot be loaded.
    pub(crate) references: BTreeSet<String>,
    /// The `href` and line of each shared stimulus that the item references.
    pub(crate) stimuli: Vec<(String, u32)>,
    /// Remarks about pictures that lack an alternative text.
    pub(crate) wordless: Vec<Remark>,
    pub(crate) remarks: Vec<Remark>,
}

/// Converts a QTI assessment item into the item that candidates see and its scoring key.
pub(crate) fn item(normalised: &Normalised, wanted: DeliveryOptions<'_>) -> Result<Delivered, Faults> {
    let root = &normalised.root;
    let program = compile_normalised(normalised)?;
    check_chance(&program, root)?;
    let seed = Hash::sha256(&serde_json::to_vec(&program).unwrap_or_default()).to_string();
    let mut walk = Walk::new(wanted.source, &program, wanted.language, seed);
    walk.templates = values_of_templates(&program, root)?;
    let body = match root.first("itemBody") {
        Some(body) => walk.styled_content(root, body, TextContext::TOP),
        None => Vec::new(),
    };
    let has_rules = !(program.response_rules.is_empty() && program.outcome_rules.is_empty());
    let marked = marking(&walk.parts, root, &mut walk.faults);
    if marked == Some(Marking::ByRules) && !has_rules {
        walk.faults.add(Reason::NoRules.at(root.line));
    }
    if walk.parts.is_empty() && walk.faults.is_empty() {
        walk.faults.add(Reason::NothingToAnswer.at(root.line));
    }
    remark_on_item(&mut walk, root);
    if !walk.faults.is_empty() {
        return Err(walk.faults);
    }
    let parts = std::mem::take(&mut walk.parts);
    let (mut item, answered) = shape::shaped(&mut walk, body, parts, root)?;
    let Walk {
        pictures,
        references,
        wordless,
        mut remarks,
        ..
    } = walk;
    item.is_marked_by_hand = marked == Some(Marking::ByHand);
    let judged = keyed::judged(
        program.clone(),
        answered,
        &mut item,
        wanted.weight,
        root,
        &mut remarks,
    )?;
    remarks.extend(program.remarks);
    Ok(Delivered {
        item,
        judged,
        pictures,
        references,
        stimuli: stimuli_of(root),
        wordless,
        remarks,
    })
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Marking {
    ByRules,
    ByHand,
}

fn marking(parts: &[(Part, Answered, Occurrence)], root: &Element, faults: &mut Faults) -> Option<Marking> {
    let by_hand = parts.iter().filter(|(_, _, met)| met.is_by_hand).count();
    match by_hand {
        _ if parts.is_empty() => None,
        0 => Some(Marking::ByRules),
        all if all == parts.len() => Some(Marking::ByHand),
        _ => {
            faults.add(Reason::PartlyByHand.at(root.line));
            None
        }
    }
}

fn check_chance(program: &Program, root: &Element) -> Result<(), Faults> {
    let mut faults = Faults::default();
    if rules::draw(&program.template_rules) {
        faults.add(Reason::RandomTemplate.at(root.line));
    }
    let of_score = [&program.response_rules, &program.outcome_rules];
    if of_score.iter().any(|rules| rules::draw(rules)) {
        faults.add(Reason::RandomScore.at(root.line));
    }
    if let Some((id, _)) = program.find("duration")
        && of_score.iter().any(|rules| rules::use_variable(rules, id))
    {
        faults.add(Reason::Duration.at(root.line));
    }
    if faults.is_empty() { Ok(()) } else { Err(faults) }
}

fn values_of_templates(program: &Program, root: &Element) -> Result<BTreeMap<String, Value>, Faults> {
    let outcomes = evaluate(program, &Responses::new(), 0)
        .map_err(|error| Faults::from(Reason::Evaluation(error.to_string()).at(root.line)))?;
    Ok(outcomes.values)
}

fn remark_on_item(walk: &mut Walk<'_>, root: &Element) {
    if root.first("stylesheet").is_some() {
        walk.remark(
            root.line,
            "the colours and layout of its stylesheet are not used: papers look alike",
        );
    }
    if root.first("companionMaterialsInfo").is_some() {
        walk.remark(root.line, "it names materials beside it (a calculator, a ruler): give them to the candidates, or remove that");
    }
    let program = walk.program;
    for remark in without_choice(root, program, &interactions(root, &mut Faults::default())) {
        walk.remark(remark.line, remark.text);
    }
    for (id, variable) in program.variables.iter().enumerate() {
        let id = super::program::VariableId(u16::try_from(id).unwrap_or(u16::MAX));
        let is_filled = walk.parts.iter().any(|(_, answered, _)| {
            answered.variable == variable.identifier
                || answered.as_typed.as_ref() == Some(&variable.identifier)
        });
        if variable.role == Role::Response
            && !is_filled
            && !matches!(variable.identifier.as_str(), "duration" | "numAttempts")
            && rules::use_variable(&program.response_rules, id)
        {
            let text = format!(
                "no interaction fills `{}`, which the rules use; it is nothing for everybody",
                variable.identifier
            );
            walk.remark(root.line, text);
        }
    }
}

fn stimuli_of(root: &Element) -> Vec<(String, u32)> {
    let all = root.elements_named("assessmentStimulusRef");
    all.map(|element| {
        (
            element.attribute("href").unwrap_or_default().to_owned(),
            element.line,
        )
    })
    .collect()
}

/// Converted content that is shown above items, such as a passage.
#[derive(Default)]
pub(crate) struct Content {
    pub(crate) nodes: Vec<Node>,
    pub(crate) pictures: BTreeMap<String, Picture>,
    /// Remarks for a person to review, including those about pictures without an alternative text.
    pub(crate) remarks: Vec<Remark>,
}

impl Content {
    pub(crate) fn add(&mut self, more: Self) {
        self.nodes.extend(more.nodes);
        self.pictures.extend(more.pictures);
        self.remarks.extend(more.remarks);
    }
}

/// Converts `elements` that contain no interactions: rubrics and shared stimuli. A rubric names its own stylesheets;
/// those of a stimulus are in its `root`.
pub(crate) fn content(
    elements: &[&Element],
    root: Option<&Element>,
    wanted: DeliveryOptions<'_>,
) -> Result<Content, Faults> {
    let nothing = Program::default();
    let mut walk = Walk::new(wanted.source, &nothing, wanted.language, String::new());
    let mut nodes = Vec::new();
    for element in elements {
        nodes.extend(walk.styled_content(root.unwrap_or(element), element, TextContext::TOP.inside()));
    }
    if !walk.faults.is_empty() {
        return Err(walk.faults);
    }
    Ok(Content {
        nodes,
        pictures: walk.pictures,
        remarks: [walk.wordless, walk.remarks].concat(),
    })
}
