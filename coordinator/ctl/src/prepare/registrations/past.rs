//! How a roster's import affects the results of past sittings. Those results keep the candidates' former names, unless
//! `--correct-results` is given.

use std::collections::BTreeMap;

use ops_api::{NameChange, NameCorrection, NamesCorrected, PastSitting, prepare::sittings::ListSittings};
use protocol::ids::SittingId;

use crate::{client::Client, failure::Failure, mark::stored_scores::names, output::Output};

/// Fails if one of `sittings` does not exist. Call it before anything is imported.
pub(super) async fn check(sittings: &[SittingId], client: &Client) -> Result<(), Failure> {
    if sittings.is_empty() {
        return Ok(());
    }
    let known = client.call(ListSittings { recent: false }).await?;
    let unknown = sittings.iter().find(|id| known.iter().all(|row| row.id != id.0));
    unknown.map_or(Ok(()), |id| {
        Err(Failure::Usage(format!(
            "there is no sitting {id}, and nothing was imported; parikshactl sitting list shows them"
        )))
    })
}

/// Applies the changed names and roll numbers to the results of `sittings`, wherever those still show the roster's
/// former values.
pub(super) async fn correct(
    sittings: &[SittingId],
    corrections: &[NameCorrection],
    client: &Client,
) -> Result<BTreeMap<SittingId, NamesCorrected>, Failure> {
    let mut done = BTreeMap::new();
    for sitting in sittings {
        done.insert(*sitting, names::correct(*sitting, corrections, client).await?);
    }
    Ok(done)
}

/// Lists the results that were corrected, and those that were skipped.
pub(super) fn described(sitting: SittingId, done: &NamesCorrected) -> String {
    let summary = format!(
        "sitting {sitting}: {} of its results corrected; only what changes in the roster now reaches them",
        done.corrected.len()
    );
    let corrected = done
        .corrected
        .iter()
        .map(|change| format!("  {}", names::described(change)));
    let skipped = done.skipped.iter().map(|NameChange { candidate, from, .. }| {
        format!(
            "  candidate {candidate} stays `{}`, which the roster did not have. If it is the same person: \
             parikshactl result correct-name {sitting} {candidate} --name NAME",
            names::shown(from)
        )
    });
    [summary]
        .into_iter()
        .chain(corrected)
        .chain(skipped)
        .collect::<Vec<_>>()
        .join("\n")
}

/// The point in an import at which the warning about past sittings is printed. It determines the advice.
#[derive(Debug, Clone, Copy)]
pub(super) enum Stage {
    Preview,
    Imported,
    ImportedWithNewCodes,
}

pub(super) fn warn(past: &[PastSitting], stage: Stage, output: &Output) {
    const NEW_CODES: &str = "Other people need new access codes: --replace-codes";
    for PastSitting {
        sitting,
        candidates,
        keeps_names,
    } in past
    {
        let effect = match (keeps_names, stage) {
            (false, _) => {
                "and its results change too. Results keep their people only after: parikshactl upgrade finish"
                    .to_owned()
            }
            (true, Stage::Preview) => format!(
                "whose results will keep the former ones. If it corrects spellings, import it with --correct-results {sitting}. {NEW_CODES}"
            ),
            (true, Stage::Imported) => format!(
                "whose results keep the former ones. To correct a spelling there: \
                 parikshactl result correct-name {sitting} NUMBER --name NAME. {NEW_CODES}"
            ),
            (true, Stage::ImportedWithNewCodes) => "whose results keep the former ones".to_owned(),
        };
        output.warn(&format!(
            "the file changes the name or roll number of {candidates} of the candidates of sitting {sitting}, {effect}"
        ));
    }
}
