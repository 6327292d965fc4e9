//! Lets a new node introduce itself to a peer that cannot reach the centre, and so has not heard of the new node. The
//! new node fetches a bundle while it can reach the centre, and offers it when that peer rejects its connection
//! (`docs/decisions/0052`). The peer trusts only the centre's signature, as with a bundle that a person brings.

use std::{collections::BTreeSet, io, path::PathBuf, sync::Arc, time::Duration};

use anyhow::{Context, bail, ensure};
use link::Connection;
use protocol::{
    bundle::Head,
    feed::NodeEntry,
    wire::centre::{BlobAnswer, Open},
};
use store::whole_file;
use tokio::time::sleep;

use super::{Delivery, Exchange, exchange::SILENCE_MAX};
use crate::{disk_work::disk_work, uplink::Uplink};

const LOOK_EVERY: Duration = Duration::from_secs(1);

/// The number of polls before an introduction is tried. A peer that can reach the centre learns of a new node within
/// this time, and needs no bundle.
const LOOKS_BEFORE: u32 = 3;

/// The pause after the centre sent no bundle, or a peer did not accept it.
const RETRY: Duration = Duration::from_secs(5);

/// The age at which an introduction bundle is fetched again if the feed has newer documents. The bundle may contain
/// people whom the feed has erased since.
const STALE_AFTER_MS: i64 = 3_600_000;

/// The maximum size of an introduction bundle, which contains no papers.
const BYTES_MAX: usize = 128 << 20;

/// Returns the peers that joined before this node and with which it has never caught up. The `bool` is whether the peer
/// rejects this node's connections.
pub type Strangers = Arc<dyn Fn() -> Vec<(NodeEntry, bool)> + Send + Sync>;

impl Exchange {
    /// Keeps introducing this node to `strangers`, the peers that may not know it yet. The introduction bundle is
    /// deleted once there are none.
    pub async fn introduce_loop(self, uplink: Uplink, strangers: Strangers) {
        let (bundles, path) = (self.bundles().clone(), self.introduction_path());
        let read = move || Some(bundles.read(&path).ok()?.head().clone());
        let (mut held, mut looks) = (disk_work(read).await, 0);
        loop {
            let strangers = strangers();
            looks = if strangers.is_empty() {
                0
            } else {
                LOOKS_BEFORE.min(looks + 1)
            };
            if strangers.is_empty() && held.take().is_some() {
                let path = self.introduction_path();
                if let Err(error) = disk_work(move || std::fs::remove_file(path)).await {
                    tracing::warn!(%error, "the bundle that introduced this node was not deleted");
                }
            }
            let is_well = looks < LOOKS_BEFORE || self.introduce(&uplink, &strangers, &mut held).await;
            sleep(if is_well { LOOK_EVERY } else { RETRY }).await;
        }
    }

    /// Fetches a current bundle into `held` if necessary, and offers it to those of `strangers` that reject this node's
    /// connections. Returns `false` if any step failed.
    async fn introduce(
        &self,
        uplink: &Uplink,
        strangers: &[(NodeEntry, bool)],
        held: &mut Option<Head>,
    ) -> bool {
        let mut is_well = true;
        let centre = uplink.linked();
        if let Some(centre) = centre.filter(|_| !held.as_ref().is_some_and(|head| self.is_current(head))) {
            match self.fetch(&centre).await {
                Ok(head) => {
                    tracing::info!(made = %head.header.made, "this node holds a bundle that introduces it to its peers");
                    *held = Some(head);
                }
                Err(error) => {
                    tracing::debug!(%error, "no bundle came from the centre; it is asked again");
                    is_well = false;
                }
            }
        }
        let Some(head) = held else { return is_well };
        for (peer, _) in strangers.iter().filter(|(_, turns_away)| *turns_away) {
            is_well &= self.offer(peer, head, &self.introduction_path()).await == Delivery::Held;
        }
        is_well
    }

    /// Returns whether the bundle is addressed to exactly this node and its current peers, and is not stale.
    fn is_current(&self, head: &Head) -> bool {
        let (deps, header) = (&self.bundles().shared.deps, &head.header);
        let catalogue = deps.feed.catalogue();
        let peers = catalogue.peers_of(self.node).into_iter().map(|peer| peer.id);
        let listed: BTreeSet<_> = peers.chain([self.node]).collect();
        let is_stale =
            header.revision < catalogue.revision && deps.time.now().since_ms(header.made) > STALE_AFTER_MS;
        !is_stale && listed == header.recipients.iter().map(|one| one.node).collect()
    }

    async fn fetch(&self, centre: &Connection) -> anyhow::Result<Head> {
        let (mut stream, mut file) = (centre.open().await?, Vec::new());
        stream.send_message(&Open::Bundle).await?;
        loop {
            let answer = centre
                .progress()
                .timeout(SILENCE_MAX, stream.recv_message())
                .await??;
            match answer.context("the centre ended the stream")? {
                BlobAnswer::Chunk(chunk) => file.extend_from_slice(&chunk),
                BlobAnswer::End => break,
                BlobAnswer::Unknown => bail!("the centre cannot make one just now"),
            }
            ensure!(file.len() <= BYTES_MAX, "it is longer than {BYTES_MAX} bytes");
        }
        let (head, _) = self.bundles().admit(&file)?;
        self.bundles().check_room(&head)?;
        let path = self.introduction_path();
        let written: io::Result<()> = disk_work(move || whole_file::replace(&path, &file)).await;
        Ok(written.map(|()| head)?)
    }

    fn introduction_path(&self) -> PathBuf {
        self.bundles().directory().join("introduction")
    }
}
