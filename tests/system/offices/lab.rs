//! Machines with network cards of their own: network namespaces inside one user namespace, so root is not needed. No route leads out,
//! and each machine has its own `/etc/hosts` and `/etc/resolv.conf`. Everything ends with the test.

use std::{
    fs::{self, File},
    path::{Path, PathBuf},
    process::Stdio,
    time::Duration,
};

use anyhow::{Context, ensure};
use rustix::process::{Pid, Signal, kill_process};
use tests::{binary::pariksha, cluster::eventually};
use tokio::{
    io::AsyncReadExt,
    process::{Child, Command},
};

/// As long as a busy machine may need.
const LONG: Duration = Duration::from_mins(2);

/// The switches, and the folder of all machines.
pub(super) struct Lab {
    switches: Namespace,
    pub(super) folder: tempfile::TempDir,
}

pub(super) struct Machine {
    pub(super) name: &'static str,
    pub(super) data: PathBuf,
    /// The version that is installed.
    pub(super) program: PathBuf,
    /// More environment for the programs that start from now on.
    pub(super) environment: Vec<(&'static str, String)>,
    namespace: Namespace,
    service: Option<Child>,
}

/// Held open by a process that ends with its standard input, or by the test itself.
struct Namespace {
    pid: String,
    _holder: Option<Child>,
}

/// Set for a test that runs among the switches.
const INSIDE: &str = "PARIKSHA_INSIDE_LAB";

fn is_inside() -> bool {
    std::env::var_os(INSIDE).is_some()
}

impl Namespace {
    async fn held_by(mut unshare: Command) -> anyhow::Result<Self> {
        unshare.args(["--net", "--mount", "sh", "-c", "echo; exec cat"]);
        let mut holder = unshare.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn()?;
        // Whoever entered before this line would be in the network of the machine that runs the tests.
        holder.stdout.as_mut().context("it is piped")?.read_u8().await?;
        Ok(Self {
            pid: holder.id().context("it runs")?.to_string(),
            _holder: Some(holder),
        })
    }

    fn command(&self, program: impl AsRef<Path>) -> Command {
        let mut command = Command::new("nsenter");
        command
            .args(["--target", &self.pid, "--net", "--mount"])
            // Nobody can enter the user namespace that they are in.
            .args(["--user", "--preserve-credentials"].iter().filter(|_| !is_inside()))
            .arg(program.as_ref())
            .env(
                "PATH",
                format!("{}:/usr/sbin:/sbin", std::env::var("PATH").unwrap_or_default()),
            )
            .stdin(Stdio::null())
            .kill_on_drop(true);
        command
    }

    async fn sh(&self, script: &str) -> anyhow::Result<String> {
        let output = self.command("sh").args(["-ec", script]).output().await?;
        ensure!(
            output.status.success(),
            "{script}: {}",
            String::from_utf8_lossy(&output.stderr)
        );
        Ok(String::from_utf8(output.stdout)?)
    }
}

impl Lab {
    /// `None`, with a notice, where this user may not make namespaces or the kernel lacks what offices need.
    pub(super) async fn open() -> anyhow::Result<Option<Self>> {
        let opened = async {
            if is_inside() {
                let pid = std::process::id().to_string();
                return Ok(Namespace { pid, _holder: None });
            }
            let mut unshare = Command::new("unshare");
            unshare.args(["--user", "--map-root-user"]);
            let switches = Namespace::held_by(unshare).await?;
            switches.sh("ip link add name trial type veth; ip link del trial; nft list ruleset; test -d /proc/sys/net/ipv6").await?;
            anyhow::Ok(switches)
        };
        match opened.await {
            Ok(switches) => {
                let mut folder = tempfile::Builder::new().prefix("pariksha-test-").tempdir()?;
                if std::env::var_os("PARIKSHA_KEEP").is_some() {
                    println!("data and logs are kept in {}", folder.path().display());
                    folder.disable_cleanup(true);
                }
                Ok(Some(Self { switches, folder }))
            }
            Err(error) => {
                println!("NOTICE: skipped, because network namespaces cannot be made here: {error:#}");
                Ok(None)
            }
        }
    }

