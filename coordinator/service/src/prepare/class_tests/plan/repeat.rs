//! Compares a request with the test that has its name. An exact repeat goes on with what is missing. Any other request is
//! refused, because it would report a test that does not exist.

mod questions;

use std::collections::BTreeMap;

use exams::Registration;
use papers::plural::counted;
use protocol::{
    exam::ExamId,
    ids::{DistrictId, PaperRef, SittingId},
    time::Instant,
};
use state::{State, class_lists::ListRow, exam::Exam};

pub(super) use self::questions::{compare_questions, unused_draw};
use super::Plan;
use crate::{ServiceError, prepare::exams::listed_people::Person};

/// Times that are closer than this are the same. People give and read them in whole minutes.
const SAME_TIME_MS: i64 = 60_000;
/// The most people that a refusal names for each kind of difference.
const NAMED_MAX: usize = 3;

/// A batch as it is now, after any change of its time or its paper.
pub(crate) struct HeldBatch {
    sitting: SittingId,
    title: String,
    pub(crate) opens: Instant,
    pub(crate) closes: Instant,
    duration_ms: u32,
    district: Option<DistrictId>,
    is_cancelled: bool,
    pub(crate) paper: PaperRef,
}

/// What the test has, and how that is changed.
pub(super) struct Difference(String, &'static str);

/// A registered person.
struct HeldPerson<'a> {
    registration: &'a Registration,
    row: ListRow,
    batch: Option<usize>,
}

/// Returns an exam's batches in the order of their planning.
pub(super) fn held_batches(state: &State, exam: &Exam) -> Vec<HeldBatch> {
    let all = state.sittings_of(exam).flat_map(|one| state.all_terms(one));
    let selected = all.filter(|terms| terms.is_selected() && terms.named.is_none());
    let by_original: BTreeMap<_, _> = selected.map(|terms| (terms.original, terms)).collect();
    let batches = by_original.into_iter().map(|(sitting, terms)| HeldBatch {
        sitting,
        title: state.sitting(sitting).unwrap_or(terms.planned).title.clone(),
        opens: terms.opens(),
        closes: terms.closes(),
        duration_ms: terms.planned.duration_ms,
        district: terms.planned.districts.first().copied(),
        is_cancelled: terms.is_cancelled(),
        paper: terms.planned.paper,
    });
    batches.collect()
}

/// Lists how `exam` differs from `plan`, in all but its questions.
pub(super) fn compare(state: &State, exam: &Exam, plan: &Plan) -> Vec<Difference> {
    let (mut found, test) = (Vec::new(), state.test(exam.id()));
    if exam.settings.title != plan.reply.title {
        found.push(Difference(format!("its title is “{}”", exam.settings.title), ""));
    }
    let district = test
        .map(|test| test.district)
        .or(plan.held.first().and_then(|one| one.district));
    if let Some(other) = district.filter(|own| *own != plan.district) {
        found.push(Difference(
            format!("it is in {}", crate::query::district_name(state, other)),
            "",
        ));
    }
    if let Some(held) = test.map(|test| test.options).filter(|held| *held != plan.options) {
        let closer = if held.closes_itself { "itself" } else { "hand" };
        let ranks = if held.shows_rank { "ranks" } else { "no ranks" };
        found.push(Difference(
            format!("it is closed by {closer}, and shows {ranks}"),
            "set its options",
        ));
    }
    match (state.is_unsupervised(exam.id()), plan.reply.unsupervised) {
        (true, false) => found.push(Difference("it is unsupervised".into(), "")),
        (false, true) => found.push(Difference("it has an invigilator".into(), "")),
        (true, true) | (false, false) => {}
    }
    found.extend(compare_batches(state, plan));
    if plan.reply.exists {
        found.extend(compare_people(state, exam.id(), plan));
    }
    found
}

/// Fails if there is a difference.
pub(super) fn check(name: &str, differences: &[Difference]) -> Result<(), ServiceError> {
    if differences.is_empty() {
        return Ok(());
    }
    let what: Vec<_> = differences.iter().map(|one| one.0.as_str()).collect();
    let mut remedies: Vec<_> = differences
        .iter()
        .map(|one| one.1)
        .filter(|one| !one.is_empty())
        .collect();
    remedies.dedup();
    let or_change = if remedies.is_empty() {
        String::new()
    } else {
        format!(". To change this one, {}", remedies.join(", and "))
    };
    Err(ServiceError::conflict(format!(
        "{name} exists already, and {}. Nothing was changed. For a new test, give another title and short name{or_change}",
        what.join("; ")
    )))
}

