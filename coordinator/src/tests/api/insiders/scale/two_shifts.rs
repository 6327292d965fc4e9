//! A [`Board`] whose exam has two shifts, with thousands of candidates if a test needs them.

use std::{ops::Range, sync::Arc};

use exams::tree::Proof;
use protocol::{
    frame::{EncodedRecord, FrameBuilder},
    ids::{AttemptKey, CandidateId, SittingId},
    record::Record,
    time::{Instant, When},
    watermark::Watermark,
};
use serde_json::{Value, json};

use super::super::{
    board::{Board, PAPER, RIGHT, WRONG},
    clock::SkippingClock,
};
use crate::harness::Cluster;

const MINUTE: i64 = 60_000;
const AT_ONCE: usize = 100;

impl Board {
    /// Candidates from 1 on are in Mumbai. Shift 1 is there in an hour, and shift 2 there and in Pune in three.
    pub(super) async fn in_two_shifts(clock: Arc<SkippingClock>, people: u32) -> Self {
        let board = Self::on(Cluster::start_on(clock, &[], |_| ()).await, PAPER).await;
        let evening = board.seal_titled("Evening").await;
        let halls: Vec<_> = (1..=20)
            .map(|name| json!({ "name": name.to_string(), "seats": 100, "accessible": false }))
            .collect();
        let venues = [1, 2]
            .map(|district| json!({ "district": district, "name": "School", "address": "", "halls": halls }));
        board.post("asha", "venues", json!(venues)).await.unwrap();
        let person = |id| (id, json!({ "name": format!("Teacher {id}"), "preferences": [1] }));
        board.place((1..=people).map(person)).await;
        board.plan_in("tet", "1v1", 60..100, &["mumbai"]).await;
        board
            .plan_in("tet", &evening, 180..220, &["mumbai", "pune"])
            .await;
        board
    }

    pub(super) async fn seal_titled(&self, title: &str) -> String {
        let (path, text) = (format!("papers?title={title}"), PAPER.replace("SECRET", title));
        let sealed = self.send("setter", &path, &text).await.unwrap();
        sealed["paper"].as_str().unwrap().to_owned()
    }

    pub(super) async fn plan_in(&self, exam: &str, paper: &str, minutes: Range<i64>, districts: &[&str]) {
        let mut body = Self::plan_body(paper, &format!("Shift on {paper}"), minutes);
        (body["exam"], body["districts"]) = (exam.into(), districts.into());
        self.post("asha", "sittings", body).await.unwrap();
    }

    /// One officer registers these people, or patches their registrations.
    pub(super) async fn place(&self, patches: impl IntoIterator<Item = (u32, Value)>) {
        let entry = |(id, patch): (u32, Value)| {
            let code = patch
                .get("name")
                .map(|_| protocol::roster::access_code(rand::random()));
            json!({ "number": id, "access_code": code, "patch": patch })
        };
        let entries: Vec<_> = patches.into_iter().map(entry).collect();
        for some in entries.chunks(2 * AT_ONCE) {
            self.post("asha", "exams/tet/registrations", json!({ "entries": some }))
                .await
                .unwrap();
        }
    }

    pub(super) async fn draw_seats(&self) {
        let draw = json!({ "exams": ["tet"], "spare_percent": 0 });
        self.post("asha", "allotment", draw).await.unwrap();
    }

    pub(in super::super) fn members_of(&self, sitting: u32) -> Vec<u32> {
        let placements = self.read(|state| state.placements(state.sitting(SittingId(sitting)).unwrap()));
        placements.into_iter().flat_map(|one| one.members).collect()
    }

    pub(super) async fn scale(&self) -> Value {
        self.get("bala", "exams/tet").await.unwrap()["scale"].take()
    }

    /// These people sit the two shifts, and the day ends. The first shift's paper is the easier one.
    pub(super) async fn hold_shifts(&self, clock: &SkippingClock, shifts: [&[u32]; 2]) {
        for (sitting, people) in (1..).zip(shifts) {
            self.release(&format!("{sitting}v1")).await;
            clock.skip(61 * MINUTE);
            for some in people.chunks(AT_ONCE) {
                self.sit_together(sitting, some).await;
            }
            clock.skip(60 * MINUTE);
        }
        clock.skip(60 * MINUTE);
    }

    async fn sit_together(&self, sitting: u32, people: &[u32]) {
        let frame = {
            let (log, end, last) = &mut self.logs.lock().unwrap()[0];
            *last = Self::now().max(*last + 1);
            let mut builder = FrameBuilder::new(*log, end.sequence.next(), end.hash);
            for (place, id) in people.iter().enumerate() {
                let given = [RIGHT, [3, 1, 1], [3, 2, 1], WRONG][place % 3 + sitting as usize - 1];
                let when = When {
                    at: Instant(*last),
                    elapsed_ms: 0,
                    error_ms: 1,
                };
                let attempt = AttemptKey {
                    sitting: SittingId(sitting),
                    candidate: CandidateId(*id),
                };
                for event in self.whole_attempt(sitting, given) {
                    builder.push(&EncodedRecord::new(&Record { when, attempt, event }).unwrap());
                }
            }
            let frame = builder.finish().unwrap();
            *end = Watermark::after(&frame);
            frame
        };
        self.deliver(frame).await;
    }

    pub(super) async fn first_closing(&self) -> Proof {
        Proof::verify(&self.text("exams/tet/editions/1/proof").await).unwrap()
    }
}
