//! What a change or a resit would do, for the officer who asks and the one who approves. It changes nothing.

use std::collections::{BTreeMap, BTreeSet};

use ops_api::operations::changes::{Preview, PreviewWarning, PreviewWarningKind as Kind};
use protocol::{
    gate::VersionRange,
    ids::{DistrictId, KeyVersion, PaperRef},
    sitting::Sitting,
    time::Instant,
};
use state::{Act, Change, ChangePlan, NewResit, SittingChange, State, Terms};

use crate::{
    query::{self, district_name},
    service::{
        Service, ServiceError, blocking,
        papers::{answer_key, verdicts},
        sittings::sitting_detail,
        status,
    },
};

/// The first version whose nodes follow changes and serve resits.
const FOLLOWS_SINCE: &str = "0.3.0";

pub(in crate::service) async fn of_change(
    service: &Service,
    asked: &SittingChange,
) -> Result<Preview, ServiceError> {
    let now = service.now();
    let plan = service.centre.read(|state| state.plan_change(asked, now))?;
    let original = service
        .centre
        .read(|state| state.original_of(plan.original).cloned())?;
    let (districts, finished) =
        sitting_detail::districts(service, &original, &plan.amendments, |_| ()).await?;
    let mut preview = Preview {
        what: service
            .centre
            .read(|state| state.describe(&Act::ChangeSitting(asked.clone()))),
        sitting: original.id,
        districts,
        releases: plan
            .releases
            .iter()
            .map(|(paper, at)| (paper.to_string(), at.map(|at| at.0)))
            .collect(),
        ..Preview::default()
    };
    if plan.amendments.is_empty() {
        return Ok(preview);
    }
    if let Change::Paper(paper) = asked.change {
        // A reserve that the change would make is not in the state yet.
        preview
            .districts
            .iter_mut()
            .for_each(|row| row.terms.paper = paper.to_string());
        service
            .centre
            .read(|state| warn_of_new_paper(&mut preview, state, paper));
    }
    warn_of_candidates(&mut preview, &asked.change, finished);
    warn_of_numbering(&mut preview, service, &asked.change)?;
    if matches!(
        asked.change,
        Change::Move(_) | Change::StartLate(_) | Change::MoreTime(_)
    ) {
        service
            .centre
            .read(|state| warn_of_times(&mut preview, state, &original, (&asked.change, &plan), now));
        let (worker, paper) = (service.clone(), original.paper);
        if blocking::run(move || verdicts::is_over(&worker, paper)).await? {
            warn(
                &mut preview,
                Kind::PaperKnown,
                format!(
                    "paper {paper} counted as over, so staff could read its answer key; consider another paper"
                ),
            );
        }
    }
    let has_code = match asked.change {
        Change::StartLate(_) | Change::MoreTime(_) | Change::Cancel => true,
        Change::Paper(_) => plan.new_reserve.is_none(),
        Change::Move(_) | Change::Notice(_) => false,
    };
    let ways = if has_code {
        "a telephone code or a bundle"
    } else {
        "a bundle"
    };
    let changed: Vec<_> = plan.amendments.into_keys().collect();
    warn_of_nodes(&mut preview, service, &changed, ways).await;
    Ok(preview)
}

