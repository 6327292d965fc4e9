//! Turns the form of a new class test into the service's request, and shows what its check found. Only reading the files
//! happens here.

use lists::class_file::ClassFile;
use ops_api::{
    InputError,
    prepare::{
        banks::Blueprint,
        class_tests::{
            BatchStart, CheckClassTest, ClassDraw, ClassPeople, ClassQuestions, ClassTestPlan,
            CreateClassTest, KeptName, NameDoubt, NewClassTest,
        },
        test_banks::SaveBank,
    },
};
use tokio::sync::Mutex;

use super::{
    class_list::{Class, Source},
    questions::{self, Questions},
};
use crate::{
    pages::prepare::{draws::Units, papers::Findings, slips::extra_time, test_banks::file::FilePreview},
    prelude::*,
};

/// Locked from the upload of a test's file until the test exists, so that a repeated request seals no second paper.
static UPLOADING: Mutex<()> = Mutex::const_new(());

#[derive(Template)]
#[template(path = "prepare/new_exam/checked.html")]
struct Checked {
    plan: ClassTestPlan,
    file: ClassFile,
    /// The names of those to whom the list gives extra time, and how much it is.
    extra_times: Vec<(String, Text)>,
    errors: Vec<InputError>,
    paper: Findings,
    /// The table for drawing questions. It is not offered where a second officer would have to approve the draw, nor for
    /// the questions of an earlier test.
    units: Option<Units>,
    /// Whether the questions come from a bank that is sealed already.
    has_bank: bool,
    /// Whether the form allows used questions.
    reuses: bool,
    /// What a draw from the form's file would do to the caller's banks.
    as_bank: Option<FilePreview>,
    /// Whether the form's file is to become a new bank, although it resembles one.
    is_apart: bool,
}

impl Checked {
    fn replaces_bank(&self) -> bool {
        self.as_bank
            .as_ref()
            .is_some_and(|one| one.found.changes.is_some())
    }

    fn not_read(&self) -> String {
        self.file.not_read(&self.plan).join(", ")
    }
}

/// Previews the test that the form describes, or creates it if the form is confirmed and has no errors.
pub(super) async fn answer(mut cx: Context) -> PageResult {
    let source = Source::take(&mut cx.form)?;
    let questions = Questions::read(&cx.form).await?;
    let paper = questions.check(&cx).await?;
    let Class { people, file, errors } = source.read(&cx.form, paper.electives.clone()).await?;
    let mut body = request(&cx.form, people, questions.sealed())?;
    let plan = cx.call(CheckClassTest { body: body.clone() }).await?;
    let bank = questions.as_bank(&cx.form, &plan)?.filter(|_| paper.is_whole);
    let as_bank = match bank.clone() {
        Some(request) => Some(FilePreview::new(&cx, request).await?),
        None => None,
    };
    let available = as_bank
        .as_ref()
        .map_or(&paper.units, |one| &one.found.available.units);
    let units = Units::read(&cx.form, available.clone(), plan.batches.len() as u16)?;
    let blueprint = units.blueprint(&cx.form)?;
    let is_early = blueprint.is_some() && as_bank.as_ref().is_some_and(|one| one.was_early);
    let has_bank = matches!(body.questions, Some(ClassQuestions::Papers(_)));
    if !(errors.is_empty() && paper.is_whole && cx.form.has("confirmed")) || is_early {
        let is_earlier = matches!(body.questions, Some(ClassQuestions::SameAs(_)));
        let units = (super::decides_alone(&cx) && !is_earlier).then_some(units);
        return Reply::fragment(&Checked {
            extra_times: extra_times(&body.people, plan.duration_ms),
            plan,
            file,
            errors,
            paper,
            units,
            has_bank,
            reuses: cx.form.has("reuse"),
            as_bank,
            is_apart: cx.form.has("apart"),
        });
    }
    body.draw = blueprint.clone().map(|typed| ClassDraw {
        rows: typed.rows,
        penalty: typed.penalty,
        reuse: typed.reuse,
    });
    if body.draw.is_none() && (paper.is_bank || (has_bank && cx.form.has("penalty"))) {
        return Err(ServiceError::bad_request(t("new_exam.say_how_many")));
    }
    if plan.doubts.iter().any(|doubt| doubt.keeps.is_none()) {
        return Err(ServiceError::bad_request(t("new_exam.settle_names")));
    }
    body.name = Some(plan.name);
    let bank = bank.zip(blueprint.map(|typed| Blueprint {
        title: plan.title,
        ..typed
    }));
    let plan = create(&cx, body, questions, bank).await?;
    let done = if plan.known == plan.people.len() {
        t("new_exam.slips_stay")
    } else {
        t("new_exam.title_is_created")
    };
    Ok(Reply::done(
        format!("/exams/{}/slips", plan.name),
        done.with("title", plan.title),
    ))
}

fn extra_times(people: &ClassPeople, duration_ms: u32) -> Vec<(String, Text)> {
    let ClassPeople::List(names) = people else {
        return Vec::new();
    };
    let times = names.iter().filter_map(|one| {
        let time = match one.extra_minutes {
            Some(minutes) => (minutes > 0).then(|| t("slips.extra_time").with("minutes", minutes)),
            None => extra_time(duration_ms, one.person.extra_permille?),
        };
        one.person.name.clone().zip(time)
    });
    times.collect()
}

fn request(
    form: &Form,
    people: ClassPeople,
    questions: Option<ClassQuestions>,
) -> Result<NewClassTest, ServiceError> {
    let fields = (0..u16::MAX).map(|place| format!("opens_{place}"));
    let starts = fields.take_while(|field| form.has(field));
    let starts = starts.map(|field| form.time(&field).map(|opens| BatchStart { opens }));
    Ok(NewClassTest {
        // Once a test has been checked, its form carries the short name, so that submitting it twice makes one test.
        name: form.get("name")?,
        title: form.text("title"),
        district: form.get("district")?,
        people,
        questions,
        draw: None,
        opens: form.time("opens")?,
        starts: starts.collect::<Result<_, _>>()?,
        minutes: Some(form.get("minutes")?),
        grace_minutes: Some(form.get("late")?),
        batches: form.get("batches")?,
        closes_itself: Some(form.has("closes_itself")),
        shows_rank: form.has("shows_rank"),
    })
}

async fn create(
    cx: &Context,
    mut body: NewClassTest,
    questions: Questions,
    bank: Option<(SaveBank, Blueprint)>,
) -> Result<ClassTestPlan, ServiceError> {
    let Questions::File(upload) = questions else {
        return Ok(cx.call(CreateClassTest { body }).await?.plan);
    };
    let _turn = UPLOADING.lock().await;
    if !cx.call(CheckClassTest { body: body.clone() }).await?.has_paper {
        body.questions = Some(match bank {
            Some((previewed, blueprint)) => questions::save_bank(cx, previewed, &blueprint).await?,
            None if body.draw.is_some() => questions::seal_bank(cx, *upload).await?,
            None => questions::seal_paper(cx, *upload).await?,
        });
    }
    Ok(cx.call(CreateClassTest { body }).await?.plan)
}

/// Returns the answers to a doubt: each one's value in the form, its label, and whether it is chosen.
fn answers(doubt: &NameDoubt) -> [(&'static str, Text, bool); 2] {
    let is = |name| doubt.keeps == Some(name);
    [
        (
            "known",
            t("new_exam.keep_name").with("name", &doubt.known),
            is(KeptName::Known),
        ),
        (
            "listed",
            t("new_exam.take_name").with("name", &doubt.listed),
            is(KeptName::Listed),
        ),
    ]
}
