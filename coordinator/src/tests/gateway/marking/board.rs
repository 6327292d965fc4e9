//! A board with a real cluster and a linked node, which holds one small exam after another.
//!
//! Each paper has a choice (item 1, section Marathi: 2 marks for option 2, penalty 0.5) and an essay (item 2: 5 marks).

use std::collections::BTreeMap;

use cluster::keys::cluster_key::ClusterKey;
use ops_api::{AnalysisRow, Reconciliation, ResultRow, ScoreSetRow, ScoreWarning, Scored, WARNINGS_HEADER};
use protocol::{
    epoch::Epoch,
    hash::Hash,
    ids::{
        AttemptKey, CandidateId, DeviceTag, ItemNo, OptionId, PaperId, PaperRef, PaperVersion, ResponseSeq,
        SittingId,
    },
    record::{Event, Submission, SubmittedBy},
    response::Response,
    time::Instant,
};
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use service::mark::scoring::{scorer, scripts::Scripts};
use state::{Command, MarkerRole, NewMark};

use super::super::{
    Down, Open,
    steps::{Linked, open, ship},
};

const PAPER: &str = "section,minimum,kind,key,stem,a,b,c,marks,penalty\n\
    Marathi,1,choice,B,Capital of Maharashtra?,Pune,Mumbai,Nashik,2,0.5\n\
    Essay,,long,,Describe a river.,,,,5,0\n";

pub(super) const CHOICE: ItemNo = ItemNo(1);
pub(super) const ESSAY: ItemNo = ItemNo(2);

pub(super) type Row = BTreeMap<String, String>;

pub(super) struct Board {
    pub(super) linked: Linked,
    http: reqwest::Client,
    /// The number of the current sitting, and of its paper.
    pub(super) sitting: u32,
    seq: u32,
    files: u32,
}

/// What every way out says about the scores that stand.
#[derive(Debug)]
pub(super) struct Exports {
    pub(super) results: Vec<ResultRow>,
    pub(super) merit: Vec<Row>,
    pub(super) warnings: Vec<ScoreWarning>,
    pub(super) outdated: Option<String>,
    pub(super) balances: bool,
}

pub(super) fn choice(option: u8) -> Response {
    Response::Choice(OptionId(option))
}

impl Board {
    pub(super) async fn start() -> Self {
        let linked = Linked::start().await;
        let http = linked.cluster.http();
        Self {
            linked,
            http,
            sitting: 1,
            seq: 0,
            files: 0,
        }
    }

    pub(super) async fn stop(self) {
        self.linked.cluster.stop().await;
    }

    /// Plans the next exam for so many new candidates, and releases its paper.
    pub(super) async fn next_exam(&mut self, people: u32) {
        self.sitting += 1;
        let (n, mut roster) = (self.sitting, "number,name,district,batch\n".to_owned());
        roster.extend((1..=people).map(|who| format!("{},Teacher {who},Pune,b{n}\n", self.number(who))));
        assert_eq!(self.import_roster(&roster, "").await, 0);
        let paper = self.file(PAPER);
        // The first sitting of `Linked` is for every batch.
        let times = "--opens +3h --closes +2h --duration 60m";
        for line in [
            format!("paper import {paper} --title T"),
            format!("sitting create --paper {n}v1 --title T {times} --districts pune --batch b{n}"),
            format!("paper release {n}v1"),
        ] {
            assert_eq!(self.ctl(&line).await, 0, "{line}");
        }
    }

    /// The number on the admit card of the current sitting's first, second, ... candidate.
    pub(super) fn number(&self, who: u32) -> u32 {
        self.sitting * 100 + who
    }

    pub(super) async fn ctl(&self, line: &str) -> u8 {
        self.linked
            .cluster
            .ctl(&line.split_whitespace().collect::<Vec<_>>())
            .await
    }

    pub(super) fn file(&mut self, text: &str) -> String {
        self.files += 1;
        self.linked.cluster.file(&format!("{}.csv", self.files), text)
    }

    pub(super) async fn import_roster(&mut self, roster: &str, flags: &str) -> u8 {
        let file = self.file(roster);
        self.ctl(&format!("roster import {file} --codes {file}.codes {flags}"))
            .await
    }

