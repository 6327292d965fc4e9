//! The page Today, which shows the exam day on one screen.

use std::collections::BTreeMap;

use ops_api::{
    AlarmKind, DistrictStatus, SeeIncidents,
    access::{accounts::Profile, approvals::ListRequests},
    exam_day::{
        monitoring::AcknowledgeIncidents,
        overview::{ClaimProblem, GetOverview, Overview},
    },
};

use super::{
    cases,
    problems::{self, ProblemView},
    sitting_summary::Summary,
    test_attendance,
};
use crate::prelude::*;

/// If today has fewer sittings than this, the list is filled up with sittings of later days.
const SITTINGS_MIN: usize = 3;

/// The number of problems that fit on one screen together with a sitting. Problems of exam centres beyond this number
/// are summarised in one line.
const PROBLEMS_SHOWN: usize = 5;

#[derive(Template)]
#[template(path = "exam_day/today.html")]
struct Today<'a> {
    cx: &'a Context,
    overview: &'a Overview,
    headline: &'a Text,
    engineer: Option<&'a Profile>,
    problems: Vec<&'a ProblemView<'a>>,
    /// Links to the problems that `problems` omits, as pairs of address and label.
    more: Vec<(String, Text)>,
    sittings: Vec<Summary<'a>>,
    districts: Vec<District<'a>>,
    /// The unseen incidents, as pairs of id and text.
    incidents: Vec<(&'a str, &'a str)>,
    irregularities: Vec<Irregularity<'a>>,
    cases: Vec<cases::Line>,
    /// HTML with notes on this PC's network address, such as an offer to reprint slips after it changed.
    address_notes: String,
    /// HTML with the names of those who have not handed in a running class test. Only one PC shows it.
    attendance: String,
}

/// An irregularity that nobody has marked as seen.
struct Irregularity<'a> {
    id: &'a str,
    text: &'a str,
    /// The label of its sitting.
    sitting: String,
    since: Option<i64>,
}

struct District<'a> {
    status: &'a DistrictStatus,
    /// The status icon and description of the district's problem, or `None` if all is well.
    trouble: Option<(&'static str, String)>,
}

impl Today<'_> {
    fn districts_all_right(&self) -> usize {
        self.districts
            .iter()
            .filter(|district| district.trouble.is_none())
            .count()
    }

    fn freshest_backup(&self) -> Option<&ops_api::machines::backups::BackupStatus> {
        self.overview
            .status
            .continuous_backups
            .values()
            .max_by_key(|backup| backup.current_at)
    }

    fn coordinators_up(&self) -> usize {
        self.overview
            .status
            .coordinators
            .iter()
            .filter(|row| row.up)
            .count()
    }
}

pub(crate) async fn page(cx: Context) -> PageResult {
    let overview = &*cx.call(GetOverview { recent: true }).await?;
    let address_notes = crate::pages::prepare::address_notes::html(&cx, None).await?;
    let requests = cx.call_if_allowed(ListRequests {}).await.unwrap_or_default();
    let (problems, now, today) = (&problems::all(&cx, overview), overview.at, overview.at.day());
    let mut rows: Vec<_> = overview
        .sittings
        .iter()
        .filter(|row| {
            row.reserve_of.is_none()
                && (now < row.ends() + i64::from(row.duration_ms) || row.ends().day() == today)
        })
        .collect();
    rows.retain(|row| !row.is_hidden || row.admits_after(now));
    rows.sort_by_key(|row| row.opens);
    rows.truncate(
        rows.iter()
            .filter(|row| row.opens <= now || row.opens.day() == today)
            .count()
            .max(SITTINGS_MIN),
    );
    let named: &[_] = if cx.installation().one_pc { &rows } else { &[] };
    let attendance = test_attendance::html(&cx, named).await?;
    let districts = districts(overview, problems);
    let irregularities = irregularities(overview);
    let headline = &headline(overview, problems, irregularities.len());
    let sittings = rows
        .into_iter()
        .map(|row| Summary::of(row, overview, &requests))
        .collect();
    let shown_max = if cx.form.has("all") {
        usize::MAX
    } else {
        PROBLEMS_SHOWN
    };
    let (problems, more) = fold(problems, shown_max);
    Reply::page(
        headline.clone(),
        &Today {
            cx: &cx,
            overview,
            headline,
            engineer: problems::contact(overview, None),
            problems,
            more,
            sittings,
            districts,
            incidents: incidents(overview),
            irregularities,
            cases: cases::Line::all(overview),
            address_notes,
            attendance,
        },
    )
}

/// Returns the problems to show, and links to the omitted ones as `(address, label)`. Only exam centres' problems
/// beyond `shown_max` are omitted, with one link for each cause and sitting. If any are omitted, a last link shows all.
fn fold<'a>(
    problems: &'a [ProblemView<'a>],
    shown_max: usize,
) -> (Vec<&'a ProblemView<'a>>, Vec<(String, Text)>) {
    let (mut shown, mut others) = (Vec::new(), BTreeMap::<_, Vec<_>>::new());
    for (index, one) in problems.iter().enumerate() {
        match &one.problem.alarm.kind {
            AlarmKind::Venues { cause, venues } if index >= shown_max => {
                let sitting = one.problem.alarm.place.sitting.as_ref().map(|named| named.id);
                others.entry((*cause, sitting)).or_default().extend(venues);
            }
            _ => shown.push(one),
        }
    }
    let links = others.into_iter().map(|((cause, sitting), venues)| {
        (
            problems::venues_address(cause, sitting, ""),
            problems::venues_title(cause, &venues),
        )
    });
    let all = (shown.len() < problems.len()).then(|| {
        (
            "/today?all=1".to_owned(),
            t("today.show_all_count").count(problems.len().grouped()),
        )
    });
    (shown, links.chain(all).collect())
}

