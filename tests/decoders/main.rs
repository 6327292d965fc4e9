//! Nothing that decodes bytes from a disk, a wire or a foreign file may panic on any bytes: the checks of the fuzz targets,
//! on arbitrary bytes, on damaged true ones and on the kept corpus.

#[allow(unreachable_pub, reason = "the fuzz crate calls them from outside")]
#[path = "../fuzz/src/checks.rs"]
mod checks;
mod exam_files;
mod files;
#[allow(unreachable_pub, reason = "the fuzz crate calls them from outside")]
#[path = "../fuzz/src/imports.rs"]
mod imports;
#[allow(unreachable_pub, reason = "the fuzz crate calls them from outside")]
#[path = "../fuzz/src/portal_files.rs"]
mod portal_files;
mod seeds;
#[allow(unreachable_pub, reason = "the fuzz crate calls them from outside")]
#[path = "../fuzz/src/signed.rs"]
mod signed;
#[allow(unreachable_pub, reason = "the fuzz crate calls them from outside")]
#[path = "../fuzz/src/tables.rs"]
mod tables;

use std::{
    fs,
    path::{Path, PathBuf},
};

use proptest::prelude::*;

type Check = fn(&[u8]);

const CHECKS: [(&str, Check); 16] = [
    ("frame", checks::frame),
    ("wire", checks::wire),
    ("head", checks::head),
    ("command", checks::command),
    ("csv", imports::csv),
    ("gift", imports::gift),
    ("aiken", imports::aiken),
    ("text", imports::text),
    ("docx", imports::docx),
    ("moodle", imports::moodle),
    ("html", imports::html),
    ("qti", imports::qti),
    ("qti12", imports::qti12),
    ("package", imports::package),
    ("workbook", imports::workbook),
    ("formula", imports::formula),
];

/// A check that also says whether the input was accepted.
type ExamCheck = fn(&[u8]) -> Option<()>;

const EXAM_CHECKS: [(&str, ExamCheck); 8] = [
    ("closing", signed::closing),
    ("publication", signed::publication),
    ("candidate", signed::candidate),
    ("portal", portal_files::portal),
    ("objections", portal_files::objections),
    ("rows", tables::rows),
    ("applicants", tables::applicants),
    ("lists", tables::lists),
];

/// A seed that stopped at a signature or a header would leave the code behind it untested.
#[test]
fn the_corpus_of_exams_is_accepted() {
    let mut refused = Vec::new();
    for (name, check) in EXAM_CHECKS {
        for (path, input) in kept(name) {
            refused.extend(check(&input).is_none().then_some(path));
        }
    }
    assert!(refused.is_empty(), "{refused:?}");
}

/// Random damage mostly breaks the JSON around a number. Each number gets one extreme value, or all in the full run.
#[test]
fn extreme_numbers_panic_nowhere() {
    const EXTREMES: [u64; 6] = [0, 255, 65_535, (1 << 32) - 1, u64::MAX / 2, u64::MAX];
    let each = if tests::is_full() { EXTREMES.len() } else { 1 };
    for (name, check) in EXAM_CHECKS {
        for (_, input) in kept(name) {
            let words: Vec<_> = input
                .chunk_by(|one, next| one.is_ascii_alphanumeric() && next.is_ascii_alphanumeric())
                .collect();
            let is_number = |place: &usize| {
                words[*place].iter().all(u8::is_ascii_digit) && b":,[\"\n".contains(&words[place - 1][0])
            };
            for (count, place) in (1..words.len()).filter(is_number).enumerate() {
                for extreme in EXTREMES.iter().cycle().skip(count).take(each) {
                    check(
                        &[
                            words[..place].concat(),
                            extreme.to_string().into_bytes(),
                            words[place + 1..].concat(),
                        ]
                        .concat(),
                    );
                }
            }
        }
    }
}

#[test]
fn a_section_beyond_the_file_is_refused() {
    let changed = |seed: &str, from: &str, to: &str| {
        let seed = fs::read(corpus(seed)).unwrap();
        let at = memchr::memmem::find(&seed, from.as_bytes()).unwrap();
        [&seed[..at], to.as_bytes(), &seed[at + from.len()..]].concat()
    };
    // The tree begins at this offset.
    let file = changed("portal/seed-3", ":6990,", &format!(":{},", u64::MAX));
    assert_eq!(portal_files::portal(&file), None);
}

#[test]
fn the_kept_corpus_is_read_without_a_panic() {
    for (name, check) in CHECKS {
        for (_, input) in kept(name) {
            check(&input);
        }
    }
}

/// The kept corpus is what this build writes: a stored or sent format that changed shows here, and must get a version.
/// `PARIKSHA_WRITE_SEEDS=1` writes the corpus anew once it has one.
#[test]
fn the_kept_corpus_is_what_is_written_today() {
    let writes = std::env::var_os("PARIKSHA_WRITE_SEEDS").is_some();
    for (name, inputs) in all().into_iter().chain(exam_files::all()) {
        let corpus = corpus(name);
        for (number, input) in inputs.iter().enumerate() {
            let path = corpus.join(format!("seed-{number}"));
            if writes {
                fs::create_dir_all(&corpus).unwrap();
                fs::write(&path, input).unwrap();
            }
            let kept = fs::read(&path).unwrap_or_default();
            assert!(
                kept == *input,
                "{name} {number}: the format is not the one of the kept {}",
                path.display()
            );
        }
    }
}

/// True inputs by check.
fn all() -> Vec<(&'static str, Vec<Vec<u8>>)> {
    seeds::all().into_iter().chain(files::all()).collect()
}

/// The files of a check's corpus, sorted so that a failure can be repeated.
fn kept(name: &str) -> Vec<(PathBuf, Vec<u8>)> {
    let mut inputs = Vec::new();
    for entry in fs::read_dir(corpus(name)).expect("the corpus is part of the repository") {
        let path = entry.expect("the corpus can be listed").path();
        inputs.push((path.clone(), fs::read(path).expect("the corpus can be read")));
    }
    assert!(!inputs.is_empty(), "{name} has no corpus");
    inputs.sort();
    inputs
}

fn corpus(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("fuzz/corpus")
        .join(name)
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(if tests::is_full() { 2_000 } else { 300 }))]

    #[test]
    fn arbitrary_bytes_panic_nowhere(bytes in prop::collection::vec(any::<u8>(), 0..600)) {
        for (_, check) in CHECKS {
            check(&bytes);
        }
        for (_, check) in EXAM_CHECKS {
            check(&bytes);
        }
    }

    #[test]
    fn damaged_true_bytes_panic_nowhere(
        which in any::<prop::sample::Index>(),
        damage in prop::collection::vec((any::<prop::sample::Index>(), any::<u8>()), 1..6),
        length in any::<prop::sample::Index>(),
        is_cut in any::<bool>(),
    ) {
        let damaged = |input: &Vec<u8>| {
            let mut bytes = input.clone();
            for (place, byte) in &damage {
                let place = place.index(bytes.len());
                bytes[place] = *byte;
            }
            if is_cut {
                bytes.truncate(length.index(bytes.len()));
            }
            bytes
        };
        for (name, inputs) in &all() {
            let (_, check) = CHECKS.iter().find(|(known, _)| known == name).unwrap();
            check(&damaged(which.get(inputs)));
        }
        for (name, check) in EXAM_CHECKS {
            check(&damaged(&which.get(&kept(name)).1));
        }
    }
}
