//! Who is calling, and what they may do. Tokens are compared in constant time with the hashes in the state.

use link::Identity;
use ops_api::{Permission, officer_secret::token_hash};
use protocol::hash::Hash;

use super::{ErrorKind, Remedy, Service, ServiceError};

/// A longer token is not one of ours and is not hashed.
const TOKEN_BYTES_MAX: usize = 256;

/// The secrets that came with a request.
#[derive(Clone, Copy)]
pub(crate) struct Credentials<'a> {
    /// The operators' token, or [`host_token`].
    pub(crate) token: Option<&'a str>,
    pub(crate) officer_token: Option<&'a str>,
}

/// Somebody whose credentials were checked.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Caller {
    Anonymous,
    /// Has the operators' token.
    Operator,
    /// Has the operators' token, and that of the officer with this name.
    Officer(String),
    /// Can read this coordinator's private key.
    Host,
}

/// The token of the commands on a coordinator's own machine. Who can read its private key can read all its data anyway, so no `ops.json`
/// need lie there.
pub(crate) fn host_token(identity: &Identity) -> String {
    let key = identity.key().to_pem();
    hex::encode(blake3::derive_key("pariksha own token v1", key.as_bytes()))
}

impl Caller {
    /// Refuses a caller who lacks the permission. The state counts the officers' approvals.
    pub(super) fn require(&self, permission: Permission) -> Result<(), ServiceError> {
        let is_permitted = match permission {
            Permission::Anyone => true,
            Permission::Operator | Permission::Officers => matches!(self, Self::Operator | Self::Officer(_)),
            Permission::Host => *self == Self::Host,
        };
        if is_permitted {
            Ok(())
        } else {
            Err(denied(permission))
        }
    }

    pub(super) fn officer(&self) -> Option<&str> {
        match self {
            Self::Officer(name) => Some(name),
            Self::Anonymous | Self::Operator | Self::Host => None,
        }
    }

    /// Who stands in the audit log for a change.
    pub(super) fn audit_name(&self) -> String {
        match self {
            Self::Anonymous => "anonymous".to_owned(),
            Self::Operator => "ops".to_owned(),
            Self::Officer(name) => format!("officer {name}"),
            Self::Host => "host".to_owned(),
        }
    }
}

impl Service {
    /// Checks those credentials that the permission asks for, and ignores others.
    pub(crate) fn authenticate(
        &self,
        credentials: Credentials,
        permission: Permission,
    ) -> Result<Caller, ServiceError> {
        let token = credentials.token.filter(|token| token.len() <= TOKEN_BYTES_MAX);
        let require_token = |expected: &Hash| match token {
            Some(token) if is_token(token, expected) => Ok(()),
            _ => Err(denied(permission)),
        };
        match permission {
            Permission::Anyone => Ok(Caller::Anonymous),
            Permission::Host => {
                require_token(&token_hash(&host_token(&self.certificates.endpoint.identity())))?;
                Ok(Caller::Host)
            }
            Permission::Operator | Permission::Officers => {
                let expected = self.centre.read(|state| Some(state.cluster()?.ops_token_hash));
                let expected = expected.ok_or_else(|| {
                    ServiceError::unavailable("this coordinator does not know its cluster yet")
                })?;
                require_token(&expected)?;
                if self.centre.was_removed(self.centre.id()) {
                    let message =
                        "this coordinator was removed from the cluster: ask another, and stop this one";
                    return Err(ServiceError::new(ErrorKind::Removed, message));
                }
                match credentials.officer_token {
                    Some(token) if permission == Permission::Officers => self.officer_with(token),
                    _ => Ok(Caller::Operator),
                }
            }
        }
    }

    fn officer_with(&self, token: &str) -> Result<Caller, ServiceError> {
        // Every officer's hash is compared, so that the time taken tells nothing.
        let name = self.centre.read(|state| {
            let active = state.officers().filter(|row| !row.is_removed);
            active.fold(None, |found, row| {
                is_token(token, &row.token_hash)
                    .then(|| row.name.clone())
                    .or(found)
            })
        });
        name.map(Caller::Officer).ok_or_else(|| {
            ServiceError::new(
                ErrorKind::OfficerTokenInvalid,
                "this is not an active officer's token",
            )
            .remedy(Remedy::ListOfficers)
        })
    }
}

fn denied(permission: Permission) -> ServiceError {
    if permission == Permission::Host {
        ServiceError::new(
            ErrorKind::TokenInvalid,
            "this is for the coordinator's own commands on its machine alone",
        )
    } else {
        ServiceError::new(
            ErrorKind::TokenInvalid,
            "this needs the operators' token of this cluster",
        )
        .remedy(Remedy::GiveToken)
    }
}

/// blake3's own comparison is constant-time.
fn is_token(token: &str, expected: &Hash) -> bool {
    blake3::Hash::from(token_hash(token).0) == blake3::Hash::from(expected.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_token_itself_opens() {
        let hash = token_hash("pko1-abc");
        assert!(is_token("pko1-abc", &hash));
        assert!(!is_token("pko1-abd", &hash));
        assert!(!is_token("", &hash));
    }

    #[test]
    fn neither_the_operators_token_nor_the_hosts_opens_what_the_other_does() {
        let permissions = [
            Permission::Anyone,
            Permission::Operator,
            Permission::Officers,
            Permission::Host,
        ];
        let permitted = |caller: Caller| permissions.map(|permission| caller.require(permission).is_ok());
        assert_eq!(permitted(Caller::Anonymous), [true, false, false, false]);
        assert_eq!(permitted(Caller::Operator), [true, true, true, false]);
        assert_eq!(
            permitted(Caller::Officer("Asha".into())),
            [true, true, true, false]
        );
        assert_eq!(permitted(Caller::Host), [true, false, false, true]);
    }
}
