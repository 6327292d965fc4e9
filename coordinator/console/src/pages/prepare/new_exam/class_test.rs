//! Turns the form of a new class test into the service's request, and shows what its check found. Only reading the files
//! happens here.

use lists::class_file::ClassFile;
use ops_api::{
    InputError,
    prepare::{
        banks::BlueprintRow,
        class_tests::{
            BatchStart, CheckClassTest, ClassDraw, ClassPeople, ClassQuestions, ClassTestPlan,
            CreateClassTest, CreateTestFromFile, KeptName, NameDoubt, NewClassTest,
        },
        test_banks::SaveBank,
    },
};

use super::{
    class_list::{Class, Source},
    questions::Questions,
};
use crate::{
    pages::prepare::{draws::Units, papers::Findings, slips::extra_time, test_banks::file::FilePreview},
    prelude::*,
};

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
    let paper = questions.check(&cx, cx.form.has("reuse")).await?;
    let Class { people, file, errors } = source.read(&cx.form, paper.electives.clone()).await?;
    let mut body = request(&cx.form, people, questions.sealed())?;
    let has_bank = matches!(body.questions, Some(ClassQuestions::Papers(_)));
    if has_bank && cx.form.has("confirmed") {
        // Used questions count here, because a repeated request must ask for what the first one drew.
        body.draw = draw_of(&cx.form, questions.check(&cx, true).await?.units)?;
    }
    let plan = cx.call(CheckClassTest { body: body.clone() }).await?;
    let bank = questions.as_bank(&cx.form, &plan)?.filter(|_| paper.is_whole);
    let as_bank = match bank.clone().filter(|_| plan.is_test) {
        Some(request) => Some(FilePreview::new(&cx, request).await?),
        None => None,
    };
    let available = as_bank
        .as_ref()
        .map_or(&paper.units, |one| &one.found.available.units);
    let units = Units::read(&cx.form, available.clone(), plan.batches.len() as u16)?;
    if !has_bank {
        body.draw = draw_of(&cx.form, available.clone())?;
    }
    let is_early = body.draw.is_some() && as_bank.as_ref().is_some_and(|one| one.was_early);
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
    if body.draw.is_none() && (paper.is_bank || (has_bank && cx.form.has("penalty"))) {
        return Err(ServiceError::bad_request(t("new_exam.say_how_many")));
    }
    if plan.doubts.iter().any(|doubt| doubt.keeps.is_none()) {
        return Err(ServiceError::bad_request(t("new_exam.settle_names")));
    }
    body.name = Some(plan.name);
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

/// Returns the draw that the form's numbers ask of these units.
pub(crate) fn draw_of(form: &Form, units: Vec<BlueprintRow>) -> Result<Option<ClassDraw>, ServiceError> {
    let typed = Units::read(form, units, 1)?.blueprint(form)?;
    Ok(typed.map(|typed| ClassDraw {
        rows: typed.rows,
        penalty: typed.penalty,
        reuse: typed.reuse,
    }))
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
    let starts = starts.map(|field| {
        form.time(&field).map(|opens| BatchStart {
            opens,
            after_seconds: None,
        })
    });
    Ok(NewClassTest {
        // Once a test has been checked, its form carries the short name, so that submitting it twice makes one test.
        name: form.get("name")?,
        may_rename: true,
        title: form.text("title"),
        district: form.get("district")?,
        people,
        questions,
        draw: None,
        opens: form.time("opens")?,
        starts: starts.collect::<Result<_, _>>()?,
        minutes: Some(form.get("minutes")?),
        grace_minutes: form.get("late")?,
        unsupervised: Some(form.text("unsupervised") == "true"),
        open_days: form.get("open_days")?,
        batches: form.get("batches")?,
        closes_itself: Some(form.has("closes_itself")),
        shows_rank: form.has("shows_rank"),
    })
}

/// `bank` is the form's file as a draw takes it.
async fn create(
    cx: &Context,
    body: NewClassTest,
    questions: Questions,
    bank: Option<SaveBank>,
) -> Result<ClassTestPlan, ServiceError> {
    let Questions::File(upload) = questions else {
        return Ok(cx.call(CreateClassTest { body }).await?.plan);
    };
    let file = match bank.filter(|_| body.draw.is_some()) {
        Some(bank) => bank,
        None => upload.request(&cx.form)?.into(),
    };
    let request = CreateTestFromFile::new(&body, &file).map_err(|why| ServiceError::bad_request(why.0))?;
    Ok(cx
        .call(CreateTestFromFile {
            confirmed: true,
            ..request
        })
        .await?
        .plan)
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
