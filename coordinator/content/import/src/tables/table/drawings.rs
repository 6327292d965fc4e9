//! Reads the objects on a workbook's sheets: pictures with their alternative texts, and other visible objects such as
//! text boxes, charts and equations. Only comments and controls are ignored.

mod objects;
#[cfg(test)]
mod tests;

use std::{collections::BTreeMap, sync::Arc};

use qti::{
    archive::Archive,
    xml::{self, Element},
};

use self::objects::{EQUATION, Objects, Role};
use super::column_letters;
use crate::{
    beside::is_picture,
    fault::{Problem, excerpt},
};

/// The default height of a row, if its sheet gives none.
const ROW_POINTS: f64 = 15.0;
/// An object that begins below this fraction of a row's height belongs to the next row.
const ROW_PART_MIN: f64 = 0.75;
/// Drawings are measured in units of 1/12,700 of a point.
const UNITS_A_POINT: f64 = 12_700.0;

#[derive(Default)]
pub(super) struct Drawings {
    pub(super) on_cells: Vec<Drawing>,
    /// The faults of objects that are anchored to no cell.
    pub(super) unplaced: Vec<Problem>,
}

/// An object that is anchored to a cell. Rows and columns count from 0.
pub(super) struct Drawing {
    pub(super) row: u32,
    /// The last row that the object covers. It equals `row` if the drawing does not say.
    pub(super) last_row: u32,
    pub(super) column: usize,
    /// The distance from the cell's left edge.
    pub(super) left: u32,
    pub(super) what: DrawingKind,
}

pub(super) enum DrawingKind {
    /// A picture, with its bytes, its alternative text and its file extension.
    Picture {
        content: Arc<[u8]>,
        words: String,
        ending: String,
    },
    Other(Problem),
}

/// Returns the objects of each sheet, by the sheet's name.
pub(super) fn read(archive: &Archive) -> Result<BTreeMap<String, Drawings>, Problem> {
    let mut drawn = BTreeMap::new();
    let mut media = Media {
        archive,
        held: BTreeMap::new(),
    };
    let has_drawings = archive
        .files()
        .any(|(path, _)| path.starts_with("xl/drawings/") || path.starts_with("xl/embeddings/"));
    let Some(workbook) = archive.get("xl/workbook.xml").filter(|_| has_drawings) else {
        return Ok(drawn);
    };
    let parts = relations(archive, "xl/workbook.xml")?;
    for sheet in parsed(workbook)?
        .elements_named("sheets")
        .flat_map(Element::elements)
    {
        let Some(part) = by_id(sheet, ":id").and_then(|id| parts.get(id)) else {
            continue;
        };
        let found = of_sheet(part, &mut media)?;
        drawn.insert(sheet.attribute("name").unwrap_or_default().to_owned(), found);
    }
    Ok(drawn)
}

fn of_sheet(part: &str, media: &mut Media<'_>) -> Result<Drawings, Problem> {
    let archive = media.archive;
    let sheet = archive.get(part).unwrap_or_default();
    let related = relations(archive, part)?;
    let with_ending = |ending: &'static str| {
        let is_drawing = move |path: &&String| path.starts_with("xl/drawings/") && path.ends_with(ending);
        related
            .values()
            .filter(is_drawing)
            .filter_map(|path| Some((path, archive.get(path)?)))
    };
    let mut objects = Objects::of(sheet, with_ending(".vml").map(|(_, content)| content));
    let mut found = Drawings::default();
    for (path, content) in with_ending(".xml") {
        let pictures = relations(archive, path)?;
        let heights = Heights::of(sheet);
        for anchor in anchors(&parsed(content)?) {
            if anchor.first("from").is_none() {
                found.unplaced.push(Problem::Unanchored);
            } else if let Some((drawn, offset)) = of(anchor, &pictures, media, &mut objects) {
                found.on_cells.push(drawn.on_row_below(offset, &heights));
            }
        }
    }
    let (on_cells, unplaced) = objects.rest();
    found.on_cells.extend(on_cells);
    found.unplaced.extend(unplaced);
    Ok(found)
}

