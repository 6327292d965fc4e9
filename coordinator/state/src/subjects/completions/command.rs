//! The commands that set a programme's rule, and issue and withdraw its certificates.

use numbered::numbered;
use protocol::{ids::CandidateId, time::Instant};
use serde::{Deserialize, Serialize};

use super::{CertificateRule, Certificates, Checked, Completion, Validity};
use crate::{
    model::{
        bounds::{TITLE_BYTES_MAX, count_within, text},
        command::{
            Audit::{Audited, Unaudited},
            CommandSpec,
            Retry::{AtMostOnce, Idempotent},
        },
        effects::{Changes, Outcome},
        rejection::Rejection,
    },
    rules::Rules,
    state::State,
    storage::row::Number,
    subjects::{examiner_id::ExaminerId, programmes::PROGRAMMES_LEVEL},
};

/// It keeps the rows that one command writes under 3 MB, even if every name has its maximum length.
pub const FINDINGS_PER_COMMAND_MAX: usize = 1000;
/// The most certificates that a manager confirms for withdrawal at once.
pub const WITHDRAWALS_MAX: usize = 500;
const CONDITIONS_MAX: usize = 24;
const HOURS_MAX: u16 = 10_000;
const FORMER_NAMES_MAX: usize = 5;

#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum CompletionCommand {
    /// Sets a programme's rule. It is an act. Once a certificate exists, only the conditions can change.
    SetRule(ExaminerId, CertificateRule) = 0,
    /// Records what the leader found under the rule that was approved at this time.
    Note(ExaminerId, Instant, Vec<(CandidateId, Finding)>) = 1,
    /// Records how far the leader has applied the rule that was approved at this time.
    NoteChecked(ExaminerId, Instant, Checked) = 2,
    /// Withdraws certificates whose holders no longer meet the rule.
    Withdraw(ExaminerId, Vec<CandidateId>) = 3,
}

/// Whether somebody meets the rule. With each finding, their certificate also takes their name from the list.
#[numbered]
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Finding {
    Met = 0,
    /// Marks that could decide are awaited or held back, or were not looked at.
    Open = 1,
    Missed = 2,
}

impl CompletionCommand {
    /// Returns the programme of a command that its managers may give, for the wall around tests.
    pub(crate) fn managed(&self) -> Option<ExaminerId> {
        match self {
            Self::Withdraw(programme, _) => Some(*programme),
            Self::SetRule(..) | Self::Note(..) | Self::NoteChecked(..) => None,
        }
    }
}

impl State {
    /// Returns a person's certificate as a finding would leave it, or `None` if the finding changes nothing.
    pub fn completion_after(
        &self,
        programme: ExaminerId,
        (id, finding): (CandidateId, Finding),
        at: Instant,
    ) -> Option<Completion> {
        let member = self.member(programme, id)?;
        let Some(held) = self.completion(programme, id) else {
            return (finding == Finding::Met).then(|| Completion {
                person_id: member.row.id.clone(),
                name: member.name.clone(),
                former_names: Vec::new(),
                issued_at: at,
                validity: Validity::Valid,
            });
        };
        let mut new = held.clone();
        new.validity = match (finding, held.validity) {
            (Finding::Met, _) => Validity::Valid,
            (Finding::Missed, Validity::Valid) => Validity::Unearned,
            (Finding::Missed | Finding::Open, same) => same,
        };
        if held.name != member.name {
            new.name.clone_from(&member.name);
            // The first name always stays, or a few changes would hide that the certificate was somebody else's.
            let first = held.former_names.first();
            new.former_names
                .retain(|name| *name != member.name || Some(name) == first);
            new.former_names
                .extend((Some(&held.name) != first).then(|| held.name.clone()));
            if new.former_names.len() > FORMER_NAMES_MAX {
                new.former_names.remove(1);
            }
        }
        (new != *held).then_some(new)
    }

