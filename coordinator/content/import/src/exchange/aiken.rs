//! Parses questions in the Aiken format: a stem, options `A.` or `A)` each on its own line, and `ANSWER: ` with the
//! letter of the right option. `parikshactl paper check` calls it. A stem may have several lines, and nothing is
//! escaped. A question's options may have lower-case letters if none of them has a capital. A paragraph below the answer
//! that begins with `Explanation:` is the question's feedback.

mod remains;

use super::gift;
use crate::{
    draft::{Draft, DraftOption, Fraction, Interaction, Markup, Passage, Passages},
    drafts::{DRAFTS_MAX, Drafts, Reason, Refusal, refused_file, refused_question},
    fault::excerpt,
    files::text_file,
    markup::raw_text::Topic,
    question::explanation,
    text::numbering,
};

/// The prefixes of an answer line: first the format's own, then those that people write instead.
const ANSWERS: [&str; 5] = ["ANSWER:", "ANS:", "ANS.", "CORRECT ANSWER:", "उत्तर:"];
/// Captions that people write below an answer, followed by a colon. Such lines are not meant for candidates.
const REMARKS: [&str; 9] = [
    "explanation",
    "solution",
    "reason",
    "hint",
    "marks",
    "difficulty",
    "topic",
    "स्पष्टीकरण",
    "व्याख्या",
];
/// The captions among [`REMARKS`] that label an explanation.
const EXPLANATIONS: [&str; 4] = ["explanation", "solution", "स्पष्टीकरण", "व्याख्या"];
const STEM_LINES_MAX: usize = 500;
/// The maximum number of words in a line that is suspected of being a heading.
const HEADING_WORDS_MAX: usize = 5;

/// Returns whether `line` is an answer line. Such lines identify a file as Aiken.
pub(crate) fn is_answer_line(line: &str) -> bool {
    answer_in(line.trim_start()).is_some()
}

/// Returns the answer on an answer line. A prefix other than `ANSWER:` counts only if a single letter follows it.
fn answer_in(line: &str) -> Option<&str> {
    let starts = |word: &&&str| {
        let start = line.get(..word.len());
        start.is_some_and(|start| start.eq_ignore_ascii_case(word))
    };
    let word = ANSWERS.iter().find(starts)?;
    let answer = line[word.len()..].trim().trim_matches(['(', ')', '.']);
    let is_letter = matches!(answer.as_bytes(), [letter] if letter.is_ascii_alphabetic());
    (line.starts_with(ANSWERS[0]) || is_letter).then_some(answer)
}

#[derive(Default)]
struct Reading<'a> {
    line: u64,
    stem: Vec<&'a str>,
    options: Vec<&'a str>,
    fault: Option<(u64, Reason)>,
    /// Whether the options are labelled with lower-case letters.
    is_small: bool,
    /// Whether there are blank lines within the stem.
    has_gap: bool,
    last_line: u64,
}

/// Parses an Aiken file whose texts are in `language`.
pub fn read(bytes: &[u8], language: &str) -> Result<Drafts, Refusal> {
    let text = text_file::text(bytes)?;
    let blocks = blocks(&text)?;
    let stems: Vec<String> = blocks
        .iter()
        .map(|block| Reading::of(&block.lines).stem.join("\n"))
        .collect();
    let are_numbered = numbering::are_numbered(stems.iter().map(String::as_str));
    // One number alone is more likely an ordinal, as in `3. Oktober`.
    let in_place = (1..)
        .zip(&stems)
        .filter(|(place, stem)| numbering::number_of(stem) == Some(*place));
    let are_counted = in_place.count() >= stems.len().min(2);
    let mut drafts = Drafts::default();
    for ((place, block), stem) in (1..).zip(&blocks).zip(&stems) {
        let stem = if are_numbered || are_counted && numbering::number_of(stem) == Some(place) {
            numbering::without_number(stem)
        } else {
            numbering::without_certain_number(stem)
        };
        let questions = questions_in(&block.lines);
        for (index, lines) in questions.iter().enumerate() {
            drafts.check_room()?;
            let mut reading = Reading::of(lines);
            let is_last = index + 1 == questions.len();
            if is_last && index > 0 {
                reading.fault = Some((reading.line, Reason::AfterUnanswered(questions[index - 1][0].0)));
            }
            let answer = block.answer.filter(|_| is_last);
            let draft = reading.finish(stem, answer, language);
            if let Err(refusal) = &draft {
                let mut parts = remains::of_question(lines, answer, language);
                if let Some(text) = block.explanation.as_ref().filter(|_| is_last) {
                    explanation::add(&mut parts.explanation, language, text);
                }
                drafts.remains.push(parts.refused(refusal.why.clone(), None));
            }
            drafts.add(draft.map(|draft| Draft {
                feedback: block.explanation.clone(),
                ..draft
            }));
        }
    }
    drafts.not_empty()
}

/// A line's number and its text.
type Line<'a> = (u64, &'a str);

/// The non-blank lines up to an answer line, and that answer. The last block of a file may have no answer.
#[derive(Default)]
struct Block<'a> {
    lines: Vec<Line<'a>>,
    answer: Option<Line<'a>>,
    explanation: Option<Passage>,
}

