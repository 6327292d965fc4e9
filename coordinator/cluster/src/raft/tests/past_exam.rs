//! A lone coordinator with one exam that is over, for the tests of lost archive files. It stays below the archive's
//! feature level, so frames move only when the test says so.

use std::{
    fs,
    path::{Path, PathBuf},
};

use protocol::{
    frame::Frame,
    ids::{CoordinatorId, Incarnation, LogId, NodeId, Sequence, SittingId},
    time::Instant,
    watermark::Watermark,
};
use state::Command;

use super::{
    cluster::{Cluster, eventually, settings},
    eviction::plan,
    old_data,
    writer::Writer,
};
use crate::raft::{Centre, Span, make_alone};

pub(crate) struct PastExam {
    pub(crate) cluster: Cluster,
    node: Writer,
    /// The commands that have delivered the exam's frames.
    pub(crate) delivered: Vec<Command>,
}

/// Returns the span of a file that does not exist.
pub(crate) fn span(after: u64, end: u64) -> Span {
    let at = |sequence| Watermark {
        sequence: Sequence(sequence),
        ..Watermark::default()
    };
    Span {
        log: LogId {
            node: NodeId(1),
            incarnation: Incarnation(1),
        },
        after: at(after),
        end: at(end),
    }
}

impl PastExam {
    /// Plans sitting 1, "Long ago", which has no answers yet. The Raft log is held for the backup.
    pub(crate) async fn planned() -> Self {
        let cluster = Cluster::of(1).await;
        cluster.centre(1).hold_log_after(Some(0));
        let node = cluster.register_node("mumbai-1").await;
        plan(&cluster, 1).await;
        Self {
            cluster,
            node,
            delivered: Vec::new(),
        }
    }

    /// Plans the exam, delivers its 10,000 answers, and archives them.
    pub(crate) async fn archived() -> Self {
        let mut exam = Self::planned().await;
        exam.deliver(20).await;
        exam.archive();
        exam
    }

    pub(crate) fn centre(&self) -> &Centre {
        self.cluster.centre(1)
    }

    /// Delivers 500 answers in each of `commands`.
    pub(crate) async fn deliver(&mut self, commands: usize) {
        for _ in 0..commands {
            let command = self.node.frames(100, 5);
            self.cluster.give(1, command.clone()).await;
            self.delivered.push(command);
        }
    }

    /// Returns frames that begin the exam's log otherwise than the delivered ones.
    pub(crate) fn forked(&self) -> Command {
        Writer::of(self.node.log().node).frames(30, 4)
    }

    /// Plans sitting 2, and delivers 50 answers of it in another log.
    pub(crate) async fn hold_next_exam(&self) {
        let sitting = old_data::sitting("Next", Instant(20_000), Instant(30_000));
        self.cluster.replay(sitting).await;
        let mut node = self.node.with_next_log();
        node.sitting = SittingId(2);
        self.cluster.give(1, node.frames(10, 5)).await;
    }

    /// Moves all frames of the exam from the database to the archive.
    pub(crate) fn archive(&self) {
        let (disk, log) = (self.centre().inner.machine.state_disk(), self.node.log());
        self.centre().evict_unused();
        let end = self.centre().read(|state| state.watermark(&log).sequence);
        while disk.archive.end(log).sequence < end {
            disk.copy_to_archive(log, end, Instant(0)).unwrap();
        }
        for entry in disk.archive.entries(|entry| entry.is_in_database) {
            disk.remove_archived(entry).unwrap();
        }
    }

    /// Returns the paths of the archive's files, in the log's order.
    pub(crate) fn files(&self) -> Vec<PathBuf> {
        let name = |Span { log, after, .. }: Span| {
            format!(
                "archive/{}-{:016x}-{}.frames",
                log.node,
                log.incarnation.0,
                after.sequence.next()
            )
        };
        let entries = self.centre().archive().entries(|_| true).into_iter();
        entries
            .map(|entry| self.cluster.data(1).join(name(entry.span)))
            .collect()
    }

    /// Returns how many of the delivered frames coordinator `id` cannot read.
    pub(crate) fn frames_lacking_at(&self, id: u64) -> usize {
        let frames = self.delivered.iter().flat_map(|command| match command {
            Command::Frames { frames } => frames.clone(),
            _ => Vec::new(),
        });
        let (centre, log, mut lacking) = (self.cluster.centre(id), self.node.log(), 0);
        let mut read = Vec::new().into_iter();
        for frame in frames.map(|bytes| Frame::parse(bytes).unwrap()) {
            if read.len() == 0 {
                read = centre
                    .frames(log, frame.first(), usize::MAX)
                    .unwrap_or_default()
                    .into_iter();
            }
            lacking += usize::from(read.next() != Some(frame));
        }
        lacking
    }

    /// Replaces the coordinator's data directory by what `restore` writes, and starts it as the whole centre.
    pub(crate) async fn replace_data<T>(&mut self, restore: impl FnOnce(&Path) -> T) -> T {
        self.cluster.stop(1).await;
        let data = self.cluster.data(1);
        fs::remove_dir_all(&data).unwrap();
        fs::create_dir(&data).unwrap();
        let restored = restore(&data);
        eventually("the restored store is free", || {
            store::durable::Durable::open(&data.join("state"), &store::Settings::default()).is_ok()
        })
        .await;
        make_alone(
            CoordinatorId(1),
            &data,
            &settings(),
            &self.cluster.addresses()[0].1,
        )
        .unwrap();
        self.cluster.start(1).await;
        self.cluster.leader().await;
        restored
    }

    pub(crate) async fn restart(&mut self, id: u64) {
        self.cluster.stop(id).await;
        self.cluster.start(id).await;
    }

    /// Has a new coordinator join by a snapshot, and waits until it votes.
    pub(crate) async fn join(&mut self) -> u64 {
        let id = self.cluster.join().await;
        eventually("the newcomer votes", || self.cluster.centre(id).is_voter()).await;
        self.cluster.caught_up(&[1, id]).await;
        assert!(self.cluster.snapshots_installed(id) > 0);
        id
    }

    /// Waits until the archive's alarm of coordinator `id` names these sittings, or is gone.
    pub(crate) async fn until_alarm_names(&self, id: u64, sittings: Option<&[u32]>) {
        eventually("the archive's alarm is as expected", || {
            self.cluster
                .centre(id)
                .storage_report()
                .damaged_archive
                .as_deref()
                == sittings
        })
        .await;
    }

    pub(crate) async fn stop(mut self) {
        self.cluster.stop_all().await;
    }
}
