//! Nothing that is read or agreed on depends on which pages are in memory.

use std::{
    ops::Bound,
    panic::AssertUnwindSafe,
    sync::{Arc, Mutex, OnceLock},
};

use proptest::prelude::*;

use super::*;
use crate::{
    Row, RowSource, StoredRow,
    model::effects::Changes,
    storage::{
        paged_table::{Evict, PagedTable, Paging},
        row::Number,
        table::Tag,
    },
};

#[derive(Debug, Default)]
pub(super) struct Disk {
    pub(super) rows: Mutex<BTreeMap<Vec<u8>, Vec<u8>>>,
    failure: OnceLock<String>,
}

impl Disk {
    pub(super) fn write(&self, changed: impl IntoIterator<Item = Row>) {
        let mut rows = self.rows.lock().unwrap();
        for (key, value) in changed {
            match value {
                Some(value) => rows.insert(key, value),
                None => rows.remove(&key),
            };
        }
    }
}

impl RowSource for Disk {
    fn read(&self, first: &[u8], last: &[u8]) -> Result<Vec<StoredRow>, String> {
        let rows = self.rows.lock().unwrap();
        Ok(rows
            .range(first.to_vec()..=last.to_vec())
            .map(|(key, value)| (key.clone(), value.clone()))
            .collect())
    }

    fn fail(&self, why: &str) {
        self.failure.get_or_init(|| why.to_owned());
    }
}

fn table() -> (PagedTable<Number, u8>, Arc<Disk>) {
    let (mut table, disk) = (
        PagedTable::with_paging(
            Tag::Needs,
            Paging {
                rows: 4,
                loaded_max: 3,
            },
        ),
        Arc::new(Disk::default()),
    );
    table.attach(disk.clone());
    (table, disk)
}

fn filled_table() -> (PagedTable<Number, u8>, Arc<Disk>) {
    let ((mut table, disk), mut changes) = (table(), Changes::default());
    (0..40).for_each(|key| table.put(&mut changes, Number(key), 1));
    disk.write(changes.rows);
    (table, disk)
}

pub(super) fn paged(world: &World) -> (State, Arc<Disk>) {
    let disk = Arc::new(Disk {
        rows: world.disk.clone().into(),
        ..Disk::default()
    });
    (
        State::restore_paged(&[], world.disk.clone(), &(disk.clone() as _)).unwrap(),
        disk,
    )
}

/// Restores the state from the directories of all paged tables, without their rows.
pub(super) fn from_directories(world: &World) -> State {
    let directory = |(tag, _)| (tag, world.state.page_directory(tag).unwrap());
    let directories: Vec<_> = world.state.page_counts().map(directory).collect();
    let mut others = world.disk.clone();
    others.retain(|key, _| directories.iter().all(|(tag, _)| *tag != key[0]));
    let state = State::restore_paged(&directories, others, &(paged(world).1 as _)).unwrap();
    // A start learns only afterwards whether the directories were current, so it must read no page by them.
    assert_eq!(state.loaded_rows(), 0);
    state
}

fn import(numbers: std::ops::Range<u32>, district: DistrictId, batch: &str) -> Command {
    let one = |id| Candidate {
        batch: batch.into(),
        ..candidate(id, district)
    };
    Command::EnrolPastWithdrawn {
        candidates: numbers.map(one).collect(),
    }
}

/// It is past for all later commands.
fn plan(batch: &str, opens: i64) -> Command {
    Command::CreateSitting(NewSitting {
        batch: batch.into(),
        opens: Instant(-2 * opens - 2),
        closes: Instant(-2 * opens - 1),
        ..sitting(vec![PUNE])
    })
}

#[test]
fn the_least_recently_used_pages_go_first_and_idle_ones_later() {
    let (mut table, disk) = filled_table();
    assert!(table.tick(3));
    table.get(&Number(17));
    table.evict(3);
    assert_eq!((table.loaded_rows(), table.len()), (12, 40));
    assert_eq!([table.tick(3), table.tick(3)], [false, true]);
    table.evict(3);
    disk.rows.lock().unwrap().clear();
    assert_eq!((table.loaded_rows(), table.get(&Number(17))), (4, Some(&1)));
}

#[test]
fn a_row_that_the_disk_lost_or_altered_is_never_an_answer() {
    for damage in [None, Some(vec![1, 2])] {
        let (mut table, disk) = filled_table();
        table.evict(0);
        let key = disk.rows.lock().unwrap().keys().nth(5).unwrap().clone();
        disk.write([(key, damage)]);
        assert!(std::panic::catch_unwind(AssertUnwindSafe(|| table.contains(&Number(5)))).is_err());
        assert!(disk.failure.get().unwrap().contains("missing or altered"));
    }
}

