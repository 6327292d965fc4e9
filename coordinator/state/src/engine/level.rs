//! The cluster's level, which determines the commands that every coordinator is known to support.
//!
//! A coordinator stops at a command that it does not know, and once a new command is in the Raft log, no coordinator
//! can be downgraded. New commands therefore wait until the leader raises the level at the finish of an upgrade.
//! Until then, a node joins or moves by an older equivalent of the command ([`Command::at_level`]).

use crate::{model::command::Command, state::State};

/// The highest level that this build supports. A cluster that never finished an upgrade may be at level 0.
///
/// Level 12 was released with 0.8.0, and takes no more commands. Level 13 is not released yet.
pub const LEVEL: u16 = 13;

impl State {
    /// Returns the cluster's level, which all its coordinators support.
    pub fn level(&self) -> u16 {
        self.registry.level.get(&()).copied().unwrap_or_default()
    }

    /// Whether the cluster's level supports recording the inputs of scores, and the candidates of past sittings.
    pub(crate) fn keeps_result_records(&self) -> bool {
        self.level() >= 5
    }

    /// Whether the cluster's level supports accounts, changes to sittings and the hash-chained audit log.
    pub(crate) fn has_accounts(&self) -> bool {
        self.registry.has_accounts()
    }

    /// Returns the maximum number of items in one paper at the cluster's level.
    pub fn items_max(&self) -> usize {
        self.registry.items_max()
    }

    /// Whether the cluster's level supports exams and venues.
    pub(crate) fn has_exams(&self) -> bool {
        self.level() >= 9
    }

    /// Whether the cluster's level tracks each site's deliveries and where each attempt was taken. From that level,
    /// answer sheet editions and publications are written in format 2 or later.
    pub(crate) fn tracks_deliveries(&self) -> bool {
        self.level() >= 10
    }

    /// Whether the cluster's level compares running exams before and after each command, to record the differences.
    pub(crate) fn records_differences(&self) -> bool {
        self.level() >= 10
    }

    /// Whether the cluster's level records changes that could give a candidate number to another person: editing a
    /// candidate whom an order names, replacing a photo, and issuing a new access code after the closing.
    pub(crate) fn tracks_identities(&self) -> bool {
        self.level() >= 11
    }
}

impl Command {
    /// Returns the command itself if `level` supports it, or else an older equivalent that `level` supports. Returns
    /// `None` if there is none.
    pub fn at_level(self, level: u16) -> Option<Self> {
        if self.spec().level <= level {
            return Some(self);
        }
        self.predecessor()?.at_level(level)
    }

    /// Returns the lower-level command that this one replaced. It does nearly the same, under an older rule.
    fn predecessor(self) -> Option<Self> {
        Some(match self {
            Self::AdmitSharingPrivate {
                newcomer,
                secret_hash,
                link_address,
                public_url,
                signing_key,
                at,
                https_names,
            } => Self::Admit {
                newcomer,
                secret_hash,
                link_address,
                public_url,
                signing_key,
                at,
                https_names,
            },
            Self::Admit {
                newcomer,
                secret_hash,
                link_address,
                public_url,
                signing_key,
                at,
                https_names: _,
            } => Self::UseJoin {
                newcomer,
                secret_hash,
                link_address,
                public_url,
                signing_key,
                at,
            },
            Self::MoveSharingPrivate {
                node,
                link_address,
                public_url,
                https_names,
            } => Self::MoveNode {
                node,
                link_address,
                public_url,
                https_names,
            },
            // A command without a predecessor waits for the upgrade, which is the safe default for a new command.
            _ => return None,
        })
    }
}

#[cfg(test)]
mod tests {
    use protocol::{hash::Hash, ids::NodeId};

    use super::*;

    #[test]
    fn a_command_without_a_predecessor_waits_for_its_level() {
        let removal = Command::RemoveNode {
            node: NodeId(1),
            token_key: Hash::ZERO,
        };
        assert_eq!(removal.at_level(0), None);
        let replacement = Command::SetAuthorities {
            before: String::new(),
            ca_certificate: String::new(),
            wrapped_ca_key: Vec::new(),
        };
        assert_eq!(
            [0, 1, 2].map(|level| replacement.clone().at_level(level).is_some()),
            [false, false, true]
        );
    }
}
