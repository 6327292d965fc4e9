//! Finds embedded objects (equations, documents of other programs) and controls. A sheet lists its objects, and its
//! legacy drawing (VML) gives their positions. Both are searched as text, because a sheet may be huge and Excel's VML
//! is not always well-formed.

use std::collections::BTreeMap;

use super::{Drawing, DrawingKind};
use crate::{fault::Problem, tables::table::column_letters};

/// The shape types that are never part of a question: comments, and controls for whoever fills in the sheet.
const MEANINGLESS: [&str; 9] = [
    "Note", "Button", "Checkbox", "Radio", "Drop", "List", "Spin", "Scroll", "GBox",
];

/// The objects and legacy shapes of one sheet that have not yet been matched with its drawing. They are keyed by shape
/// id, which is the same in the sheet, the drawing and the VML.
pub(super) struct Objects {
    /// A description of each embedded object, for messages.
    embedded: BTreeMap<String, &'static str>,
    /// A list for each id, because LibreOffice gives many shapes the same id.
    shapes: BTreeMap<String, Vec<Shape>>,
}

struct Shape {
    id: String,
    is_meaningless: bool,
    /// The left column, top row and bottom row, from 0.
    cells: Option<(usize, u32, u32)>,
}

/// What a shape in the sheet's drawing represents.
pub(super) enum Role {
    Embedded(&'static str),
    Control,
}

impl Objects {
    pub(super) fn of<'a>(sheet: &[u8], legacy_drawings: impl Iterator<Item = &'a [u8]>) -> Self {
        let sheet = String::from_utf8_lossy(sheet);
        let embedded = elements(&sheet, "oleObject").map(|element| {
            let program = attribute(element, "progId").unwrap_or_default().to_lowercase();
            let is_equation = program.contains("equation") || program.contains("math");
            let what = if is_equation {
                EQUATION
            } else {
                "an object of another program"
            };
            (attribute(element, "shapeId").unwrap_or_default().to_owned(), what)
        });
        let mut shapes: BTreeMap<String, Vec<Shape>> = BTreeMap::new();
        for drawing in legacy_drawings.map(String::from_utf8_lossy) {
            for shape in elements(&drawing, "shape").filter_map(Shape::of) {
                shapes.entry(shape.id.clone()).or_default().push(shape);
            }
        }
        Self {
            embedded: embedded.collect(),
            shapes,
        }
    }

    /// Removes and returns the object that the drawing's shape `id` represents.
    pub(super) fn take(&mut self, id: &str) -> Option<Role> {
        let shape = self.shapes.get_mut(id).and_then(Vec::pop);
        let is_control = shape.is_some_and(|shape| shape.is_meaningless);
        let embedded = self.embedded.remove(id).map(Role::Embedded);
        embedded.or(is_control.then_some(Role::Control))
    }

    /// Returns the objects that the drawing did not include, and the faults of those whose position is unknown.
    pub(super) fn rest(mut self) -> (Vec<Drawing>, Vec<Problem>) {
        let mut drawn = Vec::new();
        for shape in self
            .shapes
            .values()
            .flatten()
            .filter(|shape| !shape.is_meaningless)
        {
            let Some((column, row, last_row)) = shape.cells else {
                continue;
            };
            let cell = format!("{}{}", column_letters(column), u64::from(row) + 1);
            let problem = match self.embedded.remove(&shape.id) {
                Some(what) => Problem::Object(what, cell),
                None => Problem::Shape(cell),
            };
            drawn.push(Drawing {
                row,
                last_row,
                column,
                left: 0,
                what: DrawingKind::Other(problem),
            });
        }
        let unplaced = self.embedded.into_values();
        (
            drawn,
            unplaced
                .map(|what| Problem::Object(what, "the sheet".to_owned()))
                .collect(),
        )
    }
}

pub(super) const EQUATION: &str = "an equation";

impl Shape {
    /// Parses a VML shape. `None` for a shape in the page's header or footer.
    fn of(element: &str) -> Option<Self> {
        let kind = attribute(elements(element, "ClientData").next()?, "ObjectType")?;
        let id = attribute(element, "o:spid").or_else(|| attribute(element, "id"));
        let anchor = element
            .split_once("Anchor>")
            .and_then(|(_, rest)| rest.split('<').next());
        let numbers = anchor
            .unwrap_or_default()
            .split(',')
            .map(|number| number.trim().parse::<u16>().ok());
        // Each of the four edges is given as a cell index and an offset within that cell.
        let cells = match numbers.collect::<Option<Vec<u16>>>().as_deref() {
            Some(&[column, _, row, _, _, _, last_row, _]) => {
                Some((column.into(), row.into(), last_row.into()))
            }
            _ => None,
        };
        Some(Self {
            id: id.unwrap_or_default().trim_start_matches("_x0000_s").to_owned(),
            is_meaningless: MEANINGLESS.contains(&kind),
            cells,
        })
    }
}

/// For each element called `name`, with any prefix, returns the text from its attributes up to the next such element.
fn elements<'a>(xml: &'a str, name: &str) -> impl Iterator<Item = &'a str> + use<'a> {
    let is_start = |place: usize| {
        let prefix = xml[..place]
            .strip_suffix(':')
            .map(|before| before.trim_end_matches(char::is_alphanumeric));
        prefix.unwrap_or(&xml[..place]).ends_with('<')
            && xml[place + name.len()..].starts_with(char::is_whitespace)
    };
    let places = xml
        .match_indices(name)
        .map(|(place, _)| place)
        .filter(|place| is_start(*place));
    let starts: Vec<usize> = places
        .map(|place| place + name.len())
        .chain([xml.len()])
        .collect();
    (1..starts.len()).map(move |next| &xml[starts[next - 1]..starts[next]])
}

/// Returns an attribute of the tag with which `element` begins.
fn attribute<'a>(element: &'a str, name: &str) -> Option<&'a str> {
    let tag = element.split('>').next()?;
    let mut places = tag
        .match_indices(name)
        .filter(|(place, _)| tag[..*place].ends_with(char::is_whitespace));
    let value = places.find_map(|(place, _)| tag[place + name.len()..].strip_prefix('='))?;
    value.strip_prefix(['"', '\''])?.split(['"', '\'']).next()
}