    /// A lab whose switches are the test's own network, so that its clients reach the machines. The test with this full name runs again
    /// in new namespaces, and gets the lab there. Outside, this gives `None` once that run has passed.
    pub(super) async fn around(test: &str) -> anyhow::Result<Option<Self>> {
        let Some(lab) = Self::open().await? else {
            return Ok(None);
        };
        if is_inside() {
            lab.sh("ip link set lo up").await?;
            return Ok(Some(lab));
        }
        let output = Command::new("unshare")
            .args(["--user", "--map-root-user", "--net", "--mount"])
            .arg(std::env::current_exe()?)
            .args(["--exact", test, "--nocapture"])
            .env(INSIDE, "1")
            .env("PARIKSHA_TEST_BINARY", pariksha())
            .kill_on_drop(true)
            .output()
            .await?;
        let said = String::from_utf8_lossy(&output.stdout);
        println!("{said}{}", String::from_utf8_lossy(&output.stderr));
        ensure!(
            output.status.success() && said.contains("1 passed"),
            "the run in the lab failed"
        );
        Ok(None)
    }

    /// Runs a script among the switches.
    pub(super) async fn sh(&self, script: &str) -> anyhow::Result<String> {
        self.switches.sh(script).await
    }

    /// A machine without cards. It knows the centre's name by both of its addresses.
    pub(super) async fn machine(&self, name: &'static str) -> anyhow::Result<Machine> {
        let namespace = Namespace::held_by(self.switches.command("unshare")).await?;
        let data = self.folder.path().join(name);
        let own = data.display();
        let script = format!(
            "ip link set lo up
             printf '127.0.0.1 localhost\\n203.0.113.1 centre.example\\n2001:db8::1 centre.example\\n' > '{own}.hosts'
             echo nameserver 127.0.0.1 > '{own}.resolv'
             echo hosts: files dns > '{own}.nsswitch'
             mount --bind '{own}.hosts' /etc/hosts
             mount --bind '{own}.resolv' /etc/resolv.conf
             mount --bind '{own}.nsswitch' /etc/nsswitch.conf"
        );
        namespace.sh(&script).await?;
        Ok(Machine {
            name,
            data,
            program: pariksha().clone(),
            namespace,
            service: None,
            environment: Vec::new(),
        })
    }

    /// Gives a machine a card that is named after the switch into which it is plugged.
    pub(super) async fn plug(&self, machine: &Machine, switch: &str, address: &str) -> anyhow::Result<()> {
        let pid = &machine.namespace.pid;
        let script = format!(
            "ip link show {switch} 2>/dev/null || ip link add name {switch} up type bridge
             ip link add name {switch}{pid} up master {switch} type veth peer name {switch} netns {pid}"
        );
        self.switches.sh(&script).await?;
        machine.sh(&format!("ip link set {switch} up")).await?;
        machine.add_address(switch, address).await
    }

    /// An office's router, between the switch `wan` and 192.168.1.0/24 on the office's own.
    pub(super) async fn router(&self, office: &'static str, public: &str) -> anyhow::Result<Machine> {
        let router = self.machine(office).await?;
        self.plug(&router, "wan", public).await?;
        self.plug(&router, office, "192.168.1.1/24").await?;
        let script = "echo 1 > /proc/sys/net/ipv4/ip_forward
            nft 'add table ip nat; add chain ip nat out { type nat hook postrouting priority 100; }; add rule ip nat out masquerade'";
        router.sh(script).await?;
        Ok(router)
    }