    /// Checks that a programme may have this rule.
    pub fn check_certificate_rule(
        &self,
        programme: ExaminerId,
        rule: &CertificateRule,
    ) -> Result<(), Rejection> {
        self.known_programme(programme)?;
        text("a certificate's title", &rule.title, TITLE_BYTES_MAX)?;
        let all = &rule.conditions;
        count_within("conditions of a certificate", all.len(), CONDITIONS_MAX)?;
        let invalid = |why: &str| Err(Rejection::Invalid(why.into()));
        if !(1..=HOURS_MAX).contains(&rule.hours) {
            return invalid(&format!("a certificate's hours must be from 1 to {HOURS_MAX}"));
        }
        if all.first().is_none_or(|first| first.round == 0) {
            return invalid("name at least one round that people must sit; rounds count from 1");
        }
        if let Some([_, twice]) = all.array_windows().find(|[one, next]| one.round >= next.round) {
            return invalid(&format!("round {} has two conditions; keep one", twice.round));
        }
        if let Some(one) = all.iter().find(|one| matches!(one.percent, Some(0 | 101..))) {
            return invalid(&format!(
                "the percentage in round {} must be from 1 to 100",
                one.round
            ));
        }
        match self.programme_certificates(programme) {
            Some(held) if held.rule == *rule => {
                Err(Rejection::NotPossible("this rule is in force already".into()))
            }
            Some(held)
                if held.count > 0 && (&held.rule.title, held.rule.hours) != (&rule.title, rule.hours) =>
            {
                Err(Rejection::NotPossible(format!(
                    "certificates were issued as “{}” of {} hours, and may be printed; keep that title and those hours",
                    held.rule.title, held.rule.hours
                )))
            }
            _ => Ok(()),
        }
    }

    fn set_certificate_rule(
        &mut self,
        programme: ExaminerId,
        rule: &CertificateRule,
        at: Instant,
        changes: &mut Changes,
    ) {
        let held = self.programme_certificates(programme);
        let all = Certificates {
            rule: rule.clone(),
            approved_at: held.map_or(at, |held| at.max(held.approved_at.plus_ms(1))),
            programme_title: held.map_or_default(|held| held.programme_title.clone()),
            count: held.map_or(0, |held| held.count),
            unearned: held.map_or(0, |held| held.unearned),
            revision: held.map_or(at, |held| held.revision),
            checked: None,
        };
        let table = &mut self.subjects.completions.programmes;
        table.put(changes, Number(programme.0), all);
    }

    fn put_completion(
        &mut self,
        (programme, id): (ExaminerId, CandidateId),
        new: Completion,
        changes: &mut Changes,
    ) {
        let old = self.completion(programme, id).map(|one| one.validity);
        let title = self.programme(programme).map_or_default(|one| one.title.clone());
        self.update_certificates(programme, changes, |all| {
            if all.count == 0 {
                all.programme_title = title;
            }
            all.count += u32::from(old.is_none());
            all.unearned += u32::from(new.validity == Validity::Unearned);
            all.unearned -= u32::from(old == Some(Validity::Unearned));
        });
        let people = &mut self.subjects.completions.people;
        people.put(changes, (Number(programme.0), id), new);
    }

    fn note_findings(
        &mut self,
        programme: ExaminerId,
        found: &[(CandidateId, Finding)],
        at: Instant,
        changes: &mut Changes,
    ) {
        let mut has_changed = false;
        for &(id, finding) in found {
            if let Some(new) = self.completion_after(programme, (id, finding), at) {
                has_changed = true;
                self.put_completion((programme, id), new, changes);
            }
        }
        if has_changed {
            self.update_certificates(programme, changes, |all| all.revise(at));
        }
    }
}

impl Rules for CompletionCommand {
    fn spec(&self) -> CommandSpec {
        let (name, retry, audit) = match self {
            Self::SetRule(..) => ("set certificate rule", AtMostOnce, Audited),
            Self::Note(..) => ("update certificates", Idempotent, Audited),
            Self::NoteChecked(..) => ("note checked certificates", Idempotent, Unaudited),
            Self::Withdraw(..) => ("withdraw certificates", AtMostOnce, Audited),
        };
        CommandSpec::new(name, PROGRAMMES_LEVEL, retry, audit)
    }

