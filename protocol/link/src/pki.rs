//! The cluster's certificate authority. `pariksha-coordinator init` creates it, and coordinators use it to admit
//! members and to issue the nodes' HTTPS certificates.
//!
//! Its key never leaves the coordinators, and [`CertificateAuthority::key_pem`] must be wrapped (encrypted) before it
//! is stored. Only the public key is taken from a signing request. The CA decides the names, uses and validity.

use std::net::IpAddr;
use std::time::{Duration, SystemTime};

use rcgen::{
    BasicConstraints, CertificateParams, CertificateSigningRequestParams, DnType, DnValue,
    ExtendedKeyUsagePurpose, IsCa, Issuer, KeyPair, KeyUsagePurpose, PKCS_ECDSA_P256_SHA256, PublicKeyData,
    SanType, SerialNumber,
};
use rustls_pki_types::CertificateDer;
use webpki::EndEntityCert;

use crate::authorities::Authorities;
use crate::certificate::{self, CertificateError, Usage};
use crate::fingerprint::Fingerprint;
use crate::name::{MEMBER_DOMAIN, PeerName};
use crate::private_key::{KeyError, PrivateKey};
use crate::validity::Validity;

/// The maximum size of a signing request. A longer request is refused without parsing. Ours have about 400 bytes.
pub const SIGNING_REQUEST_BYTES_MAX: usize = 16 * 1024;

pub const HTTPS_NAMES_MAX: usize = 64;

const SERIAL_BYTES: usize = 16;

