//! `log verify`: checks that logs are intact and, given the cluster's public key and list of logs, that they are
//! genuine and complete.

use std::{collections::BTreeSet, path::Path};

use anyhow::Context;
use daemon::stdout;
use protocol::{cluster::ClusterKeys, log_list::LogList};
use serde::Serialize;

use super::{
    super::{Failure, NOT_SOUND},
    Verify,
    finding::Finding,
    proof::{Missing, Proof},
    source::{self, Ends},
};

#[derive(Debug, Serialize)]
struct Findings {
    /// Whether every check passed and nothing is missing.
    sound: bool,
    /// Whether signatures were checked, which needs the cluster's public key.
    signatures_checked: bool,
    /// Whether missing logs were looked for, which needs the list of logs.
    list_checked: bool,
    logs: Vec<Finding>,
    missing: Vec<Missing>,
}

pub(super) fn run(flags: &Verify) -> Result<(), Failure> {
    let proof = proof(flags)?;
    let findings = verified(flags, proof.as_ref())?;
    if flags.json {
        stdout::line(serde_json::to_string_pretty(&findings)?)?;
    } else {
        print_result(&findings, proof.as_ref())?;
    }
    if findings.sound {
        return Ok(());
    }
    let error = if findings.logs.iter().all(|finding| finding.sound) {
        anyhow::anyhow!(
            "nothing that lies here is wrong, but it is not all: fetch what is missing and verify again"
        )
    } else {
        anyhow::anyhow!("what was verified is not sound; keep it as it is, it is evidence")
    };
    Err(Failure {
        error,
        code: NOT_SOUND,
    })
}

/// Loads the cluster's key and the list of logs from `flags`. A list that the cluster did not sign counts as evidence
/// of tampering, and fails with [`NOT_SOUND`].
fn proof(flags: &Verify) -> Result<Option<Proof>, Failure> {
    let Some(cluster) = flags.cluster_key else {
        return Ok(None);
    };
    let list = flags.logs.as_deref().map(|path| {
        let text = std::fs::read_to_string(path).with_context(|| path.display().to_string())?;
        LogList::read(&text, &cluster).map_err(|fault| Failure {
            error: anyhow::Error::new(fault).context(path.display().to_string()),
            code: NOT_SOUND,
        })
    });
    Ok(Some(Proof {
        cluster,
        list: list.transpose()?,
    }))
}

fn verified(flags: &Verify, proof: Option<&Proof>) -> anyhow::Result<Findings> {
    let list = proof.and_then(|proof| proof.list.as_ref());
    let mut logs = Vec::new();
    for path in &flags.paths {
        logs.extend(source::read(path, flags.scratch.as_deref(), &Ends(list))?);
    }
    let mut missing = Vec::new();
    if let Some(proof) = proof {
        proof.judge(&mut logs);
        missing = proof.missing(&logs);
    }
    Ok(Findings {
        sound: missing.is_empty() && logs.iter().all(|finding| finding.sound),
        signatures_checked: proof.is_some(),
        list_checked: list.is_some(),
        logs,
        missing,
    })
}

fn print_result(findings: &Findings, proof: Option<&Proof>) -> anyhow::Result<()> {
    for finding in &findings.logs {
        stdout::line(finding.sentence())?;
    }
    for missing in &findings.missing {
        let Missing { log, from, to, .. } = missing;
        stdout::line(format_args!(
            "{log}: MISSING, nothing genuine here has sequences {from} to {to}; the centre holds it up to {}",
            missing.held_at_centre
        ))?;
    }
    let message = match proof {
        None => "Only the chains were checked. Nobody's signature was, and no missing log was looked for: whoever rewrites \
                 or leaves out a whole log passes.\n\
                 To check that too: --cluster-key KEY (`parikshactl cluster show` prints it at the centre) and \
                 --logs FILE (`parikshactl log list --out FILE` makes it)."
            .to_owned(),
        Some(Proof { list: None, .. }) => "No missing log was looked for. To check that too: --logs FILE (`parikshactl log list \
                                           --out FILE` makes it at the centre)."
            .to_owned(),
        Some(Proof { list: Some(list), .. }) => held_against(list, &findings.missing)?,
    };
    stdout::line(message)?;
    Ok(())
}

fn held_against(list: &LogList, missing: &[Missing]) -> anyhow::Result<String> {
    let made = jiff::Timestamp::from_millisecond(list.made.0)?;
    let incomplete: BTreeSet<&str> = missing.iter().map(|missing| missing.log.as_str()).collect();
    let of = list.district.map_or_else(
        || "all districts".to_owned(),
        |district| format!("district {district} alone"),
    );
    Ok(format!(
        "{} of the {} logs that the cluster listed at {made} for {of} are here to their ends.",
        list.logs.len() - incomplete.len(),
        list.logs.len()
    ))
}

/// Parses `text` as the cluster's public key, or else as the path of a file that contains the key.
pub(super) fn cluster_key(text: &str) -> Result<ClusterKeys, String> {
    if let Ok(key) = text.parse() {
        return Ok(key);
    }
    let read = std::fs::read_to_string(Path::new(text))
        .map_err(|error| format!("it is neither a public key (pkc1-...) nor a file: {error}"))?;
    read.parse().map_err(|error| format!("{error}"))
}
