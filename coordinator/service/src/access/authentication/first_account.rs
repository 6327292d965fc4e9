//! The one-time link with which the only officer of a one-PC installation creates their account.

use ops_api::{
    access::accounts::{Profile, Secret},
    machines::one_pc::{FirstLink, GetFirstLink, MakeFirstAccount},
};
use protocol::role::Role;
use state::{Command, Credentials, SubjectCommand, one_pc::OnePcCommand};

use super::{sign_in, strength};
use crate::{Caller, ErrorKind, Handler, Service, ServiceError, access::accounts};

/// The length of the link's code. 96 bits are too many to guess, and few enough to type at another computer.
const CODE_BYTES: usize = 12;

impl Handler for GetFirstLink {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let code = code(&service).filter(|_| caller == Caller::Operator);
        Ok(FirstLink {
            path: code.map(|code| Secret(format!("/first?code={code}"))),
        })
    }
}

impl Handler for MakeFirstAccount {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let form = self.body;
        let hash = |text: &str| blake3::hash(text.as_bytes());
        if code(&service).is_none_or(|code| hash(&code) != hash(&form.code.0)) {
            return Err(ServiceError::new(
                ErrorKind::SignInRefused,
                "this link is wrong, or was used already; sign in, or open the link that `pariksha serve` prints",
            ));
        }
        strength::check(&form.password.0, &form.name)?;
        let profile = Profile {
            name: form.name,
            phone: String::new(),
            roles: [Role::Officer, Role::Engineer].into(),
            districts: Vec::new(),
            examiner: false,
        };
        let profile = accounts::stored(&service, profile)?;
        let credentials = Credentials {
            password_hash: sign_in::hash_password(&service, form.password).await?,
            wrapped_totp: None,
        };
        let command = SubjectCommand::OnePc(OnePcCommand::MakeFirstAccount(profile.clone(), credentials));
        service
            .propose(&Caller::Person(profile.clone()), Command::Subject(command))
            .await?;
        let account = service
            .wait_until_applied(|state| state.account(&profile.name).ok().cloned())
            .await?;
        service.note_own_place(&caller, &account).await;
        Ok(sign_in::session(&service, &account))
    }
}

/// Derives the link's code, or returns `None` if no first account is awaited. The MAC covers the number of former
/// officers, so a used link stays invalid after its account is removed.
fn code(service: &Service) -> Option<String> {
    let former = service
        .centre
        .read(|state| state.awaits_first_account().then(|| state.officers().count()))?;
    let mac = service
        .cluster_key
        .mac("pariksha first account v1", &former.to_string());
    Some(hex::encode(&mac.as_bytes()[..CODE_BYTES]))
}
