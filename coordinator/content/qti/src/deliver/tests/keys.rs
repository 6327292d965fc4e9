//! The key that a proof shows earns the marks that it shows.

use super::*;

const FIELD: &str = "<textEntryInteraction responseIdentifier='RESPONSE'/>";

/// An item worth 4 whose key is 10, and whose score is this expression.
fn worth_four(field: &str, score: &str) -> String {
    format!(
        "<assessmentItem identifier='i' title='t'>{}<outcomeDeclaration identifier='SCORE' cardinality='single' baseType='float' \
         normalMaximum='4'/><itemBody><p>Guess</p>{field}</itemBody><responseProcessing><setOutcomeValue identifier='SCORE'>{score}\
         </setOutcomeValue></responseProcessing></assessmentItem>",
        declared("single", "float", &["10"])
    )
}

fn lookup(attributes: &str, entries: &[(u8, &str)]) -> String {
    let entry = |(from, to): &(u8, &str)| {
        format!("<interpolationTableEntry sourceValue='{from}' targetValue='{to}'/>")
    };
    let entries: String = entries.iter().map(entry).collect();
    format!(
        "<lookupTable><variable identifier='RESPONSE'/><interpolationTable defaultValue='0' {attributes}>{entries}</interpolationTable></lookupTable>"
    )
}

fn refusal(xml: &str) -> String {
    try_item(xml).err().map_or_default(|faults| faults.to_string())
}

#[test]
fn a_lookup_table_is_scored_by_steps_or_refused() {
    let steps = made(&worth_four(FIELD, &lookup("", &[(10, "4"), (5, "1")])));
    assert_eq!(
        score(&steps, r#"{"parts":{"1":{"number":"10"}}}"#).marks,
        Decimal::from(4)
    );
    assert_eq!(
        score(&steps, r#"{"parts":{"1":{"number":"7"}}}"#).marks,
        Decimal::ONE
    );
    for (table, why) in [
        (
            lookup("interpolationMethod='linear'", &[(10, "4"), (0, "0")]),
            "the attribute `interpolationMethod`",
        ),
        (
            lookup("interpolationMethod='linear'", &[(0, "0"), (10, "4")]),
            "the attribute `interpolationMethod`",
        ),
        (lookup("", &[(0, "0"), (10, "4")]), "write the greatest first"),
        (
            lookup("", &[(10, "4")]).replace("interpolationTableEntry", "entry"),
            "`entry` must not stand here",
        ),
    ] {
        let said = refusal(&worth_four(FIELD, &table));
        assert!(said.contains(why), "{why}: {said}");
    }
}

#[test]
fn an_attribute_that_scoring_would_ignore_is_named() {
    let rounded = "<round places='1'><variable identifier='RESPONSE'/></round>";
    assert!(refusal(&worth_four(FIELD, rounded)).contains("`round` has the attribute `places`"));
    let near =
        "<equal tolerance='0.5'><variable identifier='RESPONSE'/><correct identifier='RESPONSE'/></equal>";
    let program = crate::compile(&xml::parse(worth_four(FIELD, near).as_bytes()).unwrap()).unwrap();
    assert!(program.remarks[0].text.contains("no toleranceMode"));
}

#[test]
fn a_key_that_earns_less_than_the_marks_is_refused() {
    for earned in ["0", "1"] {
        let said = refusal(&worth_four(FIELD, &lookup("", &[(10, earned)])));
        let why = format!("its correct response earns {earned} by its rules, but the item is worth 4");
        assert!(said.contains(&why), "{said}");
    }
}

#[test]
fn a_key_that_earns_more_or_a_rounding_less_is_remarked() {
    for (earned, is_remarked) in [("4", false), ("3.99", true), ("5", true)] {
        let remarks = made(&worth_four(FIELD, &lookup("", &[(10, earned)]))).remarks;
        let has_remark = remarks
            .iter()
            .any(|remark| remark.text.contains("but the item is worth 4"));
        assert_eq!(has_remark, is_remarked, "{earned}");
    }
}

#[test]
fn an_item_whose_faulty_rule_is_named_is_still_imported_and_says_what_its_key_earns() {
    let remarks = made(&worth_four(FIELD, "<mapResponse identifier='RESPONSE'/>")).remarks;
    for said in ["has no mapping", "earns 0 by its rules"] {
        assert!(
            remarks.iter().any(|remark| remark.text.contains(said)),
            "{remarks:?}"
        );
    }
}

#[test]
fn a_key_that_no_candidate_can_give_is_refused_or_remarked() {
    let slider = |step: u8| {
        let field = format!(
            "<sliderInteraction responseIdentifier='RESPONSE' lowerBound='0' upperBound='30' step='{step}'/>"
        );
        refusal(&worth_four(&field, &lookup("", &[(10, "4")])))
    };
    assert_eq!(slider(5), "");
    assert!(slider(3).contains("no candidate can give its correct response"));
    let body = "<p>Q</p><choiceInteraction responseIdentifier='RESPONSE'><simpleChoice identifier='A'>a</simpleChoice></choiceInteraction>";
    let remarks = made(&item_xml(&declared("single", "identifier", &["Z"]), body)).remarks;
    assert!(remarks[0].text.contains("`Z`, which is none of its choices"));
}
