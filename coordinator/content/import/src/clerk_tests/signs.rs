//! Files whose numbers, signs, spaces or orders have one reading, and files in which they have two.

use papers::{answer_key::words, scoring::score_answers};
use protocol::{ids::ItemNo, response::Response};

use crate::{
    KeepOrder,
    csv::Imported,
    format::Format,
    key_correction::tests::{correct_paper, correct_sealed},
    paper::{Source, read},
    report::report,
};

fn import(format: Format, language: &str, bytes: impl AsRef<[u8]>) -> Result<Imported, String> {
    let (bytes, format) = (bytes.as_ref(), Some(format));
    read(Source {
        name: "",
        bytes,
        format,
        language,
        title: "T",
    })
    .map_err(|errors| errors.to_string())
}

/// Describes the first question as `stem [options] = key`, with a dot for each kept space, or returns the errors.
fn first(format: Format, language: &str, bytes: impl AsRef<[u8]>) -> String {
    import(format, language, bytes).map_or_else(
        |errors| format!("refused: {errors}"),
        |Imported { paper, key, .. }| {
            let item = &paper.items[0];
            let options: Vec<&str> = item
                .kind
                .options()
                .iter()
                .map(|one| one.text[language].as_str())
                .collect();
            let key = words(item, &key.items[&item.no], &paper.languages);
            let fixed = if item.is_fixed { " fixed" } else { "" };
            format!("{} [{}]{fixed} = {key}", item.stem[language], options.join(" / ")).replace('\u{a0}', "·")
        },
    )
}

#[test]
fn a_table_is_read_as_it_is_meant_or_refused_with_the_cause() {
    for (language, file, expected) in [
        ("en", "kind,key,stem\nnumber,\"0,125\",S", "= 0.125 "),
        ("en", "kind,key,stem\nnumber,\"1,250\",S", "= 1250 "),
        ("en", "kind,key,stem\nnumber,\"2,3\",S", "one number or two"),
        ("en", "kind,key,stem\nnumber,2E-05,S", "= 0.00002 "),
        ("en", "kind,key,stem\nnumber,1.23457E+11,S", "has shortened"),
        ("en", "kind;key;stem;marks\nnumber;2,5;S;1,5", "= 2.5 (1.5 marks)"),
        ("en", "kind;key;stem\nnumber;1,125;S", "can mean 1125 or 1.125"),
        ("de", "kind;key;stem\nnumber;1,125..2.500;S", "= 1.125 to 2500 "),
        (
            "de",
            "kind;key;stem\nnumber;3.142;S\nnumber;0.5;T",
            "can mean 3.142 or 3142",
        ),
        ("en", "kind,key,stem\ntext,char*,S", "between backticks"),
        ("en", "kind,key,stem\ntext,`ls | wc`|`A*`,S", r"= ls | wc | A\* "),
        ("en", "kind,key,stem\ntext,A*|A star,S", "can be a sign"),
        ("en", "stem,a,b,key\nS,#WERT!,2x,A", "option A is `#WERT!`"),
        (
            "en",
            "stem,a,b,key\nWhich does Excel show?,#NAME?,#REF!,A",
            "= #NAME? ",
        ),
        ("de", "stem;a;b;key\nS;01. Feb;01. Mrz;A", "made a date"),
        ("en", "stem,a,b,key\nS,25:09:00,05:03,A", "makes of a ratio"),
        (
            "en",
            "stem,a,b,key\nWhen does it leave?,09:05,10:05,A",
            "= 09:05 ",
        ),
        ("en", "stem,a,b,key\nS,2?r,r,A", "may have been lost"),
        ("en", "\u{feff}stem,a,b,key\nS,2?r,r,A", "= 2?r "),
        (
            "en",
            "stem,a,b,key\n\"if x:\n    y = 1\",\"  *\n ***\",\"*\n***\",A",
            "if x:\n····y = 1 [··*\n·*** / *\n***]",
        ),
        (
            "es",
            "stem,a,b,c,key\nS,Marte,Venus,A y B son correctas,C",
            "[(A) Marte / (B) Venus / (C) A y B son correctas] fixed",
        ),
        (
            "pt",
            "stem,a,b,c,key\nS,Marte,Sol,Todas as anteriores,C",
            "] fixed",
        ),
        (
            "en",
            "Question,Type,Answer\nS,True/False,FALSE",
            "[True / False] = False ",
        ),
        ("en", "Question,Type,A,B,Answer\nS,Theory,x,y,A", "Type"),
        (
            "en",
            "Question,Question Type,Option 1,Option 2,Correct Answer\nS,Fill-in-the-Blank,Lima,A*,",
            r"= Lima | A\* ",
        ),
        ("mr", "प्रश्न,अ,ब,क,उत्तर\nरंग?,लाल,निळा,हिरवा,क", "= हिरवा "),
    ] {
        let found = first(Format::Csv, language, file);
        assert!(found.contains(expected), "{file}: {found}");
    }
    let unknown = import(Format::Csv, "sw", "stem,a,b,c,key\nS,x,y,Yote hapo juu,C").unwrap();
    assert!(unknown.paper.items[0].kind.options()[2].is_fixed);
}

