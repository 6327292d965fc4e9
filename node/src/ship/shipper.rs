//! The shipper: the task that sends frames to the centre and handles its replies. [`Deliveries`] decides what to send.
//! This module does the sending, the periodic report, and the detection of a silent coordinator.

use std::{
    path::PathBuf,
    sync::{Arc, PoisonError, RwLock, RwLockWriteGuard},
    time::Duration,
};

use daemon::{CancellationToken, Tasks};
use link::{Carrier, Connection, PeerName, Silent, StreamError};
use protocol::{
    ids::{CoordinatorId, LogId, Sequence},
    limits::ENTRY_BYTES_MAX,
    time::ClockSample,
    wire::centre::{Down, Open, REASONS_MAX, Refusal, Up},
};
use store::{StoreError, frames::FrameReader};
use tokio::{
    sync::watch,
    time::{MissedTickBehavior, interval, sleep, timeout},
};

use super::{
    Readiness, Settings, Ship, WanStatus,
    deliveries::Deliveries,
    lag::Lag,
    peer_ends::{PeerEnds, PeerEndsRelay},
    reporter::Reporter,
    session::{Session, ShipError, message_of, receive},
};
use crate::{clock::DistrictTime, disk_work::disk_work, log::on_disk::LogsOnDisk, uplink::Uplink};

pub struct Deps {
    /// The logs to ship: this node's current log, its earlier ones, and the copies of peers' logs.
    pub on_disk: LogsOnDisk,
    pub uplink: Uplink,
    /// Receives every measurement of the centre's clock.
    pub time: DistrictTime,
    pub reporter: Reporter,
    /// The file that stores the centre's watermarks for this node's logs, so that the lag is known after a restart.
    pub delivered_file: PathBuf,
    /// The file that stores the last sequences of the peers' logs while the line is down.
    pub peer_ends_file: PathBuf,
}

pub fn start(settings: Settings, deps: Deps, tasks: &Tasks) -> Ship {
    let deliveries = Deliveries::new(deps.on_disk.own.reader.id(), settings.copy_patience_ms);
    let first = WanStatus {
        connected: false,
        delivered: protocol::watermark::Watermark::default(),
        lag_ms: 0,
        since: deps.time.now(),
        fork: None,
        carrier: None,
        backlog: None,
    };
    let (status, receiver) = watch::channel(first);
    let deliveries = Arc::new(RwLock::new(deliveries));
    let (not_ready, told) = watch::channel(None);
    let ship = Ship {
        status: receiver,
        deliveries: Arc::clone(&deliveries),
        peer_ends: PeerEnds::default(),
        not_ready: Arc::new(not_ready),
        uplink: Some(deps.uplink.clone()),
    };
    let shipper = Shipper {
        settings,
        lag: Lag::open(deps.delivered_file.clone()),
        peer_ends: PeerEndsRelay::open(deps.peer_ends_file.clone(), ship.peer_ends.clone()),
        deps,
        deliveries,
        status,
        not_ready: told,
    };
    tasks.spawn("shipper", shipper.run(ship.clone(), tasks.shutdown_token()));
    ship
}

struct Shipper {
    settings: Settings,
    deps: Deps,
    deliveries: Arc<RwLock<Deliveries>>,
    status: watch::Sender<WanStatus>,
    lag: Lag,
    peer_ends: PeerEndsRelay,
    not_ready: watch::Receiver<Option<Readiness>>,
}

impl Shipper {
    async fn run(mut self, ship: Ship, shutdown: CancellationToken) -> Result<(), StoreError> {
        let own = self.deps.on_disk.own.reader.clone();
        let result = tokio::select! {
            () = ship.drain(&own, &shutdown) => Ok(()),
            error = self.ship_loop() => Err(error),
        };
        self.set_carrier(None);
        result
    }

