//! Lists what has changed in an owner's marks and certificates. The state says which tests and certificates to look at,
//! and the rows come from the same functions as the workbook's.
//!
//! A page's rows are read after its positions. So a row is never older than its position, and whatever changes it in
//! between has a later one.

mod cursor;

use ops_api::{
    Paging,
    publish::changes::{
        CHANGES_AT_ONCE, ChangedCertificate, ChangedTest, ListMarkChanges, MarkChanges, MarksStatus,
        PersonsMarks,
    },
};
use protocol::{exam::ExamId, ids::CandidateId};
use state::{
    State,
    examiners::ExaminerId,
    mark_changes::{CERTIFICATES_PER_BLOCK, ChangePosition, Changed},
    programmes::PROGRAMMES_LEVEL,
};

use self::cursor::Cursor;
use super::results::standings::{self, MarkStatus, Source};
use crate::{Caller, Handler, Remedy, Service, ServiceError, blocking, lookup, programmes::certificates};

/// A page ends with the test that brings it to this many people.
const PEOPLE_AT_ONCE: usize = 5_000;

/// What a page must read. It is decided under one lock.
struct Page {
    /// The cursor at the page's start.
    from: Cursor,
    entries: Vec<(ChangePosition, Entry)>,
    /// The position of the owner's newest change, if the entries reach it.
    end: Option<ChangePosition>,
}

enum Entry {
    /// A test, so far without its marks.
    Test(ExamId, ChangedTest),
    Certificates(CandidateId),
    /// A test whose closing is not signed yet. The signature gives it a later position.
    Unsigned,
}

impl Handler for ListMarkChanges {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let paging = Paging::new(None, self.limit, CHANGES_AT_ONCE)?;
        if service.centre.read(State::level) < PROGRAMMES_LEVEL {
            let why = "changes are recorded only once the upgrade is finished";
            return Err(ServiceError::conflict(why).remedy(Remedy::FinishUpgrade));
        }
        let owner = match &self.programme {
            Some(name) => Some(lookup::programme(&service, name)?),
            None => service.centre.read(|state| lookup::test_owner(state, &caller)),
        };
        let owner = owner.ok_or_else(|| {
            ServiceError::bad_request("you own no tests; name a programme, or use an examiner's token")
        })?;
        let given = self.cursor.as_deref().filter(|text| !text.is_empty());
        let given = given.map(|text| Cursor::parse(text, &service.cluster_key, owner));
        let given = given.transpose()?;
        // A cursor that this coordinator cannot place may come from one that has applied more.
        let is_unknown = service
            .centre
            .read(|state| Cursor::resume(state, owner, given).is_err());
        if is_unknown && !service.centre.is_up_to_date(crate::APPLIED_WITHIN).await {
            return Err(ServiceError::unavailable(
                "this machine is behind the cursor; try again, or ask another",
            ));
        }
        blocking::run(move || {
            let page = service.centre.read(|state| {
                Cursor::resume(state, owner, given).map(|from| Page::new(state, owner, from, paging))
            });
            page?.read(&service, owner)
        })
        .await?
    }
}

impl Page {
    fn new(state: &State, owner: ExaminerId, from: Cursor, paging: Paging) -> Self {
        let all = state.changes_after(owner, from.position, CHANGES_AT_ONCE + 1);
        let entries: Vec<_> = paging
            .rows(&all)
            .map(|(position, changed)| (*position, Entry::new(state, owner, *changed)))
            .collect();
        Self {
            from,
            end: (entries.len() == all.len()).then(|| state.newest_change(owner)),
            entries,
        }
    }

    /// Blocks the thread.
    fn read(self, service: &Service, owner: ExaminerId) -> Result<MarkChanges, ServiceError> {
        let (mut found, mut people) = (MarkChanges::default(), 0);
        let (mut cursor, mut end) = (self.from, self.end);
        for (position, entry) in self.entries {
            if people >= PEOPLE_AT_ONCE {
                end = None;
                break;
            }
            match entry {
                Entry::Test(exam, mut test) => {
                    if !test.is_removed {
                        test.marks = marks(service, exam)?;
                    }
                    people += test.marks.len();
                    found.tests.push(test);
                }
                Entry::Certificates(first) => {
                    let block = certificates_from(service, owner, first);
                    people += block.len();
                    found.certificates.extend(block);
                }
                Entry::Unsigned => {}
            }
            cursor.position = position;
        }
        cursor.position = end.unwrap_or(cursor.position);
        found.cursor = cursor.text(&service.cluster_key, owner);
        found.has_more = end.is_none();
        Ok(found)
    }
}

impl Entry {
    fn new(state: &State, owner: ExaminerId, changed: Changed) -> Self {
        let exam = match changed {
            Changed::Test(exam) => exam,
            Changed::Certificates(first) => return Self::Certificates(first),
        };
        let Some(row) = state.exam(exam).filter(|_| state.sheets_root(exam).is_some()) else {
            return Self::Unsigned;
        };
        let is_hers = state.test(exam).is_some_and(|test| test.owner == owner)
            && (owner == ExaminerId::OFFICER || state.runs_test(owner, exam));
        let mut test = ChangedTest {
            name: row.name.clone(),
            is_removed: !is_hers,
            ..ChangedTest::default()
        };
        if is_hers {
            test.title.clone_from(&row.settings.title);
            test.round = state.round_test(exam).map(|one| one.round.to_string());
        }
        Self::Test(exam, test)
    }
}

/// Blocks the thread.
fn marks(service: &Service, exam: ExamId) -> Result<Vec<PersonsMarks>, ServiceError> {
    let all = standings::in_test(service, exam, Source::Present)?;
    Ok(service.centre.read(|state| {
        let row = |(candidate, standing): (CandidateId, MarkStatus)| {
            let (status, marks) = match standing {
                MarkStatus::Marks(marks) => (MarksStatus::Marked, Some(marks)),
                MarkStatus::Awaited => (MarksStatus::Awaited, None),
                MarkStatus::HeldBack => (MarksStatus::HeldBack, None),
                MarkStatus::Absent => (MarksStatus::Absent, None),
            };
            let registration = state.registration_for_sheet(exam, candidate);
            PersonsMarks {
                candidate,
                id: state
                    .list_row(exam, candidate)
                    .map_or_default(|row| row.id.clone()),
                name: registration.map_or_default(|one| one.name),
                status,
                total: marks.map(|marks| marks.total),
                max: marks.map(|marks| marks.max),
            }
        };
        all.into_iter().map(row).collect()
    }))
}

fn certificates_from(
    service: &Service,
    programme: ExaminerId,
    first: CandidateId,
) -> Vec<ChangedCertificate> {
    service.centre.read(|state| {
        let all = state.completions_from(programme, first);
        all.take_while(|(id, _)| id.0 - first.0 < CERTIFICATES_PER_BLOCK)
            .filter_map(|(id, _)| certificates::of_person(service, state, programme, id))
            .map(|one| ChangedCertificate {
                candidate: one.candidate,
                id: one.id,
                name: one.name,
                number: one.number,
                issued_at: one.issued_at,
                is_unearned: one.is_unearned,
                withdrawn_at: one.withdrawn_at,
            })
            .collect()
    })
}
