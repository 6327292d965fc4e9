//! Formats sittings and the codes that convey a change by telephone.

use std::collections::BTreeMap;

use ops_api::{
    SittingRow,
    exam_day::amendments::{SittingDetail, SittingNoticeRow, TelephoneCode},
    outline::sittings::places,
    prepare::sittings::DistrictTerms,
};
use protocol::{ids::CandidateId, wording::and_more};

use crate::{outline, output::table, times};

const MS_PER_MINUTE: u32 = 60_000;

/// At most this many candidates are listed. `--json` prints all of them.
const NAMED_MAX: usize = 20;

pub(crate) fn list(rows: &[SittingRow]) -> String {
    let cells = |row: &SittingRow| {
        vec![
            row.id.to_string(),
            row.label.clone(),
            if row.withdrawn {
                format!("{} (withdrawn)", row.paper)
            } else {
                row.paper.clone()
            },
            times::shown(row.opens),
            times::shown(row.closes),
            (row.duration_ms / MS_PER_MINUTE).to_string(),
            row.districts.join(", "),
            row.exam
                .as_ref()
                .map_or_else(|| row.batch.clone(), |exam| format!("exam {exam}")),
            row.candidates.to_string(),
            remarks(row),
        ]
    };
    table(
        &[
            "id",
            "title",
            "paper",
            "opens",
            "ends",
            "minutes",
            "districts",
            "for",
            "candidates",
            "remarks",
        ],
        rows.iter().map(cells),
    )
}

pub(super) fn detail(detail: &SittingDetail) -> String {
    let row = &detail.sitting;
    let mut lines = vec![format!(
        "sitting {}, {}: {}",
        row.id,
        row.label,
        times::length(row.duration_ms.into())
    )];
    lines.extend(
        row.resit_of
            .map(|original| format!("a resit of sitting {original} for {}", some_of(&detail.named))),
    );
    if row.ended_at.is_some() {
        lines.push("the test is over".to_owned());
    } else if row.withdrawn {
        lines.push(format!("paper {} is withdrawn", row.paper));
    }
    let (header, all) = (
        "Where|Not begun|Sitting|Handed in|When",
        detail.districts.iter().chain(&detail.venues),
    );
    lines.push(outline::text(&places(header, all, times::now_ms())));
    lines.extend(
        detail
            .outstanding
            .iter()
            .map(|site| crate::output::printable(&site.to_string())),
    );
    if !detail.revisions.is_empty() {
        let rows = detail.revisions.iter().map(|one| {
            vec![
                times::shown(one.at),
                one.by.clone(),
                one.what.clone(),
                one.reason.clone(),
            ]
        });
        lines.push(table(&["changed", "by", "what", "reason"], rows));
    }
    lines.extend(detail.notices.iter().map(notice));
    lines.join("\n")
}

pub(super) fn codes(codes: &[TelephoneCode]) -> String {
    if codes.is_empty() {
        return "no approved change of this sitting has a telephone code; a move and a notice need the line or a bundle".into();
    }
    let cells = |one: &TelephoneCode| {
        vec![
            one.venue.as_ref().map_or_else(
                || one.district.clone(),
                |venue| format!("{venue} ({})", one.district),
            ),
            if one.connected { "connected" } else { "NOT HEARD" }.into(),
            one.change.clone(),
            one.code.clone(),
        ]
    };
    let table = table(
        &["district", "exam servers", "the sitting", "code"],
        codes.iter().map(cells),
    );
    format!("{table}\nEach enters its codes at one of its exam servers: pariksha-node sitting code CODE")
}

fn remarks(row: &SittingRow) -> String {
    if let Some(original) = row.reserve_of {
        return format!("reserve of sitting {original}");
    }
    let mut places: BTreeMap<String, Vec<&str>> = BTreeMap::new();
    for terms in &row.changed {
        for change in changes(terms) {
            places.entry(change).or_default().push(&terms.district);
        }
    }
    let changes = places.into_iter().map(|(change, places)| {
        if places.len() == row.districts.len() {
            change
        } else {
            format!("{}: {change}", places.join(", "))
        }
    });
    let resit = row
        .resit_of
        .map(|original| format!("resit of sitting {original}"));
    let venues = match &row.changed_venues[..] {
        [] => None,
        [only] => Some(format!("{}: {}", only.place(), self::changes(only).join(", "))),
        all => Some(format!("changed at {} exam centres", all.len())),
    };
    resit
        .into_iter()
        .chain(changes)
        .chain(venues)
        .collect::<Vec<_>>()
        .join("\n")
}

fn changes(terms: &DistrictTerms) -> Vec<String> {
    if let Some(reason) = &terms.cancelled {
        return vec![format!("cancelled ({reason})")];
    }
    let changes = [
        (terms.moved_ms != 0).then(|| "moved".to_owned()),
        (terms.late_ms > 0).then(|| format!("{} late", times::length(terms.late_ms.into()))),
        (terms.more_time_ms > 0).then(|| format!("{} more time", times::length(terms.more_time_ms.into()))),
        terms
            .reserve
            .map(|reserve| format!("paper {} as sitting {reserve}", terms.paper)),
        (terms.notices > 0).then(|| format!("notices: {}", terms.notices)),
    ];
    changes.into_iter().flatten().collect()
}

fn notice(notice: &SittingNoticeRow) -> String {
    let question = notice
        .question
        .map_or_default(|item| format!(" at question {item}"));
    let missing = if notice.not_reached.is_empty() {
        String::new()
    } else {
        format!("; not to {}", some_of(&notice.not_reached))
    };
    let begun = notice.reached + notice.not_reached.len() as u64;
    format!(
        "notice{question}: {}\n  shown to {} of the {begun} who began{missing}",
        notice.text, notice.reached
    )
}

fn some_of<'a>(candidates: impl IntoIterator<Item = &'a CandidateId>) -> String {
    let mut rest = candidates.into_iter();
    let first: Vec<String> = rest.by_ref().take(NAMED_MAX).map(ToString::to_string).collect();
    match rest.count() {
        0 => first.join(", "),
        more => format!("{} {} (--json lists all)", first.join(", "), and_more(more)),
    }
}
