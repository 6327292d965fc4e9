//! Introduces this node to the centre on each new connection, by sending its entry in the list of nodes and its
//! endorsement (the centre's signature on its key). With the endorsement, a centre that was restored from a backup
//! taken before this node joined recognises the node again.

use daemon::Tasks;
use link::{Connection, StreamError};
use protocol::{
    cluster::SignedEndorsement,
    ids::NodeId,
    site::SiteInfo,
    wire::centre::{Introduction, Open},
};

use crate::{feed::Feed, uplink::Uplink};

/// Starts the task. Does nothing if `word`, the endorsement, is `None` because the node joined before endorsements
/// existed.
pub(super) fn start(
    node: NodeId,
    word: Option<SignedEndorsement>,
    feed: Feed,
    uplink: Uplink,
    tasks: &Tasks,
) {
    let Some(word) = word else { return };
    tasks.spawn_endless("introduction", async move {
        loop {
            let connection = uplink.connection().await;
            // The node has no entry to send until its first feed arrives, and a centre that sends the feed already
            // knows the node.
            let catalogue = feed.catalogue();
            let (entry, site) = (catalogue.node(node).cloned(), catalogue.site.clone());
            let district_name = catalogue.district.as_ref().map(|one| one.name.clone());
            drop(catalogue);
            if let Some((entry, district_name)) = entry.zip(district_name) {
                let introduction = Introduction {
                    entry,
                    word: word.clone(),
                    district_name,
                };
                if let Err(error) = introduce(&connection, introduction, site).await {
                    tracing::debug!(%error, "the introduction did not get through");
                }
            }
            connection.closed().await;
        }
    });
}

async fn introduce(
    connection: &Connection,
    introduction: Introduction,
    site: Option<SiteInfo>,
) -> Result<(), StreamError> {
    let open = match site {
        Some(site) => Open::IntroduceAt(Box::new((introduction, site))),
        None => Open::Introduce(Box::new(introduction)),
    };
    let mut stream = connection.open().await?;
    stream.send_message(&open).await?;
    stream.finish()
}
