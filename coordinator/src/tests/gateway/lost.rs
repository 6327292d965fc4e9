//! Sittings that the centre has lost.

use protocol::{
    amendment::{LostChange, SittingAmendment},
    ids::{DistrictId, SittingId},
    sitting::Sitting,
    telephone::Order,
    wire::centre::Open,
};

use super::steps::{Linked, joined, open, receive};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_shows_what_the_centre_lost_in_its_own_district_alone() {
    let Linked { cluster, link, .. } = Linked::start().await;
    let centre = cluster.running.centre().clone();
    let planned = centre.read(|state| state.sittings().next().cloned()).unwrap();
    let lost = |id: u32, district: DistrictId| Sitting {
        id: SittingId(id),
        opens: planned.closes.plus_ms(60_000_000),
        closes: planned.closes.plus_ms(70_000_000),
        districts: vec![district],
        ..planned.clone()
    };
    let (own, other) = (planned.districts[0], DistrictId(900));
    let _stream = open(&link, Open::Lost(vec![lost(8, other), lost(7, own)])).await;
    let mut applied = centre.applied();
    while centre.read(|state| state.lost_sittings().count()) == 0 {
        applied.changed().await.unwrap();
    }
    let held: Vec<Sitting> = centre.read(|state| state.lost_sittings().cloned().collect());
    assert_eq!(held, [lost(7, own)]);
    assert_ne!(cluster.ctl(&["sitting", "take-back", "8"]).await, 0);
    assert_eq!(cluster.ctl(&["sitting", "take-back", "7"]).await, 0);
    let again = centre.read(|state| state.sitting(SittingId(7)).cloned());
    assert_eq!(again, Some(lost(7, own)));
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_shows_lost_changes_of_its_own_district_alone() {
    let Linked { cluster, link, .. } = Linked::start().await;
    let centre = cluster.running.centre().clone();
    let planned = centre.read(|state| state.sittings().next().cloned()).unwrap();
    let cancelled = SittingAmendment {
        sitting: planned.id,
        order_secret: planned.order_secret,
        amendment: Order::Cancel.amendment(),
    };
    for (link, lost) in [(joined(&cluster, "nagpur-1", "Nagpur").await, 0), (link, 1)] {
        let mut stream = open(
            &link,
            Open::LostChange(Box::new(LostChange::Amendment(cancelled.clone()))),
        )
        .await;
        assert!(receive::<bool>(&mut stream).await);
        assert_eq!(centre.read(|state| state.lost_sittings().count()), lost);
    }
    assert!(
        centre.read(|state| state.all_terms(&planned).all(|terms| terms.takes_place())),
        "only a person takes it back"
    );
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn what_a_venues_node_shows_is_never_taken_for_the_districts() {
    let Linked { cluster, .. } = Linked::start().await;
    let centre = cluster.running.centre().clone();
    cluster.until(|state| state.has_site_keys().then_some(())).await;
    let known = centre.read(|state| state.sittings().next().cloned()).unwrap();
    let hall = exams::VenueHall {
        name: String::new(),
        seats: 9,
        accessible: false,
    };
    let venue = exams::Venue {
        district: known.districts[0],
        name: "Alpha".into(),
        address: String::new(),
        halls: vec![hall],
    };
    let (site, put) = (venue.site(), state::venues::VenueCommand::Put(vec![venue]));
    centre
        .propose("ops", state::Command::Subject(state::SubjectCommand::Venues(put)))
        .await
        .unwrap();
    let token = cluster
        .venue_token("alpha-1", &site.district.to_string(), "Alpha")
        .await;
    let link = cluster
        .link(&cluster.join_node(&token).await.unwrap().identity)
        .await
        .unwrap();
    let planned = Sitting {
        id: SittingId(7),
        batch: protocol::exam::batch_of("tet"),
        ..known
    };
    let _stream = open(&link, Open::Lost(vec![planned.clone()])).await;
    cluster
        .until(|state| state.has_number(planned.id).then_some(()))
        .await;
    let cancelled = SittingAmendment {
        sitting: planned.id,
        order_secret: planned.order_secret,
        amendment: Order::Cancel.amendment(),
    };
    let mut stream = open(
        &link,
        Open::LostChange(Box::new(LostChange::Amendment(cancelled))),
    )
    .await;
    assert!(receive::<bool>(&mut stream).await);
    assert_eq!(cluster.ctl(&["sitting", "lost"]).await, 0);
    assert_eq!(cluster.ctl(&["sitting", "take-back", "7"]).await, 0);
    let is_cancelled = [site, site.of_district()]
        .map(|site| centre.read(|state| state.terms(&planned, site).is_cancelled()));
    assert_eq!(is_cancelled, [true, false]);
    cluster.stop().await;
}
