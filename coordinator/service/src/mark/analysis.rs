//! The item analysis of a closed sitting, from its answer sheets. `pooled` adds up the batches of a class test.

mod pooled;

use std::{collections::BTreeMap, sync::Arc};

use ops_api::{AnalysisRow, SittingItem, mark::analysis::AnalyseItems};
use papers::{
    AnswerKey,
    analysis::{Analysis, ItemOrder},
};
use protocol::{
    exam::ExamId,
    ids::{DistrictId, ItemNo, KeyVersion, SittingId},
    merge::LatePolicy,
    paper::Paper,
};

use crate::{
    Caller, Handler, Remedy, Service, ServiceError, blocking,
    lookup::{known_sitting, unknown_sitting},
    mark::{
        doubts::{self, Batch, Finding},
        sitting_key, whole_test,
    },
    prepare::papers::{answer_key, publish},
    publish::results,
    query::policy_name,
    verdicts,
};

/// The statistics of the items, and the number of candidates with each total in whole marks.
type Sums = (Analysis, BTreeMap<i64, u32>);

impl Handler for AnalyseItems {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let sitting = known_sitting(&service, self.sitting)?;
        match (self.whole_test, self.key_version, self.item) {
            (false, version, item) => Box::pin(of_sitting(service, caller, (sitting, version, item))).await,
            (true, None, None) => Box::pin(of_test(service, caller, sitting)).await,
            (true, ..) => Err(ServiceError::bad_request(
                "`key_version` and `item` are about one paper; leave them out, or leave `whole_test` out",
            )),
        }
    }
}

async fn of_sitting(
    service: Service,
    caller: Caller,
    (sitting, version, item): (SittingId, Option<u16>, Option<u16>),
) -> Result<AnalysisRow, ServiceError> {
    let (exam, newest) = closed_in(&service, sitting)?;
    let version = version.map_or(newest, KeyVersion);
    if !(1..=newest.0).contains(&version.0) {
        return Err(ServiceError::not_found(format!(
            "the answer key has no version {version}"
        )));
    }
    let key = sitting_key::open(&service, sitting, Some(version))?;
    verdicts::require_was_sat(&service, &caller, key.paper)?;
    let (worker, paper) = (service.clone(), key.paper);
    let sums = move || {
        let (_, order) = paper_and_order(&worker, sitting)?;
        let key = answer_key::set_of_version(&worker, paper, version)?;
        results::analysis(&worker, (exam, sitting), &key, &order)
    };
    let sums = async { blocking::run(sums).await? };
    let cache = &service.caches.analysis;
    let sums = cache
        .get((sitting, version), service.report_version([sitting]), sums)
        .await?;
    let item = item.map(ItemNo);
    blocking::run(move || report(&service, &caller, (sitting, version, item), &key, &sums)).await?
}

/// Analyses each batch of the class test of `sitting`, and adds them up by question.
async fn of_test(service: Service, caller: Caller, sitting: SittingId) -> Result<AnalysisRow, ServiceError> {
    let (batches, mut rows) = (whole_test::batches(&service, sitting)?, Vec::new());
    for batch in &batches {
        rows.push(of_sitting(service.clone(), caller.clone(), (*batch, None, None)).await?);
    }
    blocking::run(move || {
        let (exam, _) = closed_in(&service, batches[0])?;
        let findings = results::findings(&service, exam)?;
        // Each finding has the copies with one key, so copies whose keys differ stay apart.
        let kind = |copy: SittingItem| {
            let (_, report) = pooled::find(&rows, copy)?;
            let has_copy = |one: &Finding| one.item_in(copy.sitting) == Some(copy.item);
            Some((report.max.clone(), findings.iter().position(has_copy)))
        };
        let questions = whole_test::same_questions(&service, &batches, kind)?;
        Ok(pooled::add_up(&rows, questions))
    })
    .await?
}

