//! A fast path that decodes the record of a single-choice answer without serde. Nearly every record in a log is of this
//! kind.
//!
//! It must never accept bytes that the codec refuses or decodes differently, or coordinators of different versions
//! would disagree.

use crate::{
    codec::take_number,
    epoch::Epoch,
    ids::{AttemptKey, CandidateId, DeviceTag, ItemNo, OptionId, ResponseSeq, SittingId},
    record::{Event, Record},
    response::Response,
    time::{Instant, When},
};

/// The codec's tags of [`Event::Answered`], `Some` and `Response::Choice`.
const ANSWERED: u8 = 2;
const SOME: u8 = 1;
const CHOICE: u8 = 0;

/// Decodes the record of a single-choice answer. Returns `None` for any other bytes, which the caller must pass to the
/// codec.
pub(super) fn decode(mut bytes: &[u8]) -> Option<Record> {
    let rest = &mut bytes;
    let zigzag: u64 = take(rest)?;
    let when = When {
        at: Instant((zigzag >> 1) as i64 ^ -((zigzag & 1) as i64)),
        elapsed_ms: take(rest)?,
        error_ms: take(rest)?,
    };
    let attempt = AttemptKey {
        sitting: SittingId(take(rest)?),
        candidate: CandidateId(take(rest)?),
    };
    if *rest.split_off_first()? != ANSWERED {
        return None;
    }
    let item = ItemNo(take(rest)?);
    let epoch = Epoch {
        number: take(rest)?,
        device: DeviceTag(take(rest)?),
    };
    let seq = ResponseSeq(take(rest)?);
    let &[SOME, CHOICE, option, marked @ 0..=1, late @ 0..=1] = bytes else {
        return None;
    };
    let event = Event::Answered {
        item,
        epoch,
        seq,
        response: Some(Response::Choice(OptionId(option))),
        marked: marked == 1,
        late: late == 1,
    };
    Some(Record { when, attempt, event })
}

/// Reads a varint. Like the codec, it refuses an encoding that is wider than `T`, even if the value would fit.
fn take<T: TryFrom<u64>>(bytes: &mut &[u8]) -> Option<T> {
    let before = bytes.len();
    let number = T::try_from(take_number(bytes)?).ok()?;
    (before - bytes.len() <= 1 + size_of::<T>()).then_some(number)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::codec;

    fn chosen(number: u64) -> Record {
        Record {
            when: When {
                at: Instant(number as i64),
                elapsed_ms: number ^ 1,
                error_ms: number as u32 ^ 2,
            },
            attempt: AttemptKey {
                sitting: SittingId(number as u32 ^ 3),
                candidate: CandidateId(number as u32 ^ 4),
            },
            event: Event::Answered {
                item: ItemNo(number as u16 ^ 5),
                epoch: Epoch {
                    number: number as u16 ^ 6,
                    device: DeviceTag(number as u32 ^ 7),
                },
                seq: ResponseSeq(number as u32 ^ 8),
                response: Some(Response::Choice(OptionId(number as u8))),
                marked: true,
                late: false,
            },
        }
    }

    #[test]
    fn it_reads_every_choice_and_nothing_that_the_codec_reads_otherwise() {
        let mut replacements: Vec<Vec<u8>> = (0..=u8::MAX).map(|byte| vec![byte]).collect();
        replacements.extend([vec![], vec![0, 0]]);
        for (mark, width) in [(251, 2), (252, 4), (253, 8), (254, 16)] {
            replacements.push([vec![mark], vec![0; width]].concat());
        }
        for number in [0, 250, 251, 65_535, 65_536, 1_700_000_000_000, 1 << 63, u64::MAX] {
            let bytes = codec::encode(&chosen(number)).unwrap();
            assert_eq!(decode(&bytes), Some(chosen(number)));
            for at in 0..bytes.len() {
                assert_eq!(decode(&bytes[..at]), None);
                for replacement in &replacements {
                    let altered = [&bytes[..at], replacement.as_slice(), &bytes[at + 1..]].concat();
                    if let Some(record) = decode(&altered) {
                        assert_eq!(codec::decode::<Record>(&altered).unwrap(), record);
                    }
                }
            }
        }
    }
}
