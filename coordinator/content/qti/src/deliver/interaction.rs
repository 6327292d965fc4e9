//! Converts QTI interactions into the kinds of item that nodes deliver, each with the limits that the file sets and the
//! mapping that its rules need to read the response. An interaction that not every candidate could answer equally is
//! refused by name.

mod fields;
mod paired;
mod picked;

pub(super) use paired::gap;
pub(super) use picked::hottext;

use protocol::paper::{Part, PartKind};

use super::{
    answered::{Answered, Form, Name},
    place::TextContext,
    reason::Reason,
};
use crate::{
    deliver::walk::{Occurrence, Walk},
    fault::{Fault, Problem},
    program::{Role, Variable},
    tag::Tag,
    value::{BaseType, Cardinality},
    xml::Element,
};

struct Converted {
    kind: PartKind,
    form: Form,
    is_fixed: bool,
    /// The interaction's own content, which contains its gaps or hot texts.
    body: Vec<protocol::paper::Node>,
    as_typed: Option<String>,
    /// The options' positions in the source file; see [`Answered::places`].
    places: Vec<u8>,
}

impl Converted {
    /// Creates an interaction that is answered by choosing or ordering `names`.
    fn of_options(kind: PartKind, names: Vec<Name>) -> Self {
        let places = names.iter().map(|name| name.place).collect();
        let form = Form::Options(names.into_iter().map(|name| name.identifier).collect());
        Self {
            places,
            ..Self::new(kind, form)
        }
    }

    fn new(kind: PartKind, form: Form) -> Self {
        Self {
            kind,
            form,
            is_fixed: true,
            body: Vec::new(),
            as_typed: None,
            places: Vec::new(),
        }
    }

    fn shuffled(mut self, is_shuffled: bool) -> Self {
        self.is_fixed = !is_shuffled;
        self
    }
}

/// Converts an interaction into a part of the item, with the mapping of its response.
pub(super) fn part(
    walk: &mut Walk<'_>,
    element: &Element,
    place: TextContext,
) -> Result<(Part, Answered, Occurrence), Fault> {
    let of = BoundInteraction::new(walk, element)?;
    let made = match element.name.as_str() {
        "choiceInteraction" => picked::choice(walk, &of, place),
        "inlineChoiceInteraction" => picked::inline_choice(walk, &of, place),
        "hottextInteraction" => picked::hot_text(walk, &of, place),
        "hotspotInteraction" => picked::hotspot(walk, &of),
        "orderInteraction" => picked::order(walk, &of, place),
        "matchInteraction" => paired::matching(walk, &of, place),
        "associateInteraction" => paired::associate(walk, &of, place),
        "gapMatchInteraction" => paired::gap_match(walk, &of, place),
        "textEntryInteraction" => fields::text_entry(walk, &of),
        "extendedTextInteraction" => fields::extended_text(&of),
        "sliderInteraction" => fields::slider(walk, &of),
        name => Err(Reason::Interaction(name.to_owned()).at(element.line)),
    }?;
    let mut body = walk.prompt(element);
    body.extend(made.body);
    // Use `aria-label` only: `label` is a note for authors, and may reveal the answer.
    let label = element.attribute("aria-label");
    let label = label.map_or_default(|label| walk.worded(label.trim().to_owned()));
    let part = Part {
        label,
        body: walk.flow(body),
        is_fixed: made.is_fixed,
        kind: made.kind,
    };
    let answered = Answered {
        variable: of.variable.identifier.clone(),
        as_typed: made.as_typed,
        form: made.form,
        places: made.places,
    };
    let met = Occurrence {
        is_inline: matches!(
            element.name.as_str(),
            "inlineChoiceInteraction" | "textEntryInteraction"
        ),
        is_by_hand: element.name == "extendedTextInteraction",
    };
    Ok((part, answered, met))
}

/// An interaction with its response variable.
struct BoundInteraction<'a> {
    element: &'a Element,
    variable: Variable,
}

impl<'a> BoundInteraction<'a> {
    fn new(walk: &mut Walk<'_>, element: &'a Element) -> Result<Self, Fault> {
        let tag = Tag(element);
        let identifier = tag.required("responseIdentifier")?;
        let declared = walk.program.find(identifier).map(|(_, variable)| variable);
        let variable = declared
            .filter(|variable| variable.role == Role::Response)
            .ok_or_else(|| Problem::UnknownVariable(identifier.to_owned()).at(element.line))?;
        if !variable.default.is_null() {
            let text = format!(
                "`{identifier}` has a default; candidates are shown none, and a field left alone is no response"
            );
            walk.remark(element.line, text);
        }
        Ok(Self {
            element,
            variable: variable.clone(),
        })
    }

    fn tag(&self) -> Tag<'a> {
        Tag(self.element)
    }

    fn is_shuffled(&self) -> Result<bool, Fault> {
        self.tag().flag("shuffle", false)
    }

    /// Checks that the variable has one of `cardinalities` and `bases`. `given` describes the interaction's response
    /// for the error message.
    fn expect(
        &self,
        given: &'static str,
        cardinalities: &[Cardinality],
        bases: &[BaseType],
    ) -> Result<(), Fault> {
        let Variable {
            cardinality, base, ..
        } = &self.variable;
        if cardinalities.contains(cardinality) && base.is_none_or(|base| bases.contains(&base)) {
            return Ok(());
        }
        let base = base.map_or("record", BaseType::name);
        let reason = Reason::Declared {
            variable: self.variable.identifier.clone(),
            declared: format!("{} {base}", format!("{cardinality:?}").to_lowercase()),
            interaction: self.element.name.clone(),
            given,
        };
        Err(reason.at(self.element.line))
    }
}
