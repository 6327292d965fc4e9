//! Templates for paper setters to fill in: a small file in each text format, with every column and question kind that
//! the format supports. A test imports them, so that they never show something that the importers refuse.

use crate::documents::word::writer::{document, paragraph, paragraphs, run};

/// The template for a table of questions, as CSV: a header row, and an example of each kind of question.
pub const TABLE: &str = "\
item,section,minimum,kind,marks,penalty,key,also,case,fixed,only,tags,passage,stem,a,b,c,d,passage_mr,stem_mr,a_mr,b_mr,c_mr,d_mr,section_mr,elective
1,Geography,1,choice,1,0.25,B,,,,,rivers;maps,,Which of these rivers flows through Nashik?,Tapi,Godavari,Krishna,Mula,,यांपैकी कोणती नदी नाशिकमधून वाहते?,तापी,गोदावरी,कृष्णा,मुळा,भूगोल,
2,Geography,,choice,2,0,A=100%;C=50%,,,,,,,Which answer fits best?,the whole,nothing,a part,,,कोणते उत्तर सर्वांत योग्य आहे?,सर्व,काही नाही,काही भाग,,भूगोल,
3,Arithmetic,,choices,2,0.5,A;C,,,,,,,Which of these are prime numbers?,2,4,5,6,,यांपैकी मूळ संख्या कोणत्या?,२,४,५,६,अंकगणित,
4,Arithmetic,,choices,2,0,A=50%;B=50%;C=-50%,,,,,,,Which of these are even numbers?,2,4,5,,,यांपैकी सम संख्या कोणत्या?,२,४,५,,अंकगणित,
5,Arithmetic,,number,1,0,12.25,,,,,,,How much is a quarter of 49?,,,,,,४९ चा चौथा भाग किती?,,,,,अंकगणित,
6,Arithmetic,,number,1,0,3.14..3.15,3.1..3.2=50%,,,,,,How much is pi?,,,,,,पाय म्हणजे किती?,,,,,अंकगणित,
7,Language,,text,1,0,New Delhi,नवी दिल्ली|Delhi*=50%,no,,,,,What is the capital of India?,,,,,,भारताची राजधानी कोणती?,,,,,भाषा,
8,Language,,order,1,0,C;A;B,,,,,,,Put these in order from the smallest,district,state,village,,,लहानापासून मोठ्यापर्यंत क्रम लावा,जिल्हा,राज्य,गाव,,भाषा,
9,Language,,match,2,0,,,,,,,,Which town lies on which river?,Nashik -> Godavari,Pune -> Mutha,-> Tapi,,,कोणते शहर कोणत्या नदीकाठी आहे?,नाशिक -> गोदावरी,पुणे -> मुठा,-> तापी,,भाषा,
10,Language,,long,10,0,,,,,,,,Write a letter to a friend.,,,,,,मित्राला पत्र लिहा.,,,,,भाषा,
11,Reading,,choice,1,0,A,,,,,,Sunita keeps two goats. Every morning she takes them to the hill.,How many goats are there?,Two,Three,,,सुनीताकडे दोन शेळ्या आहेत. रोज सकाळी ती त्यांना टेकडीवर नेते.,किती शेळ्या आहेत?,दोन,तीन,,,वाचन,
12,Reading,,choice,1,0,B,,,,,,same,Where does she take them?,To the river,To the hill,,,same,ती त्यांना कुठे नेते?,नदीवर,टेकडीवर,,,वाचन,
13,Reading,,choice,1,0,D,,,D,en,,,Which of these words is a noun?,run,blue,quickly,none of the three,,,,,,,वाचन,
";

/// The template for a key correction, as CSV.
pub const CORRECTION: &str = "\
item,key,also,dropped,bonus,marks,penalty,case,section,minimum
1,B,C,,,,,,,
2,,,yes,,,,,,
3,,,,yes,,,,,
,,,,,,,,Geography,2
";

/// The template for a GIFT file.
pub const GIFT: &str = "\
// A question ends at a blank line. Lines that begin with // are not read.

$CATEGORY: Geography

::River:: Which of these rivers flows through Nashik? {
    =Godavari
    ~%-25%Tapi
    ~%50%Godavari and Tapi
}

