use proptest::{prelude::*, test_runner::RngSeed};

use super::*;
use crate::{beside, csv::Imported};

/// A name, and headers that mean it. `?` stands for a question to the person.
const PAPER: [(&str, &str); 15] = [
    (
        "item",
        "Q. No|QNo|q_no|Sr No|S.No|No|QuestionNum|अ. क्र.|अनुक्रमांक|क्रम संख्या|प्र. क्र.",
    ),
    (
        "stem",
        "Questions|questionText|Prompt|प्रश्न / Question|Question (in full)",
    ),
    (
        "stem_ur",
        "Question (Urdu)|Urdu Question|question_ur|سوال (اردو)|Question in Urdu (typed)",
    ),
    (
        "a",
        "option1|OptionA|optiona|पर्याय१|Choice_1|answer1|(A)|Option A text|पर्याय अ",
    ),
    ("b_kn", "Option 2 (Kannada)|option_b_kn|B (Kannada)"),
    ("s", "Option S|option19"),
    (
        "key",
        "correct_answer|Correctanswer|Answers|Answer(s)|answer(A-D)|Answer key|correctLabel|अचूक उत्तर|Key text",
    ),
    ("marks", "Max marks|Points|Marks (each)"),
    ("penalty", "Negative marks|Marks (negative)"),
    ("kind", "question_type"),
    ("also", "Also accepted|Other answers"),
    ("fixed", "Keep order"),
    ("tags", "Keywords"),
    ("skip", "id|Index|q_id|Subject|Explanation (Hindi)|Page No|Set by"),
    (
        "?",
        "Options|option0|option27|correct_index|Incorrect answer|Question image|Skip|Question (Hindi/Urdu)|Reference text",
    ),
];

const APPLICANTS: [(&str, &str); 10] = [
    ("number", "Candidate ID"),
    (
        "application",
        "Registration No.|regno|Application ID|Hall Ticket Number|नोंदणी क्रमांक|Admit card no",
    ),
    (
        "name",
        "Name of Teacher|Student Name|शिक्षकाचे नाव|Applicant’s Full Name|विद्यार्थ्याचे नाव|अभ्यर्थी का नाम|Name (as per Aadhaar)",
    ),
    ("district", "Dist.|जिल्ह्याचे नाव|Exam District"),
    ("venue", "Name of Examination Center|परीक्षा केंद्र"),
    ("disability", "PwD|PwBD (Yes/No)|Person with Disability"),
    ("medium", "Medium of Exam|माध्यम"),
    ("electives", "Elective|Optional Subjects"),
    (
        "skip",
        "Father's Name|School Name|Name of the School|वडिलांचे नाव|शाळेचे नाव|E-mail ID|Sr. No.|अ.क्र.|UDISE code|School District",
    ),
    (
        "?",
        "No.|ID|User Name|Scribe Name|School Medium|Disability Category|Centre Code|Teacher/School Name|No. of Students",
    ),
];

fn row(cell: &str) -> Row {
    Row {
        cells: vec![cell.to_owned()],
        ..Row::default()
    }
}

fn import(file: &str, mapping: &str) -> Result<Imported, String> {
    csv::paper_beside(
        file.as_bytes(),
        "T",
        "en",
        &beside::nothing,
        &mapping.parse().unwrap(),
    )
    .and_then(csv::PartlyImported::whole)
    .map_err(|errors| errors.to_string())
}

fn candidates(file: &str, mapping: &str) -> String {
    let read = lists::applications::read(
        file.as_bytes(),
        &mapping.parse().unwrap(),
        &ColumnMapping::default(),
    );
    let rows = read
        .rows
        .iter()
        .map(|row| row.cells().collect::<Vec<_>>().join(" "));
    rows.chain(read.errors.iter().map(ToString::to_string)).collect()
}

#[test]
fn headers_are_understood_by_their_words_or_not_at_all() {
    type Lookup = for<'a> fn(&'a Row, &'a ColumnMapping) -> Header<'a>;
    let mut wrong = Vec::new();
    for (cases, lookup) in [
        (&PAPER[..], Columns::header as Lookup),
        (&APPLICANTS[..], |row, mapping| {
            lists::applications::KIND.header(row, mapping)
        }),
    ] {
        for (expected, headers) in cases {
            for header in headers.split('|') {
                let name = lookup(&row(header), &ColumnMapping::default()).names.remove(0);
                wrong.extend((name.as_deref().unwrap_or("?") != *expected).then_some((header, name)));
            }
        }
    }
    assert_eq!(wrong, []);
}

#[test]
fn unknown_columns_are_named_and_the_advice_works() {
    let file = "Unit test\nPrashna;P1;P2;Uttar;Shelf\nWhich?;x;y;2;easy\n";
    let refused = import(file, "").unwrap_err();
    assert!(
        refused.contains("`Uttar`") && refused.contains("--column \"Prashna=NAME\""),
        "{refused}"
    );
    let said = "prashna=stem\nP1=a\nP2=b\nUttar=key";
    assert!(
        import(file, said)
            .unwrap_err()
            .contains("--column \"Shelf=skip\"")
    );
    assert!(
        import(file, &format!("{said}\nShelf=hue"))
            .unwrap_err()
            .contains("cannot be read as `hue`")
    );
    let plain = import("stem,a,b,key\nWhich?,x,y,B\n", "").unwrap();
    for mapping in [
        &format!("{said}\nShelf=skip"),
        "#1=stem\n#2=a\n#3=b\n#4=key\n#5=skip",
    ] {
        let read = import(file, mapping).unwrap();
        assert!(read.paper == plain.paper && read.key == plain.key && read.warnings.is_empty());
    }
    let columns = paper(Format::Csv, file.as_bytes(), &said.parse().unwrap()).unwrap();
    assert_eq!((&columns[4].name, &*columns[4].samples[0]), (&None, "easy"));
}

