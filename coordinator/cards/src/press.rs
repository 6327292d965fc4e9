//! Typesets cards into a PDF with Typst. The typesetter sees only the card's template, the data and the photos, all in
//! memory. It cannot open files or use the network.

mod data;
mod world;

use std::{
    collections::BTreeMap,
    sync::atomic::{AtomicUsize, Ordering},
};

use card_format::{AdmitCard, CardText, Heading, qr, words};
use typst::{
    Library, LibraryExt, diag::SourceDiagnostic, ecow::EcoVec, foundations::Bytes, syntax::Source,
    utils::LazyHash,
};
use typst_layout::PagedDocument;
use typst_pdf::PdfOptions;

use self::world::BatchWorld;
use crate::{
    fonts::{FontError, Fonts, TextUse},
    photo::Photo,
};

/// The photos of one document, by candidate number.
pub type Photos = BTreeMap<u32, Photo>;

pub const CARDS_PER_DOCUMENT_MAX: usize = 1_000;

/// The maximum number of instruction lines on a card. With [`INSTRUCTION_CHARS_MAX`], it keeps them within the page.
pub const INSTRUCTIONS_MAX: usize = 10;
pub const INSTRUCTION_CHARS_MAX: usize = 250;

/// Typst's cache is evicted after this many cards. A document of at least this size clears the whole cache. Smaller
/// documents evict only the entries unused since the previous eviction, so what all cards share stays cached.
const CARDS_REMEMBERED: usize = 16;

#[derive(Debug, thiserror::Error)]
pub enum PressError {
    #[error(transparent)]
    Font(#[from] FontError),
    #[error(
        "the address of candidate {0} is empty or too long for a QR code; give a shorter one with --address"
    )]
    Address(u32),
    /// A sitting's time is outside the range of the calendar.
    #[error("the sitting's times are not moments of any calendar; list the sittings and correct them")]
    When,
    #[error(
        "instructions are at most {INSTRUCTIONS_MAX} lines of at most {INSTRUCTION_CHARS_MAX} characters; shorten them"
    )]
    Instructions,
    #[error(
        "the card of candidate {0} does not fit its page: shorten its longest texts, the titles or the instructions"
    )]
    Overflow(u32),
    #[error("the cards cannot be typeset: {0}")]
    Typeset(String),
}

/// The typesetter, which turns cards into PDF documents.
pub struct Press {
    fonts: Fonts,
    library: LazyHash<Library>,
    form: Source,
    /// The number of cards typeset so far in documents of fewer than [`CARDS_REMEMBERED`] cards.
    small_cards: AtomicUsize,
}

/// How a card that is longer than its page is handled.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Fit {
    /// The card overflows onto another page. This is tried first, because few cards overflow and measuring each would
    /// double the work.
    Natural,
    Shrunk,
}

impl Press {
    pub fn new(fonts: Fonts) -> Self {
        Self {
            fonts,
            library: LazyHash::new(Library::default()),
            form: world::form(),
            small_cards: AtomicUsize::new(0),
        }
    }

    /// Checks that the texts which appear on every card can be typeset.
    pub fn check_heading(&self, heading: &Heading) -> Result<(), PressError> {
        let too_long = |line: &String| line.chars().count() > INSTRUCTION_CHARS_MAX;
        if heading.instructions.len() > INSTRUCTIONS_MAX || heading.instructions.iter().any(too_long) {
            return Err(PressError::Instructions);
        }
        let own = words::of(heading.language)
            .texts()
            .map(|text| (text, TextUse::Everywhere));
        let given = heading
            .instructions
            .iter()
            .map(|text| (text.as_str(), TextUse::Everywhere));
        Ok(self.fonts.check(own.chain(given))?)
    }

    /// Checks that a card can be typeset, without typesetting it.
    pub fn check(&self, heading: &Heading, card: &AdmitCard) -> Result<(), PressError> {
        let mut text = CardText::of(card, heading.language).ok_or(PressError::When)?;
        if text.sign_ins.is_empty()
            || text
                .sign_ins
                .iter()
                .any(|fact| fact.value.len() > qr::ADDRESS_BYTES_MAX)
        {
            return Err(PressError::Address(card.number));
        }
        let mut all = [text.zone, text.keep, text.paste_photo].concat();
        text.edit(|text| all.push_str(text));
        Ok(self
            .fonts
            .check([(all.as_str(), TextUse::Candidate(card.number))].into_iter())?)
    }

    /// Typesets the cards as one PDF, with a page each. If `photos` is given, every card has a photo frame.
    pub fn pdf(
        &self,
        heading: &Heading,
        cards: &[AdmitCard],
        photos: Option<&Photos>,
    ) -> Result<Vec<u8>, PressError> {
        let mut document = self.set(heading, cards, photos, Fit::Natural)?;
        if document.pages().len() != cards.len() {
            drop(document);
            document = self.set(heading, cards, photos, Fit::Shrunk)?;
        }
        if document.pages().len() != cards.len() {
            return Err(self.overflow(heading, cards, photos)?);
        }
        // Tag only a single card, which its candidate may open with a screen reader. In a file for printing, tags would
        // be most of the bytes.
        let options = PdfOptions {
            tagged: cards.len() == 1,
            ..PdfOptions::default()
        };
        let pdf = typst_pdf::pdf(&document, &options).map_err(|errors| refused(&errors));
        if cards.len() >= CARDS_REMEMBERED {
            typst::comemo::evict(0);
        } else if self.small_cards.fetch_add(cards.len(), Ordering::Relaxed) % CARDS_REMEMBERED + cards.len()
            >= CARDS_REMEMBERED
        {
            typst::comemo::evict(1);
        }
        pdf
    }

    fn set(
        &self,
        heading: &Heading,
        cards: &[AdmitCard],
        photos: Option<&Photos>,
        fit: Fit,
    ) -> Result<PagedDocument, PressError> {
        let batch = data::batch(heading, cards, photos, &self.fonts, fit)?;
        let desk = BatchWorld::new(self, Bytes::new(batch), photos);
        typst::compile(&desk).output.map_err(|errors| refused(&errors))
    }

    /// Finds by bisection a card that takes more than one page, and returns the error that names it.
    fn overflow(
        &self,
        heading: &Heading,
        mut cards: &[AdmitCard],
        photos: Option<&Photos>,
    ) -> Result<PressError, PressError> {
        while cards.len() > 1 {
            let (first, second) = cards.split_at(cards.len() / 2);
            let is_first = self.set(heading, first, photos, Fit::Shrunk)?.pages().len() != first.len();
            cards = if is_first { first } else { second };
        }
        Ok(PressError::Overflow(cards.first().map_or(0, |card| card.number)))
    }
}

/// Converts Typst's first diagnostic to an error. Diagnostics concern the template, and never a card's contents.
fn refused(errors: &EcoVec<SourceDiagnostic>) -> PressError {
    let first = errors.first().map(|error| error.message.to_string());
    PressError::Typeset(first.unwrap_or_default())
}

#[cfg(test)]
mod tests;
