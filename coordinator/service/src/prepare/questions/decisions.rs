//! Reads what the board decided about questions from the key corrections of all papers, whether they were drawn,
//! uploaded or part of a bank. A paper's decision is the difference between its first key and its latest. In an
//! examiner's pool it is the last key that no ruling made, because her rulings are stored.

use std::{
    collections::{BTreeMap, BTreeSet, HashSet},
    sync::Arc,
};

use papers::{AnswerKey, KeySet, answer_key::ItemStatus};
use protocol::{
    ids::{ItemNo, KeyVersion, PaperRef},
    paper::{Item, Paper},
    time::Instant,
};
use state::{State, test_banks::CorrectionId};

use super::{
    Reader,
    carry::{self, Correction},
    fingerprints::{self, Fingerprints},
    known,
};
use crate::{
    Service, ServiceError,
    prepare::{
        papers::{answer_key, publish},
        pools::Pool,
    },
};

pub(super) const FIRST_KEY: KeyVersion = KeyVersion(1);

/// What one paper's key corrections say about one of its questions.
pub(super) struct Decision {
    pub(super) id: CorrectionId,
    pub(super) prints: Fingerprints,
    pub(super) verdict: Verdict,
}

pub(super) enum Verdict {
    /// The question was dropped or made a bonus, or it needed a key of its own in one medium.
    Faulty,
    Corrected(Box<Correction>),
}

/// A paper whose key was corrected.
struct CorrectedPaper {
    paper: PaperRef,
    version: KeyVersion,
    since: Instant,
    is_key_open: bool,
    /// Whether the paper could be a draw's source. The count of duplicates already tells whether it has a question.
    may_be_source: bool,
}

/// Returns the decisions about the `asked` fingerprints, the oldest first. A paper that cannot be decrypted is skipped.
pub(super) fn about(
    service: &Service,
    pool: Pool,
    asked: &HashSet<u64>,
    reader: Reader,
) -> Vec<Arc<Decision>> {
    let now = service.now();
    let mut papers = service.centre.read(|state| corrected_papers(state, pool, now));
    papers.sort_by_key(|one| (one.since, one.paper));
    let mut found = Vec::new();
    for one in papers {
        let may_know = |decision: &Decision| {
            let is_faulty = matches!(decision.verdict, Verdict::Faulty);
            reader == Reader::Dealer || one.is_key_open || (is_faulty && one.may_be_source)
        };
        let key = (one.paper, one.version);
        match service
            .caches
            .questions
            .decisions
            .get(key, || read(service, one.paper, one.version))
        {
            Ok(all) => {
                let own = all
                    .iter()
                    .filter(|decision| decision.prints.iter().any(|print| asked.contains(print)));
                found.extend(own.filter(|decision| may_know(decision)).cloned());
            }
            Err(error) => {
                tracing::warn!(%error, paper = %one.paper, "a paper's key corrections are not applied");
            }
        }
    }
    found
}

fn corrected_papers(state: &State, pool: Pool, now: Instant) -> Vec<CorrectedPaper> {
    pool.papers(state)
        .into_iter()
        .filter_map(|paper| {
            let version = match pool {
                Pool::Examiner(_) => state.unruled_key_version(paper)?,
                Pool::Board | Pool::Shared => state.paper(paper)?.key_version,
            };
            let version = Some(version).filter(|version| *version != FIRST_KEY)?;
            Some(CorrectedPaper {
                paper,
                version,
                since: state.answer_key(paper, version)?.since,
                is_key_open: known::is_key_open(state, paper, now),
                may_be_source: state.check_sources(&BTreeSet::from([paper])).is_ok(),
            })
        })
        .collect()
}

fn read(
    service: &Service,
    paper: PaperRef,
    version: KeyVersion,
) -> Result<Arc<[Arc<Decision>]>, ServiceError> {
    let texts = publish::opened(service, paper)?;
    let first = answer_key::of_version(service, paper, FIRST_KEY)?;
    let latest = answer_key::set_of_version(service, paper, version)?;
    let changed = last_changes(service, paper, version)?;
    let each = texts.items.iter().flat_map(|item| {
        let id = (
            (paper, item.no),
            changed.get(&item.no).copied().unwrap_or(FIRST_KEY),
        );
        of_item((&texts, item), id, &first, &latest)
    });
    Ok(each.map(Arc::new).collect())
}

/// Returns, for each corrected question, the last version up to `latest` that changed its key in any medium.
fn last_changes(
    service: &Service,
    paper: PaperRef,
    latest: KeyVersion,
) -> Result<BTreeMap<ItemNo, KeyVersion>, ServiceError> {
    let (mut changed, mut before) = (
        BTreeMap::new(),
        answer_key::set_of_version(service, paper, FIRST_KEY)?,
    );
    for version in (2..=latest.0).map(KeyVersion) {
        let after = answer_key::set_of_version(service, paper, version)?;
        let mediums = after
            .mediums
            .iter()
            .map(|(medium, key)| (before.of_medium(medium), key));
        for (old, new) in mediums.chain([(&before.common, &after.common)]) {
            let differing = new
                .items
                .iter()
                .filter(|(no, key)| old.items.get(no) != Some(key));
            changed.extend(differing.map(|(no, _)| (*no, version)));
        }
        before = after;
    }
    Ok(changed)
}

fn of_item(
    (paper, item): (&Paper, &Item),
    id: CorrectionId,
    first: &AnswerKey,
    latest: &KeySet,
) -> Vec<Decision> {
    let (Some(before), Some(key)) = (first.items.get(&item.no), latest.common.items.get(&item.no)) else {
        return Vec::new();
    };
    let in_all_languages = |verdict| Decision {
        id,
        prints: fingerprints::of_question(paper, item),
        verdict,
    };
    if key.standing != ItemStatus::Counts {
        return vec![in_all_languages(Verdict::Faulty)];
    }
    let mut found = Vec::new();
    if !carry::accept_the_same(before, key) {
        let correction = Correction::new(paper, item, key);
        found.push(in_all_languages(Verdict::Corrected(Box::new(correction))));
    }
    // Only the words of that medium are faulty, so the question can be asked again once its translation is mended.
    for (medium, _) in latest
        .mediums
        .iter()
        .filter(|(_, own)| own.items.get(&item.no) != Some(key))
    {
        found.push(match fingerprints::in_language(paper, item, medium) {
            Some(print) if paper.languages.contains(medium) => Decision {
                id,
                prints: vec![print],
                verdict: Verdict::Faulty,
            },
            _ => in_all_languages(Verdict::Faulty),
        });
    }
    found
}
