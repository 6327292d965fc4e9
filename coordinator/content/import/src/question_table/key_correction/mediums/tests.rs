use papers::answer_key::ItemStatus::{Bonus, Counts, Dropped};
use protocol::{
    ids::{ItemNo, OptionId},
    paper::Paper,
};

use super::*;
use crate::{
    csv,
    key_correction::{
        CorrectedSet, correct_set,
        tests::{correct, correct_paper, correct_sealed},
    },
};

fn held() -> (KeySet, Paper) {
    let csv = "section,kind,marks,key,stem,a,b,c\n\
               A,choice,1,B,One?,x,y,z\n\
               A,choice,1,A,Two?,x,y,z\n\
               B,text,2,Pune,Three?,,,\n\
               B,essay,5,,Four?,,,\n";
    let mut imported = csv::paper(csv.as_bytes(), "T").unwrap();
    imported
        .paper
        .languages
        .extend(["ur", "kn", "mr"].map(str::to_owned));
    (imported.key.into(), imported.paper)
}

/// Applies one file after the other, each to the stored form of the set.
fn corrected(files: &[&str]) -> Result<CorrectedSet, String> {
    let (set, paper) = held();
    let apply = |set: &KeySet, file: &str| {
        let stored = KeySet::from_bytes(&set.to_bytes().unwrap()).unwrap();
        correct_set(&stored, &paper, file.as_bytes()).map_err(|errors| errors.to_string())
    };
    let first = apply(&set, files[0])?;
    files[1..]
        .iter()
        .try_fold(first, |made, file| apply(&made.set, file))
}

fn item<'a>(made: &'a CorrectedSet, medium: &str, no: u16) -> &'a ItemKey {
    &made.set.of_medium(medium).items[&ItemNo(no)]
}

#[test]
fn a_row_with_mediums_changes_only_their_keys() {
    let file = "item,key,also,dropped,bonus,case,section,minimum,Medium\n\
                1,,,yes,,,,,\"Urdu, kn\"\n\
                1,,,,yes,,,,Marathi Medium\n\
                2,B,C,,,,,,उर्दू;mr\n\
                3,,,,,yes,,,ur and kn\n\
                ,,,,,,A,1,ur\n";
    let made = corrected(&[file]).unwrap();
    assert_eq!((made.changed, made.dropped, made.bonus), (5, 1, 1));
    assert_eq!(made.warnings, []);
    assert_eq!(made.set.common, held().0.common);
    let statuses = ["ur", "kn", "mr", "en"].map(|medium| item(&made, medium, 1).standing);
    assert_eq!(statuses, [Dropped, Dropped, Bonus, Counts]);
    assert!(item(&made, "mr", 2).key == Key::Choice(OptionId(2)));
    assert!(item(&made, "mr", 2).also == [Key::Choice(OptionId(3))]);
    assert_eq!(item(&made, "kn", 2), item(&made, "en", 2));
    assert!(matches!(&item(&made, "kn", 3).key, Key::Texts(texts) if texts.is_case_sensitive));
    let has_minimum = ["ur", "kn"].map(|medium| made.set.of_medium(medium).sections[0].minimum.is_some());
    assert_eq!(has_minimum, [true, false]);
}

#[test]
fn rows_with_mediums_follow_those_for_everybody_in_any_order() {
    let one = corrected(&["item,key,marks,mediums\n1,A,,ur\n1,C,2,\n"]).unwrap();
    let other = corrected(&["item,key,marks,mediums\n1,C,2,-\n1,A,,ur\n"]).unwrap();
    assert_eq!(one, other);
    assert!(item(&one, "ur", 1).key == Key::Choice(OptionId(1)));
    assert!(item(&one, "kn", 1).key == Key::Choice(OptionId(3)));
    assert_eq!(item(&one, "ur", 1).marks.to_string(), "2");
}

#[test]
fn a_later_correction_keeps_what_it_does_not_name_and_can_take_a_medium_back() {
    let first = "item,dropped,mediums\n1,yes,ur kn\n";
    let made = corrected(&[first, "item,marks,bonus\n1,3,\n2,,yes\n"]).unwrap();
    assert_eq!([1, 2].map(|no| item(&made, "ur", no).standing), [Dropped, Bonus]);
    assert_eq!(item(&made, "ur", 1).marks.to_string(), "3");

    let made = corrected(&[first, "item,dropped,mediums\n1,no,ur\n"]).unwrap();
    assert_eq!(made.set.mediums.keys().collect::<Vec<_>>(), ["kn"]);
    let made = corrected(&[first, "item,dropped\n1,no\n"]).unwrap();
    assert_eq!((made.changed, made.set), (1, held().0));
}

#[test]
fn what_cannot_differ_by_medium_is_refused() {
    for (file, expected) in [
        (
            "item,marks,mediums\n1,2,ur\n",
            "column marks: is the same in all mediums",
        ),
        (
            "item,penalty,mediums\n1,1,ur\n",
            "column penalty: is the same in all mediums",
        ),
        ("item,key,mediums\n4,Pune,ur\n", "an essay that people mark"),
        (
            "item,key,mediums\n1,A,ur kn\n1,C,Urdu\n",
            "line 3, column item: in Urdu: item 1 stands already in line 2",
        ),
        (
            "section,minimum,mediums\nA,1,ur\nA,2,ur\n",
            "line 3, column minimum: in Urdu",
        ),
        ("item,key,mediums\n1,A,Klingon\n", "`Klingon` is not a language"),
        (
            "item,key,mediums\n1,A,all\n",
            "leave the cell empty for all mediums",
        ),
        ("item,key,mediums\n1,A,none\n", "`none` is not a language"),
        ("item,key,mediums\n1,A,\",\"\n", "`,` is not a language"),
    ] {
        let message = corrected(&[file]).unwrap_err();
        assert!(message.contains(expected), "{file}\n  gave {message}");
    }
    let (mut set, paper) = held();
    set.common.items.get_mut(&ItemNo(4)).unwrap().key = set.common.items[&ItemNo(3)].key.clone();
    let errors = correct_set(&set, &paper, b"item,key,mediums\n4,none,ur\n").unwrap_err();
    assert!(
        errors.to_string().contains("in all mediums or in none"),
        "{errors}"
    );
}

