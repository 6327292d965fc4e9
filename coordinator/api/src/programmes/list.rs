//! A programme's one list of people.

use serde::{Deserialize, Serialize};

use crate::{Document, Upload, operation::operations};

operations! {
    /// Replaces a programme's list by a file: CSV, a workbook or a OneRoster export. Without `confirmed`, it only reports
    /// what that would change. The whole file is imported, or none of it. Whoever the file lacks is removed.
    Post "/api/v1/programmes/{programme}/list", Officers [Quotes],
    ImportList {
        /// The programme's short name.
        programme: String,
        /// Changes the list.
        confirmed: bool,
        /// The `preview` of an earlier reply. The import is refused unless it changes exactly what that reply reported. A
        /// file with warnings needs it.
        preview: Option<String>,
    } with Upload => ListChanges;

    /// Exports a programme's list. Importing the file again changes nothing.
    Get "/api/v1/programmes/{programme}/list", Records [Shows("a programme's list")],
    ExportList {
        /// The programme's short name.
        programme: String,
        /// `xlsx`, which is the default, or `csv`.
        format: Option<String>,
    } => Document as [XLSX, CSV];
}

/// How a file differs from a programme's list.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ListChanges {
    /// Whether the list now equals the file.
    pub is_imported: bool,
    /// Identifies this difference, for the request that confirms it.
    pub preview: String,
    /// How many people the file has.
    pub people: usize,
    /// The people whose ID is new.
    pub added: ChangedPeople,
    /// The people who had been removed. They have their old number and slip.
    pub returning: ChangedPeople,
    /// The people with another district, trainer or batch. Their other details may change too.
    pub moved: ChangedPeople,
    /// The people who stay in their group, with another name, extra time or further column.
    pub corrected: ChangedPeople,
    /// The people whom the file lacks. Their marks stay.
    pub removed: ChangedPeople,
    /// How many people stay as they are.
    pub unchanged: usize,
    /// The file's districts, by name.
    pub districts: Vec<ListedDistrict>,
    /// The trainers for whom an account is created.
    pub new_trainers: Vec<String>,
    /// The trainers who are new to this list, and have an account already. That account gets their groups.
    pub known_trainers: Vec<String>,
    /// What suggests that the file is the wrong one, or damaged.
    pub warnings: Vec<String>,
    /// How the file was read.
    pub notes: Vec<String>,
}

/// The people with one kind of change.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ChangedPeople {
    /// How many there are.
    pub count: usize,
    /// The first 20 of them.
    pub first: Vec<ChangedPerson>,
}

/// What changes for one person.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ChangedPerson {
    /// Their ID.
    pub id: String,
    /// Their name after the import.
    pub name: String,
    /// Their district, trainer and batch after the import, in words.
    pub group: String,
    /// The values that differ.
    pub values: Vec<ChangedValue>,
}

/// One value of a person that an import replaces.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ChangedValue {
    /// The column's header, as in an exported list.
    pub column: String,
    /// The list's value, which may be empty.
    pub old: String,
    /// The file's value, which may be empty.
    pub new: String,
}

/// The size of one district's part of a list.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ListedDistrict {
    /// The district's name.
    pub name: String,
    /// How many people it has.
    pub people: usize,
    /// How many trainers they have.
    pub trainers: usize,
    /// How many groups they form. A group is one trainer's batch, and sits a round together.
    pub groups: usize,
}

impl ListChanges {
    /// Returns each kind of change with its name, which is that of its field.
    pub fn kinds(&self) -> [(&'static str, &ChangedPeople); 5] {
        [
            ("added", &self.added),
            ("returning", &self.returning),
            ("moved", &self.moved),
            ("corrected", &self.corrected),
            ("removed", &self.removed),
        ]
    }

    /// Whether the file differs from the list.
    pub fn changes_anything(&self) -> bool {
        self.unchanged < self.people || self.removed.count > 0
    }
}
