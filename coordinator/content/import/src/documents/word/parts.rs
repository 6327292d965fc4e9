//! Finds the parts of a Word package through their relationships, and provides accessors for their XML. Nothing outside
//! the package is ever opened.

use std::{collections::BTreeMap, str::FromStr};

use qti::{
    archive::Archive,
    xml::{self, Element},
};

pub(super) const NOT_WORD: &str =
    "the file is not a Word document; open it and save it as `Word Document (.docx)`";

pub(super) struct Parts<'a> {
    archive: &'a Archive,
    main: String,
    relationships: BTreeMap<String, Relationship>,
}

struct Relationship {
    /// The last segment of the relationship's type URI, which is the same in transitional and strict documents.
    kind: String,
    path: String,
}

impl<'a> Parts<'a> {
    pub(super) fn open(archive: &'a Archive) -> Result<Self, String> {
        let main = relationships(archive, "")?
            .into_values()
            .find(|one| one.kind == "officeDocument");
        let main = main.map_or_else(|| "word/document.xml".to_owned(), |main| main.path);
        if archive.get(&main).is_none() {
            return Err(NOT_WORD.to_owned());
        }
        Ok(Self {
            archive,
            relationships: relationships(archive, &main)?,
            main,
        })
    }

    pub(super) fn document(&self) -> Result<Element, String> {
        parse(self.archive, &self.main)?.ok_or_else(|| NOT_WORD.to_owned())
    }

    /// Parses the related part of this `kind`, which is `styles` or `numbering`.
    pub(super) fn related(&self, kind: &str) -> Result<Option<Element>, String> {
        match self.relationships.values().find(|one| one.kind == kind) {
            Some(part) => parse(self.archive, &part.path),
            None => parse(self.archive, &format!("word/{kind}.xml")),
        }
    }

    /// Returns the path and content of the part that the relationship `id` points to.
    pub(super) fn by_id(&self, id: &str) -> Option<(&str, &[u8])> {
        let path = &self.relationships.get(id)?.path;
        Some((path, self.archive.get(path)?))
    }
}

fn parse(archive: &Archive, path: &str) -> Result<Option<Element>, String> {
    let parsed = archive.get(path).map(xml::parse).transpose();
    parsed.map_err(|error| format!("the document's part `{path}` cannot be read: {}", error.fault))
}

fn relationships(archive: &Archive, part: &str) -> Result<BTreeMap<String, Relationship>, String> {
    let (folder, name) = part.split_at(part.rfind('/').map_or(0, |slash| slash + 1));
    let root = parse(archive, &format!("{folder}_rels/{name}.rels"))?;
    let read = |element: &Element| {
        let target = element.attribute("Target")?;
        let from_root = target.strip_prefix('/').or_else(|| target.strip_prefix("../"));
        let path = from_root.map_or_else(|| format!("{folder}{target}"), str::to_owned);
        let kind = element.attribute("Type")?.rsplit('/').next()?.to_owned();
        Some((element.attribute("Id")?.to_owned(), Relationship { kind, path }))
    };
    let all = root.iter().flat_map(Element::elements);
    Ok(all
        .filter(|one| one.attribute("TargetMode") != Some("External"))
        .filter_map(read)
        .collect())
}

/// Returns the value of an attribute, ignoring its namespace prefix.
pub(super) fn attribute<'a>(element: &'a Element, name: &str) -> Option<&'a str> {
    let found = element
        .attributes
        .iter()
        .find(|one| one.name.rsplit(':').next() == Some(name));
    found.map(|one| one.value.as_str())
}

/// Returns the `val` attribute of the element `child`, which is how WordprocessingML stores a property.
pub(super) fn value<'a>(element: &'a Element, child: &str) -> Option<&'a str> {
    attribute(element.first(child)?, "val")
}

pub(super) fn number<T: FromStr>(element: &Element, child: &str) -> Option<T> {
    value(element, child)?.parse().ok()
}

/// Reads a toggle property, which is on unless its value turns it off. `None` if it is absent and therefore inherited.
pub(super) fn switch(element: &Element, child: &str) -> Option<bool> {
    let value = attribute(element.first(child)?, "val");
    Some(!matches!(value, Some("0" | "false" | "off" | "none" | "nil")))
}

/// Returns `element` and all its descendants, in no particular order.
pub(super) fn descendants(element: &Element) -> impl Iterator<Item = &Element> {
    let mut stack = vec![element];
    std::iter::from_fn(move || {
        let next = stack.pop()?;
        stack.extend(next.elements());
        Some(next)
    })
}
