//! Issues and verifies certificates. The newest live final result decides whether a certificate is valid. The
//! candidate's record is checked by a Merkle proof against that publication's signed root.

use exams::Stage;
use portal_format::certificate::CertificateId;
use protocol::time::Instant;
use qrcode::{Color, EcLevel, QrCode};
use results::{Status, candidate_file::CandidateFile};

use super::{
    Snapshot, heading,
    signed_in::{Declaration, SignedIn},
};
use crate::{
    api::{
        CertificateCheck, CertificateStatus, EarlierCertificate, MyCertificate, Particulars, Refusal,
        SignedList,
    },
    error::Error,
    library::{Exam, Live},
};

/// A certificate's status and details in one publication.
struct Version<'a> {
    live: Live<'a>,
    status: CertificateStatus,
    particulars: Particulars,
}

impl Version<'_> {
    fn stands(&self) -> bool {
        self.status == CertificateStatus::Stands
    }

    fn since(&self) -> Instant {
        self.live.timing.live_at
    }
}

impl Snapshot {
    /// Verifies a certificate. Returns `None` for a wrong number or check code.
    pub(crate) fn check(&self, id: &CertificateId) -> Result<Option<CertificateCheck>, Error> {
        let Some(exam) = self.catalogue.exams.get(&id.exam) else {
            return Ok(None);
        };
        let final_result = exam.live(self.now).find(|one| one.stage() == Stage::Final);
        // Any later publication may have issued, revised or cancelled the certificate.
        exam.require_live_after(final_result.map_or(0, |one| one.number()), self.now)?;
        let versions = self.versions(exam, id)?;
        let Some(newest) = versions.first() else {
            return Ok(None);
        };
        let Particulars {
            person, board, title, ..
        } = &newest.particulars;
        let current = newest.stands().then_some(&newest.particulars);
        let lists = versions.iter().map(|one| SignedList {
            stage: one.live.stage(),
            live_at: one.since(),
            root: one.live.file.root,
        });
        let declared_at = versions.iter().rfind(|one| one.stands()).map(Version::since);
        let since = declared_at.unwrap_or(self.now);
        let zone = self.catalogue.board.zone_at(since);
        Ok(Some(CertificateCheck {
            status: newest.status,
            name: person.name.clone(),
            former_names: former_names(&versions, &person.name),
            mothers_name: person.mothers_name.clone(),
            board: board.clone(),
            title: title.clone(),
            marks: current.and_then(|one| one.marks),
            publication: heading(newest.live),
            root: newest.live.file.root,
            particulars: current.cloned(),
            declared_at,
            changed_at: changed_at(&versions),
            earlier: earlier(&versions, current),
            lists: lists.collect(),
            checked_at: self.now,
            offsets: zone.offsets(since, self.now),
            zone: zone.to_string(),
        }))
    }

    /// Returns the certificate's version in each live final or revised result, newest first. Each is checked against
    /// its publication's Merkle root.
    fn versions<'a>(&self, exam: &'a Exam, id: &CertificateId) -> Result<Vec<Version<'a>>, Error> {
        let mut versions: Vec<Version<'a>> = Vec::new();
        for live in exam.live(self.now).filter(|one| one.stage().is_final()) {
            // Skip a publication that went live after its successor, because nobody could print from it.
            if versions
                .last()
                .is_some_and(|next| next.since() < live.timing.live_at)
            {
                continue;
            }
            // Each publication contains all earlier certificates, so the search can stop at the first miss, and a wrong
            // code costs only one read.
            let Some(record) = live.file.certificate(&self.invitation.keys, id)? else {
                break;
            };
            let keys = self.catalogue.contents.keys(live.file)?;
            let proved = CandidateFile::verify(&live.file.candidate_file(&record, &keys)?).ok();
            let proved = proved.filter(|one| one.root == live.file.root);
            versions.push(Version {
                live,
                status: status_of(proved.ok_or(Error::Content("proof"))?.leaf.status),
                particulars: self.particulars(&Declaration { live, record })?,
            });
        }
        Ok(versions)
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

/// Returns each distinct outdated version that could once be printed, newest first.
fn earlier(versions: &[Version<'_>], current: Option<&Particulars>) -> Vec<EarlierCertificate> {
    let mut papers: Vec<EarlierCertificate> = Vec::new();
    for (next, one) in versions.iter().zip(versions.iter().skip(1)) {
        let is_listed = papers.iter().any(|paper| paper.particulars == one.particulars);
        if one.stands() && current != Some(&one.particulars) && !is_listed {
            papers.push(EarlierCertificate {
                until: next.since(),
                particulars: one.particulars.clone(),
            });
        }
    }
    papers
}

/// Returns when the certificate was suspended or cancelled, or else when its details last changed. A suspension that
/// has ended does not count as a change.
fn changed_at(versions: &[Version<'_>]) -> Option<Instant> {
    let newest = versions.first()?;
    if !newest.stands() {
        let same = versions.iter().take_while(|one| one.status == newest.status);
        return same.last().map(Version::since);
    }
    let printable = || versions.iter().filter(|one| one.stands());
    let mut pairs = printable().zip(printable().skip(1));
    pairs
        .find(|(next, one)| next.particulars != one.particulars)
        .map(|(next, _)| next.since())
}

/// Returns each name other than `current` with which the certificate could once be printed, oldest first.
fn former_names(versions: &[Version<'_>], current: &str) -> Vec<String> {
    let mut names = Vec::new();
    for one in versions.iter().rev().filter(|one| one.stands()) {
        let name = &one.particulars.person.name;
        if name != current && !names.contains(name) {
            names.push(name.clone());
        }
    }
    names
}

pub(super) fn status_of(status: Option<Status>) -> CertificateStatus {
    match status {
        Some(Status::Qualified) => CertificateStatus::Stands,
        Some(Status::Withheld) => CertificateStatus::Suspended,
        Some(_) | None => CertificateStatus::Cancelled,
    }
}

/// Renders `address` as the rows of a QR code. Returns no rows if it is too long (thousands of bytes); the number and
/// check code can still be typed.
pub(super) fn qr(address: &str) -> Vec<String> {
    let Ok(code) = QrCode::with_error_correction_level(address, EcLevel::M) else {
        return Vec::new();
    };
    let row = |modules: &[Color]| modules.iter().map(|one| one.select('1', '0')).collect();
    code.to_colors().chunks(code.width()).map(row).collect()
}
