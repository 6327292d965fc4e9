//! Writes one tracing line for each document that changed. It never logs a candidate's data or a key.

use protocol::feed::Document;

use super::Stored;

pub(super) fn log_change(stored: &Stored) {
    let entry = stored.peek();
    let revision = entry.revision.0;
    match &entry.document {
        Document::District(district) => tracing::info!(revision, district = %district.name, "district known"),
        Document::Directory(directory) => {
            tracing::info!(revision, nodes = directory.nodes.len(), "directory changed");
        }
        Document::Roster(_) | Document::Needs(_) | Document::Seats(_) | Document::Choices(_) => {}
        Document::Sitting(sitting) | Document::Replacement(sitting, _) => {
            tracing::info!(revision, sitting = %sitting.id, "sitting known");
        }
        Document::Amendment(change) => tracing::info!(revision, sitting = %change.sitting, "sitting changed"),
        Document::TelephoneKey(_) => tracing::info!(revision, "key of telephone codes known"),
        Document::Paper(notice) | Document::ElectivePaper(notice, _) => {
            tracing::info!(revision, paper = %notice.paper, "paper announced");
        }
        Document::Release(release) => tracing::info!(revision, paper = %release.paper, "paper released"),
        Document::Gate(gate) => tracing::info!(revision, sitting = %gate.sitting, "gate known"),
        Document::Languages(paper, _) | Document::LanguagesAndPenalty(paper, ..) => {
            tracing::info!(revision, %paper, "languages known");
        }
        Document::Check(check) => tracing::info!(revision, paper = %check.paper, "check value known"),
        Document::Authorities(_) => tracing::info!(revision, "the cluster's CA has changed"),
        Document::WebCertificates(_) => tracing::info!(revision, "certificates for browsers changed"),
        Document::Entrants(page) => {
            tracing::info!(revision, page = page.page, "candidates of an exam changed");
        }
        Document::ExamTitle(..) => tracing::info!(revision, "exam known"),
        Document::Test(..) => tracing::info!(revision, "test known"),
        Document::RetiredTests(_) => tracing::info!(revision, "past tests are retired"),
        Document::Lock(lock) => {
            tracing::info!(revision, required = lock.is_required, "an exam's lock changed");
        }
        Document::Edition(notice) => {
            let (edition, closes) = (notice.edition.number, notice.sittings.len());
            tracing::info!(revision, edition, closes, "answer sheets of an exam signed");
        }
        Document::Site(info) => tracing::info!(revision, venue = %info.venue, "site known"),
        Document::Retired(retired) => {
            tracing::info!(
                revision,
                sittings = retired.sittings.len(),
                "past sittings are retired"
            );
        }
        Document::Zone(zone) => tracing::info!(revision, %zone, "time zone known"),
        Document::HallCodes(_) => tracing::info!(revision, "a hall's code was replaced"),
        Document::Reopenings(_) => tracing::info!(revision, "the centre wants an exam opened again"),
        Document::FormerKeys(_) => {
            tracing::info!(
                revision,
                "the key of candidates' tokens was replaced; who sits goes on with theirs"
            );
        }
        Document::Withdrawal(withdrawal) => {
            tracing::warn!(revision, paper = %withdrawal.paper, "paper withdrawn");
        }
    }
}
