//! Builds the records that list the submitted answers. They are logged just before a candidate's or invigilator's
//! submission, so that nothing saved afterwards, at any node, replaces these answers. Pure, like the other rules.

use std::collections::BTreeMap;

use protocol::{
    codec,
    epoch::Epoch,
    ids::{DeviceTag, ItemNo, ResponseSeq},
    limits::RECORD_BYTES_MAX,
    merge::{Content, ItemState, MergedAttempt, Register},
    record::{Event, HandedInAnswer, HandedInPart, Submission},
    time::Instant,
};

/// The maximum bytes of answers in one record. The rest of the record is reserved for its other fields.
const ANSWERS_BYTES_MAX: usize = RECORD_BYTES_MAX - 1_024;

/// The maximum number of devices whose last sequence number a record lists. No real attempt uses this many.
const DEVICES_MAX: usize = 64;

/// Returns the records that list the answers of `submission`, made at `at`. There is one record, unless long texts need
/// several.
pub(super) fn records(merged: &MergedAttempt, submission: &Submission, at: Instant) -> Vec<Event> {
    let part = |answers| HandedInPart {
        submission: submission.id,
        digest: submission.digest,
        at,
        heard: heard(merged),
        answers,
    };
    let (mut parts, mut answers, mut bytes) = (Vec::new(), Vec::new(), 0);
    for answer in merged.items.iter().flat_map(|(item, state)| given(*item, state)) {
        let more = codec::encode(&answer).map_or(0, |encoded| encoded.len());
        if bytes + more > ANSWERS_BYTES_MAX && !answers.is_empty() {
            parts.push(part(std::mem::take(&mut answers)));
            bytes = 0;
        }
        bytes += more;
        answers.push(answer);
    }
    parts.push(part(answers));
    parts.into_iter().map(Event::HandedIn).collect()
}

/// Returns the stored answers to `item`: the late ones, if the latest answer was late, and those that arrived in time.
fn given(item: ItemNo, state: &ItemState) -> impl Iterator<Item = HandedInAnswer> {
    let late = state.latest.iter().filter(|_| state.is_late());
    let registers = late
        .map(|register| (register, true))
        .chain(state.in_time.iter().map(|register| (register, false)));
    registers.flat_map(move |(register, late)| {
        let answer = move |content: &Content| HandedInAnswer {
            item,
            epoch: Epoch {
                number: register.epoch,
                device: content.device,
            },
            seq: register.seq,
            response: content.response.clone(),
            marked: content.marked,
            late,
        };
        register
            .versions
            .iter()
            .map(move |version| answer(&version.content))
    })
}

/// Returns each device's highest response sequence number. If there are more than [`DEVICES_MAX`] devices, keeps those
/// with the latest epochs.
fn heard(merged: &MergedAttempt) -> Vec<(DeviceTag, ResponseSeq)> {
    let mut heard: BTreeMap<DeviceTag, (u16, ResponseSeq)> = BTreeMap::new();
    let registers = merged.items.values().flat_map(|state| {
        let left = state.left.values();
        state.latest.iter().chain(&state.in_time).chain(left)
    });
    for register in registers {
        let Register { epoch, seq, versions } = register;
        for version in versions {
            let known = heard.entry(version.content.device).or_default();
            *known = (known.0.max(*epoch), known.1.max(*seq));
        }
    }
    let mut heard: Vec<_> = heard.into_iter().collect();
    heard.sort_unstable_by_key(|(_, (epoch, _))| std::cmp::Reverse(*epoch));
    heard.truncate(DEVICES_MAX);
    heard
        .into_iter()
        .map(|(device, (_, seq))| (device, seq))
        .collect()
}
