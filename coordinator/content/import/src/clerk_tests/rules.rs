//! Tests of QTI items whose processing rules do not do what their author meant.

use qti::conformance::Verdict;

use super::bytes;
use crate::{format::Format, report::report};

#[test]
fn qti_that_can_never_count_is_said_and_a_pattern_may_stand_in_a_variable() {
    for (name, said) in [
        (
            "delete-with-operands-swapped",
            "line 26: `delete` has its container first",
        ),
        (
            "interpolation-rising",
            "line 9: the first entry of an `interpolationTable` that is reached counts",
        ),
    ] {
        let item = bytes(&format!("qti/{name}/item.xml"));
        let found = report(Format::QtiItem, &item, "en").findings;
        let found: Vec<String> = found
            .iter()
            .map(|finding| format!("line {}: {}", finding.line, finding.problem))
            .collect();
        assert!(
            found.iter().any(|message| message.starts_with(said)),
            "{name}: {found:?}"
        );
    }
    let file = |name: &str| bytes(&format!("qti/pattern-in-a-variable/{name}"));
    let cases = qti::conformance::run(&file("item.xml"), &file("cases.json")).unwrap();
    assert_eq!(cases.len(), 3);
    assert!(cases.iter().all(|case| case.verdict == Verdict::Passed));
}
