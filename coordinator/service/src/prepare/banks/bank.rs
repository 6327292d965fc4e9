//! Loads the questions of a draw's source papers into memory, without duplicates. A file that is not sealed yet is loaded
//! in the same way, so that its preview counts as the draw will. Loading blocks the thread.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};

use exams::blueprint::{REPORT_KINDS, Tags};
use import::bank::Part;
use papers::{
    AnswerKey, ItemKey,
    answer_key::{ItemStatus, PairLine},
};
use protocol::{
    choices::Elective,
    ids::{ItemNo, PaperRef},
    paper::{Item, Paper},
};
use state::{
    examiners::ExaminerId,
    test_banks::{CorrectionId, TestBank},
};

use super::minimums::Minimums;
use crate::{
    Service, ServiceError,
    prepare::deals::Origin,
    prepare::{
        papers::{answer_key, publish, tags},
        questions::{
            Decided, History, Wordings,
            fingerprints::{self, Fingerprints},
        },
    },
};

const QUESTIONS_MAX: usize = 50_000;
const SEALED_BYTES_MAX: usize = 512 << 20;

#[derive(Default)]
pub(crate) struct Bank {
    /// The source papers, in order. Their questions have been moved into `groups`.
    pub(crate) sources: Vec<Paper>,
    /// The units that are drawn: a single question, or all the questions of one passage.
    pub(crate) groups: Vec<Vec<Question>>,
    /// The fingerprints of every question, duplicates and former wordings included.
    pub(crate) prints: HashSet<u64>,
    /// The fingerprints of questions whose duplicates have different answer keys.
    differing: HashSet<u64>,
    pub(super) minimums: Minimums,
    /// Whether a test draws from it, and not the board.
    pub(super) is_for_test: bool,
    /// The key corrections that do not apply to these questions.
    overruled: BTreeSet<CorrectionId>,
    /// The questions of an unsealed file whose own key is about to be ruled right.
    pub(crate) kept_keys: BTreeSet<Origin>,
    former: Wordings,
    places: HashMap<Origin, (usize, usize)>,
    /// The duplicates are never dealt. They are kept because a deal of an older version may name them.
    duplicates: HashMap<Origin, Question>,
}

pub(crate) struct Question {
    pub(crate) origin: Origin,
    pub(crate) item: Item,
    pub(crate) key: ItemKey,
    pub(super) pairs: Option<Vec<PairLine>>,
    pub(crate) elective: Option<Elective>,
    pub(crate) tags: Tags,
    pub(crate) prints: Fingerprints,
}

impl Bank {
    /// Opens sealed papers for a test of `owner`, or for the board with `None`.
    pub(crate) fn open(
        service: &Service,
        owner: Option<ExaminerId>,
        sources: &BTreeSet<PaperRef>,
    ) -> Result<Self, ServiceError> {
        let (questions, bytes) = service.centre.read(|state| {
            let rows = sources.iter().filter_map(|paper| state.paper(*paper));
            rows.fold((0, 0), |sum, row| {
                (sum.0 + row.outline.items.len(), sum.1 + row.bytes as usize)
            })
        });
        if questions > QUESTIONS_MAX || bytes > SEALED_BYTES_MAX {
            return Err(ServiceError::bad_request(format!(
                "one draw takes at most {QUESTIONS_MAX} questions and {} MiB; name fewer papers",
                SEALED_BYTES_MAX >> 20
            )));
        }
        let (mut bank, mut seen) = (Self::default(), HashMap::new());
        for &source in sources {
            let (paper, keys) = (
                publish::opened(service, source)?,
                answer_key::newest(service, source)?,
            );
            bank.add((paper, keys.common), tags::read(service, source)?, &mut seen)?;
        }
        if owner.is_some() {
            bank.is_for_test = true;
            let numbers = service.centre.read(|state| {
                let each = sources.iter().filter_map(|paper| state.test_bank_number(*paper));
                each.collect()
            });
            bank.follow_test_banks(service, &numbers, &[]);
        }
        Ok(bank)
    }

    /// Takes the parts of a file that is to become a bank of tests.
    pub(crate) fn from_file(parts: &[Part]) -> Result<Self, ServiceError> {
        let (mut bank, mut seen) = (Self::default(), HashMap::new());
        bank.is_for_test = true;
        for Part { imported, tags, .. } in parts {
            bank.add(
                (imported.paper.clone(), imported.key.clone()),
                tags.clone(),
                &mut seen,
            )?;
        }
        Ok(bank)
    }

    /// Takes the overruled corrections and the former wordings from the banks with these `numbers`. `reworded` pairs the
    /// fingerprints of further questions with their former ones.
    pub(crate) fn follow_test_banks(
        &mut self,
        service: &Service,
        numbers: &BTreeSet<u32>,
        reworded: &[(Fingerprints, Fingerprints)],
    ) {
        self.former = Wordings::of_banks(service, |state| {
            let banks: Vec<&TestBank> = numbers.iter().filter_map(|one| state.test_bank(*one)).collect();
            self.overruled
                .extend(banks.iter().flat_map(|bank| &bank.file.overruled));
            banks
        });
        for (prints, former) in reworded {
            self.former.add(prints, former);
        }
        let each = self
            .prints
            .iter()
            .map(|print| self.former.with_earlier(&[*print]));
        self.prints = each.flatten().collect();
    }

