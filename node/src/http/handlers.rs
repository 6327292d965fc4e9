//! The handlers of the candidates' API, one file for each subject.

pub mod attempt;
pub mod heartbeat;
pub mod notices;
mod onward;
pub mod papers;
pub mod photo;
pub mod receipts;
pub mod responses;
pub mod sign_in;
pub mod sittings;
pub mod start;
pub mod submit;
pub mod total;

use daemon::local_portal::PREFIX;
use protocol::{ids::SittingId, receipt::SignedReceipt, receipt_text::ReceiptForm};

use super::{backend::Backend, forms::SubmittedForm};
use crate::attempts::HandedIn;

fn submitted_form(backend: &Backend, handed_in: &HandedIn) -> SubmittedForm {
    let receipt = &handed_in.receipt.receipt;
    SubmittedForm {
        reference: receipt.reference(),
        submitted_at: receipt.at,
        answered: receipt.answered,
        digest: receipt.digest,
        delivered: backend.is_delivered(&receipt.log, receipt.sequence),
        receipt: ReceiptForm::of(&handed_in.receipt, backend.endorsement()),
        already: handed_in.already,
        marks_url: marks_url(backend, receipt.attempt.sitting),
    }
}

/// Returns where a test that closes by itself will show its marks. On one PC that is a path at this node.
fn marks_url(backend: &Backend, sitting: SittingId) -> Option<String> {
    let catalogue = backend.feed().catalogue();
    let test = catalogue.test(catalogue.sittings.get(&sitting)?.exam()?);
    let known = test.filter(|test| test.closes_itself)?.marks_url.clone();
    known.or_else(|| backend.settings().portal_address.map(|_| format!("{PREFIX}/")))
}

fn existing_submission_form(backend: &Backend, receipt: SignedReceipt) -> SubmittedForm {
    submitted_form(
        backend,
        &HandedIn {
            receipt,
            already: false,
        },
    )
}
