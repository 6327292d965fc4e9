//! What the examiners do, each through the operation behind their button.

use std::collections::BTreeSet;

use protocol::{exam::ExamId, ids::SittingId};
use serde_json::{Value, json};

use super::{
    super::banks::numbers,
    findings::{Breach, Case},
    model::{Due, Fate, Item, Phase, Sitting, Test},
    questions::{File, Key, Question, WORDS},
    steps::{
        Bank, CLASS, Closing, Decision, Examiner, LATECOMER, MakeUpPaper, Right, Showing, Source, Student,
        TestNo,
    },
    world::{DAY, World},
};

/// Returns a student's line in a class list.
pub(super) fn listed(student: Student) -> Value {
    json!({ "id": format!("S{student}"), "person": { "name": format!("Student {student}") } })
}

pub(super) fn draw() -> Value {
    let rows = json!([{ "questions": 2, "marks": "1" }, { "questions": 1, "marks": "2" }]);
    json!({ "rows": rows, "reuse": true })
}

impl World {
    pub(super) async fn plan(
        &mut self,
        (no, owner): (TestNo, Examiner),
        source: Source,
        closing: Closing,
    ) -> Option<()> {
        let mut body = json!({
            "title": format!("Test {no}"),
            "district": "mumbai",
            "people": { "list": CLASS.map(listed) },
            "opens": self.now() + (10 + i64::from(no)) * DAY,
            "minutes": 60,
            "grace_minutes": 0,
            "closes_itself": closing == Closing::ByItself,
        });
        let (bank, keys): (_, Vec<_>) = match source {
            Source::Upload(file) => {
                let (path, csv) = ("papers?title=Colours", file.csv());
                let sealed = match self.board.send(owner.account(), path, &csv).await {
                    Ok(sealed) => sealed,
                    Err(why)
                        if why.contains("first correct the key") && self.model.contradicts(owner, file) =>
                    {
                        return None;
                    }
                    Err(_) => self.ask(owner.account(), path, &csv).await?,
                };
                body["questions"] = json!({ "papers": [sealed["paper"]] });
                (None, keys_in(file))
            }
            Source::Whole(bank) | Source::Draw(bank) => {
                let (file, _, paper) = self.model.banks.get(&bank)?;
                body["questions"] = json!({ "papers": [paper] });
                (Some(bank), keys_in(*file))
            }
            Source::PostTest(earlier) => {
                let earlier = self.model.tests.get(&earlier)?;
                body["people"] = json!({ "earlier": earlier.name });
                body["questions"] = json!({ "same_as": earlier.name });
                (earlier.bank, keys_of(&earlier.sittings[0]))
            }
        };
        let is_drawn = matches!(source, Source::Draw(_));
        if is_drawn {
            body["draw"] = draw();
        }
        let created = self
            .ask(owner.account(), "class-tests", &body.to_string())
            .await?;
        let test = Test {
            owner,
            name: created["plan"]["name"].as_str().unwrap().to_owned(),
            bank,
            is_drawn,
            must_close: closing == Closing::ByItself,
            slips: [].into(),
            sittings: Vec::new(),
            shown: None,
            awaits_showing: false,
        };
        self.model.tests.insert(no, test);
        self.read_slips(no).await;
        let students = self.model.tests[&no].slips.keys().copied().collect();
        self.note_sitting(no, students, &keys);
        Some(())
    }

    pub(super) async fn read_slips(&mut self, test: TestNo) {
        let slips = self.get(test, "slips").await;
        let each = slips.as_array().unwrap().iter().map(|slip| {
            let (name, code) = (
                slip["name"].as_str().unwrap(),
                slip["access_code"].as_str().unwrap(),
            );
            let number = slip["number"].as_u64().unwrap() as u32;
            (
                name.trim_start_matches("Student ").parse().unwrap(),
                (number, code.replace('-', "")),
            )
        });
        self.model.tests.get_mut(&test).unwrap().slips = each.collect();
    }