    fn needs_two_officers(&self, _: &State) -> bool {
        match self {
            Self::SetRule(..) => true,
            Self::Note(..) | Self::NoteChecked(..) | Self::Withdraw(..) => false,
        }
    }

    fn check(&self, state: &State, _: Instant) -> Result<(), Rejection> {
        let is_current = |programme, approved_at| match state.programme_certificates(programme) {
            Some(held) if held.approved_at == approved_at => Ok(()),
            _ => Err(Rejection::NotPossible(
                "the certificate's rule has changed meanwhile".into(),
            )),
        };
        match self {
            Self::SetRule(programme, rule) => state.check_certificate_rule(*programme, rule),
            Self::Note(programme, approved_at, found) => {
                count_within("findings in one command", found.len(), FINDINGS_PER_COMMAND_MAX)?;
                is_current(*programme, *approved_at)
            }
            Self::NoteChecked(programme, approved_at, _) => is_current(*programme, *approved_at),
            Self::Withdraw(_, people) if people.is_empty() => Err(Rejection::Invalid(
                "choose at least one certificate to withdraw".into(),
            )),
            Self::Withdraw(programme, people) => {
                count_within("certificates withdrawn at once", people.len(), WITHDRAWALS_MAX)?;
                people.iter().try_for_each(|id| {
                    let why = match state.completion(*programme, *id).map(|one| one.validity) {
                        Some(Validity::Unearned) => return Ok(()),
                        Some(Validity::Valid) => "meets the rule, so their certificate stays",
                        Some(Validity::Withdrawn(_)) => "has a withdrawn certificate already",
                        None => "has no certificate of this programme",
                    };
                    Err(Rejection::NotPossible(format!(
                        "candidate {id} {why}; nothing was withdrawn"
                    )))
                })
            }
        }
    }

    fn apply(
        &self,
        state: &mut State,
        _: &str,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        match self {
            Self::SetRule(programme, rule) => state.set_certificate_rule(*programme, rule, at, changes),
            Self::Note(programme, _, found) => state.note_findings(*programme, found, at, changes),
            Self::NoteChecked(programme, _, checked) => {
                state.update_certificates(*programme, changes, |all| all.checked = Some(*checked));
            }
            Self::Withdraw(programme, people) => {
                for id in people {
                    if let Some(mut one) = state.completion(*programme, *id).cloned() {
                        one.validity = Validity::Withdrawn(at);
                        state.put_completion((*programme, *id), one, changes);
                    }
                }
                state.update_certificates(*programme, changes, |all| all.revise(at));
            }
        }
        Ok(Outcome::Done)
    }

    fn describe(&self, state: &State) -> String {
        let (Self::SetRule(programme, _)
        | Self::Note(programme, ..)
        | Self::NoteChecked(programme, ..)
        | Self::Withdraw(programme, _)) = self;
        let detail = match self {
            Self::SetRule(_, rule) => {
                format!(
                    "“{}”, {} hours; {}",
                    rule.title,
                    rule.hours,
                    rule.conditions_text()
                )
            }
            Self::Note(_, _, found) => {
                let count = |finding| found.iter().filter(|(_, one)| *one == finding).count();
                format!(
                    "rule met by {}, missed by {}, only renamed {}",
                    count(Finding::Met),
                    count(Finding::Missed),
                    count(Finding::Open)
                )
            }
            Self::NoteChecked(..) => "checked".into(),
            Self::Withdraw(_, people) => {
                let numbers: Vec<_> = people.iter().map(ToString::to_string).collect();
                format!("candidates {}", numbers.join(", "))
            }
        };
        format!("programme {}: {detail}", state.examiner_name(*programme))
    }
}
