//! The files of a backup, and what a restore makes of them. The system and fault tests cover the threads that write them.

mod damage;
mod drive;
mod histories;
mod own_disk;
mod trial;

use std::fs;

use protocol::time::Instant;

use super::{full::Full, segment::Position};
use crate::keys::cluster_key::ClusterKey;

#[test]
fn a_full_backup_is_read_across_its_parts() {
    let folder = tempfile::tempdir().unwrap();
    let key = ClusterKey::read_or_create(&folder.path().join("key"), [7; 32]).unwrap();
    let full = Full::new(folder.path(), Position::default(), Instant(0), 11);
    let pieces: Vec<_> = (0..9).map(|byte| vec![byte; 3000]).collect();
    full.write(&key, pieces.iter().cloned().map(Ok)).unwrap();
    let read = || full.pieces(&key).unwrap().collect::<Result<Vec<_>, _>>();
    assert_eq!(read().unwrap(), pieces);
    fs::copy(full.path.join("00003.part"), full.path.join("00002.part")).unwrap();
    assert!(read().is_err());
}