/// Returns the exam of a closed sitting, and the newest version of its answer key.
fn closed_in(service: &Service, sitting: SittingId) -> Result<(ExamId, KeyVersion), ServiceError> {
    service.centre.read(|state| {
        let one = state.sitting(sitting).ok_or_else(|| unknown_sitting(sitting))?;
        let not_closed =
            || ServiceError::conflict(format!("sitting {sitting} is analysed once its exam is closed"));
        let exam = one
            .exam()
            .ok_or_else(|| not_closed().remedy(Remedy::Adopt(sitting)))?;
        let paper = state.paper(one.paper).filter(|_| state.is_closed(sitting));
        Ok((exam, paper.ok_or_else(not_closed)?.key_version))
    })
}

/// Builds the report from the sums. Question texts and right answers are included only if the caller may read them.
fn report(
    service: &Service,
    caller: &Caller,
    (sitting, version, asked): (SittingId, KeyVersion, Option<ItemNo>),
    key: &AnswerKey,
    (analysis, distribution): &Sums,
) -> Result<AnalysisRow, ServiceError> {
    let (paper, _) = paper_and_order(service, sitting)?;
    let shows_text = caller.profile().is_some() && service.centre.read(|state| state.is_released(key.paper));
    let shows_key = shows_text && verdicts::may_see_key(service, caller, key.paper);
    let questions = paper.items.iter().filter(|_| shows_text).filter_map(|item| {
        let right = papers::answer_key::words(item, key.items.get(&item.no)?, &paper.languages);
        Some((
            item.no.0,
            (
                papers::answer_key::question_words(item, &paper.languages),
                shows_key.then_some(right),
            ),
        ))
    });
    let districts = service.centre.read(|state| {
        let name = |(id, row): (DistrictId, &state::DistrictRow)| (id.0, row.name.clone());
        state.districts().map(name).collect()
    });
    let own = Batch {
        sitting,
        paper: &paper,
        key,
        analyses: std::slice::from_ref(analysis),
    };
    let (mut doubted, mut typed_answers) = (BTreeMap::new(), BTreeMap::new());
    for finding in findings(service, version, own)?.iter() {
        let Some(ItemNo(no)) = finding.item_in(sitting) else {
            continue;
        };
        if let Some(doubt) = finding.doubt(finding.rival.as_deref().filter(|_| shows_key)) {
            doubted.insert(no, doubt);
        }
        let typed = finding.typed_answers();
        if shows_key && !typed.is_empty() {
            typed_answers.insert(no, typed);
        }
    }
    Ok(AnalysisRow {
        sitting,
        key_version: version.0,
        policy: policy_name(LatePolicy::InTimeOnly).to_owned(),
        candidates: analysis.candidates(),
        districts,
        items: if shows_text {
            analysis.report_all_in_words(&paper, key)
        } else {
            analysis.report_in_words(&paper, key)
        },
        totals: distribution.clone(),
        questions: questions.collect(),
        doubts: doubted,
        typed_answers,
        sittings: Vec::new(),
        copies: BTreeMap::new(),
        question: asked
            .filter(|_| shows_text)
            .and_then(|no| doubts::question::describe(&paper, key, no)),
    })
}

/// Judges the keys of the sitting `own`. The newest key of a closed class test is judged by all the test's batches.
fn findings(
    service: &Service,
    version: KeyVersion,
    own: Batch<'_>,
) -> Result<Arc<Vec<Finding>>, ServiceError> {
    let test = service.centre.read(|state| {
        let sitting = state.sitting(own.sitting)?;
        let is_newest = state.paper(sitting.paper)?.key_version == version;
        sitting
            .exam()
            .filter(|exam| is_newest && state.slips_since(*exam).is_some())
    });
    let together = test.map(|exam| results::findings(service, exam)).transpose()?;
    // The test's findings leave out a cancelled sitting.
    let together = together.filter(|all| all.iter().any(|one| one.item_in(own.sitting).is_some()));
    Ok(together.unwrap_or_else(|| Arc::new(doubts::find(&[own]))))
}

/// Returns the sitting's decrypted paper, and the order in which each candidate was shown its items.
fn paper_and_order(service: &Service, sitting: SittingId) -> Result<(Paper, ItemOrder), ServiceError> {
    let found = service.centre.read(|state| state.sitting(sitting).cloned());
    let sitting = found.ok_or_else(|| unknown_sitting(sitting))?;
    let paper = publish::opened(service, sitting.paper)?;
    let order = ItemOrder::of(&paper, sitting.order_secret);
    Ok((paper, order))
}
