//! Screens a closed exam, names the leads' candidates, and opens cases for them.

use std::{collections::BTreeSet, sync::Arc};

use ops_api::operations::{
    cases::CaseKind,
    screening::{
        Agreement, FALSE_LEADS_MAX, Finding, Lead, OpenCasesForLeads, ScreenExam, Screening, SeatedPerson,
        Speed,
    },
};
use protocol::{
    exam::ExamId,
    ids::{CandidateId, SittingId},
    needs::Need,
};
use results::leads::{CANDIDATES_MIN, Cluster, FALSE_LEADS_DEFAULT, Fast, GROUP_MAX, Pair, Screened};
use state::{
    Command, SubjectCommand,
    cases::{self, CaseCommand, Kind, LEADS_AT_ONCE_MAX},
};

use super::{handler::on_exam, inputs, sheets::Sheets};
use crate::service::{Caller, Handler, Service, ServiceError};

/// Of one kind in one sitting. Beyond that, the whole sitting is in doubt.
const LEADS_MAX: usize = 1_000;
const FINDINGS_MAX: usize = 50;

/// Turns the indices of one sitting's scripts into people.
struct Namer<'a> {
    service: &'a Service,
    sheets: &'a Sheets,
    sitting: SittingId,
    candidates: &'a [CandidateId],
}

impl Handler for ScreenExam {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let work = move |service: &Service, exam| report(service, exam, self.false_leads);
        Ok(on_exam(&service, &self.exam, work).await?.0)
    }
}

impl Handler for OpenCasesForLeads {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let work = move |service: &Service, exam| report(service, exam, self.false_leads);
        let (mut screening, new) = on_exam(&service, &self.exam, work).await?;
        for some in new.chunks(LEADS_AT_ONCE_MAX) {
            let command = SubjectCommand::Cases(CaseCommand::OpenForLeads(some.to_vec()));
            service.propose(&caller, Command::Subject(command)).await?;
        }
        if let Some(last) = new.last() {
            service
                .wait_until_applied(|state| state.has_lead(last).then_some(()))
                .await?;
        }
        for lead in &mut screening.leads {
            lead.has_case = true;
        }
        Ok(screening)
    }
}

/// The report, and those of its leads that have no case yet. Blocks.
fn report(
    service: &Service,
    exam: ExamId,
    false_leads: Option<u32>,
) -> Result<(Screening, Vec<cases::Lead>), ServiceError> {
    let sheets = Sheets::load(service, exam, None)?;
    let screened = screen(service, &sheets, false_leads)?;
    let found = &screened.screening;
    let mut report = Screening {
        candidates: screened.sittings.iter().map(|(_, all)| all.len() as u64).sum(),
        pairs_in_halls: found.hall.tests / 2,
        pairs_across_halls: found.venue.tests / 2,
        timed: found.speed.tests,
        false_leads: found.false_leads(),
        leads: Vec::new(),
        warnings: Vec::new(),
    };
    let mut new = Vec::new();
    for (own, (sitting, candidates)) in found.sittings.iter().zip(&screened.sittings) {
        let namer = Namer {
            service,
            sheets: &sheets,
            sitting: *sitting,
            candidates,
        };
        let agreeing = own
            .clusters
            .iter()
            .take(LEADS_MAX)
            .map(|one| namer.agreement(one));
        for lead in agreeing.chain(own.fast.iter().take(LEADS_MAX).map(|one| namer.speed(one))) {
            let (shown, stored) = lead?;
            new.extend((!shown.has_case).then_some(stored));
            report.leads.push(shown);
        }
        report
            .warnings
            .extend(left_out(*sitting, candidates.len(), own.left_out));
        let unlisted =
            own.clusters.len().saturating_sub(LEADS_MAX) + own.fast.len().saturating_sub(LEADS_MAX);
        report.warnings.extend((unlisted > 0).then(|| {
            format!("sitting {sitting} has {unlisted} weaker leads that are not listed; so many put the whole sitting in doubt")
        }));
    }
    Ok((report, new))
}

fn screen(
    service: &Service,
    sheets: &Sheets,
    false_leads: Option<u32>,
) -> Result<Arc<Screened>, ServiceError> {
    if false_leads.is_some_and(|count| !(1..=FALSE_LEADS_MAX).contains(&count)) {
        return Err(ServiceError::bad_request(format!(
            "accept from 1 to {FALSE_LEADS_MAX} false leads, or leave the number out"
        )));
    }
    let mut inputs = inputs::current(service, sheets, None)?;
    // The committee withholds results while it works through the leads. That changes none of them.
    inputs.decisions.orders.clear();
    let root = sheets.editions.last().map(|one| one.root).unwrap_or_default();
    let key = (root, inputs.clone(), false_leads);
    service.result_caches.screenings.get(key, || {
        let untimed: BTreeSet<_> = service.centre.read(|state| {
            let works_otherwise = |id: &CandidateId| {
                state.registered(sheets.exam, *id).is_some_and(|row| {
                    row.registration.extra_permille > 0 || row.registration.needs.contains(&Need::Scribe)
                })
            };
            let all = sheets.table.entries().iter().map(|entry| entry.candidate);
            all.filter(works_otherwise).collect()
        });
        let accepted = false_leads.map_or(FALSE_LEADS_DEFAULT, f64::from);
        results::leads::screen(&sheets.table, &inputs, |id| !untimed.contains(&id), accepted)
            .map_err(|why| ServiceError::conflict(why.0))
    })
}

