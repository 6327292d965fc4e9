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
    choices::{Choices, ChoicesPage, ElectiveItems},
    feed::Document,
    hall::{Day, EntryId, Hall, Seat, SeatsPage},
    hash::Hash,
    ids::{AttemptKey, CandidateId, ItemNo, SittingId},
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
/// Number, batch, room and seat. The morning's sitting is 1, and the noon's is 2. Candidate 2 has a tenth more time.
const PEOPLE: [(u32, &str, &str, &str); 6] = [
    (1, "morning", "1", "A1"),
    (2, "morning", "1", "A2"),
    (3, "morning", "1", "A3"),
    (4, "morning", "2", "B1"),
    (5, "noon", "1", "A1"),
    (6, "noon", "1", "A6"),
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
    let people = PEOPLE.map(|(id, batch, hall, label)| {
        let (hall, label) = (room(hall), label.into());
        (CandidateId(id), batch, Seat { hall, label })
    });
    let choices = Choices {
        medium: "mr".into(),
        electives: ["science", "of another paper"]
            .map(|one| one.parse().unwrap())
            .into(),
    };
    let mut all = vec![
        Document::TelephoneKey(KEY),
        Document::Seats(SeatsPage {
            page: 0,
            candidates: people.iter().map(|(id, _, seat)| (*id, seat.clone())).collect(),
        }),
        Document::Choices(ChoicesPage {
            page: 0,
            candidates: people.iter().map(|(id, ..)| (*id, choices.clone())).collect(),
        }),
    ];
    for document in documents() {
        match document {
            Document::Roster(mut page) => {
                let person = |(id, batch, _): &(CandidateId, &str, Seat)| Candidate {
                    id: *id,
                    name: format!("Person {id}"),
                    batch: (*batch).into(),
                    extra_permille: if id.0 == 2 { 100 } else { 0 },
                    code_hash: access_code_hash(&Hash::blake3(b"code key"), *id, &CODE.replace('-', "")),
                    ..page.candidates[0].clone()
                };
                page.candidates = people.iter().map(person).collect();
                all.push(Document::Roster(page));
            }
            Document::Sitting(one) => {
                let sitting = |(id, batch, minute): (u32, &str, i64)| Sitting {
                    id: SittingId(id),
                    batch: batch.into(),
                    opens: opens.plus_ms(minute * MINUTE_MS),
                    closes: opens.plus_ms(minute * MINUTE_MS + 2 * HOUR_MS),
                    ..one.clone()
                };
                all.extend(
                    [(1, "morning", 0), (2, "noon", 90)]
                        .map(sitting)
                        .map(Document::Sitting),
                );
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
