//! Support for golden tests: bytes that a program once wrote, kept in tests beside the value that they stand for: they must be read for ever, and
//! written the same. Called by tests alone, of every crate that stores or sends something.
//!
//! Bytes are hexadecimal; `07x32` stands for 32 bytes 07, and spaces part what is easier read apart.

use std::fmt::Debug;

use serde::{Serialize, de::DeserializeOwned};

use super::{decode_large, encode_large};

/// Checks that all bytes are read as their values and written so.
pub fn check<T: Serialize + DeserializeOwned + PartialEq + Debug>(table: &[(&str, T)]) {
    for (text, value) in table {
        let written = encode_large(value).expect("a kept value is small");
        assert_eq!(
            hex::encode(&written),
            hex::encode(bytes(text)),
            "{value:?} is written"
        );
        let read: T = decode_large(&written).unwrap_or_else(|error| panic!("{value:?}: {error}"));
        assert_eq!(read, *value);
    }
}

/// The same for an enum, of which every variant must be there in the order of the numbers.
pub fn check_variants<T: Serialize + DeserializeOwned + PartialEq + Debug>(table: &[(&str, T)]) {
    check(table);
    let mut numbers: Vec<u8> = table.iter().map(|(text, _)| bytes(text)[0]).collect();
    numbers.dedup();
    let count = numbers.len();
    assert!(
        numbers.iter().copied().eq(0..count as u8),
        "not in order, or one is missing: {numbers:?}"
    );
    // Who adds a variant learns here that its bytes are to be kept.
    let next = decode_large::<T>(&[count as u8]).expect_err("no variant has the next number");
    let all = format!("expected variant index 0 <= i < {count}");
    assert!(
        next.to_string().contains(&all),
        "the bytes of variant {count} are not kept: {next}"
    );
}

/// The bytes of a text as tables have them.
pub fn bytes(text: &str) -> Vec<u8> {
    let read = |digits| hex::decode(digits).expect("kept bytes are hexadecimal");
    let words = text.split_whitespace().map(|word| match word.split_once('x') {
        Some((digits, times)) => read(digits).repeat(times.parse().expect("a count follows the x")),
        None => read(word),
    });
    words.flatten().collect()
}
