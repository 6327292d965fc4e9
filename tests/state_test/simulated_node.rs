//! A node without candidates or a disk. It dials with a real node's uplink, and follows the feed, signs its head and ships its log as a
//! real one does.

mod follower;

use std::{
    collections::{BTreeMap, BTreeSet, VecDeque},
    net::Ipv4Addr,
    path::{Path, PathBuf},
    time::Duration,
};

use anyhow::{Context, Result, bail};
use daemon::{Clock, SystemClock, Tasks};
use ed25519_dalek::SigningKey;
use futures::future::OptionFuture;
use link::{Connection, Endpoint, Guests, Identity, Limits, PeerName, SilenceTimer};
use node::{
    identity::join::{self, IDENTITY_DIRECTORY},
    uplink::{self, Uplink, coordinators::Coordinators},
};
use protocol::{
    checkpoint::Checkpoint,
    frame::Frame,
    ids::{Incarnation, LogId, NodeId, Sequence},
    limits::ENTRY_BYTES_MAX,
    time::Instant,
    watermark::Watermark,
    wire::{
        centre::{Down, Open, Refusal, Report, Up},
        chain::Chain,
    },
};
use tests::cluster::Cluster;
use tokio::{
    sync::watch,
    time::{self, MissedTickBehavior, interval, sleep, sleep_until},
};

use self::follower::Follower;
pub(crate) use self::follower::fetch;
use crate::{
    generator::{Generator, Sitting},
    model::{Model, district_name},
    pacer::{Live, Pacer},
};

// As a real node's.
const IN_FLIGHT_MAX: usize = 6;
const HOLD_MAX: Duration = Duration::from_millis(node::ship::deliveries::HOLD_MAX_MS);
const REPORT_EVERY: Duration = Duration::from_secs(1);
const SILENCE_MAX: Duration = Duration::from_secs(3);
const BACKOFF: Duration = Duration::from_millis(500);

/// Of all simulated nodes together.
#[derive(Debug, Default)]
pub(crate) struct Progress {
    /// Answers that the centre has acknowledged.
    pub answers: u64,
    /// Starts that the centre has acknowledged.
    pub starts: u64,
    /// The longest that a record has waited for its acknowledgement, from the end of its lingering.
    pub longest_wait: Duration,
    /// How often the centre was busy, or a link broke.
    pub retries: u64,
    /// The logs that are wholly delivered, with their ends.
    pub finished: BTreeMap<LogId, Watermark>,
    /// The logs that are delivered as far as their share allows, with their ends so far.
    pub paused: BTreeMap<LogId, Watermark>,
    /// When each node's present link brought it the whole feed.
    pub linked: BTreeMap<NodeId, time::Instant>,
    /// The nodes that hold a released key, and those that hold an amendment.
    pub released: BTreeSet<NodeId>,
    pub amended: BTreeSet<NodeId>,
    /// The longest paper that was announced.
    pub largest_paper: Option<(u32, protocol::hash::Hash)>,
}

/// When a node's log is written.
pub(crate) enum Pace {
    /// Before it links: all of it is a backlog. The channel gives the share of it that may be sent, from 0 to 1.
    Backlog(watch::Receiver<f64>),
    /// During each period that comes on this channel. Starts and answers alternate until all have begun, and nobody finishes.
    Live(watch::Receiver<Option<Live>>),
}

pub(crate) struct SimulatedNode {
    pub uplink: Uplink,
    follower: Follower,
    shipper: Shipper,
}

struct Shipper {
    signing_key: SigningKey,
    generator: Generator,
    pace: Pace,
    pacer: Option<Pacer>,
    /// How many starts and answers may be sent, counted from the log's beginning.
    due: u64,
    /// When the oldest unsent record had lingered enough.
    due_since: time::Instant,
    /// The frame that did not fit into the last batch.
    carried: Option<Frame>,
    unacknowledged: VecDeque<Batch>,
    progress: watch::Sender<Progress>,
}

struct Batch {
    message: Up,
    last: Sequence,
    answers: u64,
    starts: u32,
    due_since: time::Instant,
}

/// Nothing but coordinators is dialled, so no port for tunnels.
fn limits() -> Limits {
    Limits {
        tcp_port: 0,
        ..Limits::default()
    }
}

/// Adds a district and joins its node. Where the local system has joined one already, that is stopped and its identity used.
pub(crate) async fn join_district(cluster: &Cluster, district: u32) -> Result<()> {
    let (data, district) = (data_of(cluster, district), district_name(district));
    let name = format!("{district}-1");
    if data.exists() {
        return cluster.kill(&name).await;
    }
    cluster.ctl(&["district", "add", &district]).await?;
    let invitation = cluster
        .ctl(&["node", "invite", &name, "--district", &district])
        .await?;
    join(
        cluster,
        &name,
        invitation["invitation"].as_str().context("no token")?,
    )
    .await
}