impl Block<'_> {
    /// Takes the explanation of the previous question from the block's beginning. If it is not certain where that ends,
    /// the lines stay and the question is refused, because its text could otherwise give a key away.
    fn take_explanation(&mut self) -> Option<Passage> {
        let (caption, first) = self.lines.first()?.1.split_once(':')?;
        let paragraph = self.lines.chunk_by(|one, next| one.0 + 1 == next.0).next()?;
        let (length, is_small) = (paragraph.len(), has_small_letters(&self.lines));
        let is_certain = EXPLANATIONS.contains(&caption.trim().to_lowercase().as_str())
            && paragraph
                .iter()
                .all(|(_, line)| option_in(line, is_small).is_none())
            && !Reading::of(&self.lines[length..]).has_gap;
        if !is_certain {
            return None;
        }
        let further = self.lines.drain(..length).skip(1).map(|(_, line)| line);
        let lines: Vec<&str> = std::iter::once(first).chain(further).collect();
        Some(Passage::of_cell(lines.join("\n")))
    }
}

fn blocks(text: &str) -> Result<Vec<Block<'_>>, Refusal> {
    let mut blocks = Vec::new();
    let mut block = Block::default();
    for (number, line) in (1..).zip(text.lines().map(str::trim_end)) {
        if let Some(answer) = answer_in(line.trim_start()) {
            if blocks.len() == DRAFTS_MAX {
                return Err(refused_file(&Reason::TooManyQuestions));
            }
            block.answer = Some((number, answer));
            blocks.push(std::mem::take(&mut block));
        } else if !line.is_empty() {
            block.lines.push((number, line));
        }
    }
    blocks.extend((!block.lines.is_empty()).then_some(block));
    for place in 1..blocks.len() {
        blocks[place - 1].explanation = blocks[place].take_explanation();
    }
    blocks.retain(|block| !block.lines.is_empty() || block.answer.is_some());
    Ok(blocks)
}

/// Splits a block into the lines of each question. There are several questions if an answer line is missing, which
/// shows as options, then text, then options from A again.
fn questions_in<'a, 'b>(lines: &'b [Line<'a>]) -> Vec<&'b [Line<'a>]> {
    let is_small = has_small_letters(lines);
    let mut questions = Vec::new();
    let (mut start, mut last_option) = (0, None);
    for (place, (_, line)) in lines.iter().enumerate() {
        match (option_in(line, is_small), last_option) {
            (Some(('A', _)), Some((last, 'B'..))) if last + 1 < place => {
                let follows_gap = |line: &usize| lines[*line].0 > lines[*line - 1].0 + 1;
                let next = (last + 1..place).find(follows_gap).unwrap_or(place - 1);
                questions.push(&lines[start..next]);
                (start, last_option) = (next, Some((place, 'A')));
            }
            // The first line of a block is always part of the stem, even if it begins like an option.
            (Some((letter @ 'A', _)), _) | (Some((letter, _)), Some(_)) if place > 0 => {
                last_option = Some((place, letter));
            }
            _ => {}
        }
    }
    questions.push(&lines[start..]);
    questions
}

