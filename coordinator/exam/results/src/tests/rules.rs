//! Reading the board's rules.

use super::exam::TET;
use crate::Rules;

#[test]
fn rules_read_back_from_toml_and_json() {
    let text =
        format!("\u{feff}tie_breaks = [\"section: Maths\", \"age\"]\n{TET}\n[papers]\n2v1 = \"as-scored\"");
    let rules = Rules::from_toml(text.replace('\n', "\r\n").as_bytes()).unwrap();
    assert_eq!(Rules::from_toml(rules.to_toml().as_bytes()).unwrap(), rules);
    assert_eq!(
        serde_json::from_value::<Rules>(serde_json::to_value(&rules).unwrap()).unwrap(),
        rules
    );
    let line = "pass 60%, rounding marks-down; 55% for SC, ST, OBC, a disability; ties by section:Maths, then older; paper 2v1 is not normalised";
    assert_eq!(rules.to_string(), line);
    assert_eq!(Rules::from_toml(b"").unwrap(), Rules::default());
}

#[test]
fn a_slip_in_a_line_names_the_line_and_the_remedy() {
    for (text, line, remedy) in [
        ("\npass = 60", 2, r#"in quotes, such as "60%""#),
        ("pass = \"60\"", 1, r#"such as "60%""#),
        ("pass = \"100.01%\"", 1, "up to 100"),
        ("pass = \"55.555%\"", 1, "at most two places"),
        ("pass = \"60%\"\nrounding = \"down\"", 2, "marks-down"),
        ("# नियम\n\npas = \"60%\"", 3, "`pass`"),
        ("\ntie_breaks = [\"name\"]", 2, "section:NAME"),
        ("[papers]\n2v1 = \"scale\"", 2, "as-scored"),
        ("\n[[relaxed]]\ndisability = true", 2, "`pass`"),
    ] {
        let error = Rules::from_toml(text.as_bytes()).unwrap_err().0;
        assert!(
            error.starts_with(&format!("line {line}: ")) && error.contains(remedy),
            "{error}"
        );
    }
}

#[test]
fn rules_that_are_incomplete_or_contradictory_say_what_to_write() {
    for (text, remedy) in [
        ("pass = \"60%\"".to_owned(), "say whether 82 passes"),
        ("rounding = \"exact\"".into(), "pass is missing"),
        (format!("{TET}[[relaxed]]\npass = \"50%\""), "give it categories"),
        (TET.replace("55%", "65%"), "swap them"),
        (format!("categories = [\"obc\"]{TET}"), "take it out of one list"),
        ("[papers]\nfirst = \"base\"".into(), "for example 1v1"),
        ("[papers]\n1v1 = \"base\"\n2v1 = \"base\"".into(), "choose one"),
        (format!("tie_breaks = {:?}", ["older"; 9]), "at most 8"),
        (
            format!("categories = [\"{}\"]", "x".repeat(20_000)),
            "longer than",
        ),
    ] {
        let error = Rules::from_toml(text.as_bytes()).unwrap_err().0;
        assert!(error.contains(remedy), "{error}");
    }
    assert!(Rules::from_toml(b"\xff\xfe").unwrap_err().0.contains("UTF-8"));
}

#[test]
fn the_usual_slips_in_a_file_say_what_to_write() {
    let general = "pass = \"60%\"\nrounding = \"exact\"\n";
    for (rest, advice) in [
        ("[relaxed]\npass = \"55%\"", "two brackets"),
        ("categories = [Open]", "straight quotes"),
        ("[[relaxed]]\npass = \"55%\"\ntie_breaks = []", "above the first"),
    ] {
        let why = Rules::from_toml([general, rest].concat().as_bytes())
            .unwrap_err()
            .0;
        assert!(why.contains(advice), "{why}");
    }
}

#[test]
fn spellings_of_one_category_are_one_and_a_fraction_is_noticed() {
    let rules = Rules::from_toml(b"pass = \"0.6%\"\nrounding = \"exact\"").unwrap();
    let sizes = [("OPEN".to_owned(), 7), ("Open".to_owned(), 22)].into();
    let found = crate::summary::category_warnings(&rules, &sizes);
    assert!(
        found[0].contains("category Open (29 registered)") && found[1].contains("only 0.6%"),
        "{found:?}"
    );
}
