//! The exam centres by district, and their import. [`lists::venue_file`] has the rules.

use exams::Venue;
use import::survey;
use lists::{application_file::Known, venue_file::VenueFile};
use ops_api::{
    machines::districts::{DistrictRow, ListDistricts},
    prepare::{
        exams::ExamAction,
        venues::{ListVenues, RemoveVenue, VenueRow, VenuesImported},
    },
};

use super::{
    columns,
    meanings::{self, Carried},
};
use crate::prelude::*;

/// The maximum number of venues for which the districts are shown expanded.
const UNFOLDED_MAX: usize = 12;

const EXAMPLE: &str = "district,exam centre,address,hall,seats,accessible\n\
    Pune,Modern College,\"Shivajinagar, Pune 411005\",Lab 1,40,yes\n\
    Pune,Modern College,\"Shivajinagar, Pune 411005\",Lab 2,60,no\n";

#[derive(Template)]
#[template(path = "prepare/venues/page.html")]
struct List<'a> {
    cx: &'a Context,
    /// The districts that the user can choose for a file without a district column.
    choices: Vec<DistrictRow>,
    districts: Vec<(&'a str, Capacity, &'a [VenueRow])>,
    all: Capacity,
}

#[derive(Template)]
#[template(path = "prepare/venues/checked.html")]
struct Checked {
    outline: ops_api::outline::Outline,
    effects: VenuesImported,
    all: Capacity,
    notes: Vec<String>,
    warning: Option<String>,
    carried: Carried,
}

#[derive(Default)]
struct Capacity {
    venues: usize,
    halls: usize,
    seats: u64,
    accessible: u64,
}

impl Capacity {
    fn of<'a>(venues: impl IntoIterator<Item = &'a Venue>) -> Self {
        let mut sum = Self::default();
        for venue in venues {
            sum.venues += 1;
            sum.halls += venue.halls.len();
            sum.seats += u64::from(venue.seats());
            sum.accessible += venue
                .halls
                .iter()
                .filter(|hall| hall.accessible)
                .map(|hall| u64::from(hall.seats))
                .sum::<u64>();
        }
        sum
    }

    fn of_rows(rows: &[VenueRow]) -> Self {
        Self::of(rows.iter().map(|row| &row.venue))
    }
}

fn capacity(row: &VenueRow) -> Capacity {
    Capacity::of([&row.venue])
}

pub(crate) async fn list(cx: Context) -> PageResult {
    let choices = cx.call_if_allowed(ListDistricts {}).await.unwrap_or_default();
    let mut rows = cx.call(ListVenues {}).await?;
    rows.sort_by_cached_key(|row| row.district_name.to_lowercase());
    let districts = rows.chunk_by(|one, next| one.district_name == next.district_name);
    let list = List {
        cx: &cx,
        choices,
        districts: districts
            .map(|rows| (rows[0].district_name.as_str(), Capacity::of_rows(rows), rows))
            .collect(),
        all: Capacity::of_rows(&rows),
    };
    Reply::page(t("common.exam_centres"), &list)
}

pub(crate) async fn template(_: Context) -> PageResult {
    Reply::workbook("exam-centres", export::workbook::template(EXAMPLE))
}

pub(crate) async fn import(cx: Context) -> PageResult {
    let (form, (_, bytes)) = (&cx.form, cx.form.file()?);
    let known = Known::fetch::<ServiceError, _>(&cx, &[]).await?;
    let (mapping, answers) = (columns::mapping(form)?, meanings::answers(form)?);
    let district: Option<String> = form.get("district")?;
    let wants_columns = form.text("again") == "columns";
    let (file, columns) = blocking::run(move || {
        let file = VenueFile::read(&bytes, &known, &mapping, district.as_deref(), &answers)?;
        let asks = wants_columns || (file.venues.is_empty() && file.questions.is_empty());
        Ok::<_, ServiceError>((file, asks.then(|| survey::venues(&bytes, &mapping)).flatten()))
    })
    .await??;
    if let Some(columns) = columns {
        return Reply::fragment(&columns::ColumnsStep::of_venues(form, columns, file.errors));
    }
    let carried = Carried::of(form)?;
    if !file.questions.is_empty() {
        return Reply::fragment(&meanings::MeaningsStep {
            questions: &file.questions,
            exams: &[],
            carried,
        });
    }
    if !form.has("confirmed") {
        let effects = file.preview::<ServiceError>(&cx).await?;
        return Reply::fragment(&Checked {
            outline: file.outline(&effects),
            effects,
            all: Capacity::of(&file.venues),
            notes: file.notes,
            warning: file.warning,
            carried,
        });
    }
    let done = file.import::<ServiceError, _>(&cx).await?;
    if !done.errors.is_empty() {
        return Err(ServiceError::input(done.errors));
    }
    // An officer who came from an exam continues with its draw of seats, or else returns to its page.
    let to = match super::exams::asked(&cx).await? {
        Some(exam) if exam.can(ExamAction::Draw) => format!("/exams/{}/seats", exam.name),
        Some(exam) => format!("/exams/{}", exam.name),
        None => "/venues".into(),
    };
    Ok(Reply::done(
        to,
        t("venues.count_are_imported").count(file.venues.len().grouped()),
    ))
}

pub(crate) async fn remove(cx: Context) -> PageResult {
    let (district, venue) = cx.form.place("place");
    let (district, venue) = (district.unwrap_or_default(), venue.unwrap_or_default());
    let done = t("venues.venue_is_removed").with("venue", &venue);
    cx.call(RemoveVenue { district, venue }).await?;
    Ok(Reply::done("", done))
}
