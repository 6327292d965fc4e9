//! The nodes of all venues: inviting them, joining them, and running the real and the simulated ones.

use std::{
    fs::File,
    net::{Ipv4Addr, SocketAddr},
    process::Stdio,
    time::Duration,
};

use anyhow::{Context, Result, bail, ensure};
use daemon::{CancellationToken, Tasks};
use futures::{StreamExt, TryStreamExt, future::try_join_all, stream};
use node::uplink::Uplink;
use protocol::{hash::Hash, wire::centre::Refusal};
use serde::Deserialize;
use tokio::{
    process::{Child, Command},
    sync::{Mutex, watch},
    task::JoinSet,
    time::sleep,
};

use super::layout::{Layout, REAL_VENUES};
use crate::{
    centre::Centre,
    generator::Sitting,
    model::district_name,
    pacer::Live,
    simulated_node::{self, Pace, Progress, SimulatedNode},
};

/// Fewer than a coordinator takes at once.
const JOINS_AT_ONCE: usize = 8;

/// A node of a dead coordinator has noticed that by then.
const NOTICED_WITHIN: Duration = Duration::from_secs(5);

/// The exam's own paper is shorter.
const LARGE_BYTES_MIN: u32 = 100_000;

/// Two nodes for each venue, in the venues' order.
pub(super) struct Invited(Vec<InvitedNode>);

#[derive(Deserialize)]
struct InvitedNode {
    node: String,
    venue: String,
    invitation: String,
}

/// Two for each of the first venues.
pub(super) struct RealNodes(Vec<RealNode>);

pub(super) struct RealNode {
    pub https: SocketAddr,
    pub plain: SocketAddr,
    _process: Child,
}

/// The simulated nodes. They end when it is dropped.
pub(super) struct Fleet {
    layout: Layout,
    /// Each with its venue.
    uplinks: Vec<(u32, Uplink)>,
    nodes: Mutex<JoinSet<Refusal>>,
    live: watch::Sender<Option<Live>>,
    progress: watch::Sender<Progress>,
    stop: CancellationToken,
}

// === impl Invited ===

impl Invited {
    pub(super) async fn all(centre: &Centre, layout: Layout) -> Result<Self> {
        let mut all: Vec<InvitedNode> = Vec::new();
        for district in (0..layout.districts).map(district_name) {
            let sheet = centre
                .ctl(&["node", "invite", "--district", &district, "--all-venues"])
                .await?;
            all.extend(serde_json::from_str::<Vec<InvitedNode>>(&sheet)?);
        }
        all.sort_by(|one, other| (one.venue.len(), &one.venue).cmp(&(other.venue.len(), &other.venue)));
        ensure!(
            all.iter()
                .map(|one| one.venue.clone())
                .eq((0..2 * layout.venues).map(|node| Layout::name(node / 2)))
        );
        Ok(Self(all))
    }

    pub(super) fn count(&self) -> u64 {
        self.0.len() as u64
    }

    /// Joins all, and starts the real ones.
    pub(super) async fn join(&self, centre: &Centre) -> Result<RealNodes> {
        let (real, simulated) = self.0.split_at(2 * REAL_VENUES as usize);
        let joins = stream::iter(simulated)
            .map(async |one| simulated_node::join(&centre.cluster, &one.node, &one.invitation).await);
        joins.buffer_unordered(JOINS_AT_ONCE).try_collect::<()>().await?;
        let started = (1..).zip(real).map(|(number, one)| one.start(centre, number));
        Ok(RealNodes(try_join_all(started).await?))
    }
}

impl InvitedNode {
    /// It gets a loopback address of its own, and there the ports of the cluster's first node.
    async fn start(&self, centre: &Centre, number: u8) -> Result<RealNode> {
        let (cluster, data) = (&centre.cluster, centre.path(&self.node));
        let first = cluster
            .plan
            .nodes()
            .into_iter()
            .next()
            .context("the cluster has nodes")?;
        let own = |address: SocketAddr| SocketAddr::from((Ipv4Addr::new(127, 0, 1, number), address.port()));
        let [link, https, plain, operator] = [first.link, first.https, first.plain, first.operator].map(own);
        let mut flags = format!(
            "--token {} --link-address {link} --https-address {https} --plain-address {plain} --operator-address {operator}",
            self.invitation
        );
        flags.extend(
            cluster
                .plan
                .coordinators()
                .iter()
                .map(|one| format!(" --main-server {}", one.link)),
        );
        centre
            .command(
                &["as-node", "join", "--data", &data]
                    .into_iter()
                    .chain(flags.split(' '))
                    .collect::<Vec<_>>(),
            )
            .await?;
        let log = File::create(cluster.plan.log_of(&self.node))?;
        let process = Command::new(&cluster.program)
            .args(["as-node", "run", "--data", &data])
            .env("PARIKSHA_NODE_LINK__LIMITS__TCP_PORT", "0")
            .stdin(Stdio::null())
            .stdout(log.try_clone()?)
            .stderr(log)
            .kill_on_drop(true)
            .spawn()?;
        Ok(RealNode {
            https,
            plain,
            _process: process,
        })
    }
}