    /// A machine behind such a router.
    pub(super) async fn in_office(
        &self,
        name: &'static str,
        office: &str,
        address: &str,
    ) -> anyhow::Result<Machine> {
        let machine = self.machine(name).await?;
        self.plug(&machine, office, address).await?;
        machine.sh("ip route add default via 192.168.1.1").await?;
        Ok(machine)
    }
}

impl Machine {
    pub(super) async fn sh(&self, script: &str) -> anyhow::Result<String> {
        self.namespace.sh(script).await
    }

    /// A process in this machine's namespaces, for `nsenter`.
    pub(super) fn pid(&self) -> &str {
        &self.namespace.pid
    }

    pub(super) async fn add_address(&self, card: &str, address: &str) -> anyhow::Result<()> {
        let at_once = if address.contains(':') { "nodad" } else { "" };
        self.sh(&format!("ip address add {address} dev {card} {at_once}"))
            .await
            .map(drop)
    }

    /// What DHCP does.
    pub(super) async fn renumber(&self, card: &str, address: &str) -> anyhow::Result<()> {
        self.sh(&format!(
            "ip -4 address flush dev {card}; echo 1 > /proc/sys/net/ipv4/conf/{card}/arp_notify"
        ))
        .await?;
        self.add_address(card, address).await?;
        self.sh(&format!("ip link set {card} down; ip link set {card} up"))
            .await
            .map(drop)
    }

    fn program(&self, words: &str) -> Command {
        let mut command = self.namespace.command(&self.program);
        command
            .args(words.split_whitespace())
            .envs(self.environment.iter().cloned())
            .env("PARIKSHA_NODE_DATA", &self.data)
            .env("PARIKSHA_COORDINATOR_DATA", &self.data);
        command
    }

    /// All that a command said, and how it ended.
    pub(super) async fn give(&self, words: &str) -> anyhow::Result<String> {
        let output = self.program(words).output().await?;
        let [out, errors] = [&output.stdout, &output.stderr].map(|text| String::from_utf8_lossy(text));
        Ok(format!(
            "{out}{errors}exit {}",
            output.status.code().unwrap_or(-1)
        ))
    }

    /// Gives a command until it says all of these.
    pub(super) async fn says(&self, words: &str, expected: &[&str]) -> anyhow::Result<String> {
        let last = std::sync::Mutex::new(String::new());
        eventually(
            &format!("{}: `{words}` says {expected:?}", self.name),
            LONG,
            || async {
                let said = self.give(words).await.map_err(|error| error.to_string())?;
                if !expected.iter().all(|part| said.contains(part)) {
                    return Err(said);
                }
                *last.lock().map_err(|error| error.to_string())? = said;
                Ok(())
            },
        )
        .await?;
        Ok(last.into_inner()?)
    }

    /// Starts `as-node` or `as-coordinator` on the machine's data, in the place of what ran.
    pub(super) async fn start(&mut self, role: &str) -> anyhow::Result<()> {
        self.launch(&format!("{role} run")).await
    }

    /// Starts any command that stays, in the place of what ran.
    pub(super) async fn launch(&mut self, words: &str) -> anyhow::Result<()> {
        if let Some(mut service) = self.service.take() {
            let pid = service.id().and_then(|id| Pid::from_raw(id.try_into().ok()?));
            kill_process(pid.context("it runs")?, Signal::TERM)?;
            service.wait().await?;
        }
        let log = File::options()
            .create(true)
            .append(true)
            .open(self.data.with_extension("log"))?;
        self.service = Some(self.program(words).stdout(log.try_clone()?).stderr(log).spawn()?);
        Ok(())
    }

    /// Ends what runs as a power cut would.
    pub(super) async fn kill(&mut self) -> anyhow::Result<()> {
        Ok(self.service.take().context("it runs")?.kill().await?)
    }

    pub(super) fn use_name_servers(&self, servers: &[&str]) -> anyhow::Result<()> {
        let lines: Vec<String> = servers
            .iter()
            .map(|server| format!("nameserver {server}\n"))
            .collect();
        Ok(fs::write(self.data.with_extension("resolv"), lines.concat())?)
    }
}
