//! One flaw costs one question.

use proptest::{collection::vec, prelude::*, sample::select, test_runner::RngSeed};

use super::*;

/// The labels, and the words for a key and for a list of them.
const SCRIPTS: [([&str; 4], &str, &str); 5] = [
    (["a", "b", "c", "d"], "Ans", "Answer key"),
    (["1", "2", "3", "4"], "Correct Answer", "Answers"),
    (["अ", "ब", "क", "ड"], "उत्तर", "उत्तरसूची"),
    (["क", "ख", "ग", "घ"], "सही उत्तर", "उत्तरमाला"),
    (["الف", "ب", "ج", "د"], "جواب", "جوابات"),
];
const FLAWS: usize = 14;

/// The lines are the stem, four options and perhaps the key.
fn damage(lines: &mut Vec<String>, flaw: usize, number: usize) {
    let stem = format!("Is it damaged number {number}?");
    match flaw {
        0 => lines[0] = stem,
        1 => lines[0] = format!("{number} {stem}"),
        2 => lines[0] = lines[0].replacen(&number.to_string(), "90", 1),
        3 => lines[0] = format!("# {}", lines[0]),
        4 => drop(lines.drain(1..5)),
        5 => drop(lines.remove(1)),
        6 => drop(lines.remove(3)),
        7 => lines[3] = lines[2].clone(),
        8 => lines[4] = "None of them".to_owned(),
        9 => lines.truncate(5),
        10 => lines.push("Ans: z".to_owned()),
        11 => lines.push("Why is that so?".to_owned()),
        12 => lines.insert(1, "Explanation: Secret.".to_owned()),
        _ => lines[2].push_str(" ✓ sure"),
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: if fixtures::is_full() { 4_000 } else { 300 }, rng_seed: RngSeed::Fixed(7), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn a_damaged_question_leaves_all_others_as_they_were(
        keys in vec(0..4usize, 4..9),
        (labels, answer, list) in select(&SCRIPTS),
        (number, label) in (select(&["#.", "Q.#", "प्र. #."]), select(&["(#)", "#)"])),
        has_list in any::<bool>(),
        (damaged, flaw) in (0..8usize, 0..FLAWS),
    ) {
        // Nothing tells the options of a last question without number and key from a second list of the question above.
        let damaged = damaged % (keys.len() - usize::from(has_list && flaw == 0));
        let read = |flaw: Option<usize>| {
            let mut text = Vec::new();
            for (place, key) in keys.iter().enumerate() {
                let mut lines = vec![format!("{} Is it number {place}?", number.replace('#', &(place + 1).to_string()))];
                lines.extend(labels.iter().zip(["Tapi", "Mula", "Nira", "Bhima"]).map(|(name, text)| format!("{} {text}", label.replace('#', name))));
                lines.extend((!has_list).then(|| format!("{answer}: {}", labels[*key])));
                if let Some(flaw) = flaw.filter(|_| place == damaged) {
                    damage(&mut lines, flaw, place + 1);
                }
                text.extend(lines);
            }
            let listed = (1..).zip(&keys).map(|(number, key)| format!("{number}. {}", labels[*key]));
            text.extend([list.to_owned()].into_iter().chain(listed).filter(|_| has_list));
            let text = text.join("\n");
            let source = Source { format: Some(crate::format::Format::Text), ..source("", text.as_bytes()) };
            let read = read_with(source, &|_| None, &Options::default(), &Decisions::default());
            (shown(read.map(|read| read.imported).map_err(|why| why.to_string())), text)
        };
        let others = |paper: &str| -> Vec<String> {
            let is_other = |one: &&str| !one.contains("damaged") && !one.contains(&format!("number {damaged}?"));
            paper.split(" // ").filter(is_other).map(str::to_owned).collect()
        };
        let ((before, _), (after, text)) = (read(None), read(Some(flaw)));
        prop_assert_eq!(others(&before).len(), keys.len() - 1);
        prop_assert_eq!(others(&after), others(&before), "{}", text.replace('\n', "¶"));
    }
}

#[test]
fn a_flaw_outside_of_questions_costs_only_those_that_depend_on_it() {
    let long = "Goats climb. ".repeat(20);
    for (text, expected, error) in [
        ("1. A?¶(a) x (b) y¶2. B?¶(a) x (b) y¶Answer key¶1. a¶2. a¶2. b".to_owned(), "A?|*x|y", "question 2: the answer key does not fit"),
        ("Ans: a¶1. A?¶(a) x (b) y¶Ans: a".to_owned(), "A?|*x|y", "stands below no question"),
        ("# One¶1. A?¶(a) x (b) y¶Ans: a¶# Two [elective]¶2. B?¶(a) x (b) y¶Ans: a¶3. C?¶(a) x (b) y¶Ans: a".to_owned(), "One: A?|*x|y", "question 3: the heading"),
        (format!("1. A?¶(a) x (b) y¶Ans: a¶# {long}¶2. B?¶(a) x (b) y¶Ans: a"), "A?|*x|y", "too long for a section's name"),
    ] {
        let file = docx(&text.replace('¶', "\n"));
        let read = read_with(source("a.docx", &file), &|_| None, &Options::default(), &Decisions::default()).unwrap();
        assert!(read.errors.to_string().contains(error), "{}", read.errors);
        assert_eq!(shown(Ok(read.imported)), expected);
    }
}
