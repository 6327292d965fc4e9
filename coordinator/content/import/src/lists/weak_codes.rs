//! Warns about guessable access codes that an imported file supplies. A code opens its owner's exam, and their result
//! on the portal. The warning never quotes a code.
//!
//! A random code matches one of these patterns with a chance of less than 1 in 2,000,000,000.

use std::collections::{BTreeSet, HashMap};

use protocol::roster::ACCESS_CODE_CHARS;

/// A code with at most this many distinct characters is trivial.
const FEW_CHARACTERS: usize = 4;
/// A code is trivial if at least this many of its characters repeat the previous one, or are next to it in the
/// alphabet.
const RUN_STEPS: usize = 12;
/// Codes in consecutive rows count as serial numbers if they agree in at least this many positions.
const SHARED_PLACES: usize = 10;

type Code = [u8; ACCESS_CODE_CHARS];

#[derive(Clone, Copy)]
enum Weakness {
    Repeated,
    Patterned,
    Counted,
}

/// Returns a warning if any code is weak. `rows` yields each row's line, person and normalised code, and is read in one
/// pass. One person may have several rows.
pub(super) fn warning<'a, P: Copy + PartialEq>(
    rows: impl Iterator<Item = (u64, P, &'a str)>,
) -> Option<String> {
    let mut holders: HashMap<Code, P> = HashMap::new();
    let mut previous: Option<(P, Code)> = None;
    // For each weakness, the number of codes that have it and the line of the first.
    let mut found: [Option<(usize, u64)>; 3] = [None; 3];
    for (line, person, code) in rows {
        let Ok(code) = Code::try_from(code.as_bytes()) else {
            continue;
        };
        let follows =
            |(other, before): (P, Code)| other != person && shared_places(&code, &before) >= SHARED_PLACES;
        let is_counted = previous.replace((person, code)).is_some_and(follows);
        let weakness = match holders.insert(code, person) {
            Some(holder) if holder != person => Weakness::Repeated,
            None if is_patterned(&code) => Weakness::Patterned,
            None if is_counted => Weakness::Counted,
            Some(_) | None => continue,
        };
        found[weakness as usize].get_or_insert((0, line)).0 += 1;
    }
    let kinds = [
        (Weakness::Repeated, "the same as another person's"),
        (Weakness::Patterned, "of few characters, runs or repeated groups"),
        (
            Weakness::Counted,
            "nearly the same as the one before, like serial numbers",
        ),
    ];
    let described = kinds.into_iter().filter_map(|(weakness, words)| {
        let (count, line) = found[weakness as usize]?;
        Some(format!("{count} {words} (first in line {line})"))
    });
    let described: Vec<String> = described.collect();
    (!described.is_empty()).then(|| {
        format!(
            "the file has access codes that are easy to guess: {}. Whoever guesses a code can sit as that candidate and read their \
             result. Leave the column of codes out to have random ones made, and replace those that are imported already",
            described.join("; ")
        )
    })
}

fn shared_places(one: &Code, other: &Code) -> usize {
    one.iter().zip(other).filter(|(one, other)| one == other).count()
}

fn is_patterned(code: &Code) -> bool {
    // Codes contain no I and no O, so H and J, and N and P, are neighbours.
    let is_step =
        |pair: &&[u8]| pair[0].abs_diff(pair[1]) <= 1 || matches!(*pair, b"HJ" | b"JH" | b"NP" | b"PN");
    let repeats_after = |period: usize| code[period..] == code[..ACCESS_CODE_CHARS - period];
    code.iter().collect::<BTreeSet<_>>().len() <= FEW_CHARACTERS
        || code.windows(2).filter(is_step).count() >= RUN_STEPS
        || (1..=ACCESS_CODE_CHARS / 2).any(repeats_after)
}

#[cfg(test)]
mod tests {
    use protocol::{
        hash::Hash,
        roster::{access_code, normal_access_code},
    };

    use super::*;
    use crate::{lists::applications, mapping::ColumnMapping};

    fn random(seed: u32) -> String {
        let hash = Hash::blake3(&seed.to_be_bytes());
        normal_access_code(&access_code(std::array::from_fn(|place| hash.0[place]))).unwrap()
    }

    fn of(codes: &[impl AsRef<str>]) -> Option<String> {
        warning((2..).zip(codes).map(|(line, code)| (line, line, code.as_ref())))
    }

    #[test]
    fn random_codes_get_no_warning() {
        assert_eq!(of(&(0..50_000).map(random).collect::<Vec<_>>()), None);
    }

    #[test]
    fn each_pattern_is_found_and_no_code_is_quoted() {
        let (one, other) = (random(1), random(2));
        let (repeated, patterned, counted) = ("1 the same", "1 of few characters", "1 nearly the same");
        for (codes, kind, line) in [
            (vec![&*one, &other, &one], repeated, 4),
            (vec![&one, "AAAAAAAAAAAAAAAA"], patterned, 3),
            (vec!["K7KXX7QKQ7XKK7QX"], patterned, 2),
            (vec!["ABCDEFGHJKLMNPQR"], patterned, 2),
            (vec!["9876ZYXW5432VUTS"], patterned, 2),
            (vec!["MAHATET7MAHATET7"], patterned, 2),
            (vec!["PUNE7PUNE7PUNE7P"], patterned, 2),
            (vec!["MAHATETPUN239999", "MAHATETPUN242222"], counted, 3),
            (vec!["2345MAHATETEXAM7", "2346MAHATETEXAM7"], counted, 3),
            (
                vec!["MAHATETEXAMS2345", "MAHATETEXAMS2346", "MAHATETEXAMS2345"],
                repeated,
                4,
            ),
        ] {
            let said = of(&codes).unwrap_or_default();
            assert!(
                said.contains(kind) && said.contains(&format!("line {line})")),
                "{codes:?}: {said}"
            );
            assert!(codes.iter().all(|code| !said.contains(&code[..4])), "{said}");
        }
    }

    #[test]
    fn a_list_that_gives_two_people_one_code_gets_a_warning() {
        let file = format!(
            "number,name,district,access_code\n1,A,pune,{0}\n2,B,pune,\n3,C,pune,{0}\n",
            random(1)
        );
        let none = ColumnMapping::default();
        let said = applications::read(file.as_bytes(), &none, &none).weak_codes();
        assert!(said.unwrap().contains("another person's (first in line 4)"));
    }

    #[test]
    fn one_person_may_have_their_code_in_a_row_for_each_exam() {
        let said = |second: &str| {
            let file = format!(
                "application,name,exam,access_code\nA1,A,tet-1,{0}\n{second},A,tet-2,{0}\n",
                random(1)
            );
            let none = ColumnMapping::default();
            applications::read(file.as_bytes(), &none, &none).weak_codes()
        };
        assert!(said("A1").is_none() && said("A2").is_some());
    }
}
