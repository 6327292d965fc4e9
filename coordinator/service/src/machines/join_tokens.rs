//! Invitations for a district's own nodes and for coordinators. A token's secret is derived from the cluster key, its
//! label and its end. So a repeated request can return the token that waits, though the state stores only its hash.

use std::time::Duration;

use cluster::keys::authority::host_of;
use ops_api::{
    JoinTokenMade,
    machines::members::{InviteCoordinator, InviteNode},
};
use protocol::{
    hash::Hash,
    ids::CoordinatorId,
    time::Instant,
    wire::join::{JoinToken, Newcomer},
};
use state::{Command, NewNewcomer, Outcome, State};

use super::{ca, districts};
use crate::{Caller, Handler, Service, ServiceError};

/// The lifetime of a join token. It leaves time to travel to the district.
const TOKEN_LASTS: Duration = Duration::from_hours(7 * 24);

impl Handler for InviteNode {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (district, name) = (
            districts::find(&service, &self.body.district)?,
            self.body.name.trim(),
        );
        let label = label(&caller, "node", name);
        let known = service.centre.read(|state| {
            let (id, row) = state
                .nodes_at(district.into())
                .find(|(_, row)| row.name == name)?;
            let node = Newcomer::Node(id);
            Some((
                node,
                row.contact.is_some(),
                waits_until(&service, state, node, &label),
            ))
        });
        match known.filter(|_| self.body.keep) {
            Some((node, true, _)) => Ok(joined(node)),
            Some((node, false, Some(expires))) => token(&service, node, &label, expires),
            Some((_, false, None)) | None => {
                let newcomer = NewNewcomer::NewNode {
                    name: name.to_owned(),
                    district,
                };
                invite(
                    &service,
                    &caller,
                    newcomer,
                    &label,
                    known.and_then(|(.., expires)| expires),
                )
                .await
            }
        }
    }
}

impl Handler for InviteCoordinator {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let host = self.host.map(|host| host.trim().to_lowercase());
        // A machine without a host gets a label that no later request can have.
        let name = host.clone().unwrap_or_else(|| Hash(rand::random()).to_string());
        let label = label(&caller, "coordinator", &name);
        let (member, waiting) = service.centre.read(|state| {
            let member = state.coordinators().find(|(_, row)| {
                !row.removed && host.is_some() && host_of(&row.entry.link_address.to_lowercase()) == host
            });
            let joined_max = state.coordinators().map(|(id, _)| id.0).max().unwrap_or_default();
            let waiting = (1..=u64::MAX)
                .map(|id| (id, Newcomer::Coordinator(CoordinatorId(id))))
                .take_while(|(id, one)| *id <= joined_max || state.join(*one).is_some())
                .find_map(|(_, one)| Some((one, waits_until(&service, state, one, &label)?)));
            (member.map(|(id, _)| Newcomer::Coordinator(id)), waiting)
        });
        match (member, waiting) {
            (Some(member), _) => Ok(joined(member)),
            (None, Some((newcomer, expires))) => token(&service, newcomer, &label, expires),
            (None, None) => invite(&service, &caller, NewNewcomer::NewCoordinator, &label, None).await,
        }
    }
}

/// Returns what a token's secret is derived from. It includes the caller, so that only the person whom the audit log
/// names gets a token again. A venue's token has its node's name as its label, which never has a line break.
fn label(caller: &Caller, kind: &str, name: &str) -> String {
    format!("{kind}\n{}\n{name}", caller.audit_name())
}

pub(super) fn secret(service: &Service, label: &str, expires: Instant) -> [u8; 16] {
    let mac = service.cluster_key.mac(
        "pariksha invitations of venues v1",
        &format!("{}\n{label}", expires.0),
    );
    std::array::from_fn(|index| mac.as_bytes()[index])
}

/// Returns when the token of `newcomer` expires, if it still works and [`secret`] gives it for `label`.
pub(super) fn waits_until(
    service: &Service,
    state: &State,
    newcomer: Newcomer,
    label: &str,
) -> Option<Instant> {
    let join = state.join(newcomer)?;
    let is_derived = join.secret_hash == JoinToken::secret_hash(&secret(service, label, join.expires));
    (is_derived && join.used_by.is_none() && service.now() <= join.expires).then_some(join.expires)
}

/// Makes a token. `replaced` is the end of the token that it cancels.
async fn invite(
    service: &Service,
    caller: &Caller,
    newcomer: NewNewcomer,
    label: &str,
    replaced: Option<Instant>,
) -> Result<JoinTokenMade, ServiceError> {
    let usual = service.now().plus_ms(TOKEN_LASTS.as_millis() as i64);
    // With the same end, the new token would be the old one.
    let expires = usual.plus_ms(i64::from(replaced == Some(usual)));
    let secret_hash = JoinToken::secret_hash(&secret(service, label, expires));
    let command = Command::MakeJoin {
        newcomer,
        secret_hash,
        expires,
    };
    let Outcome::Join(newcomer) = service.propose(caller, command).await? else {
        return Err(ServiceError::fault(
            "making a join token gave an unexpected answer",
        ));
    };
    // A repeated request must find this token.
    service
        .wait_until_applied(|state| {
            state
                .join(newcomer)
                .filter(|join| join.secret_hash == secret_hash)
                .map(drop)
        })
        .await?;
    Ok(JoinTokenMade {
        changed: true,
        ..token(service, newcomer, label, expires)?
    })
}

fn token(
    service: &Service,
    newcomer: Newcomer,
    label: &str,
    expires: Instant,
) -> Result<JoinTokenMade, ServiceError> {
    let token = JoinToken {
        newcomer,
        secret: secret(service, label, expires),
        ca_fingerprint: Hash(*ca::held(service)?.1.fingerprint().as_bytes()),
    };
    Ok(JoinTokenMade {
        token: token.to_string(),
        expires: expires.0,
        ..joined(newcomer)
    })
}

/// Returns the reply for a machine that needs no token.
fn joined(member: Newcomer) -> JoinTokenMade {
    let id = match member {
        Newcomer::Node(id) => u64::from(id.0),
        Newcomer::Coordinator(id) => id.0,
    };
    JoinTokenMade {
        token: String::new(),
        id,
        expires: 0,
        changed: false,
    }
}
