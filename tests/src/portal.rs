//! A real portal: the program under test in that role, with a folder and ports of its own. It ends with the test.
//!
//! [`sample`] gives it an exam through a real centre, and [`synthetic`] gives it signed files without one. A [`Visitor`] asks what the
//! page asks, and [`search`] looks for secrets on its disk.

pub mod sample;
pub mod search;
pub mod synthetic;
mod visitor;

use std::{
    fs::{self, OpenOptions},
    net::{Ipv4Addr, SocketAddr},
    path::PathBuf,
    process::{Child, Command, Stdio},
    time::Duration,
};

use anyhow::{Context, Result, ensure};
use portal::api::{BoardView, CertificateCheck, CertificateQuery};
use tokio::{net::TcpStream, time::Instant};

pub use self::visitor::{Failure, Visitor};
use crate::{
    binary::pariksha,
    cluster::{
        Cluster, PATIENCE,
        ports::{self, PortLease},
        process::keep_logs,
    },
    cores::Cores,
    crowd::SignIn,
};

/// One portal, running or not. Change its public fields before [`Self::setup`].
pub struct Portal {
    /// Where candidates and the centre reach it.
    pub url: String,
    /// What it listens on for them.
    pub address: SocketAddr,
    /// Its data directory.
    pub data: PathBuf,
    /// All that it and its commands have printed.
    pub log: PathBuf,
    /// With these, it runs on the server's core alone.
    pub cores: Option<Cores>,
    /// Environment variables of the processes that are started from now on.
    pub settings: &'static [(&'static str, &'static str)],
    /// The `pariksha` that is started from now on.
    pub program: PathBuf,
    http: reqwest::Client,
    child: Option<Child>,
    directory: tempfile::TempDir,
    ports: PortLease,
}

impl Portal {
    /// Reserves a folder and ports, and starts nothing. The log is called after `name`.
    pub fn new(name: &str) -> Result<Self> {
        let directory = tempfile::Builder::new().prefix("pariksha-portal-").tempdir()?;
        let ports = ports::leases()
            .next()
            .context("no free range of ports was found")?;
        let address = SocketAddr::from((Ipv4Addr::LOCALHOST, ports.first));
        Ok(Self {
            url: format!("http://{address}"),
            address,
            data: directory.path().join("data"),
            log: directory.path().join(format!("{name}.log")),
            cores: None,
            settings: &[],
            program: pariksha().clone(),
            // A kept connection could belong to a process that was killed.
            http: reqwest::Client::builder()
                .no_proxy()
                .tls_certs_only([])
                .pool_max_idle_per_host(0)
                .build()?,
            child: None,
            directory,
            ports,
        })
    }

    /// A running portal to which this cluster's centre sends its files.
    pub async fn of(cluster: &Cluster) -> Result<Self> {
        let mut portal = Self::new("portal")?;
        portal.join(cluster, &[]).await?;
        Ok(portal)
    }

    /// Invites it with these flags of `portal invite`, sets it up for plain HTTP, and starts it.
    pub async fn join(&mut self, cluster: &Cluster, flags: &[&str]) -> Result<()> {
        let invited = cluster
            .ctl(&[&["portal", "invite", &self.url], flags].concat())
            .await?;
        let invitation = invited["invitation"].as_str().context("no invitation")?;
        self.setup(invitation, &["--behind-proxy"]).await?;
        self.start().await
    }

    /// `flags` say how it does HTTPS.
    pub async fn setup(&self, invitation: &str, flags: &[&str]) -> Result<()> {
        let [listen, metrics] = self.listeners().map(|address| address.to_string());
        let mut arguments = vec!["setup", "--invitation", invitation];
        arguments.extend(["--listen", &listen, "--metrics-listen", &metrics]);
        self.command(&[&arguments, flags].concat()).await.map(drop)
    }

    /// Runs a command of `pariksha-portal`, and gives its standard output. An error has all that it printed.
    pub async fn command(&self, arguments: &[&str]) -> Result<String> {
        let output = tokio::process::Command::from(self.program(arguments))
            .output()
            .await?;
        let said = [output.stdout.as_slice(), &output.stderr].concat();
        std::io::Write::write_all(&mut self.open_log()?, &said)?;
        ensure!(
            output.status.success(),
            "`pariksha-portal {}` ended with {}: {}",
            arguments.first().unwrap_or(&""),
            output.status,
            String::from_utf8_lossy(&said)
        );
        Ok(String::from_utf8(output.stdout)?)
    }

