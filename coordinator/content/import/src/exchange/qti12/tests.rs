use std::collections::{BTreeMap, BTreeSet};

use papers::{answer_key::words, scoring::score};
use proptest::{collection::vec, prelude::*, test_runner::RngSeed};
use protocol::{
    ids::{ItemNo, OptionId},
    merge::LatePolicy,
    response::Response,
};
use rust_decimal::Decimal;

use crate::{
    csv::{Imported, documented_tests::attempt},
    folder::packed,
    paper::{self, Source},
    report,
};

/// Made by text2qti.
const PACKAGE: &[u8] = include_bytes!("../../../clerk-files/questions/text2qti.zip");
const BLANK: &str =
    "<response_str ident='r'><render_fib><response_label ident='a'/></render_fib></response_str>";

fn imported(name: &str, bytes: &[u8]) -> Result<Imported, String> {
    let source = Source {
        name,
        bytes,
        format: None,
        language: "en",
        title: "T",
    };
    paper::read(source).map_err(|errors| errors.to_string())
}

fn file(items: &str) -> String {
    format!("<questestinterop><assessment><section>{items}</section></assessment></questestinterop>")
}

fn quiz(items: &str) -> Result<Imported, String> {
    imported("quiz.xml", file(items).as_bytes())
}

/// An item of 100 points, so that marks are percentages.
fn item(kind: &str, fields: &str, rules: &str) -> String {
    format!(
        "<item title='Question'><itemmetadata><qtimetadata><qtimetadatafield><fieldlabel>question_type</fieldlabel>\
         <fieldentry>{kind}_question</fieldentry></qtimetadatafield><qtimetadatafield><fieldlabel>points_possible</fieldlabel>\
         <fieldentry>100.0</fieldentry></qtimetadatafield></qtimetadata></itemmetadata><presentation><material>\
         <mattext texttype='text/html'><![CDATA[Which?]]></mattext></material>{fields}</presentation><resprocessing><outcomes>\
         <decvar maxvalue='100' minvalue='0'/></outcomes>{rules}</resprocessing></item>"
    )
}

fn four_options(attributes: &str, prompt: &str) -> String {
    let labels = [1, 2, 3, 4].map(|id| {
        format!(
            "<response_label ident='{id}'><material><mattext>river {id}</mattext></material></response_label>"
        )
    });
    format!(
        "<response_lid {attributes}>{prompt}<render_choice>{}</render_choice></response_lid>",
        labels.concat()
    )
}

fn test(name: &str, value: impl std::fmt::Display) -> String {
    format!("<{name} respident='r'>{value}</{name}>")
}

fn rule(condition: &str, score: impl std::fmt::Display) -> String {
    format!(
        "<respcondition><conditionvar>{condition}</conditionvar><setvar action='Set'>{score}</setvar></respcondition>"
    )
}

fn matching(parts: [&str; 3]) -> String {
    let rows = [0, 1, 2].map(|row| {
        four_options(
            &format!("ident='{row}'"),
            &format!("<material><mattext>town {row}</mattext></material>"),
        )
    });
    let rules = [(2, 1), (0, 3), (1, 3)].map(|(row, right)| {
        rule(
            &format!("<varequal respident='{row}'>{right}</varequal>"),
            parts[row],
        )
    });
    item("matching", &rows.concat(), &rules.concat().replace("Set", "Add"))
}

fn marks(imported: &Imported, no: u16, response: Response) -> Decimal {
    score(
        &imported.key,
        &attempt(ItemNo(no), response),
        LatePolicy::InTimeOnly,
    )
    .total
}

fn keys(imported: &Imported) -> Vec<String> {
    let items = imported.paper.items.iter();
    items
        .map(|item| words(item, &imported.key.items[&item.no], &imported.paper.languages))
        .collect()
}

