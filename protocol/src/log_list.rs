//! The cluster's signed list of all logs that must exist. An auditor checks exported logs against it, to detect a log
//! that is missing, truncated or rewritten. The centre creates it (`parikshactl log list --out`), and anyone with the
//! cluster's public key can verify it.
//!
//! ```text
//! pariksha log list v1
//! cluster <identity>
//! made <milliseconds since 1970> <the same for people>
//! district <number> | every district
//! log <log> district <number> held <sequence> <hash> signed <sequence> <hash>
//! signature <Ed25519 by the cluster over all lines above, under a context>
//! ```
//! `held` is the end of the centre's copy of the log. `signed` is the latest end that the log's node has signed, and is
//! omitted if there is none.

use std::fmt::Write;

use ed25519_dalek::SigningKey;

use crate::{
    checkpoint::{is_signed_by, sign},
    cluster::ClusterKeys,
    hash::Hash,
    ids::{DistrictId, LogId},
    time::Instant,
    watermark::Watermark,
};

const FIRST_LINE: &str = "pariksha log list v1";
const CONTEXT: &[u8] = b"pariksha log list v1\0";
const SIGNATURE: &str = "signature ";
const EVERY_DISTRICT: &str = "every district";

/// The list of logs that must exist.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LogList {
    /// The id of the cluster that signs the list ([`ClusterKeys::id`]).
    pub cluster: Hash,
    /// When the list was made.
    pub made: Instant,
    /// The district whose logs are listed, or `None` for all districts.
    pub district: Option<DistrictId>,
    /// The logs, each once.
    pub logs: Vec<ListedLog>,
}

/// One log in a [`LogList`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ListedLog {
    /// The node and incarnation that name the log.
    pub log: LogId,
    /// The district of the log's node.
    pub district: DistrictId,
    /// The end of the centre's copy of the log.
    pub held: Watermark,
    /// The end of the log in the latest checkpoint that its node signed, if any.
    pub signed: Option<Watermark>,
}

/// Why a text is not a valid, signed list of logs.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum LogListFault {
    /// The text is not a list of logs at all.
    #[error("this is not a list of logs; `parikshactl log list --out FILE` makes one")]
    NotAList,
    /// The line with this number, counted from 1, cannot be parsed.
    #[error("line {0} of the list of logs cannot be read; update this program")]
    Line(usize),
    /// The list names another cluster.
    #[error("the list of logs is of another cluster ({found}), not of {expected}")]
    OtherCluster {
        /// The id of the cluster that the list names.
        found: Hash,
        /// The id of the cluster that it was checked against.
        expected: Hash,
    },
    /// The signature is missing or is not the cluster's.
    #[error("the cluster did not sign this list of logs: it is forged, was altered or is not whole")]
    NotSigned,
}

impl ListedLog {
    /// Returns the log's known watermarks (`held` and `signed`) in ascending order, omitting any at sequence 0.
    pub fn marks(&self) -> impl Iterator<Item = Watermark> + use<> {
        let mut marks = [Some(self.held), self.signed];
        marks.sort_by_key(|mark| mark.map(|mark| mark.sequence));
        marks.into_iter().flatten().filter(|mark| mark.sequence.0 > 0)
    }

    /// Returns the watermark that a complete copy of the log must reach at least.
    pub fn due(&self) -> Watermark {
        self.marks().last().unwrap_or_default()
    }
}

impl LogList {
    /// Formats the list as text and signs it with the cluster's key. `made` is the human-readable form of the list's
    /// time.
    pub fn sign(&self, made: &str, key: &SigningKey) -> String {
        let mut text = format!(
            "{FIRST_LINE}\ncluster {}\nmade {} {made}\n",
            self.cluster, self.made.0
        );
        // Writing to a string cannot fail.
        let _ = match self.district {
            Some(district) => writeln!(text, "district {district}"),
            None => writeln!(text, "{EVERY_DISTRICT}"),
        };
        for log in &self.logs {
            let _ = write!(text, "log {} district {}", log.log, log.district);
            let _ = write!(text, " held {} {}", log.held.sequence, log.held.hash);
            if let Some(signed) = log.signed {
                let _ = write!(text, " signed {} {}", signed.sequence, signed.hash);
            }
            text.push('\n');
        }
        let signature = sign(key, CONTEXT, text.as_bytes());
        let _ = writeln!(text, "{SIGNATURE}{}", hex::encode(signature));
        text
    }

    /// Parses a list and verifies that `cluster` signed it.
    pub fn read(text: &str, cluster: &ClusterKeys) -> Result<Self, LogListFault> {
        // Editors and mail programs may add a byte order mark and change line endings. Neither should invalidate the
        // signature.
        let text = text.trim_start_matches('\u{feff}').replace("\r\n", "\n");
        if !text.starts_with(FIRST_LINE) {
            return Err(LogListFault::NotAList);
        }
        let (signed, signature) = text
            .trim_end()
            .rsplit_once(SIGNATURE)
            .ok_or(LogListFault::NotSigned)?;
        let signature = hex::decode(signature).map_err(|_| LogListFault::NotSigned)?;
        let is_signed = is_signed_by(&cluster.signing, CONTEXT, signed.as_bytes(), &signature);
        let list = Self::parse(signed);
        // Check the cluster first, because "another cluster" is a more useful error than "bad signature".
        if let Ok(list) = &list
            && list.cluster != cluster.id()
        {
            return Err(LogListFault::OtherCluster {
                found: list.cluster,
                expected: cluster.id(),
            });
        }
        if is_signed {
            list
        } else {
            Err(LogListFault::NotSigned)
        }
    }

