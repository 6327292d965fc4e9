//! Decides whose marks a test holds back, and why. Lists, workbooks and reports get that through
//! [`View::without_held_marks`], and the portals through the state, which [`keeper`] keeps up to date.
//!
//! Holding back changes nothing that is signed or stored as shown. It only hides a mark, until the examiner decides.

mod decision;
pub(crate) mod keeper;

use std::collections::BTreeMap;

use ops_api::publish::held_marks::{HeldMarks, HoldReason, ListHeldMarks};
use papers::plural::counted;
use protocol::{
    exam::ExamId,
    hash::Hash,
    ids::{CandidateId, SittingId},
    record::SubmittedBy,
    time::Instant,
};
use results::{Decisions, Entry, Status};
use state::State;

use super::{handler::on_exam, sheets::left_out, view::View};
use crate::{Caller, Handler, Service, ServiceError, lookup};

pub(super) type Holds = BTreeMap<CandidateId, Hold>;

/// Why one person's marks are held back.
pub(super) struct Hold {
    reason: HoldReason,
    /// The sittings in question, each with the hash that a decision against the answers records.
    attempts: Vec<(SittingId, Hash)>,
    /// The number of questions whose answers would change.
    answers: usize,
    /// When an exam server took the last answer.
    last: Option<Instant>,
    /// Why the answers may not be honest, as a sentence.
    warning: Option<&'static str>,
}

impl Hold {
    fn new(reason: HoldReason) -> Self {
        Self {
            reason,
            attempts: Vec::new(),
            answers: 0,
            last: None,
            warning: None,
        }
    }

    /// Returns the remark that lists show instead of the marks.
    pub(super) fn remark(&self) -> String {
        let why = match self.reason {
            HoldReason::LateAnswers => "late answers wait for the examiner's decision",
            HoldReason::Unlisted => "not on the list, and waits for the examiner's decision",
            HoldReason::MissingAnswers => "their last answers may not have arrived",
        };
        format!("being checked: {why}")
    }

    fn text(&self, state: &State) -> String {
        let what = match (self.reason, self.answers) {
            (HoldReason::MissingAnswers, _) => {
                return "Did not hand in, and an exam server that may have their last answers has not delivered.".into();
            }
            (HoldReason::Unlisted, _) => "Sat the test, but is not on its list".to_owned(),
            (HoldReason::LateAnswers, 0) => "Began the test, but no answer has arrived".to_owned(),
            (HoldReason::LateAnswers, count) => {
                format!("{} late", counted(count, "answer came", "answers came"))
            }
        };
        let Some(last) = self.last else {
            return format!("{what}.");
        };
        let warning = self.warning.map_or_default(|text| format!(" {text}"));
        let when = state.zone().format(last, "%-d %b %Y, %H:%M");
        format!("{what}. The last answer reached an exam server on {when}.{warning}")
    }
}

impl Handler for ListHeldMarks {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        lookup::class_test(&service, &self.exam)?;
        on_exam(&service, &self.exam, listed).await
    }
}

/// Returns everybody on whom the test's examiner must decide. Blocks the thread.
pub(crate) fn listed(service: &Service, exam: ExamId) -> Result<Vec<HeldMarks>, ServiceError> {
    let all = of_test(service, exam)?;
    Ok(service.centre.read(|state| {
        let row = |(candidate, hold): (CandidateId, Hold)| HeldMarks {
            candidate,
            name: state
                .registration_for_sheet(exam, candidate)
                .unwrap_or_default()
                .name,
            reason: hold.reason,
            text: hold.text(state),
            has_warning: hold.warning.is_some(),
        };
        all.into_iter().map(row).collect()
    }))
}

/// Until the first closing there are no marks, and only people whom the list lacks are found. Blocks the thread.
fn of_test(service: &Service, exam: ExamId) -> Result<Holds, ServiceError> {
    let (is_test, is_closed) = service
        .centre
        .read(|state| (state.test(exam).is_some(), state.sheets_root(exam).is_some()));
    match (is_test, is_closed) {
        (false, _) => Ok(Holds::new()),
        (true, true) => find(service, &View::of(service, exam, None)?),
        (true, false) => Ok(service.centre.read(|state| {
            let mut all = Holds::new();
            for sitting in state.originals_in(exam) {
                for id in state
                    .begun_in(sitting.id)
                    .filter(|id| is_unlisted(state, exam, *id))
                {
                    let hold = all.entry(id).or_insert_with(|| Hold::new(HoldReason::Unlisted));
                    hold.attempts.push((sitting.id, Hash::ZERO));
                }
            }
            all
        })),
    }
}

fn is_unlisted(state: &State, exam: ExamId, id: CandidateId) -> bool {
    state.registered(exam, id).is_none() && !state.was_admitted(exam, id)
}

