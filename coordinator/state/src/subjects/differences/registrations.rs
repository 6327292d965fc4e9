//! Compares the registrations and access codes that a command overwrote with their new values.

use std::collections::BTreeMap;

use exams::{
    Registration,
    difference::{FieldChange, field},
    sheet::is_same_person,
};
use protocol::{exam::ExamId, ids::CandidateId};

use crate::{model::effects::Changes, state::State, subjects::exam::RegistrationRow};

/// A candidate whose rows a command has written.
pub(super) struct Changed {
    pub(super) id: CandidateId,
    /// The changed fields. Empty if the rows were rewritten with the same values.
    pub(super) fields: Vec<FieldChange>,
    /// Whether the candidate was added or removed, or their personal details changed.
    pub(super) is_other_person: bool,
}

pub(super) fn compare(state: &State, exam: ExamId, changes: &Changes) -> Vec<Changed> {
    let mut found = BTreeMap::new();
    for (id, old) in state.overwritten_registrations(exam, changes) {
        let (old, new) = (old.as_ref(), state.registered(exam, id));
        let is_same = old.zip(new).is_some_and(|(old, new)| {
            old.removed.is_some() == new.removed.is_some()
                && is_same_person(&old.registration, &new.registration)
        });
        found.insert(
            id,
            (
                FieldChange::between(&values(state, old), &values(state, new)),
                !is_same,
            ),
        );
    }
    for id in state
        .replaced_codes(changes)
        .filter(|id| state.exams_of(*id).contains(&exam))
    {
        let replaced = FieldChange::between(&[], &[(field::ACCESS_CODE, "replaced".into())]);
        found.entry(id).or_default().0.extend(replaced);
    }
    let all = found.into_iter().map(|(id, (mut fields, is_other_person))| {
        if is_other_person && state.tracks_identities() && state.is_named_in_order(exam, id) {
            fields.extend(FieldChange::between(&[], &[(field::ORDER, "yes".into())]));
        }
        Changed {
            id,
            fields,
            is_other_person,
        }
    });
    all.collect()
}

fn values(state: &State, row: Option<&RegistrationRow>) -> Vec<(&'static str, String)> {
    let blank = Registration::default();
    let one = row.map_or(&blank, |row| &row.registration);
    let is_in = row.is_some_and(|row| row.removed.is_none());
    let mut values = vec![(field::IN_EXAM, if is_in { "yes" } else { "no" }.to_owned())];
    let fields = one.fields(|district| state.registry.district_names([&district]));
    values.extend(fields.map(|(name, value)| match name {
        field::EXTRA_TIME => (name, minutes_an_hour(one.extra_permille)),
        _ => (name, value),
    }));
    values
}

/// Formats extra time as minutes per hour, with two decimals. With whole minutes, several small increases could add
/// time without showing as a difference.
fn minutes_an_hour(permille: u16) -> String {
    let hundredths = u32::from(permille) * 6;
    match (hundredths / 100, hundredths % 100) {
        // Whole minutes are stored rounded up to the next thousandth, so a remainder below one thousandth (0.06
        // minutes) is dropped.
        (minutes, 0..6) => minutes.to_string(),
        (minutes, rest) => format!("{minutes}.{rest:02}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_two_amounts_of_extra_time_read_alike() {
        let texts: std::collections::BTreeSet<_> = (0..=1000).map(minutes_an_hour).collect();
        assert_eq!((texts.len(), minutes_an_hour(334).as_str()), (1001, "20"));
    }
}
