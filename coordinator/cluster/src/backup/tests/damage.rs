//! Seeded damage anywhere in a backup's folder. A restore must reach the last batch before the damage, and report it,
//! unless only the end is lost or torn. The expectation comes from where the test wrote each batch, not from a reader.

use std::{
    collections::BTreeMap,
    fs,
    ops::Range,
    path::{Path, PathBuf},
};

use protocol::{history::History, time::Instant};
use rand::{RngExt, SeedableRng, rngs::StdRng, seq::IndexedRandom};

use super::drive::Drive;
use crate::{
    backup::{full::Full, segment::SegmentWriter},
    listing::names_in,
};

const SEGMENTS: usize = 5;
const BATCHES_PER_SEGMENT: usize = 4;
/// The second full backup is made within the third segment, as happens while changes go on.
const SECOND_FULL_AFTER_BATCHES: usize = 10;
/// A batch begins with its length and a magic number, by which a reader sees that it is there.
const FRAMING_BYTES: usize = 8;

struct Written {
    fulls: [Full; 2],
    segments: Vec<WrittenSegment>,
}

struct WrittenSegment {
    path: PathBuf,
    after: u64,
    /// The bytes of each batch, and the index of its last entry.
    batches: Vec<(Range<usize>, u64)>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Harm {
    Flip,
    Zero,
    Cut,
    Delete,
}

/// One file before and after its damage. A deleted file has no bytes afterwards.
struct Damage {
    path: PathBuf,
    before: Vec<u8>,
    after: Option<Vec<u8>>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Verdict {
    Whole,
    WholeButOlder,
    ReportedAndComplete,
    ReportedAndOlder,
}

async fn write(drive: &Drive) -> Written {
    let series = drive.series("a", Some(&History::default()));
    let mut fulls = vec![drive.full(&series, 1, Instant(0))];
    let (mut segments, mut end) = (Vec::new(), fulls[0].position);
    for number in 0..SEGMENTS {
        let mut writer: SegmentWriter = drive.segment(&series, end);
        let mut batches = Vec::new();
        for batch in 1..=BATCHES_PER_SEGMENT {
            let (start, index) = (writer.bytes as usize, drive.change().await);
            drive.append(&mut writer);
            batches.push((start..writer.bytes as usize, index));
            if number * BATCHES_PER_SEGMENT + batch == SECOND_FULL_AFTER_BATCHES {
                fulls.push(drive.full(&series, 1, Instant(1000)));
            }
        }
        segments.push(WrittenSegment {
            path: writer.segment.path,
            after: end.index,
            batches,
        });
        end = writer.end;
    }
    Written {
        fulls: fulls.try_into().unwrap(),
        segments,
    }
}

fn files_in(folder: &Path) -> Vec<PathBuf> {
    let mut paths: Vec<_> = names_in(folder)
        .unwrap()
        .iter()
        .map(|name| folder.join(name))
        .collect();
    paths.sort();
    paths
        .into_iter()
        .flat_map(|path| {
            if path.is_dir() {
                files_in(&path)
            } else {
                vec![path]
            }
        })
        .collect()
}

impl Damage {
    fn cause(path: &Path, harm: Harm, random: &mut StdRng) -> Self {
        let before = fs::read(path).unwrap();
        let (mut bytes, at) = (before.clone(), random.random_range(0..before.len()));
        match harm {
            Harm::Flip => bytes[at] ^= 1 << random.random_range(0..8),
            Harm::Zero => bytes[at..before.len().min(at + random.random_range(16..=512))].fill(0),
            Harm::Cut => bytes.truncate(at),
            Harm::Delete => {}
        }
        let after = (harm != Harm::Delete).then_some(bytes);
        after
            .as_ref()
            .map_or_else(|| fs::remove_file(path), |bytes| fs::write(path, bytes))
            .unwrap();
        Self {
            path: path.into(),
            before,
            after,
        }
    }

    fn spares(&self, path: &Path, bytes: Range<usize>) -> bool {
        path != self.path
            || self.after.as_ref().and_then(|after| after.get(bytes.clone())) == self.before.get(bytes)
    }

    fn hits(&self, is_wanted: impl Fn(&Path) -> bool) -> bool {
        is_wanted(&self.path) && !self.spares(&self.path, 0..self.before.len())
    }

