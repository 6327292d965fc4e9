//! Describes an exam's scale for the officers who set its rules, release its papers or close it.

use std::collections::{BTreeMap, BTreeSet};

use ops_api::publish::scale::{ScalePaper, ScaleStatus, ScaleView};
use protocol::{amendment::Replacement, exam::ExamId, ids::DistrictId, sitting::Sitting, wording::first_few};
use results::{Rules, equating::CANDIDATES_MIN, rules::scale_in_words};
use state::{State, shifts::ScaleMethod};

use super::{
    Choice,
    shifts::{Counted, PaperShifts, held_in},
};

pub(super) fn describe(state: &State, exam: ExamId, rules: &Rules, choice: &Choice) -> ScaleView {
    let papers = rows(state, exam, rules, choice);
    let scale = scale_in_words(&choice.papers);
    let is_closed = state.sheets_root(exam).is_some();
    let summary = match choice.status {
        ScaleStatus::Undecided => "the exam has no scale".to_owned(),
        ScaleStatus::Proposed => {
            format!("the proposed scale is {scale}; the closing signs it, unless the rules declare another")
        }
        ScaleStatus::Declared if is_closed => {
            format!("the scale is {scale}, as the rules chose it after the closing")
        }
        ScaleStatus::Declared => {
            format!("the scale is {scale}, as the rules declare it; the closing signs it")
        }
        ScaleStatus::Signed => format!("the scale is {scale}, as the closing signed it"),
        ScaleStatus::OlderMethod => {
            "the exam has no declared scale, and keeps the method of an older version".to_owned()
        }
        ScaleStatus::AsScored => {
            "the exam has slips and no declared scale, so its marks count as scored unless the rules say otherwise".to_owned()
        }
    };
    let warnings = match choice.status {
        status if status.keeps_method() && is_closed => Vec::new(),
        ScaleStatus::OlderMethod => vec![
            "this exam's scale follows from its registrations, which one officer can change; declare the scale in the rules before the closing".into(),
        ],
        ScaleStatus::AsScored => vec![
            "the marks on an easy paper count like those on a hard one; to normalise them, declare the scale in the rules before the closing".into(),
        ],
        ScaleStatus::Undecided | ScaleStatus::Proposed | ScaleStatus::Declared | ScaleStatus::Signed => {
            of_scale(&papers, rules, choice)
        }
    };
    ScaleView {
        exam: state.exam(exam).map_or_default(|one| one.name.clone()),
        status: choice.status,
        summary,
        scale: choice.papers.iter().cloned().collect(),
        papers,
        counts_attempts: choice.counted == Counted::Attempts,
        warnings,
    }
}

/// Returns a row for each paper that a shift has, that is sat anywhere or that is in the scale, in natural order.
fn rows(state: &State, exam: ExamId, rules: &Rules, choice: &Choice) -> Vec<ScalePaper> {
    let names = |ids: &mut dyn Iterator<Item = &DistrictId>| -> Vec<String> {
        ids.filter_map(|id| Some(state.district(*id)?.name.clone()))
            .collect()
    };
    let mut sittings = BTreeMap::<_, Vec<_>>::new();
    for one in state.sittings_in(Some(exam)) {
        sittings.entry(one.paper.to_string()).or_default().push(one);
    }
    let shifts = &choice.shifts.0;
    let everywhere: BTreeSet<_> = shifts.values().flat_map(|one| &one.districts).copied().collect();
    let has_lots = state.scale_method(exam) == ScaleMethod::Declared;
    let sat = sittings
        .iter()
        .filter(|(_, own)| own.iter().any(|one| held_in(state, one).next().is_some()));
    let all: BTreeSet<_> = sat
        .map(|(paper, _)| paper)
        .chain(shifts.keys())
        .chain(&choice.papers)
        .collect();
    let row = |paper: &String| {
        let (own, shift) = (
            sittings.get(paper).map_or(&[][..], Vec::as_slice),
            shifts.get(paper),
        );
        let districts: BTreeSet<_> = own.iter().flat_map(|one| held_in(state, one)).collect();
        let mut titles: Vec<_> = own.iter().map(|one| one.title.clone()).collect();
        titles.dedup();
        ScalePaper {
            paper: paper.clone(),
            titles,
            is_shift: shift.is_some(),
            is_in_scale: choice.papers.contains(paper),
            treatment: rules.papers.get(paper).copied(),
            is_cancelled: shift.is_some() && districts.is_empty(),
            districts: names(&mut districts.iter()),
            missing_districts: names(&mut everywhere.difference(&districts)),
            candidates: shift.map_or_else(
                || own.iter().map(|one| expected_in(state, one)).sum(),
                PaperShifts::candidates,
            ),
            placed: shift.filter(|_| has_lots).map(|one| one.placed),
        }
    };
    let mut rows: Vec<_> = all.into_iter().map(row).collect();
    rows.sort_by_key(|one| one.paper.len());
    rows
}

