//! A simulated teacher who gives prepared answers at once, and finishes an attempt that an interrupted start has left open.

use std::{ffi::OsString, time::Duration};

use anyhow::{Context, ensure};
use protocol::{
    ids::{ItemNo, SittingId},
    response::Response,
};
use rand::rngs::StdRng;

use super::{IS_ELSEWHERE, RETRY_LIMIT, hall};
use crate::{
    ctl::run_role,
    demo::{plan::Plan, sign_ins::SignIn},
    role::Role,
    teacher::{Client, Given, Started, submission_id},
};

/// The first pause between tries. Pauses double up to [`PAUSE_LAST`], because a node accepts only ten sign-ins a minute
/// from a candidate.
const PAUSE_FIRST: Duration = Duration::from_millis(250);
const PAUSE_LAST: Duration = Duration::from_mins(1);

/// Sits the exam and hands it in, unless it was already handed in or the sitting is over.
pub(crate) async fn sit(
    plan: &Plan,
    who: &SignIn,
    sitting: SittingId,
    answers: Vec<(ItemNo, Response)>,
) -> anyhow::Result<()> {
    let nodes = hall::urls(plan, &who.district, 0);
    let mut client = Client::new(Client::http(None)?, nodes, who.candidate, &who.access_code);
    let mut pause = PAUSE_FIRST;
    // Retry, because the registration, the sitting and the paper's key each reach the node separately.
    let started = loop {
        match start(plan, who, &mut client, sitting).await {
            Ok(Some(started)) => break started,
            Ok(None) => return Ok(()),
            Err(error) if pause > PAUSE_LAST => {
                return Err(error.context(format!("candidate {}", who.candidate)));
            }
            Err(_) => tokio::time::sleep(pause).await,
        }
        pause *= 2;
    };
    let given = numbered(answers, &started);
    let saved = client.save_with_retry(&given, RETRY_LIMIT).await?;
    ensure!(
        saved.refused.is_empty(),
        "a response was refused: {:?}",
        saved.refused
    );
    client
        .submit_with_retry(&submission_id(&mut rand::make_rng::<StdRng>()), RETRY_LIMIT)
        .await?;
    Ok(())
}

/// Numbers `answers` with the attempt's next sequence numbers.
fn numbered(answers: Vec<(ItemNo, Response)>, started: &Started) -> Vec<Given> {
    let given = |(seq, (item, response))| Given {
        item,
        seq,
        response: Some(response),
        marked: false,
    };
    (started.next_seq..).zip(answers).map(given).collect()
}

async fn start(
    plan: &Plan,
    who: &SignIn,
    client: &mut Client,
    sitting: SittingId,
) -> anyhow::Result<Option<Started>> {
    let sittings = client.sign_in_with_retry(RETRY_LIMIT).await?;
    let view = sittings
        .iter()
        .find(|view| view.id == sitting)
        .context("the exam server lacks the sitting")?;
    if ["submitted", "closed"].contains(&view.state.as_str()) {
        return Ok(None);
    }
    match client.start_with_retry(sitting, RETRY_LIMIT).await {
        Err(refused) if IS_ELSEWHERE.contains(&refused.slug()) => {
            unlock(plan, who).await?;
            Ok(Some(client.take_over(sitting).await?))
        }
        started => Ok(Some(started?)),
    }
}

/// Unlocks the candidate's attempt for another device, as an invigilator does when a computer has died.
async fn unlock(plan: &Plan, who: &SignIn) -> anyhow::Result<()> {
    let node = plan
        .all_nodes()
        .into_iter()
        .find(|node| node.line == who.district);
    let data = node.context("the district has no exam server")?.data;
    let command = ["attempt", "unlock", &who.candidate.to_string(), "--data"].map(OsString::from);
    run_role(Role::Node, command.into_iter().chain([data.into()]).collect()).await
}
