//! Extensions: an invigilator gives candidates more time than planned, for example after a power cut. Each attempt's records
//! say how much, and one note says why.

use std::{cmp::Reverse, collections::BTreeSet};

use futures::StreamExt;
use protocol::{
    hall::Act,
    ids::{AttemptKey, CandidateId, SittingId},
    time::Instant,
};
use serde::{Deserialize, Serialize};

use super::{
    Caller, Error, Operation, Service,
    lookup::{exams_of, none_open},
};
use crate::{
    attempts::{
        AttemptTable, Extension, Failure, eligibility,
        rules::{ExtendRefusal, MoreTime},
    },
    feed::Catalogue,
};

/// No exam is made longer by more.
pub const MINUTES_MAX: u16 = 240;

/// Candidates that are named in one request.
pub const CANDIDATES_MAX: usize = 2_000;

/// Attempts that wait for the disk at once: they share its syncs.
const AT_ONCE: usize = 64;

/// Who gets more time, and how much.
#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ExtendForm {
    /// The candidates; everybody whose exam is open in the sitting where none is named.
    pub candidates: Vec<CandidateId>,
    /// In which sitting; in the one that each began last where none is named.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sitting: Option<SittingId>,
    /// How much more than planned, in all, in minutes.
    pub minutes: u16,
    /// Whether it is what the candidates are entitled to, for a disability, and not what was lost. The two add up.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub entitled: bool,
    /// The reason, for the record.
    pub why: String,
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
}

/// A candidate whose time is as it was.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NotExtended {
    /// The candidate who did not get more time.
    pub candidate: CandidateId,
    /// The reason, as a sentence for the invigilator.
    pub why: String,
}

/// The same, with what tells whether it is a failure where everybody is meant.
struct Refused {
    what: NotExtended,
    by: Option<ExtendRefusal>,
}

impl Service {
    /// Grants more time. Candidates who cannot get it are listed in the result; they do not fail the others.
    pub async fn extend(&self, caller: &Caller, form: ExtendForm) -> Result<ExtendReply, Error> {
        check(&form).map_err(Error::Invalid)?;
        self.authorize(caller, form.sitting, &form.candidates)?;
        self.admit(caller, Operation::Extend)?;
        if let Some(sitting) = form.sitting
            && self.deps.feed.catalogue().is_closed(sitting)
        {
            return Err(Error::Closed(sitting));
        }
        let (service, caller) = (self.clone(), caller.clone());
        let granted = self.run_to_completion("extension", async move {
            let answer = grant(&service, &caller, &form).await;
            note(&service, &form, &answer).await;
            answer
        });
        let answer = granted.await.ok_or(Error::Stopping)?;
        if answer.extended.is_empty() && answer.refused.is_empty() {
            return Err(Error::NobodyToExtend);
        }
        Ok(answer)
    }
}

async fn grant(service: &Service, caller: &Caller, form: &ExtendForm) -> ExtendReply {
    let (catalogue, attempts) = (service.deps.feed.catalogue(), &service.deps.attempts);
    let everybody = form.candidates.is_empty();
    let asked: BTreeSet<CandidateId> = if everybody {
        let sitting = form.sitting.and_then(|sitting| catalogue.sittings.get(&sitting));
        let theirs = sitting.map(|sitting| eligibility::candidates_of(&catalogue, attempts.table(), sitting));
        theirs.into_iter().flatten().collect()
    } else {
        form.candidates.iter().copied().collect()
    };
    let author = &caller.author();
    let extend = |key, more| async move {
        let extension = attempts.extend(key, &more).await?;
        // The page's first try may have given the time at a node that died before it wrote who did.
        if !extension.already || caller.hall().is_some() {
            let act = Act::MoreTime {
                minutes: form.minutes,
                entitled: form.entitled,
                why: form.why.trim().into(),
            };
            attempts.write_entry(key, author, act).await?;
        }
        Ok(extension)
    };
    let each = asked
        .into_iter()
        .map(|candidate| extended(&catalogue, attempts.table(), form, candidate, extend));
    let outcomes: Vec<_> = futures::stream::iter(each).buffered(AT_ONCE).collect().await;
    let mut answer = ExtendReply {
        extended: Vec::new(),
        refused: Vec::new(),
        not_begun: 0,
    };
    for outcome in outcomes {
        match outcome {
            Ok(extended) => answer.extended.push(extended),
            Err(refused) => match refused.by {
                Some(ExtendRefusal::NotBegun) if everybody => answer.not_begun += 1,
                Some(ExtendRefusal::HandedIn) if everybody => {}
                _ => answer.refused.push(refused.what),
            },
        }
    }
    answer
}

fn check(form: &ExtendForm) -> Result<(), String> {
    if !(1..=MINUTES_MAX).contains(&form.minutes) {
        return Err(format!("grant 1 to {MINUTES_MAX} minutes"));
    }
    if form.candidates.len() > CANDIDATES_MAX {
        return Err(format!("name at most {CANDIDATES_MAX} candidates at once"));
    }
    if form.candidates.is_empty() && form.sitting.is_none() {
        return Err("name the candidates, or the sitting in which everybody gets the time".into());
    }
    if form.why.trim().is_empty() {
        return Err("say why: it is kept with the exam".into());
    }
    Ok(())
}

