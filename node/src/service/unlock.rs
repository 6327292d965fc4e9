//! Unlocking: an invigilator lets another device continue a candidate's exam, once.

use protocol::{
    ids::{AttemptKey, CandidateId, SittingId},
    time::Instant,
};
use serde::{Deserialize, Serialize};

use super::{
    Caller, Error, Operation, Service,
    lookup::{exams_of, none_open},
};
use crate::{
    attempts::{AttemptTable, Attempts, DeviceNumber, Failure, NotUnlocked, state::AttemptState},
    feed::Catalogue,
};

#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct UnlockForm {
    pub candidate: CandidateId,
    /// The sitting, which an invigilator must name. With `None`, all of the candidate's open attempts are unlocked.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sitting: Option<SittingId>,
    /// The waiting device to unlock for. It is required if several devices are waiting.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub device: Option<DeviceNumber>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct UnlockReply {
    pub candidate: CandidateId,
    /// The registered name, by which the invigilator checks that it is the right person.
    pub name: String,
    pub roll: String,
    /// The attempts that were unlocked. There is usually only one.
    pub unlocked: Vec<UnlockedAttempt>,
}

/// An attempt that another device may take over.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct UnlockedAttempt {
    pub sitting: SittingId,
    pub title: String,
    /// When the unlock expires, in district time.
    pub until: Instant,
    /// When the last answer arrived. Answers given since then may exist only on the previous device.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_answer: Option<Instant>,
}

impl Service {
    /// Unlocks the candidate's open attempts for another device, and notes that in the log.
    pub async fn unlock(&self, caller: &Caller, form: &UnlockForm) -> Result<UnlockReply, Error> {
        self.authorize(caller, form.sitting, &[form.candidate])?;
        self.admit(caller, Operation::Unlock)?;
        let author = caller.author();
        let unlock = |key, device| self.deps.attempts.unlock_for(key, device, &author);
        let answer = unlocked(
            &self.deps.feed.catalogue(),
            self.deps.attempts.table(),
            form,
            unlock,
        )
        .await?;
        // The note raises an alarm for the board. A test has the entry in the attempt.
        if caller.test().is_none() {
            note(&self.deps.attempts, &answer, author.request.record_id().0).await;
        }
        Ok(answer)
    }
}

/// Calls `unlock` for each of the candidate's attempts that `form` selects, and fails if none could be unlocked.
/// `unlock` returns the time at which the unlock expires.
async fn unlocked<F: Future<Output = Result<Instant, Failure<NotUnlocked>>>>(
    catalogue: &Catalogue,
    table: &AttemptTable,
    form: &UnlockForm,
    unlock: impl Fn(AttemptKey, Option<DeviceNumber>) -> F,
) -> Result<UnlockReply, Error> {
    let (candidate, sittings) = exams_of(catalogue, table, form.candidate, form.sitting)?;
    let mut unlocked = Vec::new();
    let mut refused = Vec::new();
    let mut unclear = None;
    for sitting in sittings {
        let key = AttemptKey {
            sitting: sitting.id,
            candidate: candidate.id,
        };
        match unlock(key, form.device).await {
            Ok(until) => unlocked.push(UnlockedAttempt {
                sitting: sitting.id,
                title: sitting.title.clone(),
                until,
                last_answer: table
                    .get(key)
                    .and_then(|slot| slot.read(AttemptState::last_answer)),
            }),
            Err(Failure::Log(error)) => return Err(error.into()),
            Err(Failure::Refused(why @ (NotUnlocked::SeveralWait { .. } | NotUnlocked::NotWaiting(_)))) => {
                let name = candidate.name.clone();
                unclear = Some(Error::NotUnlocked(candidate.id, name, why.to_string()));
            }
            Err(why) => refused.push(format!("sitting {}: {why}", sitting.id)),
        }
    }
    if unlocked.is_empty() {
        return Err(unclear.unwrap_or_else(|| none_open(candidate, refused.join("; "))));
    }
    Ok(UnlockReply {
        candidate: candidate.id,
        name: candidate.name.clone(),
        roll: candidate.roll.clone(),
        unlocked,
    })
}

/// Logs an incident about the unlock, which reaches the centre with the log.
async fn note(attempts: &Attempts, answer: &UnlockReply, id: u64) {
    let sittings: Vec<String> = answer
        .unlocked
        .iter()
        .map(|one| one.sitting.to_string())
        .collect();
    let (candidate, sittings) = (answer.candidate, sittings.join(", "));
    tracing::warn!(%candidate, %sittings, "an exam was unlocked for another device");
    let note = format!(
        "the exam of candidate {candidate} (sitting {sittings}) was unlocked at this exam server for another device"
    );
    if let Err(error) = attempts.note_incident(&note, id).await {
        tracing::error!(%candidate, %error, "the unlocking of an exam could not be noted in the log");
    }
}

