//! Plans shifts, places their candidates and holds them. None of these acts may choose the scale.

use std::collections::{BTreeMap, BTreeSet};

use protocol::ids::CandidateId;
use serde_json::json;

use super::{
    super::board::tet,
    findings::Case,
    model::{Plan, Purpose},
    steps::{District, ShiftAct},
    world::{MINUTE, World},
};

/// It is longer than a sitting and the half hour that a sequence waits after it.
const BETWEEN_SHIFTS_MS: i64 = 40 * MINUTE;

impl World {
    pub(super) async fn apply_to_shifts(&mut self, act: ShiftAct) -> Option<()> {
        match act {
            ShiftAct::PlanShift(only) => self.plan_shift(only).await?,
            ShiftAct::PlanEmpty => self.plan_empty().await?,
            ShiftAct::MoveShift => self.move_shift().await?,
            ShiftAct::DrawSeats(seed) => self.draw_seats(seed).await?,
            ShiftAct::Unseat => self.unseat().await?,
            ShiftAct::PlaceByHand => self.place_by_hand().await?,
            ShiftAct::MoveAbsentees => self.move_absentees().await?,
            ShiftAct::Release(way, meanwhile) => {
                let paper = self.coming_shifts().pop()?.paper;
                return self.release(&paper, way, meanwhile).await;
            }
            ShiftAct::HoldShift => return self.hold_shift().await,
        }
        if self.model.scale.is_declared() {
            self.cases.push(Case::LoneActUnderDeclaredScale);
        }
        Some(())
    }

    /// One officer plans a sitting of ten minutes, in one district or in both.
    pub(super) async fn plan_sitting(
        &mut self,
        paper: String,
        opens: i64,
        only: Option<District>,
        purpose: Purpose,
    ) -> Option<()> {
        let districts: BTreeSet<_> = only.map_or(District::BOTH.into(), |only| [only].into());
        let names: Vec<_> = districts.iter().map(|one| one.name()).collect();
        let mut body =
            json!({ "paper": paper, "opens": opens, "closes": opens + 11 * MINUTE, "districts": names });
        (body["exam"], body["title"], body["duration_ms"]) =
            ("tet".into(), "Shift".into(), (10 * MINUTE).into());
        self.ask("sittings", body).await?;
        self.model.plans.push(Plan {
            id: self.newest_sitting().0,
            paper,
            opens,
            districts,
            purpose,
        });
        Some(())
    }

    pub(super) async fn plan_empty(&mut self) -> Option<()> {
        let paper = self.coming_shifts().pop()?.paper;
        // After an approved release or a dealing, a further sitting would take two officers.
        let is_dealt = self
            .board
            .read(|state| state.dealing(paper.parse().unwrap()).is_some());
        (!is_dealt && !self.is_release_approved(&paper)).then_some(())?;
        self.plan_sitting(
            paper,
            self.now() + 2 * MINUTE,
            Some(District::Mumbai),
            Purpose::Nobody,
        )
        .await
    }

    pub(super) async fn move_shift(&mut self) -> Option<()> {
        let Plan { id, opens, .. } = self.coming_shifts().pop()?;
        let opens = opens + 2 * MINUTE;
        self.ask(&format!("sittings/{id}/replan"), json!({ "opens": opens }))
            .await?;
        self.model.plans.iter_mut().find(|one| one.id == id)?.opens = opens;
        Some(())
    }

    async fn plan_shift(&mut self, only: Option<District>) -> Option<()> {
        if self.model.plans.is_empty() {
            let halls = [json!({ "name": "A", "seats": 20, "accessible": false })];
            let venues =
                [1, 2].map(|id| json!({ "district": id, "name": "School", "address": "", "halls": halls }));
            self.ask("venues", json!(venues)).await?;
        }
        let last = self.coming_shifts().pop().map_or(self.now(), |one| one.opens);
        let paper = self.new_paper().await;
        self.plan_sitting(paper, last + BETWEEN_SHIFTS_MS, only, Purpose::Shift)
            .await
    }

