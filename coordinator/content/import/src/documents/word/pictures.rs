//! Reads drawings and embedded objects. A picture is accepted only if candidates would see it as its author does.

use std::collections::BTreeMap;

use qti::{picture::picture, xml::Element};

use super::parts::{Parts, attribute, descendants};
use crate::{documents::blocks::Picture, draft::AttachedFile, fault::excerpt};

/// English Metric Units in a CSS pixel.
const EMU_PER_PIXEL: u32 = 9_525;
/// A drawing at least this wide and at most [`RULE_HEIGHT_MAX`] high, in pixels, is a horizontal rule.
const RULE_WIDTH_MIN: u16 = 450;
const RULE_HEIGHT_MAX: u16 = 3;
const SCREENSHOT: &str = "take a screenshot of it, and insert that instead";
/// Elements of shapes, groups, charts and diagrams, in DrawingML and VML.
const DRAWN: [&str; 11] = [
    "wsp",
    "wgp",
    "wpc",
    "chart",
    "relIds",
    "group",
    "line",
    "oval",
    "polyline",
    "roundrect",
    "textpath",
];

pub(super) struct Pictures<'a> {
    parts: &'a Parts<'a>,
    /// A cache by path, so that each picture is hashed and stored only once.
    files: BTreeMap<&'a str, Result<AttachedFile, String>>,
}

impl<'a> Pictures<'a> {
    pub(super) fn new(parts: &'a Parts<'a>) -> Self {
        Self {
            parts,
            files: BTreeMap::new(),
        }
    }

    /// Reads a `drawing`, `pict` or `object` element. Returns `None` if it is hidden or a horizontal rule.
    pub(super) fn read(&mut self, drawing: &Element) -> Result<Option<Picture>, String> {
        let find = |name: &str| descendants(drawing).find(|one| one.name == name);
        let get = |name, key| attribute(find(name)?, key);
        let pixels = |side| u16::try_from(get("extent", side)?.parse::<u32>().ok()? / EMU_PER_PIXEL).ok();
        let size = pixels("cx").zip(pixels("cy"));
        let is_rule =
            size.is_some_and(|(width, height)| width >= RULE_WIDTH_MIN && height <= RULE_HEIGHT_MAX);
        if is_rule || get("rect", "hr").is_some() || matches!(get("docPr", "hidden"), Some("1" | "true")) {
            return Ok(None);
        }
        if drawing.name == "object" || find("OLEObject").is_some() {
            return Err(embedded(get("OLEObject", "ProgID").unwrap_or_default()));
        }
        if let Some(text) = find("txbxContent")
            .map(Element::text)
            .filter(|text| !text.trim().is_empty())
        {
            return Err(format!(
                "a text box (`{}`) is not shown to candidates; move its text out of the box",
                excerpt(text.trim())
            ));
        }
        let images: Vec<&Element> = descendants(drawing)
            .filter(|one| matches!(one.name.as_str(), "blip" | "imagedata"))
            .collect();
        let ([image], false) = (
            images.as_slice(),
            descendants(drawing).any(|one| DRAWN.contains(&one.name.as_str())),
        ) else {
            return Err(format!(
                "a shape, chart or drawing is not shown to candidates; {SCREENSHOT}"
            ));
        };
        let css = get("shape", "style").unwrap_or_default();
        if descendants(drawing).any(is_transform) || css.contains("rotation:") || css.contains("flip:") {
            return Err(format!(
                "a picture is cropped, turned or mirrored, and candidates would see the original; {SCREENSHOT}"
            ));
        }
        let file = self.file(
            attribute(image, "embed")
                .or_else(|| attribute(image, "id"))
                .unwrap_or_default(),
        )?;
        let texts = [get("docPr", "descr"), get("docPr", "title"), get("shape", "alt")];
        let alt = texts.into_iter().flatten().find(|text| !text.trim().is_empty());
        let alt = alt.ok_or("a picture has no alternative text for candidates who cannot see; right-click it, choose Alt Text, and write what it shows")?;
        Ok(Some(Picture {
            file,
            alt: alt.replace(char::is_control, " "),
            size: size.filter(|(width, height)| *width > 0 && *height > 0),
            is_floating: find("anchor").is_some() || css.contains("position:absolute"),
        }))
    }

    /// Returns the picture file of the relationship `id`. It is named after its content, so that it has the same name
    /// in the documents of all languages.
    fn file(&mut self, id: &str) -> Result<AttachedFile, String> {
        let (path, content) = self
            .parts
            .by_id(id)
            .ok_or("a picture is only linked, and not in the document; insert it as a file")?;
        let read = || {
            let (name, _) =
                picture(content).map_err(|why| format!("the picture `{path}` {why}, or {SCREENSHOT}"))?;
            Ok(AttachedFile {
                name,
                bytes: content.len(),
                content: content.into(),
            })
        };
        self.files.entry(path).or_insert_with(read).clone()
    }
}

fn embedded(program: &str) -> String {
    if program.starts_with("Equation") || program.contains("MathType") {
        "a MathType or Equation Editor 3.0 object is not shown to candidates; delete it, and type the formula with Insert, Equation (Alt and =)".to_owned()
    } else {
        format!(
            "an embedded object (`{}`) is not shown to candidates; {SCREENSHOT}",
            excerpt(program)
        )
    }
}

fn is_transform(element: &Element) -> bool {
    let mut set = element
        .attributes
        .iter()
        .filter(|one| !matches!(one.value.as_str(), "0" | "false"));
    match element.name.as_str() {
        // A negative crop adds a margin.
        "srcRect" => set.any(|one| !one.value.starts_with('-')),
        "xfrm" => set.next().is_some(),
        "imagedata" => set.any(|one| one.name.starts_with("crop")),
        _ => false,
    }
}
