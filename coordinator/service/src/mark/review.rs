//! Lists answers that cannot be scored automatically, and records people's decisions on them. The list never shows the
//! right answer, because the decision is about what the candidate meant.

mod origins;

use cluster::raft::LoadedSitting;
use ops_api::{
    Decide, DecisionRow, ReviewAnswer, ReviewRow,
    mark::review::{DecideReview, ListReviews},
};
use papers::{
    AnswerKey, Marks,
    answer_key::{question_words, response_words},
    manual::Mark,
    scoring::needs_review,
};
use protocol::{
    ids::{AttemptKey, CandidateId, ItemNo, SittingId},
    merge::{LatePolicy, MergedAttempt, Register},
    paper::Paper,
    response::Response,
};
use state::{Command, NewDecision, Ruling, subject};

use self::origins::Origins;
use crate::{
    Caller, Handler, Service, ServiceError,
    access::approvals::countersign,
    blocking,
    lookup::{known_sitting, unknown_sitting},
    mark::sitting_key,
    prepare::papers::publish,
};

/// The number of hexadecimal digits in an answer's id. They are taken from the hash of the candidate's answers to the
/// item (`subject`), and only have to distinguish that hash's successive values.
const ID_DIGITS: usize = 6;

/// One candidate's answers to one item that need, or needed, a person's decision.
struct Case {
    attempt: AttemptKey,
    item: ItemNo,
    register: Register,
    /// Whether these answers count only when late answers are counted.
    is_late: bool,
}

/// Finds a sitting's review cases, using its latest answer key.
struct Reviewer {
    attempts: LoadedSitting,
    key: AnswerKey,
    /// The decrypted paper, or `None` if it is not released. A district may still have sat it, by opening it with
    /// officers' key shares.
    paper: Option<Paper>,
}

/// Lists all review cases of a sitting, including decided ones.
impl Handler for ListReviews {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let sitting = known_sitting(&service, self.sitting)?;
        let (caches, version) = (service.caches.clone(), service.report_version([sitting]));
        let work = move || {
            let reviewer = Reviewer::new(&service, sitting)?;
            let candidates = reviewer.attempts.read(|_, attempts| attempts.candidates());
            let cases: Vec<_> = candidates
                .into_iter()
                .flat_map(|candidate| reviewer.cases(candidate))
                .collect();
            let origins = origins_of(&service, sitting, &cases);
            Ok::<_, ServiceError>(cases.iter().map(|case| reviewer.row(case, &origins)).collect())
        };
        Ok(caches
            .reviews
            .get(sitting, version, async { blocking::run(work).await? })
            .await?
            .to_vec())
    }
}

/// Records a decision on one case, and returns the updated case.
impl Handler for DecideReview {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let request = self.body;
        let sitting = known_sitting(&service, self.sitting)?;
        let of = service.clone();
        let reviewer = blocking::run(move || Reviewer::new(&of, sitting)).await??;
        let (case, ruling) = reviewer.ruling(&request)?;
        let decision = NewDecision {
            subject: subject(&case.register),
            ruling,
            reason: request.reason.trim().to_owned(),
        };
        let command = Command::DecideReview {
            attempt: case.attempt,
            item: case.item,
            decision: decision.clone(),
        };
        countersign::propose(&service, &caller, command).await?;
        service
            .wait_until_applied(|state| {
                let made = state.decision(case.attempt, case.item, &case.register)?;
                (made.decision == decision).then_some(())
            })
            .await?;
        blocking::run(move || {
            reviewer.row(&case, &origins_of(&service, sitting, std::slice::from_ref(&case)))
        })
        .await
    }
}

/// Returns the cases of `candidates` that have several answers, as the list shows them. Blocks the thread.
pub(crate) fn disputes(
    service: &Service,
    sitting: SittingId,
    candidates: impl IntoIterator<Item = CandidateId>,
) -> Result<Vec<ReviewRow>, ServiceError> {
    let reviewer = Reviewer::new(service, sitting)?;
    let cases = candidates.into_iter().flat_map(|one| reviewer.cases(one));
    let cases: Vec<_> = cases.filter(|case| case.is_dispute() && !case.is_late).collect();
    let origins = origins_of(service, sitting, &cases);
    Ok(cases.iter().map(|case| reviewer.row(case, &origins)).collect())
}

