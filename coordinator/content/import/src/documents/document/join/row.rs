//! Compares the versions of one question in all languages, finds its key, and builds its draft.

use papers::plural;

use crate::{
    Options,
    documents::blocks::Style,
    documents::document::{
        key::{Answer, NO_OPTIONS, reasons},
        key_list::Written,
        kinds::Heading,
        note::{Note, SourceLocation},
        options::Split,
        question::Question,
        sections::{Document, Section},
    },
    draft::{
        AcceptedNumber, AcceptedText, ChoicesRule, Draft, DraftOption, Fraction, Interaction, NumberRange,
        Passage, Passages,
    },
    fault::excerpt,
    text::{numbers, typed_keys},
};

/// The document of one language.
pub(crate) struct Version {
    /// The document's index among the paper's files.
    pub(crate) file: usize,
    pub(crate) name: String,
    pub(crate) language: String,
    pub(in crate::documents::document) document: Document,
    /// The emphasis, such as bold, that most of the document's questions use to mark the right option.
    pub(crate) emphasis: Option<Style>,
}

/// One section, in each language that has it. Never empty.
pub(super) type Group<'a> = Vec<(&'a Version, &'a Section)>;

/// One question, in each language that has it. `members` is never empty.
pub(super) struct Row<'a> {
    pub(super) group: usize,
    pub(super) number: u16,
    pub(super) members: Vec<Member<'a>>,
    /// The keys that separate key files give for this question.
    pub(super) keys: Vec<Written>,
}

pub(super) struct Member<'a> {
    pub(super) version: &'a Version,
    pub(super) heading: &'a Heading,
    pub(super) question: &'a Question,
    /// The index of the member's [`Row`] in the paper.
    pub(super) index: usize,
}

pub(super) fn described(heading: &Heading) -> String {
    match &heading.elective {
        Some(elective) => format!("`{}` [elective: {elective}]", heading.name),
        None if heading.name.is_empty() => "one without a heading".to_owned(),
        None => format!("`{}`", heading.name),
    }
}

impl Member<'_> {
    pub(super) fn place(&self) -> SourceLocation {
        let section = if self.heading.name.is_empty() {
            String::new()
        } else {
            format!("section {}, ", described(self.heading))
        };
        SourceLocation {
            file: self.version.file,
            line: self.question.line,
            within: format!("{section}question {}", self.question.number),
            question: Some(self.index),
            lines: Vec::new(),
        }
    }

    pub(super) fn note(&self, text: String) -> Note {
        Note {
            place: self.place(),
            text,
        }
    }
}

