//! Tracks the fields that officers have corrected by hand. The application website does not learn of these corrections,
//! and importing its next export must not undo them.

use serde::{Deserialize, Serialize};

use crate::{Patch, Registration};

/// The manually corrected fields of one registration. Seats are not tracked, because a list that contains seats comes
/// from the board itself.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Corrections {
    /// The values that the imported lists had before the correction.
    listed: Patch,
    /// The values that replaced them.
    corrected: Patch,
}

/// Calls a macro for each field that corrections protect.
macro_rules! each_field {
    ($visit:ident) => {
        $visit!(
            name,
            roll,
            preferences,
            medium,
            electives,
            extra_permille,
            needs,
            category,
            disability,
            gender,
            date_of_birth,
            mothers_name
        )
    };
}

fn values(one: &Registration) -> Patch {
    let Registration {
        name,
        roll,
        preferences,
        choices,
        extra_permille,
        needs,
        details,
        ..
    } = one.clone();
    Patch {
        name: Some(name),
        roll: Some(roll),
        preferences: Some(preferences),
        medium: Some(choices.medium),
        electives: Some(choices.electives),
        extra_permille: Some(extra_permille),
        needs: Some(needs),
        category: Some(details.category),
        disability: Some(details.disability),
        gender: Some(details.gender),
        date_of_birth: Some(details.date_of_birth),
        mothers_name: Some(details.mothers_name),
        ..Patch::default()
    }
}

impl Corrections {
    /// Records which fields a manual correction changed, so that an older list does not undo it.
    pub fn note(&mut self, before: &Registration, after: &Registration) {
        let (before, after) = (values(before), values(after));
        macro_rules! note {
            ($($field:ident),+) => {$(
                if before.$field != after.$field {
                    // After a second correction, keep the listed value from before the first, because that is what the
                    // list still contains.
                    if self.corrected.$field != before.$field {
                        self.listed.$field = before.$field;
                    }
                    self.corrected.$field = after.$field;
                }
            )+};
        }
        each_field!(note);
    }

    /// Removes the fields from an imported `patch` that only repeat the value from before a correction, and returns
    /// whether it removed any. A new value is kept.
    pub fn protect(&self, held: &Registration, patch: &mut Patch) -> bool {
        let (held, given) = (values(held), patch.clone());
        macro_rules! protect {
            ($($field:ident),+) => {$(
                if patch.$field == self.listed.$field && held.$field == self.corrected.$field && patch.$field != held.$field {
                    patch.$field = None;
                }
            )+};
        }
        each_field!(protect);
        // If the patch assigns a venue, keep its `preferences` too, because they give the venue's district.
        if patch.venue.as_ref().is_some_and(|venue| !venue.is_empty()) {
            patch.preferences.clone_from(&given.preferences);
        }
        *patch != given
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_same_list_undoes_no_correction_and_a_new_value_counts() {
        let list = |medium: &str| Patch {
            medium: Some(medium.into()),
            disability: Some(false),
            ..Patch::default()
        };
        let (mut held, mut corrections) =
            (list("mr").apply(&Registration::default()), Corrections::default());
        for correction in [
            Patch {
                disability: Some(true),
                ..list("en")
            },
            Patch {
                medium: Some("ur".into()),
                ..Patch::default()
            },
        ] {
            let after = correction.apply(&held);
            corrections.note(&held, &after);
            held = after;
        }
        let mut import = |medium| {
            let mut patch = list(medium);
            assert!(corrections.protect(&held, &mut patch));
            held = patch.apply(&held);
            (held.choices.medium.clone(), held.extra_permille)
        };
        assert_eq!(
            ["mr", "hi", "mr"].map(&mut import),
            ["ur", "hi", "mr"].map(|medium| (medium.to_owned(), 334))
        );
    }
}
