//! Seals a bank and draws papers from it, and checks rule 10: no draw repeats a sat question or an old key.
//!
//! The model knows a question by the number in its text, which no edit changes. It opens the drawn papers with the
//! cluster key.

use std::collections::{BTreeMap, BTreeSet};

use cluster::keys::cluster_key::{ClusterKey, Secret};
use papers::{AnswerKey, Key};
use protocol::ids::{KeyVersion, OptionId, PaperRef};
use serde_json::{Value, json};

use super::{
    super::banks::{numbers, request},
    findings::{Breach, Case},
    model::DROPPED,
    steps::{BankAct, Edit},
    world::World,
};

/// The questions of the first file. They are few, so that a careless draw is likely to repeat one.
const QUESTIONS: usize = 6;
/// The text of the option that every file calls right.
const FILED_ANSWER: &str = "p";

#[derive(Default)]
pub(super) struct Bank {
    /// The newest file that was sealed.
    source: Option<String>,
    edits: Vec<Edit>,
    /// The questions of each drawn paper.
    drawn: BTreeMap<String, Vec<Question>>,
    /// The text of the right option, for each question whose key was corrected.
    corrected: BTreeMap<usize, String>,
    dropped: BTreeSet<usize>,
    /// The newest drawn paper with its right options, until a sitting takes it.
    pub(super) unplanned: Option<(String, [u8; 3])>,
}

struct Question {
    number: usize,
    /// The text of each option, by its id.
    options: BTreeMap<u8, String>,
}

impl Bank {
    /// Notes that two officers made `option` right, or dropped the question.
    pub(super) fn note_correction(&mut self, paper: &str, index: usize, option: u8) {
        let Some(question) = self.drawn.get(paper).map(|all| &all[index]) else {
            return;
        };
        if option == DROPPED {
            self.dropped.insert(question.number);
        } else {
            self.corrected
                .insert(question.number, question.options[&option].clone());
        }
    }

    /// Each question has a tag of its own. Its right option is never B, which is what a correction makes right.
    fn file(&self) -> String {
        let count = |edit| self.edits.iter().filter(|one| **one == edit).count();
        let (key, options) = [("A", "p,q,r,s"), ("D", "s,r,q,p")][count(Edit::ReorderedOptions) % 2];
        let words = ["is \u{95b} 1.5?", "i\u{ad}s ज\u{93c} १.५?"][count(Edit::LookAlikeSpelling) % 2];
        let rows = (0..QUESTIONS + count(Edit::OneMoreQuestion))
            .map(|n| format!("\nt{n},{key},#{n}# {words},{options}"));
        rows.fold("tags,key,stem,a,b,c,d".to_owned(), |all, row| all + &row)
    }

    fn numbers_in(&self, paper: &str) -> Vec<usize> {
        self.drawn
            .get(paper)
            .into_iter()
            .flatten()
            .map(|one| one.number)
            .collect()
    }

    fn right_option(&self, question: &Question) -> u8 {
        let right = self
            .corrected
            .get(&question.number)
            .map_or(FILED_ANSWER, String::as_str);
        *question
            .options
            .iter()
            .find(|(_, text)| *text == right)
            .unwrap()
            .0
    }
}

impl World {
    pub(super) async fn apply_to_bank(&mut self, act: BankAct) -> Option<()> {
        match act {
            BankAct::Seal(edit) => {
                self.seal_bank(edit).await;
                Some(())
            }
            BankAct::DrawUnused => self.draw_unused().await,
            BankAct::DrawUsed => self.draw_used().await,
        }
    }

    /// A file with one more question becomes a new version of the last file. Any other becomes a new paper.
    async fn seal_bank(&mut self, edit: Edit) {
        let bank = &mut self.model.bank;
        bank.edits.push(edit);
        let path = match bank.source.as_ref().and_then(|name| name.split_once('v')) {
            Some((number, _)) if edit == Edit::OneMoreQuestion => {
                format!("papers?title=Bank&version_of={number}")
            }
            _ => "papers?title=Bank".to_owned(),
        };
        let sealed = self.board.send("setter", &path, &bank.file()).await.unwrap();
        bank.source = Some(sealed["paper"].as_str().unwrap().to_owned());
    }

