//! Watches this PC's addresses and whether candidates are sitting or expected, and decides when the servers must wait
//! or move to another address.

use std::{fs, net::IpAddr, time::Duration};

use anyhow::{Result, ensure};
use daemon::{Clock, SystemClock, telemetry::say};
use serde::{Deserialize, Serialize};
use serde_json::json;
use tokio::time::{Instant, sleep, timeout};
use upkeep::RestartBlocker;

use super::{
    address_choice::{AddressChoice, Demand},
    client::Client,
    folder::{Folder, write_if_changed},
    interfaces::{Interface, Interfaces},
    options::Options,
};
use crate::invocation::{packaged_data, to_type};

/// The file that stores [`Observed`]. It is separate from `serve.toml`, because version 0.6.0 refuses unknown keys
/// there.
const FILE: &str = "network.toml";

const POLL_EVERY: Duration = Duration::from_secs(2);
const REPLY_WITHIN: Duration = Duration::from_secs(10);

/// How long another address must remain the best before the servers move, so that a loose cable restarts nothing.
const MOVE_AFTER: Duration = Duration::from_secs(15);

/// How long the node's last reported [`Demand`] stays valid while the node is not running. It covers the length of an
/// exam, and a clock in the wrong time zone.
const DEMAND_HOURS_MAX: u64 = 12;

/// What `serve` stores about the network and the candidates, so that after a power cut it can choose an address before
/// the node runs.
#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
struct Observed {
    /// The network card that last had the address in use.
    card: Option<String>,
    demand: Demand,
    /// When the node reported `demand`, in hours since 1970.
    demand_hour: i64,
    /// The address at which another computer last reached the exam page.
    reached_at: Option<IpAddr>,
}

/// The part of the node's `GET /care` that matters here.
#[derive(Deserialize)]
struct NodeReport {
    #[serde(rename = "hindrances")]
    restart_blockers: Vec<RestartBlocker>,
    last_visitor: Option<IpAddr>,
}

pub(super) struct AddressWatch {
    observed: Observed,
    /// The lowest [`Demand`] to assume. `--address` raises it, so that the servers stay on their network card even
    /// while no candidate is expected.
    demand_min: Demand,
    is_waiting: bool,
    /// Whether the console may currently show the hint to try the address from another computer.
    may_show_untried: bool,
}

impl AddressWatch {
    pub(super) fn new(folder: &Folder, options: &Options) -> Self {
        let stored = fs::read_to_string(folder.path.join(FILE)).unwrap_or_default();
        let is_pinned = options.address == Some(folder.place.chosen_address);
        Self {
            observed: toml::from_str(&stored).unwrap_or_default(),
            demand_min: if is_pinned { Demand::Expected } else { Demand::Idle },
            is_waiting: false,
            may_show_untried: false,
        }
    }

    /// Waits for an acceptable address to start at. After a power cut the PC is often up before the router.
    pub(super) async fn first_address(&mut self, folder: &Folder) -> IpAddr {
        loop {
            if let Some(address) = self.choose(folder, &interfaces(folder)) {
                return address;
            }
            sleep(POLL_EVERY).await;
        }
    }

    /// Waits until the running servers should move, and returns the new address.
    pub(super) async fn next_address(&mut self, folder: &Folder) -> Result<IpAddr> {
        let (client, in_use) = (Client::new(folder)?, folder.place.address);
        let mut better_since = None;
        loop {
            let report = timeout(REPLY_WITHIN, client.node_diagnostics()).await;
            let own = interfaces(folder);
            if let Ok(Ok(report)) = report {
                self.observed.take_report(&report, own.get(in_use));
            }
            match self.choose(folder, &own).filter(|best| *best != in_use) {
                Some(best) if better_since.get_or_insert_with(Instant::now).elapsed() >= MOVE_AFTER => {
                    return Ok(best);
                }
                Some(_) => {}
                None => better_since = None,
            }
            // Ignore failures of this write and of the console's update. The next round retries both, and neither a
            // full disk nor a starting coordinator may end an exam.
            let _ = write_if_changed(&folder.path.join(FILE), &toml::to_string(&self.observed)?);
            if own.get(in_use).is_some() {
                let _ = timeout(REPLY_WITHIN, self.update_console(folder, &client)).await;
            }
            sleep(POLL_EVERY).await;
        }
    }

    fn choose(&mut self, folder: &Folder, own: &Interfaces) -> Option<IpAddr> {
        let in_use = folder.place.address;
        // Keep the old card name if none is known now. The name comes from the routing table, and a card that goes down
        // loses its routes before its address.
        if let Some(card) = own.get(in_use).and_then(|one| one.card.clone()) {
            self.observed.card = Some(card);
        }
        let demand = self.observed.demand_at(current_hour());
        let choice = AddressChoice {
            chosen: folder.place.chosen_address,
            in_use,
            card: self.observed.card.as_deref(),
            demand: demand.max(self.demand_min),
        };
        let best = choice.among(own);
        match (std::mem::replace(&mut self.is_waiting, best.is_none()), best) {
            (false, None) => say(format_args!("{}", waiting_message(folder, &choice, demand, own))),
            (true, Some(best)) if best == in_use => {
                say(format_args!("This PC has {in_use} again. Candidates can go on."));
            }
            _ => {}
        }
        best
    }