#[derive(Debug, thiserror::Error)]
pub enum PkiError {
    #[error(transparent)]
    Key(#[from] KeyError),
    #[error(transparent)]
    Certificate(#[from] CertificateError),
    #[error("the CA's private key does not belong to the CA's certificate: take both from the same backup")]
    KeyMismatch,
    /// The signing request is malformed, wrongly signed, or otherwise not acceptable.
    #[error("the certificate signing request is refused: {0}")]
    BadRequest(String),
    #[error("an HTTPS certificate cannot carry `{name}`: {reason}")]
    HttpsName { name: String, reason: &'static str },
    #[error("the certificate could not be signed: {0}")]
    NotSigned(rcgen::Error),
}

/// The authority that every member of one cluster trusts.
pub struct CertificateAuthority {
    authorities: Authorities,
    issuer: Issuer<'static, KeyPair>,
}

// === impl CertificateAuthority ===

impl CertificateAuthority {
    /// Creates a CA with a new key. `cluster` appears in the certificate's subject, for people to read.
    pub fn generate(cluster: &str, now: SystemTime) -> Result<Self, PkiError> {
        let key = PrivateKey::generate()?;
        let params = authority_params(cluster, Validity::authority(now))?;
        let certificate = params.self_signed(key.pair()).map_err(PkiError::NotSigned)?;
        Self::from_pem(&certificate.pem(), &key.to_pem())
    }

    /// Creates the CA that replaces this CA. It has a new key, and its list of trusted CAs still includes this CA.
    ///
    /// `cluster` must be the original name, so that the handover certificate (the new key, signed by this CA) has this
    /// CA's subject. Most verifiers then do not count it as an intermediate, which CAs created by earlier versions
    /// forbid.
    pub fn successor(&self, cluster: &str, now: SystemTime) -> Result<Self, PkiError> {
        let key = PrivateKey::generate()?;
        let mut validity = Validity::authority(now);
        // CAs are ordered by `not_before`, so the successor's must be strictly later.
        let earliest = self.authorities.validity().not_before + Duration::from_secs(1);
        validity.not_before = validity.not_before.max(earliest);
        let own = authority_params(cluster, validity)?.self_signed(key.pair());
        let mut handover = authority_params(cluster, validity)?;
        handover.use_authority_key_identifier_extension = true;
        let handover = handover.signed_by(key.pair(), &self.issuer);
        let all = [
            own.map_err(PkiError::NotSigned)?.pem(),
            handover.map_err(PkiError::NotSigned)?.pem(),
            certificate::to_pem(self.authorities.issuing()),
        ];
        Self::from_pem(&all.concat(), &key.to_pem())
    }

    /// Loads a CA from its certificates and private key, and checks that they match.
    pub fn from_pem(certificate_pem: &str, key_pem: &str) -> Result<Self, PkiError> {
        let authorities = Authorities::from_pem(certificate_pem)?;
        let key = PrivateKey::from_pem(key_pem)?.into_pair();
        let parsed = EndEntityCert::try_from(authorities.issuing()).map_err(CertificateError::Unreadable)?;
        if parsed.subject_public_key_info().as_ref() != key.subject_public_key_info() {
            return Err(PkiError::KeyMismatch);
        }
        let issuer = Issuer::from_ca_cert_der(authorities.issuing(), key).map_err(PkiError::NotSigned)?;
        Ok(Self { authorities, issuer })
    }

    pub fn authorities(&self) -> &Authorities {
        &self.authorities
    }

    /// Returns the trusted CA certificates in PEM, which members store as `ca.crt`.
    pub fn certificate_pem(&self) -> &str {
        self.authorities.pem()
    }

    /// Returns the CA's private key in PEM. This is the cluster's secret, so store it only wrapped (encrypted).
    pub fn key_pem(&self) -> String {
        self.issuer.key().serialize_pem()
    }

    /// Returns the fingerprint that a join token carries.
    pub fn fingerprint(&self) -> Fingerprint {
        self.authorities.fingerprint()
    }

    /// Issues a member's certificate, in PEM, for the key in a signing request.
    pub fn issue(
        &self,
        name: PeerName,
        signing_request_pem: &str,
        validity: Validity,
    ) -> Result<String, PkiError> {
        let mut params = self.leaf_params(validity)?;
        params
            .distinguished_name
            .push(DnType::CommonName, name.dns_name());
        params.subject_alt_names = vec![dns_san(&name.dns_name())?];
        params.extended_key_usages = vec![
            ExtendedKeyUsagePurpose::ServerAuth,
            ExtendedKeyUsagePurpose::ClientAuth,
        ];
        let certificate = self.sign(&params, signing_request_pem)?;
        let read = certificate::member_name(certificate.der())?;
        assert_eq!(read, name, "a member's certificate reads back as it was issued");
        Ok(certificate.pem())
    }

    /// Issues an HTTPS certificate, in PEM, for DNS names and IP addresses. It cannot authenticate a link, because it
    /// is for servers only and has no member name.
    pub fn issue_https(
        &self,
        names: &[String],
        signing_request_pem: &str,
        validity: Validity,
    ) -> Result<String, PkiError> {
        let mut params = self.leaf_params(validity)?;
        params.subject_alt_names = https_sans(names)?;
        // Browsers ignore the subject's common name, but people still read it.
        params
            .distinguished_name
            .push(DnType::CommonName, "Pariksha node");
        params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth];
        Ok(self.sign(&params, signing_request_pem)?.pem())
    }

    /// Renews a member certificate that a trusted CA issued, however long ago it expired. The signing request must be
    /// for the same key, which proves that the requester has that key. Returns the member's name and the new
    /// certificate in PEM.
    pub fn renew(
        &self,
        certificate_pem: &str,
        signing_request_pem: &str,
        validity: Validity,
    ) -> Result<(PeerName, String), PkiError> {
        let held = self.issued_before(certificate_pem, signing_request_pem, Usage::Client)?;
        let name = certificate::member_name(&held)?;
        Ok((name, self.issue(name, signing_request_pem, validity)?))
    }

    /// Like [`Self::renew`], but renews an HTTPS certificate, for the same names.
    pub fn renew_https(
        &self,
        certificate_pem: &str,
        signing_request_pem: &str,
        validity: Validity,
    ) -> Result<String, PkiError> {
        self.issued_before(certificate_pem, signing_request_pem, Usage::Server)?;
        let names = certificate::https_names(certificate_pem)?;
        self.issue_https(&names, signing_request_pem, validity)
    }

    fn issued_before(
        &self,
        certificate_pem: &str,
        signing_request_pem: &str,
        usage: Usage,
    ) -> Result<CertificateDer<'static>, PkiError> {
        let held = certificate::from_pem(certificate_pem)?;
        let shown = certificate::all_from_pem(certificate_pem)?;
        self.authorities.verify(
            &held,
            &shown[1..],
            usage,
            certificate::time_within_validity(&held)?,
        )?;
        let parsed = EndEntityCert::try_from(&held).map_err(CertificateError::Unreadable)?;
        let request = read_request(signing_request_pem)?;
        if parsed.subject_public_key_info().as_ref() != request.public_key.subject_public_key_info() {
            return Err(PkiError::BadRequest(
                "it is for another key than the certificate that is to be renewed".to_owned(),
            ));
        }
        Ok(held)
    }

    fn leaf_params(&self, validity: Validity) -> Result<CertificateParams, PkiError> {
        // `not_after` is deliberately not capped at the CA's expiry. Coordinators must still be able to connect to each
        // other to replace an expired CA.
        let not_before = validity.not_before.max(self.authorities.validity().not_before);
        let mut params = params_for(Validity {
            not_before,
            ..validity
        })?;
        params.is_ca = IsCa::ExplicitNoCa;
        params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
        params.use_authority_key_identifier_extension = true;
        Ok(params)
    }

    fn sign(
        &self,
        params: &CertificateParams,
        signing_request_pem: &str,
    ) -> Result<rcgen::Certificate, PkiError> {
        let request = read_request(signing_request_pem)?;
        let certificate = params
            .signed_by(&request.public_key, &self.issuer)
            .map_err(PkiError::NotSigned)?;
        let at = certificate::time_within_validity(certificate.der())?;
        self.authorities
            .verify(certificate.der(), &[], Usage::Server, at)?;
        Ok(certificate)
    }
}

impl std::fmt::Debug for CertificateAuthority {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "CertificateAuthority({})", self.fingerprint())
    }
}

