//! Parses certificates: their names, their validity periods, and whether they chain to the cluster's CA.
//!
//! Used by the CA, by identities and by a link's verifiers. Nothing in a certificate may be trusted until `verify` has
//! passed.

use std::net::IpAddr;
use std::time::{Duration, SystemTime};

use base64::Engine;
use base64::engine::general_purpose::STANDARD as BASE64;
use rustls_pki_types::pem::PemObject;
use rustls_pki_types::{CertificateDer, UnixTime};
use webpki::{EndEntityCert, KeyUsage, anchor_from_trusted_cert};
use x509_parser::prelude::{FromDer, GeneralName, X509Certificate};

use crate::name::{NameError, PeerName};
use crate::validity::Validity;

/// The start of a CA's common name. The cluster's name follows it.
pub(crate) const AUTHORITY_PREFIX: &str = "Pariksha CA ";

#[derive(Debug, Clone, thiserror::Error)]
pub enum CertificateError {
    #[error("no certificate can be read from the PEM text: {0}")]
    Pem(String),
    #[error("the certificate cannot be read: {0}")]
    Unreadable(webpki::Error),
    /// The CA did not sign the certificate, or it is not valid at this time or for this use.
    #[error("the certificate does not stand under this cluster's CA: {0}")]
    NotUnderAuthority(webpki::Error),
    /// The certificate has no DNS name, or more than one.
    #[error("a member's certificate carries exactly one name, this one carries {0}")]
    NameCount(usize),
    /// The certificate's name is not a member name.
    #[error(transparent)]
    Name(#[from] NameError),
}

/// The end of a link that presents a certificate.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Usage {
    Server,
    Client,
}

/// Reads the first certificate of a PEM text.
pub(crate) fn from_pem(pem: &str) -> Result<CertificateDer<'static>, CertificateError> {
    CertificateDer::from_pem_slice(pem.as_bytes()).map_err(|error| CertificateError::Pem(error.to_string()))
}

pub(crate) fn all_from_pem(pem: &str) -> Result<Vec<CertificateDer<'static>>, CertificateError> {
    let read: Result<_, _> = CertificateDer::pem_slice_iter(pem.as_bytes()).collect();
    read.map_err(|error| CertificateError::Pem(error.to_string()))
}

pub(crate) fn to_pem(certificate: &CertificateDer<'_>) -> String {
    const LINE: usize = 64;
    let digits = BASE64.encode(certificate);
    let mut pem = String::from("-----BEGIN CERTIFICATE-----\n");
    for start in (0..digits.len()).step_by(LINE) {
        pem.push_str(&digits[start..digits.len().min(start + LINE)]);
        pem.push('\n');
    }
    pem.push_str("-----END CERTIFICATE-----\n");
    pem
}

/// Returns the member name in a certificate, without verifying the certificate.
pub(crate) fn member_name(certificate: &CertificateDer<'_>) -> Result<PeerName, CertificateError> {
    let parsed = EndEntityCert::try_from(certificate).map_err(CertificateError::Unreadable)?;
    let names: Vec<&str> = parsed.valid_dns_names().collect();
    match names.as_slice() {
        [name] => Ok(name.parse()?),
        several => Err(CertificateError::NameCount(several.len())),
    }
}

/// Returns the common name in a certificate's subject.
pub(crate) fn common_name(certificate: &CertificateDer<'_>) -> Option<String> {
    let (_, parsed) = X509Certificate::from_der(certificate).ok()?;
    let name = parsed.subject().iter_common_name().next()?;
    name.as_str().ok().map(str::to_owned)
}

/// Returns the validity period of the first certificate in `pem`.
pub fn validity_of(pem: &str) -> Result<Validity, CertificateError> {
    validity(&from_pem(pem)?)
}

