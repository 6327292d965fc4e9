//! Importing an application website's export into exams. [`lists::application_file`] has the rules. The
//! browser gets the file of access codes first, and then sends the import step by step. So no code is stored before the
//! officer has it, and an interrupted import can be repeated.

use std::sync::{Mutex, PoisonError};

use base64::{Engine, engine::general_purpose::STANDARD};
use exams::Meaning;
use export::access_codes;
use import::{lists::WORKBOOK_ROWS_MAX, survey};
use lists::application_file::{ApplicationFile, ExamSummary, Known, Options, Plan};
use ops_api::{
    Call,
    machines::districts::{DistrictRow, ListDistricts},
    prepare::{
        exams::{ExamAction, ExamRow, ExamStep},
        registrations::{
            CheckRegistrations, EntryChecked, ImportRegistrations, RegistrationChunk, RegistrationsTaken,
            ReserveNumbers, SaveMeanings,
        },
    },
};
use protocol::ids::CandidateId;
use serde::{Deserialize, Serialize};

use super::{
    columns,
    meanings::{self, Carried},
};
use crate::{
    form::unreadable,
    pages::prepare::packing::{packed, unpacked},
    prelude::*,
};

#[derive(Template)]
#[template(path = "prepare/applications/page.html")]
struct Upload {
    /// The name of the exam from whose page the officer came; may be empty.
    asked: String,
    /// The exams that can be imported into, each with whether its checkbox is ticked.
    exams: Vec<(ExamRow, bool)>,
    districts: Vec<DistrictRow>,
}

#[derive(Template)]
#[template(path = "prepare/applications/checked.html")]
struct Checked {
    asked: String,
    plan: Plan,
    carried: Carried,
    /// The prepared import. If access codes are needed, it is `None` until the officer confirms, because preparing it
    /// uses up candidate numbers.
    import: Option<Import>,
}

struct Import {
    now: i64,
    /// The file of access codes in Base64, if any were made.
    codes: Option<String>,
    /// Whether there are too many codes for a workbook, so that `codes` is [`packed`] CSV.
    codes_are_csv: bool,
    /// The steps of the import, each a [`Step`] as [`packed`] JSON.
    steps: Vec<String>,
}

/// One request of an import.
#[derive(Serialize, Deserialize)]
enum Step {
    Meanings(Vec<Meaning>),
    Registrations(String, RegistrationChunk),
}

/// A [`Call`] that records the import's writes as [`Step`]s for the browser to send later. It passes checks and the
/// reservation of numbers on to the service.
struct Recorder<'a> {
    cx: &'a Context,
    steps: Mutex<Vec<String>>,
}

impl Recorder<'_> {
    async fn record(&self, step: Step) -> Result<(), ServiceError> {
        let step =
            blocking::run(move || packed(&serde_json::to_vec(&step).map_err(ServiceError::fault)?)).await??;
        self.steps
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .push(step);
        Ok(())
    }
}

impl Call<SaveMeanings, ServiceError> for Recorder<'_> {
    async fn run(&self, request: SaveMeanings) -> Result<(), ServiceError> {
        self.record(Step::Meanings(request.body)).await
    }
}

impl Call<ImportRegistrations, ServiceError> for Recorder<'_> {
    async fn run(&self, request: ImportRegistrations) -> Result<RegistrationsTaken, ServiceError> {
        self.record(Step::Registrations(request.exam, request.body))
            .await?;
        Ok(RegistrationsTaken::default())
    }
}

impl Call<CheckRegistrations, ServiceError> for Recorder<'_> {
    async fn run(&self, request: CheckRegistrations) -> Result<Vec<EntryChecked>, ServiceError> {
        self.cx.call(request).await
    }
}

impl Call<ReserveNumbers, ServiceError> for Recorder<'_> {
    async fn run(&self, request: ReserveNumbers) -> Result<CandidateId, ServiceError> {
        self.cx.call(request).await
    }
}

impl Checked {
    /// Returns whether the officer should review the plan, because the import would do more than add people.
    fn needs_a_look(&self) -> bool {
        let summary = &self.plan.summary;
        let has_effects = |exam: &ExamSummary| {
            exam.changed
                + exam.removed.count
                + exam.other_names
                + exam.kept_corrections.count
                + exam.outdated_cards.count
                > 0
        };
        summary.replaced_codes.count + summary.for_other_exams > 0
            || !(self.plan.warnings().is_empty() && self.plan.statuses().is_empty())
            || summary.sanctioned.len() + summary.applied_twice.len() > 0
            || self.plan.weak_codes().is_some()
            || summary.exams.iter().any(has_effects)
    }
}

