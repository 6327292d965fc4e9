//! A school's network `10.N.0.0/24` with its two nodes. The test's own network is its router, its hall, and its line to the centre.

use std::{fs, ops::RangeInclusive, path::Path};

use anyhow::{Context, Result};
use node::feed::Feed;
use protocol::wire::invitation::Invitation;
use serde_json::Value;
use tests::cluster::{Cluster, PATIENT_PEERS, until};

use super::super::lab::{Lab, Machine};
use crate::staff::{ops, rows};

const CENTRE: &str = "203.0.113.1";

pub(super) struct School {
    number: u8,
    /// What the centre calls its nodes.
    names: Vec<String>,
    pub(super) nodes: Vec<Machine>,
}

/// Gives the centre, which listens on loopback, an address that the schools reach.
pub(super) async fn lead_to_centre(lab: &Lab, cluster: &Cluster) -> Result<()> {
    let script = format!(
        "ip address add {CENTRE}/32 dev lo
         echo 1 > /proc/sys/net/ipv4/conf/all/route_localnet
         nft 'add table ip lab
              add chain ip lab up {{ type filter hook prerouting priority -300; }}
              add chain ip lab down {{ type filter hook output priority -300; }}
              add chain ip lab centre {{ type nat hook prerouting priority -100; }}
              add rule ip lab centre ip daddr {CENTRE} udp dport 7400 dnat to {}'",
        cluster.plan.coordinator(1).link
    );
    lab.sh(&script).await.map(drop)
}

/// Ends every cut.
pub(super) async fn heal(lab: &Lab) -> Result<()> {
    lab.sh("nft 'flush chain ip lab up; flush chain ip lab down'")
        .await
        .map(drop)
}

impl School {
    /// Invites, joins and starts its nodes, and waits until they could do without their line.
    pub(super) async fn open(
        lab: &Lab,
        cluster: &Cluster,
        number: u8,
        venue: &str,
        machines: [&'static str; 2],
    ) -> Result<Self> {
        let mut school = Self {
            number,
            names: Vec::new(),
            nodes: Vec::new(),
        };
        for name in machines {
            school.add_machine(lab, name).await?;
        }
        lab.sh(&format!("ip address add 10.{number}.0.1/24 dev v{number}-"))
            .await?;
        let invited = ops(cluster, &format!("node invite --district mumbai --venue {venue}")).await?;
        school.names = rows(&invited)
            .filter_map(|one| Some(one["node"].as_str()?.to_owned()))
            .collect();
        school
            .set_up(&rows(&invited).cloned().collect::<Vec<_>>())
            .await?;
        Ok(school)
    }

    /// Plugs a machine in at the next address.
    pub(super) async fn add_machine(&mut self, lab: &Lab, name: &'static str) -> Result<()> {
        let (number, machine) = (self.number, lab.machine(name).await?);
        let address = format!("{}/24", self.address(self.nodes.len()));
        lab.plug(&machine, &format!("v{number}-"), &address).await?;
        machine
            .sh(&format!("ip route add default via 10.{number}.0.1"))
            .await?;
        self.nodes.push(machine);
        Ok(())
    }

    pub(super) fn name(&self, place: usize) -> &str {
        &self.names[place]
    }

    pub(super) fn address(&self, place: usize) -> String {
        format!("10.{}.0.{}", self.number, 11 + place)
    }

    pub(super) fn url(&self, place: usize) -> String {
        format!("https://{}:8443", self.address(place))
    }

    /// Those of the first two machines.
    pub(super) fn urls(&self) -> Vec<String> {
        [0, 1].map(|place| self.url(place)).into()
    }

    /// Joins a machine with one row of `node invite`, and starts it.
    pub(super) async fn join(&mut self, place: usize, one: &Value) -> Result<()> {
        let (url, node) = (self.url(place), &mut self.nodes[place]);
        let token = one["invitation"]
            .as_str()
            .context("an invitation")?
            .parse::<Invitation>()?
            .token;
        node.says(
            &format!("as-node join --token {token} --main-server {CENTRE}:7400 --public-url {url}"),
            &["exit 0"],
        )
        .await?;
        let patient = PATIENT_PEERS.map(|(name, value)| {
            format!(
                "{} {value}",
                name.trim_start_matches("PARIKSHA_NODE_")
                    .replace("__", ".")
                    .to_lowercase()
            )
        });
        for setting in patient
            .into_iter()
            .chain(["link.follow_directory false".to_owned()])
        {
            node.says(&format!("as-node config set {setting}"), &["exit 0"])
                .await?;
        }
        node.start("as-node").await
    }

    async fn set_up(&mut self, invited: &[Value]) -> Result<()> {
        for (place, one) in invited.iter().enumerate() {
            self.join(place, one).await?;
        }
        for node in &self.nodes {
            until("the node has all of the sitting", async || {
                let held = Feed::peek(&node.data)?;
                let is_whole =
                    !held.gates.is_empty() && !held.checks.is_empty() && held.telephone_key.is_some();
                is_whole.then_some(()).context("not yet")
            })
            .await?;
            node.says(
                "as-node status --json",
                &[r#""ready":true"#, r#""durability":"district""#],
            )
            .await?;
        }
        Ok(())
    }

    pub(super) async fn cut(&self, lab: &Lab) -> Result<()> {
        self.cut_hosts(lab, 0..=255).await
    }

    /// Cuts the line of the machines whose addresses end with these numbers.
    pub(super) async fn cut_hosts(&self, lab: &Lab, hosts: RangeInclusive<u8>) -> Result<()> {
        let range = format!(
            "10.{0}.0.{1}-10.{0}.0.{2}",
            self.number,
            hosts.start(),
            hosts.end()
        );
        // The hall's own requests come from this side too, over TCP.
        let script = format!(
            "nft add rule ip lab up ip saddr {range} ip daddr {CENTRE} drop
             nft add rule ip lab down ip daddr {range} ip protocol udp drop"
        );
        lab.sh(&script).await.map(drop)
    }

    /// Both machines are lost with their disks, and new ones take their addresses.
    pub(super) async fn replace_both(&mut self, cluster: &Cluster) -> Result<()> {
        let mut invited = Vec::new();
        for (node, name) in self.nodes.iter_mut().zip(&self.names) {
            node.kill().await?;
            fs::remove_dir_all(&node.data)?;
            invited.push(ops(cluster, &format!("node replace {name} --undelivered")).await?[0].take());
        }
        self.set_up(&invited).await
    }

    /// All files of both nodes, one after the other.
    pub(super) fn all_bytes(&self) -> Result<Vec<u8>> {
        let mut bytes = Vec::new();
        self.nodes
            .iter()
            .try_for_each(|node| read_all(&node.data, &mut bytes))?;
        Ok(bytes)
    }
}

/// Without the ballast, which is a long run of zeros. A file may vanish meanwhile.
fn read_all(folder: &Path, bytes: &mut Vec<u8>) -> Result<()> {
    for entry in fs::read_dir(folder)? {
        let path = entry?.path();
        if path.is_dir() {
            read_all(&path, bytes)?;
        } else if !path.to_string_lossy().contains("ballast") {
            bytes.extend(fs::read(path).unwrap_or_default());
        }
    }
    Ok(())
}
