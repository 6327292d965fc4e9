//! Decides which lines are headings, and derives the name and markers of the section below them.

use super::{Reader, State};
use crate::{
    documents::{
        blocks::{Line, Style, text_of},
        decisions::Role,
        document::{
            kinds::{Heading, Kind, UNSTYLED},
            shape::first_word,
            words::{self, after_word},
        },
    },
    fault::excerpt,
    question::limits::SECTION_CHARS_MAX,
};

/// The maximum number of words in a line in a caseless script, such as Devanagari, for it to count as a section's name
/// rather than the end of an explanation.
const NAME_WORDS_MAX: usize = 2;

/// Returns whether `line` looks like a sibling of the earlier `heading`. It must be formatted alike, and either begin
/// with the same word or be a bare name, such as `Social Studies`.
fn is_like(line: &Line, heading: &Line) -> bool {
    let is_capitals =
        |line: &Line| line.text.contains(char::is_uppercase) && !line.text.contains(char::is_lowercase);
    let is_titled = |word: &str| word.starts_with(char::is_uppercase) || ["and", "of", "&"].contains(&word);
    let parts = || line.text.split_whitespace();
    let is_name = (parts().nth(NAME_WORDS_MAX).is_none() && !line.text.is_ascii() || parts().all(is_titled))
        && line
            .text
            .chars()
            .all(|one| words::is_letter(one) || " &".contains(one))
        && !words::mentions(&line.text, words::ANSWER)
        && !words::mentions(&line.text, words::OPTION);
    line.styles().next() == heading.styles().next()
        && is_capitals(line) == is_capitals(heading)
        && (first_word(&line.text) == first_word(&heading.text)
            || is_name && (line.is_all(Style::BOLD) || is_capitals(line)))
}

impl Reader<'_> {
    /// Returns whether a line that might be a heading (short, and bold or after a blank line) really is one. Within an
    /// explanation the evidence must be stronger, because candidates see a section's name.
    pub(super) fn is_heading(&self, at: usize, line: &Line) -> bool {
        let is_last = matches!(
            self.outline.kinds.get(at + 1),
            Some(Kind::Labelled(_) | Kind::Passage | Kind::Instructions)
        ) && at > 0
            && !self.outline.text(at - 1).ends_with(words::is_colon);
        // An explanation may end by repeating the text of the right option.
        let above = self
            .document
            .sections
            .last()
            .and_then(|section| section.questions.last()?.split.as_ref());
        let mut options = above.iter().flat_map(|split| &split.options);
        let is_last =
            is_last && !options.any(|option| text_of(&option.blocks).eq_ignore_ascii_case(&line.text));
        let restarts = matches!(self.outline.kinds.get(at + 1), Some(Kind::Labelled(next)) if next.name.number() == Some(1));
        let is_particular =
            after_word(self.outline.text(at), words::PARTICULARS).is_some() && self.count == 0;
        !self.has_heading_styles
            && !is_particular
            && match self.state {
                State::Preamble | State::BelowQuestion => true,
                State::BelowHeading => self.pending.is_empty() || self.count == 0,
                State::Remark => {
                    restarts || is_last && self.assumed.last().is_some_and(|heading| is_like(line, heading))
                }
                State::Passage => false,
            }
    }

    /// Starts a new section at the heading `line`. A fault in the name refuses only the first question below it. A
    /// fault in a marker refuses all its questions, because they could reach the wrong candidates.
    pub(super) fn heading(&mut self, mut level: u8, line: &Line) {
        self.source.roles[line.at] = Role::Heading;
        let refused = |why: &str| format!("the heading `{}`: {why}", excerpt(&line.text));
        let mut heading = Heading::read(&line.text).unwrap_or_else(|why| Heading {
            name: excerpt(&line.text),
            fault: Some(refused(&why)),
            ..Heading::default()
        });
        if let Some(loss) = &line.loss {
            self.fault = Some(refused(loss));
        }
        if line.said.is_some() && self.state != State::BelowHeading {
            // A heading that the setter marked ends the section above, and inherits none of its markers.
            level = self.headings.last().map_or(level, |(above, _)| *above);
        }
        let is_second_line =
            level == UNSTYLED && self.state == State::BelowHeading && self.pending.is_empty();
        // `Part I` directly above `Pedagogy` forms one heading with it, but a title directly above a heading does not.
        let first_line = self.headings.pop_if(|(own, above)| {
            let is_section = |heading: &Heading| {
                after_word(&heading.name, words::SECTION).is_some()
                    || heading.elective.is_some()
                    || heading.is_only
            };
            is_second_line
                && *own == UNSTYLED
                && is_section(above)
                && after_word(&heading.name, words::SECTION).is_none()
        });
        self.headings.retain(|(own, _)| *own < level);
        if let Some((_, above)) = first_line.as_ref().or(self.headings.last()) {
            heading.elective = heading.elective.or_else(|| above.elective.clone());
            heading.is_only |= above.is_only;
            heading.fault = heading.fault.or_else(|| above.fault.clone());
            if heading.name.is_empty() {
                heading.name.clone_from(&above.name);
            } else if first_line.is_some() {
                heading.name = format!("{}: {}", above.name, heading.name);
            }
        }
        if let Some((end, _)) = heading.name.char_indices().nth(SECTION_CHARS_MAX) {
            heading.name.truncate(end);
            let why = "it is too long for a section's name; shorten it, give it the style Normal, or say in the console what it is";
            self.fault = self
                .fault
                .take()
                .or_else(|| line.said.is_none().then(|| refused(why)));
        }
        heading.above = self
            .headings
            .iter()
            .chain(&first_line)
            .map(|(_, above)| above.name.clone())
            .collect();
        self.headings.push((level, heading));
        self.is_new_section = true;
        // A passage may have a title between its directions and its text.
        if self.state != State::Passage || self.range.is_none() {
            self.enter(State::BelowHeading);
            (self.passage, self.range) = (None, None);
        }
    }
}
