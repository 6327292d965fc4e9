//! The acts that decide keys: a bank's file, a ruling, and the choice between copies that disagree.

use serde_json::json;

use super::{
    findings::Case,
    model::{Item, Phase, Ruling},
    questions::{File, Key, QUESTIONS, Question, WORDS},
    steps::{Bank, Correction, Examiner, Right, TestNo},
    world::World,
};

/// Returns the key that a correction gives an item, or `None` if it does not fit that item.
fn corrected(item: &Item, correction: Correction) -> Option<Key> {
    let (mut key, last) = (item.key.clone(), *item.key.accepted.last()?);
    match correction {
        Correction::Reversal => key = item.file_key.clone(),
        _ if key.is_dropped => {}
        Correction::OtherKey => key = Key::only(last + 1),
        Correction::Spelling if item.question.is_text() => key.accepted.extend([(last + 1) % WORDS.len()]),
        Correction::Spelling => {}
        Correction::Drop => key.is_dropped = item.question.may_be_dropped(),
    }
    (key != item.key).then_some(key)
}

/// Returns the cells `key`, `also` and `dropped` that turn one key into another, as the console's forms fill them.
fn cells(old: &Key, new: &Key) -> String {
    let dropped = match (old.is_dropped, new.is_dropped) {
        (false, true) => "yes",
        (true, false) => "no",
        _ => "",
    };
    let added: Vec<_> = new.accepted.difference(&old.accepted).collect();
    match added[..] {
        [] if old.accepted == new.accepted => format!(",,{dropped}"),
        [answer] if old.accepted.is_subset(&new.accepted) => format!(",{},{dropped}", WORDS[*answer]),
        _ => format!("{},none,{dropped}", new.cell()),
    }
}

impl World {
    /// Makes a bank, or replaces its file.
    pub(super) async fn save_bank(&mut self, bank: Bank, file: File, right: Right) -> Option<()> {
        let (who, new) = match bank {
            Bank::Own => (Examiner::Esha.account(), "title=Own"),
            Bank::Shared => ("asha", "title=Shared&share=true"),
        };
        let target = match self.model.banks.get(&bank) {
            Some((held, ..)) if held.csv() == file.csv() => return None,
            Some((_, number, _)) => format!("bank={number}"),
            None => new.to_owned(),
        };
        let preview = self.ask(who, &format!("banks?{target}"), &file.csv()).await?;
        let doubts = preview["doubts"].as_array().unwrap().iter();
        let doubts: Vec<_> = doubts.map(|one| one["number"].to_string()).collect();
        let settled = match right {
            Right::Older => "corrected_keys",
            Right::Newer => "file_keys",
        };
        let gone = preview["changes"]["gone"].as_array().map_or(0, Vec::len);
        let path = format!(
            "banks?{target}&confirmed=true&gone={gone}&{settled}={}",
            doubts.join(",")
        );
        let paper = self.ask(who, &path, &file.csv()).await?["papers"][0].clone();
        if bank == Bank::Shared {
            self.board.approve().await;
        }
        let rows = self.board.get(Examiner::Esha.account(), "banks").await.unwrap();
        let row = rows
            .as_array()?
            .iter()
            .find(|row| row["papers"][0] == paper)
            .unwrap();
        let saved = (
            file,
            row["bank"].as_u64().unwrap(),
            paper.as_str().unwrap().to_owned(),
        );
        self.model.banks.insert(bank, saved);
        for number in doubts {
            let question = file
                .questions()
                .nth(number.parse::<usize>().unwrap() - 1)
                .unwrap();
            match right {
                Right::Older => self.cases.push(Case::RulingOutlivesBankFile),
                Right::Newer => {
                    let ruling = Ruling::new(Examiner::Esha, question, file.key(question));
                    self.cases.extend(self.model.rule(ruling, None));
                }
            }
        }
        Some(())
    }

    pub(super) async fn rule(
        &mut self,
        no: TestNo,
        (correction, from): (Correction, usize),
        left_out: Option<TestNo>,
    ) -> Option<()> {
        let sittings = &self.model.tests.get(&no)?.sittings;
        let index = sittings
            .iter()
            .rposition(|one| one.phase == Phase::Closed && one.was_sat())?;
        let sitting = &sittings[index];
        let mut items = (from..from + QUESTIONS).filter_map(|one| sitting.item(Question(one % QUESTIONS)));
        let (question, key) = items.find_map(|item| Some((item.question, corrected(item, correction)?)))?;
        self.correct((no, index), (question, key), left_out).await
    }

    /// Previews and makes a ruling on the paper of the sitting with this index.
    pub(super) async fn correct(
        &mut self,
        (no, index): (TestNo, usize),
        (question, key): (Question, Key),
        left_out: Option<TestNo>,
    ) -> Option<()> {
        let (owner, sitting) = (
            self.model.tests[&no].owner,
            &self.model.tests[&no].sittings[index],
        );
        let (item, paper) = (sitting.item(question)?.clone(), sitting.paper.clone());
        let file = format!("item,key,also,dropped\n{},{}\n", item.no, cells(&item.key, &key));
        // She can leave out only a test that the preview names.
        let has_question = |other: &TestNo| {
            let mut sittings = self
                .model
                .tests
                .get(other)
                .into_iter()
                .flat_map(|test| &test.sittings);
            sittings.any(|one| one.item(question).is_some())
        };
        let left_out = left_out.filter(has_question);
        let query = left_out.map(|other| format!("?leave_out={}", self.model.tests[&other].name));
        for operation in ["key/preview", "key"] {
            let path = format!(
                "papers/{paper}/{operation}{}",
                query.as_deref().unwrap_or_default()
            );
            self.ask(owner.account(), &path, &file).await?;
        }
        let ruling = Ruling {
            owner,
            question,
            accepted: Some(key.accepted).filter(|new| *new != item.key.accepted),
            is_dropped: Some(key.is_dropped).filter(|new| *new != item.key.is_dropped),
            left_out,
        };
        self.cases.extend(self.model.rule(ruling, Some((no, &item))));
        Some(())
    }

    /// The owner of a test goes through her list of questions whose copies have different keys.
    pub(super) async fn choose_keys(&mut self, test: TestNo, right: Right) -> Option<()> {
        let owner = self.model.tests.get(&test)?.owner;
        let listed = self
            .board
            .get(owner.account(), &owner.corrections("/disagreements"))
            .await
            .unwrap();
        for question in listed["questions"].as_array().filter(|all| !all.is_empty())? {
            let keys = question["keys"].as_array().unwrap();
            let chosen = match right {
                Right::Older => &keys[0],
                Right::Newer => &keys[keys.len() - 1],
            };
            let body = json!({ "paper": chosen["paper"], "item": chosen["item"] });
            self.ask(owner.account(), &owner.corrections(""), &body.to_string())
                .await?;
            let (question, key) = self.key_in(chosen["paper"].as_str()?, chosen["item"].as_u64()? as u16);
            self.cases
                .extend(self.model.rule(Ruling::new(owner, question, key), None));
        }
        Some(())
    }

    /// Returns the model's question and key for an item of a bank's or a test's paper.
    fn key_in(&mut self, paper: &str, no: u16) -> (Question, Key) {
        if let Some((file, ..)) = self.model.banks.values().find(|(.., own)| own == paper) {
            let question = file.questions().nth(usize::from(no) - 1).unwrap();
            return (question, file.key(question));
        }
        let sitting = self.model.sittings().find(|one| one.paper == paper).unwrap();
        let item = sitting.items.iter().find(|item| item.no == no).unwrap();
        (item.question, item.key.clone())
    }
}
