//! The board's rules for an exam's result.

use std::collections::{BTreeMap, BTreeSet};

use ops_api::publish::results::{ListRules, PreviewRules, RulesPreview, RulesRow, SetRules};
use protocol::exam::ExamId;
use results::{
    Rules, RulesVersion,
    rules::{TieBreak, scale_in_words},
    summary,
};
use state::results::ResultCommand;

use super::{
    difference,
    handler::{act, on_exam},
    inputs,
    view::View,
};
use crate::{
    Caller, Handler, Service, ServiceError, access::approvals, publish::scale, query::CANDIDATES_AT_ONCE,
};

const ANEW_IS_FINAL: &str = "normalising anew cannot be taken back: once it is approved, the fixed scale is gone for good, even if later rules leave the setting out";

impl Handler for ListRules {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let (all, _) = on_exam(&service, &self.exam, inputs::rules_and_orders).await?;
        let row = |RulesVersion { rules, by, at }| RulesRow { rules, by, at: at.0 };
        Ok(all.into_iter().map(row).collect())
    }
}

impl Handler for PreviewRules {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let rules = checked(self.body)?;
        on_exam(&service, &self.exam, move |service, exam| {
            preview(service, exam, completed(service, exam, rules)?)
        })
        .await
    }
}

impl Handler for SetRules {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let rules = checked(self.body)?;
        let command = on_exam(&service, &self.exam, move |service, exam| {
            let rules = completed(service, exam, rules)?;
            check_scale(service, exam, &rules)?;
            if rules == present(service, exam)? {
                return Err(ServiceError::conflict(
                    "these are the rules that count already; nothing was done",
                ));
            }
            let json = serde_json::to_string(&rules).map_err(ServiceError::fault)?;
            Ok(ResultCommand::SetRules(exam, json))
        });
        approvals::decide(&service, &caller, act(command.await?)).await
    }
}

fn checked(rules: Rules) -> Result<Rules, ServiceError> {
    rules
        .check()
        .map(|()| rules)
        .map_err(|why| ServiceError::bad_request(why.0))
}

/// Adds the scale that `rules` imply, unless a result has fixed one.
fn completed(service: &Service, exam: ExamId, mut rules: Rules) -> Result<Rules, ServiceError> {
    if fixing_result(service, exam, &rules)?.is_none() {
        service
            .centre
            .read(|state| scale::complete(state, exam, &mut rules));
    }
    Ok(rules)
}

/// Returns the number of the latest final or revised result, unless `rules` or earlier rules normalise anew after it.
fn fixing_result(service: &Service, exam: ExamId, rules: &Rules) -> Result<Option<u32>, ServiceError> {
    let (earlier, _) = inputs::rules_and_orders(service, exam)?;
    let all = earlier.iter().map(|one| &one.rules).chain([rules]);
    let anew_after = all.filter_map(|one| one.normalise_anew_after).max();
    let last = super::stored::last_final(service, exam).map(|one| one.number);
    Ok(last.filter(|number| Some(*number) > anew_after))
}

/// Refuses rules that put an unplanned paper into the scale, that would seem to change a fixed scale without doing so,
/// or that normalise anew after the wrong result.
pub(crate) fn check_scale(service: &Service, exam: ExamId, rules: &Rules) -> Result<(), ServiceError> {
    check_anew(service, exam, rules)?;
    let planned: BTreeSet<_> = service.centre.read(|state| {
        state
            .sittings_in(Some(exam))
            .map(|one| one.paper.to_string())
            .collect()
    });
    if let Some(paper) = rules.scale.difference(&planned).next() {
        return Err(ServiceError::conflict(format!(
            "the scale names paper {paper}, which no sitting of this exam has; correct it, or plan that sitting first"
        )));
    }
    let Some(number) = fixing_result(service, exam, rules)?.filter(|_| !rules.scale.is_empty()) else {
        return Ok(());
    };
    let published = super::stored::last(service, exam)?.and_then(|one| one.inputs.declared_scale());
    if published.as_ref() == Some(&rules.scale) || present(service, exam)?.scale == rules.scale {
        return Ok(());
    }
    Err(ServiceError::conflict(format!(
        "publication {number} has fixed the scale; leave the scale as it is, or also order a new normalisation with normalise_anew_after = {number}"
    )))
}

