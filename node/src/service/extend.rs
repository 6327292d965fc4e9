//! Extensions: an invigilator gives candidates more time than planned, for example after a power cut. The reply says who gained what,
//! and who gained nothing and why. Each attempt gets an entry, and one note tells the centre.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
    ops::Not,
};

use futures::StreamExt;
use protocol::{
    hall::{Act, TimeParts},
    ids::{AttemptKey, CandidateId, SittingId},
    roster::Candidate,
    sitting::Sitting,
    time::Instant,
};
use serde::{Deserialize, Serialize};

use super::{
    Caller, Error, Operation, Service,
    lookup::{check_texts, exams_of, none_open},
};
use crate::{
    attempts::{
        Author, Failure, eligibility,
        rules::{Amount, ExtendRefusal, Extension, MINUTES_MAX, TimeRequest},
    },
    feed::Catalogue,
};

/// Candidates that are named in one request.
pub const CANDIDATES_MAX: usize = 2_000;

/// Attempts that wait for the disk at once: they share its syncs.
const AT_ONCE: usize = 64;

/// Who gets more time, and how much.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ExtendForm {
    /// The candidates; everybody whose exam is open in the sitting where none is named.
    pub candidates: Vec<CandidateId>,
    /// In which sitting; in the one that each began last where none is named.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sitting: Option<SittingId>,
    /// What to `add`; or else how much of this kind they shall have in all.
    pub minutes: u16,
    /// Whether the minutes come on top of what each has.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub add: bool,
    /// [`Gain::had_ms`] of a preview. With it, a node that has heard more or less than the preview's adds nothing twice.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub had: BTreeMap<CandidateId, u32>,
    /// Whether it is what the candidates are entitled to, for a disability, and not what was lost. The two add up.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub entitled: bool,
    /// The reason, for the record. A preview needs none.
    #[serde(default)]
    pub why: String,
    /// Whether only to say what would happen.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub preview: bool,
}

/// What became of it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExtendReply {
    /// Who has the time now.
    pub extended: Vec<ExtendedAttempt>,
    /// Who has not.
    pub refused: Vec<NotExtended>,
    /// Where everybody is meant: how many have not begun, as far as this node has heard.
    pub not_begun: usize,
}

/// An attempt that has the time.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExtendedAttempt {
    /// The candidate who got more time.
    pub candidate: CandidateId,
    /// The name in the roster, by which the invigilator checks that it is the right person.
    pub name: String,
    /// Their roll number.
    pub roll: String,
    /// In which sitting.
    pub sitting: SittingId,
    /// When it ends now, in district time.
    pub deadline: Instant,
    /// How much more than planned that is, in all, in minutes.
    pub minutes: u32,
    /// How much of it was lost, and not what the candidate is entitled to.
    #[serde(default)]
    pub lost: u32,
    /// Whether that was so before.
    pub already: bool,
    /// `None` in the reply of a node of version 0.4.
    #[serde(flatten)]
    pub gain: Option<Gain>,
}

/// What a request did to one candidate's time.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Gain {
    /// Now, or at the request's first try. It is 0 only for a total that the candidate had.
    pub added_ms: u32,
    /// What staff had granted of this kind before.
    pub had_ms: u32,
    /// All their time afterwards.
    pub time: TimeParts,
}

/// A candidate whose time is as it was.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NotExtended {
    /// The candidate who did not get more time.
    pub candidate: CandidateId,
    /// The reason, as a sentence for the invigilator.
    pub why: String,
    /// The reason as one word, for which the hall page has a text.
    #[serde(default)]
    pub kind: String,
}

const NOT_BEGUN: &str = "not-begun";
const HANDED_IN: &str = "handed-in";

