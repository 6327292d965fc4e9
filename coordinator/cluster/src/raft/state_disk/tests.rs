//! Rows on the disk, written, closed and opened again.

use super::{rows::PART_BYTES, *};

const ROW: u8 = Kind::Alone as u8;
const PACK: u8 = Kind::Packed as u8;

fn open(dir: &Path) -> (StateDisk, Manifest) {
    StateDisk::open(dir, &store::Settings::default()).unwrap()
}

impl StateDisk {
    fn rows(&self, manifest: &Manifest) -> Result<Vec<StoredRow>, StateDiskError> {
        Ok(self
            .view(manifest)
            .chunks()
            .collect::<Result<Vec<_>, _>>()?
            .concat())
    }

    fn replace(&self, old: &Manifest, rows: &[StoredRow]) -> Result<Manifest, StateDiskError> {
        let new = self.stage(old, rows.iter().cloned().map(Ok))?;
        self.switch_to(&new)?;
        self.remove_other_generations(&new).map(|()| new)
    }
}

fn changes(rows: &[(&[u8], Option<Vec<u8>>)]) -> BTreeMap<Vec<u8>, Option<Vec<u8>>> {
    rows.iter()
        .map(|(key, value)| (key.to_vec(), value.clone()))
        .collect()
}

#[test]
fn rows_of_any_length_survive_a_restart_and_shrink() {
    let dir = tempfile::tempdir().unwrap();
    let long = vec![7; 3 * PART_BYTES + 5];
    let (state_disk, mut manifest) = open(dir.path());
    state_disk
        .write(
            &mut manifest,
            &changes(&[(b"a", Some(long.clone())), (b"a\0", Some(vec![]))]),
            &[],
        )
        .unwrap();
    drop(state_disk);
    let (state_disk, mut manifest) = open(dir.path());
    assert_eq!(
        state_disk.rows(&manifest).unwrap(),
        [(b"a".to_vec(), long), (b"a\0".to_vec(), vec![])]
    );
    state_disk
        .write(
            &mut manifest,
            &changes(&[(b"a", Some(vec![1])), (b"a\0", None)]),
            &[],
        )
        .unwrap();
    assert_eq!(state_disk.rows(&manifest).unwrap(), [(b"a".to_vec(), vec![1])]);
    assert_eq!(state_disk.store.prefix(&[ROW]).count(), 1, "no part is left over");
}

#[test]
fn a_row_that_is_missing_is_noticed_at_the_start() {
    let dir = tempfile::tempdir().unwrap();
    let (state_disk, mut manifest) = open(dir.path());
    state_disk
        .write(
            &mut manifest,
            &changes(&[(b"a", Some(vec![1])), (b"b", Some(vec![2]))]),
            &[],
        )
        .unwrap();
    let mut batch = Batch::default();
    batch.remove(&rows::part_key(Kind::Alone, 0, b"a", 0));
    state_disk.store.commit(batch).unwrap();
    assert!(matches!(
        state_disk.start_rows(&manifest, |_, rows| Ok(rows.count())),
        Err(StateDiskError::Damaged(_))
    ));
    assert!(matches!(
        state_disk.rows(&manifest),
        Err(StateDiskError::Damaged(_))
    ));
}

#[test]
fn a_replacement_that_was_interrupted_leaves_the_old_rows_alone() {
    let dir = tempfile::tempdir().unwrap();
    let (state_disk, mut manifest) = open(dir.path());
    state_disk
        .write(&mut manifest, &changes(&[(b"a", Some(vec![1]))]), &[])
        .unwrap();
    let mut batch = Batch::default();
    rows::put(
        &mut batch,
        Kind::Alone,
        manifest.generation + 1,
        b"half",
        b"written",
    );
    rows::put(
        &mut batch,
        Kind::Packed,
        manifest.generation + 1,
        b"half",
        b"written",
    );
    state_disk.store.commit(batch).unwrap();
    drop(state_disk);
    let (state_disk, manifest) = open(dir.path());
    assert_eq!(state_disk.rows(&manifest).unwrap(), [(b"a".to_vec(), vec![1])]);
    let new = state_disk
        .replace(&manifest, &[(b"b".to_vec(), vec![2])])
        .unwrap();
    assert_eq!(state_disk.rows(&new).unwrap(), [(b"b".to_vec(), vec![2])]);
    assert_eq!(
        state_disk.store.prefix(&[ROW]).count(),
        1,
        "the old rows are gone"
    );
    assert_eq!(state_disk.store.prefix(&[PACK]).count(), 0, "the old packs too");
}