#[test]
fn a_package_of_text2qti_has_its_keys_points_picture_and_order() {
    let read = imported("quiz.zip", PACKAGE).unwrap();
    assert_eq!(
        keys(&read),
        [
            "Godavari (2.5 marks)",
            "True (1 mark)",
            "2 + 4 (1 mark)",
            "2\\*x | 2x (1 mark)",
            "1.4141 to 1.4143 (1 mark)",
            "1 to 2 (1 mark)",
            "marked by people (4 marks)"
        ]
    );
    assert_eq!(read.paper.pictures.len(), 1);
    assert!(read.paper.items[0].is_fixed);
    assert_eq!(marks(&read, 4, Response::Text("2*X".to_owned())), Decimal::ONE);
    assert_eq!(marks(&read, 4, Response::Text("2+x".to_owned())), Decimal::ZERO);
    for (path, report) in report::package(PACKAGE, "en").unwrap() {
        assert!(report.is_good(), "{path}: {report:?}");
    }
}

#[test]
fn pictures_of_canvas_are_found_in_the_package_and_never_above_it() {
    let made = qti::Package::open(PACKAGE).unwrap();
    let picture = made.get("images/नदी map.png").unwrap();
    let with = |address: &str, place: &str| {
        let essay = item("essay", BLANK, "").replace(
            "Which?",
            &format!("<img src=\"{address}\" alt=\"a > b\" loading=\"lazy\">"),
        );
        let files = BTreeMap::from([
            ("export/imsmanifest.xml".to_owned(), b"<manifest/>".to_vec()),
            ("export/g1/g1.xml".to_owned(), file(&essay).into_bytes()),
            (place.to_owned(), picture.to_vec()),
        ]);
        imported("quiz.zip", &packed(&files).unwrap()).map(|read| read.paper.pictures.len())
    };
    let address = "$IMS-CC-FILEBASE$/Uploaded%20Media/a%26b.png?canvas_=1&amp;canvas_qs_wrap=1";
    assert_eq!(
        with(address, "export/web_resources/Uploaded Media/a&b.png"),
        Ok(1)
    );
    for address in ["../../a.png", "$IMS-CC-FILEBASE$/%2E%2E/a.png", "a.png"] {
        assert!(with(address, "a.png").is_err(), "{address}");
    }
}

#[test]
fn an_equation_image_becomes_one_formula() {
    for image in [
        r#"<img class="equation_image" title="x&lt;\frac{1}{2}" src="/equation_images/x">"#,
        r#"In LaTeX: <img class="equation_image" data-equation-content="x<y\frac{1}{2}" />"#,
        r#"<img class="equation_image" title="\frac12"><span class="hidden-readable"><math/></span>"#,
    ] {
        let read = quiz(&item("essay", BLANK, "").replace("Which?", image)).unwrap();
        let body = serde_json::to_string(&read.paper.items[0].body).unwrap();
        assert_eq!(body.matches("\"mfrac\"").count(), 1, "{image}: {body}");
    }
}

#[test]
fn pairs_keep_their_distractors() {
    let read = quiz(&matching(["33.33"; 3])).unwrap();
    assert!(keys(&read)[0].starts_with("town 0 with river 3, town 1 with river 3, town 2 with river 1"));
    assert!(
        matches!(&read.paper.items[0].kind, protocol::paper::ItemKind::Match(pairs) if pairs.columns.len() == 4)
    );
}

