//! Decides whether to trust an unknown font. A pre-Unicode legacy font draws another script's letters in place of Latin
//! ones, so its underlying text is gibberish. If the text in a font is English, the font can be trusted to draw what
//! was typed.

use std::{
    collections::{BTreeMap, BTreeSet},
    rc::Rc,
};

use super::styles::Properties;

const ENGLISH: &str = "the of which what who how and these this that are was with from following answer";
/// The maximum number of unknown fonts whose text is sampled.
const FONTS_MAX: usize = 20;
const SAMPLE_BYTES_MAX: usize = 16 * 1024;

#[derive(Default)]
pub(super) struct Fonts {
    samples: BTreeMap<Rc<str>, String>,
    pub(super) trusted: BTreeSet<Rc<str>>,
}

fn is_english(text: &str) -> bool {
    let words: Vec<String> = text.split_whitespace().map(str::to_lowercase).collect();
    let common: Vec<&String> = words
        .iter()
        .filter(|word| ENGLISH.split(' ').any(|own| own == *word))
        .collect();
    common.iter().any(|word| *word != common[0]) && common.len() * 15 >= words.len()
}

impl Fonts {
    /// Like [`Properties::draw`], but samples the text of unknown fonts and accepts text in trusted ones. Trust covers
    /// only ASCII and common punctuation, because a font for two scripts has its other script above ASCII.
    pub(super) fn draw(&mut self, text: &str, properties: &Properties) -> Result<String, String> {
        let drawn = properties.draw(text);
        let is_doubted = |font: &Rc<str>| drawn.is_err() && qti::markup::draw(font, "a").is_err();
        let Some(font) = properties.font.clone().filter(is_doubted) else {
            return drawn;
        };
        if self.trusted.contains(&font)
            && text
                .chars()
                .all(|one| one.is_ascii() || "\u{a0}‘’“”–—…".contains(one))
        {
            let mut plain = properties.clone();
            plain.font = None;
            return plain.draw(text);
        }
        if self.samples.len() < FONTS_MAX || self.samples.contains_key(&font) {
            let sample = self.samples.entry(font).or_default();
            if sample.len() < SAMPLE_BYTES_MAX {
                sample.extend([text, " "]);
            }
        }
        drawn
    }

    /// Marks the fonts whose sampled text is English as trusted. Returns whether there are any.
    pub(super) fn trust_english(&mut self) -> bool {
        let english = self.samples.iter().filter(|(_, sample)| is_english(sample));
        self.trusted = english.map(|(font, _)| Rc::clone(font)).collect();
        !self.trusted.is_empty()
    }
}