/// Checks that a newly set `normalise_anew_after` names the latest final or revised result. The setting discards that
/// result's normalisation scale, so it takes effect only once, however long it stays in the rules.
fn check_anew(service: &Service, exam: ExamId, rules: &Rules) -> Result<(), ServiceError> {
    let (asked, (earlier, _)) = (
        rules.normalise_anew_after,
        inputs::rules_and_orders(service, exam)?,
    );
    let last = super::stored::last_final(service, exam).map(|one| one.number);
    if asked.is_none() || asked == last || earlier.iter().any(|one| one.rules.normalise_anew_after == asked) {
        return Ok(());
    }
    Err(ServiceError::conflict(match last {
        Some(number) => format!(
            "the latest final or revised result is publication {number}; write normalise_anew_after = {number}"
        ),
        None => "no final result has fixed a scale yet; leave normalise_anew_after out".into(),
    }))
}

fn present(service: &Service, exam: ExamId) -> Result<Rules, ServiceError> {
    let (mut all, _) = inputs::rules_and_orders(service, exam)?;
    Ok(all.pop().map_or_default(|one| one.rules))
}

/// Previews new rules. Once the exam is closed, it compares the results under the old and the new rules. Blocks the
/// thread.
pub(crate) fn preview(service: &Service, exam: ExamId, rules: Rules) -> Result<RulesPreview, ServiceError> {
    check_scale(service, exam, &rules)?;
    let mut titles = BTreeMap::new();
    service.centre.read(|state| {
        for one in state.originals_in(exam) {
            titles
                .entry(one.paper.to_string())
                .or_insert_with(|| one.title.clone());
        }
    });
    let in_words = |rules: &Rules| {
        results::rules::InWords {
            rules,
            titles: &titles,
        }
        .to_string()
    };
    let mut preview = RulesPreview {
        before: in_words(&present(service, exam)?),
        after: in_words(&rules),
        is_closed: service.centre.read(|state| state.sheets_root(exam).is_some()),
        ..RulesPreview::default()
    };
    if !preview.is_closed {
        preview.scale = service
            .centre
            .read(|state| scale::view_under(state, exam, &rules));
        preview.summary.warnings = summary::category_warnings(&rules, &registered_categories(service, exam));
        preview
            .summary
            .warnings
            .extend(before_closing(service, exam, &rules));
        return Ok(preview);
    }
    let (before, at) = (View::of(service, exam, None)?, service.now());
    let is_anew = rules.normalise_anew_after > Some(before.inputs.normalised_anew_after());
    let after = before.with(|inputs| {
        inputs.rules.push(RulesVersion {
            rules,
            by: String::new(),
            at,
        });
    })?;
    (preview.summary, preview.difference) = (
        after.summary(service)?,
        difference::between(service, &before, &after)?,
    );
    if is_anew {
        preview.summary.warnings.insert(0, ANEW_IS_FINAL.into());
    }
    if let Some(new) = after
        .results
        .declared
        .as_ref()
        .filter(|new| Some(*new) != before.results.declared.as_ref() && after.results.fixed_by.is_none())
    {
        preview.summary.warnings.push(format!(
            "the scale becomes {}. The marks are known, so every publication will name this as a choice after the closing",
            scale_in_words(new)
        ));
    }
    Ok(preview)
}

/// Warns about the papers and sections that the rules name, as far as they can be checked while the papers are sealed.
fn before_closing(service: &Service, exam: ExamId, rules: &Rules) -> Vec<String> {
    let planned: Vec<_> = service.centre.read(|state| {
        state
            .unclosed_sittings(exam)
            .map(|one| one.paper.to_string())
            .collect()
    });
    let unknown = rules.papers.keys().filter(|name| !planned.contains(name));
    let sections = rules.tie_breaks.iter().filter_map(|step| match step {
        TieBreak::Section(name) => Some(format!(
            "whether the paper has a section {name} shows once the exam is closed; check its spelling"
        )),
        TieBreak::Older | TieBreak::Younger | TieBreak::FewerWrong | TieBreak::Number => None,
    });
    unknown
        .map(|name| format!("the rules name paper {name}, which no sitting of this exam has"))
        .chain(sections)
        .collect()
}

fn registered_categories(service: &Service, exam: ExamId) -> BTreeMap<String, u32> {
    let mut sizes = BTreeMap::new();
    for some in service
        .centre
        .read(|state| state.candidates_in(exam, None))
        .chunks(CANDIDATES_AT_ONCE)
    {
        service.centre.read(|state| {
            for row in some.iter().filter_map(|id| state.registered(exam, *id)) {
                *sizes
                    .entry(row.registration.details.category.clone())
                    .or_default() += 1;
            }
        });
    }
    sizes
}
