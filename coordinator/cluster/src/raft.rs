//! Raft consensus among the coordinators: one ordered log of commands, each committed once it is on the disks of a
//! majority.
//!
//! [`start`] opens this coordinator's storage and returns a [`Centre`], through which everything else reads the state
//! and proposes commands. Only the submodules use openraft.
//!
//! | module | purpose |
//! |---|---|
//! | `wal`, `log_store`, `purge` | store votes and entries durably before they are acknowledged, and purge entries that nobody needs |
//! | `state_disk`, `restore`, `state_machine`, `snapshot` | the state machine on disk and in memory, applied in durable batches |
//! | `message`, `peers`, `network`, `server`, `fetch` | RPCs between coordinators |
//! | `appender`, `target`, `activity` | slow transfers, and the timeouts that allow for them |
//! | `lag`, `lag_history` | how long each coordinator has been behind |
//! | `local_member`, `peer_heartbeat`, `rollback_guard`, `peer_table` | which peers are running, what they have applied, and whether a disk was rolled back or cloned |
//! | `centre`, `loading`, `proposer`, `membership` | the API for the rest of the coordinator |
//! | `backup`, `restored` | write the state and all frames as a sequence of pieces, and restore them |
//! | `archiver`, `scrubber`, `repair`, `pacer` | seal journals, and check and repair what is stored, with rests in between |
//! | `stores` | opens the log and the state, and leaves them as they were if it refuses them |
//! | `salvage` | gets back the damaged frames that a start needs |
//! | `missing` | lets backups and snapshots do without archive files that are lost |
//! | `changes` | applied entries for the continuous backup |
//! | `storage_reports` | shares the status of each coordinator's backup and evidence with its peers |
//! | `recover` | manual recovery of a stopped coordinator |

mod activity;
mod appender;
mod archiver;
mod backup;
mod centre;
mod changes;
mod checksum;
mod data_directory;
mod entry_cache;
mod fetch;
mod files;
mod lag;
mod lag_history;
mod liveness;
mod loading;
mod local_member;
mod log_store;
mod membership;
mod message;
mod missing;
mod network;
mod pacer;
mod peer_heartbeat;
mod peer_table;
mod peers;
mod progress;
mod proposer;
mod purge;
mod recover;
mod repair;
mod restore;
mod restored;
mod rollback_guard;
mod salvage;
mod scrubber;
mod server;
mod settings;
mod snapshot;
mod start;
mod start_error;
mod state_disk;
mod state_machine;
mod storage_reports;
mod stores;
mod target;
mod types;
mod upgrade;
mod wal;

#[cfg(test)]
pub(crate) mod tests;

pub(crate) use backup::{check_whole, frames_in, missing_in};
pub use centre::{Centre, Member, MemberRole};
pub(crate) use changes::{BACKUP_RECORD, Changes, NextChanges, OWN_DISK_BACKUP};
pub use data_directory::has_begun;
pub use files::RaftFiles;
pub use message::{StorageReport, UpgradeStep};
pub use peer_heartbeat::disk_nearly_full;
pub use progress::Progress;
pub use proposer::ProposeError;
pub use recover::{Recovered, make_alone, place_others, stored_cluster};
pub use repair::ImportRepair;
pub use restored::{Restored, take_back};
pub(crate) use restored::{discard_state, take_back_with_changes};
pub use salvage::FrameSource;
pub(crate) use server::serve;
pub use settings::{RaftSettings, RaftSettingsError};
pub use start::{Founding, Start, start};
pub use start_error::StartError;
pub use state_disk::StateDiskError;
pub(crate) use state_disk::{ArchiveRepair, FileKey, Span};
pub use state_machine::{LoadedScores, LoadedSitting};
