//! Explains how one candidate's result was computed, quoting the questions and answers from their own paper.

use std::collections::BTreeMap;

use ops_api::publish::{
    class_marks::{ListMarkedSheets, MARKED_SHEETS_MAX, roll_order},
    reports::OwnTopic,
    results::{ExplainResult, ExplainedQuestion, Explanation},
};
use papers::{
    answer_key::{question_words, response_words},
    plural,
};
use protocol::{
    paper::{Item, Paper},
    zone::Zone,
};
use results::{Attempt, Entry, Points, Row, Ruling, ScoredItem, Scorer, Status, keys, rules::Rounding};

use super::{handler::on_exam, topics, view::View};
use crate::{Caller, Handler, Service, ServiceError, lookup, prepare::papers::publish};

/// The papers that one request has decrypted, by name.
type Papers = BTreeMap<String, Paper>;

impl Handler for ExplainResult {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        on_exam(&service, &self.exam, move |service, exam| {
            let view = View::listed(service, exam, self.publication)?;
            let place = view.sheets.place_of(self.candidate)?;
            // The topics are computed for everybody at once, which would take too long in a board's exam.
            let has_slips = service.centre.read(|state| state.slips_since(exam).is_some());
            let mut own = Vec::new();
            if has_slips && view.results.rows.len() <= MARKED_SHEETS_MAX {
                own = topics::of_each_candidate(service, &view)?.swap_remove(place);
            }
            explain(service, &view, (place, own), &mut Papers::new())
        })
        .await
    }
}

impl Handler for ListMarkedSheets {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        lookup::class_test(&service, &self.exam)?;
        on_exam(&service, &self.exam, move |service, exam| {
            let (view, mut papers) = (View::listed(service, exam, self.publication)?, Papers::new());
            require_class_size(&view)?;
            let each = topics::of_each_candidate(service, &view)?.into_iter().enumerate();
            let all = each.map(|(place, topics)| explain(service, &view, (place, topics), &mut papers));
            let mut all = all.collect::<Result<Vec<_>, _>>()?;
            all.sort_by_cached_key(|one| roll_order(&one.result.roll));
            Ok(all)
        })
        .await
    }
}

/// Refuses an exam that has too many candidates to send all their questions in one reply.
pub(super) fn require_class_size(view: &View) -> Result<(), ServiceError> {
    if view.results.rows.len() > MARKED_SHEETS_MAX {
        return Err(ServiceError::conflict(format!(
            "the exam has more than {MARKED_SHEETS_MAX} candidates; take its list of results instead"
        )));
    }
    Ok(())
}

fn explain(
    service: &Service,
    view: &View,
    (place, topics): (usize, Vec<OwnTopic>),
    papers: &mut Papers,
) -> Result<Explanation, ServiceError> {
    let (entry, row) = (&view.sheets.table.entries()[place], &view.results.rows[place]);
    let attempt = view.inputs.decisions.counting(entry);
    let questions = attempt.map(|attempt| questions(service, view, (entry, attempt), papers));
    Ok(Explanation {
        result: view.line(place),
        sitting: attempt.map(|one| one.sitting),
        seat: view.sheets.sheet(service, entry.candidate)?.seat,
        steps: [
            sheet_steps(service, view, entry),
            attempt
                .map(|attempt| spread_steps(view, entry, attempt))
                .transpose()?
                .unwrap_or_default(),
            mark_steps(view, entry, row),
            status_steps(&service.zone(), view, entry, row),
        ]
        .concat(),
        questions: questions.transpose()?.unwrap_or_default(),
        topics,
    })
}

