//! Reads the properties of OMML's structures and runs, and identifies the elements that render nothing.

use qti::xml::Element;

/// Invisible elements. Property elements and range markers are invisible too, and are recognised by their suffixes.
const UNSEEN: &str = "del movefrom deltext bookmarkstart bookmarkend prooferr permstart permend commentreference annotationref \
    lastrenderedpagebreak";

/// The properties in an element's `…Pr` children. A run has two such children, `m:rPr` and `w:rPr`.
#[derive(Clone, Copy)]
pub(super) struct Properties<'a>(&'a Element);

impl<'a> Properties<'a> {
    pub(super) fn of(owner: &'a Element) -> Self {
        Self(owner)
    }

    pub(super) fn get(self, name: &str) -> Option<&'a Element> {
        let lists = self
            .0
            .elements()
            .filter(|child| lower_name(child).ends_with("pr"));
        lists
            .flat_map(Element::elements)
            .find(|property| property.name.eq_ignore_ascii_case(name))
    }

    pub(super) fn value(self, name: &str) -> Option<&'a str> {
        self.get(name)
            .map(|property| attribute(property, "val").unwrap_or_default())
    }

    pub(super) fn switch(self, name: &str) -> Option<bool> {
        self.value(name)
            .map(|value| !matches!(value, "0" | "off" | "false" | "none" | "baseline"))
    }

    pub(super) fn is_on(self, name: &str) -> bool {
        self.switch(name) == Some(true)
    }

    /// Returns whether the element is hidden or deleted. For a structure such as a fraction, this concerns its own bar
    /// or brackets, not its operands.
    pub(super) fn is_removed(self) -> bool {
        ["vanish", "specVanish", "del", "moveFrom"]
            .iter()
            .any(|name| self.is_on(name))
            || self.get("ctrlPr").is_some_and(is_control_removed)
    }
}

fn is_control_removed(control: &Element) -> bool {
    Properties::of(control).is_removed()
        || control
            .elements()
            .any(|change| match lower_name(change).as_str() {
                "del" | "movefrom" => true,
                "ins" | "moveto" => is_control_removed(change),
                _ => false,
            })
}

/// Returns the value of an attribute, ignoring its namespace prefix.
pub(super) fn attribute<'a>(element: &'a Element, name: &str) -> Option<&'a str> {
    let found = element
        .attributes
        .iter()
        .find(|attribute| attribute.name.rsplit(':').next() == Some(name));
    found.map(|attribute| attribute.value.as_str())
}

pub(super) fn lower_name(element: &Element) -> String {
    element.name.to_ascii_lowercase()
}

pub(super) fn children_named<'a>(parent: &'a Element, name: &str) -> impl Iterator<Item = &'a Element> {
    parent
        .elements()
        .filter(move |child| child.name.eq_ignore_ascii_case(name))
}

pub(super) fn is_unseen(element: &Element) -> bool {
    let name = lower_name(element);
    ["pr", "rangestart", "rangeend"]
        .iter()
        .any(|end| name.ends_with(end))
        || UNSEEN.split(' ').any(|unseen| unseen == name)
}
