//! Lists the doubtful questions of a Word or plain text paper with their source lines, so that the setter can resolve
//! them with [decisions](crate::decisions). A review contains the paper's text and keys, so it is displayed but never
//! stored.

use std::collections::{BTreeMap, BTreeSet};

use protocol::ids::ItemNo;
use qti::archive::{Archive, ArchiveLimits};
use serde::Serialize;

use super::{
    document_set::{DocumentSet, item_no, keeps_numbers, notes, questions},
    format::Format,
    paper::{Source, format_of},
};
pub use crate::decisions::Role;
use crate::{
    Options,
    decisions::{Decision, Decisions, LineId},
    documents::document::{self, Joined, Note, Origin},
};

const DOUBTS_MAX: usize = 200;
const LINES_MAX: usize = 200;
/// The maximum number of lines above a question that are shown with it. Only lines that belong to no other question
/// count.
const LINES_ABOVE_MAX: usize = 12;

/// Everything in a paper that the setter should check.
#[derive(Debug, Clone, Default, Serialize)]
pub struct Review {
    /// The doubts about no particular question, then those about questions, in the paper's order. If the list is
    /// truncated, refusals have priority.
    pub doubts: Vec<Doubt>,
    /// The number of further doubts that are not listed.
    pub more: usize,
    /// The ids of lines that have a decision but no longer match the paper.
    pub stale: Vec<LineId>,
}

/// A question, or some lines outside any question, with the importer's messages about them.
#[derive(Debug, Clone, Serialize)]
pub struct Doubt {
    /// The section and the question, in words. Empty if the doubt is not about a question.
    pub place: String,
    /// The status, which follows from the most severe message.
    pub status: Status,
    /// Errors first, then warnings.
    pub messages: Vec<String>,
    /// The question's first line, to which decisions about the whole question are attached. `None` if the doubt is not
    /// about a question.
    pub line: Option<LineId>,
    /// The question's number in the imported paper. `None` while it is refused or left out.
    pub item: Option<ItemNo>,
    /// The options as they were read, in the main language.
    pub options: Vec<String>,
    /// The key as it was read, such as `B`, `true` or `18`.
    pub key: Option<String>,
    /// The marks as written in the file, if it states any.
    pub marks: Option<String>,
    /// The source lines in all languages, with the surrounding lines that belong to no other question.
    pub lines: Vec<SourceLine>,
}

/// The effect of a doubt on the import.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Status {
    /// The doubt blocks the import.
    Refused,
    /// The question is imported, but should be checked.
    Warned,
    /// The setter has made decisions, and no error or warning remains.
    Settled,
    /// The setter left the question out.
    LeftOut,
}

/// A line of a document. A table within a question counts as one line.
#[derive(Debug, Clone, Serialize)]
pub struct SourceLine {
    /// The id by which decisions refer to the line.
    pub id: LineId,
    /// The name of the line's file. Empty if it is unknown.
    pub file: String,
    /// The beginning of the line, as plain text.
    pub text: String,
    /// The role that the importer gave the line, with the decisions applied.
    pub role: Role,
    /// The setter's decisions on the line.
    pub decisions: Vec<Decision>,
}

impl Status {
    /// Returns the status's name as it appears in JSON.
    pub fn name(self) -> &'static str {
        match self {
            Self::Refused => "refused",
            Self::Warned => "warned",
            Self::Settled => "settled",
            Self::LeftOut => "left-out",
        }
    }
}

/// Reads a paper as an import would, and returns its doubts. `None` if it does not consist of Word or plain text
/// documents.
pub fn review(source: Source<'_>, options: &Options, decisions: &Decisions) -> Option<Review> {
    let format = format_of(&source)
        .ok()
        .filter(|format| source.bytes.len() <= format.bytes_max())?
        .refined(source.bytes);
    let archive;
    let set = if format == Format::Package {
        archive = Archive::open(source.bytes, ArchiveLimits::default()).ok()?;
        DocumentSet::of_archive(&archive)?
    } else {
        format
            .is_document()
            .then(|| DocumentSet::single(source.name, source.bytes, format))?
    };
    let mut reading = set.reading(Some(decisions));
    let read = set.read_into(&mut reading, source.language, options);
    // Reading stops at the first unreadable file. Report stale decisions only if every file was read.
    let stale = reading
        .stale()
        .into_iter()
        .filter(|_| reading.sources.len() == set.files.len())
        .collect();
    let sources = Sources {
        set: &set,
        files: &reading.sources,
        decisions,
    };
    let mut doubts = match read {
        Ok(joined) => sources.doubts(&joined),
        Err(note) => vec![(Doubt::new(Status::Refused, vec![note.text]), sources.outline())],
    };
    let more = doubts.len().saturating_sub(DOUBTS_MAX);
    let refused = doubts
        .iter()
        .filter(|(doubt, _)| doubt.status == Status::Refused)
        .count();
    let mut others = 0;
    doubts.retain(|(doubt, _)| {
        others += usize::from(doubt.status != Status::Refused);
        doubt.status == Status::Refused || refused + others <= DOUBTS_MAX
    });
    let with_lines = |(doubt, lines): (Doubt, Vec<At>)| Doubt {
        lines: lines
            .into_iter()
            .take(LINES_MAX)
            .map(|at| sources.line(at))
            .collect(),
        ..doubt
    };
    Some(Review {
        doubts: doubts.into_iter().take(DOUBTS_MAX).map(with_lines).collect(),
        more,
        stale,
    })
}

