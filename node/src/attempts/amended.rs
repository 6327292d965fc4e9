//! Applies the board's amendments: grants extra time to open attempts, and applies telephone codes that were entered at
//! another node. It polls every half second, because an amendment and an attempt may reach this node in either order.
//! Every node of the site does this, and duplicate grants count once.

use std::{collections::BTreeSet, time::Duration};

use daemon::Tasks;
use futures::StreamExt;
use protocol::{
    amendment::{BoardTime, SittingAmendment},
    ids::{AttemptKey, GrantId},
    record::Event,
    telephone::{Code, Order},
    time::Instant,
};

use super::{Attempts, rules::decide_board_time, state::AttemptState};
use crate::{
    disk_work::disk_work,
    feed::{Catalogue, Feed},
};

const EVERY: Duration = Duration::from_millis(500);

/// The maximum number of grants that are written concurrently, so that many share one fsync.
const AT_ONCE: usize = 256;

/// An upper bound on how long an attempt can run after its sitting's closing time.
const OVERRUN_MS: i64 = 48 * 3_600_000;

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum CodeRefusal {
    /// The feed has no telephone key, because it came from a centre that issued no codes.
    #[error("this exam server cannot check telephone codes yet; it needs the line once, or a new bundle")]
    NoKey,
    /// The code has a wrong digit, or is for another site or for a sitting that this node lacks.
    #[error(
        "this code fits no exam here; read it back to the board, and say which exam centre or district you are"
    )]
    Wrong,
    /// The code switches to a reserve paper that was not announced to this node before the line failed.
    #[error("this exam server does not have the reserve paper; ask the board for a bundle")]
    NoReserve,
}

pub fn start(attempts: Attempts, feed: Feed, tasks: &Tasks) {
    let shutdown = tasks.shutdown_token();
    tasks.spawn("board-changes", async move {
        let mut followed = BTreeSet::new();
        while tokio::time::timeout(EVERY, shutdown.cancelled()).await.is_err() {
            follow_logged_codes(&attempts, &feed, &mut followed).await;
            give_time(&attempts, &feed.catalogue()).await;
        }
    });
}

/// Verifies a telephone code against every known sitting. Returns the board's order that the code encodes, and the
/// resulting amendment of the sitting.
pub fn read_code(catalogue: &Catalogue, code: Code) -> Result<(Order, SittingAmendment), CodeRefusal> {
    let key = catalogue.telephone_key.ok_or(CodeRefusal::NoKey)?;
    let found = catalogue
        .sittings
        .values()
        .find_map(|sitting| Some((sitting, code.verify(&key, sitting)?)));
    let (sitting, order) = found.ok_or(CodeRefusal::Wrong)?;
    let order = if let Order::Reserve(digits) = order {
        // A code has only the last five digits of the reserve's number, which is longer after a restore.
        let mut ids = catalogue.sittings.values().map(|one| one.id);
        let reserve = ids.rfind(|id| id.0 % 100_000 == digits.0 && catalogue.original_of(*id) == sitting.id);
        Order::Reserve(reserve.ok_or(CodeRefusal::NoReserve)?)
    } else {
        order
    };
    Ok((
        order,
        SittingAmendment {
            sitting: sitting.id,
            order_secret: sitting.order_secret,
            amendment: order.amendment(),
        },
    ))
}

/// Applies the logged telephone codes that are not yet in `followed`. Each node verifies a code itself. A code that
/// fails is retried at the next poll, since its sitting may not have arrived yet.
async fn follow_logged_codes(attempts: &Attempts, feed: &Feed, followed: &mut BTreeSet<GrantId>) {
    let Some(slot) = attempts.table().get(AttemptKey::OF_NO_CANDIDATE) else {
        return;
    };
    let codes: Vec<Code> = slot.read(|state| {
        let new = state.merged.incidents.keys().filter(|id| !followed.contains(id));
        new.filter_map(|id| Code::of_record(*id)).collect()
    });
    for code in codes {
        let Ok((_, change)) = read_code(&feed.catalogue(), code) else {
            continue;
        };
        let feed = feed.clone();
        match disk_work(move || feed.amend(&change)).await {
            Ok(()) => followed.extend([code.record_id()]),
            Err(error) => tracing::warn!(%error, "a telephone code cannot be followed yet"),
        }
    }
}

/// Grants the board's extra time to every attempt that lacks it. A failed grant is retried at the next poll.
pub(crate) async fn give_time(attempts: &Attempts, catalogue: &Catalogue) {
    let now = attempts.when().at;
    let mut running = catalogue
        .sittings
        .values()
        .filter(|sitting| now < sitting.closes.plus_ms(OVERRUN_MS));
    if running.all(|sitting| catalogue.amendment(sitting.id).time == BoardTime::default()) {
        return;
    }
    let lacking = attempts
        .table()
        .select(|state| !due(catalogue, state, now).is_empty());
    if !lacking.is_empty() {
        tracing::info!(
            attempts = lacking.len(),
            "giving the time that the board has decided"
        );
    }
    let give = |key: AttemptKey| async move {
        if let Err(error) = attempts
            .complete(key, |state, now| due(catalogue, state, now))
            .await
        {
            tracing::warn!(%error, candidate = %key.candidate, "the board's time could not be given yet");
        }
    };
    futures::stream::iter(lacking)
        .for_each_concurrent(AT_ONCE, give)
        .await;
}

fn due(catalogue: &Catalogue, state: &AttemptState, now: Instant) -> Vec<Event> {
    let AttemptKey { sitting, candidate } = state.key;
    let Some((amendment, sitting)) = catalogue
        .amendments
        .get(&sitting)
        .zip(catalogue.sittings.get(&sitting))
        .filter(|_| !catalogue.is_closed(sitting))
    else {
        return Vec::new();
    };
    let candidate = catalogue
        .listed(sitting, candidate)
        .map(|one| one.candidate)
        .or_else(|| catalogue.former_candidates.get(&candidate));
    decide_board_time(
        state,
        sitting,
        amendment.time,
        candidate.map_or(0, |one| one.extra_permille),
        now,
    )
}

#[cfg(test)]
mod tests {
    use protocol::{
        amendment::Replacement,
        hash::Hash,
        ids::{PaperId, PaperRef, PaperVersion, SittingId},
        sitting::Sitting,
    };

    use super::*;

    #[test]
    fn five_digits_select_a_reserve_that_was_planned_after_a_restore() {
        let sitting = |id| Sitting {
            id,
            title: String::new(),
            paper: PaperRef {
                paper: PaperId(1),
                version: PaperVersion(1),
            },
            opens: Instant(0),
            closes: Instant(1),
            duration_ms: 1,
            districts: Vec::new(),
            batch: String::new(),
            order_secret: Hash::ZERO,
        };
        let (original, reserve) = (SittingId(5), SittingId(31_536_001));
        let mut catalogue = Catalogue::default();
        let all = [original, reserve, SittingId(31_636_001)];
        catalogue.sittings.extend(all.map(|id| (id, sitting(id))));
        catalogue
            .replacements
            .insert(reserve, Replacement::Reserve { original });
        catalogue.telephone_key = Some(Hash::ZERO);
        let read = |digits| {
            let code = Code::new(&Hash::ZERO, &sitting(original), Order::Reserve(SittingId(digits)));
            read_code(&catalogue, code.unwrap()).map(|(_, change)| change.amendment.reserve)
        };
        assert_eq!(read(36_001).ok(), Some(Some(reserve)));
        assert!(matches!(read(36_002), Err(CodeRefusal::NoReserve)));
    }
}
