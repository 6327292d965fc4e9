//! The item analysis of a set of scores. It makes two passes over the candidates, in chunks: the first finds the upper
//! and lower groups, and the second accumulates the statistics. A closed exam is analysed from its answer sheets
//! instead.

use std::{collections::BTreeMap, sync::Arc};

use cluster::raft::LoadedSitting;
use ops_api::{AnalysisRow, mark::stored_scores::AnalyseItems};
use papers::{
    AnswerKey,
    analysis::{Analysis, Groups, ItemOrder, Taken},
    scoring::decode_items,
};
use protocol::{
    exam::ExamId,
    ids::{CandidateId, DistrictId, ItemNo, KeyVersion, PaperRef, SittingId},
    merge::{LatePolicy, MergedAttempt},
    paper::Paper,
    response::Response,
};
use rust_decimal::Decimal;
use state::{ScoreRow, ScoreSetKey};

use super::set::{SetQuery, chosen};
use crate::{
    Caller, Handler, Service, ServiceError, blocking,
    lookup::{known_sitting, unknown_sitting},
    mark::{
        doubts::{self, Batch, Finding},
        scoring::{score_pages, scorer},
    },
    prepare::papers::{answer_key, publish},
    publish::results,
    query::policy_name,
    verdicts,
};

/// The number of candidates that are read while holding the state's lock.
const CANDIDATES: usize = 100;

impl Handler for AnalyseItems {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let sitting = known_sitting(&service, self.sitting)?;
        let query = SetQuery {
            key_version: self.key_version,
            count_late: self.count_late,
        };
        let closed = service.centre.read(|state| {
            let one = state.sitting(sitting).filter(|_| state.is_closed(sitting))?;
            Some((one.exam()?, state.paper(one.paper)?.key_version))
        });
        // A closed exam is analysed from its sheets, so it needs no stored set of scores.
        let set = match closed {
            Some((_, newest)) => ScoreSetKey {
                sitting,
                key_version: self.key_version.map_or(newest, KeyVersion),
                policy: LatePolicy::InTimeOnly,
            },
            None => chosen(&service, sitting, query)?,
        };
        if closed.is_some_and(|(_, newest)| !(1..=newest.0).contains(&set.key_version.0)) {
            return Err(ServiceError::not_found(format!(
                "the answer key has no version {}",
                set.key_version
            )));
        }
        let (key, _) = scorer::answer_key(
            &service.centre,
            &service.cluster_key,
            sitting,
            Some(set.key_version),
        )?;
        verdicts::require_was_sat(&service, &caller, key.paper)?;
        let warnings = match closed {
            Some(_) => Vec::new(),
            None => service.score_warnings(set).await?,
        };
        let (worker, own_key) = (service.clone(), key.clone());
        let sums = move || match closed {
            Some((exam, _)) => on_sheets(&worker, exam, set, own_key.paper),
            None => summed(&worker, set, &own_key),
        };
        let sums = async { blocking::run(sums).await? };
        let sums = service
            .caches
            .analysis
            .get(set, service.report_version([sitting]), sums)
            .await?;
        let item = self.item.map(ItemNo);
        let row = blocking::run(move || report(&service, &caller, (set, item), &key, &sums)).await??;
        Ok(AnalysisRow { warnings, ..row })
    }
}

type Sums = (Analysis, BTreeMap<i64, u32>);

fn on_sheets(
    service: &Service,
    exam: ExamId,
    set: ScoreSetKey,
    paper: PaperRef,
) -> Result<Sums, ServiceError> {
    let (_, order) = paper_and_order(service, set.sitting)?;
    let key = answer_key::set_of_version(service, paper, set.key_version)?;
    results::analysis(service, (exam, set.sitting), &key, &order)
}

fn summed(service: &Service, set: ScoreSetKey, key: &AnswerKey) -> Result<Sums, ServiceError> {
    let (_, order) = paper_and_order(service, set.sitting)?;
    let maxima = key
        .items
        .iter()
        .map(|(no, item)| (*no, item.marks.decimal()))
        .collect();
    let attempts = service.centre.load_counted_blocking(set.sitting)?;
    let mut totals = Vec::new();
    for row in score_pages::pages(&service.centre, set, CANDIDATES)?.flatten() {
        totals.push((total(&row)?, row.candidate));
    }
    let mut distribution = BTreeMap::new();
    for (total, _) in &totals {
        *distribution
            .entry(total.floor().try_into().map_err(ServiceError::fault)?)
            .or_default() += 1;
    }
    let mut analysis = Analysis::new(maxima, Groups::of(totals));
    for rows in score_pages::pages(&service.centre, set, CANDIDATES)? {
        add(&attempts, set.policy, &order, &rows, &mut analysis)?;
    }
    Ok((analysis, distribution))
}

