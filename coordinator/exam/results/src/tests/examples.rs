//! Publications with each order and rule of format 2, for testing another verifier. `PARIKSHA_WRITE_EXAMPLES=DIR` writes their folders.
//!
//! Their roots are golden, so a change to any result or to any signed byte shows here.

use std::{collections::BTreeSet, fmt::Write as _, fs, path::Path, process::Command};

use exams::{Hold, sheet::SheetAttempt};
use papers::{Cancellation, answer_key::ItemStatus};
use protocol::{
    hash::Hash,
    ids::{ItemNo, SittingId},
};

use super::{
    assertions::assert_stands,
    exam::{Exam, TET, rich_key},
    golden::files_of,
    samples::{absentee, attempt, day, drop_in, item, with},
};
use crate::{Effect, verify::AuditSet};

type Step = fn(&mut Exam);

/// Each step makes one example, and all of them together make the example `everything`.
const STEPS: [(&str, Step); 8] = [
    ("annul", annul),
    ("award", award),
    ("revoke", revoke),
    ("before-closing", before_closing),
    ("spread", spread),
    ("attempted", attempted),
    ("number", |exam| rules(exam, r#""number""#)),
    ("fewer-wrong", |exam| {
        rules(exam, r#""fewer-wrong", "section:Pedagogy", "older""#);
    }),
];

/// About two answers in three are right, and the others are wrong or left out.
fn drawn_attempt(number: u32, sitting: u32) -> SheetAttempt {
    let draws = Hash::sha256(format!("{number} {sitting}").as_bytes()).0;
    let (elective, others) = if number.is_multiple_of(2) {
        ("maths", 6..8)
    } else {
        ("arts", 4..6)
    };
    let choice = |place: usize| {
        if others.contains(&place) {
            '-'
        } else {
            char::from(b"11112-"[usize::from(draws[place] % 6)])
        }
    };
    let choices: String = (0..8).map(choice).collect();
    with(attempt(sitting, choices.trim_end_matches('-')), |one| {
        one.electives = [elective.parse().unwrap()].into();
    })
}

/// 1 to 80 have sitting 1, and 81 to 120 the equated sitting 2. Those up to 5 sat a reserve, every tenth is absent, and 11 to 13 are removed.
fn plain() -> Exam {
    let sheet = |number: u32| {
        let sitting = 1 + u32::from(number > 80);
        with(absentee(number, sitting), |one| {
            let sat = if number <= 5 { 3 } else { sitting };
            one.attempts
                .extend((!number.is_multiple_of(10)).then(|| drawn_attempt(number, sat)));
            one.category = ["OPEN", "SC", "OPEN"][number as usize % 3].into();
            one.medium = if number.is_multiple_of(7) { "ur" } else { "mr" }.into();
            one.date_of_birth = format!("199{}-01-31", number % 4);
            one.removed = (11..=13).contains(&number);
        })
    };
    let keys = ["1v1", "2v1", "3v1"].map(rich_key);
    let mut exam = Exam::closed(&keys.each_ref(), (1..=120).map(sheet).collect());
    exam.sitting(3).reserve_of = Some(SittingId(1));
    exam.resit(
        &keys[0],
        &[21, 22, 23, 24],
        [21, 22, 23]
            .map(|number| (number, drawn_attempt(number, 4)))
            .into(),
    );
    exam.format = 2;
    exam.order(Hold::Withhold, &[25, 41]);
    exam.order(Hold::Disqualify, &[26, 42]);
    rules(&mut exam, "");
    exam
}

fn rules(exam: &mut Exam, tie_breaks: &str) {
    exam.rules(&format!(
        "tie_breaks = [{tie_breaks}]\n{TET}\n[papers]\n2v1 = \"equate\"\n3v1 = \"as-scored\""
    ));
}

fn annul(exam: &mut Exam) {
    exam.annul(1, &[1, 2, 11, 21, 22, 24, 25, 26, 27, 28, 29, 30]);
    exam.annul(4, &[22, 23]);
}

fn award(exam: &mut Exam) {
    exam.award(&(27..=100).map(|number| (number, "1")).collect::<Vec<_>>());
    exam.award(&[(3, "0.3333"), (43, "20"), (44, "0.5"), (91, "20"), (92, "2.25")]);
}

fn revoke(exam: &mut Exam) {
    let earlier = exam.inputs.decisions.adjustments.as_slice().len() as u32;
    exam.annul(2, &[101, 102]);
    exam.annul(2, &[102, 103]);
    exam.award(&[(51, "1"), (52, "1")]);
    exam.award(&[(52, "0.5")]);
    exam.adjust(Effect::Revoke(earlier + 1));
    exam.adjust(Effect::Revoke(earlier + 3));
}

fn before_closing(exam: &mut Exam) {
    exam.order(Hold::Withhold, &[12, 14, 15]);
    exam.order(Hold::Reinstate, &[12, 14]);
    for one in &mut exam.inputs.decisions.orders {
        one.at = day(0);
    }
    exam.inputs.decisions.closed_at = Some(day(1));
    exam.order(Hold::Reinstate, &[13]);
}

/// Question 9 is alone in its section, and question 5 is dropped in Urdu only.
fn spread(exam: &mut Exam) {
    exam.correct("1v1", |set| {
        for no in [2, 9] {
            item(&mut set.common, no).standing = ItemStatus::Dropped;
        }
        drop_in(set, "ur", [1, 5]);
        set.cancellations.spread = [2, 5, 9].map(ItemNo).into();
    });
}

fn attempted(exam: &mut Exam) {
    for (paper, no) in [("1v1", 3), ("2v1", 4)] {
        exam.correct(paper, |set| {
            for key in set.mediums.values_mut().chain([&mut set.common]) {
                item(key, no).standing = ItemStatus::Bonus;
            }
            set.cancellations.insert(ItemNo(no), Cancellation::Attempted);
        });
    }
}

fn examples() -> impl Iterator<Item = (&'static str, Exam)> {
    let everything = STEPS.iter().fold(plain(), |exam, (_, step)| with(exam, step));
    let single = STEPS.map(|(name, step)| (name, with(plain(), step)));
    single
        .into_iter()
        .chain([("plain", plain()), ("everything", everything)])
}

fn write_folder(set: AuditSet, folder: &Path) {
    for (file, text) in files_of(set) {
        let path = folder.join(file);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text).unwrap();
    }
}

/// Runs `recompute.py`, which follows the reference pages and shares no code with the product. Returns its exit code and its output.
pub(super) fn recompute(set: AuditSet) -> (Option<i32>, String) {
    let folder = tempfile::tempdir().unwrap();
    write_folder(set, folder.path());
    let output = Command::new("python3")
        .arg(Path::new(env!("CARGO_MANIFEST_DIR")).join("src/tests/recompute.py"))
        .arg(folder.path())
        .output()
        .expect("this test needs python3");
    let printed = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    (output.status.code(), printed)
}

#[test]
fn an_independent_program_computes_the_same_results() {
    let golden = [
        ("format-1", Exam::small()),
        ("format-2", Exam::in_both_formats()),
        ("format-3", Exam::small_revised()),
        ("format-4", Exam::small_declared()),
    ];
    for (name, exam) in examples().chain(golden) {
        let (code, printed) = recompute(exam.publish());
        assert_eq!(code, Some(0), "{name}: {printed}");
    }
}

#[test]
fn the_independent_program_names_a_candidate_whose_result_was_altered() {
    let mut set = with(plain(), award).publish();
    let results = String::from_utf8(set.results).unwrap();
    set.results = results
        .replace(r#""awarded":"0.3333""#, r#""awarded":"1""#)
        .into_bytes();
    let (code, printed) = recompute(set);
    assert_eq!(code, Some(1), "{printed}");
    assert_eq!(
        printed,
        "the root of the results differs\ncandidate 3: result.awarded is declared as 1, but computed as 0.3333\n"
    );
}

#[test]
fn each_example_stands_and_has_its_golden_root() {
    let (mut roots, mut lists) = (String::new(), BTreeSet::new());
    for (name, exam) in examples() {
        let set = exam.publish();
        writeln!(roots, "{} {name}", assert_stands(&set, &exam.kept()).root).unwrap();
        assert!(
            lists.insert(set.results.clone()),
            "{name} has the results of another example"
        );
        if let Some(folder) = std::env::var_os("PARIKSHA_WRITE_EXAMPLES") {
            write_folder(set, &Path::new(&folder).join(name));
        }
    }
    let golden = Path::new(env!("CARGO_MANIFEST_DIR")).join("golden/example-roots.txt");
    assert_eq!(
        roots,
        fs::read_to_string(golden).unwrap_or_default(),
        "only an unreleased format may change"
    );
}