/// Reads the origins of the answers in those of `cases` that have several. Blocks the thread.
fn origins_of(service: &Service, sitting: SittingId, cases: &[Case]) -> Origins {
    let disputes = cases.iter().filter(|case| case.is_dispute());
    Origins::read(
        service,
        sitting,
        &disputes.map(|case| case.attempt.candidate).collect(),
    )
}

impl Case {
    fn answer_id(&self, index: usize) -> String {
        let digits: String = subject(&self.register)
            .to_string()
            .chars()
            .take(ID_DIGITS)
            .collect();
        format!("{digits}-{}", index + 1)
    }

    fn is_dispute(&self) -> bool {
        self.register.decided().is_none()
    }
}

impl Reviewer {
    fn new(service: &Service, sitting: SittingId) -> Result<Self, ServiceError> {
        let paper = service.centre.read(|state| {
            let paper = state.sitting(sitting)?.paper;
            Some(state.is_released(paper).then_some(paper))
        });
        let released = paper.ok_or_else(|| unknown_sitting(sitting))?;
        Ok(Self {
            attempts: service.centre.load_counted_blocking(sitting)?,
            key: sitting_key::open(service, sitting, None)?,
            paper: released
                .map(|paper| publish::opened(service, paper))
                .transpose()?,
        })
    }

    /// Returns a candidate's cases under both policies for late answers, sorted by item.
    fn cases(&self, candidate: CandidateId) -> Vec<Case> {
        let sitting = self.attempts.sitting();
        let mut cases: Vec<Case> = Vec::new();
        let merged = self.attempts.read(|_, attempts| attempts.get(candidate));
        for policy in [LatePolicy::InTimeOnly, LatePolicy::CountLate] {
            let decided = self.attempts.read(|state, attempts| {
                state.decided_items(AttemptKey { sitting, candidate }).next()?;
                attempts.counting(candidate, policy)
            });
            // Check the attempt both before and after decisions are applied. A dispute (conflicting answers from two
            // devices) is visible only before, and the chosen answer may then be one that the key cannot judge.
            for attempt in merged.iter().chain(&decided) {
                for (item, register) in self.unscorable(attempt, policy) {
                    if !cases
                        .iter()
                        .any(|case| case.item == item && case.register == register)
                    {
                        cases.push(Case {
                            attempt: AttemptKey { sitting, candidate },
                            item,
                            register,
                            is_late: policy == LatePolicy::CountLate,
                        });
                    }
                }
            }
        }
        cases.sort_by_key(|case| case.item);
        cases
    }

    /// Returns the attempt's items that need review. Conflicting answers to dropped and bonus items are included: they
    /// change no mark, but the reconciliation lists them until they are decided.
    ///
    /// Only the key common to all mediums is used. If just one medium's own QTI rules cannot judge an answer, that
    /// answer is not listed, although it blocks the result.
    fn unscorable(&self, attempt: &MergedAttempt, policy: LatePolicy) -> Vec<(ItemNo, Register)> {
        let counting = attempt.counting(policy);
        let unscorable = self.key.items.iter().filter_map(|(item, key)| {
            let register = counting.register(*item)?;
            needs_review(key, register).then(|| (*item, register.clone()))
        });
        unscorable.collect()
    }

