//! What a roster does to the results of past sittings: nothing, unless the clerk says that it corrects them.

use std::collections::BTreeMap;

use import::roster::RosterRow;
use ops_api::{NameCorrection, NamesCorrected, PastSitting, SittingRow};
use protocol::ids::SittingId;

use crate::{client::Client, failure::Failure, output::Output, results::names};

/// Refuses unknown sittings before anything is imported.
pub(super) async fn check(sittings: &[SittingId], client: &Client) -> Result<(), Failure> {
    if sittings.is_empty() {
        return Ok(());
    }
    let known: Vec<SittingRow> = client.get(&["sittings"]).await?;
    let unknown = sittings.iter().find(|id| known.iter().all(|row| row.id != id.0));
    unknown.map_or(Ok(()), |id| {
        Err(Failure::Usage(format!(
            "there is no sitting {id}, and nothing was imported; parikshactl sitting list shows them"
        )))
    })
}

/// Gives the rows' names and roll numbers to the results of these sittings.
pub(super) async fn correct(
    sittings: &[SittingId],
    rows: &[RosterRow],
    client: &Client,
) -> Result<BTreeMap<SittingId, NamesCorrected>, Failure> {
    let mut done = BTreeMap::new();
    for sitting in sittings {
        let corrections = rows.iter().map(|row| NameCorrection {
            candidate: row.number,
            name: Some(row.name.clone()),
            roll: Some(row.roll.clone()),
        });
        let corrections: Vec<NameCorrection> = corrections.collect();
        done.insert(*sitting, names::correct(*sitting, &corrections, client).await?);
    }
    Ok(done)
}

/// Adds what one chunk of a roster says to what the earlier chunks said.
pub(super) fn add(all: &mut Vec<PastSitting>, chunk: Vec<PastSitting>) {
    for past in chunk {
        match all.iter_mut().find(|held| held.sitting == past.sitting) {
            Some(held) => held.candidates += past.candidates,
            None => all.push(past),
        }
    }
}

pub(super) fn warn(past: &[PastSitting], output: &Output) {
    for PastSitting {
        sitting,
        candidates,
        keeps_names,
    } in past
    {
        let what = format!(
            "the file changes the name or roll number of {candidates} of the candidates of sitting {sitting}"
        );
        output.warn(&if *keeps_names {
            format!(
                "{what}, whose results keep the former ones. If these are the same people, import the file with --correct-results {sitting}. \
                 If they are other people, give them new access codes with --replace-codes"
            )
        } else {
            format!("{what}, and its results change too. Results keep their people only after: parikshactl upgrade finish")
        });
    }
}