/// Returns the host names and IP addresses among the subject alternative names of the first certificate in `pem`.
pub fn https_names(pem: &str) -> Result<Vec<String>, CertificateError> {
    let certificate = from_pem(pem)?;
    let unreadable = |_| CertificateError::Unreadable(webpki::Error::BadDer);
    let (_, parsed) = X509Certificate::from_der(&certificate).map_err(unreadable)?;
    let names = parsed
        .subject_alternative_name()
        .map_err(|_| CertificateError::Unreadable(webpki::Error::BadDer))?;
    let names = names.map_or(&[][..], |names| &names.value.general_names);
    let text = |name: &GeneralName<'_>| match name {
        GeneralName::DNSName(name) => Some((*name).to_owned()),
        GeneralName::IPAddress(bytes) => address(bytes).map(|address| address.to_string()),
        _ => None,
    };
    Ok(names.iter().filter_map(text).collect())
}

/// Returns an instant within the certificate's validity period. Verifying at that instant identifies the issuer even of
/// an expired certificate.
pub(crate) fn time_within_validity(certificate: &CertificateDer<'_>) -> Result<UnixTime, CertificateError> {
    Ok(unix_time(validity(certificate)?.not_before))
}

fn address(bytes: &[u8]) -> Option<IpAddr> {
    let four = <[u8; 4]>::try_from(bytes).map(IpAddr::from);
    four.or_else(|_| <[u8; 16]>::try_from(bytes).map(IpAddr::from))
        .ok()
}

/// Checks that `certificate` chains to one of `authorities`, and is valid for `usage` at the time `at`. `shown_with`
/// has the intermediate certificates.
pub(crate) fn verify(
    certificate: &CertificateDer<'_>,
    shown_with: &[CertificateDer<'_>],
    authorities: &[CertificateDer<'_>],
    usage: Usage,
    at: UnixTime,
) -> Result<(), CertificateError> {
    let anchors: Result<Vec<_>, _> = authorities.iter().map(anchor_from_trusted_cert).collect();
    let anchors = anchors.map_err(CertificateError::Unreadable)?;
    let parsed = EndEntityCert::try_from(certificate).map_err(CertificateError::Unreadable)?;
    let usage = match usage {
        Usage::Server => KeyUsage::server_auth(),
        Usage::Client => KeyUsage::client_auth(),
    };
    parsed
        .verify_for_usage(
            webpki::ALL_VERIFICATION_ALGS,
            &anchors,
            shown_with,
            at,
            usage,
            None,
            None,
        )
        .map(|_| ())
        .map_err(CertificateError::NotUnderAuthority)
}

/// Returns a certificate's validity period.
///
/// webpki exposes the two dates only in its errors, and checks them before anything else. So this verifies the
/// certificate at the earliest and at the latest possible time, and reads the dates from the errors.
pub(crate) fn validity(certificate: &CertificateDer<'_>) -> Result<Validity, CertificateError> {
    let parsed = EndEntityCert::try_from(certificate).map_err(CertificateError::Unreadable)?;
    let refusal_at = |seconds| {
        let at = UnixTime::since_unix_epoch(Duration::from_secs(seconds));
        let usage = KeyUsage::server_auth();
        parsed
            .verify_for_usage(webpki::ALL_VERIFICATION_ALGS, &[], &[], at, usage, None, None)
            .map(|_| ())
    };
    let not_before = match refusal_at(0) {
        Err(webpki::Error::CertNotValidYet { not_before, .. }) => not_before,
        Err(other) => return Err(CertificateError::Unreadable(other)),
        Ok(()) => UnixTime::since_unix_epoch(Duration::ZERO),
    };
    let not_after = match refusal_at(u64::MAX) {
        Err(webpki::Error::CertExpired { not_after, .. }) => not_after,
        Err(other) => return Err(CertificateError::Unreadable(other)),
        Ok(()) => return Err(CertificateError::Unreadable(webpki::Error::InvalidCertValidity)),
    };
    Ok(Validity {
        not_before: system_time(not_before),
        not_after: system_time(not_after),
    })
}

fn system_time(at: UnixTime) -> SystemTime {
    SystemTime::UNIX_EPOCH + Duration::from_secs(at.as_secs())
}

/// Converts to webpki's time type, clamping instants before 1970 to 1970.
pub(crate) fn unix_time(at: SystemTime) -> UnixTime {
    UnixTime::since_unix_epoch(at.duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default())
}