#[test]
fn a_header_is_no_question_and_a_question_no_header() {
    assert!(
        import("Prashna,Answer,A,B,C,D\nWhich?,A,w,x,y,z\n", "")
            .unwrap_err()
            .contains("`Prashna`")
    );
    assert_eq!(
        paper(Format::Csv, b"Which?,x,y,A\n", &ColumnMapping::default()),
        None
    );
    assert_eq!(
        import("Name one,w,x,y,z,A\n", "Shelf=skip")
            .unwrap()
            .paper
            .items
            .len(),
        1
    );
}

#[test]
fn advice_never_quotes_what_a_shell_would_run() {
    let refused = import("stem,key,a,b,$PRICE\nWhich?,A,x,y,z\n", "").unwrap_err();
    assert!(refused.contains("\"#5=skip\""), "{refused}");
}

#[test]
fn a_table_has_up_to_sixteen_languages() {
    let file = |count: usize| {
        let stems: Vec<_> = ('a'..='z')
            .take(count)
            .map(|letter| format!("stem_q{letter}"))
            .collect();
        format!("kind,{}\nlong{}\n", stems.join(","), ",Write.".repeat(count))
    };
    assert_eq!(import(&file(16), "").unwrap().paper.languages.len(), 16);
    assert!(import(&file(17), "").unwrap_err().contains("at most 16"));
}

#[test]
fn of_two_possible_numbers_the_person_chooses() {
    let file = "Application No,Registration No.,Father's Name,Teacher Name,District\n7,8,Ram,Asha,pune\n";
    assert!(candidates(file, "").contains("as `Application No` and as `Registration No.`"));
    assert_eq!(candidates(file, "Application No=skip"), "8 Asha pune");
    assert!(candidates(file, "#1=roll\nCity=skip").contains("no such column"));
    let columns = applications(file.as_bytes(), &ColumnMapping::default()).unwrap();
    assert_eq!(columns.iter().filter(|column| column.name.is_none()).count(), 2);
}

#[test]
fn a_name_is_joined_from_all_its_parts_or_none() {
    let read = |header: &str| candidates(&format!("number,district,{header}\n1,pune,Patil,Asha,Ram\n"), "");
    assert_eq!(read("Surname,First Name,Middle Name"), "1 pune Asha Ram Patil");
    assert!(read("Surname,Name,Father").contains("stands twice"));
    assert!(read("School,First Name,Father").contains("column last_name: the column is missing"));
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(42), ..ProptestConfig::default() })]

    #[test]
    fn any_headers_in_any_order_can_be_mapped(
        headers in proptest::collection::btree_set("[a-zक-ह][a-z0-9=_.(]{0,9}", 4),
        columns in Just(vec![("stem", "Which?"), ("a", "x"), ("b", "y"), ("key", "B")]).prop_shuffle(),
    ) {
        let headers = Vec::from_iter(headers);
        let said: Vec<_> = headers.iter().zip(&columns).map(|(header, (name, _))| format!("{header}={name}")).collect();
        let sent = said.join("\n").parse::<ColumnMapping>().unwrap().to_string();
        let cells: Vec<_> = columns.iter().map(|(_, cell)| *cell).collect();
        let read = import(&format!("{}\n{}\n", headers.join(","), cells.join(",")), &sent).unwrap();
        let plain = import("stem,a,b,key\nWhich?,x,y,B\n", "").unwrap();
        prop_assert!(read.paper == plain.paper && read.key == plain.key);
    }
}

#[test]
fn a_category_is_a_tag_an_empty_column_is_not_asked_about_and_small_numbers_may_be_marks() {
    let survey = |table: &str| paper(Format::Csv, table.as_bytes(), &ColumnMapping::default()).unwrap();
    let table = "stem,a,b,key,Category,Image,Weightage,Zxq\nWhich?,Tapi,Mula,B,Rivers,,2,1998";
    let columns = survey(table);
    let names: Vec<_> = columns[4..].iter().map(|one| one.name.as_deref()).collect();
    assert_eq!(names, [Some("tags"), Some(SKIP), None, None]);
    assert_eq!(possible_marks(&columns), [7]);
    assert!(possible_marks(&survey(&table.replace("Zxq", "Marks"))).is_empty());
}

#[test]
fn other_names_are_the_part_of_a_name_that_is_lacking_beside_a_surname() {
    for (header, part) in [
        ("OTHER NAMES,SURNAME,Roll No", Some("first_name")),
        ("Forename(s),Surname,Roll No", Some("first_name")),
        ("Other Name,Surname,First Name", Some("middle_name")),
        ("Other Names,Name,Roll No", Some(SKIP)),
    ] {
        let table = format!("{header}\nTara,Naik,1");
        let columns = applications(table.as_bytes(), &ColumnMapping::default()).unwrap();
        assert_eq!(columns[0].name.as_deref(), part, "{header}");
    }
}
