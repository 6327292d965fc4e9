//! `parikshactl zone`: the time zone in which people read and type every time.

use ops_api::machines::zone::{NewZone, PreviewZone, SetZone};
use protocol::{time::Instant, zone::Zone};

use crate::{
    access::approver::Approver,
    client::Client,
    failure::Failure,
    output::{Output, printable},
    prepare::release::summary,
    times,
};

#[derive(Debug, clap::Subcommand)]
pub(crate) enum ZoneCommand {
    /// Shows the time zone
    Show,
    /// Changes the time zone, with a second officer. No sitting moves
    Set {
        /// Its IANA name, such as Europe/Berlin
        zone: String,
        /// Only show the coming sittings in that zone, and what to print again
        #[arg(long)]
        dry_run: bool,
    },
}

pub(crate) async fn run(command: ZoneCommand, client: &Client, output: &Output) -> Result<(), Failure> {
    let ZoneCommand::Set { zone, dry_run } = command else {
        return output.show(&client.zone().await?, |zone| printable(zone.name()));
    };
    let held = client.zone().await?;
    let is_in_force =
        !dry_run && Zone::named(&zone, Instant(times::now_ms())).is_ok_and(|asked| asked == held);
    let body = NewZone { zone };
    let approver = Approver::new(client, output).dry_run(dry_run);
    let preview = PreviewZone { body: body.clone() };
    if !is_in_force && approver.review(preview, "Change the time zone?").await?.is_none() {
        return Ok(());
    }
    output.show(&approver.approve(SetZone { body }).await?, summary)
}
