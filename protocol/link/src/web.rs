//! Certificates that browsers trust without a warning. A node asks for a certificate for its name with a signing
//! [`Request`]. The issuer is a public CA or the board's own [`WebAuthority`], which is limited to one domain and
//! separate from the cluster's CA.

use std::net::IpAddr;
use std::time::SystemTime;

use rcgen::{
    BasicConstraints, CertificateParams, CidrSubnet, DistinguishedName, DnType, ExtendedKeyUsagePurpose,
    GeneralSubtree, IsCa, Issuer, KeyPair, KeyUsagePurpose, NameConstraints, PublicKeyData, SanType,
};
use rustls_pki_types::{DnsName, ServerName};
use webpki::EndEntityCert;

use crate::certificate::{self, CertificateError, Usage};
use crate::pki::{PkiError, dns_san, params_for, read_request};
use crate::private_key::PrivateKey;
use crate::validity::Validity;

/// A parsed signing request for one host name.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Request {
    /// The requested host name, in lower case.
    pub name: String,
    key: Vec<u8>,
}

/// A CA for the halls' browsers that is limited to the names under one domain.
#[derive(Debug)]
pub struct WebAuthority {
    certificate_pem: String,
    issuer: Issuer<'static, KeyPair>,
}

/// Returns the host of `url` in lower case, if a CA can certify it. Returns `None` for an IP address, a name without a
/// dot, or a localhost name.
pub fn name_in(url: &str) -> Option<String> {
    let authority = url.split_once("://")?.1.split('/').next()?;
    let host = authority
        .split(':')
        .next()?
        .trim_end_matches('.')
        .to_ascii_lowercase();
    let is_name = host.parse::<IpAddr>().is_err() && DnsName::try_from(host.as_str()).is_ok();
    (is_name && host.contains('.') && !host.ends_with(".localhost")).then_some(host)
}

/// Returns whether the first certificate in `chain_pem` covers `host`.
pub fn is_for(chain_pem: &str, host: &str) -> bool {
    let (Ok(leaf), Ok(name)) = (certificate::from_pem(chain_pem), ServerName::try_from(host)) else {
        return false;
    };
    EndEntityCert::try_from(&leaf).is_ok_and(|leaf| leaf.verify_is_valid_for_subject_name(&name).is_ok())
}

/// Returns only the certificates in `pem`, so that a private key in the same text is not passed on with them.
pub fn certificates_in(pem: &str) -> Result<String, CertificateError> {
    Ok(certificate::all_from_pem(pem)?
        .iter()
        .map(certificate::to_pem)
        .collect())
}

// === impl Request ===

impl Request {
    /// Creates a signing request for `name` in PEM, in the form that ACME clients accept.
    pub fn make(key: &PrivateKey, name: &str) -> Result<String, PkiError> {
        let mut params = CertificateParams::default();
        params.distinguished_name = DistinguishedName::new();
        params.distinguished_name.push(DnType::CommonName, name);
        params.subject_alt_names = vec![dns_san(name)?];
        let request = params.serialize_request(key.pair());
        request
            .and_then(|request| request.pem())
            .map_err(PkiError::NotSigned)
    }

    /// Parses a signing request, which must ask for exactly one host name and nothing else. This matters because an
    /// ACME client orders whatever a request names.
    pub fn read(pem: &str) -> Result<Self, PkiError> {
        let request = read_request(pem)?;
        let refused = || PkiError::BadRequest("it does not ask for exactly one host name".to_owned());
        let [SanType::DnsName(name)] = request.params.subject_alt_names.as_slice() else {
            return Err(refused());
        };
        let mut subject = DistinguishedName::new();
        subject.push(DnType::CommonName, name.as_str());
        // Also count the common names in the raw request, because rcgen keeps only one copy of a repeated attribute.
        if request.params.distinguished_name != subject || common_names(pem) != Some(1) {
            return Err(refused());
        }
        Ok(Self {
            name: name.as_str().to_ascii_lowercase(),
            key: request.public_key.subject_public_key_info(),
        })
    }

