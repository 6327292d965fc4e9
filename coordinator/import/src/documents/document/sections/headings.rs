//! Which lines are headings, and the name and markers of the section below them.

use super::{Reader, State};
use crate::{
    documents::{
        blocks::Line,
        document::{
            kinds::{Heading, Kind, UNSTYLED},
            words::{self, after_word},
        },
    },
    fault::excerpt,
};

impl Reader<'_> {
    /// Whether a prominent line is a heading. Within an explanation it takes more, because candidates see a section's name.
    pub(super) fn is_heading(&self, at: usize) -> bool {
        let restarts = matches!(self.outline.kinds.get(at + 1), Some(Kind::Labelled(next)) if next.name.number() == Some(1));
        let is_particular =
            after_word(self.outline.text(at), words::PARTICULARS).is_some() && self.count == 0;
        !self.has_heading_styles
            && !is_particular
            && match self.state {
                State::Preamble | State::BelowQuestion => true,
                State::BelowHeading => self.pending.is_empty() || self.count == 0,
                State::Remark => restarts,
                State::Passage => false,
            }
    }

    pub(super) fn heading(&mut self, level: u8, line: &Line) -> Result<(), String> {
        let refused = |why: &str| format!("the heading `{}`: {why}", excerpt(&line.text));
        let mut heading = Heading::read(&line.text).map_err(|why| refused(&why))?;
        if let Some(loss) = &line.loss {
            self.fault = Some(refused(loss));
        }
        let is_second_line =
            level == UNSTYLED && self.state == State::BelowHeading && self.pending.is_empty();
        // `Part I` above `Pedagogy` is one heading, but a title above it is none.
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
            if heading.name.is_empty() {
                heading.name.clone_from(&above.name);
            } else if first_line.is_some() {
                heading.name = format!("{}: {}", above.name, heading.name);
            }
        }
        if heading
            .name
            .chars()
            .nth(crate::question::limits::SECTION_CHARS_MAX)
            .is_some()
        {
            return Err(refused(
                "it is too long for a section's name; shorten it, or give it the style Normal",
            ));
        }
        self.headings.push((level, heading));
        self.is_new_section = true;
        // A passage may have a title between its directions and its text.
        if self.state != State::Passage || self.range.is_none() {
            if self.state != State::BelowQuestion {
                self.skip_pending();
            }
            self.enter(State::BelowHeading);
            (self.passage, self.range) = (None, None);
        }
        Ok(())
    }
}
