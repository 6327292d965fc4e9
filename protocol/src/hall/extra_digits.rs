//! The extra digits on a hall's sheet. Twelve digits are safe only while a node limits guesses, and whoever uses up that
//! limit also stops the invigilators. Twenty digits are safe without a limit.

use crate::hash::Hash;

/// Returns the eight digits, such as `5530-0917`, that may be typed after a hall's `code`. They depend only on the
/// site's key and the code's digits, so a node checks them with one hash before it searches its halls.
pub fn extra_digits(district_key: &Hash, code: &str) -> String {
    let mut mac = [0; 8];
    blake3::Hasher::new_derive_key("pariksha 2027-01 hall code extra digits v1")
        .update(district_key.as_bytes())
        .update(code.replace(['-', ' '], "").as_bytes())
        .finalize_xof()
        .fill(&mut mac);
    let number = u64::from_be_bytes(mac);
    format!("{:04}-{:04}", number / 10_000 % 10_000, number % 10_000)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn printed_digits_stay_the_same_and_fit_one_key_and_code() {
        let digits = |key, code| extra_digits(&Hash([key; 32]), code);
        let printed = digits(1, "4315-8868-5072");
        assert_eq!(printed, "4514-9198");
        assert_eq!(digits(1, "4315 88685072"), printed);
        assert_ne!(digits(2, "4315-8868-5072"), printed);
        assert_ne!(digits(1, "4315-8868-5073"), printed);
    }
}
