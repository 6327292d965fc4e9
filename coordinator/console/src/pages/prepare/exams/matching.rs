//! The form on an exam's page that matches the applicants' electives and mediums to its papers.

use exams::Topic;
use ops_api::prepare::exams::{ChoiceMatch, ExamProblemKind, MatchChoices, UnmatchedChoice};

use super::medium;
use crate::{form::unreadable, prelude::*};

/// The form's question about one elective or medium that the exam's papers lack.
pub(super) struct Question {
    pub(super) label: Text,
    pub(super) hint: Text,
    /// The possible answers, each as the JSON of a [`ChoiceMatch`], its label, and whether it is suggested.
    pub(super) options: Vec<(String, String, bool)>,
}

impl Question {
    pub(super) fn of(choice: &UnmatchedChoice) -> Self {
        let is_medium = choice.topic == Topic::Medium;
        let words = |value: &str| if is_medium { medium(value) } else { value }.to_owned();
        let option = |means: Option<&String>| {
            let answer = ChoiceMatch {
                topic: choice.topic,
                value: choice.value.clone(),
                means: means.cloned(),
            };
            (
                serde_json::json!(answer).to_string(),
                means.map_or_else(|| t("common.none").into(), |value| words(value)),
                means.is_some() && means == choice.suggestion.as_ref(),
            )
        };
        let (label, hint) = match (is_medium, choice.loses_questions) {
            (true, _) => (t("steps.medium_value"), t("steps.count_get_main_language")),
            (false, true) => (t("steps.elective_value"), t("steps.count_miss_questions")),
            (false, false) => (t("steps.elective_value"), t("steps.count_get_all_questions")),
        };
        Self {
            label: label.with("value", words(&choice.value)),
            hint: hint.count(choice.candidates.grouped()),
            options: choice
                .offered
                .iter()
                .map(Some)
                .chain([None])
                .map(option)
                .collect(),
        }
    }
}

/// Returns whether the form for `unmatched` electives and mediums already asks about problems of this `kind`.
pub(super) fn covers(unmatched: &[UnmatchedChoice], kind: ExamProblemKind) -> bool {
    unmatched.iter().any(|one| {
        matches!(
            (one.topic, kind),
            (Topic::Electives, ExamProblemKind::Elective) | (Topic::Medium, ExamProblemKind::Medium)
        )
    })
}

pub(crate) async fn save(cx: Context) -> PageResult {
    let answers = cx.form.with_prefix("match");
    let body = answers
        .map(|(_, json)| serde_json::from_str(json).map_err(unreadable))
        .collect::<Result<_, _>>()?;
    let exam = cx.form.text("exam");
    let changed = cx.call(MatchChoices { exam, body }).await?.changed;
    Ok(Reply::done(
        "",
        t("steps.count_are_matched").count(changed.grouped()),
    ))
}
