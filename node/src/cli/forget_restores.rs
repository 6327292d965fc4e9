//! `forget-restores` lets the node link again to a centre that a restore or a recovery has replaced.

use anyhow::Context;
use daemon::stdout;
use upkeep::Package;

use super::{Failure, PathArgs};

pub(super) fn run(place: &PathArgs) -> Result<(), Failure> {
    Package::NODE.may_be_read(&place.data)?;
    let data = place.data();
    if !data.identity().is_dir() {
        return Err(anyhow::anyhow!(
            "{} is not an exam server's data folder; check --data",
            place.data.display()
        )
        .into());
    }
    let replaced = data.replaced_histories();
    let had_any = replaced
        .forget()
        .with_context(|| format!("{} cannot be deleted", replaced.0.display()))?;
    Ok(stdout::line(if had_any {
        "This exam server accepts the replaced main server again. Keep the machine that was restored by mistake switched off, or the \
         refusal comes back.\nIf the line stays cut for a minute, this exam server lacks the old machines' address. Give it, and restart: \
         pariksha-node config set link.coordinators ADDRESS:7400"
    } else {
        "This exam server refuses no main server, so nothing was changed."
    })?)
}
