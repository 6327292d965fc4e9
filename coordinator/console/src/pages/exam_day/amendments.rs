//! The forms for changes, notices and resits. Submitting a form first returns its preview, and the button in the
//! preview submits it again with `confirmed`.

use ops_api::{
    PaperRow, SittingRow,
    exam_day::{
        amendments::{
            Change, ChangeRequest, ChangeSitting, ListCodes, PlanResit, PreviewChange, PreviewResit,
            ResitRequest, TelephoneCode,
        },
        overview::{GetOverview, GetProgress, ListTroubled, Overview, Troubled},
    },
    prepare::papers::ListPapers,
    publish::results::Status,
};
use protocol::ids::SittingId;

use super::{cases::Prefill, problems};
use crate::{
    form::unreadable,
    pages::{access::approval_steps, prepare::sittings::chosen_districts},
    prelude::*,
};

/// The maximum number of candidates in the list of those whose attempt was disrupted. If there are more, it is better
/// to select whole districts.
const TROUBLED_SHOWN_MAX: usize = 1_000;

#[derive(Template)]
#[template(path = "exam_day/amendments/codes.html")]
struct Codes<'a> {
    overview: &'a Overview,
    sitting: SittingId,
    is_cut_off_only: bool,
    is_picked: bool,
    all: Vec<TelephoneCode>,
}

#[derive(Template)]
#[template(path = "exam_day/amendments/trouble.html")]
struct Trouble<'a> {
    cx: &'a Context,
    sitting: &'a SittingRow,
    total: usize,
    troubled: Vec<Troubled>,
    papers: Vec<PaperRow>,
    prefill: Prefill,
}

impl Codes<'_> {
    /// Groups the codes by district and exam centre.
    fn places(&self) -> impl Iterator<Item = &[TelephoneCode]> {
        self.all
            .chunk_by(|one, other| (&one.district, &one.venue) == (&other.district, &other.venue))
    }

    fn phone(&self, district: &str) -> Option<&String> {
        problems::contact(self.overview, Some(district)).map(|contact| &contact.phone)
    }
}

pub(crate) async fn change(cx: Context) -> PageResult {
    // The form has the field `replan` if the sitting's times can still be changed without a second officer.
    if cx.form.has("replan") {
        return crate::pages::prepare::sittings::plan::replan(cx).await;
    }
    let (form, sitting) = (&cx.form, cx.form.get("sitting")?);
    let seconds = |name| form.get::<u32>(name).map(|minutes| minutes.saturating_mul(60));
    let change = match form.text("change").as_str() {
        "start-late" => Change::StartLate {
            seconds: seconds("late")?,
        },
        "more-time" => Change::MoreTime {
            seconds: seconds("more")?,
        },
        "move" => Change::Move {
            opens: form.time("opens")?,
        },
        "paper" => Change::Paper {
            paper: form.text("paper"),
        },
        "cancel" => Change::Cancel,
        "notice" => {
            let translations = ["mr", "hi", "ur"]
                .into_iter()
                .filter(|tag| form.has(tag))
                .map(|tag| (tag.to_owned(), form.text(tag)))
                .collect();
            Change::Notice {
                question: form.get("question")?,
                text: form.text("text"),
                translations,
            }
        }
        other => return Err(unreadable(other)),
    };
    let (districts, venues) = if form.text("where") == "venues" {
        let venues = Some(form.lines("venues")).filter(|names| !names.is_empty());
        (
            Vec::new(),
            venues.ok_or_else(|| ServiceError::bad_request(t("changes.name_at_least_one")))?,
        )
    } else {
        (chosen_districts(form)?, Vec::new())
    };
    let body = ChangeRequest {
        change,
        districts,
        venues,
        reason: form.text("reason"),
    };
    // A notice about a question in a reserve paper is sent under the reserve's own sitting number.
    let meant = form.get::<Option<SittingId>>("of")?.unwrap_or(sitting);
    let preview = PreviewChange {
        sitting: meant,
        body: body.clone(),
    };
    let change = ChangeSitting { sitting: meant, body };
    approval_steps::ask(&cx, preview, change, &format!("/sittings/{sitting}")).await
}

pub(crate) async fn codes(cx: Context) -> PageResult {
    let sitting = cx.form.get("sitting")?;
    let is_cut_off_only = cx.form.has("cut_off");
    let cut_off = is_cut_off_only.then_some(true);
    let mut codes = cx.call(ListCodes { sitting, cut_off }).await?;
    let picked = cx.form.all("venue");
    codes.retain(|code| {
        picked.is_empty()
            || code
                .venue
                .iter()
                .any(|venue| picked.contains(&format!("{}/{venue}", code.district)))
    });
    codes.sort_by_key(|code| code.connected);
    Reply::page(
        t("common.telephone_codes"),
        &Codes {
            overview: &*cx.call(GetOverview { recent: true }).await?,
            sitting,
            is_cut_off_only,
            is_picked: !picked.is_empty(),
            all: codes,
        },
    )
}

pub(crate) async fn trouble(cx: Context) -> PageResult {
    let sitting = cx.form.get("sitting")?;
    let progress = cx.call(GetProgress { sitting }).await?;
    let mut troubled = cx.call(ListTroubled { sitting }).await?;
    let (total, papers) = (troubled.len(), cx.call(ListPapers { recent: true }).await?);
    troubled.truncate(TROUBLED_SHOWN_MAX);
    Reply::page(
        t("common.hit_by_trouble"),
        &Trouble {
            cx: &cx,
            sitting: &progress.detail.sitting,
            total,
            troubled,
            papers,
            prefill: Prefill::of(&cx).await?,
        },
    )
}

fn resit_statuses() -> [(Status, Text); 5] {
    [
        Status::Absent,
        Status::Cancelled,
        Status::NotReceived,
        Status::NotQualified,
        Status::Withheld,
    ]
    .map(|status| (status, crate::naming::Named::name(status)))
}

pub(crate) async fn resit(cx: Context) -> PageResult {
    let (form, sitting) = (&cx.form, cx.form.get("sitting")?);
    let numbers = form.all("candidates").join(" ").replace([',', ';'], " ");
    let candidates = numbers.split_whitespace().map(|word| {
        word.parse()
            .map_err(|_| ServiceError::bad_request(t("changes.word_is_not_candidate").with("word", word)))
    });
    let body = ResitRequest {
        candidates: candidates.collect::<Result<_, _>>()?,
        districts: form.all("district"),
        venues: form.lines("venues"),
        paper: form.text("paper"),
        title: None,
        hall: form.has("hall").then(|| form.text("hall")),
        status: form
            .has("status")
            .then(|| form.text("status").parse().map_err(unreadable))
            .transpose()?,
        opens: form.time("opens")?,
        closes: form.time("closes")?,
        reason: form.text("why"),
    };
    let preview = PreviewResit {
        sitting,
        body: body.clone(),
    };
    let exam = crate::pages::mark::sitting::named(&cx).await?.exam;
    let to = exam.map_or("/sittings".into(), |exam| format!("/exams/{exam}"));
    approval_steps::ask(&cx, preview, PlanResit { sitting, body }, &to).await
}
