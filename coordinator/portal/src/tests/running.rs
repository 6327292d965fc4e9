//! A portal that runs in the test's process, and a client that sends exactly the bytes it is told to.

use std::{
    fmt::Write as _,
    fs,
    io::{Read, Write},
    net::{Ipv4Addr, TcpStream},
    path::PathBuf,
    sync::Arc,
    time::Duration,
};

use daemon::{CancellationToken, Clock as _, ManualClock, Tasks};
use exams::Stage;
use portal_format::wire::Status;
use protocol::{ids::CandidateId, time::Instant};
use serde::de::DeserializeOwned;
use tempfile::TempDir;
use tokio::runtime::Runtime;

use super::centre::{Centre, File, START, URL};
use crate::{
    api::{MyExam, Refusal},
    app::App,
    data::DataDirectory,
    settings::PortalSettings,
};

/// Only a broken portal takes this long.
pub(super) const PATIENCE: Duration = Duration::from_mins(2);

pub(super) struct Running {
    pub(super) centre: Centre,
    pub(super) clock: ManualClock,
    pub(super) settings: PortalSettings,
    pub(super) app: App,
    pub(super) tasks: Tasks,
    runtime: Runtime,
    pub(super) folder: TempDir,
}

#[derive(Debug)]
pub(super) struct Reply {
    pub(super) status: u16,
    head: String,
    pub(super) body: Vec<u8>,
}

impl Running {
    /// Behind a proxy, with no files.
    pub(super) fn with(change: impl FnOnce(&mut PortalSettings)) -> Self {
        let (folder, centre, clock) = (
            TempDir::new().unwrap(),
            Centre::new(1),
            ManualClock::at_wall_ms(START.0),
        );
        let mut settings = PortalSettings::default();
        settings.http.behind_proxy = true;
        settings.http.address = (Ipv4Addr::LOCALHOST, 0).into();
        settings.http.metrics_address = settings.http.address;
        settings.http.idle_seconds = 600.try_into().unwrap();
        settings.disk.reserve_mib = 0;
        change(&mut settings);
        fs::create_dir(folder.path().join("data")).unwrap();
        let runtime = tokio::runtime::Builder::new_multi_thread()
            .worker_threads(1)
            .enable_all()
            .build()
            .unwrap();
        let (app, tasks) = start(&runtime, &folder, &centre, &settings, &clock);
        Self {
            centre,
            clock,
            settings,
            app,
            tasks,
            runtime,
            folder,
        }
    }

    /// With a provisional key that is live and takes objections.
    pub(super) fn provisional() -> Self {
        let mut portal = Self::with(|_| ());
        portal.publish(Stage::Provisional);
        portal
    }

    pub(super) fn stop(&self) {
        assert!(self.runtime.block_on(self.tasks.stop(PATIENCE)).is_clean());
    }

    /// With the settings as they are now.
    pub(super) fn restart(&mut self) {
        self.stop();
        (self.app, self.tasks) = start(
            &self.runtime,
            &self.folder,
            &self.centre,
            &self.settings,
            &self.clock,
        );
    }

    pub(super) fn data(&self) -> PathBuf {
        self.folder.path().join("data")
    }

    pub(super) fn now(&self) -> Instant {
        Instant(self.clock.wall_ms())
    }

    /// It is live at once.
    pub(super) fn publish(&mut self, stage: Stage) -> File {
        let file = self.centre.publish(stage, self.now());
        self.upload(&file).assert(204);
        self.send_small_files();
        file
    }

    pub(super) fn send_small_files(&mut self) {
        for file in self.centre.small_files() {
            self.upload(&file).assert(204);
        }
    }

    /// In two chunks. Gives the first refusal, or else the last reply.
    pub(super) fn upload(&self, (name, bytes): &File) -> Reply {
        let (first, second) = bytes.split_at(bytes.len() / 2);
        for (offset, chunk) in [(0, first), (first.len(), second)] {
            let reply = self.as_centre(&format!("PUT /files/{name}?offset={offset}"), chunk);
            if reply.status != 204 {
                return reply;
            }
        }
        self.as_centre(&format!("POST /files/{name}"), b"")
    }

    pub(super) fn status(&self) -> Status {
        self.as_centre("GET /status", b"").json()
    }

    /// `line` is a method and a path below the centre's prefix.
    pub(super) fn as_centre(&self, line: &str, body: &[u8]) -> Reply {
        let token = format!("Authorization: Bearer {}", self.centre.key.token(URL));
        self.send(&line.replacen(' ', " /centre/v1", 1), &[&token], body)
    }

