//! Certificates that browsers trust: each node's signing request, and the chain that somebody obtained for it. Both are
//! opaque text here: the proposer has parsed them.

use protocol::{
    ids::{NodeId, Revision},
    site::Site,
};
use serde::{Deserialize, Serialize};

use super::Registry;
use crate::model::{
    bounds::{WEB_BYTES_MAX, size},
    effects::{Changes, Outcome},
    rejection::Rejection,
};

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct WebRow {
    /// The node's latest signing request, in PEM.
    pub request: String,
    /// The latest certificate chain in PEM, or empty if there is none yet. It may belong to an earlier request.
    pub chain: String,
    /// The feed revision at which the chain last changed.
    pub revision: Revision,
}

impl Registry {
    pub(crate) fn note_web_request(
        &mut self,
        node: NodeId,
        request: &str,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        size("the signing request", request.len(), WEB_BYTES_MAX)?;
        let mut row = self.web_row(node)?;
        request.clone_into(&mut row.request);
        self.web.put(changes, node, row);
        Ok(Outcome::Done)
    }

    /// Stores a node's certificate chain. Storing the same chain again changes nothing.
    pub(crate) fn set_web_certificate(
        &mut self,
        node: NodeId,
        chain: &str,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        size("the chain of certificates", chain.len(), WEB_BYTES_MAX)?;
        let mut row = self.web_row(node)?;
        if row.chain != chain {
            chain.clone_into(&mut row.chain);
            row.revision = self.bump(changes);
            self.web.put(changes, node, row);
        }
        Ok(Outcome::Done)
    }

    /// Returns the rows of a site's nodes that have a chain. Removed nodes are included, because a feed document must
    /// not change without a new revision.
    pub(crate) fn web_at(&self, site: Site) -> impl Iterator<Item = (NodeId, &WebRow)> {
        let rows = self
            .nodes_ever_at(site)
            .filter_map(|node| Some((node, self.web.get(&node)?)));
        rows.filter(|(_, row)| !row.chain.is_empty())
    }

    fn web_row(&self, node: NodeId) -> Result<WebRow, Rejection> {
        if !self.nodes.contains(&node) || self.left.contains(&node) {
            return Err(Rejection::UnknownNode(node));
        }
        Ok(self.web.get(&node).cloned().unwrap_or_default())
    }
}