    /// Checks that `chain_pem` certifies this request's key and name, and returns its validity period.
    pub fn answered_by(&self, chain_pem: &str) -> Result<Validity, String> {
        let leaf = certificate::from_pem(chain_pem).map_err(|error| error.to_string())?;
        let parsed = EndEntityCert::try_from(&leaf).map_err(|error| error.to_string())?;
        if parsed.subject_public_key_info().as_ref() != self.key {
            return Err(
                "its first certificate is for another key than the node's signing request".to_owned(),
            );
        }
        if !is_for(chain_pem, &self.name) {
            return Err(format!("it is not for the name {}", self.name));
        }
        certificate::validity(&leaf).map_err(|error| error.to_string())
    }
}

fn common_names(pem: &str) -> Option<usize> {
    use rustls_pki_types::{CertificateSigningRequestDer, pem::PemObject};
    use x509_parser::prelude::{FromDer, X509CertificationRequest};
    let der = CertificateSigningRequestDer::from_pem_slice(pem.as_bytes()).ok()?;
    let (_, request) = X509CertificationRequest::from_der(&der).ok()?;
    Some(
        request
            .certification_request_info
            .subject
            .iter_common_name()
            .count(),
    )
}

// === impl WebAuthority ===

/// The start of a web CA's common name. Its domain follows it.
const AUTHORITY_PREFIX: &str = "Pariksha web CA ";

impl WebAuthority {
    /// Creates a CA that may certify only names under `domain`, and no IP addresses.
    pub fn generate(domain: &str, now: SystemTime) -> Result<Self, PkiError> {
        if name_in(&format!("https://{domain}")).as_deref() != Some(domain) {
            return Err(PkiError::HttpsName {
                name: domain.to_owned(),
                reason: "it is not a domain in small letters, such as exam.example.org",
            });
        }
        let key = PrivateKey::generate()?;
        let mut params = params_for(Validity::authority(now))?;
        params
            .distinguished_name
            .push(DnType::CommonName, format!("{AUTHORITY_PREFIX}{domain}"));
        params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
        params.key_usages = vec![KeyUsagePurpose::KeyCertSign];
        let every_address = [CidrSubnet::V4([0; 4], [0; 4]), CidrSubnet::V6([0; 16], [0; 16])];
        params.name_constraints = Some(NameConstraints {
            permitted_subtrees: vec![GeneralSubtree::DnsName(domain.to_owned())],
            excluded_subtrees: every_address.map(GeneralSubtree::IpAddress).into(),
        });
        let certificate = params.self_signed(key.pair()).map_err(PkiError::NotSigned)?;
        Self::from_pem(&certificate.pem(), &key.to_pem())
    }

    pub fn from_pem(certificate_pem: &str, key_pem: &str) -> Result<Self, PkiError> {
        let key = PrivateKey::from_pem(key_pem)?.into_pair();
        let issuer = Issuer::from_ca_cert_der(&certificate::from_pem(certificate_pem)?, key);
        Ok(Self {
            certificate_pem: certificate_pem.to_owned(),
            issuer: issuer.map_err(PkiError::NotSigned)?,
        })
    }

    /// Returns the CA's certificate, to be installed on the halls' computers.
    pub fn certificate_pem(&self) -> &str {
        &self.certificate_pem
    }

    /// Returns the domain that the CA was generated for.
    pub fn domain(&self) -> Option<String> {
        let name = certificate::common_name(&certificate::from_pem(&self.certificate_pem).ok()?)?;
        name.strip_prefix(AUTHORITY_PREFIX).map(str::to_owned)
    }

    /// Returns the CA's private key in PEM. It must be kept secret.
    pub fn key_pem(&self) -> String {
        self.issuer.key().serialize_pem()
    }

