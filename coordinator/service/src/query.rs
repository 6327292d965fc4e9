//! Converts the state into the ops API's types. These are pure reads. Handlers call them under the state's lock, so
//! each does only as much work as its arguments call for.

pub(crate) mod halls;
mod labels;
mod listed;
mod recent;
pub(crate) mod shortfalls;
mod sittings;

use ops_api::{AttemptRow, LogRow, NodeRow, PaperRow, ResponseRow, SignedHead, SubmissionRow};
use protocol::{
    ids::{CandidateId, DistrictId, ItemNo, LogId},
    merge::{LatePolicy, MergedAttempt, Register},
    time::Instant,
};
use state::{Act, State};

pub(crate) use self::sittings::{
    counted_sittings, district_terms, is_counted, lost_sittings, sitting, sittings,
};
pub(crate) use self::{
    labels::{full_title, label},
    listed::Listed,
    recent::Recent,
};

/// The maximum number of candidates that are read while holding the state's lock, so that applying Raft entries is
/// never delayed for long.
pub const CANDIDATES_AT_ONCE: usize = 500;

/// The most candidates that are still scanned in full. Scanning more takes many seconds, because most are on
/// disk.
const WALKED_WHOLE_MAX: usize = 1_000_000;

const RECENT_MS: i64 = 180 * 86_400_000;

/// Describes `act` for people to read now, with its times in the installation's zone.
pub(crate) fn describe_act(state: &State, act: &Act) -> String {
    state.zone().restate(&state.describe(act))
}

/// Returns the candidates that searches and hall sheets consider. That is everybody, except that a very large installation
/// leaves out exams that are long over.
pub(crate) fn current_candidates(state: &State, now: Instant) -> Vec<CandidateId> {
    if state.candidate_count() + state.exam_people_count() <= WALKED_WHOLE_MAX {
        state.candidate_ids()
    } else {
        state.candidate_ids_since(now.plus_ms(-RECENT_MS))
    }
}

/// Returns a district's name, or its number if the district is unknown.
pub fn district_name(state: &State, id: DistrictId) -> String {
    state
        .district(id)
        .map_or_else(|| id.to_string(), |row| row.name.clone())
}

/// Lists all nodes. Those that have not joined yet have empty addresses.
pub(crate) fn nodes(state: &State) -> Vec<NodeRow> {
    let row = |(id, row): (protocol::ids::NodeId, &state::NodeRow)| NodeRow {
        id: id.0,
        name: row.name.clone(),
        district: district_name(state, row.district),
        venue: state
            .site_of_node(id)
            .and_then(|site| state.venue_name(site))
            .map(str::to_owned),
        link_address: row
            .contact
            .as_ref()
            .map_or_default(|contact| contact.link_address.clone()),
        candidate_url: row
            .contact
            .as_ref()
            .map_or_default(|contact| contact.candidate_url.clone()),
    };
    state.nodes().map(row).collect()
}

pub(crate) fn papers(state: &State, is_wanted: impl Fn(protocol::ids::PaperRef) -> bool) -> Vec<PaperRow> {
    let row = |(paper, row): (protocol::ids::PaperRef, &state::PaperRow)| PaperRow {
        paper: paper.to_string(),
        title: row.title.clone(),
        items: row.outline.items.len() as u64,
        bytes: u64::from(row.bytes),
        blob: row.blob.to_string(),
        released: state.is_released(paper),
        key_version: row.key_version.0,
        release_at: state
            .schedule(paper)
            .filter(|_| !state.is_released(paper))
            .map(|row| row.at.0),
        withdrawn: state.withdrawal(paper).is_some(),
        is_test_over: is_test_over(state, paper),
        is_in_bank: state.is_in_bank(paper),
        draw: state.draw_of(paper),
    };
    let wanted = state.paper_refs().filter(|paper| is_wanted(*paper));
    wanted
        .filter_map(|paper| Some((paper, state.paper(paper)?)))
        .map(row)
        .collect()
}

