//! Corrections of names in results: `parikshactl result correct-name`, and `roster import --correct-results`.

use ops_api::{
    CorrectNames, NameChange, NameCorrection, NamesCorrected, ShownName,
    mark::stored_scores::CorrectResultNames,
};
use protocol::{ids::SittingId, limits::ROSTER_PAGE_MAX};

use crate::{client::Client, failure::Failure, output::Output};

/// Sends corrections in chunks, and merges their results.
pub(crate) async fn correct(
    sitting: SittingId,
    corrections: &[NameCorrection],
    client: &Client,
) -> Result<NamesCorrected, Failure> {
    let mut all = NamesCorrected::default();
    for chunk in corrections.chunks(ROSTER_PAGE_MAX) {
        let body = CorrectNames {
            candidates: chunk.to_vec(),
        };
        let done = client.call(CorrectResultNames { sitting, body }).await?;
        all.corrected.extend(done.corrected);
        all.skipped.extend(done.skipped);
        all.unchanged += done.unchanged;
        all.absent += done.absent;
    }
    Ok(all)
}

pub(super) async fn correct_one(
    sitting: SittingId,
    correction: NameCorrection,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let candidate = correction.candidate;
    let done = correct(sitting, &[correction], client).await?;
    if done.absent > 0 {
        return Err(Failure::Usage(format!(
            "candidate {candidate} did not sit sitting {sitting}; give the number in the column `candidate` of its results"
        )));
    }
    output.show(&done, |done| match done.corrected.first() {
        None => format!("the results of sitting {sitting} name candidate {candidate} so already"),
        Some(change) => format!(
            "sitting {sitting}, {}; the roster stays as it is",
            described(change)
        ),
    })
}

/// Formats a change of name, for example ``candidate 7: `Asa (R1)` becomes `Asha (R1)` ``.
pub(crate) fn described(change: &NameChange) -> String {
    format!(
        "candidate {}: `{}` becomes `{}`",
        change.candidate,
        shown(&change.from),
        shown(&change.to)
    )
}

pub(crate) fn shown(ShownName { name, roll }: &ShownName) -> String {
    if roll.is_empty() {
        name.clone()
    } else {
        format!("{name} ({roll})")
    }
}
