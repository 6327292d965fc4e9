//! Turns an empty directory into a cluster, with the same commands that a person would use. Each step checks whether it
//! was done, so a second start resumes where the first ended.

use std::{ffi::OsString, fs, os::unix::fs::PermissionsExt, time::Duration};

use anyhow::{Context, anyhow, bail};
use protocol::zone::Zone;
use serde_json::Value;

use crate::{
    demo::{
        officers,
        plan::{CoordinatorPlan, NodePlan, VENUE},
        system::System,
    },
    provision::{free_name, make},
    role::Role,
};

/// The number of polls, a minute in total, to wait for the centre while it starts.
const READY_POLLS_MAX: usize = 240;
const READY_PAUSE: Duration = Duration::from_millis(250);

/// The number of polls, a quarter of an hour in total, to wait for a new coordinator to catch up. It needs minutes to
/// fetch and merge the answers of a state-wide exam.
const CATCH_UP_POLLS_MAX: usize = 3600;

/// Starts the coordinators and nodes, first creating any that do not exist yet.
pub async fn cluster(system: &mut System, zone: Option<&Zone>, say: &dyn Fn(&str)) -> anyhow::Result<()> {
    let coordinators = system.plan.coordinators();
    for coordinator in &coordinators {
        if has_identity(coordinator) {
            system.start_coordinator(&coordinator.name)?;
        }
    }
    if !system.plan.ops_context().exists() {
        if !has_identity(&coordinators[0]) {
            say("making the certificate authority and the main server's first machine");
            init(system, &coordinators[0], zone).await?;
        }
        write_context(system, &coordinators[0])?;
    }
    for coordinator in &coordinators {
        if !has_identity(coordinator) {
            say(&format!("joining {}", coordinator.name));
            join_coordinator(system, coordinator).await?;
        }
    }
    say("waiting for the main server's machines to agree on a leader");
    wait_for_voters(system, coordinators.len()).await?;
    nodes(system, say).await
}

fn has_identity(coordinator: &CoordinatorPlan) -> bool {
    coordinator.data.join("coordinator.toml").exists()
}

async fn init(system: &mut System, first: &CoordinatorPlan, zone: Option<&Zone>) -> anyhow::Result<()> {
    let (zone, sentence) = crate::zone::choose(zone);
    daemon::telemetry::say(format_args!("{sentence}"));
    let flags = vec![
        format!("--zone={zone}").into(),
        "--cluster".into(),
        "pariksha-local".into(),
        "--link-address".into(),
        first.link.to_string().into(),
        "--ops-address".into(),
        first.ops.to_string().into(),
        "--cluster-key".into(),
        system.plan.cluster_key().into(),
        "--host".into(),
        "localhost".into(),
    ];
    make(Role::Coordinator, &first.data, "init", flags).await?;
    system.start_coordinator(&first.name)
}

/// Writes the system's context file, which is a copy of the coordinator `first`'s `ops.json` with the ops API URLs of
/// all coordinators.
fn write_context(system: &System, first: &CoordinatorPlan) -> anyhow::Result<()> {
    let text = fs::read(first.data.join("ops.json")).context("init did not write ops.json")?;
    let mut context: Value = serde_json::from_slice(&text).context("ops.json is not JSON")?;
    let urls = system
        .plan
        .coordinators()
        .iter()
        .map(|coordinator| format!("https://{}", coordinator.ops))
        .collect::<Vec<_>>();
    context["urls"] = urls.into();
    let path = system.plan.ops_context();
    fs::write(&path, serde_json::to_vec_pretty(&context)?)
        .with_context(|| format!("{} cannot be written", path.display()))?;
    fs::set_permissions(&path, fs::Permissions::from_mode(0o600)).context("ops.json cannot be made private")
}

