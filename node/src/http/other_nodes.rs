//! Redirects candidates when this node's disk is full or it is overloaded. A 507 or 503 lists the site's other nodes,
//! the least loaded first, so that a client can fail over without another request.

use std::cmp::Reverse;

use axum::response::Response;

use super::{
    backend::Backend,
    problem::{Extensions, Problem},
};
use crate::{feed::Catalogue, peers::gossip::MemberView};

/// Returns the other nodes' URLs. Nodes that gossip reports as up come first, ordered by queue length and then by open
/// attempts.
fn least_loaded(catalogue: &Catalogue, own: protocol::ids::NodeId, members: &[MemberView]) -> Vec<String> {
    let mut peers = catalogue.peers_of(own);
    peers.sort_by_key(|entry| {
        let member = members.iter().find(|member| member.node == entry.id);
        let load = member
            .and_then(|member| member.vitals)
            .map_or((u32::MAX, u32::MAX), |vitals| {
                (vitals.queue, vitals.open_attempts)
            });
        (Reverse(member.is_some_and(|member| member.up)), load, entry.id)
    });
    peers
        .into_iter()
        .map(|entry| entry.candidate_url.clone())
        .collect()
}

/// Converts `problem` into a response, and adds the other nodes' URLs if it sends the client away (507 or 503).
pub(super) fn refuse(backend: &Backend, problem: Problem) -> Response {
    if !problem.sends_away() {
        return problem.to_response();
    }
    let own = backend.attempts().table().own();
    let nodes = least_loaded(&backend.feed().catalogue(), own, &backend.gossip().members());
    problem
        .with(&Extensions {
            nodes: Some(nodes),
            ..Extensions::default()
        })
        .to_response()
}
