//! Finds the questions whose copies have different keys within one owner's closed tests and banks, although no ruling
//! says which is right. A mended file causes that, and so do corrections from before there were rulings. One of the keys
//! is then wrong, so a test with such a question shows no marks until its owner has chosen. Blocks the thread.

use std::{
    collections::{BTreeMap, BTreeSet, HashMap},
    sync::Arc,
};

use papers::answer_key::ItemStatus;
use protocol::{
    exam::ExamId,
    ids::{ItemNo, KeyVersion, PaperRef},
};
use state::{State, examiners::ExaminerId, rulings::Reach};

use super::{
    compared,
    fingerprints::{self, share_any},
    index::KeyedPrints,
    rulings::{RuledQuestion, Rulings},
};
use crate::{
    Service, ServiceError,
    prepare::papers::{answer_key, publish},
};

/// A question that waits for its owner's decision.
pub(crate) struct Disagreement {
    /// Its copies, grouped by their keys. There is only one if a ruling could not be applied to that copy.
    pub(crate) keys: Vec<Vec<QuestionCopy>>,
}

#[derive(Clone, Copy)]
pub(crate) struct QuestionCopy {
    pub(crate) paper: PaperRef,
    pub(crate) item: ItemNo,
    /// `None` for a copy in a bank.
    pub(crate) test: Option<ExamId>,
}

/// A paper whose key its owner can read.
struct OpenPaper {
    paper: PaperRef,
    test: Option<ExamId>,
    questions: Arc<[KeyedPrints]>,
}

type Copies<'a> = Vec<(QuestionCopy, &'a KeyedPrints)>;

/// Returns all disagreements of `owner`.
pub(crate) fn of_owner(service: &Service, owner: ExaminerId) -> Result<Vec<Disagreement>, ServiceError> {
    let rulings = Rulings::of_owner(service, owner, |_| true)?;
    let papers = open_papers(service, owner, None)?;
    let mut found = undecided(&papers, &rulings, |paper| paper.test.is_some());
    for paper in &papers {
        found.extend(unapplied(service, paper, &rulings)?);
    }
    Ok(found)
}

/// Returns the questions of a closed test whose keys are in doubt. A question is not, if a ruling reaches it there.
pub(crate) fn in_test(service: &Service, exam: ExamId) -> Result<Vec<ItemNo>, ServiceError> {
    let Some(owner) = service.centre.read(|state| Some(state.test(exam)?.owner)) else {
        return Ok(Vec::new());
    };
    let rulings = Rulings::of_test(service, exam)?;
    let papers = open_papers(service, owner, Some(exam))?;
    let all = Rulings::of_owner(service, owner, |_| true)?;
    let mut found = undecided(&papers, &all, |paper| paper.test == Some(exam));
    let own: Vec<_> = papers.iter().filter(|paper| paper.test == Some(exam)).collect();
    let is_ruled_here = |copy: &QuestionCopy| {
        let questions = own.iter().filter(|one| one.paper == copy.paper);
        let question = questions
            .flat_map(|one| one.questions.iter())
            .find(|one| one.item == copy.item);
        let last = question.and_then(|one| all.on_question(&one.prints).pop());
        last.is_some_and(|last| matches!(*last.reach, Reach::Only(_)) && last.reach.includes(exam))
    };
    found.retain(|one| !one.keys.iter().flatten().any(is_ruled_here));
    for paper in &own {
        found.extend(unapplied(service, paper, &rulings)?);
    }
    let copies = found.iter().flat_map(|one| one.keys.iter().flatten());
    let mut items: Vec<_> = copies
        .filter(|one| one.test == Some(exam))
        .map(|one| one.item)
        .collect();
    items.sort_unstable();
    items.dedup();
    Ok(items)
}

/// Returns the compared papers of the owner's closed tests and those of the test `also`, and then the papers of the banks
/// that she may read.
fn open_papers(
    service: &Service,
    owner: ExaminerId,
    also: Option<ExamId>,
) -> Result<Vec<OpenPaper>, ServiceError> {
    let compared = match also {
        Some(exam) => compared::for_test(service, owner, exam),
        None => compared::of_owner(service, owner),
    };
    let listed = |state: &State| {
        let own = also.into_iter().flat_map(|exam| {
            state
                .opened_papers(exam)
                .into_iter()
                .map(move |paper| (paper, exam))
        });
        let all: BTreeSet<_> = compared.iter().copied().chain(own).collect();
        let mut papers: Vec<_> = all.into_iter().map(|(paper, exam)| (paper, Some(exam))).collect();
        // Where two officers run the sole officer's tests, neither may read her banks.
        if owner != ExaminerId::OFFICER || state.approves_alone() {
            let banks = state.test_banks(Some(owner)).chain(state.test_banks(None));
            papers.extend(
                banks
                    .flat_map(|(_, bank)| &bank.file.papers)
                    .map(|paper| (*paper, None)),
            );
        }
        let with_version = |(paper, test)| Some((paper, test, state.paper(paper)?.key_version));
        papers.into_iter().filter_map(with_version).collect::<Vec<_>>()
    };
    let each = service
        .centre
        .read(listed)
        .into_iter()
        .map(|(paper, test, version)| {
            let cache = &service.caches.questions.keys;
            let questions = cache.get((paper, version), || keyed_prints(service, paper, version))?;
            // Earlier versions are not asked for again, and neither are the many copies that stand for no others.
            let is_kept = test.is_none_or(|exam| compared.binary_search(&(paper, exam)).is_ok());
            cache.forget((paper, KeyVersion(0))..(paper, KeyVersion(version.0 + u16::from(!is_kept))));
            Ok(OpenPaper {
                paper,
                test,
                questions,
            })
        });
    each.collect()
}

