//! What examiners can do alone, and what they cannot. This file has the set-up: a [`Board`] with its two officers and
//! its exam `tet`, and two examiners.

mod attendance;
mod banks;
mod changes;
mod colleagues;
mod create;
mod doubts;
mod ending;
mod halls;
mod lists;
mod mark_list;
pub(super) mod marks;
mod own_banks;
mod people;
mod reports;
mod rulings;
mod samples;
mod scope;
mod targets;
mod totals;
mod twins;
mod unsupervised;
mod wall;

use protocol::{exam::ExamId, ids::DistrictId};
use serde_json::{Value, json};
use state::Profile;

use super::board::{Board, PAPER};

/// An examiner who is limited to Mumbai.
const ESHA: &str = "esha";
/// An examiner who may hold tests in all districts.
const FARID: &str = "farid";

/// It has other questions than the board's paper, and the same key, so `RIGHT` and `WRONG` fit it.
const QUIZ: &str = "key,stem,a,b,c,d\nC,QUIZ two and two?,Two,Three,Four,Five\n\
    A,QUIZ half of two?,One,Two,Three,Four\nD,QUIZ twice three?,Three,Four,Five,Six\n";

/// A test with one batch, in Mumbai.
#[derive(Debug, Clone)]
struct Held {
    /// The examiner who created it.
    owner: &'static str,
    name: String,
    sitting: u32,
    paper: String,
    /// The candidate numbers, in the order of the list.
    people: Vec<u32>,
}

impl Held {
    fn id(&self) -> ExamId {
        ExamId::of(&self.name)
    }

    /// Returns the path of one of the test's operations, such as `slips`.
    fn path(&self, rest: &str) -> String {
        format!("exams/{}/{rest}", self.name)
    }
}

impl Board {
    /// The exam `tet` has the sealed paper `1v1`, and neither people nor sittings.
    async fn with_examiners() -> Self {
        Self::with_examiners_and(PAPER).await
    }

    /// Like [`Self::with_examiners`], with another paper of the board.
    async fn with_examiners_and(paper: &str) -> Self {
        let mut board = Self::with_paper(paper).await;
        board.add_examiner(ESHA, &[1]).await;
        board.add_examiner(FARID, &[]).await;
        board
    }

    async fn add_examiner(&mut self, name: &'static str, districts: &[u16]) {
        let profile = Profile {
            name: name.into(),
            districts: districts.iter().copied().map(DistrictId).collect(),
            ..Profile::default()
        };
        self.add_profile(name, profile).await;
    }

    /// Seals a paper as `who`, and returns its version.
    async fn seal(&self, who: &str, paper: &str) -> String {
        let sealed = self.send(who, "papers?title=Quiz", paper).await.unwrap();
        sealed["paper"].as_str().unwrap().to_owned()
    }

    /// Creates a test for two people that opens now, and waits until its paper is released. It is closed by hand.
    async fn hold(&self, owner: &'static str, title: &str, paper: &str) -> Held {
        let paper = self.seal(owner, paper).await;
        self.hold_with(owner, Self::test_body(title, &paper)).await
    }

    /// Returns the body with which [`Self::hold`] creates its test.
    fn test_body(title: &str, paper: &str) -> Value {
        let people = ["Gita Gore", "Hari Hande"].map(|name| json!({ "person": { "name": name } }));
        json!({
            "title": title,
            "district": "mumbai",
            "people": { "list": people },
            "questions": { "papers": [paper] },
            "opens": Self::now(),
            "closes_itself": false,
        })
    }

    /// Like [`Self::hold`], with a changed [`Self::test_body`]. The result describes the first batch, and all people.
    /// It waits for the release only if that batch opens within a minute.
    async fn hold_with(&self, owner: &'static str, body: Value) -> Held {
        let created = self.post(owner, "class-tests", body).await.unwrap();
        let name = created["plan"]["name"].as_str().unwrap().to_owned();
        let exam = ExamId::of(&name);
        let first = self.read(|state| state.sittings_in(Some(exam)).next().cloned().unwrap());
        if first.opens.0 < Self::now() + 60_000 {
            let paper = first.paper;
            self.cluster
                .until(|state| state.is_released(paper).then_some(()))
                .await;
        }
        let mut people = self.read(|state| state.candidates_in(exam, None));
        people.sort_unstable();
        Held {
            owner,
            name,
            sitting: first.id.0,
            paper: first.paper.to_string(),
            people: people.iter().map(|id| id.0).collect(),
        }
    }

    /// Delivers a whole attempt for each of the test's first people.
    async fn answer(&self, test: &Held, given: &[[u8; 3]]) {
        for (id, given) in test.people.iter().zip(given) {
            self.sit(test.sitting, *id, *given).await;
        }
    }

    /// Closes a test as its owner, and waits until its answer sheets are signed. Everybody must have handed in.
    async fn close_test(&self, test: &Held) {
        let body = json!({ "without_missing": true });
        let closed = self.post(test.owner, &test.path("ending"), body).await;
        assert_eq!(closed.unwrap()["done"], true);
        self.cluster
            .until(|state| state.editions(test.id()).next_back()?.signature().map(drop))
            .await;
    }
}
