//! The hall page's operations, in a school with two rooms and two sittings that overlap.

mod codes;
mod corrections;
mod lock;
mod room;
mod time;
mod wall;

use std::{
    net::Ipv4Addr,
    sync::atomic::{AtomicU64, Ordering},
    time::Duration,
};

use axum::response::IntoResponse;
use protocol::{
    choices::{Choices, ElectiveItems},
    exam::Entrant,
    feed::Document,
    hall::{Day, EntryId, Hall, Seat},
    hash::Hash,
    ids::{AttemptKey, CandidateId, ItemNo, SittingId},
    needs::Needs,
    record::Event,
    roster::{Candidate, access_code_hash},
    sitting::Sitting,
    time::Instant,
};
use serde::Serialize;
use serde_json::{Value, from_value, json, to_value};

use super::node::{CODE, HOUR_MS, Node, OPENS, documents, token_of};
use crate::{
    http::Settings,
    service::{Error, Invigilator, Service},
};

const KEY: Hash = Hash([3; 32]);
const MINUTE_MS: i64 = 60_000;
/// Number, sitting, room and seat. The morning's sitting is 1, and the noon's is 2. Candidate 2 has a tenth more time.
const PEOPLE: [(u32, u32, &str, &str); 6] = [
    (1, 1, "1", "A1"),
    (2, 1, "1", "A2"),
    (3, 1, "1", "A3"),
    (4, 1, "2", "B1"),
    (5, 2, "1", "A1"),
    (6, 2, "1", "A6"),
];

/// One node of the school. Both sittings last an hour; the morning's window is the first two hours, and the noon's begins half an hour
/// before that ends.
struct School {
    node: Node,
    service: Service,
    directory: tempfile::TempDir,
}

/// The reply, or the kind of the refusal.
type Outcome = Result<Value, String>;

fn room(name: &str) -> Hall {
    Hall {
        centre: "Modern College".into(),
        name: name.into(),
    }
}

fn key(sitting: u32, candidate: u32) -> AttemptKey {
    AttemptKey {
        sitting: SittingId(sitting),
        candidate: CandidateId(candidate),
    }
}

fn new_id() -> EntryId {
    static NEXT: AtomicU64 = AtomicU64::new(0);
    EntryId::derived(&NEXT.fetch_add(1, Ordering::Relaxed).to_be_bytes())
}

fn school(opens: Instant) -> Vec<Document> {
    let choices = Choices {
        medium: "mr".into(),
        electives: ["science", "of another paper"]
            .map(|one| one.parse().unwrap())
            .into(),
    };
    let mut all = vec![Document::TelephoneKey(KEY)];
    for document in documents() {
        match document {
            Document::Entrants(mut page) => {
                let entrant = |(number, sitting, hall, label): (u32, u32, &str, &str)| {
                    let (id, hall, label) = (CandidateId(number), room(hall), label.into());
                    let person = Candidate {
                        id,
                        name: format!("Person {id}"),
                        extra_permille: if number == 2 { 100 } else { 0 },
                        code_hash: access_code_hash(&Hash::blake3(b"code key"), id, &CODE.replace('-', "")),
                        ..page.entrants[0].candidate.clone()
                    };
                    let (sitting, seat) = (Some(SittingId(sitting)), Seat { hall, label });
                    Entrant::new(person, sitting, seat, choices.clone(), Needs::default())
                };
                page.entrants = PEOPLE.map(entrant).into();
                all.push(Document::Entrants(page));
            }
            Document::Sitting(one) => {
                let sitting = |(id, minute): (u32, i64)| Sitting {
                    id: SittingId(id),
                    opens: opens.plus_ms(minute * MINUTE_MS),
                    closes: opens.plus_ms(minute * MINUTE_MS + 2 * HOUR_MS),
                    ..one.clone()
                };
                all.extend([(1, 0), (2, 90)].map(sitting).map(Document::Sitting));
            }
            Document::Paper(notice) => {
                let items = [("science", 2), ("social", 3)];
                let items = items.map(|(name, item)| (name.parse().unwrap(), [ItemNo(item)].into()));
                all.push(Document::ElectivePaper(notice, ElectiveItems(items.into())));
            }
            other => all.push(other),
        }
    }
    all
}

