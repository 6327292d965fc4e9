//! `--dry-run` for the commands that cannot be undone and have no preview of their own.

use ops_api::{
    Operation,
    dry_run::{Effect, Forecast},
};

use crate::{client::Client, failure::Failure, output::Output};

/// Asks the centre what the request would do, and prints that. `consequence` is a sentence that describes the
/// irreversible effect.
pub(crate) async fn show(
    request: impl Operation,
    consequence: &str,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let forecast = output.spin("checking", client.dry_run(request)).await?;
    output.note("this was a dry run: nothing was changed");
    output.show(&forecast, |forecast| text(forecast, consequence))?;
    forecast.warnings.iter().for_each(|warning| output.warn(warning));
    Ok(())
}

fn text(forecast: &Forecast, consequence: &str) -> String {
    let when = match forecast.effect {
        Effect::None => return "There is nothing to do.".to_owned(),
        Effect::AtOnce => "at once",
        Effect::AfterApproval => "when another officer approves it",
    };
    let what = forecast
        .what
        .as_ref()
        .map_or_else(|| ".".to_owned(), |what| format!(": {what}"));
    format!("This is possible now, and would take effect {when}{what}\n{consequence}")
}
