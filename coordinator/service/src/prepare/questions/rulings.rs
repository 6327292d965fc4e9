//! Applies the rulings of an owner of tests to a paper. They are applied in their order, so the last one wins, and
//! applying them again changes nothing. Only [`write_keys`] does not block the thread.

use std::{
    collections::{BTreeMap, BTreeSet, HashMap},
    sync::{Arc, Mutex, PoisonError},
};

use import::bank::Part;
use ops_api::InputError;
use papers::{AnswerKey, KeySet, answer_key::words};
use protocol::{
    exam::ExamId,
    ids::{ItemNo, KeyVersion, PaperRef},
    paper::Paper,
};
use state::{
    Command, State, SubjectCommand,
    examiners::ExaminerId,
    rulings::{Reach, Ruling, RulingCommand},
};

pub(crate) use super::ruled::RuledQuestion;
use super::{carry::accept_the_same, fingerprints, index, wordings::Wordings};
use crate::{
    ErrorKind, Service, ServiceError, blocking, lookup,
    prepare::papers::{answer_key, publish},
};

/// How often the keys are computed again if another coordinator has written one of them in the meantime.
const WRITE_TRIES_MAX: usize = 3;

/// Some rulings of one owner, indexed by question.
#[derive(Default)]
pub(crate) struct Rulings {
    /// The oldest comes first.
    questions: Vec<Arc<RuledQuestion>>,
    /// For each fingerprint, its indices in `questions`.
    by_print: HashMap<u64, Vec<usize>>,
    wordings: Wordings,
    /// What [`Self::concern`] has found, because a round has a thousand copies of a paper.
    concerned: Mutex<HashMap<PaperRef, bool>>,
}

/// A paper's key with all rulings.
pub(crate) struct RuledKeys {
    pub(crate) keys: KeySet,
    /// The stored version that they were applied to.
    pub(crate) follows: KeyVersion,
    pub(crate) is_changed: bool,
    /// The questions that rulings concern, although none of those rulings fits this copy.
    pub(crate) unapplied: BTreeSet<ItemNo>,
}

impl Rulings {
    pub(crate) fn new(service: &Service, owner: ExaminerId, questions: Vec<Arc<RuledQuestion>>) -> Self {
        if questions.is_empty() {
            return Self::default();
        }
        let mut by_print = HashMap::<_, Vec<_>>::new();
        for (index, question) in questions.iter().enumerate() {
            for print in &question.prints {
                by_print.entry(*print).or_default().push(index);
            }
        }
        let wordings = Wordings::of_banks(service, |state| {
            let banks = state.test_banks(Some(owner)).chain(state.test_banks(None));
            banks.map(|(_, bank)| bank).collect()
        });
        Self {
            questions,
            by_print,
            wordings,
            concerned: Mutex::default(),
        }
    }

    /// Returns the rulings of `owner` whose numbers `is_wanted` accepts, whichever tests they reach.
    pub(crate) fn of_owner(
        service: &Service,
        owner: ExaminerId,
        is_wanted: impl Fn(u32) -> bool,
    ) -> Result<Self, ServiceError> {
        let numbers = service.centre.read(|state| {
            let all = state.rulings_of(owner).map(|(number, _)| (owner, number));
            all.filter(|(_, number)| is_wanted(*number)).collect()
        });
        Self::read(service, owner, numbers)
    }

    /// Returns the rulings that reach a test. An exam of the board has none.
    pub(crate) fn of_test(service: &Service, exam: ExamId) -> Result<Self, ServiceError> {
        let found = service.centre.read(|state| {
            let all = state.rulings_for(exam).into_iter();
            let numbers = all.map(|(number, ruling)| (ruling.owner, number));
            Some((state.test(exam)?.owner, numbers.collect()))
        });
        found.map_or(Ok(Self::default()), |(owner, numbers)| {
            Self::read(service, owner, numbers)
        })
    }

    fn read(
        service: &Service,
        owner: ExaminerId,
        numbers: Vec<(ExaminerId, u32)>,
    ) -> Result<Self, ServiceError> {
        let mut questions = Vec::new();
        for (of, number) in numbers {
            let own = service.caches.questions.rulings.get(number, || {
                let ruling = service.centre.read(|state| state.ruling(of, number).cloned());
                let ruling = ruling.ok_or_else(|| ServiceError::fault("a ruling is not held"))?;
                Ok(read_questions(service, &ruling)?
                    .into_iter()
                    .map(Arc::new)
                    .collect())
            })?;
            questions.extend(own.iter().cloned());
        }
        Ok(Self::new(service, owner, questions))
    }

