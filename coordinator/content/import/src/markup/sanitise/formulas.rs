//! Finds MathML and Word's equations in untrusted HTML, and rewrites them as MathML Core before the sanitiser sees
//! them. They are parsed strictly, because a browser's recovery from a missing tag would silently move operands.

use std::{borrow::Cow, ops::Range};

use qti::{
    markup::{Loss, Stylesheet, restyle},
    xml::{Attribute, Element, Node},
};

use super::tags::{Tag, tags};
use crate::{
    formula::{FormulaError, mathml, omml},
    markup::entities,
};

const DEPTH_MAX: usize = 64;
const ATTRIBUTES_MAX: usize = 64;

/// The start of the comment in which Word stores an equation. A picture follows the comment, for programs that cannot
/// read equations.
const EQUATION_COMMENT: &str = "<!--[if gte msEquation 12]>";
const COMMENT_END: &str = "<![endif]-->";
/// The markers around an equation's fallback picture: as Word writes them, and as browsers save them.
const FALLBACKS: [(&str, &str); 2] = [
    ("<![if !msEquation]>", "<![endif]>"),
    ("<!--[if !msEquation]-->", "<!--[endif]-->"),
];

pub(super) fn rewrite(html: &str) -> Result<String, Loss> {
    rewrite_elements(&uncomment_equations(html))
}

fn rewrite_elements(html: &str) -> Result<String, Loss> {
    let loss = |error: FormulaError| Loss::Formula(error.to_string());
    let mut rewritten = String::with_capacity(html.len());
    let mut from = 0;
    for range in ranges(html) {
        let mut root = parse(&html[range.clone()]).map_err(loss)?;
        let formula = if local(&root.name) == "math" {
            strip_prefixes(&mut root);
            mathml::to_core(&root)
        } else {
            restyle(&mut root, &Stylesheet::default()).map_err(|lost| lost.loss)?;
            strip_formatting(&mut root);
            strip_prefixes(&mut root);
            omml::to_mathml(&root)
        };
        rewritten.extend([&html[from..range.start], &formula.map_err(loss)?]);
        from = range.end;
    }
    Ok(rewritten + &html[from..])
}

/// Replaces each fallback picture with the equation from Word's comment. An equation that cannot be read keeps its
/// picture.
fn uncomment_equations(html: &str) -> Cow<'_, str> {
    let Some((before, rest)) = html.split_once(EQUATION_COMMENT) else {
        return Cow::Borrowed(html);
    };
    let mut uncommented = before.to_owned();
    for piece in rest.split(EQUATION_COMMENT) {
        let read = piece.split_once(COMMENT_END).and_then(|(equation, after)| {
            let formula = rewrite_elements(equation)
                .ok()
                .filter(|formula| formula.contains("<math"))?;
            Some((formula, after_fallback(after)?))
        });
        match read {
            Some((formula, after)) => uncommented.extend([&formula, after]),
            None => uncommented.extend([EQUATION_COMMENT, piece]),
        }
    }
    Cow::Owned(uncommented)
}

/// Returns the HTML after an equation's fallback picture. `None` if it is unclear which picture that is.
fn after_fallback(html: &str) -> Option<&str> {
    let Some((open, close)) = FALLBACKS
        .iter()
        .find(|(open, _)| html.trim_start().starts_with(open))
    else {
        return tags(html)
            .all(|tag| !tag.name.eq_ignore_ascii_case("img"))
            .then_some(html);
    };
    // The picture may be inside a nested condition, `[if !vml]`.
    let condition = open.split("msEquation").next()?;
    let (mut rest, mut depth) = (html, 0);
    loop {
        let (inside, after) = rest.split_once(close)?;
        depth = (depth + inside.matches(condition).count()).saturating_sub(1);
        if depth == 0 {
            return Some(after);
        }
        rest = after;
    }
}

fn local(name: &str) -> &str {
    name.rsplit(':').next().unwrap_or(name)
}