/// Unlike [`State::ended_early`], this is also true for a paper that was replaced, because ending a test withdraws both.
fn is_test_over(state: &State, paper: protocol::ids::PaperRef) -> bool {
    state.withdrawal(paper).is_some_and(|withdrawal| {
        let mut all = state.sittings_on(paper).flat_map(|one| state.all_terms(one));
        all.any(|terms| {
            terms.opens() <= withdrawal.at && terms.exam.and_then(|exam| state.slips_since(exam)).is_some()
        })
    })
}

pub(crate) fn logs(state: &State) -> Vec<LogRow> {
    state.watermarks().map(|(log, _)| log_row(state, log)).collect()
}

fn log_row(state: &State, log: LogId) -> LogRow {
    let counts = state.log_counts(&log);
    LogRow {
        log: log.to_string(),
        node: log.node.0,
        name: state.node(log.node).map_or_default(|row| row.name.clone()),
        sequence: counts.watermark.sequence.0,
        hash: counts.watermark.hash.to_string(),
        frames: counts.frames,
        answered: counts.answered,
        unreadable: counts.unreadable,
        forks: counts.forks,
        signed_head: state.signed_head(&log).map(|signed| SignedHead {
            sequence: signed.checkpoint.head.sequence.0,
            hash: signed.checkpoint.head.hash.to_string(),
            at: signed.checkpoint.at.0,
        }),
    }
}

/// Converts an attempt to a row, including its answers. The caller must hide those answers while
/// [`State::are_answers_sealed`] is true.
pub(crate) fn attempt_row(candidate: CandidateId, attempt: &MergedAttempt) -> AttemptRow {
    let submission = attempt.submission().map(|submitted| SubmissionRow {
        id: hex::encode(submitted.submission.id),
        by: submitted.submission.by,
        at: submitted.at.0,
        digest: submitted.submission.digest.to_string(),
        answered: submitted.submission.answered,
    });
    let aside = attempt.set_aside();
    let out_of_reach = &aside.before | &attempt.overtaken();
    let in_time = attempt.counting(LatePolicy::InTimeOnly);
    let counting = attempt.counting(LatePolicy::CountLate);
    let response = |item: &ItemNo| {
        let register = counting.register(*item)?;
        let place = |register: &Register| (register.epoch, register.seq);
        let is_late = in_time.register(*item).map(place) != Some(place(register));
        Some(response_row(*item, register, is_late))
    };
    AttemptRow {
        candidate,
        started: attempt.started.map(|start| start.at.0),
        deadline: attempt.deadline().map(|deadline| deadline.0),
        responses: attempt.items.keys().filter_map(response).collect(),
        submission,
        under_review: attempt.under_review().map(|item| item.0).collect(),
        digest: in_time.digest().to_string(),
        answered: in_time.responses().count() as u32,
        is_sealed: false,
        needs: protocol::needs::noted(attempt),
        answered_after: aside.after.iter().map(|item| item.0).collect(),
        answered_out_of_reach: out_of_reach.iter().map(|item| item.0).collect(),
    }
}

fn response_row(item: ItemNo, register: &Register, late: bool) -> ResponseRow {
    let content = register.decided();
    ResponseRow {
        item: item.0,
        epoch: register.epoch,
        seq: register.seq.0,
        response: content.and_then(|content| content.response.clone()),
        marked: content.is_some_and(|content| content.marked),
        late,
    }
}

pub(crate) fn policy_name(policy: LatePolicy) -> &'static str {
    match policy {
        LatePolicy::InTimeOnly => "in-time-only",
        LatePolicy::CountLate => "count-late",
    }
}

pub(crate) fn policy_of(count_late: bool) -> LatePolicy {
    if count_late {
        LatePolicy::CountLate
    } else {
        LatePolicy::InTimeOnly
    }
}