/// The index of a file, and the index of a line in that file.
type At = (usize, usize);

struct Sources<'a> {
    set: &'a DocumentSet<'a>,
    files: &'a [document::Source],
    decisions: &'a Decisions,
}

impl Sources<'_> {
    fn line(&self, (file, at): At) -> SourceLine {
        let source = &self.files[file];
        SourceLine {
            id: source.ids[at],
            file: self.set.files[file].0.name.to_owned(),
            text: source.texts[at].clone(),
            role: source.roles[at],
            decisions: self.decisions.on(source.ids[at]).cloned().collect(),
        }
    }

    fn all(&self) -> impl Iterator<Item = At> {
        let files = self.files.iter().enumerate();
        files.flat_map(|(file, source)| (0..source.ids.len()).map(move |at| (file, at)))
    }

    fn is_decided(&self, (file, at): At) -> bool {
        self.decisions.on(self.files[file].ids[at]).next().is_some()
    }

    /// Returns the lines to show for a fault of the whole paper: lines on which the setter has made a decision,
    /// headings, and lines that might be headings or questions.
    fn outline(&self) -> Vec<At> {
        let rank = |&(file, at): &At| match self.files[file].roles[at] {
            _ if self.is_decided((file, at)) => Some(0),
            Role::Heading => Some(0),
            Role::Unclear | Role::LeftOut => Some(1),
            Role::Passage | Role::Explanation => Some(2),
            _ => None,
        };
        let mut lines: Vec<At> = self.all().filter(|at| rank(at).is_some()).collect();
        lines.sort_by_key(rank);
        lines.truncate(LINES_MAX);
        lines.sort_unstable();
        lines
    }

    /// Returns two lists of a question's lines in all its files: from its start to the next question, and the same with
    /// the lines above that might belong to it.
    fn of_question(&self, origin: &Origin) -> (Vec<At>, Vec<At>) {
        let (mut own, mut shown) = (Vec::new(), Vec::new());
        for &(file, start) in &origin.starts {
            let roles = &self.files[file].roles;
            let below = roles[start + 1..]
                .iter()
                .take_while(|role| !matches!(role, Role::Question | Role::KeyList));
            let end = start + 1 + below.count();
            let is_free = |role: &&Role| {
                matches!(
                    role,
                    Role::Heading | Role::Passage | Role::Unclear | Role::LeftOut | Role::Explanation
                )
            };
            let above = roles[..start]
                .iter()
                .rev()
                .take(LINES_ABOVE_MAX)
                .take_while(is_free)
                .count();
            let end = end.min(start - above + LINES_MAX / origin.starts.len());
            own.extend((start..end).map(|at| (file, at)));
            shown.extend((start - above..end).map(|at| (file, at)));
        }
        (own, shown)
    }

    fn doubts(&self, joined: &Joined) -> Vec<(Doubt, Vec<At>)> {
        let checked = questions(joined);
        let errors = notes(joined, &joined.errors, &checked.errors).map(|note| (Status::Refused, note));
        let warnings = notes(joined, &joined.warnings, &checked.warnings).map(|note| (Status::Warned, note));
        let (mut doubts, mut of_questions) = (Vec::new(), BTreeMap::new());
        for (status, Note { place, text }) in errors.chain(warnings) {
            let Some(question) = place.question else {
                let lines = place.lines.iter().map(|at| (place.file, *at));
                doubts.push((Doubt::new(status, vec![text]), lines.collect()));
                continue;
            };
            of_questions
                .entry(question)
                .or_insert_with(|| Doubt::new(status, Vec::new()))
                .messages
                .push(text);
        }
        let mut elsewhere: BTreeSet<At> = self.all().filter(|at| self.is_decided(*at)).collect();
        let keeps_numbers = keeps_numbers(joined);
        for (index, origin) in joined.origins.iter().enumerate() {
            let (own, shown) = self.of_question(origin);
            let is_decided = own.iter().filter(|at| elsewhere.remove(at)).count() > 0;
            let settled = is_decided.then(|| Doubt::new(Status::Settled, Vec::new()));
            let Some(mut doubt) = of_questions.remove(&index).or(settled) else {
                continue;
            };
            doubt.status = if origin.is_left_out {
                Status::LeftOut
            } else {
                doubt.status
            };
            let is_in_paper = matches!(doubt.status, Status::Warned | Status::Settled);
            doubt.item = is_in_paper.then(|| item_no(origin, index as u64 + 1, keeps_numbers));
            doubt.place.clone_from(&origin.place.within);
            doubt.line = origin.starts.first().map(|at| self.line(*at).id);
            (doubt.options, doubt.key) = (origin.options.clone(), origin.key.clone());
            doubt.marks.clone_from(&origin.marks);
            doubts.push((doubt, shown));
        }
        doubts.extend(
            (!elsewhere.is_empty())
                .then(|| (Doubt::new(Status::Settled, Vec::new()), Vec::from_iter(elsewhere))),
        );
        doubts
    }
}

impl Doubt {
    fn new(status: Status, messages: Vec<String>) -> Self {
        Self {
            place: String::new(),
            status,
            messages,
            line: None,
            item: None,
            options: Vec::new(),
            key: None,
            marks: None,
            lines: Vec::new(),
        }
    }
}
