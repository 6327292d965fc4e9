//! Answers that are sent under a replaced access code, after the attempt has moved on from that token's epoch. Nobody
//! can tell whether they were waiting on the candidate's device or come from a copy of the token. So they are stored as
//! late, and count only by a person's decision. A note marks their epoch, because a page that was told of them would
//! send them again under the new code. Pure.

use crate::{epoch::Epoch, ids::GrantId, merge::MergedAttempt, record::Event};

/// The id of the note about epoch 0. The id of each other note adds its epoch's number. It is stored in logs, so never
/// change it.
const NOTE_ID: u64 = 0x4f43_0000_0000_0000;

fn note_id(number: u16) -> GrantId {
    GrantId(NOTE_ID | u64::from(number))
}

/// Returns the note that a token of `epoch` has sent such answers, unless the attempt has it.
pub fn note(attempt: &MergedAttempt, Epoch { number, .. }: Epoch) -> Option<Event> {
    let id = note_id(number);
    (!attempt.incidents.contains_key(&id)).then(|| Event::Incident {
        id,
        note: format!(
            "answers came under an access code that was replaced, after the exam had moved on (stay {number}); they are kept as late"
        ),
    })
}

/// Returns whether a late answer in `epoch` may have been sent under a replaced access code. A token can also name the
/// epochs before its own.
pub fn may_be_of_earlier_code(attempt: &MergedAttempt, epoch: Epoch) -> bool {
    let mut notes = attempt.incidents.range(note_id(epoch.number)..=note_id(u16::MAX));
    notes.next().is_some()
}

/// Returns whether any answer of the attempt was sent under a replaced access code.
pub fn has_answers(attempt: &MergedAttempt) -> bool {
    let mut notes = attempt.incidents.range(note_id(0)..=note_id(u16::MAX));
    notes.next().is_some()
}
