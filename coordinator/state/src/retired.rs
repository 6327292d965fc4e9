//! The commands that released versions proposed and this one does not, with their rules and tables. **Nothing new goes
//! here.**
//!
//! Backups and Raft's log hold commands, and a restore compares checksums of the rows that they write. So each of these
//! commands keeps its number, its bytes and its rule at every level, and must write the same rows for ever. Its variant
//! stays in [`crate::Command`] or [`crate::Act`], and its payload and audit wording stay beside the other commands'.
//!
//! | what is retired | modules |
//! |---|---|
//! | the roster: one list of candidates outside all exams | `roster`, `roster_rules`, `roster_queries`, `roster_history`, `removals` |
//! | sittings by batch, which admitted the roster's candidates | `by_batch` |
//! | stored scores, and corrections of names in them | `scores` |
//! | officers who have a secret instead of an account | `officers` |
//! | giving one officer all shares of a paper's key | `open_dealings` |
//!
//! Three retired commands share their rules with their successors, and have no module here: `CreateSitting`, a
//! `CorrectKey` that nobody approves, and an `Order` that names no cases.
//!
//! The stored rows are still read, for exports and for the adoption of a sitting into an exam. The proposer refuses the
//! commands by [`crate::State::refuse_retired`].

mod by_batch;
mod officers;
mod open_dealings;
mod refusal;
pub(crate) mod removals;
pub(crate) mod roster;
pub(crate) mod roster_history;
mod roster_queries;
mod roster_rules;
pub(crate) mod scores;
#[cfg(test)]
mod tests;
