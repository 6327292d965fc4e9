//! A portal alone on the tests' own disk. It is killed, loses its power and runs out of room, while candidates object, change, withdraw
//! and attach evidence. Afterwards its disk is searched for what must stay secret.

mod objector;
mod oracle;

use std::{cell::Cell, fs, time::Duration};

use anyhow::{Context, Result, ensure};
use exams::Stage;
use futures::future::try_join_all;
use portal_format::objections::list_path;
use rand::{RngExt, SeedableRng, rngs::StdRng};
use tests::{
    cluster::PATIENCE,
    disk::{Disk, Keep},
    portal::{
        Portal, search,
        synthetic::{self, Board, Exam},
    },
};

use self::objector::{Objector, Tally};
use crate::campaign::{runs, seed};

const EXAM: &str = "tet";
const FIRST_CANDIDATE: u32 = 100_001;
/// Candidates who object at the same time. Others follow after [`ROUNDS_EACH`], so that first objections keep coming.
const AT_ONCE: usize = 16;
const ROUNDS_EACH: usize = 8;
const ROOM_BYTES: u64 = 64 << 30;

/// The portal then writes until the disk itself refuses.
const NO_RESERVE: [(&str, &str); 1] = [("PARIKSHA_PORTAL_DISK__RESERVE_MIB", "0")];

/// What happens in a round. Each ends with at least one kill.
#[derive(Debug, Clone, Copy)]
enum Fault {
    Kill,
    PowerCut,
    /// A kill leaves writes that can be read but are not synced. The portal acknowledges their repetitions, and then loses its power.
    KillThenPowerCut,
    /// The power goes a second time while the portal starts.
    PowerCutWhileStarting,
    FullDisk,
    FailingSyncs,
}

const FAULTS: [Fault; 8] = [
    Fault::PowerCut,
    Fault::Kill,
    Fault::KillThenPowerCut,
    Fault::FullDisk,
    Fault::PowerCut,
    Fault::PowerCutWhileStarting,
    Fault::KillThenPowerCut,
    Fault::FailingSyncs,
];

/// The fields are dropped in this order, so the portal has ended before its disk is unmounted.
struct Campaign {
    machine: Machine,
    board: Board,
    /// The last [`AT_ONCE`] are active.
    objectors: Vec<Objector>,
    tally: Tally,
}

struct Machine {
    portal: Portal,
    disk: Disk,
    random: StdRng,
    kills: usize,
    power_cuts: usize,
    _mounted_on: tempfile::TempDir,
}

#[tokio::test(flavor = "multi_thread")]
async fn portal_loses_no_objection() -> Result<()> {
    let rounds = runs(FAULTS.len(), 200);
    let mut campaign = Campaign::start(seed("portal_loses_no_objection"), rounds).await?;
    for (round, fault) in FAULTS.into_iter().cycle().take(rounds).enumerate() {
        if round % ROUNDS_EACH == 0 {
            campaign.next_candidates().await?;
        }
        let ended = Box::pin(campaign.round(fault)).await;
        ended.with_context(|| format!("round {round}, {fault:?}"))?;
    }
    campaign.settle().await?;
    let standing = oracle::judge(&campaign.machine.portal, &campaign.board, &campaign.objectors, 0).await?;
    campaign.its_disk_has_no_secret().await?;
    campaign.the_oracle_sees_a_loss().await?;
    let Machine {
        kills, power_cuts, ..
    } = campaign.machine;
    println!(
        "portal_loses_no_objection: runs {rounds}, kills {kills}, of those with a power cut {power_cuts}, {}, writes without room {}, standing {standing}, lost 0",
        campaign.tally,
        campaign.machine.disk.counts().writes_refused
    );
    Ok(())
}

