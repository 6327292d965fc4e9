//! Re-registers a node that this cluster endorsed but no longer knows, because the centre was restored from a backup
//! made before the node joined. The node presents its endorsement and gets its old number back before another machine
//! can take it. It can then deliver its logs.

use std::time::Duration;

use exams::Venue;
use link::{Connection, FramedStream};
use protocol::{
    feed::NodeEntry,
    ids::NodeId,
    site::SiteInfo,
    wire::centre::{Introduction, Open},
};
use state::{Command, State, SubjectCommand, sites::SiteCommand};
use tokio::time::{Instant, timeout_at};

use super::{Gateway, access};
use crate::{keys::evidence, raft::Centre};

/// The timeout for the node's introduction. The node sends it first, but another stream may overtake it and take
/// several seconds at 16 kbit/s.
const INTRODUCED_WITHIN: Duration = Duration::from_secs(15);

/// The timeout for this coordinator to catch up with the leader.
const KNOWN_WITHIN: Duration = Duration::from_secs(5);

impl Gateway {
    /// Re-registers an unknown node, unless it turns out to be registered once this coordinator has caught up. Returns
    /// the streams that the node opened meanwhile, or `None` if it remains unknown.
    pub async fn take_back(
        &self,
        node: NodeId,
        connection: &Connection,
    ) -> Option<Vec<(Open, FramedStream)>> {
        let centre = &self.inner.centre;
        if centre.is_up_to_date(KNOWN_WITHIN).await && access::district_of(centre, node).is_some() {
            return Some(Vec::new());
        }
        let (deadline, mut waiting) = (Instant::now() + INTRODUCED_WITHIN, Vec::new());
        let (introduction, site) = loop {
            let mut stream = timeout_at(deadline, connection.accept_stream())
                .await
                .ok()?
                .ok()?;
            match timeout_at(deadline, self.first_message(&mut stream))
                .await
                .ok()?
                .ok()?
            {
                Open::Introduce(introduction) => break (*introduction, None),
                Open::IntroduceAt(shown) => break (shown.0, Some(shown.1)),
                other => waiting.push((other, stream)),
            }
        };
        let of_district = check_district(centre, &introduction);
        match self.register_again(node, introduction, site).await {
            Ok(()) => {
                tracing::warn!(%node, "a node was taken back that joined after the copy from which the centre was put back");
                Some(waiting)
            }
            Err(why) => {
                tracing::warn!(%node, why, "a node that is not registered cannot be taken back");
                // The caller's advice to join again is wrong for this node, which is taken back once its district exists.
                if let Err(remedy) = of_district {
                    connection.close(&remedy);
                }
                None
            }
        }
    }

    /// Registers a node under its old number if the cluster's endorsement and the site's key are genuine. The error
    /// says why not.
    pub async fn register_again(
        &self,
        node: NodeId,
        introduction: Introduction,
        site: Option<SiteInfo>,
    ) -> Result<(), String> {
        let inner = &self.inner;
        let keys = evidence::keys(&inner.centre, &inner.cluster_key).await;
        let keys = keys.map_err(|error| error.to_string())?;
        let word = &introduction.word;
        word.check(&keys.public).map_err(|fault| fault.to_string())?;
        if word.endorsement.node != node {
            return Err("it shows another node's word".to_owned());
        }
        check_district(&inner.centre, &introduction)?;
        let entry = NodeEntry {
            id: node,
            district: word.endorsement.district,
            signing_key: word.endorsement.signing_key,
            ..introduction.entry
        };
        let command = inner.centre.read(|state| taking_back(state, entry, site))?;
        let taken = inner.centre.propose("coordinator", command).await;
        taken.map_err(|error| error.to_string())?;
        let mut applied = inner.centre.applied();
        let known = async {
            while access::district_of(&inner.centre, node).is_none() && applied.changed().await.is_ok() {}
        };
        let known = tokio::time::timeout(KNOWN_WITHIN, known).await;
        known.map_err(|_| "this coordinator lags behind".to_owned())
    }
}

/// Checks that the node's district id still means the same district. Otherwise the node would get another district's
/// candidates and papers. The error names the remedy, and fits into the reason for closing a link.
fn check_district(centre: &Centre, introduction: &Introduction) -> Result<(), String> {
    let id = introduction.word.endorsement.district;
    access::check_district(centre, id)?;
    let wanted = introduction.district_name.to_lowercase();
    let is_same = centre.read(|state| {
        let name = state.district(id).map(|row| &row.name);
        let mut names = name.into_iter().chain(state.former_district_names(id));
        names.any(|name| name.to_lowercase() == wanted)
    });
    is_same.ok_or_else(|| {
        format!(
            "district number {id} has another name at the main server than at this exam server; if it was renamed, rename it again, and otherwise import this server's log and join it anew"
        )
    })
}

/// Builds the command that re-registers a node, or says why it is refused.
///
/// The cluster's endorsement names only the district. The site's own key proves the site, so that a venue's node never
/// gets another site's candidates. If the restored centre knows of no venue with its own nodes in the district, it
/// believes a node that claims to serve the district itself.
fn taking_back(state: &State, entry: NodeEntry, shown: Option<SiteInfo>) -> Result<Command, String> {
    let district = entry.district;
    let is_proved = shown.as_ref().is_some_and(|info| {
        info.site == Venue::site_named(district, &info.venue) && state.is_code_key(info.site, &info.code_key)
    });
    // Nodes of version 0.4 have no site key, so require proof only if a venue in the district has its own nodes.
    let needs_proof = state.sites_in(district).any(|site| site.venue.is_some());
    match shown.filter(|info| info.site.venue.is_some()) {
        Some(info) if is_proved => Ok(Command::Subject(SubjectCommand::Sites(SiteCommand::TakeBack(
            entry, info.venue,
        )))),
        None if is_proved || !needs_proof => Ok(Command::TakeBack { entry }),
        Some(_) | None => Err("it does not prove which exam centre or district it serves".to_owned()),
    }
}
