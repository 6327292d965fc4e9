//! The data that is printed on certificates and statements of marks.

use std::collections::BTreeMap;

use exams::Stage;
use protocol::{hash::Hash, time::Instant};
use results::{OutOf, Points};
use serde::{Deserialize, Serialize};

use super::{MyResult, Person};

/// Every detail of a certificate that a revised result can change.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Particulars {
    pub board: String,
    pub title: String,
    pub person: Person,
    /// The date of birth, such as `1980-01-31`, or empty.
    pub date_of_birth: String,
    /// The electives that the candidate was examined in. Empty for a paper without electives.
    pub subjects: Vec<ElectiveSubject>,
    /// The day of the attempt that counts, as midnight in India on that date. Null without such an attempt, or if its
    /// sheet has no time.
    pub exam_day: Option<Instant>,
    /// The marks that count: after equating, and including marks awarded by orders.
    pub marks: Option<OutOf>,
    /// How many of those marks were awarded by orders.
    pub awarded: Option<Points>,
    #[serde(default)]
    pub is_normalised: bool,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ElectiveSubject {
    /// The elective's short name, such as `science`.
    pub elective: String,
    /// The sections that only this elective has.
    pub sections: Vec<SectionName>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SectionName {
    /// The name in the answer key.
    pub name: String,
    /// The section's title in each of the page's languages.
    pub titles: BTreeMap<String, String>,
}

/// A version of a certificate that could once be printed, and is now superseded or withdrawn.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct EarlierCertificate {
    /// When this version stopped being printable.
    pub until: Instant,
    pub particulars: Particulars,
}

/// A final or revised publication that includes a candidate's certificate. Version 0.5.0 printed the date and Merkle
/// root of the newest such publication on the certificate.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct SignedList {
    pub stage: Stage,
    pub live_at: Instant,
    /// The root of the publication's Merkle tree, which the board signed.
    pub root: Hash,
}

/// Everything that is printed on a statement of marks.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct MyStatement {
    /// The candidate's details in the result's publication.
    pub particulars: Particulars,
    /// The candidate's newest live result.
    pub result: MyResult,
    /// The portal's time when the statement was produced.
    pub at: Instant,
}
