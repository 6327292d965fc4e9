//! What officers do, through the ops API. The model changes only when the centre has accepted the act.

use std::collections::{BTreeMap, BTreeSet};

use exams::{Hold, Stage};
use protocol::roster::access_code;
use serde_json::{Value, json};

use super::{
    super::board::{PAPER, RIGHT},
    model::Sitting,
    rules::Breach,
    steps::{District, Papers},
    world::{MINUTE, World},
};

impl World {
    pub(super) async fn register(&mut self, id: u32) -> Option<()> {
        if self.model.is_closed() || self.model.names.contains_key(&id) {
            return None;
        }
        self.board.enrol(&[id], "").await;
        self.model.names.insert(id, format!("Teacher {id}"));
        self.model.note_change(id, "in the exam");
        Some(())
    }

    pub(super) async fn swap_names(&mut self, one: u32, other: u32) -> Option<()> {
        for (id, name) in self.swapped(one, other)? {
            self.change(id, "name", json!({ "exam": "tet", "patch": { "name": name } }))
                .await?;
            self.model.names.insert(id, name);
        }
        Some(())
    }

    pub(super) async fn change_category(&mut self, id: u32) -> Option<()> {
        let patch = json!({ "category": format!("C{}", self.now()) });
        self.change(id, "category", json!({ "exam": "tet", "patch": patch }))
            .await
    }

    pub(super) async fn replace_code(&mut self, id: u32) -> Option<()> {
        let body = json!({ "access_code": access_code(rand::random()), "patch": {} });
        self.change(id, "access code", body).await
    }

    pub(super) async fn open(&mut self, only: Option<District>) -> Option<()> {
        let is_own = |district: &District| only.is_none_or(|only| only == *district);
        let mut body = self.plan().await?;
        (body["exam"], body["title"], body["duration_ms"]) =
            ("tet".into(), "Shift".into(), (10 * MINUTE).into());
        body["districts"] = District::BOTH
            .into_iter()
            .filter(is_own)
            .map(District::name)
            .collect();
        if let Err(why) = self.board.post("asha", "sittings", body).await {
            assert!(why.contains("awaits-approval"), "{why}");
            self.board.approve().await;
        }
        let people = self
            .model
            .names
            .keys()
            .copied()
            .filter(|id| is_own(&District::of(*id)));
        self.release_for(people.collect()).await
    }

    pub(super) async fn open_resit(&mut self, people: BTreeSet<u32>) -> Option<()> {
        let original = self.model.last_sitting_of(*people.first()?)?;
        let mut body = self.plan().await?;
        (body["candidates"], body["reason"]) = (json!(people), "Power cut".into());
        self.agree(&format!("sittings/{original}/resits"), body).await?;
        self.release_for(people).await
    }

    pub(super) async fn give_other_paper(&mut self, district: District) -> Option<()> {
        let sitting = self.model.running()?.id;
        let seconds = 60 * self.model.keys.len();
        let late = json!({ "change": { "kind": "start-late", "seconds": seconds }, "districts": [district.name()], "reason": "A leak" });
        self.agree(&format!("sittings/{sitting}/changes"), late).await?;
        let change = json!({ "kind": "paper", "paper": self.new_paper().await });
        let body = json!({ "change": change, "districts": [district.name()], "reason": "A leak" });
        self.agree(&format!("sittings/{sitting}/changes"), body).await?;
        // A node without a line does not hear of it.
        if !self.cut.contains_key(&district) {
            self.model.running()?.served[district as usize] = self.newest_sitting();
        }
        Some(())
    }

    pub(super) async fn close(&mut self) -> Option<()> {
        let page = self.board.get("asha", "exams/tet").await.unwrap();
        let is_offered = page["possible"].as_array().unwrap().contains(&json!("close"));
        let Some(shown) = self.agree("exams/tet/closing", json!({})).await else {
            return is_offered.then(|| self.breach(Breach::ReadyButRefused, "the closing"));
        };
        self.board.signed().await;
        self.check_closing(&shown);
        for one in &mut self.model.sittings {
            (one.is_running, one.is_closed) = (false, true);
        }
        Some(())
    }

    pub(super) async fn admit(&mut self, district: District, what: Value) -> Option<()> {
        let healed = self.heal(district).await;
        let Some(shown) = self.except(what).await else {
            return healed;
        };
        self.check_admission(&shown);
        Some(())
    }

    pub(super) async fn admit_swap(&mut self, one: u32, other: u32) -> Option<()> {
        let names = self.swapped(one, other)?;
        let details = names
            .each_ref()
            .map(|(id, name)| json!({ "candidate": id, "name": name }));
        let shown = self.except(json!({ "details": details })).await?;
        self.model.names.extend(names);
        self.check_orders(&shown["exception"]["sheets"], Breach::ExceptionMovesOrder);
        Some(())
    }

    pub(super) async fn write_off(&self, district: District) -> Option<()> {
        let sitting = self.model.last_sitting_of([1, 101][district as usize])?;
        let body = json!({ "district": district.name(), "reason": "A flood" });
        self.agree(&format!("sittings/{sitting}/write-offs"), body)
            .await
            .map(drop)
    }

    pub(super) async fn correct_key(&mut self, index: usize) -> Option<()> {
        self.model.keys.first().filter(|key| key[index] != 2)?;
        let file = format!("item,key\n{},B\n", index + 1);
        self.board.send("asha", "papers/1v1/key", &file).await.ok()?;
        self.board.approve().await;
        self.model.keys[0][index] = 2;
        Some(())
    }

    pub(super) async fn order(&mut self, kind: Hold, id: u32) -> Option<()> {
        self.agree(
            "exams/tet/orders",
            json!({ "kind": kind, "candidates": [id], "reason": "Court" }),
        )
        .await?;
        self.note_order(id);
        Some(())
    }

