//! The step that asks what a file's unknown values mean. Like the step about columns, its fields belong to the form of the upload.

use exams::Topic;
use lists::application_file::{Answer, NONE, Question};
use ops_api::prepare::exams::ExamRow;

use super::exams::medium;
use crate::{form::unreadable, prelude::*};

#[derive(Template)]
#[template(path = "prepare/meanings.html")]
pub(crate) struct MeaningsStep<'a> {
    pub(crate) questions: &'a [Question],
    pub(crate) exams: &'a [ExamRow],
    pub(crate) carried: Carried,
}

/// The user's answers about the file so far, rendered as hidden fields, with the buttons for answering again.
#[derive(Template)]
#[template(path = "carried.html")]
pub(crate) struct Carried {
    columns: Vec<(String, String)>,
    answers: Vec<Answer>,
}

impl Carried {
    pub(crate) fn of(form: &Form) -> Result<Self, ServiceError> {
        let fields = ["column", "header-", "only-", "where"]
            .into_iter()
            .flat_map(|prefix| {
                form.with_prefix(prefix)
                    .map(move |(rest, value)| (format!("{prefix}{rest}"), value.to_owned()))
            });
        Ok(Self {
            columns: fields.collect(),
            answers: answers(form)?,
        })
    }
}

/// Returns what the user said the file's unknown values mean: the earlier answers, followed by this step's. The list is
/// empty if the user chose to answer again.
pub(crate) fn answers(form: &Form) -> Result<Vec<Answer>, ServiceError> {
    if form.text("again") == "values" {
        return Ok(Vec::new());
    }
    let new = form
        .with_prefix("means-")
        .map(|(place, means)| form.text(&format!("about-{place}")) + means);
    form.all("answer")
        .into_iter()
        .chain(new)
        .map(|text| text.parse().map_err(unreadable))
        .collect()
}

impl MeaningsStep<'_> {
    fn title<'a>(&'a self, name: &'a str) -> &'a str {
        self.exams
            .iter()
            .find(|exam| exam.name == name)
            .map_or(name, |exam| &exam.title)
    }

    /// Describes in which kind of column, and in how many rows, the unknown value occurs.
    fn place(&self, question: &Question) -> Text {
        let text = match question.topic {
            Topic::District => t("meanings.as_district"),
            Topic::Medium => t("meanings.as_medium"),
            Topic::Exam => t("meanings.as_exam"),
            Topic::Electives => t("meanings.as_elective"),
            Topic::Category => t("meanings.as_category"),
            Topic::Gender => t("meanings.as_gender"),
            Topic::Disability => t("meanings.as_disability"),
            Topic::Needs => t("meanings.as_needs"),
            Topic::YesNo => t("meanings.as_yes_or_no"),
            Topic::Sitting => t("meanings.as_sitting"),
        };
        text.count(question.rows.grouped())
            .with("exam", self.title(&question.exam))
    }

    /// Returns the possible answers, each as its value, its label, and whether it is suggested.
    fn options(&self, question: &Question) -> Vec<(String, String, bool)> {
        let mut all = question.choices.clone();
        let several = (question.topic == Topic::Exam).then(|| question.choices.join(","));
        for means in question
            .suggestion
            .iter()
            .cloned()
            .chain(several)
            .chain(question.offers_none().then(|| NONE.to_owned()))
        {
            if !all.contains(&means) {
                all.push(means);
            }
        }
        let words = |means: &str| match question.topic {
            Topic::Exam if means == NONE => t("meanings.none_of_these").into(),
            _ if means == NONE => t("common.none").into(),
            Topic::Exam => means
                .split(',')
                .map(|name| self.title(name))
                .collect::<Vec<_>>()
                .join(" + "),
            Topic::Medium => medium(means).to_owned(),
            _ => means.to_owned(),
        };
        all.iter()
            .map(|means| {
                (
                    means.clone(),
                    words(means),
                    question.suggestion.as_ref() == Some(means),
                )
            })
            .collect()
    }
}
