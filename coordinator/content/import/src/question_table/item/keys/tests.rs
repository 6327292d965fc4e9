use papers::answer_key::words;

use crate::csv::paper;

const NUMBERED: &str = "Question,Option 1,Option 2,Option 3,Option 4,Answer";
const LETTERED: &str = "stem,a,b,c,d,key";
const WITH_KIND: &str = "Question,Option 1,Option 2,Option 3,Option 4,Answer,kind";

/// The texts of the right options of each row, or the errors. Each row gets a question of its own.
fn keys(header: &str, rows: &[&str]) -> Result<Vec<String>, String> {
    let rows = rows
        .iter()
        .enumerate()
        .map(|(place, row)| format!("Which {place}?,{row}"));
    let table: Vec<String> = std::iter::once(header.to_owned()).chain(rows).collect();
    let imported = paper(table.join("\n").as_bytes(), "T").map_err(|errors| errors.to_string())?;
    let right = imported.paper.items.iter().map(|item| {
        let key = words(item, &imported.key.items[&item.no], &imported.paper.languages);
        key.split(" (").next().unwrap_or_default().to_owned()
    });
    Ok(right.collect())
}

fn assert_asked(header: &str, rows: &[&str], lines: &[u64]) {
    let errors = keys(header, rows).expect_err(rows[0]);
    let asked: Vec<&str> = errors
        .lines()
        .filter(|error| error.contains("can be a position or the text"))
        .collect();
    assert_eq!(asked.len(), lines.len(), "{errors}");
    for (error, line) in asked.iter().zip(lines) {
        assert!(error.starts_with(&format!("line {line}, column")), "{errors}");
    }
}

#[test]
fn keys_that_fit_as_positions_and_as_texts_are_refused_and_each_remedy_works() {
    let rows = ["3,4,5,6,3", "2,4,6,8,4"];
    assert_asked(NUMBERED, &rows, &[2, 3]);
    let errors = keys(NUMBERED, &rows).unwrap_err();
    assert!(errors.contains("`Option C` for the position or `Option A` for the text"));
    assert_eq!(keys(&format!("{NUMBERED} text"), &rows).unwrap(), ["3", "4"]);
    assert_eq!(keys(&format!("{NUMBERED} position"), &rows).unwrap(), ["5", "8"]);
    let labelled = ["3,4,5,6,Option A", "2,4,6,8,Option D"];
    assert_eq!(keys(NUMBERED, &labelled).unwrap(), ["3", "8"]);
    // Answering for one row does not answer for the next.
    assert_asked(NUMBERED, &["3,4,5,6,Option 1", rows[1]], &[3]);
    assert!(paper(b"Which?,O,A,B,AB,Option B\n", "T").is_ok());
}

#[test]
fn one_key_that_can_only_be_a_text_makes_all_keys_texts() {
    let rows = ["Tapi,Godavari,Mula,Bhima,godavari", "3,4,5,6,3", "O,A,B,AB,A"];
    assert_eq!(keys(NUMBERED, &rows).unwrap(), ["Godavari", "3", "A"]);
    assert_eq!(keys(LETTERED, &rows).unwrap(), ["Godavari", "3", "A"]);
    let rows = [
        "10,12,14,16,12",
        "2.00,2.50,3.00,3.50,2",
        "\"1,250\",1,250,5,\"1,250\"",
    ];
    assert_eq!(keys(NUMBERED, &rows).unwrap(), ["12", "2.00", "1,250"]);
    let rows = ["(a) Tapi,(b) Mula,,,Mula", "(a) 2,(b) 1,,,2"];
    assert_eq!(keys(NUMBERED, &rows).unwrap(), ["Mula", "2"]);
    let two_languages = keys(
        "stem,a,b,stem_mr,a_mr,b_mr,key",
        &["Tapi,Mula,कोणती ०?,तापी,मुळा,मुळा"],
    );
    assert_eq!(two_languages.unwrap(), ["Mula"]);
}

#[test]
fn keys_that_really_are_positions_stay_positions() {
    let rows = ["Tapi,Godavari,Mula,Bhima,2", "3,4,5,6,3"];
    assert_eq!(keys(NUMBERED, &rows).unwrap(), ["Godavari", "5"]);
    let rows = ["Tapi,Godavari,Mula,Bhima,B", "O,A,B,AB,A"];
    assert_eq!(keys(LETTERED, &rows).unwrap(), ["Godavari", "O"]);
    for (row, right) in [
        ("1,2,3,4,3", "3"),
        ("A,B,AB,O,B", "B"),
        ("an,a,the,,A", "an"),
        ("O,A,B,AB,(a)", "O"),
        ("3,4,5,6,C", "5"),
    ] {
        assert_eq!(keys(NUMBERED, &[row]).unwrap(), [right]);
    }
}

