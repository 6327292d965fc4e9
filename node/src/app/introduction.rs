//! Tells the centre who this node is, at each new link: after the centre was put back from a copy that is older than this node's joining,
//! it knows the node again by the cluster's own word.

use daemon::Tasks;
use link::{Connection, StreamError};
use protocol::{
    cluster::SignedEndorsement,
    feed::EXAMS_SINCE,
    ids::NodeId,
    site::SiteInfo,
    wire::centre::{HELD_SINCE, Introduction, Open},
};

use crate::{feed::Feed, uplink::Uplink};

/// Starts the task; nothing to do for a node that joined before clusters gave their word.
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
            // Nobody can be told who this is before the first feed came, and then the centre knows it.
            let catalogue = feed.catalogue();
            let (entry, site) = (catalogue.node(node).cloned(), catalogue.site.clone());
            drop(catalogue);
            if let Some(entry) = entry {
                let word = word.clone();
                let introduction = Introduction { entry, word };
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
    let version = connection.protocol_version();
    let open = match site {
        Some(site) if version >= EXAMS_SINCE => Open::IntroduceAt(Box::new((introduction, site))),
        // An older centre would take a venue's node for its district's, and send it the district's candidates.
        Some(info) if info.site.venue.is_some() => return Ok(()),
        _ if version < HELD_SINCE => return Ok(()),
        _ => Open::Introduce(Box::new(introduction)),
    };
    let mut stream = connection.open().await?;
    stream.send_message(&open).await?;
    stream.finish()
}
