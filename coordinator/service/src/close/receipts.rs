//! Verifies a candidate's receipt: whether it is genuine, whether the centre stores the submission, and whether the
//! score was computed from exactly those responses.

mod later;

use ops_api::{LaterAnswerStatus, ReceiptAnswer, machines::logs::CheckReceipt};
use protocol::{
    cluster::SignedEndorsement,
    hash::Hash,
    merge::{LatePolicy, MergedAttempt},
    receipt::{Receipt, SignedReceipt},
};

use self::later::LaterAnswers;
use crate::{
    Caller, Handler, Service, ServiceError, access::running_rounds, blocking, mark::stored_scores::warnings,
    query::policy_name, verdicts,
};

impl Handler for CheckReceipt {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let signed = self.body.receipt.signed();
        let signed = signed
            .ok_or_else(|| ServiceError::bad_request("log or signature of the receipt cannot be read"))?;
        let endorsement = self.body.receipt.signed_endorsement();
        let (reader, receipt) = (service.clone(), signed.receipt.clone());
        let look = move || {
            let contradicted = reader.centre.contradicts(receipt.log, receipt.checkpoint)?;
            let attempts = reader.centre.load_blocking(receipt.attempt.sitting)?;
            let later = LaterAnswers::find(&reader, &attempts, &receipt)?;
            Ok::<_, ServiceError>((contradicted, attempts, later))
        };
        let (contradicted, attempts, later) = blocking::run(look).await??;
        let mut answer = attempts.read(|state, attempts| {
            let admitted = later
                .admitted
                .clone()
                .filter(|one| is_handed_in(one, &signed.receipt));
            let attempt = admitted.or_else(|| attempts.get(signed.receipt.attempt.candidate));
            answer(
                state,
                attempt,
                (&signed, endorsement.as_ref()),
                contradicted,
                &later,
                service.now(),
            )
        });
        if let Some(set) = service
            .centre
            .read(|state| state.current_scores(attempts.sitting()))
        {
            if verdicts::require_open(&service, &caller, [set.sitting].into())
                .await
                .is_ok()
            {
                answer.warnings = warnings::of_set(&service, set).await?;
            } else {
                answer.total = None;
            }
        }
        Ok(answer)
    }
}

/// Builds the verdict on a receipt. `contradicted` is true if the centre's copy of the log reaches the receipt's
/// checkpoint and disagrees with it.
fn answer(
    state: &state::State,
    attempt: Option<MergedAttempt>,
    (signed, endorsement): (&SignedReceipt, Option<&SignedEndorsement>),
    contradicted: bool,
    later: &LaterAnswers,
    now: protocol::time::Instant,
) -> ReceiptAnswer {
    let receipt = &signed.receipt;
    let mut differences = Vec::new();
    let genuine = is_endorsed(state, signed, endorsement) || is_genuine(state, signed, &mut differences);
    let is_sealed = running_rounds::are_answers_sealed(state, receipt.attempt.sitting, now);
    // While answers are sealed, compare only genuine receipts. A forged one could be used to test a guess at somebody's
    // answers.
    let may_compare = genuine || !is_sealed;
    let attempt = attempt.filter(|_| may_compare);
    let held = may_compare && is_held(state, attempt.as_ref(), receipt, contradicted, &mut differences);
    let attempt = attempt.map(|one| state.under_final_hand_in(receipt.attempt, &one).unwrap_or(one));
    let held_digest = attempt
        .as_ref()
        .map(|attempt| attempt.digest(LatePolicy::InTimeOnly));
    if held && held_digest != Some(receipt.digest) {
        differences.extend(attempt.as_ref().and_then(|one| why_not_in_force(one, receipt)));
    }
    let handed_in =
        attempt.filter(|attempt| is_handed_in(attempt, receipt) || has_grace(state, attempt, receipt));
    let expected = |policy| {
        let counting = handed_in.as_ref().map(|attempt| attempt.digest(policy));
        counting.unwrap_or(receipt.digest)
    };
    let now = "the responses that the main server holds now";
    let in_time = expected(LatePolicy::InTimeOnly);
    if !is_sealed {
        differs(now, held_digest, in_time, &mut differences);
    } else if held_digest.is_some_and(|digest| digest != in_time) {
        differences.push(format!("{now} are not those of the receipt"));
    }
    // Ignore scores while the answers are sealed. A sitting that an exam adopted can have scores before it is closed.
    let set = state
        .current_scores(receipt.attempt.sitting)
        .filter(|_| !is_sealed);
    let score = set.and_then(|set| state.score(set, receipt.attempt.candidate));
    if set.is_some() && score.is_none() {
        differences.push("the sitting is scored, but this candidate has no score".to_owned());
    }
    let by_sheet = set.is_none() && state.is_closed(receipt.attempt.sitting);
    let (policy, scored_digest) = match set {
        Some(set) => (set.policy, score.map(|score| score.digest)),
        None if by_sheet => on_sheet(state, receipt, later, &mut differences),
        None => (LatePolicy::InTimeOnly, None),
    };
    differs(
        scored_words(policy, later),
        scored_digest,
        expected(policy),
        &mut differences,
    );
    let is_scored = (by_sheet || set.is_some()) && !later.any(LaterAnswerStatus::UnderReview);
    let besides = handed_in
        .iter()
        .flat_map(|attempt| attempt.counting(policy).besides());
    ReceiptAnswer {
        genuine,
        held,
        scored_from_it: is_scored.then(|| scored_digest == Some(expected(policy))),
        receipt_digest: receipt.digest.to_string(),
        held_digest: held_digest
            .filter(|_| !is_sealed)
            .map(|digest| digest.to_string()),
        scored_digest: scored_digest.map(|digest| digest.to_string()),
        total: score.map(|score| score.total.clone()),
        differences,
        counts_besides: besides.map(|item| item.0).collect(),
        later_answers: if may_compare { later.rows() } else { Vec::new() },
        warnings: Vec::new(),
        policy: set.map(|set| policy_name(set.policy).to_owned()),
    }
}

