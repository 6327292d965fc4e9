//! Finds conflicts between entries: one seat for two people, and one person in two places at once.

use std::collections::HashMap;

use protocol::ids::CandidateId;

use super::check::{Entry, Plan};

impl Plan {
    /// Refuses the rows that clash, and marks the entries that must vacate their seat before others can take it.
    pub(super) fn find_clashes(&mut self) {
        let by_number = self.find_people_twice();
        self.find_seats_twice();
        self.find_held_seats(&by_number);
    }

    fn refuse(&mut self, entry: usize, column: &str, problem: String) {
        self.refused
            .entry(self.entries[entry].row)
            .or_insert((column.to_owned(), problem));
    }

    fn is_good(&self, entry: usize) -> bool {
        !self.refused.contains_key(&self.entries[entry].row)
    }

    /// Refuses rows that register a person twice for one exam, or for overlapping sittings. Returns the entry indices
    /// by exam and candidate number. This runs after the centre's check, because only the centre knows that an
    /// application number in one row and a candidate number in another are the same person.
    fn find_people_twice(&mut self) -> HashMap<(usize, CandidateId), usize> {
        let mut by_number = HashMap::new();
        let mut by_person: HashMap<Result<CandidateId, usize>, Vec<usize>> = HashMap::new();
        for place in 0..self.entries.len() {
            let entry = &self.entries[place];
            let number = self.people[entry.person].number;
            let first = number.map_or(place, |number| {
                *by_number.entry((entry.exam, number)).or_insert(place)
            });
            if first != place {
                self.refuse(place, "", self.file.twice(entry.exam, self.entries[first].row));
            } else if let Some(stay) = entry.stay.filter(|_| !entry.is_removed && self.is_good(place)) {
                let earlier = by_person.entry(number.ok_or(entry.person)).or_default();
                let overlaps = |other: &&Entry| {
                    (entry.moves || other.moves) && other.stay.is_some_and(|theirs| theirs.overlaps(stay))
                };
                let Some(other) = earlier.iter().map(|other| &self.entries[*other]).find(overlaps) else {
                    earlier.push(place);
                    continue;
                };
                let [own, theirs] = [entry.exam, other.exam].map(|exam| &self.file.meant.exams[exam].name);
                let problem = format!(
                    "with their extra time they would sit {own} and {theirs} ({}) at once; give them another sitting, or plan one anew",
                    self.file.place(other.row)
                );
                self.refuse(place, "sitting", problem);
            }
        }
        by_number
    }

    /// Refuses rows that take a seat which another row uses at the same time. Entries with an unchanged seat and time
    /// are placed first, so that the newcomer gets the error. A clash between two unchanged entries is not caused by
    /// this file, and is ignored.
    fn find_seats_twice(&mut self) {
        let mut places: Vec<usize> = (0..self.entries.len())
            .filter(|place| self.is_good(*place))
            .collect();
        places.sort_by_key(|place| (self.entries[*place].moves, self.entries[*place].row));
        let (mut seats, mut found) = (HashMap::<&str, Vec<&Entry>>::new(), Vec::new());
        for place in places {
            let entry = &self.entries[place];
            let Some(seat) = entry.seat.as_deref() else {
                continue;
            };
            let at_once = |other: &&&Entry| match (entry.stay, other.stay) {
                (Some(own), Some(theirs)) => own.overlaps(theirs),
                _ => entry.exam == other.exam,
            };
            let sitters = seats.entry(seat).or_default();
            match sitters.iter().find(at_once).filter(|_| entry.moves) {
                Some(other) => found.push((
                    place,
                    format!(
                        "{seat} is given at the same time by {}; give another seat",
                        self.file.place(other.row)
                    ),
                )),
                None => sitters.push(entry),
            }
        }
        for (place, problem) in found {
            self.refuse(place, "seat", problem);
        }
    }

    /// Refuses rows that take an occupied seat, unless the file also moves its occupant. A refused row moves nobody, so
    /// refusals can cascade.
    fn find_held_seats(&mut self, by_number: &HashMap<(usize, CandidateId), usize>) {
        let mut waiting: HashMap<usize, Vec<(usize, usize)>> = HashMap::new();
        let mut kept = Vec::new();
        for (place, entry) in self.entries.iter().enumerate().filter(|(_, entry)| entry.moves) {
            for (name, number) in &entry.seat_holders {
                let exam = self.file.meant.exams.iter().position(|exam| exam.name == *name);
                match exam.and_then(|exam| by_number.get(&(exam, *number))).copied() {
                    Some(holder) if holder == place => {}
                    Some(holder) if self.entries[holder].moves && self.is_good(holder) => {
                        waiting
                            .entry(self.entries[holder].row)
                            .or_default()
                            .push((place, holder));
                    }
                    Some(_) | None => kept.push((place, name.clone(), *number)),
                }
            }
        }
        while let Some((place, exam, number)) = kept.pop() {
            let seat = self.entries[place].seat.as_deref().unwrap_or("the seat");
            self.refuse(place, "seat", format!("candidate {number} has {seat} at that time, in {exam}; move them too, or give another seat"));
            for (next, holder) in waiting.remove(&self.entries[place].row).unwrap_or_default() {
                let holder = &self.entries[holder];
                let name = self.file.meant.exams[holder.exam].name.clone();
                kept.push((next, name, self.people[holder.person].number.unwrap_or_default()));
            }
        }
        for (place, holder) in waiting.into_values().flatten() {
            let is_taken = self.is_good(place);
            self.entries[holder].gives_way |= is_taken;
        }
    }
}