impl Campaign {
    async fn start(seed: u64, rounds: usize) -> Result<Self> {
        let mounted_on = tempfile::Builder::new().prefix("pariksha-disk-").tempdir()?;
        let disk = Disk::mount(mounted_on.path())
            .context("the disk cannot be mounted (root and /dev/fuse are needed)")?;
        disk.leave_free(ROOM_BYTES);
        let mut portal = Portal::new("portal")?;
        portal.data = mounted_on.path().join("portal");
        let stick = portal.path("stick");
        let (board, invitation) = Board::new(&stick, &portal.url)?;
        let candidates = u32::try_from(AT_ONCE * rounds.div_ceil(ROUNDS_EACH))?;
        board.publish(&Exam {
            name: EXAM,
            candidates: FIRST_CANDIDATE..FIRST_CANDIDATE + candidates,
            stages: &[Stage::Provisional],
        })?;
        portal.setup(&invitation, &["--behind-proxy"]).await?;
        portal.command(&["import", &stick]).await?;
        let mut random = StdRng::seed_from_u64(seed);
        // What those two commands have confirmed must be safe too.
        disk.cut_power(Keep::Nothing, &mut random);
        // A fault then often falls between a write and its sync.
        disk.slow_syncs(Duration::from_millis(3));
        portal.start().await?;
        Ok(Self {
            machine: Machine {
                portal,
                disk,
                random,
                kills: 0,
                power_cuts: 0,
                _mounted_on: mounted_on,
            },
            board,
            objectors: Vec::new(),
            tally: Tally::default(),
        })
    }

    async fn next_candidates(&mut self) -> Result<()> {
        self.settle().await?;
        for _ in 0..AT_ONCE {
            let number = FIRST_CANDIDATE + u32::try_from(self.objectors.len())?;
            let objector = Objector::new(&self.machine.portal, number, self.machine.random.random());
            self.objectors.push(objector);
        }
        Ok(())
    }

    /// Everybody repeats what got no answer.
    async fn settle(&mut self) -> Result<()> {
        try_join_all(self.objectors.iter_mut().map(|one| one.settle(&self.tally)))
            .await
            .map(drop)
    }

    async fn round(&mut self, fault: Fault) -> Result<()> {
        self.kill_under_load(fault).await?;
        let machine = &mut self.machine;
        match fault {
            Fault::Kill => {}
            Fault::PowerCut | Fault::FullDisk | Fault::FailingSyncs => machine.cut_power(),
            Fault::KillThenPowerCut => {
                machine.portal.start().await?;
                let active = self.objectors.iter_mut().rev().take(AT_ONCE);
                try_join_all(active.map(|one| one.settle_if_shown(&self.tally))).await?;
                machine.kill();
                machine.cut_power();
            }
            Fault::PowerCutWhileStarting => {
                machine.cut_power();
                machine.portal.spawn()?;
                machine.pause(60).await;
                machine.kill();
                machine.cut_power();
            }
        }
        machine.portal.settings = if machine.random.random() { &NO_RESERVE } else { &[] };
        // A disk that is full stays so over the restart.
        machine.portal.start().await?;
        let first_active = self.objectors.len() - AT_ONCE;
        oracle::judge(&machine.portal, &self.board, &self.objectors, first_active).await?;
        machine.disk.leave_free(ROOM_BYTES);
        Ok(())
    }

    async fn kill_under_load(&mut self, fault: Fault) -> Result<()> {
        let (machine, tally) = (&mut self.machine, &self.tally);
        let active = self.objectors.iter_mut().rev().take(AT_ONCE);
        let load = try_join_all(active.map(|one| one.until_unanswered(tally)));
        let end = async {
            grows(&tally.acknowledged, machine.random.random_range(1..=2 * AT_ONCE)).await?;
            match fault {
                Fault::FullDisk => {
                    machine.disk.leave_free(machine.random.random_range(0..20_000));
                    grows(&tally.not_stored, AT_ONCE).await?;
                    if machine.random.random() {
                        machine.disk.leave_free(ROOM_BYTES);
                        grows(&tally.acknowledged, AT_ONCE).await?;
                    }
                }
                Fault::FailingSyncs => {
                    machine.disk.fail_syncs(true);
                    grows(&tally.not_stored, 1).await?;
                    machine.pause(30).await;
                    machine.disk.fail_syncs(false);
                }
                Fault::Kill | Fault::PowerCut | Fault::KillThenPowerCut | Fault::PowerCutWhileStarting => {}
            }
            machine.pause(30).await;
            machine.kill();
            Ok(())
        };
        tokio::try_join!(load, end).map(drop)
    }

