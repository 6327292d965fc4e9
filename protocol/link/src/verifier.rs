//! Verifies the peer's certificate during the handshake.
//!
//! Clients are verified by webpki's rules ([`ClientVerifier`]). Servers are verified according to a [`Trust`] policy: a
//! member checks the cluster's CA and the expected name, while a joining machine knows only the CA's fingerprint. The
//! expected name is checked here and not through SNI, because "any coordinator" is not a host name.

use std::fmt;
use std::sync::Arc;

use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::crypto::{CryptoProvider, verify_tls12_signature, verify_tls13_signature};
use rustls::server::danger::{ClientCertVerified, ClientCertVerifier};
use rustls::{DigitallySignedStruct, DistinguishedName, OtherError, SignatureScheme};
use rustls_pki_types::{CertificateDer, ServerName, UnixTime};

use crate::authorities::Authorities;
use crate::certificate::{self, CertificateError, Usage};
use crate::fingerprint::Fingerprint;
use crate::name::PeerName;
use crate::time_source::TimeSource;

/// The peer that the caller expects to reach.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Expect {
    Exactly(PeerName),
    AnyCoordinator,
    AnyNode,
}

/// Why a server's certificate was refused. rustls formats it with `Debug`, so `Debug` prints the same sentence as
/// `Display`.
#[derive(thiserror::Error)]
pub(crate) enum Refusal {
    #[error(transparent)]
    Certificate(#[from] CertificateError),
    #[error("{expected} was expected, but {presented} answered")]
    WrongPeer { expected: Expect, presented: PeerName },
    #[error(
        "no certificate with the CA fingerprint {0} was presented: this is another cluster, or the join token is wrong"
    )]
    WrongFingerprint(Fingerprint),
}

/// The policy for verifying the server's certificate.
#[derive(Debug)]
pub(crate) enum Trust {
    /// The server must have a member's certificate from one of `authorities`, and match `expect`.
    Member {
        authorities: Authorities,
        expect: Expect,
    },
    /// The server must be a coordinator, and its chain must include the issuing CA, which has this fingerprint.
    Pinned(Fingerprint),
    /// The inner policy, ignoring the current time. A probe uses it to tell a machine how wrong its clock is.
    Whenever(Box<Trust>),
    /// No verification. Only for a tunnel's outer TLS, never for a link.
    Anybody,
}

#[derive(Debug)]
pub(crate) struct PeerVerifier {
    pub(crate) trust: Trust,
    pub(crate) times: TimeSource,
    pub(crate) provider: Arc<CryptoProvider>,
}

// === impl Expect ===

impl Expect {
    pub fn admits(self, name: PeerName) -> bool {
        match self {
            Self::Exactly(expected) => expected == name,
            Self::AnyCoordinator => name.is_coordinator(),
            Self::AnyNode => name.is_node(),
        }
    }

    /// Returns the server name (SNI) to send in the handshake. Nothing checks it: the verifiers use the name in the
    /// certificate.
    pub(crate) fn server_name(self) -> String {
        match self {
            Self::Exactly(name) => name.dns_name(),
            Self::AnyCoordinator => format!("coordinator.{}", crate::name::MEMBER_DOMAIN),
            Self::AnyNode => format!("node.{}", crate::name::MEMBER_DOMAIN),
        }
    }
}

impl fmt::Display for Expect {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Exactly(name) => name.fmt(f),
            Self::AnyCoordinator => f.write_str("a coordinator"),
            Self::AnyNode => f.write_str("a node"),
        }
    }
}

impl fmt::Debug for Refusal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

fn check_member(
    certificate: &CertificateDer<'_>,
    shown_with: &[CertificateDer<'_>],
    authorities: &[CertificateDer<'_>],
    expect: Expect,
    now: UnixTime,
) -> Result<(), Refusal> {
    certificate::verify(certificate, shown_with, authorities, Usage::Server, now)?;
    let presented = certificate::member_name(certificate)?;
    if expect.admits(presented) {
        Ok(())
    } else {
        Err(Refusal::WrongPeer {
            expected: expect,
            presented,
        })
    }
}

pub(crate) fn pinned<'a, 'b>(
    chain: &'a [CertificateDer<'b>],
    fingerprint: Fingerprint,
) -> Option<&'a CertificateDer<'b>> {
    chain
        .iter()
        .find(|certificate| Fingerprint::of(certificate) == fingerprint)
}

fn refuse(refusal: Refusal) -> rustls::Error {
    let reason = match &refusal {
        // Report a foreign CA with the TLS alert "unknown CA", so that the peer's log names the cause.
        Refusal::Certificate(CertificateError::NotUnderAuthority(webpki::Error::UnknownIssuer)) => {
            rustls::CertificateError::UnknownIssuer
        }
        Refusal::Certificate(_) | Refusal::WrongPeer { .. } | Refusal::WrongFingerprint(_) => {
            rustls::CertificateError::Other(OtherError(Arc::new(refusal)))
        }
    };
    rustls::Error::InvalidCertificate(reason)
}

// === impl Trust ===

impl Trust {
    fn check(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        now: UnixTime,
    ) -> Result<(), Refusal> {
        match self {
            Self::Anybody => Ok(()),
            Self::Whenever(trust) => trust.check(
                end_entity,
                intermediates,
                certificate::time_within_validity(end_entity)?,
            ),
            Self::Member { authorities, expect } => check_member(
                end_entity,
                intermediates,
                authorities.certificates(),
                *expect,
                now,
            ),
            Self::Pinned(fingerprint) => {
                let authority =
                    pinned(intermediates, *fingerprint).ok_or(Refusal::WrongFingerprint(*fingerprint))?;
                check_member(
                    end_entity,
                    intermediates,
                    std::slice::from_ref(authority),
                    Expect::AnyCoordinator,
                    now,
                )
            }
        }
    }
}

/// Verifies client certificates by webpki's rules, at each of the possible current times.
#[derive(Debug)]
pub(crate) struct ClientVerifier {
    pub(crate) rules: Arc<dyn ClientCertVerifier>,
    pub(crate) times: TimeSource,
}

impl ClientCertVerifier for ClientVerifier {
    fn offer_client_auth(&self) -> bool {
        self.rules.offer_client_auth()
    }

    fn client_auth_mandatory(&self) -> bool {
        self.rules.client_auth_mandatory()
    }

    fn root_hint_subjects(&self) -> &[DistinguishedName] {
        self.rules.root_hint_subjects()
    }

    fn verify_client_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        now: UnixTime,
    ) -> Result<ClientCertVerified, rustls::Error> {
        self.times.judge(now, |at| {
            self.rules.verify_client_cert(end_entity, intermediates, at)
        })
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        self.rules.verify_tls12_signature(message, certificate, signed)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        self.rules.verify_tls13_signature(message, certificate, signed)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.rules.supported_verify_schemes()
    }
}

// === impl PeerVerifier ===

impl ServerCertVerifier for PeerVerifier {
    fn verify_server_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        _server_name: &ServerName<'_>,
        _ocsp_response: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, rustls::Error> {
        self.times
            .judge(now, |at| self.trust.check(end_entity, intermediates, at))
            .map(|()| ServerCertVerified::assertion())
            .map_err(refuse)
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        let algorithms = &self.provider.signature_verification_algorithms;
        verify_tls12_signature(message, certificate, signed, algorithms)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        let algorithms = &self.provider.signature_verification_algorithms;
        verify_tls13_signature(message, certificate, signed, algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.provider
            .signature_verification_algorithms
            .supported_schemes()
    }
}