/// Extends the exam that a candidate began last, of those that are meant; `extend` does it with one attempt.
async fn extended<F>(
    catalogue: &Catalogue,
    table: &AttemptTable,
    form: &ExtendForm,
    candidate: CandidateId,
    extend: impl Fn(AttemptKey, MoreTime) -> F,
) -> Result<ExtendedAttempt, Refused>
where
    F: Future<Output = Result<Extension, Failure<ExtendRefusal>>>,
{
    let refused = |why: String, by| Refused {
        what: NotExtended { candidate, why },
        by,
    };
    let found = exams_of(catalogue, table, candidate, form.sitting);
    let (who, mut sittings) = found.map_err(|refusal| refused(refusal.to_string(), None))?;
    sittings.sort_by_key(|sitting| Reverse((sitting.opens, sitting.id)));
    let mut not_begun = Vec::new();
    for sitting in sittings {
        let key = AttemptKey {
            sitting: sitting.id,
            candidate,
        };
        if catalogue.is_closed(sitting.id) && table.has_begun(key) {
            return Err(refused(Error::Closed(sitting.id).to_string(), None));
        }
        let extra_ms = u32::from(form.minutes) * 60_000;
        let more = if form.entitled {
            MoreTime::Entitled(
                extra_ms,
                Box::new(catalogue.amendment(sitting.id).time.without_late_start(sitting)),
            )
        } else {
            MoreTime::Lost(extra_ms)
        };
        match extend(key, more).await {
            Ok(extension) => {
                return Ok(ExtendedAttempt {
                    candidate,
                    name: who.name.clone(),
                    roll: who.roll.clone(),
                    sitting: sitting.id,
                    deadline: extension.deadline,
                    minutes: extension.extra_ms / 60_000,
                    lost: extension.lost_ms / 60_000,
                    already: extension.already,
                });
            }
            Err(Failure::Refused(why @ ExtendRefusal::NotBegun)) => {
                not_begun.push(format!("sitting {}: {why}", sitting.id));
            }
            // This is the one that is meant, and none before it.
            Err(failure) => {
                let by = match &failure {
                    Failure::Refused(why) => Some(*why),
                    Failure::Log(_) => None,
                };
                return Err(refused(format!("sitting {}: {failure}", sitting.id), by));
            }
        }
    }
    let why = none_open(who, not_begun.join("; ")).to_string();
    Err(refused(why, Some(ExtendRefusal::NotBegun)))
}

/// Why there was more time stays in the log and reaches the centre with it.
async fn note(service: &Service, form: &ExtendForm, answer: &ExtendReply) {
    let fresh = answer.extended.iter().filter(|extended| !extended.already);
    let candidates: Vec<String> = fresh.map(|extended| extended.candidate.to_string()).collect();
    if candidates.is_empty() {
        return;
    }
    let (minutes, count, why) = (form.minutes, candidates.len(), form.why.trim());
    tracing::warn!(minutes, candidates = count, "more time was granted");
    let what = if form.entitled {
        " that they are entitled to"
    } else {
        ""
    };
    let note = format!(
        "{minutes} minutes more than planned{what} were granted at this node, because: {why}; to {count} candidates: {}",
        candidates.join(", ")
    );
    if let Err(error) = service.deps.attempts.note_incident(&note, rand::random()).await {
        tracing::error!(%error, "why there was more time could not be noted in the log");
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use protocol::{
        hash::Hash,
        ids::{DistrictId, NodeId, PaperId, PaperRef, PaperVersion},
        roster::Candidate,
        sitting::Sitting,
    };

    use super::*;

    const WHO: CandidateId = CandidateId(5);

    /// Three sittings of one day, in their order.
    fn day() -> Catalogue {
        let sitting = |id: u32| {
            let sitting = Sitting {
                id: SittingId(id),
                title: String::new(),
                paper: PaperRef {
                    paper: PaperId(1),
                    version: PaperVersion(1),
                },
                opens: Instant(id.into()),
                closes: Instant(9),
                duration_ms: 1,
                districts: vec![DistrictId(1)],
                batch: String::new(),
                order_secret: Hash::ZERO,
            };
            (sitting.id, sitting)
        };
        let candidate = Candidate {
            id: WHO,
            district: DistrictId(1),
            name: "Kolhapur Satara".into(),
            roll: "M-1".into(),
            batch: String::new(),
            extra_permille: 0,
            code_hash: Hash::ZERO,
        };
        Catalogue {
            candidates: Arc::new([(WHO, candidate)].into()),
            sittings: [sitting(1), sitting(2), sitting(3)].into(),
            ..Catalogue::default()
        }
    }

    /// Gives five minutes where the second sitting stands as told; the third was not begun, the first could go on.
    async fn ask(second: Result<(), ExtendRefusal>) -> Result<SittingId, String> {
        let extend = |key: AttemptKey, more| {
            let refused = match key.sitting {
                SittingId(3) => Err(ExtendRefusal::NotBegun),
                SittingId(2) => second,
                _ => Ok(()),
            };
            let MoreTime::Lost(extra_ms) = more else {
                panic!("nobody is entitled to it");
            };
            let extended = refused.map(|()| Extension {
                deadline: Instant(7),
                extra_ms,
                lost_ms: 0,
                already: false,
            });
            std::future::ready(extended.map_err(Failure::Refused))
        };
        let form = ExtendForm {
            candidates: vec![WHO],
            sitting: None,
            minutes: 5,
            entitled: false,
            why: "a cut".into(),
        };
        let answer = extended(&day(), &AttemptTable::new(NodeId(1)), &form, WHO, extend).await;
        answer.map(|one| one.sitting).map_err(|refused| refused.what.why)
    }

    #[tokio::test]
    async fn the_exam_that_was_begun_last_is_meant_and_none_before_it() {
        assert_eq!(ask(Ok(())).await, Ok(SittingId(2)));
        let why = ask(Err(ExtendRefusal::HandedIn)).await.unwrap_err();
        assert_eq!(why, "sitting 2: the candidate has submitted it");
        assert_eq!(ask(Err(ExtendRefusal::NotBegun)).await, Ok(SittingId(1)));
    }
}
