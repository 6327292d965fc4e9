//! Tests of question tables as teachers type them: passages, languages, numbering, and pictures stored next to the
//! file.

use protocol::paper::PaperOrder;

use crate::{
    csv::{self, Imported},
    folder::packed,
    paper::{Source, read},
    report,
};

fn table(rows: &str) -> Result<Imported, String> {
    csv::paper(rows.as_bytes(), "T").map_err(|errors| errors.to_string())
}

#[test]
fn a_passage_stands_above_each_of_its_questions() {
    let imported = table(
        "key,passage,stem,a,b,passage_mr,stem_mr,a_mr,b_mr\n\
         A,Sunita keeps two goats.,How many?,Two,Three,सुनीताकडे दोन शेळ्या आहेत.,किती?,दोन,तीन\n\
         B,same,Whose?,Ravi's,Sunita's,same,कोणाच्या?,रवीच्या,सुनीताच्या\n\
         A,,Another?,x,y,,आणखी?,क,ख\n",
    )
    .unwrap();
    let stimuli: Vec<Option<u16>> = imported.paper.items.iter().map(|item| item.stimulus).collect();
    assert_eq!(stimuli, [Some(0), Some(0), None]);
    assert_eq!(imported.paper.stimuli.len(), 1);
    assert_eq!(imported.paper.stimuli[0].len(), 2);
}

#[test]
fn questions_may_be_in_one_language_for_everybody_and_options_keep_their_place() {
    let imported = table(
        "key,only,fixed,stem,a,b,c,stem_mr,a_mr,b_mr,c_mr\n\
         A,en,,Which word is a noun?,goat,run,blue,,,,\n\
         C,,C,Which?,x,y,neither,कोणते?,क,ख,एकही नाही\n",
    )
    .unwrap();
    let [first, second] = &imported.paper.items[..] else {
        panic!("two questions")
    };
    assert_eq!(first.stem["mr"], "Which word is a noun?");
    assert_eq!(first.kind.options()[0].text["mr"], "goat");
    let fixed: Vec<bool> = second
        .kind
        .options()
        .iter()
        .map(|option| option.is_fixed)
        .collect();
    assert_eq!(fixed, [false, false, true]);
    let both = table("key,only,stem,a,b,stem_mr,a_mr,b_mr\nA,en,Which?,x,y,कोणते?,क,ख\n").unwrap_err();
    assert!(
        both.contains("column stem_mr: is given, but the column `only`"),
        "{both}"
    );
}

#[test]
fn a_paper_need_not_be_in_english() {
    let marathi = table("key,stem_mr,a_mr,b_mr\nब,कोणते?,क,ख\nअ,कोण?,क,ख\n").unwrap();
    assert_eq!(marathi.paper.languages, ["mr"]);
    assert_eq!(marathi.paper.title["mr"], "T");
    let source = Source {
        name: "paper.csv",
        bytes: "key,stem,a,b\nA,कोणते?,क,ख\n".as_bytes(),
        format: None,
        language: "mr",
        title: "T",
    };
    let named = read(source).unwrap();
    assert_eq!(
        (named.paper.languages, named.warnings),
        (vec!["mr".to_owned()], Vec::new())
    );
}

#[test]
fn numbers_may_begin_again_in_each_section_and_headings_are_told_where_they_belong() {
    let imported = table(
        "item,section,key,stem,a,b\n1,Geography,A,One?,x,y\n2,\"\"\"\",A,Two?,x,y\n1,Arithmetic,A,Three?,x,y\n",
    )
    .unwrap();
    let sections: Vec<(u16, &str)> = imported
        .paper
        .items
        .iter()
        .map(|item| (item.no.0, item.section.as_str()))
        .collect();
    assert_eq!(sections, [(1, "Geography"), (2, "Geography"), (3, "Arithmetic")]);
    assert!(imported.warnings[0].to_string().contains("begin again"));
    let heading = table("key,stem,a,b\nSection A,,,\nA,One?,x,y\n").unwrap_err();
    assert!(
        heading.contains("a heading stands in the column `section`"),
        "{heading}"
    );
}

#[test]
fn pictures_beside_a_table_are_shown_and_missing_ones_are_named() {
    let rows = "key,stem,a,b\nA,Which river? [map.png: two rivers],Tapi,Mula\n";
    let png = b"\x89PNG\r\n\x1a\npicture".to_vec();
    let files = |with_picture: bool| {
        let picture = with_picture.then(|| ("paper/map.png".to_owned(), png.clone()));
        let table = ("paper/paper.csv".to_owned(), rows.as_bytes().to_vec());
        packed(&picture.into_iter().chain([table]).collect()).unwrap()
    };
    let import = |bytes: &[u8]| {
        read(Source {
            name: "paper.zip",
            bytes,
            format: None,
            language: "en",
            title: "T",
        })
    };
    let imported = import(&files(true)).unwrap();
    assert_eq!((imported.paper.pictures.len(), imported.warnings.len()), (1, 0));
    assert_eq!(imported.paper.items[0].stem["en"], "Which river? two rivers");
    let missing = import(&files(false)).unwrap_err().to_string();
    assert!(
        missing.contains("the picture `map.png` is not in the file"),
        "{missing}"
    );
    let checked = report::package(&files(true), "en").unwrap();
    assert!(checked.iter().all(|(_, file)| file.is_good()), "{checked:?}");
}

