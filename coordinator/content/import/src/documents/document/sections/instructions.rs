//! Extracts the instructions above the first question, which candidates are shown. Warns if they promise something that
//! Pariksha does not do.

use super::Reader;
use crate::{
    documents::{
        blocks::{Block, OBJECT, lines, quoted, text_of},
        decisions::Role,
        document::{
            note::Note,
            words::{self, after_word},
        },
    },
    draft::PASSAGE_CHARS_MAX,
};

/// Phrases that begin a paper's instructions when there is no caption from [`words::INSTRUCTIONS`].
const OPENINGS: &str = "n.b|nb|attempt|answer all|answer any|all questions|all the questions|each question|read the following instructions|सर्व प्रश्न|सभी प्रश्न";
const ANY: &str = "attempt any|answer any|solve any|write any|do any|any one of|any two|any three|any four|any five|कोणतेही|कोणतीही|कोणत्याही|किन्हीं|कोई दो|कोई तीन";

impl Reader<'_> {
    /// Moves the instructions from the pending text into the document. Any title above them remains pending.
    pub(super) fn take_instructions(&mut self) {
        let opens = |block: &Block| {
            let text = text_of(std::slice::from_ref(block));
            let text = text.trim_start_matches(|one: char| !words::is_letter(one));
            [words::INSTRUCTIONS, OPENINGS]
                .iter()
                .any(|list| after_word(text, list).is_some())
        };
        let Some(first) = self.pending.iter().position(opens) else {
            return;
        };
        let own = lines(&self.pending[first..]);
        let earlier = self.document.instructions.lines();
        let text = earlier
            .chain(own.iter().map(|line| line.text.as_str()))
            .collect::<Vec<_>>()
            .join("\n");
        // Instructions are plain text, and a formula must not vanish from them unnoticed.
        if text.contains(OBJECT)
            || own.iter().any(|line| line.loss.is_some())
            || text.chars().count() > PASSAGE_CHARS_MAX
        {
            return;
        }
        let blocks = self.pending.split_off(first);
        self.source.set(&blocks, Role::Passage);
        if words::mentions_marks(&text) {
            self.warn(
                &blocks,
                "is shown as the paper's instructions. What it says of marks is not applied",
            );
        }
        self.document.instructions = text;
    }

    /// Warns about a line that offers a choice of questions, such as `Attempt any two`.
    pub(super) fn check_for_choice(&mut self, blocks: &[Block]) {
        if words::mentions(&text_of(blocks), ANY) {
            self.warn(blocks, "seems to offer a choice, but Pariksha counts every question; delete those words, or the questions that are too many");
        }
    }

    fn warn(&mut self, blocks: &[Block], what: &str) {
        let places = lines(blocks).iter().map(|line| line.at).collect();
        self.document
            .warnings
            .push(Note::of_lines(places, format!("{} {what}", quoted(blocks))));
    }
}

#[cfg(test)]
mod tests {
    use crate::{Options, bank, decisions::Decisions, format::Format, paper::Source};

    #[test]
    fn instructions_are_kept_without_the_title_and_a_promised_choice_is_warned_of() {
        let text = "Modern College\n\nInstructions:\nAttempt any two.\n\n1. Which rivers?\n(a) These\n(b) Those\nAns: a\n";
        let source = Source {
            name: "",
            bytes: text.as_bytes(),
            format: Some(Format::Text),
            language: "en",
            title: "T",
        };
        let read = bank::read(source, &Options::default(), &Decisions::default())
            .unwrap()
            .parts
            .remove(0)
            .imported;
        assert_eq!(read.paper.instructions()["en"], "Instructions:\nAttempt any two.");
        assert!(
            format!("{:?}", read.warnings).contains("counts every question"),
            "{:?}",
            read.warnings
        );
    }
}
