//! Support for golden tests. A test lists bytes that a program once wrote beside the value that they encode. Those
//! bytes must stay readable for ever, and the value must always encode to them. Only tests call this, in every crate
//! that stores or sends data.
//!
//! Bytes are written in hexadecimal. `07x32` means 32 bytes of 07, and spaces may separate groups for readability.

use std::fmt::Debug;

use serde::{Serialize, de::DeserializeOwned};

use super::{decode_large, encode_large};

/// Checks that each value in `table` encodes to its bytes and decodes from them.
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

/// Like [`check`], but for an enum. `table` must also cover every variant, in the order of their numbers.
pub fn check_variants<T: Serialize + DeserializeOwned + PartialEq + Debug>(table: &[(&str, T)]) {
    check(table);
    let mut numbers: Vec<u8> = table.iter().map(|(text, _)| bytes(text)[0]).collect();
    numbers.dedup();
    let count = numbers.len();
    assert!(
        numbers.iter().copied().eq(0..count as u8),
        "not in order, or one is missing: {numbers:?}"
    );
    // This fails when somebody adds a variant without adding its golden bytes.
    let next = decode_large::<T>(&[count as u8]).expect_err("no variant has the next number");
    let all = format!("expected variant index 0 <= i < {count}");
    assert!(
        next.to_string().contains(&all),
        "the bytes of variant {count} are not kept: {next}"
    );
}

/// Parses the hexadecimal notation of golden tables.
pub fn bytes(text: &str) -> Vec<u8> {
    let read = |digits| hex::decode(digits).expect("kept bytes are hexadecimal");
    let words = text.split_whitespace().map(|word| match word.split_once('x') {
        Some((digits, times)) => read(digits).repeat(times.parse().expect("a count follows the x")),
        None => read(word),
    });
    words.flatten().collect()
}
