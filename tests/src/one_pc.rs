//! PCs that each run `pariksha serve` on loopback, with their own folders and ports. They end with the test.

use std::{
    fs::{self, File},
    net::{Ipv4Addr, SocketAddr},
    path::{Path, PathBuf},
    process::{Child, Command, Stdio},
    time::Duration,
};

use ::cluster::keys::authority;
use anyhow::{Context, Result, ensure};
use link::{CertificateAuthority, Endpoint, Guests, Identity, Limits, PeerName, PrivateKey, Validity};
use local::demo::plan::PORTS;
use protocol::time::Instant;
use rustix::process::{Pid, Signal, kill_process};
use serde_json::Value;
use tokio::task::JoinSet;

use crate::{
    binary::pariksha,
    cluster::{
        Cluster, PATIENCE,
        ports::{self, PortLease},
        process::keep_logs,
        until,
    },
    crowd::patient_http,
    process::parent_of,
};

const PORTS_PER_PC: u16 = 6;
/// The offsets from `serve`'s `--port`.
const OPERATOR_PORT: u16 = 3;
const LINK_PORT: u16 = 4;
const CHILDREN: [&str; 3] = ["coordinator", "node", "portal"];

/// The folder and the ports of one installation's successive PCs. Drop it after them.
pub struct College {
    directory: tempfile::TempDir,
    ports: PortLease,
    count: u16,
}

/// One PC, running or not.
pub struct Pc {
    /// The data folder of `serve`.
    pub data: PathBuf,
    /// The program that its next `serve` runs, and that gives its commands.
    pub program: PathBuf,
    port: u16,
    child: Option<Child>,
}

// === impl College ===

impl College {
    /// Reserves a folder and ports, and starts nothing.
    pub fn new() -> Result<Self> {
        Ok(Self {
            directory: tempfile::Builder::new().prefix("pariksha-test-").tempdir()?,
            ports: ports::leases().next().context("no range of ports is free")?,
            count: 0,
        })
    }

    /// Returns a PC that has no data yet.
    pub fn new_pc(&mut self) -> Result<Pc> {
        let (number, offset) = (self.count, self.count * PORTS_PER_PC);
        ensure!(offset + PORTS_PER_PC <= PORTS, "no ports are left for a PC");
        self.count += 1;
        Ok(Pc {
            data: self.directory.path().join(format!("pc-{number}")),
            program: pariksha().clone(),
            port: self.ports.first + offset,
            child: None,
        })
    }
}

impl Drop for College {
    fn drop(&mut self) {
        if let Err(error) = keep_logs(self.directory.path()) {
            eprintln!("the logs of the test cannot be kept: {error}");
        }
        if std::thread::panicking() || std::env::var_os("PARIKSHA_KEEP").is_some() {
            eprintln!("the PCs' data is in {}", self.directory.path().display());
            self.directory.disable_cleanup(true);
        }
    }
}

// === impl Pc ===