/// Returns the byte ranges of the formulas in `html`. An unclosed formula extends to the end.
pub(super) fn ranges(html: &str) -> impl Iterator<Item = Range<usize>> {
    let is_root = |name: &str| {
        ["math", "oMath", "oMathPara"]
            .iter()
            .any(|root| root.eq_ignore_ascii_case(name))
    };
    let mut tags = tags(html);
    std::iter::from_fn(move || {
        let first = tags.find(|tag| !tag.is_closing && is_root(local(tag.name)))?;
        if first.attributes.ends_with('/') {
            return Some(first.start..first.end);
        }
        let last = tags.find(|tag| tag.is_closing && tag.name.eq_ignore_ascii_case(first.name));
        Some(first.start..last.map_or(html.len(), |last| last.end))
    })
}

/// Returns the number of characters taken up by the tags of the formulas in `html`.
pub(crate) fn formula_markup_chars(html: &str) -> usize {
    let of_formula = |formula: &str| -> usize {
        tags(formula)
            .map(|tag| formula[tag.start..tag.end].chars().count())
            .sum()
    };
    ranges(html).map(|range| of_formula(&html[range])).sum()
}

/// Parses one formula into a tree. Names are converted to lower case, and keep their prefixes.
fn parse(formula: &str) -> Result<Element, FormulaError> {
    let mut open: Vec<Element> = Vec::new();
    let mut from = 0;
    for tag in tags(formula) {
        if let Some(parent) = open.last_mut().filter(|_| from < tag.start) {
            parent
                .children
                .push(Node::Text(text_of(&formula[from..tag.start])));
        }
        from = tag.end;
        if !tag.is_closing {
            open.push(element_of(&tag)?);
        }
        if open.len() > DEPTH_MAX {
            return Err(FormulaError::TooLarge);
        }
        if tag.is_closing || tag.attributes.ends_with('/') {
            let closed = open
                .pop()
                .filter(|closed| closed.name.eq_ignore_ascii_case(tag.name));
            let closed = closed.ok_or_else(|| FormulaError::malformed(tag.name))?;
            match open.last_mut() {
                Some(parent) => parent.children.push(Node::Element(closed)),
                None => return Ok(closed),
            }
        }
    }
    Err(FormulaError::malformed(
        open.last().map_or("math", |unclosed| &unclosed.name),
    ))
}

fn text_of(html: &str) -> String {
    let mut pieces = html.split("<!--");
    let first = pieces.next().into_iter();
    let after_comments = pieces.filter_map(|piece| Some(piece.split_once("-->")?.1));
    first.chain(after_comments).map(entities::resolve).collect()
}

fn element_of(tag: &Tag<'_>) -> Result<Element, FormulaError> {
    let mut attributes = Vec::new();
    for (name, value) in tag.written_attributes() {
        if attributes.len() == ATTRIBUTES_MAX
            || !name
                .chars()
                .all(|c| c.is_ascii_alphanumeric() || "-_:".contains(c))
        {
            return Err(FormulaError::malformed(tag.name));
        }
        attributes.push(Attribute {
            name: name.to_ascii_lowercase(),
            value: entities::resolve(value),
        });
    }
    Ok(Element {
        name: tag.name.to_ascii_lowercase(),
        namespace: None,
        attributes,
        children: Vec::new(),
        line: 0,
    })
}

/// Unwraps the HTML elements in which Word repeats the fonts of an equation.
fn strip_formatting(parent: &mut Element) {
    for mut child in std::mem::take(&mut parent.children) {
        if let Node::Element(inner) = &mut child {
            strip_formatting(inner);
            if matches!(inner.name.as_str(), "span" | "font" | "i" | "em" | "b" | "strong") {
                parent.children.append(&mut inner.children);
                continue;
            }
        }
        parent.children.push(child);
    }
}

fn strip_prefixes(element: &mut Element) {
    element.name = local(&element.name).to_owned();
    for child in &mut element.children {
        if let Node::Element(inner) = child {
            strip_prefixes(inner);
        }
    }
}
