//! Asks for a fresh authenticator code before an act that cannot be undone, so that an unattended session is not
//! enough.

use state::{Command, SubjectCommand, access::AccessCommand};

use super::sign_in;
use crate::{Caller, ErrorKind, Remedy, Service, ServiceError, access::accounts};

impl Service {
    /// Checks the caller's authenticator code and marks it as used on all coordinators. A wrong code counts as a failed
    /// try. Callers without an authenticator app need no code.
    pub(crate) async fn require_fresh_code(
        &self,
        caller: &Caller,
        code: Option<&str>,
    ) -> Result<(), ServiceError> {
        let Caller::Person(profile) = caller else {
            return Ok(());
        };
        let account = accounts::find(self, &profile.name)?;
        let Some(secret) = sign_in::totp_secret(self, &account)? else {
            return Ok(());
        };
        let code = code.filter(|code| !code.trim().is_empty()).ok_or_else(|| {
            ServiceError::new(
                ErrorKind::CodeNeeded,
                "this needs a fresh code from your authenticator app",
            )
            .remedy(Remedy::GiveCode)
        })?;
        let name = profile.name.clone();
        let guess = self.begin_guess(caller, &name, Some(&account)).await?;
        let totp_step = sign_in::check_code(self, &account, secret, code)?;
        self.release_guess(caller, &guess).await;
        let command = Command::Subject(SubjectCommand::Access(AccessCommand::UseCode { name, totp_step }));
        self.propose(caller, command).await.map(drop)
    }
}