#[test]
fn the_signs_of_gift_and_of_documents_are_text_where_they_can_be_nothing_else() {
    for (format, file, expected) in [
        (
            Format::Csv,
            "stem,a,b,key\n\"Hamlet\" is by,\"a\" or \"b\",\"c\",A",
            r#""Hamlet" is by ["a" or "b" / c]"#,
        ),
        (Format::Gift, "S {=C# ~Java}", "[C# / Java]"),
        (Format::Gift, "S {=Paris#Right ~Rome#No}", "[Paris / Rome]"),
        (Format::Gift, "S {\n=F = ma\n~F=mv\n}", "[F = ma / F=mv]"),
        (Format::Gift, "S {\n=a ~b\n~c ~d\n}", "[a / b / c / d]"),
        (Format::Gift, "S {=cd ~/docs ~ls}", "`~` in `/docs`"),
        (Format::Gift, "What does <br> do? {=a ~b}", "What does <br> do?"),
        (
            Format::Gift,
            "What prints?\nif x:\n  y()\n{=a ~b}",
            "if x:\n··y()",
        ),
        (
            Format::Gift,
            "[html]<b>What</b> is <script> for? {=a ~b}",
            "is not closed",
        ),
        (
            Format::Aiken,
            "What prints?\nif x:\n    y()\nA. a\nB. b\nANSWER: A",
            "if x:\n····y()",
        ),
        (Format::Text, "1. It is ____.\nAns: A*", r"= A\* "),
        (Format::Text, "1. It is ____.\nAns: `F = ma`", "= F = ma "),
        (Format::Text, "1. It is ____.\nAns:- sin x", "= sin x "),
        (Format::Text, "1. It is ____.\nAns: –sin x", "may be part of it"),
        (Format::Text, "1. What is 5 - 20?\nAns: - 15", "may be part of it"),
        (Format::Text, "1. What is 20 - 5?\nAns:- 15", "= 15 "),
        (Format::Text, "1. What is a third?\nAns: 0.333...", "refused"),
        (
            Format::Aiken,
            "1. Which? [2 marks]\na) x\nb) y\nAns: a",
            "Which? [x / y] = x (2 marks)",
        ),
        (Format::Gift, "S {=#FFFFFF ~#000000}", "[#FFFFFF / #000000]"),
        (
            Format::Gift,
            r#"What does printf("a\nb") print? {=a ~b}"#,
            "a line's end",
        ),
        (
            Format::Text,
            "Directions: Choose.\n(a) He go.\n(b) He goes.\n1. Which?\n(a) x\n(b) y\nAns: b",
            "has no number",
        ),
        (
            Format::Text,
            "1. Which?\n(a) x\n(b) y\nAns: a\nExplain the heart. (5 marks)\n3. Why?\n(a) x\n(b) y\nAns: b",
            "may be a question",
        ),
    ] {
        let found = first(format, "en", file);
        assert!(found.contains(expected), "{file}: {found}");
    }
    let listed = report(Format::Gift, b"S {=fuel*oxygen =air}", "en").findings;
    assert_eq!(
        listed[0].problem,
        "candidates must type `fuel…oxygen` with any text for … or `air`"
    );
}

