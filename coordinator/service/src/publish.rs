//! Publishing an exam's results: their rules, the board's orders and the publications (`results`), the portals that
//! show them, and candidates' objections.

mod changes;
pub(crate) mod objections;
pub(crate) mod portal;
pub(crate) mod portal_client;
pub(crate) mod portal_versions;
pub(crate) mod results;
pub(crate) mod scale;
