//! A node that this cluster gave its word for and does not know: the centre was put back from a copy that was made before the node
//! joined. It shows that word and is taken back under its own number, before another machine gets it; what it holds is delivered.

use std::time::Duration;

use exams::Venue;
use link::{Connection, FramedStream};
use protocol::{
    feed::NodeEntry,
    ids::NodeId,
    site::SiteInfo,
    wire::centre::{HELD_SINCE, Introduction, Open},
};
use state::{Command, State, SubjectCommand, sites::SiteCommand};
use tokio::time::{Instant, timeout_at};

use super::{Gateway, access};
use crate::keys::evidence;

/// A node introduces itself first; another stream may overtake that, and at 16 kbit/s that one takes some seconds.
const INTRODUCED_WITHIN: Duration = Duration::from_secs(15);

/// How long this coordinator may take to learn what the leader has written.
const KNOWN_WITHIN: Duration = Duration::from_secs(5);

impl Gateway {
    /// Takes a node back that is not registered, unless this coordinator had only to learn that it has joined. Gives the streams that
    /// it opened meanwhile; `None` where it stays unknown.
    pub(super) async fn take_back(
        &self,
        node: NodeId,
        connection: &Connection,
    ) -> Option<Vec<(Open, FramedStream)>> {
        let centre = &self.inner.centre;
        if centre.is_up_to_date(KNOWN_WITHIN).await && access::district_of(centre, node).is_some() {
            return Some(Vec::new());
        }
        if connection.protocol_version() < HELD_SINCE {
            return None;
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
        match self.register_again(node, introduction, site).await {
            Ok(()) => {
                tracing::warn!(%node, "a node was taken back that joined after the copy from which the centre was put back");
                Some(waiting)
            }
            Err(why) => {
                tracing::warn!(%node, why, "a node that is not registered cannot be taken back");
                None
            }
        }
    }

    async fn register_again(
        &self,
        node: NodeId,
        introduction: Introduction,
        site: Option<SiteInfo>,
    ) -> Result<(), String> {
        let inner = &self.inner;
        let keys = evidence::keys(&inner.centre, &inner.cluster_key).await;
        let keys = keys.map_err(|error| error.to_string())?;
        let word = introduction.word;
        word.check(&keys.public).map_err(|fault| fault.to_string())?;
        if word.endorsement.node != node {
            return Err("it shows another node's word".to_owned());
        }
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

/// The cluster's word names only the district. The site's own key proves the rest, so that a venue's node never gets the candidates of
/// another site.
fn taking_back(state: &State, entry: NodeEntry, shown: Option<SiteInfo>) -> Result<Command, String> {
    let district = entry.district;
    let is_proved = shown.as_ref().is_some_and(|info| {
        info.site == Venue::site_named(district, &info.venue) && state.is_code_key(info.site, &info.code_key)
    });
    // Nodes of 0.4 have no such key.
    let needs_proof = state.sites_in(district).any(|site| site.venue.is_some());
    match shown.filter(|info| info.site.venue.is_some()) {
        Some(info) if is_proved => Ok(Command::Subject(SubjectCommand::Sites(SiteCommand::TakeBack(
            entry, info.venue,
        )))),
        None if is_proved || !needs_proof => Ok(Command::TakeBack { entry }),
        Some(_) | None => Err("it does not prove which exam centre or district it serves".to_owned()),
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use daemon::{Metrics, SystemClock};
    use protocol::{hash::Hash, ids::DistrictId};

    use super::*;
    use crate::{
        clock::CentreClock, gateway::GatewaySettings, harness::Cluster, keys::cluster_key::ClusterKey,
    };

    fn gateway(cluster: &Cluster) -> (Gateway, ClusterKey) {
        let key = ClusterKey::read(&cluster.path("cluster.key")).unwrap();
        let centre = cluster.running.centre().clone();
        let clock = CentreClock::new(centre.id(), Arc::new(SystemClock));
        let (settings, metrics) = (GatewaySettings::default(), Metrics::new("test"));
        (Gateway::new(centre, key.clone(), clock, settings, &metrics), key)
    }

    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn a_node_that_has_just_joined_need_not_introduce_itself() {
        let cluster = Cluster::start().await;
        assert_eq!(cluster.ctl(&["district", "add", "Pune"]).await, 0);
        let token = cluster.node_token("pune-1", "Pune").await;
        let node = cluster.join_node(&token).await.unwrap();
        let says_nothing = cluster.link(&node.identity).await.unwrap();
        let (gateway, _) = gateway(&cluster);
        let opened = gateway.take_back(node.log.node, &says_nothing).await;
        assert!(opened.is_some_and(|streams| streams.is_empty()));
        assert!(gateway.take_back(NodeId(40), &says_nothing).await.is_none());
        cluster.stop().await;
    }

    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn only_the_clusters_own_word_takes_a_node_back() {
        const PUNE: DistrictId = DistrictId(1);
        let cluster = Cluster::start().await;
        assert_eq!(cluster.ctl(&["district", "add", "Pune"]).await, 0);
        let (gateway, key) = gateway(&cluster);
        let centre = cluster.running.centre().clone();
        let keys = evidence::keys(&centre, &key).await.unwrap();
        let introduction = |node: u32| Introduction {
            entry: NodeEntry {
                id: NodeId(node),
                name: format!("pune-{node}"),
                district: PUNE,
                link_address: format!("127.0.0.1:{node}"),
                candidate_url: format!("https://127.0.0.1:1{node}"),
                signing_key: [0; 32],
            },
            word: evidence::endorse(&keys, &key, (NodeId(node), PUNE), [7; 32])
                .unwrap()
                .endorsement,
        };
        let node = NodeId(40);
        let mut altered = introduction(40);
        altered.word.endorsement.signing_key = [8; 32];
        for refused in [introduction(41), altered] {
            assert!(gateway.register_again(node, refused, None).await.is_err());
            assert_eq!(access::district_of(&centre, node), None);
        }
        gateway
            .register_again(node, introduction(40), None)
            .await
            .unwrap();
        assert_eq!(access::district_of(&centre, node), Some(PUNE));
        assert_eq!(access::signing_key_of(&centre, node), Some([7; 32]));

        let shown = |venue: &str, of: &str| {
            let text = format!("pariksha access codes v1\n{}\n0", Venue::site_named(PUNE, of));
            let code_key = Hash(blake3::keyed_hash(key.site_secret().as_bytes(), text.as_bytes()).into());
            Some(SiteInfo::new(
                Venue::site_named(PUNE, venue),
                venue.into(),
                code_key,
            ))
        };
        cluster.until(|state| state.has_site_keys().then_some(())).await;
        for (node, site, venue) in [
            (41, shown("Modern College", "Other School"), None),
            (
                41,
                shown("Modern College", "Modern College"),
                Some("Modern College"),
            ),
            (42, None, None),
            (42, shown("", "Modern College"), None),
            (42, shown("", ""), Some("")),
        ] {
            let taken = gateway
                .register_again(NodeId(node), introduction(node), site)
                .await;
            let expected = venue.map(|venue| Venue::site_named(PUNE, venue));
            assert_eq!(access::site_of(&centre, NodeId(node)), expected, "{taken:?}");
        }
        cluster.stop().await;
    }
}
