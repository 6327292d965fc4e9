//! Opens the node's on-disk state in order: time and feed, then the log and the copies of peers' logs, which are
//! replayed into the attempt table.

use std::sync::Arc;

use anyhow::Result;
use daemon::{CancellationToken, Tasks};

use super::Own;
use crate::{
    app::config::{DataDirectory, NodeSettings},
    attempts::{AttemptTable, Attempts},
    clock::DistrictTime,
    feed::Feed,
    log::{
        self, Fold, Opened, Opening, PeerProgress,
        on_disk::{Copies, LogsOnDisk, Removed},
    },
    storage::salvage,
};

pub(super) struct Storage {
    pub(super) time: DistrictTime,
    pub(super) feed: Feed,
    pub(super) attempts: Attempts,
    pub(super) peers: PeerProgress,
    pub(super) on_disk: LogsOnDisk,
    /// Frames from quarantined logs that still have to be salvaged.
    pub(super) pending: Vec<salvage::Pending>,
}

impl Storage {
    /// Opens the on-disk state. Blocks while the logs are verified, which is acceptable because nothing else runs yet.
    pub(super) fn open(
        data: &DataDirectory,
        settings: &NodeSettings,
        own: &Own,
        time: DistrictTime,
        tasks: &Tasks,
        closing: CancellationToken,
    ) -> Result<Self> {
        time.start(tasks);
        let feed = Feed::open(&data.0)?;
        let table = AttemptTable::new(own.node);
        let directory = data.answers();
        // This finishes interrupted removals, so it must run before any log is opened.
        let removed = Removed::open(&data.removed(), &directory, &data.copies())?;
        let now = time.now();
        let may_end = || !table.is_any_open(now);
        let opening = Opening {
            directory: &directory,
            node: own.node,
            now,
            zone: &feed.catalogue().zone,
            may_end: &may_end,
            settings: &settings.answer_log,
            store: &settings.store,
            random: rand::random(),
        };
        let mut fold = |fold: Fold<'_>| match fold {
            Fold::Reset => table.clear(),
            Fold::Frame(frame) => table.absorb_own(frame),
        };
        let committed = table.clone();
        let on_commit = Arc::new(move |frame: &_| committed.absorb_own(frame));
        let Opened { log, earlier, peers } = log::open(&opening, &mut fold, on_commit, tasks, closing)?;
        let copied = table.clone();
        let absorb: log::OnFrame = Arc::new(move |frame| {
            copied.absorb(frame);
        });
        let copies = Copies::open(&data.copies(), &settings.store, absorb, time.now(), removed)?;
        let on_disk = LogsOnDisk {
            own: (&log).into(),
            earlier: earlier.into(),
            copies,
        };
        let pending = salvage::collect(&[directory, data.copies()], &on_disk, &table);
        let attempts = Attempts::new(
            table,
            log,
            time.clone(),
            own.signing_key.clone(),
            &settings.attempts,
        )
        .named_by(feed.clone());
        Ok(Self {
            time,
            feed,
            attempts,
            peers,
            on_disk,
            pending,
        })
    }
}
