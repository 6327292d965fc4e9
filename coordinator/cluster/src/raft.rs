//! The coordinators' agreement: one log of commands in one order, on the disks of a majority before it counts.
//!
//! [`start`] opens what this coordinator has and gives a [`Centre`], through which everything else reads the state and
//! proposes commands. Only the files below name openraft. What the files are for:
//!
//! | file | what |
//! |---|---|
//! | `wal`, `log_store`, `purge` | votes and entries, on the disk before they are answered and until nobody needs them |
//! | `state_disk`, `restore`, `state_machine`, `snapshot` | the state on the disk and in memory, applied in one durable batch |
//! | `message`, `peers`, `network`, `server` | coordinators talking to each other over the link |
//! | `appender`, `target`, `activity` | transfers that take long, and the waits that depend on them |
//! | `lag`, `lag_history` | how long each coordinator has been behind |
//! | `local_member`, `peer_heartbeat`, `rollback_guard`, `peer_table` | who runs, how far, and whether a disk was put back or copied |
//! | `centre`, `loading`, `proposer`, `membership` | what the rest of the coordinator calls |
//! | `backup` | the state and all frames as a row of pieces, and back |
//! | `archiver`, `scrubber`, `repair` | evicted frames move to files, which are checked and repaired |
//! | `changes` | applied entries for the continuous backup |
//! | `storage_reports` | each coordinator's backup and evidence, as the others learn of them |
//! | `recover` | what a person does to a coordinator that does not run |

mod activity;
mod appender;
mod archiver;
mod backup;
mod centre;
mod changes;
mod checksum;
mod entry_cache;
mod files;
mod lag;
mod lag_history;
mod loading;
mod local_member;
mod log_store;
mod membership;
mod message;
mod network;
mod peer_heartbeat;
mod peer_table;
mod peers;
mod progress;
mod proposer;
mod purge;
mod recover;
mod repair;
mod restore;
mod rollback_guard;
mod scrubber;
mod server;
mod settings;
mod snapshot;
mod start;
mod state_disk;
mod state_machine;
mod storage_reports;
mod target;
mod types;
mod wal;

#[cfg(test)]
mod tests;

pub use backup::{Restored, take_back};
pub(crate) use backup::{check_whole, discard_state, frames_in, take_back_with_changes};
pub use centre::{Centre, Member, MemberRole};
pub(crate) use changes::{BACKUP_RECORD, Changes, NextChanges};
pub use files::RaftFiles;
pub use message::StorageReport;
pub use peer_heartbeat::disk_nearly_full;
pub use progress::Progress;
pub use proposer::ProposeError;
pub use recover::{Recovered, make_alone, place_others, stored_cluster};
pub(crate) use server::serve;
pub use settings::{RaftSettings, RaftSettingsError};
pub use start::{Founding, Start, StartError, has_begun, start};
pub use state_disk::StateDiskError;
pub use state_machine::{LoadedScores, LoadedSitting};
