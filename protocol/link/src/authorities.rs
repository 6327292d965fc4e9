//! Whom a member trusts: what stands in `ca.crt` (`docs/decisions/0021`).
//!
//! At first that is one CA. When it is replaced there are three certificates: the new CA, its *handover* (the same key, signed by the
//! CA before), and the CA before. Whoever knows only the old CA accepts the new one's certificates by the handover, so machines may
//! change in any order. When all have, the third is dropped.

use std::time::SystemTime;

use rustls_pki_types::{CertificateDer, UnixTime};
use webpki::anchor_from_trusted_cert;

use crate::certificate::{self, CertificateError, Usage};
use crate::fingerprint::Fingerprint;
use crate::validity::Validity;

/// Where the handover stands; what follows it is the CA before.
const HANDOVER: usize = 1;

/// The CAs of a cluster, the one that issues first.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Authorities {
    certificates: Vec<CertificateDer<'static>>,
    validity: Validity,
    pem: String,
}

// === impl Authorities ===

impl Authorities {
    /// Parses the certificates of a `ca.crt`, and keeps its text.
    pub fn from_pem(pem: &str) -> Result<Self, CertificateError> {
        Ok(Self {
            validity: certificate::validity_of(pem)?,
            certificates: certificate::all_from_pem(pem)?,
            pem: pem.to_owned(),
        })
    }

    /// As they were read.
    pub fn pem(&self) -> &str {
        &self.pem
    }

    /// That of the CA that issues: what a join token carries.
    pub fn fingerprint(&self) -> Fingerprint {
        Fingerprint::of(self.issuing())
    }

    /// The CA that issues alone, in PEM: what the halls' browsers are given.
    pub fn issuing_pem(&self) -> String {
        certificate::to_pem(self.issuing())
    }

    /// From when until when the CA that issues is good.
    pub fn validity(&self) -> Validity {
        self.validity
    }

    /// Whether the CA before is still trusted.
    pub fn overlap(&self) -> bool {
        self.certificates.len() > HANDOVER + 1
    }

    /// The same without the CA before, in PEM.
    pub fn without_former(&self) -> String {
        let kept = self.certificates.iter().take(HANDOVER + 1);
        kept.map(certificate::to_pem).collect()
    }

    /// Whether these came after the others. A coordinator that lags behind tells of earlier ones, which nobody must go back to.
    pub fn are_later_than(&self, others: &Self) -> bool {
        let step = |of: &Self| (of.validity.not_before, !of.overlap());
        step(self) > step(others)
    }

    /// Which of them issued the first certificate of a PEM text, whether or not that is good now.
    pub fn issuer_of(&self, pem: &str) -> Option<Fingerprint> {
        let held = certificate::from_pem(pem).ok()?;
        let at = certificate::while_good(&held).ok()?;
        let mut each = self.certificates.chunks(1);
        each.find(|one| certificate::verify(&held, &[], one, Usage::Server, at).is_ok())
            .map(|one| Fingerprint::of(&one[0]))
    }

    /// Whether a certificate needs no renewal: it is of the CA that issues, and in the first third of its time.
    pub fn is_fresh(&self, pem: &str, now: SystemTime) -> bool {
        self.issuer_of(pem) == Some(self.fingerprint())
            && certificate::validity_of(pem).is_ok_and(|held| !held.needs_renewal(now))
    }

    /// What an HTTPS server shows with a certificate of the CA that issues, in PEM.
    pub fn https_chain(&self, leaf_pem: &str) -> String {
        let above = self.certificates.get(HANDOVER).unwrap_or(self.issuing());
        format!("{}\n{}", leaf_pem.trim_end(), certificate::to_pem(above))
    }

    /// What a tool should trust that trusts `held_pem` now, where that is something else. Other people's CAs stay.
    pub fn in_place_of(&self, held_pem: &str) -> Option<String> {
        let subject = |one| anchor_from_trusted_cert(one).ok().map(|anchor| anchor.subject);
        let held = certificate::all_from_pem(held_pem).ok()?;
        let (ours, others): (Vec<_>, Vec<_>) = held
            .iter()
            .partition(|one| subject(*one) == subject(self.issuing()));
        let [ours, others]: [String; 2] =
            [ours, others].map(|part| part.into_iter().map(certificate::to_pem).collect());
        self.are_later_than(&Self::from_pem(&ours).ok()?)
            .then(|| format!("{}{others}", self.pem))
    }

    /// Checks that these may take the place of `held`: the CA that issues has signed `leaf`, which is good under `held` too, and no
    /// further key came with it.
    pub(crate) fn check_succession(
        &self,
        held: &Self,
        leaf: &CertificateDer<'_>,
    ) -> Result<(), CertificateError> {
        let at = certificate::while_good(leaf)?;
        held.verify(leaf, &self.certificates, Usage::Client, at)?;
        let issuing = &self.certificates[..1];
        certificate::verify(leaf, &[], issuing, Usage::Client, at)?;
        let key = |one| {
            anchor_from_trusted_cert(one)
                .ok()
                .map(|anchor| anchor.subject_public_key_info)
        };
        let known: Vec<_> = held.certificates.iter().chain(issuing).map(key).collect();
        if self.certificates.iter().all(|one| known.contains(&key(one))) {
            Ok(())
        } else {
            Err(CertificateError::NotUnderAuthority(webpki::Error::UnknownIssuer))
        }
    }

    pub(crate) fn verify(
        &self,
        certificate: &CertificateDer<'_>,
        shown_with: &[CertificateDer<'_>],
        usage: Usage,
        at: UnixTime,
    ) -> Result<(), CertificateError> {
        certificate::verify(certificate, shown_with, &self.certificates, usage, at)
    }

    pub(crate) fn issuing(&self) -> &CertificateDer<'static> {
        &self.certificates[0]
    }

    pub(crate) fn certificates(&self) -> &[CertificateDer<'static>] {
        &self.certificates
    }
}
