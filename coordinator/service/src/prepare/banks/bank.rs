//! Loads the questions of a draw's source papers into memory, without duplicates. Loading blocks the thread.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};

use exams::blueprint::Tags;
use papers::{ItemKey, answer_key::PairLine};
use protocol::{
    choices::Elective,
    ids::{ItemNo, PaperRef},
    paper::{Item, Paper},
};

use crate::{
    Service, ServiceError,
    prepare::papers::{
        answer_key,
        fingerprints::{self, Fingerprints},
        publish, tags,
    },
};

const QUESTIONS_MAX: usize = 50_000;
const SEALED_BYTES_MAX: usize = 512 << 20;

/// The index of a question's source paper within the draw, and the question's number in that paper.
pub(super) type Origin = (u8, ItemNo);

#[derive(Default)]
pub(super) struct Bank {
    /// The source papers, in order. Their questions have been moved into `groups`.
    pub(super) sources: Vec<Paper>,
    /// The units that are drawn: a single question, or all the questions of one passage.
    pub(super) groups: Vec<Vec<Question>>,
    /// The fingerprints of every question, duplicates included.
    pub(super) prints: HashMap<(PaperRef, ItemNo), Fingerprints>,
    /// The fingerprints of questions whose duplicates have different answer keys.
    pub(super) disputed: HashSet<u64>,
    places: HashMap<Origin, (usize, usize)>,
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
    }

    pub(super) fn source(&self, question: &Question) -> &Paper {
        &self.sources[usize::from(question.origin.0)]
    }

    pub(super) fn duplicates(&self) -> usize {
        self.prints.len() - self.places.len()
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
        let languages = |paper: &Paper| papers::medium_names(paper.languages.iter().collect::<BTreeSet<_>>());
        if let Some(first) = self
            .sources
            .first()
            .filter(|first| languages(first) != languages(&paper))
        {
            return Err(ServiceError::conflict(format!(
                "paper {source} is in {}, but paper {} is in {}; draw from papers with the same languages",
                languages(&paper),
                first.paper,
                languages(first)
            )));
        }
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
                    self.disputed.insert(*print);
                }
            }
            self.prints.insert((source, item.no), prints.clone());
            let Some(key) = keys.items.remove(&item.no).filter(|_| is_new) else {
                continue;
            };
            let mut tags = all_tags.remove(&item.no).unwrap_or_default();
            if !item.section.is_empty() && tags.iter().all(|(kind, _)| kind != "section") {
                tags.insert(("section".into(), item.section.clone()));
            }
            tags.insert(("paper".into(), source.to_string()));
            let (origin, next) = ((self.sources.len() as u8, item.no), self.groups.len());
            let group = item
                .stimulus
                .map_or(next, |passage| *passages.entry(passage).or_insert(next));
            self.groups.extend((group == next).then(Vec::new));
            self.places.insert(origin, (group, self.groups[group].len()));
            self.groups[group].push(Question {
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
            });
        }
        self.sources.push(paper);
        Ok(())
    }
}
