//! What certificates and statements of marks print.

use std::collections::BTreeMap;

use exams::Stage;
use protocol::{hash::Hash, time::Instant};
use results::{OutOf, Points};
use serde::{Deserialize, Serialize};

use super::{MyResult, Person};

/// Every line of a certificate that a revised result can change.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Particulars {
    /// The board's name.
    pub board: String,
    /// The exam's title.
    pub title: String,
    /// The holder.
    pub person: Person,
    /// Such as `1980-01-31`, or empty.
    pub date_of_birth: String,
    /// The electives that they were examined in. It is empty for a paper without electives.
    pub subjects: Vec<ElectiveSubject>,
    /// The midnight in India before the attempt that counts. It is null without such an attempt, or if its sheet has no time.
    pub exam_day: Option<Instant>,
    /// The marks that count, after equating and with awards.
    pub marks: Option<OutOf>,
    /// How many of those marks were awarded by orders.
    pub awarded: Option<Points>,
    /// Whether `marks` are normalised.
    #[serde(default)]
    pub is_normalised: bool,
}

/// An elective of the paper.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ElectiveSubject {
    /// Its short name, such as `science`.
    pub elective: String,
    /// The sections that only this elective has.
    pub sections: Vec<SectionName>,
}

/// What a section is called.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SectionName {
    /// The name in the answer key.
    pub name: String,
    /// Its translations into the page's languages.
    pub titles: BTreeMap<String, String>,
}

/// A version of a certificate that could once be printed, and that the board no longer stands by.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct EarlierCertificate {
    /// When it could no longer be printed.
    pub until: Instant,
    /// What such a paper says.
    pub particulars: Particulars,
}

/// A final or revised result that has a certificate. Version 0.5.0 printed the date and the root of the newest one.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct SignedList {
    /// Whether it is the final result or a revised one.
    pub stage: Stage,
    /// When it went live.
    pub live_at: Instant,
    /// What the board signed.
    pub root: Hash,
}

/// All that a statement of marks prints.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct MyStatement {
    /// The candidate as the result's publication has them.
    pub particulars: Particulars,
    /// Their newest live result.
    pub result: MyResult,
    /// The portal's time.
    pub at: Instant,
}
