//! What is unusual about the time at which a paper is released, or about its sittings. The previews of changes, resits and
//! further sittings ask here too, because they can put a sitting long after an approved release.

use std::collections::{BTreeMap, BTreeSet};

use ops_api::prepare::shifts::{AffectedSitting, PaperUse, PlannedRelease};
use papers::plural::{counted, form};
use protocol::{exam::ExamId, ids::PaperRef, sitting::Sitting, time::Instant, wording::first_few};
use state::{Change, ChangePlan, State, shifts::LEAD_USUAL_MS};

use super::{Way, sittings};

const MINUTE_MS: i64 = 60_000;
const HOUR_MS: i64 = 60 * MINUTE_MS;
const DAY_MS: i64 = 24 * HOUR_MS;

pub(super) fn of_paper(
    state: &State,
    (paper, way): (PaperRef, Way),
    release: &PlannedRelease,
    now: Instant,
) -> Vec<String> {
    let all = &release.sittings;
    let mut found: Vec<_> = sittings::waiting(all)
        .filter_map(|one| of_lead(state, way, release, one))
        .collect();
    if !all.iter().any(|one| one.status == PaperUse::Coming) {
        found.push(format!(
            "no coming sitting needs paper {paper}, and staff can read it once it is released"
        ));
    }
    let exams: BTreeSet<_> = all.iter().map(|one| one.exam.as_deref()).collect();
    if exams.len() > 1 {
        let names = names(all.iter());
        found.push(format!(
            "paper {paper} has sittings that are not of one exam: {names}"
        ));
    }
    // Another version has mostly the same questions, so releasing the version that nobody sits would leak them.
    let versions = state.sittings_on_any_version(paper.paper).map(|one| one.paper);
    let sealed: BTreeSet<_> = versions
        .filter(|other| *other != paper && !state.is_released(*other))
        .collect();
    for other in sealed {
        let names = names(sittings::waiting(&sittings::on(state, other, now)));
        if !names.is_empty() {
            found.push(format!(
                "paper {paper} is another version of {other}, which is still sealed for {names}"
            ));
        }
    }
    found
}

/// Warns if a sitting opens long after the release, or only when another sitting on the paper can be over. Shares are
/// always dealt long before, so only the second counts for them.
fn of_lead(state: &State, way: Way, release: &PlannedRelease, one: &AffectedSitting) -> Option<String> {
    let duration_ms = |one: &AffectedSitting| {
        state
            .sitting(one.sitting)
            .map_or(0, |held| i64::from(held.duration_ms))
    };
    let (paper, lead_ms) = (&release.paper, one.opens.saturating_sub(release.at));
    let follows = |other: &AffectedSitting| {
        other.status != PaperUse::Cancelled && other.closes.min(other.opens + duration_ms(other)) <= one.opens
    };
    let is_later = lead_ms > 0 && release.sittings.iter().any(follows);
    if way == Way::Shares {
        let span = span(lead_ms);
        return is_later.then(|| {
            format!(
                "the shares can release paper {paper} {span} before {} opens",
                name(one)
            )
        });
    }
    if is_later || lead_ms > LEAD_USUAL_MS {
        return Some(early(paper, lead_ms, &name(one)));
    }
    let last_start_ms = (one.closes - duration_ms(one)).saturating_sub(release.at.max(one.opens));
    (last_start_ms > DAY_MS / 2 && !state.is_unsupervised_sitting(one.sitting)).then(|| {
        format!(
            "candidates can begin {} for {} after paper {paper} is released",
            name(one),
            span(last_start_ms)
        )
    })
}

/// Warns of sittings without candidates. Such a sitting can serve as the reason for an early release.
pub(super) fn of_empty_sittings(releases: &[PlannedRelease]) -> Option<String> {
    let all = releases.iter().flat_map(|one| &one.sittings);
    let coming = all.filter(|one| one.status == PaperUse::Coming);
    let filled: BTreeSet<_> = coming
        .clone()
        .filter(|one| one.registered > 0)
        .map(|one| one.sitting)
        .collect();
    let names = names(coming.filter(|one| !filled.contains(&one.sitting)));
    (!names.is_empty()).then(|| format!("nobody is registered for {names}"))
}

/// Warns if an exam has uploaded papers beside drawn ones. Nobody has seen a drawn paper whole, but one person may know
/// an uploaded paper.
pub(super) fn of_mixed_papers(state: &State, exam: ExamId) -> Option<String> {
    let stands = |one: &&Sitting| {
        state
            .all_terms(one)
            .any(|terms| !terms.is_cancelled() && !terms.is_withdrawn)
    };
    let (drawn, uploaded): (Vec<_>, Vec<_>) = state
        .sittings_in(Some(exam))
        .filter(stands)
        .partition(|one| state.draw_of(one.paper).is_some());
    let exam = drawn.first()?.exam_name()?;
    let uploaded: Vec<_> = uploaded
        .iter()
        .map(|one| format!("paper {} of {}", one.paper, one.title))
        .collect();
    (!uploaded.is_empty()).then(|| {
        format!(
            "exam {exam} has papers that were drawn from a bank, but {} {} uploaded whole",
            uploaded.join(", "),
            form(uploaded.len(), "was", "were")
        )
    })
}

