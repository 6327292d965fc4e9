//! The formatting of runs and paragraphs, resolved through the document's styles.

use std::{collections::BTreeMap, rc::Rc};

use qti::xml::Element;

use super::parts::{attribute, number, switch, value};
use crate::{
    documents::blocks::{Role, Style},
    fault::excerpt,
};

/// The maximum length of a style inheritance chain. The limit also breaks cycles.
const CHAIN_MAX: usize = 20;
/// The minimum vertical shift, in half points, that counts as a superscript or subscript.
const SHIFT_MIN: i32 = 6;

/// The formatting that a style or an element sets. `None` means that the value is inherited.
#[derive(Clone, Default)]
pub(super) struct Properties {
    /// The toggle properties, in the order of [`SWITCHES`].
    switches: [Option<bool>; SWITCHES.len()],
    is_double_underlined: Option<bool>,
    script: Option<Style>,
    shift: Option<i32>,
    colour: Option<[u8; 3]>,
    pub(super) is_shaded: Option<bool>,
    pub(super) font: Option<Rc<str>>,
    /// A paragraph's indentation, in twentieths of a point.
    pub(super) indent: Option<usize>,
    pub(super) role: Option<Role>,
    pub(super) list: Option<u32>,
    pub(super) level: Option<usize>,
}

const SWITCHES: [&str; 13] = [
    "b",
    "bCs",
    "i",
    "iCs",
    "u",
    "highlight",
    "vanish",
    "strike",
    "dstrike",
    "caps",
    "bdr",
    "cs",
    "rtl",
];

#[derive(Default)]
pub(super) struct Styles {
    defaults: Properties,
    default_paragraph: String,
    /// Each style's properties, with inherited values already resolved.
    by_id: BTreeMap<String, Properties>,
}

impl Properties {
    fn of_run(run: Option<&Element>) -> Self {
        let Some(run) = run else { return Self::default() };
        let font = run.first("rFonts").and_then(|fonts| {
            // A theme's font overrides the named one.
            attribute(fonts, "asciiTheme")
                .map(|_| "")
                .or_else(|| attribute(fonts, "ascii"))
                .or_else(|| attribute(fonts, "hAnsi"))
        });
        Self {
            switches: SWITCHES.map(|name| switch(run, name)),
            is_double_underlined: value(run, "u").map(|kind| kind == "double"),
            script: value(run, "vertAlign").map(|align| match align {
                "superscript" => Style::SUPERSCRIPT,
                "subscript" => Style::SUBSCRIPT,
                _ => Style::default(),
            }),
            shift: number(run, "position"),
            colour: value(run, "color").map(|colour| rgb(colour).unwrap_or_default()),
            is_shaded: is_shaded(run),
            font: font.map(|name| excerpt(name).into()),
            ..Self::default()
        }
    }

    fn of_paragraph(paragraph: Option<&Element>) -> Self {
        let Some(paragraph) = paragraph else {
            return Self::default();
        };
        let list = paragraph.first("numPr");
        Self {
            role: number(paragraph, "outlineLvl").map(|level| {
                if level < 9 {
                    Role::Heading(level)
                } else {
                    Role::Body
                }
            }),
            list: list.and_then(|list| number(list, "numId")),
            level: list.and_then(|list| number(list, "ilvl")),
            is_shaded: is_shaded(paragraph),
            indent: paragraph.first("ind").map(|indent| {
                let parts =
                    ["left", "start", "firstLine"].map(|name| attribute(indent, name)?.parse::<u16>().ok());
                parts.into_iter().flatten().map(usize::from).sum()
            }),
            ..Self::default()
        }
    }

    /// Returns these properties, with unset values taken from `base`.
    fn over(self, base: &Self) -> Self {
        Self {
            switches: std::array::from_fn(|place| self.switches[place].or(base.switches[place])),
            is_double_underlined: self.is_double_underlined.or(base.is_double_underlined),
            script: self.script.or(base.script),
            shift: self.shift.or(base.shift),
            colour: self.colour.or(base.colour),
            is_shaded: self.is_shaded.or(base.is_shaded),
            font: self.font.or_else(|| base.font.clone()),
            role: self.role.or(base.role),
            indent: self.indent.or(base.indent),
            list: self.list.or(base.list),
            level: self.level.or(base.level),
        }
    }

    fn is(&self, name: &str) -> bool {
        SWITCHES
            .iter()
            .zip(self.switches)
            .any(|(own, is_on)| *own == name && is_on == Some(true))
    }

    pub(super) fn is_hidden(&self) -> bool {
        self.is("vanish")
    }

