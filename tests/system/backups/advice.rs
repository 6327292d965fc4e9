//! Provokes the alarms and refusals about backups, archives and restores, and does what they say. A new message needs a
//! row here. `faults::` is `tests/faults`, `cluster::` and `coordinator::` are those crates' own tests.
//!
//! | the message | where its advice is followed |
//! |---|---|
//! | `drive or folder is missing`, `too full` | `faults::disk::backup`; an emptied drive: [`drives`]; 512 MiB for evidence: [`super`] |
//! | `the drive fails`, `Read-only file system`, `must be able to write`, `found damaged` | [`drives`] |
//! | `no backup file was made`, `this backup was stopped` | [`drives`] |
//! | `a minute behind`, `although it was written again`, `history.json cannot be read` | [`drives`], in the long form |
//! | `files were deleted or damaged` | [`super::mishaps`] |
//! | `newer than this machine's data`, `no second copy`, `no such folder`, `key is on the same drive` | [`super`] |
//! | `two officers now`, `no backup yet`, the console's drives | `offices::lost_disk` |
//! | `only read`, for lack of room; `files in its archive`; `INCOMPLETE` | `faults::disk::archive`, `cluster::backup::repair` |
//! | the same alarm, repaired by another machine | `cluster::raft::tests::archive` |
//! | `lacks answers of an open exam`, `answers of past exams are missing` | `faults::disk::archive` |
//! | `lost with the data folder`, `there already`, `too large`, `no complete backup` | [`files`] |
//! | `data is missing`, `holds an installation already` | [`restores`] |
//! | the export of an exam server that joined after the backup | [`restores`] |
//! | `take another copy`, `is not empty`, `never be two`, `not a backup of` | `care`, with `machines` for `recover` |
//! | `the two files are swapped`, a wrong key | `offices::serve` |
//! | `each went on alone` | [`super::mishaps`], `faults::losses` |
//! | `a restore has replaced this main server` | `faults::losses` |
//! | `the latest time was taken` | `cluster::backup::tests::histories` |
//! | `recover` without `--yes`, `replaced by a restore`, a lost sitting | `machines` |
//! | `finish` frees a restored machine's address | `coordinator::tests::gateway::joining::restored` |
//! | `Wait for half of them` | `coordinator::tests::api::insiders::editions` |
//! | take a closing or a publication back; a portal is ahead | `exams::closing`; `portal::restore` |
//! | `runs from` another folder; the old disk is needed | `offices::old_disk`; `faults::losses` |
//! | `can write only below` | `tests/installed/backup.mjs`, which needs systemd |
//!
//! No test follows advice that needs a real device: `it is a device`, `no file system`, `close the windows`, `fsck.vfat`,
//! and a share that never answers. Nor is there `a later version`, or an export with a copy from an unknown exam server.

mod drives;
mod files;
mod restores;

use std::{fmt::Write, fs, sync::Arc};

use anyhow::Result;
use protocol::ids::SittingId;
use tests::{
    backup::{self, Drive},
    crowd::{self, SignIn},
    exam::Exam,
    one_pc::{College, Pc},
    portal::sample,
};

const DISTRICT: &str = "Campus";
const EXAM: &str = "unit";
const CANDIDATES: u64 = 2;

/// An exam that is open, and that nobody has begun.
struct Class {
    exam: Arc<Exam>,
    sitting: SittingId,
    sign_ins: Vec<SignIn>,
}

impl Class {
    async fn prepare(pc: &Pc) -> Result<Self> {
        let (board, exam) = (pc.board(), Arc::new(Exam::made(4)));
        let mut list = "number,name,district\n".to_owned();
        for number in 1..=CANDIDATES {
            writeln!(list, "{number},Student {number},{DISTRICT}")?;
        }
        let sign_ins = sample::register(&board, EXAM, "Unit", &list).await?;
        let paper = crowd::import_paper(&board, "paper.csv", &exam.csv).await?;
        let sitting = sample::open(&board, EXAM, &paper, &sign_ins).await?;
        backup::flush(&board, DISTRICT).await?;
        Ok(Self {
            exam,
            sitting,
            sign_ins,
        })
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn each_trouble_ends_when_its_advice_is_followed() -> Result<()> {
    let (drive, spare, safe) = (Drive::mount()?, Drive::mount()?, tempfile::tempdir()?);
    let mut college = College::new()?;
    let mut first = college.new_pc()?;
    first.serve(&[]).await?;
    let (board, key) = (first.board(), safe.path().join("cluster.key"));
    fs::copy(board.plan.cluster_key(), &key)?;

    // An open sitting would postpone the backup's checks.
    Box::pin(drives::trouble(&board, &drive, &spare)).await?;
    let class = Class::prepare(&first).await?;
    files::another_place_is_named(&board, safe.path()).await?;
    let carried = files::a_folder_is_carried(&board, &drive, safe.path()).await?;

    backup::flush(&board, DISTRICT).await?;
    first.cut_power()?;
    let _stranger = first.give_address_away().await?;

    let mut restores = restores::Restores {
        college: &mut college,
        key: &key,
    };
    restores.the_data_is_missing(&first.data, drive.path()).await?;
    let second = restores.the_folder_is_in_use(&first.data, drive.path()).await?;
    Box::pin(restores.a_later_exam_server_is_imported(second, &carried, &class)).await
}