/// Returns the anchors of a drawing. Excel wraps those that its older versions do not know in `AlternateContent`,
/// together with a fallback.
fn anchors(parent: &Element) -> Vec<&Element> {
    let mut found = Vec::new();
    for element in parent.elements() {
        if element.name == "AlternateContent" {
            let mut versions = element.elements().map(anchors);
            found.extend(versions.find(|anchors| !anchors.is_empty()).unwrap_or_default());
        } else if element.name.ends_with("Anchor") {
            found.push(element);
        }
    }
    found
}

fn parsed(part: &[u8]) -> Result<Element, Problem> {
    xml::parse(part).map_err(|error| Problem::Sheet(error.fault.to_string()))
}

/// Returns the paths of the parts that `part` refers to, by relationship id.
fn relations(archive: &Archive, part: &str) -> Result<BTreeMap<String, String>, Problem> {
    let (folder, name) = part.rsplit_once('/').unwrap_or(("", part));
    let Some(list) = archive.get(&format!("{folder}/_rels/{name}.rels")) else {
        return Ok(BTreeMap::new());
    };
    let list = parsed(list)?;
    let relation = |one: &Element| {
        let target = one.attribute("Target")?;
        Some((one.attribute("Id")?.to_owned(), resolved(folder, target)))
    };
    Ok(list.elements().filter_map(relation).collect())
}

fn resolved(folder: &str, target: &str) -> String {
    let mut path: Vec<&str> = match target.strip_prefix('/') {
        Some(_) => Vec::new(),
        None => folder.split('/').collect(),
    };
    for step in target.split('/').filter(|step| !matches!(*step, "" | ".")) {
        if step == ".." {
            path.pop();
        } else {
            path.push(step);
        }
    }
    path.join("/")
}

/// Finds an attribute by the end of its name, because namespace prefixes vary.
fn by_id<'a>(element: &'a Element, ending: &str) -> Option<&'a str> {
    let found = element.attributes.iter().find(|one| one.name.ends_with(ending));
    found.map(|one| one.value.as_str())
}

/// Returns the first element called `name` at any depth, including `element` itself.
fn within<'a>(element: &'a Element, name: &str) -> Option<&'a Element> {
    if element.name == name {
        return Some(element);
    }
    element.elements().find_map(|inner| within(inner, name))
}

impl Drawing {
    /// Moves an object that begins near the bottom of a row to the next row, because people do not place objects
    /// exactly.
    fn on_row_below(mut self, offset: f64, heights: &Heights) -> Self {
        if offset > heights.of_row(self.row) * ROW_PART_MIN {
            self.row += 1;
        }
        self
    }
}

/// A cache of a workbook's pictures, so that each is stored once however often it is used.
struct Media<'a> {
    archive: &'a Archive,
    held: BTreeMap<String, Arc<[u8]>>,
}

impl Media<'_> {
    fn get(&mut self, path: &str) -> Option<Arc<[u8]>> {
        if let Some(held) = self.held.get(path) {
            return Some(Arc::clone(held));
        }
        let content: Arc<[u8]> = self.archive.get(path)?.into();
        self.held.insert(path.to_owned(), Arc::clone(&content));
        Some(content)
    }
}

/// The heights of a sheet's rows in points.
struct Heights {
    /// The explicit heights, by row index.
    own: BTreeMap<u32, f64>,
    usual: f64,
}

impl Heights {
    fn of(sheet: &[u8]) -> Self {
        let sheet = std::str::from_utf8(sheet).unwrap_or_default();
        let value = |tag: &str, name: &str| -> Option<f64> {
            let (_, value) = tag.split_once(name)?;
            value.split('"').next()?.parse().ok()
        };
        let tags = |begin: &'static str| {
            sheet
                .split(begin)
                .skip(1)
                .filter_map(|rest| rest.split('>').next())
        };
        let own = tags("<row").filter_map(|tag| {
            let line = value(tag, " r=\"")?;
            Some(((line as u32).checked_sub(1)?, value(tag, " ht=\"")?))
        });
        let usual = tags("<sheetFormatPr").find_map(|tag| value(tag, " defaultRowHeight=\""));
        Self {
            own: own.collect(),
            usual: usual.unwrap_or(ROW_POINTS),
        }
    }

    fn of_row(&self, row: u32) -> f64 {
        self.own.get(&row).copied().unwrap_or(self.usual)
    }
}

