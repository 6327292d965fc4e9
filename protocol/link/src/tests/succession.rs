//! A CA is replaced while members link.

use super::*;
use crate::{CA_VALIDITY, join_connect};

/// The first CA, the second while both count, and the second alone.
fn steps() -> [CertificateAuthority; 3] {
    let old = authority();
    let both = old.successor("test", now()).unwrap();
    let new = CertificateAuthority::from_pem(&both.authorities().without_former(), &both.key_pem());
    [old, both, new.unwrap()]
}

#[tokio::test]
async fn members_link_in_whatever_order_they_change_until_the_old_ca_is_dropped() {
    let steps = steps();
    for (from, dialling) in steps.iter().enumerate() {
        for (to, answering) in steps.iter().enumerate() {
            let node = bind(&identity(dialling, NODE), Guests::Refused);
            let coordinator = bind(&identity(answering, COORDINATOR), Guests::Refused);
            let (dialled, _answered) = attempt(&node, &coordinator, Expect::AnyCoordinator).await;
            assert_eq!(
                dialled.is_ok(),
                from.abs_diff(to) < 2,
                "{from} to {to}: {dialled:?}"
            );
            assert_eq!(
                dialling.authorities().are_later_than(answering.authorities()),
                from > to
            );
        }
    }
}

#[tokio::test]
async fn a_token_of_the_old_ca_joins_while_that_counts() {
    let ([old, both, new], limits) = (steps(), quick());
    for (authority, joins) in [(both, true), (new, false)] {
        let coordinator = bind(&identity(&authority, COORDINATOR), Guests::Welcome);
        let joining = join_connect(coordinator.local_addr().unwrap(), old.fingerprint(), &limits);
        let (joining, _guest) = tokio::join!(joining, answer(&coordinator));
        assert_eq!(joining.is_ok(), joins);
    }
}

#[tokio::test]
async fn members_still_link_when_their_ca_has_ended() {
    let ended = CertificateAuthority::generate("test", now() - 2 * CA_VALIDITY).unwrap();
    let node = bind(&identity(&ended, NODE), Guests::Refused);
    for authority in [&ended, &ended.successor("test", now()).unwrap()] {
        linked(&node, &bind(&identity(authority, COORDINATOR), Guests::Refused)).await;
    }
}

#[test]
fn a_renewal_brings_no_ca_that_the_present_one_does_not_stand_for() {
    let ([old, both, new], stranger) = (steps(), authority());
    let held = identity(&old, NODE);
    let request = held.key().signing_request().unwrap();
    let leaf = |by: &CertificateAuthority, name| by.issue(name, &request, Validity::leaf(now())).unwrap();
    for authority in [&old, &both, &new] {
        let renewed = held.renewed(&leaf(authority, NODE), authority.certificate_pem());
        assert_eq!(renewed.unwrap().issuer(), authority.fingerprint());
    }
    let (ours, theirs) = (both.certificate_pem(), stranger.certificate_pem());
    for (leaf, trusted) in [
        (leaf(&stranger, NODE), theirs.to_owned()),
        (leaf(&both, NODE), format!("{ours}{theirs}")),
        (leaf(&old, NODE), format!("{theirs}{}", old.certificate_pem())),
        (leaf(&both, PeerName::Node(13)), ours.to_owned()),
    ] {
        assert!(held.renewed(&leaf, &trusted).is_err());
    }
}

#[test]
fn a_tool_follows_forward_only_and_keeps_other_peoples_cas() {
    let [old, both, new] = steps();
    let others = CertificateAuthority::generate("others", now()).unwrap();
    let (others, now) = (others.certificate_pem(), both.authorities());
    let followed = now.in_place_of(&format!("{others}{}", old.certificate_pem()));
    assert_eq!(followed, Some(format!("{}{others}", now.pem())));
    for held in [others, now.pem(), new.certificate_pem(), "no certificate"] {
        assert_eq!(now.in_place_of(held), None);
    }
}
