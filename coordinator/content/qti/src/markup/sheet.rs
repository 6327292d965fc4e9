//! Parses a text's stylesheets, and finds the declarations that apply to an element. Simple selectors (`span.bar`,
//! `#a`) are matched exactly. Of a complex selector (`div > span`) only the last part is matched, so its rule is
//! refused if it would change the text's meaning.

use std::collections::BTreeSet;

use super::{
    Loss,
    style::{self, Style, without_comments},
};
use crate::xml::Element;

/// Selectors with these pseudo-classes are ignored: they concern interaction, or links, which a paper does not have.
const STATES: [&str; 6] = [":hover", ":focus", ":active", ":visited", ":link", "::selection"];

/// The rules of all stylesheets of a text.
#[derive(Debug, Clone, Default)]
pub struct Stylesheet {
    /// Sorted by ascending specificity.
    rules: Vec<Rule>,
    blocks: Vec<String>,
    classes: BTreeSet<String>,
    is_unseen: bool,
    size: usize,
}

#[derive(Debug, Clone, Default)]
struct Rule {
    selector: String,
    element: String,
    id: Option<String>,
    classes: Vec<String>,
    /// Whether the selector requires nothing besides `element`, `id` and `classes`.
    is_exact: bool,
    /// The index of the rule's declarations in `Stylesheet::blocks`.
    block: usize,
}

impl Stylesheet {
    /// Parses CSS. Anything that cannot be parsed is skipped, as in browsers.
    pub fn parse(css: &str) -> Self {
        let css = without_comments(css).replace("<!--", "").replace("-->", "");
        let mut sheet = Self::default();
        let mut is_for_print = false;
        for piece in css.split('}') {
            let mut parts = piece.rsplit('{');
            let (Some(block), Some(selectors)) = (parts.next(), parts.next()) else {
                // The end of a group of rules, such as `@media`.
                is_for_print = false;
                continue;
            };
            is_for_print |= parts.any(|group| group.contains("print") && !group.contains("screen"));
            let selectors = selectors.rsplit(';').next().unwrap_or_default().trim();
            if !is_for_print && !selectors.starts_with('@') {
                sheet.add(selectors, block);
            }
        }
        let strength = |rule: &Rule| (rule.id.is_some(), rule.classes.len(), !rule.element.is_empty());
        sheet.rules.sort_by_key(strength);
        sheet
    }

    /// Returns a placeholder for a stylesheet that is referenced but unavailable, because a file is checked without its
    /// package. It is assumed to define every class.
    pub(crate) fn unseen() -> Self {
        Self {
            is_unseen: true,
            ..Self::default()
        }
    }

    fn add(&mut self, selectors: &str, block: &str) {
        for selector in selectors.split(',').map(str::trim) {
            let names = selector.split('.').skip(1).map(|rest| name_at(rest).to_owned());
            self.classes.extend(names);
            if !selector.is_empty() && !STATES.iter().any(|state| selector.contains(state)) {
                self.size += 1 + (selector.len() + block.len()) / 64;
                self.rules.push(Rule::of(selector, self.blocks.len()));
            }
        }
        self.blocks.push(block.to_owned());
    }

    /// Returns the maximum cost of applying the stylesheet to one element, in the steps that `STEPS_MAX` limits.
    pub(super) fn size(&self) -> usize {
        self.size
    }

    pub(super) fn defines(&self, class: &str) -> bool {
        self.is_unseen || self.classes.contains(class)
    }

    /// Applies the declarations that match `element` to `style`. The root of a text also matches `html` and `body`.
    pub(super) fn apply(
        &self,
        element: &Element,
        classes: &[&str],
        is_root: bool,
        style: &mut Style,
    ) -> Result<(), Loss> {
        for rule in self
            .rules
            .iter()
            .filter(|rule| rule.reaches(element, classes, is_root))
        {
            let block = &self.blocks[rule.block];
            if rule.is_exact {
                style.declare_all(element, block)?;
                continue;
            }
            let mut changed = style.clone();
            changed.declare_all(element, block)?;
            if !changed.means_the_same_as(style) {
                return Err(style::loss(element, &rule.selector, block.trim()));
            }
        }
        Ok(())
    }
}

impl Rule {
    fn of(selector: &str, block: usize) -> Self {
        let last = selector
            .rsplit([' ', '\n', '\t', '>', '+', '~'])
            .next()
            .unwrap_or_default();
        let simple = last.split([':', '[']).next().unwrap_or_default();
        let after = |sign| simple.split(sign).skip(1).map(|rest| name_at(rest).to_owned());
        let is_root = selector == ":root";
        Self {
            selector: selector.to_owned(),
            element: if is_root { "html" } else { name_at(simple) }.to_owned(),
            id: after('#').next(),
            classes: after('.').collect(),
            is_exact: is_root || simple.len() == selector.len(),
            block,
        }
    }

    fn reaches(&self, element: &Element, classes: &[&str], is_root: bool) -> bool {
        let is_page = is_root && matches!(self.element.as_str(), "html" | "body");
        let is_named = self.element.is_empty() || self.element.eq_ignore_ascii_case(&element.name);
        (is_page || is_named)
            && (self.id.is_none() || self.id.as_deref() == element.attribute("id"))
            && self.classes.iter().all(|class| classes.contains(&class.as_str()))
    }
}

impl Style {
    /// Returns whether the two styles differ at most in layout and colours.
    fn means_the_same_as(&self, other: &Self) -> bool {
        let switched_on = |style: &Self| {
            let tags = style.emphasis.iter().filter(|(_, is_on)| **is_on);
            tags.map(|(tag, _)| *tag).collect::<Vec<_>>()
        };
        let (text, other_text) = (&self.text, &other.text);
        (self.is_hidden, self.numbering) == (other.is_hidden, other.numbering)
            && (&text.font, text.case, &text.if_text)
                == (&other_text.font, other_text.case, &other_text.if_text)
            && switched_on(self) == switched_on(other)
    }
}

/// Returns the CSS name at the start of `text`.
fn name_at(text: &str) -> &str {
    let is_end = |c: char| !c.is_alphanumeric() && !matches!(c, '-' | '_');
    text.split(is_end).next().unwrap_or_default()
}
