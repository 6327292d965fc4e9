//! An exam with two equated papers and a resit, and everything that a board can do to its result.

use std::collections::BTreeSet;

use exams::{
    Hold, Stage,
    sheet::{Identity, Sheet},
};
use papers::{Key, KeySet, answer_key::ItemStatus};
use protocol::{
    hash::Hash,
    ids::{CandidateId, DistrictId, ItemNo, OptionId, SittingId},
};
use rand::{RngExt as _, rngs::StdRng};
use results::{
    Adjustment, Effect, Inputs, Mark, Order, Points, Row, Rules, RulesVersion, Ruling, SittingFacts, Table,
    keys::{self, KeyVersion},
    rules::Treatment,
};

use crate::tests::{
    centre::{ASHA, Centre, START, answer_key, code},
    running::Running,
};

/// Candidates are numbered from 1. The odd ones sit the base paper, and the even ones the paper that is equated to it.
pub(super) const CANDIDATES: u32 = 10;
pub(super) const RESIT: SittingId = SittingId(3);
const PAPERS: [&str; 2] = ["1v1", "2v1"];
const BY_HAND: ItemNo = ItemNo(6);

#[derive(Clone)]
pub(super) struct World {
    pub(super) people: Vec<(Sheet, Identity)>,
    pub(super) inputs: Inputs,
}

/// One decision. A `u32` alone is a candidate's number.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) enum Act {
    Key {
        paper: &'static str,
        item: u16,
    },
    Drop {
        paper: &'static str,
        item: u16,
    },
    Rules {
        pass: u8,
    },
    Treatment,
    Answers(u32),
    Marking(u32),
    Medium(u32),
    Category(u32),
    Disability(u32),
    Name(u32),
    Hold(u32, Hold),
    Annul(u32),
    Award(u32),
    Revoke {
        order: u32,
    },
    Cancel(u32),
    /// Candidates 1 to 4 are listed, and the first two come.
    Resit,
}

impl World {
    /// `choices` gives a candidate's answers to the first five questions. Option 1 is right, except for question 1 in Urdu.
    pub(super) fn new(mut choices: impl FnMut(u32) -> String) -> Self {
        let mut world = Self {
            people: Vec::new(),
            inputs: Inputs::default(),
        };
        for (paper, sitting) in PAPERS.into_iter().zip([SittingId(1), SittingId(2)]) {
            let mut key = answer_key(1);
            key.paper = paper.parse().unwrap();
            key.items.get_mut(&BY_HAND).unwrap().key = Key::ByHand;
            let mut set = KeySet::from(key.clone());
            key.items.get_mut(&ItemNo(1)).unwrap().key = Key::Choice(OptionId(2));
            set.mediums.insert("ur".into(), key);
            world.add_key(&set);
            let facts = SittingFacts {
                paper: paper.into(),
                ..SittingFacts::default()
            };
            world.inputs.decisions.sittings.insert(sitting, facts);
        }
        let [sheet, identity] = Centre::new(1).lines().remove(&ASHA).unwrap();
        for number in 1..=CANDIDATES {
            let mut sheet: Sheet = serde_json::from_str(&sheet).unwrap();
            let mut identity: Identity = serde_json::from_str(&identity).unwrap();
            let (candidate, sitting) = (CandidateId(number), first_sitting(number));
            (sheet.candidate, identity.candidate) = (candidate, candidate);
            (sheet.sitting, sheet.attempts[0].sitting) = (Some(sitting), sitting);
            sheet.district = DistrictId(number.try_into().unwrap());
            sheet.attempts[0].choices = choices(number) + "1";
            let ruling = Ruling {
                answer: None,
                marks: Some(0.into()),
            };
            world.inputs.marks.push(Mark {
                candidate,
                sitting,
                item: BY_HAND,
                ruling,
                was: None,
            });
            world.people.push((sheet, identity));
        }
        let rules = "pass = '60%'\nrounding = 'exact'\npapers = { 1v1 = 'base', 2v1 = 'equate' }\n\
                     [[relaxed]]\ncategories = ['SC']\ndisability = true\npass = '30%'";
        world.add_rules(|all| *all = Rules::from_toml(rules.as_bytes()).unwrap());
        world
    }

    pub(super) fn random_act(&self, random: &mut StdRng) -> Act {
        let (who, paper, item) = (
            random.random_range(1..=CANDIDATES),
            PAPERS[random.random_range(0..2)],
            random.random_range(1..=5),
        );
        let decisions = &self.inputs.decisions;
        let standing = decisions
            .adjustments
            .all()
            .find(|one| one.revocation.is_none() && !matches!(one.order.effect, Effect::Revoke(_)));
        let held = decisions.orders.last().and_then(|one| one.candidates.first());
        match (random.random_range(0..24), standing) {
            (0..=1, _) => Act::Key { paper, item },
            (2, _) => Act::Drop { paper, item },
            (3, _) => Act::Rules {
                pass: random.random_range(40..=75),
            },
            (4, _) => Act::Treatment,
            (5, _) => Act::Answers(who),
            (6..=7, _) => Act::Marking(who),
            (8, _) => Act::Medium(who),
            (9, _) => Act::Category(who),
            (10, _) => Act::Disability(who),
            (11, _) => Act::Name(who),
            (12, _) => Act::Hold(who, Hold::Withhold),
            (13, _) => Act::Hold(who, Hold::Disqualify),
            (14, _) => Act::Hold(held.map_or(who, |id| id.0), Hold::Reinstate),
            (15..=16, _) => Act::Annul(who),
            (17, _) => Act::Cancel(who),
            (18, _) if !decisions.sittings.contains_key(&RESIT) => Act::Resit,
            (19..=21, Some(one)) => Act::Revoke { order: one.number },
            _ => Act::Award(who),
        }
    }