    /// Adds a test's newest sitting to the model. It reads the paper as a student would, and never the centre's key.
    pub(super) fn note_sitting(
        &mut self,
        no: TestNo,
        students: BTreeSet<Student>,
        file_keys: &[(Question, Key)],
    ) {
        let exam = ExamId::of(&self.model.tests[&no].name);
        let newest =
            |state: &state::State| state.sittings_in(Some(exam)).map(|one| (one.id, one.paper)).max();
        let (id, paper) = self.board.read(newest).unwrap();
        let (opened, mut items) = (self.board.opened(paper), Vec::new());
        for (item, question) in opened
            .items
            .iter()
            .zip(numbers(&opened).into_iter().map(Question))
        {
            let text = json!(item).to_string();
            let mut options: Vec<_> = (0..WORDS.len())
                .filter(|one| text.contains(WORDS[*one]))
                .collect();
            options.sort_by_key(|one| text.find(WORDS[*one]));
            let file_key = file_keys
                .iter()
                .find(|(own, _)| *own == question)
                .unwrap()
                .1
                .clone();
            let key = self.model.ruled_key(no, question, &file_key);
            self.cases
                .extend((key != file_key).then_some(Case::RulingReachesLaterTest));
            items.push(Item {
                no: item.no.0,
                question,
                options,
                file_key,
                key,
            });
        }
        self.model.tests.get_mut(&no).unwrap().sittings.push(Sitting {
            id: id.0,
            paper: paper.to_string(),
            items,
            students,
            ..Sitting::default()
        });
    }

    /// Whether the hall is free, and the exam server can hear of a new sitting.
    pub(super) fn may_open(&self) -> Option<()> {
        (self.model.running().is_none() && !self.node.is_cut).then_some(())
    }

    /// Waits for the release of the paper of a test's last sitting.
    pub(super) async fn open(&mut self, test: TestNo) -> Option<()> {
        self.clock.skip(5_000);
        let sitting = self.model.last_sitting(test)?;
        let ends = self.board.cluster.until(|state| {
            let one = state.sitting(SittingId(sitting.id))?;
            state
                .is_released(one.paper)
                .then_some(state.all_terms(one).next()?.ends().0)
        });
        (sitting.ends, sitting.phase) = (ends.await, Phase::Running);
        Some(())
    }

    pub(super) async fn start(&mut self, no: TestNo) -> Option<()> {
        self.may_open()?;
        let test = self.model.tests.get(&no)?;
        let sitting = test.sittings.last().filter(|one| one.phase == Phase::Planned)?;
        let path = format!("sittings/{}/start-now", sitting.id);
        self.ask(test.owner.account(), &path, "").await?;
        self.open(no).await
    }

    pub(super) async fn make_up(&mut self, no: TestNo, student: Student, paper: MakeUpPaper) -> Option<()> {
        self.may_open()?;
        let test = self.model.tests.get(&no)?;
        (test.sittings.last()?.phase == Phase::Closed && test.sittings[0].was_sat()).then_some(())?;
        let keys = match paper {
            MakeUpPaper::Same => keys_of(&test.sittings[0]),
            MakeUpPaper::Drawn => keys_in(self.model.banks[&test.bank.filter(|_| test.is_drawn)?].0),
        };
        let all = test.slips.keys().copied();
        let students: BTreeSet<_> = all
            .filter(|one| *one == student || test.due(*one) == Due::Absent)
            .collect();
        let numbers: Vec<_> = students.iter().map(|one| test.slips[one].0).collect();
        let body = json!({ "candidates": numbers, "opens": 0, "draws": paper == MakeUpPaper::Drawn });
        self.ask(test.owner.account(), &test.path("make-ups"), &body.to_string())
            .await?;
        self.note_sitting(no, students, &keys);
        self.open(no).await
    }

    pub(super) async fn close(&mut self, no: TestNo) -> Option<()> {
        let test = self.model.tests.get(&no)?;
        test.sittings.last().filter(|one| one.phase == Phase::Over)?;
        let (exam, body) = (ExamId::of(&test.name), json!({ "without_missing": true }));
        self.ask(test.owner.account(), &test.path("ending"), &body.to_string())
            .await?;
        self.board
            .cluster
            .until(|state| state.is_closing_complete(exam).then_some(()))
            .await;
        self.model.tests.get_mut(&no)?.awaits_showing = true;
        let sitting = self.model.last_sitting(no)?;
        sitting.phase = Phase::Closed;
        self.cases
            .extend(sitting.is_awaited.then_some(Case::ClosedWithoutAnswers));
        Some(())
    }

