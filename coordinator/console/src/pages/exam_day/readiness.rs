//! The readiness page for the week before an exam: how many exam centres are ready, and what the others lack.

use ops_api::exam_day::readiness::{Gap, GetReadiness, Lacking, ReadinessReport, SiteReadiness};

use crate::prelude::*;

#[derive(Template)]
#[template(path = "exam_day/readiness.html")]
struct Page<'a> {
    report: &'a ReadinessReport,
    headline: &'a Text,
    tasks: Vec<Task<'a>>,
    /// Whether individual exam centres are listed. They are if the page covers only one district, or only one kind of
    /// [`Gap`].
    is_detailed: bool,
    is_filtered: bool,
}

/// One thing that exam centres still lack, with all the districts that it affects.
struct Task<'a> {
    gap: Gap,
    title: Text,
    advice: Text,
    venues: u64,
    districts: Vec<Lacking<'a>>,
}

pub(crate) async fn page(cx: Context) -> PageResult {
    let (district, only) = (cx.form.get("district")?, cx.form.text("missing"));
    let report = &*cx.call(GetReadiness { district }).await?;
    let all = report.by_gap().into_iter();
    let tasks = all
        .filter(|(gap, _)| only.is_empty() || gap.name() == only)
        .map(|(gap, districts)| {
            let (title, advice) = words(gap);
            Task {
                gap,
                title,
                advice,
                venues: districts.iter().map(Lacking::venues).sum(),
                districts,
            }
        });
    let headline = &match report.venues {
        0 => t("readiness.nothing_yet"),
        all if all == report.ready => t("readiness.all_are_ready").count(all.grouped()),
        1 => t("readiness.only_one_is_not_ready"),
        all => t("readiness.ready_of_count")
            .with("ready", report.ready.grouped())
            .count(all.grouped()),
    };
    Reply::page(
        t("readiness.readiness"),
        &Page {
            report,
            headline,
            tasks: tasks.collect(),
            is_detailed: !only.is_empty() || report.districts.len() == 1,
            is_filtered: !only.is_empty() || cx.form.has("district"),
        },
    )
}

fn name(site: &SiteReadiness) -> String {
    match (&site.venue, site.serves.len()) {
        (Some(venue), _) => venue.clone(),
        (None, 0) => t("readiness.own_servers").into(),
        (None, _) => t("readiness.own_servers_for")
            .with(
                "venues",
                ops_api::first_names(site.serves.iter().map(String::as_str)),
            )
            .into(),
    }
}

#[rustfmt::skip] // One gap a line reads as a table.
fn words(gap: Gap) -> (Text, Text) {
    match gap {
        Gap::NoNode => (t("readiness.no_node"), t("readiness.no_node_advice")),
        Gap::NotJoined => (t("readiness.not_joined"), t("readiness.not_joined_advice")),
        Gap::OneNode => (t("readiness.one_node"), t("readiness.one_node_advice")),
        Gap::NotHeard => (t("readiness.not_heard"), t("readiness.not_heard_advice")),
        Gap::Roster => (t("readiness.roster"), t("readiness.comes_by_itself")),
        Gap::Paper => (t("readiness.paper"), t("readiness.comes_by_itself")),
        Gap::Certificate => (t("readiness.certificate"), t("readiness.certificate_advice")),
        Gap::Clock => (t("readiness.clock"), t("readiness.clock_advice")),
        Gap::Drill => (t("readiness.drill"), t("readiness.drill_advice")),
        Gap::HallSheets => (t("readiness.hall_sheets"), t("readiness.hall_sheets_advice")),
        Gap::Other => (t("readiness.other"), t("readiness.other_advice")),
    }
}