/// Its identity lies in the cluster's directory, under its name.
pub(crate) async fn join(cluster: &Cluster, name: &str, token: &str) -> Result<()> {
    // Nobody dials it.
    let host = format!("{name}.invalid");
    let request = join::Request {
        data: cluster.path(name),
        token: token.to_owned(),
        coordinators: vec![cluster.plan.coordinator(1).link.to_string()],
        link_address: format!("{host}:7411"),
        public_url: format!("https://{host}"),
        https_names: vec![host],
    };
    join::join(&request, &limits(), |_| String::new()).await?;
    Ok(())
}

pub(crate) fn data_of(cluster: &Cluster, district: u32) -> PathBuf {
    cluster.path(format!("{}-1", district_name(district)))
}

// === impl SimulatedNode ===

impl SimulatedNode {
    /// The node whose identity lies in `data`, with these of the model's candidates. Its uplink dials until the tasks are stopped.
    pub(crate) fn start(
        (cluster, tasks): (&Cluster, &Tasks),
        data: &Path,
        (model, candidates, sitting): (Model, std::ops::Range<u32>, Sitting),
        pace: Pace,
        progress: watch::Sender<Progress>,
    ) -> Result<Self> {
        let directory = data.join(IDENTITY_DIRECTORY);
        let identity = Identity::load(&directory)?;
        let PeerName::Node(node) = identity.name() else {
            bail!("{} is not a node's", directory.display())
        };
        let log = LogId {
            node: NodeId(node),
            incarnation: Incarnation(sitting.opens.0 as u64),
        };
        let addresses: Vec<_> = cluster
            .plan
            .coordinators()
            .iter()
            .map(|one| one.link.to_string())
            .collect();
        let endpoint = Endpoint::bind(
            (Ipv4Addr::LOCALHOST, 0).into(),
            &identity,
            Guests::Refused,
            limits(),
        )?;
        let coordinators = Coordinators::of(&addresses, Vec::new);
        let mut generator = Generator::new(model, candidates, sitting, log);
        if matches!(pace, Pace::Live(_)) {
            generator.begin_in_a_rush();
        }
        Ok(Self {
            uplink: uplink::start(
                &uplink::Settings::default(),
                coordinators,
                uplink::replaced::ReplacedHistories(directory.join("replaced.json")),
                endpoint,
                tasks,
            ),
            follower: Follower::new(log.node, progress.clone()),
            shipper: Shipper {
                signing_key: join::load_signing_key(&directory)?,
                generator,
                due: 0,
                due_since: time::Instant::now(),
                pace,
                pacer: None,
                carried: None,
                unacknowledged: VecDeque::new(),
                progress,
            },
        })
    }

    /// Stays linked after the log is delivered. Returns only when the centre refuses the frames for good.
    pub(crate) async fn run(mut self) -> Refusal {
        loop {
            let connection = self.uplink.connection().await;
            let ended = tokio::select! {
                ended = self.shipper.ship_on(&connection) => ended,
                never = self.follower.follow_on(&connection) => match never {},
            };
            match ended {
                Ok(refusal) => return refusal,
                Err(error) => {
                    self.uplink.close_stalled(&connection, "the centre fell silent");
                    self.follower.note_unlinked();
                    self.shipper.note_retry(&error.to_string());
                }
            }
        }
    }
}

// === impl Shipper ===

impl Shipper {
    fn note_retry(&self, reason: &str) {
        self.progress.send_modify(|progress| {
            progress.retries += 1;
            if progress.retries.is_power_of_two() && !progress.finished.contains_key(&self.generator.log) {
                eprintln!("  retry {}: {reason}", progress.retries);
            }
        });
    }

    /// Until the link fails, or the centre refuses the frames for good.
    async fn ship_on(&mut self, connection: &Connection) -> Result<Refusal> {
        loop {
            match self.ship(connection).await? {
                passing @ (Refusal::Busy(_) | Refusal::Gap(_)) => self.note_retry(&passing.to_string()),
                lasting => return Ok(lasting),
            }
            sleep(BACKOFF).await;
        }
    }

