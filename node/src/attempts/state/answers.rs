//! The log position of the highest-ranking answer to each item, in 14 bytes per item. A repeated answer is acknowledged
//! with that position, and the position also shows whether the centre has the answer.

use protocol::{
    epoch::Epoch,
    ids::{ItemNo, LogId, ResponseSeq, Sequence},
    merge::ItemMap,
};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RecordPosition {
    pub log: LogId,
    pub sequence: Sequence,
}

/// The rank and log position of the highest-ranking response to an item.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Answer {
    /// The greatest epoch that was seen.
    pub epoch: Epoch,
    /// The greatest sequence number that was seen within `epoch`.
    pub seq: ResponseSeq,
    pub late: bool,
    /// The position of the first record in which this node saw the response. A record that arrived in time replaces a
    /// late one.
    pub place: RecordPosition,
}

#[derive(Debug, Clone, Default)]
pub struct Answers {
    items: ItemMap<Packed>,
    /// The distinct origins. There is usually one, and each move to another device or node adds another.
    origins: Vec<Origin>,
}

/// The fields that most answers of an attempt share, stored once.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Origin {
    log: LogId,
    /// The upper 32 bits of the record's sequence.
    high: u32,
    epoch: Epoch,
    late: bool,
}

/// The fields that differ for each answer. The struct is aligned like an item number, so that an `(ItemNo, Packed)`
/// pair has no padding.
#[derive(Debug, Clone, Copy)]
#[repr(Rust, packed(2))]
struct Packed {
    /// The lower 32 bits of the record's sequence.
    low: u32,
    seq: ResponseSeq,
    /// An index into [`Answers::origins`].
    origin: u32,
}

impl Answers {
    pub fn get(&self, item: ItemNo) -> Option<Answer> {
        let Packed { low, seq, origin } = *self.items.get(item)?;
        let Origin {
            log,
            high,
            epoch,
            late,
        } = self.origins[origin as usize];
        let sequence = Sequence(u64::from(high) << u32::BITS | u64::from(low));
        Some(Answer {
            epoch,
            seq,
            late,
            place: RecordPosition { log, sequence },
        })
    }

    /// Returns the number of items whose highest-ranking answer was late.
    pub fn late_count(&self) -> usize {
        let origins = self.items.iter().map(|(_, answer)| answer.origin as usize);
        origins.filter(|origin| self.origins[*origin].late).count()
    }

    pub(super) fn greatest_seq(&self) -> Option<ResponseSeq> {
        self.items.iter().map(|(_, answer)| answer.seq).max()
    }

    /// Remembers `answer` if it outranks the known one, or if it is the same response and arrived in time where the
    /// known one was late.
    pub(super) fn note(&mut self, item: ItemNo, answer: Answer) {
        let Answer {
            epoch,
            seq,
            late,
            place: RecordPosition { log, sequence },
        } = answer;
        let replaces = |known: Answer| {
            (epoch.number, seq) > (known.epoch.number, known.seq)
                || ((epoch, seq) == (known.epoch, known.seq) && known.late && !late)
        };
        if self.get(item).is_none_or(replaces) {
            let (high, low) = ((sequence.0 >> u32::BITS) as u32, sequence.0 as u32);
            let origin = self.intern(Origin {
                log,
                high,
                epoch,
                late,
            });
            self.items.insert(item, Packed { low, seq, origin });
        }
    }

    fn intern(&mut self, origin: Origin) -> u32 {
        let known = self.origins.iter().rposition(|known| *known == origin);
        known.unwrap_or_else(|| {
            self.origins.reserve_exact(1);
            self.origins.push(origin);
            self.origins.len() - 1
        }) as u32
    }
}
