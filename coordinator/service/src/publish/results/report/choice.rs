//! Decides which exams a report covers. The gate leaves a report's parameters to this module, so the wall around tests is here.

use std::collections::{BTreeSet, HashSet};

use exams::fold;
use ops_api::{
    Permission,
    publish::reports::{
        GetReport, Group, OFFERED_EXAMS_MAX, REPORTED_EXAMS_MAX, ReportChoices, ReportedExam,
    },
};
use protocol::{
    exam::ExamId,
    hall::Day,
    ids::{CandidateId, DistrictId, PaperRef},
    time::Instant,
};
use state::{State, exam::Exam};

use crate::{
    Caller, Service, ServiceError, lookup,
    prepare::{questions, test_banks},
    programmes::selection::{self, listed},
    query,
};

/// The exams of one report, and the counts of what it leaves out.
#[derive(Default)]
pub(super) struct Choice {
    /// The oldest comes first.
    pub(super) exams: Vec<Chosen>,
    /// A programme's chosen rounds, to which the exams then belong.
    pub(super) rounds: Vec<ReportedExam>,
    pub(super) has_repeats: bool,
    pub(super) open_tests: usize,
    /// Empty for all districts.
    districts: BTreeSet<DistrictId>,
    pub(super) open_sittings: usize,
    pub(super) sealed: usize,
    pub(super) hidden: usize,
}

pub(super) struct Chosen {
    pub(super) id: ExamId,
    pub(super) row: ReportedExam,
    pub(super) is_test: bool,
    pub(super) round: Option<InRound>,
    /// The papers that were sat in its closed sittings.
    pub(super) papers: BTreeSet<PaperRef>,
    is_hidden: bool,
    is_sealed: bool,
    open_sittings: usize,
}

/// A test's place in a report on rounds.
pub(super) struct InRound {
    /// The index of its round among the chosen ones.
    pub(super) index: u16,
    pub(super) trainer: String,
    pub(super) batch: Group,
    /// Whether its group was selected, which decides for somebody who is not on its list.
    pub(super) is_selected: bool,
    /// The people on its list who count although its group was not selected, or do not count although it was.
    pub(super) exceptions: BTreeSet<CandidateId>,
}

impl InRound {
    pub(super) fn counts(&self, id: CandidateId) -> bool {
        self.is_selected != self.exceptions.contains(&id)
    }
}

fn may_report(state: &State, caller: &Caller, exam: ExamId) -> bool {
    match caller.examiner() {
        Some(_) => lookup::reaches(state, caller, exam),
        None if caller.has(Permission::Records) => true,
        None => state
            .test(exam)
            .is_some_and(|test| caller.scope(Permission::Candidates).sees(test.district)),
    }
}

fn is_closed(state: &State, exam: ExamId) -> bool {
    state.sittings_in(Some(exam)).any(|one| state.is_closed(one.id))
}

fn row(state: &State, exam: &Exam) -> ReportedExam {
    let terms = state.originals_in(exam.id()).flat_map(|one| state.all_terms(one));
    ReportedExam {
        name: exam.name.clone(),
        title: exam.settings.title.clone(),
        district: state
            .test(exam.id())
            .map_or_default(|test| query::district_name(state, test.district)),
        opens: terms.map(|terms| terms.opens().0).min().unwrap_or_default(),
    }
}

/// Whether a report without names covers an exam. A programme's tests are chosen by their rounds.
fn is_offered(state: &State, caller: &Caller, exam: ExamId) -> bool {
    state.round_test(exam).is_none() && may_report(state, caller, exam) && is_closed(state, exam)
}

pub(super) fn offered(state: &State, caller: &Caller) -> ReportChoices {
    let closed = state.exams_where(|id| is_offered(state, caller, id) && !state.is_hidden(id));
    let banks = test_banks::readable(state, caller).into_iter();
    let banks: BTreeSet<_> = banks
        .filter(|_| caller.trainer().is_none())
        .map(|(title, _)| title)
        .collect();
    let scope = caller.scope(Permission::Candidates);
    let districts = || state.districts().filter(|(id, _)| scope.sees(*id));
    let programmes = state.programmes().filter(|(id, _)| {
        let account = state.examiner(*id).filter(|_| caller.examiner().is_none());
        account.is_some_and(|one| districts().any(|(district, _)| one.profile.examines_in(district)))
    });
    ReportChoices {
        exams: closed
            .into_iter()
            .take(OFFERED_EXAMS_MAX)
            .map(|exam| row(state, exam))
            .collect(),
        programmes: programmes
            .map(|(id, one)| (state.examiner_name(id).to_owned(), one.title.clone()))
            .collect(),
        trainers: Vec::new(),
        banks: banks.into_iter().collect(),
        districts: districts().map(|(_, row)| row.name.clone()).collect(),
    }
}

