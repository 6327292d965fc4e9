//! Read-only previews of a change or a resit, for both the requesting and the approving officer.

use std::collections::{BTreeMap, BTreeSet};

use ops_api::exam_day::amendments::{AmendmentPreview, PreviewWarning, PreviewWarningKind as Kind};
use protocol::{
    ids::{KeyVersion, PaperRef},
    site::Site,
    sitting::Sitting,
    time::Instant,
};
use state::{Act, Change, ChangePlan, NewResit, SittingChange, State, Terms};

use super::{nodes, stakes};
use crate::{
    Service, ServiceError, blocking,
    prepare::{papers::answer_key, releases, repeats, sittings::sitting_detail, venues::names::some_of},
    verdicts,
};

pub(crate) async fn of_change(
    service: &Service,
    asked: &SittingChange,
    venues: &BTreeSet<Site>,
) -> Result<AmendmentPreview, ServiceError> {
    let now = service.now();
    let plan = plan(service, asked, venues)?;
    let original = service
        .centre
        .read(|state| state.original_of(plan.original).cloned())?;
    let places = sitting_detail::places(service, &original, &plan.amendments).await?;
    let mut preview = AmendmentPreview {
        what: service
            .centre
            .read(|state| crate::query::describe_act(state, &Act::of_change(asked.clone(), venues.clone()))),
        sitting: original.id,
        districts: places.districts,
        venues: places.venues,
        releases: plan
            .releases
            .iter()
            .map(|(paper, at)| (paper.to_string(), at.map(|at| at.0)))
            .collect(),
        ..AmendmentPreview::default()
    };
    if plan.amendments.is_empty() {
        return Ok(preview);
    }
    if let Change::Paper(paper) = asked.change {
        // A reserve that the change would create is not in the state yet, so fill in its paper here.
        let rows = preview.districts.iter_mut().chain(&mut preview.venues);
        service.centre.read(|state| {
            let is_new = |id| state.sitting(id).is_none();
            rows.filter(|row| row.terms.reserve.is_some_and(is_new))
                .for_each(|row| row.terms.paper = paper.to_string());
        });
        service
            .centre
            .read(|state| warn_of_new_paper(&mut preview, state, paper));
        warn_of_repeats(&mut preview, service, &original, paper).await?;
    }
    let early = |state: &State| releases::warnings::of_change(state, &original, (&asked.change, &plan), now);
    for text in service.centre.read(early) {
        warn(&mut preview, Kind::PaperKnown, text);
    }
    warn_of_candidates(&mut preview, &asked.change, places.begun, places.finished);
    warn_of_numbering(&mut preview, service, &asked.change)?;
    if asked.change == Change::Cancel {
        let lost = stakes::of_cancellation(service, &original, plan.amendments.keys().copied().collect());
        preview.warnings.extend(lost.await?);
    }
    if matches!(
        asked.change,
        Change::Move(_) | Change::StartLate(_) | Change::MoreTime(_)
    ) {
        service
            .centre
            .read(|state| warn_of_times(&mut preview, state, &original, (&asked.change, &plan), now));
        warn_of_read_key(&mut preview, service, original.paper).await?;
    }
    let changed = service
        .centre
        .read(|state| nodes::changed_sites(state, &original, &plan));
    let ways = nodes::ways(&asked.change, &plan);
    preview
        .warnings
        .extend(nodes::warnings(service, &changed, ways).await);
    Ok(preview)
}

async fn warn_of_read_key(
    preview: &mut AmendmentPreview,
    service: &Service,
    paper: PaperRef,
) -> Result<(), ServiceError> {
    let service = service.clone();
    if blocking::run(move || verdicts::is_over(&service, paper)).await? {
        let text = format!(
            "paper {paper} counted as over, so staff could read its answer key; consider another paper"
        );
        warn(preview, Kind::PaperKnown, text);
    }
    Ok(())
}