    /// Issues a certificate for a node's signing request. Fails if the result would not verify in a browser, for
    /// example because the name is outside the CA's domain.
    pub fn issue(&self, request_pem: &str, validity: Validity) -> Result<String, PkiError> {
        let name = Request::read(request_pem)?.name;
        let mut params = params_for(validity)?;
        params.distinguished_name.push(DnType::CommonName, name.as_str());
        params.subject_alt_names = vec![dns_san(&name)?];
        params.is_ca = IsCa::ExplicitNoCa;
        params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
        params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth];
        params.use_authority_key_identifier_extension = true;
        let leaf = params.signed_by(&read_request(request_pem)?.public_key, &self.issuer);
        let leaf = leaf.map_err(PkiError::NotSigned)?;
        let (own, at) = (
            certificate::from_pem(&self.certificate_pem)?,
            certificate::time_within_validity(leaf.der())?,
        );
        match certificate::verify(leaf.der(), &[], &[own], Usage::Server, at) {
            Ok(()) => Ok(leaf.pem()),
            Err(CertificateError::NotUnderAuthority(webpki::Error::NameConstraintViolation)) => {
                let reason = "it is not under the domain of this web CA";
                Err(PkiError::HttpsName { name, reason })
            }
            Err(_) => Err(PkiError::KeyMismatch),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    fn now() -> SystemTime {
        SystemTime::UNIX_EPOCH + Duration::from_hours(500_000)
    }

    #[test]
    fn the_web_ca_speaks_for_its_domain_alone_and_a_chain_must_answer_the_request() {
        let ca = WebAuthority::generate("exam.example", now()).unwrap();
        let ca = WebAuthority::from_pem(ca.certificate_pem(), &ca.key_pem()).unwrap();
        let key = PrivateKey::generate().unwrap();
        let ask = |key: &PrivateKey, name| Request::make(key, name).unwrap();
        let chain = ca
            .issue(&ask(&key, "pune-1.exam.example"), Validity::leaf(now()))
            .unwrap();
        let answers = |key: &PrivateKey, name| Request::read(&ask(key, name)).unwrap().answered_by(&chain);
        assert_eq!(answers(&key, "pune-1.exam.example"), Ok(Validity::leaf(now())));
        assert!(answers(&key, "pune-2.exam.example").unwrap_err().contains("name"));
        let other = PrivateKey::generate().unwrap();
        assert!(
            answers(&other, "pune-1.exam.example")
                .unwrap_err()
                .contains("another key")
        );
        for foreign in ["bank.example", "myexam.example"] {
            let refused = ca.issue(&ask(&key, foreign), Validity::leaf(now())).unwrap_err();
            assert!(refused.to_string().contains("not under the domain"), "{refused}");
        }
        assert_eq!(
            certificates_in(&format!("{}{chain}", key.to_pem())).unwrap(),
            chain
        );
    }

    #[test]
    fn a_request_that_names_more_than_one_host_is_refused() {
        let key = PrivateKey::generate().unwrap();
        let read = |subject: &str, names: &[&str]| {
            let mut params = CertificateParams::default();
            params.distinguished_name = DistinguishedName::new();
            params.distinguished_name.push(DnType::CommonName, subject);
            params.subject_alt_names = names.iter().map(|name| dns_san(name).unwrap()).collect();
            Request::read(&params.serialize_request(key.pair()).unwrap().pem().unwrap())
        };
        assert!(read("a.example", &["a.example"]).is_ok());
        assert!(read("a.example", &["a.example", "b.example"]).is_err());
        assert!(read("b.example", &["a.example"]).is_err());
        assert!(read("a.example", &[]).is_err());
    }

    #[test]
    fn only_names_are_asked_for() {
        assert_eq!(
            name_in("https://Pune-1.Exam.example:8443/").unwrap(),
            "pune-1.exam.example"
        );
        for url in [
            "https://10.0.0.1",
            "https://[::1]:443",
            "https://localhost:1",
            "https://pune",
        ] {
            assert_eq!(name_in(url), None, "{url}");
        }
    }
}
