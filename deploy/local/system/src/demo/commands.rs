//! Executes commands on the running system, one at a time: cutting and healing lines, killing and starting processes,
//! and wiping a disk. They arrive from other terminals through [`crate::demo::control`].

use std::{collections::BTreeMap, fs, time::Duration};

use anyhow::{Context, bail};
use daemon::CancellationToken;

use crate::{
    demo::{
        control::{Answer, Command},
        plan::LineName,
        relay::Line,
        setup,
        system::System,
    },
    process::ProcessState,
};

/// Executes commands until `stop` is cancelled. Once a second, it also reports any child process that has exited by
/// itself.
pub async fn serve(system: &mut System, stop: &CancellationToken) {
    let mut look = tokio::time::interval(Duration::from_secs(1));
    let mut reported = BTreeMap::new();
    loop {
        tokio::select! {
            () = stop.cancelled() => return,
            Some((command, back)) = system.asked.recv() => {
                let answer = carry_out(system, command).await.unwrap_or_else(|error| Answer::Failed(format!("{error:#}")));
                let _ = back.send(answer);
            }
            _ = look.tick() => report_ended(system, &mut reported),
        }
    }
}

fn report_ended(system: &mut System, reported: &mut BTreeMap<String, String>) {
    for (name, life) in system.processes.lives() {
        match life {
            ProcessState::Ended(how) if reported.get(&name) != Some(&how) => {
                daemon::telemetry::say(format_args!(
                    "{name} ended by itself ({how}); its last words are in {}; start it again with: start {name}",
                    system.plan.log_of(&name).display()
                ));
                reported.insert(name, how);
            }
            ProcessState::Running(_) => drop(reported.remove(&name)),
            _ => {}
        }
    }
}

async fn carry_out(system: &mut System, command: Command) -> anyhow::Result<Answer> {
    match command {
        Command::Wan { district, line } => set_wan(system, &district, line),
        Command::Peer { district, line } => set_peers(system, &district, line),
        Command::Kill(name) => {
            system.processes.kill(&name).await?;
            Ok(Answer::Done(format!("{name} was killed (kill -9)")))
        }
        Command::Start(name) => {
            system.processes.start_again(&name)?;
            Ok(Answer::Done(format!("{name} was started")))
        }
        Command::Wipe(name) => wipe(system, &name).await,
        Command::Status => Ok(Answer::Status {
            processes: system.processes.lives(),
            wan: system
                .plan
                .lines()
                .into_iter()
                .map(|name| (name.to_owned(), system.lines.get(LineName::Wan(name))))
                .collect(),
            carried: system
                .plan
                .lines()
                .into_iter()
                .map(|name| (name.to_owned(), system.lines.traffic(LineName::Wan(name))))
                .collect(),
            port_base: system.plan.port_base,
            topology: system.plan.topology.clone(),
        }),
    }
}

fn set_wan(system: &System, district: &str, line: Line) -> anyhow::Result<Answer> {
    let names = system.plan.lines();
    let meant = if district == "all" {
        names.clone()
    } else {
        vec![district]
    };
    let mut by_conditions: BTreeMap<String, Vec<&str>> = BTreeMap::new();
    for name in meant {
        let Some(conditions) = system.lines.set_wan(name, line) else {
            bail!(
                "there is no district {district}; there are: all, {}",
                names.join(", ")
            );
        };
        by_conditions
            .entry(conditions.to_string())
            .or_default()
            .push(name);
    }
    let said = by_conditions
        .iter()
        .map(|(conditions, names)| format!("the WAN of {} is {conditions}", names.join(", ")));
    Ok(Answer::Done(said.collect::<Vec<_>>().join("\n")))
}

fn set_peers(system: &System, district: &str, line: Line) -> anyhow::Result<Answer> {
    let Some(conditions) = system.lines.set_peers(district, line) else {
        bail!("there is no district {district} with several exam servers; there is: mumbai");
    };
    Ok(Answer::Done(format!(
        "the link between the exam servers of {district} is {conditions}"
    )))
}

async fn wipe(system: &mut System, name: &str) -> anyhow::Result<Answer> {
    let Some(coordinator) = system
        .plan
        .coordinators()
        .into_iter()
        .find(|coordinator| coordinator.name == name)
    else {
        bail!(
            "only a machine of the main server can be wiped here (coordinator-1 to coordinator-3), not {name}"
        );
    };
    let id = setup::coordinator_id(system, &coordinator).await?;
    system.processes.stop(name).await?;
    fs::remove_dir_all(&coordinator.data).context("its data directory cannot be removed")?;
    setup::join_coordinator(system, &coordinator).await?;
    let new = setup::wait_for_vote(system, &coordinator, id).await?;
    Ok(Answer::Done(format!(
        "{name} lost its disk as id {id} and joined again as id {new}"
    )))
}
