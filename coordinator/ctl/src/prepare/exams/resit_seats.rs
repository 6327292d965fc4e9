//! `parikshactl exam allot --resit`: new seats for the candidates of a resit.

use ops_api::prepare::allotment::{AllotResitSeats, PreviewResitSeats, ResitDraw};
use protocol::ids::SittingId;

use super::{arguments::AllotOptions, view};
use crate::{client::Client, failure::Failure, output::Output};

pub(super) async fn run(
    options: AllotOptions,
    sitting: SittingId,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let Ok([exam]) = <[String; 1]>::try_from(options.names) else {
        return Err(Failure::Usage(
            "a resit belongs to one exam; name only that".into(),
        ));
    };
    let body = ResitDraw {
        seed: options.seed,
        spare_percent: options.spare,
        venues: options.venue,
    };
    let allotment = if options.dry_run {
        output
            .spin(
                "drawing seats",
                client.call(PreviewResitSeats { exam, sitting, body }),
            )
            .await?
    } else {
        output
            .spin(
                "drawing seats",
                client.call(AllotResitSeats { exam, sitting, body }),
            )
            .await?
    };
    output.show(&allotment, view::allotment)?;
    view::warn_of_seed(options.seed, &allotment, output);
    if !allotment.unseated.is_empty() {
        output.warn("these seats cannot be given, because not everybody would get one");
    } else if options.dry_run {
        output.note("this was a dry run. To draw the lot, repeat it without --dry-run");
    } else if allotment.seated > 0 {
        output.note(&format!(
            "next: print the resit's admit cards, with `parikshactl candidate cards --sitting {sitting}`"
        ));
    }
    Ok(())
}
