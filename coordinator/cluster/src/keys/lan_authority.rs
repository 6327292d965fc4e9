//! The LAN CA, which signs browsers' certificates for nodes and consoles that have only a private address. People install it on their
//! own devices, so its constraints allow no host name, no public address, and no use but HTTPS. No link trusts it.
//!
//! Chrome on Android ignores the constraints of a root that a user has installed, so an intermediate repeats them, and only its key is
//! stored. A CA that 0.6.0 made has no intermediate. Only the root has a common name, because GnuTLS takes any other for a host name.

use std::{fs, net::IpAddr, path::Path, time::SystemTime};

use anyhow::{Result, ensure};
use aws_lc_rs::digest::{SHA1_FOR_LEGACY_USE_ONLY, SHA256, digest};
use ipnet::IpNet;
use link::Validity;
use rcgen::{
    BasicConstraints, CertificateParams, CertificateSigningRequestParams, CidrSubnet, DistinguishedName,
    DnType, ExtendedKeyUsagePurpose, GeneralSubtree, IsCa, Issuer, KeyPair, KeyUsagePurpose, NameConstraints,
    PublicKeyData, SanType, SerialNumber,
};
use rustls_pki_types::{CertificateDer, pem::PemObject};
use state::lan::LanAuthority;
use store::whole_file;
use webpki::EndEntityCert;

use super::{
    authority,
    cluster_key::{ClusterKey, Secret},
};

const NETWORKS: [&str; 5] = [
    "10.0.0.0/8",
    "172.16.0.0/12",
    "192.168.0.0/16",
    "127.0.0.0/8",
    "fc00::/7",
];

/// The only domain that the CA permits, because a kind of name without any permitted subtree would be unrestricted. RFC
/// 6761 reserves this domain, so no real name matches.
const NO_DOMAIN: &str = "invalid";

/// The maximum number of former certificate chains kept for one machine.
const ARCHIVED_MAX: usize = 16;

pub struct LeafRequest<'a> {
    /// The address under which the machine is registered. Names in the signing request are ignored.
    pub address: IpAddr,
    /// The signing request, PEM.
    pub signing_request: &'a str,
    /// The machine's current certificate chain, or an empty string.
    pub held: &'a str,
    /// The file in which this coordinator keeps the machine's former chains.
    pub archive: &'a Path,
}

/// Returns the host of `url` if it is an IP address that the LAN CA may sign for.
pub fn address_in(url: &str) -> Option<IpAddr> {
    let address: IpAddr = authority::host_of(url)?.parse().ok()?;
    networks()
        .any(|network| network.contains(&address))
        .then_some(address)
}

/// Generates the LAN CA for the installation called `name`. The root's key signs the intermediate, and is then
/// discarded.
pub fn generate(name: &str, cluster_key: &ClusterKey, now: SystemTime) -> Result<LanAuthority> {
    // A common name has 64 characters at most. The suffix keeps two installations of one name apart in a browser's list.
    let subject = format!("Pariksha {name:.40} {}", hex::encode(rand::random::<[u8; 3]>()));
    let (root_key, key) = (KeyPair::generate()?, KeyPair::generate()?);
    let root = ca_params((DnType::CommonName, &subject), 1, now);
    let mut intermediate = ca_params((DnType::OrganizationName, &subject), 0, now);
    intermediate.use_authority_key_identifier_extension = true;
    let intermediate = intermediate.signed_by(&key, &Issuer::from_params(&root, &root_key))?;
    Ok(LanAuthority {
        certificate: intermediate.pem() + &root.self_signed(&root_key)?.pem(),
        wrapped_key: cluster_key.wrap(Secret::LanCa, key.serialize_pem().as_bytes())?,
    })
}

/// Returns the root certificate, which people install, as PEM.
pub fn root_of(ca: &LanAuthority) -> &str {
    &ca.certificate[ca.certificate.rfind("-----BEGIN CERTIFICATE-----").unwrap_or(0)..]
}

fn ca_params(subject: (DnType, &str), intermediates: u8, now: SystemTime) -> CertificateParams {
    let mut params = params(subject, Validity::authority(now));
    params.is_ca = IsCa::Ca(BasicConstraints::Constrained(intermediates));
    params.key_usages = vec![KeyUsagePurpose::KeyCertSign];
    let subnets =
        networks().map(|network| CidrSubnet::from_addr_prefix(network.addr(), network.prefix_len()));
    let names = [
        GeneralSubtree::DnsName(NO_DOMAIN.into()),
        GeneralSubtree::Rfc822Name(NO_DOMAIN.into()),
    ];
    params.name_constraints = Some(NameConstraints {
        permitted_subtrees: subnets.map(GeneralSubtree::IpAddress).chain(names).collect(),
        excluded_subtrees: Vec::new(),
    });
    params
}

