//! A programme's certificates of completion: their rule, who has one, and their withdrawal. The [`issuer`] issues them.

pub(crate) mod issuer;

use std::collections::{BTreeMap, BTreeSet};

use ops_api::programmes::certificates::{
    CertificateCounts, CertificateHolder, CertificateRule, CertificateRulePreview, Certificates,
    DistrictCertificates, ExportCertificates, GetCertificates, PreviewCertificateRule, RoundCondition,
    SetCertificateRule, WithdrawCertificates,
};
use portal_format::completions::CompletionId;
use protocol::{ids::CandidateId, time::Instant};
use state::{
    Act, Command, State, SubjectCommand,
    completions::{self, Completion, CompletionCommand, Condition, Finding, Validity, WITHDRAWALS_MAX},
    examiners::ExaminerId,
};

use crate::{
    Caller, Handler, Service, ServiceError, access::approvals, blocking, lookup, query::district_name,
};

/// The number of people that are read while holding the state's lock.
const READ_AT_ONCE: usize = 256;
const COLUMNS: [&str; 8] = [
    "ID",
    "Name",
    "District",
    "Candidate number",
    "Certificate",
    "Issued",
    "Status",
    "Withdrawn",
];

impl Handler for GetCertificates {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let programme = lookup::programme(&service, &self.programme)?;
        blocking::run(move || overview(&service, programme)).await
    }
}

impl Handler for ExportCertificates {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let programme = lookup::programme(&service, &self.programme)?;
        let (worker, zone) = (service.clone(), service.zone());
        let holders = each(&service, programme, move |state, id, _| {
            of_person(&worker, state, programme, id)
        });
        let rows = holders.flatten().map(move |one| {
            let day = |at| zone.format(Instant(at), "%Y-%m-%d");
            let status = match one.withdrawn_at {
                Some(_) => "withdrawn",
                None if one.is_unearned => "valid, but no longer meets the rule",
                None => "valid",
            };
            let (issued, withdrawn) = (day(one.issued_at), one.withdrawn_at.map_or_default(day));
            let candidate = one.candidate.to_string();
            vec![
                one.id,
                one.name,
                one.district,
                candidate,
                one.number,
                issued,
                status.into(),
                withdrawn,
            ]
        });
        let mut rows = std::iter::once(COLUMNS.map(String::from).to_vec()).chain(rows);
        let chunks = std::iter::from_fn(move || {
            let some: Vec<_> = rows.by_ref().take(READ_AT_ONCE).collect();
            (!some.is_empty()).then_some(Ok(some))
        });
        Ok(blocking::table(Vec::new(), chunks))
    }
}

impl Handler for PreviewCertificateRule {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let programme = lookup::programme(&service, &self.programme)?;
        preview(&service, programme, &stored(self.body)).await
    }
}

impl Handler for SetCertificateRule {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let command =
            CompletionCommand::SetRule(lookup::programme(&service, &self.programme)?, stored(self.body));
        approvals::decide(
            &service,
            &caller,
            Act::Subject(SubjectCommand::Completions(command)),
        )
        .await
    }
}

impl Handler for WithdrawCertificates {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let programme = lookup::programme(&service, &self.programme)?;
        let people = Vec::from_iter(BTreeSet::from_iter(self.body.candidates));
        let command = SubjectCommand::Completions(CompletionCommand::Withdraw(programme, people));
        service.propose(&caller, Command::Subject(command)).await?;
        blocking::run(move || overview(&service, programme).counts).await
    }
}

/// Returns what `read` makes of each of a programme's certificates. It takes the state's lock for a few at a time.
pub(crate) fn each<T, F: Fn(&State, CandidateId, &Completion) -> T>(
    service: &Service,
    programme: ExaminerId,
    read: F,
) -> impl Iterator<Item = T> + use<T, F> {
    let (service, mut next) = (service.clone(), Some(CandidateId(0)));
    let chunks = std::iter::from_fn(move || {
        let first = next?;
        Some(service.centre.read(|state| {
            let mut all = state.completions_from(programme, first);
            let some = all.by_ref().take(READ_AT_ONCE);
            let some: Vec<_> = some.map(|(id, one)| read(state, id, one)).collect();
            next = all.next().map(|(id, _)| id);
            some
        }))
    });
    chunks.flatten()
}