impl Service {
    /// Grants more time. Candidates who cannot get it are listed in the result; they do not fail the others.
    pub async fn extend(&self, caller: &Caller, form: ExtendForm) -> Result<ExtendReply, Error> {
        check(&form)?;
        self.authorize(caller, form.sitting, &form.candidates)?;
        let operation = if form.preview {
            Operation::Record
        } else {
            Operation::Extend
        };
        self.admit(caller, operation)?;
        if let Some(sitting) = form.sitting
            && self.deps.feed.catalogue().is_closed(sitting)
        {
            return Err(Error::Closed(sitting));
        }
        let (service, author) = (self.clone(), caller.author());
        let granted = self.run_to_completion("extension", async move {
            let answer = service.grant_all(&author, &form).await;
            if !form.preview {
                note(&service, &form, &answer).await;
            }
            answer
        });
        let answer = granted.await.ok_or(Error::Stopping)?;
        if answer.extended.is_empty() && answer.refused.is_empty() {
            return Err(Error::NobodyToExtend);
        }
        Ok(answer)
    }

    async fn grant_all(&self, author: &Author, form: &ExtendForm) -> ExtendReply {
        let (catalogue, table) = (&*self.deps.feed.catalogue(), self.deps.attempts.table());
        let everybody = form.candidates.is_empty();
        let asked: BTreeSet<CandidateId> = if everybody {
            let sitting = form.sitting.and_then(|sitting| catalogue.sittings.get(&sitting));
            let theirs = sitting.map(|sitting| eligibility::candidates_of(catalogue, table, sitting));
            theirs.into_iter().flatten().collect()
        } else {
            form.candidates.iter().copied().collect()
        };
        let each = asked
            .into_iter()
            .map(|candidate| self.grant(catalogue, author, form, candidate));
        let outcomes: Vec<_> = futures::stream::iter(each).buffered(AT_ONCE).collect().await;
        let mut answer = ExtendReply {
            extended: Vec::new(),
            refused: Vec::new(),
            not_begun: 0,
        };
        for outcome in outcomes {
            match outcome {
                Ok(extended) => answer.extended.push(extended),
                Err(refused) if everybody && refused.kind == NOT_BEGUN => answer.not_begun += 1,
                Err(refused) if everybody && refused.kind == HANDED_IN => {}
                Err(refused) => answer.refused.push(refused),
            }
        }
        answer
    }

    /// Extends the exam that a candidate began last, of those that are meant, and none before it.
    async fn grant(
        &self,
        catalogue: &Catalogue,
        author: &Author,
        form: &ExtendForm,
        candidate: CandidateId,
    ) -> Result<ExtendedAttempt, NotExtended> {
        let attempts = &self.deps.attempts;
        let refused = |kind: &str, why: String| NotExtended {
            candidate,
            why,
            kind: kind.into(),
        };
        let found = exams_of(catalogue, attempts.table(), candidate, form.sitting);
        let (who, mut sittings) = found.map_err(|refusal| refused("other", refusal.to_string()))?;
        sittings.sort_by_key(|sitting| Reverse((sitting.opens, sitting.id)));
        let key = |sitting: &Sitting| AttemptKey {
            sitting: sitting.id,
            candidate,
        };
        let Some(sitting) = sittings.iter().find(|one| attempts.table().has_begun(key(one))) else {
            let each = |one: &&Sitting| format!("sitting {}: {}", one.id, ExtendRefusal::NotBegun);
            let why = sittings.iter().map(each).collect::<Vec<_>>().join("; ");
            return Err(refused(NOT_BEGUN, none_open(who, why).to_string()));
        };
        if catalogue.is_closed(sitting.id) {
            return Err(refused("closed", Error::Closed(sitting.id).to_string()));
        }
        let request = request(catalogue, form, sitting, who);
        let outcome = if form.preview {
            let preview = attempts.preview_time(key(sitting), &request, author);
            preview.map_err(Failure::Refused)
        } else {
            attempts.give_time(key(sitting), &request, author).await
        };
        outcome
            .map(|extension| ExtendedAttempt::of(who, sitting.id, extension))
            .map_err(|failure| refused(kind_of(&failure), format!("sitting {}: {failure}", sitting.id)))
    }
}

