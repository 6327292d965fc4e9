//! The blocks that an outline is made of, and whom it is worded for.

use super::line::{Grouped, Line, message};

const UNFOLDED_MAX: usize = 10;
const LISTED_MAX: usize = 1_000;

/// Whom texts are worded for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Reader {
    /// Staff of a board, whose acts need two officers.
    Board,
    /// Staff at one PC with a sole officer. These words are true for a board too, but name no second officer.
    Alone,
    Examiner,
}

/// What the wording of an act depends on, besides its preview.
#[derive(Debug, Clone, Copy)]
pub struct Audience<'a> {
    pub reader: Reader,
    /// The short name of the exam that links lead into.
    pub exam: &'a str,
    pub now: i64,
    /// The other exams that are ticked in the reader's form, or `None` if the reader has no form to choose in.
    pub ticked: Option<&'a [String]>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Tone {
    Plain,
    Quiet,
    Note,
    /// A check that found nothing.
    Good,
    /// A finding that the reader should look into.
    Look,
    /// Something that the centre has not heard.
    Unknown,
    Warning,
    /// Something that must be mended.
    Problem,
}

#[derive(Debug, Clone)]
pub enum Block {
    Heading(Line),
    Subheading(Line),
    /// A paragraph, and the items of a list below it.
    Text(Tone, Line, Vec<Line>),
    /// A user's text of several lines.
    Quote(String),
    /// Labelled numbers, side by side.
    Counts(Vec<(&'static str, u64)>),
    /// Labelled values, one below the other.
    Facts(Vec<(&'static str, Line)>),
    /// A header and rows.
    Table(Vec<&'static str>, Vec<Vec<Line>>),
    /// Details under a title. A terminal shortens those that are not open, unless their tone is `Note` or `Warning`.
    Folded {
        tone: Tone,
        title: Line,
        is_open: bool,
        content: Outline,
    },
    /// Blocks that the console's styles and links address by this name.
    Part(&'static str, Outline),
}

/// What a preview says, in the order of reading. Its methods add a block, unless that would be empty.
#[derive(Debug, Clone, Default)]
pub struct Outline(pub Vec<Block>);

impl Tone {
    /// Returns whether a line must also reach the log of a script that reads only JSON.
    pub fn is_warning(self) -> bool {
        matches!(self, Self::Look | Self::Unknown | Self::Warning)
    }
}

/// Declares a method for each tone, which adds a paragraph.
macro_rules! paragraphs {
    ($($method:ident: $tone:ident),*) => {
        $(pub fn $method(&mut self, line: impl Into<Line>) {
            self.paragraph(Tone::$tone, line);
        })*
    };
}

impl Outline {
    paragraphs!(say: Plain, aside: Quiet, note: Note, good: Good, look: Look, warn: Warning);

    pub fn new(fill: impl FnOnce(&mut Self)) -> Self {
        let mut outline = Self::default();
        fill(&mut outline);
        outline
    }

    pub fn add(&mut self, other: Self) {
        self.0.extend(other.0);
    }

    pub fn heading(&mut self, line: impl Into<Line>) {
        self.0.push(Block::Heading(line.into()));
    }

    pub fn subheading(&mut self, line: impl Into<Line>) {
        self.0.push(Block::Subheading(line.into()));
    }

    fn paragraph(&mut self, tone: Tone, line: impl Into<Line>) {
        let line: Line = line.into();
        if !line.0.is_empty() {
            self.0.push(Block::Text(tone, line, Vec::new()));
        }
    }

    /// Adds `pattern` as [`Grouped::counted`] fills it in, unless `count` is zero.
    pub fn say_count(&mut self, tone: Tone, count: impl Grouped + Copy, pattern: &'static str) {
        self.paragraph(tone, (count.grouped() != "0").then(|| count.counted(pattern)));
    }

    /// Adds each of the service's messages as a paragraph.
    pub fn messages(&mut self, tone: Tone, all: impl IntoIterator<Item: Into<String>>) {
        for text in all {
            self.paragraph(tone, message(text));
        }
    }

    pub fn list(&mut self, tone: Tone, line: impl Into<Line>, items: impl IntoIterator<Item: Into<Line>>) {
        let items: Vec<Line> = items.into_iter().map(Into::into).collect();
        if !items.is_empty() {
            self.0.push(Block::Text(tone, line.into(), items));
        }
    }

    pub fn items(&mut self, items: impl IntoIterator<Item: Into<Line>>) {
        self.list(Tone::Plain, Line::default(), items);
    }

    pub fn counts(&mut self, all: impl IntoIterator<Item = (&'static str, u64)>) {
        self.0.push(Block::Counts(all.into_iter().collect()));
    }

    /// Leaves out the facts whose value is empty.
    pub fn facts(&mut self, all: impl IntoIterator<Item = (&'static str, Line)>) {
        let known = all.into_iter().filter(|(_, value)| !value.0.is_empty());
        self.0.push(Block::Facts(known.collect()));
    }

    /// `header` has the columns' names, with `|` between them. A column without a value in any row is left out.
    pub fn table(&mut self, header: &'static str, rows: impl IntoIterator<Item = Vec<Line>>) {
        let mut header: Vec<_> = header.split('|').collect();
        let mut rows: Vec<_> = rows.into_iter().collect();
        for column in (0..header.len()).rev() {
            if rows.iter().all(|row| row[column].0.is_empty()) {
                header.remove(column);
                for row in &mut rows {
                    row.remove(column);
                }
            }
        }
        if !header.is_empty() {
            self.0.push(Block::Table(header, rows));
        }
    }

    pub fn fold(&mut self, tone: Tone, title: impl Into<Line>, is_open: bool, fill: impl FnOnce(&mut Self)) {
        let (title, content) = (title.into(), Self::new(fill));
        if !content.0.is_empty() {
            self.0.push(Block::Folded {
                tone,
                title,
                is_open,
                content,
            });
        }
    }

    /// Adds a list that has the first of `count` entries, under the counted `title`. A long one is folded.
    pub fn fold_list(
        &mut self,
        tone: Tone,
        title: &'static str,
        count: usize,
        items: impl IntoIterator<Item: Into<Line>>,
    ) {
        let items: Vec<_> = items.into_iter().take(LISTED_MAX).collect();
        let shown = items.len();
        self.fold(tone, count.counted(title), count <= UNFOLDED_MAX, |out| {
            out.items(items);
            out.first_of(shown, count as u64);
        });
    }

    pub fn part(&mut self, name: &'static str, fill: impl FnOnce(&mut Self)) {
        let content = Self::new(fill);
        if !content.0.is_empty() {
            self.0.push(Block::Part(name, content));
        }
    }

    /// Says that a list has only the first `shown` of `all` entries, if that is so.
    pub fn first_of(&mut self, shown: usize, all: u64) {
        if all > shown as u64 {
            let text = format!("These are the first {} of {}.", shown.grouped(), all.grouped());
            self.paragraph(Tone::Quiet, text);
        }
    }
}
