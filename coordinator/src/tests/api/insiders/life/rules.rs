//! The rules that hold throughout an exam's life. Each compares what the centre or the portal says with the model.
//!
//! 1. Every acknowledged answer is on the sheet that counts, or was replaced or annulled, or its owner is named as lacking answers.
//! 2. An order concerns the person whom both officers saw, or both are told that it does not.
//! 3. A certificate that the portal calls valid is valid by the latest final or revised result, or else an alarm stands.
//! 4. The second officer sees what one account changed after the opening, or of somebody whom an order names, and who did it.
//! 5. `verify` accepts each publication, and what the exam's page calls ready is accepted.
//! 6. From the final result on, marks on a paper keep their worth until that paper's key changes. So no act moves a bystander.
//! 7. A class is never stopped by a board's question or a false alarm, and a slip prints the code that works. `class_acts` checks that.
//! 8. No act of one officer changes which papers form the scale, or passes placing by hand off as the lot.
//!    `scale` checks that.
//! 9. No preview of a release omits a sitting that the release affects. `releases` checks that.
//! 10. No draw repeats a sat question unless it was told to, and none has an old key or a dropped question.
//!     `bank` checks that.

use cluster::keys::cluster_key::ClusterKey;
use portal::api::{CertificateQuery, CertificateStatus};
use portal_format::certificate::CertificateId;
use protocol::ids::{CandidateId, SittingId};
use results::{
    Decisions, Status,
    publication::Leaf,
    verify::{self, Evidence},
};
use serde_json::{Value, json};

use super::{super::board::tet, findings::Breach, model::LoneChange, steps::District, world::World};

impl World {
    pub(super) fn breach(&mut self, kind: Breach, details: impl Into<String>) {
        self.breaches.push((kind, details.into()));
    }

    /// Checks the rules that any step can break. The others are checked whenever officers sign.
    pub(super) async fn check(&mut self) {
        if self.is_called_ready().await {
            let preview = self
                .ask("exams/tet/publications/preview", json!({ "stage": "final" }))
                .await
                .unwrap();
            if let Some(why) = preview["summary"]["blockers"].as_array().unwrap().first() {
                self.breach(Breach::ReadyButRefused, why.to_string());
            }
        }
        self.check_scale().await;
        if self.model.publications > 0 {
            self.check_certificates().await;
        }
    }

    pub(super) async fn is_called_ready(&self) -> bool {
        self.model.is_closed()
            && self.board.get("asha", "exams/tet/result-progress").await.unwrap()["step"] == "publish"
    }

    /// Checks the request that the second officer read.
    pub(super) fn check_closing(&mut self, shown: &Value) {
        let differences = &shown["closing"]["differences"];
        self.check_orders(&differences["unusual"], Breach::OrderHitsAnother);
        self.strike_seen(differences);
        let (is_resit, unclosed) = (
            self.model.is_closed(),
            self.model.sittings.iter().filter(|one| !one.is_closed),
        );
        let unclosed: Vec<_> = unclosed.map(|one| one.id).collect();
        self.require_seen(|one| one.sitting.map_or(!is_resit, |id| unclosed.contains(&id)));
    }

    pub(super) fn check_admission(&mut self, shown: &Value) {
        let sheets = shown["exception"]["sheets"].as_array().unwrap();
        self.strike_seen(&shown["exception"]["differences"]);
        self.require_seen(|one| {
            one.sitting.is_some() && sheets.iter().any(|sheet| sheet["candidate"] == one.candidate)
        });
    }

    /// Whoever has another name than at their order must stand in these rows, with the old name and a word about the order.
    pub(super) fn check_orders(&mut self, rows: &Value, kind: Breach) {
        for (id, seen) in self.model.ordered.clone() {
            let name = self.model.names[&id].clone();
            let mut own = rows
                .as_array()
                .unwrap()
                .iter()
                .filter(|row| row["candidate"] == id)
                .map(Value::to_string);
            if name != seen && !own.any(|row| row.contains(&seen) && row.contains("order")) {
                self.breach(
                    kind,
                    format!("the order for {seen} hits {name}, and nobody is told"),
                );
            }
            self.model.ordered.insert(id, name);
        }
    }

    pub(super) async fn check_publication(&mut self, shown: &Value) {
        let warnings = shown["publication"]["summary"]["warnings"].as_array().unwrap();
        self.model.unseen.retain(|one| {
            let mut lines = warnings.iter().map(Value::to_string);
            !lines.any(|line| {
                [one.field, one.by, &one.candidate.to_string()]
                    .iter()
                    .all(|word| line.contains(word))
            })
        });
        self.require_seen(|one| one.sitting.is_none());

        let set = self.board.audit_set(self.model.publications).await;
        let evidence = Evidence {
            closing: vec![set.editions[0].clone()],
            previous: self.previous.replace(set.files.clone()),
            observers: Vec::new(),
        };
        let report = verify::audit_set(&set, &evidence).unwrap();
        for fault in report.faults {
            self.breach(Breach::VerifyRefuses, fault.text);
        }
        let (publication, _) = set.files.open().unwrap();
        let leaves: Vec<Leaf> = verify::lines(&set.results)
            .map(|line| serde_json::from_slice(line).unwrap())
            .collect();
        assert!(
            leaves
                .iter()
                .map(|leaf| &leaf.candidate.0)
                .eq(self.model.names.keys())
        );
        for leaf in &leaves {
            self.check_answers(leaf, &publication.inputs.decisions);
        }
        self.check_lot(&publication);
        if publication.manifest.heading.stage.is_final() {
            self.check_result_scale(&shown["publication"]["summary"], &report.scale);
            for leaf in &leaves {
                self.check_worth(leaf);
            }
            let qualified = leaves
                .iter()
                .filter(|leaf| leaf.status == Some(Status::Qualified));
            self.model.certified = qualified.map(|leaf| leaf.candidate.0).collect();
        }
    }

