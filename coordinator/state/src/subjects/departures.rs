//! Removing a site's last node during an exam ends that exam there. So an engineer only asks for it, and an officer approves.
//!
//! The engineer's request stands among the officers' requests as if it were a first approval. Every other removal is
//! [`crate::Command::RemoveNode`].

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

/// A site that loses its last node this long before a sitting may not get another in time.
const AHEAD_MS: i64 = 24 * 3_600_000;

/// Far fewer than [`crate::model::bounds::APPROVALS_MAX`], so that an engineer cannot crowd the officers' own requests out.
const REQUESTS_MAX: usize = 50;

/// The two steps of such a removal.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum DepartureCommand {
    /// Makes a request for [`Self::Remove`], unless one waits for this node.
    Ask {
        /// What the officer is to approve.
        departure: Departure,
        /// Who asks. An officer of this name cannot approve it.
        asker: String,
    } = 0,
    /// Removes the node for good.
    Remove(Departure) = 1,
}

/// The fields of [`crate::Command::RemoveNode`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Departure {
    /// A node that has joined.
    pub node: NodeId,
    /// Replaces the key of candidates' tokens, which the node knows.
    pub token_key: Hash,
}

impl Act {
    /// The node that it removes. Whoever asked for that need not be an officer.
    pub fn leaving_node(&self) -> Option<NodeId> {
        match self {
            Self::Subject(SubjectCommand::Departures(DepartureCommand::Remove(one))) => Some(one.node),
            _ => None,
        }
    }
}

impl State {
    /// A sitting of an exam that runs at the node's site or opens within a day, if no other node has joined there.
    pub fn sitting_that_needs(&self, node: NodeId, at: Instant) -> Option<&Sitting> {
        let site = self.member(node).and(self.site_of_node(node))?;
        if self
            .nodes_at(site)
            .any(|(id, row)| id != node && row.contact.is_some())
        {
            return None;
        }
        let mut near = self.sittings_near(site, AHEAD_MS, at);
        near.find(|terms| terms.exam.is_some()).map(|terms| terms.planned)
    }

    /// The request to remove this node that an officer could approve now.
    pub fn removal_request(&self, node: NodeId, at: Instant) -> Option<&ApprovalRow> {
        self.removal_requests(at)
            .find(|row| row.act.leaving_node() == Some(node))
    }

    fn removal_requests(&self, at: Instant) -> impl Iterator<Item = &ApprovalRow> {
        self.approvals().filter(move |row| {
            let node = row.act.leaving_node();
            node.is_some_and(|node| self.member(node).is_some()) && self.registry.consent.counts(row, at)
        })
    }

    /// Removes a node for good. A venue that loses its last node is served by its district's.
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
        state.member(node).ok_or(Rejection::UnknownNode(node))?;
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