fn has_small_letters(lines: &[Line<'_>]) -> bool {
    !lines.iter().any(|(_, line)| option_in(line, false).is_some())
}

/// Returns whether `line` is an author's note such as `Explanation: …`, or a GIFT category.
fn is_remark(line: &str) -> bool {
    let label = line.split_once(':').map(|(label, _)| label.trim().to_lowercase());
    label.is_some_and(|label| REMARKS.contains(&label.as_str())) || gift::category_in(line).is_some()
}

/// Returns the first line of `stem` if it looks like a heading: it begins with a word such as `Section`, or a numbered
/// question follows it, or it is a short phrase and the next line starts a new sentence.
fn heading_in(stem: &str) -> Option<&str> {
    let (first, rest) = stem.split_once('\n')?;
    let word = first.split([' ', '-', ':']).next()?.to_lowercase();
    let is_named = ["#", "##", "section", "part", "विभाग", "भाग", "حصہ"].contains(&word.as_str());
    let is_above_number = rest.lines().filter_map(numbering::number_of).count() == 1;
    let is_title = first.split_whitespace().nth(HEADING_WORDS_MAX).is_none()
        && rest.starts_with(|next: char| next.is_alphabetic() && !next.is_lowercase());
    let is_sentence = first.ends_with(['.', '?', '!', ',', ';', ':', '।', '۔', '؟']);
    (is_named || is_above_number || is_title && !is_sentence).then_some(first)
}

/// Parses an option line into its upper-case letter and its text. The label is `A.` or `A)`, and only `A.` needs a
/// blank after it.
fn option_in(line: &str, is_small: bool) -> Option<(char, &str)> {
    let line = line.trim_start();
    let letter = line.chars().next().filter(char::is_ascii_alphabetic)?;
    let rest = &line[1..];
    let is_apart = |rest: &&str| rest.is_empty() || rest.starts_with(char::is_whitespace);
    let text = rest
        .strip_prefix(')')
        .or_else(|| rest.strip_prefix('.').filter(is_apart))?;
    (letter.is_ascii_lowercase() == is_small).then(|| (letter.to_ascii_uppercase(), text.trim()))
}

impl<'a> Reading<'a> {
    fn of(lines: &[Line<'a>]) -> Self {
        let mut reading = Self {
            is_small: has_small_letters(lines),
            ..Self::default()
        };
        for (number, line) in lines {
            reading.take(line, *number);
        }
        reading
    }

    fn take(&mut self, line: &'a str, number: u64) {
        if self.stem.is_empty() && gift::begins_with_name(line) {
            self.fail(number, Reason::NameInAiken);
        }
        if (self.stem.is_empty() && is_remark(line)) || gift::category_in(line).is_some() {
            self.fail(number, Reason::Remark(excerpt(line)));
        }
        if self.line == 0 {
            self.line = number;
        }
        let is_within_stem = !self.stem.is_empty() && self.options.is_empty();
        self.has_gap |=
            is_within_stem && number > self.last_line + 1 && option_in(line, self.is_small).is_none();
        self.last_line = number;
        // After Z this is `[`, which matches no option, so a 27th option is refused.
        let expected =
            u8::try_from(self.options.len()).map_or('?', |place| char::from(b'A'.saturating_add(place)));
        match option_in(line, self.is_small) {
            // The first line of a stem may itself begin like `A.`, so an option needs a stem above it.
            Some((letter, text)) if letter == expected && !self.stem.is_empty() => self.options.push(text),
            Some((found, _)) if !self.options.is_empty() => {
                self.fail(number, Reason::OptionOrder { found, expected });
            }
            Some(_) | None if self.options.is_empty() && self.stem.len() < STEM_LINES_MAX => {
                self.stem.push(if self.stem.is_empty() {
                    line.trim_start()
                } else {
                    line
                });
            }
            Some(_) | None if self.options.is_empty() => {
                self.fail(number, Reason::TooManyLines(STEM_LINES_MAX));
            }
            Some(_) | None => self.fail(number, Reason::NotAnAnswerLine(excerpt(line))),
        }
    }

    fn fail(&mut self, line: u64, reason: Reason) {
        self.fault.get_or_insert((line, reason));
    }

    /// Builds the draft. `stem` is the question's text without its number.
    fn finish(mut self, stem: &str, answer: Option<Line<'_>>, language: &str) -> Result<Draft, Refusal> {
        let name = self
            .stem
            .iter()
            .find(|line| !is_remark(line))
            .or(self.stem.first());
        let name = name.copied().unwrap_or_default();
        let refused = |(line, reason)| refused_question(line, name, &reason);
        if let Some(fault) = self.fault.take() {
            return Err(refused(fault));
        }
        let begin = answer
            .filter(|_| self.line == 0)
            .map_or(self.line, |(line, _)| line);
        if self.stem.is_empty() {
            return Err(refused((begin, Reason::NoStem)));
        }
        let (answer_line, answer) = answer.ok_or_else(|| refused((begin, Reason::NoAnswerLine)))?;
        let right = self
            .place_of(answer)
            .ok_or_else(|| refused((answer_line, Reason::NoSuchOption(excerpt(answer)))))?;
        self.draft(begin, stem, right, language)
            .map_err(|reason| refused((begin, reason)))
    }

    fn place_of(&self, answer: &str) -> Option<usize> {
        let mut letters = answer.chars();
        let (Some(letter @ ('A'..='Z' | 'a'..='z')), None) = (letters.next(), letters.next()) else {
            return None;
        };
        let place = letter.to_ascii_uppercase() as usize - 'A' as usize;
        (place < self.options.len()).then_some(place)
    }

    fn draft(&self, line: u64, stem: &str, right: usize, language: &str) -> Result<Draft, Reason> {
        let topic = Topic::of([stem]);
        let texts = |part: &'static str, text: &str| {
            topic.check_html(text).map_err(|raw| Reason::Raw(part, raw))?;
            let passage =
                Passage::new(Markup::Plain, text).map_err(|fault| Reason::Passage { part, fault })?;
            Ok::<_, Reason>(Passages::from([(language.to_owned(), passage)]))
        };
        let options = self.options.iter().enumerate().map(|(place, text)| {
            Ok(DraftOption {
                text: texts("an option", text)?,
                fraction: if place == right {
                    Fraction::ALL
                } else {
                    Fraction::NONE
                },
            })
        });
        let options = options.collect::<Result<Vec<DraftOption>, Reason>>()?;
        let heading = heading_in(stem);
        let stem = texts("the question", stem)?;
        let mut draft = Draft::new(line, stem, Interaction::Choice(options));
        if self.has_gap {
            let remark = "goes over a blank line, so that a heading or a remark above it is shown too; delete what is no part of the question, or import a paper with headings and passages with --format text";
            draft.remarks.push(remark.to_owned());
        } else if let Some(heading) = heading {
            draft.remarks.push(format!("begins with `{}`, which candidates see as part of it; if that is a heading, delete it, or number the questions and import with --format text", excerpt(heading)));
        }
        Ok(draft)
    }
}

#[cfg(test)]
mod tests;
