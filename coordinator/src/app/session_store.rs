//! Keeps what nodes said last over a restart of this coordinator, and over the loss of the one that heard it: each coordinator collects it
//! from the others, and writes it to `nodes.json` (`docs/decisions/0032`). Only status pages need it, so no failure here stops anything.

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

/// After a crash, a node seems to have been heard up to so much earlier than it was.
const EVERY: Duration = Duration::from_secs(10);

/// Words that are dated further ahead were dated by a wrong clock, and would hide all later ones.
const AHEAD_MS_MAX: i64 = 60_000;

/// The task that collects and writes.
pub(crate) struct SessionStore {
    path: PathBuf,
    sessions: Sessions,
    centre: Centre,
    clock: CentreClock,
}

impl SessionStore {
    /// Gives `sessions` what the file has. Blocks on the disk.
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

    /// Runs until the token is cancelled, and writes a last time then.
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
