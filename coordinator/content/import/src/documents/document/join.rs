//! Joins the documents of a paper's languages. Sections are matched by position, because their headings are translated,
//! and questions by number.

mod remains;
mod row;

use std::collections::BTreeMap;

use protocol::paper::{Flow, Text};

pub(super) use self::row::Version;
use self::row::{Group, Member, Row, described};
use super::{
    key::Answer,
    key_list::KeyList,
    kinds::Heading,
    note::{Note, SourceLocation},
};
use crate::{
    Options,
    documents::blocks::{Style, html, text_of},
    draft::{Draft, Passages},
    drafts::{DRAFTS_MAX, Reason},
    question::{explanation, remains::Remains},
};

/// The maximum total size of all texts. A passage is counted once for each of its questions.
const TEXT_BYTES_MAX: usize = 32 * 1024 * 1024;

/// The questions of all files, merged across languages. A draft's `line` is its question's position in the paper,
/// counted from 1 and including refused questions. Pass it to [`Self::origin`].
#[derive(Default)]
pub(crate) struct Joined {
    pub(crate) drafts: Vec<Draft>,
    pub(crate) origins: Vec<Origin>,
    /// What could be read of each refused question.
    pub(crate) remains: Vec<Remains>,
    pub(crate) languages: Vec<String>,
    pub(crate) instructions: Text,
    pub(crate) errors: Vec<Note>,
    pub(crate) warnings: Vec<Note>,
}

/// Where a question is in the source files, and what was read there.
pub(crate) struct Origin {
    pub(crate) place: SourceLocation,
    pub(crate) number: u16,
    /// The headings above the question in the main language, outermost first.
    pub(crate) headings: Vec<String>,
    /// The name of the question's section in the other languages.
    pub(crate) section_names: Text,
    /// For each language, the index of the file and the index of the question's first line in it.
    pub(crate) starts: Vec<(usize, usize)>,
    /// The texts of the options, as read in the main language.
    pub(crate) options: Vec<String>,
    pub(crate) key: Option<String>,
    /// The marks as written in the file, if it states any.
    pub(crate) marks: Option<String>,
    pub(crate) explanation: Flow,
    pub(crate) is_left_out: bool,
}

impl Joined {
    /// Records `note`, which reports keys that have no question. They may mean that a question was lost, so the note is
    /// an error unless the setter has confirmed the list.
    pub(super) fn surplus(&mut self, note: Option<Note>, file: usize, list: &KeyList) {
        let notes = if list.is_confirmed {
            &mut self.warnings
        } else {
            &mut self.errors
        };
        notes.extend(note.map(|note| note.in_file(file)));
    }

    pub(crate) fn origin(&self, line: u64) -> Option<&Origin> {
        self.origins.get(usize::try_from(line).ok()?.checked_sub(1)?)
    }
}

/// Merges the language `versions` into drafts, and adds them to `joined`, which already contains each file's own errors
/// and warnings. The first version is in the paper's main language. `key_files` apply to all languages.
pub(super) fn join(
    versions: &[Version],
    key_files: &[(usize, KeyList)],
    options: &Options,
    mut joined: Joined,
) -> Result<Joined, Note> {
    let groups = groups(versions)?;
    let mut rows: Vec<Row<'_>> = groups
        .iter()
        .enumerate()
        .flat_map(|(index, group)| rows(index, group))
        .collect();
    if rows.len() > DRAFTS_MAX {
        return Err(Note::of_file(0, Reason::TooManyQuestions.to_string()));
    }
    let names: Vec<Vec<&Heading>> = groups
        .iter()
        .map(|group| group.iter().map(|(_, section)| &section.heading).collect())
        .collect();
    let numbers: Vec<(usize, u16)> = rows.iter().map(|row| (row.group, row.number)).collect();
    for (file, list) in key_files {
        let (assigned, surplus) = list.assign(&names, &numbers);
        joined.surplus(surplus, *file, list);
        for (index, key) in assigned {
            let row = &mut rows[index];
            let last = numbers.last().map_or(0, |(_, number)| *number);
            let is_counted = row.members.iter().any(|member| member.question.is_counted);
            row.keys.push(if is_counted {
                list.for_counted(key, last)
            } else {
                key
            });
        }
    }
    joined.languages = versions.iter().map(|version| version.language.clone()).collect();
    let instructed = versions
        .iter()
        .filter(|one| !one.document.instructions.is_empty());
    joined.instructions = instructed
        .map(|one| (one.language.clone(), one.document.instructions.clone()))
        .collect();
    add_questions(&mut rows, &groups, options, joined)
}

fn size<'a>(texts: impl Iterator<Item = &'a Passages>) -> usize {
    texts
        .flat_map(Passages::values)
        .map(|text| text.written().len())
        .sum()
}

