//! Releases papers in each way, and checks rule 9: both officers see every sitting that the release affects.

use std::collections::BTreeMap;

use protocol::ids::PaperRef;
use serde_json::{Value, json};

use super::{
    findings::{Breach, Case},
    model::Plan,
    steps::{Meanwhile, Way},
    world::{MINUTE, World},
};

impl World {
    /// [`Way::ExamSchedule`] also schedules the exam's other sealed papers.
    pub(super) async fn release(&mut self, paper: &str, way: Way, meanwhile: Meanwhile) -> Option<()> {
        (!self.is_release_approved(paper)).then_some(())?;
        let [(preview, question), (path, body)] = self.requests(paper, way);
        let (planned, scheduled) = (self.model.plans.clone(), self.schedules());
        let first = self.ask(&preview, question).await?;
        let asked = self.ask(&path, body).await?;
        let change = match meanwhile {
            Meanwhile::Waits => None,
            Meanwhile::PlansEmpty => self.plan_empty().await,
            Meanwhile::MovesShift => self.move_shift().await,
        };
        self.cases
            .extend(change.map(|()| Case::SittingChangedBeforeApproval));
        let second = self.approve(&asked).await.expect("a new request can be read");

        let mut affected = self.schedules();
        affected.retain(|other, at| other != paper && scheduled.get(other).is_none_or(|old| old != at));
        for paper in affected.keys().map(String::as_str).chain([paper]) {
            self.check_preview(("first", &first), way, paper, &planned);
            self.check_preview(
                ("second", &second["releases"]),
                way,
                paper,
                &self.model.plans.clone(),
            );
        }
        Some(())
    }

    /// Two officers release the paper now, unless an earlier approval does it.
    pub(super) async fn ensure_released(&mut self, paper: &str) {
        self.release(paper, Way::Now, Meanwhile::Waits).await;
        let paper: PaperRef = paper.parse().unwrap();
        self.board
            .cluster
            .until(|state| state.is_released(paper).then_some(()))
            .await;
    }

    pub(super) fn is_release_approved(&self, paper: &str) -> bool {
        let paper: PaperRef = paper.parse().unwrap();
        self.board
            .read(|state| state.is_released(paper) || state.approved_release(paper).is_some())
    }

    /// Returns the path and body of the first officer's preview, and those of the request.
    fn requests(&self, paper: &str, way: Way) -> [(String, Value); 2] {
        let of_paper = |path: &str, body: Value| (format!("papers/{paper}/{path}"), body);
        let preview = |body: Value| of_paper("release/preview", body);
        match way {
            Way::Now => [preview(json!({})), of_paper("release", json!({}))],
            Way::Schedule => {
                let at = json!({ "at": self.now() + MINUTE });
                [preview(at.clone()), of_paper("schedule", at)]
            }
            Way::ExamSchedule => ["exams/tet/releases/preview", "exams/tet/releases"]
                .map(|path| (path.to_owned(), json!({ "minutes_before": 1 }))),
            Way::Shares => [
                preview(json!({ "by_shares": true })),
                of_paper("dealing", json!({ "holders": ["asha", "bala"], "need": 2 })),
            ],
        }
    }

    /// Returns the time of each release that is scheduled.
    fn schedules(&self) -> BTreeMap<String, i64> {
        self.board.read(|state| {
            let time = |one: &Plan| {
                Some((
                    one.paper.clone(),
                    state.schedule(one.paper.parse().unwrap())?.at.0,
                ))
            };
            self.model.plans.iter().filter_map(time).collect()
        })
    }

    /// Each of the `plans` on `paper` must have a row with the time at which it opens.
    fn check_preview(&mut self, (officer, shown): (&str, &Value), way: Way, paper: &str, plans: &[Plan]) {
        let releases = shown["releases"].as_array().unwrap().iter();
        let rows: Vec<_> = releases
            .filter(|one| one["paper"] == paper)
            .flat_map(|one| one["sittings"].as_array().unwrap())
            .collect();
        let own: Vec<_> = plans.iter().filter(|one| one.paper == paper).collect();
        if own.len() > 1 {
            self.cases.push(Case::PaperWithSeveralSittings(way));
        }
        for plan in own {
            if !rows
                .iter()
                .any(|row| row["sitting"] == plan.id && row["opens"] == plan.opens)
            {
                let listed: Vec<_> = rows.iter().map(|row| &row["sitting"]).collect();
                self.breach(
                    Breach::SittingOmitted(way),
                    format!(
                        "the {officer} officer is shown the sittings {}, but not {plan:?}",
                        json!(listed)
                    ),
                );
            }
        }
    }
}