#[test]
fn numbers_before_questions_are_no_part_of_them() {
    let imported =
        table("key,stem,a,b\nA,1. Which river?,x,y\nA,Q. 2) Which town?,x,y\nA,3. 5 and 6?,x,y\n").unwrap();
    let stems: Vec<&str> = imported
        .paper
        .items
        .iter()
        .map(|item| item.stem["en"].as_str())
        .collect();
    assert_eq!(stems, ["Which river?", "Which town?", "5 and 6?"]);
    assert_eq!(imported.paper.order, PaperOrder::Shuffled);
    let kept = table("key,stem,a,b\nA,1. Which river?,x,y\nA,Which town?,x,y\n").unwrap();
    assert_eq!(kept.paper.items[0].stem["en"], "1. Which river?");
}

#[test]
fn a_picture_that_many_questions_show_counts_once() {
    // Noise, which compresses as badly as a real picture.
    let noise = (0..1024 * 1024_u32).map(|place| (place.wrapping_mul(2_654_435_761) >> 13) as u8);
    let picture: Vec<u8> = b"\x89PNG\r\n\x1a\n".iter().copied().chain(noise).collect();
    let rows = (1..=40).map(|number| format!("A,[map.png: a map] Which town has the number {number}?,x,y\n"));
    let table = ["key,stem,a,b\n".to_owned()]
        .into_iter()
        .chain(rows)
        .collect::<String>();
    let files = [
        ("map.png".to_owned(), picture),
        ("paper.csv".to_owned(), table.into_bytes()),
    ];
    let folder = packed(&files.into_iter().collect()).unwrap();
    let source = Source {
        name: "paper.zip",
        bytes: &folder,
        format: None,
        language: "en",
        title: "T",
    };
    let imported = read(source).unwrap_or_else(|errors| panic!("{errors}"));
    assert_eq!(
        (imported.paper.items.len(), imported.paper.pictures.len()),
        (40, 1)
    );
}

#[test]
fn kinds_keys_and_penalties_are_understood_as_people_write_them() {
    let imported = table(
        "kind,key,penalty,tags,stem,a,b,c\n\
         MCQ,Option B,-0.5,rivers; maps,Which?,x,y,z\n\
         msq,AC,,,Which two?,x,y,z\n\
         Order,CAB,,,In order?,x,y,z\n\
         essay,,,,Why?,,,\n",
    )
    .unwrap();
    let kinds: Vec<&str> = imported
        .paper
        .outline()
        .items
        .values()
        .map(|item| item.kind.name())
        .collect();
    assert_eq!(kinds, ["one choice", "choices", "an order", "a text"]);
    assert_eq!(imported.paper.items[0].penalty, "0.5");
}

#[test]
fn a_section_name_that_only_looks_the_same_is_named() {
    for twin in ["Cafe\u{301}", "Ｃafé", "Café."] {
        let rows = format!("section,key,stem,a,b\nCafé,A,One?,x,y\n{twin},B,Two?,x,y\n");
        let imported = table(&rows).unwrap();
        let warnings: String = imported.warnings.iter().map(ToString::to_string).collect();
        assert!(warnings.contains("there are two"), "{twin}: {warnings}");
    }
}

#[test]
fn slips_that_show_only_beside_other_questions_are_told() {
    let imported = table(
        "section,key,passage,stem,a,b\n\
         Reading,A,Sunita keeps goats.,How many?,Two,Three\n\
         reading,B,,Whose?,Ravi's,Sunita's\n\
         Reading,A,She has a well.,How deep?,Deep,Not deep\n\
         Reading,A,,Why?,\"|a|b|\n|c|d\",y\n",
    )
    .unwrap();
    let message: Vec<String> = imported.warnings.iter().map(ToString::to_string).collect();
    for part in [
        "line 3: the section `reading` is written `Reading` in line 2",
        "line 5: the passage of line 4 stands above that question alone",
        "line 5, column a: looks like a table",
    ] {
        assert!(
            message.iter().any(|message| message.contains(part)),
            "{message:?}"
        );
    }
    assert!(
        message
            .iter()
            .any(|message| message.contains("line 3: the passage of line 2")),
        "{message:?}"
    );
    assert_eq!(message.len(), 4, "{message:?}");
}
