//! Formats an exam's result by sitting, and the effect of normalisation on each paper.

use ops_api::publish::results::{EquatedMarks, EquatingEffect, PaperGroup, SittingResult, Summary};
use protocol::{ids::CandidateId, wording::first_few};
use results::rules::Treatment;

use crate::output::{printable, table};

/// The maximum number of normalised papers that are described in detail. With more, only the table is printed, and
/// `--json` has the details.
const DETAILED_PAPERS_MAX: usize = 6;
const NUMBERS_MAX: usize = 50;

pub(super) fn lines(summary: &Summary) -> Vec<String> {
    let mut lines = Vec::new();
    if summary.sittings.len() > 1 {
        let header = [
            "sitting",
            "paper",
            "allotted",
            "sat",
            "mean",
            "normalised mean",
            "pass rate",
            "normalised rate",
        ];
        lines.push(table(&header, summary.sittings.iter().map(cells)));
    }
    lines.extend(summary.scale_in_words().map(|text| printable(&text)));
    lines.extend(
        summary
            .placed_by_hand
            .filter(|count| *count > 0)
            .map(|count| format!("{count} got their sitting by hand, not by the draw")),
    );
    if summary.papers.len() > 1 {
        lines.extend(summary.papers.iter().map(|one| paper(summary, one)));
    }
    if let Some(one) = summary.papers.iter().find(|one| one.treatment.is_none()) {
        if summary.scale.is_empty() {
            let papers = summary.papers.iter().map(|one| &one.paper);
            lines.push(crate::publish::scale::declaration(papers));
        }
        lines.push(format!(
            "to decide, write under [papers] in the rules: {} = \"equate\", or \"as-scored\"",
            one.paper
        ));
    }
    if let Some(question) = summary
        .differing_keys
        .keys()
        .next()
        .filter(|_| !summary.blockers.is_empty())
    {
        lines.push(format!(
            "to let a differing key stand, write in the rules: keep_keys = [\"{question}\"]"
        ));
    }
    if summary.equating.len() <= DETAILED_PAPERS_MAX {
        lines.extend(summary.equating.iter().map(|one| effect(summary, one)));
    }
    lines
}

fn cells(one: &SittingResult) -> Vec<String> {
    [
        [
            printable(&one.title),
            one.paper.clone(),
            one.allotted.to_string(),
            one.sat.to_string(),
        ],
        one.cells(),
    ]
    .concat()
}

fn paper(summary: &Summary, one: &PaperGroup) -> String {
    let how = one.treatment.map_or("waits for a decision", Treatment::in_words);
    let part = if summary.scale.len() > 1 && summary.scale.contains(&one.paper) {
        ", and is part of the scale"
    } else {
        ""
    };
    format!(
        "{}, with {} ranked, {how}{part}",
        printable(&one.name()),
        one.candidates
    )
}

fn effect(summary: &Summary, effect: &EquatingEffect) -> String {
    let largest = |one: Option<EquatedMarks>| {
        one.map_or_else(
            || "none".to_owned(),
            |one| format!("{} ({} becomes {})", one.by, one.from, one.to),
        )
    };
    let who = |all: &[CandidateId]| match all.len() {
        0 => "nobody".to_owned(),
        count => format!(
            "{count} ({})",
            first_few(all.iter().map(ToString::to_string), NUMBERS_MAX)
        ),
    };
    format!(
        "normalisation of {}:\n  largest gain: {}\n  largest loss: {}\n  pass only by it: {}\n  fail only by it: {}",
        printable(&summary.paper_name(&effect.paper)),
        largest(effect.largest_gain),
        largest(effect.largest_loss),
        who(&effect.lifted),
        who(&effect.lowered)
    )
}