/// Joins a coordinator that has no data under a new id, and starts it. It first removes any former member at the same
/// address, whose disk is gone.
pub async fn join_coordinator(system: &mut System, coordinator: &CoordinatorPlan) -> anyhow::Result<()> {
    forget(system, coordinator).await?;
    let token = text_of(&system.ask(&["coordinator", "invite"]).await?, "invitation")?;
    let from = leader_link(system, coordinator)?;
    let flags = vec![
        "--main-server".into(),
        from.into(),
        "--token".into(),
        token.into(),
        "--link-address".into(),
        coordinator.link.to_string().into(),
        "--ops-address".into(),
        coordinator.ops.to_string().into(),
        "--cluster-key".into(),
        system.plan.cluster_key().into(),
        "--host".into(),
        "localhost".into(),
    ];
    make(Role::Coordinator, &coordinator.data, "join", flags).await?;
    system.start_coordinator(&coordinator.name)
}

/// Removes every member that the centre has at the address of `coordinator`.
async fn forget(system: &mut System, coordinator: &CoordinatorPlan) -> anyhow::Result<()> {
    let mut refused = None;
    for _ in 0..READY_POLLS_MAX {
        let Some(id) = ids_of(system, coordinator).await?.pop() else {
            return Ok(());
        };
        // The removal is refused while the other coordinators still think that the wiped one is the leader. They notice
        // within seconds that it is gone.
        refused = system
            .ask(&["coordinator", "remove", &id.to_string()])
            .await
            .err();
        tokio::time::sleep(READY_PAUSE).await;
    }
    Err(refused.unwrap_or_else(|| anyhow!("the main server does not forget {}", coordinator.name)))
}

/// Returns the link address of an initialised coordinator other than `but`, to join through. It need not be the leader.
fn leader_link(system: &System, but: &CoordinatorPlan) -> anyhow::Result<String> {
    let others = system
        .plan
        .coordinators()
        .into_iter()
        .filter(|other| other.name != but.name && has_identity(other));
    others
        .map(|other| other.link.to_string())
        .next()
        .context("the main server has no other machine to join from")
}

/// Returns a coordinator's Raft id, waiting until the centre lists it.
pub async fn coordinator_id(system: &mut System, coordinator: &CoordinatorPlan) -> anyhow::Result<u64> {
    for _ in 0..READY_POLLS_MAX {
        if let Some(id) = ids_of(system, coordinator).await?.pop() {
            return Ok(id);
        }
        tokio::time::sleep(READY_PAUSE).await;
    }
    bail!("the main server has no machine at {}", coordinator.link)
}

/// Waits until a rejoined coordinator is a Raft voter, and returns its new id. Until then the centre cannot afford to
/// lose another coordinator.
pub(crate) async fn wait_for_vote(
    system: &mut System,
    coordinator: &CoordinatorPlan,
    former_id: u64,
) -> anyhow::Result<u64> {
    let address = coordinator.link.to_string();
    for _ in 0..CATCH_UP_POLLS_MAX {
        let listed = system.ask(&["coordinator", "list"]).await?;
        let all = listed.as_array().into_iter().flatten();
        let voting = all.filter(|one| one["link_address"] == address && one["voter"] == true);
        if let Some(id) = voting
            .filter_map(|one| one["id"].as_u64())
            .find(|id| *id != former_id)
        {
            return Ok(id);
        }
        system.none_has_ended()?;
        tokio::time::sleep(READY_PAUSE).await;
    }
    bail!(
        "{} has joined but does not vote; see the files coordinator-*.log",
        coordinator.name
    )
}

async fn ids_of(system: &mut System, coordinator: &CoordinatorPlan) -> anyhow::Result<Vec<u64>> {
    let address = coordinator.link.to_string();
    let listed = system.ask(&["coordinator", "list"]).await?;
    let all = listed.as_array().into_iter().flatten();
    let here = all.filter(|one| one["link_address"] == address);
    Ok(here.filter_map(|one| one["id"].as_u64()).collect())
}

async fn wait_for_voters(system: &mut System, count: usize) -> anyhow::Result<()> {
    for _ in 0..READY_POLLS_MAX {
        let status = system.ask(&["status"]).await?;
        let up = status["coordinators"].as_array().map_or(0, |all| {
            all.iter()
                .filter(|one| one["up"] == true && one["voter"] == true)
                .count()
        });
        if up >= count && !status["leader"].is_null() {
            return Ok(());
        }
        system.none_has_ended()?;
        tokio::time::sleep(READY_PAUSE).await;
    }
    bail!(
        "the main server's machines did not all come up; see their log files in {}",
        system.plan.data.display()
    )
}