fn questions(
    service: &Service,
    view: &View,
    (entry, attempt): (&Entry, &Attempt),
    papers: &mut Papers,
) -> Result<Vec<ExplainedQuestion>, ServiceError> {
    let name = &view.inputs.decisions.sittings[&attempt.sitting].paper;
    if !papers.contains_key(name) {
        papers.insert(name.clone(), publish::opened(service, lookup::paper_ref(name)?)?);
    }
    let (paper, zone) = (&papers[name], service.zone());
    let languages = [&[entry.medium.to_string()], paper.languages.as_slice()].concat();
    let versions: Vec<_> = view.inputs.keys.iter().filter(|one| one.paper == *name).collect();
    let scored = Scorer::new(&view.inputs)
        .items(entry, attempt)
        .map_err(ServiceError::fault)?;
    let explained = scored.iter().filter_map(|one| {
        let item = paper.items.iter().find(|item| item.no == one.item)?;
        let answer = |given: &Option<_>| {
            given
                .as_ref()
                .map(|given| response_words(item, given, &languages))
        };
        let mut notes = corrections(&zone, &versions, (item, &entry.medium), &languages);
        notes.extend(decision(one));
        let question = question_words(item, &languages);
        let stem = languages.iter().find_map(|language| item.stem.get(language));
        let stem = stem.or_else(|| item.stem.values().next());
        Some(ExplainedQuestion {
            item: one.item,
            section: item.section.clone(),
            whole_question: stem.filter(|stem| **stem != question).cloned(),
            question,
            is_essay: item.is_marked_by_hand,
            answer: one
                .answers
                .iter()
                .filter_map(answer)
                .collect::<Vec<_>>()
                .join(" | "),
            response: one.answers.iter().flatten().cloned().collect(),
            key: one.rule.words(item, &languages),
            verdict: format!("{:?}", one.score.verdict).to_lowercase(),
            marks: Points::of(one.score.marks),
            notes,
        })
    });
    Ok(explained.collect())
}

fn corrections(
    zone: &Zone,
    versions: &[&keys::KeyVersion],
    (item, medium): (&Item, &str),
    languages: &[String],
) -> Vec<String> {
    let note = |pair: &[&keys::KeyVersion]| {
        let [old, new] = [pair[0], pair[1]].map(|one| one.set.rules_of(medium).item(item.no));
        let (old, new) = old.zip(new).filter(|(old, new)| old != new)?;
        let is_own = pair[1].set.common_rules().item(item.no) != Some(new);
        let whom = if is_own {
            format!(" for {}", papers::medium_names([medium]))
        } else {
            String::new()
        };
        let (when, before) = (zone.long_date(pair[1].at), old.words(item, languages));
        Some(format!(
            "Corrected{whom} on {when}, in version {} of the key. Before: {before}.",
            pair[1].version
        ))
    };
    versions.windows(2).filter_map(note).collect()
}

fn decision(one: &ScoredItem<'_>) -> Vec<String> {
    let Ruling { answer, marks } = one.ruling;
    let chosen =
        answer.map(|_| "Different answers were saved, and officers decided which one counts.".to_owned());
    let given = marks
        .filter(|marks| *marks == one.score.marks)
        .map(|_| "People gave these marks.".to_owned());
    chosen.into_iter().chain(given).collect()
}

/// Explains which answer sheet counts, and which of its attempts.
fn sheet_steps(service: &Service, view: &View, entry: &Entry) -> Vec<String> {
    let (sheets, decisions) = (&view.sheets, &view.inputs.decisions);
    let mut steps = service.centre.read(|state| {
        let own = state
            .editions(sheets.exam)
            .take(sheets.editions.len())
            .filter(|row| row.has(entry.candidate));
        let exceptions = own.filter_map(|row| Some((&row.edition, row.edition.exception.as_ref()?)));
        let step = |(edition, one): (&exams::edition::Edition, &exams::edition::Exception)| {
            format!(
                "An exception changed the sheet on {}, by {}: {}",
                service.zone().long_date(edition.at),
                edition.by,
                one.reason
            )
        };
        exceptions.map(step).collect::<Vec<_>>()
    });
    let counting = decisions.counting(entry).map(|one| one.sitting);
    for attempt in &entry.attempts {
        let id = attempt.sitting;
        let facts = &decisions.sittings[&id];
        let what = if facts.resit.is_empty() {
            "sitting"
        } else {
            "the resit in sitting"
        };
        let fate = match decisions.cancellation(id, entry) {
            Some(reason) => match decisions.annulment(id, entry.candidate) {
                Some(order) => format!("does not count, because it was annulled: {}", order.reason),
                None => format!("does not count, because it was cancelled: {reason}"),
            },
            None if counting == Some(id) => "counts.".to_owned(),
            None => "does not count, because a later one replaces it.".to_owned(),
        };
        steps.push(format!(
            "The attempt in {what} {id}, on paper {}, {fate}",
            facts.paper
        ));
    }
    if entry.attempts.is_empty() {
        steps.push("The sheet has no attempt.".into());
    }
    for (id, facts) in &decisions.sittings {
        let is_in_it =
            |one: &Attempt| decisions.sittings[&one.sitting].reserve_of.unwrap_or(one.sitting) == *id;
        if facts.reserve_of.is_none()
            && facts.resit.contains(&entry.candidate)
            && !entry.attempts.iter().any(is_in_it)
        {
            steps.push(format!(
                "The candidate was named for the resit in sitting {id}, and has no attempt in it."
            ));
        }
    }
    steps
}

