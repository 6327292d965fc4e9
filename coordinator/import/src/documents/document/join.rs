//! Joins the documents of a paper's languages: sections by position, because headings are translated, and questions by number.

use std::collections::BTreeMap;

use protocol::paper::Text;

use super::{
    key_list::KeyList,
    kinds::Heading,
    question::Question,
    sections::{Document, Section},
};
use crate::{
    Options,
    draft::{Draft, DraftOption, Fraction, Interaction, Passage, Passages, option_name},
    drafts::{DRAFTS_MAX, Reason},
};

/// Bytes of all texts, in which a passage counts for each of its questions.
const TEXT_BYTES_MAX: usize = 32 * 1024 * 1024;

/// The document of one language.
pub(super) struct Version {
    /// Its index among the paper's files.
    pub(super) file: usize,
    pub(super) name: String,
    pub(super) language: String,
    pub(super) document: Document,
}

/// Where something is, as its author would look for it.
#[derive(Debug, Clone, Default)]
pub(crate) struct Place {
    /// The index of the file.
    pub(crate) file: usize,
    /// The line of a text file, or 0.
    pub(crate) line: u64,
    /// The section and the question; empty for the whole file.
    pub(crate) within: String,
}

/// An error or a warning.
#[derive(Debug, Clone)]
pub(crate) struct Note {
    pub(crate) place: Place,
    pub(crate) text: String,
}

/// The questions of all files. A draft's `line` counts the questions from 1, refused ones too, and so indexes `origins`.
#[derive(Default)]
pub(crate) struct Joined {
    pub(crate) drafts: Vec<Draft>,
    pub(crate) origins: Vec<Origin>,
    pub(crate) languages: Vec<String>,
    pub(crate) errors: Vec<Note>,
    pub(crate) warnings: Vec<Note>,
}

/// Where a question comes from.
pub(crate) struct Origin {
    pub(crate) place: Place,
    pub(crate) number: u16,
    /// The name of its section in the other languages.
    pub(crate) section_names: Text,
}

/// A section in each language that has it; never empty.
type Group<'a> = Vec<(&'a Version, &'a Section)>;

/// A question in each language that has it; never empty.
struct Row<'a> {
    group: usize,
    number: u16,
    members: Vec<Member<'a>>,
    /// From the files of keys.
    keys: Vec<&'a str>,
}

struct Member<'a> {
    version: &'a Version,
    heading: &'a Heading,
    question: &'a Question,
}

impl Joined {
    pub(crate) fn origin(&self, line: u64) -> Option<&Origin> {
        self.origins.get(usize::try_from(line).ok()?.checked_sub(1)?)
    }
}

impl Note {
    pub(super) fn of_file(file: usize, text: String) -> Self {
        Self {
            place: Place {
                file,
                ..Place::default()
            },
            text,
        }
    }
}

fn described(heading: &Heading) -> String {
    match &heading.elective {
        Some(elective) => format!("`{}` [elective: {elective}]", heading.name),
        None if heading.name.is_empty() => "one without a heading".to_owned(),
        None => format!("`{}`", heading.name),
    }
}

impl Member<'_> {
    fn place(&self) -> Place {
        let section = if self.heading.name.is_empty() {
            String::new()
        } else {
            format!("section {}, ", described(self.heading))
        };
        Place {
            file: self.version.file,
            line: self.question.line,
            within: format!("{section}question {}", self.question.number),
        }
    }

    fn note(&self, text: String) -> Note {
        Note {
            place: self.place(),
            text,
        }
    }
}

/// The first version is the paper's main language. `key_files` apply to the joined paper.
pub(super) fn join(
    versions: &[Version],
    key_files: &[(usize, KeyList)],
    options: &Options,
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
        for (index, key) in list
            .assign(&names, &numbers)
            .map_err(|why| Note::of_file(*file, why))?
        {
            rows[index].keys.push(key);
        }
    }
    let mut joined = Joined {
        languages: versions.iter().map(|version| version.language.clone()).collect(),
        ..Joined::default()
    };
    let mut bytes = 0;
    for (line, row) in (1..).zip(&rows) {
        let group = &groups[row.group];
        let translated = group
            .iter()
            .skip(1)
            .filter(|(_, section)| !section.heading.name.is_empty());
        joined.origins.push(Origin {
            place: row.members[0].place(),
            number: row.number,
            section_names: translated
                .map(|(version, section)| (version.language.clone(), section.heading.name.clone()))
                .collect(),
        });
        match row
            .compare(group)
            .and_then(|()| row.draft(line, &mut joined, options))
        {
            Ok(draft) => {
                bytes += draft
                    .shown()
                    .iter()
                    .flat_map(|(_, texts)| texts.values())
                    .map(|text| text.written().len())
                    .sum::<usize>();
                joined.drafts.push(draft);
            }
            Err(note) => joined.errors.push(note),
        }
        if bytes > TEXT_BYTES_MAX {
            return Err(row.members[0].note(format!(
                "the questions up to here have more than {} MiB of text with their passages; split the paper",
                TEXT_BYTES_MAX >> 20
            )));
        }
    }
    Ok(joined)
}

/// The paper's sections. One of a single language follows the common section that it follows in its file. Every file's first such
/// section comes before any second, so that Language I precedes Language II whichever a candidate chose.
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

