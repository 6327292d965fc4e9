//! Finds a question in all batches of a class test, so that it is marked and analysed once. Each batch has a paper of its
//! own, which may have other questions, or the same in another order.

use std::collections::HashMap;

use ops_api::SittingItem;
use protocol::{ids::SittingId, sitting::Sitting};

use crate::{
    Service, ServiceError,
    lookup::unknown_sitting,
    prepare::{papers::publish, questions::fingerprints},
};

/// Returns the closed batches and make-ups that somebody sat in the class test of `sitting`, without cancelled ones. If
/// there are none, it returns `sitting` itself, so that the caller refuses as it does for one sitting.
pub(super) fn batches(service: &Service, sitting: SittingId) -> Result<Vec<SittingId>, ServiceError> {
    service.centre.read(|state| {
        let named = state.sitting(sitting).ok_or_else(|| unknown_sitting(sitting))?;
        let Some(test) = named.exam().filter(|exam| state.slips_since(*exam).is_some()) else {
            return Err(ServiceError::bad_request(format!(
                "sitting {sitting} is not a batch of a class test; leave `whole_test` out"
            )));
        };
        let counts = |one: &&Sitting| {
            state.is_closed(one.id)
                && state.sealed_by_exam(one.paper).is_none()
                && state.all_terms(one).any(|terms| !terms.is_cancelled())
                && (state.has_anybody_begun(one.id) || state.has_answers(one.id))
        };
        let mut all: Vec<_> = state
            .sittings_in(Some(test))
            .filter(counts)
            .map(|one| one.id)
            .collect();
        all.sort_unstable();
        Ok(if all.is_empty() { vec![sitting] } else { all })
    })
}

/// Groups the questions of `batches` by their words, in the order of their first appearance. Copies for which `kind`
/// differs stay apart, and those for which it is `None` are left out. No group is empty. Blocks the thread.
pub(super) fn same_questions<K: PartialEq>(
    service: &Service,
    batches: &[SittingId],
    kind: impl Fn(SittingItem) -> Option<K>,
) -> Result<Vec<Vec<SittingItem>>, ServiceError> {
    let mut groups = Vec::<(K, Vec<SittingItem>)>::new();
    let mut by_print = HashMap::<u64, Vec<usize>>::new();
    for &sitting in batches {
        let paper = service.centre.read(|state| Some(state.sitting(sitting)?.paper));
        let paper = publish::opened(service, paper.ok_or_else(|| unknown_sitting(sitting))?)?;
        for item in &paper.items {
            let copy = SittingItem {
                sitting,
                item: item.no,
            };
            let Some(kind) = kind(copy) else {
                continue;
            };
            let prints = fingerprints::of_question(&paper, item);
            let mut alike = prints
                .iter()
                .filter_map(|print| by_print.get(print))
                .flatten()
                .copied();
            // A question that one paper has twice stays two questions.
            let earlier = alike.find(|index| {
                let (other, copies) = &groups[*index];
                *other == kind && copies.iter().all(|one| one.sitting != sitting)
            });
            if let Some(index) = earlier {
                groups[index].1.push(copy);
                continue;
            }
            for print in prints {
                by_print.entry(print).or_default().push(groups.len());
            }
            groups.push((kind, vec![copy]));
        }
    }
    Ok(groups.into_iter().map(|(_, copies)| copies).collect())
}
