//! Unwraps the key that a paper is sealed with, and makes the check value with which a node verifies that key.

use protocol::{feed::KeyCheck, ids::PaperRef, shares};
use state::{Command, Outcome, shares::Dealing};

use crate::{
    keys::cluster_key::{ClusterKey, Secret},
    raft::{Centre, ProposeError},
};

#[derive(Debug, thiserror::Error)]
pub enum KeyError {
    #[error("there is no paper {0}")]
    Unknown(PaperRef),
    #[error("the key of paper {0} does not open here: is the file cluster.key this main server's?")]
    Closed(PaperRef),
}

/// Unwraps a paper's key. It must leave the centre only as the paper's release, or as officers' key shares.
pub fn paper_key(centre: &Centre, cluster_key: &ClusterKey, paper: PaperRef) -> Result<[u8; 32], KeyError> {
    let wrapped = centre.read(|state| state.paper(paper).map(|row| row.wrapped_key.clone()));
    let wrapped = wrapped.ok_or(KeyError::Unknown(paper))?;
    let key = cluster_key.unwrap(Secret::Paper(paper), &wrapped);
    let key = key.map_err(|_| KeyError::Closed(paper))?;
    key.try_into().map_err(|_| KeyError::Closed(paper))
}

/// Proposes the check value by which nodes verify a paper's key, for a paper that has none yet.
pub async fn make_check(centre: &Centre, key: &[u8; 32], paper: PaperRef) -> Result<Outcome, ProposeError> {
    let check = KeyCheck {
        paper,
        commitment: shares::commitment(paper, key),
    };
    centre.propose("coordinator", Command::SetCheck(check)).await
}

/// Computes all key shares of a dealing (one split of a paper's key among officers). The result is the same at every
/// coordinator and on every call. The caller must hand out at most one share.
///
/// A centre that was restored from a backup reuses a dealing's number, so the polynomial also depends on the dealing's
/// time and holders.
pub fn shares_of(
    cluster_key: &ClusterKey,
    key: &[u8; 32],
    paper: PaperRef,
    dealing: &Dealing,
) -> Result<Vec<shares::Share>, shares::SharesError> {
    let names: Vec<&str> = dealing.holders.iter().map(|one| one.name.as_str()).collect();
    let (number, at, need) = (dealing.number, dealing.at.0, dealing.need);
    let identity = format!("{paper} {number} {at} {need}\n{}", names.join("\n"));
    let derive = |power: u8| -> [u8; 32] {
        let message = format!("{power} {identity}");
        cluster_key.mac("pariksha shares v1", &message).into()
    };
    // The polynomial's constant term is the key, so `derive(0)` is free to provide the tag that tells dealings apart.
    // Every share carries that tag.
    let [high, low, ..] = derive(0);
    let coefficients: Vec<[u8; 32]> = (1..need).map(derive).collect();
    let count = u8::try_from(names.len()).unwrap_or(u8::MAX);
    shares::deal(key, paper, count, u16::from_be_bytes([high, low]), &coefficients)
}