    /// Ships until this node's own log cannot be read, and returns that error. The node must then stop and check its
    /// disk.
    async fn ship_loop(&mut self) -> StoreError {
        loop {
            let connection = match self.await_connection().await {
                Ok(connection) => connection,
                Err(error) => return error,
            };
            match self.session(&connection).await {
                Err(ShipError::Store(error)) => return error,
                Err(error) => {
                    tracing::warn!(coordinator = %connection.peer(), %error, "shipping stopped; another coordinator is dialled");
                    if matches!(error, ShipError::Silent(_)) {
                        self.deps.uplink.close_stalled(&connection, "shipping stalled");
                    } else {
                        connection.close("shipping stopped");
                    }
                }
                Ok(never) => match never {},
            }
            self.set_carrier(None);
        }
    }

    /// Waits for a connection, and keeps the status up to date meanwhile.
    async fn await_connection(&mut self) -> Result<Connection, StoreError> {
        let uplink = self.deps.uplink.clone();
        loop {
            let every = Duration::from_millis(self.settings.report_every_ms);
            if let Ok(connection) = timeout(every, uplink.connection()).await {
                return Ok(connection);
            }
            self.refresh().await?;
            self.peer_ends.save(self.now_ms()).await;
        }
    }

    async fn session(&mut self, connection: &Connection) -> Result<std::convert::Infallible, ShipError> {
        let PeerName::Coordinator(id) = connection.peer() else {
            return Err(ShipError::NotACoordinator(connection.peer()));
        };
        let (progress, silence) = (
            connection.progress(),
            Duration::from_millis(self.settings.silence_max_ms),
        );
        let opened = progress.timeout(silence, connection.open()).await?;
        let (mut send, mut recv) = opened.map_err(StreamError::from)?.packed()?.split();
        send.send_message(&Open::Ship).await?;
        let batch_bytes_max = self.settings.batch_bytes_max.min(ENTRY_BYTES_MAX);
        let mut session = Session::new(send, progress, CoordinatorId(id), silence, batch_bytes_max);
        self.not_ready.mark_changed();
        self.deliveries().reconnected();
        self.peer_ends.reconnected();
        self.look_at_logs();
        let logs = self.deliveries().logs();
        session.ask_for(&logs).await?;
        let mut head = self.deps.on_disk.own.head.clone();
        let mut ticks = interval(Duration::from_millis(self.settings.report_every_ms));
        ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        loop {
            let now_ms = self.now_ms();
            let (work, wakes_in) = {
                let deliveries = self.deliveries();
                (deliveries.next(now_ms), deliveries.wakes_in_ms(now_ms))
            };
            tokio::select! {
                biased;
                answer = receive(&mut recv) => {
                    self.on_message(answer?, &mut session);
                    self.set_carrier(Some(connection.carrier()));
                }
                () = session.fell_silent() => return Err(Silent.into()),
                _ = ticks.tick() => {
                    if session.is_busy_too_long(self.now_ms(), self.settings.busy_max_ms) {
                        return Err(ShipError::Busy);
                    }
                    self.look_at_logs();
                    self.refresh().await?;
                    self.measure_backlog(&mut session).await;
                    if !session.is_report_unanswered {
                        self.report(&mut session).await?;
                            self.send_readiness(&mut session).await?;
                    }
                }
                () = std::future::ready(()), if work.is_some() => {
                    if let Some((log, from)) = work {
                        self.send_batch(&mut session, log, from).await?;
                    }
                }
                () = sleep(Duration::from_millis(wakes_in.unwrap_or_default())), if wakes_in.is_some() => {}
                Ok(()) = head.changed() => self.look_at_own_head(),
            }
        }
    }

