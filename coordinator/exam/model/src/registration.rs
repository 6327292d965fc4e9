//! One person in one exam. It holds all that is known of them there, so that no other exam's list can change it.

use std::collections::BTreeSet;

use protocol::{
    choices::{self, Choices, Electives},
    hall::Seat,
    ids::{DistrictId, SittingId},
    needs::{self, Needs},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The least extra time that a disability gives: 20 minutes an hour.
pub const DISABILITY_PERMILLE: u16 = 334;

/// One person in one exam. Their number and access code are the same in all exams, and are kept apart.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Registration {
    /// The application site's number, in capitals; may be empty.
    pub application: String,
    /// As this exam's list has it.
    pub name: String,
    /// A roll number other than the application number; usually empty.
    pub roll: String,
    /// The districts that they asked for, the first choice first. Without any, every district will do.
    pub preferences: Vec<DistrictId>,
    /// Where they sit: their first preference, until they get a seat elsewhere.
    pub district: Option<DistrictId>,
    /// `None` stands for the exam's only sitting in their district.
    pub sitting: Option<SittingId>,
    /// The default, while they have none.
    pub seat: Seat,
    /// Their medium and electives.
    pub choices: Choices,
    /// Extra time in thousandths of a sitting's duration.
    pub extra_permille: u16,
    /// The accommodations that they get, such as a scribe. Extra time is not among them.
    pub needs: Needs,
    /// What never leaves the centre.
    pub details: Details,
}

/// What a result or a certificate may depend on. Each text is empty if it is not known.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Details {
    /// In the board's own words, such as `OBC`.
    pub category: String,
    /// Whether they have a disability, whatever time they get for it.
    pub disability: bool,
    /// In the board's own words.
    pub gender: String,
    /// Year, month and day, such as `1980-01-31`.
    pub date_of_birth: String,
    /// As the list has it.
    pub mothers_name: String,
}

/// A change to a registration, or a new one. What is null stays as it is, and an empty text clears its field.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Patch {
    /// The application site's number. It finds the person, in this exam and in others.
    pub application: Option<String>,
    /// Somebody who is in no exam yet needs one.
    pub name: Option<String>,
    /// Without one, the application number is shown as the roll number.
    pub roll: Option<String>,
    /// The first choice first. Other preferences than before move the candidate to the first, without their seat.
    pub preferences: Option<Vec<DistrictId>>,
    /// One of the exam's sittings, or 0 for none of their own.
    pub sitting: Option<SittingId>,
    /// A seat in a venue is in the first of the `preferences`, if those are given too.
    pub venue: Option<String>,
    /// The room in the venue.
    pub hall: Option<String>,
    /// Its number or label.
    pub seat: Option<String>,
    /// The code of a language, such as `mr`.
    pub medium: Option<String>,
    /// As the paper names them.
    pub electives: Option<Electives>,
    /// Extra time in thousandths of the duration.
    pub extra_permille: Option<u16>,
    /// The accommodations that they get, such as a scribe. Extra time is not among them.
    pub needs: Option<Needs>,
    /// Any word of the board's.
    pub category: Option<String>,
    /// Without `extra_permille`, a new disability gives at least 20 minutes an hour, and its end takes just those back.
    pub disability: Option<bool>,
    /// Any word of the board's.
    pub gender: Option<String>,
    /// Year, month and day, such as `1980-01-31`.
    pub date_of_birth: Option<String>,
    /// The mother's name, which the board prints on certificates.
    pub mothers_name: Option<String>,
}

impl Patch {
    /// Takes somebody's sitting and seat back.
    pub fn unseat() -> Self {
        Self {
            sitting: Some(SittingId(0)),
            venue: Some(String::new()),
            hall: Some(String::new()),
            seat: Some(String::new()),
            ..Self::default()
        }
    }

    /// What becomes of a registration. Applying it again changes nothing more.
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

    /// The same list again leaves a candidate where the lot has put them.
    fn place(&self, preferences: &[DistrictId], new: &mut Registration) {
        let first = preferences.first().copied();
        let names_venue = first.is_some() && self.venue.as_ref().is_some_and(|venue| !venue.is_empty());
        // An exported list has the district of the seat, which says nothing new about preferences.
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
    /// The roll number that pages and results show.
    pub fn shown_roll(&self) -> &str {
        if self.roll.is_empty() {
            &self.application
        } else {
            &self.roll
        }
    }

    /// A venue or a hall alone is no seat.
    pub fn is_seated(&self) -> bool {
        !self.seat.label.is_empty()
    }

    /// Whether it needs a seat or a time that `held` did not. Only then is it checked for clashes: one that a late start has made must not
    /// keep the same list from being imported again.
    pub fn may_clash_unlike(&self, held: &Self) -> bool {
        (self.district, self.sitting, &self.seat) != (held.district, held.sitting, &held.seat)
            || self.extra_permille > held.extra_permille
    }

    /// Whether this cannot be the person who had that name and date of birth. Names are spelt in many ways and change by marriage, so
    /// only plain contradictions count.
    pub fn contradicts(&self, name: &str, date_of_birth: &str) -> bool {
        let (own, other) = (words(&self.name), words(name));
        match (self.details.date_of_birth.as_str(), date_of_birth) {
            ("", _) | (_, "") => own.is_disjoint(&other),
            (own_date, other_date) => own_date != other_date && own != other,
        }
    }

    /// Whether that name and date of birth are plainly this person's: the same words in any order, or the same date. Records on the
    /// portal go with a number, so it takes this much to keep the number of a closed exam.
    pub fn confirms(&self, name: &str, date_of_birth: &str) -> bool {
        words(&self.name) == words(name)
            || (!date_of_birth.is_empty() && self.details.date_of_birth == date_of_birth)
    }

    /// Each field as text, for previews and the audit log. `district_name` words a district.
    pub fn fields(&self, district_name: impl Fn(DistrictId) -> String) -> [(&'static str, String); 18] {
        let preferences: Vec<String> = self.preferences.iter().copied().map(&district_name).collect();
        let details = self.details.clone();
        [
            ("application", self.application.clone()),
            ("name", self.name.clone()),
            ("roll", self.roll.clone()),
            ("preferences", preferences.join(", ")),
            ("district", self.district.map(district_name).unwrap_or_default()),
            (
                "sitting",
                self.sitting.map(|id| id.to_string()).unwrap_or_default(),
            ),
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
    fn another_spelling_or_a_married_name_is_the_same_person() {
        let mut asha = Registration {
            name: "KALE ASHA SURESH".into(),
            ..Registration::default()
        };
        assert!(!asha.contradicts("Asha Kaale", "1980-01-31"));
        assert!(asha.contradicts("Om Patil", ""));
        asha.details.date_of_birth = "1980-01-31".into();
        assert!(!asha.contradicts("आशा काळे", "1980-01-31"));
        assert!(!asha.contradicts("Asha Suresh Kale", "1980-01-13"));
        assert!(asha.contradicts("KALE OM SURESH", "1991-05-02"));
        assert!(asha.confirms("Asha Suresh Kale", "") && asha.confirms("Asha Patil", "1980-01-31"));
        assert!(!asha.confirms("Om Kale", "") && !asha.confirms("Asha Kaale", "1980-01-13"));
    }
}
