//! What the authority issues, and what it refuses.

use std::time::Duration;

use rustls_pki_types::UnixTime;

use super::*;

fn now() -> SystemTime {
    SystemTime::UNIX_EPOCH + Duration::from_secs(UnixTime::now().as_secs())
}

fn authority() -> CertificateAuthority {
    CertificateAuthority::generate("test", now()).unwrap()
}

#[test]
fn an_authority_survives_its_pem() {
    let made = authority();
    let read = CertificateAuthority::from_pem(made.certificate_pem(), &made.key_pem()).unwrap();
    assert_eq!(read.fingerprint(), made.fingerprint());
    let request = PrivateKey::generate().unwrap().signing_request().unwrap();
    let pem = read
        .issue(PeerName::Node(1), &request, Validity::leaf(now()))
        .unwrap();
    let leaf = certificate::from_pem(&pem).unwrap();
    made.authorities
        .verify(&leaf, &[], Usage::Client, UnixTime::now())
        .unwrap();
    made.authorities
        .verify(&leaf, &[], Usage::Server, UnixTime::now())
        .unwrap();
}

#[test]
fn an_authority_has_room_for_its_handover_where_a_verifier_counts_that() {
    let first = authority();
    let second = first.successor("test", now()).unwrap();
    for authority in [first, second] {
        let (_, read) = x509_parser::parse_x509_certificate(authority.authorities.issuing()).unwrap();
        let constraints = read.basic_constraints().unwrap().unwrap();
        assert_eq!(constraints.value.path_len_constraint, Some(1));
    }
}

#[test]
fn a_key_of_another_authority_is_refused() {
    let refusal = CertificateAuthority::from_pem(authority().certificate_pem(), &authority().key_pem());
    assert!(matches!(refusal, Err(PkiError::KeyMismatch)));
}

#[test]
fn the_authority_decides_the_name_and_the_times() {
    let now = now();
    let request = PrivateKey::generate().unwrap().signing_request().unwrap();
    let authority = authority();
    let pem = authority
        .issue(PeerName::Coordinator(3), &request, Validity::leaf(now))
        .unwrap();
    let leaf = certificate::from_pem(&pem).unwrap();
    assert_eq!(certificate::member_name(&leaf).unwrap(), PeerName::Coordinator(3));
    let validity = certificate::validity(&leaf).unwrap();
    assert_eq!(validity.not_after, now + crate::validity::LEAF_VALIDITY);
    assert!(validity.contains(now) && !validity.needs_renewal(now));
    let again = authority
        .issue(PeerName::Coordinator(3), &request, Validity::leaf(now))
        .unwrap();
    assert_ne!(again, pem, "serial numbers are random");
}

#[test]
fn an_https_certificate_is_for_servers_only_and_names_no_member() {
    let authority = authority();
    let request = PrivateKey::generate().unwrap().signing_request().unwrap();
    let issue = |names: &[&str]| {
        let names: Vec<String> = names.iter().map(|name| (*name).to_owned()).collect();
        authority.issue_https(&names, &request, Validity::leaf(now()))
    };
    let leaf = certificate::from_pem(&issue(&["exam.pune.example", "192.168.4.2", "::1"]).unwrap()).unwrap();
    authority
        .authorities
        .verify(&leaf, &[], Usage::Server, UnixTime::now())
        .unwrap();
    assert!(
        authority
            .authorities
            .verify(&leaf, &[], Usage::Client, UnixTime::now())
            .is_err()
    );
    assert!(certificate::member_name(&leaf).is_err());
    for name in [
        "n1.node.pariksha.internal",
        "N1.NODE.Pariksha.Internal.",
        "*.example",
        "a b",
        "",
    ] {
        assert!(
            matches!(issue(&[name]), Err(PkiError::HttpsName { .. })),
            "{name} was accepted"
        );
    }
    assert!(issue(&[]).is_err());
}

#[test]
fn a_certificate_is_renewed_for_its_own_key_and_names_however_long_ago_it_ended() {
    const DAY: Duration = Duration::from_hours(24);
    let (now, key) = (now(), PrivateKey::generate().unwrap());
    let ca = CertificateAuthority::generate("test", now - 1_000 * DAY).unwrap();
    let request = key.signing_request().unwrap();
    let years_ago = Validity::lasting(now - 900 * DAY, 400 * DAY);
    let held = ca.issue(PeerName::Node(7), &request, years_ago).unwrap();
    let (name, renewed) = ca.renew(&held, &request, Validity::leaf(now)).unwrap();
    assert_eq!(name, PeerName::Node(7));
    let leaf = certificate::from_pem(&renewed).unwrap();
    assert_eq!(certificate::member_name(&leaf).unwrap(), name);
    assert!(certificate::validity(&leaf).unwrap().contains(now + 399 * DAY));

    let others = PrivateKey::generate().unwrap().signing_request().unwrap();
    let refused = ca.renew(&held, &others, Validity::leaf(now));
    assert!(matches!(refused, Err(PkiError::BadRequest(_))), "{refused:?}");
    let foreign = authority().renew(&held, &request, Validity::leaf(now));
    assert!(matches!(foreign, Err(PkiError::Certificate(_))), "{foreign:?}");

    let names = ["exam.pune.example".to_owned(), "192.168.4.2".to_owned()];
    let https = ca.issue_https(&names, &request, years_ago).unwrap();
    let renewed = ca.renew_https(&https, &request, Validity::leaf(now)).unwrap();
    assert_eq!(certificate::https_names(&renewed).unwrap(), names);
    assert!(
        ca.renew(&https, &request, Validity::leaf(now)).is_err(),
        "it is no member's"
    );
}

#[test]
fn a_request_with_a_broken_signature_or_too_long_is_refused() {
    let authority = authority();
    let issue = |request: &str| authority.issue(PeerName::Node(1), request, Validity::leaf(now()));
    assert!(matches!(issue("nothing"), Err(PkiError::BadRequest(_))));
    assert!(matches!(
        issue(&"x".repeat(SIGNING_REQUEST_BYTES_MAX + 1)),
        Err(PkiError::BadRequest(_))
    ));
    let honest = PrivateKey::generate().unwrap().signing_request().unwrap();
    let mut lines: Vec<String> = honest.lines().map(str::to_owned).collect();
    let place = lines.len() - 2;
    let last = lines[place].clone();
    // The last line ends in the signature; one letter of it is changed.
    let changed = if last.as_bytes()[0] == b'A' { "B" } else { "A" };
    lines[place] = format!("{changed}{}", &last[1..]);
    assert!(matches!(issue(&lines.join("\n")), Err(PkiError::BadRequest(_))));
}
