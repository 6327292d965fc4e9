//! Compares a roster file with the centre's registrations, checks it, and builds the requests that import it.

mod check;

use std::collections::BTreeSet;

use import::{
    mapping::ColumnMapping,
    roster::{
        self, Place, RosterRow,
        difference::{self, Candidates, Difference},
    },
};
use ops_api::{
    DistrictRow, InputError, NameCorrection, Registered, RosterChunk, RosterEntry, ShownName,
    by_batch::roster::ListCandidates,
};
use protocol::{
    choices::Choices,
    ids::{CandidateId, DistrictId},
};

pub use self::check::{Findings, NoRoom};

/// A parsed roster, with the centre's data that it was parsed against.
pub struct RosterFile {
    /// The rows without an error.
    pub rows: Vec<RosterRow>,
    /// All errors, ordered by line.
    pub errors: Vec<InputError>,
    /// Columns of personal data that were ignored, because no exam needs them.
    pub ignored_columns: Vec<String>,
    /// Columns that were read although they are hidden in the workbook.
    pub hidden_columns: Vec<String>,
    /// Values in the `medium` column that name no known language.
    pub unknown_mediums: Vec<String>,
    /// A warning in English if the access codes in the file are easy to guess.
    pub weak_codes: Option<String>,
    pub districts: Vec<DistrictRow>,
    /// The centre's current records of the file's candidates.
    pub known: Registrations,
}

/// The centre's existing registrations, against which a roster is imported.
#[derive(Default)]
pub struct Registrations {
    /// The registered candidates, keyed by candidate number.
    pub candidates: Candidates,
    /// Whether the centre stores halls, seats, mediums and electives, which it does once the upgrade to 0.4.0 is
    /// finished.
    pub keeps_seats: bool,
    /// The number of registered candidates who were not fetched, because the file does not name them.
    others: u64,
    /// The candidate numbers that are not in the centre's roster, but already have an access code from an exam.
    /// [`RosterFile::check`] fills this in.
    have_codes: BTreeSet<u32>,
}

impl RosterFile {
    /// Parses a CSV file, a workbook or a OneRoster zip. `today` is a date such as `2027-01-31`.
    pub fn read(bytes: &[u8], districts: Vec<DistrictRow>, known: Registrations, today: &str) -> Self {
        Self::read_mapped(bytes, districts, known, today, &ColumnMapping::default())
    }

    /// Like [`Self::read`], with the user's column mapping.
    pub fn read_mapped(
        bytes: &[u8],
        districts: Vec<DistrictRow>,
        known: Registrations,
        today: &str,
        mapping: &ColumnMapping,
    ) -> Self {
        let by_name = districts
            .iter()
            .flat_map(|row| row.names().map(|name| (name.clone(), DistrictId(row.id))));
        let registered = |number: CandidateId| known.candidates.get(&number.0).cloned();
        let roster = roster::read_mapped(bytes, &by_name.collect(), &registered, today, mapping);
        Self {
            weak_codes: roster.weak_codes(),
            rows: roster.rows,
            errors: roster.errors.into_iter().map(InputError::from).collect(),
            ignored_columns: roster.passed_over,
            hidden_columns: roster.hidden,
            unknown_mediums: roster.unknown_mediums.into_iter().collect(),
            districts,
            known,
        }
    }

    /// Returns whether the file has halls, seats, mediums or electives that the centre cannot store yet.
    pub fn loses_seats(&self) -> bool {
        !self.known.keeps_seats
            && self
                .rows
                .iter()
                .any(|row| row.place.is_seated() || row.choices != *Choices::NONE)
    }

    /// Returns what importing the valid rows would change.
    pub fn difference(&self) -> Difference {
        let unseated = |row: &RosterRow| RosterRow {
            place: Place::default(),
            choices: Choices::default(),
            ..row.clone()
        };
        let stored: Option<Vec<_>> = self
            .loses_seats()
            .then(|| self.rows.iter().map(unseated).collect());
        let mut difference = difference::between(
            &self.known.candidates,
            stored.as_ref().unwrap_or(&self.rows),
            |id| district_name(&self.districts, DistrictId(id)).map_or_else(|| id.to_string(), str::to_owned),
        );
        difference.not_in_file += self.known.others;
        difference
    }
}

pub fn district_name(districts: &[DistrictRow], id: DistrictId) -> Option<&str> {
    let found = districts.iter().find(|district| district.id == id.0);
    found.map(|district| district.name.as_str())
}

/// Returns a correction for each row that changes a name or roll number, for use on results that still show the former
/// values.
pub fn name_corrections(rows: &[RosterRow], known: &Candidates) -> Vec<NameCorrection> {
    let renamed = rows.iter().filter_map(|row| {
        let former = known
            .get(&row.number.0)
            .filter(|former| former.name != row.name || former.roll != row.roll)?;
        Some(NameCorrection {
            candidate: row.number,
            name: Some(row.name.clone()),
            roll: Some(row.roll.clone()),
            was: Some(ShownName {
                name: former.name.clone(),
                roll: former.roll.clone(),
            }),
        })
    });
    renamed.collect()
}

