use futures::FutureExt;

use super::*;

const STRANGER: &str = "192.0.2.1";
const CARRIER: &str = "192.0.2.2";

fn slots(connections_max: usize, stalled_max: usize) -> Arc<Slots> {
    let settings = Settings {
        connections_max,
        handshakes_max: stalled_max,
        requests_max: stalled_max,
        ..Settings::default()
    };
    let metrics = HttpMetrics::new(&daemon::Metrics::new("test"));
    Arc::new(Slots::new(&settings, metrics))
}

fn open(slots: &Arc<Slots>, address: &str, count: usize, now: Instant) -> Vec<Ticket> {
    let take = |_| slots.take(address.parse().unwrap(), now).unwrap();
    (0..count).map(take).collect()
}

fn lost(tickets: &[Ticket]) -> usize {
    let is_lost = |ticket: &&Ticket| ticket.slot.lost().now_or_never().is_some();
    tickets.iter().filter(is_lost).count()
}

#[test]
fn a_full_table_closes_the_slowest_of_the_network_with_the_most() {
    let (slots, mut now) = (slots(10, 10), Instant::now());
    let older = open(&slots, CARRIER, 2, now);
    now += Duration::from_secs(1);
    let mut strangers = Vec::new();
    for host in 1..=8 {
        strangers.extend(open(&slots, &format!("2001:db8::{host}"), 1, now));
        now += Duration::from_secs(1);
    }
    let stalling = slots.sweep(now).unwrap();
    assert_eq!((stalling.connections, stalling.from_address), (10, 8));
    assert_eq!(stalling.address.to_string(), "2001:db8::");
    let newer = open(&slots, CARRIER, 2, now);
    assert_eq!([&older, &newer].map(|tickets| lost(tickets)), [0, 0]);
    assert_eq!((lost(&strangers[..2]), lost(&strangers[2..])), (2, 0));
}

#[test]
fn many_idle_addresses_do_not_push_out_the_fresh_connections_of_a_shared_one() {
    let (slots, mut now) = (slots(200, 200), Instant::now());
    let one_each = |host| open(&slots, &format!("198.51.100.{host}"), 1, now);
    let _idle: Vec<_> = (0..200).map(one_each).collect();
    now += Duration::from_secs(30);
    let mut phones = Vec::new();
    for _ in 0..100 {
        phones.extend(open(&slots, CARRIER, 1, now));
        now += Duration::from_millis(10);
    }
    assert_eq!(lost(&phones), 0);
}

#[test]
fn an_address_that_fills_the_table_with_fresh_connections_pushes_out_no_idle_hall() {
    let (slots, now) = (slots(200, 200), Instant::now());
    let hall = open(&slots, CARRIER, 50, now);
    let strangers = open(&slots, STRANGER, 300, now + Duration::from_secs(30));
    assert_eq!(lost(&hall), 0);
    assert!(lost(&strangers) >= 150);
}

#[test]
fn a_request_that_is_being_handled_is_never_cut_off() {
    let (slots, now) = (slots(1, 1), Instant::now());
    let first = open(&slots, STRANGER, 1, now);
    let answering = |is_answering| first[0].slot.is_answering.store(is_answering, Ordering::Relaxed);
    answering(true);
    assert!(slots.take(CARRIER.parse().unwrap(), now).is_none());
    answering(false);
    let _second = open(&slots, CARRIER, 1, now);
    answering(true);
    assert_eq!(lost(&first), 0, "the request came just after the choice");
    answering(false);
    assert_eq!(lost(&first), 1);
}

#[test]
fn only_stalled_handshakes_and_transfers_beyond_their_limits_are_closed() {
    let (slots, now) = (slots(100, 10), Instant::now());
    let [slow, handshakes, bodies, idle] = [(CARRIER, 4), (STRANGER, 12), (STRANGER, 13), (STRANGER, 30)]
        .map(|(from, count)| open(&slots, from, count, now));
    for ticket in slow.iter().chain(&handshakes) {
        ticket.slot.is_handshaking.store(true, Ordering::Relaxed);
    }
    for ticket in &bodies {
        ticket.slot.is_transferring.store(true, Ordering::Relaxed);
    }
    let lost_after = |waited_ms| {
        slots.sweep(now + Duration::from_millis(waited_ms));
        [&slow, &handshakes, &bodies, &idle].map(|tickets| lost(tickets))
    };
    assert_eq!(lost_after(STALLED_AFTER_MS - 1), [0; 4]);
    assert_eq!(lost_after(STALLED_AFTER_MS), [0, 6, 3, 0]);
}
