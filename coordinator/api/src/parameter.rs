//! The parameters in a request's path and query: text on the wire, typed in an [`crate::Operation`].

use std::{fmt::Display, str::FromStr};

use protocol::ids::{CandidateId, CoordinatorId, ItemNo, SittingId};

/// A request's parameters as pairs of name and value, without percent-encoding.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Parameters(pub Vec<(String, String)>);

/// Why a request cannot be decoded. The text names the parameter, or the place in the body.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct BadRequest(pub String);

/// A type that a parameter can have.
pub trait Parameter: Sized {
    /// A description of the valid values, which completes the error message "`x` is not …".
    const EXPECTED: &'static str;

    /// Parses a value. Returns `None` if `text` is invalid.
    fn parse(text: &str) -> Option<Self>;

    /// Formats the value. Returns `None` if the parameter should be omitted from the request.
    fn format(self) -> Option<String>;

    /// Returns the default for an omitted parameter, or `None` if the parameter is required.
    fn absent() -> Option<Self> {
        None
    }
}

impl Parameters {
    /// Adds a parameter, unless [`Parameter::format`] returns `None` for its value.
    pub fn set(&mut self, name: &str, value: impl Parameter) {
        self.0.extend(value.format().map(|text| (name.to_owned(), text)));
    }

    /// Parses the parameter `name`. It is an error if the parameter occurs more than once.
    pub fn get<T: Parameter>(&self, name: &str) -> Result<T, BadRequest> {
        let mut given = self.0.iter().filter(|(key, _)| key == name);
        match (given.next(), given.next()) {
            (None, _) => T::absent().ok_or_else(|| format!("{name} is missing; give {}", T::EXPECTED)),
            (Some((_, text)), None) => {
                T::parse(text).ok_or_else(|| format!("{name}: `{text}` is not {}", T::EXPECTED))
            }
            (Some(_), Some(_)) => Err(format!("{name} is given more than once")),
        }
        .map_err(BadRequest)
    }
}

/// A parameter type that is formatted with `Display` and parsed with `FromStr`.
trait Scalar: FromStr + Display {
    const EXPECTED: &'static str;
    const ABSENT: Option<Self> = None;
}

impl Scalar for String {
    const EXPECTED: &'static str = "a text";
}

impl Scalar for bool {
    const EXPECTED: &'static str = "true or false";
    const ABSENT: Option<Self> = Some(false);
}

macro_rules! numbers {
    ($($type:ty: $expected:literal),+) => {
        $(impl Scalar for $type {
            const EXPECTED: &'static str = $expected;
        })+
    };
}

numbers! {
    u16: "a whole number below 65536",
    u32: "a whole number",
    u64: "a whole number",
    i64: "a whole number",
    CandidateId: "a candidate's number",
    SittingId: "a sitting's number",
    ItemNo: "a question's number",
    CoordinatorId: "a machine's number"
}

impl<T: Scalar> Parameter for T {
    const EXPECTED: &'static str = <T as Scalar>::EXPECTED;

    fn parse(text: &str) -> Option<Self> {
        text.parse().ok()
    }

    fn format(self) -> Option<String> {
        Some(self.to_string())
    }

    fn absent() -> Option<Self> {
        T::ABSENT
    }
}

impl<T: Parameter> Parameter for Option<T> {
    const EXPECTED: &'static str = T::EXPECTED;

    fn parse(text: &str) -> Option<Self> {
        T::parse(text).map(Some)
    }

    fn format(self) -> Option<String> {
        self?.format()
    }

    fn absent() -> Option<Self> {
        Some(None)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_wrong_parameter_is_named_with_what_it_must_be() {
        let pairs = [("sitting", "x"), ("item", "3"), ("all", "true"), ("all", "false")];
        let given = Parameters(pairs.map(|(name, text)| (name.into(), text.into())).into());
        assert_eq!(given.get("item"), Ok(ItemNo(3)));
        assert_eq!(given.get("moderate"), Ok(false));
        assert_eq!(given.get::<Option<u16>>("key_version"), Ok(None));
        let errors = [
            given.get::<SittingId>("sitting").unwrap_err(),
            given.get::<String>("marker").unwrap_err(),
            given.get::<bool>("all").unwrap_err(),
        ];
        let expected = [
            "sitting: `x` is not a sitting's number",
            "marker is missing; give a text",
            "all is given more than once",
        ];
        assert_eq!(errors.map(|error| error.0), expected);
    }
}
