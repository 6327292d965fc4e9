//! Styles, classes and fonts of an item's text are shown or refused, as in the HTML of other formats.

use super::*;

fn with_body(text: &str, option: &str) -> String {
    let body = format!(
        "<p>{text}</p>\n<choiceInteraction responseIdentifier='RESPONSE' class='qti-labels-none two-columns'>\n\
         <simpleChoice identifier='A' {option}>a</simpleChoice></choiceInteraction>"
    );
    item_xml(&declared("single", "identifier", &["A"]), &body)
}

#[test]
fn what_a_style_says_is_shown() {
    let text = "<span style='font-family: Symbol'>p</span>r<span style='vertical-align: super'>2</span><b hidden='hidden'>key</b>\
        <feedbackInline outcomeIdentifier='SCORE' identifier='F' class='unknown' style='content: x'/>";
    let item = made(&with_body(text, "class='qti-underline'")).item;
    assert_eq!(item.stem["en"], "πr2");
    let shown = json(&item);
    assert!(shown.contains(r#"{"tag":"sup","content":["2"]}"#), "{shown}");
    assert!(shown.contains(r#"{"tag":"u","content":["a"]}"#), "{shown}");
}

#[test]
fn what_cannot_be_shown_is_refused_with_its_line() {
    for (text, option, why) in [
        (
            "0.<span style='text-decoration: overline'>3</span>",
            "",
            "line 5: the style `text-decoration: overline`",
        ),
        (
            "<font face='Kruti Dev 010'>unh</font>",
            "",
            "line 5: `unh` is written in the font Kruti Dev 010",
        ),
        ("<span class='sqrt'>49</span>", "", "line 5: the class `sqrt`"),
        (
            "<m:oMath xmlns:m='omml'><m:r>3</m:r></m:oMath>",
            "",
            "line 5: `oMath` is not delivered",
        ),
        (
            "<math><mn>0.</mn><menclose notation='top'><mn>3</mn></menclose></math>",
            "",
            "line 5: `menclose` is not delivered",
        ),
        (
            "Q",
            "style='display: none'",
            "line 7: the style `display: none` of `simpleChoice`",
        ),
    ] {
        let faults = try_item(&with_body(text, option)).err().unwrap().to_string();
        assert!(faults.contains(why), "{faults}");
    }
}

#[test]
fn the_stylesheet_of_a_package_is_read() {
    let xml = with_body("<span class='marked'>3</span>", "").replace(
        "<itemBody>",
        "<stylesheet href='a.css' type='text/css'/><itemBody>",
    );
    let with_css = |css: &str| {
        let package = Package::single("a.css", css.as_bytes());
        let wanted = DeliveryOptions {
            language: "en",
            source: Source::Package(&package, ""),
            weight: Real::from(1),
        };
        item(&normalise(xml::parse(xml.as_bytes()).unwrap()), wanted).map(|made| json(&made.item))
    };
    assert!(with_css(".marked { color: blue }").is_ok());
    assert!(
        with_css(".marked { text-decoration: underline }")
            .unwrap()
            .contains(r#""tag":"u""#)
    );
    assert!(
        with_css(".marked { border-top: solid }")
            .unwrap_err()
            .to_string()
            .contains("border-top")
    );
    assert!(
        with_css("")
            .unwrap_err()
            .to_string()
            .contains("the class `marked`")
    );
}