/// Returns a new certificate chain, ending with the root, or `None` if the current chain matches the request and is not
/// due for renewal. Blocks on the disk.
///
/// A machine that returns to a former address gets its former chain, because a browser's security exception applies to
/// one certificate only.
pub fn issue_if_due(
    ca: &LanAuthority,
    cluster_key: &ClusterKey,
    request: &LeafRequest<'_>,
    now: SystemTime,
) -> Result<Option<String>> {
    let LeafRequest {
        address,
        signing_request,
        held,
        archive,
    } = *request;
    ensure!(
        signing_request.len() <= link::SIGNING_REQUEST_BYTES_MAX,
        "the signing request is too long"
    );
    let key = CertificateSigningRequestParams::from_pem(signing_request)?.public_key;
    let fits = |chain: &str| {
        chain.ends_with(&ca.certificate)
            && public_key_of(chain) == Some(key.subject_public_key_info())
            && link::web::is_for(chain, &address.to_string())
            && link::validity_of(chain)
                .is_ok_and(|validity| validity.contains(now) && !validity.needs_renewal(now))
    };
    if fits(held) {
        return Ok(None);
    }
    if let Some(former) = add_to_archive(archive, held)
        .into_iter()
        .find(|chain| fits(chain))
    {
        return Ok(Some(former));
    }
    let leaf = sign(ca, cluster_key, SanType::IpAddress(address), &key, now)?;
    Ok(Some(leaf + &ca.certificate))
}

/// Adds `chain` to the archive in `file`, and returns all archived chains, newest first. Failures are not returned: a
/// lost archive only costs a browser warning, and must not prevent issuing a certificate.
fn add_to_archive(file: &Path, chain: &str) -> Vec<String> {
    let mut chains: Vec<String> =
        serde_json::from_slice(&fs::read(file).unwrap_or_default()).unwrap_or_default();
    if !chain.is_empty() {
        chains.retain(|other| other != chain);
        chains.insert(0, chain.to_owned());
        chains.truncate(ARCHIVED_MAX);
        if let Err(error) = whole_file::replace(file, serde_json::json!(chains).to_string().as_bytes()) {
            tracing::warn!(%error, "the certificate of a former address was not stored");
        }
    }
    chains
}

/// Returns a certificate's SHA-256 and SHA-1 fingerprints, grouped so that people can compare them.
pub fn fingerprints(certificate: &str) -> Option<(String, String)> {
    let der = CertificateDer::from_pem_slice(certificate.as_bytes()).ok()?;
    let grouped = |algorithm| {
        let groups: Vec<_> = digest(algorithm, &der)
            .as_ref()
            .chunks(4)
            .map(hex::encode_upper)
            .collect();
        groups.join(" ")
    };
    Some((grouped(&SHA256), grouped(&SHA1_FOR_LEGACY_USE_ONLY)))
}

fn networks() -> impl Iterator<Item = IpNet> {
    NETWORKS.iter().filter_map(|network| network.parse().ok())
}

fn public_key_of(chain: &str) -> Option<Vec<u8>> {
    let der = CertificateDer::from_pem_slice(chain.as_bytes()).ok()?;
    Some(
        EndEntityCert::try_from(&der)
            .ok()?
            .subject_public_key_info()
            .to_vec(),
    )
}

fn sign(
    ca: &LanAuthority,
    cluster_key: &ClusterKey,
    name: SanType,
    key: &impl PublicKeyData,
    now: SystemTime,
) -> Result<String> {
    let ca_key = String::from_utf8(cluster_key.unwrap(Secret::LanCa, &ca.wrapped_key)?)?;
    let issuer = Issuer::from_ca_cert_pem(&ca.certificate, KeyPair::from_pem(&ca_key)?)?;
    let mut params = params((DnType::OrganizationName, "Pariksha server"), Validity::leaf(now));
    params.subject_alt_names = vec![name];
    params.is_ca = IsCa::ExplicitNoCa;
    params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
    params.use_authority_key_identifier_extension = true;
    Ok(params.signed_by(key, &issuer)?.pem())
}