    /// After a kill under load, so that files which were half written are searched too.
    async fn its_disk_has_no_secret(&mut self) -> Result<()> {
        self.kill_under_load(Fault::Kill).await?;
        // They stand in the gzipped paper and in the base64 of the manifest, which shows that the search decodes this disk.
        let public = [synthetic::STEM, "Teacher Eligibility Test"];
        let common = [
            synthetic::GIVEN_NAME,
            synthetic::MOTHERS_NAME,
            "\"choices\"",
            objector::TEXT,
            objector::EVIDENCE,
        ];
        let mut secrets: Vec<_> = public.into_iter().chain(common).map(String::from).collect();
        for one in self.objectors.iter().rev().take(AT_ONCE) {
            let code = synthetic::sign_in(one.candidate.0).code;
            secrets.extend([synthetic::choices(one.candidate.0), code.replace('-', ""), code]);
        }
        let portal = &mut self.machine.portal;
        let mut found = search::found_in(&portal.data, &secrets)?;
        found.extend(search::found_in(&portal.log, &secrets)?);
        ensure!(found == public.into(), "found on the portal's disk: {found:?}");

        // The same search finds a candidate's secrets in the base64 of her proof file.
        portal.start().await?;
        let last = self.objectors.last().context("nobody objected")?.candidate.0;
        let proof = portal.visitor(&synthetic::sign_in(last)).proof(EXAM).await?;
        fs::write(portal.data.join("control"), proof)?;
        let found = search::found_in(&portal.data.join("control"), &secrets)?;
        let hers = [
            synthetic::GIVEN_NAME,
            synthetic::MOTHERS_NAME,
            &synthetic::choices(last),
        ];
        ensure!(
            hers.iter().all(|secret| found.contains(secret)),
            "the search finds only {found:?}"
        );
        Ok(())
    }

    async fn the_oracle_sees_a_loss(&mut self) -> Result<()> {
        let portal = &mut self.machine.portal;
        let victim = self.objectors.iter().find(|one| one.standing.len() > 1);
        let candidate = victim.context("nobody has two objections")?.candidate;
        portal.kill();
        fs::remove_file(list_path(&portal.data, EXAM, candidate))?;
        portal.start().await?;
        let verdict = oracle::judge(portal, &self.board, &self.objectors, self.objectors.len()).await;
        let verdict = format!("{verdict:?}");
        ensure!(
            verdict.contains(&format!("candidate {candidate} was told")),
            "{verdict}"
        );
        Ok(())
    }
}

impl Machine {
    fn kill(&mut self) {
        self.portal.kill();
        self.kills += 1;
    }

    fn cut_power(&mut self) {
        let keep = if self.random.random() {
            Keep::Nothing
        } else {
            Keep::Sectors(self.random.random_range(5..=95))
        };
        self.disk.cut_power(keep, &mut self.random);
        self.power_cuts += 1;
    }

    async fn pause(&mut self, ms_max: u64) {
        tokio::time::sleep(Duration::from_millis(self.random.random_range(0..ms_max))).await;
    }
}

async fn grows(count: &Cell<usize>, by: usize) -> Result<()> {
    let goal = count.get() + by;
    let wait = async {
        while count.get() < goal {
            tokio::time::sleep(Duration::from_millis(2)).await;
        }
    };
    tokio::time::timeout(PATIENCE, wait)
        .await
        .context("the candidates got no further")
}
