//! Types the guide's commands into a shell, with a folder and ports of the test in the place of the examples.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    path::{Path, PathBuf},
    process::{Output, Stdio},
    time::SystemTime,
};

use anyhow::{Context, Result, ensure};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::Value;
use tests::{
    binary::{pariksha, workspace},
    cluster::ports::{self, PortLease},
};
use tokio::process::{Child, Command};

const PROGRAMS: [(&str, &str); 4] = [
    ("parikshactl", "as-ctl"),
    ("pariksha-coordinator", "as-coordinator"),
    ("pariksha-node", "as-node"),
    ("pariksha-portal", "as-portal"),
];

/// The guide's commands that set nothing up, by their first words after the program: those that only read, and the
/// acts that the guide names as not repeatable.
#[rustfmt::skip]
const NO_SET_UP: [&str; 43] = [
    "run", "status", "doctor", "capacity", "config show", "zone show", "web list", "web request", "portal status", "upgrade",
    "support-bundle", "backup /var/backups", "restore", "recover", "moved", "move ", "forget-restores", "drill", "clock", "attempt",
    "feed", "log", "paper", "renew", "import", "export", "exam", "sitting", "candidate", "account activate", "account invitation",
    "district bundle", "node remove", "node replace", "node renew", "coordinator replace", "portal remove", "portal export",
    "portal collect", "zone set Europe/Berlin --dry-run", "audit", "approval", "login",
];

/// These need what only `tests/installed` has: systemd and an ACME server.
const INSTALLED_ONLY: [&str; 3] = [
    "pariksha-coordinator setup",
    "pariksha-node setup",
    "parikshactl web renew --hook",
];

#[derive(Debug, Clone, Copy)]
pub(super) enum Port {
    Link,
    Api,
    Console,
    SecondLink,
    SecondApi,
    NodeLink,
    ExamPage,
    Operator,
    Portal,
    Metrics,
    OtherPortal,
    Nginx,
}

/// An engineer's shell, and the servers that were started from it.
pub(super) struct Desk {
    servers: BTreeMap<&'static str, Child>,
    guide: BTreeSet<String>,
    untyped: BTreeSet<String>,
    typed: Vec<String>,
    drive: PathBuf,
    folder: tempfile::TempDir,
    ports: PortLease,
}

/// Returns the lines of a page's blocks in one of these `languages`. A line that ends in a backslash is joined with the next.
pub(super) fn block_lines(page: &Path, languages: &[&str]) -> Result<Vec<String>> {
    let text = fs::read_to_string(page)?.replace("\\\n", "");
    let blocks = text
        .split("```")
        .skip(1)
        .step_by(2)
        .filter_map(|block| block.split_once('\n'));
    let wanted = blocks.filter(|(language, _)| languages.contains(language));
    Ok(wanted
        .flat_map(|(_, block)| block.lines().map(str::to_owned))
        .collect())
}

fn commands_of(page: &Path) -> Result<Vec<String>> {
    let plain = |line: &String| {
        line.split_whitespace()
            .filter(|word| *word != "sudo")
            .collect::<Vec<_>>()
            .join(" ")
    };
    let is_ours = |line: &String| {
        PROGRAMS
            .iter()
            .any(|(name, _)| line.split(' ').next() == Some(name))
    };
    Ok(block_lines(page, &["sh", "shell"])?
        .iter()
        .map(plain)
        .filter(is_ours)
        .collect())
}

impl Desk {
    /// `drive` stands for the guide's USB drive for the backup.
    pub(super) fn new(drive: &Path) -> Result<Self> {
        let mut untyped = BTreeSet::new();
        for page in fs::read_dir(workspace().join("docs/operating"))? {
            untyped.extend(commands_of(&page?.path())?);
        }
        let accounts = commands_of(&workspace().join("docs/guides/accounts.md"))?;
        let folder = tempfile::Builder::new().prefix("pariksha-guide-").tempdir()?;
        for name in [
            "etc/pariksha",
            "etc/pariksha-portal",
            "etc/prometheus",
            "media/stick",
            "logs",
        ] {
            fs::create_dir_all(folder.path().join(name))?;
        }
        Ok(Self {
            servers: BTreeMap::new(),
            guide: untyped.iter().cloned().chain(accounts).collect(),
            untyped,
            typed: Vec::new(),
            drive: drive.to_owned(),
            folder,
            ports: ports::leases()
                .next()
                .context("no free range of ports was found")?,
        })
    }

