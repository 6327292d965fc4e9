//! Machine maintenance: the code that the commands `setup`, `doctor`, `upgrade`, `config set` and `support-bundle`
//! share on nodes and coordinators. These commands run beside the service, mostly as root, and their messages are for
//! people who are not experts.
//!
//! | module | purpose |
//! |---|---|
//! | [`package`] | a package's paths and its service |
//! | [`finding`] | the result of a check, with its remedy |
//! | [`machine`], [`encryption`], [`centre`] | checks of this machine, and of its connection to the centre |
//! | [`network`], [`firewall`] | the networks that this machine is attached to, and whether its firewall lets them in |
//! | [`drives`] | which folders can store a backup, and mounting a drive for the service |
//! | [`outcome`] | whether a set-up command changed anything, and how a machine differs from what it asks for |
//! | [`prompt`] | asking a person for the invitation or an address |
//! | [`restart_blocker`], [`versions`], [`upgrade`] | when a service may be restarted; versions side by side; switching between them |
//! | [`examples`] | the examples in every program's `--help` |
//! | [`setting`], [`bundle`] | changing one setting; the support bundle for an engineer |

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
pub mod outcome;
pub mod package;
pub mod prompt;
pub mod restart_blocker;
pub mod setting;
mod system;
pub mod upgrade;
pub mod versions;
mod volatile;

pub use finding::{Finding, Findings, Verdict};
pub use outcome::{Differences, Outcome, Repeatable};
pub use package::Package;
pub use restart_blocker::RestartBlocker;
pub use system::{block_on, within};
