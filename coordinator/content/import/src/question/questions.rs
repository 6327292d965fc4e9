//! Builds a paper from a file's drafts. Each draft becomes an item and its key, or an error. All formats that produce
//! drafts use this module.

pub(crate) mod electives;
mod split;

use std::collections::BTreeMap;

use papers::answer_key::{AnswerKey, FileLayout, Section};
use protocol::{
    choices::{Elective, ElectiveItems, PAPER_ELECTIVES_MAX},
    ids::{ItemNo, PaperId, PaperRef, PaperVersion},
    limits::ITEMS_MAX,
    paper::{Flow, Item, Paper, PaperOrder, Picture, Text},
};
use qti::marks::Marks;

use super::{
    check::{Finding, Severity, rules, sound},
    draft::{Delivered, Draft, Seen, delivered},
    explanation,
    limits::PICTURES_BYTES_MAX,
    remains::Remains,
    tags::{self, Tags},
};
use crate::{
    fault::{ImportErrors, Problem, RowError},
    text::order::is_about_questions,
};

/// The translations of section names, keyed by the name in the main language.
pub(crate) type SectionNames = BTreeMap<String, Text>;

/// An imported paper and its separate answer key. Both have paper id 0 and version 0 until [`Imported::numbered`] is
/// called.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Imported {
    /// The paper as candidates see it.
    pub paper: Paper,
    /// The answer key, which never leaves the centre.
    pub key: AnswerKey,
    /// Things that are allowed but look like mistakes, such as two options with the same text.
    pub warnings: Vec<RowError>,
}

impl Imported {
    /// Sets the penalty for a wrong answer on every question that has none of its own. Questions that a person marks,
    /// or that have their own scoring program, are left unchanged.
    pub fn set_penalty(&mut self, penalty: Marks) {
        for item in &mut self.paper.items {
            if let Some(own) = self.key.items.get_mut(&item.no)
                && own.penalty.decimal().is_zero()
                && !matches!(own.key, papers::Key::ByHand | papers::Key::Program(_))
            {
                (own.penalty, item.penalty) = (penalty, penalty.to_string());
            }
        }
    }

    /// Gives the paper and its key the number that the centre assigned.
    #[must_use]
    pub fn numbered(mut self, paper: PaperRef) -> Self {
        self.paper.paper = paper;
        self.key.paper = paper;
        self
    }
}

/// The result of importing a file that may have faults.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PartlyImported {
    /// The paper of the faultless questions.
    pub imported: Imported,
    /// The errors of the other questions. Empty for a faultless file.
    pub errors: ImportErrors,
}

impl PartlyImported {
    /// Returns the paper, or the errors if any question was left out.
    pub fn whole(self) -> Result<Imported, ImportErrors> {
        if self.errors.is_empty() {
            Ok(self.imported)
        } else {
            Err(self.errors)
        }
    }
}

/// The items, errors and warnings collected from a file's questions.
#[derive(Default)]
pub(crate) struct Questions {
    pub(crate) errors: ImportErrors,
    pub(crate) warnings: ImportErrors,
    pub(crate) section_names: SectionNames,
    pub(crate) layout: FileLayout,
    pub(crate) tags: BTreeMap<ItemNo, Tags>,
    pub(crate) explanations: BTreeMap<ItemNo, Flow>,
    /// What could be read of the questions that were refused before they became drafts.
    pub(crate) remains: Vec<Remains>,
    /// Every draft that was given to [`Self::take`], with the reasons why it was refused.
    pub(crate) drafts: Vec<(ItemNo, Draft, Vec<String>)>,
    /// The names of the pictures that each item shows.
    shown: BTreeMap<ItemNo, Vec<String>>,
    pub(crate) delivered: Vec<Delivered>,
    /// The pictures of all items, deduplicated by name.
    pictures: BTreeMap<String, Picture>,
    seen: Seen,
    electives: ElectiveItems,
}

/// A file's questions with everything else that its paper needs. They may be too many for one paper.
#[derive(Default)]
pub(crate) struct Collected {
    pub(crate) questions: Questions,
    pub(crate) languages: Vec<String>,
    pub(crate) minimums: BTreeMap<String, Marks>,
    pub(crate) instructions: Text,
}

impl Collected {
    pub(crate) fn into_paper(self, title: &str) -> Result<PartlyImported, ImportErrors> {
        let mut read = self.questions.into_paper(title, self.languages, &self.minimums)?;
        if !self.instructions.is_empty() {
            read.imported.paper.add_instructions(self.instructions);
        }
        Ok(read)
    }
}

impl Questions {
    pub(crate) fn after(errors: ImportErrors) -> Self {
        Self {
            errors,
            ..Self::default()
        }
    }