impl Row<'_> {
    /// Refuses a question that is missing from one language's file, or that differs between files in its option count,
    /// its marks or whether it has a passage. Numbers and pictures within the texts are compared later, by `check`.
    pub(super) fn compare(&self, group: &Group<'_>) -> Result<(), Note> {
        let shape = |member: &Member<'_>| {
            let question = member.question;
            Ok([
                plural::counted(
                    question.parts().map_err(|why| member.note(why))?.options.len(),
                    "option",
                    "options",
                ),
                plural::counted(question.marks().map_err(|why| member.note(why))?, "mark", "marks"),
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

    /// Returns the key that the setter chose by hand, in any language's file. Fails if such choices disagree.
    fn decided(&self) -> Result<Option<Answer>, Note> {
        let mut found = None;
        for member in &self.members {
            let Some(own) = member.question.decided.clone() else {
                continue;
            };
            let own = own.map_err(|why| member.note(why))?;
            let key = found.get_or_insert_with(|| own.clone());
            if *key != own {
                return Err(member.note(format!(
                    "both {key} and {own} were decided as its key; take one back"
                )));
            }
        }
        Ok(found)
    }

    pub(super) fn key(&self, options: &Options) -> Result<Answer, Note> {
        if let Some(decided) = self.decided()? {
            return Ok(decided);
        }
        let first = &self.members[0];
        let mut found: Option<(Answer, String)> = None;
        for key in &self.keys {
            // The key may be written with the labels of any language.
            let read = |member: &Member<'_>| member.question.parts()?.answer(&key.clone()?);
            let answer = self.members.iter().find_map(|member| read(member).ok());
            let answer = answer
                .map_or_else(|| read(first), Ok)
                .map_err(|why| first.note(why))?;
            if found
                .replace((answer.clone(), "the file of keys".to_owned()))
                .is_some_and(|(other, _)| other != answer)
            {
                return Err(first.note("the files of keys give it different keys; correct one".to_owned()));
            }
        }
        for member in &self.members {
            let Some(own) = member.question.key(options).map_err(|why| member.note(why))? else {
                continue;
            };
            let (key, source) =
                found.get_or_insert_with(|| (own.clone(), format!("`{}`", member.version.name)));
            if *key != own {
                return Err(member.note(format!(
                    "its key is {own} here but {key} in {source}; correct one"
                )));
            }
        }
        found.map(|(key, _)| key).ok_or_else(|| {
            let advice = match &first.question.split {
                Some(split) if split.options.is_empty() => return first.note(NO_OPTIONS.to_owned()),
                Some(split) if split.emphasised().next().is_some() => {
                    "if the ticked, starred, bold or coloured option is the right one, ask for that with --key-from-emphasis"
                }
                Some(split) if split.starred().is_some() => {
                    "a star counts only if each question has one and no key is stated, so star the others too, or write `Ans: b` below the options"
                }
                _ if options.key_from_emphasis => "make exactly one whole option bold, or write `Ans: b` below the options",
                _ => "write `Ans: b` below its options, or add it to the list below a line `Answer key`",
            };
            first.note(format!("it has no key; {advice}"))
        })
    }

    /// Warns of a reason that became part of a blank's key, or that may hold a second key.
    fn doubt_about_reason(&self, question: &Question, key: &Answer) -> Option<String> {
        if let Answer::Text(text) = key {
            let has_dash = [" - ", " – ", "—"].iter().any(|dash| text.contains(dash));
            return (has_dash || reasons(text).next().is_some()).then(|| {
                format!("candidates must type all of `{text}`; move a reason to a line `Explanation:` below the key")
            });
        }
        let is_decided = self
            .members
            .iter()
            .any(|member| member.question.decided.is_some());
        let split = question.split.as_ref().filter(|_| !is_decided)?;
        let keys = question.keys.iter().chain(&self.keys).flatten();
        let mut written = question.reasoned_key.iter().chain(keys);
        let text = written.find(|text| split.may_accept_another(text, key.places()))?;
        Some(format!(
            "only {key} is taken as right, but `{}` may name another option; if several are right, write the key like `Ans: b, d`",
            excerpt(text)
        ))
    }

    /// Returns the warnings about the key and layout of `member`. Warnings about its texts are added by
    /// `Question::texts`.
    fn warnings(&self, member: &Member<'_>, key: &Answer, options: &Options) -> Vec<String> {
        let question = member.question;
        let mut warnings = question.warnings.clone();
        if key.is_small_number()
            && self
                .members
                .iter()
                .all(|member| member.question.decided.is_none())
        {
            warnings.push(format!("it has no options, so candidates type a number, and {key} is right; check that no options were lost"));
        }
        if key.places().len() > 1 {
            warnings.push(format!(
                "candidates must choose all of {key}; if any one of them is enough, use a spreadsheet"
            ));
        }
        if let Answer::Text(text) = key
            && (self.members.len() > 1 || text.contains([',', ';', '/', '(']) || text.contains(" or "))
        {
            warnings.push(format!(
                "candidates must type `{text}`; write the sign | between several texts that are accepted"
            ));
        }
        if let (Answer::Number(_), Some(split)) = (key, &question.split) {
            let mut written = question.keys.iter().chain(&self.keys).flatten();
            warnings.extend(written.find_map(|text| numbers::remark(text, Some(split.sign))));
        }
        warnings.extend(self.doubt_about_reason(question, key));
        let written = |member: &Member<'_>| member.question.key(options).ok().flatten();
        let is_agreed = || {
            self.members
                .iter()
                .any(|other| written(other).as_ref() == Some(key))
        };
        if let Some(own) = written(member).filter(|own| own != key && is_agreed()) {
            warnings.push(format!("its key is {own} here, and {key} was decided; check that all languages have the options in one order"));
        }
        let mut emphases = question
            .split
            .iter()
            .flat_map(Split::emphasised)
            .map(|(_, style)| style)
            .peekable();
        let is_by_emphasis = options.key_from_emphasis
            && question.keys.is_empty()
            && question.decided.is_none()
            && emphases.peek().is_some();
        if is_by_emphasis
            && member
                .version
                .emphasis
                .is_some_and(|usual| emphases.all(|own| own != usual))
        {
            warnings.push(format!(
                "{key} is taken as its key, but is not marked as most keys of the file are; check it"
            ));
        }
        warnings
    }

    /// Warns that the question's text may have begun earlier: in text that was left out above it, or in the refused
    /// question with the number `refused`.
    pub(super) fn doubt_about_beginning(&self, refused: Option<u16>) -> Option<Note> {
        if self.members.iter().any(|member| member.question.is_confirmed) {
            return None;
        }
        let dropped = self.members.iter().find_map(|member| {
            let text = member.question.dropped_above.as_ref()?;
            Some(member.note(format!(
                "{text} above it is left out; check that its text is whole"
            )))
        });
        dropped.or_else(|| {
            let text = format!(
                "it follows the refused question {}; check that its text is whole",
                refused?
            );
            Some(self.members[0].note(text))
        })
    }

    pub(super) fn draft(
        &self,
        all_languages: &[String],
        notes: &mut Vec<Note>,
        options: &Options,
    ) -> Result<Draft, Note> {
        let (first, key) = (&self.members[0], self.key(options)?);
        let (line, is_decided) = (first.index as u64 + 1, self.decided()?.is_some());
        let mut draft = Draft::new(line, Passages::new(), Interaction::Description);
        let mut choices: Vec<Passages> = Vec::new();
        for member in &self.members {
            let mut warnings = self.warnings(member, &key, options);
            let texts = member
                .question
                .texts(&key, is_decided, options, &mut warnings)
                .map_err(|why| member.note(why))?;
            if matches!(key, Answer::Essay(_)) && !texts.options.is_empty() {
                return Err(member.note(format!(
                    "it is an essay, but has options in `{}`; label its parts in another way",
                    member.version.name
                )));
            }
            warnings.dedup();
            notes.extend(warnings.into_iter().map(|text| member.note(text)));
            // As in table imports, a section that everybody reads in one language has its text copied to all languages.
            let languages = if member.heading.is_only {
                all_languages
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
        draft.marks = match key {
            Answer::Essay(marks) => marks,
            _ => first.question.marks().map_err(|why| first.note(why))?,
        };
        draft.interaction = interaction(key, choices);
        draft.category = Some(first.heading.name.clone()).filter(|name| !name.is_empty());
        draft.elective.clone_from(&first.heading.elective);
        Ok(draft)
    }
}

fn interaction(key: Answer, choices: Vec<Passages>) -> Interaction {
    match key {
        Answer::Text(texts) => {
            let accepted = typed_keys::alternatives(&texts)
                .into_iter()
                .map(|text| AcceptedText {
                    text: Passage::of_cell(typed_keys::literal(text)),
                    fraction: Fraction::ALL,
                });
            Interaction::ShortText {
                accepted: accepted.collect(),
                is_case_sensitive: false,
            }
        }
        Answer::Option(_) | Answer::Options(_) => {
            let option = |(place, text)| DraftOption {
                text,
                fraction: if key.places().contains(&place) {
                    Fraction::ALL
                } else {
                    Fraction::NONE
                },
            };
            let options = choices.into_iter().enumerate().map(option).collect();
            if key.places().len() > 1 {
                Interaction::Choices(options, ChoicesRule::AllOrNothing)
            } else {
                Interaction::Choice(options)
            }
        }
        Answer::Essay(_) => Interaction::ExtendedText,
        Answer::Truth(is_true) => Interaction::TrueFalse(is_true),
        Answer::Number(number) => Interaction::Number(vec![AcceptedNumber {
            range: NumberRange::Exactly(number),
            fraction: Fraction::ALL,
        }]),
    }
}
