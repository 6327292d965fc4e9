//! The steps of every approval at the terminal, the first officer's and the second's: preview, confirmation, approval.

use ops_api::{Decided, Operation, access::approvals::ActPreview, close::closings::Confirmation};
use serde::{Serialize, de::DeserializeOwned};

use super::fresh_code;
use crate::{client::Client, failure::Failure, outline, output::Output};

/// An approval as `--json` prints it.
#[derive(Serialize)]
pub(crate) struct Approved<Preview> {
    #[serde(flatten)]
    pub(crate) decided: Decided,
    /// The preview that the officer agreed to.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) preview: Option<Preview>,
}

pub(crate) struct Approver<'a> {
    client: &'a Client,
    output: &'a Output,
    is_dry_run: bool,
    is_confirmed: bool,
}

impl<'a> Approver<'a> {
    pub(crate) fn new(client: &'a Client, output: &'a Output) -> Self {
        Self {
            client,
            output,
            is_dry_run: false,
            is_confirmed: false,
        }
    }

    /// Applies `--dry-run`: the command prints the preview as its result, and approves nothing.
    pub(crate) fn dry_run(self, is_dry_run: bool) -> Self {
        Self { is_dry_run, ..self }
    }

    /// Applies `--yes`, which shows the preview without asking for confirmation.
    pub(crate) fn yes(self, is_confirmed: bool) -> Self {
        Self { is_confirmed, ..self }
    }

    /// Fetches a preview, shows it, and asks `question`. Returns the preview that the officer agreed to, or `None`
    /// after a dry run.
    pub(crate) async fn review<P>(
        &self,
        request: impl Operation<Output = P>,
        question: &str,
    ) -> Result<Option<P>, Failure>
    where
        P: DeserializeOwned + Clone + Into<ActPreview>,
    {
        let preview = self.fetch(request).await?;
        let shown: ActPreview = preview.clone().into();
        if self.is_dry_run {
            self.output.note("this was a dry run: nothing was approved");
            outline::show(&shown, &outline::act(&shown), self.output)?;
            return Ok(None);
        }
        self.show(&shown)?;
        // An action that changes nothing needs no confirmation. The centre's response will explain why nothing changed.
        if !shown.changes_nothing() {
            self.confirm(question)?;
        }
        Ok(Some(preview))
    }

    /// Calls an operation that computes a preview. It shows a spinner, because the centre may have to read every
    /// attempt.
    pub(crate) async fn fetch<P: DeserializeOwned>(
        &self,
        request: impl Operation<Output = P>,
    ) -> Result<P, Failure> {
        self.output
            .spin("working out what it would do", self.client.call(request))
            .await
    }

    /// Shows a preview. Fails if it says that the action is not possible now.
    pub(crate) fn show(&self, preview: &ActPreview) -> Result<(), Failure> {
        outline::note(&outline::act(preview), self.output);
        preview
            .obstacle()
            .map_or(Ok(()), |why| Err(Failure::conflict(why)))
    }

    /// Asks `question` unless `--yes` was given, and fails if the user declines.
    pub(crate) fn confirm(&self, question: &str) -> Result<(), Failure> {
        if self.is_confirmed || self.output.agreed(question) {
            return Ok(());
        }
        Err(Failure::Other("nothing was approved".into()))
    }

    pub(crate) async fn approve<T: DeserializeOwned>(
        &self,
        request: impl Operation<Output = T>,
    ) -> Result<T, Failure> {
        self.output.spin("approving", self.client.call(request)).await
    }

    /// Approves with a fresh authenticator code. If one is needed and `given` is `None`, it prompts for it.
    pub(crate) async fn approve_with_code<O>(
        &self,
        request: impl Fn(Confirmation) -> O,
        given: Option<String>,
    ) -> Result<O::Output, Failure>
    where
        O: Operation<Output: DeserializeOwned>,
    {
        fresh_code::call(request, given, self.client, self.output).await
    }
}
