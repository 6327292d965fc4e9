//! The form of a programme's next round. Every field has a default, so a later round needs only its day.

use ops_api::{
    prepare::{
        banks::BlueprintRow,
        class_tests::{
            ClassDraw, ClassQuestions, ClassTestPlan, USUAL_GRACE_MINUTES, USUAL_MINUTES, USUAL_OPEN_DAYS,
        },
        test_banks::{ListBanks, SaveBank},
    },
    programmes::{
        charter::ProgrammeRow,
        planning::{NewRound, PlanRound, PlanRoundFromFile, RoundAudience, RoundPlan},
        progress::{ListRounds, RoundStage},
    },
};
use protocol::language::Language;

use crate::{
    pages::prepare::{
        draws::Units,
        new_exam::{
            bank_choice,
            class_test::draw_of,
            questions::{Questions, SAME_AS},
        },
        papers::Findings,
        test_banks::file::FilePreview,
    },
    prelude::*,
};

#[derive(Template)]
#[template(path = "programmes/rounds/new.html")]
struct Blank {
    programme: ProgrammeRow,
    /// The address of the programme's rounds.
    base: String,
    districts: Vec<String>,
    /// The sources of questions other than a file, each with its value in the field `bank` and its label.
    sources: Vec<(String, Text)>,
    /// The value of the source that is proposed; empty for a file.
    proposed: String,
    /// The values of those `sources` that are banks, separated by blanks.
    banks: String,
    is_first: bool,
    tomorrow: String,
}

#[derive(Template)]
#[template(path = "programmes/rounds/checked.html")]
struct Checked {
    /// The preview, and whether the round starts at once. `None` while the file has errors.
    plan: Option<(RoundPlan, bool)>,
    paper: Findings,
    /// The table for drawing questions. It is not offered for the questions of an earlier round.
    units: Option<Units>,
    has_bank: bool,
    reuses: bool,
    as_bank: Option<FilePreview>,
    is_apart: bool,
}

impl Checked {
    fn replaces_bank(&self) -> bool {
        self.as_bank
            .as_ref()
            .is_some_and(|one| one.found.changes.is_some())
    }
}

pub(crate) async fn page(cx: Context) -> PageResult {
    let (programme, districts) = super::programme(&cx).await?;
    let list = ListRounds {
        programme: programme.name.clone(),
        skip: None,
        limit: None,
    };
    let mut rounds = cx.call(list).await?.rounds;
    rounds.retain(|one| one.stage != RoundStage::Cancelled && !one.round.contains('.'));
    let own = Some(programme.name.clone());
    let mut banks = cx.call(ListBanks { programme: own }).await?;
    banks.retain(|bank| bank.request.is_none());
    let banks: Vec<_> = banks.iter().map(bank_choice).collect();
    let earlier = rounds.iter().map(|one| {
        let label = t("rounds.same_as")
            .with("round", &one.round)
            .with("title", &one.title);
        (format!("{SAME_AS}{}", one.round), label)
    });
    let after = cx.form.text("after");
    let last = rounds.iter().find(|one| one.round == after).or(rounds.first());
    let blank = Blank {
        proposed: match (last, banks.as_slice()) {
            _ if cx.form.has("bank") => cx.form.text("bank"),
            (Some(last), _) => format!("{SAME_AS}{}", last.round),
            (None, [(only, _)]) => only.clone(),
            (None, _) => String::new(),
        },
        banks: banks
            .iter()
            .map(|(value, _)| value.as_str())
            .collect::<Vec<_>>()
            .join(" "),
        sources: earlier.chain(banks).collect(),
        is_first: programme.rounds == 0,
        base: super::base(&cx.form),
        tomorrow: super::tomorrow(&cx),
        programme,
        districts,
    };
    Reply::page(t("rounds.new_round"), &blank)
}

