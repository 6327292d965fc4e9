//! One exam's coordinator, nodes and portal, under a clock that can skip ahead.

use std::{collections::BTreeMap, sync::Arc};

use portal::embedded::EmbeddedPortal;
use protocol::frame::Frame;
use reqwest::Method;
use results::publication::SignedFiles;
use serde_json::{Value, json};

use super::{
    super::{
        board::{Board, PAPER},
        clock::SkippingClock,
    },
    findings::{Breach, Case},
    model::{DROPPED, LoneChange, Model},
    steps::{District, PEOPLE, Step},
};
use crate::harness::Cluster;

pub(super) const MINUTE: i64 = 60_000;

pub(super) struct World {
    pub(super) board: Board,
    pub(super) portal: EmbeddedPortal,
    pub(super) model: Model,
    /// What the nodes without a line hold back.
    pub(super) cut: BTreeMap<District, Vec<(Frame, Option<LoneChange>)>>,
    pub(super) breaches: Vec<(Breach, String)>,
    /// One entry for each time that a rule met one of its cases.
    pub(super) cases: Vec<Case>,
    /// The newest publication, as an auditor has kept it.
    pub(super) previous: Option<SignedFiles>,
    pub(super) clock: Arc<SkippingClock>,
    /// The revision of each file that the portal has.
    carried: BTreeMap<String, Value>,
}

impl World {
    pub(super) async fn new() -> Self {
        let clock = Arc::<SkippingClock>::default();
        let board = Board::on(Cluster::start_on(clock.clone(), &[], |_| ()).await, PAPER).await;
        board.enrol(&PEOPLE).await;
        let offline = json!({ "url": "https://results.example.org", "is_offline": true });
        let invited = board.post("engineer", "portals", offline).await.unwrap();
        board.approve_link("https://results.example.org").await;
        let (invitation, folder) = (
            invited["invitation"].as_str().unwrap().parse().unwrap(),
            board.cluster.path("portal"),
        );
        std::fs::create_dir(&folder).unwrap();
        Self {
            portal: EmbeddedPortal::open(&folder, invitation, clock.clone()).unwrap(),
            model: Model {
                names: PEOPLE.map(|id| (id, format!("Teacher {id}"))).into(),
                ..Model::default()
            },
            cut: BTreeMap::new(),
            breaches: Vec::new(),
            cases: Vec::new(),
            previous: None,
            carried: BTreeMap::new(),
            board,
            clock,
        }
    }

    pub(super) fn now(&self) -> i64 {
        self.board.cluster.running.centre().now().0
    }

    /// Returns `None` if the step was refused, or cannot happen now.
    pub(super) async fn apply(&mut self, step: Step) -> Option<()> {
        // No two steps have the same time, however fast the machine is.
        self.clock.skip(10);
        match step {
            Step::Register(id) => self.register(id).await,
            Step::SwapNames(one, other) => self.swap_names(one, other).await,
            Step::ChangeCategory(id) => self.change_category(id).await,
            Step::NewCode(id) => self.replace_code(id).await,
            Step::Open(district) => self.open(district).await,
            Step::OtherPaper(district) => self.give_other_paper(district).await,
            Step::Resit(one, other) => self.open_resit([one, other].into()).await,
            Step::Begin(id, right) => self.answer(id, right).await,
            Step::HandIn(id, right) => self.hand_in(id, right).await,
            Step::Reopen(id, right) => self.reopen(id, right).await,
            Step::AddTime(id) => self.add_time(id).await,
            Step::ReplacePhoto(id) => self.replace_photo(id).await,
            Step::Cut(district) => self.cut_line(district),
            Step::Heal(district) => self.heal(district).await,
            Step::Wait => {
                self.clock.skip(30 * MINUTE);
                if let Some(sitting) = self.model.running() {
                    sitting.is_running = false;
                }
                self.confirm_deliveries().await;
                Some(())
            }
            Step::Class(act) => Box::pin(self.apply_to_class(act)).await,
            Step::Shift(act) => Box::pin(self.apply_to_shifts(act)).await,
            Step::Bank(act) => Box::pin(self.apply_to_bank(act)).await,
            Step::Close => self.close().await,
            Step::AdmitLogs(district) => self.admit(district, json!({ "logs": district.name() })).await,
            Step::AdmitAttempts(id) => self.admit(District::of(id), json!({ "attempts": [id] })).await,
            Step::AdmitSwap(one, other) => self.admit_swap(one, other).await,
            Step::WriteOff(district) => self.write_off(district).await,
            Step::CorrectKey(index) => self.correct_key(index, 2).await,
            Step::DropQuestion(index) => self.correct_key(index, DROPPED).await,
            Step::Order(kind, id) => self.order(kind, id).await,
            Step::Award(id) => self.award(id, None).await,
            Step::AwardDuringSwap(id, other) => self.award(id, Some(other)).await,
            Step::Annul(id) => self.annul(id).await,
            Step::Revoke => self.revoke().await,
            Step::SetRules(papers) => self.set_rules(papers).await,
            Step::Publish(stage) => self.publish(stage).await,
            Step::Show(back) => self.show(back, json!({})).await,
            Step::ShowLater => self.show(0, json!({ "live_at": self.now() + 20 * MINUTE })).await,
        }
    }

    /// The first officer's request. It may be refused, but must not meet a fault.
    pub(super) async fn ask(&self, path: &str, body: Value) -> Option<Value> {
        let reply = self.board.post("asha", path, body).await;
        reply
            .inspect_err(|why| {
                assert!(!why.starts_with('5'), "{path}: {why}");
                println!("refused: {path}: {why}");
            })
            .ok()
    }

    /// The second officer's approval. Returns what they were shown.
    pub(super) async fn approve(&self, asked: &Value) -> Option<Value> {
        let path = format!("approvals/{}", asked["request"].as_str().unwrap());
        let shown = self.board.get("bala", &path).await.ok()?;
        self.board
            .send("bala", &format!("{path}/approve"), "")
            .await
            .unwrap();
        Some(shown)
    }

    pub(super) async fn agree(&self, path: &str, body: Value) -> Option<Value> {
        let asked = self.ask(path, body).await?;
        Some(self.approve(&asked).await.expect("a new request can be read"))
    }

    async fn show(&mut self, back: u32, timing: Value) -> Option<()> {
        let number = self.model.publications.checked_sub(back)?;
        self.ask(&format!("exams/tet/publications/{number}/schedule"), timing)
            .await?;
        self.carry_files().await;
        Some(())
    }

    /// Gives the portal the files that it lacks.
    pub(super) async fn carry_files(&mut self) {
        for file in self
            .board
            .get("asha", "portal-files")
            .await
            .unwrap()
            .as_array()
            .unwrap()
        {
            let (name, revision) = (file["name"].as_str().unwrap(), &file["revision"]);
            if self.carried.insert(name.into(), revision.clone()).as_ref() != Some(revision) {
                let (route, path) = (
                    format!("/api/v1/portal-files/{name}"),
                    self.board.cluster.path(name),
                );
                let bytes = self.board.bytes("asha", Method::GET, &route, Vec::new()).await;
                std::fs::write(&path, bytes.unwrap()).unwrap();
                self.portal.import(&path, &name.parse().unwrap()).unwrap();
            }
        }
        self.clock.skip(1000);
    }
}