    async fn hold_shift(&mut self) -> Option<()> {
        self.model.running().is_none().then_some(())?;
        let plan = self.coming_shifts().into_iter().next()?;
        self.clock.skip((plan.opens - self.now()).max(0));
        self.ensure_released(&plan.paper).await;
        let served = (plan.id, self.model.index_of(&plan.paper));
        self.note_sitting(served, self.board.members_of(plan.id).into_iter().collect());
        Some(())
    }

    async fn draw_seats(&mut self, seed: u64) -> Option<()> {
        let before = self.assigned_sittings();
        self.ask(
            "allotment",
            json!({ "exams": ["tet"], "seed": seed, "spare_percent": 0 }),
        )
        .await?;
        let after = self.assigned_sittings().into_keys();
        self.model
            .drawn
            .extend(after.filter(|id| !before.contains_key(id)));
        self.model.has_drawn_seats = true;
        Some(())
    }

    async fn unseat(&mut self) -> Option<()> {
        self.ask("exams/tet/unseat", json!({})).await?;
        let kept = self.assigned_sittings();
        self.model.drawn.retain(|id| kept.contains_key(id));
        Some(())
    }

    async fn place_by_hand(&mut self) -> Option<()> {
        let before = self.assigned_sittings();
        self.unseat().await?;
        let kept = self.assigned_sittings();
        let choose = |id: u32| {
            let own = self.coming_shifts_of(id);
            let by_number = own.get(id as usize % own.len().max(1));
            Some((id, *before.get(&id).or(by_number)?))
        };
        let unplaced = self.model.yet_to_sit().filter(|id| !kept.contains_key(id));
        let places = unplaced.filter_map(choose).collect();
        // The seats are taken back even if nobody can be placed.
        self.place(places).await;
        Some(())
    }

    async fn move_absentees(&mut self) -> Option<()> {
        self.model.running().is_none().then_some(())?;
        let coming = self.coming_shifts();
        let expected: Vec<_> = coming
            .iter()
            .flat_map(|one| self.board.members_of(one.id))
            .collect();
        let absent = self.model.yet_to_sit().filter(|id| !expected.contains(id));
        let places = absent
            .filter_map(|id| Some((id, self.coming_shifts_of(id).pop()?)))
            .collect();
        self.place(places).await
    }

    /// Gives each candidate a sitting, and no seat.
    async fn place(&mut self, places: BTreeMap<u32, u32>) -> Option<()> {
        let entry = |(id, sitting): (&u32, &u32)| {
            let patch = json!({ "sitting": sitting, "venue": "", "hall": "", "seat": "" });
            json!({ "number": id, "patch": patch })
        };
        let entries: Vec<_> = places.iter().map(entry).collect();
        entries.first()?;
        self.ask("exams/tet/registrations", json!({ "entries": entries }))
            .await?;
        self.model.drawn.retain(|id| !places.contains_key(id));
        Some(())
    }

    /// Returns the sitting of each candidate whose registration names one.
    fn assigned_sittings(&self) -> BTreeMap<u32, u32> {
        self.board.read(|state| {
            let sitting_of = |id: u32| state.registered(tet(), CandidateId(id))?.registration.sitting;
            let all = self.model.names.keys();
            all.filter_map(|id| Some((*id, sitting_of(*id)?.0))).collect()
        })
    }

    /// The earliest comes first.
    fn coming_shifts(&self) -> Vec<Plan> {
        let is_coming = |one: &&Plan| one.purpose == Purpose::Shift && self.now() < one.opens;
        self.model.plans.iter().filter(is_coming).cloned().collect()
    }

    /// Returns the numbers of the coming shifts in a candidate's district.
    fn coming_shifts_of(&self, id: u32) -> Vec<u32> {
        let all = self.coming_shifts().into_iter();
        all.filter(|one| one.districts.contains(&District::of(id)))
            .map(|one| one.id)
            .collect()
    }
}