    /// Tells the console whether any other computer has reached this address yet. The coordinator keeps that flag only
    /// in memory, so it is resent whenever it is lost, until somebody has connected.
    async fn update_console(&mut self, folder: &Folder, client: &Client) -> Result<()> {
        let in_use = folder.place.address;
        let untried = self.observed.reached_at != Some(in_use) && !in_use.is_loopback();
        if untried || self.may_show_untried {
            self.may_show_untried = true;
            let (lan, address) = (client.get("lan").await?, folder.typed_address()?);
            ensure!(lan["address"] == address, "the node is not enrolled yet");
            if lan["untried"] != untried {
                client
                    .post("lan/address", json!({ "address": address, "untried": untried }))
                    .await?;
            }
            self.may_show_untried = untried;
        }
        Ok(())
    }
}

impl Observed {
    fn take_report(&mut self, report: &NodeReport, in_use: Option<&Interface>) {
        let demands = report.restart_blockers.iter().map(|blocker| match blocker {
            RestartBlocker::Sitting => Demand::Sitting,
            RestartBlocker::Near(_) => Demand::Expected,
            RestartBlocker::ExamDays(_)
            | RestartBlocker::Alone(_)
            | RestartBlocker::NotItsTurn
            | RestartBlocker::CentreRuns(_)
            | RestartBlocker::CentreUnheard
            | RestartBlocker::Other(_) => Demand::Idle,
        });
        (self.demand, self.demand_hour) = (demands.max().unwrap_or_default(), current_hour());
        // Behind a virtual machine's NAT, a visit from the gateway is the host's own browser and does not count.
        if let Some((visitor, own)) = report.last_visitor.zip(in_use)
            && !(own.router == Some(visitor) && own.nat_remedy().is_some())
        {
            self.reached_at = Some(own.address);
        }
    }

    fn demand_at(&self, hour: i64) -> Demand {
        if hour.abs_diff(self.demand_hour) <= DEMAND_HOURS_MAX {
            self.demand
        } else {
            Demand::Idle
        }
    }
}

fn current_hour() -> i64 {
    SystemClock.wall_ms() / 3_600_000
}

fn interfaces(folder: &Folder) -> Interfaces {
    Interfaces::read().including(folder.place.chosen_address)
}

/// Builds the message that is shown while the servers wait for an address. `reported` is the [`Demand`] that the node
/// reported, whereas `--address` may have raised `choice.demand`.
fn waiting_message(
    folder: &Folder,
    choice: &AddressChoice<'_>,
    reported: Demand,
    own: &Interfaces,
) -> String {
    if choice.demand == Demand::Idle {
        return format!("Waiting for an address. {}", own.advice());
    }
    let card = choice.card.map_or_default(|card| format!(" {card}"));
    let lost = format!(
        "Waiting for an address: the network card{card} has lost {}. Check the cable, the switch and the router.",
        choice.in_use
    );
    if reported == Demand::Idle {
        return format!(
            "{lost}\nTo work in another network meanwhile, press Ctrl-C, and start again without --address."
        );
    }
    let other = own
        .likeliest()
        .map_or("IP".to_owned(), |one| one.address.to_string());
    let restart = if packaged_data().as_ref() == Some(&folder.path) {
        "run: sudo systemctl stop pariksha; sudo pariksha setup".to_owned()
    } else {
        format!("press Ctrl-C, and run: {}", to_type(&folder.path, "serve"))
    };
    format!(
        "{lost}\nWhoever sits keeps answering, and their computer sends the answers later.\n\
         Only if the candidates are in another network now, {restart} --address {other}"
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::serve::interfaces::tests::interface;

    fn after_a_visit(visitor: &str, own: &str) -> Observed {
        let report =
            json!({ "hindrances": [{ "near": "Lab" }, "sitting", "not-its-turn"], "last_visitor": visitor });
        let mut observed = Observed::default();
        observed.take_report(&serde_json::from_value(report).unwrap(), Some(&interface(own)));
        toml::from_str(&toml::to_string(&observed).unwrap()).unwrap()
    }

    #[test]
    fn a_stored_sitting_holds_through_a_power_cut_but_not_until_next_week() {
        let observed = after_a_visit("10.0.0.9", "cable 10.0.0.7/24");
        let demands = [-6, 8, 168].map(|hours| observed.demand_at(observed.demand_hour + hours));
        assert_eq!(demands, [Demand::Sitting, Demand::Sitting, Demand::Idle]);
    }

    #[test]
    fn the_host_of_a_virtual_machine_is_no_other_computer() {
        assert!(
            after_a_visit("10.0.2.2", "cable 10.0.2.15/24 10.0.2.2")
                .reached_at
                .is_none()
        );
        assert!(
            after_a_visit("10.0.2.1", "cable 10.0.2.15/24 10.0.2.1")
                .reached_at
                .is_some()
        );
    }
}
