//! An attempt without its items. Its maps have an entry or two each, but their leaves take 3.5 kB. So it is kept encoded once it is
//! handed in, in about 0.5 kB.

use std::borrow::Cow;

use protocol::{codec, merge::MergedAttempt};

/// Everything of an attempt but its answers.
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
    /// Decodes an attempt that is handed in. A scan should use [`crate::Milestones`] where they are enough.
    pub fn get(&self) -> Cow<'_, MergedAttempt> {
        match &self.0 {
            Form::Decoded(attempt) => Cow::Borrowed(attempt),
            Form::Encoded(bytes) => Cow::Owned(codec::decode(bytes).expect("`shrink` encoded it")),
        }
    }

    /// Leaves it decoded, because further changes may follow.
    pub(super) fn change(&mut self, change: impl FnOnce(&mut MergedAttempt)) {
        if let Form::Decoded(attempt) = &mut self.0 {
            return change(attempt);
        }
        let mut attempt = Box::new(self.get().into_owned());
        change(&mut attempt);
        self.0 = Form::Decoded(attempt);
    }

    /// Encodes an attempt that is handed in.
    pub(super) fn shrink(&mut self) {
        // A larger one would gain little, and each further record would pay for all the earlier ones.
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
