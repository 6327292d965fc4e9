//! The part of an attempt other than its items. Its maps have only one or two entries each, yet their B-tree leaves
//! take 3.5 kB. Once the attempt is handed in, it is therefore kept encoded, in about 0.5 kB.

use std::borrow::Cow;

use protocol::{codec, merge::MergedAttempt};

/// An attempt without its answers, stored either decoded or encoded.
#[derive(Debug, Clone)]
pub struct Remainder(Form);

#[derive(Debug, Clone)]
enum Form {
    Decoded(Box<MergedAttempt>),
    Encoded(Box<[u8]>),
}

impl Default for Remainder {
    fn default() -> Self {
        Self(Form::Decoded(Box::default()))
    }
}

impl PartialEq for Remainder {
    fn eq(&self, other: &Self) -> bool {
        self.get() == other.get()
    }
}

impl Eq for Remainder {}

impl Remainder {
    /// Returns the attempt, decoding it if it is stored encoded. A scan over many attempts should use
    /// [`crate::Milestones`] where they are enough.
    pub fn get(&self) -> Cow<'_, MergedAttempt> {
        match &self.0 {
            Form::Decoded(attempt) => Cow::Borrowed(attempt),
            Form::Encoded(bytes) => Cow::Owned(codec::decode(bytes).expect("`shrink` encoded it")),
        }
    }

    /// Applies `change`, and leaves the attempt decoded because further changes may follow.
    pub(super) fn change(&mut self, change: impl FnOnce(&mut MergedAttempt)) {
        if let Form::Decoded(attempt) = &mut self.0 {
            return change(attempt);
        }
        let mut attempt = Box::new(self.get().into_owned());
        change(&mut attempt);
        self.0 = Form::Decoded(attempt);
    }

    /// Encodes the attempt if it is handed in and small enough.
    pub(super) fn shrink(&mut self) {
        // Encoding a larger attempt would save little, and each further record would have to decode and encode all the
        // earlier ones.
        const BYTES_MAX: usize = 4096;
        const INCIDENTS_MAX: usize = 32;
        if let Form::Decoded(attempt) = &self.0
            && attempt.incidents.len() <= INCIDENTS_MAX
            && attempt.submission().is_some()
            && let Ok(bytes) = codec::encode(attempt)
            && bytes.len() <= BYTES_MAX
        {
            self.0 = Form::Encoded(bytes.as_slice().into());
        }
    }
}

#[cfg(test)]
mod tests {
    use protocol::{
        ids::GrantId,
        merge::Submitted,
        record::{Submission, SubmittedBy},
        time::Instant,
    };

    use super::*;

    #[test]
    fn only_a_handed_in_attempt_is_encoded_and_it_can_still_be_reopened() {
        let mut remainder = Remainder::default();
        let submission = Submission {
            id: [7; 16],
            by: SubmittedBy::Deadline,
            digest: protocol::hash::Hash::ZERO,
            answered: 0,
        };
        remainder.change(|attempt| {
            attempt.incidents.insert(GrantId(1), "वीज गेली".into());
            attempt.submissions.insert(
                submission.id,
                Submitted {
                    at: Instant(5),
                    submission,
                },
            );
        });
        let before = remainder.get().into_owned();
        remainder.shrink();
        assert!(matches!(remainder.get(), Cow::Owned(decoded) if decoded == before));

        remainder.change(|attempt| attempt.reopened.extend([(GrantId(2), Instant(6))]));
        remainder.shrink();
        assert!(matches!(remainder.get(), Cow::Borrowed(open) if open.incidents == before.incidents));
    }
}