    pub(super) async fn correct_key(&mut self, correction: &str) {
        let file = self.file(correction);
        let line = format!("paper key correct {}v1 {file}", self.sitting);
        assert_eq!(self.ctl(&line).await, 0, "{correction}");
    }

    async fn deliver(&mut self, who: u32, events: Vec<Event>) {
        let attempt = AttemptKey {
            sitting: SittingId(self.sitting),
            candidate: CandidateId(self.number(who)),
        };
        let Linked { node, link, .. } = &mut self.linked;
        let frame = node.frame(events.into_iter().map(|event| (attempt, event)).collect());
        let mut stream = open(link, Open::Ship).await;
        let answer = ship(&mut stream, node, vec![frame.bytes().clone()]).await;
        assert!(matches!(answer, Down::Delivered { .. }), "{answer:?}");
    }

    pub(super) async fn begin(&mut self, who: u32) {
        let started = Event::Started {
            epoch: Epoch::first(DeviceTag(1)),
            paper: PaperRef {
                paper: PaperId(self.sitting),
                version: PaperVersion(1),
            },
            deadline: Instant(0),
        };
        self.deliver(who, vec![started]).await;
    }

    /// Each response comes from another device under the same sequence number: several of them disagree.
    pub(super) async fn answer(&mut self, who: u32, item: ItemNo, responses: &[Response], late: bool) {
        self.seq += 1;
        let events = (1..).zip(responses).map(|(device, response)| Event::Answered {
            item,
            epoch: Epoch::first(DeviceTag(device)),
            seq: ResponseSeq(self.seq),
            response: Some(response.clone()),
            marked: false,
            late,
        });
        self.deliver(who, events.collect()).await;
    }

    /// The deadline ends the attempt, with the digest of what has arrived.
    pub(super) async fn end(&mut self, who: u32) {
        let (sitting, candidate) = (SittingId(self.sitting), CandidateId(self.number(who)));
        let digest: Hash = self.linked.cluster.running.centre().read(|state| {
            let attempt = state.attempts_of(sitting).unwrap().get(candidate).unwrap();
            attempt.digest(protocol::merge::LatePolicy::InTimeOnly)
        });
        let submission = Submission {
            id: [9; 16],
            by: SubmittedBy::Deadline,
            digest,
            answered: 0,
        };
        self.deliver(who, vec![Event::Submitted(submission)]).await;
    }

    /// A whole attempt; an empty essay is left out.
    pub(super) async fn sit(&mut self, who: u32, option: u8, essay: &str) {
        self.begin(who).await;
        self.answer(who, CHOICE, &[choice(option)], false).await;
        if !essay.is_empty() {
            self.answer(who, ESSAY, &[Response::Text(essay.into())], false)
                .await;
        }
        self.end(who).await;
    }

    /// Marks this text of a candidate. `head` is the moderator. Says whether the mark was taken.
    pub(super) async fn mark(&self, who: u32, essay: &str, marker: &str, marks: u8) -> bool {
        let (cluster, sitting) = (&self.linked.cluster, SittingId(self.sitting));
        let (centre, cluster_key) = (
            cluster.running.centre(),
            ClusterKey::read(&cluster.path("cluster.key")).unwrap(),
        );
        let (key, _) = scorer::answer_key(centre, &cluster_key, sitting, None).unwrap();
        let scripts = Scripts::new(&centre.load(sitting).await.unwrap().into(), &cluster_key, &key);
        let script = scripts.name(
            CandidateId(self.number(who)),
            ESSAY,
            &Response::Text(essay.into()),
        );
        let command = Command::AssignMarks {
            sitting,
            item: ESSAY,
            marker: marker.into(),
            role: if marker == "head" {
                MarkerRole::Moderator
            } else {
                MarkerRole::Marker
            },
            marks: vec![NewMark {
                script,
                marks: marks.to_string(),
            }],
        };
        centre.propose("test", command).await.is_ok()
    }

    async fn send(&self, request: reqwest::RequestBuilder) -> reqwest::Response {
        request
            .bearer_auth(&self.linked.cluster.context.token)
            .send()
            .await
            .unwrap()
    }

