//! The data directory of `serve`. Its subdirectories `coordinator/`, `node/` and `portal/` are those programs' ordinary
//! data directories.

use std::{
    ffi::OsString,
    fs,
    net::IpAddr,
    path::{Path, PathBuf},
};

use anyhow::{Context, Result, bail, ensure};
use daemon::{machine::OwnData, telemetry::say};
use store::whole_file;
use toml_edit::{DocumentMut, Item, Value};

use super::{interfaces::is_own, network::ListenSettings, options::Options};
use crate::{
    invocation::to_type,
    preflight,
    provision::make,
    role::{CONTEXT_FILE, Role},
};

/// The file with the listen settings. Its presence also marks the directory as belonging to `serve`, so it is written
/// before any data.
const PLACE_FILE: &str = "serve.toml";
const NAME_FILE: &str = "name";
const KEY_FILE: &str = "cluster.key";
const COORDINATOR_SETTINGS: &str = "coordinator/coordinator.toml";
const NODE_SETTINGS: &str = "node/node.toml";

pub(super) struct Folder {
    pub(super) path: PathBuf,
    pub(super) place: ListenSettings,
}

/// Returns whether `data` is a directory that `serve` created.
pub(crate) fn owns(data: &Path) -> bool {
    data.join(PLACE_FILE).exists()
}

/// Returns the error for running a demonstration command on a directory that belongs to `serve`.
pub(crate) fn refusal_of_demonstration(data: &Path) -> anyhow::Error {
    anyhow::anyhow!(
        "{} holds a real installation, and this command is for the demonstration. Nothing was changed.\n  Start it:       {}\n  See how it is:  {}",
        data.display(),
        to_type(data, "serve"),
        to_type(data, "ctl status")
    )
}

/// Returns the advice for a user of `ctl`, or `None` if `serve` is running, as the directory's lock shows.
pub(crate) fn advice_for_ctl(data: &Path) -> Option<String> {
    match fs::File::open(data.join("running")) {
        Ok(lock) if lock.try_lock_shared().is_err() => None,
        Err(error) if error.kind() == std::io::ErrorKind::PermissionDenied => {
            Some("put sudo before this command".to_owned())
        }
        Ok(_) | Err(_) => Some(format!(
            "it does not run; start it with: {}",
            to_type(data, "serve")
        )),
    }
}

impl Folder {
    /// Locks the directory, and creates or restores the installation if there is none yet.
    pub(super) async fn open(data: &Path, options: &Options) -> Result<(Self, OwnData)> {
        refuse_foreign(data)?;
        preflight::make_private_directory(data)?;
        let lock = OwnData::take(data, "pariksha serve")?;
        if !data.join(COORDINATOR_SETTINGS).exists() {
            return Ok((Self::found(data, options).await?, lock));
        }
        ensure!(
            options.restore.is_none(),
            "{} holds an installation already, and nothing is restored over one. Leave out --restore and --cluster-key to continue it, or move that folder away",
            data.display()
        );
        if options.zone.is_some() {
            say(format_args!(
                "--zone counts only at the first start. Change the time zone in the console's menu."
            ));
        }
        let mut folder = Self::read(data)?;
        match options.address {
            Some(address) if is_own(address) => {
                (folder.place.chosen_address, folder.place.address) = (address, address);
            }
            Some(address) if address != folder.place.chosen_address => say(format_args!(
                "{address} is not an address of this PC now, so --address is ignored."
            )),
            Some(_) | None => {}
        }
        let ports = &mut folder.place.ports;
        ports.exam = options.port.unwrap_or(ports.exam);
        ensure!(
            ![ports.console, ports.ops, ports.operator].contains(&ports.exam),
            "this installation uses port {} for something else; give another --port",
            ports.exam
        );
        folder.save()?;
        Ok((folder, lock))
    }

    /// Reads the directory's settings without locking it, so `serve` may be running on it.
    pub(super) fn read(data: &Path) -> Result<Self> {
        let file = data.join(PLACE_FILE);
        let read = || anyhow::Ok(toml::from_str(&fs::read_to_string(&file)?)?);
        let place = read().with_context(|| format!("{} cannot be read", file.display()))?;
        Ok(Self {
            path: std::path::absolute(data)?,
            place,
        })
    }

