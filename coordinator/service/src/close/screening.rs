//! Screens a closed exam for suspiciously similar or fast answers. Each suspicion is a lead, for which a malpractice
//! case can be opened.

mod namer;

use std::{collections::BTreeSet, sync::Arc};

use ops_api::close::screening::{FALSE_LEADS_MAX, OpenCasesForLeads, ScreenExam, Screening};
use papers::plural;
use protocol::{
    exam::ExamId,
    ids::{CandidateId, SittingId},
    needs::Need,
};
use results::leads::{CANDIDATES_MIN, FALSE_LEADS_DEFAULT, GROUP_MAX, Screened};
use state::{
    Command, SubjectCommand,
    cases::{self, CaseCommand, LEADS_AT_ONCE_MAX},
};

use self::namer::Namer;
use crate::{
    Caller, Handler, Service, ServiceError,
    publish::results::{handler::on_exam, inputs, sheets::Sheets},
};

/// The maximum number of leads (suspicions) of one kind that are listed for a sitting. More than that put the whole
/// sitting in doubt.
const LEADS_MAX: usize = 1_000;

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
        for case in screening.leads.iter_mut().flat_map(|lead| &mut lead.cases) {
            case.exists = true;
        }
        Ok(screening)
    }
}

/// Returns the screening report, and the suspicions that have no case yet. Blocks the thread.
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
        let namer = Namer::new(service, &sheets, found, (*sitting, candidates))?;
        let agreeing = own
            .clusters
            .iter()
            .take(LEADS_MAX)
            .map(|one| namer.agreement(one));
        for lead in agreeing.chain(own.fast.iter().take(LEADS_MAX).map(|one| namer.speed(one))) {
            let (shown, case) = lead?;
            new.extend(case);
            report.leads.push(shown);
        }
        report
            .warnings
            .extend(left_out(*sitting, candidates.len(), own.left_out));
        let unlisted =
            own.clusters.len().saturating_sub(LEADS_MAX) + own.fast.len().saturating_sub(LEADS_MAX);
        report.warnings.extend((unlisted > 0).then(|| {
            format!(
                "sitting {sitting} has {} not listed; so many put the whole sitting in doubt",
                plural::counted(unlisted, "weaker lead that is", "weaker leads that are")
            )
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
    // Ignore officers' orders on results. The committee withholds results while it investigates, and that must not
    // change the screening's findings.
    inputs.decisions.orders.clear();
    let root = sheets.editions.last().map_or_default(|one| one.root);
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
