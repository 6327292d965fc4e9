//! Tokenises the text of Word's equations. A run is a string such as `2x+1`, whereas MathML needs a token for each
//! number, letter and operator.

use qti::xml::{Element, Node};

use super::properties::{Properties, attribute, is_unseen, lower_name};
use crate::{
    formula::{
        error::FormulaError,
        tree::{is_joining, thin_space, token, with},
    },
    markup::tex::FUNCTIONS,
};

/// Run properties that carry meaning but cannot be rendered, each with its description for the error.
const UNDRAWN: [(&str, &str); 6] = [
    ("strike", "text that is struck through"),
    ("dstrike", "text that is struck through"),
    ("u", "underlined text"),
    ("bdr", "text with a border"),
    ("caps", "text in the style All Caps"),
    ("vertAlign", "text that is raised or lowered by its font"),
];

#[derive(Clone, Copy)]
pub(super) struct Context {
    is_all_bold: bool,
    /// Whether the run is in an equation array, where `&` marks the alignment points.
    is_in_array: bool,
}

impl Context {
    pub(super) fn of(equation: &Element) -> Self {
        let mut runs = Vec::new();
        visible_runs(equation, &mut runs);
        let styles: Vec<_> = runs.iter().map(|run| Properties::of(run).value("sty")).collect();
        // Word's Bold button sets the style `bi` (bold italic). Letters with only `b` (upright bold) are vectors rather
        // than emphasis.
        let is_emphasis = styles.contains(&Some("bi")) || !equation.text().contains(char::is_alphabetic);
        Self {
            is_all_bold: is_emphasis && styles.iter().all(|style| matches!(style, Some("b" | "bi"))),
            is_in_array: false,
        }
    }

    pub(super) fn in_array(self) -> Self {
        Self {
            is_in_array: true,
            ..self
        }
    }
}

fn visible_runs<'a>(element: &'a Element, runs: &mut Vec<&'a Element>) {
    let is_text = |child: &Element| child.name == "sym" || (child.name == "t" && child.has_own_text());
    if !element.has_own_text() && !element.elements().any(is_text) {
        for child in element.elements().filter(|child| !is_unseen(child)) {
            visible_runs(child, runs);
        }
    } else if !Properties::of(element).is_removed() {
        runs.push(element);
    }
}

/// Returns whether `structure` has any text that is neither deleted nor hidden.
pub(super) fn has_text(structure: &Element) -> bool {
    let mut runs = Vec::new();
    visible_runs(structure, &mut runs);
    !runs.is_empty()
}

pub(super) fn push(run: &Element, context: Context, row: &mut Vec<Element>) -> Result<(), FormulaError> {
    let properties = Properties::of(run);
    if properties.is_removed() {
        return Ok(());
    }
    let style = Style::of(properties, context);
    // In HTML the text is directly inside the run, without a `t` element.
    let is_html = run.has_own_text() || run.elements().next().is_none();
    for child in &run.children {
        match child {
            Node::Text(text) if is_html => style.clone()?.push(text, row),
            Node::Text(_) => {}
            Node::Element(inner) => match lower_name(inner).as_str() {
                "t" => style.clone()?.push(&inner.text(), row),
                "ins" | "moveto" => push(inner, context, row)?,
                "sym" => row.push(symbol(inner).ok_or_else(|| FormulaError::malformed("sym"))?),
                // Word ends each line of an `oMathPara` with a break.
                "br" | "tab" if row.last().is_none_or(|last| last.name == "mrow") => {}
                "br" | "tab" => row.push(with(thin_space(), "width", "1em")),
                _ if is_unseen(inner) => {}
                _ => return Err(FormulaError::named(&inner.name)),
            },
        }
    }
    Ok(())
}

fn symbol(symbol: &Element) -> Option<Element> {
    let sign = char::from_u32(u32::from_str_radix(attribute(symbol, "char")?, 16).ok()?)?;
    Some(with(
        token("mtext", &sign.to_string()),
        "fontfamily",
        attribute(symbol, "font")?,
    ))
}

#[derive(Clone)]
struct Style {
    variant: Option<&'static str>,
    /// The run's font. It is passed on so that the sanitiser can convert Symbol and refuse legacy fonts.
    font: Option<String>,
    is_prose: bool,
    has_alignment_marks: bool,
}

