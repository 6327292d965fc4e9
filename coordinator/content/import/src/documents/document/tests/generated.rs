//! Papers are drawn at random, written in a random layout, and must come back as they were drawn.

use proptest::{collection::vec, prelude::*, sample::select, test_runner::RngSeed};

use super::*;

const LABELS: [&str; 7] = [
    "a b c d",
    "A B C D",
    "1 2 3 4",
    "i ii iii iv",
    "अ ब क ड",
    "क ख ग घ",
    "الف ب ج د",
];
const PIECES: [&str; 24] = [
    "\n",
    "\n1. ",
    "\n2. ",
    "\n(a) ",
    "\n(b) ",
    " (b) ",
    " 2) ",
    "\t",
    "x",
    "?",
    "\nAns: a",
    "\nAnswer key",
    "\n# ",
    "[only]",
    "\nPassage ",
    "(Q. 1-2)",
    "\nExplanation:",
    "\u{200f}",
    "अ) ",
    "۱۔",
    "[2 marks]",
    "\nQ.",
    "(",
    ". ",
];

proptest! {
    #![proptest_config(ProptestConfig { cases: if fixtures::is_full() { 256 } else { 64 }, rng_seed: RngSeed::Fixed(42), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn a_paper_is_read_back_from_any_layout(
        sections in vec(vec((2..=4usize, 0..4usize, any::<bool>()), 1..7), 1..4),
        number in select(&["#.", "#)", "Q.#", "प्र. #.", "سوال #:"]),
        (labels, label) in (select(&LABELS), select(&["(#)", "#)", "#."])),
        gap in select(&["\n", "\t", " "]),
        (restarts, has_list) in any::<(bool, bool)>(),
        run_chars in 1..20usize,
    ) {
        let labels: Vec<&str> = labels.split(' ').collect();
        let (mut lines, mut keys, mut expected) = (vec!["1. Answer all.\n2. No phones.".to_owned()], vec!["Answer key".to_owned()], Vec::new());
        for (section, questions) in sections.iter().enumerate() {
            lines.push(format!("Section {section}"));
            for (place, (count, key, is_explained)) in questions.iter().enumerate() {
                let (key, stem) = (key % count, format!("Is {} < 1.5?", expected.len()));
                let no = (1 + if restarts { place } else { expected.len() }).to_string();
                lines.push(format!("{} {stem}", number.replace('#', &no)));
                let texts = ["Tapi", "2.5 kg", "मुळा", "R & D"];
                lines.push((0..*count).map(|at| format!("{} {}", label.replace('#', labels[at]), texts[at])).collect::<Vec<_>>().join(gap));
                keys.push(format!("{no}. {}", labels[key]));
                lines.extend((!has_list).then(|| format!("Ans: {}", labels[key])));
                lines.extend(is_explained.then(|| "Explanation: Secret.\nMore of it.".to_owned()));
                let options: String = (0..*count).flat_map(|at| [if at == key { "|*" } else { "|" }, texts[at]]).collect();
                expected.push(format!("Section {section}: {stem}{options}"));
            }
        }
        lines.extend(keys.into_iter().filter(|_| has_list));
        let text = lines.join("\n");
        // Word cuts a paragraph into runs anywhere.
        let paragraph = |line: &str| {
            let characters: Vec<char> = line.chars().collect();
            let runs = characters.chunks(run_chars).map(|piece| writer::run("", &String::from_iter(piece)) + &writer::run("<w:vanish/>", "Secret"));
            writer::paragraph("Normal", &runs.collect::<String>())
        };
        let file = writer::document(&text.lines().map(paragraph).collect::<String>()).unwrap();
        prop_assert_eq!(shown(import("a.docx", &file)), expected.join(" // "), "{}", text);
    }

    #[test]
    fn any_text_is_refused_or_gives_a_key_that_fits(texts in vec(vec(select(&PIECES), 0..25), 20)) {
        for pieces in texts {
            if let Ok(read) = import("a.txt", pieces.concat().as_bytes()) {
                prop_assert_eq!(read.key.check(&read.paper.outline()), Ok(()));
            }
        }
    }
}
