//! An exam as its board holds it, with the signing key. A test changes any part, and all above that part is signed again.

use std::collections::{BTreeMap, BTreeSet};

use exams::{
    Hold, Stage,
    edition::{self, ClosedSitting, Edition, Exception, Heads, Scope},
    sheet::{Sheet, SheetAttempt},
};
use papers::{AnswerKey, ItemKey, Key, KeySet};
use protocol::{
    hash::Hash,
    ids::{self, CandidateId, DistrictId, ItemNo, OptionId, SittingId},
    response::Response,
};
use serde_json::json;

use super::samples::{absentee, attempt, day, drop_in, ids, item, key_version, plain_key, sheet, with};
use crate::{
    Adjustment, Effect, Inputs, Mark, Order, Results, Row, Rules, RulesVersion, Ruling, SittingFacts, Table,
    compute,
    publication::{Heading, json},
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
    /// Of the publication, and of the editions that are added from now on.
    pub(super) format: u16,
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
            format: 1,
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
            format: self.format.min(2),
            undelivered: Vec::new(),
            outside_scope: Vec::new(),
            scale: None,
            differences: None,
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

    pub(super) fn annul(&mut self, sitting: u32, numbers: &[u32]) {
        let (sitting, place) = (SittingId(sitting), "Old School (Pune)".into());
        self.adjust(Effect::Annul {
            sitting,
            place,
            candidates: ids(numbers),
        });
    }

    pub(super) fn award(&mut self, each: &[(u32, &str)]) {
        let each = each
            .iter()
            .map(|(number, marks)| (CandidateId(*number), marks.parse().unwrap()));
        self.adjust(Effect::Award(each.collect()));
    }

    /// It also moves the exam to format 2.
    pub(super) fn adjust(&mut self, effect: Effect) {
        let order = Adjustment {
            effect,
            reason: "High Court".into(),
            by: OFFICERS.into(),
            at: day(13),
        };
        self.inputs.decisions.adjustments.push(order).unwrap();
        self.format = 2;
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
}

/// Four common questions, two of each elective, and an essay of 3 marks. A wrong answer to question 4 costs a quarter.
pub(super) fn rich_key(paper: &str) -> AnswerKey {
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
