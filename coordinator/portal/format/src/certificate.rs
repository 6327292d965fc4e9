//! A certificate's number and check code. Both stay the same in every corrected result, and neither reveals the
//! candidate's number or access code.

use protocol::{
    ids::CandidateId,
    roster::{access_code, normal_access_code},
};
use serde::{Deserialize, Serialize};

use crate::{CentreKey, PortalKeys, RecordKey, is_exam_name};

const FEISTEL_ROUNDS: u8 = 10;

/// The identifier that is printed on a certificate, and that a school types in to verify it.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CertificateId {
    /// The exam's short name.
    pub exam: String,
    /// The certificate's serial number, unique within the exam.
    pub serial: u32,
    /// A secret of 80 bits, formatted like an access code.
    pub check_code: String,
}

impl CertificateId {
    /// Derives the identifier of the certificate that `candidate` gets if they qualify.
    pub fn new(centre: &CentreKey, exam: &str, candidate: CandidateId) -> Self {
        let secret = centre.derive(&[b"check code", exam.as_bytes(), &candidate.0.to_be_bytes()]);
        Self {
            exam: exam.into(),
            serial: feistel(centre, exam, candidate.0, 0..FEISTEL_ROUNDS),
            check_code: access_code(std::array::from_fn(|place| secret[place])),
        }
    }

    /// Parses a typed certificate number and check code, ignoring case and spaces. Returns `None` if either is
    /// malformed.
    pub fn parse(number: &str, check_code: &str) -> Option<Self> {
        let (exam, serial) = parse_number(number)?;
        Some(Self {
            exam,
            serial,
            check_code: normal_access_code(check_code)?,
        })
    }

    /// Returns the exam and the candidate that a typed certificate number belongs to. Every serial maps to some
    /// candidate number, so the caller must check that the exam has that candidate.
    pub fn holder(centre: &CentreKey, number: &str) -> Option<(String, CandidateId)> {
        let (exam, serial) = parse_number(number)?;
        let swapped = feistel(centre, &exam, serial.rotate_left(16), (0..FEISTEL_ROUNDS).rev());
        Some((exam, CandidateId(swapped.rotate_left(16))))
    }

    /// Formats the certificate number, such as `TET-1/0123456789`.
    pub fn number(&self) -> String {
        format!("{}/{:010}", self.exam.to_ascii_uppercase(), self.serial)
    }

    pub(crate) fn key(&self, keys: &PortalKeys) -> RecordKey {
        keys.certificate_key(&self.number(), &self.check_code.replace('-', ""))
    }
}

fn parse_number(typed: &str) -> Option<(String, u32)> {
    let number = typed.split_whitespace().collect::<String>().to_ascii_lowercase();
    let (exam, serial) = number.split_once('/').filter(|(exam, _)| is_exam_name(exam))?;
    Some((exam.into(), serial.parse().ok()?))
}

/// Applies a keyed permutation (a Feistel network), so that no two candidates share a serial. To invert it, swap the
/// halves and reverse the rounds.
fn feistel(centre: &CentreKey, exam: &str, value: u32, rounds: impl Iterator<Item = u8>) -> u32 {
    let (mut left, mut right) = ((value >> 16) as u16, value as u16);
    for round in rounds {
        let [high, low, ..] = centre.derive(&[b"serial", exam.as_bytes(), &[round], &right.to_be_bytes()]);
        (left, right) = (right, left ^ u16::from_be_bytes([high, low]));
    }
    u32::from(left) << 16 | u32::from(right)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_centre_finds_a_certificates_holder_by_its_number() {
        let centre = CentreKey::new([3; 32]);
        for id in [1, 100_234, u32::MAX].map(CandidateId) {
            let number = CertificateId::new(&centre, "tet-1", id).number();
            assert_eq!(
                CertificateId::holder(&centre, &number),
                Some(("tet-1".into(), id))
            );
        }
    }
}
