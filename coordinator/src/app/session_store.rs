//! Preserves the nodes' latest reports across a restart of this coordinator, and across the loss of the coordinator
//! that received them. Each coordinator collects the reports from the others, and writes them to `nodes.json`
//! (`docs/decisions/0032`). Only status pages need them, so no failure here is fatal.

use std::{
    fs, io,
    path::{Path, PathBuf},
    time::Duration,
};

use cluster::{
    clock::CentreClock,
    raft::Centre,
    sessions::{SessionSnapshot, Sessions},
};
use daemon::{CancellationToken, Clock};
use protocol::time::Instant;
use store::whole_file;

const FILE: &str = "nodes.json";

/// The interval between writes. After a crash, a node's time of last contact may be this much too early.
const EVERY: Duration = Duration::from_secs(10);

/// Reports dated further in the future than this are dropped. They come from a wrong clock, and would hide all later
/// reports.
const AHEAD_MS_MAX: i64 = 60_000;

pub(crate) struct SessionStore {
    path: PathBuf,
    sessions: Sessions,
    centre: Centre,
    clock: CentreClock,
}

impl SessionStore {
    /// Loads the file's reports into `sessions`. Blocks on the disk.
    pub(crate) fn open(data: &Path, sessions: Sessions, centre: Centre, clock: CentreClock) -> Self {
        let store = Self {
            path: data.join(FILE),
            sessions,
            centre,
            clock,
        };
        match read(&store.path) {
            Ok(snapshot) => drop(store.remember(snapshot)),
            Err(error) if error.kind() == io::ErrorKind::NotFound => {}
            Err(error) => {
                tracing::warn!(path = %store.path.display(), %error, "what nodes said last cannot be read; it is heard again");
            }
        }
        store
    }

    /// Runs until `stop` is cancelled, and then writes the file once more.
    pub(crate) async fn run(self, stop: CancellationToken) {
        let mut written = SessionSnapshot::default();
        while !stop.is_cancelled() {
            let of_others = stop.run_until_cancelled(self.ask_others_soon()).await;
            let known = self.remember(of_others.unwrap_or_default());
            if known == written {
                continue;
            }
            match self.write(&known).await {
                Ok(()) => written = known,
                Err(error) => {
                    tracing::warn!(path = %self.path.display(), %error, "what nodes said last cannot be written");
                }
            }
        }
    }

    async fn ask_others_soon(&self) -> SessionSnapshot {
        tokio::time::sleep(EVERY).await;
        let (sessions, health, preparations, checkups) = tokio::join!(
            self.centre.sessions_of_others(),
            self.centre.health_at_others(),
            self.centre.preparations_at_others(),
            self.centre.checkups_at_others()
        );
        let sessions = sessions.into_iter().filter_map(|(_, sessions)| sessions);
        SessionSnapshot {
            sessions: sessions.flatten().collect(),
            health,
            preparations,
            checkups,
        }
    }

    fn remember(&self, snapshot: SessionSnapshot) -> SessionSnapshot {
        let latest = Instant(self.clock.wall_ms()).plus_ms(AHEAD_MS_MAX);
        self.centre.read(|state| {
            self.sessions
                .remember(snapshot, |node, at| at <= latest && !state.has_left(node))
        })
    }

    async fn write(&self, known: &SessionSnapshot) -> io::Result<()> {
        let (path, bytes) = (self.path.clone(), serde_json::to_vec(known)?);
        tokio::task::spawn_blocking(move || whole_file::replace(&path, &bytes)).await?
    }
}

fn read(path: &Path) -> io::Result<SessionSnapshot> {
    Ok(serde_json::from_slice(&fs::read(path)?)?)
}
