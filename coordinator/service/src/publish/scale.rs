//! Decides which papers form the scale of an exam's normalisation, up to its first closing.
//!
//! Two officers declare the scale in the rules. If they have not, the centre proposes all shifts' papers or none, and
//! the officers who close the exam approve that. One officer controls the registrations and the sittings, so nothing
//! here may infer a part of the papers from them. After the closing, `results::Inputs::declared_scale` decides.

mod shifts;
mod view;

use std::collections::BTreeSet;

use exams::{edition::SignedScale, tree::Proof};
use ops_api::publish::scale::{ScaleStatus, ScaleView};
use protocol::exam::ExamId;
use results::{Rules, equating::CANDIDATES_MIN, rules::Treatment};
use state::{State, shifts::ScaleMethod};

use self::shifts::{Counted, Shifts};
use crate::{Service, ServiceError};

/// An exam's scale under some rules, with the shifts from which it was found.
struct Choice {
    status: ScaleStatus,
    papers: BTreeSet<String>,
    shifts: Shifts,
    counted: Counted,
}

impl Choice {
    /// Returns `None` if the exam has no scale to choose, because the rules declare none and it has one shift's paper or
    /// is a class's test. One officer can give a board's exam slips, so a large exam with slips is not taken for a test.
    fn new(state: &State, exam: ExamId, rules: &Rules, counted: Counted) -> Option<Self> {
        let planned = state
            .sittings_in(Some(exam))
            .filter(|one| shifts::is_shift(state, one));
        let has_slips = state.slips_since(exam).is_some();
        let is_test = state.is_examiners_exam(Some(exam))
            || (has_slips && state.registration_count(exam) < u64::from(CANDIDATES_MIN));
        let has_choice = !is_test && planned.map(|one| one.paper).collect::<BTreeSet<_>>().len() > 1;
        if !has_choice && rules.scale.is_empty() {
            return None;
        }
        let shifts = Shifts::of(state, exam, counted);
        let signed = signed(state, exam).map(|one| one.papers);
        let is_older = state.scale_method(exam) < ScaleMethod::Declared || state.sheets_root(exam).is_some();
        let (status, papers) = match (rules.scale_after(signed.as_ref()), rules.named_scale()) {
            (Some(papers), _) if signed.as_ref() == Some(&papers) => (ScaleStatus::Signed, papers),
            (Some(papers), _) => (ScaleStatus::Declared, papers),
            (None, _) if has_slips => (ScaleStatus::AsScored, BTreeSet::new()),
            (None, _) if is_older => (ScaleStatus::OlderMethod, BTreeSet::new()),
            (None, Some(base)) => (ScaleStatus::Declared, base),
            (None, None) => (ScaleStatus::Proposed, proposal(&shifts, rules)),
        };
        let is_undecided = papers.is_empty() && !status.keeps_method();
        Some(Self {
            status: if is_undecided {
                ScaleStatus::Undecided
            } else {
                status
            },
            papers,
            shifts,
            counted,
        })
    }
}

/// Proposes the papers of all shifts, or none. It leaves out only what two officers have cancelled or set as scored.
fn proposal(shifts: &Shifts, rules: &Rules) -> BTreeSet<String> {
    let all = shifts.held().filter(|(paper, _)| !rules.is_as_scored(paper));
    let is_sound = |(_, one): (_, &shifts::PaperShifts)| {
        one.is_by_lot() && one.candidates() >= u64::from(CANDIDATES_MIN)
    };
    let is_proposed = all.clone().count() == 1
        || all.clone().all(is_sound)
        || all
            .clone()
            .all(|(paper, _)| rules.papers.get(paper) == Some(&Treatment::Equate));
    all.filter(|_| is_proposed)
        .map(|(paper, _)| paper.clone())
        .collect()
}

/// Returns the scale in the signed manifest of the exam's first closing.
fn signed(state: &State, exam: ExamId) -> Option<SignedScale> {
    let proof = &state.edition(exam, 1)?.signature()?.proof;
    Proof::verify(proof).ok()?.manifest.scale
}