/// Warns if an exam's shifts were drawn from different sources. One person knows a paper that was drawn from her own few
/// questions.
pub(super) fn of_mixed_banks(state: &State, exam: ExamId) -> Option<String> {
    let mut by_sources = BTreeMap::<_, BTreeSet<_>>::new();
    for one in state
        .sittings_in(Some(exam))
        .filter(|one| state.replacement(one.id).is_none())
    {
        if let Some(draw) = state
            .draw_of(one.paper)
            .and_then(|number| state.paper_draw(number))
        {
            by_sources.entry(&draw.sources).or_default().insert(one.paper);
        }
    }
    let each = by_sources.iter().map(|(sources, papers)| {
        format!(
            "{} from {}",
            first_few(papers, usize::MAX),
            first_few(*sources, usize::MAX)
        )
    });
    let name = &state.exam(exam)?.name;
    (by_sources.len() > 1).then(|| {
        format!(
            "the shifts' papers of exam {name} were drawn from different sources: {}",
            each.collect::<Vec<_>>().join("; ")
        )
    })
}

/// Warns if a sitting would open long after the approved release of its paper.
pub(crate) fn of_opening(state: &State, paper: PaperRef, opens: Instant) -> Option<String> {
    let lead_ms = opens.since_ms(state.approved_release(paper)?);
    (lead_ms > LEAD_USUAL_MS).then(|| early(&paper.to_string(), lead_ms, "this sitting"))
}

/// Warns if a change brings a release forward that later sittings depend on, or leaves one behind.
pub(crate) fn of_change(
    state: &State,
    original: &Sitting,
    (change, plan): (&Change, &ChangePlan),
    now: Instant,
) -> Vec<String> {
    let mut found = Vec::new();
    for (paper, at) in &plan.releases {
        let Some(at) = at else { continue };
        let all = sittings::on(state, *paper, now);
        let others = sittings::waiting(&all)
            .filter(|one| {
                state
                    .original_of(one.sitting)
                    .is_ok_and(|own| own.id != original.id)
            })
            .filter(|one| one.opens - at.0 > LEAD_USUAL_MS);
        found.extend(others.map(|one| early(&paper.to_string(), one.opens - at.0, &name(one))));
    }
    let mut openings: Vec<(PaperRef, Instant)> = match change {
        Change::Move(_) | Change::StartLate(_) => {
            let after = state.terms_after(original, plan);
            after
                .iter()
                .map(|terms| (terms.planned.paper, terms.opens()))
                .collect()
        }
        Change::Paper(paper) => {
            let sites = plan.amendments.keys();
            sites
                .map(|site| (*paper, state.terms(original, *site).opens()))
                .collect()
        }
        Change::MoreTime(_) | Change::Cancel | Change::Notice(_) => Vec::new(),
    };
    // The map keeps each paper's last opening. A paper that is released already has a warning of its own.
    openings.sort_unstable();
    let mut last: BTreeMap<_, _> = openings.into_iter().collect();
    last.retain(|paper, _| !plan.releases.contains_key(paper) && !state.is_released(*paper));
    found.extend(
        last.into_iter()
            .filter_map(|(paper, opens)| of_opening(state, paper, opens)),
    );
    found
}

fn early(paper: &str, lead_ms: i64, sitting: &str) -> String {
    format!(
        "paper {paper} is released {} before {sitting} opens, and staff can read it from then on",
        span(lead_ms)
    )
}

/// Names a sitting with its number too, because one officer chooses the titles.
fn name(one: &AffectedSitting) -> String {
    let exam = one
        .exam
        .as_ref()
        .map_or_default(|exam| format!(" of exam {exam}"));
    let reserve = if one.status == PaperUse::Reserve {
        ", as its reserve"
    } else {
        ""
    };
    format!("{} (sitting {}{exam}{reserve})", one.title, one.sitting)
}

fn names<'a>(all: impl Iterator<Item = &'a AffectedSitting>) -> String {
    let mut seen = BTreeSet::new();
    all.filter(|one| seen.insert(one.sitting))
        .map(name)
        .collect::<Vec<_>>()
        .join(", ")
}

fn span(ms: i64) -> String {
    let rounded = |unit: i64| ms.saturating_add(unit / 2) / unit;
    if ms >= 2 * DAY_MS {
        counted(rounded(DAY_MS), "day", "days")
    } else if ms >= 2 * HOUR_MS {
        counted(rounded(HOUR_MS), "hour", "hours")
    } else {
        counted(rounded(MINUTE_MS), "minute", "minutes")
    }
}
