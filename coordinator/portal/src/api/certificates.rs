//! A candidate's certificate, and its verification by a school, such as one that wants to employ them.

use protocol::{hash::Hash, time::Instant};
use results::OutOf;
use serde::{Deserialize, Serialize};

use super::{EarlierCertificate, Heading, Particulars, Person, SignedList};

/// Whether a certificate is valid, according to the newest live final result or correction.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum CertificateStatus {
    /// The certificate is valid: its holder is declared qualified.
    Stands,
    /// The holder's result is withheld.
    Suspended,
    /// The holder has any status other than qualified or withheld.
    Cancelled,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct MyCertificate {
    /// The certificate number, such as `TET-1/0123456789`.
    pub number: String,
    /// The check code, such as `ABCD-EFGH-JKLM-NPQR`.
    pub check_code: String,
    /// This portal's address, without a path.
    pub portal_url: String,
    /// The QR code of `{portal_url}/#check/{number}/{check_code}`, as rows of `1` for dark and `0` for light, without a
    /// margin.
    pub qr: Vec<String>,
    /// The data that a school also sees when it verifies the certificate.
    pub check: CertificateCheck,
    pub person: Person,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct CertificateQuery {
    /// The certificate number. Case and spaces are ignored.
    pub number: String,
    /// The check code. Case and dashes are ignored.
    pub check_code: String,
}

/// The result of verifying a certificate. The holder's result, answer sheet and name have been checked against the
/// Merkle root that the board signed.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct CertificateCheck {
    pub status: CertificateStatus,
    /// The holder's name, as the newest publication has it.
    pub name: String,
    /// Other names under which earlier final results issued the certificate, oldest first.
    pub former_names: Vec<String>,
    /// The mother's name. Empty if the registration list had none.
    pub mothers_name: String,
    pub board: String,
    pub title: String,
    /// The marks that decide passing. Null unless the certificate is valid.
    pub marks: Option<OutOf>,
    /// The publication that the certificate was checked against.
    pub publication: Heading,
    /// The Merkle root of `publication`, which the board signed.
    pub root: Hash,
    /// The details that a printed certificate must show. Null unless the certificate is valid.
    pub particulars: Option<Particulars>,
    /// The certificate's date: when the first final or revised result that qualified its holder went live.
    pub declared_at: Option<Instant>,
    /// When the certificate was suspended or cancelled. For a valid certificate, when its particulars last changed, if
    /// they ever did.
    pub changed_at: Option<Instant>,
    /// The details on earlier printed versions that are now out of date, newest first.
    pub earlier: Vec<EarlierCertificate>,
    /// The publications that contain this certificate, newest first.
    pub lists: Vec<SignedList>,
    /// The portal's time at the check.
    pub checked_at: Instant,
    /// The IANA time zone of the certificate's dates: the one in force at `declared_at`.
    #[serde(default)]
    pub zone: String,
    /// That zone's offsets from `declared_at` on, as in the header `Pariksha-Offsets`.
    #[serde(default)]
    pub offsets: String,
}
