//! Keeping a machine: what the commands `setup`, `doctor`, `upgrade`, `config set` and `support-bundle` share at nodes and coordinators.
//! They run beside the service, mostly as root, and speak to a person who is no expert.
//!
//! | module | what |
//! |---|---|
//! | [`package`] | where a package puts things, and its service |
//! | [`finding`] | what a check says, with its remedy |
//! | [`machine`], [`encryption`], [`centre`] | the checks of this machine, and of its way to the centre |
//! | [`network`], [`firewall`] | the networks that this machine is plugged into, and whether it lets them in |
//! | [`drives`] | which folders can hold a backup, and mounting a drive for the service |
//! | [`prompt`] | what only a person knows: the invitation, an address |
//! | [`restart_blocker`], [`versions`], [`upgrade`] | when a service may be restarted; versions side by side; the switch |
//! | [`examples`] | the examples in every program's `--help` |
//! | [`setting`], [`bundle`] | changing one setting; all that an engineer needs, in one file |

pub mod bundle;
pub mod centre;
pub mod drives;
pub mod encryption;
pub mod examples;
pub mod finding;
pub mod firewall;
pub mod machine;
mod mounts;
pub mod network;
pub mod package;
pub mod prompt;
pub mod restart_blocker;
pub mod setting;
mod system;
pub mod upgrade;
pub mod versions;
mod volatile;

pub use finding::{Finding, Findings, Verdict};
pub use package::Package;
pub use restart_blocker::RestartBlocker;
pub use system::{block_on, within};
