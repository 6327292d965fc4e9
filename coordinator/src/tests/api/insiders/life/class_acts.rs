//! The short cuts of an exam with slips, each with the check of what it promises.

use std::collections::BTreeSet;

use serde_json::{Value, json};
use state::{Command, SubjectCommand, slips::SlipCommand};

use super::{
    super::board::{Board, tet},
    findings::Breach,
    steps::{ClassAct, District},
    world::{MINUTE, World},
};

impl World {
    pub(super) async fn apply_to_class(&mut self, act: ClassAct) -> Option<()> {
        match act {
            ClassAct::UseSlips => {
                self.board
                    .propose(Command::Subject(SubjectCommand::Slips(SlipCommand::Use(tet()))))
                    .await;
            }
            ClassAct::StartNow => self.start_now().await?,
            ClassAct::ReplacePaper => self.replace_paper().await?,
            ClassAct::EndEarly => {
                self.model.running()?;
                self.agree_to_all("exams/tet/end", json!({})).await?;
                self.model.running()?.is_running = false;
                self.clock.skip(1000);
                self.confirm_deliveries().await;
            }
            ClassAct::MakeUp(one, other) => self.plan_make_up([one, other].into()).await?,
            ClassAct::ShareKey => self.share_key().await?,
            ClassAct::ShowMarks => self.show_marks().await?,
            ClassAct::Hide => {
                self.ask("exams/tet/listing", json!({ "is_hidden": true }))
                    .await?;
                assert_eq!(
                    self.board.get("asha", "exams/tet").await.unwrap()["is_hidden"],
                    true
                );
            }
            ClassAct::RenewSlip(id) => self.renew_slip(id).await?,
            ClassAct::NextTest => self.hold_next_test().await?,
        }
        let problems = self.board.get("asha", "exams/tet").await.unwrap()["problems"].to_string();
        if problems.contains("no-sitting") {
            self.breach(Breach::ClassIsStuck, problems);
        }
        Some(())
    }

    async fn agree_to_all(&self, path: &str, body: Value) -> Option<()> {
        for asked in self.ask(path, body).await?.as_array().unwrap() {
            self.approve(asked).await.unwrap();
        }
        Some(())
    }

    /// Plans the first sitting for tomorrow, and then starts it.
    async fn start_now(&mut self) -> Option<()> {
        self.board
            .read(|state| state.slips_since(tet()))
            .filter(|_| self.model.papers.is_empty())?;
        let paper = self.new_paper().await;
        let mut body = Board::plan_body(&paper, "Test", 1440..1451);
        body["duration_ms"] = (10 * MINUTE).into();
        self.ask("sittings", body).await.unwrap();
        self.agree("sittings/1/start-now", json!({})).await.unwrap();
        self.clock.skip(5 * MINUTE);
        self.board.release(&paper).await;
        self.note_sitting(self.newest_sitting(), self.model.names.keys().copied().collect());
        Some(())
    }

    async fn replace_paper(&mut self) -> Option<()> {
        self.model.running().filter(|one| one.attempts.is_empty())?;
        let body = json!({ "paper": self.new_paper().await });
        let why = self
            .board
            .post("asha", "exams/tet/paper", body.clone())
            .await
            .err()?;
        why.find("late start first")?;
        self.board.approve().await;
        self.agree_to_all("exams/tet/paper", body).await.unwrap();
        let served = self.newest_sitting();
        for district in District::BOTH
            .into_iter()
            .filter(|one| !self.cut.contains_key(one))
        {
            self.model.running()?.served[district as usize] = served;
        }
        Some(())
    }

    /// The model gives the new version the corrected key, so the next publication shows whether the centre did too.
    async fn plan_make_up(&mut self, people: BTreeSet<u32>) -> Option<()> {
        self.model.running().is_none().then_some(())?;
        self.agree_to_all("exams/tet/make-ups", json!({ "candidates": people, "opens": 0 }))
            .await?;
        let paper = self.board.read(|state| state.sittings().last().unwrap().paper);
        self.model
            .keys
            .push(self.model.keys[self.model.index_of(&format!("{}v1", paper.paper))]);
        self.model.papers.push(paper.to_string());
        self.note_sitting(self.newest_sitting(), people);
        Some(())
    }

    async fn share_key(&mut self) -> Option<()> {
        let shown = self.board.get("asha", "exams/tet/shown-marks").await.ok()?;
        let paper = shown["older_keys"][0].as_str()?;
        self.agree(&format!("papers/{paper}/shared-key"), json!({}))
            .await
            .unwrap();
        let index = self.model.index_of(paper);
        self.model.keys[index] = self.model.keys[0];
        Some(())
    }

    async fn show_marks(&mut self) -> Option<()> {
        const PATH: &str = "exams/tet/shown-marks";
        let before = self.board.get("asha", PATH).await.ok()?;
        let Some(asked) = self.ask(PATH, json!({})).await else {
            // Only a key that differs between two papers is for a teacher to decide.
            let why = before["blockers"].to_string();
            return (!why.contains("correct one key")).then(|| self.breach(Breach::ClassIsStuck, why));
        };
        if asked.is_object() {
            let shown = self.approve(&asked).await.unwrap();
            self.model.publications += 1;
            self.check_publication(&shown).await;
            assert_eq!(self.ask(PATH, json!({})).await, Some(json!("")));
        }
        self.carry_files().await;
        assert_eq!(self.board.get("asha", PATH).await.unwrap()["is_current"], true);
        Some(())
    }

    async fn renew_slip(&mut self, id: u32) -> Option<()> {
        let before = self.slips("tet").await;
        let code = self
            .ask(&format!("candidates/{id}/slip"), json!({}))
            .await
            .filter(Value::is_string)?;
        self.model.note_change(id, "access code");
        let slip = [json!(id), code];
        if before.contains(&slip) || !self.slips("tet").await.contains(&slip) {
            self.breach(Breach::SlipIsWrong, format!("{id} has no new code on their slip"));
        }
        Some(())
    }

    async fn hold_next_test(&mut self) -> Option<()> {
        self.ask("exams", json!({ "name": "next", "title": "Next" }))
            .await?;
        let people: Vec<_> = self.model.names.keys().map(|id| json!([id, null])).collect();
        self.ask("exams/next/people", json!({ "from": "tet", "people": people }))
            .await?;
        if self.slips("next").await != self.slips("tet").await {
            self.breach(Breach::SlipIsWrong, "the next test has other slips");
        }
        Some(())
    }

    async fn slips(&self, exam: &str) -> Vec<[Value; 2]> {
        let all = self
            .board
            .get("asha", &format!("exams/{exam}/slips"))
            .await
            .unwrap();
        all.as_array()
            .unwrap()
            .iter()
            .map(|slip| ["number", "access_code"].map(|field| slip[field].clone()))
            .collect()
    }
}