/// Builds the report from the sums. Question texts and right answers are included only if the caller may read them.
fn report(
    service: &Service,
    caller: &Caller,
    (set, asked): (ScoreSetKey, Option<ItemNo>),
    key: &AnswerKey,
    (analysis, distribution): &Sums,
) -> Result<AnalysisRow, ServiceError> {
    let (paper, _) = paper_and_order(service, set.sitting)?;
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
        sitting: set.sitting,
        paper: &paper,
        key,
        analysis,
    };
    let (mut doubted, mut typed_answers) = (BTreeMap::new(), BTreeMap::new());
    for finding in findings(service, set, own)?.iter() {
        let Some(ItemNo(no)) = finding.item_in(set.sitting) else {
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
        sitting: set.sitting,
        key_version: set.key_version.0,
        policy: policy_name(set.policy).to_owned(),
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
        question: asked
            .filter(|_| shows_text)
            .and_then(|no| doubts::question::describe(&paper, key, no)),
        warnings: Vec::new(),
    })
}

/// Judges the keys of the sitting `own`. The newest key of a closed class test is judged by all the test's batches.
fn findings(service: &Service, set: ScoreSetKey, own: Batch<'_>) -> Result<Arc<Vec<Finding>>, ServiceError> {
    let test = service.centre.read(|state| {
        let sitting = state.sitting(set.sitting).filter(|one| state.is_closed(one.id))?;
        let is_newest = state.paper(sitting.paper)?.key_version == set.key_version;
        sitting
            .exam()
            .filter(|exam| is_newest && state.slips_since(*exam).is_some())
    });
    let together = test.map(|exam| results::findings(service, exam)).transpose()?;
    // The test's findings leave out a cancelled sitting.
    let together = together.filter(|all| all.iter().any(|one| one.item_in(set.sitting).is_some()));
    Ok(together.unwrap_or_else(|| Arc::new(doubts::find(&[own]))))
}

fn total(row: &ScoreRow) -> Result<Decimal, ServiceError> {
    row.total.parse().map_err(ServiceError::fault)
}

fn add(
    attempts: &LoadedSitting,
    policy: LatePolicy,
    order: &ItemOrder,
    rows: &[ScoreRow],
    analysis: &mut Analysis,
) -> Result<(), ServiceError> {
    let numbers: Vec<CandidateId> = rows.iter().map(|row| row.candidate).collect();
    let sitting = attempts.sitting();
    let (attempts, districts) = attempts.read(|state, attempts| {
        let attempts = attempts.counting_of(&numbers, policy);
        let district = |id: &CandidateId| state.person(sitting, *id).map_or_default(|of| of.district);
        let districts: Vec<DistrictId> = numbers.iter().map(district).collect();
        (attempts, districts)
    });
    let attempts: BTreeMap<CandidateId, MergedAttempt> = attempts.into_iter().collect();
    for (row, district) in rows.iter().zip(districts) {
        let items = decode_items(&row.items).map_err(ServiceError::fault)?;
        let attempt = attempts.get(&row.candidate);
        let responses: BTreeMap<ItemNo, &Response> = attempt
            .into_iter()
            .flat_map(|attempt| attempt.responses(policy))
            .collect();
        analysis.add(&Taken {
            candidate: row.candidate,
            district,
            total: total(row)?,
            items: &items,
            responses: &responses,
            order: &order.of_candidate(row.candidate),
        });
    }
    Ok(())
}

/// Returns the sitting's decrypted paper, and the order in which each candidate was shown its items.
fn paper_and_order(service: &Service, sitting: SittingId) -> Result<(Paper, ItemOrder), ServiceError> {
    let found = service.centre.read(|state| state.sitting(sitting).cloned());
    let sitting = found.ok_or_else(|| unknown_sitting(sitting))?;
    let paper = publish::opened(service, sitting.paper)?;
    let order = ItemOrder::of(&paper, sitting.order_secret);
    Ok((paper, order))
}
