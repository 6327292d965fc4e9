//! Groups the marks that count into a report's rows.

use std::collections::{BTreeMap, BTreeSet};

use exams::fold;

use super::{
    BATCHES, Builder, DISTRICTS, Sat,
    sums::{Counted, Sums},
};
use crate::{
    Error,
    report::{GROUPS_MAX, Group, Grouping, Report},
};

/// A group whose people come from more districts gives only their number.
const NAMED_DISTRICTS_MAX: usize = 3;

impl Builder {
    fn find_grouping(&self, name: &str) -> Option<usize> {
        let name = fold(name);
        let with = |text: fn(&Grouping) -> &str| {
            self.groupings
                .iter()
                .position(|one| fold(text(&one.grouping)) == name)
        };
        with(|one| &one.0).or_else(|| with(Grouping::label))
    }

    /// `counted` is sorted by person.
    pub(super) fn report(
        &self,
        asked: Option<&str>,
        counted: &[(&Sat, Counted<'_>)],
    ) -> Result<Report, Error> {
        let person = Grouping(Grouping::PERSON.into());
        let mut groupings: Vec<_> = self.groupings.iter().map(|one| one.grouping.clone()).collect();
        groupings.push(person.clone());
        let chosen = match asked {
            None => self.usual_grouping(counted),
            Some(Grouping::PERSON) => None,
            Some(name) => Some(self.find_grouping(name).ok_or_else(|| {
                let known: Vec<_> = groupings.iter().map(Grouping::label).collect();
                Error(format!(
                    "people cannot be grouped by `{name}`; choose one of: {}",
                    known.join(", ")
                ))
            })?),
        };
        let (mut everybody, mut groups) = (
            Sums::default(),
            BTreeMap::<Option<usize>, (Sums, BTreeSet<usize>)>::new(),
        );
        for (sat, one) in counted {
            let key = chosen.map_or(Some(one.person), |grouping| sat.group_in(grouping));
            everybody.add(&self.columns, one);
            let (sums, districts) = groups.entry(key).or_default();
            sums.add(&self.columns, one);
            districts.extend(sat.group_in(DISTRICTS));
            if groups.len() > GROUPS_MAX {
                return Err(Error(format!(
                    "that makes more than {GROUPS_MAX} groups; choose larger groups, or fewer exams or districts"
                )));
            }
        }
        let rows = groups.into_iter().filter_map(|(key, (sums, districts))| {
            let mut row = sums.row(&self.columns)?;
            row.group = self.group(chosen, key, &districts);
            row.is_joined_by_name =
                chosen.is_none() && key.is_some_and(|person| self.people.is_joined_by_name(person));
            Some(row)
        });
        let people = || {
            counted
                .chunk_by(|one, next| one.1.person == next.1.person)
                .map(|own| own[0].1.person)
        };
        let mut report = Report {
            kind: self.kind.clone(),
            topics: self.columns.names[1..].to_vec(),
            grouping: chosen.map_or(person, |index| groupings[index].clone()),
            groupings,
            everybody: everybody.row(&self.columns),
            groups: rows.collect(),
            joined_by_name: people().filter(|one| self.people.is_joined_by_name(*one)).count() as u32,
            with_other_name: people().filter(|one| self.people.shares_id(*one)).count() as u32,
            ..Report::default()
        };
        report.rank();
        Ok(report)
    }

    /// Names a group of a grouping, or a person. Blocks and IDs repeat between districts, so those rows also name their districts.
    fn group(&self, grouping: Option<usize>, key: Option<usize>, districts: &BTreeSet<usize>) -> Group {
        let mut group = match (grouping, key) {
            (Some(grouping), Some(index)) => self.groupings[grouping].names[index].clone(),
            (None, Some(person)) => self.all[person].0.clone(),
            (_, None) => Group::default(),
        };
        let all = &self.groupings[DISTRICTS].names;
        if all.len() > 1 && grouping.is_none_or(|index| index > BATCHES) {
            let mut names: Vec<_> = districts.iter().map(|index| all[*index].name.clone()).collect();
            if names.len() > NAMED_DISTRICTS_MAX {
                names = vec![format!("{} districts", names.len())];
            }
            let own = Some(group.detail).filter(|text| !text.is_empty());
            group.detail = own.into_iter().chain(names).collect::<Vec<_>>().join(", ");
        }
        group
    }

    /// Returns the index of a grouping, or `None` for single people.
    fn usual_grouping(&self, counted: &[(&Sat, Counted<'_>)]) -> Option<usize> {
        let divides = |grouping: &usize| {
            let first = counted.first().and_then(|(sat, _)| sat.group_in(*grouping));
            self.groupings[*grouping].names.len() <= GROUPS_MAX
                && counted.iter().any(|(sat, _)| sat.group_in(*grouping) != first)
        };
        [Some(DISTRICTS), self.trainers, Some(BATCHES)]
            .into_iter()
            .flatten()
            .find(divides)
            .or((self.all.len() > GROUPS_MAX).then_some(DISTRICTS))
    }
}

impl Sat {
    fn group_in(&self, grouping: usize) -> Option<usize> {
        let found = self.groups.iter().find(|(own, _)| *own as usize == grouping);
        found.map(|(_, group)| *group as usize)
    }
}
