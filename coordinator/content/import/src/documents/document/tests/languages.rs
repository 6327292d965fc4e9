use super::*;
use crate::{documents::document::language_of, report};

const ENGLISH: &str = "# Rivers\n1. Which?\n(a) x (b) y\nAns: b\n# Sums [elective: science]\n1. Half of 12?\n(a) 6 (b) 4\nAns: a";
const MARATHI: &str = "# नद्या\n१. कोणती?\nअ) तापी ब) मुळा\nउत्तर: ब\n# भाषा [elective: lang1-marathi] [only]\n१. नाम कोणते?\nअ) घर ब) गेला\nउत्तर: अ\n\
    # गणित [elective: Science]\n१. १२ चे निम्मे?\nअ) ६ ब) ४\nउत्तर: अ";

fn folder(marathi: &str) -> Vec<u8> {
    zip(&[
        ("paper-en.docx", docx(ENGLISH)),
        ("Marathi.docx", docx(marathi)),
        ("~$per-en.docx", vec![0; 9]),
    ])
}

#[test]
fn files_are_joined_by_section_and_number() {
    let read = import("a.zip", &folder(MARATHI)).unwrap();
    assert_eq!(read.paper.languages, ["en", "mr"]);
    assert_eq!(read.paper.section_names("Sums")["mr"], "गणित");
    assert_eq!(read.paper.items[2].stem["mr"], "१२ चे निम्मे?");
    assert_eq!((read.key.electives.0.len(), &read.warnings), (2, &vec![]));
    assert_eq!(
        shown(Ok(read)),
        "Rivers: Which?|x|*y // भाषा: नाम कोणते?|*घर|गेला // Sums: Half of 12?|*6|4"
    );
    assert!(report::is_one_paper(&folder(MARATHI)));
}

#[test]
fn differences_block_the_check_and_the_import() {
    for (from, to, expected) in [
        (
            "उत्तर: ब",
            "उत्तर: अ",
            "!Marathi.docx, section `नद्या`, question 1: its key is option A here but option B in `paper-en.docx`",
        ),
        ("ब) मुळा", "ब) मुळा क) नीरा", "!3 options here but 2 options"),
        ("१. कोणती", "२. कोणती", "!missing in `Marathi.docx`"),
        ("कोणती?", "कोणती? (२ गुण)", "!2 marks here"),
        ("१२", "१३", "!has the numbers 12 in `en` but 13 in `mr`"),
        (" [only]", "", "!are not those of `paper-en.docx`"),
        ("Science", "social", "!are not those of"),
    ] {
        let folder = folder(&MARATHI.replace(from, to));
        assert_all([(import("a.zip", &folder), expected)]);
        assert!(
            report::package(&folder, "en")
                .unwrap()
                .iter()
                .any(|(_, report)| !report.is_good())
        );
    }
}

#[test]
fn a_file_of_keys_is_told_by_its_content() {
    let paper = docx("1. Which?\n(a) x (b) y\n2. Who?\n(a) x (b) y");
    let with = |name, bytes| import("a.zip", &zip(&[("a.docx", paper.clone()), (name, bytes)]));
    let read = "Which?|*x|y // Who?|x|*y";
    assert_all([
        (with("b.docx", docx("Paper II\n1. (a)  2. (b)")), read),
        (with("b.txt", b"Q1. Ans: a\nQ2. Ans: b".to_vec()), read),
        (with("b.txt", b"Answer key\n1. a\n2. b".to_vec()), read),
        (with("b.csv", b"Question,Answer\n1,A\n2,B".to_vec()), read),
        (with("b.docx", docx("1. a")), "!question 2: it has no key"),
        (with("b.docx", paper.clone()), "!one file for each language"),
        (
            with("a-ur.doc", crate::tables::table::COMPOUND.to_vec()),
            "!a-ur.doc: this is an old Word",
        ),
    ]);
}

#[test]
fn a_name_says_a_language_only_where_it_means_one() {
    for name in [
        "paper-mr.docx",
        "P2_MR_final.docx",
        "मराठी.docx",
        "mr/paper.docx",
        "English grammar (Marathi).docx",
    ] {
        assert_eq!(language_of(name), Some("mr"), "{name}");
    }
    for name in ["true-or-false.docx", "Mr Patil.docx", "SA-1.docx", ""] {
        assert_eq!(language_of(name), None, "{name}");
    }
}

#[test]
fn a_stray_file_of_keys_fails_a_check_only_by_itself() {
    use crate::format::Format;
    let mut files = [
        (Format::Text, "1. B\n"),
        (Format::Csv, "question,a,b,answer\nWhich?,x,y,B\n"),
    ]
    .map(|(format, text)| report::files::CheckedFile {
        path: format.name().into(),
        report: report::report(format, text.as_bytes(), "en"),
    });
    report::files::skip_unused_keys(&mut files[..1]);
    assert!(!files[0].report.is_good());
    report::files::skip_unused_keys(&mut files);
    assert!(files.iter().all(|file| file.report.is_good()));
}