    fn ruling(&self, request: &Decide) -> Result<(Case, Ruling), ServiceError> {
        let (candidate, item) = (request.candidate, request.item);
        let mut cases = self.cases(candidate);
        cases.retain(|case| case.item == item);
        if cases.is_empty() {
            return Err(ServiceError::not_found(format!(
                "candidate {candidate} has no answer to question {item} that waits for a decision; look at the list of answers under review"
            )));
        }
        let (case, index) = chosen(cases, request.answer.as_deref())?;
        let max = self.max(item);
        let ruling = match (case.is_dispute(), request.marks.as_deref()) {
            (true, None) => Ruling::Answer(index),
            (true, Some(_)) => {
                return Err(ServiceError::bad_request(
                    "this question has different answers: name the one that counts, and the key gives the marks",
                ));
            }
            (false, marks) => {
                let marks = marks.and_then(|marks| marks.trim().parse::<Marks>().ok());
                let marks = marks.filter(|marks| *marks <= max).ok_or_else(|| {
                    ServiceError::bad_request(format!(
                        "the key cannot judge this answer: give it marks from 0 to {max}"
                    ))
                })?;
                Ruling::Marks(Mark { marks, out_of: max }.to_string())
            }
        };
        Ok((case, ruling))
    }

    fn max(&self, item: ItemNo) -> Marks {
        self.key.items.get(&item).map_or(Marks::ZERO, |key| key.marks)
    }

    fn row(&self, case: &Case, origins: &Origins) -> ReviewRow {
        let worded = self.paper.as_ref().and_then(|paper| {
            let item = paper.items.iter().find(|item| item.no == case.item)?;
            Some((item, paper.languages.as_slice()))
        });
        let words = |response: &Response| match worded {
            Some((item, languages)) => response_words(item, response, languages),
            None => serde_json::to_string(response).unwrap_or_default(),
        };
        let answers = case.register.versions.iter().enumerate().map(|(index, version)| {
            let (candidate, response) = (case.attempt.candidate, version.content.response.as_ref());
            let saved = origins.saved(candidate, (case.item, response));
            let (at, device) = saved.unwrap_or((version.at, version.content.device));
            ReviewAnswer {
                id: case.answer_id(index),
                response: response.cloned(),
                words: response.map_or_else(|| "no answer".to_owned(), words),
                device: device.0,
                at: at.0,
                late: case.is_late,
                handed_in: origins.is_handed_in(candidate, (case.item, response)),
            }
        });
        let made = self
            .attempts
            .read(|state, _| state.decision(case.attempt, case.item, &case.register).cloned());
        ReviewRow {
            candidate: case.attempt.candidate,
            item: case.item,
            question: worded.map_or_default(|(item, languages)| question_words(item, languages)),
            max: self.max(case.item).to_string(),
            answers: answers.collect(),
            decision: made.map(|made| {
                let (index, marks) = match made.decision.ruling {
                    Ruling::Answer(index) => (index.into(), None),
                    Ruling::Marks(stored) => {
                        let shown =
                            Mark::parse(&stored, |_| None).and_then(|mark| mark.shown(self.max(case.item)));
                        (0, shown.map(|marks| marks.to_string()))
                    }
                };
                DecisionRow {
                    answer: case.answer_id(index),
                    marks,
                    reason: made.decision.reason,
                    by: made.by,
                    at: made.at.0,
                }
            }),
        }
    }
}

/// Returns the case that contains the answer `id`, and the answer's index in it. `id` may be `None` if the item has
/// only one answer.
fn chosen(mut cases: Vec<Case>, id: Option<&str>) -> Result<(Case, u8), ServiceError> {
    let answers: Vec<(String, usize, u8)> = cases
        .iter()
        .enumerate()
        .flat_map(|(place, case)| {
            let indices = (0..).zip(&case.register.versions);
            indices.map(move |(index, _): (u8, _)| (case.answer_id(index.into()), place, index))
        })
        .collect();
    let found = match (id, answers.as_slice()) {
        (None, [only]) => Some(only),
        (None, _) => None,
        (Some(id), _) => answers
            .iter()
            .find(|(known, ..)| known.eq_ignore_ascii_case(id.trim())),
    };
    let Some((_, place, index)) = found else {
        let ids: Vec<&str> = answers.iter().map(|(id, ..)| id.as_str()).collect();
        return Err(ServiceError::conflict(format!(
            "name the answer by its id in the list of answers under review; this question has {}",
            ids.join(", ")
        )));
    };
    Ok((cases.swap_remove(*place), *index))
}