    /// Finds the entry for `log`.
    pub fn log(&self, log: LogId) -> Option<&ListedLog> {
        self.logs.iter().find(|listed| listed.log == log)
    }

    fn parse(text: &str) -> Result<Self, LogListFault> {
        let lines: Vec<&str> = text.lines().collect();
        let after = |index: usize, word: &str| lines.get(index).and_then(|line| line.strip_prefix(word));
        let cluster = after(1, "cluster ").and_then(|text| text.parse().ok());
        let made = after(2, "made ").and_then(|text| text.split(' ').next()?.parse().ok());
        let district = match after(3, "district ") {
            Some(district) => district.parse().ok().map(Some),
            None => after(3, EVERY_DISTRICT).map(|_| None),
        };
        let logs = lines.iter().enumerate().skip(4);
        let logs = logs.map(|(index, line)| listed(line).ok_or(LogListFault::Line(index + 1)));
        Ok(Self {
            cluster: cluster.ok_or(LogListFault::Line(2))?,
            made: Instant(made.ok_or(LogListFault::Line(3))?),
            district: district.ok_or(LogListFault::Line(4))?,
            logs: logs.collect::<Result<_, _>>()?,
        })
    }
}

fn listed(line: &str) -> Option<ListedLog> {
    let words: Vec<&str> = line.split(' ').collect();
    let mark = |sequence: &str, hash: &str| {
        Some(Watermark {
            sequence: sequence.parse().ok()?,
            hash: hash.parse().ok()?,
        })
    };
    let [
        "log",
        log,
        "district",
        district,
        "held",
        sequence,
        hash,
        rest @ ..,
    ] = words.as_slice()
    else {
        return None;
    };
    let signed = match rest {
        [] => None,
        ["signed", sequence, hash] => Some(mark(sequence, hash)?),
        _ => return None,
    };
    Some(ListedLog {
        log: log.parse().ok()?,
        district: district.parse().ok()?,
        held: mark(sequence, hash)?,
        signed,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::{Incarnation, NodeId, Sequence};

    fn cluster(seed: u8) -> (SigningKey, ClusterKeys) {
        let signing = SigningKey::from_bytes(&[seed; 32]);
        let public = ClusterKeys {
            signing: signing.verifying_key().to_bytes(),
            sealing: [seed; 32],
        };
        (signing, public)
    }

    fn mark(sequence: u64) -> Watermark {
        Watermark {
            sequence: Sequence(sequence),
            hash: Hash::blake3(&sequence.to_be_bytes()),
        }
    }

    fn list(cluster: Hash) -> LogList {
        let log = |node, held, signed: Option<u64>| ListedLog {
            log: LogId {
                node: NodeId(node),
                incarnation: Incarnation(u64::MAX - 1),
            },
            district: DistrictId(2),
            held: mark(held),
            signed: signed.map(mark),
        };
        LogList {
            cluster,
            made: Instant(1_766_000_000_000),
            district: None,
            logs: vec![log(1, 40, Some(44)), log(2, 7, None), log(3, 9, Some(5))],
        }
    }

    #[test]
    fn a_list_reads_back_and_says_how_far_each_log_must_go() {
        let (key, public) = cluster(3);
        for district in [None, Some(DistrictId(2))] {
            let list = LogList {
                district,
                ..list(public.id())
            };
            let text = list.sign("2025-12-18 01:03 IST", &key);
            assert_eq!(LogList::read(&text, &public), Ok(list.clone()));
            let saved_on_windows = format!("\u{feff}{}", text.replace('\n', "\r\n"));
            assert_eq!(LogList::read(&saved_on_windows, &public), Ok(list.clone()));
            let due: Vec<u64> = list.logs.iter().map(|log| log.due().sequence.0).collect();
            assert_eq!(due, [44, 7, 9]);
        }
    }

    #[test]
    fn a_list_without_one_of_its_lines_or_by_another_key_is_refused() {
        let (key, public) = cluster(3);
        let (other_key, other) = cluster(4);
        let text = list(public.id()).sign("", &key);
        for left_out in 0..text.lines().count() {
            let lines = text.lines().enumerate().filter(|(index, _)| *index != left_out);
            let cut: String = lines.flat_map(|(_, line)| [line, "\n"]).collect();
            assert!(LogList::read(&cut, &public).is_err(), "without line {left_out}");
        }
        let forged = list(public.id()).sign("", &other_key);
        assert_eq!(LogList::read(&forged, &public), Err(LogListFault::NotSigned));
        let refused = LogList::read(&text, &other);
        assert!(matches!(refused, Err(LogListFault::OtherCluster { .. })));
        assert_eq!(LogList::read("log list", &public), Err(LogListFault::NotAList));
    }
}
