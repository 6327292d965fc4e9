//! The state's stored rows, and the lists that a board imports for an exam. Results are as in [`crate::signed`].

use import::{
    RowError,
    lists::{
        applications::{self, Field},
        names, people, venues,
    },
    mapping::ColumnMapping,
};
use protocol::codec;
use results::Rules;
use state::State;

/// An encoded list of keys and values, as a disk or a snapshot gives them. The seeds are the golden rows of each subject.
pub fn rows(bytes: &[u8]) -> Option<()> {
    let given: Vec<(Vec<u8>, Vec<u8>)> = codec::decode(bytes).ok()?;
    let mut keys: Vec<_> = given.iter().map(|(key, _)| key.clone()).collect();
    keys.sort();
    let written: Vec<_> = State::restore(given).ok()?.rows().collect();
    assert!(
        written.iter().map(|(key, _)| key).eq(&keys),
        "each row is kept, in the order of the keys"
    );
    let again = State::restore(written.clone()).expect("the state reads its own rows");
    assert!(again.rows().eq(written), "a row changed on its way");
    Some(())
}

/// A list of applicants.
pub fn applicants(bytes: &[u8]) -> Option<()> {
    let list = applications::read(bytes, &ColumnMapping::default(), &ColumnMapping::default());
    for row in &list.rows {
        assert_eq!(
            row.cells().count(),
            list.sheets[row.sheet].columns.len(),
            "cells have shifted"
        );
        let cell = |field| list.cell(row, field).filter(|cell| !cell.is_empty());
        assert!(cell(Field::Number).is_none_or(|cell| cell.parse::<u32>().is_ok_and(|number| number > 0)));
        assert!(cell(Field::DateOfBirth).is_none_or(is_date));
    }
    drop(list.weak_codes());
    verdict(list.rows.len(), &list.errors)
}

/// Every smaller file of an exam: halls, people under an order, the debarred, a class list, and the rules.
pub fn lists(bytes: &[u8]) -> Option<()> {
    let mapping = ColumnMapping::default();
    let halls = venues::read(bytes, &mapping);
    for hall in &halls.rows {
        assert!(hall.seats > 0 && !hall.venue.is_empty() && !hall.district.is_empty());
    }
    let mut accepted = verdict(halls.rows.len(), &halls.errors);
    for read in [people::ordered, people::awarded, people::debarred] {
        let (all, errors) =
            read(bytes, &mapping).map_or_else(|errors| (Vec::new(), errors), |all| (all, Vec::new()));
        for one in &all {
            assert!(one.number.is_none_or(|number| number.0 > 0));
            assert!(
                [&one.date_of_birth, &one.until]
                    .iter()
                    .all(|day| day.is_empty() || is_date(day))
            );
        }
        accepted = accepted.or(verdict(all.len(), &errors));
    }
    if let Ok((sheets, _)) = names::read(bytes, &mapping) {
        for (_, cells) in sheets.iter().flat_map(|sheet| &sheet.rows) {
            assert!(cells.iter().any(|(_, cell)| !cell.is_empty()));
        }
    }
    if let Ok(rules) = Rules::from_toml(bytes) {
        assert_eq!(Rules::from_toml(rules.to_toml().as_bytes()), Ok(rules));
        accepted = Some(());
    }
    accepted
}

fn verdict(rows: usize, errors: &[RowError]) -> Option<()> {
    assert!(rows + errors.len() > 0, "an empty file is an error");
    assert!(errors.iter().all(|error| !error.problem.is_empty()));
    errors.is_empty().then_some(())
}

fn is_date(text: &str) -> bool {
    text.len() == 10 && ("1901-01-01"..="2099-12-31").contains(&text)
}
