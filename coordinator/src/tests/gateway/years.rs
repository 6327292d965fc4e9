//! What exams that are over cost a coordinator. It takes minutes and some gigabytes of disk; run it by name:
//! `PARIKSHA_COORDINATOR_RAFT__REST_AFTER_MS=1000 PARIKSHA_FULL=1 PARIKSHA_TESTS_VERBOSE=1 tests/run unit coordinator years`.

use std::{path::Path, process::Command as Program, time::Duration};

use cluster::{raft::Centre, samples};
use protocol::{
    epoch::Epoch,
    frame::{EncodedRecord, FrameBuilder},
    ids::{
        AttemptKey, CandidateId, DeviceTag, Incarnation, ItemNo, LogId, NodeId, OptionId, ResponseSeq,
        SittingId,
    },
    limits::ENTRY_BYTES_MAX,
    record::{Event, Record},
    response::Response,
    time::{Instant, When},
    watermark::Watermark,
};
use state::Command;
use tokio::time::Instant as Since;

use crate::harness::{self, Cluster};

const EXAM: &str = "years";
const STARTS: usize = 5;
/// What ten times the attempts may cost, of which as many are open.
const RATIO_MAX: f64 = 1.5;
const CANDIDATES: u32 = 400_000;
/// Exams that are over; one more is open.
const OVER: u32 = 10;
const OPEN_ATTEMPTS: u32 = 40_000;
const ITEMS: u16 = 10;
/// In which data directory a process of its own starts a coordinator.
const START_IN: &str = "PARIKSHA_YEARS_IN";
async fn give(centre: &Centre, commands: Vec<Command>) {
    for outcome in centre.propose_all("years", commands).await.unwrap() {
        outcome.unwrap();
    }
}

async fn prepare(centre: &Centre) {
    give(centre, samples::paper(ITEMS).into()).await;
    give(centre, vec![samples::exam(EXAM)]).await;
    let sitting = |number: u32| {
        let opens = i64::from(number) * 100_000;
        let closes = if number > OVER {
            i64::MAX / 2
        } else {
            opens + 50_000
        };
        samples::sitting(
            EXAM,
            samples::PAPER,
            &format!("Exam {number}"),
            Instant(opens),
            Instant(closes),
        )
    };
    for number in 1..=OVER + 1 {
        give(centre, vec![sitting(number)]).await;
    }
    for first in (1..=CANDIDATES).step_by(250) {
        give(centre, vec![samples::register(EXAM, first..first + 250)]).await;
    }
}

fn records(sitting: u32, candidate: u32) -> impl Iterator<Item = Record> {
    let epoch = Epoch::first(DeviceTag(5));
    let started = Event::Started {
        epoch,
        paper: samples::PAPER,
        deadline: Instant(i64::from(sitting) * 100_000 + 20_000),
    };
    let answered = (1..=ITEMS).map(move |item| Event::Answered {
        item: ItemNo(item),
        epoch,
        seq: ResponseSeq(u32::from(item)),
        response: Some(Response::Choice(OptionId(
            ((candidate + u32::from(item)) % 4) as u8 + 1,
        ))),
        marked: false,
        late: false,
    });
    let record = move |event| Record {
        when: When {
            at: Instant(i64::from(sitting) * 100_000 + 1_000),
            elapsed_ms: 0,
            error_ms: 1,
        },
        attempt: AttemptKey {
            sitting: SittingId(sitting),
            candidate: CandidateId(candidate),
        },
        event,
    };
    std::iter::once(started).chain(answered).map(record)
}

