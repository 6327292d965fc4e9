//! Checks that the examples in `docs/reference/scoring.md` score as documented, with their keys written as in a
//! spreadsheet.

use papers::score;
use protocol::{
    epoch::Epoch,
    ids::{AttemptKey, CandidateId, DeviceTag, ItemNo, OptionId, ResponseSeq, SittingId},
    merge::{LatePolicy, MergedAttempt},
    record::{Event, Record},
    response::Response,
    time::{Instant, When},
};

use super::paper;

pub(crate) fn attempt(item: ItemNo, response: Response) -> MergedAttempt {
    let mut attempt = MergedAttempt::default();
    attempt.apply(&Record {
        when: When {
            at: Instant(1000),
            elapsed_ms: 0,
            error_ms: 1,
        },
        attempt: AttemptKey {
            sitting: SittingId(1),
            candidate: CandidateId(1),
        },
        event: Event::Answered {
            item,
            epoch: Epoch::first(DeviceTag(1)),
            seq: ResponseSeq(1),
            response: Some(response),
            marked: false,
            late: false,
        },
    });
    attempt
}

/// Imports one item with 2 marks and a penalty of 0.5, and returns the score of `response`.
fn brings(kind: &str, key: &str, options: &str, response: Response) -> String {
    let file = format!("kind,marks,penalty,key,stem,a,b,c,d\n{kind},2,0.5,{key},Q,{options}\n");
    let imported = paper(file.as_bytes(), "T").unwrap_or_else(|why| panic!("{file}: {why}"));
    let outline = &imported.paper.outline().items[&ItemNo(1)];
    response
        .check(outline)
        .unwrap_or_else(|why| panic!("{response:?}: {why}"));
    let response = match (response, &imported.key.layout) {
        (Response::Order(places), Some(layout)) => {
            Response::Order(crate::draft::order::by_ids(&layout.pairs[&ItemNo(1)], &places))
        }
        (response, _) => response,
    };
    let attempt = attempt(ItemNo(1), response);
    score(&imported.key, &attempt, LatePolicy::InTimeOnly).total_text()
}

fn options(letters: &str) -> Vec<OptionId> {
    letters
        .bytes()
        .map(|letter| OptionId(letter - b'A' + 1))
        .collect()
}

#[test]
fn every_example_of_the_documentation_comes_out_as_it_says() {
    let one = |letters: &str| Response::Choice(options(letters)[0]);
    let several = |letters: &str| Response::Choices(options(letters).into_iter().collect());
    let number = |text: &str| Response::Number(text.to_owned());
    let text = |text: &str| Response::Text(text.to_owned());
    let order = |letters: &str| Response::Order(options(letters));
    let pairs = |list: &[(u8, u8)]| {
        let pair = |(row, column): &(u8, u8)| (OptionId(*row), OptionId(*column));
        Response::Pairs(list.iter().map(pair).collect())
    };
    let (four, three) = ("w,x,y,z", "x,y,z,");
    let towns = "Pune -> a,Nashik -> b,Nagpur -> c,";
    for (kind, key, shown, response, expected) in [
        ("choice", "B", four, one("B"), "2"),
        ("choice", "B", four, one("A"), "-0.5"),
        ("choices", "A;C", four, several("AC"), "2"),
        ("choices", "A;C", four, several("A"), "-0.5"),
        ("choices", "A;C", four, several("ABC"), "-0.5"),
        (
            "choices",
            "A=33.33%;B=33.33%;C=33.33%",
            four,
            several("AB"),
            "1.3333",
        ),
        ("choice", "A=100%;B=50%;C=-25%", four, one("A"), "2"),
        ("choice", "A=100%;B=50%;C=-25%", four, one("B"), "1"),
        ("choice", "A=100%;B=50%;C=-25%", four, one("C"), "-1"),
        ("choice", "A=100%;B=50%;C=-25%", four, one("D"), "-0.5"),
        ("choices", "A=50%;B=50%;C=-50%", four, several("AB"), "2"),
        ("choices", "A=50%;B=50%;C=-50%", four, several("A"), "1"),
        ("choices", "A=50%;B=50%;C=-50%", four, several("ABC"), "1"),
        ("choices", "A=50%;B=50%;C=-50%", four, several("AC"), "-0.5"),
        ("number", "3.4..3.6", ",,,", number("3.40"), "2"),
        ("number", "3.4..3.6", ",,,", number("3.6"), "2"),
        ("number", "3.4..3.6", ",,,", number("3.6000001"), "-0.5"),
        ("number", "3.5;3..4=50%", ",,,", number("3.5"), "2"),
        ("number", "3.5;3..4=50%", ",,,", number("3.1"), "1"),
        ("number", "3.5;3..4=50%", ",,,", number("5"), "-0.5"),
        ("text", "New Delhi|Delhi*=50%", ",,,", text("new  delhi"), "2"),
        ("text", "New Delhi|Delhi*=50%", ",,,", text("Delhi city"), "1"),
        ("text", "New Delhi|Delhi*=50%", ",,,", text("Pune"), "-0.5"),
        ("text", "New Delhi|Delhi*=50%", ",,,", text("  "), "0"),
        ("text", "१९६०", ",,,", text("1960 "), "2"),
        ("order", "C;A;B", three, order("CAB"), "2"),
        ("order", "C;A;B", three, order("ABC"), "-0.5"),
        ("match", "", towns, pairs(&[(1, 1), (2, 2), (3, 3)]), "2"),
        ("match", "", towns, pairs(&[(1, 1), (2, 2), (3, 1)]), "1.3333"),
        ("match", "", towns, pairs(&[(1, 2), (2, 1)]), "-0.5"),
    ] {
        let shown_key = format!("{kind} {key} {response:?}");
        assert_eq!(brings(kind, key, shown, response), expected, "{shown_key}");
    }
}
