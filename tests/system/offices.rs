//! Nodes in the networks that offices really have: NAT, DHCP, two cards, IPv6 alone, and the nodes as the hall's name servers.

mod class_test;
mod dual_boot;
mod faulty_papers;
mod lab;
mod lab_network;
mod lost_disk;
mod old_disk;
mod serve;
mod venues;

use std::path::PathBuf;

use anyhow::{Context, ensure};
use tests::binary::{Release, pariksha};

use self::lab::{Lab, Machine};

const DOCTOR: &str = "as-node doctor";
const STATUS: &str = "as-node status --json";
const LINKED: &str = r#""state":"connected""#;

/// What the doctor says of a node whose copies reach the other one.
const WELL: [&str; 4] = [
    "1 of 1 machines of the main server answer",
    "ok    address",
    "confirms copies, and reaches",
    "exit 0",
];

/// One coordinator at `centre.example`, whose configuration says 0.0.0.0, as those of all released versions do.
struct Centre {
    machine: Machine,
    key: PathBuf,
}

impl Centre {
    async fn found(lab: &Lab, program: PathBuf) -> anyhow::Result<Self> {
        let (mut machine, key) = (
            lab.machine("centre").await?,
            lab.folder.path().join("cluster.key"),
        );
        machine.program = program;
        lab.plug(&machine, "wan", "203.0.113.1/24").await?;
        machine.add_address("wan", "2001:db8::1/64").await?;
        let init = format!(
            "as-coordinator init --cluster test --link-address 0.0.0.0:7400 --advertise-link-address centre.example:7400 \
             --ops-address 0.0.0.0:7500 --cluster-key {}",
            key.display()
        );
        machine.says(&init, &["exit 0"]).await?;
        machine.start("as-coordinator").await?;
        let centre = Self { machine, key };
        centre
            .machine
            .says(&centre.ctl("district list"), &["exit 0"])
            .await?;
        for district in ["pune", "nashik", "nagpur"] {
            centre
                .machine
                .says(&centre.ctl(&format!("district add {district}")), &["exit 0"])
                .await?;
        }
        Ok(centre)
    }

    fn ctl(&self, words: &str) -> String {
        format!(
            "as-ctl --json --context {} {words}",
            self.machine.data.join("ops.json").display()
        )
    }

    async fn token(&self, words: &str) -> anyhow::Result<String> {
        let said = self.machine.says(&self.ctl(words), &["exit 0"]).await?;
        let token = said.split('"').find(|part| part.starts_with("pkj1"));
        Ok(token.with_context(|| said.clone())?.to_owned())
    }

    /// The command with which a node joins the district that its name begins with.
    async fn join(&self, node: &Machine, coordinator: &str, url: &str) -> anyhow::Result<String> {
        let district = node.name.split('-').next().unwrap_or_default();
        let token = self
            .token(&format!("node invite {} --district {district}", node.name))
            .await?;
        Ok(format!(
            "as-node join --token {token} --main-server {coordinator} --public-url {url}"
        ))
    }

    async fn set_up(&self, node: &mut Machine, url: &str) -> anyhow::Result<()> {
        let said = node
            .give(&self.join(node, "centre.example:7400", url).await?)
            .await?;
        ensure!(said.ends_with("exit 0"), "{}: {said}", node.name);
        node.start("as-node").await?;
        node.says(STATUS, &[LINKED]).await.map(drop)
    }
}

async fn are_well(nodes: &[Machine; 2]) -> anyhow::Result<()> {
    tokio::try_join!(nodes[0].says(DOCTOR, &WELL), nodes[1].says(DOCTOR, &WELL)).map(drop)
}

async fn moves(node: &Machine, flags: &str, link_address: &str) -> anyhow::Result<()> {
    let said = node.says(&format!("as-node move {flags}"), &["exit 0"]).await?;
    ensure!(
        said.contains(&format!("the other exam server at {link_address}.")),
        "{said}"
    );
    Ok(())
}

async fn set(node: &mut Machine, setting: &str) -> anyhow::Result<()> {
    node.says(&format!("as-node config set {setting}"), &["exit 0"])
        .await?;
    node.start("as-node").await
}

async fn two_districts_have_the_same_private_address(lab: &Lab, centre: &Centre) -> anyhow::Result<Machine> {
    let mut node = lab.in_office("nashik-1", "nashik", "192.168.1.11/24").await?;
    node.sh("echo 1 > /proc/sys/net/ipv6/conf/all/disable_ipv6")
        .await?;
    centre.set_up(&mut node, "https://192.168.1.11:8443").await?;
    node.says(
        "as-node move --public-url https://centre.example",
        &["belongs to machine 1", "exit 1"],
    )
    .await?;
    node.says(DOCTOR, &["Candidates open https://192.168.1.11:8443", "exit 0"])
        .await?;
    Ok(node)
}

