//! Releasing a paper with officers' key shares while the centre cannot be reached. A wrong try reveals nothing, and
//! tries are rate-limited.

use protocol::{
    ids::PaperRef,
    shares::{OFFICERS_MAX, Share},
};
use serde::{Deserialize, Serialize};

use super::{Caller, Error, Operation, Service};
use crate::{disk_work::disk_work, feed::Unlocking};

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct OpenPaperForm {
    /// Each officer's key share, written as words.
    pub shares: Vec<String>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct OpenPaperReply {
    /// The paper and its version, written like `1v1`.
    pub paper: String,
    pub already: bool,
}

impl Service {
    /// Releases `paper`, which is written like `1v1`, and logs which officers' key shares were used.
    pub async fn open_paper(
        &self,
        caller: &Caller,
        paper: &str,
        form: &OpenPaperForm,
    ) -> Result<OpenPaperReply, Error> {
        caller.refuse_test()?;
        self.admit(caller, Operation::OpenPaper)?;
        let paper: PaperRef = paper.parse().map_err(|_| {
            Error::Invalid("that does not name a paper's version; write for example 1v1".into())
        })?;
        let shares = shares_of(form).map_err(Error::Invalid)?;
        let numbers = numbers_of(&shares);
        let feed = self.deps.feed.clone();
        let unlocking = disk_work(move || feed.unlock(paper, &shares))
            .await
            .inspect_err(|error| {
                tracing::warn!(%paper, officers = %numbers, %error, "a paper was not opened by shares");
            })?;
        let already = matches!(unlocking, Unlocking::Already);
        if !already {
            let note =
                format!("paper {paper} was released at this exam server by the shares of officers {numbers}");
            tracing::warn!(%paper, officers = %numbers, "a paper was opened by officers' shares");
            self.note_for_node(caller, &note).await;
            if let Err(error) = self.deps.attempts.note_incident(&note, rand::random()).await {
                tracing::error!(%paper, %error, "the opening of a paper could not be noted in the log");
            }
        }
        Ok(OpenPaperReply {
            paper: paper.to_string(),
            already,
        })
    }
}

fn shares_of(form: &OpenPaperForm) -> Result<Vec<Share>, String> {
    if form.shares.len() > usize::from(OFFICERS_MAX) {
        return Err(format!("at most {OFFICERS_MAX} shares are taken"));
    }
    let read = (1..).zip(&form.shares);
    read.map(|(place, words)| {
        words
            .parse::<Share>()
            .map_err(|error| format!("share {place} of those given: {error}"))
    })
    .collect()
}

fn numbers_of(shares: &[Share]) -> String {
    let mut numbers: Vec<u8> = shares.iter().map(|share| share.number).collect();
    numbers.sort_unstable();
    numbers.dedup();
    let numbers: Vec<String> = numbers.iter().map(ToString::to_string).collect();
    numbers.join(", ")
}
