//! Once the upgrade is finished, frames go to the journal. Whatever happens to its files, a coordinator ends up with all.

mod displaced;
mod refusals;

use std::{
    fs,
    path::{Path, PathBuf},
};

use protocol::{
    exam::ExamId,
    frame::Frame,
    ids::{CoordinatorId, PaperId, PaperRef, Sequence, SittingId},
    time::Instant,
};
use state::{Act, Command, SubjectCommand, closings::ClosingCommand};

use super::{
    cluster::{Cluster, copy, eventually, settings},
    eviction::plan,
    old_data,
    writer::Writer,
};
use crate::{
    raft::{Centre, Founding, StartError, backup::Piece, make_alone, take_back},
    samples,
};

/// An exam that stays open, with two logs.
struct OpenExam {
    cluster: Cluster,
    nodes: [Writer; 2],
    delivered: Vec<Command>,
}

impl OpenExam {
    async fn new(voters: u64) -> Self {
        let cluster = Cluster::of(voters).await;
        let node = cluster.register_node("mumbai-1").await;
        for command in samples::paper(1) {
            cluster.give(1, command).await;
        }
        cluster
            .replay(old_data::sitting("Open", Instant(0), Instant(4_000_000_000_000)))
            .await;
        let mut exam = Self {
            cluster,
            nodes: [node.with_next_log(), node],
            delivered: Vec::new(),
        };
        // These frames go to the database.
        exam.deliver(1).await;
        exam.cluster
            .give(1, Command::FinishUpgrade { level: state::LEVEL })
            .await;
        exam
    }

    /// Delivers 500 answers of each log `times` times. About ten times fill a journal.
    async fn deliver(&mut self, times: usize) {
        for node in (0..2 * times).map(|turn| turn % 2) {
            // Sealing merges short runs, and keeps long ones.
            for frames in [90, 5, 5] {
                let command = self.nodes[node].frames(frames, 5);
                self.cluster.give(1, command.clone()).await;
                self.delivered.push(command);
            }
        }
    }

    /// Delivers everything again, as nodes do when the centre lacks it.
    async fn deliver_again(&self) {
        for command in &self.delivered {
            self.cluster.give(1, command.clone()).await;
        }
    }

    fn seal(&self, id: u64) {
        let centre = self.cluster.centre(id);
        centre.inner.machine.state_disk().rotate();
        centre.seal_full_journals().unwrap();
    }

    /// Adds a past sitting's answers to both logs, and begins the closing of its exam.
    async fn close_another_exam(&mut self) {
        let (exam, past) = (ExamId::of("past"), SittingId(2));
        let paper = PaperRef {
            paper: PaperId(2),
            ..samples::PAPER
        };
        let [_, publish] = samples::next_paper(paper, 1);
        let plan = samples::sitting("past", paper, "Past", Instant(0), Instant(10_000));
        for command in [samples::exam("past"), publish, plan] {
            self.cluster.give(1, command).await;
        }
        self.nodes.iter_mut().for_each(|node| node.sitting = past);
        self.deliver(1).await;
        let act = Act::Subject(SubjectCommand::Closing(ClosingCommand::Close(
            exam,
            [past].into(),
        )));
        self.cluster.give(1, Command::Decide { act, officer: None }).await;
    }

    /// Makes sure that Raft's log no longer has the delivered frames.
    async fn purge_log(&self) {
        let (centre, applied) = (self.cluster.centre(1), *self.cluster.centre(1).applied().borrow());
        while centre.progress().purged < applied {
            let _ = centre
                .propose(
                    "test",
                    Command::AddDistrict {
                        name: "Mumbai".into(),
                    },
                )
                .await;
        }
    }

    async fn restart(&mut self, id: u64, meanwhile: impl FnOnce(&Path)) {
        self.cluster.stop(id).await;
        meanwhile(&self.cluster.data(id));
        self.cluster.start(id).await;
        self.cluster.leader().await;
    }

    /// Starts the stopped, lone coordinator, after `recover` if it asks for that. Returns whether it did.
    async fn start_or_recover(&mut self) -> bool {
        let started = self.cluster.try_start(1, Founding::First).await;
        let needs_recovery = matches!(started, Err(StartError::LacksFrames(_)));
        if needs_recovery {
            let (data, address) = (self.cluster.data(1), self.cluster.addresses().remove(0).1);
            eventually("the port is free", || std::net::UdpSocket::bind(&address).is_ok()).await;
            let recovered = make_alone(CoordinatorId(1), &data, &settings(), &address).unwrap();
            assert!(!recovered.rewound.is_empty());
            self.cluster.start(1).await;
        } else {
            started.unwrap();
        }
        self.cluster.leader().await;
        needs_recovery
    }

    fn has_all(&self, id: u64) -> bool {
        let centre = self.cluster.centre(id);
        self.nodes.iter().all(|node| {
            let all = self.delivered.iter().flat_map(|command| match command {
                Command::Frames { frames } => frames.clone(),
                _ => Vec::new(),
            });
            let own = all.filter(|bytes| Frame::end_of(bytes).is_some_and(|(log, _)| log == node.log()));
            let own: Vec<_> = own.collect();
            let stored = centre
                .frames(node.log(), Sequence(1), usize::MAX)
                .unwrap_or_default();
            let answers = centre.read(|state| state.log_counts(&node.log()).answered);
            stored.iter().map(Frame::bytes).eq(&own) && answers == 5 * own.len() as u64
        })
    }
}

