//! An exam as its board holds it, with the signing key. A test changes any part, and all above that part is signed again.

use std::collections::{BTreeMap, BTreeSet};

use exams::{
    Hold, Stage,
    edition::{self, ClosedSitting, Edition, Exception, Heads, Scope},
    sheet::{Identity, Sheet, SheetAttempt},
    tlog::{BoardKey, ProofFile, Tree},
    tree::{self, Proof},
};
use papers::{AnswerKey, ItemKey, Key, KeySet, answer_key::ItemStatus};
use protocol::{
    hash::Hash,
    ids::{self, CandidateId, DistrictId, ItemNo, OptionId, SittingId},
    response::Response,
    time::Instant,
};
use serde_json::json;

use crate::{
    Inputs, Mark, Order, Results, Row, Rules, RulesVersion, Ruling, SittingFacts, Table, candidate_file,
    compute,
    keys::{self, KeyVersion},
    publication::{Heading, Publication, SignedFiles, json},
    verify::{self, AuditSet, EditionFiles, Evidence, FaultKind, Report},
};

pub(super) const OFFICERS: &str = "asha and bala";

/// The relaxed rule of the Maharashtra TET.
pub(super) const TET: &str = r#"
pass = "60%"
rounding = "marks-down"

[[relaxed]]
categories = ["SC", "ST", "OBC"]
disability = true
pass = "55%"
"#;

#[derive(Clone)]
pub(super) struct Exam {
    pub(super) editions: Vec<(edition::Manifest, Vec<Sheet>)>,
    pub(super) inputs: Inputs,
    pub(super) heading: Heading,
    pub(super) secret: [u8; 32],
}

/// A publication before it is signed.
pub(super) struct Draft {
    pub(super) publication: Publication,
    pub(super) leaves: Vec<String>,
    pub(super) editions: Vec<EditionFiles>,
    secret: [u8; 32],
}

/// So many days after 23 November 2025.
pub(super) fn day(days: i64) -> Instant {
    Instant(1_763_899_200_000 + days * 86_400_000)
}

pub(super) fn ids(numbers: &[u32]) -> BTreeSet<CandidateId> {
    numbers.iter().copied().map(CandidateId).collect()
}

pub(super) fn identity(number: u32) -> Identity {
    Identity {
        candidate: CandidateId(number),
        salt: Hash::sha256(format!("name {number}").as_bytes()),
        name: format!("परीक्षार्थी {number}"),
        application: format!("A{number}"),
        roll: String::new(),
        gender: String::new(),
        mothers_name: String::new(),
    }
}

pub(super) fn attempt(sitting: u32, choices: &str) -> SheetAttempt {
    SheetAttempt {
        sitting: SittingId(sitting),
        electives: BTreeSet::new(),
        time: Some([day(0), Instant(day(0).0 + 9_000_000)]),
        receipt: None,
        choices: choices.into(),
        other: BTreeMap::new(),
        reopened: false,
        counts_late: false,
        late_items: 0,
    }
}

pub(super) fn absentee(number: u32, sitting: u32) -> Sheet {
    Sheet {
        candidate: CandidateId(number),
        salt: Hash::sha256(format!("sheet {number}").as_bytes()),
        name_hash: identity(number).hash(),
        district: DistrictId(1),
        sitting: Some(SittingId(sitting)),
        seat: Default::default(),
        category: "OPEN".into(),
        disability: false,
        date_of_birth: String::new(),
        medium: "mr".into(),
        removed: false,
        attempts: Vec::new(),
    }
}

pub(super) fn sheet(number: u32, sitting: u32, choices: &str) -> Sheet {
    with(absentee(number, sitting), |one| {
        one.attempts.push(attempt(sitting, choices));
    })
}

/// With so many right answers under a [`plain_key`].
pub(super) fn scoring(number: u32, sitting: u32, right: usize) -> Sheet {
    sheet(number, sitting, &"1".repeat(right))
}

pub(super) fn with<T>(mut value: T, change: impl FnOnce(&mut T)) -> T {
    change(&mut value);
    value
}

