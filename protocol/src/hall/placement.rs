//! Applies a hall's corrections to a registration. **The hall's correction wins, field by field**, whatever the board
//! enters before or after it. The invigilator saw the person, and a node without a connection cannot know which change
//! came first.

use super::{Act, Deed, EntryId, FullEntry, Seat};
use crate::choices::Choices;

/// Returns a registration's seat and choices after applying the hall's `entries`, which must be sorted oldest first. A
/// corrected hall and seat apply only while the registration names the same venue, so that a candidate whom the board
/// moves to another venue is listed there.
///
/// An attempt that has begun keeps the questions of its [`crate::choices::fixed`] electives.
pub fn corrected(mut seat: Seat, mut choices: Choices, entries: &[(EntryId, FullEntry)]) -> (Seat, Choices) {
    for (_, entry) in entries {
        match entry.deed.clone() {
            Deed::Corrected(new) => {
                choices.medium = new.medium.unwrap_or(choices.medium);
                choices.electives = new.electives.unwrap_or(choices.electives);
                let place = new.place.filter(|place| place.hall.centre == seat.hall.centre);
                seat = place.unwrap_or(seat);
            }
            Deed::Act(Act::Reseated { seat: label }) => seat.label = label,
            _ => {}
        }
    }
    (seat, choices)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        hall::{Correction, Hall},
        time::Instant,
    };

    #[test]
    fn the_last_correction_of_each_field_holds_and_a_place_only_in_its_own_centre() {
        let seat = |centre: &str, name: &str, label: &str| Seat {
            hall: Hall {
                centre: centre.into(),
                name: name.into(),
            },
            label: label.into(),
        };
        let choices = |medium: &str| Choices {
            medium: medium.into(),
            electives: ["science".parse().unwrap()].into(),
        };
        let correction = |medium: &str, place| {
            Deed::Corrected(Correction {
                medium: Some(medium.into()),
                electives: None,
                place,
            })
        };
        let entries = [
            correction("hi", Some(seat("C", "2", "B1"))),
            correction("ur", None),
        ]
        .map(|deed| (EntryId([0; 6]), FullEntry::new(Instant(0), String::new(), deed)));
        assert_eq!(
            corrected(seat("C", "1", "A1"), choices("mr"), &entries),
            (seat("C", "2", "B1"), choices("ur"))
        );
        assert_eq!(
            corrected(seat("D", "1", "A1"), choices("en"), &entries),
            (seat("D", "1", "A1"), choices("ur"))
        );
    }
}