#[test]
fn no_paper_of_any_kind_depends_on_its_key() {
    for (kind, options, [one, other]) in [
        ("choice", "w,x,y,z", ["A", "D"]),
        ("choices", "w,x,y,z", ["A;B", "B;C;D"]),
        ("choices", "w,x,y,z", ["A=50%;B=50%", "C=100%"]),
        ("number", ",,,", ["1", "123456.5..200000"]),
        ("text", ",,,", ["a", "a much longer answer|another"]),
        ("order", "w,x,y,z", ["A;B;C;D", "D;B;A;C"]),
        ("order", "w,x,w,z", ["A;B;C;D", "D;B;A;C"]),
    ] {
        let paper = |key| {
            import(
                Format::Csv,
                "en",
                format!("kind,key,stem,a,b,c,d\n{kind},{key},S,{options}"),
            )
            .unwrap()
            .paper
        };
        assert_eq!(paper(one), paper(other), "{kind}");
    }
    // Where the file's own order is the key, the paper does not depend on that either.
    for [one, other] in [
        ["order,A;B;C,S,x,y,z", "order,A;B;C,S,z,x,y"],
        ["match,,S,a -> x,b -> y,-> z", "match,,S,a -> z,b -> x,-> y"],
    ] {
        let paper = |row| {
            import(Format::Csv, "en", format!("kind,key,stem,a,b,c\n{row}"))
                .unwrap()
                .paper
        };
        assert_eq!(paper(one), paper(other));
    }
}

#[test]
fn equal_items_count_in_either_order_and_a_correction_names_the_files_letters() {
    let mut imported = import(
        Format::Csv,
        "en",
        "kind,key,stem,a,b,c,d\norder,A;B;C;D,S,step,by,step,now",
    )
    .unwrap();
    let right_orders = |paper: &protocol::paper::Paper, key: &papers::AnswerKey| {
        let options = paper.items[0].kind.options();
        let all = (0..256_usize).map(|code| [0, 2, 4, 6].map(|shift| &options[(code >> shift) % 4]));
        let right = all.filter(|order| {
            let response = Response::Order(order.iter().map(|option| option.id).collect());
            score_answers(&key.items[&ItemNo(1)], &[Some(response)], None).marks > 0.into()
        });
        right
            .map(|order| order.map(|option| option.text["en"].clone()).join(" "))
            .collect::<Vec<_>>()
    };
    assert_eq!(
        right_orders(&imported.paper, &imported.key),
        ["step by step now"; 2]
    );
    let (file, paper) = (b"item,key\n1,DABC\n", &imported.paper);
    for corrected in [
        correct_paper(&imported.key, paper, file),
        correct_sealed(&imported.key, &paper.outline(), file),
    ] {
        assert_eq!(
            right_orders(paper, &corrected.unwrap().key),
            ["now step by step"; 2]
        );
    }
    imported.key = correct_paper(&imported.key, paper, file).unwrap().key;
    KeepOrder::All.keep(&mut imported);
    let listed = imported.paper.items[0]
        .kind
        .options()
        .iter()
        .map(|option| &option.text["en"]);
    assert!(listed.eq(["step", "by", "step", "now"]) && imported.paper.items[0].is_fixed);
    assert_eq!(
        right_orders(&imported.paper, &imported.key),
        ["now step by step"; 2]
    );
}

#[test]
fn a_table_in_an_old_code_page_is_refused() {
    // `José` and `Müller` as Excel writes them for the Macintosh and for MS-DOS.
    for name in [&b"Jos\x8e"[..], b"M\x9fller", b"Jos\x82", b"M\x81ller"] {
        let found = first(
            Format::Csv,
            "en",
            [b"stem,a,b,key\nWho wrote it?,", name, b",Asha,A"].concat(),
        );
        assert!(found.contains("Macintosh or MS-DOS"), "{found}");
    }
}