    /// Returns what was ruled on the question with these fingerprints, also in an earlier wording. The oldest comes first.
    pub(super) fn on_question(&self, prints: &[u64]) -> Vec<&RuledQuestion> {
        let indices = self.indices(prints).into_iter();
        indices.map(|index| &*self.questions[index]).collect()
    }

    fn indices(&self, prints: &[u64]) -> BTreeSet<usize> {
        let prints = self.wordings.with_earlier(prints);
        let each = prints.iter().filter_map(|print| self.by_print.get(print));
        each.flatten().copied().collect()
    }

    /// Whether a paper has one of the questions. That does not depend on its key.
    pub(crate) fn concern(&self, service: &Service, paper: PaperRef) -> bool {
        let is_ruled = |one: &index::Print| !self.indices(&[one.hash]).is_empty();
        !self.questions.is_empty() && {
            let paper = index::original(service, paper);
            let mut known = self.concerned.lock().unwrap_or_else(PoisonError::into_inner);
            *known
                .entry(paper)
                .or_insert_with(|| index::of_paper(service, paper).iter().any(is_ruled))
        }
    }

    /// Applies the rulings that reach the test `exam` to the stored key of one of its papers.
    pub(crate) fn keys_of(
        &self,
        service: &Service,
        exam: ExamId,
        paper: PaperRef,
    ) -> Result<RuledKeys, ServiceError> {
        let version = service.centre.read(|state| Some(state.paper(paper)?.key_version));
        let follows = version.ok_or_else(|| lookup::unknown_paper(paper))?;
        let stored = answer_key::set_of_version(service, paper, follows)?;
        self.apply(service, exam, (stored, follows))
    }

    /// Like [`Self::keys_of`], for keys that need not be stored.
    pub(crate) fn apply(
        &self,
        service: &Service,
        exam: ExamId,
        (given, follows): (KeySet, KeyVersion),
    ) -> Result<RuledKeys, ServiceError> {
        let (paper, mut keys, mut unapplied) = (given.common.paper, given.clone(), BTreeSet::new());
        if self.concern(service, paper) {
            let prints = index::prints_by_item(service, paper);
            unapplied = self.fold(exam, &publish::opened(service, paper)?, &prints, &mut keys);
        }
        let (answers, statuses) = differences(&given, &keys);
        let is_changed = !(answers.is_empty() && statuses.is_empty());
        Ok(RuledKeys {
            keys: if is_changed { keys } else { given },
            follows,
            is_changed,
            unapplied,
        })
    }

    /// Says which keys of a new file these rulings replace. Refuses a key that no ruling has seen, because the file is
    /// then newer than they are, and may well be right.
    pub(crate) fn check_file(&self, paper: &Paper, key: &AnswerKey) -> Result<Vec<String>, ServiceError> {
        let (mut keys, mut replaced) = (KeySet::from(key.clone()), Vec::new());
        for item in paper.items.iter().filter(|_| !self.questions.is_empty()) {
            let exact = fingerprints::of_exact_words(paper, item);
            let mut ruled = self.on_question(&fingerprints::of_question(paper, item));
            ruled.retain(|one| {
                matches!(*one.reach, Reach::AllBut(_)) && fingerprints::share_any(&one.exact, &exact)
            });
            ruled.retain(|one| one.apply(paper, item, &mut keys).is_some());
            let Some((own, new)) = key.items.get(&item.no).zip(keys.common.items.get(&item.no)) else {
                continue;
            };
            if own.standing == new.standing && accept_the_same(own, new) {
                continue;
            }
            let [in_file, corrected] = [own, new].map(|one| words(item, one, &paper.languages));
            let told = format!(
                "question {} has the key {in_file} in the file, and your correction makes it {corrected}",
                item.no
            );
            if !ruled.iter().any(|one| one.had_key_of((paper, item, own))) {
                return Err(ServiceError::conflict(format!(
                    "{told}; if the file is right, first correct the key in the earlier test, and otherwise mend the file"
                )));
            }
            replaced.push(told);
        }
        Ok(replaced)
    }

    /// Returns the questions to which no ruling could be applied.
    fn fold(
        &self,
        exam: ExamId,
        paper: &Paper,
        prints: &BTreeMap<ItemNo, Vec<u64>>,
        keys: &mut KeySet,
    ) -> BTreeSet<ItemNo> {
        let mut copies = BTreeMap::<usize, Vec<_>>::new();
        for item in &paper.items {
            for index in prints.get(&item.no).into_iter().flat_map(|own| self.indices(own)) {
                copies.entry(index).or_default().push(item);
            }
        }
        let (mut concerned, mut applied) = (BTreeSet::new(), BTreeSet::new());
        for (index, items) in copies {
            let ruled = &self.questions[index];
            let (exact, alike): (Vec<_>, Vec<_>) = items.into_iter().partition(|item| {
                fingerprints::share_any(&fingerprints::of_exact_words(paper, item), &ruled.exact)
            });
            // A paper that has the very question asks something else with nearly the same words.
            let is_exact = !exact.is_empty();
            let items = if is_exact { exact } else { alike };
            for item in items.into_iter().filter(|_| ruled.reach.includes(exam)) {
                concerned.insert(item.no);
                let own = keys.common.items.get(&item.no);
                let is_same = is_exact || own.is_some_and(|own| ruled.had_key_of((paper, item, own)));
                if is_same && ruled.apply(paper, item, keys).is_some() {
                    applied.insert(item.no);
                }
            }
        }
        &concerned - &applied
    }
}

