//! A centre with one small exam, which writes the files that a portal gets.
//!
//! The paper has the section Pedagogy (1 to 4, at least 2), and the electives Maths (5, 6) and Arts (7, 8). Option 1 is right
//! everywhere, but the first key says 2 for question 3. Four of six marks pass.

use std::collections::{BTreeMap, BTreeSet};

use exams::{
    Hold, Stage,
    edition::{self, ClosedSitting, Edition, Heads},
    portal::Timing,
    sheet::{Identity, Sheet, SheetAttempt},
    tlog::BoardKey,
    tree::{self, Proof},
};
use papers::{AnswerKey, ItemKey, Key, KeySet, Marks};
use portal_format::{
    CentreKey, Invitation, PortalKeys,
    board::Board,
    codes, marks,
    publication::{self, Source},
    schedule::{self, ResultAnswers, Round},
};
use protocol::{
    hash::Hash,
    ids::{self, CandidateId, DistrictId, ItemNo, OptionId, SittingId},
    paper::Paper,
    roster::{access_code, access_code_hash},
    time::Instant,
};
use results::{
    Inputs, Order, Rules, RulesVersion, SittingFacts, Status, Table,
    keys::{self, KeyVersion},
    publication::{Heading, Publication},
};
use serde_json::json;

pub(super) const URL: &str = "https://results.test";
pub(super) const START: Instant = Instant(1_763_899_200_000);
pub(super) const HOUR_MS: i64 = 3_600_000;
pub(super) const ORDER_SECRET: Hash = Hash([5; 32]);

/// Marathi, Maths. She has 3 marks, and 4 once question 3 is corrected.
pub(super) const ASHA: CandidateId = CandidateId(101);
/// Urdu, Arts. She has 3 marks, and misses the minimum of Pedagogy.
pub(super) const BINA: CandidateId = CandidateId(102);
pub(super) const ABSENT: CandidateId = CandidateId(103);

const SITTING: SittingId = SittingId(1);
const CODE_KEY: Hash = Hash([9; 32]);

/// A name and its content.
pub(super) type File = (String, Vec<u8>);

#[derive(Clone)]
pub(super) struct Centre {
    pub(super) exam: &'static str,
    pub(super) key: CentreKey,
    pub(super) board: Board,
    pub(super) codes: BTreeMap<CandidateId, String>,
    pub(super) corrected_names: BTreeMap<CandidateId, &'static str>,
    pub(super) rounds: BTreeMap<u32, Round>,
    pub(super) result_answers: BTreeMap<CandidateId, ResultAnswers>,
    secret: [u8; 32],
    pub(super) inputs: Inputs,
    pub(super) lineage: Vec<i64>,
    roots: Vec<Hash>,
    certified: BTreeSet<CandidateId>,
    pub(super) revision: i64,
}

pub(super) fn code(seed: u8) -> String {
    access_code([seed; 10]).replace('-', "")
}

pub(super) fn name(candidate: CandidateId) -> String {
    format!("परीक्षार्थी {candidate}")
}

pub(super) fn paper() -> Paper {
    let item = |no: u16| {
        let option = |id: u8| json!({"id": id, "text": {"mr": format!("पर्याय {id}")}});
        json!({"no": no, "kind": {"choice": ([1, 2, 3, 4].map(option))}, "stem": {"mr": "प्रश्न"}, "marks": "1", "penalty": "0"})
    };
    let items: Vec<_> = (1..=8).map(item).collect();
    let paper =
        json!({"paper": answer_key(1).paper, "title": {"mr": "चाचणी"}, "languages": ["mr"], "items": items});
    serde_json::from_str(&paper.to_string()).unwrap()
}

pub(super) fn answer_key(third: u8) -> AnswerKey {
    let item = |no| {
        let right = OptionId(if no == 3 { third } else { 1 });
        (
            ItemNo(no),
            ItemKey::new(Key::Choice(right), Marks::ONE, Marks::ZERO),
        )
    };
    let sections = json!([
        {"name": "Pedagogy", "items": [1, 2, 3, 4], "minimum": "2"},
        {"name": "Maths", "items": [5, 6]},
        {"name": "Arts", "items": [7, 8]},
    ]);
    AnswerKey {
        paper: "1v1".parse().unwrap(),
        items: (1..=8).map(item).collect(),
        sections: serde_json::from_value(sections).unwrap(),
        layout: None,
        electives: serde_json::from_value(json!({"maths": [5, 6], "arts": [7, 8]})).unwrap(),
    }
}

