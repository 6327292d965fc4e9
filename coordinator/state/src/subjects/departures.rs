//! Removal of a site's last node during an exam. That ends the exam at the site, so an engineer can only request it,
//! and an officer must approve.
//!
//! The engineer's request is stored among the officers' requests as if it were a first approval. Every other removal
//! uses [`crate::Command::RemoveNode`].

use numbered::numbered;
use protocol::{hash::Hash, ids::NodeId, sitting::Sitting, time::Instant};
use serde::{Deserialize, Serialize};

use crate::{
    SubjectCommand,
    model::{
        act::{Act, Decision},
        bounds::room,
        command::{Audit::Audited, CommandSpec, Retry::Idempotent},
        effects::{Changes, Outcome},
        rejection::Rejection,
    },
    rules::Rules,
    state::State,
    tables::registry::ApprovalRow,
};

/// From this long before a sitting opens, removing its site's last node needs an officer's approval. A replacement node
/// may not arrive in time.
const AHEAD_MS: i64 = 24 * 3_600_000;

/// The maximum number of pending removal requests. It is far below [`crate::model::bounds::APPROVALS_MAX`], so that an
/// engineer cannot crowd out the officers' own requests.
const REQUESTS_MAX: usize = 50;

#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum DepartureCommand {
    /// Creates a request for [`Self::Remove`], unless one is already pending for this node.
    Ask {
        departure: Departure,
        /// The requester's name. An officer with this name cannot approve the request.
        asker: String,
    } = 0,
    /// Removes the node permanently.
    Remove(Departure) = 1,
}

/// The fields of [`crate::Command::RemoveNode`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Departure {
    /// The node to remove, which must have joined.
    pub node: NodeId,
    /// The new key for candidates' tokens, because the node knows the old one. It is unused once sites have their own
    /// keys.
    pub token_key: Hash,
}

impl Act {
    /// Returns the node to remove, if this act is a [`DepartureCommand::Remove`]. The requester of that act need not be
    /// an officer.
    pub fn leaving_node(&self) -> Option<NodeId> {
        match self {
            Self::Subject(SubjectCommand::Departures(DepartureCommand::Remove(one))) => Some(one.node),
            _ => None,
        }
    }
}

impl State {
    /// Returns an exam's sitting that is running at the node's site or opens within a day, provided that no other node
    /// has joined that site.
    pub fn sitting_that_needs(&self, node: NodeId, at: Instant) -> Option<&Sitting> {
        let site = self.member_node(node).and(self.site_of_node(node))?;
        if self
            .nodes_at(site)
            .any(|(id, row)| id != node && row.contact.is_some())
        {
            return None;
        }
        let mut near = self.sittings_near(site, AHEAD_MS, at);
        near.find(|terms| terms.exam.is_some()).map(|terms| terms.planned)
    }

    /// Returns the pending request to remove this node, if an officer could approve it now.
    pub fn removal_request(&self, node: NodeId, at: Instant) -> Option<&ApprovalRow> {
        self.removal_requests(at)
            .find(|row| row.act.leaving_node() == Some(node))
    }

    fn removal_requests(&self, at: Instant) -> impl Iterator<Item = &ApprovalRow> {
        self.approvals().filter(move |row| {
            let node = row.act.leaving_node();
            node.is_some_and(|node| self.member_node(node).is_some()) && self.registry.consent.counts(row, at)
        })
    }

    /// Removes a node permanently. A venue that loses its last node is then served by its district's nodes.
    pub(crate) fn remove_node(
        &mut self,
        node: NodeId,
        token_key: Hash,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        let site = self.site_of_node(node);
        let outcome = self.registry.remove_node(node, token_key, at, changes)?;
        if let Some(site) = site {
            self.reroute(site, changes);
        }
        Ok(outcome)
    }
}

impl DepartureCommand {
    fn node(&self) -> NodeId {
        let (Self::Ask { departure, .. } | Self::Remove(departure)) = self;
        departure.node
    }
}

impl Rules for DepartureCommand {
    fn spec(&self) -> CommandSpec {
        CommandSpec::new("remove node", 9, Idempotent, Audited)
    }

    fn needs_two_officers(&self, _: &State) -> bool {
        match self {
            Self::Ask { .. } => false,
            Self::Remove(_) => true,
        }
    }

    fn check(&self, state: &State, at: Instant) -> Result<(), Rejection> {
        let node = self.node();
        state.member_node(node).ok_or(Rejection::UnknownNode(node))?;
        match self {
            Self::Ask { .. } if state.removal_request(node, at).is_none() => {
                let waiting = state.removal_requests(at).count();
                room("removals of nodes that wait", waiting, REQUESTS_MAX)
            }
            Self::Ask { .. } | Self::Remove(_) => Ok(()),
        }
    }

    fn apply(
        &self,
        state: &mut State,
        _: &str,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        let (departure, asker) = match self {
            Self::Remove(one) => return state.remove_node(one.node, one.token_key, at, changes),
            Self::Ask { departure, asker } => (departure, asker),
        };
        let held = state.removal_request(departure.node, at).cloned();
        let row = held.unwrap_or_else(|| ApprovalRow {
            act: Act::Subject(SubjectCommand::Departures(Self::Remove(departure.clone()))),
            officer: asker.clone(),
            at,
        });
        let decision = Decision::Waits {
            what: state.describe(&row.act),
            first: row.officer.clone(),
        };
        for subject in state.registry.old_approvals(at) {
            state.registry.consent.approvals.remove(changes, &subject);
        }
        let approvals = &mut state.registry.consent.approvals;
        approvals.put(changes, row.act.subject(), row);
        Ok(Outcome::Decided(decision))
    }

    fn describe(&self, state: &State) -> String {
        let id = self.node();
        format!("node {id}, {}", state.node(id).map_or("", |row| &row.name))
    }
}

#[cfg(test)]
pub(crate) fn golden() -> crate::tests::Golden {
    let departure = |key| Departure {
        node: NodeId(1),
        token_key: Hash([key; 32]),
    };
    let ask = DepartureCommand::Ask {
        departure: departure(1),
        asker: "E".into(),
    };
    crate::tests::Golden {
        commands: vec![
            (
                "09 00 01 01x32 0145",
                SubjectCommand::Departures(ask),
                "level 9|remove node|node 1, pune-1||",
            ),
            (
                "09 01 01 02x32",
                SubjectCommand::Departures(DepartureCommand::Remove(departure(2))),
                "level 9|remove node|node 1, pune-1||asked by  Asha",
            ),
        ],
        rows: &[],
    }
}
