//! Questions about a file's unrecognised values, and their answers. A value is resolved by the user's answer, by an
//! earlier answer that the centre remembers, or by its spelling.

mod fixed_values;

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
    str::FromStr,
};

use exams::{Meaning, Topic, fold};
use import::lists::applications::{self, is_nothing};
use ops_api::{DistrictRow, InputError, prepare::exams::ExamRow};
use protocol::{
    choices::{self, Elective, Electives},
    ids::DistrictId,
    language::Language,
};
use serde::Serialize;

use super::{InvalidOptions, Known, suggest};

/// The answer that says a value means no district, medium, exam or elective.
pub const NONE: &str = "none";

const TOPICS: [(Topic, &str); 10] = [
    (Topic::District, "district"),
    (Topic::Medium, "medium"),
    (Topic::Exam, "exam"),
    (Topic::Electives, "electives"),
    (Topic::Category, "category"),
    (Topic::Gender, "gender"),
    (Topic::Disability, "disability"),
    (Topic::Needs, "needs"),
    (Topic::YesNo, "yes-no"),
    (Topic::Sitting, "sitting"),
];

/// A question to the user about a value in the file that the centre does not recognise.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Question {
    /// The kind of column in which the value appears.
    pub topic: Topic,
    /// The exam's name for questions about electives and sittings; otherwise empty.
    pub exam: String,
    /// The value, spelt as in its first occurrence in the file.
    pub value: String,
    /// The number of rows that contain the value.
    pub rows: usize,
    /// The line of the first row that contains the value.
    pub line: u64,
    /// The possible meanings besides [`NONE`], such as names of districts, exams or electives, or language codes. An
    /// answer may list several exams or electives, separated by commas. If there are no choices, any elective name is
    /// allowed.
    pub choices: Vec<String>,
    /// The answer to offer first, guessed from the value's words. It is never applied without asking.
    pub suggestion: Option<String>,
}

/// The user's statement of what a value means. Its text form is `[TOPIC[@EXAM]:]VALUE=MEANS`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Answer {
    /// `None` applies the answer to every kind of column that contains the value and for which the answer is valid.
    pub topic: Option<Topic>,
    /// Limits an answer about electives or sittings to one exam. Empty for all exams.
    pub exam: String,
    /// The value in the file. Case and spaces are ignored.
    pub value: String,
    /// One of the question's choices, several of them separated by commas, or [`NONE`].
    pub means: String,
}

/// The error for text that cannot be parsed as an [`Answer`].
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error(
    "`{0}` does not say what a value means; write VALUE=MEANING, such as \"Both=tet-1,tet-2\" or \"Semi-English=none\""
)]
pub struct InvalidAnswer(String);

/// Resolves a file's values to districts, exams and so on, and collects the user's new answers for the centre to
/// remember.
pub(crate) struct Glossary<'a> {
    known: &'a Known,
    answers: &'a [Answer],
    remembered: BTreeMap<(Topic, String, String), &'a str>,
    /// The indices in `answers` of the answers that were used.
    used: BTreeSet<usize>,
    /// Maps an index in `answers` to the reason why that answer is invalid for a column in which its value occurred.
    misfits: BTreeMap<usize, String>,
    learnt: BTreeMap<(Topic, String, String), Meaning>,
    /// The optional questions, keyed by topic, exam and folded value.
    doubts: BTreeMap<(Topic, String, String), Question>,
}

impl Question {
    pub fn answer(&self, means: &str) -> Answer {
        Answer {
            topic: Some(self.topic),
            exam: self.exam.clone(),
            value: self.value.clone(),
            means: means.trim().to_owned(),
        }
    }