    /// One stream, until its first refusal.
    async fn ship(&mut self, connection: &Connection) -> Result<Refusal> {
        let (mut send, mut recv) = connection.open().await?.packed()?.split();
        send.send_message(&Open::Ship).await?;
        // As a real node, it names its logs first. Only then do its reports confirm a sitting.
        send.send_message(&Up::Logs(vec![self.generator.log])).await?;
        for batch in &self.unacknowledged {
            send.send_message(&batch.message).await?;
        }
        let mut reports = interval(REPORT_EVERY);
        reports.set_missed_tick_behavior(MissedTickBehavior::Delay);
        // Runs while a report is unanswered. As at a real node, the time in which the link moves data does not count.
        let mut silence: Option<SilenceTimer> = None;
        loop {
            self.update_due();
            while self.unacknowledged.len() < IN_FLIGHT_MAX
                && let Some(batch) = self.next_batch()?
            {
                send.send_message(&batch.message).await?;
            }
            let wakes = self.wakes();
            if self.unacknowledged.is_empty() {
                self.note_end();
            }
            tokio::select! {
                // What has arrived counts before any silence.
                biased;
                down = recv.recv_message() => {
                    match down?.context("the centre ended the stream")? {
                        Down::Delivered { watermark, .. } => self.acknowledge(watermark.sequence),
                        Down::Refused { reason, .. } => return Ok(reason),
                        Down::Time { .. } => silence = None,
                        Down::Watermarks(_) => {}
                    }
                    silence = silence.map(|_| connection.progress().timer(SILENCE_MAX));
                }
                Some(()) = OptionFuture::from(silence.as_mut().map(SilenceTimer::expired)) => bail!("the centre fell silent"),
                _ = reports.tick() => {
                    if silence.is_none() {
                        send.send_message(&self.report()).await?;
                        silence = Some(connection.progress().timer(SILENCE_MAX));
                    }
                }
                Some(()) = OptionFuture::from(wakes.map(sleep_until)) => {}
            }
        }
    }

    /// Notes the log's end, if nothing more is due for now. Call it when all that was sent is acknowledged.
    fn note_end(&self) {
        let Generator { log, head, .. } = self.generator;
        self.progress.send_if_modified(|progress| {
            let ends = match self.pace {
                Pace::Backlog(_) if self.due < u64::MAX => &mut progress.paused,
                Pace::Live(_) if self.pacer.is_none() || self.wakes().is_some() => return false,
                Pace::Backlog(_) | Pace::Live(_) => &mut progress.finished,
            };
            ends.insert(log, head).is_none()
        });
    }

    /// When the next batch leaves. As at a real node, it waits a while for the acknowledgement of the last one.
    fn wakes(&self) -> Option<time::Instant> {
        let lingered = self.pacer.as_ref()?.wakes()?;
        Some(if self.unacknowledged.is_empty() {
            lingered
        } else {
            lingered + HOLD_MAX
        })
    }

    fn update_due(&mut self) {
        let live = match &mut self.pace {
            Pace::Live(live) => live,
            Pace::Backlog(share) => {
                self.due = self.generator.actions_in(*share.borrow());
                return;
            }
        };
        if live.has_changed().unwrap_or(false) {
            let (seed, done) = (self.generator.log.node.0.into(), self.generator.actions());
            self.pacer = live.borrow_and_update().map(|live| Pacer::new(live, seed, done));
        }
        let now = time::Instant::now();
        if self.wakes().is_some_and(|at| at <= now)
            && let Some(pacer) = &mut self.pacer
        {
            if self.generator.actions() >= self.due {
                self.due_since = pacer.wakes().unwrap_or(now);
            }
            self.due = pacer.due(now);
        }
    }

    fn next_batch(&mut self) -> Result<Option<&Batch>> {
        let before = self.generator.counts;
        let mut frames = Vec::from_iter(self.carried.take());
        let mut bytes: usize = frames.iter().map(|frame| frame.bytes().len()).sum();
        while self.generator.actions() < self.due
            && let Some(frame) = self.generator.next_frame()?
        {
            bytes += frame.bytes().len();
            if bytes > ENTRY_BYTES_MAX {
                self.carried = Some(frame);
                break;
            }
            frames.push(frame);
        }
        let Some(last) = frames.last() else {
            return Ok(None);
        };
        self.unacknowledged.push_back(Batch {
            message: Up::Chain(Chain::of(&frames).context("the frames do not follow each other")?),
            last: last.last(),
            answers: self.generator.counts.acknowledged - before.acknowledged,
            starts: self.generator.counts.signed_in - before.signed_in,
            due_since: self.due_since,
        });
        Ok(self.unacknowledged.back())
    }

    fn acknowledge(&mut self, held: Sequence) {
        let done = self.unacknowledged.partition_point(|batch| batch.last <= held);
        // Nobody waits for these figures, and thousands come each second.
        self.progress.send_if_modified(|progress| {
            for batch in self.unacknowledged.drain(..done) {
                progress.answers += batch.answers;
                progress.starts += u64::from(batch.starts);
                progress.longest_wait = progress.longest_wait.max(batch.due_since.elapsed());
            }
            false
        });
    }

    fn report(&self) -> Up {
        let Generator {
            log, head, counts, ..
        } = self.generator;
        let at = Instant(SystemClock.wall_ms());
        Up::Report(Report {
            checkpoint: Checkpoint { log, head, at }.sign(&self.signing_key),
            lag_ms: 0,
            asked_ms: 0,
            counts,
            version: env!("CARGO_PKG_VERSION").to_owned(),
        })
    }
}
