//! Turns a join token into an invitation, which contains everything that `setup` cannot discover on a new machine.

use protocol::wire::{
    invitation::{COORDINATORS_MAX, Invitation},
    join::BadToken,
};

use crate::{CoordinatorRow, JoinTokenMade};

impl JoinTokenMade {
    /// Builds the invitation to the cluster that has `coordinators`. `host` is the name by which candidates will reach
    /// a node.
    pub fn invitation(
        &self,
        coordinators: &[CoordinatorRow],
        host: Option<String>,
    ) -> Result<Invitation, BadToken> {
        let addresses = coordinators.iter().map(|row| row.link_address.clone());
        Ok(Invitation {
            token: self.token.parse()?,
            coordinators: addresses.take(COORDINATORS_MAX).collect(),
            host,
        })
    }
}
