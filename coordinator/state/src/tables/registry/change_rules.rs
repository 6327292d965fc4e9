//! The rules that refuse a change to a sitting, and the limits of an amendment.

use protocol::{
    amendment::{Amendment, BOARD_TIME_MS_MAX, Message},
    site::Site,
    sitting::Sitting,
    time::Instant,
};

use super::{Registry, Terms};
use crate::model::{
    act::{Change, SittingChange},
    bounds::{
        NAME_BYTES_MAX, NOTICE_BYTES_MAX, NOTICES_MAX, REASON_BYTES_MAX, TRANSLATIONS_MAX, count_within,
        optional_text, room, text,
    },
    rejection::Rejection,
    wording,
};

impl Registry {
    /// Runs the checks of a change that do not depend on the sitting's times at any one site.
    pub(super) fn check_change(
        &self,
        asked: &SittingChange,
        sites: &[Site],
        original: &Sitting,
        now: Instant,
    ) -> Result<(), Rejection> {
        optional_text("the reason", &asked.reason, REASON_BYTES_MAX)?;
        let made = self.amendments.revision_count(original.id) as usize;
        room("changes of a sitting", made, self.capacity().revisions)?;
        if sites.is_empty() {
            return Err(Rejection::SittingDistricts);
        }
        if let Some(other) = sites
            .iter()
            .find(|site| !original.districts.contains(&site.district))
        {
            let (other, own) = (self.place_name(*other), self.district_names(&original.districts));
            return Err(Rejection::Invalid(format!(
                "sitting {} is not held in {other}; its districts are {own}",
                asked.sitting
            )));
        }
        match &asked.change {
            Change::Move(opens) if *opens <= now => Err(Rejection::Invalid(format!(
                "{} has passed; give a later time",
                wording::time(*opens)
            ))),
            Change::StartLate(seconds) | Change::MoreTime(seconds)
                if !(1..=BOARD_TIME_MS_MAX / 1000).contains(seconds) =>
            {
                let most = wording::length(BOARD_TIME_MS_MAX / 1000);
                Err(Rejection::Invalid(format!(
                    "give between 1s and {most}; for another day, move the sitting or plan a resit"
                )))
            }
            Change::Move(_) | Change::StartLate(_) | Change::MoreTime(_) => Ok(()),
            Change::Paper(paper) => self.check_reserve(*paper),
            Change::Cancel => text("the reason", &asked.reason, REASON_BYTES_MAX),
            Change::Notice(message) => {
                check_message(message)?;
                let Some((paper, item)) = message.question else {
                    return Ok(());
                };
                let items = &self.known_paper(paper)?.outline.items;
                items.get(&item).map(drop).ok_or_else(|| {
                    Rejection::Invalid(format!("paper {paper} has no question {item}; give its number in the paper's own order, up to {}", items.len()))
                })
            }
        }
    }
}

impl Terms<'_> {
    /// Whether some change of this kind, such as a late start, is still possible at the site. The values in `change`
    /// are ignored.
    pub fn allows(&self, change: &Change, now: Instant) -> bool {
        let mut longest = self.amendment.clone();
        match change {
            Change::StartLate(_) => longest.time.late_ms = BOARD_TIME_MS_MAX,
            Change::MoreTime(_) => longest.time.more_ms = BOARD_TIME_MS_MAX,
            Change::Move(_) | Change::Paper(_) | Change::Cancel | Change::Notice(_) => {}
        }
        let after = Terms {
            amendment: &longest,
            ..*self
        };
        refusal(change, self, &after, now).is_none()
    }
}

/// Returns why a change is not possible at a site, or `None` if it is. The text is a predicate that follows a subject
/// such as "sitting 1".
pub(super) fn refusal(
    change: &Change,
    before: &Terms<'_>,
    after: &Terms<'_>,
    now: Instant,
) -> Option<&'static str> {
    let has_opened = before.opens() <= now;
    // Allow for extra time, which can at most double the duration.
    let is_over = after.ends().plus_ms(after.planned.duration_ms.into()) <= now;
    Some(match change {
        _ if before.is_cancelled() && before.site.venue.is_some() => {
            "is cancelled; leave that exam centre out, or plan a resit"
        }
        _ if before.is_cancelled() => "is cancelled; leave that district out, or plan a resit",
        Change::Move(_) if has_opened => {
            "has opened and cannot be moved; start it late, or cancel it and plan a resit"
        }
        Change::StartLate(_) if after.closes() <= now => {
            "would still be closed; the delay counts from the planned time, so give a longer one"
        }
        Change::MoreTime(_) if is_over => "would still be over; plan a resit",
        Change::Paper(_) if before.closes() <= now || (has_opened && before.amendment.time.late_ms == 0) => {
            "has opened on its paper; start it late first, or cancel it and plan a resit"
        }
        Change::Notice(_) if is_over => "is over, so nobody would read a notice",
        Change::Move(_)
        | Change::StartLate(_)
        | Change::MoreTime(_)
        | Change::Paper(_)
        | Change::Cancel
        | Change::Notice(_) => return None,
    })
}

/// Checks the limits of an amendment that a node sent.
pub(super) fn check_amendment(amendment: &Amendment) -> Result<(), Rejection> {
    let longest_ms = amendment
        .opens_late_ms
        .max(amendment.time.late_ms)
        .max(amendment.time.more_ms);
    count_within("milliseconds", longest_ms as usize, BOARD_TIME_MS_MAX as usize)?;
    // Allow twice the limit, because a restored centre may send new notices before it learns of the lost ones.
    count_within("notices of a sitting", amendment.notices.len(), 2 * NOTICES_MAX)?;
    for reason in amendment
        .reason
        .iter()
        .map(|(_, reason)| reason)
        .chain(&amendment.cancelled)
    {
        optional_text("the reason", reason, REASON_BYTES_MAX)?;
    }
    amendment
        .notices
        .iter()
        .try_for_each(|notice| check_message(&notice.message))
}

fn check_message(message: &Message) -> Result<(), Rejection> {
    text("the notice", &message.text, NOTICE_BYTES_MAX)?;
    count_within("translations", message.translations.len(), TRANSLATIONS_MAX)?;
    message
        .translations
        .iter()
        .try_for_each(|(language, translation)| {
            text("a translation's language", language, NAME_BYTES_MAX)?;
            text("a translation", translation, NOTICE_BYTES_MAX)
        })
}
