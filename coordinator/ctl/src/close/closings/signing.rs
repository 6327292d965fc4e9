//! Waits while the centre writes and signs an edition of an exam's answer sheets. Ending this program does not stop
//! that work.

use std::time::Duration;

use ops_api::close::closings::{EditionRow, EditionStage, ListEditions};
use tokio::time::{Instant, sleep};

use crate::{client::Client, failure::Failure, output::Output};

const LOOK_EVERY: Duration = Duration::from_millis(250);
/// The wait fails after this long without a new sheet. It is long because the centre reads all attempts before it
/// writes the first sheet.
const STALL_MAX: Duration = Duration::from_mins(10);
/// How long the centre may be unreachable. It allows for the election of a new leader, which resumes the work.
const UNREACHABLE_MAX: Duration = Duration::from_mins(1);

pub(super) async fn list(exam: &str, client: &Client) -> Result<Vec<EditionRow>, Failure> {
    client
        .call(ListEditions {
            exam: exam.to_owned(),
        })
        .await
}

/// Waits until edition `number` is signed, and returns the exam's editions up to it.
pub(super) async fn wait(
    exam: &str,
    number: usize,
    client: &Client,
    output: &Output,
) -> Result<Vec<EditionRow>, Failure> {
    let bar = output.bar(None, "the main server writes the answer sheets");
    let signed = poll(exam, number, client, |sheets| {
        bar.set_message(format!("the main server has written {sheets} answer sheets"));
    })
    .await;
    bar.finish_and_clear();
    signed.inspect_err(|_| {
        output.warn(&format!("the approvals stand. To wait again, and write the folder: parikshactl exam close {exam} --out DIR"));
    })
}

async fn poll(
    exam: &str,
    number: usize,
    client: &Client,
    show: impl Fn(u64),
) -> Result<Vec<EditionRow>, Failure> {
    let (mut sheets, mut moved, mut heard) = (0, Instant::now(), Instant::now());
    while moved.elapsed() < STALL_MAX {
        let mut all = match list(exam, client).await {
            Err(Failure::Unreachable(_)) if heard.elapsed() < UNREACHABLE_MAX => Vec::new(),
            answer => answer.inspect(|_| heard = Instant::now())?,
        };
        all.truncate(number);
        // The edition is missing at a coordinator that has not applied the approval yet.
        match all
            .last()
            .filter(|_| all.len() == number)
            .map(|row| (row.stage, row.sheets))
        {
            Some((EditionStage::Signed, _)) => return Ok(all),
            Some((EditionStage::TakingBack, _)) => {
                return Err(Failure::conflict(format!(
                    "exam {exam} is taking its closing back; finish that first: parikshactl exam take-back {exam} DIR"
                )));
            }
            Some((EditionStage::Writing, now)) if now != sheets => (sheets, moved) = (now, Instant::now()),
            Some((EditionStage::Writing, _)) | None => {}
        }
        show(sheets);
        sleep(LOOK_EVERY).await;
    }
    Err(Failure::Other(format!(
        "the main server has written no answer sheet of exam {exam} for {} minutes; the leading machine's log says why",
        STALL_MAX.as_secs() / 60
    )))
}