/// Explains why the questions' marks do not add up to the total when a dropped question's marks are spread over the
/// others.
fn spread_steps(view: &View, entry: &Entry, attempt: &Attempt) -> Result<Vec<String>, ServiceError> {
    let scaled = Scorer::new(&view.inputs).scaled_sections(entry, attempt);
    let step = |results::ScaledSection { name, from, to }| {
        let place = name.map_or_default(|name| format!(" of section {name}"));
        format!(
            "Dropped marks are spread over the other questions{place}: what those bring is multiplied by {to} and divided by {from}."
        )
    };
    Ok(scaled
        .map_err(ServiceError::fault)?
        .into_iter()
        .map(step)
        .collect())
}

/// Explains the steps from the raw total to the pass mark.
fn mark_steps(view: &View, entry: &Entry, row: &Row) -> Vec<String> {
    let Some(score) = &row.score else {
        return Vec::new();
    };
    let rules = view.inputs.current_rules();
    let mut steps = vec![format!("The answers bring {}.", score.marks)];
    if score.undecided > 0 {
        steps.push(format!(
            "{} of them {} for a person, and {} nothing so far.",
            score.undecided,
            plural::form(score.undecided, "waits", "wait"),
            plural::form(score.undecided, "brings", "bring")
        ));
    }
    for one in &score.sections {
        let name = &view.results.sections[usize::from(one.section)];
        steps.extend(
            one.missed
                .map(|least| format!("Section {name} has {}, below its minimum of {least}.", one.marks)),
        );
    }
    steps.extend(
        row.equated
            .map(|marks| format!("After normalisation, that is worth {marks}.")),
    );
    if let Some((awarded, marks)) = row.awarded.zip(row.marks()) {
        let is_limited = Some(awarded) < view.inputs.decisions.adjustments.marks_for(entry.candidate);
        let limit = if is_limited {
            " No total passes its maximum."
        } else {
            ""
        };
        steps.push(format!(
            "The board's awards add {awarded}, which makes {marks}.{limit}"
        ));
    }
    if let (Some(needed), Some(pass), Some(rounding), Some(marks)) = (
        row.needed,
        rules.percent(row.relaxation),
        rules.rounding,
        row.marks(),
    ) {
        let category = if entry.category.is_empty() {
            "none"
        } else {
            &entry.category
        };
        let disability = if entry.disability {
            ", with a disability"
        } else {
            ""
        };
        steps.push(format!(
            "The category is {category}{disability}, so the rule for {} applies.",
            rules.group(row.relaxation)
        ));
        let how = match rounding {
            Rounding::Exact => "Without rounding",
            Rounding::MarksDown => "Rounded down to whole marks",
            Rounding::PercentNearest => "With percentages rounded to whole numbers",
        };
        steps.push(format!(
            "It asks for {pass} of {}. {how}, that is {needed}.",
            marks.max
        ));
    }
    steps
}

pub(super) fn status_in_words(status: Status) -> String {
    status.to_string().replace('-', " ")
}

fn status_steps(zone: &Zone, view: &View, entry: &Entry, row: &Row) -> Vec<String> {
    let mut steps = Vec::new();
    if entry.removed {
        steps.push("The candidate had been taken out of the exam before it was closed.".to_owned());
    }
    for one in super::order_list::naming(&view.inputs.decisions, entry.candidate) {
        let article = if one.what.starts_with('a') { "An" } else { "A" };
        steps.push(format!(
            "{article} {} was ordered on {}, by {}: {}",
            one.what,
            zone.long_date(protocol::time::Instant(one.at)),
            one.by,
            one.reason
        ));
    }
    if let Some(reason) = view
        .inputs
        .decisions
        .why_cancelled(entry)
        .filter(|_| row.status == Status::Cancelled)
    {
        steps.push(format!(
            "The sitting was cancelled, and no resit has been closed since: {reason}"
        ));
    }
    steps.extend(row.wrong_answers.map(|count| {
        format!(
            "The tie-break counts {}.",
            plural::counted(count, "wrong answer", "wrong answers")
        )
    }));
    let rank = row.rank.filter(|_| row.is_declared());
    let rank = rank.map(|rank| format!(", with rank {rank} of {}", view.results.ranked));
    steps.push(format!(
        "The status is {}{}.",
        status_in_words(row.status),
        rank.unwrap_or_default()
    ));
    steps
}
