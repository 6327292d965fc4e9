//! The `status` command's tables. The numbers come from the nodes' operator ports and from the centre, not from this
//! program's own records.

use std::{fmt::Write as _, time::Duration};

use anyhow::bail;
use comfy_table::{ContentArrangement, Table, presets::UTF8_FULL_CONDENSED};
use daemon::stdout;
use serde_json::{Value, json};

use crate::{
    ctl::Ctl,
    demo::{
        control::{self, Answer, Command},
        line::Conditions,
        plan::{PORTAL, Plan},
    },
    process::ProcessState,
};

const ASK_TIMEOUT: Duration = Duration::from_secs(2);

pub async fn show(plan: &Plan, as_json: bool) -> anyhow::Result<()> {
    let (processes, wan, plan) = match control::send(plan.control_socket(), &Command::Status).await? {
        Answer::Status {
            processes,
            wan,
            port_base,
            topology,
            ..
        } => (
            processes,
            wan,
            Plan::of_directory(&plan.data, port_base).with(topology),
        ),
        Answer::Failed(why) | Answer::Done(why) => bail!(why),
    };
    let nodes = ask_nodes(&plan).await?;
    let centre = Ctl::new(plan.ops_context()).ask_now(&["status"]).await;
    let mut text = String::new();
    if as_json {
        let nodes: serde_json::Map<String, Value> = nodes.into_iter().collect();
        let all = json!({ "processes": processes, "wan": wan, "nodes": nodes, "centre": centre.ok() });
        writeln!(text, "{}", serde_json::to_string_pretty(&all)?)?;
        return Ok(stdout::bytes(text.as_bytes())?);
    }
    writeln!(text, "{}", node_table(&plan, &processes, &wan, &nodes))?;
    match centre {
        Ok(centre) => writeln!(text, "{}", district_table(&centre))?,
        Err(error) => writeln!(text, "the main server does not answer: {error:#}")?,
    }
    let coordinators = processes
        .iter()
        .filter(|(name, _)| name.starts_with("coordinator"));
    for (name, life) in coordinators {
        writeln!(text, "{name}: {}", life_words(life))?;
    }
    if let Some(life) = processes.get(PORTAL) {
        writeln!(text, "{PORTAL}: {}, at {}", life_words(life), plan.portal().url())?;
    }
    Ok(stdout::bytes(text.as_bytes())?)
}

async fn ask_nodes(plan: &Plan) -> anyhow::Result<Vec<(String, Value)>> {
    let http = reqwest::Client::builder()
        .tls_certs_only([])
        .no_proxy()
        .timeout(ASK_TIMEOUT)
        .build()?;
    let mut answers = Vec::new();
    for node in plan.all_nodes() {
        let asked = async {
            http.get(format!("http://{}/status", node.operator))
                .send()
                .await?
                .json::<Value>()
                .await
        };
        answers.push((node.name.clone(), asked.await.unwrap_or(Value::Null)));
    }
    Ok(answers)
}

fn table(headers: &[&str]) -> Table {
    let mut table = Table::new();
    table
        .load_style(UTF8_FULL_CONDENSED)
        .set_content_arrangement(ContentArrangement::Dynamic)
        .set_header(headers);
    table
}

fn node_table(
    plan: &Plan,
    processes: &std::collections::BTreeMap<String, ProcessState>,
    wan: &std::collections::BTreeMap<String, Conditions>,
    nodes: &[(String, Value)],
) -> Table {
    let mut table = table(&[
        "exam server",
        "process",
        "line",
        "signed in",
        "open",
        "handed in",
        "acknowledged",
        "delivered",
        "lag s",
        "WAN",
    ]);
    for (node, (name, status)) in plan.all_nodes().iter().zip(nodes) {
        let of = |path: &str| words(status.pointer(path));
        table.add_row([
            name.clone(),
            processes
                .get(name)
                .map_or_else(|| "not started".to_owned(), life_words),
            wan.get(node.line).map_or_else(String::new, Conditions::to_string),
            of("/candidates/signed_in"),
            of("/candidates/open"),
            of("/candidates/submitted"),
            of("/acknowledged"),
            of("/delivered"),
            of("/lag_seconds"),
            wan_words(status),
        ]);
    }
    table
}

/// Describes a node's WAN state, with the rate and the remaining time while a backlog drains.
fn wan_words(node: &Value) -> String {
    let number = |name: &str| node["wan"]["backlog"][name].as_u64();
    let state = words(node.pointer("/wan/state"));
    match (number("rate_kbit"), number("seconds_left")) {
        (Some(rate), Some(seconds)) => format!("{state}, {rate} kbit/s, through in {seconds} s"),
        (Some(rate), None) => format!("{state}, {rate} kbit/s, behind"),
        (None, _) => state,
    }
}

fn district_table(centre: &Value) -> Table {
    let mut table = table(&[
        "district (at the main server)",
        "registered",
        "signed in",
        "open",
        "handed in",
        "acknowledged",
        "delivered",
        "lag s",
        "WAN",
    ]);
    for district in centre["districts"].as_array().into_iter().flatten() {
        let of = |path: &str| words(district.pointer(path));
        table.add_row([
            of("/name"),
            of("/candidates/registered"),
            of("/candidates/signed_in"),
            of("/candidates/open"),
            of("/candidates/submitted"),
            of("/acknowledged"),
            of("/delivered"),
            of("/lag_seconds"),
            of("/wan"),
        ]);
    }
    table
}

fn words(value: Option<&Value>) -> String {
    match value {
        None | Some(Value::Null) => "–".to_owned(),
        Some(Value::String(text)) => text.clone(),
        Some(other) => other.to_string(),
    }
}

fn life_words(life: &ProcessState) -> String {
    match life {
        ProcessState::Running(pid) => format!("running (pid {pid})"),
        ProcessState::Stopped => "stopped".to_owned(),
        ProcessState::Ended(how) => format!("ended: {how}"),
    }
}
