//! The list of sittings, and the page that monitors one sitting.

mod batch;
pub(crate) mod plan;
pub(crate) mod releases;
pub(crate) mod shifts;

use std::cmp::Reverse;

use ops_api::{
    OutstandingSite, SittingRow,
    access::approvals::ListRequests,
    exam_day::{
        amendments::{SittingAction, SittingDetail},
        deliveries::{NewWriteOff, PreviewWriteOff, WriteOff},
        overview::{GetOverview, GetProgress, Overview, Progress},
    },
    prepare::sittings::DistrictTerms,
};

use crate::{
    chart::{self, Chart},
    counts::Counts,
    pages::{
        access::approval_steps,
        exam_day::{halls::Totals, problems, sitting_summary::Summary, test_attendance},
    },
    prelude::*,
};

const MINUTE_MS: i64 = 60_000;

#[derive(Template)]
#[template(path = "prepare/sittings/list.html")]
struct List<'a> {
    cx: &'a Context,
    sittings: Vec<Summary<'a>>,
}

#[derive(Template)]
#[template(path = "prepare/sittings/page.html")]
struct Sitting<'a> {
    cx: &'a Context,
    overview: &'a Overview,
    detail: &'a SittingDetail,
    summary: Summary<'a>,
    districts: Vec<District<'a>>,
    chart: Option<Chart>,
    reserves: Vec<&'a SittingRow>,
    /// HTML with the names of those who have not handed in a running class test.
    attendance: String,
}

struct District<'a> {
    terms: &'a DistrictTerms,
    counts: Counts,
    halls: Option<Totals>,
    not_known: Text,
    /// The status icon and title of the district's worst problem in this sitting.
    problem: Option<(&'static str, String)>,
}

impl Sitting<'_> {
    fn waiting(&self) -> Vec<&OutstandingSite> {
        self.detail
            .outstanding
            .iter()
            .filter(|site| site.written_off.is_none())
            .collect()
    }

    fn contact(&self, site: &OutstandingSite) -> Option<&ops_api::access::accounts::Profile> {
        problems::contact(self.overview, Some(&site.district))
    }

    fn changes(&self) -> [(bool, &'static str, Text); 6] {
        changes(|action| self.detail.can(action))
    }
}

/// Returns `(is possible now, form value, label)` for each kind of change to a sitting.
fn changes(can: impl Fn(SittingAction) -> bool) -> [(bool, &'static str, Text); 6] {
    use SittingAction::{Cancel, MoreTime, Move, Notice, Paper, Replan, StartLate};
    [
        (can(Move) || can(Replan), "move", t("changes.move")),
        (can(StartLate), "start-late", t("changes.start_late")),
        (can(MoreTime), "more-time", t("changes.more_time")),
        (can(Notice), "notice", t("changes.send_notice")),
        (can(Paper), "paper", t("changes.another_paper")),
        (can(Cancel), "cancel", t("changes.cancel_sitting")),
    ]
}

pub(crate) async fn write_off(cx: Context) -> PageResult {
    let site = cx.form.text("site");
    let (district, venue) = site.split_once('\t').unwrap_or((&site, ""));
    let body = NewWriteOff {
        venue: (!venue.is_empty()).then(|| format!("{district}/{venue}")),
        district: venue.is_empty().then(|| district.to_owned()),
        reason: cx.form.text("reason"),
    };
    let sitting = cx.form.get("sitting")?;
    let preview = PreviewWriteOff {
        sitting,
        body: body.clone(),
    };
    approval_steps::ask(&cx, preview, WriteOff { sitting, body }, "").await
}

pub(crate) async fn list(cx: Context) -> PageResult {
    let overview = cx
        .call(GetOverview {
            recent: !cx.form.has("older"),
        })
        .await?;
    let requests = cx.call_if_allowed(ListRequests {}).await.unwrap_or_default();
    let rows = overview.sittings.iter().filter(|row| row.reserve_of.is_none());
    let mut sittings: Vec<_> = rows.map(|row| Summary::of(row, &overview, &requests)).collect();
    sittings.sort_by_key(|one| Reverse(one.row.opens));
    Reply::page(t("common.sittings"), &List { cx: &cx, sittings })
}

/// Sorts `names` alphabetically, but puts `ticked` first, because it could be out of sight in a long list.
fn in_order<'a>(names: &'a [String], ticked: &str) -> Vec<&'a String> {
    let mut names: Vec<_> = names.iter().collect();
    names.sort_by_cached_key(|name| (*name != ticked, name.to_lowercase()));
    names
}

