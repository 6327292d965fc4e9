//! Tables and trees, against a map and against the tree that the centre signs.

use std::collections::BTreeMap;

use exams::tlog::Tree;
use proptest::prelude::*;

use super::centre::{board_key, signed};
use crate::{
    FileName,
    signed_file::{SignedFile, Writer},
    table::{self, Table},
    tree,
};

/// What `write` writes lies between two other sections.
fn file_with(write: impl FnOnce(&mut Writer<&mut Vec<u8>>)) -> SignedFile {
    let mut bytes = Vec::new();
    let mut writer = Writer::new(&mut bytes);
    writer.json("before", &"odd").unwrap();
    write(&mut writer);
    writer.json("after", &"x".repeat(100)).unwrap();
    writer.finish(FileName::Board, 1, &board_key()).unwrap();
    signed(&bytes)
}

/// Looks up each key, its neighbours and both ends. The rows are written in descending order.
fn assert_finds(rows: &BTreeMap<u32, Vec<u8>>) {
    let file = file_with(|writer| table::write(writer, "t", rows.clone().into_iter().rev().map(Ok)).unwrap());
    let table = Table::open(&file, "t").unwrap();
    assert_eq!(table.len(), rows.len() as u64);
    let near = rows
        .keys()
        .flat_map(|key| [key.wrapping_sub(1), *key, key.wrapping_add(1)]);
    for key in near.chain([0, u32::MAX]) {
        assert_eq!(
            table.get(&file, key).unwrap().as_ref(),
            rows.get(&key),
            "key {key} of {}",
            rows.len()
        );
    }
}

fn assert_proves(size: usize, places: impl Iterator<Item = usize>) {
    let whole: Tree = (0..size).map(|leaf| leaf.to_string().into_bytes()).collect();
    let file = file_with(|writer| tree::write(writer, &whole).unwrap());
    assert_eq!(
        tree::root(&file, size as u64).unwrap(),
        Some(whole.root()),
        "{size} leaves"
    );
    for place in places {
        assert_eq!(
            tree::path(&file, size as u64, place as u64).unwrap(),
            whole.path(place),
            "leaf {place} of {size}"
        );
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(24))]

    #[test]
    fn a_table_finds_what_a_map_finds(
        rows in prop::collection::btree_map(
            prop_oneof![0..9000u32, any::<u32>(), Just(u32::MAX)],
            prop::collection::vec(any::<u8>(), 0..4),
            0..5000,
        ),
    ) {
        assert_finds(&rows);
    }

    #[test]
    fn a_path_is_the_one_of_the_signed_tree(size in 1..3000usize, place in any::<prop::sample::Index>()) {
        assert_proves(size, [0, place.index(size), size - 1].into_iter());
    }
}

#[test]
fn a_table_finds_every_row_at_the_sizes_at_which_its_blocks_grow() {
    for size in [0, 1, 2, 2047, 2048, 2049, 4096, 4097, 6145] {
        assert_finds(
            &(0..size)
                .map(|key: u32| (key * 2, key.to_be_bytes().into()))
                .collect(),
        );
    }
}

#[test]
fn every_path_of_every_small_tree_is_right() {
    for size in 1..=34 {
        assert_proves(size, 0..size);
    }
}

#[test]
fn a_tree_whose_leaves_take_more_than_one_chunk_has_the_signed_root() {
    assert_proves(32_771, [0, 32_767, 32_768, 32_770].into_iter());
}
