//! What a programme's manager does about its list and its rounds. In its tests she acts like any examiner.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};

use super::{
    desk_acts::{draw, keys_in},
    findings::{Breach, Case},
    model::{Due, Test},
    questions::{Key, Question},
    steps::{Bank, Examiner, List, RoundNo, Source, Student, TRAINERS},
    world::{World, add_account},
};

const MANAGER: &str = "meera";
/// A repeat is for the absentees, and for those below this share of the marks.
const REPEAT_BELOW_PERCENT: u8 = 60;

/// A programme's round or repeat. Its tests join the model when it opens.
#[derive(Clone)]
pub(super) struct Round {
    /// The product's name for it, such as `1.1`.
    pub(super) name: String,
    /// The round that it repeats, or itself.
    pub(super) original: RoundNo,
    pub(super) bank: Option<Bank>,
    pub(super) keys: Vec<(Question, Key)>,
    /// Whether a repeat is for a student. It lacks those for whom that depends on marks that are awaited.
    pub(super) is_for: BTreeMap<Student, bool>,
    /// The list when it was planned.
    pub(super) list: List,
    /// `None` once it has opened.
    pub(super) opens: Option<i64>,
}

/// Returns the students of a list, each with the index of their trainer.
pub(super) fn students(list: List) -> impl Iterator<Item = (Student, u8)> {
    (1..)
        .zip(list)
        .filter_map(|(student, trainer)| Some((student, trainer?)))
}

/// Returns what every round has. The steps between its planning and its opening take less than its notice.
fn times(no: RoundNo) -> Value {
    let slots = json!([{ "name": "Morning", "time": "+2h" }]);
    json!({ "title": format!("Test {no}"), "slots": slots, "minutes": 60, "grace_minutes": 0 })
}

impl World {
    /// The first list brings the programme with it.
    pub(super) async fn import(&mut self, list: List) -> Option<()> {
        (self.model.list != Some(list)).then_some(())?;
        if self.model.list.replace(list).is_none() {
            for name in TRAINERS.into_iter().chain([MANAGER]) {
                add_account(&mut self.board, name, None).await;
            }
            let body = json!({ "title": "Colours", "name": "fln", "managers": [MANAGER] });
            self.ask("asha", "programmes", &body.to_string()).await?;
            self.board.approve().await;
        }
        let rows = students(list).map(|(student, trainer)| {
            format!(
                "S{student},Student {student},mumbai,{}",
                TRAINERS[usize::from(trainer)]
            )
        });
        let file = format!(
            "ID,Name,District,Trainer\n{}\n",
            rows.collect::<Vec<_>>().join("\n")
        );
        let preview = self.ask(MANAGER, "programmes/fln/list", &file).await?;
        let path = format!(
            "programmes/fln/list?confirmed=true&preview={}",
            preview["preview"].as_str()?
        );
        self.ask(MANAGER, &path, &file).await.map(drop)
    }

    /// Whether no other round is planned or running.
    fn may_plan(&self) -> Option<List> {
        self.may_open()?;
        self.model
            .list
            .filter(|_| self.model.rounds.values().all(|round| round.opens.is_none()))
    }

    fn note_round(&mut self, no: RoundNo, plan: &Value, round: Round) {
        let (name, opens) = (
            plan["round"].as_str().unwrap().to_owned(),
            plan["starts"][0]["opens"].as_i64(),
        );
        self.model.rounds.insert(no, Round { name, opens, ..round });
    }

    pub(super) async fn plan_round(&mut self, no: RoundNo, source: Source) -> Option<()> {
        let (list, mut body) = (self.may_plan()?, times(no));
        let (bank, keys) = match source {
            Source::Upload(file) => (None, keys_in(file)),
            Source::Whole(bank) | Source::Draw(bank) => {
                let (file, _, paper) = self.model.banks.get(&bank)?;
                body["questions"] = json!({ "papers": [paper] });
                body["draw"] = json!(matches!(source, Source::Draw(_)).then(draw));
                (Some(bank), keys_in(*file))
            }
            Source::PostTest(earlier) => {
                let earlier = self.model.rounds.get(&earlier)?;
                body["questions"] = json!({ "same_as": earlier.name });
                (earlier.bank, earlier.keys.clone())
            }
        };
        let plan = if let Source::Upload(file) = source {
            let (path, body) = (
                "programmes/fln/rounds-from-file?confirmed=true",
                format!("{body}\n{}", file.csv()),
            );
            match self.board.send(MANAGER, path, &body).await {
                Ok(plan) => plan,
                Err(why)
                    if why.contains("first correct the key")
                        && self.model.contradicts(Examiner::Programme, file) =>
                {
                    return None;
                }
                Err(_) => self.ask(MANAGER, path, &body).await?,
            }
        } else {
            self.ask(MANAGER, "programmes/fln/rounds?confirmed=true", &body.to_string())
                .await?
        };
        let round = Round {
            name: String::new(),
            original: no,
            bank,
            keys,
            is_for: (1..=5).map(|student| (student, true)).collect(),
            list,
            opens: None,
        };
        self.note_round(no, &plan, round);
        Some(())
    }