/// Works out what a change to a sitting would do. If it fails to cancel an exam's sitting at a venue without nodes of
/// its own, the error suggests an annulment instead.
pub(super) fn plan(
    service: &Service,
    asked: &SittingChange,
    venues: &BTreeSet<Site>,
) -> Result<ChangePlan, ServiceError> {
    let now = service.now();
    service.centre.read(|state| {
        state.plan_change(asked, venues, now).map_err(|why| {
            let lacks_nodes = venues.iter().any(|site| !state.has_own_nodes(*site));
            match state.sitting(asked.sitting).and_then(|one| one.exam_name()) {
                Some(exam) if lacks_nodes && asked.change == Change::Cancel => {
                    ServiceError::from(why).remedy(crate::Remedy::Annul(exam.to_owned(), asked.sitting))
                }
                _ => why.into(),
            }
        })
    })
}

/// Warns if a notice is about a question of a paper whose numbers restart in each section, where "question 2" is
/// ambiguous.
fn warn_of_numbering(
    preview: &mut AmendmentPreview,
    service: &Service,
    change: &Change,
) -> Result<(), ServiceError> {
    let Change::Notice(message) = change else {
        return Ok(());
    };
    let Some((paper, item)) = message
        .question
        .filter(|(paper, _)| service.centre.read(|state| state.is_released(*paper)))
    else {
        return Ok(());
    };
    let key = answer_key::of_version(service, paper, KeyVersion(1))?;
    let section = key.sections.iter().find(|section| section.items.contains(&item));
    if let Some((number, section)) = key.number_in_section(item).zip(section) {
        let text = format!(
            "question {item} of the whole paper is number {number} in `{}`; for another section, count through the whole paper, as its proof does",
            section.name
        );
        warn(preview, Kind::OtherNumbering, text);
    }
    Ok(())
}

pub(crate) async fn of_resit(service: &Service, resit: &NewResit) -> Result<AmendmentPreview, ServiceError> {
    let now = service.now();
    let sitting = service.centre.read(|state| state.plan_resit(resit, now))?;
    let mut preview = AmendmentPreview {
        what: service.zone().restate(&Act::Resit(resit.clone()).to_string()),
        sitting: resit.original,
        named: resit.candidates.clone(),
        ..AmendmentPreview::default()
    };
    let mut sites = BTreeSet::new();
    service.centre.read(|state| {
        let mut rows: BTreeMap<_, _> = state
            .district_terms(&sitting)
            .map(|terms| (terms.district, sitting_detail::row_without_counts(state, &terms)))
            .collect();
        for candidate in resit
            .candidates
            .iter()
            .filter_map(|id| state.entrant(sitting.exam(), *id))
        {
            sites.extend(state.site_of_candidate(sitting.exam(), candidate.id));
            rows.entry(candidate.district).and_modify(|row| {
                row.counts.expected += 1;
                row.counts.not_begun += 1;
            });
        }
        preview.districts = rows.into_values().collect();
        warn_of_new_paper(&mut preview, state, resit.paper);
        let early = releases::warnings::of_opening(state, resit.paper, resit.opens);
        if let Some(text) = early.filter(|_| !state.is_released(resit.paper)) {
            warn(&mut preview, Kind::PaperKnown, text);
        }
        if state
            .sitting(resit.original)
            .is_some_and(|original| original.paper == resit.paper)
        {
            warn(
                &mut preview,
                Kind::ResultsHidden,
                "with the same paper, accounts see no results of either sitting until the resit is over"
                    .into(),
            );
        }
    });
    warn_of_first_attempts(&mut preview, service).await?;
    preview.warnings.extend(stakes::of_resit(service, resit).await?);
    warn_of_seats(&mut preview, service, sitting.clone()).await?;
    warn_of_repeats(&mut preview, service, &sitting, resit.paper).await?;
    if sitting.closes.since_ms(sitting.opens) < sitting.duration_ms.into() {
        warn(
            &mut preview,
            Kind::ShortWindow,
            "the window is shorter than the exam, so nobody gets the full time".into(),
        );
    }
    preview
        .warnings
        .extend(nodes::warnings(service, &sites, "a bundle").await);
    Ok(preview)
}

/// Warns if another sitting needs the resit's seats at that time. A resit keeps its candidates' original seats unless
/// new ones are drawn.
async fn warn_of_seats(
    preview: &mut AmendmentPreview,
    service: &Service,
    resit: Sitting,
) -> Result<(), ServiceError> {
    let (service, mut named) = (service.clone(), preview.named.clone());
    let clashing = blocking::run(move || {
        let timetable = service.centre.read(State::timetable);
        named.retain(|id| {
            service
                .centre
                .read(|state| state.is_seat_needed_during(&timetable, &resit, *id))
        });
        named
    })
    .await?;
    if !clashing.is_empty() {
        let whom = results::listed::some_of(clashing.iter());
        warn(
            preview,
            Kind::Clash,
            format!(
                "others need the seats of {whom} at that time; choose another time, or draw the resit's seats once it is approved"
            ),
        );
    }
    Ok(())
}

