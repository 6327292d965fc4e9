//! Every case in `../shared/data/results`: figures and test vectors that others have published.

use std::collections::BTreeSet;

use base64::{Engine as _, engine::general_purpose::STANDARD};
use exams::tlog::{self, Checkpoint, ProofFile, Tree};
use protocol::hash::Hash;
use serde_json::Value;

use super::{
    exam::{Exam, TET},
    samples::{drop_in, plain_key, scoring, with},
};
use crate::{Points, Status, equating::Distribution};

fn cases(name: &str) -> Option<Value> {
    let path = fixtures::shared(&format!("data/results/{name}.json"))?;
    Some(serde_json::from_slice(&std::fs::read(path).unwrap()).unwrap())
}

fn list(value: &Value, count: usize) -> &[Value] {
    let all = value.as_array().unwrap();
    assert_eq!(all.len(), count);
    all
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap()
}

fn texts(value: &Value) -> Vec<&str> {
    value.as_array().unwrap().iter().map(text).collect()
}

fn number(value: &Value) -> usize {
    value.as_u64().unwrap() as usize
}

/// Each candidate's total, from how many have each.
fn totals(counts: &Value) -> Vec<usize> {
    let counts = counts.as_array().unwrap().iter().enumerate();
    counts
        .flat_map(|(total, count)| std::iter::repeat_n(total, number(count)))
        .collect()
}

#[test]
fn each_real_pass_mark_follows_from_the_rules_that_fit_and_from_no_other() {
    let Some(all) = cases("pass-marks") else { return };
    for case in list(&all["cases"], 5) {
        let out_of = number(&case["out_of"]);
        let sheets = (0..=out_of).map(|right| scoring(right as u32 + 1, 1, right));
        let exam = Exam::closed(&[&plain_key("1v1", out_of as u16)], sheets.collect());
        for rounding in all["rules"].as_object().unwrap().keys() {
            let rules = format!("pass = \"{}%\"\nrounding = \"{rounding}\"", case["percent"]);
            let rows = with(exam.clone(), |one| one.rules(&rules)).results().rows;
            let least = rows
                .iter()
                .position(|row| row.status == Status::Qualified)
                .unwrap();
            assert!(rows[least..].iter().all(|row| row.status == Status::Qualified));
            let fits = texts(&case["rules_that_fit"]).contains(&rounding.as_str());
            assert_eq!(
                least == number(&case["least"]),
                fits,
                "{}, {rounding}: {least}",
                case["board"]
            );
        }
    }
}

#[test]
fn questions_that_are_cancelled_by_medium_lower_its_maximum_and_its_pass_mark() {
    let Some(all) = cases("pass-marks") else { return };
    // 60 % of 146, 142 and 138 are 87.6, 85.2 and 82.8.
    let mediums = [
        ("Marathi", "mr", 87),
        ("English", "en", 87),
        ("Urdu", "ur", 85),
        ("Kannada", "kn", 82),
        ("Hindi", "hi", 90),
    ];
    let cancelled = |name: &str| all["cancelled_by_medium"][name].as_u64().unwrap_or_default() as u16;
    let pairs = mediums
        .iter()
        .flat_map(|(_, code, least)| [(*code, *least), (*code, least - 1)]);
    let sheets = (1..)
        .zip(pairs)
        .map(|(id, (code, right))| with(scoring(id, 1, right), |one| one.medium = code.into()));
    let mut exam = with(Exam::closed(&[&plain_key("1v1", 150)], sheets.collect()), |one| {
        one.rules(TET);
    });
    for (name, code, _) in mediums {
        exam.correct("1v1", |set| drop_in(set, code, 151 - cancelled(name)..=150));
    }
    for ((name, _, least), pair) in mediums.iter().zip(exam.results().rows.chunks(2)) {
        assert_eq!(
            pair[0].marks().unwrap().to_string(),
            format!("{least} of {}", 150 - cancelled(name))
        );
        assert_eq!(
            [pair[0].status, pair[1].status],
            [Status::Qualified, Status::NotQualified],
            "{name}"
        );
    }
}

#[test]
fn percentiles_are_those_that_the_agencies_publish() {
    let Some(all) = cases("normalisation") else { return };
    for case in list(&all["percentile"], 2) {
        let at_most = number(&case["at_most"]);
        let sheets = (1..=number(&case["candidates"]))
            .map(|id| scoring(id as u32, 1, usize::from(id > 10) + usize::from(id > at_most)));
        let results = Exam::closed(&[&plain_key("1v1", 2)], sheets.collect()).results();
        assert_eq!(
            results.percentile(&results.rows[20]).unwrap().text(),
            text(&case["percentile"])
        );
    }
}

