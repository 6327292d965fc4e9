//! A fingerprint of the inputs of an exam's result. It reads no answer sheet, so it is cheap enough to poll.

use protocol::{
    exam::ExamId,
    hash::Hash,
    ids::{ItemNo, KeyVersion},
    sitting::Sitting,
};
use serde::Serialize;

use crate::{irregularities::Kind, state::State};

impl State {
    /// Returns a hash that changes whenever an input of the exam's result does, whichever command changed it. It may
    /// also change while the result stays the same. Lists that only grow are represented by their lengths.
    pub fn result_fingerprint(&self, exam: ExamId) -> Hash {
        let mut bytes = Vec::new();
        let lengths = [
            self.editions(exam).filter_map(|row| row.signature()).count(),
            self.rules_of(exam).count(),
            self.orders_of(exam).count(),
            self.adjustments_of(exam).count(),
        ];
        append(&mut bytes, &lengths);
        for sitting in self.sittings_in(Some(exam)).filter(|one| self.is_closed(one.id)) {
            self.append_scoring(&mut bytes, sitting);
            self.append_halls(&mut bytes, sitting);
        }
        Hash::blake3(&bytes)
    }

    /// Appends the version of the sitting's answer key, and what markers and reviewers have decided.
    fn append_scoring(&self, bytes: &mut Vec<u8>, sitting: &Sitting) {
        let id = sitting.id;
        let keys = (1..=u16::MAX).map_while(|number| self.answer_key(sitting.paper, KeyVersion(number)));
        append(
            bytes,
            &(id, keys.count(), self.marks.entries(id), self.decisions.count(id)),
        );
        let items = (id, ItemNo(0))..=(id, ItemNo(u16::MAX));
        for tolerance in self.marks.tolerances.range(items) {
            append(bytes, &tolerance);
        }
    }

    /// Appends where the sitting is cancelled, and which answers are missing or came after the closing.
    fn append_halls(&self, bytes: &mut Vec<u8>, sitting: &Sitting) {
        let everywhere = self.district_terms(sitting).chain(self.venue_terms(sitting));
        for terms in everywhere.filter(crate::Terms::is_cancelled) {
            append(bytes, &(terms.site, &terms.amendment.cancelled));
        }
        if self.registry.original_of(sitting.id) == sitting.id {
            for shortfall in self.shortfalls(sitting, |_| true) {
                append(bytes, &(self.signed_form(&shortfall), shortfall.candidates.len()));
            }
        }
        let own = self.irregularities().filter(|one| one.sitting == sitting.id);
        for late in own.filter(|one| one.kind == Kind::AfterClosing) {
            append(bytes, &late.id());
        }
    }
}

fn append(bytes: &mut Vec<u8>, value: &impl Serialize) {
    bytes.extend(protocol::codec::encode(value).unwrap_or_default());
}
