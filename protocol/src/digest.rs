//! The digest of an attempt's responses. The candidate's page computes it, the receipt contains it, and the centre
//! checks it.
//!
//! It is SHA-256 over one line per answered item, in the order of item numbers: `<item>:<canonical response>\n`
//! ([`Response::canonical`]). Unanswered items have no line, so an attempt without responses has the hash of the empty
//! string. Marks for review are not included.

use std::fmt::Write;

use crate::{hash::Hash, ids::ItemNo, response::Response};

/// Computes the digest of `responses`, which must be sorted by item number.
pub fn of_responses<'a>(responses: impl IntoIterator<Item = (ItemNo, &'a Response)>) -> Hash {
    let mut text = String::new();
    for (item, response) in responses {
        // Writing to a string cannot fail.
        let _ = write!(text, "{}:", item.0);
        response.write_canonical(&mut text);
        text.push('\n');
    }
    Hash::sha256(text.as_bytes())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::OptionId;

    #[test]
    fn it_is_the_sha256_of_the_canonical_lines() {
        let responses = [
            (ItemNo(1), Response::Choice(OptionId(2))),
            (ItemNo(3), Response::Number("3.5".into())),
        ];
        let digest = of_responses(responses.iter().map(|(item, response)| (*item, response)));
        assert_eq!(digest, Hash::sha256(b"1:c2\n3:n3.5\n"));
    }
}