/// Parses a signing request and verifies its signature, which proves that its creator has the private key.
pub(crate) fn read_request(signing_request_pem: &str) -> Result<CertificateSigningRequestParams, PkiError> {
    if signing_request_pem.len() > SIGNING_REQUEST_BYTES_MAX {
        let bytes = signing_request_pem.len();
        return Err(PkiError::BadRequest(format!(
            "it has {bytes} bytes, {SIGNING_REQUEST_BYTES_MAX} are the most"
        )));
    }
    let request = CertificateSigningRequestParams::from_pem(signing_request_pem)
        .map_err(|error| PkiError::BadRequest(error.to_string()))?;
    if request.public_key.algorithm() != &PKCS_ECDSA_P256_SHA256 {
        return Err(PkiError::BadRequest("its key is not ECDSA P-256".to_owned()));
    }
    Ok(request)
}

fn authority_params(cluster: &str, validity: Validity) -> Result<CertificateParams, PkiError> {
    let mut params = params_for(validity)?;
    let name = DnValue::Utf8String(format!("{}{cluster}", certificate::AUTHORITY_PREFIX));
    params.distinguished_name.push(DnType::CommonName, name);
    // Allow one intermediate, for the certificate with which this CA will sign its successor's key. Go and Firefox
    // count it, although RFC 5280 exempts a certificate that has its issuer's subject.
    params.is_ca = IsCa::Ca(BasicConstraints::Constrained(1));
    params.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
    Ok(params)
}

pub(crate) fn params_for(validity: Validity) -> Result<CertificateParams, PkiError> {
    let at = |time: SystemTime| {
        rcgen::date_time_ymd(1970, 1, 1) + Duration::from_secs(certificate::unix_time(time).as_secs())
    };
    let mut params = CertificateParams::new(Vec::new()).map_err(PkiError::NotSigned)?;
    params.distinguished_name = rcgen::DistinguishedName::new();
    params.not_before = at(validity.not_before);
    params.not_after = at(validity.not_after);
    params.serial_number = Some(random_serial());
    Ok(params)
}

/// Returns a random 128-bit serial number with the top bit clear and the next bit set, so that it is positive and
/// always has the same length.
fn random_serial() -> SerialNumber {
    let mut bytes: [u8; SERIAL_BYTES] = rand::random();
    bytes[0] = (bytes[0] & 0x7f) | 0x40;
    SerialNumber::from_slice(&bytes)
}

pub(crate) fn dns_san(name: &str) -> Result<SanType, PkiError> {
    let text = name
        .try_into()
        .map_err(|_| refused(name, "it is not an ASCII name"))?;
    Ok(SanType::DnsName(text))
}

fn https_sans(names: &[String]) -> Result<Vec<SanType>, PkiError> {
    let first = names.first().map_or("", String::as_str);
    if names.is_empty() || names.len() > HTTPS_NAMES_MAX {
        return Err(refused(
            first,
            "a certificate carries at least 1 and at most 64 names",
        ));
    }
    names.iter().map(|name| https_san(name)).collect()
}

fn https_san(name: &str) -> Result<SanType, PkiError> {
    if let Ok(address) = name.parse::<IpAddr>() {
        return Ok(SanType::IpAddress(address));
    }
    let lower = name.trim_end_matches('.').to_ascii_lowercase();
    if lower == MEMBER_DOMAIN || lower.ends_with(&format!(".{MEMBER_DOMAIN}")) {
        return Err(refused(name, "names in this domain are for members only"));
    }
    if name.contains('*') || rustls_pki_types::DnsName::try_from(name).is_err() {
        return Err(refused(name, "it is neither a DNS name nor an IP address"));
    }
    dns_san(name)
}

fn refused(name: &str, reason: &'static str) -> PkiError {
    PkiError::HttpsName {
        name: name.to_owned(),
        reason,
    }
}

#[cfg(test)]
mod tests;
