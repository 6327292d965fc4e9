//! A text of a question, both as the file writes it and in the form that may be shown. That form is plain text or a
//! sanitised fragment, computed once on construction. Nothing else from an untrusted file ever reaches a page.

use std::sync::Arc;

use super::AttachedFile;
use crate::{
    markup::raw_text,
    sanitise::{self, Fragment},
    text::spaces,
};

/// The maximum length of one passage as written. Markup counts, except for `data:` pictures and the tags of formulas.
pub const PASSAGE_CHARS_MAX: usize = 20_000;
/// The maximum number of characters of formula tags that are exempt from [`PASSAGE_CHARS_MAX`]. MathML needs ten or
/// more for each letter.
const FORMULA_MARKUP_CHARS_MAX: usize = 100_000;

/// The markup language of a text.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Markup {
    /// Plain text, shown literally.
    Plain,
    /// HTML, which is sanitised before it is shown.
    Html,
    /// Markdown, which is delivered only if it uses no markup.
    Markdown,
    /// Moodle's own format: HTML in which line breaks are shown.
    Moodle,
}

/// A text as written in a file, with its safe form for display.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Passage {
    markup: Markup,
    written: Arc<str>,
    files: Vec<AttachedFile>,
    shown: Shown,
}

/// The form of a [`Passage`] that is safe to show.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Shown {
    /// Text without any markup.
    Plain(String),
    /// Sanitised HTML.
    Html(Fragment),
    /// Markdown that uses markup, which cannot be rendered.
    Unrendered,
}

/// Why a text is refused.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum PassageFault {
    /// The text has more than [`PASSAGE_CHARS_MAX`] characters.
    #[error("the text has {held} characters, at most {PASSAGE_CHARS_MAX} are read; shorten it")]
    TooLong {
        /// The number of characters in the text.
        held: usize,
    },
    /// The text has too many HTML elements, or they are nested too deeply.
    #[error("the text has too many or too deeply nested HTML elements; simplify it")]
    TooNested,
    /// The text contains the control character with this code.
    #[error("the text holds a control character (code {0}); remove it")]
    ControlCharacter(u32),
}

impl Passage {
    /// Validates and sanitises a text, and extracts its embedded pictures.
    pub fn new(markup: Markup, written: &str) -> Result<Self, PassageFault> {
        if !matches!(markup, Markup::Html | Markup::Moodle) || !written.contains("data:") {
            return Self::without_files(markup, written);
        }
        let (text, pictures) = sanitise::extract_pictures(written);
        let file = |(name, content): (String, Vec<u8>)| AttachedFile {
            name,
            bytes: content.len(),
            content: content.into(),
        };
        Ok(Self {
            written: written.into(),
            files: pictures.into_iter().map(file).collect(),
            ..Self::without_files(markup, &text)?
        })
    }

    fn without_files(markup: Markup, written: &str) -> Result<Self, PassageFault> {
        let mut held = written.chars().count();
        if held > PASSAGE_CHARS_MAX && matches!(markup, Markup::Html | Markup::Moodle) {
            held -= sanitise::formula_markup_chars(written).min(FORMULA_MARKUP_CHARS_MAX);
        }
        if held > PASSAGE_CHARS_MAX {
            return Err(PassageFault::TooLong { held });
        }
        let control = written
            .chars()
            .find(|c| c.is_control() && !matches!(c, '\n' | '\t'));
        if let Some(control) = control {
            return Err(PassageFault::ControlCharacter(u32::from(control)));
        }
        Ok(Self {
            markup,
            written: written.into(),
            files: Vec::new(),
            shown: shown(markup, written)?,
        })
    }

    /// Creates a plain passage from a table cell without validation. The limit on cells already keeps it short enough.
    pub(crate) fn of_cell(text: String) -> Self {
        Self {
            markup: Markup::Plain,
            shown: Shown::Plain(spaces::kept(&text)),
            written: text.into(),
            files: Vec::new(),
        }
    }

    /// Returns the markup language of the text.
    pub fn markup(&self) -> Markup {
        self.markup
    }

    /// Returns the unsanitised text as the file writes it. It must never be put on a page.
    pub fn written(&self) -> &str {
        &self.written
    }

    /// Returns the form that is safe to show.
    pub fn shown(&self) -> &Shown {
        &self.shown
    }

    /// Returns whether there is nothing to read or see.
    pub fn is_empty(&self) -> bool {
        match &self.shown {
            Shown::Plain(text) => text.trim().is_empty(),
            Shown::Html(fragment) => fragment.is_empty(),
            Shown::Unrendered => self.written.trim().is_empty(),
        }
    }