fn keyed_prints(
    service: &Service,
    paper: PaperRef,
    version: KeyVersion,
) -> Result<Arc<[KeyedPrints]>, ServiceError> {
    let texts = publish::opened(service, paper)?;
    let keys = answer_key::of_version(service, paper, version)?;
    let each = texts.items.iter().filter_map(|item| {
        let key = keys.items.get(&item.no)?;
        Some(KeyedPrints {
            item: item.no,
            prints: fingerprints::of_question(&texts, item),
            exact: fingerprints::of_exact_words(&texts, item),
            answer: fingerprints::of_key(&texts, item, key),
            status: key.standing,
        })
    });
    Ok(each.collect())
}

/// Compares all copies of the questions that the `asked` papers have.
fn undecided(
    papers: &[OpenPaper],
    rulings: &Rulings,
    is_asked: impl Fn(&OpenPaper) -> bool,
) -> Vec<Disagreement> {
    let (mut groups, mut group_of) = (Vec::<Copies<'_>>::new(), HashMap::new());
    let (asked, others): (Vec<_>, Vec<_>) = papers.iter().partition(|paper| is_asked(paper));
    for paper in asked.into_iter().chain(others) {
        for question in paper.questions.iter() {
            let known = question
                .exact
                .iter()
                .find_map(|print| group_of.get(print))
                .copied();
            let Some(group) = known.or_else(|| is_asked(paper).then_some(groups.len())) else {
                continue;
            };
            groups.extend((group == groups.len()).then(Vec::new));
            for print in &question.exact {
                group_of.entry(*print).or_insert(group);
            }
            groups[group].push((copy_in(paper, question.item), question));
        }
    }
    let open = groups.iter().filter(|copies| is_undecided(copies, rulings));
    open.map(|copies| Disagreement { keys: by_key(copies) }).collect()
}

fn copy_in(paper: &OpenPaper, item: ItemNo) -> QuestionCopy {
    QuestionCopy {
        paper: paper.paper,
        item,
        test: paper.test,
    }
}

/// A ruling for all tests decides a difference for good, because its owner chose the tests that it leaves out.
fn is_undecided(copies: &Copies<'_>, rulings: &Rulings) -> bool {
    let first = copies[0].1;
    let statuses_differ = copies.iter().any(|(_, one)| one.status != first.status);
    let mut counting = copies.iter().filter(|(_, one)| one.status == ItemStatus::Counts);
    let answers_differ = counting
        .next()
        .is_some_and(|(_, first)| counting.any(|(_, one)| !is_same_answer(&one.answer, &first.answer)));
    if !(statuses_differ || answers_differ) {
        return false;
    }
    let ruled = rulings.on_question(&first.prints);
    let last_for_all = |decides: fn(&RuledQuestion) -> bool| {
        let last = ruled.iter().rfind(|one| decides(one));
        last.filter(|one| matches!(*one.reach, Reach::AllBut(_)))
    };
    let status = last_for_all(|one| one.decides_status);
    let counts = status.is_none_or(|one| one.counts());
    (statuses_differ && status.is_none())
        || (answers_differ && counts && last_for_all(|one| one.decides_answers).is_none())
}

fn is_same_answer(one: &[u64], other: &[u64]) -> bool {
    one == other || share_any(one, other)
}

fn by_key(copies: &Copies<'_>) -> Vec<Vec<QuestionCopy>> {
    let mut groups = BTreeMap::<usize, Vec<_>>::new();
    for (index, (copy, own)) in copies.iter().enumerate() {
        let same = groups.keys().copied().find(|first| {
            let first = copies[*first].1;
            first.status == own.status
                && (own.status != ItemStatus::Counts || is_same_answer(&first.answer, &own.answer))
        });
        groups.entry(same.unwrap_or(index)).or_default().push(*copy);
    }
    groups.into_values().collect()
}

/// Returns the questions of a test's paper that none of their rulings fits.
fn unapplied(
    service: &Service,
    paper: &OpenPaper,
    rulings: &Rulings,
) -> Result<Vec<Disagreement>, ServiceError> {
    // Most papers are not opened, because a copy with the words and the answers of a ruling fits that ruling.
    let may_be_unapplied = |question: &KeyedPrints| {
        let ruled = rulings.on_question(&question.prints);
        let fits = |one: &&RuledQuestion| {
            share_any(&one.exact, &question.exact)
                && (!one.decides_answers || is_same_answer(&one.answer, &question.answer))
        };
        !ruled.is_empty() && !ruled.iter().any(fits)
    };
    let Some(exam) = paper
        .test
        .filter(|_| paper.questions.iter().any(may_be_unapplied))
    else {
        return Ok(Vec::new());
    };
    let items = rulings.keys_of(service, exam, paper.paper)?.unapplied.into_iter();
    let each = items.map(|item| Disagreement {
        keys: vec![vec![copy_in(paper, item)]],
    });
    Ok(each.collect())
}
