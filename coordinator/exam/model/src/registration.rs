//! A registration: one person in one exam. It has its own copy of all their details, so that another exam's list cannot
//! change them.

use std::collections::BTreeSet;

use protocol::{
    choices::{self, Choices, Electives},
    hall::Seat,
    ids::{DistrictId, SittingId},
    needs::{self, Needs},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The minimum extra time for a candidate with a disability: 20 minutes an hour.
pub const DISABILITY_PERMILLE: u16 = 334;

/// One person in one exam. Their candidate number and access code are the same in all exams, and are stored separately.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Registration {
    /// The application number from the application website, in capitals. It may be empty.
    pub application: String,
    /// The name as it appears in this exam's list.
    pub name: String,
    /// A roll number that differs from the application number. It is usually empty.
    pub roll: String,
    /// The districts that the candidate asked for, first choice first. If it is empty, any district will do.
    pub preferences: Vec<DistrictId>,
    /// The district in which the candidate sits. It is their first preference, unless they got a seat elsewhere.
    pub district: Option<DistrictId>,
    /// The assigned sitting. `None` means the exam's only sitting in the candidate's district.
    pub sitting: Option<SittingId>,
    /// The assigned seat, or `Seat::default()` while there is none.
    pub seat: Seat,
    pub choices: Choices,
    /// Extra time in thousandths of a sitting's duration.
    pub extra_permille: u16,
    /// The candidate's accommodations, such as a scribe. Extra time is in `extra_permille` instead.
    pub needs: Needs,
    /// Personal details, which are never sent to nodes.
    pub details: Details,
}

/// The personal details that a result or a certificate may depend on. A text is empty if it is not known.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Details {
    /// The candidate's category in the board's own words, such as `OBC`.
    pub category: String,
    /// Whether the candidate has a disability, regardless of the extra time that they get.
    pub disability: bool,
    /// The candidate's gender, in the board's own words.
    pub gender: String,
    /// The date of birth, such as `1980-01-31`.
    pub date_of_birth: String,
    /// The mother's name, as it appears in the list.
    pub mothers_name: String,
}

/// A change to a registration, or a new registration. A null field stays as it is, and an empty text clears its field.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Patch {
    /// The application number from the application website. It identifies the person, in this exam and in others.
    pub application: Option<String>,
    /// The candidate's name. It is required for somebody who is in no exam yet.
    pub name: Option<String>,
    /// The roll number. Without one, the application number is shown instead.
    pub roll: Option<String>,
    /// The preferred districts, first choice first. Changing them moves the candidate to the new first choice, where
    /// they have no seat yet.
    pub preferences: Option<Vec<DistrictId>>,
    /// One of the exam's sittings, or 0 to clear the assignment.
    pub sitting: Option<SittingId>,
    /// The venue's name. If `preferences` is given too, the venue is in the first of those districts.
    pub venue: Option<String>,
    /// The room in the venue.
    pub hall: Option<String>,
    /// The seat's number or label.
    pub seat: Option<String>,
    /// The code of a language, such as `mr`.
    pub medium: Option<String>,
    /// The candidate's electives, as the paper names them.
    pub electives: Option<Electives>,
    /// Extra time in thousandths of the duration.
    pub extra_permille: Option<u16>,
    /// The candidate's accommodations, such as a scribe. Extra time is not among them.
    pub needs: Option<Needs>,
    /// The candidate's category, in the board's own words.
    pub category: Option<String>,
    /// Whether the candidate has a disability. Unless `extra_permille` is given, setting this grants at least 20
    /// minutes an hour, and clearing it removes the extra time if it is exactly that.
    pub disability: Option<bool>,
    /// The candidate's gender, in the board's own words.
    pub gender: Option<String>,
    /// The date of birth, such as `1980-01-31`.
    pub date_of_birth: Option<String>,
    /// The mother's name, which the board prints on certificates.
    pub mothers_name: Option<String>,
}

