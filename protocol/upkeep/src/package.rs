//! A Debian package's paths and its systemd service. `deploy/debian` uses the same names.

use std::{
    fs, io,
    os::unix::fs::{MetadataExt, lchown},
    path::{Path, PathBuf},
};

use anyhow::{Context, Result, ensure};

use crate::{finding::Finding, system::run, versions::Versions};

/// The system user that the services run as.
pub const USER: &str = "pariksha";

/// A Debian package that runs a systemd service.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Package {
    /// The name shared by the package, its program and its service.
    pub name: &'static str,
    pub data: &'static str,
}

impl Package {
    pub const NODE: Self = Self {
        name: "pariksha-node",
        data: "/var/lib/pariksha-node",
    };

    pub const COORDINATOR: Self = Self {
        name: "pariksha-coordinator",
        data: "/var/lib/pariksha-coordinator",
    };

    /// The package that runs `pariksha serve`.
    pub const ONE_PC: Self = Self {
        name: "pariksha",
        data: "/var/lib/pariksha",
    };

    pub fn versions(self) -> Versions {
        Versions::at(Path::new("/usr/lib").join(self.name), self.name)
    }

    /// Returns whether the package is installed and `data` is its service's data directory.
    pub fn serves(self, data: &Path) -> bool {
        data == Path::new(self.data) && self.versions().running().is_some()
    }

    /// Checks that `command` may change the service: the package is installed, the caller is root, and systemd is
    /// running.
    pub fn may_be_changed(self, command: &str) -> Result<()> {
        let name = self.name;
        ensure!(
            self.versions().running().is_some(),
            "`{command}` is for machines with the package {name}; install it first (docs/operating/install.md)"
        );
        ensure!(is_root(), "this needs root: sudo {name} {command}");
        ensure!(
            Path::new("/run/systemd/system").is_dir(),
            "`{command}` needs systemd, which does not run here"
        );
        Ok(())
    }

    /// Fails, with advice to use sudo, if this user may not read the directory `data`.
    pub fn may_be_read(self, data: &Path) -> Result<()> {
        let is_closed =
            fs::read_dir(data).is_err_and(|error| error.kind() == io::ErrorKind::PermissionDenied);
        ensure!(
            !is_closed,
            "{} is closed to this user: put sudo before {}",
            data.display(),
            self.name
        );
        Ok(())
    }

    /// Runs `systemctl VERB` on the service. A start waits until the service is ready.
    pub fn systemctl(self, verb: &str) -> Result<()> {
        let done = run("systemctl", &[verb, self.name]).map(drop);
        done.with_context(|| format!("see why with: sudo journalctl -u {} -n 20", self.name))
    }

    /// Returns whether the service runs, and starts with the machine.
    pub fn is_in_service(self) -> bool {
        self.systemctl("is-enabled").is_ok() && self.systemctl("is-active").is_ok()
    }

    /// Makes the service's user the owner of the data, enables the service and its upgrade timer, and starts the
    /// service.
    pub fn enable(self) -> Result<()> {
        give_to_user(Path::new(self.data))?;
        self.systemctl("enable")?;
        run(
            "systemctl",
            &["enable", "--now", &format!("{}-upgrade.timer", self.name)],
        )?;
        self.systemctl("start")
    }

    /// Stops the service, and has a systemd timer start it again after `seconds`, even if this process dies.
    pub fn stop_for(self, seconds: u32) -> Result<()> {
        let after = format!("--on-active={seconds}");
        // By default systemd lets a timer be up to a minute late.
        let exact = "--timer-property=AccuracySec=100ms";
        run(
            "systemd-run",
            &[
                "--quiet",
                "--collect",
                &after,
                exact,
                "systemctl",
                "start",
                self.name,
            ],
        )?;
        self.systemctl("stop")
    }

    /// Returns the data directory's files to the directory's owner, after a command run by root wrote there. Otherwise
    /// the service could not read them.
    pub fn hand_back(self) -> io::Result<()> {
        let data = Path::new(self.data);
        match fs::metadata(data) {
            Ok(owner) if is_root() && owner.uid() != 0 && self.serves(data) => {
                give(data, (owner.uid(), owner.gid()))
            }
            Ok(_) | Err(_) => Ok(()),
        }
    }

    /// Reports leftovers of a manual installation that shadow the package's unit or program, and which version runs.
    pub fn findings(self) -> Vec<Finding> {
        let name = self.name;
        let own_unit = PathBuf::from(format!("/etc/systemd/system/{name}.service"));
        let own_program = Path::new("/usr/local/bin").join(name);
        let in_the_way = [own_unit, own_program].into_iter().filter(|path| path.is_file());
        let mut findings: Vec<Finding> = in_the_way
            .map(|path| {
                let said = format!(
                    "{} is of an installation by hand, and hides the package's.",
                    path.display()
                );
                Finding::fault(
                    "service",
                    said,
                    format!("sudo rm {} && sudo systemctl daemon-reload", path.display()),
                )
            })
            .collect();
        findings.extend(self.versions().finding());
        findings
    }

    /// Checks that the service is enabled, so that it starts after a power cut.
    pub fn starts_with_the_machine(self) -> Finding {
        match self.systemctl("is-enabled") {
            Ok(()) => Finding::good("service", "It starts with the machine."),
            Err(_) => Finding::fault(
                "service",
                "It would not start after a power cut.",
                format!("sudo systemctl enable {}", self.name),
            ),
        }
    }
}

/// Makes the services' user the owner of `path`, recursively.
pub fn give_to_user(path: &Path) -> Result<()> {
    let number = |which| Ok::<u32, anyhow::Error>(run("id", &[which, USER])?.parse()?);
    give(path, (number("-u")?, number("-g")?))
        .with_context(|| format!("{} cannot be given to {USER}", path.display()))
}

/// Changes the owner of `path` recursively, without following symbolic links. Files that vanish meanwhile are ignored,
/// because the service may be running.
fn give(path: &Path, (user, group): (u32, u32)) -> io::Result<()> {
    let given = || {
        let found = fs::symlink_metadata(path)?;
        if found.uid() != user {
            lchown(path, Some(user), Some(group))?;
        }
        if found.is_dir() {
            fs::read_dir(path)?.try_for_each(|entry| give(&entry?.path(), (user, group)))?;
        }
        Ok::<_, io::Error>(())
    };
    match given() {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
        done => done,
    }
}

fn is_root() -> bool {
    rustix::process::geteuid().is_root()
}
