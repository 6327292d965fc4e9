//! QTI's base types and cardinalities, and their names in QTI files.

use serde::{Deserialize, Serialize};

/// The type of one value.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum BaseType {
    /// `true` or `false`.
    Boolean,
    /// A whole number.
    Integer,
    /// A number that may have a fraction: QTI's `float`.
    Float,
    /// Any text: QTI's `string`.
    String,
    /// The name of something in the item.
    Identifier,
    /// A URI, kept as text.
    Uri,
    /// An unordered pair of identifiers.
    Pair,
    /// Two identifiers, source first.
    DirectedPair,
    /// A point in an image.
    Point,
    /// A length of time in seconds.
    Duration,
    /// A file's name.
    File,
    /// A whole number or an identifier.
    IntOrIdentifier,
}

/// Whether a variable contains one value or a container of values.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Cardinality {
    /// One value, not a container.
    Single,
    /// An unordered container of any number of values.
    Multiple,
    /// An ordered container of any number of values.
    Ordered,
    /// Named fields, each with its own type.
    Record,
}

impl BaseType {
    /// Returns the type's name in QTI files.
    pub fn name(self) -> &'static str {
        match self {
            Self::Boolean => "boolean",
            Self::Integer => "integer",
            Self::Float => "float",
            Self::String => "string",
            Self::Identifier => "identifier",
            Self::Uri => "uri",
            Self::Pair => "pair",
            Self::DirectedPair => "directedPair",
            Self::Point => "point",
            Self::Duration => "duration",
            Self::File => "file",
            Self::IntOrIdentifier => "intOrIdentifier",
        }
    }

    /// Parses a QTI base type name.
    pub fn named(name: &str) -> Option<Self> {
        const ALL: [BaseType; 12] = [
            BaseType::Boolean,
            BaseType::Integer,
            BaseType::Float,
            BaseType::String,
            BaseType::Identifier,
            BaseType::Uri,
            BaseType::Pair,
            BaseType::DirectedPair,
            BaseType::Point,
            BaseType::Duration,
            BaseType::File,
            BaseType::IntOrIdentifier,
        ];
        ALL.into_iter().find(|base| base.name() == name)
    }

    /// Returns whether this is `Integer` or `Float`.
    pub fn is_numeric(self) -> bool {
        matches!(self, Self::Integer | Self::Float)
    }
}

impl Cardinality {
    /// Parses a QTI cardinality name.
    pub fn named(name: &str) -> Option<Self> {
        match name {
            "single" => Some(Self::Single),
            "multiple" => Some(Self::Multiple),
            "ordered" => Some(Self::Ordered),
            "record" => Some(Self::Record),
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_base_type_is_found_by_its_name() {
        for name in [
            "boolean",
            "integer",
            "float",
            "string",
            "identifier",
            "uri",
            "pair",
            "directedPair",
            "point",
            "duration",
            "file",
            "intOrIdentifier",
        ] {
            assert_eq!(BaseType::named(name).map(BaseType::name), Some(name));
        }
        assert_eq!(BaseType::named("number"), None);
    }
}