/// Returns the rules in force. If they are older than a closing that signed a scale, what they say of that scale is
/// left out, because it no longer counts.
fn current_rules(state: &State, exam: ExamId) -> Rules {
    let Some(last) = state.rules_of(exam).next_back() else {
        return Rules::default();
    };
    let mut rules: Rules = serde_json::from_str(&last.value).unwrap_or_default();
    let is_older = state
        .edition(exam, 1)
        .is_some_and(|closing| last.at <= closing.edition.at);
    if let Some(signed) = signed(state, exam).filter(|_| is_older) {
        rules.scale.clear();
        rules
            .papers
            .retain(|paper, how| *how != Treatment::Base && !signed.papers.contains(paper));
    }
    rules
}

/// Describes the exam's scale under its current rules. Returns `None` if it has no scale to choose, or if a final
/// result has fixed it, so that only the result knows it.
pub(crate) fn view(state: &State, exam: ExamId) -> Option<ScaleView> {
    if state.publications(exam).any(|one| one.value.stage.is_final()) {
        return None;
    }
    view_under(state, exam, &current_rules(state, exam))
}

pub(crate) fn view_under(state: &State, exam: ExamId, rules: &Rules) -> Option<ScaleView> {
    let choice = Choice::new(state, exam, rules, Counted::Registered)?;
    Some(view::describe(state, exam, rules, &choice))
}

/// Returns what a closing of the exam would show about the scale, and what it would sign. Only a first closing does
/// either, and it signs nothing for an exam that keeps an older method.
pub(crate) async fn at_closing(
    service: &Service,
    exam: ExamId,
) -> Result<(Option<ScaleView>, Option<SignedScale>), ServiceError> {
    let uncounted = service.centre.read(|state| {
        let sittings = state.originals_in(exam).flat_map(|one| state.uncounted(one.id));
        state
            .editions(exam)
            .next()
            .is_none()
            .then(|| sittings.collect::<Vec<_>>())
    });
    let Some(uncounted) = uncounted else {
        return Ok((None, None));
    };
    for sitting in uncounted {
        service.centre.load(sitting).await?;
    }
    Ok(service.centre.read(|state| {
        let rules = current_rules(state, exam);
        let Some(choice) = Choice::new(state, exam, &rules, Counted::Attempts) else {
            return (None, None);
        };
        let to_sign = (!choice.status.keeps_method()).then(|| SignedScale {
            papers: choice.papers.clone(),
            by_lot: choice.shifts.by_lot(),
        });
        (Some(view::describe(state, exam, &rules, &choice)), to_sign)
    }))
}

/// Refuses the approval of a closing unless it signs the scale that its preview shows now.
pub(crate) async fn require_current(
    service: &Service,
    exam: ExamId,
    asked: Option<&SignedScale>,
) -> Result<(), ServiceError> {
    if at_closing(service, exam).await?.1.as_ref() == asked {
        return Ok(());
    }
    Err(ServiceError::conflict(
        "the scale has changed since this closing was asked for; reject the request, and ask again",
    ))
}

/// Returns the papers that were drawn by lot, and the number of registrations that no draw placed.
pub(crate) fn lots(state: &State, exam: ExamId) -> (BTreeSet<String>, u32) {
    let shifts = Shifts::of(state, exam, Counted::Registered);
    let by_hand = shifts.0.values().map(|one| one.placed.by_hand as u32).sum();
    (shifts.by_lot(), by_hand)
}

/// Writes into `rules.scale` the scale that `rules.papers` implies for the exam's present shifts. Both officers then
/// read it, and a shift that one of them plans later cannot change it.
///
/// `equate` for all shifts' papers means their mean. `equate` for one of two means that the other is the base, unless
/// the exam has a scale anyway.
pub(crate) fn complete(state: &State, exam: ExamId, rules: &mut Rules) {
    let is_open = rules.named_scale().is_none() && state.scale_method(exam) == ScaleMethod::Declared;
    let Some(choice) = Choice::new(state, exam, rules, Counted::Registered).filter(|_| is_open) else {
        return;
    };
    let papers = choice.shifts.held().map(|(paper, _)| paper.clone());
    let (equated, unnamed): (BTreeSet<_>, BTreeSet<_>) = papers
        .filter(|paper| !rules.is_as_scored(paper))
        .partition(|paper| rules.papers.contains_key(paper));
    match (choice.status, equated.len(), unnamed.len()) {
        (ScaleStatus::OlderMethod | ScaleStatus::AsScored, ..) => {}
        (ScaleStatus::Signed, ..) if equated == choice.papers => {}
        (_, 1.., 0) => rules.scale = equated,
        (ScaleStatus::Undecided, 0 | 1, 1) => rules.scale = unnamed,
        _ => {}
    }
}