    fn url(&self, path: &str) -> String {
        self.linked
            .cluster
            .url(&format!("sittings/{}/{path}", self.sitting))
    }

    /// Posts to a path of the current sitting; gives the status and the body.
    pub(super) async fn post(&self, path: &str, body: Value) -> (u16, Value) {
        let answer = self
            .send(self.http.post(self.url(path)).body(body.to_string()))
            .await;
        (answer.status().as_u16(), answer.json().await.unwrap())
    }

    pub(super) async fn get<T: DeserializeOwned>(&self, path: &str) -> T {
        let text = self
            .send(self.http.get(self.url(path)))
            .await
            .text()
            .await
            .unwrap();
        serde_json::from_str(&text).unwrap_or_else(|error| panic!("{path}: {error}: {text}"))
    }

    /// A table of the current sitting, and the header with its warnings.
    pub(super) async fn table(&self, name: &str) -> (Vec<Row>, String) {
        self.csv(self.url(&format!("tables/{name}?all_columns=true")))
            .await
    }

    pub(super) async fn csv(&self, url: String) -> (Vec<Row>, String) {
        let answer = self.send(self.http.get(url)).await.error_for_status().unwrap();
        let header = answer.headers().get(WARNINGS_HEADER);
        let header = header.map(|value| value.to_str().unwrap().to_owned());
        let bytes = answer.bytes().await.unwrap();
        let rows = csv::Reader::from_reader(&bytes[..]).into_deserialize();
        (rows.map(Result::unwrap).collect(), header.unwrap_or_default())
    }

    pub(super) async fn score(&self, count_late: bool) -> Scored {
        let (status, scored) = self.post("score", json!({ "count_late": count_late })).await;
        assert_eq!(status, 200, "{scored}");
        serde_json::from_value(scored).unwrap()
    }

    /// Reads every way out, and asserts that all of them say the same about the scores.
    pub(super) async fn exports(&self) -> Exports {
        let sets: Vec<ScoreSetRow> = self.get("versions").await;
        let set = sets.into_iter().find(|set| set.stands).unwrap();
        let named = set
            .warnings
            .iter()
            .map(|warning| format!("{}={}", self.sitting, warning.kind.name()));
        let (header, why) = (
            named.collect::<Vec<_>>().join(", "),
            set.outdated.clone().unwrap_or_default(),
        );

        let results: Vec<ResultRow> = self.get("results").await;
        assert!(results.iter().all(|row| row.outdated == why), "{results:?}");
        let merit_url = self
            .linked
            .cluster
            .url(&format!("normalised?sittings={}", self.sitting));
        let (merit, table) = (self.csv(merit_url).await, self.table("results").await);
        for (rows, said) in [&merit, &table] {
            assert_eq!((rows.len(), said), (results.len(), &header));
            for result in &results {
                let row = rows
                    .iter()
                    .find(|row| row["candidate"] == result.candidate.to_string())
                    .unwrap();
                let cells = ["name", "total", "outdated", "warnings"].map(|column| &row[column]);
                assert_eq!(cells, [&result.name, &result.total, &why, &result.warnings]);
            }
        }
        assert_eq!(self.table("responses").await.1, header);
        assert_eq!(self.get::<AnalysisRow>("analysis").await.warnings, set.warnings);
        let report: Reconciliation = self.get("reconciliation").await;
        assert_eq!(report.warnings, set.warnings);
        assert!(!(report.balances && set.outdated.is_some()), "{report:?}");
        Exports {
            results,
            merit: merit.0,
            warnings: set.warnings,
            outdated: set.outdated,
            balances: report.balances,
        }
    }
}

impl Exports {
    pub(super) fn totals(&self) -> Vec<&str> {
        self.results.iter().map(|row| row.total.as_str()).collect()
    }

    pub(super) fn names(&self) -> Vec<&str> {
        self.results.iter().map(|row| row.name.as_str()).collect()
    }

    pub(super) fn kinds(&self) -> Vec<String> {
        self.warnings.iter().map(|warning| warning.kind.name()).collect()
    }
}