impl Pc {
    /// Starts `serve` with these further flags, and returns what it has printed once it is ready. If it ends instead,
    /// the error has that text.
    pub async fn serve(&mut self, flags: &[&Path]) -> Result<String> {
        let path = self.data.with_extension("log");
        let log = File::create(&path)?;
        let child = Command::new(&self.program)
            .args([
                "serve",
                "--address",
                "127.0.0.1",
                "--port",
                &self.port.to_string(),
            ])
            .arg("--data")
            .arg(&self.data)
            .args(flags)
            .env("TZ", "UTC")
            .stdin(Stdio::null())
            .stdout(log.try_clone()?)
            .stderr(log)
            .spawn()?;
        let (child, began) = (self.child.insert(child), tokio::time::Instant::now());
        loop {
            let is_running = child.try_wait()?.is_none();
            let said = fs::read_to_string(&path)?;
            ensure!(is_running && began.elapsed() < PATIENCE, "{said}");
            if said.contains("\nReady.") {
                return Ok(said);
            }
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
    }

    /// Kills `serve` and its children, and waits until they have let go of their folders.
    pub fn cut_power(&mut self) -> Result<()> {
        let Some(mut serve) = self.child.take() else {
            return Ok(());
        };
        let locks = CHILDREN.map(|name| self.data.join(name).join("running"));
        // A lock's file can still name a process of an earlier start. A child that is missed ends with `serve`.
        let named = locks
            .iter()
            .filter_map(|lock| fs::read_to_string(lock).ok()?.trim().parse().ok());
        let own = named.filter(|pid| parent_of(*pid).is_ok_and(|parent| parent == serve.id()));
        for pid in own.filter_map(|pid: u32| Pid::from_raw(pid as i32)) {
            let _ = kill_process(pid, Signal::KILL);
        }
        serve.kill()?;
        serve.wait()?;
        for lock in locks.iter().filter_map(|lock| File::open(lock).ok()) {
            lock.lock_shared()?;
        }
        for name in CHILDREN {
            let log = format!("{name}.log");
            // A child that never ran has no log.
            let _ = fs::copy(self.data.join(&log), self.data.with_extension(log));
        }
        Ok(())
    }

    /// Lets another installation's machine take this stopped PC's link address and refuse every link, until the result
    /// is dropped. A restore asks there whether the lost PC runs, and would wait many seconds for a silent address.
    pub async fn give_address_away(&self) -> Result<JoinSet<()>> {
        let now = authority::system_time(Instant(jiff::Timestamp::now().as_millisecond()));
        let (ca, key) = (
            CertificateAuthority::generate("other", now)?,
            PrivateKey::generate()?,
        );
        let certificate = ca.issue(PeerName::Node(1), &key.signing_request()?, Validity::leaf(now))?;
        let identity = Identity::new(&certificate, key, ca.certificate_pem())?;
        let address = SocketAddr::from((Ipv4Addr::LOCALHOST, self.port + LINK_PORT));
        let endpoint = until("the lost PC's port is free", async || {
            Ok(Endpoint::bind(
                address,
                &identity,
                Guests::Refused,
                Limits::default(),
            )?)
        })
        .await?;
        let mut refusing = JoinSet::new();
        refusing.spawn(async move { while endpoint.accept().await.is_some() {} });
        Ok(refusing)
    }

    /// Returns the handle that gives `ctl` commands to this PC.
    pub fn board(&self) -> Cluster {
        Cluster::served_in(&self.data).with_program(&self.program)
    }

    /// Returns the URL of the exam page.
    pub fn url(&self) -> String {
        format!("https://127.0.0.1:{}", self.port)
    }

    /// Returns an HTTP client that has installed the certificate which this PC offers.
    pub async fn browser(&self) -> Result<reqwest::Client> {
        let url = format!("http://127.0.0.1:{}/pariksha.crt", self.port);
        let offered = until("the PC offers its certificate", async || {
            let answer = patient_http("")?.get(&url).send().await?;
            Ok(answer.error_for_status()?.text().await?)
        });
        patient_http(&offered.await?)
    }

    /// Returns what the exam server says on its operator port.
    pub async fn node_status(&self) -> Result<Value> {
        let url = format!("http://127.0.0.1:{}/status", self.port + OPERATOR_PORT);
        Ok(patient_http("")?.get(url).send().await?.json().await?)
    }

    /// Runs a command of `pariksha-node`, whose words have no spaces, for this PC's disk.
    pub async fn node(&self, words: &str) -> Result<()> {
        let output = tokio::process::Command::new(&self.program)
            .arg("as-node")
            .args(words.split(' '))
            .arg("--data")
            .arg(self.data.join("node"))
            .output()
            .await?;
        ensure!(output.status.success(), "{words}: {output:?}");
        Ok(())
    }
}

impl Drop for Pc {
    fn drop(&mut self) {
        if let Err(error) = self.cut_power() {
            eprintln!("{} cannot be stopped: {error:#}", self.data.display());
        }
    }
}
