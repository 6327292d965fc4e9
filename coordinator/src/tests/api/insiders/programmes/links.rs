//! A round's slips with their links, languages and table, and the links that another system gets for one test.

use protocol::{
    exam::ExamId,
    feed::{Document, DocumentKey},
    sign_in_link::Sealed,
};
use serde_json::{Value, json};

use super::{
    super::{
        board::{Board, PAPER, refused},
        examiners::marks::site::Site,
    },
    FLN, MEERA,
    progress::stage::Stage,
};

const SLIPS: &str = "programmes/fln/rounds/1/slips";

const LIST: &str = "ID,Name,District,Trainer,Batch,Mobile,Language\n\
    T1,Anil Apte,mumbai,tara,Morning,09876543210,मराठी\n\
    T2,Bina Bhat,mumbai,tara,Morning,=1+1,\n\
    T3,Faiz Faruqi,pune,vina,Morning,9123456780,Urdu\n";

fn text(value: &Value) -> &str {
    value.as_str().unwrap()
}

/// Returns the slips of the first round, in the order of the list.
async fn slips(board: &Board, query: &str) -> Vec<Value> {
    let found = board.get(MEERA, &format!("{SLIPS}?{query}")).await.unwrap();
    let groups = found["groups"].as_array().unwrap().iter();
    let mut all: Vec<_> = groups
        .flat_map(|one| one["slips"].as_array().unwrap().clone())
        .collect();
    all.sort_by_key(|slip| slip["id"].to_string());
    all
}

async fn link(board: &Board, who: &str, query: &str) -> Result<Value, String> {
    board.get(who, &format!("sign-in-link?{query}")).await
}