/// Warns if candidates who skip the resit would keep their first attempt. After a leak, those who gained from it would
/// simply stay away.
async fn warn_of_first_attempts(
    preview: &mut AmendmentPreview,
    service: &Service,
) -> Result<(), ServiceError> {
    let original = service
        .centre
        .read(|state| state.original_of(preview.sitting).cloned())?;
    let Some((exam, name)) = original.exam().zip(original.exam_name().map(str::to_owned)) else {
        return Ok(());
    };
    let (service, named) = (service.clone(), Vec::from_iter(preview.named.clone()));
    let count = blocking::run(move || {
        let orders = crate::publish::results::adjustments_of(&service, exam)?;
        let counts = |state: &State, id| {
            // Until the sitting is closed, assume an attempt, because one may not have been delivered yet.
            (!state.is_closed(original.id) || state.has_begun(original.id, id))
                && orders.annulment(original.id, id).is_none()
                && state
                    .place_in(&original, id)
                    .is_some_and(|place| !state.terms(&original, place.venue()).is_cancelled())
        };
        let each = named.chunks(crate::query::CANDIDATES_AT_ONCE).map(|some| {
            service
                .centre
                .read(|state| some.iter().filter(|id| counts(state, **id)).count())
        });
        Ok::<usize, ServiceError>(each.sum())
    })
    .await??;
    if count > 0 {
        let text = format!(
            "for {count} of these candidates, a first attempt still counts if they stay away from the resit; if it must not, as after a \
             leak, annul it too"
        );
        warn(preview, Kind::FirstAttemptCounts, text);
        preview.annul_in = Some(name);
    }
    Ok(())
}

async fn warn_of_repeats(
    preview: &mut AmendmentPreview,
    service: &Service,
    sitting: &Sitting,
    paper: PaperRef,
) -> Result<(), ServiceError> {
    if sitting.exam_name().is_some()
        && let Some(repeated) = repeats::of_paper(service, paper).await?
    {
        warn(
            preview,
            Kind::PaperKnown,
            format!("{repeated}; consider another paper"),
        );
    }
    Ok(())
}

fn warn_of_new_paper(preview: &mut AmendmentPreview, state: &State, paper: PaperRef) {
    if state.is_released(paper) {
        warn(
            preview,
            Kind::PaperKnown,
            format!("paper {paper} was released before, so its questions may be known"),
        );
    } else if state.schedule(paper).is_none() && preview.releases.is_empty() {
        warn(
            preview,
            Kind::NotReleased,
            format!("paper {paper} has no time of release; schedule or release it"),
        );
    }
}

/// Warns about the candidates whom a change does not reach. `begun` counts those who have started, and `finished` those
/// who handed in themselves or are out of time even after the change.
fn warn_of_candidates(preview: &mut AmendmentPreview, change: &Change, begun: u64, finished: u64) {
    let (count, text) = match change {
        Change::StartLate(_) => (
            begun,
            "a late start gives no lost time back; more time does. Candidates who have begun",
        ),
        Change::Paper(_) => (begun, "candidates who have begun, and keep their paper"),
        Change::MoreTime(_) | Change::Notice(_) => (
            finished,
            "candidates whom it does not reach, because they handed in or are out of time",
        ),
        Change::Cancel => {
            let text = format!(
                "a cancellation is final. Candidates who have begun, and get no marks for it: {begun}"
            );
            return warn(preview, Kind::Final, text);
        }
        Change::Move(_) => return,
    };
    if count > 0 {
        warn(preview, Kind::NotReached, format!("{text}: {count}"));
    }
    if matches!(change, Change::Notice(message) if message.translations.values().chain([&message.text]).any(|text| numbers_a_question(text)))
    {
        let text = "the text has a question's number, but candidates have the questions in different orders; give the question apart from the text";
        warn(preview, Kind::NumberInText, text.into());
    }
    if let Change::Notice(message) = change
        && let Some((paper, _)) = message.question
    {
        let others = preview
            .places()
            .filter(|row| row.terms.paper != paper.to_string());
        let others: Vec<_> = others
            .map(|row| {
                format!(
                    "{} (sitting {})",
                    row.terms.place(),
                    row.terms.reserve.unwrap_or(preview.sitting)
                )
            })
            .collect();
        if !others.is_empty() {
            warn(
                preview,
                Kind::NotReached,
                format!(
                    "the question is of paper {paper}, and another paper is sat in {}",
                    some_of(others)
                ),
            );
        }
    }
}

