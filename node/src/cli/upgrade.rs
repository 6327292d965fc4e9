//! `upgrade`: the node says when it may be restarted; the rest is [`upkeep::upgrade`].

use upkeep::{
    Hindrance, Package,
    upgrade::{Flags, Running, upgrade},
};

use super::{Failure, operator_port::Here};

pub(super) fn run(flags: &Flags) -> Result<(), Failure> {
    Ok(upgrade(
        Package::NODE,
        env!("CARGO_PKG_VERSION"),
        flags,
        &Here::packaged(),
    )?)
}

impl Running for Here {
    fn hindrances(&self) -> anyhow::Result<Vec<Hindrance>> {
        Ok(self.care().map_err(|failure| failure.error)?.hindrances)
    }
}