async fn a_node_behind_a_port_mapping_is_no_copy(node: &Machine, router: &Machine) -> anyhow::Result<()> {
    let mapping = "nft 'add chain ip nat in { type nat hook prerouting priority -100; }
        add rule ip nat in ip daddr 203.0.113.3 udp dport 7411 dnat to 192.168.1.11'";
    router.sh(mapping).await?;
    let flags = "--public-url https://192.168.1.11:8444 --advertise-link-address 203.0.113.3:7411";
    moves(node, flags, "203.0.113.3:7411").await?;
    node.says(DOCTOR, &["Candidates open https://192.168.1.11:8444", "exit 0"])
        .await
        .map(drop)
}

async fn a_line_with_ipv6_alone_carries_the_link(lab: &Lab, centre: &Centre) -> anyhow::Result<()> {
    let mut nodes = [lab.machine("nagpur-1").await?, lab.machine("nagpur-2").await?];
    for (node, address) in nodes.iter_mut().zip(["2001:db8::11", "2001:db8::12"]) {
        lab.plug(node, "wan", &format!("{address}/64")).await?;
        centre.set_up(node, &format!("https://[{address}]:8443")).await?;
    }
    are_well(&nodes).await?;
    let [mut node, _] = nodes;
    let without_udp =
        "nft 'add table inet office; add chain inet office out { type filter hook output priority 0; }
        add rule inet office out udp dport 7400 drop'";
    node.sh(without_udp).await?;
    node.start("as-node").await?;
    node.says(STATUS, &[LINKED]).await.context("by TCP")?;
    node.sh("nft flush ruleset").await?;

    set(&mut node, "link.address 127.0.0.1:7411").await?;
    node.says(
        DOCTOR,
        &[
            "The main server answers by IPv6",
            "config set link.address 0.0.0.0:7411",
        ],
    )
    .await
    .map(drop)
}

async fn dhcp_swaps_the_addresses(nodes: &[Machine; 2]) -> anyhow::Result<()> {
    let swapped = [
        (&nodes[0], "192.168.1.12", "pune-2"),
        (&nodes[1], "192.168.1.11", "pune-1"),
    ];
    for (node, address, _) in swapped {
        node.renumber("pune", &format!("{address}/24")).await?;
        node.sh("ip route add default via 192.168.1.1").await?;
    }
    let diagnosis = async |(node, address, other): (&Machine, &str, &str)| {
        let remedy = format!("Type: sudo pariksha-node move --public-url https://{address}:8443\n");
        let said = node
            .says(DOCTOR, &[&format!("{other} has it now"), &remedy, "exit 1"])
            .await?;
        ensure!(!said.contains("disable") && !said.contains("a copy"), "{said}");
        anyhow::Ok(())
    };
    tokio::try_join!(diagnosis(swapped[0]), diagnosis(swapped[1]))?;
    for (node, address, _) in swapped {
        moves(
            node,
            &format!("--public-url https://{address}:8443"),
            &format!("{address}:7411"),
        )
        .await?;
    }
    are_well(nodes).await
}

/// From here on the nodes reach each other by the hall's cards alone.
async fn the_link_stays_on_the_halls_card(lab: &Lab, nodes: &[Machine; 2]) -> anyhow::Result<()> {
    for (node, address) in nodes.iter().zip(["10.5.0.11", "10.5.0.12"]) {
        lab.plug(node, "hall", &format!("{address}/24")).await?;
        let apart =
            "nft 'add table inet office; add chain inet office in { type filter hook input priority 0; }
            add rule inet office in iifname pune ip saddr 192.168.1.11-192.168.1.12 drop'";
        node.sh(apart).await?;
        let flags = format!("--public-url https://{address}:8443 --advertise-link-address {address}:7411");
        moves(node, &flags, &format!("{address}:7411")).await?;
    }
    are_well(nodes).await?;
    moves(
        &nodes[0],
        "--public-url https://pune-1.exam.example:8443",
        "10.5.0.11:7411",
    )
    .await?;
    nodes[1].renumber("hall", "10.5.0.22/24").await?;
    nodes[1]
        .says(
            DOCTOR,
            &[
                "Give it that address again",
                "--public-url https://10.5.0.22:8443\n",
            ],
        )
        .await?;
    moves(
        &nodes[1],
        "--public-url https://pune-2.exam.example:8443",
        "10.5.0.22:7411",
    )
    .await
}

/// Nothing answers at the router, where other names go: the line is as good as down.
async fn the_nodes_answer_their_names(nodes: &mut [Machine; 2]) -> anyhow::Result<()> {
    nodes[0]
        .says(DOCTOR, &["LOOK  address", "names.answer true"])
        .await?;
    for node in &mut *nodes {
        node.use_name_servers(&["10.5.0.11", "10.5.0.22"])?;
        set(node, "names.answer true").await?;
    }
    are_well(nodes).await?;
    let answers = "10.5.0.11 answers pune-1.exam.example and pune-2.exam.example. Other names go to 192.168.1.1 for 10.5.0.0/24.";
    nodes[0].says(DOCTOR, &[answers]).await?;
    let found = nodes[1]
        .sh("! getent hosts bank.example; getent hosts pune-1.exam.example")
        .await?;
    ensure!(
        found.starts_with("10.5.0.11 ") && found.lines().count() == 1,
        "{found}"
    );

    // The link has that port.
    set(&mut nodes[0], "names.port 7411").await?;
    nodes[0]
        .says(DOCTOR, &["LOOK  names", "nothing replies", "UDP 7411 is taken"])
        .await
        .map(drop)
}