/// Previews the round that the form describes, or plans it if the form is confirmed and nothing stands against that.
pub(crate) async fn plan(mut cx: Context) -> PageResult {
    // Reading a file takes a title, and the round's own is not known before its preview.
    let title = cx.form.text("title");
    if let Some((name, _)) = cx.form.file().ok().filter(|_| title.is_empty()) {
        cx.form.set("title", &name);
    }
    let (form, questions) = (&cx.form, Questions::read(&cx.form).await?);
    let sealed = questions.sealed();
    let mut checked = check_questions(&cx, &questions).await?;
    if !checked.paper.is_whole {
        return Reply::fragment(&checked);
    }
    // Used questions count here, because a repeated request must ask for what the first one drew.
    let all_units = if checked.has_bank {
        questions.check(&cx, true).await?.units
    } else {
        checked.paper.units.clone()
    };
    let draw = draw_of(form, all_units.clone())?;
    let lacks_draw = draw.is_none() && (checked.paper.is_bank || (checked.has_bank && form.has("penalty")));
    let mut body = NewRound {
        title,
        audience: audience(form),
        draw: draw.or_else(|| lacks_draw.then(|| any_draw(all_units))),
        questions: sealed,
        ..super::request(&cx)?
    };
    let file = match &questions {
        Questions::File(_) if body.draw.is_some() => as_bank(form, &questions)?,
        Questions::File(upload) => Some(upload.as_ref().clone().request(form)?.into()),
        Questions::Sealed(_) => None,
    };
    if form.has("at_once") {
        let tomorrows = call(&cx, &body, file.as_ref(), Step::Preview).await?;
        super::open_at_once(&mut body, tomorrows);
    }
    let mut plan = call(&cx, &body, file.as_ref(), Step::Preview).await?;
    let is_early = body.draw.is_some() && checked.as_bank.as_ref().is_some_and(|one| one.was_early);
    if form.has("confirmed") && plan.refusals.is_empty() && !is_early {
        if lacks_draw {
            return Err(ServiceError::bad_request(t("new_exam.say_how_many")));
        }
        plan = call(&cx, &body, file.as_ref(), Step::Plan).await?;
    }
    if plan.is_done {
        return Ok(super::done(form, &plan, t("rounds.is_planned")));
    }
    if !matches!(body.questions, Some(ClassQuestions::SameAs(_))) {
        let available = checked
            .as_bank
            .as_ref()
            .map_or(&checked.paper.units, |one| &one.found.available.units);
        checked.units = Some(Units::read(form, available.clone(), plan.slots.len() as u16)?);
    }
    checked.plan = Some((plan, form.has("at_once")));
    Reply::fragment(&checked)
}

async fn check_questions(cx: &Context, questions: &Questions) -> Result<Checked, ServiceError> {
    let (form, sealed) = (&cx.form, questions.sealed());
    let paper = match sealed {
        Some(ClassQuestions::SameAs(_)) => Findings {
            is_whole: true,
            ..Findings::default()
        },
        Some(ClassQuestions::Papers(_)) | None => questions.check(cx, form.has("reuse")).await?,
    };
    let as_bank = match as_bank(form, questions)?.filter(|_| paper.is_whole) {
        Some(request) => Some(FilePreview::new(cx, request).await?),
        None => None,
    };
    Ok(Checked {
        plan: None,
        paper,
        units: None,
        has_bank: matches!(sealed, Some(ClassQuestions::Papers(_))),
        reuses: form.has("reuse"),
        as_bank,
        is_apart: form.has("apart"),
    })
}

fn as_bank(form: &Form, questions: &Questions) -> Result<Option<SaveBank>, ServiceError> {
    Ok(questions
        .as_bank(form, &ClassTestPlan::default())?
        .map(|file| SaveBank {
            programme: Some(form.text("programme")),
            ..file
        }))
}

/// Returns a draw of one question. It lets a bank be previewed before its numbers are typed.
fn any_draw(units: Vec<BlueprintRow>) -> ClassDraw {
    let rows = units.into_iter().max_by_key(|row| row.questions);
    ClassDraw {
        rows: Vec::from_iter(rows.map(|row| BlueprintRow { questions: 1, ..row })),
        penalty: None,
        reuse: true,
    }
}

fn audience(form: &Form) -> Option<RoundAudience> {
    form.has("who").then(|| RoundAudience {
        districts: form.all("district"),
        trainers: form.lines("trainers"),
        batches: form.lines("batches"),
    })
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Step {
    Preview,
    Plan,
}

async fn call(
    cx: &Context,
    body: &NewRound,
    file: Option<&SaveBank>,
    step: Step,
) -> Result<RoundPlan, ServiceError> {
    let (programme, confirmed) = (cx.form.text("programme"), step == Step::Plan);
    let Some(file) = file else {
        let body = body.clone();
        return cx
            .call(PlanRound {
                programme,
                confirmed,
                body,
            })
            .await;
    };
    let request =
        PlanRoundFromFile::new(&programme, body, file).map_err(|why| ServiceError::bad_request(why.0))?;
    cx.call(PlanRoundFromFile { confirmed, ..request }).await
}