/// Reads the object of an anchor. Also returns how many points below the top of its cell it begins.
fn of(
    anchor: &Element,
    pictures: &BTreeMap<String, String>,
    media: &mut Media<'_>,
    objects: &mut Objects,
) -> Option<(Drawing, f64)> {
    let from = anchor.first("from")?;
    let place = |name| {
        from.first(name)
            .and_then(|place| place.text().trim().parse::<u32>().ok())
    };
    let (row, column) = (place("row")?, place("col")? as usize);
    let cell = format!("{}{}", column_letters(column), u64::from(row) + 1);
    let id = within(anchor, "cNvPr").and_then(|shape| shape.attribute("id"));
    let picture = within(anchor, "pic").filter(|_| shapes_in(anchor) == 1);
    let what = match (id.and_then(|id| objects.take(id)), picture) {
        (Some(Role::Embedded(what)), _) => DrawingKind::Other(Problem::Object(what, cell)),
        (_, Some(picture)) => of_picture(picture, &cell, pictures, media),
        (Some(Role::Control), None) => return None,
        (None, None) => DrawingKind::Other(other(anchor, cell)?),
    };
    let offset = f64::from(place("rowOff").unwrap_or(0)) / UNITS_A_POINT;
    let to = anchor.first("to").and_then(|to| to.first("row"));
    let last_row = to.and_then(|row| row.text().trim().parse().ok()).unwrap_or(row);
    let drawn = Drawing {
        row,
        last_row,
        column,
        left: place("colOff").unwrap_or(0),
        what,
    };
    Some((drawn, offset))
}

fn of_picture(
    picture: &Element,
    cell: &str,
    pictures: &BTreeMap<String, String>,
    media: &mut Media<'_>,
) -> DrawingKind {
    let path = within(picture, "blip")
        .and_then(|blip| by_id(blip, ":embed"))
        .and_then(|id| pictures.get(id));
    let content = path.and_then(|path| media.get(path));
    let (Some(path), Some(content)) = (path, content) else {
        return DrawingKind::Other(Problem::PictureElsewhere(cell.to_owned()));
    };
    let is_cut = within(picture, "srcRect").is_some_and(|cut| {
        let mut sides = cut.attributes.iter().map(|side| side.value.trim_end_matches('%'));
        sides.any(|side| side.parse::<f64>().is_ok_and(|side| side != 0.0))
    });
    if is_cut {
        return DrawingKind::Other(Problem::PictureCut(cell.to_owned()));
    }
    let words = within(picture, "cNvPr").and_then(|named| named.attribute("descr"));
    // Ignore a description that is just a file name, which Excel writes by default.
    let words = words.filter(|words| !is_picture(words.trim()));
    DrawingKind::Picture {
        content,
        words: words
            .unwrap_or_default()
            .split_whitespace()
            .collect::<Vec<_>>()
            .join(" "),
        ending: path.rsplit('.').next().unwrap_or_default().to_ascii_lowercase(),
    }
}

/// Counts the shapes in `element`. A group has several, and then its picture alone is not what the author sees.
fn shapes_in(element: &Element) -> usize {
    match element.name.as_str() {
        "pic" | "sp" | "cxnSp" | "graphicFrame" | "contentPart" => 1,
        "AlternateContent" => element.elements().map(shapes_in).max().unwrap_or(0),
        _ => element.elements().map(shapes_in).sum(),
    }
}

/// Returns the fault for an object that is not a picture, or `None` if it shows nothing.
fn other(anchor: &Element, cell: String) -> Option<Problem> {
    if within(anchor, "oMath").is_some() {
        return Some(Problem::Object(EQUATION, cell));
    }
    let text: String = within(anchor, "txBody").map_or_default(Element::text);
    if !text.trim().is_empty() {
        return Some(Problem::TextBox(cell, excerpt(text.trim())));
    }
    let is_frame = |name: &str| matches!(name, "from" | "to" | "ext" | "clientData");
    let shows = anchor.elements().any(|element| !is_frame(&element.name));
    shows.then_some(Problem::Shape(cell))
}