/// Where numbers begin again in each section, "question 2" may mean several.
fn warn_of_numbering(preview: &mut Preview, service: &Service, change: &Change) -> Result<(), ServiceError> {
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

pub(in crate::service) async fn of_resit(
    service: &Service,
    resit: &NewResit,
) -> Result<Preview, ServiceError> {
    let now = service.now();
    let sitting = service.centre.read(|state| state.plan_resit(resit, now))?;
    let mut preview = Preview {
        what: Act::Resit(resit.clone()).to_string(),
        sitting: resit.original,
        named: resit.candidates.clone(),
        ..Preview::default()
    };
    service.centre.read(|state| {
        let mut rows: BTreeMap<_, _> = state
            .all_terms(&sitting)
            .map(|terms| (terms.district, sitting_detail::nobody_yet(state, &terms)))
            .collect();
        for candidate in resit
            .candidates
            .iter()
            .filter_map(|id| state.entrant(sitting.exam(), *id))
        {
            rows.entry(candidate.district)
                .and_modify(|row| query::count(&mut row.counts, None));
        }
        preview.districts = rows.into_values().collect();
        warn_of_new_paper(&mut preview, state, resit.paper);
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
    if sitting.closes.since_ms(sitting.opens) < sitting.duration_ms.into() {
        warn(
            &mut preview,
            Kind::ShortWindow,
            "the window is shorter than the exam, so nobody gets the full time".into(),
        );
    }
    warn_of_nodes(&mut preview, service, &sitting.districts, "a bundle").await;
    Ok(preview)
}

fn warn_of_new_paper(preview: &mut Preview, state: &State, paper: PaperRef) {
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

/// `finished` have handed in themselves, or are out of time even after the change.
fn warn_of_candidates(preview: &mut Preview, change: &Change, finished: u64) {
    let begun: u64 = preview
        .districts
        .iter()
        .map(|row| row.counts.open + row.counts.handed_in)
        .sum();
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
                "a cancellation is final. Candidates who have begun, and whose results leave the merit list: {begun}"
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
            .districts
            .iter()
            .filter(|row| row.terms.paper != paper.to_string());
        let others: Vec<_> = others
            .map(|row| {
                format!(
                    "{} (sitting {})",
                    row.terms.district,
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
                    others.join(", ")
                ),
            );
        }
    }
}

fn warn_of_times(
    preview: &mut Preview,
    state: &State,
    original: &Sitting,
    (change, plan): (&Change, &ChangePlan),
    now: Instant,
) {
    let after: Vec<_> = plan
        .amendments
        .iter()
        .map(|(district, amendment)| Terms {
            amendment,
            ..state.selected(original, *district)
        })
        .collect();
    let shared: BTreeMap<_, _> = state
        .overlaps(&after)
        .into_iter()
        .map(|(other, candidates)| (other.id, candidates.len()))
        .collect();
    let mut clashes: BTreeMap<_, Vec<String>> = BTreeMap::new();
    for own in &after {
        let before = state.terms(original, own.district);
        for other in state
            .terms_in(own.district)
            .filter(|other| other.original != own.original && other.takes_place())
        {
            let meets = |one: &Terms<'_>| one.opens() < other.ends() && other.opens() < one.ends();
            if meets(own) && (!meets(&before) || shared.contains_key(&other.planned.id)) {
                clashes
                    .entry((other.planned.id, &other.planned.title))
                    .or_default()
                    .push(district_name(state, own.district));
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
                places.join(", ")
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
            format!("paper {paper} is released already, so the nodes have its key until then"),
        );
    }
}

/// `ways` are those by which it reaches a node without a line.
async fn warn_of_nodes(preview: &mut Preview, service: &Service, districts: &[DistrictId], ways: &str) {
    let (sessions, now) = (status::all_sessions(service).await, service.now());
    let following = VersionRange {
        min: FOLLOWS_SINCE.into(),
        max: String::new(),
    };
    let (mut old, mut unheard) = (Vec::new(), Vec::new());
    for node in service
        .centre
        .read(State::directory)
        .nodes
        .into_iter()
        .filter(|node| districts.contains(&node.district))
    {
        match sessions.get(&node.id) {
            Some(heard) if !heard.version.is_empty() && following.refuses(&heard.version).is_some() => {
                old.push(node.name);
            }
            Some(heard) if status::is_connected(heard, now) => {}
            Some(_) | None => unheard.push(node.name),
        }
    }
    if !old.is_empty() {
        warn(
            preview,
            Kind::NodesTooOld,
            format!(
                "these nodes cannot follow until they run version {FOLLOWS_SINCE}: {}",
                old.join(", ")
            ),
        );
    }
    if !unheard.is_empty() {
        warn(
            preview,
            Kind::NodesNotHeard,
            format!(
                "not heard: {}. They follow when their line is back, or by {ways}. Their counts may be out of date",
                unheard.join(", ")
            ),
        );
    }
}

fn warn(preview: &mut Preview, kind: Kind, text: String) {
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