impl Patch {
    /// Returns a patch that clears a candidate's sitting and seat.
    pub fn unseat() -> Self {
        Self {
            sitting: Some(SittingId(0)),
            venue: Some(String::new()),
            hall: Some(String::new()),
            seat: Some(String::new()),
            ..Self::default()
        }
    }

    /// Returns `held` with the patch applied. Applying a patch is idempotent.
    pub fn apply(&self, held: &Registration) -> Registration {
        let mut new = held.clone();
        if let Some(preferences) = &self.preferences {
            self.place(preferences, &mut new);
        }
        let texts = [
            (&mut new.application, &self.application),
            (&mut new.name, &self.name),
            (&mut new.roll, &self.roll),
            (&mut new.seat.hall.centre, &self.venue),
            (&mut new.seat.hall.name, &self.hall),
            (&mut new.seat.label, &self.seat),
            (&mut new.choices.medium, &self.medium),
            (&mut new.details.category, &self.category),
            (&mut new.details.gender, &self.gender),
            (&mut new.details.date_of_birth, &self.date_of_birth),
            (&mut new.details.mothers_name, &self.mothers_name),
        ];
        for (field, given) in texts {
            if let Some(given) = given {
                given.trim_ascii().clone_into(field);
            }
        }
        new.application.make_ascii_uppercase();
        new.choices.medium.make_ascii_lowercase();
        new.sitting = self.sitting.or(new.sitting).filter(|id| id.0 != 0);
        new.choices.electives = self.electives.clone().unwrap_or(new.choices.electives);
        new.needs = self.needs.clone().unwrap_or(new.needs);
        new.details.disability = self.disability.unwrap_or(held.details.disability);
        new.extra_permille = match (
            self.extra_permille,
            held.details.disability,
            new.details.disability,
        ) {
            (Some(given), ..) => given,
            (None, false, true) => held.extra_permille.max(DISABILITY_PERMILLE),
            (None, true, false) if held.extra_permille == DISABILITY_PERMILLE => 0,
            (None, ..) => held.extra_permille,
        };
        new
    }

    /// Applies new `preferences`. Importing the same list again leaves a candidate where the draw seated them.
    fn place(&self, preferences: &[DistrictId], new: &mut Registration) {
        let first = preferences.first().copied();
        let names_venue = first.is_some() && self.venue.as_ref().is_some_and(|venue| !venue.is_empty());
        // A list exported from Pariksha has only the seat's district. Importing it again must not replace the
        // preferences.
        if names_venue && new.district == first && preferences.len() == 1 {
            return;
        }
        if (names_venue || new.preferences != preferences) && new.district != first {
            (new.district, new.sitting, new.seat) = (first, None, Seat::default());
        }
        preferences.clone_into(&mut new.preferences);
    }
}

impl Registration {
    /// Returns the roll number that pages and results show, which defaults to the application number.
    pub fn shown_roll(&self) -> &str {
        if self.roll.is_empty() {
            &self.application
        } else {
            &self.roll
        }
    }

    /// Returns whether the candidate has a seat. A venue or a hall alone does not count.
    pub fn is_seated(&self) -> bool {
        !self.seat.label.is_empty()
    }

    /// Returns whether the district, sitting or seat differs from `held`, or the extra time has grown. Only then is the
    /// registration checked for clashes. Otherwise a clash caused by a late start would prevent importing the same list
    /// again.
    pub fn may_clash_unlike(&self, held: &Self) -> bool {
        (self.district, self.sitting, &self.seat) != (held.district, held.sitting, &held.seat)
            || self.extra_permille > held.extra_permille
    }

    /// Returns whether `name` or `date_of_birth` is this person's. The name may have its words in any order. This checks
    /// what somebody has entered about one person; a list needs [`crate::is_known_as`].
    pub fn confirms(&self, name: &str, date_of_birth: &str) -> bool {
        words(&self.name) == words(name)
            || (!date_of_birth.is_empty() && self.details.date_of_birth == date_of_birth)
    }