#[test]
fn what_no_draft_can_say_is_refused_by_name() {
    let group = |selection: &str, items: &str| {
        format!(
            "<section title='G'><selection_ordering><selection>{selection}</selection></selection_ordering>{items}</section>"
        )
    };
    let choice = |rules: &str| item("multiple_choice", &four_options("ident='r'", ""), rules);
    let right = rule(&test("varequal", 1), 100);
    for (items, why) in [
        (
            group(
                "<selection_number>1</selection_number>",
                &choice(&right).repeat(2),
            ),
            "question `Which?`: its group `G` picks 1 of 2",
        ),
        (
            group("<sourcebank_ref>b</sourcebank_ref>", ""),
            "section `G`: it draws on a question bank",
        ),
        (item("calculated", BLANK, ""), "type calculated"),
        (
            item("short_answer", BLANK, &rule(&test("varsubstring", "a"), 100)),
            "at `varsubstring` in line 1",
        ),
        (item("short_answer", &BLANK.repeat(2), &right), "2 fields"),
        (
            item("essay", "<material><mataudio/></material>", ""),
            "`mataudio`",
        ),
        (
            item("numerical", BLANK, &rule(&test("vargte", 1), 100)),
            "at `vargte`",
        ),
        (
            item(
                "multiple_answers",
                &four_options("ident='r' rcardinality='Multiple'", ""),
                &right,
            ),
            "at `conditionvar`",
        ),
        (choice(&rule(&test("varequal", 9), 100)), "`9` is scored"),
        (choice(&rule("<other/>", 100)), "at `other`"),
        (choice(&right.replace("Set", "Multiply")), "at `setvar`"),
        (choice(&right).replace("ident='2'", "ident='1'"), "identifier `1`"),
        (choice(""), "no answer brings"),
        (matching(["50", "25", "25"]), "equal part"),
    ] {
        let errors = quiz(&items).map(drop).expect_err(why);
        assert!(errors.contains(why), "{why}: {errors}");
    }
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(12), ..ProptestConfig::default() })]

    #[test]
    fn a_choice_scores_as_its_rules_run(rules in vec((1..=4u8, 0..=2u32, any::<bool>(), prop::bool::weighted(0.3)), 1..5)) {
        let written = rules.iter().map(|(option, halves, adds, continues)| {
            let start = if *continues { "<respcondition continue='Yes'>" } else { "<respcondition>" };
            rule(&test("varequal", option), halves * 50).replace("Set", if *adds { "Add" } else { "Set" }).replace("<respcondition>", start)
        });
        let run = |given: u8| {
            let mut score = 0;
            for (_, halves, adds, continues) in rules.iter().filter(|rule| rule.0 == given) {
                score = score * u32::from(*adds) + halves * 50;
                if !continues { break; }
            }
            score
        };
        match quiz(&item("multiple_choice", &four_options("ident='r'", ""), &written.collect::<String>())) {
            Ok(read) => for given in 1..=4 {
                prop_assert_eq!(marks(&read, 1, Response::Choice(OptionId(given))), run(given).into());
            },
            Err(why) => prop_assert!(rules.iter().any(|rule| rule.3) || (1..=4).all(|given| run(given) < 100), "{why}"),
        }
    }

    #[test]
    fn only_the_right_set_scores(right in 1..16u8, given in 1..16u8) {
        let set = |bits: u8| (1..=4).filter(|id| bits >> (id - 1) & 1 == 1).map(OptionId).collect::<BTreeSet<_>>();
        let tests = [4, 2, 1, 3].map(|id| {
            let equal = test("varequal", id);
            if set(right).contains(&OptionId(id)) { equal } else { format!("<not>{equal}</not>") }
        });
        let field = four_options("ident='r' rcardinality='Multiple'", "");
        let read = quiz(&item("multiple_answers", &field, &rule(&format!("<and>{}</and>", tests.concat()), 100))).unwrap();
        prop_assert_eq!(marks(&read, 1, Response::Choices(set(given))), (100 * u8::from(right == given)).into());
    }

    #[test]
    fn a_number_scores_by_the_first_range_that_holds_it(ranges in vec((-4..4i32, -4..4i32, 1..4i32, any::<bool>()), 1..4)) {
        let written = ranges.iter().zip([100, 0, 50]).map(|((exact, from, width, is_open), score)| {
            let lower = test(if *is_open { "vargt" } else { "vargte" }, format!("{from}0.0e-01"));
            rule(&format!("<or>{}<and>{lower}{}</and></or>", test("varequal", exact), test("varlte", from + width)), score)
        });
        let read = quiz(&item("numerical", BLANK, &written.collect::<String>())).unwrap();
        for given in -5..8 {
            let first = ranges.iter().zip([100, 0, 50]).find(|((exact, from, width, is_open), _)| {
                given == *exact || (from + i32::from(*is_open)..=from + width).contains(&given)
            });
            prop_assert_eq!(marks(&read, 1, Response::Number(given.to_string())), first.map_or(0, |(_, score)| score).into());
        }
    }

    #[test]
    fn no_html_loses_a_question(html in r#"(<img|>|"|'| src=| title=| class="equation_image"|%2|\.\./|न| ){0,14}"#) {
        let read = super::read(file(&item("essay", BLANK, "").replace("Which?", &html)).as_bytes(), "en").unwrap();
        prop_assert_eq!(read.drafts.len() + read.refused.len(), 1);
    }
}