    async fn send_batch(
        &mut self,
        session: &mut Session,
        log: LogId,
        from: Sequence,
    ) -> Result<(), ShipError> {
        let Some(reader) = self.reader(log) else {
            return Ok(());
        };
        let bytes_max = session.batch_size.bytes();
        let is_own = log == self.deps.on_disk.own.reader.id();
        let frames = match disk_work(move || reader.read(from, bytes_max)).await {
            Ok(frames) => frames,
            Err(error) if is_own => return Err(error.into()),
            Err(error) => {
                tracing::error!(%log, %error, "a copy cannot be read; it is not shipped until the next start checks it");
                let refusal = Refusal::Damaged("the copy cannot be read".to_owned());
                self.deliveries().refused(log, &refusal, self.now_ms());
                return Ok(());
            }
        };
        let Some(last) = frames.last().map(protocol::frame::Frame::last) else {
            return Ok(());
        };
        session.send(&message_of(log, &frames)).await?;
        self.deliveries().sent(log, last);
        let bytes = frames.iter().map(|frame| frame.bytes().len()).sum();
        session.batch_size.sent(log, last, bytes, self.now_ms());
        Ok(())
    }

    /// Sends the last sequences of the peers' logs, the watermark query for undelivered logs, and then the report. The
    /// centre relies on this order: it treats an earlier log that is not queried before a report as completely
    /// delivered.
    async fn report(&mut self, session: &mut Session) -> Result<(), ShipError> {
        let linked_peers = self.deliveries().linked_peers().to_vec();
        for ends in self.peer_ends.take_unsent(&linked_peers) {
            session.send(&Up::PeerLogEnds(ends)).await?;
        }
        let unfinished = self.deliveries().unfinished();
        session.ask_for(&unfinished).await?;
        let lag_ms = self.status.borrow().lag_ms;
        session.send(&Up::Report(self.deps.reporter.report(lag_ms))).await
    }

    async fn measure_backlog(&self, session: &mut Session) {
        let behind = self.deliveries().behind().into_iter();
        let behind = behind.filter_map(|(log, delivered)| Some((self.reader(log)?, delivered)));
        let acknowledged_bytes = session.acknowledged_bytes();
        let backlog = session
            .backlog
            .update(behind.collect(), acknowledged_bytes, self.now_ms())
            .await;
        // Let the uplink measure its rate only if the line is the bottleneck. While the centre is busy, or the backlog
        // is a peer's, the rate says nothing about this connection.
        let waits_for_the_line =
            backlog.is_some() && session.busy_since_ms.is_none() && self.deliveries().is_any_window_full();
        session.transfer = waits_for_the_line.then(|| self.deps.uplink.transfer());
        self.status
            .send_if_modified(|status| std::mem::replace(&mut status.backlog, backlog) != backlog);
    }

    /// Sends the node's readiness, health, preparation and checkup, if any of them has changed. They get no reply, but
    /// the report before them does.
    async fn send_readiness(&mut self, session: &mut Session) -> Result<(), ShipError> {
        let due = self.not_ready.has_changed().unwrap_or(false);
        let reasons = due.then(|| self.not_ready.borrow_and_update().clone()).flatten();
        match reasons {
            Some((mut reasons, health, preparation, checkup)) => {
                reasons.truncate(REASONS_MAX);
                session.send(&Up::Health(health)).await?;
                session.send(&Up::Preparation(preparation)).await?;
                if let Some(checkup) = checkup {
                    session.send(&Up::Checkup(checkup)).await?;
                }
                session.send(&Up::NotReady(reasons)).await
            }
            None => Ok(()),
        }
    }

    fn on_message(&mut self, answer: Down, session: &mut Session) {
        let now_ms = self.now_ms();
        session.answered(&answer);
        match answer {
            Down::Watermarks(watermarks) => {
                for (log, watermark) in watermarks {
                    self.deliveries().watermark(log, watermark, now_ms);
                }
                self.check_own_history();
            }
            Down::Delivered { log, watermark } => {
                session.busy_since_ms = None;
                session.batch_size.delivered(log, watermark.sequence, now_ms);
                self.deliveries().delivered_to(log, watermark, now_ms);
            }
            Down::Refused { log, reason } => {
                session.refused(log, &reason, now_ms);
                self.deliveries().refused(log, &reason, now_ms);
            }
            Down::Time { asked_ms, now } => {
                let sample = ClockSample {
                    sent_ms: asked_ms,
                    theirs: now,
                    heard_ms: now_ms,
                };
                self.deps.time.observe(sample, session.coordinator);
            }
        }
        self.note_fork();
    }

