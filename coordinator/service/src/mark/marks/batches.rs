//! Marking a whole class test: the answers to one essay question in all its batches form one pile.

use std::collections::BTreeMap;

use ops_api::{MarkingRow, SittingItem};
use protocol::{ids::SittingId, merge::LatePolicy};

use super::{by_hand, marking_row};
use crate::{
    Service, ServiceError, blocking,
    mark::{scripts::Scripts, whole_test},
};

/// The scripts of a class test.
pub(super) struct Piles {
    pub(super) scripts: BTreeMap<SittingId, Scripts>,
    /// The copies of each question that is marked by hand. Copies that are marked by different rules stay apart.
    pub(super) questions: Vec<Vec<SittingItem>>,
}

impl Piles {
    pub(super) async fn load(service: &Service, sitting: SittingId) -> Result<Self, ServiceError> {
        let (batches, mut scripts) = (whole_test::batches(service, sitting)?, BTreeMap::new());
        for batch in &batches {
            scripts.insert(*batch, by_hand(service, *batch).await?);
        }
        let service = service.clone();
        blocking::run(move || {
            let kind = |copy: SittingItem| {
                let rules = scripts.get(&copy.sitting)?.item(copy.item)?;
                Some((rules.max, rules.tolerance.shown(rules.max), rules.one_marker))
            };
            let questions = whole_test::same_questions(&service, &batches, kind)?;
            Ok(Self { scripts, questions })
        })
        .await?
    }
}

/// Returns one row for each essay question of the class test of `sitting`.
pub(super) async fn progress(
    service: Service,
    sitting: SittingId,
    policy: LatePolicy,
) -> Result<Vec<MarkingRow>, ServiceError> {
    let piles = Piles::load(&service, sitting).await?;
    blocking::run(move || {
        let of_copy = |copy: &SittingItem| {
            let scripts = piles.scripts.get(&copy.sitting)?;
            let (rules, all) = (scripts.item(copy.item)?, scripts.of(copy.item, policy));
            Some(marking_row(&service, (copy.sitting, copy.item), rules, &all))
        };
        let of_question = |copies: &Vec<SittingItem>| {
            let sum = copies.iter().filter_map(of_copy).reduce(|sum, one| MarkingRow {
                scripts: sum.scripts + one.scripts,
                new: sum.new + one.new,
                once: sum.once + one.once,
                agreed: sum.agreed + one.agreed,
                differing: sum.differing + one.differing,
                moderated: sum.moderated + one.moderated,
                outdated: sum.outdated + one.outdated,
                ..sum
            })?;
            Some(MarkingRow {
                copies: copies.clone(),
                ..sum
            })
        };
        piles.questions.iter().filter_map(of_question).collect()
    })
    .await
}
