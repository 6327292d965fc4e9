//! Records the time at which each late answer was given, according to the device. For example, the device may have been
//! offline until after the end. The board can use these times to judge the answers. They are only the device's claim,
//! and the node decides nothing by them.

use protocol::{
    ids::{AttemptKey, GrantId, ItemNo},
    india,
    limits::NOTE_CHARS_MAX,
    record::Event,
    time::Instant,
};

use super::Attempts;
use crate::log::AppendError;

impl Attempts {
    /// Logs notes that list the answers in `late`, each with the time that the device claims for it. The notes get
    /// consecutive ids starting at `random`, which deduplicate repeats.
    pub async fn note_given(
        &self,
        key: AttemptKey,
        late: &[(ItemNo, Instant)],
        random: u64,
    ) -> Result<(), AppendError> {
        let notes = (random..).map(GrantId).zip(notes(late));
        let events: Vec<Event> = notes.map(|(id, note)| Event::Incident { id, note }).collect();
        if events.is_empty() {
            return Ok(());
        }
        let (_, turn) = self.turn_of(key).await;
        self.append_all(key, self.when(), events, turn).await
    }
}

/// Formats the times into as few notes as the length limit of a note allows.
fn notes(late: &[(ItemNo, Instant)]) -> Vec<String> {
    const BEGIN: &str = "came after the end; given, as the device says:";
    let mut notes: Vec<String> = Vec::new();
    for (item, at) in late {
        let text = format!(" item {item} at {};", readable(*at));
        match notes.last_mut() {
            Some(note) if note.len() + text.len() <= NOTE_CHARS_MAX => note.push_str(&text),
            Some(_) | None => notes.push(format!("{BEGIN}{text}")),
        }
    }
    notes
}

/// Formats `at` as a date and time in Indian time. A value outside the calendar's range is printed raw.
pub(super) fn readable(at: Instant) -> String {
    let time = jiff::Timestamp::from_millisecond(at.0).and_then(|time| time.in_tz(india::ZONE));
    time.map_or_else(
        |_| at.to_string(),
        |time| time.strftime("%Y-%m-%d %H:%M:%S").to_string(),
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_note_says_of_each_answer_when_it_was_given_and_none_is_longer_than_a_note_may_be() {
        let at = Instant(1_797_574_330_000);
        assert_eq!(
            notes(&[(ItemNo(3), at)]),
            ["came after the end; given, as the device says: item 3 at 2026-12-18 11:42:10;"]
        );
        let many: Vec<_> = (1..=100).map(|item| (ItemNo(item), at)).collect();
        let notes = notes(&many);
        assert!(notes.iter().all(|note| note.chars().count() <= NOTE_CHARS_MAX));
        let told = notes.concat();
        assert!((1..=100).all(|item| told.contains(&format!(" item {item} at "))));
        assert!(!readable(Instant(i64::MAX)).is_empty());
    }
}