    /// Returns all questions in the order of the sources, duplicates included.
    pub(crate) fn in_order(&self) -> Vec<&Question> {
        let mut all: Vec<_> = self
            .groups
            .iter()
            .flatten()
            .chain(self.duplicates.values())
            .collect();
        all.sort_by_key(|one| one.origin);
        all
    }

    pub(crate) fn is_duplicate(&self, question: &Question) -> bool {
        self.duplicates.contains_key(&question.origin)
    }

    /// Returns the fingerprints of a question's present wording and of its former ones.
    pub(crate) fn wordings(&self, question: &Question) -> Fingerprints {
        self.former.with_earlier(&question.prints)
    }

    /// Whether a reply counts `question` as used. The owner of a test knows its keys, so there a doubtful one counts too.
    pub(super) fn counts_as_used(&self, history: &History, question: &Question) -> bool {
        history.is_used(&self.wordings(question)) || (self.is_for_test && self.is_doubtful(history, question))
    }

    pub(super) fn question(&self, origin: Origin) -> Option<&Question> {
        self.places
            .get(&origin)
            .map(|(group, place)| &self.groups[*group][*place])
            .or_else(|| self.duplicates.get(&origin))
    }

    pub(crate) fn source(&self, question: &Question) -> &Paper {
        &self.sources[usize::from(question.origin.0)]
    }

    pub(super) fn duplicates(&self) -> usize {
        self.duplicates.len()
    }

    /// Counts the questions of all sources, duplicates included.
    pub(crate) fn questions(&self) -> usize {
        self.places.len() + self.duplicates.len()
    }

    /// Returns what was decided about `question`, also in a former wording. It is also faulty if its own source cancels it.
    pub(crate) fn decided(&self, history: &History, question: &Question) -> Decided {
        let copy = (self.source(question), &question.item, &question.key);
        let mut decided = if self.kept_keys.contains(&question.origin) {
            Decided::default()
        } else if self.is_for_test {
            history.for_test(&self.wordings(question), copy, &self.overruled)
        } else {
            history.for_board(&question.prints, copy)
        };
        decided.is_faulty |= question.key.standing != ItemStatus::Counts;
        decided
    }

    /// Whether the sources give `question` different keys, and no key correction has settled that. A draw avoids it like a
    /// used one. No reply to the board may depend on this, because those keys are sealed.
    pub(super) fn is_doubtful(&self, history: &History, question: &Question) -> bool {
        question.prints.iter().any(|print| self.differing.contains(print))
            && self.decided(history, question).key.is_none()
    }

    fn add(
        &mut self,
        (mut paper, mut keys): (Paper, AnswerKey),
        mut all_tags: BTreeMap<ItemNo, Tags>,
        seen: &mut HashMap<u64, Fingerprints>,
    ) -> Result<(), ServiceError> {
        self.check_languages(&paper)?;
        self.minimums.add(&keys);
        let mut passages = BTreeMap::new();
        for item in std::mem::take(&mut paper.items) {
            let prints = fingerprints::of_question(&paper, &item);
            let is_new = !prints.iter().any(|print| seen.contains_key(print));
            let right = keys
                .items
                .get(&item.no)
                .map_or_default(|key| fingerprints::of_key(&paper, &item, key));
            for print in &prints {
                let first = seen.entry(*print).or_insert_with(|| right.clone());
                if *first != right && !first.iter().any(|own| right.contains(own)) {
                    self.differing.insert(*print);
                }
            }
            self.prints.extend(&prints);
            let Some(key) = keys.items.remove(&item.no) else {
                continue;
            };
            let mut tags = all_tags.remove(&item.no).unwrap_or_default();
            tags.retain(|(kind, _)| !REPORT_KINDS.contains(&kind.as_str()));
            if !item.section.is_empty() && tags.iter().all(|(kind, _)| kind != "section") {
                tags.insert(("section".into(), item.section.clone()));
            }
            tags.insert(("paper".into(), paper.paper.to_string()));
            let origin = (self.sources.len() as u8, item.no);
            let question = Question {
                pairs: keys
                    .layout
                    .as_mut()
                    .and_then(|layout| layout.pairs.remove(&item.no)),
                elective: keys.electives.elective_of(item.no).cloned(),
                origin,
                item,
                key,
                tags,
                prints,
            };
            if !is_new {
                self.duplicates.insert(origin, question);
                continue;
            }
            let (passage, next) = (question.item.stimulus, self.groups.len());
            let group = passage.map_or(next, |passage| *passages.entry(passage).or_insert(next));
            self.groups.extend((group == next).then(Vec::new));
            self.places.insert(origin, (group, self.groups[group].len()));
            self.groups[group].push(question);
        }
        self.sources.push(paper);
        Ok(())
    }

    fn check_languages(&self, paper: &Paper) -> Result<(), ServiceError> {
        let languages = |paper: &Paper| papers::medium_names(paper.languages.iter().collect::<BTreeSet<_>>());
        match self.sources.first() {
            Some(first) if languages(first) != languages(paper) => Err(ServiceError::conflict(format!(
                "paper {} is in {}, but paper {} is in {}; draw from papers with the same languages",
                paper.paper,
                languages(paper),
                first.paper,
                languages(first)
            ))),
            _ => Ok(()),
        }
    }
}