#[test]
fn a_unit_or_one_mistyped_option_does_not_make_positions_of_values() {
    let values = [
        "2,3,4,5,3",
        "4,3,2,1,2",
        "2 cm,4 cm,8 cm,16 cm,4",
        "₹3,₹4,₹5,₹6,3",
    ];
    assert_asked(NUMBERED, &values, &[2, 3, 4, 5]);
    assert_eq!(
        keys(&format!("{NUMBERED} text"), &values).unwrap(),
        ["3", "2", "4 cm", "₹3"]
    );
    assert_asked(NUMBERED, &[values[0], values[1], "2,8,16,40,4"], &[2, 3]);
    // In a paper of mathematics whose keys are positions, most of them are the text of no option.
    let positions = ["10,12,14,16,2", "25 m,50 m,75 m,90 m,4", values[0]];
    assert_eq!(keys(NUMBERED, &positions).unwrap(), ["12", "90 m", "4"]);
}

#[test]
fn numbers_under_lettered_options_are_refused_with_the_name_of_the_column_that_takes_them() {
    let errors = keys(LETTERED, &["Tapi,Mula,,,2"]).unwrap_err();
    assert!(
        errors.contains("name the key's column `Answer position`"),
        "{errors}"
    );
}

#[test]
fn a_letter_in_one_row_does_not_make_a_position_of_a_number_in_another() {
    assert_asked(NUMBERED, &["Tapi,Godavari,Mula,Bhima,B", "3,4,5,6,3"], &[3]);
}

#[test]
fn a_file_with_keys_of_both_sorts_is_refused_at_the_rarer_sort_and_at_each_doubtful_key() {
    let rows = ["Tapi,Mula,,,Mula", "Pune,Latur,,,1", "3,4,5,6,3"];
    assert_asked(NUMBERED, &rows, &[4]);
    let errors = keys(NUMBERED, &rows).unwrap_err();
    assert!(errors.starts_with("line 2, column key: `Mula` is the text of an option, but the key in line 3"));
    let rows = ["Tapi,Mula,,,Mula", "Pune,Latur,,,Pune", "2 cm,4 cm,6 cm,8 cm,3"];
    let errors = keys(NUMBERED, &rows).unwrap_err();
    assert!(
        errors.starts_with("line 4, column key: `3` is not the text"),
        "{errors}"
    );
}

#[test]
fn a_text_that_two_options_have_names_neither() {
    let errors = keys(NUMBERED, &["Tapi,Mula,,,Mula", "Co,CO,,,co"]).unwrap_err();
    assert!(errors.starts_with("line 3, column key: `co` is not the text of exactly one"));
    assert_eq!(keys(NUMBERED, &["Co,CO,,,CO"]).unwrap(), ["CO"]);
}

#[test]
fn letters_and_numerals_of_every_script_are_asked_about() {
    for row in [
        "O,A,B,AB,A",
        "II,I,IV,III,II",
        "L,C,D,M,C",
        "३,४,५,६,३",
        "3,4,5,6,३",
        "ख,क,घ,ग,ख",
        "2,4,6,8,2",
    ] {
        assert_asked(NUMBERED, &[row], &[2]);
        assert_asked(LETTERED, &[row], &[2]);
    }
    let by_position = keys("stem,a,b,c,d,Answer position", &["II,I,IV,III,II", "2,4,6,8,2"]);
    assert_eq!(by_position.unwrap(), ["I", "4"]);
}

#[test]
fn several_keys_shares_and_orders_are_decided_like_one_key() {
    for (row, as_texts, as_positions) in [
        ("2,3,4,5,2;3,choices", "Option A;Option B", "Option B;Option C"),
        (
            "2,3,4,5,\"2, 3\",choices",
            "Option A;Option B",
            "Option B;Option C",
        ),
        (
            "3,1,2,,1;2;3,order",
            "Option B;Option C;Option A",
            "Option A;Option B;Option C",
        ),
        (
            "C,A,B,,ABC,order",
            "Option B;Option C;Option A",
            "Option A;Option B;Option C",
        ),
        (
            "2,3,4,5,2=100%;3=50%,choice",
            "Option A=100%;Option B=50%",
            "Option B=100%;Option C=50%",
        ),
    ] {
        assert_asked(WITH_KIND, &[row], &[2]);
        let (options, kind) = (
            &row[..row.match_indices(',').nth(3).unwrap().0],
            row.rsplit(',').next(),
        );
        for (name, key) in [("Answer text", as_texts), ("Answer position", as_positions)] {
            let expected = keys(WITH_KIND, &[&format!("{options},{key},{}", kind.unwrap())]).unwrap();
            assert_eq!(
                keys(&WITH_KIND.replace("Answer", name), &[row]).unwrap(),
                expected
            );
        }
    }
    // Both readings choose the same two options.
    assert!(keys(WITH_KIND, &["2,1,5,6,1;2,choices"]).is_ok());
    assert_asked(&format!("{NUMBERED},also"), &["3,4,5,6,Option A,4"], &[2]);
}

