//! Loads the questions of a draw's source papers into memory, without duplicates. Loading blocks the thread.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};

use exams::blueprint::{REPORT_KINDS, Tags};
use papers::{
    ItemKey,
    answer_key::{ItemStatus, PairLine},
};
use protocol::{
    choices::Elective,
    ids::PaperRef,
    paper::{Item, Paper},
};

use super::minimums::Minimums;
use crate::{
    Service, ServiceError,
    prepare::deals::Origin,
    prepare::{
        papers::{answer_key, publish, tags},
        questions::{
            History, Ruling,
            fingerprints::{self, Fingerprints},
        },
    },
};

const QUESTIONS_MAX: usize = 50_000;
const SEALED_BYTES_MAX: usize = 512 << 20;

#[derive(Default)]
pub(super) struct Bank {
    /// The source papers, in order. Their questions have been moved into `groups`.
    pub(super) sources: Vec<Paper>,
    /// The units that are drawn: a single question, or all the questions of one passage.
    pub(super) groups: Vec<Vec<Question>>,
    /// The fingerprints of every question, duplicates included.
    pub(super) prints: HashSet<u64>,
    /// The fingerprints of questions whose duplicates have different answer keys.
    differing: HashSet<u64>,
    pub(super) minimums: Minimums,
    places: HashMap<Origin, (usize, usize)>,
    /// The duplicates are never dealt. They are kept because a deal of an older version may name them.
    duplicates: HashMap<Origin, Question>,
}

pub(super) struct Question {
    pub(super) origin: Origin,
    pub(super) item: Item,
    pub(super) key: ItemKey,
    pub(super) pairs: Option<Vec<PairLine>>,
    pub(super) elective: Option<Elective>,
    pub(super) tags: Tags,
    pub(super) prints: Fingerprints,
}

impl Bank {
    pub(super) fn open(service: &Service, sources: &BTreeSet<PaperRef>) -> Result<Self, ServiceError> {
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
        for source in sources {
            bank.add(service, *source, &mut seen)?;
        }
        Ok(bank)
    }

    pub(super) fn question(&self, origin: Origin) -> Option<&Question> {
        self.places
            .get(&origin)
            .map(|(group, place)| &self.groups[*group][*place])
            .or_else(|| self.duplicates.get(&origin))
    }

    pub(super) fn source(&self, question: &Question) -> &Paper {
        &self.sources[usize::from(question.origin.0)]
    }

    pub(super) fn duplicates(&self) -> usize {
        self.duplicates.len()
    }

    /// Counts the questions of all sources, duplicates included.
    pub(super) fn questions(&self) -> usize {
        self.places.len() + self.duplicates.len()
    }

    /// Returns what the board has decided about `question`. It is also faulty if its own source cancels it.
    pub(super) fn ruling(&self, history: &History, question: &Question) -> Ruling {
        let copy = (self.source(question), &question.item);
        let mut ruling = history.ruling(&question.prints, copy, &question.key);
        ruling.is_faulty |= question.key.standing != ItemStatus::Counts;
        ruling
    }

    /// Whether the sources give `question` different keys. No reply may depend on this, because those keys are sealed.
    pub(super) fn has_differing_keys(&self, question: &Question) -> bool {
        question.prints.iter().any(|print| self.differing.contains(print))
    }

    fn add(
        &mut self,
        service: &Service,
        source: PaperRef,
        seen: &mut HashMap<u64, Fingerprints>,
    ) -> Result<(), ServiceError> {
        let (mut paper, mut keys) = (
            publish::opened(service, source)?,
            answer_key::newest(service, source)?.common,
        );
        self.check_languages(&paper)?;
        self.minimums.add(&keys);
        let (mut all_tags, mut passages) = (tags::read(service, source)?, BTreeMap::new());
        for item in std::mem::take(&mut paper.items) {
            let prints = fingerprints::of_question(&paper, &item);
            let is_new = !prints.iter().any(|print| seen.contains_key(print));
            let right = keys
                .items
                .get(&item.no)
                .map(|key| fingerprints::of_key(&paper, &item, key))
                .unwrap_or_default();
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
            tags.insert(("paper".into(), source.to_string()));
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