    pub(super) async fn repeat(&mut self, no: RoundNo, original: RoundNo) -> Option<()> {
        let (list, earlier) = (self.may_plan()?, self.model.rounds.get(&original)?.clone());
        let mut is_for: BTreeMap<_, _> = (1..=5).map(|student| (student, false)).collect();
        for (student, _) in students(list) {
            let is_wanted = match self.model.attempts(original, student).first() {
                Some((_, test)) if test.closed().next().is_none() || test.may_withhold(student) => None,
                Some((_, test)) if let Due::Marks(marks) = test.due(student) => {
                    let (total, max) = marks.sum(|_| true);
                    Some(100.0 * total < f64::from(REPEAT_BELOW_PERCENT) * max)
                }
                Some(_) | None => Some(true),
            };
            is_for.remove(&student);
            is_for.extend(is_wanted.map(|is_wanted| (student, is_wanted)));
        }
        is_for.values().find(|is_wanted| **is_wanted)?;
        let body = json!({ "absent": true, "below_percent": REPEAT_BELOW_PERCENT, "round": times(no) });
        let path = format!("programmes/fln/rounds/{}/repeat?confirmed=true", earlier.name);
        let plan = self.ask(MANAGER, &path, &body.to_string()).await?;
        self.note_round(
            no,
            &plan,
            Round {
                is_for,
                list,
                ..earlier
            },
        );
        Some(())
    }

    /// Adds the round's tests to the model, and checks that each student is with the trainer whom the list names now.
    pub(super) async fn open_round(&mut self, no: RoundNo) -> Option<()> {
        self.may_open()?;
        let (list, opens) = (self.model.list?, self.model.rounds.get_mut(&no)?.opens.take()?);
        let round = self.model.rounds[&no].clone();
        self.clock.skip((opens - self.now()).max(0));
        let names: BTreeMap<_, _> = self.board.read(|state| {
            let tests =
                state.tests_of_round(state.programme_named("fln").unwrap(), round.name.parse().unwrap());
            let each = tests
                .filter(|exam| !state.candidates_in(*exam, None).is_empty())
                .map(|exam| {
                    let trainer = state.round_test(exam).unwrap().group.trainer.unwrap();
                    (
                        state.examiner_name(trainer).to_owned(),
                        state.exam(exam).unwrap().name.clone(),
                    )
                });
            each.collect()
        });
        let mut found = BTreeSet::new();
        for (index, name) in (0..)
            .zip(TRAINERS)
            .filter_map(|(index, trainer)| Some((index, names.get(trainer)?)))
        {
            let test = Test {
                owner: Examiner::Programme,
                name: name.clone(),
                bank: round.bank,
                is_drawn: false,
                must_close: true,
                slips: [].into(),
                sittings: Vec::new(),
                shown: None,
                awaits_showing: false,
            };
            let own = 2 * no + index;
            self.model.tests.insert(own, test);
            self.read_slips(own).await;
            let students: BTreeSet<_> = self.model.tests[&own].slips.keys().copied().collect();
            found.extend(students.iter().map(|student| (*student, index)));
            self.note_sitting(own, students, &round.keys);
            self.open(own).await?;
        }
        let possible = students(list).filter(|(student, _)| round.is_for.get(student) != Some(&false));
        let due = possible.filter(|own| round.is_for.contains_key(&own.0) || found.contains(own));
        let due: BTreeSet<_> = due.collect();
        if found != due {
            self.breach(
                Breach::WrongPeople,
                format!("round {no} has {found:?}, and should have {due:?}"),
            );
        }
        for (student, before) in
            students(round.list).filter(|(student, _)| round.is_for.get(student) == Some(&true))
        {
            self.cases.extend(match list[usize::from(student) - 1] {
                Some(now) => (now != before).then_some(Case::MovedAfterPlanning),
                None => Some(Case::RemovedAfterPlanning),
            });
        }
        Some(())
    }
}