/// Option 1 is right everywhere, and brings one mark.
pub(super) fn plain_key(paper: &str, items: u16) -> AnswerKey {
    let item = ItemKey::new(Key::Choice(OptionId(1)), papers::Marks::ONE, papers::Marks::ZERO);
    AnswerKey {
        paper: paper.parse().unwrap(),
        items: (1..=items).map(|no| (ItemNo(no), item.clone())).collect(),
        sections: Vec::new(),
        layout: None,
        electives: protocol::choices::ElectiveItems::default(),
    }
}

pub(super) fn item(key: &mut AnswerKey, no: u16) -> &mut ItemKey {
    key.items.get_mut(&ItemNo(no)).unwrap()
}

pub(super) fn drop_in(set: &mut KeySet, medium: &str, items: impl IntoIterator<Item = u16>) {
    let key = set.mediums.entry(medium.into()).or_insert(set.common.clone());
    for no in items {
        item(key, no).standing = ItemStatus::Dropped;
    }
}

pub(super) fn key_version(version: u16, at: Instant, set: &KeySet) -> KeyVersion {
    let salt = Hash::sha256(format!("key {} {version}", set.common.paper).as_bytes());
    KeyVersion::new(version, at, keys::line(salt, &set.to_bytes().unwrap()).unwrap()).unwrap()
}

impl Exam {
    /// Sitting `n` is on the `n`-th of these keys.
    pub(super) fn closed(keys: &[&AnswerKey], sheets: Vec<Sheet>) -> Self {
        let mut exam = Self {
            editions: Vec::new(),
            inputs: Inputs::default(),
            heading: Heading {
                number: 1,
                stage: Stage::Interim,
                note: String::new(),
                at: day(30),
                previous: Vec::new(),
                audit_entries: 40,
                audit_hash: Hash::sha256(b"audit"),
            },
            secret: [7; 32],
        };
        exam.inputs.decisions.salt = Hash::sha256(b"decisions");
        let sittings = keys.iter().map(|key| exam.add_sitting(key)).collect();
        exam.add_edition(sittings, None, sheets);
        exam
    }

    /// Eleven registrations with all that an exam can have. Those up to 700106 sat paper 1, and two of the others paper 2.
    pub(super) fn small() -> Self {
        let sat = |number, sitting, choices, elective: &str| {
            with(sheet(number, sitting, choices), |one| {
                one.attempts[0].electives = [elective.parse().unwrap()].into();
                one.date_of_birth = format!("19{}-01-31", 80 + number % 100);
            })
        };
        let essay = vec![Some(Response::Text("मुलांना प्रश्न विचारू द्या.".into()))];
        let disputed = [1, 2].map(|option| Some(Response::Choice(OptionId(option))));
        let sheets = vec![
            with(sat(700_101, 1, "111111", "maths"), |one| {
                drop(one.attempts[0].other.insert(ItemNo(9), essay));
            }),
            with(sat(700_102, 1, "1121--11", "arts"), |one| {
                (one.medium, one.category) = ("ur".into(), "SC".into());
            }),
            sat(700_103, 1, "11-111", "maths"),
            with(sat(700_104, 1, "-11112", "maths"), |one| {
                drop(one.attempts[0].other.insert(ItemNo(1), disputed.into()));
            }),
            with(sat(700_105, 1, "1111--11", "arts"), |one| {
                one.district = DistrictId(2);
            }),
            sat(700_106, 1, "111111", "maths"),
            sat(700_107, 2, "111211", "maths"),
            sat(700_108, 2, "12-1--12", "arts"),
            absentee(700_109, 1),
            with(absentee(700_110, 1), |one| one.district = DistrictId(2)),
            sat(700_111, 1, "1111", "maths"),
        ];
        let mut exam = Self::closed(&[&rich_key("1v1"), &rich_key("2v1")], sheets);
        exam.except(Scope::Details(ids(&[700_103])), 700_103, |one| {
            one.category = "OBC".into();
        });
        exam.cancel(1, 2);
        let again = with(attempt(3, "1112--11"), |one| {
            one.electives = ["arts".parse().unwrap()].into();
        });
        exam.resit(&rich_key("1v1"), &[700_105], vec![(700_105, again)]);
        exam.correct("1v1", |set| drop_in(set, "ur", [3]));
        exam.rules(&format!(
            "tie_breaks = [\"section:Pedagogy\", \"older\"]\n{TET}\n[papers]\n2v1 = \"equate\""
        ));
        exam.order(Hold::Withhold, &[700_104, 700_111]);
        exam.order(Hold::Disqualify, &[700_106]);
        exam.order(Hold::Reinstate, &[700_104]);
        exam.mark((700_101, 9), None, Some("2.5"));
        exam.mark((700_104, 1), Some(0), None);
        exam
    }