impl ExtendedAttempt {
    fn of(who: &Candidate, sitting: SittingId, extension: Extension) -> Self {
        Self {
            candidate: who.id,
            name: who.name.clone(),
            roll: who.roll.clone(),
            sitting,
            deadline: extension.deadline,
            minutes: extension.extra_ms / 60_000,
            lost: extension.time.lost_ms / 60_000,
            already: extension.already,
            gain: Some(Gain {
                added_ms: extension.added_ms,
                had_ms: extension.had_ms,
                time: extension.time,
            }),
        }
    }
}

fn check(form: &ExtendForm) -> Result<(), Error> {
    let invalid = |what: String| Err(Error::Invalid(what));
    if !(1..=MINUTES_MAX).contains(&form.minutes) {
        return invalid(format!("grant 1 to {MINUTES_MAX} minutes"));
    }
    if form.candidates.len() > CANDIDATES_MAX {
        return invalid(format!("name at most {CANDIDATES_MAX} candidates at once"));
    }
    if form.candidates.is_empty() && form.sitting.is_none() {
        return invalid("name the candidates, or the sitting in which everybody gets the time".into());
    }
    if form.why.trim().is_empty() && !form.preview {
        return invalid("say why: it is kept with the exam".into());
    }
    let act = Act::MoreTime {
        minutes: form.minutes,
        entitled: form.entitled,
        why: form.why.trim().into(),
    };
    let named = Some(form.candidates.len()).filter(|count| *count > 0);
    check_texts(&act.into(), named.unwrap_or(usize::MAX))
}

fn request<'a>(
    catalogue: &Catalogue,
    form: &'a ExtendForm,
    sitting: &'a Sitting,
    who: &Candidate,
) -> TimeRequest<'a> {
    let (ms, had_ms) = (u32::from(form.minutes) * 60_000, form.had.get(&who.id).copied());
    TimeRequest {
        sitting,
        board: catalogue.amendment(sitting.id).time,
        extra_permille: catalogue.listing(sitting.exam(), who).candidate.extra_permille,
        entitled: form.entitled,
        amount: if form.add {
            Amount::Added { ms, had_ms }
        } else {
            Amount::Total(ms)
        },
        why: form.why.trim(),
    }
}

fn kind_of(failure: &Failure<ExtendRefusal>) -> &'static str {
    match failure {
        Failure::Refused(ExtendRefusal::NotBegun) => NOT_BEGUN,
        Failure::Refused(ExtendRefusal::HandedIn) => HANDED_IN,
        Failure::Refused(ExtendRefusal::StillOver { .. } | ExtendRefusal::Over { .. }) => "over",
        Failure::Refused(ExtendRefusal::Changed) => "changed",
        Failure::Refused(ExtendRefusal::TooMuch) => "too-much",
        Failure::Log(_) => "other",
    }
}

/// Tells the centre that there was more time. A note is short; each candidate's entry has the whole reason.
async fn note(service: &Service, form: &ExtendForm, answer: &ExtendReply) {
    let fresh = answer.extended.iter().filter(|extended| !extended.already);
    let candidates: Vec<String> = fresh.map(|extended| extended.candidate.to_string()).collect();
    if candidates.is_empty() {
        return;
    }
    let (minutes, count, why) = (form.minutes, candidates.len(), form.why.trim());
    tracing::warn!(minutes, candidates = count, "more time was granted");
    let kind = if form.entitled {
        "a disability"
    } else {
        "lost time"
    };
    let what = if form.add {
        format!("{minutes} minutes were added for {kind}")
    } else {
        format!("the minutes for {kind} were raised to {minutes} in all")
    };
    let plural = if count == 1 { "" } else { "s" };
    let note = format!(
        "{what} at this exam server, for {count} candidate{plural}, because: {why}; their numbers: {}",
        candidates.join(", ")
    );
    if let Err(error) = service.deps.attempts.note_incident(&note, rand::random()).await {
        tracing::error!(%error, "why there was more time could not be noted in the log");
    }
}