#[test]
fn a_key_of_position_and_text_is_taken_where_both_agree() {
    for key in [
        "B. Godavari",
        "(b) godavari",
        "2) Godavari",
        "Option B: Godavari",
        "ब) Godavari",
    ] {
        let rows = [&format!("Tapi,Godavari,Mula,Bhima,{key}"), "w,x,y,z,C"];
        assert_eq!(keys(LETTERED, &rows).unwrap(), ["Godavari", "y"], "{key}");
    }
    assert_eq!(
        keys(LETTERED, &["Kalam,A. Kalam,x,y,A. Kalam"]).unwrap(),
        ["A. Kalam"]
    );
    assert_eq!(
        keys(LETTERED, &["۱) کتاب,۲) x,۳) y,۴) z,كتاب"]).unwrap(),
        ["کتاب"]
    );
    for row in ["Tapi,Godavari,Mula,Bhima,B. Tapi", "4,5,6,7,2.5"] {
        assert!(keys(LETTERED, &[row]).is_err(), "{row}");
    }
}

#[test]
fn keys_that_count_from_zero_are_never_read_one_off() {
    let rows = ["p,q,r,s,0", "p,q,r,s,1", "p,q,r,s,3"];
    for header in [NUMBERED, &format!("{NUMBERED} position"), LETTERED] {
        let errors = keys(header, &rows).unwrap_err();
        assert_eq!(errors.matches("`Answer from 0`").count(), 3, "{errors}");
    }
    for name in ["from 0", "index (0-based)"] {
        let header = format!("{NUMBERED} {name}");
        assert_eq!(keys(&header, &rows).unwrap(), ["p", "q", "s"]);
        assert_eq!(keys(&header, &["1,2,3,4,1"]).unwrap(), ["2"]);
        assert!(keys(&header, &["p,q,r,s,4"]).is_err());
        assert!(keys(&header, &["p,q,r,s,Option 1"]).is_err());
    }
    // A 4 shows that the 0 is a slip.
    let errors = keys(NUMBERED, &[rows[0], rows[1], "p,q,r,s,4"]).unwrap_err();
    assert_eq!(errors.matches("column key").count(), 1, "{errors}");
}

#[test]
fn a_list_of_options_without_a_kind_means_that_all_must_be_chosen() {
    let stated = keys("stem,a,b,c,d,key,kind", &["Tapi,Mula,Pune,Koyna,B;D,choices"]).unwrap();
    for (header, key) in [
        (LETTERED, "B, D"),
        (LETTERED, "b;d"),
        (LETTERED, "(B) and (D)"),
        (LETTERED, "B & D"),
        (LETTERED, "Option B, Option D"),
        (LETTERED, "Mula, Koyna"),
        (NUMBERED, "2, 4"),
        (WITH_KIND, "B,D"),
    ] {
        let row = format!("Tapi,Mula,Pune,Koyna,\"{key}\"");
        assert_eq!(keys(header, &[&row]).as_ref(), Ok(&stated), "{key}");
    }
}

#[test]
fn a_list_that_may_mean_something_else_is_still_refused() {
    for (header, row) in [
        (LETTERED, "Tapi,Mula,Pune,Koyna,B/D"),
        (LETTERED, "Tapi,Mula,Pune,Koyna,B or D"),
        (LETTERED, "Tapi,Mula,Pune,Koyna,B;D;A;C"),
        (LETTERED, "Tapi,Mula,Pune,Koyna,2;4"),
        (LETTERED, "A only,B only,A and B only,Neither,A;B"),
        (NUMBERED, "10,11,13,14,12"),
        (WITH_KIND, "Tapi,Mula,Pune,Koyna,B;D,choice"),
    ] {
        assert!(keys(header, &[row]).is_err(), "{row}");
    }
}