/// The key of a score's row, as the state makes it: these go into packs of 64.
fn score_key(candidate: u32) -> Vec<u8> {
    let mut key = vec![18, 0, 0, 0, 1, 0, 1, 0];
    key.extend_from_slice(&candidate.to_be_bytes());
    assert!(state::pack_of(&key).is_some());
    key
}

fn score_rows(candidates: std::ops::Range<u32>, value: u8) -> Vec<StoredRow> {
    let row = |candidate| (score_key(candidate), vec![value; 400]);
    candidates.map(row).collect()
}

fn as_changes(rows: Vec<StoredRow>) -> BTreeMap<Vec<u8>, Option<Vec<u8>>> {
    rows.into_iter().map(|(key, value)| (key, Some(value))).collect()
}

#[test]
fn neighbours_lie_in_packs_and_read_back_as_rows() {
    let dir = tempfile::tempdir().unwrap();
    let (state_disk, mut manifest) = open(dir.path());
    let mut alone = changes(&[(b"a", Some(vec![1]))]);
    alone.extend(as_changes(score_rows(0..200, 7)));
    state_disk.write(&mut manifest, &alone, &[]).unwrap();
    assert_eq!(
        state_disk.store.prefix(&[PACK]).count(),
        4,
        "200 rows in packs of 64"
    );
    state_disk
        .write(&mut manifest, &as_changes(score_rows(60..70, 8)), &[])
        .unwrap();
    state_disk
        .write(&mut manifest, &BTreeMap::from([(score_key(0), None)]), &[])
        .unwrap();
    drop(state_disk);
    let (state_disk, mut manifest) = open(dir.path());
    let mut expected = vec![(b"a".to_vec(), vec![1])];
    expected.extend(score_rows(1..60, 7));
    expected.extend(score_rows(60..70, 8));
    expected.extend(score_rows(70..200, 7));
    assert_eq!(state_disk.rows(&manifest).unwrap(), expected);
    let none = (1..200).map(|candidate| (score_key(candidate), None)).collect();
    state_disk.write(&mut manifest, &none, &[]).unwrap();
    assert_eq!(
        state_disk.store.prefix(&[PACK]).count(),
        0,
        "an empty pack is gone"
    );
    assert_eq!(state_disk.rows(&manifest).unwrap(), [(b"a".to_vec(), vec![1])]);
}

#[test]
fn a_pack_over_one_part_shrinks_without_a_trace() {
    let dir = tempfile::tempdir().unwrap();
    let (state_disk, mut manifest) = open(dir.path());
    let long = BTreeMap::from([
        (score_key(1), Some(vec![1; PART_BYTES])),
        (score_key(2), Some(vec![2; 9])),
    ]);
    state_disk.write(&mut manifest, &long, &[]).unwrap();
    assert_eq!(state_disk.store.prefix(&[PACK]).count(), 2);
    state_disk
        .write(&mut manifest, &BTreeMap::from([(score_key(1), None)]), &[])
        .unwrap();
    assert_eq!(state_disk.store.prefix(&[PACK]).count(), 1);
    assert_eq!(state_disk.rows(&manifest).unwrap(), [(score_key(2), vec![2; 9])]);
}

#[test]
fn rows_that_an_earlier_version_stored_alone_are_packed_at_the_start() {
    let dir = tempfile::tempdir().unwrap();
    let (state_disk, mut manifest) = open(dir.path());
    let mut batch = Batch::default();
    let rows = score_rows(10..100, 5);
    for (key, value) in &rows {
        rows::put(&mut batch, Kind::Alone, 0, key, value);
        manifest.checksum.add(key, value);
    }
    batch.put(MANIFEST, &codec::encode_large(&manifest).unwrap());
    state_disk.store.commit(batch).unwrap();
    drop(state_disk);
    let (state_disk, manifest) = open(dir.path());
    assert_eq!(state_disk.store.prefix(&[ROW]).count(), 0);
    assert_eq!(state_disk.store.prefix(&[PACK]).count(), 2);
    assert_eq!(state_disk.rows(&manifest).unwrap(), rows);
}

#[test]
fn a_snapshot_s_rows_are_packed_too() {
    let dir = tempfile::tempdir().unwrap();
    let (state_disk, manifest) = open(dir.path());
    let rows = score_rows(0..130, 3);
    let new = state_disk.replace(&manifest, &rows).unwrap();
    assert_eq!(state_disk.store.prefix(&[ROW]).count(), 0);
    assert_eq!(state_disk.rows(&new).unwrap(), rows);
}

