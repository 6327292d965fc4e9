//! One term's coordinator, exam server and portal, under a clock that can skip ahead.

use std::{collections::BTreeMap, sync::Arc, time::Duration};

use cluster::keys::{account_secrets, cluster_key::ClusterKey};
use link::Endpoint;
use portal::embedded::EmbeddedPortal;
use protocol::{exam::ExamId, ids::SittingId, role::Role, time::Instant};
use reqwest::Method;
use serde_json::{Value, json};
use state::Profile;

use super::{
    super::{board::Board, clock::SkippingClock},
    copies::Copies,
    findings::{Breach, Case},
    hall_acts::ExamServer,
    model::{Closer, Model, Phase},
    restore,
    steps::{Examiner, Showing, Step, TestNo},
};
use crate::{
    config::CoordinatorSettings,
    harness::{Cluster, LONG},
};

pub(super) const MINUTE: i64 = 60_000;
pub(super) const DAY: i64 = 24 * 60 * MINUTE;
/// How long the closer waits for somebody who did not hand in.
const PATIENCE: i64 = 15 * MINUTE;

pub(super) struct World {
    pub(super) board: Board,
    pub(super) portal: EmbeddedPortal,
    pub(super) model: Model,
    pub(super) node: ExamServer,
    pub(super) copies: Copies,
    pub(super) breaches: Vec<(Breach, String)>,
    /// One entry for each time that a rule met one of its cases.
    pub(super) cases: Vec<Case>,
    pub(super) clock: Arc<SkippingClock>,
    /// What a restore finds at the lost main server's address. A term has at most one restore, which takes it.
    pub(super) stranger: Option<Endpoint>,
    /// Each test's mark list and the model's marks, as they were when its workbooks and reports were last checked.
    pub(super) checked: BTreeMap<TestNo, String>,
    /// The revision of each file that the portal has.
    carried: BTreeMap<String, Value>,
}

/// Many terms run at once, and each coordinator would reserve 128 MiB of the disk.
pub(super) fn without_ballast(settings: &mut CoordinatorSettings) {
    settings.disk.ballast_bytes = 0;
}

/// Adds an account whose session outlasts the term.
pub(super) async fn add_account(board: &mut Board, name: &'static str, role: Option<Role>) {
    let profile = Profile {
        name: name.into(),
        roles: role.into_iter().collect(),
        ..Profile::default()
    };
    board.add_profile(name, profile).await;
    let key = ClusterKey::read(&board.cluster.path("cluster.key")).unwrap();
    let expires = Instant(Board::now() + 100 * DAY);
    let session = board.read(|state| account_secrets::session(&key, state.account(name).unwrap(), expires));
    board.tokens.insert(name, session);
}

impl World {
    pub(super) async fn new() -> Self {
        let (clock, stranger) = (Arc::<SkippingClock>::default(), restore::stranger());
        let address = stranger.local_addr().unwrap().to_string();
        let cluster = Cluster::start_on(clock.clone(), &[], |settings| {
            settings.link.advertise = address;
            without_ballast(settings);
        });
        let mut board = Board::without_accounts(cluster.await).await;
        let officers = ["asha", "bala"].map(|name| (name, Some(Role::Officer)));
        let examiners = [Examiner::Esha, Examiner::Farid].map(|one| (one.account(), None));
        for (name, role) in officers.into_iter().chain(examiners) {
            add_account(&mut board, name, role).await;
        }
        let offline = json!({ "url": "https://results.example.org", "is_offline": true });
        let invited = board.post("ops", "portals", offline).await.unwrap();
        board.approve_link("https://results.example.org").await;
        let invitation = invited["invitation"].as_str().unwrap().parse().unwrap();
        let folder = board.cluster.path("portal");
        std::fs::create_dir(&folder).unwrap();
        Self {
            portal: EmbeddedPortal::open(&folder, invitation, clock.clone()).unwrap(),
            model: Model::default(),
            node: ExamServer::default(),
            copies: Copies::default(),
            breaches: Vec::new(),
            cases: Vec::new(),
            stranger: Some(stranger),
            checked: BTreeMap::new(),
            carried: BTreeMap::new(),
            board,
            clock,
        }
    }

    pub(super) fn now(&self) -> i64 {
        self.board.cluster.running.centre().now().0
    }