    /// Returns whether a reader can see that `segment` has a batch after the one at the position `bad`, or that its
    /// header is not one. The header was synced before any batch, so it cannot be torn.
    fn is_evident(&self, segment: &WrittenSegment, bad: usize) -> bool {
        const MAGIC_BYTES: usize = 18;
        let length = self.after.as_ref().map_or(0, Vec::len);
        let is_there = |(bytes, _): &(Range<usize>, u64)| {
            bytes.end <= length && self.spares(&segment.path, bytes.start..bytes.start + FRAMING_BYTES)
        };
        segment.batches[bad + 1..].iter().any(is_there)
            || (length > segment.batches[0].0.start && !self.spares(&segment.path, 0..MAGIC_BYTES))
    }
}

/// Returns the index that a restore must reach, and whether it must report damage.
fn expected(written: &Written, damage: &Damage) -> (u64, bool) {
    let is_part = |path: &Path| path.starts_with(&written.fulls[1].path) && path.extension().is_some();
    let is_full_lost = damage.hits(is_part);
    let is_label_damaged = damage.hits(|path| path.ends_with("history")) && damage.after.is_some();
    let mut reached = written.fulls[usize::from(!is_full_lost)].position.index;
    let first = written
        .segments
        .iter()
        .rposition(|segment| segment.after <= reached)
        .unwrap();
    for (number, segment) in written.segments.iter().enumerate().skip(first) {
        for (position, (bytes, index)) in segment.batches.iter().enumerate() {
            let header = 0..segment.batches[0].0.start;
            if !(damage.spares(&segment.path, header) && damage.spares(&segment.path, bytes.clone())) {
                return (
                    reached,
                    number + 1 < SEGMENTS || damage.is_evident(segment, position),
                );
            }
            reached = reached.max(*index);
        }
    }
    (reached, is_full_lost || is_label_damaged)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_restore_reaches_the_last_batch_before_any_damage_and_reports_it() {
    let drive = Drive::new().await;
    let (written, root) = (write(&drive).await, drive.root());
    let (files, last) = (files_in(&root), &written.segments[SEGMENTS - 1]);
    let newest = last.batches[BATCHES_PER_SEGMENT - 1].1;
    let seeds = if std::env::var_os("PARIKSHA_FULL").is_some() {
        4000
    } else {
        200
    };
    let mut seen = BTreeMap::<Verdict, u32>::new();
    for seed in 0..seeds {
        let mut random = StdRng::seed_from_u64(seed);
        let harm = [Harm::Flip, Harm::Zero, Harm::Cut, Harm::Delete][seed as usize % 4];
        // The newest file is the only one whose end may be torn, so it gets a third of the damage.
        let path = if seed % 3 == 0 {
            &last.path
        } else {
            files.choose(&mut random).unwrap()
        };
        let damage = Damage::cause(path, harm, &mut random);
        let state = drive.restore(&root).unwrap().state;
        let is_reported = !state.warnings.is_empty();
        let what = format!(
            "seed {seed}: {harm:?} in {}: {:?}",
            path.display(),
            state.warnings
        );
        assert_eq!((state.index, is_reported), expected(&written, &damage), "{what}");
        let verdict = match (is_reported, state.index == newest) {
            (false, true) => Verdict::Whole,
            (false, false) => Verdict::WholeButOlder,
            (true, true) => Verdict::ReportedAndComplete,
            (true, false) => Verdict::ReportedAndOlder,
        };
        assert!(verdict != Verdict::WholeButOlder || *path == last.path, "{what}");
        *seen.entry(verdict).or_default() += 1;
        fs::write(path, &damage.before).unwrap();
    }
    println!("{seen:?}");
    assert_eq!(seen.len(), 4, "each outcome must occur: {seen:?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_later_chain_without_its_full_backup_is_reported() {
    let drive = Drive::new().await;
    let series = drive.series("a", Some(&History::default()));
    let first = drive.full(&series, 1, Instant(0));
    drive.change().await;
    let second = drive.full(&series, 2, Instant(1000));
    drive.segment(&series, second.position);
    fs::remove_dir_all(second.path).unwrap();
    let state = drive.restore(&series).unwrap().state;
    assert_eq!(state.index, first.position.index);
    assert!(
        state.warnings.concat().contains("lacks the full backup"),
        "{state:?}"
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn another_machines_series_is_taken_if_damage_stops_the_newest_sooner() {
    let drive = Drive::new().await;
    let [mut newest, mut other] = ["a", "b"].map(|name| {
        let series = drive.series(name, Some(&History::default()));
        drive.segment(&series, drive.full(&series, 1, Instant(0)).position)
    });
    for _ in 0..3 {
        drive.change().await;
        drive.append(&mut newest);
    }
    drive.append(&mut other);
    let (damaged, series) = (newest.segment.path.clone(), newest.segment.path.parent().unwrap());
    drive.change().await;
    drive.append(&mut drive.segment(series, newest.end));
    fs::remove_file(damaged).unwrap();
    let state = drive.restore(&drive.root()).unwrap().state;
    assert_eq!(state.index, other.end.index);
    assert!(
        state.warnings.concat().contains("missing or damaged"),
        "{state:?}"
    );
}
