//! A gossip member's identity: its node id, and a generation that grows with every start, so that a restarted node is
//! not confused with its dead predecessor. The generation is stored on disk as `max(previous + 1, now)`.

use std::{
    fs, io,
    path::{Path, PathBuf},
};

use protocol::{ids::NodeId, time::Instant};
use serde::{Deserialize, Serialize};
use store::whole_file;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Member {
    /// The node's id, which stays the same across restarts.
    pub node: NodeId,
    /// A number that grows with each start of the node, and when it rejoins after being declared down.
    pub generation: u64,
}

impl foca::Identity for Member {
    type Addr = NodeId;

    fn renew(&self) -> Option<Self> {
        Some(Self {
            node: self.node,
            generation: self.generation + 1,
        })
    }

    fn addr(&self) -> NodeId {
        self.node
    }

    fn win_addr_conflict(&self, adversary: &Self) -> bool {
        self.generation > adversary.generation
    }
}

#[derive(Debug, thiserror::Error)]
#[error("{path}: {source}; check the disk's space and that the directory belongs to the node's user")]
pub struct GenerationError {
    path: PathBuf,
    source: io::Error,
}

/// Computes the next generation and stores it durably. It blocks on the disk, so call it at start-up.
pub fn next_generation(file: &Path, now: Instant) -> Result<u64, GenerationError> {
    let failed = |source| GenerationError {
        path: file.to_owned(),
        source,
    };
    let before = match fs::read(file) {
        // Treat an unparsable file as 0. `now` then still gives a higher generation.
        Ok(bytes) => String::from_utf8_lossy(&bytes).trim().parse::<u64>().unwrap_or(0),
        Err(error) if error.kind() == io::ErrorKind::NotFound => 0,
        Err(error) => return Err(failed(error)),
    };
    let next = before.saturating_add(1).max(u64::try_from(now.0).unwrap_or(0));
    whole_file::replace(file, next.to_string().as_bytes()).map_err(failed)?;
    Ok(next)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_generation_grows_over_restarts_though_the_clock_went_back() {
        let directory = tempfile::tempdir().unwrap();
        let file = directory.path().join("generation");
        assert_eq!(next_generation(&file, Instant(5_000)).unwrap(), 5_000);
        assert_eq!(next_generation(&file, Instant(10)).unwrap(), 5_001);
        assert_eq!(next_generation(&file, Instant(9_000)).unwrap(), 9_000);
    }

    #[test]
    fn a_damaged_generation_does_not_keep_the_node_from_starting() {
        let directory = tempfile::tempdir().unwrap();
        let file = directory.path().join("generation");
        fs::write(&file, [0xff, 0xc0, 0x80, b'7']).unwrap();
        assert_eq!(next_generation(&file, Instant(5_000)).unwrap(), 5_000);
    }
}
