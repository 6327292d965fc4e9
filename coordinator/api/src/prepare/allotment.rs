//! The random draw that allots an exam's seats, and clearing them again. In paths, `{exam}` is an exam's name.

use exams::allot::Reason;
use protocol::ids::SittingId;
use serde::{Deserialize, Serialize};

use super::exams::VenueFill;
use crate::{NamedCandidates, operation::operations};

/// The default percentage of each hall's computers that a draw keeps spare.
pub const SPARE_PERCENT: u8 = 10;

operations! {
    /// Shows the seats that a draw could give. Changes nothing.
    Post "/api/v1/exams/{exam}/allotment/preview", Manage,
    PreviewAllotment { exam: String } with Draw => Allotment;

    /// Draws seats for the candidates who have none, or whose sitting no longer takes place. If it is interrupted, the
    /// seats allotted so far stay.
    Post "/api/v1/exams/{exam}/allotment", Manage,
    AllotSeats { exam: String } with Draw => Allotment;

    /// Shows the seats that a draw would give the candidates of a resit. Changes nothing.
    Post "/api/v1/exams/{exam}/resits/{sitting}/allotment/preview", Manage,
    PreviewResitSeats { exam: String, sitting: SittingId } with ResitDraw => Allotment;

    /// Gives the candidates of a resit new seats in their districts. It is refused unless each of them gets one.
    Post "/api/v1/exams/{exam}/resits/{sitting}/allotment", Manage,
    AllotResitSeats { exam: String, sitting: SittingId } with ResitDraw => Allotment;

    /// Shows the seats that a joint draw for the exams of a day would give, exam by exam. Changes nothing.
    Post "/api/v1/allotment/preview", Manage,
    PreviewJointAllotment {} with JointDraw => Vec<Allotment>;

    /// Draws seats for all exams of a day together. For a single exam, this equals that exam's own draw.
    Post "/api/v1/allotment", Manage,
    AllotJointly {} with JointDraw => Vec<Allotment>;

    /// Clears allotted seats, so that a later draw gives new ones. A seat stays if its sitting has opened and the paper
    /// is released.
    Post "/api/v1/exams/{exam}/unseat", Manage,
    UnseatCandidates { exam: String } with Unseat => Unseated;
}

/// The parameters that an officer chooses for a draw of seats.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Draw {
    /// A seed with which to repeat a draw. Where the two-officer rule is in force, only a preview uses it. The default
    /// is a random one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seed: Option<u64>,
    /// The percentage of each hall's computers that is kept spare, from 0 to 50. The default is 10.
    pub spare_percent: Option<u8>,
}

/// The parameters of one draw of seats for several exams.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct JointDraw {
    /// The exam centres that these exams use in this draw and later ones, or `all`. The default is those that were
    /// named last, or else all. Exams whose defaults differ need this field.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub venues: Vec<String>,
    /// The names of 1 to 16 exams that share a day, in any order.
    pub exams: Vec<String>,
    /// A seed with which to repeat a draw. Where the two-officer rule is in force, only a preview uses it. The default
    /// is a random one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seed: Option<u64>,
    /// The percentage of each hall's computers that is kept spare, from 0 to 50. The default is 10.
    pub spare_percent: Option<u8>,
}

/// The parameters of a draw of seats for the candidates of a resit.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct ResitDraw {
    /// A seed with which to repeat a draw. Where the two-officer rule is in force, only a preview uses it. The default
    /// is a random one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seed: Option<u64>,
    /// The percentage of each hall's computers that is kept spare, from 0 to 50. The default is 10.
    pub spare_percent: Option<u8>,
    /// The exam centres at which the resit is held, such as `Pune/Modern College`. Candidates of other districts keep
    /// their seats. If the list is empty, everybody gets a seat at their present exam centre.
    #[serde(default)]
    pub venues: Vec<String>,
}

/// The result of a draw of seats in one exam.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Allotment {
    /// The exam's name.
    #[serde(default)]
    pub exam: String,
    /// The names of the other exams on the same days that still need seats and are not in this draw.
    #[serde(default)]
    pub left_out: Vec<String>,
    /// The seed that the draw used. The same seed, registrations, sittings and venues give the same seats.
    pub seed: u64,
    /// The percentage of each hall's computers that the draw keeps spare.
    pub spare_percent: u8,
    /// The number of candidates who keep the seat that they have.
    pub kept: u64,
    /// The number of candidates who get a seat from this draw.
    pub seated: u64,
    /// How many of `seated` get their seat outside the district of their first choice.
    pub elsewhere: u64,
    /// How full the venues are after the draw, including empty ones that it could have used. For a resit, it counts
    /// only the new seats.
    pub venues: Vec<VenueFill>,
    /// The candidates who have no seat after the draw.
    pub unseated: Vec<UnseatedGroup>,
    /// How many of `seated` have an admit card that lacks their new seat.
    pub outdated_cards: u64,
}

/// A group of candidates who got no seat for the same reason in the same district.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct UnseatedGroup {
    /// Why they have no seat, for programs that must not parse `why`.
    pub reason: Reason,
    /// The reason in English, with its remedy.
    pub why: String,
    /// The name of their first-choice district, or of the district whose venue they must sit at. Empty if there is
    /// none.
    pub district: String,
    /// The candidates of this group, who all stay without a seat.
    pub candidates: NamedCandidates,
}

/// Selects the seats to be cleared. Without `district` and `venue`, it selects all seats.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Unseat {
    /// Clears only the seats in this district, given by name or number.
    pub district: Option<String>,
    /// Clears only the seats in venues of this name.
    pub venue: Option<String>,
}

/// The result of clearing seats.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Unseated {
    /// The number of candidates whose seat was cleared.
    pub unseated: u64,
    /// The candidates whose admit card still shows the cleared seat.
    pub outdated_cards: NamedCandidates,
}
