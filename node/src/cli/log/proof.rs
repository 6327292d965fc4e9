//! Verifies that the logs that were read are genuine and complete, using the cluster's public key and its signed list
//! of logs. No key or number in the files themselves is trusted.
//!
//! An exported file is genuine if it is signed by a node that the cluster endorsed. Bare frames are unsigned, but they
//! form a hash chain, so the signed hash of one frame proves all frames before it.

use std::cmp::Reverse;

use protocol::{
    cluster::{ClusterKeys, SignedEndorsement},
    ids::LogId,
    log_list::{ListedLog, LogList},
    watermark::Watermark,
};
use serde::Serialize;

use super::finding::Finding;

/// The trusted inputs that an auditor supplies.
pub(super) struct Proof {
    pub cluster: ClusterKeys,
    /// The signed list of the logs that must exist.
    pub list: Option<LogList>,
}

/// A range of sequences that the signed list of logs requires and that no verified input contains.
#[derive(Debug, PartialEq, Eq, Serialize)]
pub(super) struct Missing {
    pub log: String,
    /// The first missing sequence. Both `from` and `to` are inclusive.
    pub from: u64,
    pub to: u64,
    /// The last sequence of this log that the centre has.
    pub held_at_centre: u64,
}

impl Proof {
    /// Sets `signed_by` on each sound finding, or marks it as unsound if no signature covers it. Empty logs are
    /// skipped, because they need no proof.
    pub(super) fn judge(&self, findings: &mut [Finding]) {
        let listed = self.list.iter().flat_map(|list| &list.logs);
        let marks = listed.flat_map(|listed| listed.marks().map(|mark| (listed.log, mark)));
        let mut proved: Vec<(LogId, Watermark)> = marks.collect();
        let mut sound: Vec<&mut Finding> = findings
            .iter_mut()
            .filter(|finding| finding.sound && !finding.is_empty())
            .collect();
        // Work backwards from the end of each log: a frame proves the one before it, even if that is in another file.
        sound.sort_by_key(|finding| Reverse(finding.sequence));
        for finding in sound {
            match self.signer(finding, &proved) {
                Ok(signer) => {
                    finding.signed_by = Some(signer);
                    proved.extend(finding.traces.log.zip(finding.traces.before));
                }
                Err(problem) => {
                    finding.sound = false;
                    finding.problem = Some(problem);
                }
            }
        }
    }

    /// Returns each range that the list of logs requires and no genuine finding covers.
    pub(super) fn missing(&self, findings: &[Finding]) -> Vec<Missing> {
        let listed = self.list.iter().flat_map(|list| &list.logs);
        let missing = listed.flat_map(|listed| {
            let genuine = findings.iter().filter(|finding| finding.signed_by.is_some());
            let of_it = genuine.filter(|finding| finding.traces.log == Some(listed.log));
            let mut stretches: Vec<(u64, u64)> =
                of_it.map(|finding| (finding.from, finding.sequence)).collect();
            stretches.sort_unstable();
            let due = listed.due().sequence.0;
            stretches.push((due + 1, due + 1));
            let mut end = 0;
            let gaps = stretches.into_iter().filter_map(move |(from, to): (u64, u64)| {
                let gap = (end + 1, from.min(due + 1) - 1);
                end = end.max(to);
                (gap.0 <= gap.1).then_some(gap)
            });
            gaps.map(|(from, to)| Missing {
                log: listed.log.to_string(),
                from,
                to,
                held_at_centre: listed.held.sequence.0,
            })
        });
        missing.collect()
    }

    fn signer(&self, finding: &Finding, proved: &[(LogId, Watermark)]) -> Result<String, String> {
        let log = finding.traces.log.ok_or("its log has no name")?;
        let maker = finding.traces.maker.as_ref();
        if let Some(maker) = maker {
            self.check(maker)?;
        }
        let listed = self.list.as_ref().map(|list| {
            let unlisted = || match list.district {
                Some(district) => format!(
                    "it is not on the list of logs, which names those of district {district} alone; for another district \
                     take that one's list"
                ),
                None => "it is not on the list of logs; if it is newer than the list, take a new one".to_owned(),
            };
            list.log(log).ok_or_else(unlisted)
        });
        let listed = listed.transpose()?;
        let maker = maker.map(|maker| name_of(maker, listed)).transpose()?;
        if let Some(listed) = listed {
            contradiction(finding, listed)?;
        }
        if let Some(maker) = maker {
            return Ok(maker);
        }
        let Some(listed) = listed else {
            return Err(
                "frames carry no signature; a signed list of logs proves them: --logs FILE".to_owned(),
            );
        };
        let end = finding.end().ok_or("its end cannot be read")?;
        if proved.contains(&(log, end)) {
            return Ok("the cluster, by its list of logs".to_owned());
        }
        let due = listed.due().sequence;
        Err(if end.sequence > due {
            format!(
                "the list of logs goes up to sequence {due}, this up to {}: no signature covers the rest. Take a newer \
                 list, or the frames up to there (parikshactl log frames --to {due}); while the node is cut off from the centre, \
                 let it sign what it has (pariksha-node log export)",
                end.sequence
            )
        } else {
            format!(
                "it ends at sequence {}, where no end of it was signed; take it up to sequence {due} \
                 (parikshactl log frames --to {due})",
                end.sequence
            )
        })
    }

    fn check(&self, maker: &SignedEndorsement) -> Result<(), String> {
        let fault = |fault| format!("the node that signed this file is not of the cluster: {fault}");
        maker.check(&self.cluster).map(drop).map_err(fault)
    }
}

/// Returns the name of the node that signed a file. Fails if that node is not of the log's own district.
fn name_of(maker: &SignedEndorsement, listed: Option<&ListedLog>) -> Result<String, String> {
    let maker = &maker.endorsement;
    if listed.is_some_and(|listed| listed.district != maker.district) {
        return Err(format!(
            "node {} signed it, which is of another district than this log",
            maker.node
        ));
    }
    Ok(format!("node {}", maker.node))
}

/// Checks that the log agrees with each signed watermark in `listed` that falls within the log's range.
fn contradiction(finding: &Finding, listed: &ListedLog) -> Result<(), String> {
    for mark in listed.marks() {
        let mut passed = finding.traces.passed.iter();
        let holder = passed.find(|(last, _)| *last >= mark.sequence);
        let Some((last, hash)) = holder.filter(|_| mark.sequence.0 >= finding.from) else {
            continue;
        };
        if *last != mark.sequence || hash.is_some_and(|hash| hash != mark.hash) {
            let who = if mark == listed.held {
                "that the centre holds"
            } else {
                "whose end its node signed"
            };
            return Err(format!(
                "it was altered: up to sequence {} it is not the log {who}",
                mark.sequence
            ));
        }
    }
    Ok(())
}