/// Returns the first difference, because the later batches mostly follow from it.
fn compare_batches(state: &State, plan: &Plan) -> Option<Difference> {
    let (held, asked) = (&plan.held, &plan.reply.batches);
    if held.len() > asked.len() || (plan.reply.exists && held.len() < asked.len()) {
        return Some(Difference(
            format!("it has {}", counted(held.len(), "batch", "batches")),
            "",
        ));
    }
    let time = |at: Instant| state.zone().format(at, "%Y-%m-%d at %H:%M");
    let differ = |own: Instant, other: i64| (own.0 - other).abs() >= SAME_TIME_MS;
    held.iter().zip(asked).find_map(|(held, asked)| {
        let it = if plan.reply.batches.len() > 1 {
            &held.title
        } else {
            "it"
        };
        let (what, remedy) = if held.title != asked.title {
            (
                format!("it has the batch “{}”, not “{}”", held.title, asked.title),
                "",
            )
        } else if held.is_cancelled {
            (format!("{it} is cancelled"), "")
        } else if differ(held.opens, asked.opens) {
            let (own, other) = (time(held.opens), time(Instant(asked.opens)));
            (format!("{it} opens on {own}, not on {other}"), "move its batch")
        } else if held.duration_ms != plan.reply.duration_ms || differ(held.closes, asked.closes) {
            let (minutes, until) = (held.duration_ms / 60_000, time(held.closes));
            (
                format!("{it} has {minutes} minutes to answer, and ends on {until}"),
                "change its batch",
            )
        } else {
            return None;
        };
        Some(Difference(what, remedy))
    })
}

/// The order of the list does not matter, unless it puts somebody into another batch.
fn compare_people(state: &State, exam: ExamId, plan: &Plan) -> Vec<Difference> {
    let registered = state.candidates_in(exam, None).into_iter().filter_map(|id| {
        let registration = &state
            .registered(exam, id)
            .filter(|row| row.removed.is_none())?
            .registration;
        let sitting = state.sitting_of(exam, registration);
        Some(HeldPerson {
            registration,
            row: state.list_row(exam, id).cloned().unwrap_or_default(),
            batch: plan.held.iter().position(|one| Some(one.sitting) == sitting),
        })
    });
    let mut held: Vec<_> = registered.collect();
    let mut take = |fits: &dyn Fn(&HeldPerson<'_>) -> bool| {
        held.iter().position(fits).map(|at| held.remove(at)).is_some()
    };
    let batches = plan.reply.batches.iter().enumerate();
    let mut listed: Vec<_> = batches
        .flat_map(|(batch, own)| own.people.iter().map(move |place| (batch, &plan.people[*place])))
        .collect();
    listed.retain(|(batch, person)| !take(&|one| one.batch == Some(*batch) && one.is(person, plan)));
    let names = listed.iter().map(|(_, person)| person.name());
    let (changed, lacking) = names.partition(|name| take(&|one| one.registration.name == name.trim()));
    let further = held.iter().map(|one| one.registration.name.as_str()).collect();
    let kinds: [(_, Vec<_>, _); 3] = [
        ("it lacks", lacking, "add latecomers"),
        ("it also has", further, ""),
        ("it has another batch or other details for", changed, ""),
    ];
    let found = kinds.into_iter().filter(|(_, names, _)| !names.is_empty());
    found
        .map(|(what, names, remedy)| Difference(format!("{what} {}", some_of(&names)), remedy))
        .collect()
}

fn some_of(names: &[&str]) -> String {
    let (first, more) = names.split_at(names.len().min(NAMED_MAX));
    match more.len() {
        0 => first.join(", "),
        count => format!("{} and {count} more", first.join(", ")),
    }
}

impl HeldPerson<'_> {
    /// Whether registering `person` would give this registration.
    fn is(&self, person: &Person, plan: &Plan) -> bool {
        let held = self.registration;
        if held.name != person.name().trim() || self.row != person.row {
            return false;
        }
        // A known person's patch has no mother's name, and a list is first read without the paper's electives.
        let mut blank = Registration::default();
        blank.details.mothers_name.clone_from(&held.details.mothers_name);
        let new = person.patch.apply(&blank);
        let electives = &new.choices.electives & &plan.reply.electives;
        (&new.roll, new.extra_permille, &new.needs) == (&held.roll, held.extra_permille, &held.needs)
            && (&new.details, &new.choices.medium) == (&held.details, &held.choices.medium)
            && (electives.is_empty() || electives == held.choices.electives)
    }
}
