//! Finds options that look different but sound alike, so that a candidate with a screen reader cannot choose between
//! them. `paper check` refuses them. An import only warns, because released versions accepted such papers.

use std::collections::{BTreeMap, HashMap};

use protocol::paper::{Choice, Item, KindOf, Node, Paper};

use super::{FINDINGS_MAX, Finding, Severity, spoken::words};
use crate::fault::excerpt;

/// Returns one finding at `line` for each spoken text that several of the item's options share.
pub(crate) fn alike(item: &Item, line: u64) -> Vec<Finding> {
    let mut lists = lists_of(&item.kind);
    if let KindOf::Parts(parts) = &item.kind {
        lists.extend(parts.iter().flat_map(|part| lists_of(&part.kind)));
    }
    let twice: BTreeMap<String, &str> = lists.into_iter().flat_map(homophones).collect();
    let finding = |(spoken, language): (String, &str)| Finding {
        severity: Severity::Blocks,
        line,
        problem: format!(
            "two options sound alike in `{language}`: a screen reader says `{}` for both; put the difference into words, or into the pictures' texts",
            excerpt(&spoken)
        ),
    };
    twice.into_iter().map(finding).collect()
}

/// Like [`alike`], but for a whole paper that has no line numbers. Each finding names its question.
pub(crate) fn in_paper(paper: &Paper) -> impl Iterator<Item = Finding> {
    let found = paper.items.iter().flat_map(|item| {
        alike(item, 0).into_iter().map(move |finding| Finding {
            problem: format!("question {}: {}", item.no, finding.problem),
            ..finding
        })
    });
    found.take(FINDINGS_MAX)
}

/// Returns the lists of an item whose entries a candidate must be able to tell apart.
fn lists_of<Parts>(kind: &KindOf<Parts>) -> Vec<&[Choice]> {
    match kind {
        KindOf::Match(matched) => vec![matched.rows.as_slice(), matched.columns.as_slice()],
        KindOf::Gaps(gaps) => vec![gaps.words.as_slice()],
        other => vec![other.options()],
    }
}

/// Returns each spoken text that different-looking options share, with its language. Options that also look the same,
/// such as a word offered twice for two gaps, put nobody at a disadvantage.
fn homophones(options: &[Choice]) -> Vec<(String, &str)> {
    let mut first: HashMap<(String, &str), Vec<Node>> = HashMap::new();
    let mut twice = Vec::new();
    for option in options {
        for (language, text) in &option.text {
            let plain = || vec![Node::Text(text.split_whitespace().collect::<Vec<_>>().join(" "))];
            let seen = option.body.get(language).cloned().unwrap_or_else(plain);
            let spoken = (words(&seen), language.as_str());
            if *first.entry(spoken.clone()).or_insert_with(|| seen.clone()) != seen {
                twice.push(spoken);
            }
        }
    }
    twice
}

#[cfg(test)]
mod tests {
    use crate::{
        format::Format,
        paper::{Source, read},
        report::report,
    };

    fn qti(one: &str, other: &str) -> (Format, String) {
        let item = format!(
            "<assessmentItem identifier='i' title='t'><responseDeclaration identifier='RESPONSE' cardinality='single' \
             baseType='identifier'><correctResponse><value>A</value></correctResponse></responseDeclaration><itemBody><p>Which?</p>\
             <choiceInteraction responseIdentifier='RESPONSE'><simpleChoice identifier='A'>{one}</simpleChoice>\
             <simpleChoice identifier='B'>{other}</simpleChoice></choiceInteraction></itemBody>\
             <responseProcessing template='match_correct'/></assessmentItem>"
        );
        (Format::QtiItem, item)
    }

    fn gift(one: &str, other: &str) -> (Format, String) {
        (
            Format::Gift,
            format!("[html]Which? {{=[html]{one} ~[html]{other}}}"),
        )
    }

    fn is_refused((format, text): &(Format, String)) -> bool {
        let checked = report(*format, text.as_bytes(), "en");
        assert_eq!(checked.deliverable, 1, "{checked:?}");
        !checked.is_good()
            && checked
                .findings
                .iter()
                .any(|finding| finding.problem.contains("sound alike"))
    }

    #[test]
    fn the_check_refuses_what_sounds_alike_and_an_import_names_it() {
        for file in [
            qti("<u>re</u>cord", "re<u>cord</u>"),
            gift("<b>v</b>", "v"),
            gift("10<sup>2</sup>", "10²"),
            (Format::Csv, "key,stem,a,b\nA,Which?,x²,x squared\n".to_owned()),
        ] {
            assert!(is_refused(&file), "{file:?}");
            let source = Source {
                name: "item.xml",
                bytes: file.1.as_bytes(),
                format: Some(file.0),
                language: "en",
                title: "T",
            };
            let warnings = read(source).unwrap().warnings;
            assert!(
                warnings
                    .iter()
                    .any(|warning| warning.problem.contains("sound alike")),
                "{file:?}"
            );
        }
        assert!(is_refused(&qti(
            "<img src='a.png' alt='A shape'/>",
            "<img src='b.png' alt='A shape'/>"
        )));
    }

    #[test]
    fn powers_and_indices_do_not_sound_alike_and_a_word_may_stand_twice() {
        for file in [
            gift("10<sup>2</sup>", "102"),
            qti("10<sup>2</sup>", "10<sub>2</sub>"),
            (
                Format::Csv,
                "kind,key,stem,a,b,c\norder,A;B;C,Order,day,by,day\n".to_owned(),
            ),
        ] {
            assert!(!is_refused(&file), "{file:?}");
        }
    }
}