    async fn found(data: &Path, options: &Options) -> Result<Self> {
        ensure!(
            !data.join("node").exists() || options.restore.is_some(),
            "the main server's data is missing from {}. Bring it back with --restore and --cluster-key",
            data.display()
        );
        preflight::enough_space(data)?;
        let place = ListenSettings::new(options.address, options.port)?;
        let folder = Self {
            path: std::path::absolute(data)?,
            place,
        };
        folder.save()?;
        let (key, directory) = (folder.path.join(KEY_FILE), folder.path.join("coordinator"));
        let mut flags: Vec<OsString> = vec![
            format!("--link-address={}", place.at(place.ports.coordinator_link)).into(),
            format!("--ops-address={}", place.at(place.ports.ops)).into(),
            "--cluster-key".into(),
        ];
        if let Some((backup, copy)) = options.restore.as_ref().zip(options.cluster_key.as_ref()) {
            say(format_args!("Restoring {} …", backup.display()));
            let content = fs::read(copy).with_context(|| format!("{} cannot be read", copy.display()))?;
            flags.extend([copy.into(), std::path::absolute(backup)?.into()]);
            let printed = make(Role::Coordinator, &directory, "restore", flags).await?;
            // Print only the backup's description and warnings. The remaining lines are advice for a board's engineer.
            for line in printed
                .lines()
                .take_while(|line| !line.starts_with("This machine"))
            {
                say(format_args!("{line}"));
            }
            // `restore` writes `ops.json` only for an installation that began on one PC, because only there can it
            // derive the ops API's token from the cluster key.
            if folder.context().is_err() {
                fs::remove_dir_all(&directory)?;
                bail!(
                    "this is not a backup of `pariksha serve`; restore it with `pariksha-coordinator restore`"
                );
            }
            whole_file::replace(&key, &content)?;
            say(format_args!(
                "If a test was open, only the old PC's disk has the answers after that time. If that disk can be read, bring them in before \
                 students go on: see \"Read an old disk\" in the manual's page \"Recover\"."
            ));
            say(format_args!(
                "This PC has no backup on a drive yet. Set one up again: see \"Key and backup\" in the console."
            ));
        } else {
            let (zone, sentence) = crate::zone::choose(options.zone.as_ref());
            say(format_args!("{sentence}"));
            flags.extend([
                key.into(),
                format!("--zone={zone}").into(),
                "--one-pc".into(),
                format!("--cluster={}", options.name).into(),
            ]);
            make(Role::Coordinator, &directory, "init", flags).await?;
        }
        whole_file::sync_parent(&directory)?;
        Ok(folder)
    }

    pub(super) fn move_to(&mut self, address: IpAddr) -> Result<()> {
        self.place.address = address;
        self.save()
    }

    fn save(&self) -> Result<()> {
        write_if_changed(&self.path.join(PLACE_FILE), &toml::to_string(&self.place)?)
    }

    /// Returns the installation's name as the coordinator last reported it. It is cached, because the node starts
    /// without waiting for the coordinator.
    pub(super) fn name(&self) -> String {
        fs::read_to_string(self.path.join(NAME_FILE)).unwrap_or_default()
    }

    pub(super) fn save_name(&self, name: &str) -> Result<()> {
        write_if_changed(&self.path.join(NAME_FILE), name)
    }

    pub(super) fn has_node(&self) -> bool {
        self.path.join(NODE_SETTINGS).exists()
    }

    /// Writes the address and ports into the coordinator's settings file, so that its own commands find them too.
    pub(super) fn configure_coordinator(&self) -> Result<()> {
        let (place, ports) = (self.place, self.place.ports);
        let key = self.path.join(KEY_FILE);
        let key = key
            .to_str()
            .context("the data folder's path is not UTF-8; rename it")?;
        self.set(
            COORDINATOR_SETTINGS,
            [
                ("cluster_key_file", Some(key.into())),
                ("link.address", Some(place.at(ports.coordinator_link).into())),
                // Disable links over TCP, because the exam page needs port 443.
                ("link.tcp_port", Some(0_i64.into())),
                ("ops.address", Some(place.at(ports.ops).into())),
                ("console.address", Some(place.at(ports.console).into())),
            ],
        )
    }