    pub(super) fn path(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    pub(super) fn address(&self, port: Port) -> String {
        format!("127.0.0.1:{}", self.ports.first + port as u16)
    }

    /// Returns the guide's one command that is, or begins with, these `words`. Its examples are replaced as `instead`
    /// says, and then the machine's folders by the test's.
    pub(super) fn command(&mut self, words: &str, instead: &[(&str, &str)]) -> Result<String> {
        let mut found = Vec::from_iter(self.guide.iter().filter(|line| line.starts_with(words)));
        if self.guide.contains(words) {
            found.retain(|line| *line == words);
        }
        ensure!(
            found.len() == 1,
            "the guide has not one command that begins with `{words}`: {found:?}"
        );
        self.untyped.remove(found[0]);
        let line = instead.iter().fold(found[0].clone(), |line, (example, own)| {
            line.replace(example, own)
        });
        let line = line.replace(" /media/usb", &format!(" '{}'", self.drive.display()));
        Ok(["etc/", "var/", "media/"].iter().fold(line, |line, top| {
            line.replace(&format!(" /{top}"), &format!(" {top}"))
        }))
    }

    /// Returns the guide's set-up commands that were not typed.
    pub(super) fn untyped(&self) -> Vec<&str> {
        let is_set_up = |line: &&String| {
            let rest = line.split_once(' ').map_or("", |(_, rest)| rest);
            !NO_SET_UP.iter().any(|words| rest.starts_with(words))
                && !INSTALLED_ONLY.iter().any(|words| line.starts_with(words))
        };
        self.untyped
            .iter()
            .filter(is_set_up)
            .map(String::as_str)
            .collect()
    }

    fn shell(&self, line: &str) -> Command {
        let (program, rest) = line.split_once(' ').unwrap_or_default();
        let role = PROGRAMS
            .iter()
            .find(|(name, _)| *name == program)
            .map_or(program, |(_, role)| role);
        let mut command = Command::new("sh");
        command
            .args(["-c", &format!("exec \"$0\" {role} {rest}")])
            .arg(pariksha());
        command
            .current_dir(self.folder.path())
            .stdin(Stdio::null())
            .kill_on_drop(true);
        command
            .env("HOME", self.folder.path())
            .env("PARIKSHA_OPS", "etc/pariksha/ops.json");
        for (name, data) in [
            ("COORDINATOR", "coordinator"),
            ("NODE", "node"),
            ("PORTAL", "portal"),
        ] {
            command.env(
                format!("PARIKSHA_{name}_DATA"),
                format!("var/lib/pariksha-{data}"),
            );
        }
        command
    }

    pub(super) async fn output(&self, line: &str) -> Result<Output> {
        Ok(self.shell(line).output().await?)
    }

    /// Runs `line` with `--json`. It must succeed, and print nothing but JSON.
    pub(super) async fn json(&self, line: &str) -> Result<Value> {
        let output = self.output(&format!("{line} --json")).await?;
        ensure!(
            output.status.success(),
            "{line}: {}",
            String::from_utf8_lossy(&output.stderr)
        );
        serde_json::from_slice(&output.stdout).with_context(|| format!("{line}: {output:?}"))
    }

    /// Types one of the guide's commands twice. The first time must change something, and the second nothing. Returns
    /// the first JSON.
    pub(super) async fn twice(&mut self, words: &str, instead: &[(&str, &str)]) -> Result<Value> {
        let line = self.command(words, instead)?;
        let first = self.json(&line).await?;
        ensure!(is_changed(&first)?, "{line}: {first}");
        let before = self.traces().await?;
        let second = self.json(&line).await?;
        ensure!(!is_changed(&second)?, "{line}: {second}");
        ensure!(
            second["invitation"] == first["invitation"],
            "{line}: {first} became {second}"
        );
        self.has_left_no_trace(&before, &line).await?;
        self.typed.push(line);
        Ok(first)
    }

    /// Forgets the command that was typed last, because a later one asks for something else.
    pub(super) fn forget_last(&mut self) {
        self.typed.pop();
    }

    /// Types every command once more, as a second pass of Ansible does. Each must say in words that it changed nothing.
    pub(super) async fn type_all_again(&self) -> Result<()> {
        let before = self.traces().await?;
        for line in &self.typed {
            let output = self.output(line).await?;
            let said = String::from_utf8([output.stdout, output.stderr].concat())?;
            let says_so =
                said.contains("Nothing was changed: it is as asked") || said.contains("no change, because");
            ensure!(output.status.success() && says_so, "{line}: {said}");
        }
        println!("{} commands were typed three times", self.typed.len());
        self.has_left_no_trace(&before, "the second pass").await
    }

    /// Returns each file that a command may write, with its time and content, and the audit log's last entry.
    pub(super) async fn traces(&self) -> Result<Traces> {
        let mut files = BTreeMap::new();
        collect_files(self.folder.path(), &mut files)?;
        let head = if self.servers.contains_key("coordinator-1") {
            self.json("parikshactl audit list --limit 1").await?
        } else {
            Value::Null
        };
        Ok(Traces { files, head })
    }

    async fn has_left_no_trace(&self, before: &Traces, what: &str) -> Result<()> {
        let head = self.traces().await?.head;
        ensure!(head == before.head, "{what} added to the audit log: {head}");
        self.has_the_same_files(before, what)
    }

    pub(super) fn has_the_same_files(&self, before: &Traces, what: &str) -> Result<()> {
        let mut files = BTreeMap::new();
        collect_files(self.folder.path(), &mut files)?;
        let names = before.files.keys().chain(files.keys());
        let written = BTreeSet::from_iter(names.filter(|name| before.files.get(*name) != files.get(*name)));
        ensure!(written.is_empty(), "{what} wrote {written:?}");
        Ok(())
    }

    pub(super) fn start(&mut self, name: &'static str, line: &str) -> Result<()> {
        let log = fs::File::create(self.path("logs").join(name))?;
        let server = self.shell(line).stdout(log.try_clone()?).stderr(log).spawn()?;
        self.servers.insert(name, server);
        Ok(())
    }

    pub(super) async fn stop(&mut self, name: &str) -> Result<()> {
        let mut server = self.servers.remove(name).context("it does not run")?;
        let id = server.id().and_then(|id| Pid::from_raw(id as i32));
        kill_process(id.context("it has ended")?, Signal::TERM)?;
        ensure!(server.wait().await?.success(), "{name} did not end cleanly");
        Ok(())
    }
}

pub(super) struct Traces {
    files: BTreeMap<PathBuf, (SystemTime, Vec<u8>)>,
    head: Value,
}

/// Reads the field `changed` of an object, or of any row of a list.
fn is_changed(json: &Value) -> Result<bool> {
    match json {
        Value::Array(rows) => rows
            .iter()
            .try_fold(false, |any, row| Ok(is_changed(row)? || any)),
        one => one["changed"]
            .as_bool()
            .with_context(|| format!("`changed` is missing: {one}")),
    }
}

/// Of a data folder whose server runs, only the settings and the identity count, because the server writes the rest.
fn collect_files(folder: &Path, files: &mut BTreeMap<PathBuf, (SystemTime, Vec<u8>)>) -> Result<()> {
    let has_run = folder.join("running").exists();
    for entry in fs::read_dir(folder)? {
        let path = entry?.path();
        let is_set_up = ["identity", "invitation", "ops.json"]
            .iter()
            .any(|name| path.ends_with(name))
            || path.extension().is_some_and(|ending| ending == "toml");
        if path.ends_with("logs") || (has_run && !is_set_up) {
            continue;
        }
        if path.is_dir() {
            collect_files(&path, files)?;
        } else {
            files.insert(path.clone(), (fs::metadata(&path)?.modified()?, fs::read(&path)?));
        }
    }
    Ok(())
}