    pub(super) async fn show(&mut self, no: TestNo, showing: Showing) -> Option<()> {
        let test = self.model.tests.get(&no)?;
        let is_secret = showing == Showing::WithAnswers && test.bank == Some(Bank::Shared);
        (test.closed().any(Sitting::was_sat) && !self.model.is_key_in_doubt(test) && !is_secret)
            .then_some(())?;
        let body = json!({ "marks_only": showing == Showing::MarksOnly });
        self.ask(test.owner.account(), &test.path("shown-marks"), &body.to_string())
            .await?;
        let test = self.model.tests.get_mut(&no)?;
        // Answers that were shown stay shown.
        test.shown = test
            .shown
            .filter(|one| *one == Showing::WithAnswers)
            .or(Some(showing));
        test.awaits_showing = false;
        Some(())
    }

    /// Decides about everybody in a closed test whose answers wait for that.
    pub(super) async fn decide(&mut self, no: TestNo, decision: Decision) -> Option<()> {
        let test = self.model.tests.get(&no)?;
        test.slips.keys().find(|one| test.is_undecided(**one))?;
        let (who, path, counts) = (
            test.owner.account(),
            test.path("held-marks"),
            decision == Decision::Count,
        );
        let held = self.get(no, "held-marks").await;
        let with = |reason: &str| {
            held.as_array()
                .unwrap()
                .iter()
                .find(|one| one["reason"] == reason)
        };
        if let Some(one) = with("unlisted") {
            let name = counts.then(|| format!("Student {LATECOMER}"));
            let body = json!({ "counts": counts, "candidates": [one["candidate"]], "name": name, "despite_warning": true });
            self.ask(who, &path, &body.to_string()).await?;
            if !counts {
                self.model.tests.get_mut(&no)?.slips.remove(&LATECOMER);
            }
        }
        if with("late-answers").is_some() {
            self.ask(
                who,
                &path,
                &json!({ "counts": counts, "despite_warning": true }).to_string(),
            )
            .await?;
        }
        let sittings = self.model.tests.get_mut(&no)?.sittings.iter_mut();
        let attempts = sittings
            .filter(|one| one.phase == Phase::Closed)
            .flat_map(|one| one.attempts.values_mut());
        for save in attempts
            .filter(|one| one.has(Fate::Undecided))
            .flat_map(|one| &mut one.saves)
        {
            save.fate = match (save.fate, decision) {
                (Fate::Undecided | Fate::NotCounted, Decision::Count) => Fate::Counts,
                (Fate::Undecided, Decision::LeaveOut) => Fate::NotCounted,
                (fate, _) => fate,
            };
        }
        Some(())
    }

    /// Leaves the examiners nothing to decide. The rules then allow no mark to be withheld.
    pub(super) async fn end_term(&mut self) -> Option<()> {
        self.end_time().await;
        self.heal().await;
        let all: Vec<_> = self.model.tests.keys().copied().collect();
        for &no in &all {
            self.settle().await;
            self.close(no).await;
            self.decide(no, Decision::Count).await;
        }
        self.await_retry();
        for &no in &all {
            self.choose_keys(no, Right::Older).await;
            while let Some((index, Item { question, key, .. })) = self.model.tests[&no].differing_key() {
                self.correct((no, index), (question, key), None).await?;
            }
        }
        self.settle().await;
        for &no in &all {
            let test = &self.model.tests[&no];
            if test.awaits_showing {
                self.show(no, test.shown.unwrap_or(Showing::MarksOnly)).await;
            }
        }
        self.settle().await;
        for no in all {
            let ending = self.get(no, "ending").await;
            if self.model.tests[&no].closed().any(Sitting::was_sat)
                && (ending["step"] != "done" || ending["held_marks"] != 0)
            {
                self.breach(Breach::NeverFinished, format!("test {no}: {ending}"));
            }
        }
        Some(())
    }
}

pub(super) fn keys_in(file: File) -> Vec<(Question, Key)> {
    file.questions().map(|one| (one, file.key(one))).collect()
}

fn keys_of(sitting: &Sitting) -> Vec<(Question, Key)> {
    sitting
        .items
        .iter()
        .map(|item| (item.question, item.file_key.clone()))
        .collect()
}