impl Style {
    fn of(properties: Properties<'_>, context: Context) -> Result<Self, FormulaError> {
        if let Some((_, what)) = UNDRAWN.iter().find(|(name, _)| properties.is_on(name)) {
            return Err(FormulaError::Unsupported((*what).to_owned()));
        }
        if properties
            .value("color")
            .is_some_and(|colour| colour.eq_ignore_ascii_case("ffffff"))
        {
            return Err(FormulaError::Unsupported("white text".to_owned()));
        }
        let variant = match (
            properties.value("scr").unwrap_or("roman"),
            properties.value("sty"),
        ) {
            ("roman", Some("b")) if !context.is_all_bold => Some("bold"),
            ("roman", Some("bi")) if !context.is_all_bold => Some("bold-italic"),
            ("roman", Some("p" | "b")) => Some("normal"),
            ("roman", _) => None,
            (script, _) => {
                let mut known = ["script", "fraktur", "double-struck", "sans-serif", "monospace"].into_iter();
                Some(
                    known
                        .find(|known| *known == script)
                        .ok_or_else(|| FormulaError::named(script))?,
                )
            }
        };
        let font = properties
            .get("rFonts")
            .and_then(|fonts| attribute(fonts, "ascii"));
        Ok(Self {
            variant,
            font: font
                .filter(|font| !font.contains("Math"))
                .map(crate::fault::excerpt),
            is_prose: properties.is_on("nor"),
            has_alignment_marks: context.is_in_array && !properties.is_on("lit") && !properties.is_on("nor"),
        })
    }

    fn push(&self, text: &str, row: &mut Vec<Element>) {
        let text = text.replace(
            |sign| sign == '\u{200b}' || (sign == '&' && self.has_alignment_marks),
            "",
        );
        // LibreOffice and pandoc write a function's name as a run of its own.
        let is_function = FUNCTIONS.contains(&text.as_str());
        let mut rest = text.as_str();
        while let Some(first) = rest.chars().next() {
            let (name, length) = match first {
                _ if self.is_prose => ("mtext", rest.len()),
                _ if is_function => ("mi", rest.len()),
                _ => self.next_token(first, rest),
            };
            let (piece, after) = rest.split_at(length);
            append(self.token(name, piece), row);
            rest = after;
        }
    }

    /// Returns the element name and the length in bytes of the token at the beginning of `text`.
    fn next_token(&self, first: char, text: &str) -> (&'static str, usize) {
        let span = |belongs: fn(char) -> bool| text.find(|sign| !belongs(sign)).unwrap_or(text.len());
        let after_marks = text[first.len_utf8()..]
            .trim_start_matches(|mark| matches!(mark, '\u{300}'..='\u{36f}' | '\u{20d0}'..='\u{20ff}'));
        let one = text.len() - after_marks.len();
        match first {
            _ if first.is_numeric() || first == '.' => ("mn", one),
            _ if is_prose(first) => ("mtext", span(is_prose)),
            'a'..='z' | 'A'..='Z' if self.variant == Some("normal") => {
                ("mi", span(|letter| letter.is_ascii_alphabetic()).max(one))
            }
            _ if first.is_alphabetic() || "∞°%∠△∆□₹$?∅…".contains(first) => ("mi", one),
            _ => ("mo", one),
        }
    }

    fn token(&self, name: &str, text: &str) -> Element {
        let mut made = match (name, text) {
            ("mo", "-") => token(name, "−"),
            ("mo", "'") => token(name, "′"),
            ("mo", "(" | ")" | "[" | "]" | "{" | "}" | "|") => with(token(name, text), "stretchy", "false"),
            _ => token(
                name,
                &text.replace(|sign: char| sign.is_ascii_whitespace(), "\u{a0}"),
            ),
        };
        if let Some(variant) = self
            .variant
            .filter(|variant| name == "mi" || *variant != "normal")
        {
            made = with(made, "mathvariant", variant);
        }
        match &self.font {
            Some(font) => with(made, "fontfamily", font),
            None => made,
        }
    }
}

fn is_prose(sign: char) -> bool {
    sign.is_whitespace() || is_joining(sign)
}

/// Appends the token `next` to `row`, merging it with the previous number or text. Word splits runs anywhere, even
/// within a number or a word.
fn append(next: Element, row: &mut Vec<Element>) {
    if let Some(last) = row.last_mut() {
        if matches!(next.name.as_str(), "mn" | "mtext")
            && last.name == next.name
            && last.attributes == next.attributes
        {
            last.children.extend(next.children);
            return;
        }
        let is_word = |token: &Element| token.name == "mi" && token.text().chars().count() > 1;
        let is_operand = |token: &Element| !matches!(token.name.as_str(), "mo" | "mtext");
        if (is_word(last) && is_operand(&next)) || (is_word(&next) && is_operand(last)) {
            row.push(thin_space());
        }
    }
    row.push(next);
}
