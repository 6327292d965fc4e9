//! Has the centre check a whole roster before any of it is imported, because an import is sent in chunks and must not
//! stop half-way. The console and `parikshactl` both call this; they transport the requests and present the findings.

use std::collections::BTreeSet;

use ops_api::{InputError, RosterChecked, by_batch::roster::CheckRoster, prepare::candidates::CandidateRow};
use protocol::limits::ROSTER_PAGE_MAX;

use super::RosterFile;

#[derive(Debug, Default)]
pub struct Findings {
    /// The file's own errors and those the centre found, ordered by line.
    pub errors: Vec<InputError>,
    /// Whether the file had errors before the centre was consulted.
    pub is_malformed: bool,
    /// Whether the file has halls, seats, mediums or electives that the centre cannot store yet.
    pub loses_seats: bool,
    /// Removed candidates whose numbers the file would register again.
    pub removed: Vec<CandidateRow>,
    /// Registered candidates whose access code in the file differs from their current one.
    pub other_codes: Vec<u32>,
    /// Set if the centre has no room for all new candidates. Nothing may be imported then, not even the valid rows.
    pub no_room: Option<NoRoom>,
}

/// The valid rows contain more new candidates than the centre has room for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct NoRoom {
    /// The number of candidates in the file who are not registered yet.
    pub new: usize,
    /// The number of further candidates that the centre accepts.
    pub room: usize,
    /// Whether the limit rises once the centre's upgrade to 0.4.0 is finished.
    pub is_until_upgrade: bool,
}

impl RosterFile {
    /// Has the centre check every row. Moves the file's errors into the findings, and removes the refused rows. `ask`
    /// returns `None` for a centre older than 0.2.0, which checks each chunk only when it imports it.
    pub async fn check<E, Answer: Future<Output = Result<Option<RosterChecked>, E>>>(
        &mut self,
        ask: impl Fn(CheckRoster) -> Answer,
    ) -> Result<Findings, E> {
        let mut findings = Findings {
            is_malformed: !self.errors.is_empty(),
            errors: std::mem::take(&mut self.errors),
            loses_seats: self.loses_seats(),
            ..Findings::default()
        };
        let (mut refused, mut new, mut room) = (BTreeSet::new(), 0, usize::MAX);
        for rows in self.rows.chunks(ROSTER_PAGE_MAX) {
            let body = self.known.chunk(rows);
            let Some(checked) = ask(CheckRoster { body }).await? else {
                break;
            };
            for error in checked.errors {
                let row = rows.get(error.line.saturating_sub(1) as usize);
                refused.extend(row.map(|row| row.number));
                let line = row.map_or(0, |row| row.line);
                findings.errors.push(InputError { line, ..error });
            }
            new += rows
                .iter()
                .filter(|row| !self.known.has(row.number) && !refused.contains(&row.number))
                .count();
            findings.removed.extend(checked.removed);
            findings.other_codes.extend(checked.other_codes);
            self.known.have_codes.extend(checked.have_codes);
            room = checked.room;
        }
        self.rows.retain(|row| !refused.contains(&row.number));
        findings.errors.sort_by_key(|error| error.line);
        findings.no_room = (new > room).then_some(NoRoom {
            new,
            room,
            is_until_upgrade: !self.known.keeps_seats,
        });
        Ok(findings)
    }
}

#[cfg(test)]
mod tests {
    use std::{
        future::ready,
        pin::pin,
        task::{Context, Poll, Waker},
    };

    use import::roster::RosterRow;
    use protocol::ids::{CandidateId, DistrictId};

    use super::*;
    use crate::roster_file::Registrations;

    /// Enough rows for two chunks. Candidate `n`, counted from 1, is on line `n + 1`.
    const ROWS: u32 = ROSTER_PAGE_MAX as u32 + 10;

    fn error(line: u64) -> InputError {
        InputError {
            line,
            column: String::new(),
            problem: "wrong".to_owned(),
        }
    }

    /// Builds a roster file in which candidate 1 is already registered.
    fn file(errors: Vec<InputError>) -> RosterFile {
        let row = |number| {
            RosterRow::new(
                u64::from(number) + 1,
                CandidateId(number),
                "A".to_owned(),
                DistrictId(1),
            )
        };
        let mut known = Registrations::default();
        known.candidates.insert(1, row(1));
        RosterFile {
            rows: (1..=ROWS).map(row).collect(),
            errors,
            ..RosterFile::read(b"", Vec::new(), known, "")
        }
    }

    /// Checks `file` against a mock centre that refuses the second entry of each chunk. With `room` as `None`, the
    /// centre does not support checks.
    fn checked(file: &mut RosterFile, room: Option<usize>) -> Findings {
        let ask = |request: CheckRoster| {
            ready(Ok::<_, ()>(room.map(|room| RosterChecked {
                errors: vec![error(2)],
                removed: Vec::new(),
                room,
                have_codes: Vec::new(),
                other_codes: vec![request.body.candidates[0].number],
            })))
        };
        let check = pin!(file.check(ask));
        let Poll::Ready(Ok(findings)) = check.poll(&mut Context::from_waker(Waker::noop())) else {
            panic!("nothing waits")
        };
        findings
    }

    #[test]
    fn the_centres_errors_get_the_files_lines_and_their_rows_are_left_out() {
        let (mut file, second) = (file(vec![error(100)]), ROSTER_PAGE_MAX as u32);
        let findings = checked(&mut file, Some(usize::MAX));
        let lines: Vec<u64> = findings.errors.iter().map(|error| error.line).collect();
        assert_eq!(lines, [3, 100, u64::from(second) + 3]);
        let is_left_out = |number: &u32| file.rows.iter().all(|row| row.number.0 != *number);
        assert_eq!(
            (1..=ROWS).filter(is_left_out).collect::<Vec<_>>(),
            [2, second + 2]
        );
        assert_eq!(findings.other_codes, [1, second + 1]);
        assert!(findings.is_malformed);
    }

    #[test]
    fn registered_and_refused_candidates_need_no_room() {
        let new = ROWS as usize - 3;
        assert_eq!(checked(&mut file(Vec::new()), Some(new)).no_room, None);
        let findings = checked(&mut file(Vec::new()), Some(new - 1));
        let expected = NoRoom {
            new,
            room: new - 1,
            is_until_upgrade: true,
        };
        assert_eq!(findings.no_room, Some(expected));
        assert_eq!((findings.errors.len(), findings.is_malformed), (2, false));
    }

    #[test]
    fn a_centre_without_the_check_refuses_nothing() {
        let mut file = file(Vec::new());
        let findings = checked(&mut file, None);
        assert!(findings.errors.is_empty() && findings.no_room.is_none());
        assert_eq!(file.rows.len(), ROWS as usize);
    }
}