fn params((attribute, subject): (DnType, &str), validity: Validity) -> CertificateParams {
    let mut params = CertificateParams::default();
    params.distinguished_name = DistinguishedName::new();
    params.distinguished_name.push(attribute, subject);
    let at = |time: SystemTime| {
        rcgen::date_time_ymd(1970, 1, 1) + time.duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default()
    };
    (params.not_before, params.not_after) = (at(validity.not_before), at(validity.not_after));
    params.serial_number = Some(SerialNumber::from_slice(&rand::random::<[u8; 16]>()));
    params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth];
    params
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use link::PrivateKey;
    use rustls_pki_types::UnixTime;

    use super::*;

    const SINCE_1970: Duration = Duration::from_hours(500_000);

    fn authority() -> (LanAuthority, ClusterKey, SystemTime) {
        let folder = tempfile::tempdir().unwrap();
        let key = ClusterKey::read_or_create(&folder.path().join("key"), [1; 32]).unwrap();
        let now = SystemTime::UNIX_EPOCH + SINCE_1970;
        (generate("Modern College", &key, now).unwrap(), key, now)
    }

    #[test]
    fn even_its_own_key_cannot_vouch_for_a_name_or_a_public_address() {
        let (ca, key, now) = authority();
        let root = CertificateDer::from_pem_slice(root_of(&ca).as_bytes()).unwrap();
        let intermediates = [CertificateDer::from_pem_slice(ca.certificate.as_bytes()).unwrap()];
        let mut anchors = [webpki::anchor_from_trusted_cert(&root).unwrap()];
        // Like Chrome on Android, this verifier ignores the root's constraints, which equal the intermediate's.
        let repeated = webpki::anchor_from_trusted_cert(&intermediates[0]).unwrap();
        assert_eq!(anchors[0].name_constraints.take(), repeated.name_constraints);
        assert_ne!(
            anchors[0].subject_public_key_info,
            repeated.subject_public_key_info
        );
        let verified = |host: &str| {
            let name = host
                .parse()
                .map_or_else(|_| SanType::DnsName(host.try_into().unwrap()), SanType::IpAddress);
            let leaf = sign(&ca, &key, name, &KeyPair::generate().unwrap(), now).unwrap();
            let der = CertificateDer::from_pem_slice(leaf.as_bytes()).unwrap();
            let (at, usage) = (
                UnixTime::since_unix_epoch(SINCE_1970),
                webpki::KeyUsage::server_auth(),
            );
            let leaf = EndEntityCert::try_from(&der).unwrap();
            leaf.verify_for_usage(
                webpki::ALL_VERIFICATION_ALGS,
                &anchors,
                &intermediates,
                at,
                usage,
                None,
                None,
            )
            .map(drop)
        };
        for host in ["10.1.2.3", "172.31.0.9", "192.168.1.20", "127.0.0.2", "fd00::2"] {
            assert_eq!(verified(host), Ok(()), "{host}");
        }
        for host in ["bank.example", "203.0.113.9", "172.32.0.1", "2001:db8::1"] {
            assert_eq!(
                verified(host),
                Err(webpki::Error::NameConstraintViolation),
                "{host}"
            );
            assert_eq!(address_in(&format!("https://{host}:8443")), None);
        }
    }

    #[test]
    fn a_certificate_is_replaced_only_for_another_address_or_key_or_by_age() {
        let (ca, key, now) = authority();
        let folder = tempfile::tempdir().unwrap();
        let issued = |address: &str, own: &PrivateKey, held: &str, days: u64| {
            let request = LeafRequest {
                address: address.parse().unwrap(),
                signing_request: &own.signing_request().unwrap(),
                held,
                archive: &folder.path().join("former.json"),
            };
            issue_if_due(&ca, &key, &request, now + Duration::from_hours(24 * days)).unwrap()
        };
        let (own, other) = (PrivateKey::generate().unwrap(), PrivateKey::generate().unwrap());
        let held = issued("10.0.0.1", &own, "", 0).unwrap();
        assert_eq!(issued("10.0.0.1", &own, &held, 100), None);
        let moved = issued("10.0.0.2", &own, &held, 0).unwrap();
        assert_eq!(
            issued("10.0.0.1", &own, &moved, 1).unwrap(),
            held,
            "the address came back"
        );
        assert_eq!(issued("10.0.0.2", &own, &held, 1).unwrap(), moved);
        assert_ne!(issued("10.0.0.1", &own, &held, 140).unwrap(), held);
        assert_ne!(issued("10.0.0.1", &other, &held, 0).unwrap(), held);
    }
}