#[cfg(test)]
mod tests {
    use protocol::{
        exam::{EntrantsPage, ExamId, batch_of},
        feed::{Document, FeedEntry},
        hash::Hash,
        ids::{DistrictId, NodeId, PaperId, PaperRef, PaperVersion, Revision},
        roster::Candidate,
        sitting::Sitting,
    };

    use super::*;
    use crate::feed::{Feed, tests::entrant};

    const UNTIL: Instant = Instant(600_000);

    fn sitting(id: u32, exam: &str) -> Document {
        Document::Sitting(Sitting {
            id: SittingId(id),
            title: "Morning".into(),
            paper: PaperRef {
                paper: PaperId(1),
                version: PaperVersion(1),
            },
            opens: Instant(0),
            closes: Instant(1),
            duration_ms: 1,
            districts: vec![DistrictId(1)],
            batch: batch_of(exam),
            order_secret: Hash::ZERO,
        })
    }

    fn list(id: u32, exam: &str) -> Document {
        let candidate = Candidate {
            id: CandidateId(id),
            district: DistrictId(1),
            name: "Kolhapur Satara".into(),
            roll: "M-1".into(),
            batch: String::new(),
            extra_permille: 0,
            code_hash: Hash::ZERO,
        };
        Document::Entrants(EntrantsPage::new(ExamId::of(exam), 0, vec![entrant(candidate)]))
    }

    /// Runs an unlock against a test catalogue. Candidate 5 has two sittings, of which the second is open. Candidate
    /// 6 is in an exam without a sitting.
    fn ask(candidate_no: u32, named: Option<u32>) -> Result<UnlockReply, String> {
        ask_for(candidate_no, named, None)
    }

    fn ask_for(candidate_no: u32, named: Option<u32>, device: Option<u16>) -> Result<UnlockReply, String> {
        let documents = [
            list(5, "one"),
            list(5, "two"),
            list(6, "three"),
            sitting(1, "one"),
            sitting(2, "two"),
        ];
        let entries = documents.map(|document| FeedEntry {
            revision: Revision(1),
            document,
        });
        let directory = tempfile::tempdir().unwrap();
        let feed = Feed::open(directory.path()).unwrap();
        feed.store(entries.into()).unwrap();
        let catalogue = feed.catalogue();
        let unlock = |key: AttemptKey, number: Option<DeviceNumber>| match key.sitting {
            SittingId(2) if number.is_some() => Err(NotUnlocked::SeveralWait { count: 2 }),
            SittingId(2) => Ok(UNTIL),
            _ => Err(NotUnlocked::HandedIn),
        };
        let form = UnlockForm {
            candidate: CandidateId(candidate_no),
            sitting: named.map(SittingId),
            device: device.map(DeviceNumber),
        };
        let unlock = |key, number| std::future::ready(unlock(key, number).map_err(Failure::Refused));
        futures::FutureExt::now_or_never(unlocked(&catalogue, &AttemptTable::new(NodeId(1)), &form, unlock))
            .unwrap()
            .map_err(|refusal| refusal.to_string())
    }

    #[test]
    fn the_open_exam_of_a_candidate_is_unlocked_and_what_cannot_be_says_why() {
        for named in [None, Some(2)] {
            let answer = ask(5, named).unwrap();
            assert_eq!(
                (answer.name.as_str(), answer.roll.as_str()),
                ("Kolhapur Satara", "M-1")
            );
            let unlocked = UnlockedAttempt {
                sitting: SittingId(2),
                title: "Morning".into(),
                until: UNTIL,
                last_answer: None,
            };
            assert_eq!(answer.unlocked, [unlocked]);
        }
        let refused = [
            (ask(5, Some(1)), "sitting 1: it was handed in"),
            (ask(5, Some(9)), "has no sitting 9"),
            (ask(6, None), "no sitting is planned"),
            (ask(7, None), "there is no candidate 7"),
            (
                ask_for(5, None, Some(421)),
                "was not unlocked: 2 devices wait for it",
            ),
        ];
        for (answer, words) in refused {
            let said = answer.unwrap_err();
            assert!(said.contains(words), "{said}");
        }
    }
}