/// Counts the candidates of a resit, or of a reserve where it is in use.
fn expected_in(state: &State, sitting: &Sitting) -> u64 {
    if let Some(named) = state.replacement(sitting.id).and_then(Replacement::candidates) {
        return named.len() as u64;
    }
    let held: BTreeSet<_> = held_in(state, sitting).collect();
    let placements = state.placements(sitting).into_iter();
    placements
        .filter(|one| held.contains(&one.district))
        .map(|one| one.members.len())
        .sum()
}

/// Returns a remark on the districts that lack a shift's paper, which is the usual reason why a draw is not the lot.
fn uneven_districts(papers: &[ScalePaper]) -> String {
    let shifts = papers.iter().filter(|one| one.is_shift && !one.is_cancelled);
    let names: BTreeSet<_> = shifts.flat_map(|one| &one.missing_districts).collect();
    if names.is_empty() {
        return String::new();
    }
    let names = first_few(names, usize::MAX);
    format!(
        " (a draw counts as the lot only where it chooses among all shifts, and some are not held in {names})"
    )
}

/// Warns of what makes the scale doubtful, or what keeps the centre from proposing one.
fn of_scale(papers: &[ScalePaper], rules: &Rules, choice: &Choice) -> Vec<String> {
    let those = |is_wanted: &dyn Fn(&ScalePaper) -> bool| {
        let all: Vec<_> = papers
            .iter()
            .filter(|one| is_wanted(one))
            .map(|one| one.paper.as_str())
            .collect();
        let lead = papers::plural::form(all.len(), "paper", "papers");
        (!all.is_empty()).then(|| format!("{lead} {}", all.join(", ")))
    };
    let is_held = |one: &ScalePaper| !one.is_cancelled && !one.titles.is_empty();
    let is_small = |one: &ScalePaper| one.candidates < u64::from(CANDIDATES_MIN);
    let lacks_lot = |one: &ScalePaper| one.placed.is_some() && !choice.shifts.0[&one.paper].is_by_lot();
    let is_open =
        |one: &ScalePaper| is_held(one) && !one.is_in_scale && !rules.papers.contains_key(&one.paper);
    if choice.status == ScaleStatus::Undecided {
        let counts = |one: &ScalePaper| one.is_shift && is_held(one) && !rules.is_as_scored(&one.paper);
        let reasons = [
            those(&|one| counts(one) && lacks_lot(one)).map(|some| {
                format!(
                    "the lot placed fewer than nine in ten on {some}{}",
                    uneven_districts(papers)
                )
            }),
            those(&|one| counts(one) && is_small(one))
                .map(|some| format!("there are fewer than {CANDIDATES_MIN} candidates on {some}")),
        ];
        let reasons: Vec<_> = reasons.into_iter().flatten().collect();
        return Vec::from_iter((!reasons.is_empty()).then(|| {
            format!(
                "no scale is proposed, because {}. No result can be published until the rules say which papers form the scale, or that each paper's marks count as they are. Decide before the closing: every publication names a later choice",
                reasons.join(", and ")
            )
        }));
    }
    // The closing's officers have accepted the groups of a scale that they signed.
    let is_doubted =
        choice.status != ScaleStatus::Signed && papers.iter().filter(|one| is_held(one)).count() > 1;
    let is_compared = |one: &ScalePaper| is_doubted && one.is_in_scale && is_held(one);
    let found = [
        those(&|one| one.is_in_scale && one.titles.is_empty())
            .map(|some| format!("the scale has {some}, which no sitting of this exam has; correct the rules")),
        those(&|one| one.is_in_scale && one.is_cancelled)
            .map(|some| format!("the scale has {some}, which nobody sits after a cancellation; only the other papers will count")),
        those(&|one| is_compared(one) && is_small(one))
            .map(|some| format!("the scale has {some} with fewer than {CANDIDATES_MIN} candidates, so chance moves the normalised marks")),
        those(&|one| is_compared(one) && lacks_lot(one))
            .map(|some| format!("the scale has {some}, on which the lot placed fewer than nine in ten, so the groups may not be equally able")),
        those(&|one| is_open(one) && (rules.base().is_none() || !one.is_shift || is_small(one) || lacks_lot(one)))
            .map(|some| format!("the scale leaves out {some}; say in the rules whether those marks are normalised")),
    ];
    found.into_iter().flatten().collect()
}