    /// Converts `draft` to an item and returns it. `findings` are the draft's own from [`super::check::by_draft`]. If the
    /// draft is refused, returns `None`, with the reasons in `errors`.
    pub(crate) fn take(&mut self, draft: &Draft, no: ItemNo, findings: Vec<Finding>) -> Option<&Item> {
        let mut problems = Vec::new();
        for Finding {
            severity, problem, ..
        } in findings
        {
            let list = match severity {
                Severity::Blocks => &mut self.errors,
                Severity::Warns => &mut self.warnings,
            };
            problems.extend((severity == Severity::Blocks).then(|| problem.clone()));
            list.add(draft.line, "", &Problem::Message(problem));
        }
        let is_blocked = !problems.is_empty();
        self.drafts.push((no, draft.clone(), problems));
        let elective = draft.elective.as_deref().map(str::parse::<Elective>).transpose();
        let elective = elective
            .map_err(|why| self.refuse(draft, &why.to_string()))
            .ok()?;
        match delivered(draft, no, &mut self.seen) {
            Ok(_) if is_blocked => None,
            Ok(mut made) => {
                for finding in sound::alike(&made.item, draft.line) {
                    self.warnings
                        .add(draft.line, "", &Problem::Message(finding.problem));
                }
                if !made.pair_lines.is_empty() {
                    self.layout.pairs.insert(no, std::mem::take(&mut made.pair_lines));
                }
                if let Some(elective) = elective {
                    self.electives.0.entry(elective).or_default().insert(no);
                }
                let own = self.tags.entry(no).or_default();
                own.extend(tags::of_kind("tag", &draft.tags));
                own.extend(tags::of_kind("section", [&made.item.section]));
                // The formats that have feedback have only one language.
                if let Some((feedback, language)) = draft.feedback.as_ref().zip(draft.stem.keys().next()) {
                    explanation::add(self.explanations.entry(no).or_default(), language, feedback);
                }
                self.shown.insert(no, made.pictures.keys().cloned().collect());
                self.pictures.append(&mut made.pictures);
                self.delivered.push(made);
                self.delivered.last().map(|made| &made.item)
            }
            Err(why) => {
                self.refuse(draft, &why.to_string());
                None
            }
        }
    }

    fn refuse(&mut self, draft: &Draft, why: &str) {
        let name = draft.name();
        let name: Vec<&str> = name.split_whitespace().take(8).collect();
        let problem = Problem::Message(format!("question `{}`: {why}", name.join(" ")));
        self.errors.add(draft.line, "", &problem);
        if let Some((_, _, problems)) = self.drafts.last_mut() {
            problems.push(why.to_owned());
        }
    }

    /// Builds the paper from the collected items. The title is in the first of `languages`. `minimums` are the minimum
    /// marks by section name.
    pub(crate) fn into_paper(
        mut self,
        title: &str,
        languages: Vec<String>,
        minimums: &BTreeMap<String, Marks>,
    ) -> Result<PartlyImported, ImportErrors> {
        self.errors.sort();
        self.check()?;
        let paper = PaperRef {
            paper: PaperId(0),
            version: PaperVersion(0),
        };
        let mut items: Vec<Item> = Vec::with_capacity(self.delivered.len());
        let mut keys = BTreeMap::new();
        let mut stimuli: Vec<Flow> = Vec::new();
        for mut made in self.delivered {
            keys.insert(made.item.no, made.key);
            if !made.about.is_empty() {
                let held = stimuli.iter().position(|held| *held == made.about);
                let place = held.unwrap_or(stimuli.len());
                if held.is_none() {
                    stimuli.push(made.about);
                }
                // The index fits into a `u16`, because there are no more passages than items.
                made.item.stimulus = u16::try_from(place).ok();
            }
            items.push(made.item);
        }
        for (name, former) in electives::separate_sections(&mut items, &self.electives) {
            // Candidates still see the section's name from the file, without the elective.
            let mut names: Text = languages
                .iter()
                .map(|code| (code.clone(), former.clone()))
                .collect();
            names.extend(self.section_names.get(&former).cloned().unwrap_or_default());
            self.section_names.insert(name, names);
        }
        let title = languages
            .first()
            .map(|language| (language.clone(), title.trim().to_owned()));
        let mut stems = items.iter().flat_map(|item| item.stem.values());
        let order = if stems.any(|stem| is_about_questions(stem)) {
            PaperOrder::Fixed
        } else {
            PaperOrder::Shuffled
        };
        let key = AnswerKey {
            paper,
            items: keys,
            sections: sections_of(&items, minimums),
            electives: self.electives,
            layout: Some(self.layout),
        };
        let mut paper = Paper {
            paper,
            title: title.into_iter().collect::<Text>(),
            languages,
            items,
            order,
            stimuli,
            pictures: self.pictures,
        };
        for (section, names) in self.section_names {
            paper.name_section(&section, names);
        }
        let mut warnings = self.warnings.errors;
        warnings.extend(rules::minimums(&key).into_iter().map(RowError::from));
        Ok(PartlyImported {
            imported: Imported { paper, key, warnings },
            errors: self.errors,
        })
    }

    fn check(&mut self) -> Result<(), ImportErrors> {
        let pictures = self.pictures.values();
        let pictures_bytes: usize = pictures.map(|picture| picture.data.len() / 4 * 3).sum();
        let why = if self.delivered.len() > ITEMS_MAX {
            format!("at most {ITEMS_MAX} questions make a paper; split the file")
        } else if self.electives.0.len() > PAPER_ELECTIVES_MAX {
            format!(
                "a paper has at most {PAPER_ELECTIVES_MAX} electives; leave `elective` empty for questions that everybody gets"
            )
        } else if pictures_bytes > PICTURES_BYTES_MAX {
            format!(
                "the pictures have {pictures_bytes} bytes together, at most {PICTURES_BYTES_MAX} are taken; make them smaller"
            )
        } else if !self.delivered.is_empty() {
            return Ok(());
        } else if !self.errors.is_empty() {
            return Err(std::mem::take(&mut self.errors));
        } else {
            "there is no question in it".to_owned()
        };
        Err(ImportErrors::only(0, &Problem::Message(why)))
    }
}

/// Groups `items` into sections by name, each with its minimum marks.
pub(crate) fn sections_of(items: &[Item], minimums: &BTreeMap<String, Marks>) -> Vec<Section> {
    let mut sections: Vec<Section> = Vec::new();
    for item in items.iter().filter(|item| !item.section.is_empty()) {
        match sections.iter_mut().find(|section| section.name == item.section) {
            Some(section) => {
                section.items.insert(item.no);
            }
            None => sections.push(Section {
                name: item.section.clone(),
                items: [item.no].into(),
                minimum: minimums.get(&item.section).copied(),
            }),
        }
    }
    sections
}