async fn outcome(result: Result<impl Serialize, Error>) -> Outcome {
    match result {
        Ok(reply) => Ok(to_value(reply).unwrap()),
        Err(error) => {
            let body = axum::body::to_bytes(error.into_response().into_body(), 4096).await;
            let body: Value = serde_json::from_slice(&body.unwrap()).unwrap();
            Err(body["kind"].as_str().unwrap().into())
        }
    }
}

/// These fields of each element.
fn columns(list: &Value, names: &[&str]) -> Value {
    let row = |one: &Value| names.iter().map(|name| one[name].clone()).collect::<Value>();
    list.as_array().unwrap().iter().map(row).collect()
}

impl School {
    async fn open() -> Self {
        Self::opening_at(Instant(OPENS)).await
    }

    async fn opening_at(opens: Instant) -> Self {
        let directory = tempfile::tempdir().unwrap();
        let node = Node::start(directory.path().to_owned(), Settings::default(), school(opens)).await;
        Self {
            service: node.service(directory.path()),
            node,
            directory,
        }
    }

    async fn stop(self) {
        drop(self.service);
        self.node.stop().await;
        drop(self.directory);
    }

    fn wait(&self, minutes: u64) {
        self.node.clock.advance(Duration::from_mins(minutes));
    }

    async fn sign_in(&self, hall: &str, day: Day, generation: u32) -> Result<String, String> {
        let code = room(hall).id().code_of_generation(&KEY, day, generation);
        let form = from_value(json!({ "name": "Meera", "code": code })).unwrap();
        let token = self.service.sign_in(Ipv4Addr::LOCALHOST.into(), &form, new_id());
        Ok(from_value(outcome(token.await).await?).unwrap())
    }

    async fn token(&self, hall: &str) -> String {
        self.sign_in(hall, Day::of(Instant(OPENS)), 0).await.unwrap()
    }

    fn who(&self, token: &str, id: EntryId) -> Invigilator {
        self.service.invigilator(token, id).unwrap()
    }

    fn view(&self, token: &str) -> Value {
        to_value(self.service.hall_view(&self.who(token, new_id()), None, "")).unwrap()
    }

    fn seat(&self, token: &str, candidate: u32) -> Value {
        let view = self.view(token);
        let mut seats = view["seats"].as_array().unwrap().iter();
        seats.find(|seat| seat["candidate"] == candidate).unwrap().clone()
    }

    fn detail(&self, token: &str, key: AttemptKey) -> Value {
        let detail = self.service.candidate_detail(&self.who(token, new_id()), key);
        to_value(detail.unwrap()).unwrap()
    }

    /// The attempt's entries, except the one that every start makes about its computer.
    fn entries(&self, token: &str, key: AttemptKey) -> Value {
        let mut all: Vec<Value> = from_value(self.detail(token, key)["entries"].take()).unwrap();
        all.retain(|one| one["act"] != "computer-used");
        all.into()
    }

    async fn record(&self, token: &str, candidates: &[u32], mut form: Value) -> Outcome {
        (form["sitting"], form["candidates"]) = (1.into(), candidates.into());
        let who = self.who(token, new_id());
        outcome(self.service.record(&who, from_value(form).unwrap()).await).await
    }

    async fn start(&self, sitting: u32, candidate: u32) -> Value {
        let token = token_of(&self.node.sign_in(candidate, CODE).await.ok());
        let path = format!("sittings/{sitting}/start");
        self.node.post(&path, &token, &json!({})).await.ok()
    }

    /// Takes the notes and grants that another node has of an attempt, as a copy of its log would bring them.
    async fn hear(&self, other: &Self, key: AttemptKey) {
        let slot = other.node.attempts.table().get(key).unwrap();
        let merged = slot.read(|state| state.merged.clone());
        let (notes, grants) = (merged.incidents.into_iter(), merged.extensions.into_iter());
        let notes = notes.map(|(id, note)| Event::Incident { id, note });
        let grants = grants.map(|(id, extra_ms)| Event::Extended { id, extra_ms });
        let events = notes.chain(grants).collect();
        self.node.attempts.complete(key, |_, _| events).await.unwrap();
    }
}
