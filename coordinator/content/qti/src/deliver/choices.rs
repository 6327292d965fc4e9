//! Converts the choices of an interaction into an item's options: their texts, their numbers, and which keep their
//! position. If the file allows shuffling, they are reordered in the paper, because authors often put the right answer
//! first, or list the choices in the correct order.

use protocol::{
    hash::Hash,
    ids::OptionId,
    limits::OPTIONS_MAX,
    paper::{Choice, Flow, Node, Text},
};

use super::{answered::Name, place::TextContext, plain, reason::Reason};
use crate::{deliver::walk::Walk, fault::Fault, tag::Tag, xml::Element};

/// An interaction's options, and their identifiers in the source file, as parallel lists.
pub(super) struct Choices {
    pub(super) options: Vec<Choice>,
    pub(super) names: Vec<Name>,
}

/// Settings for reading the choices of one kind of interaction.
#[derive(Debug, Clone, Copy)]
pub(super) struct Rules {
    pub(super) is_shuffled: bool,
    /// Whether the choices are used in pairs, so that `matchMax` applies.
    pub(super) in_pairs: bool,
    /// Whether a choice may have no text, like the empty entry of an inline drop-down list.
    pub(super) may_be_empty: bool,
    pub(super) max: usize,
}

impl Rules {
    pub(super) fn options(is_shuffled: bool) -> Self {
        Self {
            is_shuffled,
            in_pairs: false,
            may_be_empty: false,
            max: OPTIONS_MAX,
        }
    }
}

/// Reads the direct children of `parent` whose element name is in `names` as choices.
pub(super) fn choices(
    walk: &mut Walk<'_>,
    parent: &Element,
    names: &[&str],
    rules: Rules,
    place: TextContext,
) -> Result<Choices, Fault> {
    let elements: Vec<&Element> = parent
        .elements()
        .filter(|element| names.contains(&element.name.as_str()))
        .collect();
    if elements.is_empty() {
        return Err(Reason::NoChoices(parent.name.clone()).at(parent.line));
    }
    if elements.len() > rules.max {
        let (what, max) = ("choices in one interaction", rules.max);
        return Err(Reason::TooMany { what, max }.at(parent.line));
    }
    let mut read = Vec::with_capacity(elements.len());
    for element in elements {
        let identifier = identifier(element)?;
        if read
            .iter()
            .any(|(name, _): &(Name, Choice)| name.identifier == identifier)
        {
            return Err(Reason::IdentifierTwice(identifier.to_owned()).at(element.line));
        }
        let (mut name, choice) = choice(walk, element, identifier, rules, place)?;
        name.place = u8::try_from(read.len() + 1).unwrap_or(u8::MAX);
        read.push((name, choice));
    }
    if rules.is_shuffled {
        read = mixed(read, &walk.order_seed);
    }
    let numbered = (1..).map(OptionId).zip(read);
    let (names, options) = numbered
        .map(|(id, (name, choice))| (name, Choice { id, ..choice }))
        .unzip();
    Ok(Choices { options, names })
}

/// Returns the choice's identifier. Refuses a choice that depends on a template variable, or has a `matchGroup`.
pub(super) fn identifier(element: &Element) -> Result<&str, Fault> {
    if element.attribute("templateIdentifier").is_some() {
        let (element, attribute, line) = (element.name.clone(), "templateIdentifier", element.line);
        return Err(Reason::Templated { element, attribute }.at(line));
    }
    if element
        .attribute("matchGroup")
        .is_some_and(|group| !group.trim().is_empty())
    {
        let (element, attribute, line) = (element.name.clone(), "matchGroup", element.line);
        return Err(Reason::Grouped { element, attribute }.at(line));
    }
    Tag(element).required("identifier")
}

fn choice(
    walk: &mut Walk<'_>,
    element: &Element,
    identifier: &str,
    rules: Rules,
    place: TextContext,
) -> Result<(Name, Choice), Fault> {
    let tag = Tag(element);
    let mut content = walk.content(element, place.inside());
    if plain::is_blank(&content) {
        if !rules.may_be_empty {
            return Err(Reason::EmptyChoice(identifier.to_owned()).at(element.line));
        }
        walk.remark(
            element.line,
            format!("the choice `{identifier}` has no text; a dash stands for it"),
        );
        content = vec![Node::Text("—".to_owned())];
    }
    let uses_max = if rules.in_pairs {
        uses_max(walk, element, identifier)?
    } else {
        0
    };
    let name = Name {
        identifier: identifier.to_owned(),
        uses_max,
        place: 0,
    };
    let body = if plain::is_plain_text(&content) {
        Vec::new()
    } else {
        content.clone()
    };
    let choice = Choice {
        id: OptionId(0),
        text: walk.worded(plain::text(&content)),
        body: walk.flow(body),
        is_fixed: tag.flag("fixed", false)?,
        uses_max,
    };
    Ok((name, choice))
}

/// Returns the choice's `matchMax`. Without that attribute it is 1, or 0 (unlimited) if the key uses the choice more
/// than once.
fn uses_max(walk: &mut Walk<'_>, element: &Element, identifier: &str) -> Result<u8, Fault> {
    if let Some(max) = super::limit::whole(element, "matchMax")? {
        return Ok(u8::try_from(max).unwrap_or(u8::MAX));
    }
    let needed = walk.uses_in_keys(identifier);
    if needed > 1 {
        let text = format!(
            "`{identifier}` has no matchMax, and the key needs it {needed} times; it may stand in any number of pairs"
        );
        walk.remark(element.line, text);
        return Ok(0);
    }
    Ok(1)
}

/// Shuffles the choices deterministically by `seed`, so that every import gives the same order. Fixed choices keep
/// their positions.
fn mixed(read: Vec<(Name, Choice)>, seed: &str) -> Vec<(Name, Choice)> {
    let fixed: Vec<bool> = read.iter().map(|(_, choice)| choice.is_fixed).collect();
    let (kept, mut moved): (Vec<_>, Vec<_>) = read.into_iter().partition(|(_, choice)| choice.is_fixed);
    moved.sort_by_cached_key(|(name, _)| Hash::sha256(format!("{seed}\n{}", name.identifier).as_bytes()));
    let (mut kept, mut moved) = (kept.into_iter(), moved.into_iter());
    let take = |is_fixed: bool| if is_fixed { kept.next() } else { moved.next() };
    fixed.into_iter().filter_map(take).collect()
}

impl Walk<'_> {
    /// Wraps `text` as a [`Text`] in the item's language.
    pub(super) fn worded(&self, text: String) -> Text {
        Text::from([(self.language.clone(), text)])
    }

    /// Wraps `nodes` as a [`Flow`] in the item's language. The flow is empty if there are no nodes.
    pub(super) fn flow(&self, nodes: Vec<Node>) -> Flow {
        if nodes.is_empty() {
            return Flow::new();
        }
        Flow::from([(self.language.clone(), nodes)])
    }
}
