//! The handlers of the candidates' API, one file for each subject.

pub mod attempt;
pub mod heartbeat;
pub mod notices;
pub mod papers;
pub mod photo;
pub mod receipts;
pub mod responses;
pub mod sign_in;
pub mod sittings;
pub mod start;
pub mod submit;

use protocol::{receipt::SignedReceipt, receipt_text::ReceiptForm};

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
    }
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
