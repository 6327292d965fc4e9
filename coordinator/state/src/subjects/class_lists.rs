//! What a test's list says about each person beyond their registration: an ID such as a staff number, and a few further
//! columns. Within one examiner's tests, the same ID is the same person. All of it is personal data, so the audit log
//! gets only counts.

use exams::fold;
use numbered::numbered;
use protocol::{exam::ExamId, hash::Hash, ids::CandidateId, time::Instant};
use serde::{Deserialize, Serialize};

use crate::{
    model::{
        bounds::{count_within, optional_text},
        command::{Audit::Audited, CommandSpec, Retry::Idempotent},
        effects::{Changes, Outcome},
        rejection::Rejection,
    },
    rules::Rules,
    state::State,
    storage::{any_table::tables, paged_table::PagedTable, row::Number},
    subjects::examiners::{ExaminerId, TESTS_LEVEL},
};

/// The most rows that fit into one Raft entry when every text has its maximum length.
pub const ROWS_PER_COMMAND_MAX: usize = 200;
/// The maximum number of a row's further columns.
pub const COLUMNS_MAX: usize = 6;
/// The maximum length of an ID. It is that of a roll number, which the ID may stand in for.
pub const ID_BYTES_MAX: usize = 64;
/// The maximum length of a further column's header, and of its value.
pub const CELL_BYTES_MAX: usize = 200;

/// One person's ID and further columns in one test.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListRow {
    /// Empty if the list has none.
    pub id: String,
    /// Pairs of header and value, in the order of the list.
    pub columns: Vec<(String, String)>,
}

#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ClassListCommand {
    /// Stores the rows of people who are about to be registered in a test. An ID that the test's owner already knows
    /// stays with the person who has it.
    Note(ExamId, Vec<(CandidateId, ListRow)>) = 0,
}

tables! {
    pub(crate) struct ClassLists {
        /// The person with each ID, keyed by the examiner and the hash of the folded ID.
        people: PagedTable<(Number, Hash), CandidateId> = PagedTable::new(209_u8),
        rows: PagedTable<(ExamId, CandidateId), ListRow> = PagedTable::new(210_u8),
    }
}

impl ListRow {
    /// Checks the lengths of the texts. An error never quotes them.
    pub fn check(&self) -> Result<(), Rejection> {
        optional_text("an ID", &self.id, ID_BYTES_MAX)?;
        count_within("further columns of a list", self.columns.len(), COLUMNS_MAX)?;
        self.columns.iter().try_for_each(|(header, value)| {
            optional_text("a column's header", header, CELL_BYTES_MAX)?;
            optional_text("a further column's value", value, CELL_BYTES_MAX)
        })
    }
}

impl ClassListCommand {
    pub(crate) fn exam(&self) -> ExamId {
        let Self::Note(exam, _) = self;
        *exam
    }

    pub(crate) fn people(&self) -> impl Iterator<Item = CandidateId> {
        let Self::Note(_, rows) = self;
        rows.iter().map(|(number, _)| *number)
    }
}

impl State {
    /// Returns a person's ID and further columns in a test, if its list had any. A programme's test holds no copy of
    /// them, and follows the programme's list.
    pub fn list_row(&self, exam: ExamId, number: CandidateId) -> Option<&ListRow> {
        let member = self.programme_of(exam).and_then(|own| self.member(own, number));
        let own = || self.subjects.class_lists.rows.get(&(exam, number));
        member.map(|member| &member.row).or_else(own)
    }

    /// Returns the person who has this ID on the list of the programme `owner`, or in a test that `owner` owns now, unless
    /// their number is another owner's. Capitals and repeated blanks are ignored.
    pub fn person_with_id(&self, owner: ExaminerId, id: &str) -> Option<CandidateId> {
        let number = self.indexed_id(owner, id)?;
        if self.member(owner, number).is_some() {
            return Some(number);
        }
        let is_hers = |exam: &ExamId| self.test(*exam).is_some_and(|test| test.owner == owner);
        (self.exams_of(number).iter().any(is_hers) && !self.bars_number(owner, number)).then_some(number)
    }

