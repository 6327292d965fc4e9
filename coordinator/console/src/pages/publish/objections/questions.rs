//! Objections to the questions of a provisional key. An expert gives one answer to all objections to a question, and an
//! officer turns the accepted objections into a key correction.

use std::{cmp::Reverse, collections::BTreeSet};

use ops_api::{
    Upload,
    prepare::{
        exams::ExamRow,
        papers::{CorrectKey, PreviewKey},
    },
    publish::{
        objections::{
            AnswerQuestion, ExportCorrection, GivenAnswer, Ground, KeyRemedy, ListObjectedQuestions,
            ListQuestionObjections, MediumObjections, ObjectedQuestion, ObjectionPage, QuestionAnswer,
            QuestionText,
        },
        portal::ScheduledPublication,
    },
};
use papers::analysis::GivenReport;

use super::{Pager, medium_name};
use crate::{
    form::unreadable,
    naming::Named,
    pages::{
        mark::sitting::{self, hundredths},
        publish::portal::schedule::{self, closing},
    },
    prelude::*,
};

/// The number of mediums that the list shows in detail for each question. For the other mediums it shows only counts.
const MEDIUMS_SHOWN: usize = 3;
const STEM_CHARS_SHOWN: usize = 140;

#[derive(Template)]
#[template(path = "publish/objections/round.html")]
struct Frame<'a> {
    cx: &'a Context,
    exam: ExamRow,
    round: ScheduledPublication,
}

#[derive(Template)]
#[template(path = "publish/objections/questions.html")]
struct List<'a> {
    cx: &'a Context,
    /// The common prefix of the addresses of the pages for this publication's objections.
    base: String,
    questions: Vec<ObjectedQuestion>,
}

#[derive(Template)]
#[template(path = "publish/objections/question.html")]
struct OneQuestion<'a> {
    cx: &'a Context,
    exam: ExamRow,
    round: ScheduledPublication,
    base: String,
    question: &'a ObjectedQuestion,
    /// The next question whose objections have no answer.
    next: Option<&'a ObjectedQuestion>,
    pager: Pager,
    page: ObjectionPage,
}

#[derive(Template)]
#[template(path = "publish/objections/correction.html")]
struct Correction {
    /// The HTML of the preview and its button.
    offer: String,
    /// The hash of the correction that the preview shows. It detects whether an expert changes an answer before the
    /// officer confirms.
    digest: String,
}

impl List<'_> {
    fn unanswered(&self) -> Vec<&ObjectedQuestion> {
        self.questions.iter().filter(|one| one.answer.is_none()).collect()
    }

    fn objections(&self) -> u32 {
        self.questions.iter().map(|one| one.objections).sum()
    }

    /// Returns each paper with accepted objections that are not applied to its key yet, and the number of affected
    /// questions.
    fn uncorrected(&self) -> Vec<(&str, usize)> {
        let awaits =
            |one: &&ObjectedQuestion| one.answer.as_ref().is_some_and(|given| given.awaits_correction);
        let papers = || self.questions.iter().filter(awaits).map(|one| one.paper.as_str());
        let count = |paper| (paper, papers().filter(|other| *other == paper).count());
        papers().collect::<BTreeSet<_>>().into_iter().map(count).collect()
    }
}

impl OneQuestion<'_> {
    /// Splits the question's texts in two: first the paper's main language and the languages from which objections
    /// came, then the others.
    fn texts(&self) -> (Vec<&QuestionText>, Vec<&QuestionText>) {
        let all = &self.question.texts;
        all.iter().partition(|text| {
            text.language == all[0].language
                || self
                    .question
                    .mediums
                    .iter()
                    .any(|one| one.medium == text.language)
        })
    }

    fn given(&self) -> Option<&QuestionAnswer> {
        self.question.answer.as_ref().map(|given| &given.answer)
    }

    /// Returns the form values for the existing answer to the objections, as `(remedy, correct answer)`. It is the
    /// inverse of [`read_answer`].
    fn remedy(&self) -> (&str, &str) {
        match self.given().map(|answer| &answer.remedy) {
            None => ("", ""),
            Some(None) => ("reject", ""),
            Some(Some(KeyRemedy::Key(right))) => ("key", right),
            Some(Some(KeyRemedy::Also(right))) => ("also", right),
            Some(Some(KeyRemedy::Drop)) => ("drop", ""),
            Some(Some(KeyRemedy::Bonus)) => ("bonus", ""),
            Some(Some(KeyRemedy::Spread)) => ("spread", ""),
            Some(Some(KeyRemedy::Attempted)) => ("attempted", ""),
        }
    }

    fn is_for_some(&self) -> bool {
        self.given().is_some_and(|answer| !answer.mediums.is_empty())
    }

    /// Returns the mediums to which the answer to the objections can be limited, each with whether it is ticked.
    fn mediums(&self) -> Vec<(&str, bool)> {
        let chosen = self.given().map_or(&[][..], |answer| &answer.mediums);
        let written = self.question.texts.iter().map(|text| &text.language);
        let objecting = self.question.mediums.iter().map(|one| &one.medium);
        let all: BTreeSet<_> = written
            .chain(objecting)
            .chain(chosen)
            .filter(|code| !code.is_empty())
            .collect();
        all.into_iter()
            .map(|code| (code.as_str(), chosen.contains(code)))
            .collect()
    }
}