fn row_of(entry: RosterEntry) -> RosterRow {
    let district = DistrictId(entry.district.unwrap_or_default());
    RosterRow {
        roll: entry.roll.unwrap_or_default(),
        batch: entry.batch.unwrap_or_default(),
        extra_permille: entry.extra_permille.unwrap_or_default(),
        needs: entry.needs.unwrap_or_default(),
        choices: Choices {
            medium: entry.medium.unwrap_or_default(),
            electives: entry.electives.unwrap_or_default(),
        },
        place: Place {
            slot: String::new(),
            centre: entry.centre.unwrap_or_default(),
            hall: entry.hall.unwrap_or_default(),
            seat: entry.seat.unwrap_or_default(),
        },
        ..RosterRow::new(
            0,
            CandidateId(entry.number),
            entry.name.unwrap_or_default(),
            district,
        )
    }
}

impl Registrations {
    /// Fetches the registrations that a file needs, skipping pages of candidates that it does not name. `numbers`
    /// yields the file's [`roster::numbers`], and is awaited only if the centre's list has several pages.
    pub async fn fetch<E, Page: Future<Output = Result<Registered, E>>>(
        list: impl Fn(ListCandidates) -> Page,
        numbers: impl Future<Output = Result<BTreeSet<u32>, E>>,
    ) -> Result<Self, E> {
        let request = |after| ListCandidates {
            after: Some(after),
            needs: true,
            seats: true,
        };
        let (mut known, mut page) = (Self::default(), list(request(0)).await?);
        let (Some(total), Some(_)) = (page.total, page.next_after) else {
            while let Some(after) = known.add(page) {
                page = list(request(after)).await?;
            }
            return Ok(known);
        };
        let numbers = numbers.await?;
        loop {
            page.candidates.retain(|entry| numbers.contains(&entry.number));
            let next = known
                .add(page)
                .and_then(|after| numbers.range(after.checked_add(1)?..).next());
            let Some(next) = next else { break };
            page = list(request(next - 1)).await?;
        }
        known.others = total.saturating_sub(known.candidates.len() as u64);
        Ok(known)
    }

    /// Adds a page of the centre's list. Returns the cursor for the next page, or `None` after the last.
    pub fn add(&mut self, page: Registered) -> Option<u32> {
        self.candidates
            .extend(page.candidates.into_iter().map(|one| (one.number, row_of(one))));
        self.keeps_seats = page.keeps_seats;
        page.next_after
    }

    /// Returns whether candidate `number` already has an access code, because they are in the roster or the check found
    /// them in an exam.
    pub fn has(&self, number: CandidateId) -> bool {
        self.candidates.contains_key(&number.0) || self.have_codes.contains(&number.0)
    }

    /// Converts `rows` into a request body, using only the fields that this centre accepts.
    pub fn chunk<'a>(&self, rows: impl IntoIterator<Item = &'a RosterRow>) -> RosterChunk {
        RosterChunk {
            candidates: rows.into_iter().map(|row| self.entry(row)).collect(),
        }
    }

    fn entry(&self, row: &RosterRow) -> RosterEntry {
        let former = self.candidates.get(&row.number.0);
        let had_needs = former.is_some_and(|former| !former.needs.is_empty());
        let sends_seat = self.keeps_seats && former.into_iter().chain([row]).any(|one| one.place.is_seated());
        let sends_choices = self.keeps_seats
            && former
                .into_iter()
                .chain([row])
                .any(|one| one.choices != *Choices::NONE);
        let [centre, hall, seat] = row.place.stored().map(|text| sends_seat.then(|| text.to_owned()));
        RosterEntry {
            number: row.number.0,
            name: Some(row.name.clone()),
            roll: Some(row.roll.clone()),
            district: Some(row.district.0),
            batch: Some(row.batch.clone()),
            extra_permille: Some(row.extra_permille),
            // Older coordinators reject this field, so it is sent only when needed.
            needs: (had_needs || !row.needs.is_empty()).then(|| row.needs.clone()),
            centre,
            hall,
            seat,
            medium: sends_choices.then(|| row.choices.medium.clone()),
            electives: sends_choices.then(|| row.choices.electives.clone()),
            access_code: row.access_code.clone(),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::{
        cell::Cell,
        future::ready,
        pin::pin,
        task::{Context, Poll, Waker},
    };

    use super::*;

    #[test]
    fn only_the_pages_of_a_files_numbers_are_fetched_unless_the_centre_is_old() {
        let bytes = b"number,roll\n10,\n11,\n500,R\n509,\n2000,\n";
        for (total, pages) in [(Some(1000), 4), (None, 100)] {
            let calls = Cell::new(0);
            let list = |request: ListCandidates| {
                calls.set(calls.get() + 1);
                let after = request.after.unwrap();
                let entry = |number| RosterEntry {
                    number,
                    ..RosterEntry::default()
                };
                ready(Ok::<_, ()>(Registered {
                    candidates: (after + 1..=1000).take(10).map(entry).collect(),
                    next_after: (after < 990).then_some(after + 10),
                    keeps_seats: true,
                    total,
                }))
            };
            let numbers = ready(Ok(roster::numbers(bytes, "", &ColumnMapping::default())));
            let fetch = pin!(Registrations::fetch(list, numbers));
            let Poll::Ready(Ok(known)) = fetch.poll(&mut Context::from_waker(Waker::noop())) else {
                panic!("nothing waits")
            };
            let found = RosterFile::read(bytes, Vec::new(), known, "").difference();
            assert_eq!(
                (found.changed.len(), found.unchanged, found.not_in_file),
                (1, 3, 996)
            );
            assert_eq!(calls.get(), pages);
        }
    }
}