    /// Returns a form for comparing texts: the shown text or HTML, with the spacing that candidates see.
    pub fn sense(&self) -> String {
        let text = match &self.shown {
            Shown::Plain(text) if text.contains('\n') || text.contains("\u{a0}\u{a0}") => {
                return text.clone();
            }
            Shown::Plain(text) => text.as_str(),
            Shown::Html(fragment) => fragment.html(),
            Shown::Unrendered => &self.written,
        };
        let words: Vec<&str> = text.split_whitespace().collect();
        words.join(" ")
    }

    /// Returns the text without its HTML markup. Unrendered Markdown is returned as written.
    pub fn text(&self) -> String {
        match &self.shown {
            Shown::Plain(text) => text.clone(),
            Shown::Html(fragment) => fragment.text(),
            Shown::Unrendered => self.written.to_string(),
        }
    }

    /// Returns the pictures that were embedded in the text as `data:` URLs.
    pub(crate) fn files(&self) -> &[AttachedFile] {
        &self.files
    }

    /// Returns the images that the text shows.
    pub fn images(&self) -> Vec<sanitise::Image> {
        match &self.shown {
            Shown::Html(fragment) => fragment.images(),
            Shown::Plain(_) | Shown::Unrendered => Vec::new(),
        }
    }
}

fn shown(markup: Markup, written: &str) -> Result<Shown, PassageFault> {
    let has_markup = written.contains(['<', '&']);
    let shown = match markup {
        Markup::Plain => Shown::Plain(spaces::kept(written)),
        Markup::Markdown => markdown(written).map_or(Shown::Unrendered, Shown::Plain),
        Markup::Moodle if !has_markup || !raw_text::uses_html(written) => Shown::Plain(spaces::kept(written)),
        Markup::Html if !has_markup => {
            let words: Vec<&str> = written.split_ascii_whitespace().collect();
            Shown::Plain(words.join(" "))
        }
        Markup::Html => Shown::Html(sanitise::fragment(written).ok_or(PassageFault::TooNested)?),
        Markup::Moodle => Shown::Html(sanitise::fragment_with_lines(written).ok_or(PassageFault::TooNested)?),
    };
    Ok(shown)
}

/// Converts Markdown that uses no markup to plain text. `None` if it may use some.
fn markdown(written: &str) -> Option<String> {
    let is_plain_line = |line: &str| {
        let starts_a_block = |text: &str| {
            let number = text.trim_start_matches(|c: char| c.is_ascii_digit());
            text.starts_with(['#', '>', '-', '+', '=', '~', '|'])
                || (number.len() < text.len() && number.starts_with(['.', ')']))
        };
        !line.starts_with("    ") && !line.starts_with('\t') && !starts_a_block(line.trim_start())
    };
    let has_inline = written.contains(['*', '_', '`', '[', '<', '&', '\\']);
    if has_inline || !written.lines().all(is_plain_line) {
        return None;
    }
    let mut text = String::new();
    for line in written.lines() {
        text.push_str(line.trim());
        // In Markdown a line break is kept only after two trailing spaces. Otherwise it becomes a space.
        text.push(if line.is_empty() || line.ends_with("  ") {
            '\n'
        } else {
            ' '
        });
    }
    Some(text.trim().to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shown(markup: Markup, written: &str) -> Shown {
        Passage::new(markup, written).unwrap().shown().clone()
    }

    #[test]
    fn text_without_markup_is_plain_however_it_is_declared() {
        let plain = |text: &str| Shown::Plain(text.to_owned());
        assert_eq!(shown(Markup::Plain, "a < b\nc"), plain("a < b\nc"));
        assert_eq!(shown(Markup::Moodle, "a\nb"), plain("a\nb"));
        assert_eq!(shown(Markup::Html, " a\n b"), plain("a b"));
        assert_eq!(shown(Markup::Markdown, "a\nb  \nc"), plain("a b\nc"));
    }

    #[test]
    fn markdown_with_markup_is_not_shown_as_if_it_had_none() {
        for text in [
            "a *b*",
            "# a",
            "- a",
            "1. a",
            "x\n    code",
            "[a](b)",
            "a_b",
            "`a`",
            "<b>",
        ] {
            assert_eq!(shown(Markup::Markdown, text), Shown::Unrendered, "{text}");
        }
    }

    #[test]
    fn a_text_beyond_the_bounds_is_refused() {
        let long = "x".repeat(PASSAGE_CHARS_MAX + 1);
        assert!(matches!(
            Passage::new(Markup::Plain, &long),
            Err(PassageFault::TooLong { .. })
        ));
        let deep = "<div>".repeat(500);
        assert_eq!(Passage::new(Markup::Html, &deep), Err(PassageFault::TooNested));
        assert_eq!(
            Passage::new(Markup::Plain, "a\u{7}"),
            Err(PassageFault::ControlCharacter(7))
        );
    }
}