    /// Returns each field's name and value as text, for previews and the audit log. `district_name` formats a district.
    pub fn fields(&self, district_name: impl Fn(DistrictId) -> String) -> [(&'static str, String); 18] {
        let preferences: Vec<String> = self.preferences.iter().copied().map(&district_name).collect();
        let details = self.details.clone();
        [
            ("application", self.application.clone()),
            ("name", self.name.clone()),
            ("roll", self.roll.clone()),
            ("preferences", preferences.join(", ")),
            ("district", self.district.map_or_default(district_name)),
            ("sitting", self.sitting.map_or_default(|id| id.to_string())),
            ("venue", self.seat.hall.centre.clone()),
            ("hall", self.seat.hall.name.clone()),
            ("seat", self.seat.label.clone()),
            ("medium", self.choices.medium.clone()),
            ("electives", choices::listed(&self.choices.electives)),
            (
                "extra minutes an hour",
                ((u32::from(self.extra_permille) * 60 + 500) / 1000).to_string(),
            ),
            ("needs", needs::listed(&self.needs)),
            ("category", details.category),
            (
                "disability",
                if details.disability { "yes" } else { "no" }.to_owned(),
            ),
            ("gender", details.gender),
            ("date of birth", details.date_of_birth),
            ("mother's name", details.mothers_name),
        ]
    }
}

fn words(name: &str) -> BTreeSet<String> {
    let words = name.split(|letter: char| letter.is_whitespace() || matches!(letter, '.' | ','));
    words
        .filter(|word| !word.is_empty())
        .map(str::to_lowercase)
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn preferring(districts: &[u16]) -> Patch {
        Patch {
            preferences: Some(districts.iter().copied().map(DistrictId).collect()),
            ..Patch::default()
        }
    }

    #[test]
    fn a_seat_outlives_the_same_list_and_the_exported_one_but_not_other_preferences() {
        let mut seated = preferring(&[1, 2]).apply(&Registration::default());
        assert_eq!(seated.district, Some(DistrictId(1)));
        (seated.district, seated.sitting) = (Some(DistrictId(2)), Some(SittingId(4)));
        (seated.seat.hall.centre, seated.seat.label) = ("School".into(), "7".into());
        assert_eq!(preferring(&[1, 2]).apply(&seated), seated);
        let exported = Patch {
            venue: Some("School".into()),
            ..preferring(&[2])
        };
        assert_eq!(exported.apply(&seated), seated);
        assert_eq!(preferring(&[2, 3]).apply(&seated).seat, seated.seat);
        let moved = preferring(&[3]).apply(&seated);
        assert_eq!(
            (moved.district, moved.sitting, moved.seat),
            (Some(DistrictId(3)), None, Seat::default())
        );
    }

    #[test]
    fn a_disability_gives_time_once_and_its_end_takes_only_that_back() {
        let patch = |disability, extra_permille| Patch {
            extra_permille,
            disability,
            ..Patch::default()
        };
        let disabled = patch(Some(true), None).apply(&Registration::default());
        assert_eq!(disabled.extra_permille, 334);
        assert_eq!(patch(Some(false), None).apply(&disabled).extra_permille, 0);
        let longer = patch(None, Some(500)).apply(&disabled);
        assert_eq!(patch(Some(false), None).apply(&longer).extra_permille, 500);
        let declined = patch(None, Some(0)).apply(&disabled);
        assert_eq!(patch(Some(true), None).apply(&declined), declined);
    }

    #[test]
    fn the_name_or_the_date_of_birth_confirms_a_person() {
        let mut asha = Registration {
            name: "KALE ASHA SURESH".into(),
            ..Registration::default()
        };
        asha.details.date_of_birth = "1980-01-31".into();
        assert!(asha.confirms("Asha Suresh Kale", "") && asha.confirms("Asha Patil", "1980-01-31"));
        assert!(!asha.confirms("Om Kale", "") && !asha.confirms("Asha Kaale", "1980-01-13"));
    }
}
