//! Writes generated questions into each format as a teacher would, without any escapes. Each must come back the same, or
//! be refused.

use std::{collections::BTreeMap, fmt::Write as _};

use papers::scoring::score_answers;
use proptest::{prelude::*, sample::select, strategy::ValueTree as _, test_runner::TestRunner};
use protocol::response::Response;
use quick_xml::escape::escape;

use crate::{
    csv::Imported,
    documents::word::writer,
    format::Format,
    paper::{Source, read},
};

const PLAIN: [&str; 6] = ["river", "Mars", "the long way", "München", "teacher’s", "100 °C"];

/// Texts with a sign that is syntax in some format.
const SIGNS: [&str; 22] = [
    "C#",
    "F# major",
    "F = ma",
    "y=2x",
    "cd ~/docs",
    r"C:\notes\new.txt",
    "List<String>",
    "a<b",
    "x && y",
    "A*",
    "2*x",
    "P(A|B)",
    "|x|",
    "{a}",
    "a, b; c",
    "\"quoted\"",
    "50%",
    "p -> q",
    "std::vec",
    "the # key",
    "the <br> tag",
    "the <script> tag",
];

const NUMBERS: [&str; 10] = [
    "7", "0.125", "2.5", "1.125", "3.142", "2500", "1250", "-0.5", "1234567", "1234.5",
];

#[derive(Debug, Clone)]
enum Answer {
    /// The second option is right.
    Choice(Vec<String>),
    Text(String),
    Number(&'static str),
}

#[derive(Debug, Clone)]
struct Case {
    stem: String,
    answer: Answer,
    format: Format,
    language: &'static str,
    is_grouped: bool,
    line_end: &'static str,
    encoding: &'static str,
}

fn cases() -> impl Strategy<Value = Case> {
    let text = || prop_oneof![select(&PLAIN[..]), select(&SIGNS[..])].prop_map(str::to_owned);
    let answer = prop_oneof![
        prop::collection::btree_set(text(), 3)
            .prop_map(Vec::from_iter)
            .prop_shuffle()
            .prop_map(Answer::Choice),
        text().prop_map(Answer::Text),
        select(&NUMBERS[..]).prop_map(Answer::Number),
    ];
    let formats = [
        Format::Csv,
        Format::Xlsx,
        Format::Gift,
        Format::Aiken,
        Format::MoodleXml,
        Format::Docx,
        Format::Text,
    ];
    let file = (
        select(formats.to_vec()),
        select(vec!["en", "de", "es"]),
        any::<bool>(),
        select(vec!["\n", "\r\n", "\r"]),
        select(vec!["UTF-8", "UTF-8 with mark", "UTF-16", "windows-1252"]),
    );
    (text(), answer, file).prop_map(
        |(topic, answer, (format, language, is_grouped, line_end, encoding))| Case {
            stem: format!("What goes with {topic} is ____."),
            format: if format == Format::Aiken && !matches!(answer, Answer::Choice(_)) {
                Format::Text
            } else {
                format
            },
            answer,
            language,
            is_grouped,
            line_end,
            encoding,
        },
    )
}

impl Case {
    /// Writes a number as people do in the case's language.
    fn number(&self, plain: &str) -> String {
        let (whole, places) = plain.split_at(plain.find('.').unwrap_or(plain.len()));
        let mut written = whole.to_owned();
        for place in (1..whole.len())
            .rev()
            .skip(2)
            .step_by(3)
            .filter(|_| self.is_grouped)
        {
            written.insert(place, ',');
        }
        let swapped = |sign| match sign {
            '.' if self.language != "en" => ',',
            ',' if self.language != "en" => '.',
            other => other,
        };
        written.chars().chain(places.chars()).map(swapped).collect()
    }

    fn rows(&self) -> [Vec<String>; 2] {
        let (kind, key, options) = match &self.answer {
            Answer::Choice(options) => ("choice", "B".to_owned(), options.clone()),
            Answer::Text(text) => ("text", text.clone(), vec![String::new(); 3]),
            Answer::Number(number) => ("number", self.number(number), vec![String::new(); 3]),
        };
        let header = ["kind", "key", "stem", "a", "b", "c"].map(str::to_owned).to_vec();
        [
            header,
            [vec![kind.to_owned(), key, self.stem.clone()], options].concat(),
        ]
    }

    fn workbook(&self) -> Vec<u8> {
        let mut workbook = rust_xlsxwriter::Workbook::new();
        let sheet = workbook.add_worksheet();
        sheet.write_row_matrix(0, 0, self.rows()).unwrap();
        if let Answer::Number(number) = self.answer {
            let format = rust_xlsxwriter::Format::new().set_num_format(if self.is_grouped {
                "#,##0.0"
            } else {
                "General"
            });
            sheet
                .write_number_with_format(1, 1, number.parse::<f64>().unwrap(), &format)
                .unwrap();
        }
        workbook.save_to_buffer().unwrap()
    }

    fn moodle(&self) -> String {
        let answer = |text: &str, percent| {
            format!(
                "<answer fraction=\"{percent}\" format=\"plain_text\"><text>{}</text></answer>",
                escape(text)
            )
        };
        let (kind, answers) = match &self.answer {
            Answer::Choice(options) => (
                "multichoice",
                options
                    .iter()
                    .zip([0, 100, 0])
                    .map(|(text, percent)| answer(text, percent))
                    .collect(),
            ),
            Answer::Text(text) => ("shortanswer", answer(text, 100)),
            Answer::Number(number) => ("numerical", answer(number, 100)),
        };
        let stem = format!(
            "<questiontext format=\"moodle_auto_format\"><text>{}</text></questiontext>",
            escape(&self.stem)
        );
        format!("<quiz>\n<question type=\"{kind}\">\n{stem}\n{answers}\n</question>\n</quiz>\n")
    }

