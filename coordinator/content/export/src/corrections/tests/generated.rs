//! The round trip as a property, over generated files of each format with awkward texts and some broken keys.

use proptest::{collection::vec, prelude::*, sample::select};

use super::{imported, questions, written};

const WORDS: [&str; 24] = [
    "river",
    "नदी",
    "دریا",
    "=A1",
    "+1",
    "007",
    "1/2",
    "01-Feb",
    "B",
    "a)",
    "Q1.",
    "same",
    "|x|",
    "[a.png]",
    "5%",
    "x<y",
    "&",
    "\"so\"",
    "$x^2$",
    "$5",
    "all of these",
    "Total",
    "_x000D_",
    "->",
];

#[derive(Debug, Clone)]
struct Question {
    stem: String,
    options: Vec<String>,
    /// The index of the right option. There may be no such option.
    right: usize,
    tag: &'static str,
}

fn question() -> impl Strategy<Value = Question> {
    let text = || vec(select(&WORDS[..]), 1..4).prop_map(|words| words.join(" "));
    let tag = select(&["rivers", "Unit 2", "a, b"][..]);
    (text(), vec(text(), 2..5), 0..4_usize, tag).prop_map(|(stem, options, right, tag)| Question {
        stem,
        options,
        right,
        tag,
    })
}

fn letter(place: usize) -> char {
    char::from(b'A' + place as u8)
}

fn write(name: &str, number: usize, question: &Question) -> String {
    let Question { stem, right, tag, .. } = question;
    let options = |write: &dyn Fn(usize, &str) -> String| -> String {
        let all = question.options.iter().enumerate();
        all.map(|(place, text)| write(place, text)).collect()
    };
    let key = letter(*right);
    match name {
        "a.csv" => {
            let quoted = |text: &str| format!(",\"{}\"", text.replace('"', "\"\""));
            let texts = quoted(tag) + &quoted(stem) + &options(&|_, text| quoted(text));
            format!("{key},{number},0.25,Why {number}.{texts}\n")
        }
        "a.gift" => {
            let bare = |text: &str| text.replace('=', "\\=");
            let sign = |place| if place == *right { '=' } else { '~' };
            let answers = options(&|place, text| format!("{}{}\n", sign(place), bare(text)));
            format!(
                "$CATEGORY: top/Maps/{tag}\n\n// [tag:{tag}]\n[plain]{} {{\n{answers}####Why.}}\n\n",
                bare(stem)
            )
        }
        "a.xml" => {
            let text = |text: &str| format!("<text><![CDATA[{text}]]></text>");
            let share = |place| if place == *right { 100 } else { -25 };
            let answer = |place, own: &str| {
                format!(
                    "<answer format='plain_text' fraction='{}'>{}</answer>",
                    share(place),
                    text(own)
                )
            };
            format!(
                "<question type='multichoice'><questiontext format='plain_text'>{}</questiontext>{}<tags><tag>{}</tag></tags></question>\n",
                text(stem),
                options(&answer),
                text(tag)
            )
        }
        _ => {
            let options = options(&|place, text| format!("{}) {text}\n", letter(place)));
            let caption = if name == "a.aiken" { "ANSWER" } else { "Key" };
            format!("{number}. Which {stem}?\n{options}{caption}: {key}\n\n")
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(100))]

    #[test]
    fn the_workbook_gives_the_files_questions_and_refuses_the_others(
        name in select(&["a.csv", "a.gift", "a.xml", "a.aiken", "a.txt"][..]),
        mut all in vec(question(), 1..6),
    ) {
        let options = vec!["Tapi".to_owned(), "Mula".to_owned()];
        all.insert(0, Question { stem: "plain".to_owned(), options, right: 0, tag: "rivers" });
        let body: String = (1..).zip(&all).map(|(number, one)| write(name, number, one)).collect();
        let file = match name {
            "a.csv" => format!("Answer position,marks,penalty,Explanation,Topic,stem,a,b,c,d\n{body}"),
            "a.xml" => format!("<quiz>{body}</quiz>"),
            _ => body,
        };
        let made = written(name, file.as_bytes());
        let before = questions(&imported(name, file.as_bytes()));
        let after = questions(&imported("c.xlsx", &made.bytes));
        prop_assert_eq!(after.len() + made.marked, made.rows);
        prop_assert!(made.rows >= all.len(), "{}", file);
        let mut earlier = before.iter();
        for question in &after {
            prop_assert!(earlier.any(|own| own == question), "{:?}\n{}", question, file);
        }
        prop_assert_eq!(after.len(), before.len(), "{}", file);
    }
}