/// Explains why another submission than the receipt's counts, or returns `None` if the attempt shows no reason.
fn why_not_in_force(attempt: &MergedAttempt, receipt: &Receipt) -> Option<String> {
    let why = if attempt.reopened.is_empty() {
        attempt.handed_in()?;
        "the exam had been handed in at another exam server, and that hand-in counts: check its receipt instead"
    } else {
        "the exam was opened again after this receipt: check the candidate's last receipt instead"
    };
    (!is_handed_in(attempt, receipt)).then(|| why.to_owned())
}

fn scored_words(policy: LatePolicy, later: &LaterAnswers) -> &'static str {
    match policy {
        _ if later.any(LaterAnswerStatus::Counts) => {
            "the responses that were scored (officers chose a later answer)"
        }
        LatePolicy::CountLate => "the responses that were scored (late ones counted)",
        LatePolicy::InTimeOnly => "the responses that were scored",
    }
}

/// Returns the late policy and the responses' digest from the candidate's signed answer sheet. Exams have no stored
/// scores, because their results are computed from the sheets.
fn on_sheet(
    state: &state::State,
    receipt: &Receipt,
    later: &LaterAnswers,
    differences: &mut Vec<String>,
) -> (LatePolicy, Option<Hash>) {
    let Some(attempt) = state.sheet_attempt(receipt.attempt) else {
        differences.push("the exam is closed, but no signed answer sheet has this attempt".to_owned());
        return (LatePolicy::InTimeOnly, None);
    };
    (attempt.policy(), Some(attempt.digest_choosing(&later.chosen)))
}

/// Returns whether the receipt is for the submission in force, and a person handed that submission in with its answers
/// recorded. All of those answers then count.
fn is_handed_in(attempt: &MergedAttempt, receipt: &Receipt) -> bool {
    let standing = attempt.submission().map(|standing| standing.submission.digest);
    attempt.handed_in().is_some() && standing == Some(receipt.digest)
}

/// Returns whether the receipt is for the submission in force in an unsupervised test, where answers count that arrive
/// after the deadline's receipt.
fn has_grace(state: &state::State, attempt: &MergedAttempt, receipt: &Receipt) -> bool {
    let standing = attempt.submission().map(|standing| standing.submission.digest);
    state.is_unsupervised_sitting(receipt.attempt.sitting) && standing == Some(receipt.digest)
}

/// Returns whether this cluster has endorsed the key that signed the receipt. After a restore, the state may lack that
/// node, or have another under its id.
fn is_endorsed(
    state: &state::State,
    signed: &SignedReceipt,
    endorsement: Option<&SignedEndorsement>,
) -> bool {
    let both = endorsement.zip(state.evidence_keys());
    both.is_some_and(|(endorsement, keys)| signed.check(endorsement, &keys.public).is_ok())
}

fn is_genuine(state: &state::State, signed: &SignedReceipt, differences: &mut Vec<String>) -> bool {
    let node = signed.receipt.log.node;
    let contact = state.node(node).and_then(|row| row.contact.as_ref());
    match contact {
        Some(contact) if signed.is_signed_by(&contact.signing_key) => true,
        Some(_) => {
            differences.push(format!("the receipt is not what exam server {node} signed"));
            false
        }
        None => {
            differences.push(format!("exam server {node} is not of this main server"));
            false
        }
    }
}

/// Returns whether the centre stores both the receipt's submission and the log frame that the receipt is bound to. If
/// not, appends the reason to `differences`.
fn is_held(
    state: &state::State,
    attempt: Option<&MergedAttempt>,
    receipt: &Receipt,
    contradicted: bool,
    differences: &mut Vec<String>,
) -> bool {
    let watermark = state.watermark(&receipt.log);
    if watermark.sequence < receipt.checkpoint.sequence {
        differences.push(format!(
            "the main server holds log {} only up to sequence {}, the receipt is at {}: it is not delivered yet",
            receipt.log, watermark.sequence, receipt.sequence
        ));
        return false;
    }
    if contradicted {
        differences.push(format!(
            "the frame that the receipt is bound to is not in log {} as the main server holds it",
            receipt.log
        ));
        return false;
    }
    let is_there = attempt.is_some_and(|attempt| {
        let mut submissions = attempt.submissions.values();
        submissions.any(|submitted| submitted.submission.digest == receipt.digest)
    });
    if !is_there {
        differences.push("no submission with the receipt's digest is held for this candidate".to_owned());
    }
    is_there
}

fn differs(what: &str, digest: Option<Hash>, expected: Hash, differences: &mut Vec<String>) {
    if let Some(digest) = digest.filter(|digest| *digest != expected) {
        differences.push(format!(
            "{what} have the digest {digest}; by the receipt it is {expected}"
        ));
    }
}