fn stem(question: &ObjectedQuestion) -> String {
    let whole = question.texts.first().map_or("", |text| &text.stem);
    match whole.char_indices().nth(STEM_CHARS_SHOWN) {
        Some((end, _)) => format!("{}…", &whole[..end]),
        None => whole.into(),
    }
}

/// Returns the grounds of a medium's objections with their counts, the most frequent first.
fn grounds(medium: &MediumObjections) -> Vec<(Ground, u32)> {
    let mut all: Vec<_> = medium.grounds.clone().into_iter().collect();
    all.sort_by_key(|(_, count)| Reverse(*count));
    all
}

/// Returns a candidate's response for display. An option's number is replaced by the option's text.
fn words<'a>(question: &'a ObjectedQuestion, given: &'a GivenReport) -> &'a str {
    if !given.words.is_empty() {
        return &given.words;
    }
    let place = given
        .given
        .parse::<usize>()
        .ok()
        .and_then(|number| number.checked_sub(1));
    let option = place.and_then(|place| question.texts.first()?.options.get(place));
    option.map_or(&given.given, |(_, words)| words)
}

fn verdict(given: &GivenAnswer) -> Text {
    match given.answer.remedy {
        None => t("objections.rejected"),
        Some(KeyRemedy::Key(_)) => t("scores.another_answer_is_right"),
        Some(KeyRemedy::Also(_)) => t("scores.second_answer_is_right"),
        Some(KeyRemedy::Drop) => t("scores.question_counts_for_nobody"),
        Some(KeyRemedy::Bonus) => t("scores.everybody_gets_its_marks"),
        Some(KeyRemedy::Spread) => t("scores.marks_are_spread"),
        Some(KeyRemedy::Attempted) => t("scores.marks_if_attempted"),
    }
}

/// Returns the new key only if the remedy names an answer. For other remedies the verdict says everything.
fn new_key(given: &GivenAnswer) -> Option<&str> {
    let names_answer = matches!(given.answer.remedy, Some(KeyRemedy::Key(_) | KeyRemedy::Also(_)));
    given.new_key.as_deref().filter(|_| names_answer)
}

fn only_in(answer: &QuestionAnswer) -> Option<Text> {
    let names: Vec<_> = answer.mediums.iter().map(|code| medium_name(code)).collect();
    (!names.is_empty()).then(|| t("objections.only_in").with("mediums", names.join(", ")))
}

fn base(form: &Form) -> String {
    format!("/exams/{}/objections/{}", form.text("exam"), form.text("number"))
}

fn address(base: &str, question: &ObjectedQuestion) -> String {
    format!("{base}/questions/{}/{}", question.paper, question.item)
}

async fn all(cx: &Context) -> Result<Vec<ObjectedQuestion>, ServiceError> {
    let (exam, number) = (cx.form.text("exam"), cx.form.get("number")?);
    cx.call(ListObjectedQuestions { exam, number }).await
}

/// Returns the question that the address names, and the next question without an answer. The search wraps around at the
/// end of the list.
fn locate<'a>(
    form: &Form,
    all: &'a [ObjectedQuestion],
) -> Result<(&'a ObjectedQuestion, Option<&'a ObjectedQuestion>), ServiceError> {
    let (paper, item) = (form.text("paper"), form.get::<u16>("item")?);
    let place = all
        .iter()
        .position(|one| one.paper == paper && one.item.0 == item);
    let place = place.ok_or_else(|| ServiceError::not_found(t("objections.nobody_objects_to_it")))?;
    let mut others = all[place + 1..].iter().chain(&all[..place]);
    Ok((&all[place], others.find(|one| one.answer.is_none())))
}