/// Adds each row to `joined`, as a draft or as an error.
fn add_questions(
    rows: &mut [Row<'_>],
    groups: &[Group<'_>],
    options: &Options,
    mut joined: Joined,
) -> Result<Joined, Note> {
    let (mut bytes, mut refused_bytes, mut refused) = (0, 0, None);
    for (index, row) in rows.iter_mut().enumerate() {
        row.members.iter_mut().for_each(|member| member.index = index);
        let group = &groups[row.group];
        let origin = origin(row, group, options);
        let refusal_above = refused.take();
        if origin.is_left_out {
            joined
                .warnings
                .push(row.members[0].note("it is left out, as was decided".to_owned()));
        } else {
            match row
                .compare(group)
                .and_then(|()| row.draft(&joined.languages, &mut joined.warnings, options))
            {
                Ok(draft) => {
                    bytes += size(draft.shown().iter().map(|(_, texts)| texts));
                    joined.warnings.extend(row.doubt_about_beginning(refusal_above));
                    joined.drafts.push(draft);
                }
                Err(note) => {
                    if refused_bytes < TEXT_BYTES_MAX {
                        let remains = remains::remains(row, &origin, &note, &joined.languages, options);
                        refused_bytes += size(remains.options.iter().chain([&remains.about, &remains.stem]));
                        joined.remains.push(remains);
                    }
                    refused = Some(row.number);
                    joined.errors.push(note);
                }
            }
        }
        joined.origins.push(origin);
        if bytes > TEXT_BYTES_MAX {
            return Err(Note::of_file(
                0,
                format!(
                    "the questions have more than {} MiB of text with their passages; split the paper",
                    TEXT_BYTES_MAX >> 20
                ),
            ));
        }
    }
    Ok(joined)
}

fn origin(row: &Row<'_>, group: &Group<'_>, options: &Options) -> Origin {
    let translated = group
        .iter()
        .skip(1)
        .filter(|(_, section)| !section.heading.name.is_empty());
    let read = row.members[0]
        .question
        .split
        .iter()
        .flat_map(|split| &split.options);
    let heading = row.members[0].heading;
    Origin {
        place: row.members[0].place(),
        number: row.number,
        headings: heading.above.iter().chain([&heading.name]).cloned().collect(),
        section_names: translated
            .map(|(version, section)| (version.language.clone(), section.heading.name.clone()))
            .collect(),
        starts: row
            .members
            .iter()
            .map(|member| (member.version.file, member.question.at))
            .collect(),
        options: read.map(|option| text_of(&option.blocks)).collect(),
        key: row
            .key(options)
            .ok()
            .filter(|key| !matches!(key, Answer::Essay(_)))
            .map(|key| key.to_string().replace("option ", "")),
        marks: row.members[0].question.marks.clone(),
        explanation: explanation_of(row),
        is_left_out: row.members.iter().any(|member| member.question.is_left_out),
    }
}

/// Returns a question's explanation in each language. One that has something unreadable, such as a drawing, is left out.
fn explanation_of(row: &Row<'_>) -> Flow {
    let mut all = Flow::new();
    for member in &row.members {
        if let Ok(passage) = html::passage(&member.question.explanation, Style::default()) {
            explanation::add(&mut all, &member.version.language, &passage);
        }
    }
    all
}

/// Groups the sections of all languages into the paper's sections, in order. A section marked `[only]` exists in one
/// language only, and is placed after the shared section that precedes it in its file. Among those placed together,
/// every file's first `[only]` section comes before any file's second, so that Language I precedes Language II
/// whichever languages a candidate chose.
fn groups(versions: &[Version]) -> Result<Vec<Group<'_>>, Note> {
    fn common(version: &Version) -> impl Iterator<Item = &Heading> {
        version
            .document
            .sections
            .iter()
            .map(|section| &section.heading)
            .filter(|heading| !heading.is_only)
    }
    let listed = |version| {
        common(version)
            .take(12)
            .map(described)
            .collect::<Vec<_>>()
            .join(", ")
    };
    let mut groups: BTreeMap<(usize, usize, usize), Group<'_>> = BTreeMap::new();
    for (index, version) in versions.iter().enumerate() {
        let main = &versions[0];
        if !common(version)
            .map(|heading| &heading.elective)
            .eq(common(main).map(|heading| &heading.elective))
        {
            return Err(Note::of_file(
                version.file,
                format!(
                    "its sections ({}) are not those of `{}` ({}); give each file the same sections and markers in the same order, and mark a section of one language with [only]",
                    listed(version),
                    main.name,
                    listed(main)
                ),
            ));
        }
        let (mut position, mut place) = (0, 0);
        for section in &version.document.sections {
            let key = if section.heading.is_only {
                place += 1;
                (position, place, index)
            } else {
                (position, place) = (position + 1, 0);
                (position, 0, 0)
            };
            groups.entry(key).or_default().push((version, section));
        }
    }
    Ok(groups.into_values().collect())
}

/// Matches a section's questions across languages by number. The rows are in the order in which the questions first
/// appear.
fn rows<'a>(index: usize, group: &Group<'a>) -> Vec<Row<'a>> {
    let mut rows: Vec<Row<'_>> = Vec::new();
    // Maps (restarts of the numbering so far, number, occurrence of that number) to a row, so that two questions with
    // the same number are both kept.
    let mut places: BTreeMap<(usize, u16, usize), usize> = BTreeMap::new();
    for (version, section) in group {
        let mut seen: BTreeMap<(usize, u16), usize> = BTreeMap::new();
        let mut run = 0;
        for (place, question) in section.questions.iter().enumerate() {
            let number = question.number;
            run += usize::from(place > 0 && number == 1 && section.questions[place - 1].number > 1);
            let occurrence = *seen
                .entry((run, number))
                .and_modify(|count| *count += 1)
                .or_default();
            let row = *places.entry((run, number, occurrence)).or_insert_with(|| {
                rows.push(Row {
                    group: index,
                    number,
                    members: Vec::new(),
                    keys: Vec::new(),
                });
                rows.len() - 1
            });
            rows[row].members.push(Member {
                version,
                heading: &section.heading,
                question,
                index: 0,
            });
        }
    }
    rows
}