    fn add_sitting(&mut self, key: &AnswerKey) -> SittingId {
        let (paper, sittings) = (key.paper.to_string(), &mut self.inputs.decisions.sittings);
        let id = SittingId(sittings.len() as u32 + 1);
        sittings.insert(
            id,
            with(SittingFacts::default(), |one| one.paper.clone_from(&paper)),
        );
        if self.inputs.key(&paper).is_none() {
            self.inputs
                .keys
                .push(key_version(1, day(-9), &key.clone().into()));
        }
        id
    }

    pub(super) fn add_edition(
        &mut self,
        sittings: BTreeSet<SittingId>,
        scope: Option<Scope>,
        sheets: Vec<Sheet>,
    ) {
        let number = self.editions.len() as u32 + 1;
        let closed = |(id, facts): (&SittingId, &SittingFacts)| {
            let key = self
                .inputs
                .keys
                .iter()
                .rfind(|one| one.paper == facts.paper)
                .unwrap();
            let closed = ClosedSitting {
                title: format!("Shift {id}"),
                paper: facts.paper.clone(),
                sealed: Hash::blake3(facts.paper.as_bytes()),
                key_version: ids::KeyVersion(key.version),
                key_hash: key.hash(),
                attempts: sheets.iter().filter(|one| one.attempt(*id).is_some()).count() as u32,
            };
            (*id, closed)
        };
        let reason = "Order of the council".to_owned();
        let manifest = edition::Manifest {
            format: edition::FORMAT,
            exam: "tet-1".into(),
            title: "शिक्षक पात्रता परीक्षा".into(),
            board: "State Council".into(),
            edition: Edition {
                number,
                at: day(number.into()),
                by: OFFICERS.into(),
                sittings,
                exception: scope.map(|scope| Exception { scope, reason }),
                heads: Heads::default(),
                audit_entries: number.into(),
                audit_hash: Hash::sha256(&number.to_be_bytes()),
            },
            previous: None,
            sheets: 0,
            sittings: self.inputs.decisions.sittings.iter().map(closed).collect(),
            districts: [(DistrictId(1), "Pune".into()), (DistrictId(2), "Beed".into())].into(),
            key: String::new(),
        };
        self.editions.push((manifest, sheets));
    }

    pub(super) fn except(&mut self, scope: Scope, number: u32, change: impl FnOnce(&mut Sheet)) {
        self.add_edition(
            BTreeSet::new(),
            Some(scope),
            vec![with(self.sheet(number), change)],
        );
    }

    pub(super) fn resit(&mut self, key: &AnswerKey, named: &[u32], attempts: Vec<(u32, SheetAttempt)>) {
        let id = self.add_sitting(key);
        self.sitting(id.0).resit = ids(named);
        let replaced = |(number, attempt)| with(self.sheet(number), |one| one.set_attempt(id, Some(attempt)));
        self.add_edition([id].into(), None, attempts.into_iter().map(replaced).collect());
    }

    pub(super) fn sitting(&mut self, id: u32) -> &mut SittingFacts {
        self.inputs.decisions.sittings.get_mut(&SittingId(id)).unwrap()
    }

    pub(super) fn cancel(&mut self, sitting: u32, district: u16) {
        self.sitting(sitting)
            .cancelled
            .insert(DistrictId(district), "Flood".into());
    }

    pub(super) fn correct(&mut self, paper: &str, change: impl FnOnce(&mut KeySet)) {
        let last = self.inputs.keys.iter().rfind(|one| one.paper == paper).unwrap();
        let next = key_version(last.version + 1, day(10), &with(last.set.clone(), change));
        self.inputs.keys.push(next);
    }

    pub(super) fn rules(&mut self, toml: &str) {
        let rules = Rules::from_toml(toml.as_bytes()).unwrap();
        self.inputs.rules.push(RulesVersion {
            rules,
            by: OFFICERS.into(),
            at: day(11),
        });
    }

