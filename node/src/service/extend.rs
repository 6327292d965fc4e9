//! Extensions: an invigilator gives candidates more time than planned, for example after a power cut. The reply lists
//! who gained how much, and who gained nothing and why. Each attempt gets a log entry, and one incident note informs
//! the centre.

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

/// The maximum number of candidates in one request.
pub const CANDIDATES_MAX: usize = 2_000;

/// The maximum number of grants that are written concurrently, so that they share fsyncs.
const AT_ONCE: usize = 64;

#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ExtendForm {
    /// The candidates. If empty, which only the operator may ask, the request is for everybody whose exam is open in
    /// `sitting`.
    pub candidates: Vec<CandidateId>,
    /// The sitting, which an invigilator must name. With `None`, each candidate's latest begun sitting is used.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sitting: Option<SittingId>,
    /// The minutes to add if `add` is set. Otherwise, the new total for the kind of time that `entitled` selects.
    pub minutes: u16,
    /// Whether `minutes` is an addition and not a total.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub add: bool,
    /// Each candidate's previously granted time, as a preview returned it in [`Gain::had_ms`]. With it, nothing is
    /// added twice even if this node has more or fewer records than the node that made the preview.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub had: BTreeMap<CandidateId, u32>,
    /// Whether the time is an entitlement for a disability, and not compensation for lost time. The two kinds add up.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub entitled: bool,
    /// The reason, for the record. A preview needs none.
    #[serde(default)]
    pub why: String,
    /// If true, only report the effect, without granting anything.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub preview: bool,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExtendReply {
    /// The attempts that now have the extra time, including those that already had it.
    pub extended: Vec<ExtendedAttempt>,
    pub refused: Vec<NotExtended>,
    /// In a request for everybody, the number of candidates who have not begun as far as this node knows.
    pub not_begun: usize,
}

/// An attempt that has the requested extra time.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExtendedAttempt {
    pub candidate: CandidateId,
    /// The registered name, by which the invigilator checks that it is the right person.
    pub name: String,
    pub roll: String,
    pub sitting: SittingId,
    /// The attempt's new deadline, in district time.
    pub deadline: Instant,
    /// The total minutes that staff have granted, for lost time and for a disability together.
    pub minutes: u32,
    /// How many of those `minutes` compensate for lost time or came with a reopening, as opposed to an entitlement.
    #[serde(default)]
    pub lost: u32,
    /// Whether the attempt already had this time before the request.
    pub already: bool,
    /// The details of the change. `None` in the reply of a node of version 0.4.
    #[serde(flatten)]
    pub gain: Option<Gain>,
}

/// The effect of a request on one candidate's time.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Gain {
    /// The time that the request added, now or when it was first sent. It is 0 only if the candidate already had the
    /// requested total.
    pub added_ms: u32,
    /// The time that staff had granted before the request, counting only the requested kind: lost time or entitlement.
    pub had_ms: u32,
    /// The breakdown of the candidate's total time afterwards.
    pub time: TimeParts,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NotExtended {
    pub candidate: CandidateId,
    /// The reason, as a sentence for the invigilator.
    pub why: String,
    /// The reason as a slug, for which the hall page has a translated text.
    #[serde(default)]
    pub kind: String,
}

const NOT_BEGUN: &str = "not-begun";
const HANDED_IN: &str = "handed-in";

impl Service {
    /// Grants more time. Candidates who cannot get it are listed in the result, and do not make the request fail.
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
        // The note raises an alarm for the board. A test has the entries in the attempts.
        let is_noted = !form.preview && caller.test().is_none();
        let granted = self.run_to_completion("extension", async move {
            let answer = service.grant_all(&author, &form).await;
            if is_noted {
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

    /// Extends one candidate's attempt. Among the sittings that `form` selects, only the latest one that they have
    /// begun is extended.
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
        extra_permille: catalogue.listing(sitting, who).candidate.extra_permille,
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

/// Logs one incident that tells the centre about the extension. A note's length is limited, but each candidate's entry
/// has the full reason.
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