#[test]
fn a_file_whose_right_option_is_always_first_does_not_give_that_away() {
    let each = |question: &dyn Fn(u8) -> String| (1..=40).map(question).collect::<String>();
    let gift = each(&|no| format!("Question {no}? {{=right ~red ~green ~blue}}\n\n"));
    let Imported { paper, key, .. } = import(Format::Gift, "en", gift).unwrap();
    let mut places = [0; 4];
    for item in &paper.items {
        assert!(words(item, &key.items[&item.no], &paper.languages).starts_with("right"));
        places[item
            .kind
            .options()
            .iter()
            .position(|one| one.text["en"] == "right")
            .unwrap()] += 1;
    }
    assert!(places.iter().all(|count| (4..=16).contains(count)), "{places:?}");
    let last = each(&|no| {
        format!(
            "Question {no}? {{{}~red ~green =right}}\n\n",
            ["", "~blue "][usize::from(no % 2)]
        )
    });
    let Imported { paper, warnings, .. } = import(Format::Gift, "en", last).unwrap();
    let is_last = |item: &&protocol::paper::Item| item.kind.options().last().unwrap().text["en"] == "right";
    assert!(paper.items.iter().filter(is_last).count() < 20);
    assert!(warnings[0].problem.contains("got new letters"));
    let table = each(&|no| format!("\nQuestion {no}?,right,red,green,A"));
    let warnings = import(Format::Csv, "en", format!("stem,a,b,c,key{table}"))
        .unwrap()
        .warnings;
    assert!(
        warnings[0]
            .problem
            .starts_with("option A is right in nearly every question")
    );
}

#[test]
fn comments_wildcards_and_blanks_are_read_in_one_way_or_refused() {
    for (format, file, expected) in [
        (
            Format::Gift,
            "What prints?\n// x = 1\nprint(x) {=a ~b}",
            "line 2 begins with `//`",
        ),
        (
            Format::Gift,
            "What prints?\n\\// none\nprint(x) {=a ~b}",
            "// none",
        ),
        (Format::Gift, "::N::\n// old\nS {\n// why\n=a ~b}", "S [a / b]"),
        (
            Format::Gift,
            "S {\n=color: #fff\n~background: #fff\n}",
            "may be part of the text",
        ),
        (
            Format::Csv,
            "stem,a,b,key\nS,    print(i),print(i),A",
            "[····print(i) / print(i)]",
        ),
        (Format::Csv, "stem,a,b,key\nS,  Pune,Mumbai,A", "[Pune / Mumbai]"),
        (Format::Csv, "Frage;A;B;Antwort\nS;2,5;3,5;A", "[2,5 / 3,5]"),
        (
            Format::Csv,
            "stem,kind,a,b,key\nS,match,p->x -> pointer,p.x -> member,",
            "p->x",
        ),
        (
            Format::Aiken,
            "1. Mai ist?\nA. a\nB. b\nANSWER: A\n\nS?\nA. a\nB. b\nANSWER: A",
            "1. Mai ist?",
        ),
        (Format::Gift, "S {=COUNT(*)}", "can be a sign"),
        (Format::Text, "1. Five is ____.\nAns: 0101", "a number or a text"),
        (Format::Text, "1. Five is ____.\nAns: `0101`", "= 0101 "),
        (Format::Text, "1. The speed is ____.\nAns: 5 m/s", "= 5 m/s "),
        (Format::Text, "1. Was?\na) x\nb) y\nAntwort: b", "= y "),
    ] {
        let found = first(format, "en", file);
        assert!(found.contains(expected), "{file}: {found}");
    }
    let numbers = first(
        Format::Text,
        "en",
        "1. Halve 5.\nAns: 2.5\n\n2. Halve 7.\nAns: 3.5",
    );
    assert!(numbers.starts_with("Halve 5."), "{numbers}");
}