#[test]
fn the_mediums_of_a_set_are_bounded() {
    let codes = ('a'..='z').flat_map(|letter| [format!("q{letter}x"), format!("q{letter}y")]);
    let codes: Vec<String> = codes.collect();
    let file = |count: usize| format!("item,dropped,mediums\n1,yes,{}\n", codes[..count].join(" "));
    assert_eq!(
        corrected(&[&file(MEDIUMS_MAX)]).unwrap().set.mediums.len(),
        MEDIUMS_MAX
    );
    assert!(
        corrected(&[&file(MEDIUMS_MAX + 1)])
            .unwrap_err()
            .contains("at most 32 mediums")
    );
}

#[test]
fn a_medium_that_the_paper_lacks_and_a_minimum_out_of_its_reach_are_warned_of() {
    let made =
        corrected(&["item,dropped,section,minimum,mediums\n1,yes,,,Telugu\n2,yes,,,te\n,,A,1,\n"]).unwrap();
    let warnings: Vec<String> = made.warnings.iter().map(ToString::to_string).collect();
    assert_eq!(warnings.len(), 2, "{warnings:?}");
    assert!(
        warnings[0].contains("Telugu is not one of the paper's languages"),
        "{warnings:?}"
    );
    assert!(
        warnings[1].contains("in Telugu: ") && warnings[1].contains("at least 1"),
        "{warnings:?}"
    );
}

#[test]
fn a_single_key_refuses_a_row_with_mediums_and_takes_an_empty_cell() {
    let (set, paper) = held();
    let all = |file: &[u8]| {
        [
            correct_paper(&set.common, &paper, file),
            correct(&set.common, &paper.outline(), file),
            correct_sealed(&set.common, &paper.outline(), file),
        ]
    };
    for refused in all(b"item,dropped,mediums\n1,yes,ur\n") {
        let message = refused.unwrap_err().to_string();
        assert!(
            message.contains("for closed exams; adopt the sitting"),
            "{message}"
        );
    }
    for taken in all(b"item,dropped,mediums\n1,yes,\n") {
        assert_eq!(taken.unwrap().dropped, 1);
    }
}

#[test]
fn a_medium_beyond_the_last_column_is_not_lost() {
    let message = corrected(&["item,dropped,bonus,mediums\n1,,yes,Urdu, Kannada\n"]).unwrap_err();
    assert!(
        message.contains("line 2") && message.contains("put quotes"),
        "{message}"
    );
    assert!(corrected(&["item,bonus,mediums\n1,yes,\"Urdu, Kannada\",\n"]).is_ok());
}

#[test]
fn a_cancellation_is_stored_and_stays_until_a_row_names_its_column() {
    use papers::Cancellation::{Attempted, Spread};
    let first = "item,dropped,bonus,mediums\n1,Spread,,ur\n3,,attempted,\n";
    for (second, changed, expected) in [
        (
            "item,key\n1,C\n3,Nashik\n",
            2,
            [Some(Spread), None, Some(Attempted)],
        ),
        (first, 0, [Some(Spread), None, Some(Attempted)]),
        (
            "item,dropped\n1,spread\n",
            1,
            [Some(Spread), Some(Spread), Some(Attempted)],
        ),
        ("item,dropped,bonus,mediums\n1,yes,,ur\n3,,yes,\n", 2, [None; 3]),
        ("item,dropped,bonus\n1,no,\n3,,no\n", 2, [None; 3]),
    ] {
        let made = corrected(&[first, second]).unwrap();
        let of = |(medium, no)| made.set.rules_of(medium).item(ItemNo(no)).unwrap().cancellation;
        assert_eq!(
            (made.changed, [("ur", 1), ("mr", 1), ("mr", 3)].map(of)),
            (changed, expected),
            "{second}"
        );
        assert_eq!(made.set.cancellations.is_empty(), expected == [None; 3]);
    }
}

#[test]
fn a_cancellation_that_cannot_hold_is_refused() {
    let spread = "item,dropped,mediums\n1,spread,ur\n";
    for (second, words) in [
        (
            "item,dropped,mediums\n1,yes,kn\n",
            "line 2, column dropped: question 1 would be spread in one medium",
        ),
        (
            "item,bonus,mediums\n3,yes,\n3,attempted,kn\n",
            "line 3, column bonus: question 3 would be a bonus",
        ),
        ("item,dropped\n2,yes\n", "question 1 cannot be spread"),
        ("item,bonus\n2,spread\n", "is not yes, no or attempted"),
    ] {
        let refusal = corrected(&[spread, second]).unwrap_err();
        assert!(refusal.contains(words), "{refusal}");
    }
    let (set, paper) = held();
    let refusal = correct_paper(&set.common, &paper, b"item,dropped\n1,spread\n").unwrap_err();
    assert!(refusal.to_string().contains("for closed exams"));
}