fn key_version(version: u16, third: u8) -> KeyVersion {
    let stored = KeySet::from(answer_key(third)).to_bytes().unwrap();
    KeyVersion::new(version, START, keys::line(Hash([3; 32]), &stored).unwrap()).unwrap()
}

/// Of their sheet and their name.
fn lines(candidate: CandidateId, corrected_names: &BTreeMap<CandidateId, &str>) -> [String; 2] {
    let (medium, sat) = match candidate {
        ASHA => ("mr", Some(("maths", "11121"))),
        BINA => ("ur", Some(("arts", "1-----11"))),
        _ => ("mr", None),
    };
    let attempt = sat.map(|(elective, choices)| SheetAttempt {
        sitting: SITTING,
        electives: [elective.parse().unwrap()].into(),
        time: Some([START, START]),
        receipt: None,
        choices: choices.into(),
        other: BTreeMap::new(),
        reopened: false,
        counts_late: false,
        late_items: 0,
        working_seconds: None,
        place: None,
    });
    let identity = Identity {
        candidate,
        salt: Hash([1; 32]),
        name: corrected_names
            .get(&candidate)
            .map_or_else(|| name(candidate), |one| (*one).into()),
        application: format!("A{candidate}"),
        roll: String::new(),
        gender: String::new(),
        mothers_name: "सुमन".into(),
    };
    let sheet = Sheet {
        candidate,
        salt: Hash([2; 32]),
        name_hash: identity.hash(),
        district: DistrictId(1),
        sitting: Some(SITTING),
        seat: Default::default(),
        category: "OPEN".into(),
        disability: false,
        date_of_birth: String::new(),
        medium: medium.into(),
        removed: false,
        attempts: attempt.into_iter().collect(),
    };
    [
        serde_json::to_string(&sheet).unwrap(),
        serde_json::to_string(&identity).unwrap(),
    ]
}

impl Centre {
    /// Two with different seeds are different centres.
    pub(super) fn new(seed: u8) -> Self {
        let rules = Rules::from_toml(b"pass = \"60%\"\nrounding = \"exact\"").unwrap();
        let mut inputs = Inputs {
            rules: vec![RulesVersion {
                rules,
                by: "ops".into(),
                at: START,
            }],
            keys: vec![key_version(1, 2)],
            ..Inputs::default()
        };
        let facts = SittingFacts {
            paper: "1v1".into(),
            ..SittingFacts::default()
        };
        inputs.decisions.sittings.insert(SITTING, facts);
        Self {
            exam: "tet",
            key: CentreKey::new([seed; 32]),
            board: Board {
                name: "State Council".into(),
                contact: exams::board::Contact::default(),
                notices: Vec::new(),
                notices_revision: None,
                exam_servers: [].into(),
                district_ids: [].into(),
                hides_objections_url: false,
                objections_url: Some(URL.into()),
                takes_sheet_objections: false,
                zones: Vec::new(),
            },
            codes: [ASHA, BINA, ABSENT].map(|one| (one, code(one.0 as u8))).into(),
            corrected_names: BTreeMap::new(),
            rounds: BTreeMap::new(),
            result_answers: BTreeMap::new(),
            secret: [seed + 1; 32],
            inputs,
            roots: Vec::new(),
            certified: BTreeSet::new(),
            revision: 0,
            lineage: Vec::new(),
        }
    }

    pub(super) fn invitation(&self) -> Invitation {
        Invitation {
            url: URL.into(),
            board_key: self.board_key().public(),
            token_hash: Hash::blake3(self.key.token(URL).as_bytes()),
            keys: self.portal_keys(),
        }
    }