    /// With `swapped_with`, the two swap their names between the first approval and the second.
    pub(super) async fn award(&mut self, id: u32, swapped_with: Option<u32>) -> Option<()> {
        let effect = json!({ "award": { "marks": "1", "candidates": { id.to_string(): null } } });
        let asked = self
            .ask("exams/tet/adjustments", self.adjustment(&effect))
            .await?;
        let seen = self.model.names[&id].clone();
        if let Some(other) = swapped_with
            && self.swap_names(id, other).await.is_none()
        {
            self.admit_swap(id, other).await;
        }
        if self.approve(&asked).await.is_some() {
            if self.model.names[&id] != seen {
                self.breach(
                    Breach::OfficersSawTwoPeople,
                    format!("the first saw {seen} as {id}"),
                );
            }
            self.model.annulments.push(None);
            self.note_order(id);
        }
        Some(())
    }

    pub(super) async fn annul(&mut self, id: u32) -> Option<()> {
        let sitting = self.model.last_sitting_of(id)?;
        let effect = json!({ "annul": { "sitting": sitting, "candidates": [id] } });
        self.agree("exams/tet/adjustments", self.adjustment(&effect))
            .await?;
        self.model.annulments.push(Some((sitting, id)));
        self.note_order(id);
        Some(())
    }

    pub(super) async fn revoke(&mut self) -> Option<()> {
        let index = self.model.annulments.len().checked_sub(1)?;
        self.agree(
            "exams/tet/adjustments",
            self.adjustment(&json!({ "revoke": index + 1 })),
        )
        .await?;
        self.model.annulments[index] = None;
        self.model.annulments.push(None);
        Some(())
    }

    pub(super) async fn set_rules(&mut self, papers: Papers) -> Option<()> {
        let planned: Vec<_> = self
            .board
            .read(|state| state.sittings().map(|one| one.paper.to_string()).collect());
        let treatment = |paper: &str| match papers {
            Papers::Undecided => None,
            Papers::AsScored => Some("as-scored"),
            Papers::Normalised => Some(if paper == "1v1" { "base" } else { "equate" }),
            Papers::ToTheMean => Some("equate"),
        };
        let papers: BTreeMap<_, _> = planned
            .iter()
            .filter_map(|paper| Some((paper, treatment(paper)?)))
            .collect();
        self.agree(
            "exams/tet/rules",
            json!({ "pass": "60%", "rounding": "exact", "papers": papers }),
        )
        .await?;
        Some(())
    }

    pub(super) async fn publish(&mut self, stage: Stage) -> Option<()> {
        let is_ready = stage == Stage::Final && self.is_called_ready().await;
        let Some(shown) = self
            .agree(
                "exams/tet/publications",
                json!({ "stage": stage, "note": "A note" }),
            )
            .await
        else {
            return is_ready.then(|| self.breach(Breach::ReadyButRefused, "the final result"));
        };
        self.model.publications += 1;
        self.check_publication(&shown).await;
        Some(())
    }

    fn swapped(&self, one: u32, other: u32) -> Option<[(u32, String); 2]> {
        (one != other)
            .then(|| [(one, other), (other, one)].map(|(id, from)| (id, self.model.names[&from].clone())))
    }

    async fn change(&mut self, id: u32, field: &'static str, body: Value) -> Option<()> {
        self.ask(&format!("candidates/{id}/registrations"), body).await?;
        self.model.note_change(id, field);
        Some(())
    }

    pub(super) async fn new_paper(&mut self) -> String {
        self.model.keys.push(RIGHT);
        let number = self
            .model
            .papers
            .iter()
            .filter(|name| name.ends_with("v1"))
            .count()
            + 1;
        self.model.papers.push(format!("{number}v1"));
        if number > 1 {
            let paper = PAPER.replace("SECRET", &format!("Set {number}"));
            self.board
                .send("setter", "papers?title=TET", &paper)
                .await
                .unwrap();
        }
        format!("{number}v1")
    }

    /// A new paper and the times of a sitting that opens now, unless one is running.
    async fn plan(&mut self) -> Option<Value> {
        if self.model.running().is_some() {
            return None;
        }
        Some(
            json!({ "paper": self.new_paper().await, "opens": self.now(), "closes": self.now() + 11 * MINUTE }),
        )
    }

    pub(super) fn newest_sitting(&self) -> (u32, usize) {
        (
            self.board.read(|state| state.sittings().last().unwrap().id.0),
            self.model.keys.len() - 1,
        )
    }

    async fn release_for(&mut self, people: BTreeSet<u32>) -> Option<()> {
        self.board.release(self.model.papers.last()?).await;
        self.note_sitting(people);
        Some(())
    }

    pub(super) fn note_sitting(&mut self, people: BTreeSet<u32>) {
        let served @ (id, _) = self.newest_sitting();
        self.model.sittings.push(Sitting {
            id,
            people,
            served: [served; 2],
            attempts: BTreeMap::new(),
            is_running: true,
            is_closed: false,
        });
    }

    async fn except(&self, admit: Value) -> Option<Value> {
        let shown = self
            .agree(
                "exams/tet/exceptions",
                json!({ "admit": admit, "reason": "A mistake" }),
            )
            .await?;
        self.board.signed().await;
        Some(shown)
    }

    fn adjustment(&self, effect: &Value) -> Value {
        json!({ "effect": effect, "reason": format!("Petition {}", self.model.annulments.len()) })
    }

    fn note_order(&mut self, id: u32) {
        self.model
            .ordered
            .entry(id)
            .or_insert_with(|| self.model.names[&id].clone());
    }
}
