//! Redis with an append-only file that is synced before each answer, loaded by its own `redis-benchmark`: no HTTP, no JSON,
//! no rules. With TLS, it has the node's certificate and cipher.

use std::{path::Path, process::Command, rc::Rc, time::Duration};

use anyhow::{Context, Result, ensure};
use node::identity::join::{HTTPS_CERTIFICATE_FILE, HTTPS_KEY_FILE};
use tests::cores::Cores;

use crate::server::{Server, free_address};

/// Requests of the first turn, when its rate is not known.
const REQUESTS_FIRST: u64 = 50_000;

/// A turn is at least so many times as long as its handshakes, of which 512 take over a second.
const TURN_PER_CONNECTING: f64 = 3.0;

pub(crate) struct Redis {
    /// The arguments with which its own tools reach it.
    connect: String,
    server: Rc<Server>,
}

/// Its benchmark with so many clients, and a stream of its own.
pub(crate) struct Clients {
    connect: String,
    cores: Cores,
    count: usize,
    stream: String,
    added: u64,
    rate: Option<f64>,
    /// Ends when the last that needs it does.
    server: Rc<Server>,
}

impl Redis {
    /// Starts it, or says that it is not installed. `tls` is the directory with certificate and key.
    pub(crate) async fn start(
        name: &'static str,
        cores: Cores,
        directory: &Path,
        tls: Option<&Path>,
    ) -> Result<Option<Self>> {
        let is_here = |program: &str| Command::new(program).arg("--version").output().is_ok();
        if !is_here("redis-server") || !is_here("redis-benchmark") {
            eprintln!("NOTICE: Redis is not installed; its rows are left out");
            return Ok(None);
        }
        let home = directory.join(name);
        std::fs::create_dir(&home)?;
        let address = free_address()?;
        let mut command = cores.server_command("redis-server");
        command
            .args(["--bind", "127.0.0.1", "--save", ""])
            .args(["--appendonly", "yes", "--appendfsync", "always", "--dir"])
            .arg(&home);
        let port = address.port().to_string();
        let mut connect = format!("-h 127.0.0.1 -p {port}");
        if let Some(identity) = tls {
            command
                .args(["--port", "0", "--tls-port", &port, "--tls-auth-clients", "no"])
                .args(["--tls-protocols", "TLSv1.3"])
                .args(["--tls-ciphersuites", "TLS_AES_128_GCM_SHA256"])
                .arg("--tls-cert-file")
                .arg(identity.join(HTTPS_CERTIFICATE_FILE))
                .arg("--tls-key-file")
                .arg(identity.join(HTTPS_KEY_FILE));
            // The node's client checks no chain either.
            connect.push_str(" --tls --insecure");
        } else {
            command.args(["--port", &port]);
        }
        let mut server = Server::start(name, &mut command, directory)?;
        server.accepts(address).await?;
        Ok(Some(Self {
            connect,
            server: Rc::new(server),
        }))
    }

    pub(crate) fn clients(&self, cores: Cores, count: usize) -> Clients {
        Clients {
            connect: self.connect.clone(),
            cores,
            count,
            stream: format!("answers-{count}"),
            added: 0,
            rate: None,
            server: Rc::clone(&self.server),
        }
    }
}

impl Clients {
    pub(crate) fn turn(&mut self, time: Duration) -> Result<f64> {
        // redis-benchmark connects anew each time and counts its handshakes, which the node's turns do not have. A run with
        // one request for each client measures them.
        let connecting = self.seconds_for(self.count as u64)?;
        let wanted_seconds = time.as_secs_f64().max(TURN_PER_CONNECTING * connecting);
        let requests = self
            .rate
            .map_or(REQUESTS_FIRST, |rate| (rate * wanted_seconds) as u64);
        let seconds = self.seconds_for(requests + self.count as u64)?;
        // The cap keeps one stall during the short run from multiplying the rate.
        let rate = requests as f64 / (seconds - connecting.min(seconds / 2.0));
        self.rate = Some(rate);
        Ok(rate)
    }

    fn seconds_for(&mut self, requests: u64) -> Result<f64> {
        let fields = "candidate 200001 item 7 seq __rand_int__ response {\"choice\":2} marked 0";
        let output = self
            .cores
            .client_command("redis-benchmark")
            .args(self.connect.split(' '))
            .arg("--csv")
            .args([
                "-c",
                &self.count.to_string(),
                "-n",
                &requests.to_string(),
                "-r",
                "1000000",
            ])
            .args(["XADD", &self.stream, "*"])
            .args(fields.split(' '))
            .output()?;
        ensure!(
            output.status.success(),
            "redis-benchmark: {}",
            String::from_utf8_lossy(&output.stderr)
        );
        let words = String::from_utf8(output.stdout)?;
        // "name","rate",…; the name is the command and holds no such separator.
        let last = words.lines().last().context("redis-benchmark said nothing")?;
        let rate = last
            .split("\",\"")
            .nth(1)
            .context("redis-benchmark said no rate")?;
        let rate: f64 = rate.trim_matches('"').parse()?;
        self.added += requests;
        Ok(requests as f64 / rate)
    }

    pub(crate) fn verify(&self) -> Result<()> {
        let output = Command::new("redis-cli")
            .args(self.connect.split(' '))
            .args(["XLEN", &self.stream])
            .output()?;
        let held: u64 = String::from_utf8(output.stdout)?.trim().parse()?;
        ensure!(
            held >= self.added,
            "Redis (process {}) acknowledged {} and holds {held}",
            self.server.pid(),
            self.added
        );
        Ok(())
    }
}
