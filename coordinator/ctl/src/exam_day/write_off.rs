//! `parikshactl sitting write-off`: two officers stop waiting for the answers of one exam centre or district.

use ops_api::exam_day::deliveries::{NewWriteOff, PreviewWriteOff, WriteOff};
use protocol::ids::SittingId;

use crate::{
    access::approver::Approver, client::Client, failure::Failure, output::Output, prepare::release::summary,
};

#[derive(Debug, clap::Args)]
#[command(group(clap::ArgGroup::new("site").required(true)))]
pub(crate) struct WriteOffOptions {
    /// Its number, as `sitting list` shows it
    sitting: SittingId,
    /// The exam centre. Where two have one name, add the district: "Pune/Modern College"
    #[arg(long, group = "site", value_name = "NAME")]
    venue: Option<String>,
    /// The district, if its own exam servers are meant
    #[arg(long, group = "site", value_name = "NAME")]
    district: Option<String>,
    /// Why the answers will not come. The closing and every publication show it
    #[arg(long, required_unless_present = "dry_run")]
    reason: Option<String>,
    /// Only show who could be affected
    #[arg(long)]
    dry_run: bool,
}

pub(crate) async fn run(options: WriteOffOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    let sitting = options.sitting;
    let body = NewWriteOff {
        venue: options.venue,
        district: options.district,
        reason: options.reason.unwrap_or_default(),
    };
    let approver = Approver::new(client, output).dry_run(options.dry_run);
    let preview = PreviewWriteOff {
        sitting,
        body: body.clone(),
    };
    if approver
        .review(preview, "Write these answers off?")
        .await?
        .is_none()
    {
        return Ok(());
    }
    output.show(&approver.approve(WriteOff { sitting, body }).await?, summary)
}