    pub(super) fn configure_node(&self) -> Result<()> {
        let (place, ports) = (self.place, self.place.ports);
        self.set(
            NODE_SETTINGS,
            [
                ("one_pc", Some(true.into())),
                ("http.https_address", Some(place.at(ports.exam).into())),
                ("http.landing_address", place.landing().map(Value::from)),
                ("operator.address", Some(place.operator().into())),
                ("link.address", Some(place.at(ports.node_link).into())),
                (
                    "link.coordinators",
                    Some(Value::from_iter([place.at(ports.coordinator_link)])),
                ),
            ],
        )
    }

    /// Returns the shortest text that takes a browser to the exam page. `https://` is needed if a browser could try
    /// plain HTTP on port 80 and find nothing there.
    pub(super) fn typed_address(&self) -> Result<String> {
        let settings = self.settings(NODE_SETTINGS)?;
        let has_port_80 = settings
            .get("http")
            .and_then(|http| http.get("landing_address"))
            .is_some();
        let url = self.place.url(self.place.ports.exam);
        let needs_scheme = self.place.ports.exam == 443 && !has_port_80;
        Ok(if needs_scheme {
            url
        } else {
            url.replace("https://", "")
        })
    }

    /// Makes a copy of the coordinator's `ops.json` for `ctl`. `ctl` may rewrite its file as root, after which the
    /// coordinator could not read it.
    pub(super) fn copy_context(&self) -> Result<()> {
        write_if_changed(&self.path.join(CONTEXT_FILE), &self.context()?)
    }

    pub(super) fn context(&self) -> Result<String> {
        let file = self.path.join("coordinator/ops.json");
        fs::read_to_string(&file).with_context(|| format!("{} cannot be read", file.display()))
    }

    fn settings(&self, file: &str) -> Result<DocumentMut> {
        let file = self.path.join(file);
        let read = || anyhow::Ok(fs::read_to_string(&file)?.parse()?);
        read().with_context(|| format!("{} cannot be read", file.display()))
    }

    /// Sets dotted keys in the TOML `file`, removing those whose value is `None`. Everything else in the file is
    /// preserved.
    fn set(&self, file: &str, values: impl IntoIterator<Item = (&'static str, Option<Value>)>) -> Result<()> {
        let mut document = self.settings(file)?;
        for (key, value) in values {
            let mut item = document.as_item_mut();
            for part in key.split('.') {
                let table = item.or_insert(toml_edit::table());
                item = table
                    .get_mut(part)
                    .with_context(|| format!("{key} cannot be set in {file}"))?;
            }
            *item = value.map_or(Item::None, Item::Value);
        }
        write_if_changed(&self.path.join(file), &document.to_string())
    }
}

/// Replaces `file` only if its content differs from `text`. So an ordinary start writes nothing, and works on a full
/// disk.
pub(super) fn write_if_changed(file: &Path, text: &str) -> Result<()> {
    if fs::read_to_string(file).is_ok_and(|held| held == text) {
        return Ok(());
    }
    whole_file::replace(file, text.as_bytes())
        .with_context(|| format!("{} cannot be written", file.display()))
}

fn refuse_foreign(data: &Path) -> Result<()> {
    let entries = match fs::read_dir(data) {
        Ok(entries) => entries,
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => return Ok(()),
        Err(error) => bail!(
            "{} cannot be opened: {error}. Give another folder with --data",
            data.display()
        ),
    };
    let names: Vec<_> = entries.flatten().map(|entry| entry.file_name()).collect();
    let has = |name: &str| names.iter().any(|held| held == name);
    // A directory counts as empty with only `lost+found`, which a dedicated disk has, and the lock file of a refused
    // start.
    if has(PLACE_FILE) || names.iter().all(|name| name == "lost+found" || name == "running") {
        return Ok(());
    }
    let what = if has("coordinator-1") {
        "the demonstration, which is not for real exams"
    } else {
        "other files"
    };
    bail!(
        "{} holds {what}. Give a new or empty folder with --data",
        data.display()
    )
}
