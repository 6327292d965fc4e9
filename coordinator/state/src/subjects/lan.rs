//! The records of an installation in a single local network: nodes that run on a coordinator's machine, a CA for
//! private addresses, and the address that candidates type. Decision 55 has the reasons.

use numbered::numbered;
use protocol::{
    ids::{CoordinatorId, NodeId},
    time::Instant,
};
use serde::{Deserialize, Serialize};

use crate::{
    model::{
        bounds::{ADDRESS_BYTES_MAX, WEB_BYTES_MAX, size, text},
        command::{Audit::Audited, CommandSpec, Retry::Idempotent},
        effects::{Changes, Outcome},
        rejection::Rejection,
    },
    rules::Rules,
    state::State,
    storage::{any_table::tables, table::Table},
};

/// The commands by which coordinators and `pariksha serve` record facts about the local network.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum LanCommand {
    /// Records that the coordinator has verified that this node runs on its own machine. The node may then claim that
    /// coordinator's host names and addresses.
    ShareMachine(NodeId, CoordinatorId) = 0,
    /// Stores the LAN CA. Only the first one is kept, because browsers may already trust it.
    SetAuthority(LanAuthority) = 1,
    /// Sets the address that candidates type.
    SetAddress(String) = 2,
}

/// The CA that signs the certificates which browsers see at private addresses.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct LanAuthority {
    /// The intermediate certificate followed by the root, in PEM. A CA created by 0.6.0 has only the root.
    pub certificate: String,
    /// The private key of the first certificate, wrapped under the cluster key.
    pub wrapped_key: Vec<u8>,
}

/// The short address of the exam page, as printed on candidates' sign-in slips.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct TypedAddress {
    pub address: String,
    /// The address before the last change, and the time of that change.
    pub former: Option<(String, Instant)>,
}

tables! {
    pub(crate) struct Lan {
        shared_machines: Table<NodeId, CoordinatorId> = Table::new(230_u8),
        authority: Table<(), LanAuthority> = Table::new(231_u8),
        address: Table<(), TypedAddress> = Table::new(232_u8),
    }
}

impl State {
    /// Returns the LAN CA. Only an installation that began on one PC has one.
    pub fn lan_authority(&self) -> Option<&LanAuthority> {
        self.subjects.lan.authority.get(&())
    }

    /// Returns the address that candidates type, once `pariksha serve` has set it.
    pub fn typed_address(&self) -> Option<&TypedAddress> {
        self.subjects.lan.address.get(&())
    }

    pub(crate) fn shared_machines(&self) -> Vec<(NodeId, CoordinatorId)> {
        let rows = self.subjects.lan.shared_machines.iter();
        rows.map(|(node, coordinator)| (*node, *coordinator)).collect()
    }
}

impl Rules for LanCommand {
    fn spec(&self) -> CommandSpec {
        let name = match self {
            Self::ShareMachine(..) => "share machine",
            Self::SetAuthority(_) => "make certificate for browsers",
            Self::SetAddress(_) => "set candidates' address",
        };
        CommandSpec::new(name, 10, Idempotent, Audited)
    }

    fn needs_two_officers(&self, _: &State) -> bool {
        match self {
            Self::ShareMachine(..) | Self::SetAuthority(_) | Self::SetAddress(_) => false,
        }
    }

    fn check(&self, state: &State, _: Instant) -> Result<(), Rejection> {
        match self {
            Self::ShareMachine(node, _) if state.registry.nodes.contains(node) => Ok(()),
            Self::ShareMachine(node, _) => Err(Rejection::UnknownNode(*node)),
            Self::SetAuthority(ca) => size(
                "the CA",
                ca.certificate.len() + ca.wrapped_key.len(),
                WEB_BYTES_MAX,
            ),
            Self::SetAddress(address) => text("the candidates' address", address, ADDRESS_BYTES_MAX),
        }
    }

    fn apply(
        &self,
        state: &mut State,
        _: &str,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        let lan = &mut state.subjects.lan;
        match self {
            Self::ShareMachine(node, coordinator) => {
                lan.shared_machines.put(changes, *node, *coordinator);
            }
            Self::SetAuthority(authority) => {
                if !lan.authority.contains(&()) {
                    lan.authority.put(changes, (), authority.clone());
                }
            }
            Self::SetAddress(address) => {
                let before = lan.address.get(&()).map(|row| row.address.clone());
                if before.as_ref() != Some(address) {
                    let row = TypedAddress {
                        address: address.clone(),
                        former: before.map(|before| (before, at)),
                    };
                    lan.address.put(changes, (), row);
                }
            }
        }
        Ok(Outcome::Done)
    }

    fn describe(&self, _: &State) -> String {
        match self {
            Self::ShareMachine(node, coordinator) => format!("exam server {node} on machine {coordinator}"),
            Self::SetAuthority(_) => "private addresses".to_owned(),
            Self::SetAddress(address) => address.clone(),
        }
    }
}

#[cfg(test)]
pub(crate) fn golden() -> crate::tests::Golden {
    use crate::SubjectCommand::Lan;
    let authority = LanAuthority {
        certificate: "c".into(),
        wrapped_key: vec![7],
    };
    crate::tests::Golden {
        commands: vec![
            (
                "13 00 5a 02",
                Lan(LanCommand::ShareMachine(NodeId(90), CoordinatorId(2))),
                "level 10|share machine|exam server 90 on machine 2||",
            ),
            (
                "13 01 0163 0107",
                Lan(LanCommand::SetAuthority(authority)),
                "level 10|make certificate for browsers|private addresses||",
            ),
            (
                "13 02 0161",
                Lan(LanCommand::SetAddress("a".into())),
                "level 10|set candidates' address|a||",
            ),
        ],
        rows: &["e6 00x3 5a, 01 02", "e7, 01 0163 0107", "e8, 01 0161 00"],
    }
}
