//! What a test needs of a cluster, and its start. Each process costs processor time, so a test names only the machines that it uses.

use std::path::{Path, PathBuf};

use anyhow::bail;
use local::demo::plan::{Plan, Topology};

use super::{
    Cluster, ports,
    process::{spawn, wait_until_up},
};
use crate::binary::pariksha;

/// How many ranges of ports are tried.
const PORT_RANGES_MAX: usize = 8;

type Prepare<'a> = Box<dyn FnOnce(&Path) -> anyhow::Result<()> + Send + 'a>;

/// A cluster that is not started yet; see [`Cluster::builder`] and [`Cluster::whole`].
#[derive(Default)]
#[must_use]
pub struct Builder<'a> {
    topology: Topology,
    settings: Vec<(String, String)>,
    has_sample: bool,
    has_released_data: bool,
    program: Option<PathBuf>,
    prepare: Option<Prepare<'a>>,
}

impl<'a> Builder<'a> {
    /// So many coordinators, from 1 to 3.
    pub fn coordinators(mut self, count: u16) -> Self {
        self.topology.coordinators = count;
        self
    }

    /// Only these districts. `mumbai` has two nodes; `pune`, `nagpur`, `nashik` and `aurangabad` have one each.
    pub fn districts(mut self, names: &[&str]) -> Self {
        self.topology.districts = names.iter().map(|name| (*name).to_owned()).collect();
        self
    }

    /// Adds settings, as environment variables of all processes.
    pub fn settings(mut self, settings: &[(&str, &str)]) -> Self {
        let owned = settings
            .iter()
            .map(|(key, value)| ((*key).into(), (*value).into()));
        self.settings.extend(owned);
        self
    }

    /// With the sample that a newcomer gets. Only the whole cluster can have it. Its closed exams are still being published
    /// when the start returns.
    pub fn sample_with_portal(mut self) -> Self {
        self.has_sample = true;
        self
    }

    /// Runs another version's program. Releases up to 0.4.1 can only start the whole cluster.
    pub fn program(mut self, program: &Path) -> Self {
        self.program = Some(program.to_owned());
        self
    }

    /// Starts on the data that a released version wrote, from [`crate::binary::Release::data`]. Only the whole cluster can.
    pub fn released_data(mut self, archive: &'a Path) -> Self {
        self.has_released_data = true;
        self.prepare(move |data| {
            let mut tar = std::process::Command::new("tar");
            tar.args(["--zstd", "--strip-components=1", "--no-same-owner", "-xf"]);
            let unpacked = tar.arg(archive).arg("-C").arg(data).status()?;
            anyhow::ensure!(unpacked.success(), "{} cannot be unpacked", archive.display());
            Ok(())
        })
    }

    /// Does something first in the directory that the cluster will use.
    pub fn prepare(mut self, prepare: impl FnOnce(&Path) -> anyhow::Result<()> + Send + 'a) -> Self {
        self.prepare = Some(Box::new(prepare));
        self
    }

    /// Starts it, and waits until every node is ready.
    pub async fn start(self) -> anyhow::Result<Cluster> {
        let directory = tempfile::Builder::new().prefix("pariksha-test-").tempdir()?;
        if let Some(prepare) = self.prepare {
            prepare(directory.path())?;
        }
        let program = self.program.unwrap_or_else(|| pariksha().clone());
        let leases: Box<dyn Iterator<Item = ports::PortLease> + Send> = if self.has_released_data {
            Box::new(std::iter::once(ports::released().await))
        } else {
            Box::new(ports::leases().take(PORT_RANGES_MAX))
        };
        for lease in leases {
            let plan = Plan::of_directory(directory.path(), lease.first).with(self.topology.clone());
            let port_base = plan.port_base.to_string();
            let mut arguments = vec!["--port-base", &port_base];
            if !self.has_sample {
                arguments.push("--empty");
            }
            let mut child = spawn(&program, &plan, &arguments, &self.settings)?;
            match wait_until_up(&mut child, &plan).await {
                Ok(()) => {
                    return Ok(Cluster {
                        child: Some(child),
                        program,
                        plan,
                        settings: self.settings,
                        directory: Some(directory),
                        _ports: Some(lease),
                    });
                }
                // Found out before it starts, or a moment too late.
                Err(error) if format!("{error:#}").contains("in use") => {}
                Err(error) => {
                    let _ = child.kill();
                    let _ = child.wait();
                    let kept = directory.keep();
                    return Err(error.context(format!(
                        "the cluster did not come up; its logs are in {}",
                        kept.display()
                    )));
                }
            }
        }
        bail!("no free range of ports was found")
    }
}
