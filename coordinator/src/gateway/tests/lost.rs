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
