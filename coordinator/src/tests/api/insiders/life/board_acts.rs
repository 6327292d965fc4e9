//! What officers do, through the ops API. The model changes only when the centre has accepted the act.

use std::collections::{BTreeMap, BTreeSet};

use exams::{Hold, Stage};
use protocol::roster::access_code;
use serde_json::{Value, json};

use super::{
    super::board::{PAPER, RIGHT},
    findings::Breach,
    model::{DROPPED, Plan, Purpose, Sitting},
    steps::{District, Papers},
    world::{MINUTE, World},
};

impl World {
    pub(super) async fn register(&mut self, id: u32) -> Option<()> {
        if self.model.is_closed() || self.model.names.contains_key(&id) {
            return None;
        }
        self.board.enrol(&[id]).await;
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
        self.model.running().is_none().then_some(())?;
        let paper = self.new_paper().await;
        self.plan_sitting(paper.clone(), self.now(), only, Purpose::Shift)
            .await?;
        self.ensure_released(&paper).await;
        let is_own = |id: &u32| only.is_none_or(|only| only == District::of(*id));
        let people = self.model.names.keys().copied().filter(is_own).collect();
        self.note_sitting(self.newest_sitting(), people);
        Some(())
    }

    pub(super) async fn open_resit(&mut self, people: BTreeSet<u32>) -> Option<()> {
        let original = self.model.last_sitting_of(*people.first()?)?;
        self.model.running().is_none().then_some(())?;
        let (paper, opens) = (self.new_paper().await, self.now());
        let mut body = json!({ "paper": paper, "opens": opens, "closes": opens + 11 * MINUTE });
        (body["candidates"], body["reason"]) = (json!(people), "Power cut".into());
        self.agree(&format!("sittings/{original}/resits"), body).await?;
        self.model.plans.push(Plan {
            id: self.newest_sitting().0,
            paper: paper.clone(),
            opens,
            districts: BTreeSet::new(),
            purpose: Purpose::Resit,
        });
        self.ensure_released(&paper).await;
        self.note_sitting(self.newest_sitting(), people);
        Some(())
    }

    pub(super) async fn give_other_paper(&mut self, district: District) -> Option<()> {
        let sitting = self.model.running()?.id;
        let seconds = 60 * self.model.keys.len();
        let late = json!({ "change": { "kind": "start-late", "seconds": seconds }, "districts": [district.name()], "reason": "A leak" });
        self.agree(&format!("sittings/{sitting}/changes"), late).await?;
        let change = json!({ "kind": "paper", "paper": self.new_paper().await });
        let body = json!({ "change": change, "districts": [district.name()], "reason": "A leak" });
        self.agree(&format!("sittings/{sitting}/changes"), body).await?;
        if let Some(plan) = self.model.plans.iter_mut().find(|one| one.id == sitting) {
            plan.districts.remove(&district);
        }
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
        self.check_signed_scale(&shown).await;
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

    /// Makes `option` right in the first paper, or drops the question if it is [`DROPPED`].
    pub(super) async fn correct_key(&mut self, index: usize, option: u8) -> Option<()> {
        self.model
            .keys
            .first()
            .filter(|key| ![option, DROPPED].contains(&key[index]))?;
        let (paper, item) = (&self.model.papers[0], index + 1);
        let file = match option {
            DROPPED => format!("item,dropped\n{item},yes\n"),
            _ => format!("item,key\n{item},{}\n", char::from(b'A' + option - 1)),
        };
        self.board
            .send("asha", &format!("papers/{paper}/key"), &file)
            .await
            .ok()?;
        self.board.approve().await;
        self.model.keys[0][index] = option;
        self.model.bank.note_correction(paper, index, option);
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
        let first = self.model.papers.first().cloned().unwrap_or_default();
        let treatment = |paper: &str| match papers {
            Papers::Undecided => None,
            Papers::AsScored => Some("as-scored"),
            Papers::Normalised => Some(if paper == first { "base" } else { "equate" }),
            Papers::ToTheMean => Some("equate"),
        };
        let papers: BTreeMap<_, _> = planned
            .iter()
            .filter_map(|paper| Some((paper.clone(), treatment(paper)?)))
            .collect();
        self.agree(
            "exams/tet/rules",
            json!({ "pass": "60%", "rounding": "exact", "papers": papers }),
        )
        .await?;
        self.note_rules(&papers);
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

    /// Returns the paper for the next sitting: one that was drawn for it, or else an uploaded one.
    pub(super) async fn new_paper(&mut self) -> String {
        let (paper, key) = match self.model.bank.unplanned.take() {
            Some(drawn) => drawn,
            None if self.model.papers.is_empty() => ("1v1".to_owned(), RIGHT),
            None => {
                let file = PAPER.replace("SECRET", &format!("Set {}", self.model.papers.len()));
                let sealed = self
                    .board
                    .send("setter", "papers?title=TET", &file)
                    .await
                    .unwrap();
                (sealed["paper"].as_str().unwrap().to_owned(), RIGHT)
            }
        };
        self.model.keys.push(key);
        self.model.papers.push(paper.clone());
        paper
    }

    pub(super) fn newest_sitting(&self) -> (u32, usize) {
        (
            self.board.read(|state| state.sittings().last().unwrap().id.0),
            self.model.keys.len() - 1,
        )
    }

    /// Notes that a sitting has opened. `served` is its number, with the index of its paper.
    pub(super) fn note_sitting(&mut self, served: (u32, usize), people: BTreeSet<u32>) {
        self.model.sittings.push(Sitting {
            id: served.0,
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
