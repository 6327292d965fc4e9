//! Builds a question from its own lines and from the paper setter's manual overrides.

use std::ops::Range;

use super::{Reader, SECTIONS_MAX, Section, State};
use crate::{
    documents::{
        blocks::{Block, lines, quoted},
        decisions::{Decision, Role},
        document::{
            key::Answer,
            kinds::is_caption_like,
            labels::{Label, number_before_sentence},
            options::{self, Split},
            outline::{Piece, continues},
            question::Question,
            shape::Shape,
        },
    },
    drafts::{DRAFTS_MAX, Reason},
};

/// Returns the key that the setter chose by hand, either for the question as a whole or by marking an option's line.
fn decided_key(decisions: &[Decision], split: &Split) -> Option<Result<Answer, String>> {
    let given = decisions.iter().find_map(|decision| match decision {
        Decision::Right(place) => Some(
            usize::from(*place)
                .checked_sub(1)
                .filter(|place| *place < split.options.len())
                .map(Answer::Option),
        ),
        Decision::Answer(answer) => Some(Answer::typed(answer)),
        Decision::Essay(marks) => Some(Some(Answer::Essay(*marks))),
        _ => None,
    });
    let is_marked = lines(&split.stem).iter().any(|line| line.is_right)
        || split.options.iter().any(|option| option.label.is_right);
    let marked = || is_marked.then(|| split.only(|option| option.label.is_right).map(Answer::Option));
    let answer = given.or_else(marked)?;
    Some(answer.ok_or_else(|| {
        "what was decided as its key is not exactly one of its options; say which option is right".to_owned()
    }))
}

