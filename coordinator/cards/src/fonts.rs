//! The fonts in which cards are typeset: those that the user named, followed by the best installed font for each
//! script. No font is embedded in the program. Every character of a card is checked against them before typesetting, so
//! that missing glyphs are not printed as empty boxes on forty thousand cards.

mod find;

use std::{
    collections::BTreeMap,
    fs::File,
    io::{self, Read},
    path::{Path, PathBuf},
};

use typst::{
    foundations::Bytes,
    text::{Font, FontBook},
    utils::LazyHash,
};

const FONT_BYTES_MAX: u64 = 32 * 1024 * 1024;

/// The maximum number of font files that the user can name.
pub const FONTS_NAMED_MAX: usize = 16;

/// The maximum number of missing characters that an error lists.
const CHARACTERS_NAMED_MAX: usize = 12;

#[derive(Debug, thiserror::Error)]
pub enum FontError {
    #[error("the font {} cannot be read: {error}", .path.display())]
    File { path: PathBuf, error: io::Error },
    #[error("{} is not a font that can be used; name a .ttf or .otf file", .0.display())]
    NotAFont(PathBuf),
    #[error("at most {FONTS_NAMED_MAX} fonts can be named")]
    TooMany,
    #[error(
        "no font was found on this machine; install one (on Debian: apt-get install fonts-noto-core) or name a file with --font"
    )]
    None,
    #[error(
        "no font here has the {script} characters {characters} (first needed {place}); install one (on Debian: apt-get install {package}) or name a file with --font"
    )]
    Missing {
        /// The name of the writing system, for the message.
        script: &'static str,
        characters: String,
        /// A description of where the first missing character is used.
        place: String,
        /// The Debian package that provides these characters.
        package: &'static str,
    },
}

pub struct Fonts {
    fonts: Vec<Font>,
    book: LazyHash<FontBook>,
}

/// A regular expression class for Typst that matches Devanagari, its joiners and the dotted circle.
pub(crate) const DEVANAGARI_CLASS: &str =
    "[\\u{900}-\\u{97f}\\u{a8e0}-\\u{a8ff}\\u{1cd0}-\\u{1cff}\\u{200c}\\u{200d}\\u{25cc}]";

/// A letter that every font for Devanagari has.
const DEVANAGARI_LETTER: char = 'क';

/// A writing system. `package` is the Debian package with a font for it, and `holds` tests whether a character belongs
/// to it.
struct Script {
    name: &'static str,
    package: &'static str,
    holds: fn(char) -> bool,
}

const DEVANAGARI: Script = Script {
    name: "Devanagari",
    package: "fonts-noto-core",
    holds: |c| matches!(c, '\u{900}'..='\u{97f}' | '\u{a8e0}'..='\u{a8ff}' | '\u{1cd0}'..='\u{1cff}'),
};

const OTHER: Script = Script {
    name: "other",
    package: "fonts-noto-core",
    holds: |_| true,
};

impl Fonts {
    /// Loads the fonts in `named`, followed by suitable fonts that are installed on this machine.
    pub fn load(named: &[PathBuf]) -> Result<Self, FontError> {
        if named.len() > FONTS_NAMED_MAX {
            return Err(FontError::TooMany);
        }
        let mut fonts = Vec::new();
        for path in named {
            let read = read(path).map_err(|error| FontError::File {
                path: path.clone(),
                error,
            })?;
            let before = fonts.len();
            fonts.extend(Font::iter(Bytes::new(read)));
            if fonts.len() == before {
                return Err(FontError::NotAFont(path.clone()));
            }
        }
        // Skip an installed font that cannot be read.
        let found = find::of_this_machine();
        let found = found.iter().filter_map(|path| read(path).ok());
        fonts.extend(found.flat_map(|bytes| Font::iter(Bytes::new(bytes))));
        Self::of(fonts)
    }

    fn of(fonts: Vec<Font>) -> Result<Self, FontError> {
        if fonts.is_empty() {
            return Err(FontError::None);
        }
        let book = LazyHash::new(FontBook::from_fonts(&fonts));
        Ok(Self { fonts, book })
    }

    /// Returns the font families, in the order in which a character is looked up.
    pub(crate) fn families(&self) -> Vec<&str> {
        let mut families: Vec<&str> = Vec::new();
        for font in &self.fonts {
            let family = font.info().family.as_str();
            if !families.contains(&family) {
                families.push(family);
            }
        }
        families
    }

    /// Whether a font family covers Devanagari.
    pub(crate) fn is_devanagari(&self, family: &str) -> bool {
        let mut of_it = self.fonts.iter().filter(|font| font.info().family == family);
        of_it.any(|font| font.info().coverage.contains(u32::from(DEVANAGARI_LETTER)))
    }

    pub(crate) fn book(&self) -> &LazyHash<FontBook> {
        &self.book
    }

    pub(crate) fn font(&self, index: usize) -> Option<Font> {
        self.fonts.get(index).cloned()
    }

    /// Checks that the fonts have every character of `texts`. Each text comes with its location, for the error message.
    pub(crate) fn check<'a>(&self, texts: impl Iterator<Item = (&'a str, TextUse)>) -> Result<(), FontError> {
        let mut known = BTreeMap::new();
        let mut missing: Vec<(char, TextUse)> = Vec::new();
        for (text, place) in texts {
            for c in text.chars() {
                if !*known.entry(c).or_insert_with(|| self.has(c))
                    && missing.iter().all(|(other, _)| *other != c)
                {
                    missing.push((c, place));
                }
            }
        }
        for script in [&DEVANAGARI, &OTHER] {
            let of_it = missing.iter().filter(|(c, _)| (script.holds)(*c));
            let named: Vec<_> = of_it.take(CHARACTERS_NAMED_MAX).collect();
            if let Some((_, place)) = named.first() {
                let characters = named
                    .iter()
                    .map(|(c, _)| format!("{c} (U+{:04X})", u32::from(*c)));
                return Err(FontError::Missing {
                    script: script.name,
                    characters: characters.collect::<Vec<_>>().join(", "),
                    place: place.to_string(),
                    package: script.package,
                });
            }
        }
        Ok(())
    }

    fn has(&self, c: char) -> bool {
        // Whitespace and zero-width characters are never drawn, so they need no glyph.
        let is_drawn = !c.is_whitespace() && !matches!(c, '\u{200b}'..='\u{200d}' | '\u{2060}' | '\u{feff}');
        !is_drawn
            || self
                .fonts
                .iter()
                .any(|font| font.info().coverage.contains(u32::from(c)))
    }
}

/// Where a text is used on the cards, for an error message.
#[derive(Debug, Clone, Copy)]
pub(crate) enum TextUse {
    Everywhere,
    /// The text is on the card of the candidate with this number.
    Candidate(u32),
}

impl std::fmt::Display for TextUse {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Everywhere => write!(f, "on every card"),
            Self::Candidate(number) => write!(f, "for candidate {number}"),
        }
    }
}

fn read(path: &Path) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    File::open(path)?
        .take(FONT_BYTES_MAX + 1)
        .read_to_end(&mut bytes)?;
    if bytes.len() as u64 > FONT_BYTES_MAX {
        return Err(io::Error::other("it is larger than any font"));
    }
    Ok(bytes)
}

#[cfg(test)]
mod tests;