pub(crate) async fn page(cx: Context) -> PageResult {
    let asked = cx.form.text("exam");
    let mut exams = crate::lookup::exams_with(&cx, &asked).await?;
    exams.retain(|exam| exam.can(ExamAction::Import) && (exam.step < ExamStep::Over || exam.name == asked));
    // One export usually covers all exams that have no applicants yet, so a first import ticks all of them.
    let is_first_import = exams
        .iter()
        .all(|exam| exam.name != asked || exam.registered == 0);
    let ticked = exams.into_iter().rev().map(|exam| {
        let is_ticked = exam.name == asked || (is_first_import && exam.registered == 0);
        (exam, is_ticked)
    });
    let upload = Upload {
        exams: ticked.collect(),
        districts: cx.call(ListDistricts {}).await?,
        asked,
    };
    Reply::page(t("applications.import_applications"), &upload)
}

fn options(cx: &Context) -> Result<Options, ServiceError> {
    let form = &cx.form;
    if !form.has("exams") {
        return Err(ServiceError::bad_request(t("applications.tick_an_exam")));
    }
    Ok(Options {
        exams: form.all("exams"),
        columns: columns::mapping(form)?,
        only: columns::only(form)?,
        conditions: columns::conditions(form)?,
        district: form.get("district")?,
        answers: meanings::answers(form)?,
        replace_codes: form.has("replace"),
        today: cx.now().formatted("%Y-%m-%d"),
    })
}

pub(crate) async fn check(cx: Context) -> PageResult {
    let (form, (_, bytes)) = (&cx.form, cx.form.file()?);
    let options = options(&cx)?;
    let mut known = Known::fetch::<ServiceError, _>(&cx, &options.exams).await?;
    if form.has("forget") {
        known.meanings.clear();
    }
    let mut exams = known.exams.clone();
    exams.retain(|exam| options.exams.contains(&exam.name));
    let wants_columns = form.text("again") == "columns";
    let (file, columns) = blocking::run(move || {
        let mapping = options.columns.clone();
        let file = ApplicationFile::read(&bytes, known, options);
        let asks = wants_columns
            || !file
                .as_ref()
                .is_ok_and(|file| file.rows() > 0 || !file.doubts.is_empty());
        (
            file,
            asks.then(|| survey::applications(&bytes, &mapping)).flatten(),
        )
    })
    .await?;
    if let Some(columns) = columns {
        let errors = file.map_or_else(|error| columns::file_error(error.0), |file| file.own_faults());
        return Reply::fragment(&columns::ColumnsStep::of_applications(
            form, columns, errors, exams,
        ));
    }
    let (file, carried) = (file?, Carried::of(form)?);
    let questions = [&file.questions[..], &file.doubts].concat();
    if !questions.is_empty() {
        return Reply::fragment(&meanings::MeaningsStep {
            questions: &questions,
            exams: &exams,
            carried,
        });
    }
    let mut plan = file.check::<ServiceError>(&cx, &|_, _| {}).await?;
    let mut steps = None;
    if plan.errors.is_empty() && (form.has("confirmed") || plan.summary.codes_needed == 0) {
        let recorder = Recorder {
            cx: &cx,
            steps: Mutex::default(),
        };
        plan.prepare::<ServiceError>(&recorder).await?;
        plan.import::<ServiceError>(&recorder, &|_, _| {}).await?;
        steps = Some(
            recorder
                .steps
                .into_inner()
                .unwrap_or_else(PoisonError::into_inner),
        );
    }
    let (now, asked) = (cx.now(), form.text("exam"));
    blocking::run(move || {
        let import = steps.map(|steps| Import::of(&plan, steps, now)).transpose()?;
        Reply::fragment(&Checked {
            asked,
            plan,
            carried,
            import,
        })
    })
    .await?
}

impl Import {
    fn of(plan: &Plan, steps: Vec<String>, now: i64) -> Result<Self, ServiceError> {
        let codes_are_csv = plan.codes().count() > WORKBOOK_ROWS_MAX;
        let codes = match (plan.summary.codes_needed, codes_are_csv) {
            (0, _) => None,
            (_, true) => Some(packed(
                &access_codes::applicants_csv(plan).map_err(ServiceError::fault)?,
            )?),
            (_, false) => {
                Some(STANDARD.encode(access_codes::applicants_workbook(plan).map_err(ServiceError::fault)?))
            }
        };
        Ok(Self {
            now,
            codes,
            codes_are_csv,
            steps,
        })
    }
}

/// Runs one step of the import. The browser shows the reply's message only after the last step.
pub(crate) async fn import(cx: Context) -> PageResult {
    match serde_json::from_slice(&unpacked(&cx.form.text("step"))?).map_err(unreadable)? {
        Step::Meanings(body) => cx.call(SaveMeanings { body }).await?,
        Step::Registrations(exam, body) => drop(cx.call(ImportRegistrations { exam, body }).await?),
    }
    let people: u64 = cx.form.get("people")?;
    let exam: Option<String> = cx.form.get("exam")?;
    Ok(Reply::done(
        exam.map_or("/exams".into(), |name| {
            format!("/exams/{}", name.percent_encoded())
        }),
        t("roster.count_candidates_are_imported").count(people.grouped()),
    ))
}