impl Choice {
    /// Blocks the thread, because it opens the papers to compare them with a bank.
    pub(super) fn new(service: &Service, caller: &Caller, asked: &GetReport) -> Result<Self, ServiceError> {
        let is_named = listed(asked.exams.as_deref()).next().is_some();
        if asked.rounds.is_some() || asked.trainer.is_some() {
            return Err(ServiceError::bad_request(
                "rounds and trainers belong to a programme; name the programme, and no tests",
            ));
        }
        let days = parse_day(asked.first_day.as_deref())?.unwrap_or(Day(i64::MIN))
            ..=parse_day(asked.last_day.as_deref())?.unwrap_or(Day(i64::MAX));
        if days.is_empty() {
            return Err(ServiceError::bad_request(
                "the last day is before the first; swap them",
            ));
        }
        let (mut exams, districts) = service.centre.read(|state| {
            let districts = selection::districts(state, caller, asked.districts.as_deref())?;
            let mut all = exams(state, caller, asked)?;
            all.retain(|exam| {
                districts.is_empty()
                    || state
                        .test(exam.id())
                        .is_none_or(|test| districts.contains(&test.district))
            });
            all.retain(|exam| days.contains(&state.zone().date(Instant(row(state, exam).opens))));
            let chosen: Vec<_> = all.into_iter().map(|exam| Chosen::new(state, exam)).collect();
            Ok::<_, ServiceError>((chosen, districts))
        })?;
        let sealed = exams.extract_if(.., |exam| exam.is_sealed).count();
        if let Some(title) = asked.bank.as_deref().filter(|title| !title.is_empty()) {
            let bank = bank(service, caller, title)?;
            exams.retain(|exam| exam.is_from(service, &bank));
        }
        let hidden = exams.extract_if(.., |exam| exam.is_hidden && !is_named).count();
        if exams.len() > REPORTED_EXAMS_MAX {
            return Err(ServiceError::bad_request(format!(
                "that makes {} exams, and a report covers at most {REPORTED_EXAMS_MAX}; choose fewer days or districts",
                exams.len()
            )));
        }
        exams.sort_by_key(|exam| exam.row.opens);
        let open_sittings = exams.iter().map(|exam| exam.open_sittings).sum();
        Ok(Self {
            exams,
            districts,
            open_sittings,
            sealed,
            hidden,
            ..Self::default()
        })
    }

    pub(super) fn leave_out_sealed(&mut self) {
        self.sealed = self.exams.extract_if(.., |exam| exam.is_sealed).count();
    }

    pub(super) fn has_district(&self, id: DistrictId) -> bool {
        self.districts.is_empty() || self.districts.contains(&id)
    }
}

impl Chosen {
    pub(super) fn new(state: &State, exam: &Exam) -> Self {
        let id = exam.id();
        // A paper on the sheets has had its key opened. Answers that came only after the closing may not be on them.
        let sat = state.sittings_of(exam).filter(|one| {
            state.is_closed(one.id) && state.has_answers(one.id) && state.key_opened(one.paper).is_some()
        });
        let papers: BTreeSet<_> = sat.map(|one| one.paper).collect();
        Self {
            id,
            row: row(state, exam),
            is_test: state.slips_since(id).is_some(),
            round: None,
            is_hidden: state.is_hidden(id),
            is_sealed: papers.iter().any(|paper| state.sealed_by_exam(*paper).is_some()),
            open_sittings: state
                .originals_in(id)
                .filter(|one| !state.is_closed(one.id))
                .count(),
            papers,
        }
    }

    /// Whether most of its questions are in `bank`. Asking for all would lose a test after one question of the bank was mended.
    fn is_from(&self, service: &Service, bank: &HashSet<u64>) -> bool {
        let own = self
            .papers
            .iter()
            .flat_map(|paper| questions::prints_by_item(service, *paper).into_values());
        let own: HashSet<_> = own.collect();
        let shared = own
            .iter()
            .filter(|prints| prints.iter().any(|print| bank.contains(print)));
        2 * shared.count() > own.len()
    }
}

/// Returns the named exams, or else all closed tests, in the order of their creation.
fn exams<'a>(state: &'a State, caller: &Caller, asked: &GetReport) -> Result<Vec<&'a Exam>, ServiceError> {
    let mut named = HashSet::new();
    for name in listed(asked.exams.as_deref()) {
        let id = ExamId::of(&name.to_ascii_lowercase());
        if state.exam(id).is_none() || !may_report(state, caller, id) {
            return Err(ServiceError::not_found(format!(
                "there is no exam or test {} among yours; check its short name",
                name.escape_debug()
            )));
        }
        if !is_closed(state, id) {
            return Err(ServiceError::conflict(format!(
                "{name} has no marks until it is closed; leave it out"
            )));
        }
        named.insert(id);
    }
    let mut all = state.exams_where(|id| {
        named.contains(&id)
            || (named.is_empty() && is_offered(state, caller, id) && state.slips_since(id).is_some())
    });
    all.reverse();
    Ok(all)
}

/// Returns the fingerprints of all banks that have this title, or this paper.
fn bank(service: &Service, caller: &Caller, title: &str) -> Result<HashSet<u64>, ServiceError> {
    let mut banks = service.centre.read(|state| test_banks::readable(state, caller));
    let paper = title.parse::<PaperRef>().ok();
    banks.retain(|(own, papers)| {
        fold(own) == fold(title) || paper.is_some_and(|paper| papers.contains(&paper))
    });
    if banks.is_empty() || caller.trainer().is_some() {
        return Err(ServiceError::not_found(format!(
            "there is no bank {}; give its title",
            title.escape_debug()
        )));
    }
    let papers = banks.into_iter().flat_map(|(_, papers)| papers);
    Ok(papers
        .flat_map(|paper| questions::prints_by_item(service, paper).into_values().flatten())
        .collect())
}

fn parse_day(text: Option<&str>) -> Result<Option<Day>, ServiceError> {
    let parse = |text: &str| {
        crate::exam_day::days::parse_day(text).map_err(|_| {
            ServiceError::bad_request(format!(
                "`{}` is no day; write it as 2027-01-31",
                text.escape_debug()
            ))
        })
    };
    text.filter(|text| !text.is_empty()).map(parse).transpose()
}