    /// Publishes a fork of the current log immediately, because nothing more may be acknowledged in a forked log.
    fn note_fork(&self) {
        let fork = self.deliveries().own_fork();
        self.status.send_if_modified(|status| {
            let is_new = status.fork != fork;
            status.fork = fork;
            is_new
        });
    }

    /// Flags a fork if the centre has more of the current log than this disk, or a different hash at the same head.
    /// That means that this disk was rolled back or cloned.
    fn check_own_history(&mut self) {
        let log = self.deps.on_disk.own.reader.id();
        let (here, there) = (
            self.deps.on_disk.own.reader.head(),
            self.deliveries().delivered(&log),
        );
        let forked =
            there.sequence > here.sequence || (there.sequence == here.sequence && there.hash != here.hash);
        if forked && there.sequence > Sequence(0) && self.deliveries().own_fork().is_none() {
            tracing::error!(%log, here = here.sequence.0, there = there.sequence.0, "the centre holds another history of this node's log: this disk was set back, or its log is written twice: the node takes a new incarnation");
            let refusal = Refusal::Fork(there.sequence);
            self.deliveries().refused(log, &refusal, self.now_ms());
        }
    }

    fn look_at_own_head(&self) {
        let own = &self.deps.on_disk.own.reader;
        self.deliveries()
            .head(own.id(), own.head().sequence, self.now_ms());
    }

    fn look_at_logs(&self) {
        self.look_at_own_head();
        let now_ms = self.now_ms();
        let others = self.deps.on_disk.others();
        let ids: Vec<LogId> = others.iter().map(FrameReader::id).collect();
        self.deliveries().keep_only(&ids);
        for reader in others {
            self.deliveries()
                .head(reader.id(), reader.head().sequence, now_ms);
        }
    }

    fn reader(&self, log: LogId) -> Option<FrameReader> {
        self.deps.on_disk.reader(&log)
    }

    /// Recomputes and publishes the delivered watermark, the lag and the fork.
    async fn refresh(&mut self) -> Result<(), StoreError> {
        let present = self.deps.on_disk.own.reader.clone();
        let delivered = self.deliveries().delivered(&present.id());
        let mut earlier = self.deps.on_disk.others();
        earlier.retain(|log| log.id().node == present.id().node);
        let deliveries = &self.deliveries;
        let said = |log: &FrameReader| {
            deliveries
                .read()
                .unwrap_or_else(PoisonError::into_inner)
                .settled(&log.id())
        };
        let lag_ms = self.lag.of(present, earlier, said, self.deps.time.now()).await?;
        self.lag.save(self.now_ms()).await;
        let fork = self.deliveries().own_fork();
        self.status.send_if_modified(|status| {
            let next = WanStatus {
                delivered,
                lag_ms,
                fork,
                ..*status
            };
            std::mem::replace(status, next) != next
        });
        Ok(())
    }

    /// Updates the WAN status. `carrier` is the transport on which the centre answers, or `None` if it does not answer.
    fn set_carrier(&self, carrier: Option<Carrier>) {
        let (connected, since) = (carrier.is_some(), self.deps.time.now());
        self.status.send_if_modified(|status| {
            let changed = status.connected != connected;
            if changed {
                *status = WanStatus {
                    connected,
                    since,
                    carrier,
                    backlog: None,
                    ..*status
                };
                tracing::info!(connected, "the WAN changed");
            }
            changed
        });
    }

    fn now_ms(&self) -> u64 {
        self.deps.time.monotonic_ms()
    }

    fn deliveries(&self) -> RwLockWriteGuard<'_, Deliveries> {
        self.deliveries.write().unwrap_or_else(PoisonError::into_inner)
    }
}