/// So many candidates sit an exam; their node has a log of its own for it.
async fn sit(centre: &Centre, node: NodeId, sitting: u32, attempts: u32) {
    let log = LogId {
        node,
        incarnation: Incarnation(u64::from(sitting)),
    };
    let (mut at, mut frames, mut bytes) = (Watermark::default(), Vec::new(), 0);
    let mut commands = Vec::new();
    for candidate in 1..=attempts {
        let mut builder = FrameBuilder::new(log, at.sequence.next(), at.hash);
        for record in records(sitting, candidate) {
            builder.push(&EncodedRecord::new(&record).unwrap());
        }
        let frame = builder.finish().unwrap();
        at = Watermark::after(&frame);
        bytes += frame.bytes().len();
        frames.push(frame.bytes().clone());
        if bytes > ENTRY_BYTES_MAX * 3 / 4 || candidate == attempts {
            bytes = 0;
            commands.push(Command::Frames {
                frames: std::mem::take(&mut frames),
            });
        }
        if commands.len() == 4 || candidate == attempts {
            give(centre, std::mem::take(&mut commands)).await;
        }
    }
}

fn memory_mb(what: &str) -> u64 {
    let status = std::fs::read_to_string("/proc/self/status").unwrap();
    let line = status.lines().find(|line| line.starts_with(what)).unwrap();
    let kilobytes = line.split_whitespace().nth(1).unwrap();
    kilobytes.parse::<u64>().unwrap() / 1024
}

/// Starts a coordinator and says how long that took and what memory it has then.
async fn start(data: &Path) {
    let begun = Since::now();
    let (running, shutdown) = harness::run(data).await;
    while !running.centre().is_leader() {
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
    let seconds = begun.elapsed().as_secs_f64();
    let (held, peak) = (memory_mb("VmRSS:"), memory_mb("VmHWM:"));
    println!("started in {seconds:.2} s with {held} MB, at most {peak} MB");
    shutdown.cancel();
    assert!(running.join().await.is_clean());
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "it takes minutes"]
async fn years_of_exams() {
    if let Some(data) = std::env::var_os(START_IN) {
        return start(Path::new(&data)).await;
    }
    let mut medians = Vec::new();
    for attempts in [400_000, 4_000_000] {
        let cluster = Cluster::start().await;
        assert_eq!(cluster.ctl(&["district", "add", "pune"]).await, 0);
        let token = cluster.node_token("pune-1", "pune").await;
        let node = cluster.join_node(&token).await.unwrap().log.node;
        let centre = cluster.running.centre().clone();
        prepare(&centre).await;
        for sitting in 1..=OVER {
            sit(&centre, node, sitting, (attempts - OPEN_ATTEMPTS) / OVER).await;
        }
        sit(&centre, node, OVER + 1, OPEN_ATTEMPTS).await;
        drop(centre);
        let data = cluster.directory.path().join("data");
        let Cluster {
            directory,
            running,
            shutdown,
            ..
        } = cluster;
        shutdown.cancel();
        assert!(running.join().await.is_clean());
        // What was written just now must not be waited for while another process starts.
        assert!(Program::new("sync").status().unwrap().success());
        println!("{attempts} attempts, {OPEN_ATTEMPTS} of them open:");
        let starts: Vec<[f64; 2]> = (0..STARTS).map(|_| started_apart(&data)).collect();
        medians.push([0, 1].map(|figure| {
            let mut all: Vec<f64> = starts.iter().map(|start| start[figure]).collect();
            all.sort_by(f64::total_cmp);
            all[STARTS / 2]
        }));
        drop(directory);
    }
    let [time, memory] = [0, 1].map(|figure| medians[1][figure] / medians[0][figure]);
    println!("ten times the attempts take {time:.2} times the time and {memory:.2} times the memory");
    assert!(time <= RATIO_MAX && memory <= RATIO_MAX);
}

/// Seconds and megabytes of a start in a process of its own.
fn started_apart(data: &Path) -> [f64; 2] {
    let own = Program::new(std::env::current_exe().unwrap())
        .args(["--ignored", "--nocapture", "--exact"])
        .arg("tests::gateway::years::years_of_exams")
        .env(START_IN, data)
        .output()
        .unwrap();
    let said = String::from_utf8_lossy(&own.stdout);
    let line = said.lines().find(|line| line.starts_with("started"));
    let line = line.unwrap_or_else(|| panic!("{said}"));
    println!("  {line}");
    let mut figures = line.split(' ').filter_map(|word| word.parse().ok());
    [(); 2].map(|()| figures.next().unwrap())
}