fn rows<'a>(index: usize, group: &Group<'a>) -> impl Iterator<Item = Row<'a>> + use<'a> {
    // By number and by its occurrence, so that a number that stands twice loses no question.
    let mut rows: BTreeMap<(usize, u16), Vec<Member<'_>>> = BTreeMap::new();
    for (version, section) in group {
        let mut seen: BTreeMap<u16, usize> = BTreeMap::new();
        for question in &section.questions {
            let occurrence = *seen
                .entry(question.number)
                .and_modify(|count| *count += 1)
                .or_default();
            rows.entry((occurrence, question.number))
                .or_default()
                .push(Member {
                    version,
                    heading: &section.heading,
                    question,
                });
        }
    }
    rows.into_iter().map(move |((_, number), members)| Row {
        group: index,
        number,
        members,
        keys: Vec::new(),
    })
}

impl Row<'_> {
    /// Refuses a question that is not the same in all files. Numbers and pictures within its texts are left to `check`.
    fn compare(&self, group: &Group<'_>) -> Result<(), Note> {
        let shape = |member: &Member<'_>| {
            let question = member.question;
            Ok([
                format!(
                    "{} options",
                    question.parts().map_err(|why| member.note(why))?.options.len()
                ),
                format!("{} marks", question.marks().map_err(|why| member.note(why))?),
                if question.passage.is_some() {
                    "a passage"
                } else {
                    "no passage"
                }
                .to_owned(),
            ])
        };
        let first = &self.members[0];
        let expected = shape(first)?;
        for member in &self.members[1..] {
            if let Some((here, there)) = shape(member)?
                .iter()
                .zip(&expected)
                .find(|(here, there)| here != there)
            {
                return Err(member.note(format!(
                    "it has {here} here but {there} in `{}`; make them the same",
                    first.version.name
                )));
            }
        }
        match group.iter().find(|(version, _)| self.members.iter().all(|member| member.version.file != version.file)) {
            Some((version, section)) => Err(first.note(format!(
                "it is missing in `{}`, where the section has {} questions; give each file the same questions under the same numbers",
                version.name, section.questions.len()
            ))),
            None => Ok(()),
        }
    }

    fn key(&self, options: &Options) -> Result<usize, Note> {
        let first = &self.members[0];
        let mut found: Option<(usize, String)> = None;
        for key in &self.keys {
            // The key may be written with the labels of any language.
            let read = |member: &Member<'_>| member.question.parts()?.place_of(key);
            let place = self
                .members
                .iter()
                .find_map(|member| read(member).ok())
                .map_or_else(|| read(first), Ok)
                .map_err(|why| first.note(why))?;
            if found
                .replace((place, "the file of keys".to_owned()))
                .is_some_and(|(other, _)| other != place)
            {
                return Err(first.note("the files of keys give it different keys; correct one".to_owned()));
            }
        }
        for member in &self.members {
            let Some(own) = member.question.key(options).map_err(|why| member.note(why))? else {
                continue;
            };
            let (key, source) = found.get_or_insert_with(|| (own, format!("`{}`", member.version.name)));
            if *key != own {
                return Err(member.note(format!(
                    "its key is {} here but {} in {source}; correct one",
                    option_name(own),
                    option_name(*key)
                )));
            }
        }
        found.map(|(key, _)| key).ok_or_else(|| {
            let is_emphasised = first
                .question
                .parts()
                .is_ok_and(|split| split.emphasised().next().is_some());
            let advice = if is_emphasised {
                "if the bold or coloured option is the right one, ask for that with --key-from-emphasis"
            } else if options.key_from_emphasis {
                "make exactly one whole option bold, or write `Ans: b` below the options"
            } else {
                "write `Ans: b` below its options, or add it to the list below a line `Answer key`"
            };
            first.note(format!("it has no key; {advice}"))
        })
    }

    fn draft(&self, line: u64, joined: &mut Joined, options: &Options) -> Result<Draft, Note> {
        let (first, key) = (&self.members[0], self.key(options)?);
        let mut draft = Draft::new(line, Passages::new(), Interaction::Description);
        let mut choices: Vec<Passages> = Vec::new();
        for member in &self.members {
            let mut warnings = member.question.warnings.clone();
            let texts = member
                .question
                .texts(key, options, &mut warnings)
                .map_err(|why| member.note(why))?;
            warnings.dedup();
            joined
                .warnings
                .extend(warnings.into_iter().map(|text| member.note(text)));
            // As in tables, what everybody reads in one language stands in each.
            let languages = if member.heading.is_only {
                &joined.languages[..]
            } else {
                std::slice::from_ref(&member.version.language)
            };
            let in_each = |text: Passage| {
                languages
                    .iter()
                    .map(move |language| (language.clone(), text.clone()))
            };
            draft.stem.extend(in_each(texts.stem));
            draft.about.extend(texts.about.into_iter().flat_map(in_each));
            choices.resize(texts.options.len(), Passages::new());
            for (choice, text) in choices.iter_mut().zip(texts.options) {
                choice.extend(in_each(text));
            }
            draft.files.extend(texts.files);
        }
        draft.files.sort_by(|one, other| one.name.cmp(&other.name));
        draft.files.dedup_by(|one, other| one.name == other.name);
        draft.files.shrink_to_fit();
        let option = |(place, text)| DraftOption {
            text,
            fraction: if place == key {
                Fraction::ALL
            } else {
                Fraction::NONE
            },
            feedback: None,
        };
        draft.interaction = Interaction::Choice(choices.into_iter().enumerate().map(option).collect());
        draft.marks = first.question.marks().map_err(|why| first.note(why))?;
        draft.category = Some(first.heading.name.clone()).filter(|name| !name.is_empty());
        draft.elective.clone_from(&first.heading.elective);
        Ok(draft)
    }
}