fn warn_of_times(
    preview: &mut AmendmentPreview,
    state: &State,
    original: &Sitting,
    (change, plan): (&Change, &ChangePlan),
    now: Instant,
) {
    let after = state.terms_after(original, plan);
    let shared: BTreeMap<_, _> = state
        .overlaps(&after)
        .into_iter()
        .map(|(other, candidates)| (other.id, candidates.len()))
        .collect();
    let mut clashes: BTreeMap<_, Vec<String>> = BTreeMap::new();
    for own in &after {
        let before = state.terms(original, own.site);
        for other in state
            .terms_in(own.site)
            .filter(|other| other.original != own.original && other.takes_place())
        {
            let meets = |one: &Terms<'_>| one.opens() < other.ends() && other.opens() < one.ends();
            // A test's examiner must not read of other exams, and the board's plan wins over any test.
            let is_apart = other.exam != own.exam
                && (state.is_examiners_exam(own.exam) || state.is_examiners_exam(other.exam));
            let is_flexible = [own.original, other.original]
                .map(|id| state.is_unsupervised_sitting(id))
                .contains(&true);
            if !is_apart
                && !is_flexible
                && meets(own)
                && (!meets(&before) || shared.contains_key(&other.planned.id))
            {
                clashes
                    .entry((other.planned.id, &other.planned.title))
                    .or_default()
                    .push(state.site_name(own.site));
            }
        }
    }
    for ((id, title), places) in clashes {
        let both = shared.get(&id).copied().unwrap_or_default();
        warn(
            preview,
            Kind::Clash,
            format!(
                "in {}, it runs into sitting {id}, {title}; candidates who have both: {both}. Consider starting that one late too",
                some_of(places)
            ),
        );
    }
    let left_ms = after
        .iter()
        .map(|terms| terms.closes().since_ms(terms.opens().max(now)))
        .min()
        .unwrap_or_default();
    if matches!(change, Change::StartLate(_)) && left_ms < original.duration_ms.into() {
        let lacking = (u64::from(original.duration_ms) - left_ms.unsigned_abs()).div_ceil(60_000);
        warn(
            preview,
            Kind::ShortWindow,
            format!(
                "even somebody who begins at once lacks {lacking} min of the full time; give a longer delay"
            ),
        );
    }
    let released: BTreeSet<PaperRef> = after
        .iter()
        .map(|terms| terms.planned.paper)
        .filter(|paper| state.is_released(*paper))
        .collect();
    for paper in released.into_iter().filter(|_| matches!(change, Change::Move(_))) {
        warn(
            preview,
            Kind::PaperKnown,
            format!("paper {paper} is released already, so the exam servers have its key until then"),
        );
    }
}

fn warn(preview: &mut AmendmentPreview, kind: Kind, text: String) {
    preview.warnings.push(PreviewWarning { kind, text });
}

fn numbers_a_question(text: &str) -> bool {
    let text = text.to_lowercase();
    let words: Vec<_> = text
        .split([' ', '.'])
        .filter(|word| !["", "no", "number"].contains(word))
        .collect();
    words.windows(2).any(|pair| {
        ["question", "questions", "q", "प्रश्न"].contains(&pair[0]) && pair[1].starts_with(char::is_numeric)
    })
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_questions_number_is_found_anywhere_in_a_notice() {
        let texts = [
            "In question 2 read 50",
            "Questions 2 and 3: read 50",
            "Q. No. 4",
            "प्रश्न १४ मध्ये",
            "This question has 4 options",
        ];
        assert_eq!(
            texts.map(super::numbers_a_question),
            [true, true, true, true, false]
        );
    }
}
