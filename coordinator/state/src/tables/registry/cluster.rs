//! The initialisation of the cluster, and its list of coordinators.

use protocol::{feed::CoordinatorEntry, ids::CoordinatorId};

use super::{Cluster, CoordinatorRow, Registry};
use crate::model::{
    bounds::{
        ADDRESS_BYTES_MAX, CERTIFICATE_BYTES_MAX, COORDINATORS_MAX, NAME_BYTES_MAX, WRAPPED_BYTES_MAX, room,
        size, text,
    },
    effects::{Changes, Outcome},
    rejection::Rejection,
};

impl Registry {
    /// Initialises the cluster. Repeating the same initialisation succeeds, because the founder may not have received
    /// the reply.
    pub(crate) fn init_cluster(
        &mut self,
        cluster: Cluster,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        text("the main server's name", &cluster.name, NAME_BYTES_MAX)?;
        size(
            "the CA's certificate",
            cluster.ca_certificate.len(),
            CERTIFICATE_BYTES_MAX,
        )?;
        size(
            "the CA's wrapped key",
            cluster.wrapped_ca_key.len(),
            WRAPPED_BYTES_MAX,
        )?;
        match self.cluster.get(&()) {
            Some(held) if *held == cluster => {}
            Some(held) => {
                return Err(Rejection::AlreadyInitialised {
                    name: held.name.clone(),
                });
            }
            None => self.cluster.put(changes, (), cluster),
        }
        Ok(Outcome::Done)
    }

    pub(crate) fn set_coordinator(
        &mut self,
        entry: &CoordinatorEntry,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        text("the machine's address", &entry.link_address, ADDRESS_BYTES_MAX)?;
        match self.coordinators.get(&entry.id) {
            Some(held) if held.removed => return Err(Rejection::CoordinatorRemoved(entry.id)),
            Some(held) if held.entry == *entry => return Ok(Outcome::Done),
            Some(_) => {}
            None => room("coordinators", self.coordinators.len(), COORDINATORS_MAX)?,
        }
        self.count(changes, |counters| {
            counters.coordinator = counters.coordinator.max(entry.id);
        });
        let row = CoordinatorRow {
            entry: entry.clone(),
            removed: false,
        };
        self.coordinators.put(changes, entry.id, row);
        self.bump_directory(changes);
        Ok(Outcome::Done)
    }

    pub(crate) fn remove_coordinator(
        &mut self,
        id: CoordinatorId,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        let held = self
            .coordinators
            .get(&id)
            .ok_or(Rejection::UnknownCoordinator(id))?;
        if held.removed {
            return Ok(Outcome::Done);
        }
        let row = CoordinatorRow {
            entry: held.entry.clone(),
            removed: true,
        };
        self.coordinators.put(changes, id, row);
        self.bump_directory(changes);
        Ok(Outcome::Done)
    }
}
