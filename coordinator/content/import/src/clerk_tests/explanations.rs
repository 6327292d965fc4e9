//! A bank keeps the text that a file labels as an explanation, and no other.

use crate::{
    Options,
    bank::{self, Bank},
    decisions::Decisions,
    explanation,
    paper::Source,
};

fn read(name: &str, text: &str) -> Bank {
    let source = Source {
        name,
        bytes: text.as_bytes(),
        format: None,
        language: "en",
        title: "T",
    };
    bank::read(source, &Options::default(), &Decisions::default()).unwrap()
}

/// Returns each explanation of the last part as `NUMBER LANGUAGE TEXT`.
fn explanations(name: &str, text: &str) -> Vec<String> {
    let part = read(name, text).whole().unwrap().pop().unwrap();
    let (paper, mut all) = (serde_json::to_string(&part.imported.paper).unwrap(), Vec::new());
    for (no, own) in &part.explanations {
        for (language, text) in &own.text {
            assert!(text.lines().all(|line| !paper.contains(line)), "{text}");
            all.push(format!("{no} {language} {text}"));
        }
    }
    all
}

#[test]
fn a_table_has_a_column_of_explanations_for_each_language_and_a_long_one_is_cut() {
    let table = "stem,a,b,key,Solution,Explanation (Marathi),Remarks\nOne?,x,y,A,It flows.,ती वाहते.,Ask Asha\nTwo?,x,y,B,,,\n";
    assert_eq!(explanations("a.csv", table), ["1 en It flows.", "1 mr ती वाहते."]);
    let warning = &read("a.csv", table).parts[0].imported.warnings;
    assert!(
        warning
            .iter()
            .any(|one| one.problem.contains("`Solution` is taken for explanations"))
    );

    let long = format!("stem,a,b,key,Feedback\nOne?,x,y,A,{}\n", "z".repeat(9_000));
    assert_eq!(
        explanations("a.csv", &long),
        [format!("1 en {}…", "z".repeat(2_000))]
    );
}

#[test]
fn a_typed_paper_keeps_only_what_is_labelled() {
    let paper = "1. Which?\n(a) x\n(b) y\nAns: a\nExplanation:- It flows.\nIt is long.\nDifficulty: hard\n\
        2. Who?\n(a) x\n(b) y\nAns: b\nHint: think\n\
        3. Where?\n(a) x\n(b) y\nAns: b\nस्पष्टीकरण: ती वाहते.";
    assert_eq!(
        explanations("a.txt", paper),
        ["1 en It flows.\nIt is long.", "3 en ती वाहते."]
    );
}

#[test]
fn general_feedback_is_kept_as_readable_text_and_that_of_an_option_is_not() {
    let gift = "[html]Which? {=x#Well done ~y ####<p>It is r<sup>2</sup>.</p><p>Count again.</p>}";
    assert_eq!(explanations("a.gift", gift), ["1 en It is r^(2).\nCount again."]);
}

/// Returns the first question's formatted text and its formatted explanation, as HTML.
fn formatted(name: &str, text: &str) -> [Option<String>; 2] {
    let part = read(name, text).whole().unwrap().remove(0);
    let item = &part.imported.paper.items[0];
    [&item.body, &part.explanations[&item.no].body].map(|body| Some(explanation::html(body.get("en")?)))
}

#[test]
fn a_formula_is_the_same_in_an_explanation_as_in_a_question() {
    for formula in [r"$\frac{1}{2}$", r"\(x^2\)", r"\[\sqrt{2}\]"] {
        let text = format!("So {formula} it is");
        for (name, file) in [
            (
                "a.csv",
                format!("stem,a,b,key,Explanation\n{text},x,y,A,{text}\n"),
            ),
            (
                "a.txt",
                format!("1. {text}\n(a) x\n(b) y\nAns: a\nExplanation: {text}\n"),
            ),
        ] {
            let [question, explanation] = formatted(name, &file);
            assert!(question.as_ref().unwrap().contains("<math"), "{file}");
            assert_eq!(question, explanation, "{file}");
        }
    }
    let markup = "r<sup>2</sup> and <math><msqrt><mi>x</mi></msqrt></math>";
    let [question, explanation] = formatted("a.gift", &format!("[html]{markup} {{=x ~y ####{markup}}}"));
    assert!(question.is_some());
    assert_eq!(question, explanation);
}

#[test]
fn what_is_no_formula_stays_text() {
    let table = |stem: &str, text: &str| format!("stem,a,b,key,Explanation\n{stem},x,y,A,{text}\n");
    for (stem, text) in [
        ("Which?", "It costs $5 and not $6."),
        ("Which?", r"So $\nosuchcommand{x}$ it is."),
        ("Which is LaTeX?", "Type $x^2$ for it."),
        ("Which?", "<math><mi>x</mi></math>"),
    ] {
        assert_eq!(formatted("a.csv", &table(stem, text))[1], None, "{text}");
        assert_eq!(
            explanations("a.csv", &table(stem, text)),
            [format!("1 en {text}")]
        );
    }
    let [_, mixed] = formatted("a.csv", &table("Which?", "<img src=x> & $x$"));
    assert!(mixed.unwrap().starts_with("&lt;img src=x&gt; &amp; <math"));
}

#[test]
fn aiken_takes_one_paragraph_and_refuses_where_its_end_is_in_doubt() {
    let file = include_str!("../../clerk-files/questions/aiken-explanation.txt").replace('\r', "");
    assert_eq!(explanations("a.txt", &file), ["1 en It has 1465 km."]);
    for doubtful in [
        file.replace("km.\n", "km.\n\nSo it is B.\n"),
        file.replace("km.\n\n", "km.\n"),
    ] {
        let errors = read("a.txt", &doubtful).errors.to_string();
        assert!(errors.contains("is no part of a question"), "{errors}");
    }
}

#[test]
fn explanations_follow_their_questions_into_the_parts_of_a_long_file() {
    let rows: Vec<_> = (1..=1001)
        .map(|no| format!("Add {no}.,number,1,Sum {no}"))
        .collect();
    let table = format!("stem,kind,key,explanation\n{}", rows.join("\n"));
    assert_eq!(explanations("a.csv", &table), ["1 en Sum 1001"]);
}
