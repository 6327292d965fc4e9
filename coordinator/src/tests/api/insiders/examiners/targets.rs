//! Tests at each stage of their life, for requests to name.

use std::{collections::BTreeMap, panic::AssertUnwindSafe};

use futures::FutureExt as _;
use ops_api::{Method, Spec};
use protocol::{
    epoch::Epoch,
    ids::{DeviceTag, ItemNo, OptionId, ResponseSeq},
    record::Event,
    response::Response,
};
use serde_json::{Value, json};

use super::{
    super::{
        board::{Board, ESSAY, RIGHT, WRONG},
        hall::{answered, answers, submitted},
    },
    FARID, Held, QUIZ,
};

const DAY_MS: i64 = 86_400_000;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Stage {
    /// It opens in a day or two.
    Planned,
    /// Like `Planned`, on a paper that was drawn.
    Drawn,
    /// It has opened, and nobody has begun.
    Open,
    /// Everybody has handed in.
    Sat,
    Closed,
    /// It is closed, and the first person has answered again since.
    Late,
    /// It is closed, and has essays to mark.
    Essays,
    /// It is closed, and one answer is under review.
    Disputed,
}

/// A test or an exam that a request names.
#[derive(Debug, Clone)]
pub(super) struct Target {
    pub(super) test: Held,
    /// A sealed paper of the same owner that is not planned.
    pub(super) spare: String,
    /// The ticket of an essay, or the id of an answer under review.
    pub(super) token: Value,
    /// The number of the bank that its paper was drawn from, and that bank's paper.
    pub(super) bank: (u32, String),
    /// The short name of the programme that owns it.
    pub(super) programme: &'static str,
}

/// One examiner's tests. Requests that change nothing share a test, because creating one takes a second.
pub(super) struct Targets {
    owner: &'static str,
    title: &'static str,
    /// A stage that could not be reached is `None`, and is not tried again.
    shared: BTreeMap<Stage, Option<Target>>,
}

/// Returns a time that is one to two days ahead, and stays the same all day.
pub(super) fn later() -> i64 {
    (Board::now() / DAY_MS + 2) * DAY_MS + DAY_MS / 4
}

impl Target {
    pub(super) fn of(test: Held, spare: &str) -> Self {
        Self {
            test,
            spare: spare.into(),
            token: "none".into(),
            bank: (9_999, spare.into()),
            programme: "none",
        }
    }

    /// Nothing that it names exists.
    pub(super) fn nothing() -> Self {
        let test = Held {
            owner: "nobody",
            name: "test-none".into(),
            sitting: 9_999,
            paper: "9999v1".into(),
            people: vec![9_999_998, 9_999_999],
        };
        Self::of(test, "9998v1")
    }

    /// Fills in the parameters of an address. One that names nothing of a test becomes 1.
    pub(super) fn fill(&self, address: &str) -> String {
        let mut pieces = address.split('{');
        let first = pieces.next().unwrap().to_owned();
        pieces.fold(first, |filled, piece| {
            let (name, rest) = piece.split_once('}').unwrap();
            let value = match name {
                "exam" => self.test.name.clone(),
                "sitting" => self.test.sitting.to_string(),
                "paper" => self.test.paper.clone(),
                "candidate" => self.test.people[0].to_string(),
                "programme" => self.programme.into(),
                "spare" => self.spare.clone(),
                "bank" => self.bank.0.to_string(),
                "part" => self.bank.1.clone(),
                "spare_number" => self.spare.split_once('v').unwrap().0.to_owned(),
                _ => "1".into(),
            };
            format!("{filled}{value}{rest}")
        })
    }
}

impl Targets {
    pub(super) fn new(owner: &'static str, title: &'static str) -> Self {
        Self {
            owner,
            title,
            shared: BTreeMap::new(),
        }
    }

    /// Returns `None` if the set-up panics, so that the caller can go on with the other operations.
    pub(super) async fn get(&mut self, board: &Board, spec: Spec, stage: Stage) -> Option<Target> {
        let is_shared = spec.method == Method::Get || spec.name.starts_with("Preview");
        if let Some(known) = self
            .shared
            .get(&stage)
            .filter(|known| is_shared || known.is_none())
        {
            return known.clone();
        }
        let set_up = AssertUnwindSafe(Box::pin(board.target(self.owner, self.title, stage)));
        let target = set_up.catch_unwind().await.ok();
        if is_shared || target.is_none() {
            self.shared.insert(stage, target.clone());
        }
        target
    }
}

impl Board {
    /// Marks can be shown only where there is a portal. The centre never calls this one.
    pub(super) async fn add_uncalled_portal(&self) {
        let portal = json!({ "url": "https://results.example.org", "is_offline": true });
        self.post("ops", "portals", portal).await.unwrap();
    }

    pub(super) async fn target(&self, owner: &'static str, title: &str, stage: Stage) -> Target {
        let questions = if stage == Stage::Essays { ESSAY } else { QUIZ };
        // An examiner's coming tests have different titles.
        let title = format!("{title} {}", self.read(|state| state.tests().count()));
        let sealed = self.seal(owner, questions).await;
        let mut body = Self::test_body(&title, &sealed);
        // The wall's tests look for the usual names in his replies.
        if owner == FARID {
            let people = ["Jaya Joshi", "Kiran Kale"].map(|name| json!({ "person": { "name": name } }));
            body["people"] = json!({ "list": people });
        }
        if stage <= Stage::Drawn {
            body["opens"] = later().into();
        }
        if stage == Stage::Drawn {
            body["draw"] = json!({ "rows": [{ "questions": 3 }], "reuse": true });
        }
        let test = Box::pin(self.hold_with(owner, body)).await;
        let mut target = Target::of(test, &self.seal(owner, QUIZ).await);
        if let Some(number) = self.read(|state| state.test_bank_number(sealed.parse().unwrap())) {
            target.bank = (number, sealed);
        }
        if stage >= Stage::Sat {
            self.sit_for(&target.test, stage).await;
        }
        if stage >= Stage::Closed {
            self.close_test(&target.test).await;
        }
        if stage == Stage::Late {
            let test = &target.test;
            self.answer_again(test.sitting, test.people[0], WRONG).await;
            self.cluster
                .until(|state| state.held_marks(test.id()).map(drop))
                .await;
        }
        let read = async |rest: &str| {
            let path = format!("sittings/{}/{rest}", target.test.sitting);
            self.get(owner, &path).await.unwrap()
        };
        target.token = match stage {
            Stage::Essays => read(&format!("scripts/1/next?marker={owner}")).await[0]["ticket"].clone(),
            Stage::Disputed => read("review").await[0]["answers"][0]["id"].clone(),
            _ => Value::Null,
        };
        target
    }

    pub(super) async fn sit_for(&self, test: &Held, stage: Stage) {
        for (id, given) in test.people.iter().zip([RIGHT, WRONG]) {
            let mut events = vec![self.started(test.sitting)];
            if stage == Stage::Essays {
                events.push(answered(1, 1, Response::Text("An essay.".into()), false));
            } else {
                events.extend(answers(given, 0, false));
            }
            if stage == Stage::Disputed && given == WRONG {
                events.push(Event::Answered {
                    item: ItemNo(1),
                    epoch: Epoch::first(DeviceTag(10)),
                    seq: ResponseSeq(1),
                    response: Some(Response::Choice(OptionId(3))),
                    marked: false,
                    late: false,
                });
            }
            events.push(submitted());
            self.record(0, (test.sitting, *id), events).await;
        }
    }
}
