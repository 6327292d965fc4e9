//! Decides which entries in the lists of several exams are the same person.

use std::collections::HashMap;

use exams::fold;
use protocol::ids::CandidateId;

/// What makes two entries the same person.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Matching {
    /// They have the same candidate number, or the same ID and name in the same district. One owner's tests give an ID one
    /// number, so the ID matters only across owners, and there it is not enough: two examiners may both count from 1.
    ByNumberOrId,
    /// The same name and roll number in the same district are enough too, unless the IDs differ. Two people can share both.
    AlsoByName,
}

/// One person's entry in one exam. `id` and `roll` may be empty.
#[derive(Debug, Clone, Copy)]
pub struct Listing<'a> {
    pub candidate: CandidateId,
    pub district: &'a str,
    pub id: &'a str,
    pub name: &'a str,
    pub roll: &'a str,
}

/// The people of the exams that were added so far, numbered from 0.
#[derive(Debug)]
pub struct People {
    matching: Matching,
    all: Vec<Person>,
    by_number: HashMap<CandidateId, usize>,
    /// The keys are a district, an ID and a name.
    by_id: HashMap<[String; 3], usize>,
    /// The first person with each ID in each district, and that entry's name.
    first_with_id: HashMap<[String; 2], (usize, String)>,
    by_name: HashMap<[String; 3], usize>,
}

#[derive(Debug, Default)]
struct Person {
    last_exam: usize,
    has_id: bool,
    is_joined_by_name: bool,
    shares_id: bool,
}

impl People {
    pub fn new(matching: Matching) -> Self {
        Self {
            matching,
            all: Vec::new(),
            by_number: HashMap::new(),
            by_id: HashMap::new(),
            first_with_id: HashMap::new(),
            by_name: HashMap::new(),
        }
    }

    /// Returns the index of the person whom `listing` names. Add the exams one after the other. Two entries of one exam are
    /// never the same person.
    pub fn find_or_add(&mut self, exam: usize, listing: &Listing<'_>) -> usize {
        let id = (!listing.id.is_empty()).then(|| [listing.district, listing.id, listing.name].map(fold));
        let name = (self.matching == Matching::AlsoByName && !listing.roll.is_empty())
            .then(|| [listing.district, listing.name, listing.roll].map(fold));
        let free = |found: Option<&usize>| found.copied().filter(|index| self.all[*index].last_exam != exam);
        let by_number = free(self.by_number.get(&listing.candidate));
        let by_id = free(id.as_ref().and_then(|id| self.by_id.get(id)));
        let by_name = free(name.as_ref().and_then(|name| self.by_name.get(name)))
            .filter(|index| id.is_none() || !self.all[*index].has_id);
        let index = by_number.or(by_id).or(by_name).unwrap_or(self.all.len());
        if index == self.all.len() {
            self.all.push(Person::default());
        }
        let person = &mut self.all[index];
        person.last_exam = exam;
        person.is_joined_by_name |= by_number.or(by_id).is_none() && by_name.is_some();
        self.by_number.insert(listing.candidate, index);
        if let Some(id) = id {
            person.has_id = true;
            self.by_id.insert(id.clone(), index);
            let [district, id, name] = id;
            let first = self
                .first_with_id
                .entry([district, id])
                .or_insert_with(|| (index, name.clone()));
            if first.0 != index && first.1 != name {
                self.all[first.0].shares_id = true;
                self.all[index].shares_id = true;
            }
        }
        self.by_name.extend(name.map(|name| (name, index)));
        index
    }

    /// Whether only a name and a roll number say that some of this person's entries belong together.
    pub fn is_joined_by_name(&self, person: usize) -> bool {
        self.all[person].is_joined_by_name
    }

    /// Whether somebody with another name has this person's ID. They may be one person whose name is spelt in two ways.
    pub fn shares_id(&self, person: usize) -> bool {
        self.all[person].shares_id
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each entry is `exam number district id name roll`, with `-` for an empty text.
    fn matched(matching: Matching, entries: &[&str]) -> (Vec<usize>, People) {
        let mut people = People::new(matching);
        let each = entries.iter().map(|entry| {
            let cells: Vec<_> = entry.split(' ').map(|cell| cell.trim_matches('-')).collect();
            let listing = Listing {
                candidate: CandidateId(cells[1].parse().unwrap()),
                district: cells[2],
                id: cells[3],
                name: cells[4],
                roll: cells[5],
            };
            people.find_or_add(cells[0].parse().unwrap(), &listing)
        });
        (each.collect(), people)
    }

    #[test]
    fn a_name_and_a_roll_number_join_only_on_request() {
        let entries = [
            "0 1 Pune - Sunita 1",
            "1 2 Pune - sunita 1",
            "2 3 Satara - Sunita 1",
        ];
        assert_eq!(matched(Matching::ByNumberOrId, &entries).0, [0, 1, 2]);
        let (found, people) = matched(Matching::AlsoByName, &entries);
        assert_eq!(found, [0, 0, 1]);
        assert!(people.is_joined_by_name(0) && !people.is_joined_by_name(1));
    }

    #[test]
    fn an_id_joins_only_with_its_name_and_district_and_a_number_always() {
        let entries = [
            "0 1 Pune T1 Asha -",
            "1 2 Pune t1 Usha -",
            "2 3 Satara T1 Asha -",
            "3 3 Pune - Asha -",
            "4 4 Pune t1 ASHA -",
            "5 2 Pune T1 Ushatai -",
        ];
        let (found, people) = matched(Matching::ByNumberOrId, &entries);
        assert_eq!(found, [0, 1, 2, 2, 0, 1]);
        assert_eq!([0, 1, 2].map(|one| people.shares_id(one)), [true, true, false]);
    }

    #[test]
    fn different_ids_and_entries_of_one_exam_stay_apart() {
        let entries = [
            "0 1 Pune T1 Asha 1",
            "1 2 Pune T2 Asha 1",
            "2 3 Pune - Ravi 2",
            "2 4 Pune - Ravi 2",
        ];
        assert_eq!(matched(Matching::AlsoByName, &entries).0, [0, 1, 2, 3]);
    }
}
