//! What a corrected key would change: the right answers in the question's words, and whose marks, by the answers that the centre
//! has now. Nothing is stored.

use std::sync::Arc;

use ops_api::{CHANGES_NAMED_MAX, InputError, KeyChange, KeyEffect, MarksChange};
use papers::{
    AnswerKey, ItemKey, Key,
    answer_key::{Section, words},
};
use protocol::{
    ids::{PaperRef, SittingId},
    merge::LatePolicy,
    paper::{Item, Paper},
};

use crate::{
    query::CANDIDATES_AT_ONCE,
    scoring::scripts::Scripts,
    service::{Service, ServiceError},
};

/// Characters of a question that are shown.
const QUESTION_CHARS_MAX: usize = 80;

/// The right answers that differ.
pub(super) fn changes(paper: &Paper, before: &AnswerKey, after: &AnswerKey) -> Vec<KeyChange> {
    let differing = paper.items.iter().filter_map(|item| {
        let (old, new) = (before.items.get(&item.no)?, after.items.get(&item.no)?);
        let described = |key: &ItemKey| {
            let words = words(item, key, &paper.languages);
            if old.penalty == new.penalty {
                words
            } else {
                format!("{words}, penalty {}", key.penalty)
            }
        };
        (old != new).then(|| KeyChange {
            what: match after.number_in_section(item.no) {
                Some(number) => format!("item {}, number {number} in {}", item.no, item.section),
                None => format!("item {}", item.no),
            },
            question: question(item, &paper.languages),
            before: described(old),
            after: described(new),
        })
    });
    let least = |section: &Section| match section.minimum {
        Some(minimum) => format!("at least {minimum} marks"),
        None => "no minimum".to_owned(),
    };
    let sections = before.sections.iter().zip(&after.sections);
    let sections = sections
        .filter(|(old, new)| old != new)
        .map(|(old, new)| KeyChange {
            what: format!("section {}", new.name),
            question: String::new(),
            before: least(old),
            after: least(new),
        });
    differing.chain(sections).collect()
}

/// Warnings for keys that accepted several answers or gave part of the marks, and no longer do.
pub(super) fn replaced_whole(before: &AnswerKey, after: &AnswerKey) -> Vec<InputError> {
    let has_alternatives = |item: &ItemKey| match item.key.itself() {
        Key::Shares(_) | Key::Sum(_) | Key::Numbers(_) => true,
        Key::Texts(texts) => texts.accepted.len() > 1,
        _ => false,
    };
    let warnings = before.items.iter().filter_map(|(no, old)| {
        let new = after.items.get(no)?;
        let lost = match (&old.key, &new.key) {
            (Key::Program(_), Key::Program(_)) | (_, Key::ByHand) => return None,
            (Key::Program(_), _) => {
                "its own rules (QTI), with any other answers or shares of the marks in them"
            }
            _ if has_alternatives(old) && !has_alternatives(new) => {
                "all answers and shares of the marks that it had"
            }
            _ => return None,
        };
        Some(InputError {
            line: 0,
            column: String::new(),
            problem: format!(
                "item {no}: the new key replaces {lost}; write those that stay into the column `key` too"
            ),
        })
    });
    warnings.collect()
}

/// The beginning of a question, on one line.
pub(in crate::service) fn question(item: &Item, languages: &[String]) -> String {
    let text = languages.iter().find_map(|language| item.stem.get(language));
    let text = text.or_else(|| item.stem.values().next());
    let words = text
        .map(|text| text.split_whitespace().collect::<Vec<_>>().join(" "))
        .unwrap_or_default();
    match words.char_indices().nth(QUESTION_CHARS_MAX) {
        Some((end, _)) => format!("{}…", &words[..end]),
        None => words,
    }
}

/// Whose marks differ, in each sitting of the paper that somebody has begun. Takes a while where many sat.
pub(super) fn effects(
    service: &Service,
    paper: PaperRef,
    before: &AnswerKey,
    after: &AnswerKey,
) -> Result<Vec<KeyEffect>, ServiceError> {
    let sittings: Vec<(SittingId, String, LatePolicy)> = service.centre.read(|state| {
        let policy = |id| state.current_scores(id).map(|set| set.policy).unwrap_or_default();
        let sittings = state.sittings().filter(|sitting| sitting.paper == paper);
        sittings
            .map(|one| (one.id, one.title.clone(), policy(one.id)))
            .collect()
    });
    let mut effects = Vec::new();
    for (sitting, title, policy) in sittings {
        let none = KeyEffect {
            sitting,
            title,
            gain: 0,
            lose: 0,
            same: 0,
            candidates: Vec::new(),
        };
        let effect = effect(service, none, policy, before, after)?;
        if effect.gain + effect.lose + effect.same > 0 {
            effects.push(effect);
        }
    }
    Ok(effects)
}

fn effect(
    service: &Service,
    mut effect: KeyEffect,
    policy: LatePolicy,
    before: &AnswerKey,
    after: &AnswerKey,
) -> Result<KeyEffect, ServiceError> {
    let held = Arc::new(service.centre.load_counted_blocking(effect.sitting)?);
    let scripts = [before, after].map(|key| Scripts::new(&held, &service.cluster_key, key));
    let candidates = service.centre.read(|state| state.candidates_of([effect.sitting]));
    for piece in candidates.chunks(CANDIDATES_AT_ONCE) {
        let attempts = held.read(|state, attempts| {
            let begun = attempts
                .counting_of(piece, policy)
                .into_iter()
                .filter(|(_, attempt)| attempt.started.is_some());
            let marked = begun.map(|(candidate, attempt)| {
                let marks = scripts
                    .each_ref()
                    .map(|scripts| scripts.marks(state, candidate, &attempt, policy));
                let person = state.person(effect.sitting, candidate);
                let person = person.map(|person| (person.roll.to_owned(), person.name.to_owned()));
                (candidate, person, attempt, marks)
            });
            marked.collect::<Vec<_>>()
        });
        for (candidate, person, attempt, [old, new]) in attempts {
            let from = papers::score_with(before, &attempt, policy, &old);
            let to = papers::score_with(after, &attempt, policy, &new);
            match to.total.cmp(&from.total) {
                std::cmp::Ordering::Equal => {
                    effect.same += 1;
                    continue;
                }
                std::cmp::Ordering::Greater => effect.gain += 1,
                std::cmp::Ordering::Less => effect.lose += 1,
            }
            if let Some((roll, name)) = person.filter(|_| effect.candidates.len() < CHANGES_NAMED_MAX) {
                effect.candidates.push(MarksChange {
                    candidate,
                    roll,
                    name,
                    from: Some(from.total_text()),
                    to: to.total_text(),
                    why: String::new(),
                });
            }
        }
    }
    Ok(effect)
}
