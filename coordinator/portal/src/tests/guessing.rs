//! Guessing costs work, and locks nobody out.

use std::{net::IpAddr, time::Duration};

use exams::Stage;
use portal_format::certificate::CertificateId;
use protocol::ids::CandidateId;
use serde_json::json;

use super::{
    centre::{ASHA, BINA, code},
    running::{Reply, Running},
};
use crate::{
    api::Refusal,
    guessing::{Network, is_stamp},
};

/// It allows two failures for a number, and three for an address.
fn strict() -> Running {
    let mut portal = Running::with(|settings| {
        let guessing = &mut settings.guessing;
        (
            guessing.failures_per_number,
            guessing.failures_per_address,
            guessing.stamp_bits,
        ) = (2, 3, 8);
    });
    portal.centre.correct_the_key();
    portal.publish(Stage::Final);
    portal
}

fn sign_in(portal: &Running, (number, code): (CandidateId, &str), header: &str) -> Reply {
    portal.send(
        "GET /api/v1/me",
        &[&format!("Authorization: Candidate {number} {code}"), header],
        b"",
    )
}

fn from(hops: &str) -> String {
    format!("X-Forwarded-For: {hops}")
}

/// The headers of a stamp that fits what this reply asks for, and of one that does not.
fn stamps(reply: &Reply) -> [String; 2] {
    let Refusal::Work { challenge, bits } = reply.refusal(429) else {
        panic!("{reply:?}")
    };
    let find = |fits| {
        (0..u64::MAX)
            .find(|stamp| is_stamp(&challenge, *stamp, bits) == fits)
            .unwrap()
    };
    [true, false].map(|fits| format!("Pariksha-Stamp: {}", find(fits)))
}

#[test]
fn guesses_at_a_number_cost_work_and_its_owner_still_gets_in() {
    let portal = strict();
    let (right, wrong, here) = (
        (ASHA, &*portal.centre.codes[&ASHA]),
        (ASHA, &*code(7)),
        from("192.0.2.1"),
    );
    for _ in 0..5 {
        sign_in(&portal, right, &here).assert(200);
    }
    for hops in ["192.0.2.2", "192.0.2.3"] {
        assert_eq!(sign_in(&portal, wrong, &from(hops)).refusal(401), Refusal::SignIn);
    }
    let (asked, asked_of_wrong) = (sign_in(&portal, right, &here), sign_in(&portal, wrong, &here));
    assert_ne!(asked.refusal(429), asked_of_wrong.refusal(429));
    let [stamp, unfit] = stamps(&asked);
    sign_in(&portal, right, &unfit).assert(429);
    sign_in(&portal, right, &stamp).assert(200);
    sign_in(&portal, wrong, &stamps(&asked_of_wrong)[0]).assert(401);
    portal.as_candidate(ASHA, "GET /me/tet/sheet", b"").assert(429);
    portal.exam(BINA);

    portal.clock.advance(Duration::from_mins(10));
    sign_in(&portal, right, &here).assert(200);
}

#[test]
fn a_forwarded_address_counts_only_from_a_proxy_that_the_setting_names() {
    for (proxy, status) in [("127.0.0.1", 200), ("192.0.2.7", 429)] {
        let mut portal = strict();
        portal.settings.http.trusted_proxies = vec![proxy.to_owned()].try_into().unwrap();
        portal.restart();
        for number in 1..=3 {
            sign_in(&portal, (CandidateId(number), &code(7)), &from("192.0.2.1")).assert(401);
        }
        sign_in(&portal, (ASHA, &portal.centre.codes[&ASHA]), &from("192.0.2.2")).assert(status);
    }
}

#[test]
fn an_address_that_counts_through_numbers_pays_and_cannot_name_another() {
    let portal = strict();
    let right = (ASHA, &*portal.centre.codes[&ASHA]);
    for number in 1..=3 {
        let hops = from(&format!("198.51.100.{number}, 2001:db8::{number}"));
        assert_eq!(
            sign_in(&portal, (CandidateId(number), &code(7)), &hops).refusal(401),
            Refusal::SignIn
        );
    }
    sign_in(&portal, right, &from("2001:db8::99")).assert(429);
    sign_in(&portal, right, &from("2001:db8::1, 2001:db8:0:1::1")).assert(200);

    let network = |text: &str| Network::from(text.parse::<IpAddr>().unwrap());
    assert_eq!(network("::ffff:192.0.2.1"), network("192.0.2.1"));
    assert_ne!(network("::ffff:192.0.2.1"), network("::ffff:192.0.2.2"));
}

#[test]
fn guesses_at_a_certificate_cost_work_too() {
    let portal = strict();
    let id = CertificateId::new(&portal.centre.key, "tet", ASHA);
    let check = |code: &str, headers: &[&str]| {
        let query = json!({"number": id.number(), "check_code": code}).to_string();
        portal.send("POST /api/v1/certificates/check", headers, query.as_bytes())
    };
    for seed in [7, 8] {
        check(&code(seed), &[]).assert(404);
    }
    let [stamp, _] = stamps(&check(&id.check_code, &[]));
    check(&id.check_code, &[&stamp]).assert(200);
    assert_eq!(
        portal.metric("certificate_checks_total{outcome=\"refused\"}"),
        Some(2)
    );
}