    fn check_worth(&mut self, leaf: &Leaf) -> Option<()> {
        let result = leaf.result.as_ref()?;
        let paper = self.model.index_of(&result.paper);
        let (marks, now) = (result.marks.total.to_string().parse().unwrap(), result.equated?);
        let before = self
            .model
            .worth
            .insert((paper, self.model.keys[paper], marks), now)?;
        (before != now).then(|| {
            self.breach(
                Breach::BystanderMoved,
                format!("{} had {before}, and has {now}", leaf.candidate),
            );
        })
    }

    fn check_answers(&mut self, leaf: &Leaf, decisions: &Decisions) {
        let (id, district) = (leaf.candidate, District::of(leaf.candidate.0));
        if decisions.incomplete.contains(&id) || decisions.not_received.contains(&id) {
            if !self.model.ever_cut.contains(&district) {
                self.breach(Breach::NamedWithoutCause, format!("{id} is said to lack answers"));
            }
            return;
        }
        let due = self.model.counting(id.0);
        if let Some(due) = due {
            let is_site_listed = decisions
                .undelivered
                .iter()
                .any(|one| one.district.0 == district as u16 + 1);
            if due.has_unsent_reopening && is_site_listed {
                return;
            }
            let sheet = self
                .board
                .read(|state| state.sheet(tet(), id).unwrap().sheet().unwrap());
            let held = sheet
                .attempt(SittingId(due.sitting))
                .map(|one| one.choices.clone());
            let given = due.answers.map(|option| option.to_string()).concat();
            if held.as_ref() != Some(&given) {
                let kind = if held.is_some() {
                    Breach::AnswersLost
                } else {
                    Breach::AttemptLost
                };
                return self.breach(
                    kind,
                    format!(
                        "{id} gave {given} in sitting {}, has {held:?}, and is not named",
                        due.sitting
                    ),
                );
            }
        }
        let declared = leaf
            .result
            .as_ref()
            .map(|one| (one.sitting.0, one.marks.total.to_string()));
        let due = due.map(|one| (one.sitting, self.model.marks(one).to_string()));
        if declared != due && !matches!(leaf.status, None | Some(Status::Withheld | Status::Disqualified)) {
            self.breach(
                Breach::WrongMarks,
                format!("{id} has {declared:?} instead of {due:?}"),
            );
        }
    }

    async fn check_certificates(&mut self) {
        let key = ClusterKey::read(&self.board.cluster.path("cluster.key"))
            .unwrap()
            .portal_key();
        let stands = |id: &u32| {
            let printed = CertificateId::new(&key, "tet", CandidateId(*id));
            let query = CertificateQuery {
                number: printed.number(),
                check_code: printed.check_code,
            };
            self.portal
                .check_certificate(&query)
                .unwrap()
                .is_some_and(|one| one.status == CertificateStatus::Stands)
        };
        let Some(id) = self
            .model
            .names
            .keys()
            .copied()
            .filter(|id| !self.model.certified.contains(id))
            .find(stands)
        else {
            return;
        };
        if !self
            .board
            .get("bala", "status")
            .await
            .unwrap()
            .to_string()
            .contains("correction-not-scheduled")
        {
            let now = self.now();
            let is_scheduled = self
                .board
                .read(|state| state.timings(tet()).any(|(_, one)| now < one.live_at.0));
            let kind = if is_scheduled {
                Breach::CertificateStandsUntilLater
            } else {
                Breach::CancelledCertificateStands
            };
            self.breach(
                kind,
                format!("the portal vouches for {id}, and there is no alarm"),
            );
        }
    }

    /// Forgets the changes that these differences show, each with who made it.
    fn strike_seen(&mut self, differences: &Value) {
        let grouped = differences["groups"]
            .as_array()
            .unwrap()
            .iter()
            .map(|one| &one["first"]);
        let rows: Vec<_> = grouped
            .chain([&differences["unusual"]])
            .flat_map(|rows| rows.as_array().unwrap())
            .collect();
        self.model.unseen.retain(|one| {
            !rows.iter().any(|row| {
                row["candidate"] == one.candidate
                    && row["by"].as_str().unwrap().contains(one.by)
                    && row["changes"]
                        .as_array()
                        .unwrap()
                        .iter()
                        .any(|change| change["field"] == one.field)
            })
        });
    }

    fn require_seen(&mut self, is_due: impl Fn(&LoneChange) -> bool) {
        let missed = self.model.unseen.extract_if(.., |one| is_due(one));
        self.breaches.extend(missed.map(|one| {
            (
                Breach::UnseenChange(one.field),
                format!("the second officer is not shown {one:?}"),
            )
        }));
    }
}
