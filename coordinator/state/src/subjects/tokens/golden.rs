//! The golden commands and rows of this subject.

use protocol::{hash::Hash, time::Instant};

use super::{ExaminerId, NewToken, TokenCommand};
use crate::{SubjectCommand::Tokens, programmes::FLN, tests::Golden};

/// A token of the programme in `with_programme`, which its manager Farid makes.
pub(super) fn new_token(name: &str, seed: u8) -> NewToken {
    NewToken {
        name: name.into(),
        owner: FLN,
        maker: ExaminerId(2),
        is_read_only: false,
        expires: None,
        secret_hash: Hash([seed; 32]),
    }
}

pub(crate) fn golden() -> Golden {
    let reader = NewToken {
        is_read_only: true,
        expires: Some(Instant(120)),
        ..new_token("a", 7)
    };
    Golden {
        commands: vec![
            (
                "27 00 0161 05 02 01 01f0 07x32",
                Tokens(TokenCommand::Add(reader)),
                "level 13|add owner's token|token a of fln, which reads until 1970-01-01 05:30:00 IST||",
            ),
            (
                "27 00 0162 05 02 00 00 08x32",
                Tokens(TokenCommand::Add(new_token("b", 8))),
                "level 13|add owner's token|token b of fln, which reads and writes||",
            ),
            ("27 01 01", Tokens(TokenCommand::NoteUse(1)), "level 13"),
            (
                "27 02 05 0162",
                Tokens(TokenCommand::Remove(FLN, "b".into())),
                "level 13|remove owner's token|token b of fln||",
            ),
        ],
        rows: &["62 07x32, 01 01 0161 05 02 01 c8 01f0 01c8 00 00", "63, 01 02"],
    }
}