    /// Returns the name of the question's topic, such as `district`.
    pub fn column(&self) -> &'static str {
        column(self.topic)
    }

    /// Returns whether the value can be imported unchanged, and merely looks like another spelling of one of the
    /// choices.
    pub fn is_about_spelling(&self) -> bool {
        matches!(self.topic, Topic::Category | Topic::Gender)
    }

    /// Returns whether [`NONE`] is a valid answer besides the choices.
    pub fn offers_none(&self) -> bool {
        !matches!(self.topic, Topic::Disability | Topic::YesNo)
    }

    /// Returns whether answering this question may resolve the errors in `column`.
    pub(crate) fn settles(&self, column: &str) -> bool {
        fixed_values::topic_of(column) == Some(self.topic)
    }

    /// Converts the question into an error, for callers that cannot ask the user.
    pub fn as_error(&self) -> InputError {
        let choices = match self.choices[..] {
            [] => String::new(),
            _ => format!(" (known are: {})", self.choices.join(", ")),
        };
        let problem = format!("`{}` is not known{choices}", self.value);
        InputError {
            line: self.line,
            column: self.column().to_owned(),
            problem,
        }
    }

    /// Returns `errors` followed by `questions` as errors, for callers that cannot ask the user.
    pub(crate) fn after_errors(errors: &[InputError], questions: &[Self]) -> Vec<InputError> {
        let asked = questions.iter().map(Self::as_error);
        errors.iter().cloned().chain(asked).collect()
    }

    /// Creates a question with its choices and suggestion, and a row count of 0. `exams` are the import's exams, or the
    /// single exam that an elective or sitting belongs to.
    pub(crate) fn new(topic: Topic, value: &str, line: u64, known: &Known, exams: &[&ExamRow]) -> Self {
        let choices: Vec<String> = match topic {
            Topic::District => known
                .districts
                .iter()
                .map(|district| district.name.clone())
                .collect(),
            Topic::Medium => Language::all()
                .iter()
                .map(|language| language.code.to_owned())
                .collect(),
            Topic::Exam => exams.iter().map(|exam| exam.name.clone()).collect(),
            Topic::Electives => exams
                .iter()
                .flat_map(|exam| &exam.electives)
                .map(ToString::to_string)
                .collect(),
            Topic::Disability | Topic::YesNo => vec!["yes".into(), "no".into()],
            Topic::Needs => ["scribe", "letters", "contrast", "reader"].map(Into::into).into(),
            Topic::Sitting => exams
                .iter()
                .flat_map(|exam| fixed_values::sittings(exam))
                .collect(),
            Topic::Category | Topic::Gender => Vec::new(),
        };
        let suggestion = match topic {
            Topic::District => suggest::district(value, &known.districts),
            Topic::Medium => suggest::medium(value),
            Topic::Exam => suggest::exams(value, exams),
            Topic::Electives | Topic::Needs => suggest::elective(value, &choices),
            Topic::Disability => Some(suggest::disability(value).to_owned()),
            Topic::Category | Topic::Gender | Topic::YesNo | Topic::Sitting => None,
        };
        let exam = exams
            .first()
            .filter(|_| matches!(topic, Topic::Electives | Topic::Sitting))
            .map(|exam| exam.name.clone());
        Self {
            topic,
            exam: exam.unwrap_or_default(),
            value: value.to_owned(),
            rows: 0,
            line,
            choices,
            suggestion,
        }
    }
}

fn column(topic: Topic) -> &'static str {
    TOPICS
        .iter()
        .find(|(own, _)| *own == topic)
        .map_or("", |(_, name)| name)
}

impl FromStr for Answer {
    type Err = InvalidAnswer;

    fn from_str(text: &str) -> Result<Self, InvalidAnswer> {
        let invalid = || InvalidAnswer(text.to_owned());
        let (left, means) = text.rsplit_once('=').ok_or_else(invalid)?;
        let prefixed = left.split_once(':').and_then(|(prefix, value)| {
            let (name, exam) = prefix.split_once('@').unwrap_or((prefix, ""));
            let (topic, _) = TOPICS
                .iter()
                .find(|(_, own)| own.eq_ignore_ascii_case(name.trim()))?;
            Some((Some(*topic), exam, value))
        });
        let (topic, exam, value) = prefixed.unwrap_or((None, "", left));
        let [exam, value, means] = [exam, value, means].map(|part| part.trim().to_owned());
        if value.is_empty() || means.is_empty() {
            return Err(invalid());
        }
        Ok(Self {
            topic,
            exam,
            value,
            means,
        })
    }
}

