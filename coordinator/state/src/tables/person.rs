//! Who has a candidate number in a sitting.

use protocol::ids::DistrictId;

use super::cohorts::Group;

/// The person who has a candidate number in one sitting. A later roster may give the number to somebody else.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Person<'a> {
    pub name: &'a str,
    /// The roll number, which may be empty.
    pub roll: &'a str,
    pub district: DistrictId,
    /// The person's batch, or their exam and sitting.
    pub group: Group<&'a str>,
}