fn segments(data: &Path) -> Vec<PathBuf> {
    let all = fs::read_dir(data.join("archive"))
        .unwrap()
        .map(|entry| entry.unwrap().path());
    let is_segment = |path: &PathBuf| {
        path.extension().is_some_and(|extension| extension == "frames")
            && path.file_stem().unwrap().to_str().unwrap().parse::<u32>().is_ok()
    };
    let mut all: Vec<_> = all.filter(is_segment).collect();
    all.sort();
    all
}

/// Changes the byte in the middle of a file, in place.
fn damage(file: &Path) {
    use std::os::unix::fs::FileExt;
    let bytes = fs::read(file).unwrap();
    let (file, middle) = (
        fs::File::options().write(true).open(file).unwrap(),
        bytes.len() / 2,
    );
    file.write_all_at(&[!bytes[middle]], middle as u64).unwrap();
}

fn says(centre: &Centre, words: &str) -> bool {
    centre
        .disk_alarms()
        .iter()
        .any(|alarm| alarm.to_string().contains(words))
}

fn frames_in_database(data: &Path) -> usize {
    let store = store::durable::Durable::open(&data.join("state"), &store::Settings::default());
    store.unwrap().prefix(b"f").count()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn frames_bypass_the_database_also_in_a_snapshot_and_a_backup() {
    let mut exam = OpenExam::new(1).await;
    exam.deliver(30).await;
    let data = exam.cluster.data(1);
    eventually("the full journals are sealed", || {
        let sealed = |file: &&PathBuf| fs::read(file).unwrap().starts_with(b"PKA");
        segments(&data).iter().filter(sealed).count() >= 2
    })
    .await;
    let before = exam.cluster.content(1).state.stages(exam.nodes[0].sitting);
    exam.restart(1, |data| assert_eq!(frames_in_database(data), 6))
        .await;
    assert!(exam.has_all(1) && exam.cluster.content(1).state.stages(exam.nodes[0].sitting) == before);

    exam.purge_log().await;
    let newcomer = exam.cluster.join().await;
    eventually("the newcomer votes", || exam.cluster.centre(newcomer).is_voter()).await;
    let content = exam.cluster.agreed(&[1, newcomer]).await;
    assert!(exam.has_all(newcomer) && exam.cluster.snapshots_installed(newcomer) > 0);

    let pieces: Vec<_> = exam
        .cluster
        .centre(1)
        .backup()
        .unwrap()
        .map(Result::unwrap)
        .collect();
    let is_runs = |piece: &&Vec<u8>| matches!(protocol::codec::decode_large(piece), Ok(Piece::Runs(_)));
    let packed: usize = pieces.iter().filter(is_runs).map(Vec::len).sum();
    let expanded: usize = content.frames.iter().map(|frame| frame.bytes().len()).sum();
    assert!(
        packed > 0 && packed < expanded / 4,
        "{packed} of {expanded} bytes"
    );
    exam.cluster.stop_all().await;
    assert_eq!(frames_in_database(&exam.cluster.data(newcomer)), 0);

    let restore = |pieces: Vec<Vec<u8>>| {
        let data = tempfile::tempdir().unwrap();
        take_back(data.path(), &settings(), pieces.into_iter().map(Ok))
    };
    assert!(restore(pieces.clone()).unwrap().holds.ends_with("answers 31000"));
    let refusal = restore(pieces[1..].to_vec()).unwrap_err().to_string();
    assert!(refusal.contains("break off"), "{refusal}");
}

/// A `tar` reads the three folders at different times. A crash leaves the archive ahead of the rows, too.
#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn a_copy_of_a_running_coordinator_starts_whichever_folder_was_read_first() {
    let (mut exam, mut images) = (OpenExam::new(1).await, Vec::new());
    for (times, is_sealed) in [(2, false), (1, false), (0, true), (2, true), (1, false)] {
        exam.deliver(times).await;
        if is_sealed {
            exam.seal(1);
        }
        images.push(exam.cluster.image(1));
    }
    let mut rewinds = 0;
    for (rows_at, rows) in images.iter().enumerate() {
        for (frames_at, frames) in images.iter().enumerate() {
            exam.cluster.stop(1).await;
            exam.cluster.put_back(1, rows);
            // The log is the oldest, so that it can make up for as little as possible.
            for (folder, image) in [("archive", frames), ("raft", &images[0])] {
                let own = exam.cluster.data(1).join(folder);
                fs::remove_dir_all(&own).unwrap();
                copy(&image.path().join(folder), &own);
            }
            let is_rewound = exam.start_or_recover().await;
            assert!(
                !is_rewound || frames_at < rows_at,
                "rows of {rows_at}, frames of {frames_at}"
            );
            rewinds += usize::from(is_rewound);
            exam.deliver_again().await;
            exam.restart(1, |_| {}).await;
            assert!(exam.has_all(1), "rows of {rows_at}, frames of {frames_at}");
            assert!(
                exam.cluster
                    .centre(1)
                    .archive()
                    .entries(|entry| entry.is_damaged)
                    .is_empty()
            );
        }
    }
    // Images 1 and 2 have the same frames.
    assert_eq!(rewinds, 9);
    exam.cluster.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn a_start_repairs_an_open_exam_from_rafts_log_or_a_copy_and_otherwise_has_it_delivered_again() {
    let mut exam = OpenExam::new(1).await;
    let damage_newest_two = |data: &Path| segments(data).iter().rev().take(2).for_each(|file| damage(file));
    let deliver_two_segments = async |exam: &mut OpenExam| {
        exam.deliver(2).await;
        exam.seal(1);
        exam.deliver(2).await;
    };
    exam.cluster.centre(1).hold_log_after(Some(0));
    deliver_two_segments(&mut exam).await;
    exam.restart(1, damage_newest_two).await;
    assert!(exam.has_all(1));
    eventually("the repair is reported", || {
        says(exam.cluster.centre(1), "has repaired")
    })
    .await;

    deliver_two_segments(&mut exam).await;
    exam.purge_log().await;
    let image = exam.cluster.image(1);
    exam.restart(1, |data| {
        damage_newest_two(data);
        copy(&image.path().join("archive"), &data.join("archive/copy"));
    })
    .await;
    assert!(exam.has_all(1));

    exam.seal(1);
    deliver_two_segments(&mut exam).await;
    exam.purge_log().await;
    exam.cluster.stop(1).await;
    damage_newest_two(&exam.cluster.data(1));
    assert!(exam.start_or_recover().await && !exam.has_all(1));
    exam.deliver_again().await;
    assert!(exam.has_all(1));
    exam.restart(1, |_| {}).await;
    assert!(exam.has_all(1));
    exam.cluster.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn recover_rewinds_nothing_that_a_closing_has_counted_and_a_copy_helps() {
    let mut exam = OpenExam::new(1).await;
    exam.close_another_exam().await;
    exam.purge_log().await;
    exam.cluster.stop(1).await;
    let (image, data) = (exam.cluster.image(1), exam.cluster.data(1));
    fs::remove_dir_all(data.join("archive")).unwrap();
    let refusal = make_alone(CoordinatorId(1), &data, &settings(), "127.0.0.1:0");
    assert!(matches!(refusal, Err(StartError::CannotRewind(_))));

    copy(&image.path().join("archive"), &data.join("archive/copy"));
    assert!(!exam.start_or_recover().await && exam.has_all(1));
    exam.cluster.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn a_peer_makes_up_for_damage_while_a_coordinator_runs_and_at_its_start() {
    let mut exam = OpenExam::new(3).await;
    exam.deliver(2).await;
    exam.cluster.caught_up(&[1, 2, 3]).await;
    exam.seal(2);
    exam.deliver(2).await;
    exam.cluster.caught_up(&[1, 2, 3]).await;
    for file in segments(&exam.cluster.data(2)) {
        damage(&file);
    }
    assert!(!exam.has_all(2));
    eventually("both files are repaired", || exam.has_all(2)).await;
    eventually("every coordinator reports the repair", || {
        (1..=3).all(|id| says(exam.cluster.centre(id), "machine 2 has repaired"))
    })
    .await;
    exam.deliver(1).await;
    exam.cluster.caught_up(&[1, 2, 3]).await;
    exam.seal(2);
    exam.restart(2, |_| {}).await;
    assert!(exam.has_all(2) && !exam.cluster.data(2).join("set-aside").exists());

    exam.restart(3, |data| {
        for folder in ["archive", "raft"] {
            fs::remove_dir_all(data.join(folder)).unwrap();
        }
    })
    .await;
    eventually("it has taken everything from the others", || exam.has_all(3)).await;
    exam.cluster.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn a_past_exams_lost_journal_stops_no_start_and_is_repaired_from_a_copy() {
    let mut cluster = Cluster::of(1).await;
    let mut node = cluster.register_node("mumbai-1").await;
    plan(&cluster, 1).await;
    cluster
        .give(1, Command::FinishUpgrade { level: state::LEVEL })
        .await;
    cluster.give(1, node.frames(100, 5)).await;
    cluster.centre(1).evict_unused();
    let (image, archive) = (cluster.image(1), cluster.data(1).join("archive"));
    cluster.stop(1).await;
    fs::remove_dir_all(&archive).unwrap();
    cluster.start(1).await;
    let named = || cluster.centre(1).storage_report().damaged_archive;
    eventually("the sitting is named", || named() == Some(vec![1])).await;
    assert!(cluster.centre(1).load(node.sitting).await.is_err());
    copy(&image.path().join("archive"), &archive.join("earlier"));
    eventually("the alarm is gone", || named().is_none()).await;
    assert!(cluster.centre(1).load(node.sitting).await.is_ok());
    cluster.stop_all().await;
}
