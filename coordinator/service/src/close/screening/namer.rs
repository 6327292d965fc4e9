//! Turns one sitting's statistical findings into leads that name people and cases. Nobody gets a second case of the
//! same kind, even if a later screening uses a looser threshold.

use std::collections::{BTreeMap, BTreeSet};

use ops_api::{
    close::screening::{Agreement, Finding, Lead, LeadCase, SeatedPerson, Speed},
    exam_day::cases::{CaseKind, CaseOutcome},
};
use papers::plural;
use protocol::ids::{CandidateId, SittingId};
use results::leads::{Cluster, Fast, Pair, Screening};
use state::cases::{self, CaseId, Kind};

use crate::{Service, ServiceError, exam_day::cases::decision, publish::results::sheets::Sheets};

const FINDINGS_MAX: usize = 50;

/// A suspicion as the report shows it, and the case to open for those of its candidates who have none yet.
type Named = (Lead, Option<cases::Lead>);

pub(super) struct Namer<'a> {
    service: &'a Service,
    sheets: &'a Sheets,
    screening: &'a Screening,
    sitting: SittingId,
    /// The sitting to which the cases belong. For a reserve, this is its original sitting.
    original: SittingId,
    /// The sitting's candidates, indexed by the screening's script number.
    candidates: &'a [CandidateId],
    opened: BTreeMap<(Kind, CandidateId), (CaseId, Option<CaseOutcome>)>,
}

impl<'a> Namer<'a> {
    pub(super) fn new(
        service: &'a Service,
        sheets: &'a Sheets,
        screening: &'a Screening,
        (sitting, candidates): (SittingId, &'a [CandidateId]),
    ) -> Result<Self, ServiceError> {
        let (now, mut opened) = (service.now(), BTreeMap::new());
        let original = service.centre.read(|state| {
            let original = state.original_of(sitting)?;
            for case in state.cases(original, now) {
                let outcome = case.decision.map(|one| decision(one).outcome);
                opened.extend(
                    case.candidates
                        .iter()
                        .map(|id| ((case.kind, *id), (case.id, outcome))),
                );
            }
            Ok::<_, ServiceError>(original.id)
        })?;
        Ok(Self {
            service,
            sheets,
            screening,
            sitting,
            original,
            candidates,
            opened,
        })
    }

    pub(super) fn agreement(&self, cluster: &Cluster) -> Result<Named, ServiceError> {
        let findings = cluster
            .pairs
            .iter()
            .take(FINDINGS_MAX)
            .map(|pair| self.pair(pair));
        let findings = findings.collect::<Result<_, _>>()?;
        // A new case covers only the candidates who have none yet, so quote the strongest pair that includes one of
        // them.
        let is_new = |script: &usize| {
            !self
                .opened
                .contains_key(&(Kind::Agreement, self.candidates[*script]))
        };
        let quoted = cluster.pairs.iter().find(|pair| pair.scripts.iter().any(is_new));
        let quoted = quoted.unwrap_or(&cluster.pairs[0]);
        let [one, other] = quoted.scripts.map(|script| self.candidates[script]);
        let all = match cluster.scripts.len() {
            ..=2 => String::new(),
            count => format!("The answers of {count} candidates agree too well. "),
        };
        let text = format!(
            "{all}{one} and {other} gave the same answer to {} of {} questions, where {:.0} are expected. {}",
            quoted.equal,
            quoted.compared,
            quoted.expected,
            self.pair(quoted)?.strength()
        );
        self.lead(
            (Kind::Agreement, CaseKind::Agreement),
            &cluster.scripts,
            text,
            findings,
        )
    }

    fn pair(&self, pair: &Pair) -> Result<Finding, ServiceError> {
        let family = if pair.is_same_hall {
            self.screening.hall
        } else {
            self.screening.venue
        };
        Ok(Finding {
            people: vec![self.person(pair.scripts[0])?, self.person(pair.scripts[1])?],
            p_value: pair.p_value,
            false_leads: family.false_leads_for(pair.p_value),
            agreement: Some(Agreement {
                compared: pair.compared as u32,
                equal: pair.equal as u32,
                expected: pair.expected,
                omega: pair.omega.into(),
            }),
            speed: None,
        })
    }

    pub(super) fn speed(&self, fast: &Fast) -> Result<Named, ServiceError> {
        let Fast {
            script,
            seconds,
            usual_seconds,
            p_value,
        } = *fast;
        let finding = Finding {
            people: vec![self.person(script)?],
            p_value,
            false_leads: self.screening.speed.false_leads_for(p_value),
            agreement: None,
            speed: Some(Speed {
                seconds,
                usual_seconds,
            }),
        };
        let text = format!(
            "{} scored in the better half after {} of work, where {} usual. {}",
            self.candidates[script],
            plural::counted(seconds / 60, "minute", "minutes"),
            plural::counted(usual_seconds / 60, "is", "are"),
            finding.strength()
        );
        self.lead((Kind::Speed, CaseKind::Speed), &[script], text, vec![finding])
    }

    fn lead(
        &self,
        (kind, shown_kind): (Kind, CaseKind),
        scripts: &[usize],
        text: String,
        findings: Vec<Finding>,
    ) -> Result<Named, ServiceError> {
        let candidates: Vec<_> = scripts.iter().map(|script| self.candidates[*script]).collect();
        let district = self.sheets.table.entries()[self.sheets.place_of(candidates[0])?]
            .location(Some(self.sitting))
            .district;
        let (mut all, without) = self.cases_of(kind, &candidates);
        let new = (!without.is_empty()).then(|| cases::Lead {
            sitting: self.original,
            district,
            kind,
            candidates: without,
            text: match all.first() {
                Some(earlier) => format!("{text} Others of them have case {}.", earlier.id),
                None => text.clone(),
            },
        });
        all.extend(new.iter().map(|new| LeadCase {
            id: new.id().to_string(),
            candidates: new.candidates.iter().copied().collect(),
            exists: false,
            outcome: None,
        }));
        let names = &self.sheets.manifest().districts;
        let shown = Lead {
            kind: shown_kind,
            cases: all,
            sitting: self.sitting,
            district: names.get(&district).cloned().unwrap_or_default(),
            text,
            candidates,
            findings,
        };
        Ok((shown, new))
    }

    /// Returns the existing cases of this `kind` for `candidates`, and the candidates who have none.
    fn cases_of(&self, kind: Kind, candidates: &[CandidateId]) -> (Vec<LeadCase>, BTreeSet<CandidateId>) {
        let (mut found, mut without) = (BTreeMap::new(), BTreeSet::new());
        for candidate in candidates {
            let Some((id, outcome)) = self.opened.get(&(kind, *candidate)) else {
                without.insert(*candidate);
                continue;
            };
            let case = found.entry(id).or_insert_with(|| LeadCase {
                id: id.to_string(),
                candidates: Vec::new(),
                exists: true,
                outcome: *outcome,
            });
            case.candidates.push(*candidate);
        }
        (found.into_values().collect(), without)
    }

    fn person(&self, script: usize) -> Result<SeatedPerson, ServiceError> {
        let number = self.candidates[script];
        let sheet = self.sheets.sheet(self.service, number)?;
        Ok(SeatedPerson {
            number,
            name: self.sheets.names[self.sheets.place_of(number)?].name.to_string(),
            choices: sheet
                .attempt(self.sitting)
                .map_or_default(|one| one.choices.clone()),
            seat: sheet
                .attempt(self.sitting)
                .and_then(|one| one.place.clone())
                .map_or(sheet.seat, |place| place.seat),
        })
    }
}
