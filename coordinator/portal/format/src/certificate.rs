//! A certificate's number and check code. Both stay the same in every correction, and neither shows the candidate's number or code.

use protocol::{
    ids::CandidateId,
    roster::{access_code, normal_access_code},
};
use serde::{Deserialize, Serialize};

use crate::{CentreKey, PortalKeys, RecordKey, is_exam_name};

const FEISTEL_ROUNDS: u8 = 10;

/// What is printed on a certificate, and what a school types.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CertificateId {
    /// The exam's short name.
    pub exam: String,
    /// Unique within the exam.
    pub serial: u32,
    /// 80 bits, written like an access code.
    pub check_code: String,
}

impl CertificateId {
    /// The one that a candidate gets if they qualify.
    pub fn new(centre: &CentreKey, exam: &str, candidate: CandidateId) -> Self {
        // A keyed permutation, so that no two candidates share a serial.
        let (mut left, mut right) = ((candidate.0 >> 16) as u16, candidate.0 as u16);
        for round in 0..FEISTEL_ROUNDS {
            let [high, low, ..] =
                centre.derive(&[b"serial", exam.as_bytes(), &[round], &right.to_be_bytes()]);
            (left, right) = (right, left ^ u16::from_be_bytes([high, low]));
        }
        let secret = centre.derive(&[b"check code", exam.as_bytes(), &candidate.0.to_be_bytes()]);
        Self {
            exam: exam.into(),
            serial: u32::from(left) << 16 | u32::from(right),
            check_code: access_code(std::array::from_fn(|place| secret[place])),
        }
    }

    /// From what somebody typed, in any case and with spaces. `None` if no certificate looks so.
    pub fn parse(number: &str, check_code: &str) -> Option<Self> {
        let number = number.split_whitespace().collect::<String>().to_ascii_lowercase();
        let (exam, serial) = number.split_once('/').filter(|(exam, _)| is_exam_name(exam))?;
        Some(Self {
            exam: exam.into(),
            serial: serial.parse().ok()?,
            check_code: normal_access_code(check_code)?,
        })
    }

    /// Such as `TET-1/0123456789`.
    pub fn number(&self) -> String {
        format!("{}/{:010}", self.exam.to_ascii_uppercase(), self.serial)
    }

    pub(crate) fn key(&self, keys: &PortalKeys) -> RecordKey {
        keys.certificate_key(&self.number(), &self.check_code.replace('-', ""))
    }
}