    /// Makes the IDs of a test's people known to `owner`, who was just given that test. An ID that she knows already
    /// stays with the person who has it.
    pub(crate) fn hand_over_ids(&mut self, exam: ExamId, owner: ExaminerId, changes: &mut Changes) {
        for number in self.own_slips(exam).collect::<Vec<_>>() {
            let id = self.list_row(exam, number).map_or_default(|row| row.id.clone());
            self.note_id(owner, &id, number, changes);
        }
    }

    fn note_id(&mut self, owner: ExaminerId, id: &str, number: CandidateId, changes: &mut Changes) {
        if !id.is_empty() && self.person_with_id(owner, id).is_none() {
            self.index_id(owner, id, number, changes);
        }
    }

    pub(super) fn indexed_id(&self, owner: ExaminerId, id: &str) -> Option<CandidateId> {
        self.subjects.class_lists.people.get(&key_of(owner, id)).copied()
    }

    pub(super) fn index_id(
        &mut self,
        owner: ExaminerId,
        id: &str,
        number: CandidateId,
        changes: &mut Changes,
    ) {
        let people = &mut self.subjects.class_lists.people;
        people.put(changes, key_of(owner, id), number);
    }
}

fn key_of(owner: ExaminerId, id: &str) -> (Number, Hash) {
    (Number(owner.0), Hash::blake3(fold(id).as_bytes()))
}

fn owner_of(state: &State, exam: ExamId) -> Result<ExaminerId, Rejection> {
    let owner = state.test(exam).map(|test| test.owner);
    owner.ok_or_else(|| Rejection::NotPossible("only a test keeps IDs and further columns".into()))
}

impl Rules for ClassListCommand {
    fn spec(&self) -> CommandSpec {
        CommandSpec::new("note columns of list", TESTS_LEVEL, Idempotent, Audited)
    }

    fn needs_two_officers(&self, _: &State) -> bool {
        false
    }

    fn check(&self, state: &State, _: Instant) -> Result<(), Rejection> {
        let Self::Note(exam, rows) = self;
        owner_of(state, *exam)?;
        count_within("rows at once", rows.len(), ROWS_PER_COMMAND_MAX)?;
        rows.iter().try_for_each(|(_, row)| row.check())
    }

    fn apply(
        &self,
        state: &mut State,
        _: &str,
        _: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        let Self::Note(exam, rows) = self;
        let owner = owner_of(state, *exam)?;
        for (number, row) in rows {
            state.note_id(owner, &row.id, *number, changes);
            let tables = &mut state.subjects.class_lists;
            tables.rows.put(changes, (*exam, *number), row.clone());
        }
        Ok(Outcome::Done)
    }

    fn describe(&self, state: &State) -> String {
        let Self::Note(exam, rows) = self;
        format!("{} for test {}", rows.len(), state.exam_name(*exam))
    }
}

/// Turns the golden exam `g` into a test.
#[cfg(test)]
pub(crate) fn prepare_golden(state: &mut State) {
    use crate::subjects::examiners::{ExaminerCommand, NewTest, TestOptions};
    let create = ExaminerCommand::Create(NewTest {
        name: "g".into(),
        settings: state.exam_named("g").unwrap().settings.clone(),
        owner: ExaminerId::OFFICER,
        district: protocol::ids::DistrictId(1),
        options: TestOptions::default(),
    });
    create
        .apply(state, "ops", Instant(100), &mut Changes::default())
        .unwrap();
}

#[cfg(test)]
pub(crate) fn golden() -> crate::tests::Golden {
    let row = ListRow {
        id: "P".into(),
        columns: vec![("a".into(), "b".into())],
    };
    let note = ClassListCommand::Note(ExamId::of("g"), vec![(CandidateId(7), row)]);
    crate::tests::Golden {
        commands: vec![(
            "1e 00 fdd3a0a2e1de315a80 01 07 0150 01 0161 0162",
            crate::SubjectCommand::ClassLists(note),
            "level 12|note columns of list|1 for test g||",
        )],
        rows: &[
            "d1 0000000000000000 73f291693e31fe77be7bfb78ebc9042b2e2c437c87eca0c122e0e8a0bbfbe625, 01 07",
            "d2 805a31dee1a2a0d3 00000007, 01 0150 01 0161 0162",
        ],
    }
}