    /// `line` is a method and a path below the API's prefix.
    pub(super) fn as_candidate(&self, candidate: CandidateId, line: &str, body: &[u8]) -> Reply {
        self.send(
            &line.replacen(' ', " /api/v1", 1),
            &[&self.authorization(candidate)],
            body,
        )
    }

    pub(super) fn authorization(&self, candidate: CandidateId) -> String {
        format!(
            "Authorization: Candidate {candidate} {}",
            self.centre.codes[&candidate]
        )
    }

    pub(super) fn exam(&self, candidate: CandidateId) -> MyExam {
        self.as_candidate(candidate, "GET /me", b"")
            .json::<Vec<MyExam>>()
            .remove(0)
    }

    /// `path` is below the API's prefix.
    pub(super) fn get(&self, path: &str) -> Reply {
        self.send(&format!("GET /api/v1{path}"), &[], b"")
    }

    pub(super) fn send(&self, line: &str, headers: &[&str], body: &[u8]) -> Reply {
        exchange(self.connect(), line, headers, body)
    }

    pub(super) fn connect(&self) -> TcpStream {
        let stream = TcpStream::connect(self.app.address).unwrap();
        stream.set_read_timeout(Some(PATIENCE)).unwrap();
        stream
    }

    /// The value of the sample with this name and these labels.
    pub(super) fn metric(&self, sample: &str) -> Option<i64> {
        let all = exchange(
            TcpStream::connect(self.app.metrics_address).unwrap(),
            "GET /metrics",
            &[],
            b"",
        )
        .text();
        let prefix = format!("pariksha_portal_{sample} ");
        all.lines()
            .find_map(|line| line.strip_prefix(&prefix)?.parse().ok())
    }
}

fn start(
    runtime: &Runtime,
    folder: &TempDir,
    centre: &Centre,
    settings: &PortalSettings,
    clock: &ManualClock,
) -> (App, Tasks) {
    let (_within, tasks) = (runtime.enter(), Tasks::new(CancellationToken::new()));
    let data = DataDirectory(folder.path().join("data"));
    let app = App::start(
        (&data, centre.invitation()),
        settings,
        Arc::new(clock.clone()),
        &tasks,
    );
    (app.unwrap(), tasks)
}

pub(super) fn head(line: &str, headers: &[&str], bytes: usize) -> String {
    let mut head =
        format!("{line} HTTP/1.1\r\nHost: results.test\r\nConnection: close\r\nContent-Length: {bytes}\r\n");
    for header in headers {
        write!(head, "{header}\r\n").unwrap();
    }
    head + "\r\n"
}

pub(super) fn exchange(mut stream: impl Read + Write, line: &str, headers: &[&str], body: &[u8]) -> Reply {
    stream
        .write_all(&[head(line, headers, body.len()).as_bytes(), body].concat())
        .unwrap();
    Reply::read(stream)
}

#[track_caller]
pub(super) fn eventually(is_so: impl FnMut() -> bool) {
    assert!(upkeep::within(PATIENCE, is_so));
}

impl Reply {
    pub(super) fn read(mut stream: impl Read) -> Self {
        let mut bytes = Vec::new();
        stream.read_to_end(&mut bytes).unwrap();
        let end = bytes.windows(4).position(|some| some == b"\r\n\r\n").unwrap();
        let body = bytes.split_off(end + 4);
        let head = String::from_utf8(bytes).unwrap();
        Self {
            status: head[9..12].parse().unwrap(),
            head,
            body,
        }
    }

    pub(super) fn header(&self, name: &str) -> Option<&str> {
        self.head
            .lines()
            .find_map(|line| line.strip_prefix(name)?.strip_prefix(": "))
    }

    pub(super) fn text(&self) -> String {
        String::from_utf8_lossy(&self.body).into_owned()
    }

    #[track_caller]
    pub(super) fn assert(&self, status: u16) -> &Self {
        assert_eq!(self.status, status, "{}", self.text());
        self
    }

    #[track_caller]
    pub(super) fn json<T: DeserializeOwned>(&self) -> T {
        serde_json::from_slice(&self.assert(200).body).unwrap()
    }

    #[track_caller]
    pub(super) fn refusal(&self, status: u16) -> Refusal {
        serde_json::from_slice(&self.assert(status).body).unwrap()
    }

    #[track_caller]
    pub(super) fn says(&self, status: u16, words: &str) {
        assert!(self.assert(status).text().contains(words), "{}", self.text());
    }
}
