//! Describes what a corrected key would change: the right answers, in the question's own words, and whose marks change,
//! given the answers that the centre has now. Nothing is stored.

use ops_api::{InputError, KeyChange, KeyEffect};
use papers::{AnswerKey, ItemKey, ItemRule, Key, KeyRules, KeySet, medium_names, plural};
use protocol::{exam::ExamId, ids::PaperRef, paper::Paper};
use results::keys::KeyPart;

use crate::{Service, ServiceError, publish::results::key_effects};

/// Describes the differences between two keys: the changes for everybody, and those that apply only to some mediums.
pub(super) fn changes(paper: &Paper, before: &KeySet, after: &KeySet) -> Vec<KeyChange> {
    let mut all = Vec::new();
    for results::keys::KeyChange { place, mediums } in results::keys::changes(before, after) {
        if mediums.is_empty() {
            let own = after
                .mediums
                .keys()
                .filter(|code| differs(&place, after.rules_of(code), after.common_rules()));
            let common = change(paper, &place, before.common_rules(), after.common_rules());
            all.extend(common.map(|common| limited(common, "except", own)));
            continue;
        }
        // Mediums whose change has the same description share one entry.
        let mut groups: Vec<(KeyChange, Vec<&String>)> = Vec::new();
        for medium in &mediums {
            let (old, new) = (before.rules_of(medium), after.rules_of(medium));
            // Skip a medium that the correction leaves unchanged. The common entry names it as an exception.
            let Some(own) = change(paper, &place, old, new).filter(|_| differs(&place, old, new)) else {
                continue;
            };
            let same = groups
                .iter_mut()
                .find(|(one, _)| one.before == own.before && one.after == own.after);
            match same {
                Some((_, codes)) => codes.push(medium),
                None => groups.push((own, vec![medium])),
            }
        }
        all.extend(
            groups
                .into_iter()
                .map(|(own, codes)| limited(own, "only", codes.into_iter())),
        );
    }
    all
}

/// Appends any `mediums` to a change's heading, as in `question 7, only in Urdu`. `how` is "only" or "except".
fn limited<'a>(mut change: KeyChange, how: &str, mediums: impl Iterator<Item = &'a String>) -> KeyChange {
    let names = medium_names(mediums);
    if !names.is_empty() {
        change.what = format!("{}, {how} in {names}", change.what);
    }
    change
}

fn differs(place: &KeyPart, one: KeyRules<'_>, other: KeyRules<'_>) -> bool {
    match place {
        KeyPart::Item(no) => one.item(*no) != other.item(*no),
        KeyPart::Minimum(section) => minimum(one, section) != minimum(other, section),
    }
}

fn minimum(rules: KeyRules<'_>, section: &str) -> String {
    let section = rules.key.sections.iter().find(|one| one.name == section);
    match section.and_then(|one| one.minimum) {
        Some(minimum) => format!("at least {}", plural::counted(minimum, "mark", "marks")),
        None => "no minimum".to_owned(),
    }
}

/// Describes one item, or one section's minimum, before and after a correction.
fn change(paper: &Paper, place: &KeyPart, before: KeyRules<'_>, after: KeyRules<'_>) -> Option<KeyChange> {
    let no = match place {
        KeyPart::Item(no) => no,
        KeyPart::Minimum(section) => {
            return Some(KeyChange {
                what: format!("section {section}"),
                question: String::new(),
                before: minimum(before, section),
                after: minimum(after, section),
            });
        }
    };
    let item = paper.items.iter().find(|item| item.no == *no)?;
    let (old, new) = (before.item(*no)?, after.item(*no)?);
    let described = |rule: ItemRule<'_>| {
        let words = rule.words(item, &paper.languages);
        if old.key.penalty == new.key.penalty {
            words
        } else {
            format!("{words}, penalty {}", rule.key.penalty)
        }
    };
    Some(KeyChange {
        what: match after.key.number_in_section(item.no) {
            Some(number) => format!("question {no}, number {number} in {}", item.section),
            None => format!("question {no}"),
        },
        question: papers::answer_key::question_words(item, &paper.languages),
        before: described(old),
        after: described(new),
    })
}

/// Warns about items whose key accepted several answers or gave partial marks, and no longer does in some medium.
pub(super) fn replaced_whole(before: &KeySet, after: &KeySet) -> Vec<InputError> {
    let mut all = replaced_in(&before.common, &after.common);
    for medium in before.mediums.keys().chain(after.mediums.keys()) {
        for own in replaced_in(before.of_medium(medium), after.of_medium(medium)) {
            if all.iter().all(|other| other.problem != own.problem) {
                all.push(own);
            }
        }
    }
    all
}

fn replaced_in(before: &AnswerKey, after: &AnswerKey) -> Vec<InputError> {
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
                "question {no}: the new key replaces {lost}; write those that stay into the column `key` too"
            ),
        })
    });
    warnings.collect()
}

/// Counts the candidates whose marks change, in each sitting of the paper's exam. This is slow for large sittings.
pub(super) fn effects(
    service: &Service,
    paper: PaperRef,
    after: &KeySet,
) -> Result<Vec<KeyEffect>, ServiceError> {
    let exam = service
        .centre
        .read(|state| state.exam_of_paper(paper).map(ExamId::of));
    exam.map_or(Ok(Vec::new()), |exam| key_effects(service, exam, after))
}
