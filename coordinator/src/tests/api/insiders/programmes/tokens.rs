//! The life of a programme's token: who makes it, what it does, who sees it, and how it ends.

use serde_json::{Value, json};

use super::{
    super::board::{Board, PAPER, refused},
    FLN, MEERA,
    progress::stage::Stage,
};

const OF_FLN: &str = "?programme=fln";
const LIST: &str = "ID,Name,District,Trainer\nT1,Anil Apte,mumbai,tara\n";

impl Board {
    /// Has `maker` make a token with this query. Requests can then be sent in the token's name.
    pub(in super::super) async fn add_token(
        &mut self,
        maker: &str,
        query: &str,
        (name, read_only): (&'static str, bool),
    ) {
        let body = json!({ "name": name, "read_only": read_only });
        let made = self
            .post(maker, &format!("me/tokens{query}"), body)
            .await
            .unwrap();
        self.tokens.insert(name, made["secret"].as_str().unwrap().into());
    }
}

/// Returns the details of the programme's token with this name, as an auditor sees them.
async fn details(board: &Board, name: &str) -> Value {
    let all = board.get("auditor", &format!("tokens{OF_FLN}")).await.unwrap();
    let mut all = all.as_array().unwrap().iter();
    all.find(|row| row["name"] == name).unwrap()["owned"].clone()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_programmes_token_keeps_its_list_gets_links_and_ends_with_its_makers_rights() {
    let mut stage = Stage::set().await;
    stage.import(LIST).await;
    stage.board.sign_in_as("tara").await;
    Box::pin(only_a_manager_makes_one(&stage.board)).await;
    Box::pin(the_command_line_makes_and_uses_one(&mut stage.board)).await;
    Box::pin(it_keeps_the_list_and_gets_links(&mut stage.board)).await;
    stage
        .page((MEERA, "tokens?programme=fln"), "tokens", "Last used")
        .await;
    stage
        .page(("asha", "tokens"), "tokens-of-all", "Made by meera for fln")
        .await;
    Box::pin(one_person_revokes_it(&mut stage.board)).await;
    Box::pin(it_stays_ended_when_its_maker_returns(&mut stage.board)).await;
    stage.board.stop().await;
}

async fn only_a_manager_makes_one(board: &Board) {
    for (who, query, body, why) in [
        ("tara", OF_FLN, json!({ "name": "a" }), "a trainer cannot"),
        ("tara", "", json!({ "name": "a" }), "a trainer cannot"),
        ("asha", OF_FLN, json!({ "name": "a" }), "give roles"),
        (
            MEERA,
            "?programme=other",
            json!({ "name": "a" }),
            "there is no programme",
        ),
        (MEERA, OF_FLN, json!({ "name": "My App" }), "small letters"),
        (MEERA, OF_FLN, json!({ "name": "a", "days": 0 }), "1 to 3650 days"),
    ] {
        refused(board.post(who, &format!("me/tokens{query}"), body).await, why);
    }
    assert_eq!(board.get("asha", "tokens").await.unwrap(), json!([]));
}

async fn the_command_line_makes_and_uses_one(board: &mut Board) {
    let cluster = &board.cluster;
    let (session, file) = (
        cluster.file("meera.token", &board.tokens[MEERA]),
        cluster.path("app.token"),
    );
    let add = |name: &str| {
        format!(
            "token add {name} --programme fln --days 2 --out {} --token-file {session}",
            file.display()
        )
    };
    assert_ne!(cluster.run(&add("Bad")).await, 0);
    assert!(!file.exists());
    let before = Board::now();
    assert_eq!(cluster.run(&add("app")).await, 0);
    let made = details(board, "app").await;
    let made_at = made["expires"].as_i64().unwrap() - 2 * 86_400_000;
    assert!(
        (before - 60_000..Board::now() + 60_000).contains(&made_at),
        "{made}"
    );
    assert!(made["last_used"].is_null() && made["made_by"] == MEERA, "{made}");

    let secret = std::fs::read_to_string(&file).unwrap().trim().to_owned();
    assert_ne!(
        cluster.run(&add("second")).await,
        0,
        "a token's file is not overwritten"
    );
    for line in ["whoami", "round list fln"] {
        assert_eq!(
            cluster
                .run(&format!("{line} --token-file {}", file.display()))
                .await,
            0
        );
    }
    assert_eq!(
        cluster
            .run(&format!("token list --programme fln --token-file {session}"))
            .await,
        0
    );
    let used = details(board, "app").await["last_used"].take();
    assert!(used.is_i64());
    board.tokens.insert("app", secret);
    board.get("app", "me").await.unwrap();
    assert_eq!(
        details(board, "app").await["last_used"],
        used,
        "not every use is written"
    );
}

async fn it_keeps_the_list_and_gets_links(board: &mut Board) {
    let import = "programmes/fln/list?confirmed=true";
    let longer = format!("{LIST}T2,Bina Bhat,mumbai,tara\n");
    assert_eq!(
        board.send("app", import, &longer).await.unwrap()["is_imported"],
        true
    );
    for trainer in ["uma", MEERA] {
        let list = format!("{longer}T3,Faiz Faruqi,pune,{trainer}\n");
        refused(
            board.send("app", import, &list).await,
            &format!("makes {trainer} a trainer"),
        );
    }
    let round = json!({ "title": "Reading", "slots": [{ "name": "Morning", "time": "now" }], "minutes": 30 });
    let plan = "programmes/fln/rounds-from-file?confirmed=true";
    board
        .send("app", plan, &format!("{round}\n{PAPER}"))
        .await
        .unwrap();
    let programme = board.programme_id(FLN);
    let seated = board.cluster.until(|state| {
        let (bina, _) = state.member_with_id(programme, "T2")?;
        let test = state.first_slip(bina)?;
        state
            .terms_to_sit(test, bina, protocol::time::Instant(Board::now()))
            .map(drop)
    });
    seated.await;

    let link = "sign-in-link?programme=fln&round=1&person_id=T2";
    assert!(board.get("app", link).await.unwrap()["link"].is_string());
    let line = format!(
        "round link fln 1 --id T2 --token-file {}",
        board.cluster.path("app.token").display()
    );
    assert_eq!(board.cluster.run(&line).await, 0);
    board.add_token(MEERA, OF_FLN, ("copy", true)).await;
    for path in [
        link,
        "banks",
        "papers/2v1/content",
        "programmes/fln/questions?round=1",
    ] {
        refused(board.get("copy", path).await, "only reads");
    }
    for path in ["changes", "programmes/fln/list", "programmes/fln/rounds/1"] {
        board.get("copy", path).await.unwrap();
    }
    refused(
        board.post("app", "me/tokens", json!({ "name": "more" })).await,
        "403",
    );
    let audit = board.audit();
    assert!(audit.contains("program app#1 for fln, made by meera") && !audit.contains("pkt1-"));
}

async fn one_person_revokes_it(board: &mut Board) {
    board.add_token(MEERA, "", ("own", false)).await;
    let own = board.get(MEERA, "tokens").await.unwrap();
    assert!(
        own.as_array().unwrap().len() == 1 && own[0]["name"] == "own",
        "{own}"
    );
    refused(board.get("own", "programmes/fln").await, "there is no programme");
    for (who, path, why) in [
        ("tara", "tokens/copy/remove?programme=fln", "a trainer cannot"),
        ("auditor", "tokens/copy/remove?programme=fln", "403"),
        (MEERA, "tokens/copy/remove", "there is no token"),
        (MEERA, "tokens/own/remove?examiner=tara", "only officers"),
    ] {
        refused(board.send(who, path, "").await, why);
    }
    let by_secret = format!("tokens/{}/remove", board.tokens["own"]);
    refused(board.send(MEERA, &by_secret, "").await, "not its secret");
    for (who, name, query) in [(MEERA, "copy", OF_FLN), ("asha", "own", "?examiner=meera")] {
        board.get(name, "me").await.unwrap();
        let removed = board.send(who, &format!("tokens/{name}/remove{query}"), "").await;
        assert_eq!(removed.unwrap()["done"], true);
        refused(board.get(name, "me").await, "401");
    }
}

async fn it_stays_ended_when_its_maker_returns(board: &mut Board) {
    for manager in ["ojas", MEERA] {
        let asked = board
            .post("asha", "programmes/fln", json!({ "managers": [manager] }))
            .await;
        let warns = asked.unwrap()["what"]
            .to_string()
            .contains("ends the tokens of programs (app)");
        assert_eq!(warns, manager != MEERA);
        board.approve().await;
        refused(board.get("app", "me").await, "its maker lost their rights");
    }
    assert_eq!(details(board, "app").await["ended"], "lapsed");
    board.add_token(MEERA, OF_FLN, ("app", false)).await;
    board.get("app", "programmes/fln").await.unwrap();
}
