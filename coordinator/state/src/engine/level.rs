//! Which commands every coordinator of a cluster knows. A coordinator stops at a command that it does not know, and then cannot go
//! back to an earlier program either. So new commands wait until a person has finished the upgrade (`parikshactl upgrade finish`);
//! until then what is asked is said in the earlier program's words, where it has some.

use crate::{model::command::Command, state::State};

/// The level of this program. A cluster that never finished an upgrade may be at level 0.
///
/// Level 10 is released with 0.6.0. Level 11 is not released, so new commands share it.
pub const LEVEL: u16 = 11;

impl State {
    /// The level that all coordinators of this cluster have.
    pub fn level(&self) -> u16 {
        self.registry.level.get(&()).copied().unwrap_or_default()
    }

    /// Whether all coordinators record what scores were computed from, and who the candidates of past sittings were.
    pub fn keeps_result_records(&self) -> bool {
        self.level() >= 5
    }

    /// Whether all coordinators can approve a request by its id.
    pub fn approves_by_id(&self) -> bool {
        self.level() >= 6
    }

    /// Whether all coordinators know accounts, changes to sittings and the hash-chained audit log.
    pub fn has_accounts(&self) -> bool {
        self.registry.has_accounts()
    }

    /// How many items all coordinators accept in one paper.
    pub fn items_max(&self) -> usize {
        self.registry.items_max()
    }

    /// How many candidates all coordinators accept.
    pub fn candidates_max(&self) -> usize {
        self.registry.capacity().candidates
    }

    /// Whether all coordinators know halls, seats, mediums and electives.
    pub fn keeps_seats(&self) -> bool {
        self.level() >= 8
    }

    /// Whether all coordinators know exams and venues.
    pub fn has_exams(&self) -> bool {
        self.level() >= 9
    }

    /// Whether all coordinators track each site's deliveries and each attempt's place, and write editions and publications in format 2.
    pub fn tracks_deliveries(&self) -> bool {
        self.level() >= 10
    }

    /// Whether running exams are compared before and after each command.
    pub fn records_differences(&self) -> bool {
        self.level() >= 10
    }

    /// Whether all coordinators record what may make a number stand for another person: a change to somebody whom an order names,
    /// a replaced photo, and a new access code after the closing.
    pub fn tracks_identities(&self) -> bool {
        self.level() >= 11
    }
}

impl Command {
    /// The command as coordinators of this level know it. `None` where they have no words for it.
    pub fn at_level(self, level: u16) -> Option<Self> {
        if self.spec().level <= level {
            return Some(self);
        }
        self.predecessor()?.at_level(level)
    }

    /// The command of a lower level that does nearly the same, under an earlier rule.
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
            Self::PlanPastWithdrawn { sitting, versions } => Self::PlanSitting { sitting, versions },
            Self::EnrolPastWithdrawn { candidates } => Self::Enrol { candidates },
            // Without a predecessor it waits for the upgrade, which is safe for any new command.
            _ => return None,
        })
    }
}

#[cfg(test)]
mod tests {
    use protocol::{hash::Hash, ids::NodeId};

    use super::*;

    #[test]
    fn what_earlier_coordinators_do_not_know_is_said_in_their_words_or_not_at_all() {
        let enrol = Command::EnrolPastWithdrawn {
            candidates: Vec::new(),
        };
        assert_eq!(enrol.clone().at_level(1), Some(enrol.clone()));
        let known = Command::Enrol {
            candidates: Vec::new(),
        };
        assert_eq!(enrol.at_level(0), Some(known.clone()));
        assert_eq!(known.clone().at_level(0), Some(known));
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
