//! The form for an exam's result rules, such as pass marks and tie-breaks. Submitting it first returns its preview, and
//! the button in the preview submits it again with `confirmed`.

use std::collections::{BTreeMap, BTreeSet};

use exams::fold;
use ops_api::{
    prepare::exams::{ExamDetail, ExamRow, GetExam},
    publish::publications::ListPublications,
    publish::results::{ListRules, PreviewRules, Rules, RulesRow, SetRules, SummariseExam, Summary},
    publish::scale::{ScalePaper, ScaleStatus, ScaleView},
};
use results::rules::{Percent, Relaxed, TIE_BREAKS_MAX, TieBreak};
use serde::de::{DeserializeOwned, value::StrDeserializer};

use crate::{
    form::unreadable,
    pages::{
        access::approval_steps,
        prepare::exams::{has_closing, paper_label},
    },
    prelude::*,
};

/// The number of blank rows in the form for adding further relaxed pass marks.
const SPARE_ROWS: usize = 3;

#[derive(Template)]
#[template(path = "publish/results/rules.html")]
struct RulesForm<'a> {
    cx: &'a Context,
    exam: &'a ExamRow,
    /// The versions of the rules, the newest first.
    versions: &'a [RulesRow],
    general: Group,
    /// The chosen rounding of the pass mark. Empty if there is no pass mark.
    rounding: String,
    relaxed: Vec<Group>,
    /// The kind of each tie-break, with its section's name if it has one.
    tie_breaks: Vec<(String, String)>,
    sections: Vec<String>,
    /// Each paper's treatment in normalisation, such as being equated. Empty if the rules name none.
    papers: BTreeMap<String, String>,
    scale: Option<&'a ScaleView>,
    /// The papers that the form ticks as the scale: those in the rules, or else those that the centre proposes.
    in_scale: BTreeSet<String>,
    /// The number of the publication that fixed the normalisation scale, if any has.
    fixed_by: Option<u32>,
    /// The current rules' `normalise_anew_after`: the publication after which the marks are normalised afresh.
    anew_after: Option<u32>,
    /// The number of the latest final or revised result, or 0 if there is none.
    latest: u32,
    /// Each question whose key differs between papers, with an explanation and whether the rules confirm its key.
    differing_keys: Vec<(String, String, bool)>,
}

/// The form fields for one pass mark and the candidates to whom it applies.
struct Group {
    /// The percentage without the `%` sign; empty in a blank row.
    pass: String,
    /// Every category that the exam or its rules have, and whether it is ticked.
    categories: Vec<(String, bool)>,
    has_disability: bool,
}

impl<'a> RulesForm<'a> {
    fn new(cx: &'a Context, detail: &'a ExamDetail, versions: &'a [RulesRow], summary: Summary) -> Self {
        let rules = versions.first().map_or_default(|row| row.rules.clone());
        let names = detail
            .categories
            .iter()
            .map(|(name, _)| name)
            .filter(|name| !name.is_empty());
        let names: BTreeMap<_, _> = names
            .chain(rules.mentioned())
            .map(|name| (fold(name), name))
            .collect();
        let group = |pass: Option<Percent>, ticked: &[String], has_disability| {
            let ticked: BTreeSet<_> = ticked.iter().map(|name| fold(name)).collect();
            Group {
                pass: pass.map_or_default(|pass| pass.to_string().replace('%', "")),
                categories: names
                    .iter()
                    .map(|(key, name)| ((*name).clone(), ticked.contains(key)))
                    .collect(),
                has_disability,
            }
        };
        let relaxed = rules
            .relaxed
            .iter()
            .map(|one| group(Some(one.pass), &one.categories, one.disability));
        let tie_breaks = rules.tie_breaks.iter().map(|step| match step {
            TieBreak::Section(name) => ("section".into(), name.clone()),
            TieBreak::Older | TieBreak::Younger | TieBreak::FewerWrong | TieBreak::Number => {
                (step.clone().into(), String::new())
            }
        });
        let planned = detail
            .exam
            .sittings
            .iter()
            .map(|row| (row.paper.clone(), String::new()));
        let named = rules
            .papers
            .iter()
            .map(|(paper, how)| (paper.clone(), how.to_string()));
        let unplanned = rules.scale.iter().map(|paper| (paper.clone(), String::new()));
        let differing_keys = differing_keys(&rules, summary.differing_keys);
        Self {
            cx,
            exam: &detail.exam,
            latest: 0,
            differing_keys,
            fixed_by: summary.scale_fixed_by,
            anew_after: rules.normalise_anew_after,
            versions,
            general: group(rules.pass, &rules.categories, false),
            rounding: rules.rounding.map_or_default(|how| how.to_string()),
            relaxed: relaxed
                .chain((0..SPARE_ROWS).map(|_| group(None, &[], false)))
                .collect(),
            tie_breaks: tie_breaks
                .chain(std::iter::repeat_with(Default::default))
                .take(TIE_BREAKS_MAX)
                .collect(),
            sections: summary.sections,
            papers: planned.chain(unplanned).chain(named).collect(),
            scale: detail.scale.as_ref(),
            in_scale: ticked_scale(&rules, detail.scale.as_ref()),
        }
    }

