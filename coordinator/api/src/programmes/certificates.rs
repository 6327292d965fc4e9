//! A programme's certificates of completion, and the rule by which the main server issues them.

use protocol::ids::CandidateId;
use serde::{Deserialize, Serialize};

use crate::{Decided, Download, operation::operations};

operations! {
    /// Returns a programme's rule for certificates, how many people have one, and who no longer meets the rule.
    Get "/api/v1/programmes/{programme}/certificates", Records [Shows("a programme's certificates")],
    GetCertificates {
        /// The programme's short name.
        programme: String,
    } => Certificates;

    /// Lists everybody who has a certificate of completion, or a withdrawn one, with its number but not its check code.
    Get "/api/v1/programmes/{programme}/certificates/file", Records [Shows("a programme's certificates")],
    ExportCertificates {
        /// The programme's short name.
        programme: String,
    } => Download as [CSV];

    /// Shows what a certificate would say under a rule, and how many people meet that rule now.
    Post "/api/v1/programmes/{programme}/certificates/rule/preview", Officers,
    PreviewCertificateRule {
        /// The programme's short name.
        programme: String,
    } with CertificateRule => CertificateRulePreview;

    /// Approves the rule for a programme's certificates. Once one is issued, only the conditions can change, and that
    /// withdraws none.
    Post "/api/v1/programmes/{programme}/certificates/rule", Officers,
    SetCertificateRule {
        /// The programme's short name.
        programme: String,
    } with CertificateRule => Decided;

    /// Withdraws the certificates of people who no longer meet the rule. If they meet it again, theirs come back.
    Post "/api/v1/programmes/{programme}/certificates/withdrawals", Officers,
    WithdrawCertificates {
        /// The programme's short name.
        programme: String,
    } with CertificateWithdrawal => CertificateCounts;
}

/// What a programme's certificates say, and who gets one.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct CertificateRule {
    /// What its holder has completed, such as `Teaching early reading`.
    pub title: String,
    /// How many hours that took, from 1 to 10,000.
    pub hours: u16,
    /// From 1 to 24 conditions, all of which must be met.
    pub conditions: Vec<RoundCondition>,
}

/// What somebody must have in a round. Their best attempt in it or in its repeats counts, once its marks are shown.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct RoundCondition {
    /// The round's number. It need not be planned yet.
    pub round: u16,
    /// The lowest percentage that is enough, from 1 to 100. Marks are never rounded up to it. Null if having sat is enough.
    pub percent: Option<u8>,
}

/// What a rule would do.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct CertificateRulePreview {
    /// The programme's short name.
    pub programme: String,
    /// The programme's title, as the certificates print it.
    pub programme_title: String,
    /// The new rule.
    pub rule: CertificateRule,
    /// The rule that is in force, if there is one.
    pub before: Option<CertificateRule>,
    /// How many people would get a certificate at once, or get a withdrawn one back.
    pub gaining: u64,
    /// How many valid certificates would be listed for the managers to withdraw.
    pub losing: u64,
}

/// The state of a programme's certificates.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Certificates {
    /// The programme's title, as the certificates print it.
    pub programme_title: String,
    /// Null until officers approve one.
    pub rule: Option<CertificateRule>,
    /// Whether the main server has applied the rule to all marks that are shown.
    pub is_current: bool,
    /// The counts for the whole programme.
    pub counts: CertificateCounts,
    /// The counts by the district in which the list has each person now, ordered by name.
    pub districts: Vec<DistrictCertificates>,
    /// The first 500 people who no longer meet the rule. Their certificates are valid until a manager withdraws them.
    pub unearned: Vec<CertificateHolder>,
}

/// How many people have a certificate.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct CertificateCounts {
    /// The people on the list, and those who were removed from it with a certificate.
    pub people: u64,
    /// The valid certificates.
    pub valid: u64,
    /// The valid certificates whose holders no longer meet the rule.
    pub unearned: u64,
    /// The withdrawn certificates.
    pub withdrawn: u64,
}

/// One district's certificates.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct DistrictCertificates {
    /// The district's name.
    pub district: String,
    /// The number of the district's people, and of their certificates.
    pub counts: CertificateCounts,
}

/// Somebody who has a certificate.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct CertificateHolder {
    /// The number on their slip.
    pub candidate: CandidateId,
    /// Their ID on the list.
    pub id: String,
    /// The name on the certificate.
    pub name: String,
    /// The name of their district.
    pub district: String,
    /// The certificate's number, such as `FLN-2027/C-01234-56789-01234`.
    pub number: String,
    /// When it was issued.
    pub issued_at: i64,
    /// Whether it is valid, although they no longer meet the rule.
    pub is_unearned: bool,
    /// When it was withdrawn. Null while it is valid.
    pub withdrawn_at: Option<i64>,
}

/// The certificates to withdraw.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct CertificateWithdrawal {
    /// The candidate numbers of at most 500 holders. If one of them meets the rule, nothing is withdrawn.
    pub candidates: Vec<CandidateId>,
}
