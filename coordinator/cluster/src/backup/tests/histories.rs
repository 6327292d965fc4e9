//! Which series a restore takes from a folder that has several.

use std::{fs, path::PathBuf};

use protocol::{
    hash::Hash,
    history::{History, HistoryId},
    time::Instant,
};

use super::drive::Drive;
use crate::backup::{Forked, Restoration, label};

const EARLY: Instant = Instant(1_000_000);
const LATE: Instant = Instant(2_000_000);

/// Makes a change, and writes a series with only a full backup of it. Returns the series and the backup's index.
async fn series(drive: &Drive, name: &str, history: Option<&History>, made: Instant) -> (PathBuf, u64) {
    let (path, index) = (drive.series(name, history), drive.change().await);
    drive.full(&path, 1, made);
    (path, index)
}

fn after(id: u64, replaced: &[(History, u64)]) -> History {
    let mut history = History::new(HistoryId(id), EARLY);
    for (other, reached) in replaced {
        history.replace(other, *reached);
    }
    history
}

fn silently_restored(drive: &Drive) -> u64 {
    let Restoration { state, cautions, .. } = drive.restore(&drive.root()).unwrap();
    assert_eq!([state.warnings, cautions].concat(), [""; 0]);
    state.index
}

fn forks(drive: &Drive) -> Vec<(PathBuf, u64)> {
    let forked: Forked = drive.restore(&drive.root()).unwrap_err().downcast().unwrap();
    forked
        .0
        .into_iter()
        .map(|fork| (fork.folder, fork.state.index))
        .collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn within_one_history_the_highest_index_wins_whatever_the_clock_says() {
    let (drive, first) = (Drive::new().await, History::default());
    let (stopped, _) = series(&drive, "a", Some(&first), LATE).await;
    label::mark_stopped(&stopped).unwrap();
    let (_, highest) = series(&drive, "b", Some(&first), EARLY).await;
    assert_eq!(silently_restored(&drive), highest);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_replaced_history_is_passed_over_until_it_goes_on_and_then_a_person_chooses() {
    let (drive, first) = (Drive::new().await, History::default());
    let (old, _) = series(&drive, "a", Some(&first), LATE).await;
    let second = after(2, &drive.restore(&drive.root()).unwrap().replaced);
    let new = series(&drive, "b", Some(&second), EARLY).await;
    assert_eq!(silently_restored(&drive), new.1);

    let went_on = drive.change().await;
    drive.full(&old, 2, LATE);
    assert_eq!(forks(&drive), [(old.clone(), went_on), new.clone()]);
    let chosen = drive.restore(&new.0).unwrap();
    assert_eq!((chosen.state.index, chosen.state.warnings.len()), (new.1, 0));
    assert!(
        chosen.cautions.concat().contains(old.to_str().unwrap()),
        "{chosen:?}"
    );

    // The choice is remembered, so the next restore does not ask again.
    let third = series(&drive, "c", Some(&after(3, &chosen.replaced)), EARLY).await;
    assert_eq!(silently_restored(&drive), third.1);

    for (path, _) in [new, third] {
        let full = crate::backup::series::Series::list(&path)
            .unwrap()
            .fulls
            .remove(0);
        fs::write(full.path.join("00000.part"), "damaged").unwrap();
    }
    let state = drive.restore(&drive.root()).unwrap().state;
    assert_eq!(state.index, went_on);
    assert!(state.warnings.concat().contains("has later changes"), "{state:?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn series_of_0_7_0_go_by_time_with_a_caution_until_a_restore_replaces_them() {
    let drive = Drive::new().await;
    let (_, latest) = series(&drive, "a", None, LATE).await;
    assert_eq!(silently_restored(&drive), latest);
    let (other, highest) = series(&drive, "b", None, EARLY).await;
    let restored = drive.restore(&drive.root()).unwrap();
    assert_eq!((restored.state.index, restored.state.warnings.len()), (latest, 0));
    assert!(restored.cautions.concat().contains("latest time"), "{restored:?}");
    assert_eq!(drive.restore(&other).unwrap().state.index, highest);
    let (_, new) = series(&drive, "c", Some(&after(2, &restored.replaced)), EARLY).await;
    assert_eq!(silently_restored(&drive), new);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_installation_that_was_set_up_anew_with_the_same_key_is_another_history() {
    let (drive, history) = (Drive::new().await, History::default());
    let real = series(&drive, "a", Some(&history), LATE).await;
    let rehearsal = series(&drive, "b", None, EARLY).await;
    let label = label::Label {
        installation: Hash::ZERO,
        history,
    };
    label.write(&rehearsal.0, &drive.key).unwrap();
    assert_eq!(forks(&drive), [real, rehearsal]);
}
