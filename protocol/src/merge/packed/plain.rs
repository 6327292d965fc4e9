//! The 22-byte form that fits nearly every item's state: a single content, with no earlier answer to keep. This module
//! only packs and unpacks, and has no merge rules of its own.

use crate::{
    epoch::Epoch,
    ids::{DeviceTag, ItemNo, OptionId, ResponseSeq},
    merge::{Content, ItemState, Register, Version},
    record::HandedInAnswer,
    response::Response,
    time::Instant,
};

/// An item's single answer. It has the alignment of an item number, so that the two together take 24 bytes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[repr(Rust, packed(2))]
pub(super) struct Plain {
    pub(super) at: Instant,
    pub(super) seq: ResponseSeq,
    pub(super) device: DeviceTag,
    pub(super) epoch: u16,
    pub(super) response: Inline,
    pub(super) marked: bool,
    pub(super) late: bool,
}

/// A response in two bytes, or a marker that it is stored elsewhere.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Inline {
    Cleared,
    Choice(OptionId),
    /// A bit set in which bit n means option n + 1.
    Choices(u8),
    /// The response does not fit, and is stored as a [`SpilledResponse`].
    Spilled,
}

/// A response that is [`Inline::Spilled`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum SpilledResponse {
    /// The encoded response, padded with zeros, so that a number, a word or an ordering needs no allocation of its own.
    Short([u8; SHORT_BYTES]),
    Long(Box<Response>),
}

/// The capacity of [`SpilledResponse::Short`]. With the variant's tag, it fills the space that a pointer and its tag
/// take anyway.
const SHORT_BYTES: usize = 15;

impl SpilledResponse {
    pub(super) fn of(response: &Response) -> Self {
        let mut bytes = [0; SHORT_BYTES];
        match bincode::serde::encode_into_slice(response, &mut bytes, bincode::config::standard()) {
            Ok(_) => Self::Short(bytes),
            Err(_too_long) => Self::Long(Box::new(response.clone())),
        }
    }

    pub(super) fn unpack(&self) -> Response {
        match self {
            Self::Short(bytes) => {
                let decoded = bincode::serde::decode_from_slice(bytes, bincode::config::standard());
                decoded.expect("these bytes were encoded from a response").0
            }
            Self::Long(response) => (**response).clone(),
        }
    }
}

impl Plain {
    /// Packs `state`, and also returns its response. Returns `None` if the state does not fit into this form.
    pub(super) fn of(state: &ItemState) -> Option<(Self, Option<&Response>)> {
        let latest = state.latest.as_ref().filter(|_| state.left.is_empty())?;
        let [Version { content, at }] = latest.versions.as_slice() else {
            return None;
        };
        let plain = Self {
            at: *at,
            seq: latest.seq,
            device: content.device,
            epoch: latest.epoch,
            response: Inline::of(content.response.as_ref()),
            marked: content.marked,
            late: state.in_time.is_none(),
        };
        let is_plain = state.in_time.as_ref().is_none_or(|in_time| in_time == latest);
        is_plain.then_some((plain, content.response.as_ref()))
    }

    pub(super) fn rank(self) -> (u16, ResponseSeq) {
        (self.epoch, self.seq)
    }

    /// Returns whether merging the two answers keeps only the higher-ranked one. That is so if their ranks differ, and
    /// both are late or both are in time and from the same epoch.
    pub(super) fn is_ordered_with(self, other: Self) -> bool {
        self.late == other.late && (self.late || self.epoch == other.epoch) && self.rank() != other.rank()
    }

    pub(super) fn register(self, response: Option<Response>) -> Register {
        let content = Content {
            device: self.device,
            response,
            marked: self.marked,
        };
        Register {
            epoch: self.epoch,
            seq: self.seq,
            versions: vec![Version { content, at: self.at }],
        }
    }

    pub(super) fn answer(self, item: ItemNo, response: Option<Response>) -> HandedInAnswer {
        HandedInAnswer {
            item,
            epoch: Epoch {
                number: self.epoch,
                device: self.device,
            },
            seq: self.seq,
            response,
            marked: self.marked,
            late: self.late,
        }
    }
}

impl Inline {
    pub(super) fn of(response: Option<&Response>) -> Self {
        let with =
            |bits: u8, option: &OptionId| Some(bits | 1u8.checked_shl(option.0.checked_sub(1)?.into())?);
        match response {
            None => Self::Cleared,
            Some(Response::Choice(option)) => Self::Choice(*option),
            Some(Response::Choices(chosen)) => chosen
                .iter()
                .try_fold(0, with)
                .map_or(Self::Spilled, Self::Choices),
            Some(_) => Self::Spilled,
        }
    }

    pub(super) fn unpack(self, spilled: impl FnOnce() -> Option<Response>) -> Option<Response> {
        match self {
            Self::Cleared => None,
            Self::Choice(option) => Some(Response::Choice(option)),
            Self::Choices(bits) => {
                let chosen = (0..8u8).filter(|bit| bits >> bit & 1 == 1);
                Some(Response::Choices(chosen.map(|bit| OptionId(bit + 1)).collect()))
            }
            Self::Spilled => spilled(),
        }
    }
}

const _: () = assert!(size_of::<(ItemNo, Option<Plain>)>() == 24);
