//! Invitations for a district's own nodes and for coordinators. A token's secret is derived from the cluster key, the
//! machine's name and the token's end. So a repeated request can return the token that waits, though the state stores
//! only its hash.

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
        let known = service.centre.read(|state| {
            let (id, row) = state
                .nodes_at(district.into())
                .find(|(_, row)| row.name == name)?;
            Some((Newcomer::Node(id), row.contact.is_some()))
        });
        let waiting = known.and_then(|(node, _)| {
            service
                .centre
                .read(|state| waits_until(&service, state, node, name))
        });
        match (known, waiting) {
            (Some((node, true)), _) if self.body.keep => return Ok(joined(node)),
            (Some((node, false)), Some(expires)) if self.body.keep => {
                return token(&service, node, name, expires);
            }
            _ => {}
        }
        let newcomer = NewNewcomer::NewNode {
            name: name.to_owned(),
            district,
        };
        invite(&service, &caller, newcomer, name, waiting).await
    }
}

impl Handler for InviteCoordinator {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let host = self.host.map(|host| host.trim().to_lowercase());
        let (member, waiting, name) = service.centre.read(|state| {
            let member = state.coordinators().find(|(_, row)| {
                !row.removed && host.is_some() && host_of(&row.entry.link_address.to_lowercase()) == host
            });
            // A machine without a host gets a name that no later request can have.
            let name = format!(
                "\n{}",
                host.clone().unwrap_or_else(|| Hash(rand::random()).to_string())
            );
            let joined_max = state.coordinators().map(|(id, _)| id.0).max().unwrap_or_default();
            let waiting = (1..)
                .map(|id| (id, Newcomer::Coordinator(CoordinatorId(id))))
                .take_while(|(id, one)| *id <= joined_max || state.join(*one).is_some())
                .find_map(|(_, one)| Some((one, waits_until(&service, state, one, &name)?)));
            (member.map(|(id, _)| Newcomer::Coordinator(id)), waiting, name)
        });
        match (member, waiting) {
            (Some(member), _) => Ok(joined(member)),
            (None, Some((newcomer, expires))) => token(&service, newcomer, &name, expires),
            (None, None) => invite(&service, &caller, NewNewcomer::NewCoordinator, &name, None).await,
        }
    }
}

/// Derives the secret of the token for the machine `name`. A coordinator's name begins with a line break, which no
/// node's can have.
pub(super) fn secret(service: &Service, name: &str, expires: Instant) -> [u8; 16] {
    let mac = service.cluster_key.mac(
        "pariksha invitations of venues v1",
        &format!("{}\n{name}", expires.0),
    );
    std::array::from_fn(|index| mac.as_bytes()[index])
}

/// Returns when the token of `newcomer` expires, if it still works and [`secret`] gives it for `name`.
pub(super) fn waits_until(
    service: &Service,
    state: &State,
    newcomer: Newcomer,
    name: &str,
) -> Option<Instant> {
    let join = state.join(newcomer)?;
    let is_derived = join.secret_hash == JoinToken::secret_hash(&secret(service, name, join.expires));
    (is_derived && join.used_by.is_none() && service.now() <= join.expires).then_some(join.expires)
}

/// Makes a token. `replaced` is the end of the token that it cancels.
async fn invite(
    service: &Service,
    caller: &Caller,
    newcomer: NewNewcomer,
    name: &str,
    replaced: Option<Instant>,
) -> Result<JoinTokenMade, ServiceError> {
    let usual = service.now().plus_ms(TOKEN_LASTS.as_millis() as i64);
    // With the same end, the new token would be the old one.
    let expires = usual.plus_ms(i64::from(replaced == Some(usual)));
    let secret_hash = JoinToken::secret_hash(&secret(service, name, expires));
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
        ..token(service, newcomer, name, expires)?
    })
}

fn token(
    service: &Service,
    newcomer: Newcomer,
    name: &str,
    expires: Instant,
) -> Result<JoinTokenMade, ServiceError> {
    let token = JoinToken {
        newcomer,
        secret: secret(service, name, expires),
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
