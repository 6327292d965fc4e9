//! The CAs that a member trusts: the contents of `ca.crt` (`docs/decisions/0021`).
//!
//! At first the file has one CA. While the CA is being replaced it has three certificates: the new CA, its *handover*
//! certificate (the new CA's key, signed by the previous CA), and the previous CA. A machine that knows only the
//! previous CA accepts the new CA's certificates through the handover, so machines may switch in any order. Once all
//! have switched, the previous CA is dropped.

use std::time::SystemTime;

use rustls_pki_types::{CertificateDer, UnixTime};
use webpki::anchor_from_trusted_cert;

use crate::certificate::{self, CertificateError, Usage};
use crate::fingerprint::Fingerprint;
use crate::validity::Validity;

/// The index of the handover certificate in `ca.crt`. The previous CA follows it.
const HANDOVER: usize = 1;

/// The CA certificates of a cluster. The first is the issuing CA.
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

    pub fn pem(&self) -> &str {
        &self.pem
    }

    /// Returns the fingerprint of the issuing CA, which a join token carries.
    pub fn fingerprint(&self) -> Fingerprint {
        Fingerprint::of(self.issuing())
    }

    /// Returns the name that the cluster was founded with.
    pub fn cluster_name(&self) -> Option<String> {
        let name = certificate::common_name(self.issuing())?;
        name.strip_prefix(certificate::AUTHORITY_PREFIX)
            .map(str::to_owned)
    }

    /// Returns only the issuing CA's certificate, in PEM.
    pub fn issuing_pem(&self) -> String {
        certificate::to_pem(self.issuing())
    }

    /// Returns the validity period of the issuing CA.
    pub fn validity(&self) -> Validity {
        self.validity
    }

    /// Returns whether the previous CA is still trusted.
    pub fn overlap(&self) -> bool {
        self.certificates.len() > HANDOVER + 1
    }

    /// Returns the certificates in PEM, without the previous CA.
    pub fn without_former(&self) -> String {
        let kept = self.certificates.iter().take(HANDOVER + 1);
        kept.map(certificate::to_pem).collect()
    }

    /// Returns whether `self` is newer than `others`: its issuing CA is newer, or it has since dropped the previous CA.
    /// A lagging coordinator may report an older set, and a member must never revert to it.
    pub fn are_later_than(&self, others: &Self) -> bool {
        let step = |of: &Self| (of.validity.not_before, !of.overlap());
        step(self) > step(others)
    }

    /// Returns the fingerprint of the CA that issued the first certificate in `pem`, even if that certificate has
    /// expired. Returns `None` if none of these CAs issued it.
    pub fn issuer_of(&self, pem: &str) -> Option<Fingerprint> {
        let held = certificate::from_pem(pem).ok()?;
        let at = certificate::time_within_validity(&held).ok()?;
        let mut each = self.certificates.chunks(1);
        each.find(|one| certificate::verify(&held, &[], one, Usage::Server, at).is_ok())
            .map(|one| Fingerprint::of(&one[0]))
    }

    /// Returns whether the certificate in `pem` needs no renewal: the issuing CA signed it, and it is in the first
    /// third of its lifetime.
    pub fn is_fresh(&self, pem: &str, now: SystemTime) -> bool {
        self.issuer_of(pem) == Some(self.fingerprint())
            && certificate::validity_of(pem).is_ok_and(|held| !held.needs_renewal(now))
    }

    /// Returns the PEM chain that an HTTPS server presents: `leaf_pem`, followed by the handover certificate if there
    /// is one, or else by the issuing CA.
    pub fn https_chain(&self, leaf_pem: &str) -> String {
        let above = self.certificates.get(HANDOVER).unwrap_or(self.issuing());
        format!("{}\n{}", leaf_pem.trim_end(), certificate::to_pem(above))
    }

    /// Returns the client trust file `held_pem` with the cluster's CAs replaced by `self`, keeping unrelated CAs.
    /// Returns `None` unless the file has older CAs of this cluster.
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

    /// Checks that these CAs may replace `held`. The new issuing CA must have signed `leaf`, `leaf` must also verify
    /// under `held`, and the issuing CA's key must be the only new key.
    pub(crate) fn check_succession(
        &self,
        held: &Self,
        leaf: &CertificateDer<'_>,
    ) -> Result<(), CertificateError> {
        let at = certificate::time_within_validity(leaf)?;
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