    fn placement(&self, paper: &str) -> Option<(&ScaleView, &ScalePaper)> {
        let scale = self.scale?;
        Some((scale, scale.papers.iter().find(|one| one.paper == paper)?))
    }

    fn is_ticked(&self, paper: &str) -> bool {
        self.in_scale.contains(paper)
    }

    /// Returns each paper's name, label and normalisation treatment, in the order of their sittings.
    fn paper_choices(&self) -> Vec<(&str, String, &str)> {
        let each = self
            .papers
            .iter()
            .map(|(paper, how)| (paper.as_str(), paper_label(self.exam, paper), how.as_str()));
        let mut all: Vec<_> = each.collect();
        all.sort_by_key(|(paper, ..)| self.exam.sittings.iter().position(|row| row.paper == *paper));
        all
    }
}

fn ticked_scale(rules: &Rules, view: Option<&ScaleView>) -> BTreeSet<String> {
    match view {
        Some(view) if view.status == ScaleStatus::Proposed => view.scale.iter().cloned().collect(),
        _ => rules.scale.clone(),
    }
}

/// Returns the questions whose answer key differs between papers: those in `found`, and those that the rules confirm in
/// `keep_keys`. Confirmed keys thus stay in the form even if the summary could not be read.
fn differing_keys(rules: &Rules, mut found: BTreeMap<String, String>) -> Vec<(String, String, bool)> {
    for question in &rules.keep_keys {
        found.entry(question.clone()).or_insert_with(|| question.clone());
    }
    found
        .into_iter()
        .map(|(question, words)| {
            let is_kept = rules.keep_keys.contains(&question);
            (question, words, is_kept)
        })
        .collect()
}

pub(crate) async fn page(cx: Context) -> PageResult {
    let name = || cx.form.text("exam");
    let detail = cx.call(GetExam { exam: name() }).await?;
    let mut versions = cx.call(ListRules { exam: name() }).await?;
    versions.reverse();
    // The summary is optional: it only supplies suggestions for the form, such as the sections' names.
    let summary = if has_closing(&detail.exam) {
        cx.call_if_allowed(SummariseExam {
            exam: name(),
            publication: None,
        })
        .await
    } else {
        None
    };
    let published = cx.call_if_allowed(ListPublications { exam: name() }).await;
    let latest = published
        .iter()
        .flatten()
        .filter(|row| row.stage.is_final())
        .map(|row| row.number)
        .max()
        .unwrap_or_default();
    Reply::page(
        t("results.rules_of_title").with("title", &detail.exam.title),
        &RulesForm {
            latest,
            ..RulesForm::new(&cx, &detail, &versions, summary.unwrap_or_default())
        },
    )
}

pub(crate) async fn set(cx: Context) -> PageResult {
    let (exam, body) = (cx.form.text("exam"), read(&cx.form)?);
    let preview = PreviewRules {
        exam: exam.clone(),
        body: body.clone(),
    };
    let to = format!("/exams/{}", exam.percent_encoded());
    approval_steps::ask(&cx, preview, SetRules { exam, body }, &to).await
}

/// Parses the rules from the form. The fields of the pass marks are absent if the officer chose to have none.
fn read(form: &Form) -> Result<Rules, ServiceError> {
    let mut rules = Rules {
        pass: form
            .has("pass")
            .then(|| percent(&form.text("pass")))
            .transpose()?,
        rounding: form
            .has("rounding")
            .then(|| choice(&form.text("rounding")))
            .transpose()?,
        categories: form.all("category"),
        scale: form.all("scale").into_iter().collect(),
        keep_keys: form.all("keep").into_iter().collect(),
        normalise_anew_after: form.get::<Option<u32>>("anew")?.or(form.get("anew-earlier")?),
        ..Rules::default()
    };
    for (row, pass) in form.all("relaxed").iter().enumerate() {
        let (categories, disability) = (
            form.all(&format!("category-{row}")),
            form.has(&format!("disability-{row}")),
        );
        if !pass.trim().is_empty() || !categories.is_empty() || disability {
            let pass = percent(pass)?;
            rules.relaxed.push(Relaxed {
                categories,
                disability,
                pass,
            });
        }
    }
    for (field, kind) in form.with_prefix("tie-") {
        rules.tie_breaks.push(match kind {
            "section" => TieBreak::Section(form.text(&format!("section-{field}"))),
            other => choice(other)?,
        });
    }
    for (paper, how) in form.with_prefix("paper-") {
        rules.papers.insert(paper.into(), choice(how)?);
    }
    Ok(rules)
}

fn percent(typed: &str) -> Result<Percent, ServiceError> {
    let text = format!("{}%", typed.trim().trim_end_matches('%'));
    text.parse()
        .map_err(|_| ServiceError::bad_request(t("results.give_percentage")))
}

/// Parses the value of a form's option, which is spelt as in the rules' TOML file.
fn choice<T: DeserializeOwned>(word: &str) -> Result<T, ServiceError> {
    T::deserialize(StrDeserializer::<serde::de::value::Error>::new(word)).map_err(unreadable)
}
