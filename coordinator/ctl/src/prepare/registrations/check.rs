//! Runs [`RosterFile::check`] in a terminal, with a progress bar, warnings, and the failure that determines the exit
//! code.

use lists::roster_file::{Findings, NoRoom, RosterFile};
use ops_api::{by_batch::roster::CheckRoster, prepare::candidates::CandidateRow};

use crate::{client::Client, failure::Failure, output::Output, times};

const NOT_FOUND: u16 = 404;

/// Has the centre check `file`, removes the refused rows from it, and returns all errors. Fails if the centre has no
/// room for the remaining rows.
pub(super) async fn run(
    file: &mut RosterFile,
    client: &Client,
    output: &Output,
) -> Result<Findings, Failure> {
    let progress = &output.bar(Some(file.rows.len() as u64), "checking candidates");
    let ask = |request: CheckRoster| async move {
        let rows = request.body.candidates.len() as u64;
        match client.call(request).await {
            Err(Failure::Refused(problem)) if problem.status == NOT_FOUND => Ok(None),
            answer => answer.inspect(|_| progress.inc(rows)).map(Some),
        }
    };
    let findings = file.check(ask).await?;
    progress.finish_and_clear();
    if findings.loses_seats {
        output.warn("halls, seats, mediums and electives are not stored until the main server's upgrade to 0.4.0 is finished (parikshactl upgrade finish); import the file again then");
    }
    let Some(NoRoom {
        new,
        room,
        is_until_upgrade,
    }) = findings.no_room
    else {
        return Ok(findings);
    };
    let remedy = if is_until_upgrade {
        "It takes more once its upgrade to 0.4.0 is finished: parikshactl upgrade finish"
    } else {
        "Use earlier candidates' numbers again, or another installation"
    };
    let message = format!(
        "the roster has {new} new candidates, but the main server has room for {room}; nothing was imported. {remedy}"
    );
    Err(failure(findings, message))
}

/// Returns the failure for `findings`. Its exit code distinguishes a malformed file from lines that the centre refuses.
pub(super) fn failure(findings: Findings, message: String) -> Failure {
    let errors = findings.errors;
    if findings.is_malformed {
        Failure::Input { message, errors }
    } else {
        Failure::LinesRefused { message, errors }
    }
}

/// Warns about each removed candidate whom the file registers again, so that an outdated file cannot undo a removal
/// unnoticed.
pub(super) fn warn_of_removed(findings: &Findings, output: &Output) {
    for CandidateRow {
        number,
        name,
        removed,
        ..
    } in &findings.removed
    {
        let Some(removal) = removed else { continue };
        output.warn(&format!(
            "{name} was removed on {} ({}), and this file registers number {number} as a new candidate, without earlier \
             changes or needs. parikshactl candidate restore, before the import, keeps those",
            times::shown(removal.at),
            removal.reason
        ));
    }
}