#[test]
fn a_sitting_loads_its_own_candidates_and_not_those_of_other_years() {
    let mut world = World::ready();
    for year in 1..=10 {
        world.apply(import(year * 1000..year * 1000 + 500, PUNE, &year.to_string()));
    }
    world.apply(plan("4", 0));
    let ((mut state, _), id) = (paged(&world), SittingId(2));
    assert!(state.loaded_rows() < 300, "{}", state.loaded_rows());
    state.evict_pages(0);
    assert_eq!(
        (
            state.candidate_count(),
            state.candidates_of([id]).len(),
            state.loaded_rows()
        ),
        (5003, 500, 0)
    );
    assert_eq!(
        [-5, 0].map(|since| state.candidate_ids_since(Instant(since)).len()),
        [5003, 4503]
    );
    assert_eq!(state.reconcile(id).unwrap().districts[0].registered, 500);
    assert_eq!(state.due_gate(id, PUNE), world.state.due_gate(id, PUNE));
    // The further row is the paper.
    assert!(state.loaded_rows() <= 3 * 256 + 1, "{}", state.loaded_rows());
}

#[test]
fn more_than_400_000_candidates_wait_for_the_upgrade() {
    let mut state = World::ready().state;
    let mut apply = |command| {
        state
            .apply(&Stamped {
                at: Instant(0),
                by: "test".into(),
                command,
            })
            .outcome
    };
    apply(Command::FinishUpgrade { level: 7 }).unwrap();
    for first in (1..=400_000).step_by(500) {
        apply(import(first..first + 500, PUNE, "")).unwrap();
    }
    let one_more = || import(400_001..400_002, PUNE, "");
    assert!(matches!(
        apply(one_more()),
        Err(Rejection::TooMany { max: 400_000, .. })
    ));
    apply(Command::FinishUpgrade { level: 8 }).unwrap();
    apply(one_more()).unwrap();
}

proptest! {
    /// Changes reach the disk only before an eviction, so pages are also loaded while others have changes that it lacks.
    #[test]
    fn a_paged_table_is_an_ordered_map(steps in prop::collection::vec((0..8u8, 0..60u64, any::<u8>()), 1..300)) {
        let ((mut table, disk), mut model, mut changes) = (table(), BTreeMap::new(), Changes::default());
        for (step, key, value) in steps {
            let (key, end) = (Number(key), Number(key + u64::from(value % 20)));
            match step {
                0..3 => {
                    table.put(&mut changes, key, value);
                    model.insert(key, value);
                }
                3 => {
                    table.remove(&mut changes, &key);
                    model.remove(&key);
                }
                4 => {
                    disk.write(std::mem::take(&mut changes.rows));
                    table.evict(0);
                }
                5 => prop_assert_eq!(table.get(&key), model.get(&key)),
                6 => prop_assert!(table.range(key..end).rev().eq(model.range(key..end).rev())),
                _ => {
                    let after = (Bound::Excluded(key), Bound::Included(end));
                    prop_assert!(table.range(after).eq(model.range(after)));
                }
            }
        }
        prop_assert_eq!(table.len(), model.len());
        prop_assert!(table.range(..).eq(&model));
    }

    #[test]
    fn the_indexes_find_whom_a_walk_over_the_roster_finds(steps in prop::collection::vec((0..6u8, 1..12u32, 0..3usize), 1..25)) {
        let mut world = World::ready();
        world.apply(Command::FinishUpgrade { level: crate::LEVEL });
        let (mut state, disk) = paged(&world);
        for (at, (step, number, batch)) in (0..).zip(steps) {
            let (candidate, batch) = (CandidateId(number), ["", "a", "b"][batch]);
            let expected = world.try_apply(match step {
                0 | 1 => import(number..number + 3, PUNE, batch),
                2 => import(number..number + 2, MUMBAI, batch),
                3 => Command::RemoveCandidate { candidate, reason: "ill".into() },
                4 => Command::RestoreCandidate { candidate },
                _ => plan(batch, at),
            });
            state.evict_pages(0);
            prop_assert_eq!(&state.apply(world.history.last().unwrap()), &expected);
            disk.write(expected.rows);
        }
        prop_assert_eq!(&paged(&world).0, &state);
        prop_assert_eq!(&from_directories(&world), &state);
        for sitting in state.sittings() {
            let walked = (1..20).map(CandidateId).filter_map(|id| Some((id, state.rostered_person(sitting, id)?)));
            prop_assert!(state.rostered_people(sitting).eq(walked));
        }
    }
}