/// Returns a person's certificate, even if it is withdrawn.
pub(crate) fn of_person(
    service: &Service,
    state: &State,
    programme: ExaminerId,
    id: CandidateId,
) -> Option<CertificateHolder> {
    let (one, member) = state.completion(programme, id).zip(state.member(programme, id))?;
    let (key, name) = (service.cluster_key.portal_key(), state.examiner_name(programme));
    Some(CertificateHolder {
        candidate: id,
        id: one.person_id.clone(),
        name: one.name.clone(),
        district: district_name(state, member.group.district),
        number: CompletionId::new(&key, name, &one.person_id).number(),
        issued_at: one.issued_at.0,
        is_unearned: one.validity == Validity::Unearned,
        withdrawn_at: one.withdrawn_at().map(|at| at.0),
    })
}

fn overview(service: &Service, programme: ExaminerId) -> Certificates {
    let is_current = service.centre.read(|state| issuer::is_current(state, programme));
    let (mut counts, mut by_district) = (
        CertificateCounts::default(),
        BTreeMap::<_, CertificateCounts>::new(),
    );
    let (mut unearned, mut next) = (Vec::new(), Some(CandidateId(0)));
    while let Some(first) = next {
        next = service.centre.read(|state| {
            let mut members = state.members_from(programme, first);
            for (id, member) in members.by_ref().take(READ_AT_ONCE) {
                let validity = state.completion(programme, id).map(|one| one.validity);
                if validity.is_some() || !member.is_removed {
                    count(&mut counts, validity);
                    count(by_district.entry(member.group.district).or_default(), validity);
                }
                if validity == Some(Validity::Unearned) && unearned.len() < WITHDRAWALS_MAX {
                    unearned.extend(of_person(service, state, programme, id));
                }
            }
            members.next().map(|(id, _)| id)
        });
    }
    service.centre.read(|state| {
        let row = |(id, counts)| DistrictCertificates {
            district: district_name(state, id),
            counts,
        };
        let mut districts: Vec<_> = by_district.into_iter().map(row).collect();
        districts.sort_by(|one, other| one.district.cmp(&other.district));
        Certificates {
            programme_title: printed_title(state, programme),
            rule: state
                .programme_certificates(programme)
                .map(|all| shown(&all.rule)),
            is_current,
            counts,
            districts,
            unearned,
        }
    })
}

fn count(counts: &mut CertificateCounts, validity: Option<Validity>) {
    counts.people += 1;
    counts.valid += u64::from(matches!(validity, Some(Validity::Valid | Validity::Unearned)));
    counts.unearned += u64::from(validity == Some(Validity::Unearned));
    counts.withdrawn += u64::from(matches!(validity, Some(Validity::Withdrawn(_))));
}

fn printed_title(state: &State, programme: ExaminerId) -> String {
    match state
        .programme_certificates(programme)
        .filter(|all| all.count > 0)
    {
        Some(all) => all.programme_title.clone(),
        None => state.programme(programme).map_or_default(|one| one.title.clone()),
    }
}

pub(crate) async fn preview(
    service: &Service,
    programme: ExaminerId,
    rule: &completions::CertificateRule,
) -> Result<CertificateRulePreview, ServiceError> {
    let mut preview = service.centre.read(|state| {
        state
            .check_certificate_rule(programme, rule)
            .map(|()| CertificateRulePreview {
                programme: state.examiner_name(programme).into(),
                programme_title: printed_title(state, programme),
                rule: shown(rule),
                before: state
                    .programme_certificates(programme)
                    .map(|all| shown(&all.rule)),
                gaining: 0,
                losing: 0,
            })
    })?;
    let (service, conditions) = (service.clone(), rule.conditions.clone());
    let work = move || {
        for (id, finding) in issuer::judge_everybody(&service, programme, &conditions)?.findings {
            let is_valid = service.centre.read(|state| {
                let held = state.completion(programme, id);
                held.is_some_and(|one| one.withdrawn_at().is_none())
            });
            preview.gaining += u64::from(finding == Finding::Met && !is_valid);
            preview.losing += u64::from(finding == Finding::Missed && is_valid);
        }
        Ok(preview)
    };
    blocking::run(work).await?
}

fn stored(mut rule: CertificateRule) -> completions::CertificateRule {
    rule.conditions.sort_by_key(|one| one.round);
    let condition = |RoundCondition { round, percent }| Condition { round, percent };
    completions::CertificateRule {
        title: rule.title.trim().into(),
        hours: rule.hours,
        conditions: rule.conditions.into_iter().map(condition).collect(),
    }
}

fn shown(rule: &completions::CertificateRule) -> CertificateRule {
    let condition = |&Condition { round, percent }: &Condition| RoundCondition { round, percent };
    CertificateRule {
        title: rule.title.clone(),
        hours: rule.hours,
        conditions: rule.conditions.iter().map(condition).collect(),
    }
}