/// Renders the page without its list. The list is loaded afterwards, because its item analysis reads every sheet.
pub(crate) async fn page(cx: Context) -> PageResult {
    let (exam, round) = schedule::round(&cx).await?;
    let title = t("objections.to_questions_in").with("title", &exam.title);
    Reply::page(title, &Frame { cx: &cx, exam, round })
}

pub(crate) async fn list(cx: Context) -> PageResult {
    let questions = all(&cx).await?;
    Reply::fragment(&List {
        cx: &cx,
        base: base(&cx.form),
        questions,
    })
}

pub(crate) async fn question(cx: Context) -> PageResult {
    let ((exam, round), all) = (schedule::round(&cx).await?, all(&cx).await?);
    let (form, skip) = (&cx.form, cx.form.get("skip")?);
    let (question, next) = locate(form, &all)?;
    let request = ListQuestionObjections {
        exam: exam.name.clone(),
        number: round.number,
        paper: question.paper.clone(),
        item: question.item.0,
        medium: form.get("medium")?,
        skip,
        limit: None,
    };
    let page = cx.call(request).await?;
    let title = t("objections.item_of_paper")
        .with("item", question.item)
        .with("paper", &question.paper);
    let (base, pager) = (base(form), Pager::new(form, skip, &page));
    Reply::page(
        title,
        &OneQuestion {
            cx: &cx,
            exam,
            round,
            base,
            question,
            next,
            pager,
            page,
        },
    )
}

fn read_answer(form: &Form) -> Result<QuestionAnswer, ServiceError> {
    let remedy = match form.text("remedy").as_str() {
        "reject" => None,
        "key" => Some(KeyRemedy::Key(form.text("right"))),
        "also" => Some(KeyRemedy::Also(form.text("right"))),
        "drop" => Some(KeyRemedy::Drop),
        "bonus" => Some(KeyRemedy::Bonus),
        "spread" => Some(KeyRemedy::Spread),
        "attempted" => Some(KeyRemedy::Attempted),
        other => return Err(unreadable(other)),
    };
    let is_for_some = remedy.is_some() && form.text("for") == "some";
    let mediums = if is_for_some {
        form.all("mediums")
    } else {
        Vec::new()
    };
    // Refuse an empty list, which the service would take to mean all mediums.
    if is_for_some && mediums.is_empty() {
        return Err(ServiceError::bad_request(t("objections.tick_a_medium")));
    }
    Ok(QuestionAnswer {
        text: form.text("text"),
        remedy,
        mediums,
    })
}

pub(crate) async fn answer(cx: Context) -> PageResult {
    let (form, all) = (&cx.form, all(&cx).await?);
    let (question, next) = locate(form, &all)?;
    let request = AnswerQuestion {
        exam: form.text("exam"),
        number: form.get("number")?,
        paper: question.paper.clone(),
        item: question.item.0,
        body: read_answer(form)?,
    };
    let given = cx.call(request).await?;
    let done = match given.new_key {
        Some(key) => t("objections.item_is_accepted").with("key", key),
        None => t("objections.item_is_rejected"),
    };
    let base = base(form);
    let to = next.map_or_else(|| format!("{base}/questions"), |next| address(&base, next));
    Ok(Reply::done(to, done.with("item", question.item)))
}

/// Turns the accepted objections into a key correction. Submitting the form first returns its preview, and the button
/// in the preview submits it again with `confirmed`.
pub(crate) async fn correct(cx: Context) -> PageResult {
    let (form, paper) = (&cx.form, cx.form.text("paper"));
    let request = ExportCorrection {
        exam: form.text("exam"),
        number: form.get("number")?,
        paper: paper.clone(),
    };
    let file = cx.call(request).await?.bytes;
    let (digest, body) = (blake3::hash(&file).to_string(), Upload(file.into()));
    if !form.has("confirmed") {
        let preview = cx
            .call(PreviewKey {
                paper,
                columns: None,
                leave_out: crate::pages::mark::key_form::left_out(form),
                body,
            })
            .await?;
        let offer = crate::pages::access::approval_steps::offer(&cx, preview).await?;
        return Reply::fragment(&Correction { offer, digest });
    }
    if form.text("digest") != digest {
        return Err(ServiceError::bad_request(t("objections.answers_have_changed")));
    }
    Ok(
        match cx
            .call(CorrectKey {
                paper,
                columns: None,
                leave_out: crate::pages::mark::key_form::left_out(form),
                body,
            })
            .await?
            .waits
        {
            Some(waits) => Reply::decided("", &waits),
            None => sitting::key_is_corrected(&cx, Some(form.text("exam"))).await,
        },
    )
}