impl RealNodes {
    pub(super) fn of(&self, venue: u32) -> &[RealNode] {
        &self.0[2 * venue as usize..][..2]
    }
}

// === impl Fleet ===

impl Fleet {
    /// Each node gets half of its venue's candidates.
    pub(super) fn start(
        centre: &Centre,
        layout: Layout,
        invited: &Invited,
        sitting: Sitting,
    ) -> Result<Self> {
        let (live, progress, stop) = (
            watch::Sender::default(),
            watch::Sender::default(),
            CancellationToken::new(),
        );
        let (mut nodes, mut uplinks, tasks) = (JoinSet::new(), Vec::new(), Tasks::new(stop.clone()));
        for (number, one) in (0..).zip(&invited.0).skip(2 * REAL_VENUES as usize) {
            let (venue, all) = (number / 2, layout.candidates(number / 2));
            let middle = all.start.midpoint(all.end);
            let own = if number % 2 == 0 {
                all.start..middle
            } else {
                middle..all.end
            };
            let (data, pace) = (centre.cluster.path(&one.node), Pace::Live(live.subscribe()));
            let node = SimulatedNode::start(
                (&centre.cluster, &tasks),
                &data,
                (layout.model, own, sitting),
                pace,
                progress.clone(),
            )?;
            uplinks.push((venue, node.uplink.clone()));
            nodes.spawn(node.run());
        }
        Ok(Self {
            layout,
            uplinks,
            nodes: Mutex::new(nodes),
            live,
            progress,
            stop,
        })
    }

    pub(super) fn progress(&self) -> watch::Ref<'_, Progress> {
        self.progress.borrow()
    }

    /// Waits until `count` gives the number of all nodes.
    pub(super) async fn until(&self, count: impl Fn(&Progress) -> usize) -> Result<()> {
        let (mut changes, mut nodes) = (self.progress.subscribe(), self.nodes.lock().await);
        tokio::select! {
            reached = changes.wait_for(|progress| count(progress) >= self.uplinks.len()) => Ok(reached.map(drop)?),
            Some(refusal) = nodes.join_next() => bail!(refusal?),
        }
    }

    pub(super) async fn until_linked(&self) -> Result<()> {
        self.until(|progress| progress.linked.len()).await
    }

    /// After a coordinator was killed, its nodes count as linked until they notice its silence. So this takes that long at least.
    pub(super) async fn until_linked_without_the_dead(&self) -> Result<()> {
        sleep(NOTICED_WITHIN).await;
        self.until_linked().await
    }

    pub(super) fn answer(&self, live: Live) {
        self.live.send_replace(Some(live));
    }

    /// Waits until the centre has all that was answered in a period that has ended.
    pub(super) async fn until_delivered(&self) -> Result<()> {
        // Each node says again within a second whether it has finished.
        self.progress.send_modify(|progress| progress.finished.clear());
        self.until(|progress| progress.finished.len()).await
    }

    /// Cuts the lines of [`Layout::cut_off`], and says how many venues those are.
    pub(super) fn cut(&self) -> u64 {
        let venues = self.layout.cut_off();
        for (_, uplink) in self.uplinks.iter().filter(|(venue, _)| venues.contains(venue)) {
            uplink.cut();
        }
        venues.len() as u64
    }

    pub(super) fn heal(&self) {
        for (_, uplink) in &self.uplinks {
            uplink.heal();
        }
    }

    pub(super) fn forget_waits(&self) {
        self.progress
            .send_modify(|progress| progress.longest_wait = Duration::ZERO);
    }

    pub(super) fn forget_releases(&self) {
        self.progress.send_modify(|progress| progress.released.clear());
    }

    /// Its length and hash, once a node has heard of it.
    pub(super) async fn large_paper(&self) -> Result<(u32, Hash)> {
        let large = |progress: &Progress| {
            progress
                .largest_paper
                .filter(|(bytes, _)| *bytes >= LARGE_BYTES_MIN)
        };
        let mut changes = self.progress.subscribe();
        let progress = changes.wait_for(|progress| large(progress).is_some()).await?;
        large(&progress).context("it was there")
    }

    /// One node of each venue begins to fetch a paper. Each task gives the number of bytes that it got.
    pub(super) fn fetch(&self, hash: Hash) -> JoinSet<u64> {
        let mut fetches = JoinSet::new();
        for uplink in self.uplinks.iter().step_by(2).map(|(_, uplink)| uplink.clone()) {
            fetches.spawn(async move {
                let mut offset = 0;
                while simulated_node::fetch(&uplink.connection().await, hash, &mut offset)
                    .await
                    .is_err()
                {
                    sleep(Duration::from_millis(500)).await;
                }
                offset
            });
        }
        fetches
    }
}

impl Drop for Fleet {
    fn drop(&mut self) {
        self.stop.cancel();
    }
}
