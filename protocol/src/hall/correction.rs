//! An invigilator's correction of a registration, which applies to one sitting.

use std::fmt;

use serde::{Deserialize, Serialize};

use super::Seat;
use crate::choices::{self, Electives};

/// The corrected values. A field that is `None` stays unchanged.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Correction {
    /// The code of the new medium's language.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub medium: Option<String>,
    /// The complete new set of electives, not only those that changed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub electives: Option<Electives>,
    /// The new hall and seat.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub place: Option<Seat>,
}

impl fmt::Display for Correction {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let place = |place: &Seat| match (place.hall.to_string(), &place.label) {
            (hall, label) if hall.is_empty() => format!("seat {label}"),
            (hall, label) if label.is_empty() => format!("place {hall}"),
            (hall, label) => format!("place {hall}, seat {label}"),
        };
        let subjects = |electives| format!("subjects {}", choices::listed(electives));
        let fields = [
            self.medium.as_ref().map(|medium| format!("medium {medium}")),
            self.electives.as_ref().map(subjects),
            self.place.as_ref().map(place),
        ];
        let fields: Vec<_> = fields.into_iter().flatten().collect();
        write!(f, "corrected in the hall: {}", fields.join("; "))
    }
}
