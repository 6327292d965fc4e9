//! Answers probes. Anybody may learn the time and the version, and the holder of a join token also learns whether it is
//! still usable. A probe changes nothing.

use link::FramedStream;
use protocol::{
    hash::Hash,
    wire::{
        join::Newcomer,
        probe::{GoodToken, Probe, ProbeAnswer},
    },
};
use state::{Rejection, State};

use super::{Gateway, ServeError};

impl Gateway {
    pub(super) async fn answer_probe(&self, mut stream: FramedStream) -> Result<(), ServeError> {
        let probe: Probe = stream.recv_message().await?.ok_or(ServeError::Nothing)?;
        let token = probe
            .token
            .map(|token| self.inner.centre.read(|state| self.judge(state, token)));
        let answer = ProbeAnswer {
            now: self.now(),
            version: env!("CARGO_PKG_VERSION").to_owned(),
            token: token.map(|token| token.map_err(|why| why.to_string())),
        };
        stream.send_message(&answer).await?;
        Ok(stream.finish()?)
    }

    fn judge(
        &self,
        state: &State,
        (newcomer, secret_hash): (Newcomer, Hash),
    ) -> Result<GoodToken, Rejection> {
        // blake3's own comparison is constant-time.
        let is_its = |held: Hash| blake3::Hash::from(held.0) == blake3::Hash::from(secret_hash.0);
        let join = state.join(newcomer).filter(|join| is_its(join.secret_hash));
        let join = join.ok_or(Rejection::JoinUnknown)?;
        if join.used_by.is_some() {
            return Err(Rejection::JoinUsed);
        }
        if self.now() > join.expires {
            return Err(Rejection::JoinExpired);
        }
        Ok(match newcomer {
            Newcomer::Node(id) => GoodToken {
                whose: state
                    .member_node(id)
                    .map_or_else(|| format!("node {id}"), |row| row.name.clone()),
                key_check: None,
            },
            Newcomer::Coordinator(id) => GoodToken {
                whose: format!("coordinator {id}"),
                key_check: Some(self.inner.cluster_key.check_value()),
            },
        })
    }
}