impl Reader<'_> {
    /// Adds the question in the blocks `range` to the current section. `below` are the pieces that follow it.
    pub(super) fn question(
        &mut self,
        label: Option<Label>,
        range: Range<usize>,
        below: &[Piece],
    ) -> Result<(), String> {
        self.count += 1;
        if self.count > DRAFTS_MAX {
            return Err(Reason::TooManyQuestions.to_string());
        }
        let is_said = self.outline.is_said(range.start, &Decision::Question);
        let is_numberless = self.outline.is_numberless[range.start];
        let number = label
            .and_then(|label| label.name.number())
            .unwrap_or_else(|| self.due_number(below));
        let mut question = self.build(self.outline.blocks[range].to_vec(), label, number);
        if label.is_none() && !is_said {
            self.check_unnumbered(&mut question);
        }
        if !is_said {
            self.check_number(&mut question);
        }
        question.is_unnumbered = label.is_none() && self.document.is_numbered;
        self.numbers = [number, self.numbers[0]];
        question.is_confirmed = is_said;
        question.is_counted =
            is_numberless || label.is_none() && self.document.is_numbered && !self.has_numbers;
        self.attach_passage(&mut question);
        question.dropped_above = self.dropped_above(label);
        self.enter(State::BelowQuestion);
        let heading = self.headings.last().map(|(_, heading)| heading);
        if let Some(fault) = self.fault.take().or_else(|| heading?.fault.clone()) {
            question.refuse(fault);
        }
        if std::mem::take(&mut self.is_new_section) {
            if self.document.sections.len() == SECTIONS_MAX {
                return Err(format!(
                    "the document has more than {SECTIONS_MAX} sections; use headings only for sections"
                ));
            }
            let heading = heading.cloned().unwrap_or_default();
            self.document.sections.push(Section {
                heading,
                questions: Vec::new(),
            });
        }
        if let Some(section) = self.document.sections.last_mut() {
            section.questions.push(question);
        }
        Ok(())
    }

    /// Quotes the pending text if it is about to be left out and may be the beginning of the question labelled `label`.
    /// A title, instructions and an explanation are not, unless the question's number continues a list in them. Text
    /// below a key is judged by `strays`.
    fn dropped_above(&mut self, label: Option<Label>) -> Option<String> {
        let mut numbers = self
            .pending
            .iter()
            .rev()
            .filter_map(|block| Label::at(&block.as_line()?.text));
        let last = numbers.find(|own| own.name.number().is_some());
        if label
            .zip(last)
            .is_some_and(|(label, last)| continues(label, last))
        {
            return Some(quoted(&self.pending));
        }
        if self.state != State::Preamble {
            return None;
        }
        self.take_instructions();
        let last = self
            .pending
            .last_chunk::<1>()
            .filter(|_| self.document.instructions.is_empty())?;
        let is_title = last[0].as_line().is_some_and(|line| {
            let is_name = is_caption_like(&line.text) && !line.text.ends_with([':', ';', '{', '}']);
            is_name
                || Label::at(&line.text).is_some()
                || Shape::of(&last[0]).is_some_and(|shape| shape.is_note()) && !line.text.ends_with(':')
        });
        (!is_title).then(|| quoted(last))
    }

    /// Chooses a number for a question that has none: the one before the next question's number if that is free,
    /// otherwise the next in sequence.
    fn due_number(&self, below: &[Piece]) -> u16 {
        let next = below.iter().find_map(|piece| match piece {
            Piece::Question(label, _) => Some(label.and_then(|label| label.name.number())),
            Piece::Keys(_) | Piece::Between(_) => None,
        });
        let due = self.numbers[0].saturating_add(1);
        next.flatten()
            .filter(|next| *next > 1 && *next != due)
            .map_or(due, |next| next - 1)
    }

    fn build(&mut self, mut body: Vec<Block>, label: Option<Label>, number: u16) -> Question {
        let (at, line) = body[0].first_line().map_or((0, 0), |line| (line.at, line.number));
        let end = lines(&body).last().map_or(at, |line| line.at).max(at);
        let decisions = self.source.open.remove(&at).unwrap_or_default();
        self.source.set(&body, Role::Unclear);
        if let Block::Line(first) = &mut body[0] {
            let bare = number_before_sentence(&first.text)
                .filter(|(own, _)| *own == number && self.document.is_numbered);
            let bare = bare.map_or(0, |(_, rest)| first.text.len() - rest.len());
            *first = first.after(label.map_or(bare, |label| label.length));
        }
        // Unsupported content may be why no options were found, so report it first.
        let loss = lines(&body).iter().find_map(|line| line.loss.clone());
        let split = if decisions
            .iter()
            .any(|decision| matches!(decision, Decision::Answer(_) | Decision::Essay(_)))
        {
            Ok(Split::without_options(body.clone()))
        } else {
            options::split(body.clone())
        };
        let split = split.map(|split| Split {
            sign: self.sign,
            ..split
        });
        let mut question = Question::new(match (split, loss) {
            (Ok(split), Some(loss)) if split.options.is_empty() => Err(loss.to_string()),
            (split, loss) => split.map_err(|why| loss.map_or(why, |loss| loss.to_string())),
        });
        if let Some(split) = &question.split {
            self.source.set(&split.stem, Role::Text);
            for option in &split.options {
                self.source.roles[option.label.at] = Role::Option;
                self.source.set(&option.blocks, Role::Option);
            }
            question.decided = decided_key(&decisions, split);
        }
        self.source.roles[at] = Role::Question;
        let options_at = question
            .split
            .as_ref()
            .and_then(|split| split.options.first())
            .map_or(end, |first| first.label.at);
        if self.source.alike.range(at..options_at.max(at)).next().is_some() {
            question.warnings.push(
                "a line of its text is left out, because it is like another; check that it is not needed"
                    .to_owned(),
            );
        }
        if decisions.contains(&Decision::NoPassage) {
            self.end_passage();
        }
        let is_left_out = decisions.contains(&Decision::LeaveOutQuestion);
        Question {
            number,
            line,
            at,
            is_left_out,
            unsplit: if question.split.is_none() {
                body
            } else {
                Vec::new()
            },
            ..question
        }
    }

    /// Refuses or warns about a question without a number, because nothing shows where an explanation or a title ends
    /// and the question begins.
    fn check_unnumbered(&mut self, question: &mut Question) {
        if self.has_numbers {
            if self.state == State::BelowQuestion {
                self.source.set(&std::mem::take(&mut self.pending), Role::Unclear);
            }
            question.fault = Some(format!(
                "it has no number; begin it with `{}.`, or say in the console where it begins",
                question.number
            ));
        } else if self.document.is_numbered {
            let why = "it does not begin with `Q.` as the others do; check that its text is whole";
            question.warnings.push(why.to_owned());
        } else if let Some(split) = question.split.as_ref().filter(|split| split.stem.len() > 1) {
            let why = format!(
                "it has no number, so all from {} on would be its text; number the questions",
                quoted(&split.stem)
            );
            if self.state == State::Remark {
                question.refuse(why);
            } else {
                question.warnings.push(why);
            }
        }
    }

    /// Checks that the question's number continues the sequence. It is not blamed for a wrong or missing number on the
    /// previous question.
    fn check_number(&mut self, question: &mut Question) {
        let (number, [before, earlier]) = (question.number, self.numbers);
        let is_due = number == before.saturating_add(1)
            || number == earlier.saturating_add(2) && self.count > 2
            || number == 2 && self.count == 2
            || number == before && self.last().is_some_and(|last| last.is_unnumbered);
        if is_due || number <= before.max(1) && self.is_new_section {
            return;
        }
        if number > before {
            if let Some(last) = self.last() {
                last.warn_of_missing_next();
            }
            question.warnings.push(format!(
                "there is no question {} above it; check that none is missing",
                number - 1
            ));
        } else if number == 1 {
            question.warnings.push(format!("the numbers begin again after question {before}; if a section begins here, put a heading above it"));
        } else {
            question.refuse(format!("it follows question {before}; correct its number, or say in the console that it is a question"));
        }
    }
}