async fn nodes(system: &mut System, say: &dyn Fn(&str)) -> anyhow::Result<()> {
    let listed = system.ask(&["district", "list"]).await?;
    let names = listed.as_array().into_iter().flatten().flat_map(|district| {
        let former = district["former_names"].as_array().into_iter().flatten();
        former.chain([&district["name"]]).filter_map(|name| name.as_str())
    });
    let names: Vec<&str> = names.collect();
    let known = |planned: &str| names.iter().any(|name| name.eq_ignore_ascii_case(planned));
    for district in system
        .plan
        .districts()
        .into_iter()
        .filter(|district| !known(district))
    {
        system.ask(&["district", "add", district]).await?;
    }
    start_nodes(system, system.plan.nodes(), say).await
}

/// Starts the nodes that only the sample has: those of its venue and of its training. New ones join first.
pub async fn sample_nodes(system: &mut System, say: &dyn Fn(&str)) -> anyhow::Result<()> {
    let own = system.plan.nodes().len();
    start_nodes(system, system.plan.all_nodes().split_off(own), say).await
}

async fn start_nodes(system: &mut System, nodes: Vec<NodePlan>, say: &dyn Fn(&str)) -> anyhow::Result<()> {
    for node in nodes {
        if !node.data.join("node.toml").exists() {
            say(&format!("joining {}", node.name));
            join_node(system, &node).await?;
        }
        system.start_node(&node.name)?;
    }
    Ok(())
}

async fn join_node(system: &mut System, node: &NodePlan) -> anyhow::Result<()> {
    let name = free_name(&system.ask(&["node", "list"]).await?, &node.name);
    let invite = ["node", "invite", &name, "--district", node.district];
    let invited = if node.line == VENUE.line {
        system
            .ask(&[&invite[..], &["--venue", VENUE.name]].concat())
            .await?[0]
            .take()
    } else {
        system.ask(&invite).await?
    };
    let token = text_of(&invited, "invitation")?;
    let mut flags: Vec<OsString> = vec![
        "--token".into(),
        token.into(),
        "--link-address".into(),
        node.link.to_string().into(),
        "--https-address".into(),
        node.https.to_string().into(),
        "--plain-address".into(),
        node.plain.to_string().into(),
        "--operator-address".into(),
        node.operator.to_string().into(),
        "--public-url".into(),
        format!("http://localhost:{}", node.plain.port()).into(),
    ];
    if let Some(relay) = system.plan.peer_relay(node) {
        flags.extend(["--advertise-link-address".into(), relay.listen.to_string().into()]);
    }
    for way in system.plan.relays(node) {
        flags.extend(["--main-server".into(), way.listen.to_string().into()]);
    }
    make(Role::Node, &node.data, "join", flags).await.map(drop)
}

/// Starts the sample's portal, if the system has one. A portal that is new, or has lost its disk, is invited and set up
/// first.
pub async fn portal(system: &mut System, say: &dyn Fn(&str)) -> anyhow::Result<()> {
    if !system.plan.portal_codes().exists() {
        return Ok(());
    }
    let portal = system.plan.portal();
    if !portal.data.join("portal.toml").exists() {
        say("inviting the portal");
        let invited = system.ask(&["portal", "invite", &portal.url()]).await?;
        officers::both(&system.plan, &["portal", "links", "--approve", &portal.url()]).await?;
        let flags = vec![
            "--invitation".into(),
            text_of(&invited, "invitation")?.into(),
            "--behind-proxy".into(),
            "--listen".into(),
            portal.plain.to_string().into(),
            "--metrics-listen".into(),
            portal.metrics.to_string().into(),
        ];
        make(Role::Portal, &portal.data, "setup", flags).await?;
    }
    system.start_portal()
}

fn text_of(value: &Value, field: &str) -> anyhow::Result<String> {
    value[field]
        .as_str()
        .map(str::to_owned)
        .with_context(|| format!("parikshactl did not name the {field}"))
}
