//! Takes the outline level from lines inside a question or a passage. Text that was pasted from a web page often has one, and so
//! does a comment `# …` of a program in plain text. Such lines would become headings, and cut the question in two.

use super::{begin_with, text};
use crate::documents::{
    blocks::{Block, Line, Role},
    document::{
        assignments,
        kinds::{Kind, has_marker, is_section},
        labels::{self, Label, Name, Punctuation},
        options, words,
    },
};

/// The maximum number of lines from a question's number to its key that are examined.
const QUESTION_LINES_MAX: usize = 200;
/// The signs that end a line of a program, and no heading.
const CODE_ENDS: [char; 3] = [';', '{', '}'];

fn is_heading(block: &Block) -> bool {
    block
        .as_line()
        .is_some_and(|line| matches!(line.role, Role::Heading(_)))
}

/// Returns whether a line names a section by its words, whatever its level.
fn is_named(text: &str) -> bool {
    is_section(text) || has_marker(text)
}

fn has_word(text: &str) -> bool {
    labels::question_word(text).is_some()
        || Label::of_line(text).is_some_and(|label| label.punctuation == Punctuation::QuestionWord)
}

fn demote(block: &mut Block) {
    let Block::Line(line) = block else { return };
    let Role::Heading(level) = line.role else { return };
    line.role = Role::Body;
    // Only plain text has line numbers. There the signs that made the heading are part of the program.
    if line.number > 0 && Label::of_line(&line.text).is_none() && !has_word(&line.text) {
        begin_with(block, &format!("{} ", "#".repeat(usize::from(level) + 1)), 0);
    }
}

pub(super) fn ignore_in_questions(blocks: &mut [Block]) {
    if !blocks.iter().any(is_heading) {
        return;
    }
    let kinds: Vec<Kind> = assignments::kinds(blocks);
    ignore_in_passages(blocks, &kinds);
    // `last` is the number of the latest question, and `passed` the latest number since then that began none.
    let (mut at, mut last, mut passed) = (0, None::<u16>, None::<u16>);
    while at < blocks.len() {
        let (own, is_worded) = (text(blocks, at), has_word(text(blocks, at)));
        let number = super::number(own);
        let follows = |before: Option<u16>| before.is_some_and(|before| number == before.checked_add(1));
        let is_due = follows(last);
        let may_begin = is_worded
            || number.is_some()
                && !is_named(own)
                && (is_due || !follows(passed) && (!is_heading(&blocks[at]) || is_sentence(blocks, at)));
        let mut next = at + 1;
        if let Some(end) = may_begin.then(|| end_of(blocks, &kinds, at)).flatten() {
            blocks[at..end].iter_mut().for_each(demote);
            (next, last, passed) = (end, number, None);
        } else if kinds[at] == Kind::Remark {
            let end = end_of_code(blocks, at + 1);
            blocks[at + 1..end].iter_mut().for_each(demote);
        } else if is_heading(&blocks[at]) && text(blocks, at).ends_with(CODE_ENDS) {
            next = end_of_code(blocks, at).max(next);
            blocks[at..next].iter_mut().for_each(demote);
        } else if is_due && passed.is_none() {
            last = number;
        } else {
            passed = number.or(passed);
        }
        at = next;
    }
}

/// Demotes the headings between a passage's first line and its first question. A passage that names no questions may
/// be the whole paper's directions, above a real heading, so there only lines of a program are demoted.
fn ignore_in_passages(blocks: &mut [Block], kinds: &[Kind]) {
    let (mut is_inside, mut has_range) = (false, false);
    for (block, kind) in blocks.iter_mut().zip(kinds) {
        let own = block.as_line().map_or("", |line| line.text.as_str());
        if *kind == Kind::Passage {
            is_inside = true;
            has_range |=
                words::after_word(own, words::PASSAGE).is_some() && words::question_range(own).is_some();
        } else if matches!(kind, Kind::Key | Kind::KeyHeading)
            || is_named(own)
            || has_word(own)
            || Label::of_line(own).is_some()
        {
            (is_inside, has_range) = (false, false);
        } else if is_inside && (has_range || is_code(own)) {
            demote(block);
        }
    }
}