/// Checks a link's seal as a node does, with nothing but its district's feed.
fn is_accepted(board: &Board, made: &Value) -> bool {
    let fields = text(&made["link"]).split_once("&t=").unwrap().1;
    let sealed = Sealed::parse(fields.split('&').next().unwrap()).unwrap();
    let claim = sealed.unverified();
    assert_eq!(claim.test, ExamId::of(text(&made["test"])));
    assert_eq!(claim.expires.0, made["expires"]);
    let read = |key| board.read(|state| state.document(claim.district, key));
    let (Some(Document::District(district)), Some(Document::Entrants(page))) = (
        read(DocumentKey::District),
        read(DocumentKey::Entrants(claim.test, 0)),
    ) else {
        panic!("the feed lacks the test");
    };
    let mut people = page.entrants.iter().map(|one| &one.candidate);
    people.any(|one| one.id == claim.candidate && sealed.is_sealed_under(&district.token_key, one.code_hash))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_round_gives_each_person_a_link_on_her_slip_and_one_for_a_single_test() {
    let mut stage = Stage::set().await;
    stage.import(LIST).await;
    stage.board.sign_in_as("tara").await;
    stage.board.add_programme("ict", "ojas").await;
    stage.plan(PAPER).await;
    Box::pin(slips_have_links_in_their_languages(&stage)).await;
    Box::pin(the_table_has_the_lists_columns_as_text(&stage)).await;
    Box::pin(a_link_opens_one_test_until_the_code_changes(&stage.board)).await;
    Box::pin(nobody_gets_a_link_without_the_slip(&stage.board)).await;
    Box::pin(a_reprinted_slip_names_the_next_test(&stage.board)).await;
    Box::pin(links_lead_through_a_portal_that_lists_the_district(&stage.board)).await;
    stage.board.stop().await;
}

async fn slips_have_links_in_their_languages(stage: &Stage) {
    let board = &stage.board;
    let all = slips(board, "language=hi&qr=link").await;
    for (slip, (district, language)) in all.iter().zip([(1, "mr"), (1, "hi"), (2, "ur")]) {
        let (address, number) = (text(&slip["address"]), &slip["number"]);
        let code = text(&slip["access_code"]).replace('-', "");
        let link = format!("{address}/#d={district}&n={number}&c={code}&l={language}");
        assert_eq!(
            [text(&slip["link"]), text(&slip["server_link"])],
            [link.as_str(); 2]
        );
        assert_eq!(slip["qr_code"], papers::cards::qr::svg(&link).unwrap());
    }
    assert!(!text(&slips(board, "").await[1]["link"]).contains("&l="));
    refused(
        board.get(MEERA, &format!("{SLIPS}?language=fr")).await,
        "en, hi, mr or ur",
    );
    let path = format!("{SLIPS}?language=hi");
    let page = stage
        .page((MEERA, &path), "slips-languages", "उमेदवार क्रमांक")
        .await;
    assert!(page.contains("अभ्यर्थी क्रमांक") && page.contains("امیدوار نمبر"));
    assert!(all.iter().all(|slip| page.contains(text(&slip["qr_code"]))));
}

async fn the_table_has_the_lists_columns_as_text(stage: &Stage) {
    let (board, path) = (&stage.board, format!("{SLIPS}?format=csv"));
    let all = slips(board, "").await;
    let table = stage.page((MEERA, &path), "links", ",Mobile,Language\n").await;
    assert!(
        all.iter()
            .all(|slip| table.contains(&format!("{},Reading,", text(&slip["link"]))))
    );
    assert!(
        table.contains(",09876543210,मराठी\n") && table.contains(",'=1+1,\n"),
        "{table}"
    );
    let hers = stage.page(("tara", &path), "links-trainer", "Bina Bhat").await;
    assert!(!hers.contains("Faiz"));
    let file = board.cluster.path("links.csv");
    let command = ["round", "slips", FLN, "1", "--out", file.to_str().unwrap()];
    assert_eq!(board.cluster.ctl(&command).await, 0);
    let written = std::fs::read_to_string(file).unwrap();
    assert_eq!(
        written.trim_start_matches('\u{feff}'),
        table.trim_start_matches('\u{feff}')
    );
    assert!(board.audit().contains("hall codes, programme fln, round 1"));
}

async fn a_link_opens_one_test_until_the_code_changes(board: &Board) {
    let (asked, before) = ("programme=fln&round=1&person_id=t1&minutes=5", Board::now());
    let made = link(board, MEERA, asked).await.unwrap();
    let made_at = made["expires"].as_i64().unwrap() - 300_000;
    assert!((before..=Board::now()).contains(&made_at), "{made}");
    assert!(is_accepted(board, &made) && text(&made["link"]).ends_with("&l=mr"));

    // All links of a round share one entry of the audit log, which has none of them.
    link(board, MEERA, "programme=fln&round=1&person_id=T3")
        .await
        .unwrap();
    let audit = board.audit();
    assert_eq!(
        audit
            .matches("sign in to one test, programme fln, round 1")
            .count(),
        1
    );
    assert!(!audit.contains("&t="));

    let by_number = format!("exam={}&person_number={}", text(&made["test"]), made["number"]);
    assert!(is_accepted(
        board,
        &link(board, "tara", &by_number).await.unwrap()
    ));
    assert_eq!(board.cluster.run("round link fln 1 --id T1").await, 0);
    let renew = format!("test renew-slip {}", made["number"]);
    assert_eq!(board.cluster.run(&renew).await, 0);
    assert!(!is_accepted(board, &made));
    assert!(is_accepted(board, &link(board, MEERA, asked).await.unwrap()));
}

async fn nobody_gets_a_link_without_the_slip(board: &Board) {
    let faiz = link(board, MEERA, "programme=fln&round=1&person_id=T3")
        .await
        .unwrap();
    let (test, number) = (text(&faiz["test"]), &faiz["number"]);
    let in_round = |rest: &str| format!("programme=fln&round=1&{rest}");
    board.enrol(&[1]).await;
    for (who, query, why) in [
        ("tara", in_round("person_id=T3"), "not on your list"),
        (
            "tara",
            in_round(&format!("person_number={number}")),
            "not on your list",
        ),
        ("tara", format!("exam={test}&person_id=T3"), "there is no exam"),
        ("ojas", in_round("person_id=T1"), "there is no programme"),
        ("auditor", in_round("person_id=T1"), "403"),
        ("asha", "exam=tet&person_number=1".into(), "an exam of the board"),
        (MEERA, in_round("person_number=1"), "not on your list"),
        (MEERA, format!("exam={test}&person_number=1"), "not in the test"),
        (MEERA, format!("exam={test}&person_id=T1"), "not in the test"),
        (MEERA, in_round("person_id=T1&minutes=61"), "1 to 60"),
        (MEERA, in_round("person_id=T1&minutes=0"), "1 to 60"),
        (MEERA, in_round("minutes=5"), "person_id"),
        (MEERA, "programme=fln&person_id=T1".into(), "name a test"),
    ] {
        refused(link(board, who, &query).await, why);
    }
}

async fn a_reprinted_slip_names_the_next_test(board: &Board) {
    let anil = link(board, MEERA, "programme=fln&round=1&person_id=T1")
        .await
        .unwrap();
    let slots = json!([{ "name": "Morning", "time": "+30h" }]);
    let round = json!({ "title": "Writing", "audience": { "districts": ["mumbai"] }, "slots": slots });
    board
        .post(MEERA, "programmes/fln/rounds?confirmed=true", round)
        .await
        .unwrap();
    let (programme, second) = (board.programme_id(FLN), "2".parse().unwrap());
    let id = board.read(|state| state.member_with_id(programme, "T1").unwrap().0);
    board
        .cluster
        .until(|state| state.test_in_round(programme, second, id))
        .await;
    refused(
        link(board, MEERA, "programme=fln&round=2&person_id=T3").await,
        "is not in round 2",
    );

    let reprinted_title = async || {
        let record = board.get(MEERA, &format!("candidates/{id}")).await.unwrap();
        let path = format!("exams/{}/slips", text(&record["person"]["slip_of"]));
        board.get(MEERA, &path).await.unwrap()[0]["title"].take()
    };
    assert_eq!(reprinted_title().await, "Reading");
    let test = ExamId::of(text(&anil["test"]));
    let released = |state: &state::State| {
        state
            .is_released(state.originals_in(test).next()?.paper)
            .then_some(())
    };
    board.cluster.until(released).await;
    let close = format!("exams/{}/ending", text(&anil["test"]));
    board
        .post(MEERA, &close, json!({ "without_missing": true }))
        .await
        .unwrap();
    assert_eq!(reprinted_title().await, "Writing");
    let old = &slips(board, "").await[0];
    assert_eq!(
        [&old["title"], &old["times"]],
        [&json!("Training fln"), &Value::Null]
    );
    refused(
        link(board, MEERA, "programme=fln&round=1&person_id=T1").await,
        "is closed",
    );
}

async fn links_lead_through_a_portal_that_lists_the_district(board: &Board) {
    let (site, url) = (Site::invited_by(board).await, "https://pune.example.org");
    let token = board.cluster.node_token("pune-2", "pune").await;
    let joined = board.cluster.join_node_as(&token, |request| {
        request.https_names = vec!["pune.example.org".into()];
        request.public_url = url.into();
    });
    joined.await.unwrap();
    board.approve_link(url).await;
    let all = slips(board, "qr=server_link").await;
    let single = link(board, MEERA, "programme=fln&round=1&person_id=T3")
        .await
        .unwrap();
    for one in [&all[2], &single] {
        let (portal, fragment) = text(&one["link"]).split_once("/go#").unwrap();
        assert!(portal.starts_with("http://127.0.0.1:"), "{portal}");
        assert_eq!(text(&one["server_link"]).split_once("/#").unwrap().1, fragment);
    }
    let direct = papers::cards::qr::svg(text(&all[2]["server_link"]));
    assert_eq!(all[2]["qr_code"], direct.unwrap());
    // Mumbai has no public exam server, so the portal could lead nobody there.
    assert_eq!(all[0]["link"], all[0]["server_link"]);
    site.stop().await;
}