    pub(super) fn order(&mut self, kind: Hold, numbers: &[u32]) {
        self.inputs.decisions.orders.push(Order {
            kind,
            candidates: ids(numbers),
            reason: "Documents".into(),
            by: OFFICERS.into(),
            at: day(12),
        });
    }

    /// In their first attempt. It replaces an earlier mark, and does not say so.
    pub(super) fn mark(&mut self, (number, item): (u32, u16), answer: Option<u8>, marks: Option<&str>) {
        let mark = Mark {
            candidate: CandidateId(number),
            sitting: self.sheet(number).attempts[0].sitting,
            item: ItemNo(item),
            ruling: Ruling {
                answer,
                marks: marks.map(|text| text.parse().unwrap()),
            },
            was: None,
        };
        self.inputs.marks.retain(|one| one.place() != mark.place());
        self.inputs.marks.push(mark);
        self.inputs.marks.sort_by_key(Mark::place);
    }

    /// The same exam, about to make its next publication.
    pub(super) fn next(&self, stage: Stage) -> Self {
        with(self.clone(), |next| {
            next.heading.previous.push(self.publish().files.open().unwrap().1);
            (next.heading.number, next.heading.stage) = (self.heading.number + 1, stage);
        })
    }

    fn counting(&self) -> BTreeMap<CandidateId, &Sheet> {
        self.editions
            .iter()
            .flat_map(|(_, sheets)| sheets)
            .map(|one| (one.candidate, one))
            .collect()
    }

    pub(super) fn sheet(&self, number: u32) -> Sheet {
        self.counting()[&CandidateId(number)].clone()
    }

    /// Their sheet in the first edition.
    pub(super) fn at_closing(&mut self, number: u32) -> &mut Sheet {
        self.editions[0]
            .1
            .iter_mut()
            .find(|one| one.candidate.0 == number)
            .unwrap()
    }

    pub(super) fn table(&self) -> Table {
        let lines: Vec<_> = self.counting().values().map(json).collect();
        Table::from_lines(lines.iter().map(String::as_bytes)).unwrap()
    }

    pub(super) fn results(&self) -> Results {
        compute(&self.table(), &self.inputs).unwrap()
    }

    pub(super) fn row(&self, number: u32) -> Row {
        self.results()
            .rows
            .swap_remove(self.table().place_of(CandidateId(number)).unwrap())
    }

    pub(super) fn signed_editions(&self) -> Vec<EditionFiles> {
        let (key, mut previous) = (BoardKey::new(self.secret), None);
        let sign = |(manifest, sheets): &(edition::Manifest, Vec<Sheet>)| {
            let lines: Vec<_> = sheets.iter().map(json).collect();
            let manifest = edition::Manifest {
                previous,
                sheets: sheets.len() as u32,
                key: key.public(),
                ..manifest.clone()
            };
            let proof = tree::sign(
                &manifest,
                lines.iter().map(|line| line.clone().into_bytes()),
                &key,
            )
            .unwrap();
            previous = Some(Proof::verify(&proof).unwrap().root);
            EditionFiles {
                proof,
                sheets: Some(text_of(&lines)),
            }
        };
        self.editions.iter().map(sign).collect()
    }

    /// What the observer took away on the closing day: the proof and the sheets.
    pub(super) fn kept(&self) -> Evidence {
        with(Evidence::default(), |one| {
            one.closing.push(self.signed_editions().swap_remove(0));
        })
    }

    /// The same without the sheets.
    pub(super) fn kept_proof(&self) -> Evidence {
        with(self.kept(), |one| one.closing[0].sheets = None)
    }

    /// The same with this exam's publication.
    pub(super) fn kept_publication(&self) -> Evidence {
        with(self.kept_proof(), |one| one.previous = Some(self.publish().files))
    }

    pub(super) fn draft(&self) -> Draft {
        let (editions, table, results) = (self.signed_editions(), self.table(), self.results());
        let proofs: Vec<_> = editions
            .iter()
            .map(|one| Proof::verify(&one.proof).unwrap())
            .collect();
        let publication =
            Publication::new(self.heading.clone(), &proofs, self.inputs.clone(), &results).unwrap();
        let tree = publication.tree(&table, &results);
        let leaves = tree.leaves()[1..]
            .iter()
            .map(|leaf| String::from_utf8(leaf.clone()).unwrap());
        Draft {
            publication,
            leaves: leaves.collect(),
            editions,
            secret: self.secret,
        }
    }