fn is_code(text: &str) -> bool {
    let is_call = |(at, _): (usize, &str)| text[..at].ends_with(|last: char| last.is_ascii_alphanumeric());
    text.starts_with(|first: char| first.is_ascii_lowercase() || "#/<".contains(first))
        || text.ends_with(CODE_ENDS)
        || text.contains('=')
        || text.match_indices('(').any(is_call)
}

/// Returns whether the numbered heading at `at` reads like the beginning of a question, and not like `1. Rivers`.
fn is_sentence(blocks: &[Block], at: usize) -> bool {
    let role = |at: usize| blocks.get(at).and_then(Block::as_line).map(|line| line.role);
    let own = text(blocks, at);
    own.ends_with(['?', '؟', ':', '.', '।', '۔']) || role(at + 1) == role(at)
}

/// Returns the exclusive end of the program whose lines are the headings from `start` on.
fn end_of_code(blocks: &[Block], start: usize) -> usize {
    let is_inside = |at: &usize| is_heading(&blocks[*at]) && !is_named(text(blocks, *at));
    let run = (start..blocks.len())
        .take(QUESTION_LINES_MAX)
        .take_while(is_inside);
    let ends = run.filter(|at| text(blocks, *at).ends_with(CODE_ENDS));
    ends.last().map_or(start, |last| last + 1)
}

/// The lists that were met below a line that may begin a question.
#[derive(Default)]
struct Lists {
    /// The first label of each list of letters.
    firsts: Vec<Label>,
    /// The latest entry of a numbered list that may still go on.
    entry: Option<Label>,
}

impl Lists {
    /// Returns whether the latest number is a `1.` without its `2.`. What follows it then belongs to question 1.
    fn is_alone(&self) -> bool {
        self.entry.is_some_and(|entry| entry.name == Name::Number(1))
    }

    /// Returns whether `label` can stand inside the question: it begins a new list or goes on with one.
    fn take(&mut self, label: Label, line: &Line) -> bool {
        let is_alone = self.is_alone();
        let Some(number) = label.name.number() else {
            let is_again = self
                .firsts
                .iter()
                .any(|first| first.name == label.name && first.is_like(label));
            self.firsts.extend(label.is_first().then_some(label));
            self.entry = None;
            return !is_again && !is_alone;
        };
        let follows = |label: Label, entry: Label| {
            entry.is_like(label)
                && label.name.number() == entry.name.number().and_then(|own| own.checked_add(1))
        };
        let goes_on = self.entry.is_some_and(|entry| follows(label, entry));
        let on_line = labels::within(&line.text).map(|(_, other)| other);
        self.entry = Some(on_line.fold(label, |last, next| if follows(next, last) { next } else { last }));
        goes_on || number == 1 && !is_alone
    }
}

/// Returns the exclusive end of the question that begins at `start`: its key, or else the end of its options. `None` if
/// neither follows, so that `start` is a heading, an instruction or an essay.
fn end_of(blocks: &[Block], kinds: &[Kind], start: usize) -> Option<usize> {
    let mut lists = Lists::default();
    let mut end = options::inline_start(text(blocks, start)).map(|_| start + 1);
    // Without a key, nothing shows that a heading below the options is still inside the question.
    let mut is_closed = false;
    for at in (start + 1..blocks.len()).take(QUESTION_LINES_MAX) {
        let Some(line) = blocks[at].as_line() else {
            continue;
        };
        match (kinds[at], Label::at(&line.text)) {
            (Kind::Key, _) if !lists.is_alone() => return Some(at),
            (Kind::Key | Kind::KeyHeading | Kind::Title, _) => break,
            _ if is_named(&line.text) || has_word(&line.text) => break,
            (_, Some(label)) if !lists.take(label, line) => break,
            (_, Some(label))
                if label.name.number().is_none() || label.punctuation == Punctuation::Brackets =>
            {
                is_closed |= end.is_some() && is_heading(&blocks[at]) && !is_heading(&blocks[at - 1]);
                end = if is_closed { end } else { Some(at + 1) };
            }
            _ => is_closed |= end.is_some() && is_heading(&blocks[at]),
        }
    }
    end
}
