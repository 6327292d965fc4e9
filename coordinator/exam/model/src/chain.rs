//! Checks that each edition of an exam's answer sheets continues the previous one. Both verifiers, for a closing's
//! folder and for a publication, use this, and each writes its own messages for the faults.

use std::collections::BTreeSet;

use protocol::{hash::Hash, ids::SittingId};

use crate::tree::Proof;

/// Checks an exam's editions in their order, from edition 1 on.
#[derive(Debug)]
pub struct Chain<'a> {
    exam: &'a str,
    key: &'a str,
    length: u32,
    last_root: Option<Hash>,
    closed: BTreeSet<SittingId>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ChainFault {
    /// Another key signed the edition.
    OtherKey,
    /// The right key signed the edition, but for another exam.
    OtherExam,
    /// The edition does not have the next number, or does not name the previous edition's root.
    NotNext,
    /// The edition closes a sitting that was closed already.
    ClosedAgain(SittingId),
}

impl<'a> Chain<'a> {
    /// Creates an empty chain for an exam's short name and the board's verifier key.
    pub fn new(exam: &'a str, key: &'a str) -> Self {
        Self {
            exam,
            key,
            length: 0,
            last_root: None,
            closed: BTreeSet::new(),
        }
    }

    /// Appends an edition and returns its faults. A faulty edition is appended too, so that later ones are checked against it.
    #[must_use]
    pub fn append(&mut self, proof: &Proof) -> Vec<ChainFault> {
        let (manifest, mut faults) = (&proof.manifest, Vec::new());
        self.length += 1;
        if manifest.key != self.key {
            faults.push(ChainFault::OtherKey);
        } else if manifest.exam != self.exam {
            faults.push(ChainFault::OtherExam);
        }
        if manifest.edition.number != self.length || manifest.previous != self.last_root {
            faults.push(ChainFault::NotNext);
        }
        let again = manifest.edition.sittings.intersection(&self.closed);
        faults.extend(again.copied().map(ChainFault::ClosedAgain));
        self.closed.extend(manifest.sittings.keys().copied());
        self.last_root = Some(proof.root);
        faults
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use protocol::{ids::KeyVersion, time::Instant};

    use super::*;
    use crate::edition::{ClosedSitting, Edition, FORMAT, Heads, Manifest};

    fn closing(number: u8) -> Proof {
        let sitting = SittingId(number.into());
        let closed = ClosedSitting {
            title: String::new(),
            paper: String::new(),
            sealed: Hash::ZERO,
            key_version: KeyVersion(1),
            key_hash: Hash::ZERO,
            attempts: 0,
        };
        let manifest = Manifest {
            format: FORMAT,
            exam: "tet".into(),
            title: String::new(),
            board: String::new(),
            edition: Edition {
                number: number.into(),
                at: Instant(5),
                by: String::new(),
                sittings: [sitting].into(),
                exception: None,
                heads: Heads::default(),
                audit_entries: 0,
                audit_hash: Hash::ZERO,
            },
            previous: (number > 1).then_some(Hash([number - 1; 32])),
            sheets: 0,
            sittings: [(sitting, closed)].into(),
            districts: BTreeMap::new(),
            key: "key".into(),
            undelivered: Vec::new(),
            outside_scope: Vec::new(),
            scale: None,
            differences: None,
        };
        Proof {
            manifest,
            manifest_line: Vec::new(),
            root: Hash([number; 32]),
        }
    }

    fn faults_of_second(change: impl FnOnce(&mut Manifest)) -> Vec<ChainFault> {
        let (mut chain, mut second) = (Chain::new("tet", "key"), closing(2));
        change(&mut second.manifest);
        let [first, faults, third] = [closing(1), second, closing(3)].map(|one| chain.append(&one));
        assert_eq!((first.len(), third.len()), (0, 0));
        faults
    }

    #[test]
    fn a_fault_is_reported_only_for_the_edition_that_has_it() {
        assert_eq!(faults_of_second(|_| ()).first(), None);
        assert_eq!(faults_of_second(|one| one.key.clear()), [ChainFault::OtherKey]);
        assert_eq!(faults_of_second(|one| one.exam.clear()), [ChainFault::OtherExam]);
        assert_eq!(faults_of_second(|one| one.previous = None), [ChainFault::NotNext]);
        assert_eq!(
            faults_of_second(|one| one.edition.number = 3),
            [ChainFault::NotNext]
        );
        assert_eq!(
            faults_of_second(|one| one.edition.sittings = [SittingId(1)].into()),
            [ChainFault::ClosedAgain(SittingId(1))]
        );
    }

    #[test]
    fn a_chain_begins_with_edition_1() {
        assert_eq!(
            Chain::new("tet", "key").append(&closing(2)),
            [ChainFault::NotNext]
        );
    }
}