/// Returns the districts that the form selects. It fails if none is ticked, because an empty list must never be taken
/// to mean all districts.
pub(crate) fn chosen_districts(form: &Form) -> Result<Vec<String>, ServiceError> {
    let chosen = if form.text("where") == "all" {
        vec!["all".into()]
    } else {
        form.all("district")
    };
    Some(chosen)
        .filter(|names| !names.is_empty())
        .ok_or_else(|| ServiceError::bad_request(t("sittings.tick_at_least_one")))
}

pub(crate) async fn page(cx: Context) -> PageResult {
    let sitting = cx.form.get("sitting")?;
    let progress = cx.call(GetProgress { sitting }).await?;
    let attendance = test_attendance::html(&cx, &[&progress.detail.sitting]).await?;
    if let Some(exam) = &progress.detail.sitting.exam
        && crate::lookup::is_examiners(&cx, exam).await
    {
        return batch::page(&cx, &progress.detail, attendance);
    }
    let overview = crate::lookup::overview_with(&cx, sitting).await?;
    boards_page(&cx, &overview, &progress, attendance).await
}

async fn boards_page(
    cx: &Context,
    overview: &Overview,
    progress: &Progress,
    attendance: String,
) -> PageResult {
    let detail = &progress.detail;
    let requests = cx.call_if_allowed(ListRequests {}).await.unwrap_or_default();
    let mut summary = Summary {
        counts: Counts::default(),
        ..Summary::of(&detail.sitting, overview, &requests)
    };
    let mut problems = problems::all(cx, overview);
    problems.retain(|one| {
        one.mark != "unknown"
            && one
                .problem
                .alarm
                .place
                .sitting
                .as_ref()
                .is_some_and(|named| named.id == detail.sitting.id)
    });
    let mut districts = Vec::new();
    for row in &detail.districts {
        let (mut counts, name) = (Counts::default(), &row.terms.district);
        for sum in [&mut counts, &mut summary.counts] {
            sum.add(overview, &detail.sitting, name, row.counts);
        }
        districts.push(District {
            terms: &row.terms,
            halls: progress.halls.get(name).map(|halls| Totals::of(halls)),
            problem: problems
                .iter()
                .find(|one| one.district == Some(name))
                .map(|one| (one.mark, one.title.capitalised())),
            counts,
            not_known: problems::not_known(overview.not_known.get(name).copied().flatten(), overview.at),
        });
    }
    districts.sort_by_cached_key(|row| {
        (
            row.problem.is_none(),
            row.counts.not_known == 0,
            row.terms.district.to_lowercase(),
        )
    });
    let reserves = overview
        .sittings
        .iter()
        .filter(|row| row.reserve_of.is_some_and(|of| of.0 == detail.sitting.id))
        .collect();
    let chart = course(progress, overview, summary.is_now.then_some(overview.at));
    Reply::page(
        &detail.sitting.label,
        &Sitting {
            cx,
            overview,
            detail,
            summary,
            districts,
            chart,
            reserves,
            attendance,
        },
    )
}

/// Builds the chart of how many candidates were sitting and how many had handed in, from the first start until `now` or
/// the last hand-in.
fn course(progress: &Progress, overview: &Overview, now: Option<i64>) -> Option<Chart> {
    let times = || {
        progress
            .minutes
            .values()
            .flat_map(|minutes| minutes.keys().copied())
    };
    let (from, last) = (times().min()?, times().chain(now).max()?);
    let edges = chart::edges(from, last.max(from + 19 * MINUTE_MS), MINUTE_MS);
    let mut columns = vec![[0u64; 3]; edges.len() - 1];
    for (district, minutes) in &progress.minutes {
        let (mut began, mut ended, silence) = (0, 0, overview.not_known.get(district));
        for (range, [handed_in, sitting, not_known]) in edges
            .windows(2)
            .zip(&mut columns)
            .filter(|(range, _)| range[0] <= last)
        {
            for (_, [starts, ends]) in minutes.range(range[0]..range[1]) {
                (began, ended) = (began + u64::from(*starts), ended + u64::from(*ends));
            }
            let open = if silence.is_some_and(|since| since.is_none_or(|since| since < range[1])) {
                not_known
            } else {
                sitting
            };
            *open += began.saturating_sub(ended);
            *handed_in += ended;
        }
    }
    let max = progress
        .detail
        .districts
        .iter()
        .map(|row| row.counts.expected)
        .sum();
    let columns = edges
        .iter()
        .zip(columns)
        .map(|(at, [handed_in, sitting, not_known])| {
            let label = t("sittings.time_sitting_sitting_done")
                .with("time", at.clock())
                .with("sitting", sitting.grouped())
                .with("done", handed_in.grouped());
            (
                label.into(),
                chart::stack(
                    &[("done", handed_in), ("sitting", sitting), ("unknown", not_known)],
                    max,
                ),
            )
        });
    Some(Chart {
        columns: columns.collect(),
        max,
        ticks: chart::ticks(&edges, |at| at.near(from)),
    })
}