    /// Spreads question 3, and makes question 6 a bonus for those who attempted it.
    pub(super) fn cancel_questions(&mut self) {
        use papers::{Cancellation, answer_key::ItemStatus};
        let mut set = KeySet::from(answer_key(2));
        for (no, status, how) in [
            (3, ItemStatus::Dropped, Cancellation::Spread),
            (6, ItemStatus::Bonus, Cancellation::Attempted),
        ] {
            set.common.items.get_mut(&ItemNo(no)).unwrap().standing = status;
            set.cancellations.insert(ItemNo(no), how);
        }
        let line = keys::line(Hash([3; 32]), &set.to_bytes().unwrap()).unwrap();
        self.inputs.keys.push(KeyVersion::new(2, START, line).unwrap());
    }

    pub(super) fn correct_the_key(&mut self) {
        self.inputs.keys.push(key_version(2, 1));
    }

    pub(super) fn order(&mut self, kind: Hold, candidate: CandidateId) {
        self.inputs.decisions.orders.push(Order {
            kind,
            candidates: [candidate].into(),
            reason: "Documents".into(),
            by: "ops".into(),
            at: START,
        });
    }

    /// The next publication. It takes objections for an hour.
    pub(super) fn publish(&mut self, stage: Stage, live_at: Instant) -> File {
        self.publish_lines(stage, live_at, &self.lines())
    }

    /// The lines of each candidate's sheet and name.
    pub(super) fn lines(&self) -> BTreeMap<CandidateId, [String; 2]> {
        [ASHA, BINA, ABSENT]
            .map(|one| (one, lines(one, &self.corrected_names)))
            .into()
    }

    /// The next publication, with other candidates than the usual three.
    pub(super) fn publish_lines(
        &mut self,
        stage: Stage,
        live_at: Instant,
        lines: &BTreeMap<CandidateId, [String; 2]>,
    ) -> File {
        let sheets: Vec<_> = lines.values().map(|[sheet, _]| sheet.clone()).collect();
        let table = Table::from_lines(sheets.iter().map(String::as_bytes)).unwrap();
        let results = results::compute(&table, &self.inputs).unwrap();
        let number = self.roots.len() as u32 + 1;
        let heading = Heading {
            number,
            stage,
            note: String::new(),
            at: START.plus_ms(number.into()),
            previous: self.roots.clone(),
            audit_entries: 1,
            audit_hash: Hash::ZERO,
        };
        let publication = Publication::new(
            2,
            heading,
            &[self.closing(&sheets)],
            self.inputs.clone(),
            &results,
        )
        .unwrap();
        let tree = publication.tree(&table, &results);
        let rows = table.entries().iter().zip(&results.rows);
        let qualified = rows.filter(|(_, row)| stage.is_final() && row.status == Status::Qualified);
        self.certified.extend(qualified.map(|(entry, _)| entry.candidate));
        let (none, sittings) = (BTreeSet::new(), self.inputs.decisions.sittings.keys());
        let source = Source {
            publication: &publication,
            tree: &tree,
            table: &table,
            results: &results,
            districts: &[(DistrictId(1), "Pune".into())].into(),
            papers: &[paper()],
            order_secrets: &sittings.map(|id| (*id, ORDER_SECRET)).collect(),
            certified: if stage.is_final() { &self.certified } else { &none },
            lines: &|candidate| lines.get(&candidate).cloned(),
        };
        let mut bytes = Vec::new();
        publication::write(
            &mut bytes,
            &source,
            (&self.key, &self.portal_keys(), &self.board_key()),
        )
        .unwrap();
        self.roots.push(tree.root());
        let timing = Timing {
            live_at,
            objections_until: Some(live_at.plus_ms(HOUR_MS)),
        };
        self.rounds.insert(
            number,
            Round {
                timing,
                answers: BTreeMap::new(),
            },
        );
        (format!("{}.{number}.portal", self.exam), bytes)
    }

    /// The board's file, the codes and the schedule, with a new revision.
    pub(super) fn small_files(&mut self) -> [File; 3] {
        self.revision += 1;
        let (exam, key, [mut board, mut wrapped, mut rounds]) =
            (self.exam, self.board_key(), [const { Vec::new() }; 3]);
        self.board.write(&mut board, self.revision, &key).unwrap();
        let hashes = self
            .codes
            .iter()
            .map(|(id, code)| (*id, access_code_hash(&CODE_KEY, *id, code)));
        codes::write(
            &mut wrapped,
            (exam, self.revision),
            (&self.key, &self.portal_keys(), &key),
            hashes,
            &self.lineage,
        )
        .unwrap();
        schedule::write(
            &mut rounds,
            (exam, self.revision),
            (&self.key, &key),
            (&self.rounds, &self.result_answers),
        )
        .unwrap();
        [
            ("board.portal".into(), board),
            (format!("{exam}.codes.portal"), wrapped),
            (format!("{exam}.schedule.portal"), rounds),
        ]
    }