    pub(super) fn owners(&self) -> &'static [Examiner] {
        match self.model.list {
            Some(_) => &[Examiner::Programme],
            None => &[Examiner::Esha, Examiner::Farid],
        }
    }

    pub(super) fn breach(&mut self, breach: Breach, details: String) {
        self.breaches.push((breach, details));
    }

    /// Takes a step, and lets the centre do what follows from it. Returns `None` if the step cannot happen now.
    pub(super) async fn apply(&mut self, step: Step) -> Option<()> {
        // No two steps have the same time, however fast the machine is.
        self.clock.skip(1000);
        if matches!(step, Step::SaveBank(..) | Step::Rule(..) | Step::ChooseKeys(..)) {
            self.await_retry();
        }
        match step {
            Step::SaveBank(bank, file, right) => self.save_bank(bank, file, right).await,
            Step::ChooseKeys(test, right) => self.choose_keys(test, right).await,
            Step::Plan(test, owner, source, closing) => self.plan((test, owner), source, closing).await,
            Step::Start(test) => self.start(test).await,
            Step::MakeUp(test, student, paper) => self.make_up(test, student, paper).await,
            Step::Answer(student, luck) => self.answer(student, luck).await,
            Step::HandIn(student, luck) => self.hand_in(student, luck).await,
            Step::TimeEnds => self.end_time().await,
            Step::Wait => self
                .model
                .running()
                .is_none()
                .then(|| self.clock.skip(PATIENCE + MINUTE)),
            Step::Late(test, student, luck) => self.answer_late(test, student, luck).await,
            Step::Cut => self.cut_line(),
            Step::Heal => self.heal().await,
            Step::PowerCut => self.cut_power().await,
            Step::GiveTime(test) => self.give_time(test).await,
            Step::Restore(latecomer) => Box::pin(self.restore(latecomer)).await,
            Step::Close(test) => self.close(test).await,
            Step::Show(test, showing) => self.show(test, showing).await,
            Step::Rule(test, correction, question, left_out) => {
                self.rule(test, (correction, question), left_out).await
            }
            Step::Decide(test, decision) => self.decide(test, decision).await,
            Step::Import(list) => self.import(list).await,
            Step::PlanRound(round, source) => self.plan_round(round, source).await,
            Step::Repeat(round, original) => self.repeat(round, original).await,
            Step::OpenRound(round) => self.open_round(round).await,
            Step::EndTerm => Box::pin(self.end_term()).await,
        }?;
        self.settle().await;
        Some(())
    }

    /// A closer that could not show marks tries again after at most five minutes.
    pub(super) fn await_retry(&self) {
        self.clock.skip(5 * MINUTE);
    }

    /// Sends a request that the model holds to be in order, so that a refusal is a breach.
    pub(super) async fn ask(&mut self, who: &str, path: &str, body: &str) -> Option<Value> {
        let reply = self.board.send(who, path, body).await;
        let refused = |why| self.breach(Breach::ActRefused, format!("{path}: {why}, for {body:?}"));
        reply.map_err(refused).ok()
    }

    /// Reads something of a test as its owner.
    pub(super) async fn get(&self, test: TestNo, rest: &str) -> Value {
        let test = &self.model.tests[&test];
        let reply = self.board.get(test.owner.account(), &test.path(rest)).await;
        reply.expect(rest)
    }

    /// Waits until the centre has done all that it says it does by itself now, and notes what it has closed.
    pub(super) async fn settle(&mut self) {
        self.confirm_deliveries().await;
        let began = tokio::time::Instant::now();
        let mut has_skipped = false;
        while let Some(work) = self.work_in_progress().await {
            if began.elapsed() > LONG * 4 {
                self.breach(Breach::NeverFinished, work);
                break;
            }
            if !std::mem::replace(&mut has_skipped, true) {
                // The closer searches for new tests every ten seconds.
                self.clock.skip(10_000);
            }
            let mut applied = self.board.cluster.running.centre().applied();
            applied.borrow_and_update();
            let _ = tokio::time::timeout(Duration::from_secs(1), applied.changed()).await;
            tokio::time::sleep(Duration::from_millis(100)).await;
            self.confirm_deliveries().await;
        }
        for test in self.model.tests.keys().copied().collect::<Vec<_>>() {
            self.note_closer(test);
        }
    }

    async fn work_in_progress(&self) -> Option<String> {
        let centre = self.board.cluster.running.centre();
        let version = centre.version();
        for round in self.model.rounds.values().filter(|round| round.opens.is_some()) {
            let path = format!("programmes/fln/rounds/{}/planning", round.name);
            let planning = self
                .board
                .get(Examiner::Programme.account(), &path)
                .await
                .unwrap();
            if planning["is_running"] == true || planning["problems"] != json!([]) {
                return Some(format!("round {}: {planning}", round.name));
            }
        }
        for owner in self.owners() {
            let progress = self
                .board
                .get(owner.account(), &owner.corrections("/progress"))
                .await
                .unwrap();
            if progress["is_running"] == true {
                return Some(format!("the corrections of {owner:?}: {progress}"));
            }
        }
        for (no, test) in &self.model.tests {
            if test.sittings[0].phase == Phase::Planned {
                continue;
            }
            let (ending, exam) = (self.get(*no, "ending").await, ExamId::of(&test.name));
            // The portals learn of held marks through the state, which a task of the leader updates.
            let held = self.board.read(|state| {
                state.sheets_root(exam)?;
                Some(state.held_marks(exam).cloned().unwrap_or_default())
            });
            let is_behind = held.is_some_and(|held| {
                ending["held_marks"] != held.undecided.len()
                    || (ending["step"] == "done" && !held.outdated.is_empty())
            });
            if is_behind || (ending["is_automatic"] == true && ending["waits_for"] == json!([])) {
                return Some(format!("test {no}: {ending}"));
            }
        }
        // If the closer acted between these reads, they may all have missed its work.
        (centre.version() != version).then(|| "the state still changes".to_owned())
    }

    /// Notes whether the closer has closed a test's last sitting, and whether that was right.
    fn note_closer(&mut self, no: TestNo) {
        let (now, test) = (self.now(), self.model.tests.get_mut(&no).unwrap());
        let sitting = test.sittings.last_mut().unwrap();
        if matches!(sitting.phase, Phase::Planned | Phase::Closed) {
            return;
        }
        let closing = |state: &state::State| Some(state.closing_of(SittingId(sitting.id))?.edition.at.0);
        let Some(at) = self.board.read(closing) else {
            let is_due = sitting.closer == Closer::Must && sitting.ends + PATIENCE + MINUTE < now;
            if test.must_close && is_due && sitting.was_sat() && !self.node.is_cut {
                self.breach(Breach::NeverClosed, format!("test {no} is still open"));
            }
            return;
        };
        sitting.phase = Phase::Closed;
        // The closer shows no answers, so marks that were shown with them may wait for the examiner.
        test.awaits_showing = test.shown == Some(Showing::WithAnswers) || test.awaits_showing;
        test.shown.get_or_insert(Showing::MarksOnly);
        self.cases.push(Case::ClosedItself);
        let details = format!(
            "test {no} closed by itself {} s after its end",
            (at - sitting.ends) / 1000
        );
        let has_open_attempt = sitting.attempts.values().any(|one| !one.is_handed_in);
        if let Closer::MustNot(breach) = sitting.closer {
            self.breach(breach, details);
        } else if has_open_attempt && at < sitting.ends + PATIENCE {
            self.breach(Breach::ClosedImpatiently, details);
        }
    }

    /// Gives the portal the files that it lacks.
    pub(super) async fn carry_files(&mut self) {
        let files = self.board.get("asha", "portal-files").await.unwrap();
        for file in files.as_array().unwrap() {
            let (name, revision) = (file["name"].as_str().unwrap(), &file["revision"]);
            if self.carried.insert(name.into(), revision.clone()).as_ref() != Some(revision) {
                let (route, path) = (
                    format!("/api/v1/portal-files/{name}"),
                    self.board.cluster.path(name),
                );
                let bytes = self.board.bytes("asha", Method::GET, &route, Vec::new()).await;
                std::fs::write(&path, bytes.unwrap()).unwrap();
                self.portal.import(&path, &name.parse().unwrap()).expect(name);
            }
        }
        self.clock.skip(1000);
    }
}