impl fmt::Display for Answer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (self.topic, self.exam.as_str()) {
            (None, _) => {}
            (Some(topic), "") => write!(f, "{}:", column(topic))?,
            (Some(topic), exam) => write!(f, "{}@{exam}:", column(topic))?,
        }
        write!(f, "{}={}", self.value, self.means)
    }
}

impl<'a> Glossary<'a> {
    pub(crate) fn new(known: &'a Known, answers: &'a [Answer]) -> Self {
        let keyed = |one: &'a Meaning| {
            (
                (one.topic, one.exam.clone(), fold(&one.value)),
                one.means.as_str(),
            )
        };
        let remembered = known.meanings.iter().map(keyed).collect();
        Self {
            known,
            answers,
            remembered,
            used: BTreeSet::new(),
            misfits: BTreeMap::new(),
            learnt: BTreeMap::new(),
            doubts: BTreeMap::new(),
        }
    }

    /// Resolves `value` to one district, or to an empty list if it means "none". Returns `None` if the value is not
    /// recognised.
    pub(crate) fn district(&mut self, value: &str) -> Option<Vec<DistrictId>> {
        let known = self.known;
        let read = |means: &str| match district_named(&known.districts, means) {
            Some(district) => Ok(vec![district]),
            None if is_nothing(means) => Ok(Vec::new()),
            None => Err(format!("there is no district `{means}`")),
        };
        let found = match self.answered(Topic::District, "", value, read) {
            Some(found) => {
                self.learn(
                    Topic::District,
                    "",
                    value,
                    found.first().map_or("", |district| &district.name),
                );
                found
            }
            None => read(value)
                .ok()
                .or_else(|| read(self.recall(Topic::District, "", value)?).ok())?,
        };
        Some(
            found
                .into_iter()
                .map(|district| DistrictId(district.id))
                .collect(),
        )
    }

    /// Resolves `value` to a language code, or to an empty string if it means "none". Returns `None` if the value is
    /// not recognised.
    pub(super) fn medium(&mut self, value: &str) -> Option<String> {
        let read =
            |means: &str| applications::medium(means).ok_or_else(|| format!("`{means}` names no language"));
        if let Some(code) = self.answered(Topic::Medium, "", value, read) {
            self.learn(Topic::Medium, "", value, &code);
            return Some(code);
        }
        self.recall(Topic::Medium, "", value)
            .map(str::to_owned)
            .or_else(|| applications::medium(value))
    }

    /// Resolves `value` to indices into `exams`. Returns `None` if the value is not recognised.
    pub(super) fn exams(&mut self, value: &str, exams: &[&ExamRow]) -> Option<Vec<usize>> {
        let known = self.known;
        let read = |means: &str| -> Result<Vec<&str>, String> {
            let names = means.split(',').filter(|name| !is_nothing(name));
            names
                .map(|name| {
                    known
                        .exam(name)
                        .map(|exam| exam.name.as_str())
                        .map_err(|error| error.0)
                })
                .collect()
        };
        let places = 0..exams.len();
        if let Some(names) = self.answered(Topic::Exam, "", value, read) {
            for name in exams
                .iter()
                .map(|exam| exam.name.as_str())
                .chain(names.iter().copied())
            {
                self.learn(
                    Topic::Exam,
                    name,
                    value,
                    if names.contains(&name) { "yes" } else { "no" },
                );
            }
            return Some(
                places
                    .filter(|place| names.contains(&exams[*place].name.as_str()))
                    .collect(),
            );
        }
        let spelt = suggest::spelt_exams(value, exams, &known.exams);
        let is_in = |place: usize| {
            let recalled = self
                .recall(Topic::Exam, &exams[place].name, value)
                .map(|means| means == "yes");
            recalled.or_else(|| spelt.as_ref().map(|spelt| spelt.contains(&place)))
        };
        let all: Vec<bool> = places.clone().map(is_in).collect::<Option<_>>()?;
        Some(places.filter(|place| all[*place]).collect())
    }

    /// Resolves `value` to electives of `exam`. A remembered meaning is used only while the exam's papers offer those
    /// electives.
    pub(super) fn electives(&mut self, value: &str, exam: &ExamRow) -> Option<Electives> {
        let read = |means: &str| {
            let names = means.split(',').filter(|name| !is_nothing(name));
            let chosen = names.map(|name| name.parse::<Elective>().map_err(|error| error.to_string()));
            let chosen = chosen.collect::<Result<Electives, _>>()?;
            if exam.electives.is_empty() || chosen.is_subset(&exam.electives) {
                return Ok(chosen);
            }
            Err(format!(
                "the papers of {} offer only: {}",
                exam.name,
                choices::listed(&exam.electives)
            ))
        };
        if let Some(chosen) = self.answered(Topic::Electives, &exam.name, value, read) {
            self.learn(Topic::Electives, &exam.name, value, &choices::listed(&chosen));
            return Some(chosen);
        }
        let offered = read(value)
            .ok()
            .filter(|chosen| chosen.is_subset(&exam.electives));
        offered.or_else(|| read(self.recall(Topic::Electives, &exam.name, value)?).ok())
    }

    /// Returns the newly answered meanings for the centre to remember, and a note for each answer whose value did not
    /// occur. Fails if an answer was invalid everywhere its value occurred.
    pub(crate) fn finish(self) -> Result<(Vec<Meaning>, Vec<String>), InvalidOptions> {
        let mut notes = Vec::new();
        for (place, answer) in self
            .answers
            .iter()
            .enumerate()
            .filter(|(place, _)| !self.used.contains(place))
        {
            if let Some(why) = self.misfits.get(&place) {
                return Err(InvalidOptions(format!(
                    "`{}` cannot mean `{}`: {why}",
                    answer.value, answer.means
                )));
            }
            if !self
                .used
                .iter()
                .any(|other| fold(&self.answers[*other].value) == fold(&answer.value))
            {
                notes.push(format!(
                    "the answer about `{}` is not used, because no row needs it",
                    answer.value
                ));
            }
        }
        let is_new =
            |one: &Meaning| self.recall(one.topic, &one.exam, &one.value) != Some(one.means.as_str());
        Ok((
            self.learnt.values().filter(|one| is_new(one)).cloned().collect(),
            notes,
        ))
    }

    /// Finds the last answer about `value` that `read` accepts, marks it as used, and returns what `read` made of it.
    fn answered<T>(
        &mut self,
        topic: Topic,
        exam: &str,
        value: &str,
        read: impl Fn(&str) -> Result<T, String>,
    ) -> Option<T> {
        let value = fold(value);
        for (place, answer) in self.answers.iter().enumerate().rev() {
            // Any word is a valid category or gender. These topics are therefore resolved last, and get only the
            // answers that no other column used.
            let is_free = !(matches!(topic, Topic::Category | Topic::Gender) && self.used.contains(&place));
            let is_meant = answer.topic.map_or(is_free, |own| own == topic)
                && (answer.exam.is_empty() || answer.exam.eq_ignore_ascii_case(exam))
                && fold(&answer.value) == value;
            match is_meant.then(|| read(&answer.means)) {
                Some(Ok(found)) => {
                    self.used.insert(place);
                    return Some(found);
                }
                Some(Err(why)) => drop(self.misfits.insert(place, why)),
                None => {}
            }
        }
        None
    }

    fn recall(&self, topic: Topic, exam: &str, value: &str) -> Option<&'a str> {
        self.remembered
            .get(&(topic, exam.to_owned(), fold(value)))
            .copied()
    }

    fn learn(&mut self, topic: Topic, exam: &str, value: &str, means: &str) {
        let meaning = Meaning {
            topic,
            exam: exam.to_owned(),
            value: value.to_owned(),
            means: means.to_owned(),
        };
        self.learnt.insert((topic, exam.to_owned(), fold(value)), meaning);
    }
}

/// Finds a district by any of its names, ignoring case.
fn district_named<'a>(districts: &'a [DistrictRow], name: &str) -> Option<&'a DistrictRow> {
    let name = fold(&name.to_lowercase());
    districts
        .iter()
        .find(|district| district.names().any(|own| fold(&own.to_lowercase()) == name))
}
