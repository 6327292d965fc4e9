use import::{
    paper::{Source, read},
    template::TABLE,
};

use super::*;

#[test]
fn languages_stand_side_by_side_and_the_key_apart() {
    let source = Source {
        name: "paper.csv",
        bytes: TABLE.as_bytes(),
        format: None,
        language: "en",
        title: "Teachers <2027>",
    };
    let imported = read(source).unwrap();
    let whole = page(&imported.paper, Some(&imported.key), true);
    let (questions, key) = whole.split_once("<section class=\"key\">").unwrap();
    assert!(questions.contains("<h1>Teachers &lt;2027&gt;</h1>"));
    assert!(questions.contains("<h2>Geography · <span lang=\"mr\">भूगोल</span></h2>"));
    assert!(questions.contains(
        "<tr><th>B</th><td lang=\"en\" dir=\"auto\">Godavari</td><td lang=\"mr\" dir=\"auto\">गोदावरी</td></tr>"
    ));
    assert!(key.contains("<tr><th>1</th><td>B</td><td>Godavari (1 mark)</td></tr>"));
    assert_eq!(questions.matches("Sunita keeps two goats").count(), 2);
    assert!(!page(&imported.paper, Some(&imported.key), false).contains("Answer key"));
}

fn page_of(name: &str, text: &str) -> String {
    let source = Source {
        name,
        bytes: text.as_bytes(),
        format: None,
        language: "en",
        title: "T",
    };
    let imported = read(source).expect("the test's file is sound");
    page(&imported.paper, Some(&imported.key), true)
}

#[test]
fn the_key_has_pairs_in_words_and_questions_have_the_numbers_of_their_sections() {
    let table = "section,item,kind,key,stem,a,b\nS,1,choice,A,One?,x,y\nT,1,match,,Two?,Pune -> Mutha,Nashik -> Godavari\n";
    let page = page_of("paper.csv", table);
    assert!(page.contains("<h3>2 (number 1 in its section)</h3>"), "{page}");
    assert!(
        page.contains("<td>in the file: 1-1;2-2</td><td>Pune with Mutha, Nashik with Godavari"),
        "{page}"
    );
    assert!(
        page.contains("<th>A</th><td lang=\"en\" dir=\"auto\">Godavari"),
        "{page}"
    );
}

#[test]
fn shuffled_pairs_have_the_numbers_and_letters_of_their_file() {
    let set = |words: [&str; 4]| {
        let choices = words.map(|word| {
            [
                "<simpleAssociableChoice matchMax='1' identifier='",
                word,
                "'>",
                word,
                "</simpleAssociableChoice>",
            ]
            .concat()
        });
        format!("<simpleMatchSet>{}</simpleMatchSet>", choices.concat())
    };
    let (towns, rivers) = (
        ["Pune", "Nashik", "Sangli", "Surat"],
        ["Mutha", "Godavari", "Krishna", "Tapi"],
    );
    let item = format!(
        "<assessmentItem identifier='i' title='t'><responseDeclaration identifier='RESPONSE' cardinality='multiple' \
         baseType='directedPair'><correctResponse><value>Pune Mutha</value></correctResponse></responseDeclaration>\
         <outcomeDeclaration identifier='SCORE' cardinality='single' baseType='float'/><itemBody>\
         <matchInteraction responseIdentifier='RESPONSE' shuffle='true' maxAssociations='4'><prompt>Match.</prompt>{}{}\
         </matchInteraction></itemBody><responseProcessing \
         template='http://www.imsglobal.org/question/qti_v2p1/rptemplates/match_correct'/></assessmentItem>",
        set(towns),
        set(rivers)
    );
    let lines = "1234ABCD".chars().zip(towns.iter().chain(&rivers));
    let lines: Vec<String> = lines
        .map(|(label, word)| format!("<tr><th>{label}</th><td lang=\"en\" dir=\"auto\">{word}</td></tr>"))
        .collect();
    let page = page_of("item.xml", &item);
    assert!(page.contains(&lines.concat()), "{page}");
}

#[test]
fn options_have_the_letters_of_their_file() {
    let item = "<assessmentItem identifier='i' title='t'><responseDeclaration identifier='R' cardinality='single' \
         baseType='identifier'><correctResponse><value>T</value></correctResponse></responseDeclaration>\
         <outcomeDeclaration identifier='SCORE' cardinality='single' baseType='float'/><itemBody>\
         <choiceInteraction responseIdentifier='R' shuffle='true' maxChoices='1'><prompt>Which?</prompt>\
         <simpleChoice identifier='T'>Tapi</simpleChoice><simpleChoice identifier='G'>Godavari</simpleChoice>\
         </choiceInteraction></itemBody><responseProcessing><responseCondition><responseIf><match>\
         <variable identifier='R'/><correct identifier='R'/></match><setOutcomeValue identifier='SCORE'>\
         <baseValue baseType='float'>1</baseValue></setOutcomeValue></responseIf></responseCondition></responseProcessing>\
         </assessmentItem>";
    let source = Source {
        name: "item.xml",
        bytes: item.as_bytes(),
        format: None,
        language: "en",
        title: "T",
    };
    let imported = read(source).unwrap();
    let page = page(&imported.paper, Some(&imported.key), true);
    assert!(
        page.contains("<tr><th>A</th><td lang=\"en\" dir=\"auto\">Tapi</td></tr>"),
        "{page}"
    );
}

#[test]
fn nine_languages_stand_in_threes_and_urdu_runs_right_to_left() {
    let codes = ["en", "mr", "hi", "ur", "bn", "gu", "sd", "kn", "te"];
    let stems = codes.map(|code| format!("x - 3 {}", Language::named(code).unwrap().own_name));
    let page = page_of(
        "paper.csv",
        &format!(
            "kind,key,stem_{}\nnumber,۱۲٫۵,{}\n",
            codes.join(",stem_"),
            stems.join(",")
        ),
    );
    assert_eq!(page.matches("<tr class=\"languages\">").count(), 3);
    assert!(
        page.contains("<td lang=\"ur\" dir=\"rtl\"><bdo dir=\"ltr\">x - 3</bdo> اردو</td>"),
        "{page}"
    );
    assert!(page.contains(">Telugu<") && page.contains("12.5"));
}
