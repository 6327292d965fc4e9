//! Parses questions in GIFT, the text format of Moodle and other programs. `parikshactl paper check` calls it.
//!
//! It supports question names, the markups `[html]`, `[moodle]`, `[plain]` and `[markdown]`, escapes
//! (`\~ \= \# \{ \} \: \\ \n`), categories, and comments with tags and marks. The question types are single and
//! multiple choice with weights, true/false, short text, numbers with tolerances and ranges, matching, essays, and
//! descriptions. Answers may be embedded in the stem. Only general feedback is kept.
//!
//! As in Moodle, a question ends at a blank line, and its answers' braces must be closed before that. If a blank line
//! is missing, the questions are still read if their `::name::` separates them. Otherwise each of them is refused with
//! its own error.

mod answer;
mod answers;
mod blocks;
mod formulas;
mod numbers;
mod remains;
mod rich;
mod signs;
mod starts;

use crate::{
    draft::{Draft, Interaction, Markup, Passage, PassageFault, Passages},
    drafts::{Drafts, Reason, Refusal, refused_question},
    files::text_file,
    markup::raw_text::Topic,
    text::numbering,
};
use blocks::{Block, Entry};
use rich::LocatedFault;
pub(crate) use starts::{begins_with_name, category_in};

/// The placeholder that replaces answers embedded in a stem.
const GAP: &str = "_____";

/// Parses a GIFT file whose texts are in `language`.
pub fn read(bytes: &[u8], language: &str) -> Result<Drafts, Refusal> {
    let text = text_file::text(bytes)?;
    text_file::check_markup(text.as_bytes())?;
    let mut drafts = Drafts::default();
    let mut category = None;
    for entry in blocks::entries(&text) {
        match entry {
            Entry::Category(name) => category = Some(name),
            Entry::Question(block) => add(&mut drafts, &block, category.as_deref(), language)?,
        }
    }
    take_numbers_off(&mut drafts.drafts);
    // A file with only categories is still valid GIFT.
    if category.is_some() {
        return Ok(drafts);
    }
    drafts.not_empty()
}

/// Adds the question in `block` to `drafts`. If the block contains several questions, refuses each of them.
fn add(drafts: &mut Drafts, block: &Block, category: Option<&str>, language: &str) -> Result<(), Refusal> {
    let remains = |range, reason: &Reason| {
        remains::of_question(block, range, language, reason).refused(reason.to_string(), category)
    };
    let later = starts::later_starts(&block.text);
    if later.is_empty() {
        drafts.check_room()?;
        let draft = question(block, language).map(|draft| Draft {
            category: category.map(str::to_owned),
            ..draft
        });
        if let Err((_, reason)) = &draft {
            drafts.remains.push(remains(0..block.text.len(), reason));
        }
        let refused = |(place, reason)| refused_question(block.line_at(place), &block.name_at(0), &reason);
        drafts.add(draft.map_err(refused));
        return Ok(());
    }
    let reason = Reason::NoBlankLine(block.line_at(0), block.line_at(block.text.len()));
    let ends = later.iter().copied().chain([block.text.len()]);
    for (start, end) in std::iter::once(0).chain(later.iter().copied()).zip(ends) {
        drafts.check_room()?;
        drafts.remains.push(remains(start..end, &reason));
        drafts.add(Err(refused_question(
            block.line_at(start),
            &block.name_at(start),
            &reason,
        )));
    }
    Ok(())
}

fn take_numbers_off(drafts: &mut [Draft]) {
    let stems = drafts.iter().flat_map(|draft| draft.stem.values());
    let without_number = if numbering::are_numbered(stems.map(Passage::written)) {
        numbering::without_number
    } else {
        numbering::without_certain_number
    };
    for stem in drafts.iter_mut().flat_map(|draft| draft.stem.values_mut()) {
        let bare = without_number(stem.written());
        if bare.len() < stem.written().len()
            && let Ok(bare) = Passage::new(stem.markup(), bare)
        {
            *stem = bare;
        }
    }
}

fn question(block: &Block, language: &str) -> Result<Draft, LocatedFault> {
    let text = block.text.as_str();
    let whole = |reason| (0, reason);
    if let Some(place) = category_in(text) {
        return Err((place, Reason::CategoryInText));
    }
    if let Some(line) = block.comment_in_text {
        return Err(whole(Reason::CommentInText(line)));
    }
    let (title, body_from) = rich::title(text).ok_or_else(|| whole(Reason::OpenTitle))?;
    let cut = rich::cut(text, body_from)?;
    signs::check_line_ends(text)?;
    let (markup, mut stem) = rich::rich(cut.before, Markup::Moodle);
    let interaction;
    let mut feedback = None;
    if let Some((from, answers)) = cut.answers {
        let in_answers = |(place, reason)| (from + place, reason);
        let read = answers::read(answers, markup, language).map_err(in_answers)?;
        (interaction, feedback) = (read.interaction, read.feedback);
        if !cut.after.trim().is_empty() {
            stem = format!("{stem} {GAP} {}", rich::written(cut.after, markup));
        }
    } else {
        interaction = Interaction::Description;
    }
    if stem.is_empty() {
        return Err(whole(Reason::NoStem));
    }
    let stem = passage("the question", markup, &stem).map_err(whole)?;
    if let Interaction::Matching(pairs) = &interaction {
        // In GIFT the answer side of a matching pair is plain text, so check it for stray HTML.
        let topic = Topic::of([stem.text()]);
        let checked = pairs
            .iter()
            .try_for_each(|pair| topic.check_html(pair.answer[language].written()));
        checked.map_err(|raw| whole(Reason::Raw("a pair", raw)))?;
    }
    let mut draft = Draft::new(block.line_at(0), texts(language, stem), interaction);
    (draft.title, draft.feedback, draft.tags) = (title, feedback, block.tags.clone());
    if let Some(marks) = &block.marks {
        draft.marks = crate::text::numbers::marks(marks).map_err(|error| whole(Reason::Marks(error)))?;
    }
    Ok(draft)
}

fn passage(part: &'static str, markup: Markup, written: &str) -> Result<Passage, Reason> {
    Passage::new(markup, written).map_err(|fault: PassageFault| Reason::Passage { part, fault })
}

fn texts(language: &str, passage: Passage) -> Passages {
    Passages::from([(language.to_owned(), passage)])
}

#[cfg(test)]
mod block_tests;
#[cfg(test)]
mod file_tests;
#[cfg(test)]
mod tests;