    pub(super) fn apply(&mut self, act: Act) {
        let toggle =
            |text: &mut String, [one, other]: [&str; 2]| *text = if text == one { other } else { one }.into();
        match act {
            Act::Key { paper, item } | Act::Drop { paper, item } => {
                let mut set = self.inputs.key(paper).unwrap().clone();
                for key in set.mediums.values_mut().chain([&mut set.common]) {
                    let one = key.items.get_mut(&ItemNo(item)).unwrap();
                    match (act, &mut one.key) {
                        (Act::Key { .. }, Key::Choice(OptionId(right))) => *right = 3 - *right,
                        _ => one.standing = ItemStatus::Dropped,
                    }
                }
                self.add_key(&set);
            }
            Act::Rules { pass } => {
                self.add_rules(|rules| rules.pass = Some(format!("{pass}%").parse().unwrap()));
            }
            Act::Treatment => self.add_rules(|rules| {
                let how = rules.papers.get_mut("2v1").unwrap();
                *how = if *how == Treatment::Equate {
                    Treatment::AsScored
                } else {
                    Treatment::Equate
                };
            }),
            Act::Answers(who) => self.sheet(who).attempts[0].choices = "111111".into(),
            Act::Marking(who) => {
                let marks = &mut self.inputs.marks[who as usize - 1].ruling.marks;
                *marks = Some(u8::from(marks.unwrap().is_zero()).into());
            }
            Act::Medium(who) => toggle(&mut self.sheet(who).medium, ["mr", "ur"]),
            Act::Category(who) => toggle(&mut self.sheet(who).category, ["OPEN", "SC"]),
            Act::Disability(who) => self.sheet(who).disability ^= true,
            Act::Name(who) => self.people[who as usize - 1].1.name.push('x'),
            Act::Hold(who, kind) => self.inputs.decisions.orders.push(Order {
                kind,
                candidates: [CandidateId(who)].into(),
                reason: "Documents".into(),
                by: "ops".into(),
                at: START,
            }),
            Act::Annul(who) => self.order(annulment(who), "Leak"),
            Act::Award(who) => self.order(
                Effect::Award([(CandidateId(who), Points::ONE)].into()),
                "High Court",
            ),
            Act::Revoke { order } => self.order(Effect::Revoke(order), "Appeal"),
            Act::Cancel(who) => {
                let district = self.sheet(who).district;
                let facts = self.inputs.decisions.sittings.get_mut(&first_sitting(who));
                facts.unwrap().cancelled.insert(district, "Flood".into());
            }
            Act::Resit => self.add_resit(),
        }
    }

    pub(super) fn rows(&self) -> Vec<Row> {
        let lines: Vec<_> = self
            .people
            .iter()
            .map(|(sheet, _)| serde_json::to_vec(sheet).unwrap())
            .collect();
        let table = Table::from_lines(lines.iter().map(Vec::as_slice)).unwrap();
        results::compute(&table, &self.inputs).unwrap().rows
    }

    /// The publication goes live after this many milliseconds.
    pub(super) fn publish(&self, portal: &mut Running, stage: Stage, delay_ms: i64) {
        let lines = |(sheet, identity): &(Sheet, Identity)| {
            let sheet = Sheet {
                name_hash: identity.hash(),
                ..sheet.clone()
            };
            (
                sheet.candidate,
                [
                    serde_json::to_string(&sheet).unwrap(),
                    serde_json::to_string(identity).unwrap(),
                ],
            )
        };
        portal.centre.inputs = self.inputs.clone();
        portal.centre.codes = (1..=CANDIDATES)
            .map(|number| (CandidateId(number), code(1)))
            .collect();
        let live_at = portal.now().plus_ms(delay_ms);
        let file = portal
            .centre
            .publish_lines(stage, live_at, &self.people.iter().map(lines).collect());
        portal.upload(&file).assert(204);
        portal.send_small_files();
    }

    fn sheet(&mut self, who: u32) -> &mut Sheet {
        &mut self.people[who as usize - 1].0
    }

    fn add_resit(&mut self) {
        let resit: BTreeSet<_> = (1..=4).map(CandidateId).collect();
        let facts = SittingFacts {
            paper: "1v1".into(),
            resit,
            ..SittingFacts::default()
        };
        self.inputs.decisions.sittings.insert(RESIT, facts);
        for (who, choices) in [(1, "11111"), (2, "11222")] {
            let mut attempt = self.sheet(who).attempts[0].clone();
            (attempt.sitting, attempt.choices) = (RESIT, choices.into());
            self.sheet(who).attempts.push(attempt);
        }
    }

    fn add_key(&mut self, set: &KeySet) {
        let line = keys::line(Hash::ZERO, &set.to_bytes().unwrap()).unwrap();
        let version = u16::try_from(self.inputs.keys.len() + 1).unwrap();
        self.inputs
            .keys
            .push(KeyVersion::new(version, START, line).unwrap());
    }

    fn add_rules(&mut self, change: impl FnOnce(&mut Rules)) {
        let mut rules = self.inputs.current_rules();
        change(&mut rules);
        self.inputs.rules.push(RulesVersion {
            rules,
            by: "ops".into(),
            at: START,
        });
    }

    fn order(&mut self, effect: Effect, reason: &str) {
        let order = Adjustment {
            effect,
            reason: reason.into(),
            by: "ops".into(),
            at: START,
        };
        self.inputs.decisions.adjustments.push(order).unwrap();
    }
}

fn annulment(who: u32) -> Effect {
    Effect::Annul {
        sitting: first_sitting(who),
        place: String::new(),
        candidates: [CandidateId(who)].into(),
    }
}

fn first_sitting(who: u32) -> SittingId {
    SittingId(if who % 2 == 1 { 1 } else { 2 })
}