::Primes:: Which of these are prime numbers? {
    ~%50%2
    ~%50%5
    ~%-50%4
}

::Quarter:: How much is a quarter of 49? {#12.25}

::Pi:: How much is pi? {#=3.1415:0.0005 =%50%3.1..3.2}

::Capital:: What is the capital of India? {=New Delhi =%50%Delhi*}

::Towns:: Which town lies on which river? {
    =Nashik -> Godavari
    =Pune -> Mutha
}

::Mula:: The Mula flows through Pune. {TRUE}

// [tag:letters] [marks:10]
::Letter:: Write a letter to a friend. {}
";

/// Builds the template for a paper in Word, with sections, a passage, a formula and two electives.
pub fn docx() -> std::io::Result<Vec<u8>> {
    let text = |text| run("", text);
    let line = |runs: &[String]| paragraph("Normal", &runs.concat());
    let fraction = "<m:oMath><m:f><m:num><m:r><m:t>3</m:t></m:r></m:num><m:den><m:r><m:t>4</m:t></m:r></m:den></m:f></m:oMath>";
    let body = [
        paragraph("Title", &text("An example paper")),
        paragraphs(
            "# Language\n\
             Passage (Q. 1-2): Sunita keeps two goats. Every morning she takes them to the hill.\n\
             1. How many goats does Sunita keep?\n(a) One\n(b) Two\n(c) Three\n(d) Four\nAns: b\n\
             2. Where does she take them?\n(a) To the river    (b) To the market    (c) To the hill    (d) To the well\nAns: c",
        ),
        line(&[
            text("3. What is the underlined word? Goats climb "),
            run(r#"<w:u w:val="single"/>"#, "quickly"),
            text("."),
        ]),
        paragraphs(
            "(a) A noun    (b) A verb    (c) An adjective    (d) An adverb\nAns: d\n# Mathematics and Science [elective: science]",
        ),
        line(&[
            text("4. How much is "),
            fraction.to_owned(),
            text(" of 10"),
            run(r#"<w:vertAlign w:val="superscript"/>"#, "2"),
            text("? [2 marks]"),
        ]),
        paragraphs(
            "(a) 75    (b) 15    (c) 34    (d) 25\nAns: a\n\
             # Social Studies [elective: social]\n\
             5. Which river flows through Nashik? [2 marks]\n(a) Tapi    (b) Godavari    (c) Krishna    (d) Mula\nAns: b",
        ),
    ];
    document(&body.concat())
}

/// Builds a Word document with one paragraph for each line of `text`, for the tests of other crates. A line that begins
/// with `# ` is a heading.
#[doc(hidden)]
pub fn docx_of(text: &str) -> std::io::Result<Vec<u8>> {
    document(&paragraphs(text))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        key_correction::tests::correct,
        paper::{Source, read},
    };

    fn imported(name: &str, text: &str) -> crate::csv::Imported {
        let source = Source {
            name,
            bytes: text.as_bytes(),
            format: None,
            language: "en",
            title: "T",
        };
        read(source).unwrap_or_else(|why| panic!("{name}: {why}"))
    }

    #[test]
    fn every_template_is_imported_without_a_fault() {
        let table = imported("paper.csv", TABLE);
        assert_eq!((table.paper.items.len(), table.warnings.len()), (13, 0));
        assert_eq!(table.paper.languages, ["en", "mr"]);
        assert_eq!(imported("paper.gift", GIFT).paper.items.len(), 8);
        let made = correct(&table.key, &table.paper.outline(), CORRECTION.as_bytes()).unwrap();
        assert_eq!((made.changed, made.dropped, made.bonus), (4, 1, 1));
    }

    #[test]
    fn the_table_names_every_column_that_is_read() {
        let header: Vec<&str> = TABLE.lines().next().unwrap().split(',').collect();
        let message = crate::csv::paper(b"stem,nothing\nx,y\n", "T")
            .unwrap_err()
            .to_string();
        for name in [
            "item", "section", "minimum", "kind", "marks", "penalty", "key", "also", "case", "fixed", "only",
            "passage", "stem",
        ] {
            assert!(header.contains(&name) && message.contains(name), "{name}");
        }
    }
}
