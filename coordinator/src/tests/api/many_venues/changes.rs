//! One change for the 200 venues that are cut off.

use ops_api::exam_day::amendments::{AmendmentPreview, TelephoneCode};
use protocol::ids::SittingId;
use serde_json::json;
use state::{Act, Change, Command, SittingChange};

use super::{Stage, get, page};

pub(super) async fn one_change_names_all_that_are_cut_off(stage: &Stage) {
    let (centre, cluster) = (stage.cluster.running.centre(), &stage.cluster);
    let overview: super::Overview = get(stage, &stage.officer, "overview").await;
    let (sites, names): (_, Vec<_>) = centre.read(|state| {
        let named = state
            .venues()
            .into_iter()
            .map(|one| (one, service::query::district_name(state, one.district)));
        let cut = named.filter(|(one, district)| overview.not_known_at(district, &one.name).is_some());
        cut.map(|(one, district)| (one.site(), format!("{district}/{}", one.name)))
            .unzip()
    });
    let body = json!({ "change": { "kind": "more-time", "seconds": 600 }, "venues": names });
    let preview: AmendmentPreview = cluster.post("sittings/1/changes/preview", body).await;
    assert_eq!((preview.districts.len(), preview.venues.len()), (0, 200));
    let words = preview
        .warnings
        .iter()
        .map(|one| &one.text)
        .chain([&preview.what]);
    assert!(words.clone().all(|text| text.len() < 400), "{preview:?}");
    assert!(
        words.clone().any(|text| text.contains("and 392 more")),
        "{:?}",
        preview.warnings
    );

    let file = cluster.path("cut-off.txt");
    std::fs::write(&file, names.join("\n")).unwrap();
    let late = [
        "sitting",
        "change",
        "1",
        "--start-late",
        "1h",
        "--dry-run",
        "--venues-file",
        file.to_str().unwrap(),
    ];
    assert_eq!(cluster.ctl(&late).await, 0);

    codes_and_pages(stage, &sites, overview.at).await;
}

async fn codes_and_pages(stage: &Stage, sites: &std::collections::BTreeSet<protocol::site::Site>, now: i64) {
    let centre = stage.cluster.running.centre();
    let change = |change| SittingChange {
        sitting: SittingId(1),
        districts: [].into(),
        change,
        reason: "No line".into(),
    };
    stage.cluster.add_officer("Bala").await;
    let acts = [
        Change::StartLate(3600),
        Change::MoreTime(600),
        Change::MoreTime(900),
    ]
    .map(|one| Act::ChangeVenues(change(one), sites.clone()));
    for (act, officer) in [(0, "Asha"), (0, "Bala"), (1, "Asha"), (1, "Bala"), (2, "Bala")] {
        let (act, officer) = (acts[act].clone(), Some(officer.to_owned()));
        centre
            .propose("ops", Command::Decide { act, officer })
            .await
            .unwrap();
    }
    let codes: Vec<TelephoneCode> = get(stage, &stage.officer, "sittings/1/codes?cut_off=true").await;
    assert_eq!(codes.len(), 2 * 200);
    let request = centre.read(|state| {
        state
            .pending_requests(protocol::time::Instant(now))
            .next()
            .unwrap()
            .id()
    });
    let picked = "venue=Latur%2FModern+College&venue=Latur%2FShivaji+College";
    for (name, path, words) in [
        (
            "change",
            format!("/sittings/1?change=more-time&{picked}"),
            "Latur/Modern College\nLatur/Shivaji College</textarea>",
        ),
        (
            "resit",
            format!("/sittings/1/trouble?{picked}"),
            "Latur/Shivaji College</textarea>",
        ),
        (
            "codes",
            "/sittings/1/codes?cut_off=1".into(),
            "Lasts 10 min longer",
        ),
        ("request", format!("/requests/{request}"), "200 exam centres"),
    ] {
        let html = page(stage, &stage.officer, &path, name).await;
        assert!(html.contains(words), "{path} lacks `{words}`:\n{html}");
    }
}