/// Returns the holds in a closed exam's present result. An exam of the board has none. Blocks the thread.
fn find(service: &Service, view: &View) -> Result<Holds, ServiceError> {
    let (exam, decisions, mut all) = (view.sheets.exam, &view.inputs.decisions, Holds::new());
    if service.centre.read(|state| state.test(exam).is_none()) {
        return Ok(all);
    }
    let (table, left_out) = (&view.sheets.table, left_out::of(service, &view.sheets)?);
    service.centre.read(|state| {
        for (&(sitting, id), one) in left_out.iter() {
            let is_unlisted = is_unlisted(state, exam, id);
            let matters = |place: usize| {
                let is_out = view.results.rows[place].status == Status::Disqualified && !one.is_nameless;
                !is_out && would_count(decisions, &table.entries()[place], sitting)
            };
            if state.kept_sheet(sitting, id) != Some(one.hash) && table.place_of(id).is_none_or(matters) {
                let reason = if is_unlisted {
                    HoldReason::Unlisted
                } else {
                    HoldReason::LateAnswers
                };
                let hold = all.entry(id).or_insert_with(|| Hold::new(reason));
                hold.attempts.push((sitting, one.hash));
                (hold.answers, hold.last) = (hold.answers + one.answers, hold.last.max(one.last));
                if state
                    .timings(exam)
                    .any(|(_, shown)| Some(shown.live_at) < hold.last)
                {
                    hold.warning = Some("The right answers had been shown by then.");
                } else if one.has_earlier_code {
                    hold.warning =
                        Some("Some came with a slip that had been replaced, and may be somebody else's.");
                } else if one.handed_in_by == Some(SubmittedBy::Candidate) && state.is_unsupervised(exam) {
                    hold.warning =
                        Some("Their hand-in lacked these answers, and they may have seen its total.");
                } else if one.handed_in_by == Some(SubmittedBy::Invigilator) && !is_unlisted {
                    hold.warning = Some("The invigilator had handed in for them by then.");
                }
            }
        }
        for &id in &decisions.incomplete {
            let place = table
                .place_of(id)
                .filter(|place| view.results.rows[*place].is_declared());
            let entry = place.map(|place| &table.entries()[place]);
            let attempt = entry.and_then(|entry| decisions.counting(entry));
            let open = attempt
                .filter(|one| !one.is_handed_in_by_person)
                .map(|one| one.sitting);
            if let Some(sitting) = open.filter(|one| lacks_answers(state, exam, *one))
                && state.kept_sheet(sitting, id).is_none()
            {
                all.entry(id).or_insert_with(|| Hold {
                    attempts: vec![(sitting, Hash::ZERO)],
                    ..Hold::new(HoldReason::MissingAnswers)
                });
            }
        }
    });
    Ok(all)
}

/// Whether an attempt in `sitting` would give the person's marks: it is not cancelled, and no make-up has replaced it.
fn would_count(decisions: &Decisions, entry: &Entry, sitting: SittingId) -> bool {
    let order = |sitting| (decisions.original_of(sitting), sitting);
    decisions.cancellation(sitting, entry).is_none()
        && decisions
            .counting(entry)
            .is_none_or(|one| order(one.sitting) <= order(sitting))
}

/// Whether a sitting was closed before its exam servers had delivered, and one still has not. A late answer also makes a
/// node confirm the sitting anew, and after an ordinary closing that moment must not hold back the marks of others.
fn lacks_answers(state: &State, exam: ExamId, sitting: SittingId) -> bool {
    let (Ok(original), Some(closing)) = (state.original_of(sitting), state.closing_of(sitting)) else {
        return false;
    };
    let (_, undelivered) = state.edition_format(exam, closing.edition.number);
    undelivered.iter().any(|one| one.sitting == original.id)
        && !state.shortfalls(original, |_| true).is_empty()
}

impl View {
    /// Computes the result that lists show: the one that `publication` declared, or else the present one without the
    /// marks that are held back.
    pub(super) fn listed(
        service: &Service,
        exam: ExamId,
        publication: Option<u32>,
    ) -> Result<Self, ServiceError> {
        let view = Self::of(service, exam, publication)?;
        match publication {
            Some(_) => Ok(view),
            None => view.without_held_marks(service),
        }
    }

    /// Withholds the marks that a test holds back. The result is then no longer one that can be signed or shown.
    pub(super) fn without_held_marks(mut self, service: &Service) -> Result<Self, ServiceError> {
        let holds = find(service, &self)?.into_iter();
        self.holds = holds.map(|(id, hold)| (id, hold.remark())).collect();
        let entries = self.sheets.table.entries();
        for (entry, row) in entries.iter().zip(&mut self.results.rows) {
            let is_nameless = |state: &State| {
                state.test(self.sheets.exam).is_some()
                    && is_unlisted(state, self.sheets.exam, entry.candidate)
            };
            if self.holds.contains_key(&entry.candidate) {
                row.status = Status::Withheld;
            } else if entry.removed && service.centre.read(is_nameless) {
                row.status = Status::Absent;
            }
        }
        Ok(self)
    }
}