async fn a_copied_disk_is_still_told_to_stop(lab: &Lab, original: &Machine) -> anyhow::Result<()> {
    let mut copy = lab.in_office("copy", "pune", "192.168.1.40/24").await?;
    lab.plug(&copy, "hall", "10.5.0.40/24").await?;
    let (from, to) = (original.data.display(), copy.data.display());
    copy.sh(&format!(
        "mkdir -m 700 '{to}'; cp -a '{from}/identity' '{from}/node.toml' '{to}'"
    ))
    .await?;
    copy.start("as-node").await?;
    copy.says(
        DOCTOR,
        &["this disk may be a copy", "systemctl disable", "exit 1"],
    )
    .await
    .map(drop)
}

#[tokio::test(flavor = "multi_thread")]
async fn nodes_work_in_real_offices() -> anyhow::Result<()> {
    let Some(lab) = Lab::open().await? else {
        return Ok(());
    };
    let centre = Centre::found(&lab, pariksha().clone()).await?;
    let routers = [
        lab.router("pune", "203.0.113.2/24").await?,
        lab.router("nashik", "203.0.113.3/24").await?,
    ];
    let mut nodes = [
        lab.in_office("pune-1", "pune", "192.168.1.11/24").await?,
        lab.in_office("pune-2", "pune", "192.168.1.12/24").await?,
    ];
    // Sockets are dual-stack whatever the administrator prefers.
    nodes[1].sh("echo 1 > /proc/sys/net/ipv6/bindv6only").await?;
    centre.set_up(&mut nodes[0], "https://192.168.1.11:8443").await?;
    centre.set_up(&mut nodes[1], "https://192.168.1.12:8443").await?;
    are_well(&nodes).await?;
    let nashik = two_districts_have_the_same_private_address(&lab, &centre).await?;
    let pune = async {
        dhcp_swaps_the_addresses(&nodes).await?;
        the_link_stays_on_the_halls_card(&lab, &nodes).await?;
        the_nodes_answer_their_names(&mut nodes).await?;
        a_copied_disk_is_still_told_to_stop(&lab, &nodes[1]).await
    };
    let elsewhere = async {
        a_node_behind_a_port_mapping_is_no_copy(&nashik, &routers[1]).await?;
        a_line_with_ipv6_alone_carries_the_link(&lab, &centre).await
    };
    tokio::try_join!(Box::pin(pune), Box::pin(elsewhere)).map(drop)
}

/// Two coordinators, so that nothing is decided unless the released one has it too.
#[tokio::test(flavor = "multi_thread")]
async fn private_addresses_are_shared_once_the_upgrade_is_finished() -> anyhow::Result<()> {
    let Some(lab) = Lab::open().await? else {
        return Ok(());
    };
    let Some(released) = Release::Format2.unpack(lab.folder.path())? else {
        return Ok(());
    };
    let mut second = lab.machine("second").await?;
    let mut centre = Centre::found(&lab, released).await?;
    lab.plug(&second, "wan", "203.0.113.9/24").await?;
    let join = format!(
        "as-coordinator join --main-server 203.0.113.1:7400 --token {} --link-address 0.0.0.0:7400 --ops-address 203.0.113.9:7500 --cluster-key {}",
        centre.token("coordinator invite").await?,
        centre.key.display()
    );
    second.says(&join, &["exit 0"]).await?;
    second.start("as-coordinator").await?;
    second
        .says(
            "as-coordinator doctor",
            &["2 of 2 machines of the main server answer"],
        )
        .await?;

    let _routers = [
        lab.router("pune", "203.0.113.2/24").await?,
        lab.router("nashik", "203.0.113.3/24").await?,
    ];
    let (url, old, new) = (
        "https://192.168.1.11:8443",
        "203.0.113.1:7400",
        "203.0.113.9:7400",
    );
    let pune = lab.in_office("pune-1", "pune", "192.168.1.11/24").await?;
    pune.says(&centre.join(&pune, new, url).await?, &["exit 0"])
        .await?;
    let nashik = lab.in_office("nashik-1", "nashik", "192.168.1.11/24").await?;
    nashik
        .says(
            &centre.join(&nashik, old, url).await?,
            &["belongs to node pune-1", "exit 1"],
        )
        .await?;
    let join = centre.join(&nashik, new, url).await?;
    nashik
        .says(
            &join,
            &[
                "belongs to exam server pune-1",
                "parikshactl upgrade finish",
                "exit 1",
            ],
        )
        .await?;

    centre.machine.program.clone_from(pariksha());
    centre.machine.start("as-coordinator").await?;
    centre
        .machine
        .says(&centre.ctl("upgrade finish"), &["exit 0"])
        .await?;
    nashik
        .says(&join, &["Joined as exam server", "exit 0"])
        .await
        .map(drop)
}
