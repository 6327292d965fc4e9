//! Compares a sealed paper with the file that a second paper setter proofread. Paper numbers, titles and generated
//! fields are ignored.

use protocol::paper::{Flow, Item, Paper};

use super::answer_key::AnswerKey;

/// Describes each difference between the sealed paper `one` and the file's paper `other`. Empty if both have the same
/// questions and keys. For the answer keys, it reports only that they differ.
pub fn differences(one: (&Paper, &AnswerKey), other: (&Paper, &AnswerKey)) -> Vec<String> {
    let ((one, one_key), (other, other_key)) = (one, other);
    let mut found = Vec::new();
    if one.languages != other.languages {
        found.push("the languages".to_owned());
    }
    if one_key.electives != other_key.electives {
        found.push("the electives".to_owned());
    }
    // A paper that was sealed before 0.7.0 has no instructions, whatever its file says.
    if !one.instructions().is_empty() && one.instructions() != other.instructions() {
        found.push("the instructions".to_owned());
    }
    if one.order != other.order {
        found.push("the order of the questions for candidates".to_owned());
    }
    for item in &one.items {
        match other.items.iter().find(|same| same.no == item.no) {
            None => found.push(format!("question {}: only the sealed paper has it", item.no)),
            Some(same) => {
                let what = of_item((one, item), (other, same));
                found.extend(what.map(|what| format!("question {}: {what}", item.no)));
            }
        }
    }
    let added = other
        .items
        .iter()
        .filter(|item| one.items.iter().all(|known| known.no != item.no));
    found.extend(added.map(|item| format!("question {}: only the file has it", item.no)));
    if one_key.items != other_key.items || one_key.sections != other_key.sections {
        found.push("the answer key".to_owned());
    }
    found
}

fn of_item((one, item): (&Paper, &Item), (other, same): (&Paper, &Item)) -> Option<&'static str> {
    let about = |paper: &Paper, item: &Item| -> Option<Flow> {
        paper.stimuli.get(usize::from(item.stimulus?)).cloned()
    };
    if item.stem != same.stem || item.body != same.body {
        Some("its text")
    } else if about(one, item) != about(other, same) {
        Some("the passage above it")
    } else if item.kind != same.kind {
        Some("its options")
    } else if (&item.marks, &item.penalty) != (&same.marks, &same.penalty) {
        Some("its marks")
    } else if item.section != same.section {
        Some("its section")
    } else if one.section_names(&item.section) != other.section_names(&same.section) {
        Some("its section's name in another language")
    } else {
        (item.is_fixed != same.is_fixed).then_some("whether its options are shuffled")
    }
}
