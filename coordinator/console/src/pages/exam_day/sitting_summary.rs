//! A one-line summary of a sitting: the preconditions (gates) before it starts, and the counts of its candidates
//! afterwards.

use ops_api::{
    ActKind, PaperRow, SittingRow, access::approvals::PendingRequest, exam_day::overview::Overview,
};

use crate::{counts::Counts, prelude::*};

pub(crate) struct Summary<'a> {
    pub(crate) row: &'a SittingRow,
    pub(crate) phase: Text,
    pub(crate) is_now: bool,
    /// The counts of candidates. They are all zero for a sitting that the overview no longer counts.
    pub(crate) counts: Counts,
    /// The preconditions for the start. Empty once the sitting has opened.
    pub(crate) gates: Vec<Gate>,
}

/// Something that must be done before candidates can begin.
pub(crate) struct Gate {
    pub(crate) mark: &'static str,
    pub(crate) title: Text,
    pub(crate) note: String,
}

impl<'a> Summary<'a> {
    pub(crate) fn of(row: &'a SittingRow, overview: &Overview, requests: &[PendingRequest]) -> Self {
        let (mut counts, now, status) = (Counts::default(), overview.at, &overview.status);
        for part in status.sittings.iter().filter(|part| part.sitting == row.id) {
            if let Some(district) = status
                .districts
                .iter()
                .find(|district| district.id == part.district)
            {
                counts.add(overview, row, &district.name, part.counts);
            }
        }
        let whole = row.with_reserves(&overview.sittings);
        let is_sat = |terms: &ops_api::prepare::sittings::DistrictTerms| terms.paper != whole.paper;
        let is_off =
            row.cancelled || (whole.withdrawn && !row.changed.iter().chain(&row.changed_venues).any(is_sat));
        let (phase, is_now) = match () {
            () if row.cancelled => (t("common.cancelled"), false),
            () if is_off && (row.is_closed || whole.ended_at.is_some()) => (t("summary.over"), false),
            () if is_off => (t("common.paper_withdrawn"), false),
            () if now < row.opens => (
                t("summary.starts_in_length").with("length", (row.opens - now).length()),
                false,
            ),
            () if counts.expected > 0 && counts.handed_in == counts.expected => {
                (t("summary.all_have_handed_in"), false)
            }
            () if now < row.ends() && !row.is_closed => (
                t("summary.closes_in_length").with("length", (row.ends() - now).length()),
                true,
            ),
            () if counts.sitting > 0 && !row.is_closed => (
                t("summary.count_still_sitting").count(counts.sitting.grouped()),
                true,
            ),
            () if counts.not_known > 0 => (
                t("summary.closed_count_not_known").count(counts.not_known.grouped()),
                false,
            ),
            () => (t("summary.over"), false),
        };
        let gates = if now < row.opens && !is_off {
            gates(row, overview, requests)
        } else {
            Vec::new()
        };
        Self {
            row,
            phase,
            is_now,
            counts,
            gates,
        }
    }
}

fn gates(row: &SittingRow, overview: &Overview, requests: &[PendingRequest]) -> Vec<Gate> {
    let terms = |district: &String| row.changed.iter().find(|terms| terms.district == *district);
    let is_sat = |paper: &&PaperRow| {
        row.districts
            .iter()
            .any(|name| terms(name).map_or(&row.paper, |terms| &terms.paper) == &paper.paper)
            || row.changed_venues.iter().any(|terms| terms.paper == paper.paper)
    };
    // If districts sit different papers, show the paper that is furthest from being released.
    let Some(paper) = overview
        .papers
        .iter()
        .filter(is_sat)
        .min_by_key(|paper| (paper.released, paper.release_at.is_some()))
    else {
        return Vec::new();
    };
    let (mut all, mut holding, mut lacking) = (0usize, 0usize, Vec::new());
    for district in overview
        .status
        .districts
        .iter()
        .filter(|district| row.districts.contains(&district.name))
    {
        let sat = terms(&district.name)
            .and_then(|terms| terms.reserve)
            .map_or(row.id, |reserve| reserve.0);
        let nodes = district.all_nodes().count();
        let have = district
            .all_nodes()
            .filter(|node| !node.missing_sittings.contains(&sat))
            .count();
        (all, holding) = (all + nodes, holding + have);
        let is_unserved = district.venues.iter().any(|venue| venue.nodes.is_empty());
        lacking.extend((have < nodes.max(1) || is_unserved).then_some(district.name.as_str()));
    }
    let (mark, note) = match lacking.len() {
        0 => ("ok", t("summary.every_district_has_it")),
        1..=2 => (
            "open",
            t("summary.missing_in_districts").with("districts", lacking.join(", ")),
        ),
        count => (
            "open",
            t("summary.missing_in_count_districts").count(count.grouped()),
        ),
    };
    vec![
        Gate {
            mark: "ok",
            title: t("summary.paper_sealed"),
            note: paper.title.clone(),
        },
        release(paper, requests, overview.at),
        Gate {
            mark,
            title: t("summary.on_holding_of_all")
                .with("holding", holding)
                .with("all", all),
            note: note.into(),
        },
    ]
}

/// Returns the checklist entry that shows how far the officers are with releasing `paper`.
pub(crate) fn release(paper: &PaperRow, requests: &[PendingRequest], now: i64) -> Gate {
    let request = requests
        .iter()
        .filter(|request| matches!(request.kind, ActKind::Release | ActKind::Schedule))
        .find(|request| request.paper.as_ref() == Some(&paper.paper));
    let (mark, title, note) = match (paper.release_at, request) {
        _ if paper.is_in_bank => ("ok", t("summary.in_bank"), t("summary.drawn_from")),
        _ if paper.is_test_over => ("ok", t("summary.used"), t("summary.test_is_over")),
        _ if paper.withdrawn => ("look", t("summary.withdrawn"), t("summary.nobody_can_begin_it")),
        _ if paper.released => ("ok", t("summary.released"), t("summary.paper_is_open")),
        (Some(at), _) => (
            "ok",
            t("summary.scheduled"),
            t("summary.opens_by_itself_at").with("time", at.near(now)),
        ),
        (None, Some(request)) => (
            "open",
            t("summary.request_waits"),
            t("summary.officer_has_asked").with("officer", &request.by),
        ),
        (None, None) => (
            "later",
            t("summary.not_approved_yet"),
            t("summary.two_officers_say_when"),
        ),
    };
    Gate {
        mark,
        title,
        note: note.into(),
    }
}
