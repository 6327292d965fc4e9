//! The output of `config show`: every key with its value and origin.

use std::fmt;

use figment::value::{Dict, Empty, Num, Tag, Value};

use super::Origin;

const HIDDEN: &str = "(hidden)";
const NOT_SET: &str = "(not set)";

/// A setting prepared for display, with a secret value hidden.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Shown {
    /// The dotted key, such as `http.port`.
    pub key: String,
    /// The value in TOML syntax, or `(hidden)`, or `(not set)`.
    pub value: String,
    pub origin: Origin,
}

impl fmt::Display for Shown {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} = {}  # {}", self.key, self.value, self.origin)
    }
}

impl fmt::Display for Origin {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Default => f.write_str("default"),
            Self::File(path) => write!(f, "file {}", path.display()),
            Self::Environment(variable) => write!(f, "environment variable {variable}"),
            Self::CommandLine(flag) => write!(f, "command line {flag}"),
        }
    }
}

/// Calls `each` with the key, the displayed value and the figment tag (which identifies the layer) of every leaf, in
/// key order. The recursion depth is bounded by the nesting of the settings struct and by the TOML parser's own limit.
pub(super) fn flatten(
    value: &Value,
    key: &str,
    is_secret: &dyn Fn(&str) -> bool,
    each: &mut dyn FnMut(String, String, Tag),
) {
    match value {
        Value::Dict(_, dict) if !dict.is_empty() => {
            for (word, inner) in dict {
                let key = if key.is_empty() {
                    word.clone()
                } else {
                    format!("{key}.{word}")
                };
                flatten(inner, &key, is_secret, each);
            }
        }
        Value::Empty(tag, _) => each(key.to_owned(), NOT_SET.to_owned(), *tag),
        leaf => {
            let shown = if is_secret(key) {
                HIDDEN.to_owned()
            } else {
                written(leaf, is_secret)
            };
            each(key.to_owned(), shown, leaf.tag());
        }
    }
}

fn written(value: &Value, is_secret: &dyn Fn(&str) -> bool) -> String {
    match value {
        Value::String(_, text) => format!("{text:?}"),
        Value::Char(_, letter) => format!("{:?}", letter.to_string()),
        Value::Bool(_, truth) => truth.to_string(),
        Value::Num(_, number) => written_number(*number),
        Value::Empty(_, Empty::None | Empty::Unit) => NOT_SET.to_owned(),
        Value::Array(_, values) => {
            let parts: Vec<_> = values.iter().map(|inner| written(inner, is_secret)).collect();
            format!("[{}]", parts.join(", "))
        }
        Value::Dict(_, dict) => written_table(dict, is_secret),
    }
}

fn written_table(dict: &Dict, is_secret: &dyn Fn(&str) -> bool) -> String {
    if dict.is_empty() {
        return "{}".to_owned();
    }
    let entry = |(word, inner): (&String, &Value)| {
        let shown = if is_secret(word) {
            HIDDEN.to_owned()
        } else {
            written(inner, is_secret)
        };
        format!("{word} = {shown}")
    };
    let parts: Vec<_> = dict.iter().map(entry).collect();
    format!("{{ {} }}", parts.join(", "))
}

fn written_number(number: Num) -> String {
    if let Some(whole) = number.to_u128() {
        whole.to_string()
    } else if let Some(whole) = number.to_i128() {
        whole.to_string()
    } else {
        number
            .to_f64()
            .map_or_else(|| NOT_SET.to_owned(), |float| format!("{float:?}"))
    }
}
