//! The lines of JSON that a publication is made of.

use serde::{Serialize, de::DeserializeOwned};

use crate::Error;

pub(crate) fn json(value: &impl Serialize) -> String {
    serde_json::to_string(value).expect("JSON can write their maps' keys, which are numbers and texts")
}

pub(crate) fn parse<T: DeserializeOwned>(what: &str, bytes: &[u8]) -> Result<T, Error> {
    serde_json::from_slice(bytes).map_err(|error| Error(format!("{what} cannot be read: {error}")))
}
