//! Describes a command's subject for its audit entry, from the state after the command was applied. The text must
//! contain no secret and no candidate's answer.

use protocol::{
    amendment::LostChange,
    ids::{NodeId, SittingId},
    merge::LatePolicy,
    wire::join::Newcomer,
};

use crate::{
    SubjectCommand,
    model::{
        act::Act,
        command::{Command, Ruling},
        effects::Outcome,
        wording::{length, list, time},
    },
    state::State,
};

pub(super) fn of_act(state: &State, act: &Act) -> String {
    match act {
        Act::Schedule { at, .. } => format!("{act}: {}", time(*at)),
        Act::Resit(resit) => format!("{act}: {}", list(&resit.candidates)),
        Act::ChangeVenues(_, venues) => format!(
            "{act} at {}",
            list(venues.iter().map(|site| state.registry.place_name(*site)))
        ),
        Act::Subject(command) => command.rules().describe(state),
        _ => state.describe(act),
    }
}

#[rustfmt::skip]
pub(super) fn of(state: &State, command: &Command, outcome: &Outcome) -> String {
    let districts = |id| state.registry.district_names([id]);
    match (command, outcome) {
        (Command::Subject(command), _) => command.rules().describe(state),
        (_, Outcome::District(id)) => format!("district {id}, {}", districts(id)),
        (_, Outcome::Sitting(id)) => sitting(state, *id),
        (_, Outcome::Join(newcomer) | Outcome::Joined { newcomer, .. }) => match newcomer {
            Newcomer::Node(id) => node(state, *id),
            Newcomer::Coordinator(id) => format!("coordinator {id}"),
        },
        (Command::ImportCandidates { candidates } | Command::Enrol { candidates } | Command::EnrolPastWithdrawn { candidates }, Outcome::Candidates { added, changed, .. }) => {
            let numbers = candidates.iter().map(|one| one.id);
            let (first, last) = (numbers.clone().min().unwrap_or_default(), numbers.max().unwrap_or_default());
            format!("candidates {first} to {last}: {added} added, {changed} changed")
        }
        (Command::PublishPaper { title, blob, .. }, Outcome::Paper(paper)) => format!("paper {paper}, {title}, sealed as {blob}"),
        (Command::RecordScores { sitting, key_version, policy, .. }, Outcome::Scores { recorded }) => {
            let late = if *policy == LatePolicy::CountLate { "with" } else { "without" };
            format!("sitting {sitting}: {recorded} scores by version {key_version} of the key, {late} late answers")
        }
        (Command::AssignMarks { sitting, item, marker, .. }, Outcome::Marks { taken: count, .. })
        | (Command::WithdrawMarks { sitting, item, marker, .. }, Outcome::MarksWithdrawn { withdrawn: count, .. }) => {
            format!("sitting {sitting}, question {item}: {count} marks of {marker}")
        }
        (Command::SetTolerance { sitting, item, tolerance }, _) => format!("sitting {sitting}, question {item}: {tolerance}"),
        (Command::DecideReview { attempt, item, decision }, _) => match &decision.ruling {
            Ruling::Answer(index) => format!("{attempt}, question {item}: answer {} counts", u16::from(*index) + 1),
            Ruling::Marks(marks) => format!("{attempt}, question {item}: {marks} marks"),
        },
        (Command::Reopen { order, .. }, _) => order.attempt.to_string(),
        (Command::CorrectNames { sitting, .. }, _) => format!("sitting {sitting}"),
        (Command::CorrectKey { paper, .. } | Command::Release { paper, .. }, _) => format!("paper {paper}"),
        (Command::RemoveCandidate { candidate, .. } | Command::RestoreCandidate { candidate }, _) => format!("candidate {candidate}"),
        (Command::MoveLater { moves }, _) => list(moves.iter().map(|(id, to)| format!("candidate {id} to {}", districts(to)))),
        // Candidates' accessibility needs are too personal for a permanent log, so only the count is recorded.
        (Command::SetNeeds { candidates }, _) => format!("{} candidates", candidates.len()),
        (Command::SetChoices(choices), _) => format!("{} candidates", choices.len()),
        (Command::SetElectives(blob, _), _) => format!("sealed as {blob}"),
        (Command::SetSeats(seats), _) => format!("{} candidates", seats.len()),
        (Command::SetCoordinator { entry }, _) => format!("coordinator {} at {}", entry.id, entry.link_address),
        (Command::RemoveCoordinator { id }, _) => format!("coordinator {id}"),
        (Command::TakeBack { entry }, _) => node(state, entry.id),
        (Command::RemoveNode { node: id, .. } | Command::SetWebCertificate { node: id, .. }
        | Command::MoveNode { node: id, .. } | Command::MoveSharingPrivate { node: id, .. }, _) => node(state, *id),
        (Command::NoteLost { sittings }, _) => list(sittings.iter().map(|one| format!("sitting {}", one.id))),
        (Command::NoteLostChange(district, LostChange::Amendment(lost)), _) => format!("sitting {} in {}", lost.sitting, districts(district)),
        (Command::NoteLostChange(_, LostChange::Replacement(lost, _)), _) => format!("sitting {}", lost.id),
        (Command::SeeIncidents { ids }, _) => SubjectCommand::see_incidents(ids).rules().describe(state),
        (Command::NoteRefusal { subject, .. } | Command::ClaimProblem { problem: subject, .. } | Command::NoteHallSheets(subject), _) => subject.clone(),
        // For the other commands, the entry's operation and author are enough.
        _ => String::new(),
    }
}

impl Command {
    pub(crate) fn reason(&self) -> Option<&str> {
        match self {
            Command::RejectRequest { reason, .. }
            | Command::RemoveCandidate { reason, .. }
            | Command::WithdrawMarks { reason, .. }
            | Command::NoteRefusal { why: reason, .. } => Some(reason),
            Command::DecideReview { decision, .. } => Some(&decision.reason),
            Command::Reopen { order, .. } => Some(&order.why),
            Command::Subject(command) => command.rules().reason(),
            _ => None,
        }
    }
}

fn node(state: &State, id: NodeId) -> String {
    format!("node {id}, {}", state.node(id).map_or("", |row| &row.name))
}

fn sitting(state: &State, id: SittingId) -> String {
    let Some(plan) = state.sitting(id) else {
        return format!("sitting {id}");
    };
    let mut parts = vec![format!("sitting {id}, {}: paper {}", plan.title, plan.paper)];
    parts.extend(
        state
            .reserves_of(id)
            .map(|reserve| format!("reserve {}", reserve.paper)),
    );
    parts.push(format!(
        "{} between {} and {}",
        length(plan.duration_ms / 1000),
        time(plan.opens),
        time(plan.closes)
    ));
    parts.extend(match protocol::exam::name_in(&plan.batch) {
        Some(exam) => Some(format!("exam {exam}")),
        None => (!plan.batch.is_empty()).then(|| format!("batch {}", plan.batch)),
    });
    parts.push(format!("in {}", state.registry.district_names(&plan.districts)));
    list(parts)
}