    fn text(&self) -> String {
        let stem = &self.stem;
        match (self.format, &self.answer) {
            (Format::Csv, _) => {
                let separator = if self.language == "en" { "," } else { ";" };
                let line = |row: Vec<String>| {
                    let cells = row
                        .iter()
                        .map(|cell| format!("\"{}\"", cell.replace('"', "\"\"")));
                    cells.collect::<Vec<_>>().join(separator)
                };
                self.rows().map(line).join("\n")
            }
            (Format::MoodleXml, _) => self.moodle(),
            (Format::Gift, Answer::Choice(all)) => {
                let gap = if self.is_grouped { "\n" } else { " " };
                format!(
                    "{stem} {{{gap}~{}{gap}={}{gap}~{}{gap}}}\n",
                    all[0], all[1], all[2]
                )
            }
            (Format::Gift, Answer::Text(text)) => format!("{stem} {{={text}}}\n"),
            (Format::Gift, Answer::Number(number)) => format!("{stem} {{#{}}}\n", self.number(number)),
            (Format::Aiken, Answer::Choice(all)) => {
                format!("{stem}\nA. {}\nB. {}\nC. {}\nANSWER: B\n", all[0], all[1], all[2])
            }
            (_, Answer::Choice(all)) => format!(
                "1. {stem}\n(a) {}\n(b) {}\n(c) {}\nAns: b\n",
                all[0], all[1], all[2]
            ),
            (_, Answer::Text(text)) => format!("1. {stem}\nAns: {text}\n"),
            (_, Answer::Number(number)) => format!("1. {stem}\nAns: {}\n", self.number(number)),
        }
    }

    fn bytes(&self) -> Vec<u8> {
        let text = || self.text().replace('\n', self.line_end);
        match (self.format, self.encoding) {
            (Format::Xlsx, _) => self.workbook(),
            (Format::Docx, _) => writer::document(&writer::paragraphs(&self.text())).unwrap(),
            (_, "UTF-8") => text().into_bytes(),
            (_, "UTF-8 with mark") => format!("\u{feff}{}", text()).into_bytes(),
            (_, "UTF-16") => format!("\u{feff}{}", text())
                .encode_utf16()
                .flat_map(u16::to_le_bytes)
                .collect(),
            _ => encoding_rs::WINDOWS_1252.encode(&text()).0.into_owned(),
        }
    }

    fn is_same(&self, Imported { paper, key, .. }: &Imported) -> bool {
        let [item] = &paper.items[..] else { return false };
        let is_right =
            |response| score_answers(&key.items[&item.no], &[Some(response)], None).marks > 0.into();
        let options = item.kind.options();
        let is_answered = match &self.answer {
            Answer::Choice(all) => {
                let rights = options.iter().map(|option| is_right(Response::Choice(option.id)));
                options.iter().map(|option| &option.text[self.language]).eq(all)
                    && rights.eq([false, true, false])
            }
            Answer::Text(text) => {
                let parts = text
                    .split(['|', '=', '#', '~'])
                    .map(str::trim)
                    .filter(|part| part != text && !part.is_empty());
                let mut wrong = parts
                    .map(str::to_owned)
                    .chain([text.replace('*', "zz") + "z", text.replace('*', "z*")])
                    .filter(|one| one != text);
                is_right(Response::Text(text.clone())) && !wrong.any(|one| is_right(Response::Text(one)))
            }
            Answer::Number(number) => is_right(Response::Number((*number).to_owned())),
        };
        is_answered && item.stem[self.language] == self.stem
    }

    /// Whether nothing in the case has two readings, so that it must not be refused.
    fn is_ordinary(&self) -> bool {
        let has_sign = |text: &String| SIGNS.iter().any(|sign| text.contains(sign));
        !has_sign(&self.stem)
            && match &self.answer {
                Answer::Choice(all) => !all.iter().any(has_sign),
                Answer::Text(text) => !has_sign(text),
                Answer::Number(_) => !matches!(self.format, Format::Gift | Format::Xlsx),
            }
    }
}

#[test]
fn generated_questions_come_back_the_same_or_as_a_doubt() {
    let (mut runner, mut counts, mut faults) = (TestRunner::deterministic(), BTreeMap::new(), String::new());
    for _ in 0..if fixtures::is_full() { 100_000 } else { 4_000 } {
        let case = cases().new_tree(&mut runner).unwrap().current();
        let source = Source {
            name: "",
            bytes: &case.bytes(),
            format: Some(case.format),
            language: case.language,
            title: "T",
        };
        let read = read(source);
        let outcome = match &read {
            Ok(imported) if case.is_same(imported) => "the same",
            Ok(_) => "changed",
            Err(_) if case.is_ordinary() => "refused without cause",
            Err(_) => "a doubt",
        };
        let count = counts.entry(outcome).or_insert(0);
        *count += 1;
        if matches!(outcome, "changed" | "refused without cause") && *count <= 20 {
            writeln!(faults, "{outcome}: {case:?} {:?}", read.err()).unwrap();
        }
    }
    println!("{counts:?}");
    assert!(faults.is_empty(), "{counts:?}\n{faults}");
    assert!(counts["the same"] > 4 * counts["a doubt"], "{counts:?}");
}