    async fn draw_unused(&mut self) -> Option<()> {
        let served = self.model.sittings.iter().flat_map(|one| one.served);
        let sat: BTreeSet<_> = served
            .flat_map(|(_, index)| self.model.bank.numbers_in(&self.model.papers[index]))
            .collect();
        let body = request(
            &[self.model.bank.source.as_deref()?],
            1,
            &json!([{ "questions": 3 }]),
        );
        let paper = self.draw_paper(body).await?;
        if !sat.is_empty() {
            self.cases.push(Case::DrawAfterSitting);
        }
        let mut repeated = self.model.bank.numbers_in(&paper);
        repeated.retain(|number| sat.contains(number));
        if !repeated.is_empty() {
            self.breach(
                Breach::SatQuestionDrawn,
                format!("{paper} has the questions {repeated:?}, which were sat"),
            );
        }
        Some(())
    }

    async fn draw_used(&mut self) -> Option<()> {
        let bank = &self.model.bank;
        let wanted = bank.numbers_in(self.model.papers.first()?);
        wanted.first()?;
        let rows = wanted
            .iter()
            .map(|n| json!({ "tags": [format!("t{n}")], "questions": 1 }));
        let mut body = request(&[bank.source.as_deref()?], 1, &rows.collect());
        body["blueprint"]["reuse"] = true.into();
        if wanted.iter().any(|number| bank.dropped.contains(number)) {
            self.cases.push(Case::DroppedQuestionAskedFor);
        }
        self.draw_paper(body).await.map(drop)
    }

    /// Two officers draw one paper. Returns its name, after checking what holds for every draw.
    async fn draw_paper(&mut self, body: Value) -> Option<String> {
        let number = self.board.read(|state| state.paper_draws().count()) as u32 + 1;
        self.agree("draws", body).await?;
        let done = |state: &state::State| state.paper_draw(number).filter(|one| !one.is_running()).cloned();
        let paper = *self.board.cluster.until(done).await.papers.first()?;
        let (opened, sealed_key) = (self.board.opened(paper), self.sealed_key(paper));
        let (mut questions, mut key) = (Vec::new(), [0; 3]);
        for ((item, number), right) in opened.items.iter().zip(numbers(&opened)).zip(&mut key) {
            let options = item.kind.options().iter();
            let question = Question {
                number,
                options: options.map(|one| (one.id.0, one.text["en"].clone())).collect(),
            };
            *right = self.model.bank.right_option(&question);
            self.check_question(&question, &sealed_key.items[&item.no].key);
            questions.push(question);
        }
        self.model.bank.drawn.insert(paper.to_string(), questions);
        self.model.bank.unplanned = Some((paper.to_string(), key));
        Some(paper.to_string())
    }

    fn check_question(&mut self, question: &Question, sealed: &Key) {
        let (number, right) = (question.number, self.model.bank.right_option(question));
        if self.model.bank.corrected.contains_key(&number) {
            self.cases.push(Case::CorrectedQuestionDrawn);
        }
        if self.model.bank.dropped.contains(&number) {
            self.breach(
                Breach::DroppedQuestionDrawn,
                format!("question {number} was dropped, and is drawn again"),
            );
        } else if *sealed != Key::Choice(OptionId(right)) {
            self.breach(
                Breach::OldKeyDrawn,
                format!(
                    "the board made option {right} of question {number} right, but the draw has another key"
                ),
            );
        }
    }

    fn sealed_key(&self, paper: PaperRef) -> AnswerKey {
        let cluster_key = ClusterKey::read(&self.board.cluster.path("cluster.key")).unwrap();
        let wrapped = self
            .board
            .read(|state| state.answer_key(paper, KeyVersion(1)).unwrap().wrapped.clone());
        AnswerKey::from_bytes(&cluster_key.unwrap(Secret::Answers(paper), &wrapped).unwrap()).unwrap()
    }
}