#[test]
fn equivalents_are_those_of_kolen_and_brennan() {
    let Some(all) = cases("normalisation") else { return };
    for case in list(&all["to_base_form"], 2) {
        let [own, base] = ["x_counts", "y_counts"].map(|name| totals(&case[name]));
        let whole = |total: &usize| Points::of((*total).into());
        let [from, to] = [&own, &base].map(|all| all.iter().map(whole).collect::<Distribution>());
        let max = case["y_counts"].as_array().unwrap().len() - 1;
        let sat = own
            .iter()
            .map(|total| (1, *total))
            .chain(base.iter().map(|total| (2, *total)));
        let sheets = (1..)
            .zip(sat)
            .map(|(id, (sitting, total))| scoring(id, sitting, total));
        let mut exam = Exam::closed(
            &[&plain_key("1v1", max as u16), &plain_key("2v1", max as u16)],
            sheets.collect(),
        );
        exam.rules(if own.len() < 100 {
            "[papers]\n1v1 = \"equate\""
        } else {
            "[papers]\n2v1 = \"base\""
        });
        let rows = exam.results().rows;
        for (total, expected) in case["equivalents"].as_object().unwrap() {
            let (total, expected) = (
                total.parse().unwrap(),
                Points::of(text(expected).parse().unwrap()),
            );
            assert_eq!(from.equivalent(whole(&total), &to), Some(expected), "{total}");
            let row = &rows[own.iter().position(|one| *one == total).unwrap()];
            assert_eq!(row.equated.unwrap().total, expected.min(whole(&max)), "{total}");
        }
    }
}

#[test]
fn roots_are_those_of_rfc_6962() {
    let Some(all) = cases("merkle") else { return };
    for (size, root) in list(&all["roots_by_size"], 9).iter().enumerate() {
        let tree: Tree = texts(&all["leaves"])[..size]
            .iter()
            .map(|leaf| hex::decode(leaf).unwrap())
            .collect();
        assert_eq!(tree.root().to_string(), text(root), "{size}");
    }
}

#[test]
fn six_of_the_98_inclusion_proofs_hold() {
    let Some(all) = cases("merkle") else { return };
    let mut leaves: Vec<_> = texts(&all["leaves"])
        .iter()
        .map(|leaf| hex::decode(leaf).unwrap())
        .collect();
    // The leaf of the cases `single-entry`.
    leaves.push(b"data".into());
    let mut held = 0;
    for case in list(&all["inclusion"], 98) {
        let is_preimage = |leaf: &&Vec<u8>| {
            STANDARD.encode(Hash::sha256(&[&[0], &leaf[..]].concat()).0) == text(&case["leaf_hash"])
        };
        // A hash without a known leaf is made up. It then stands in for the leaf.
        let made_up = STANDARD.decode(text(&case["leaf_hash"])).unwrap();
        let leaf = leaves.iter().find(is_preimage).unwrap_or(&made_up);
        let path: String = texts(&case["path"])
            .iter()
            .flat_map(|hash| [hash, "\n"])
            .collect();
        let file = format!(
            "c2sp.org/tlog-proof@v1\nindex {}\n{path}\nlog\n{}\n{}\n",
            case["index"],
            case["size"],
            text(&case["root"])
        );
        let read = ProofFile::parse(&file).and_then(|file| Ok((Checkpoint::parse(&file.note)?, file)));
        let holds = read.is_ok_and(|(signed, file)| signed.includes(leaf, file.index, &file.path));
        assert_eq!(case["holds"], holds, "{}", case["name"]);
        if holds && case["size"] != 1 {
            let tree: Tree = leaves[..number(&case["size"])].iter().cloned().collect();
            assert_eq!(
                tree.path(number(&case["index"])),
                ProofFile::parse(&file).unwrap().path
            );
        }
        held += usize::from(holds);
    }
    assert_eq!(held, 6);
}

#[test]
fn each_note_is_signed_by_exactly_those_who_signed_it() {
    let Some(all) = cases("notes") else { return };
    for case in list(&all["notes"], 11) {
        let signers = tlog::signers(text(&case["note"]), &texts(&case["keys"])).unwrap_or_default();
        let names: BTreeSet<_> = signers.iter().map(|key| key.split('+').next().unwrap()).collect();
        assert_eq!(
            Vec::from_iter(names),
            texts(&case["signed_by"]),
            "{}",
            case["name"]
        );
    }
    assert_eq!(
        Checkpoint::parse(text(&all["notes"][1]["note"])).unwrap().size,
        35_225_469
    );
}

#[test]
fn a_proof_has_the_layout_of_the_specification_and_malformed_ones_are_refused() {
    let Some(all) = cases("notes") else { return };
    let layout = &all["proof_layout"];
    let file = ProofFile::parse(text(&layout["text"])).unwrap();
    assert_eq!(layout["index"], file.index);
    assert_eq!(layout["path_length"], file.path.len());
    assert_eq!(layout["size"], Checkpoint::parse(&file.note).unwrap().size);
    assert_eq!(file.to_string(), text(&layout["text"]));
    for malformed in list(&all["malformed_proofs"], 7) {
        assert!(ProofFile::parse(text(malformed)).is_err(), "{malformed}");
    }
}
