//! Calls an operation for which the centre may want a fresh code from the officer's authenticator app.

use ops_api::{
    Operation, access::accounts::Secret, close::closings::Confirmation, machines::one_pc::GetInstallation,
};
use serde::de::DeserializeOwned;

use super::login;
use crate::{client::Client, failure::Failure, output::Output};

const CODE_NEEDED: &str = "urn:pariksha:problem:code-needed";

/// Calls `request` with the `given` code, or prompts for one. A signed-in person is prompted before the call, so that
/// no refusal enters the audit log. A script's code is read only after the centre has demanded one.
pub(crate) async fn call<O>(
    request: impl Fn(Confirmation) -> O,
    given: Option<String>,
    client: &Client,
    output: &Output,
) -> Result<O::Output, Failure>
where
    O: Operation<Output: DeserializeOwned>,
{
    let has_app = client.is_signed_in()
        && !client
            .call(GetInstallation {})
            .await
            .is_ok_and(|one| one.approves_alone);
    let ask = || {
        has_app
            .then(|| output.ask(&format!("{}: ", login::CODE)))
            .flatten()
    };
    let code = given.or_else(ask).filter(|code| !code.is_empty()).map(Secret);
    let has_code = code.is_some();
    match output
        .spin("approving", client.call(request(Confirmation { code })))
        .await
    {
        Err(Failure::Refused(problem)) if !has_code && problem.kind == CODE_NEEDED => {
            let Ok(code) = login::ask(login::CODE) else {
                return Err(Failure::Refused(problem));
            };
            output
                .spin(
                    "approving",
                    client.call(request(Confirmation { code: Some(code) })),
                )
                .await
        }
        answer => answer,
    }
}