    /// The files of a test in the order of their upload, after `publications`. With `shown_at`, everybody has 3 of 6
    /// marks and the first rank, without the answers.
    pub(super) fn test_files(&mut self, publications: Vec<File>, head: &marks::Head) -> Vec<File> {
        let [_, codes, schedule] = self.small_files();
        let own = |&candidate: &CandidateId| marks::OwnMarks {
            candidate,
            name: name(candidate),
            roll: String::new(),
            medium: String::new(),
            status: Status::Scored,
            reason: String::new(),
            marks: Some(serde_json::from_str(r#"{"total":"3","max":"6"}"#).unwrap()),
            needed: None,
            sections: Vec::new(),
            topics: Vec::new(),
            has_hidden_parts: false,
            is_being_checked: false,
            rank: Some(marks::Rank {
                place: 1,
                among: 3,
                percentile: "100.0000000".into(),
            }),
        };
        let all = self
            .codes
            .keys()
            .filter(|_| head.shown_at.is_some())
            .map(own)
            .collect();
        let (mut bytes, keys) = (Vec::new(), (&self.key, &self.board_key()));
        let published = marks::Published::default();
        marks::write(
            &mut bytes,
            (self.exam, self.revision),
            keys,
            (head, all),
            &published,
        )
        .unwrap();
        let last = [codes, schedule, (format!("{}.marks.portal", self.exam), bytes)];
        let renamed = |(name, bytes): File| (name.replace(".portal", ".test.portal"), bytes);
        publications.into_iter().chain(last).map(renamed).collect()
    }

    /// A programme's file with these people's certificates, and a new revision.
    pub(super) fn completions(
        &mut self,
        programme: &str,
        holders: &[(CandidateId, portal_format::completions::Holder)],
    ) -> File {
        self.revision += 1;
        let head = portal_format::completions::Head {
            programme: "Training".into(),
            title: "Early reading".into(),
            hours: 30,
            count: holders.len() as u32,
        };
        let rows = holders.iter().map(|(id, one)| {
            (
                Some(access_code_hash(&CODE_KEY, *id, &self.codes[id])),
                one.clone(),
            )
        });
        let (mut bytes, keys) = (Vec::new(), (&self.key, &self.portal_keys(), &self.board_key()));
        portal_format::completions::write(&mut bytes, (programme, self.revision), keys, &head, rows).unwrap();
        (format!("{programme}.completions.portal"), bytes)
    }

    fn closing(&self, sheets: &[String]) -> Proof {
        let sitting = ClosedSitting {
            title: "Morning".into(),
            paper: "1v1".into(),
            sealed: Hash::ZERO,
            key_version: ids::KeyVersion(1),
            key_hash: self.inputs.keys[0].hash(),
            attempts: 2,
        };
        let manifest = edition::Manifest {
            format: 2,
            undelivered: Vec::new(),
            outside_scope: Vec::new(),
            scale: None,
            differences: None,
            exam: self.exam.into(),
            title: "शिक्षक पात्रता परीक्षा".into(),
            board: self.board.name.clone(),
            edition: Edition {
                number: 1,
                at: START,
                by: "ops".into(),
                sittings: [SITTING].into(),
                exception: None,
                heads: Heads::default(),
                audit_entries: 1,
                audit_hash: Hash::ZERO,
            },
            previous: None,
            sheets: sheets.len() as u32,
            sittings: [(SITTING, sitting)].into(),
            districts: [(DistrictId(1), "Pune".into())].into(),
            key: self.board_key().public(),
        };
        let lines = sheets.iter().map(|line| line.clone().into_bytes());
        Proof::verify(&tree::sign(&manifest, lines, &self.board_key()).unwrap()).unwrap()
    }

    fn board_key(&self) -> BoardKey {
        BoardKey::new(self.secret)
    }

    fn portal_keys(&self) -> PortalKeys {
        self.key.portal_keys(CODE_KEY)
    }
}
