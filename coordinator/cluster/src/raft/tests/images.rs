//! Disks as people treat them: an older image is put back, a machine is copied "for a test", a folder is emptied. Whatever was
//! delivered stays, all hold the same, and each copy is named.

use std::fs;

use rand::{RngExt, SeedableRng, rngs::StdRng};
use tempfile::TempDir;

use super::{
    cluster::{Cluster, eventually},
    writer::Writer,
    *,
};

/// More rounds than in everybody's tests: `PARIKSHA_IMAGE_ROUNDS=300`.
const ROUNDS: &str = "PARIKSHA_IMAGE_ROUNDS";

/// What is done to a coordinator.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Deed {
    /// Its disk is put back from an image.
    PutBack,
    /// The image is started on another machine.
    Copied,
    /// Folders are emptied while it is stopped.
    Emptied(&'static [&'static str]),
}

const DEEDS: [Deed; 5] = [
    Deed::PutBack,
    Deed::Copied,
    Deed::Emptied(&["raft"]),
    Deed::PutBack,
    Deed::Emptied(&["raft", "state"]),
];

struct Campaign {
    cluster: Cluster,
    node: Writer,
    frames: usize,
    random: StdRng,
    /// What was said of disks before this round.
    said: Vec<String>,
}

impl Campaign {
    /// Delivers some frames through any that runs.
    async fn deliver(&mut self, through: &[u64], most: usize) {
        for _ in 0..self.random.random_range(1..=most) {
            let through = through[self.random.random_range(0..through.len())];
            let frames = self.node.frames(2, 30);
            self.cluster.give(through, frames).await;
            self.frames += 2;
        }
    }

    async fn round(&mut self, deed: Deed) {
        let victim = THREE[self.random.random_range(0..3)];
        let image = self.cluster.image(victim);
        self.deliver(&THREE, 8).await;
        let others: Vec<u64> = THREE.into_iter().filter(|id| *id != victim).collect();
        let applied = *self.cluster.centre(victim).applied().borrow();
        eventually("the others have heard how far it is", || {
            let heard = |id: &u64| {
                let others = &self.cluster.centre(*id).inner.others;
                others.applied(CoordinatorId(victim)) >= Some(applied)
            };
            others.iter().all(heard)
        })
        .await;
        self.said = others
            .iter()
            .flat_map(|id| self.cluster.centre(*id).disk_alarms())
            .map(|alarm| alarm.to_string())
            .collect();
        match deed {
            Deed::PutBack => {
                self.cluster.stop(victim).await;
                self.deliver(&others, 4).await;
                self.cluster.put_back(victim, &image);
                self.cluster.start(victim).await;
                self.is_named(victim, &others, "came back").await;
            }
            Deed::Copied => self.copied(victim, &others, &image).await,
            Deed::Emptied(folders) => {
                if folders.contains(&"state") {
                    self.cluster.until_logs_are_purged().await;
                }
                self.cluster.stop(victim).await;
                for folder in folders {
                    fs::remove_dir_all(self.cluster.data(victim).join(folder)).unwrap();
                }
                self.cluster.start(victim).await;
                // Without its log alone it has lost nothing that counted.
                if folders.contains(&"state") {
                    self.is_named(victim, &others, "came back").await;
                }
            }
        }
        self.deliver(&others, 4).await;
        let held = self.cluster.agreed(&THREE).await;
        assert_eq!(held.frames.len(), self.frames, "{deed:?} of {victim}");
        if matches!(deed, Deed::Emptied(folders) if folders.contains(&"state")) {
            assert!(self.cluster.snapshots_installed(victim) > 0);
        }
    }

    async fn copied(&mut self, victim: u64, others: &[u64], image: &TempDir) {
        let copy = self.cluster.start_copy(victim, image).await;
        eventually("the copy knows what it is", || {
            copy.centre
                .disk_alarms()
                .iter()
                .any(|one| matches!(one.kind, ops_api::AlarmKind::CoordinatorIsCopy { .. }))
        })
        .await;
        self.is_named(victim, others, "runs twice").await;
        self.deliver(&THREE, 4).await;
        let district = Command::AddDistrict {
            name: "Made on a copy".into(),
        };
        let made = tokio::time::timeout(Duration::from_secs(1), copy.centre.propose("test", district)).await;
        assert!(!matches!(made, Ok(Ok(_))), "{made:?}");
        copy.stop().await;
    }

    async fn is_named(&self, victim: u64, others: &[u64], what: &str) {
        let named = |id: &u64| {
            let alarms = self.cluster.centre(*id).disk_alarms();
            let names = |one: &String| {
                !self.said.contains(one) && one.contains(&format!("machine {victim} ")) && one.contains(what)
            };
            alarms.iter().any(|alarm| names(&alarm.to_string()))
        };
        eventually(&format!("it is said that {victim} {what}"), || {
            others.iter().any(named)
        })
        .await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn whatever_is_done_to_one_disk_nothing_is_lost_and_each_copy_is_named() {
    let rounds = std::env::var(ROUNDS).map_or(DEEDS.len(), |rounds| rounds.parse().unwrap());
    let cluster = Cluster::of(3).await;
    let node = cluster.register_node("satara-1").await;
    let mut campaign = Campaign {
        cluster,
        node,
        frames: 0,
        random: StdRng::seed_from_u64(16),
        said: Vec::new(),
    };
    for round in 0..rounds {
        campaign.round(DEEDS[round % DEEDS.len()]).await;
        if round % 10 == 9 {
            println!("{} rounds, {} frames", round + 1, campaign.frames);
        }
    }
    campaign.cluster.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn all_put_back_from_copies_of_different_minutes_go_on_from_the_latest() {
    let mut cluster = Cluster::of(3).await;
    let mut node = cluster.register_node("beed-1").await;
    let mut images = Vec::new();
    for id in THREE {
        let through = cluster.centre(id);
        through.propose("test", node.frames(3, 10)).await.unwrap();
        cluster.agreed(&THREE).await;
        images.push((id, cluster.image(id)));
    }
    let expected = cluster.agreed(&THREE).await;
    cluster.give(1, node.frames(3, 10)).await;
    cluster.stop_all().await;
    for (id, image) in &images {
        cluster.put_back(*id, image);
    }
    for id in THREE {
        cluster.start(id).await;
    }
    cluster.leader().await;
    assert_eq!(cluster.agreed(&THREE).await, expected);
    cluster.stop_all().await;
}