/// Returns the warnings of [`Rulings::check_file`] for a file that is to be a whole paper of one of `owner`'s tests.
pub(crate) fn check_file(
    service: &Service,
    owner: ExaminerId,
    parts: &[Part],
) -> Result<Vec<InputError>, ServiceError> {
    let (rulings, mut warnings) = (Rulings::of_owner(service, owner, |_| true)?, Vec::new());
    for Part { imported, .. } in parts {
        warnings.extend(rulings.check_file(&imported.paper, &imported.key)?);
    }
    let warning = |problem| InputError {
        line: 0,
        column: String::new(),
        problem,
    };
    Ok(warnings.into_iter().map(warning).collect())
}

/// Reads the questions of a ruling whose key is stored.
pub(crate) fn read_questions(service: &Service, ruling: &Ruling) -> Result<Vec<RuledQuestion>, ServiceError> {
    let before = answer_key::set_of_version(service, ruling.paper, ruling.before)?;
    let after = answer_key::set_of_version(service, ruling.paper, ruling.after)?;
    let paper = publish::opened(service, ruling.paper)?;
    Ok(RuledQuestion::of_ruling(ruling, &paper, (&before, &after)))
}

/// Returns the questions whose right answers differ in any medium, and those that count differently in any. Marks,
/// negative marks and minimums belong to each paper, so they are not compared.
pub(crate) fn differences(before: &KeySet, after: &KeySet) -> (BTreeSet<ItemNo>, BTreeSet<ItemNo>) {
    let (mut answers, mut statuses) = (BTreeSet::new(), BTreeSet::new());
    let mediums = before.mediums.keys().chain(after.mediums.keys());
    let mediums = mediums.map(|medium| (before.rules_of(medium), after.rules_of(medium)));
    for (old, new) in mediums.chain([(before.common_rules(), after.common_rules())]) {
        for ((no, old), (_, new)) in old.items().zip(new.items()).filter(|(old, new)| old != new) {
            answers.extend((!accept_the_same(old.key, new.key)).then_some(no));
            let is_same = (old.key.standing, old.cancellation) == (new.key.standing, new.cancellation);
            statuses.extend((!is_same).then_some(no));
        }
    }
    (answers, statuses)
}

/// Returns the keys that a test's rulings have changed, and that are not stored yet.
pub(crate) fn unwritten(service: &Service, exam: ExamId) -> Result<Vec<RuledKeys>, ServiceError> {
    let papers = |state: &State| state.awaits_rulings(exam).then(|| state.opened_papers(exam));
    let Some(papers) = service.centre.read(papers) else {
        return Ok(Vec::new());
    };
    let (rulings, mut all) = (Rulings::of_test(service, exam)?, Vec::new());
    for paper in papers {
        all.push(rulings.keys_of(service, exam, paper)?);
    }
    all.retain(|one| one.is_changed);
    Ok(all)
}

/// Stores the [`unwritten`] keys of a test, and waits until they are applied here.
pub(crate) async fn write_keys(service: &Service, exam: ExamId) -> Result<(), ServiceError> {
    let mut tries = 1..WRITE_TRIES_MAX;
    loop {
        match write_once(service, exam).await {
            Err(error) if error.kind == ErrorKind::Conflict && tries.next().is_some() => {
                service.centre.catch_up(crate::APPLIED_WITHIN).await;
            }
            outcome => return outcome,
        }
    }
}

async fn write_once(service: &Service, exam: ExamId) -> Result<(), ServiceError> {
    let worker = service.clone();
    for RuledKeys { keys, follows, .. } in blocking::run(move || unwritten(&worker, exam)).await?? {
        let paper = keys.common.paper;
        let write = RulingCommand::Write(paper, follows, answer_key::wrap(service, &keys)?);
        let command = Command::Subject(SubjectCommand::Rulings(write));
        service.centre.propose("coordinator", command).await?;
        service
            .wait_until_applied(|state| (state.paper(paper)?.key_version > follows).then_some(()))
            .await?;
    }
    Ok(())
}