fn incidents(overview: &Overview) -> Vec<(&str, &str)> {
    let urgent = overview.problems.iter().map(|problem| &problem.alarm);
    let alarms = overview.status.alarm_details.iter().chain(urgent);
    let incidents = alarms.filter_map(|alarm| match &alarm.kind {
        AlarmKind::NodeIncident { incident, text }
        | AlarmKind::LogIncident {
            incident,
            detail: text,
            ..
        } => Some((incident.as_str(), text.as_str())),
        _ => None,
    });
    incidents.collect()
}

fn irregularities(overview: &Overview) -> Vec<Irregularity<'_>> {
    let urgent = overview.problems.iter().map(|problem| &problem.alarm);
    let mut found: Vec<Irregularity<'_>> = Vec::new();
    for alarm in urgent.chain(&overview.status.alarm_details) {
        if let AlarmKind::Irregularity { incident, text } = &alarm.kind
            && found.iter().all(|one| one.id != incident)
        {
            let mut sitting = alarm.place.sitting.clone().unwrap_or_default();
            crate::pages::labels::relabel(&mut sitting.name, sitting.id, &overview.sittings);
            found.push(Irregularity {
                id: incident,
                text,
                sitting: sitting.name,
                since: alarm.since,
            });
        }
    }
    found
}

/// Returns the districts with their problems. They are sorted by name, so that each keeps its position when the page
/// updates.
fn districts<'a>(overview: &'a Overview, problems: &[ProblemView<'_>]) -> Vec<District<'a>> {
    let mut districts: Vec<_> = overview
        .status
        .districts
        .iter()
        .map(|status| {
            let problem = problems
                .iter()
                .find(|one| one.district == Some(&status.name))
                .map(|one| (one.mark, one.title.clone()));
            let silence = overview
                .not_known
                .get(&status.name)
                .map(|since| ("unknown", problems::not_known(*since, overview.at).into()));
            District {
                status,
                trouble: problem.or(silence),
            }
        })
        .collect();
    districts.sort_by_cached_key(|district| district.status.name.to_lowercase());
    districts
}

/// Returns the page's headline, which points to the most urgent problem that nobody has taken on.
fn headline(overview: &Overview, problems: &[ProblemView<'_>], irregularities: usize) -> Text {
    let count = problems.len();
    match problems.iter().find(|one| one.problem.claim.is_none()) {
        None if count == 0 && irregularities > 0 => {
            t("today.count_irregularities").count(irregularities.grouped())
        }
        None if count == 0 && !overview.cases.is_empty() => {
            t("cases.count_wait").count(overview.cases.iter().map(|one| one.count).sum::<u64>().grouped())
        }
        None if count == 0 && overview.not_known.is_empty() => t("today.everything_is_all_right"),
        None if count == 0 => t("today.nothing_needs_you_now"),
        None => t("today.count_problems_somebody_is").count(count.grouped()),
        Some(ProblemView {
            district: Some(district),
            ..
        }) => t("today.count_problems_call_district")
            .count(count.grouped())
            .with("district", district),
        Some(first) if first.problem.alarm.place.sitting.is_some() => {
            t("today.count_problems_approve_paper").count(count.grouped())
        }
        Some(first) if matches!(first.problem.alarm.kind, AlarmKind::ResultOutdated { .. }) => {
            t("today.count_problems_revise").count(count.grouped())
        }
        Some(first) if matches!(first.problem.alarm.kind, AlarmKind::CorrectionNotScheduled { .. }) => {
            t("today.count_problems_schedule").count(count.grouped())
        }
        Some(first) if matches!(first.problem.alarm.kind, AlarmKind::GrantsNotConfirmed { .. }) => {
            t("today.count_problems_grants").count(count.grouped())
        }
        Some(first) if matches!(first.problem.alarm.kind, AlarmKind::LinksNotApproved { .. }) => {
            t("today.count_problems_links").count(count.grouped())
        }
        Some(first) if matches!(first.problem.alarm.kind, AlarmKind::BackupTrouble { .. }) => {
            t("today.count_problems_backup").count(count.grouped())
        }
        Some(first) if matches!(first.problem.alarm.kind, AlarmKind::OfficerReset { .. }) => {
            t("today.count_problems_reset").count(count.grouped())
        }
        Some(_) => t("today.count_problems_call_engineer").count(count.grouped()),
    }
}

pub(crate) async fn claim(cx: Context) -> PageResult {
    cx.call(ClaimProblem {
        problem: cx.form.text("problem"),
    })
    .await?;
    Ok(Reply::done("/today", ""))
}

pub(crate) async fn acknowledge(cx: Context) -> PageResult {
    let seen = cx
        .call(AcknowledgeIncidents {
            body: SeeIncidents {
                ids: cx.form.all("incident"),
            },
        })
        .await?;
    Ok(Reply::done(
        "/today",
        t("today.count_reports_are_marked").count(seen.len().grouped()),
    ))
}