    /// Starts it, and waits until it listens.
    pub async fn start(&mut self) -> Result<()> {
        self.spawn()?;
        let begun = Instant::now();
        for address in self.listeners() {
            while TcpStream::connect(address).await.is_err() {
                let has_ended = self.child.as_mut().map(Child::try_wait).transpose()?.flatten();
                ensure!(
                    has_ended.is_none() && begun.elapsed() < PATIENCE,
                    "the portal did not come up: {}",
                    fs::read_to_string(&self.log)?
                );
                tokio::time::sleep(Duration::from_millis(5)).await;
            }
        }
        Ok(())
    }

    /// Starts it, and does not wait.
    pub fn spawn(&mut self) -> Result<()> {
        ensure!(self.child.is_none(), "the portal runs already");
        let log = self.open_log()?;
        let child = self
            .program(&["run"])
            .stdout(log.try_clone()?)
            .stderr(log)
            .spawn();
        self.child = Some(child.context("the portal cannot be started")?);
        Ok(())
    }

    /// Ends it with SIGKILL if it runs, and waits until it is gone.
    pub fn kill(&mut self) {
        if let Some(mut child) = self.child.take() {
            // Both fail only if it is gone already.
            let _ = child.kill();
            let _ = child.wait();
        }
    }

    /// Fails unless it was started.
    pub fn process_id(&self) -> Result<u32> {
        Ok(self.child.as_ref().context("the portal does not run")?.id())
    }

    /// A path of the test's, outside the data directory.
    pub fn path(&self, name: &str) -> String {
        self.directory.path().join(name).display().to_string()
    }

    /// An address that is free for another server, as long as this value lives.
    pub fn spare_address(&self) -> SocketAddr {
        (Ipv4Addr::LOCALHOST, self.ports.first + 2).into()
    }

    /// Somebody with this admit card.
    pub fn visitor(&self, sign_in: &SignIn) -> Visitor {
        Visitor::new(self.http.clone(), &self.url, sign_in)
    }

    /// Begins a request without an admit card. `path` begins with a slash.
    pub fn get(&self, path: &str) -> reqwest::RequestBuilder {
        self.http.get(format!("{}{path}", self.url)).timeout(PATIENCE)
    }

    /// What anybody sees first.
    pub async fn board(&self) -> Result<BoardView, Failure> {
        visitor::json(self.get("/api/v1/board")).await
    }

    /// What a school sees of a certificate.
    pub async fn check(&self, number: &str, check_code: &str) -> Result<CertificateCheck, Failure> {
        let query = CertificateQuery {
            number: number.into(),
            check_code: check_code.into(),
        };
        let url = format!("{}/api/v1/certificates/check", self.url);
        visitor::json(self.http.post(url).json(&query)).await
    }

    fn listeners(&self) -> [SocketAddr; 2] {
        [self.address, (Ipv4Addr::LOCALHOST, self.ports.first + 1).into()]
    }

    fn program(&self, arguments: &[&str]) -> Command {
        let pinned = self.cores.map(|cores| cores.server_command(&self.program));
        let mut command = pinned.unwrap_or_else(|| Command::new(&self.program));
        command.arg("as-portal").arg("--data").arg(&self.data);
        command.args(arguments).envs(self.settings.iter().copied());
        command.stdin(Stdio::null());
        command
    }

    fn open_log(&self) -> std::io::Result<fs::File> {
        OpenOptions::new().create(true).append(true).open(&self.log)
    }
}

impl Drop for Portal {
    fn drop(&mut self) {
        self.kill();
        if let Err(error) = keep_logs(self.directory.path()) {
            eprintln!("the portal's log cannot be kept: {error}");
        }
        if std::env::var_os("PARIKSHA_KEEP").is_some() {
            self.directory.disable_cleanup(true);
            eprintln!(
                "the portal's log and data are in {}",
                self.directory.path().display()
            );
        }
    }
}
