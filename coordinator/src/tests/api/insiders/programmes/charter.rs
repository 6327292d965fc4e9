//! How officers approve a programme, which accounts its list makes, and what happens when somebody leaves.

use serde_json::{Value, json};

use super::{
    super::board::{Board, PAPER, refused},
    FLN, MEERA,
};

const LIST: &str = "ID,Name,District,Trainer\n1,Gita Gore,mumbai,tara\n2,Hari Hande,pune,uma\n";

fn column(rows: &Value, field: &str) -> Vec<Value> {
    rows.as_array()
        .unwrap()
        .iter()
        .map(|row| row[field].clone())
        .collect()
}

async fn import(board: &Board, (who, programme): (&str, &str), list: &str) {
    let path = format!("programmes/{programme}/list");
    let preview = board.send(who, &path, list).await.unwrap();
    let preview = preview["preview"].as_str().unwrap_or_default();
    let path = format!("{path}?confirmed=true&preview={preview}");
    board.send(who, &path, list).await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn two_officers_approve_a_programme_whose_account_is_no_persons() {
    let mut board = Board::with_paper(PAPER).await;
    let add = async |body| board.post("asha", "programmes", body).await;
    refused(
        add(json!({ "title": "T", "managers": [] })).await,
        "at least one manager",
    );
    refused(
        add(json!({ "title": "T", "managers": ["bala"] })).await,
        "has a role",
    );
    refused(
        add(json!({ "title": "T", "name": "a b", "managers": ["m"] })).await,
        "short name",
    );
    let asked =
        add(json!({ "title": "FLN training 2027, phase 1", "managers": [MEERA], "districts": ["pune"] }))
            .await;
    assert_eq!(asked.unwrap()["done"], false);
    let waiting = board.get("bala", "approvals").await.unwrap();
    assert_eq!(waiting[0]["invites_managers"], json!([MEERA]));
    board.approve().await;
    board.get("bala", "accounts/meera/invitation").await.unwrap();
    board.sign_in_as(MEERA).await;

    let name = "fln-training-2027";
    let own = board.get(MEERA, "programmes").await.unwrap();
    assert_eq!([&own[0]["name"], &own[0]["duty"]], [name, "manager"]);
    assert!(!column(&board.get("asha", "accounts").await.unwrap(), "name").contains(&name.into()));
    let reset = board.send("asha", &format!("accounts/{name}/reset"), "").await;
    refused(reset, "is a programme");
    let path = format!("programmes/{name}");
    refused(
        board.post(MEERA, &path, json!({ "managers": ["x"] })).await,
        "403",
    );
    refused(
        board.send("asha", &format!("{path}/invitations"), "").await,
        "only a programme's managers",
    );
    refused(
        board.get("asha", &format!("banks?programme={name}")).await,
        "only a programme's managers",
    );

    board
        .post("asha", &path, json!({ "managers": ["ojas"] }))
        .await
        .unwrap();
    board.approve().await;
    refused(board.get(MEERA, &path).await, "there is no programme");
    assert_eq!(
        board.get("auditor", &path).await.unwrap()["districts"],
        json!(["pune"])
    );
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_manager_reads_only_the_invitations_that_her_list_made_and_those_accounts_only_train() {
    let mut board = Board::with_programme().await;
    board.add_programme("ict", "ojas").await;
    import(&board, (MEERA, FLN), LIST).await;
    import(&board, ("ojas", "ict"), &LIST.replace("uma", "vani")).await;
    let invitations = async |board: &Board, who, programme: &str| {
        let path = format!("programmes/{programme}/invitations");
        board.send(who, &path, "").await.unwrap()
    };
    assert_eq!(
        column(&invitations(&board, "ojas", "ict").await, "name"),
        ["vani"]
    );
    let first = invitations(&board, MEERA, FLN).await;
    assert_eq!(column(&first, "name"), ["tara", "uma"]);
    assert_eq!(first[1]["districts"], json!(["pune"]));
    assert!(board.audit().contains("manager meera (fln)"));
    refused(board.get("asha", "accounts/tara/invitation").await, "403");

    let activation = json!({ "invitation": first[0]["code"], "password": "correct horse battery staple" });
    let signed_in = board
        .post("ops", "accounts/tara/activate", activation)
        .await
        .unwrap();
    let session = signed_in["session"]["token"].as_str().unwrap();
    board.tokens.insert("tara", session.into());
    assert_eq!(
        column(&board.get("tara", "programmes").await.unwrap(), "duty"),
        ["trainer"; 2]
    );
    refused(board.get("tara", "banks").await, "a trainer cannot");
    refused(
        board.send("tara", "papers?title=Own", PAPER).await,
        "a trainer cannot",
    );

    // The former manager knew the open invitation, and could have taken the trainer's account.
    board
        .post("asha", "programmes/fln", json!({ "managers": ["tara"] }))
        .await
        .unwrap();
    board.approve().await;
    refused(board.get("tara", "me").await, "401");
    board.sign_in_as("tara").await;
    let second = invitations(&board, "tara", FLN).await;
    assert_eq!(column(&second, "name"), ["uma"]);
    assert_ne!(second[0]["code"], first[1]["code"]);
    board.send("asha", "accounts/uma/reset", "").await.unwrap();
    board.approve().await;
    assert_eq!(invitations(&board, "tara", FLN).await, json!([]));
    board.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_trainer_who_leaves_loses_her_group_and_one_action_renews_its_slips() {
    let mut board = Board::with_programme().await;
    import(&board, (MEERA, FLN), LIST).await;
    board.sign_in_as("tara").await;
    let saved = board
        .send(MEERA, "banks?programme=fln&confirmed=true&title=B", PAPER)
        .await;
    saved.unwrap();
    let papers = board.get(MEERA, "banks?programme=fln").await.unwrap()[0]["papers"].take();
    assert_eq!(board.get(MEERA, "banks").await.unwrap(), json!([]));
    let round = json!({ "questions": { "papers": papers }, "slots": [{ "name": "Day", "time": "now" }] });
    board
        .post(MEERA, "programmes/fln/rounds?confirmed=true", round)
        .await
        .unwrap();
    let programme = board.programme_id(FLN);
    let tests = board.cluster.until(|state| {
        let each = state.members_from(programme, protocol::ids::CandidateId(0));
        let each = each.map(|(id, _)| Some(state.exam(state.first_slip(id)?)?.name.clone()));
        each.collect::<Option<Vec<_>>>()
    });
    let tests = tests.await;
    let code = async |who, test: usize| {
        let slips = board.get(who, &format!("exams/{}/slips", tests[test])).await;
        slips.map(|slips| slips[0]["access_code"].clone())
    };
    let before = [code("tara", 0).await.unwrap(), code(MEERA, 1).await.unwrap()];
    assert!(before.iter().all(Value::is_string));
    let path = format!("exams/{}/owner", tests[0]);
    refused(
        board.post("asha", &path, json!({ "examiner": MEERA })).await,
        "is a programme's",
    );

    // She stays a trainer, but this person is no longer hers.
    let swapped = LIST
        .replace("mumbai,tara", "mumbai,uma")
        .replace("pune,uma", "pune,tara");
    import(&board, (MEERA, FLN), &swapped).await;
    assert!(code("tara", 0).await.unwrap().is_null());
    import(&board, (MEERA, FLN), &LIST.replace("tara", "uma")).await;
    refused(code("tara", 0).await, "there is no exam");
    let leavers = async || board.get(MEERA, "programmes/fln").await.unwrap()["leavers"].take();
    assert_eq!(leavers().await, json!(["tara"]));
    let renewed = board
        .send(MEERA, "programmes/fln/exposed-slips?renew=true", "")
        .await;
    assert_eq!(renewed.unwrap(), 1);
    let after = [code(MEERA, 0).await.unwrap(), code(MEERA, 1).await.unwrap()];
    assert!(after[0].is_string() && after[0] != before[0] && after[1] == before[1]);
    assert_eq!(leavers().await, json!([]));
    board.stop().await;
}
