//! Converts a batch of cards to the JSON that the Typst template reads.

use card_format::{
    AdmitCard, CardText, Heading, qr,
    words::{self, Words},
};
use serde::Serialize;

use super::{Fit, Photos, PressError};
use crate::{
    fonts::{self, Fonts},
    soft_break::with_soft_breaks,
};

/// The maximum number of letters in a word without a break, on a full-width line. `NARROW_LETTERS_MAX` is the same for
/// a quarter-width line.
const WIDE_LETTERS_MAX: usize = 20;
const NARROW_LETTERS_MAX: usize = 14;
/// The maximum number of letters without a break in a web address or contact detail. It is higher than for other words,
/// so that most addresses can be copied whole.
const ADDRESS_LETTERS_MAX: usize = 44;

#[derive(Serialize)]
struct Batch<'a> {
    title: &'static str,
    language: &'static str,
    fonts: Vec<Family<'a>>,
    words: &'static Words,
    instructions: Vec<String>,
    is_fitted: bool,
    /// The candidate numbers that have a photo. `None` if the cards have no frame for one.
    photos: Option<Vec<String>>,
    cards: Vec<Face>,
}

/// A font family. If `covers` is set, the family is used only for that class of characters.
#[derive(Serialize)]
struct Family<'a> {
    name: &'a str,
    covers: Option<&'static str>,
}

/// One card's texts and QR codes, ready for typesetting.
#[derive(Serialize)]
struct Face {
    text: CardText,
    /// One QR code for each of `text.sign_ins`.
    codes: Vec<QrCode>,
}

#[derive(Serialize)]
struct QrCode {
    url: String,
    qr: String,
}

pub(super) fn batch(
    heading: &Heading,
    cards: &[AdmitCard],
    photos: Option<&Photos>,
    fonts: &Fonts,
    fit: Fit,
) -> Result<Vec<u8>, PressError> {
    let words = words::of(heading.language);
    let instructions = if heading.instructions.is_empty() {
        words.instructions.map(str::to_owned).to_vec()
    } else {
        let lines = heading.instructions.iter();
        lines
            .map(|line| with_soft_breaks(line, WIDE_LETTERS_MAX))
            .collect()
    };
    let faces = cards.iter().map(|card| face(card, heading));
    let batch = Batch {
        title: words.admit_card,
        language: heading.language.tag(),
        fonts: families(fonts),
        words,
        instructions,
        is_fitted: fit == Fit::Shrunk,
        photos: photos.map(|all| all.keys().map(u32::to_string).collect()),
        cards: faces.collect::<Result<_, _>>()?,
    };
    serde_json::to_vec(&batch).map_err(|error| PressError::Typeset(error.to_string()))
}

/// Orders the font families for Typst. Devanagari characters go to a Devanagari font first, because a conjunct breaks
/// if its parts come from different fonts. Other characters use the other fonts first, and then any font.
fn families(fonts: &Fonts) -> Vec<Family<'_>> {
    let (devanagari, other): (Vec<&str>, Vec<&str>) = fonts
        .families()
        .into_iter()
        .partition(|family| fonts.is_devanagari(family));
    let covering = devanagari.iter().map(|name| Family {
        name,
        covers: Some(fonts::DEVANAGARI_CLASS),
    });
    let any = other.iter().chain(&devanagari);
    covering
        .chain(any.map(|name| Family { name, covers: None }))
        .collect()
}

fn face(card: &AdmitCard, heading: &Heading) -> Result<Face, PressError> {
    let mut text = CardText::of(card, heading.language).ok_or(PressError::When)?;
    let codes = text.sign_ins.iter().map(|fact| {
        let qr = qr::svg(&fact.value).ok_or(PressError::Address(card.number))?;
        Ok(QrCode {
            url: fact.value.clone(),
            qr,
        })
    });
    let codes = codes.collect::<Result<Vec<_>, PressError>>()?;
    for fact in text.exams.iter_mut().flat_map(|exam| &mut exam.details) {
        fact.value = with_soft_breaks(&fact.value, NARROW_LETTERS_MAX);
    }
    let mut contact = std::mem::take(&mut text.contact);
    for fact in &mut contact {
        fact.value = with_soft_breaks(&fact.value, ADDRESS_LETTERS_MAX);
    }
    text.edit(|text| *text = with_soft_breaks(text, WIDE_LETTERS_MAX));
    text.contact = contact;
    let letters_max = if codes.len() == 1 {
        ADDRESS_LETTERS_MAX
    } else {
        WIDE_LETTERS_MAX
    };
    for (fact, code) in text.sign_ins.iter_mut().zip(&codes) {
        fact.value = with_soft_breaks(&code.url, letters_max);
    }
    Ok(Face { text, codes })
}
