//! Resolves an imported file's unknown values. At a terminal the user is asked what they mean. Otherwise they are
//! listed with the `--means` flags that would resolve them.

use std::path::Path;

use lists::application_file::{Answer, InvalidOptions, NONE, Question};
use ops_api::InputError;

use crate::{failure::Failure, output::Output};

#[derive(Debug, Default, clap::Args)]
pub(crate) struct MeansFlags {
    /// What an unknown value means; it is remembered. "Both=tet-1,tet-2", "पुणे=Pune", "Maths & Science=science", "O.B.C.=OBC", "VI=yes",
    /// "Semi-English=none". If the value stands in several columns, begin with its column, such as gender: or electives@EXAM:
    #[arg(long = "means", value_name = "VALUE=MEANING")]
    pub(crate) answers: Vec<Answer>,
}

impl From<InvalidOptions> for Failure {
    fn from(invalid: InvalidOptions) -> Self {
        Self::Usage(invalid.0)
    }
}

/// Asks the user about the first unknown value in `questions`. Without a terminal, it fails with a list of all of them.
pub(crate) fn ask(questions: &[Question], file: &Path, output: &Output) -> Result<Answer, Failure> {
    while let Some(question) = questions.first() {
        let default = question
            .suggestion
            .as_ref()
            .map_or_default(|means| format!(" [{means}]"));
        let Some(typed) = output.ask(&format!(
            "{} ({}). What does it mean?{default} ",
            stated(question),
            choices(question)
        )) else {
            break;
        };
        if let Some(means) = Some(typed.as_str())
            .filter(|typed| !typed.is_empty())
            .or(question.suggestion.as_deref())
        {
            return Ok(question.answer(means));
        }
    }
    Err(Failure::Input {
        message: format!(
            "{} has values that are not known; nothing was imported. Say once what each means:",
            file.display()
        ),
        errors: questions.iter().map(advice).collect(),
    })
}

fn stated(question: &Question) -> String {
    let exam = if question.exam.is_empty() {
        String::new()
    } else {
        format!(" for {}", question.exam)
    };
    let rows = if question.rows == 1 {
        "1 row".to_owned()
    } else {
        format!("{} rows", question.rows)
    };
    if question.is_about_spelling() {
        return format!(
            "`{}` in {rows} counts as a {} of its own, but may be a second spelling",
            question.value,
            question.column()
        );
    }
    format!(
        "`{}` in {rows} is not known as {}{exam}",
        question.value,
        question.column()
    )
}

fn choices(question: &Question) -> String {
    if question.choices.is_empty() {
        return format!("the name that the paper will give it, or {NONE}");
    }
    if !question.offers_none() {
        return question.choices.join(" or ");
    }
    format!("{}, or {NONE}", question.choices.join(", "))
}

/// Formats a flag with its value quoted, so that a shell passes the value on unchanged.
pub(crate) fn flag(name: &str, value: &str) -> String {
    if value.contains(['"', '$', '`', '\\', '!']) {
        format!("{name} '{}'", value.replace('\'', r"'\''"))
    } else {
        format!("{name} \"{value}\"")
    }
}

/// Turns a question about an unknown value into an error that suggests the `--means` flag to add.
pub(crate) fn advice(question: &Question) -> InputError {
    let answer = question
        .answer(question.suggestion.as_deref().unwrap_or("MEANING"))
        .to_string();
    let flag = flag("--means", &answer);
    let verb = if question.suggestion.is_some() {
        "if this is right, add"
    } else {
        "add"
    };
    InputError {
        problem: format!(
            "{}; {verb} {flag} (possible: {})",
            stated(question),
            choices(question)
        ),
        ..question.as_error()
    }
}

#[cfg(test)]
mod tests {
    use exams::Topic;

    use super::*;

    #[test]
    fn the_advice_has_a_flag_that_a_shell_passes_on_unchanged() {
        let question = |value: &str| Question {
            topic: Topic::Electives,
            exam: "tet-2".into(),
            value: value.into(),
            rows: 3,
            line: 2,
            choices: vec!["science".into()],
            suggestion: Some("science".into()),
        };
        let plain = question("Maths & Science");
        assert!(
            advice(&plain)
                .problem
                .contains("--means \"electives@tet-2:Maths & Science=science\"")
        );
        assert_eq!(
            "electives@tet-2:Maths & Science=science".parse(),
            Ok(plain.answer("science"))
        );
        assert!(
            advice(&question("$(it's)"))
                .problem
                .contains(r"--means 'electives@tet-2:$(it'\''s)=science'")
        );
    }
}