fn left_out(sitting: SittingId, sat: usize, count: usize) -> Option<String> {
    match count {
        0 => None,
        _ if sat < CANDIDATES_MIN => Some(format!(
            "sitting {sitting} was not screened: {sat} sat it, and it takes {CANDIDATES_MIN} to tell which answers are usual"
        )),
        _ => Some(format!(
            "the answers of {count} in sitting {sitting} were compared with nobody's: over {GROUP_MAX} have the same hall, or none"
        )),
    }
}

impl Namer<'_> {
    fn agreement(&self, cluster: &Cluster) -> Result<(Lead, cases::Lead), ServiceError> {
        let finding = |pair: &Pair| {
            Ok(Finding {
                people: vec![self.person(pair.scripts[0])?, self.person(pair.scripts[1])?],
                p_value: pair.p_value,
                agreement: Some(Agreement {
                    compared: pair.compared as u32,
                    equal: pair.equal as u32,
                    expected: pair.expected,
                    omega: pair.omega.into(),
                }),
                speed: None,
            })
        };
        let findings = cluster.pairs.iter().take(FINDINGS_MAX).map(finding);
        let findings = findings.collect::<Result<_, ServiceError>>()?;
        let strongest = &cluster.pairs[0];
        let [one, other] = strongest.scripts.map(|script| self.candidates[script]);
        let mut text = format!(
            "{one} and {other} gave the same answer to {} of {} questions, where {:.0} are expected.",
            strongest.equal, strongest.compared, strongest.expected
        );
        if cluster.scripts.len() > 2 {
            text = format!(
                "The answers of {} candidates agree too well. {text}",
                cluster.scripts.len()
            );
        }
        self.lead(
            (Kind::Agreement, CaseKind::Agreement),
            &cluster.scripts,
            text,
            findings,
        )
    }

    fn speed(&self, fast: &Fast) -> Result<(Lead, cases::Lead), ServiceError> {
        let Fast {
            script,
            seconds,
            usual_seconds,
            p_value,
        } = *fast;
        let finding = Finding {
            people: vec![self.person(script)?],
            p_value,
            agreement: None,
            speed: Some(Speed {
                seconds,
                usual_seconds,
            }),
        };
        let text = format!(
            "{} scored in the better half after {} minutes of work, where {} are usual.",
            self.candidates[script],
            seconds / 60,
            usual_seconds / 60
        );
        self.lead((Kind::Speed, CaseKind::Speed), &[script], text, vec![finding])
    }

    fn lead(
        &self,
        kinds: (Kind, CaseKind),
        scripts: &[usize],
        text: String,
        findings: Vec<Finding>,
    ) -> Result<(Lead, cases::Lead), ServiceError> {
        let centre = &self.service.centre;
        let candidates: Vec<_> = scripts.iter().map(|script| self.candidates[*script]).collect();
        let district = self.sheets.table.entries()[self.sheets.place_of(candidates[0])?].district;
        let stored = cases::Lead {
            sitting: centre.read(|state| state.original_of(self.sitting).map(|one| one.id))?,
            district,
            kind: kinds.0,
            candidates: candidates.iter().copied().collect(),
            text: text.clone(),
        };
        let (id, names) = (stored.id(), &self.sheets.manifest().districts);
        let shown = Lead {
            kind: kinds.1,
            case: id.to_string(),
            has_case: centre.read(|state| state.has_lead(&stored)),
            sitting: self.sitting,
            district: names.get(&district).cloned().unwrap_or_default(),
            text,
            candidates,
            findings,
        };
        Ok((shown, stored))
    }

    fn person(&self, script: usize) -> Result<SeatedPerson, ServiceError> {
        let number = self.candidates[script];
        let stored = self
            .service
            .centre
            .read(|state| self.sheets.stored(state, number));
        let stored = stored.ok_or_else(|| ServiceError::fault("an answer sheet is missing"))?;
        let sheet: exams::sheet::Sheet =
            serde_json::from_slice(stored.lines().0).map_err(ServiceError::fault)?;
        Ok(SeatedPerson {
            number,
            name: self.sheets.names[self.sheets.place_of(number)?].name.to_string(),
            choices: sheet
                .attempt(self.sitting)
                .map(|one| one.choices.clone())
                .unwrap_or_default(),
            seat: sheet.seat,
        })
    }
}
