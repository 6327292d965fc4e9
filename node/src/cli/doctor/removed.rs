//! The doctor's findings for a node that the centre has removed. Such a node no longer delivers anything, so its disk
//! may have the only copy of some answers. The warning about those answers comes before any advice to set the machine
//! up again.

use std::collections::BTreeMap;

use protocol::ids::{NodeId, Sequence};
use upkeep::Finding;

use crate::{app::config::DataDirectory, cli::log, service::Report};

const SUBJECT: &str = "answers";

const EXPORT: &str = "sudo pariksha-node log export --out answers.export";

const CARRY: &str = "Carry them to the main server on a USB drive, where `parikshactl log import answers.export` reads them. That is harmless if it has them already.";

const SET_UP_AGAIN: &str = "sudo systemctl stop pariksha-node && sudo mv /var/lib/pariksha-node /var/lib/pariksha-node.removed && sudo pariksha-node setup";

/// A log on this disk.
struct Held {
    name: String,
    head: Sequence,
    /// The last sequence that the centre has confirmed for this log.
    delivered: Sequence,
}

/// Returns a finding about undelivered answers, and one about the removal. `status` is `None` if the node is not
/// running.
pub(super) fn findings(data: &DataDirectory, own: NodeId, status: Option<&Report>) -> [Finding; 2] {
    let answers = answers(own, held(data, status).as_deref());
    let when = if answers.remedy.is_some() {
        "Wipe nothing before the main server has imported that file. Then, to set it up again:"
    } else {
        "To set it up again:"
    };
    let message = format!("This exam server was removed and serves nobody. {when}");
    [answers, Finding::fault("exams", message, SET_UP_AGAIN)]
}

/// Lists the logs on this disk with their progress. Returns `None` if a log cannot be read.
fn held(data: &DataDirectory, status: Option<&Report>) -> Option<Vec<Held>> {
    let noted = std::fs::read(data.delivered()).unwrap_or_default();
    let noted: BTreeMap<String, Sequence> = serde_json::from_slice(&noted).unwrap_or_default();
    let held = |name: String, head, heard: Sequence| Held {
        delivered: heard.max(noted.get(&name).copied().unwrap_or_default()),
        name,
        head,
    };
    Some(match status {
        Some(status) => {
            let logs = [&status.log]
                .into_iter()
                .chain(&status.earlier)
                .chain(&status.copies);
            logs.map(|log| held(log.id.clone(), log.head, log.delivered))
                .collect()
        }
        None => (log::heads(&data.0)?.into_iter())
            .map(|(log, head)| held(log.to_string(), head, Sequence(0)))
            .collect(),
    })
}

fn answers(own: NodeId, held: Option<&[Held]>) -> Finding {
    let Some(held) = held else {
        let message = format!(
            "Its logs cannot be read just now, and may have answers that it never delivered. {CARRY}"
        );
        return Finding::fault(SUBJECT, message, EXPORT);
    };
    // One of this node's earlier logs may be stored here twice, so count each log once.
    let mut behind = BTreeMap::<&str, u64>::new();
    for log in held.iter().filter(|log| log.head > log.delivered) {
        let records = behind.entry(&log.name).or_default();
        *records = (log.head.0 - log.delivered.0).max(*records);
    }
    let prefix = format!("{}-", own.0);
    let of_own = behind.iter().filter(|(name, _)| name.starts_with(&prefix));
    match of_own.map(|(_, records)| records).sum::<u64>() {
        0 if behind.is_empty() => {
            Finding::good(SUBJECT, "The main server has every answer that is on this disk.")
        }
        0 => {
            let message = format!(
                "It has delivered all its own answers. It cannot tell whether the main server has its copies of the other exam server's. {CARRY}"
            );
            Finding::warning(SUBJECT, message, EXPORT)
        }
        records => {
            let message = format!(
                "This disk has answers or other records that it never delivered: {records} in all. {CARRY}"
            );
            Finding::fault(SUBJECT, message, EXPORT)
        }
    }
}

#[cfg(test)]
mod tests {
    use upkeep::Verdict;

    use super::*;

    #[test]
    fn only_a_disk_that_is_known_to_be_delivered_needs_no_export() {
        let judged = |logs: &[(&str, u64, u64)]| {
            let held = logs.iter().map(|&(name, head, delivered)| Held {
                name: name.to_owned(),
                head: Sequence(head),
                delivered: Sequence(delivered),
            });
            answers(NodeId(1), Some(&held.collect::<Vec<_>>()))
        };
        assert_eq!(judged(&[("1-a", 9, 9), ("12-a", 4, 4)]).verdict, Verdict::Good);
        assert_eq!(judged(&[("1-a", 9, 9), ("12-a", 4, 0)]).verdict, Verdict::Warning);
        let behind = judged(&[("1-a", 9, 6), ("1-a", 8, 6), ("1-b", 2, 0), ("12-a", 4, 0)]);
        assert!(
            behind.said.contains("never delivered: 5 in all"),
            "{}",
            behind.said
        );
        assert_eq!(answers(NodeId(1), None).remedy.as_deref(), Some(EXPORT));
    }
}