    /// Returns the character formats that apply to `text`. Arabic and Indian scripts have separate toggles for bold and
    /// italics.
    pub(super) fn style(&self, text: &str) -> Style {
        let is_complex = self.is("cs")
            || self.is("rtl")
            || text.contains(|letter| ('\u{600}'..'\u{e00}').contains(&letter));
        let is_coloured =
            |[red, green, blue]: [u8; 3]| red.max(green).max(blue) - red.min(green).min(blue) > 48;
        let shift = self.shift.unwrap_or(0);
        let formats = [
            (Style::BOLD, self.is("b") || is_complex && self.is("bCs")),
            (Style::ITALIC, self.is("i") || is_complex && self.is("iCs")),
            (Style::UNDERLINE, self.is("u")),
            (Style::SUPERSCRIPT, shift >= SHIFT_MIN),
            (Style::SUBSCRIPT, shift <= -SHIFT_MIN),
            (Style::COLOUR, self.colour.is_some_and(is_coloured)),
            (
                Style::HIGHLIGHT,
                self.is("highlight") || self.is_shaded == Some(true),
            ),
        ];
        let set = formats.into_iter().filter(|(_, is_on)| *is_on);
        set.fold(self.script.unwrap_or_default(), |style, (format, _)| {
            style.with(format)
        })
    }

    /// Returns the characters that Word displays for `text`, or the reason why candidates would see something else.
    pub(super) fn draw(&self, text: &str) -> Result<String, String> {
        let is_white = self.colour.is_some_and(is_white) && !self.style("").has(Style::HIGHLIGHT);
        let why = if text.trim().is_empty() {
            return Ok(text.to_owned());
        } else if self.is("strike") || self.is("dstrike") {
            "is struck through; delete it, or take the line away"
        } else if is_white {
            "is white, and candidates would see it; delete it, or make it black"
        } else if self.is("bdr") || self.is_double_underlined == Some(true) {
            "has a box or a double underline, which candidates would not see; underline it once"
        } else {
            let font = self.font.as_deref().filter(|_| !self.is("cs") && !self.is("rtl"));
            let drawn = qti::markup::draw(font.unwrap_or_default(), text).map_err(|loss| loss.to_string())?;
            return Ok(if self.is("caps") {
                drawn.to_uppercase()
            } else {
                drawn
            });
        };
        Err(format!("`{}` {why}", excerpt(text.trim())))
    }
}

fn rgb(hex: &str) -> Option<[u8; 3]> {
    let [_, colour @ ..] = u32::from_str_radix(hex, 16).ok()?.to_be_bytes();
    Some(colour)
}

fn is_white(colour: [u8; 3]) -> bool {
    colour.iter().all(|part| *part >= 0xf0)
}

/// Returns whether the properties of a run, paragraph or cell give it a background other than white. `None` if they set
/// no fill.
pub(super) fn is_shaded(properties: &Element) -> Option<bool> {
    Some(rgb(attribute(properties.first("shd")?, "fill")?).is_some_and(|fill| !is_white(fill)))
}

fn role_named(name: &str) -> Option<Role> {
    match name.to_ascii_lowercase().as_str() {
        "title" | "subtitle" => Some(Role::Title),
        name => match name.strip_prefix("heading")?.trim().parse() {
            Ok(level @ 1..=9u8) => Some(Role::Heading(level - 1)),
            _ => None,
        },
    }
}

impl Styles {
    pub(super) fn read(root: Option<&Element>) -> Self {
        let mut styles = Self::default();
        let Some(root) = root else { return styles };
        styles.defaults = Properties::of_run(
            root.first("docDefaults")
                .and_then(|all| all.first("rPrDefault")?.first("rPr")),
        );
        let mut own = BTreeMap::new();
        for style in root.elements_named("style") {
            let id = attribute(style, "styleId").unwrap_or_default();
            if attribute(style, "type") == Some("paragraph")
                && matches!(attribute(style, "default"), Some("1" | "true"))
            {
                styles.default_paragraph = excerpt(id);
            }
            let mut properties =
                Properties::of_run(style.first("rPr")).over(&Properties::of_paragraph(style.first("pPr")));
            properties.role = value(style, "name").and_then(role_named).or(properties.role);
            // The limit on `basedOn` is safe, because Word's style names have at most 253 characters.
            own.insert(
                id,
                (
                    properties,
                    value(style, "basedOn").filter(|base| base.len() < 1024),
                ),
            );
        }
        for (id, style) in &own {
            let chain = std::iter::successors(Some(style), |(_, base)| own.get((*base)?)).take(CHAIN_MAX);
            let resolved = chain.fold(Properties::default(), |all, (base, _)| all.over(base));
            styles.by_id.insert((*id).to_owned(), resolved);
        }
        styles
    }

    /// Resolves a paragraph's properties from its `pPr` element. Its runs inherit them.
    pub(super) fn paragraph(&self, own: Option<&Element>) -> Properties {
        let id = own
            .and_then(|own| value(own, "pStyle"))
            .unwrap_or(&self.default_paragraph);
        let built_in = Properties {
            role: role_named(id),
            ..Properties::default()
        };
        Properties::of_paragraph(own)
            .over(self.by_id.get(id).unwrap_or(&built_in))
            .over(&self.defaults)
    }

    /// Resolves the properties of a run, or of the paragraph mark if `run` is a `pPr` element. A run in an equation has
    /// two `rPr` elements.
    pub(super) fn run(&self, run: &Element, paragraph: &Properties) -> Properties {
        run.elements_named("rPr").fold(paragraph.clone(), |base, own| {
            let style = value(own, "rStyle").and_then(|id| self.by_id.get(id));
            Properties::of_run(Some(own))
                .over(style.unwrap_or(&base))
                .over(&base)
        })
    }
}
