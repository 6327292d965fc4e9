//! Certificates. Whether one stands is what the newest live final result declares, proved against that publication's signed root.

use portal_format::certificate::CertificateId;
use qrcode::{Color, EcLevel, QrCode};
use results::{Status, candidate_file::CandidateFile};

use super::{Snapshot, heading, signed_in::SignedIn};
use crate::{
    api::{CertificateCheck, CertificateStatus, MyCertificate, Refusal},
    error::Error,
    library::{Exam, Live},
};

impl Snapshot {
    /// `None` for a wrong number or check code.
    pub(crate) fn check(&self, id: &CertificateId) -> Result<Option<CertificateCheck>, Error> {
        let exam = self.catalogue.exams.get(&id.exam);
        let newest = exam.and_then(|exam| exam.live(self.now).find(|one| one.stage().is_final()));
        let Some((exam, live)) = exam.zip(newest) else {
            return Ok(None);
        };
        let Some(proved) = self.holder(live, id)? else {
            return Ok(None);
        };
        if self.has_lost_after(exam, live.number()) {
            return Err(Error::Content("file"));
        }
        let mut former_names = self.names_before(exam, live.number(), id)?;
        former_names.retain(|name| *name != proved.identity.name);
        let status = status_of(proved.leaf.status);
        let declared = proved.leaf.result.filter(|_| status == CertificateStatus::Stands);
        Ok(Some(CertificateCheck {
            status,
            name: proved.identity.name,
            former_names,
            mothers_name: proved.identity.mothers_name,
            board: proved.manifest.board,
            title: proved.manifest.title,
            marks: declared.map(|one| one.equated.unwrap_or(one.marks)),
            publication: heading(live),
            root: proved.root,
        }))
    }

    /// What a publication has of a certificate's holder, proved against its root.
    fn holder(&self, live: Live<'_>, id: &CertificateId) -> Result<Option<CandidateFile>, Error> {
        let Some(record) = live.file.certificate(&self.invitation.keys, id)? else {
            return Ok(None);
        };
        let keys = self.catalogue.contents.keys(live.file)?;
        let proved = CandidateFile::verify(&live.file.candidate_file(&record, &keys)?).ok();
        let proved = proved.filter(|one| one.root == live.file.root);
        proved.map(Some).ok_or(Error::Content("proof"))
    }

    /// Each name that the certificate could be printed with before this publication, the oldest first.
    fn names_before(&self, exam: &Exam, number: u32, id: &CertificateId) -> Result<Vec<String>, Error> {
        let mut names = Vec::new();
        let all = exam.live(self.now).rev();
        for live in all.filter(|one| one.number() < number && one.stage().is_final()) {
            if let Some(proved) = self.holder(live, id)?
                && status_of(proved.leaf.status) == CertificateStatus::Stands
                && !names.contains(&proved.identity.name)
            {
                names.push(proved.identity.name);
            }
        }
        Ok(names)
    }

    /// Whether the schedule has a later publication live whose file is missing or does not open. It may have cancelled the certificate.
    fn has_lost_after(&self, exam: &Exam, number: u32) -> bool {
        let rounds = exam.schedule.iter().flat_map(|one| &one.rounds);
        let mut due = rounds.filter(|(later, round)| **later > number && round.timing.live_at <= self.now);
        due.any(|(later, _)| self.live(&exam.name, *later).is_err())
    }
}

impl SignedIn<'_> {
    pub(crate) fn my_certificate(&self) -> Result<MyCertificate, Error> {
        let result = self.result()?.ok_or(Refusal::NotFound)?;
        let id = result.record.certificate.as_ref().ok_or(Refusal::NotFound)?;
        let check = self
            .snapshot
            .check(id)?
            .filter(|one| one.status == CertificateStatus::Stands);
        let (check, portal_url) = (check.ok_or(Refusal::NotFound)?, &self.snapshot.invitation.url);
        Ok(MyCertificate {
            number: id.number(),
            check_code: id.check_code.clone(),
            portal_url: portal_url.clone(),
            qr: qr(&format!("{portal_url}/#check/{}/{}", id.number(), id.check_code)),
            check,
            person: result.person(&result.sheet()?)?,
        })
    }
}

/// Of a certificate whose holder now has this status.
pub(super) fn status_of(status: Option<Status>) -> CertificateStatus {
    match status {
        Some(Status::Qualified) => CertificateStatus::Stands,
        Some(Status::Withheld) => CertificateStatus::Suspended,
        Some(_) | None => CertificateStatus::Cancelled,
    }
}

/// No rows for an address of thousands of bytes. The number and the check code still work then.
fn qr(address: &str) -> Vec<String> {
    let Ok(code) = QrCode::with_error_correction_level(address, EcLevel::M) else {
        return Vec::new();
    };
    let row = |modules: &[Color]| modules.iter().map(|one| one.select('1', '0')).collect();
    code.to_colors().chunks(code.width()).map(row).collect()
}