#[test]
fn a_start_reads_no_scores_unless_their_sums_are_old_or_damage_was_found() {
    let dir = tempfile::tempdir().unwrap();
    let (state_disk, mut manifest) = open(dir.path());
    let set = state::set_of(&score_key(0)).to_vec();
    state_disk
        .write(&mut manifest, &as_changes(score_rows(0..100, 7)), &[])
        .unwrap();
    let (key, old_sum) = state_disk.store.prefix(&[SET]).next().unwrap().unwrap();
    state_disk
        .write(&mut manifest, &as_changes(score_rows(0..130, 8)), &[])
        .unwrap();
    assert_eq!(state_disk.scores(&manifest, &set).unwrap(), score_rows(0..130, 8));

    // As if a version had written the second that knows no sums.
    let mut batch = Batch::default();
    batch.put(&key, &old_sum);
    state_disk.store.commit(batch).unwrap();
    let (rows, sums) = state_disk
        .start_rows(&manifest, |_, rows| Ok(rows.count()))
        .unwrap();
    assert_eq!((rows, sums[&set].rows), (0, 130));

    let mut batch = Batch::default();
    batch.remove(&rows::part_key(Kind::Packed, 0, &score_key(64), 0));
    state_disk.store.commit(batch).unwrap();
    assert!(
        state_disk
            .start_rows(&manifest, |_, rows| Ok(rows.count()))
            .is_ok()
    );
    assert!(matches!(
        state_disk.scores(&manifest, &set),
        Err(StateDiskError::Damaged(_))
    ));
    assert!(matches!(
        state_disk.start_rows(&manifest, |_, rows| Ok(rows.count())),
        Err(StateDiskError::Damaged(_))
    ));
}

#[test]
fn a_view_keeps_its_moment_while_rows_are_added_changed_and_removed() {
    use rand::{RngExt, SeedableRng};

    let dir = tempfile::tempdir().unwrap();
    let (state_disk, mut manifest) = open(dir.path());
    let mut random = rand::rngs::StdRng::seed_from_u64(1);
    let mut change = |manifest: &mut Manifest| {
        let rows = (0..400).map(|turn| {
            let number: u32 = random.random_range(0..600);
            let key = if turn % 2 == 0 {
                score_key(number)
            } else {
                number.to_be_bytes().to_vec()
            };
            (key, random.random_bool(0.7).then(|| vec![random.random(); 4000]))
        });
        state_disk.write(manifest, &rows.collect(), &[]).unwrap();
    };
    change(&mut manifest);
    let (before, view) = (state_disk.rows(&manifest).unwrap(), state_disk.view(&manifest));
    let chunks: Vec<_> = view
        .clone()
        .chunks()
        .map(Result::unwrap)
        .inspect(|_| change(&mut manifest))
        .collect();
    assert!(chunks.len() > 6 && chunks.concat() == before);
    assert!(state_disk.rows(&manifest).unwrap() != before);
    state_disk.replace(&manifest, &[]).unwrap();
    assert!(matches!(
        view.chunks().next(),
        Some(Err(StateDiskError::Replaced))
    ));
}

#[test]
fn a_tally_longer_than_a_value_is_stored_and_replaced_whole() {
    let dir = tempfile::tempdir().unwrap();
    let (state_disk, _) = open(dir.path());
    let [one, other] = [1, 2].map(protocol::ids::SittingId);
    state_disk.put_encoded_tally(other, &[7]).unwrap();
    for length in [3 * store::durable::VALUE_BYTES_MAX, 5] {
        let bytes: Vec<u8> = (0..251).cycle().take(length).collect();
        state_disk.put_encoded_tally(one, &bytes).unwrap();
        assert_eq!(
            state_disk.encoded_tallies().unwrap(),
            BTreeMap::from([(one, bytes), (other, vec![7])])
        );
    }
}

#[test]
fn a_start_gets_all_rows_in_order_and_may_give_up_early() {
    let dir = tempfile::tempdir().unwrap();
    let (state_disk, empty) = open(dir.path());
    let rows: Vec<StoredRow> = (0..40).map(|key| (vec![b'a', key], vec![key; 50_000])).collect();
    let manifest = state_disk.replace(&empty, &rows).unwrap();
    let read = state_disk.start_rows(&manifest, |_, read| Ok(read.collect::<Vec<_>>()));
    assert_eq!(read.unwrap().0, rows);
    let refused = state_disk.start_rows::<()>(&manifest, |_, _| Err(StateDiskError::Stopped));
    assert!(matches!(refused, Err(StateDiskError::Stopped)));
}
