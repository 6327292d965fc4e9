//! Authorisation on the operator port. Commands are accepted only from a program on this machine that runs as the
//! node's own user or as root. There is no sign-in.

use std::net::{IpAddr, SocketAddr};

use axum::{
    extract::{ConnectInfo, Request, State},
    http::{HeaderMap, StatusCode, header::ORIGIN},
    middleware::Next,
    response::Response,
};
use daemon::local_user;

use super::plain_text;
use crate::{disk_work::disk_work, service::Caller};

/// Middleware that returns 403 unless the request comes from a local program of the node's user or root. It marks an
/// accepted request as [`Caller::Operator`].
pub(super) async fn require_operator(
    State(own): State<SocketAddr>,
    ConnectInfo(from): ConnectInfo<SocketAddr>,
    mut request: Request,
    next: Next,
) -> Response {
    let may_ask = match refusal(from.ip(), own.ip(), request.headers()) {
        Some(sentence) => Err(sentence.to_owned()),
        None => disk_work(move || is_own_user(from, own.port())).await,
    };
    if let Err(sentence) = may_ask {
        return plain_text(StatusCode::FORBIDDEN, &sentence);
    }
    request.extensions_mut().insert(Caller::Operator);
    next.run(request).await
}

/// Returns the reason to refuse a command that comes from another machine (such as a device in the hall) or from a web
/// page (it has an `Origin` header). A request from loopback or from `own`, the port's own address, counts as local.
pub(super) fn refusal(from: IpAddr, own: IpAddr, headers: &HeaderMap) -> Option<&'static str> {
    let from = from.to_canonical();
    if !from.is_loopback() && from != own.to_canonical() {
        Some("this is taken from the exam server's own machine alone: give the command there")
    } else if headers.contains_key(ORIGIN) {
        Some("this is for the commands of pariksha-node alone")
    } else {
        None
    }
}

/// Checks that the local connection belongs to the node's own user or root. Every user of this machine can connect, but
/// only one who may read the node's data may give commands or export logs.
fn is_own_user(from: SocketAddr, port: u16) -> Result<(), String> {
    match local_user::of_connection(from, port) {
        Ok(Some(user)) if local_user::is_trusted(user) => Ok(()),
        Ok(_) => {
            let own = local_user::own_name();
            Err(format!(
                "only {own}, as whom this exam server runs, may do this, or root: put `sudo -u {own}` before the command"
            ))
        }
        Err(error) => {
            tracing::error!(%error, "it cannot be told which user gives a command");
            Err("the exam server cannot tell which user gives this command: see its log".to_owned())
        }
    }
}