    pub(super) fn publish(&self) -> AuditSet {
        self.draft().sign()
    }

    pub(super) fn file_of(&self, number: u32) -> ProofFile {
        self.file_in(&mut self.draft(), number)
    }

    pub(super) fn file_in(&self, draft: &mut Draft, number: u32) -> ProofFile {
        let (table, (tree, proof)) = (self.table(), draft.signed_tree());
        let place = table.place_of(CandidateId(number)).unwrap();
        let lines = [json(&self.sheet(number)), json(&identity(number))];
        candidate_file::make(
            (&draft.publication, &tree, &proof.note),
            (&table, place),
            lines.each_ref().map(String::as_bytes),
        )
    }
}

impl Draft {
    /// Replaces some text in one candidate's leaf.
    pub(super) fn edit(&mut self, number: u32, from: &str, to: &str) {
        let leaf = self
            .leaves
            .iter_mut()
            .find(|leaf| leaf.starts_with(&format!("{{\"candidate\":{number},")))
            .unwrap();
        assert!(leaf.contains(from), "{leaf}");
        *leaf = leaf.replacen(from, to, 1);
    }

    fn signed_tree(&mut self) -> (Tree, ProofFile) {
        let Publication { manifest, files, .. } = &mut self.publication;
        manifest.candidates = self.leaves.len() as u32;
        [manifest.decisions, manifest.marks] =
            [&files.decisions, &files.marks].map(|text| Hash::sha256(text.as_bytes()));
        files.manifest = json(manifest);
        let tree: Tree = [&files.manifest]
            .into_iter()
            .chain(&self.leaves)
            .map(|line| line.clone().into_bytes())
            .collect();
        let proof = self.publication.sign(&tree, &BoardKey::new(self.secret)).unwrap();
        (tree, proof)
    }

    /// The manifest gets the hashes of the files and the number of the leaves as they are now.
    pub(super) fn sign(mut self) -> AuditSet {
        let (proof, files) = (self.signed_tree().1.to_string(), self.publication.files);
        AuditSet {
            files: SignedFiles {
                proof,
                decisions: files.decisions,
                keys: files.keys,
                marks: files.marks,
            },
            results: text_of(&self.leaves),
            editions: self.editions,
        }
    }
}

fn text_of(lines: &[String]) -> Vec<u8> {
    lines
        .iter()
        .flat_map(|line| [line, "\n"])
        .collect::<String>()
        .into_bytes()
}

/// Four common questions, two of each elective, and an essay of 3 marks. A wrong answer to question 4 costs a quarter.
fn rich_key(paper: &str) -> AnswerKey {
    with(plain_key(paper, 9), |key| {
        item(key, 4).penalty = "0.25".parse().unwrap();
        *item(key, 9) = ItemKey::new(Key::ByHand, "3".parse().unwrap(), papers::Marks::ZERO);
        key.electives = serde_json::from_value(json!({"maths": [5, 6], "arts": [7, 8]})).unwrap();
        let sections = json!([
            {"name": "Pedagogy", "items": [1, 2, 3, 4], "minimum": "2"},
            {"name": "Maths", "items": [5, 6]},
            {"name": "Arts", "items": [7, 8]},
            {"name": "Essay", "items": [9]},
        ]);
        key.sections = serde_json::from_value(sections).unwrap();
    })
}

#[track_caller]
pub(super) fn assert_stands(set: &AuditSet, evidence: &Evidence) -> Report {
    let report = verify::audit_set(set, evidence).unwrap();
    assert_eq!(report.faults, []);
    report
}

#[track_caller]
pub(super) fn assert_fault(set: &AuditSet, evidence: &Evidence, kind: FaultKind, words: &str) {
    let Report { faults, checked, .. } = verify::audit_set(set, evidence).unwrap();
    assert!(
        faults
            .iter()
            .any(|one| one.kind == kind && one.text.contains(words)),
        "{faults:#?}"
    );
    assert!(checked.is_empty(), "a false publication gets no praise");
}

#[track_caller]
pub(super) fn assert_says(lines: &[String], words: &str) {
    assert!(
        lines.iter().any(|line| line.contains(words)),
        "`{words}` is not in {lines:#?}"
    );
}
