//! What commands leave on a coordinator's disk.

use std::collections::BTreeSet;

use protocol::{codec::golden::bytes, hash::Hash, roster::Candidate, time::Instant};

use super::{
    commands::{SINCE, commands},
    level_seven,
    samples::candidate,
};
use crate::{
    Command, GOLDEN, Stamped, State,
    storage::any_table::{AnyTable, Tables},
};

type Row = (Vec<u8>, Vec<u8>);

fn apply(state: &mut State, is_wanted: impl Fn(u8) -> bool) {
    let wanted = commands().into_iter().enumerate();
    for (index, (text, command)) in wanted.filter(|(_, (text, _))| is_wanted(bytes(text)[0])) {
        let stamped = Stamped {
            at: Instant(index as i64),
            by: "ops".into(),
            command,
        };
        let outcome = state.apply(&stamped).outcome;
        assert!(outcome.is_ok(), "{text}: {outcome:?}");
    }
}

/// The roster's history is written only from level 5 on.
fn rename_at_level_five(state: &mut State) {
    let candidates = vec![Candidate {
        name: "Other".into(),
        ..candidate(1)
    }];
    for command in [Command::FinishUpgrade { level: 5 }, Command::Enrol { candidates }] {
        let stamped = Stamped {
            at: Instant(100),
            by: "ops".into(),
            command,
        };
        assert!(state.apply(&stamped).outcome.is_ok());
    }
}

/// Each text has the key before the comma.
pub(super) fn parse(rows: &[&str]) -> Vec<Row> {
    let row = |text: &&str| {
        text.split_once(',')
            .map(|(key, value)| (bytes(key), bytes(value)))
    };
    rows.iter().filter_map(row).collect()
}

#[test]
fn the_commands_of_then_leave_the_rows_of_then() {
    let mut state = State::new();
    apply(&mut state, |number| number < SINCE);
    let mut all: Vec<u8> = Vec::new();
    state.rows().for_each(|(key, value)| {
        all.extend(key);
        all.extend(value);
    });
    let rows: BTreeSet<Row> = state.rows().collect();
    assert_eq!(Hash::blake3(&all).to_string(), ALL_ROWS, "{rows:x?}");
    // These two need a pending request, and have no table of their own.
    apply(&mut state, |number| {
        (SINCE..level_seven::SINCE).contains(&number) && !matches!(number, 49 | 50)
    });
    let rows: BTreeSet<Row> = rows.into_iter().chain(state.rows()).collect();
    rename_at_level_five(&mut state);
    let mut rows: BTreeSet<Row> = rows.into_iter().chain(state.rows()).collect();
    level_seven::apply_all(|state| rows.extend(state.rows()));
    rows.extend(super::level_eight::apply_all().rows());
    for (key, value) in parse(ROWS) {
        let of_table: Vec<&Row> = rows.iter().filter(|(other, _)| other[0] == key[0]).collect();
        assert!(rows.contains(&(key, value)), "{of_table:x?}");
    }
}

#[test]
fn a_row_of_each_table_is_read_back() {
    let mut rows = [parse(ROWS), parse(OTHER_ROWS)].concat();
    rows.extend(GOLDEN.iter().flat_map(|golden| parse(golden().rows)));
    let tables: BTreeSet<u8> = rows.iter().map(|(key, _)| key[0]).collect();
    let known: BTreeSet<u8> = State::new().tables().map(AnyTable::tag).collect();
    assert_eq!(tables, known, "each table has a kept row");
    let restored = State::restore(rows.clone()).unwrap();
    assert_eq!(
        restored.rows().collect::<BTreeSet<_>>(),
        rows.into_iter().collect()
    );
}

#[test]
fn no_two_tables_have_the_same_tag() {
    let mut tags = BTreeSet::new();
    for tag in State::new().tables().map(AnyTable::tag) {
        assert!(tags.insert(tag), "two tables have the tag {tag}");
    }
}

/// BLAKE3 of all keys and values that the program of 13700c9 had after the commands of then.
const ALL_ROWS: &str = "dd76551c8ac33931f108d2dea21ed60b6a8eb961a85931c13ab499cfe19c9863";

/// A row of each table outside the subjects.
const ROWS: &[&str] = &[
    "01, 010202020302160d011f",
    "02, 0104546573740263610101 02x32 03x32 04x32",
    "030001, 010450756e6501",
    "0400000001, 010670756e652d3101010e3132372e302e302e313a373431311668747470733a2f2f3132372e302e302e313a38 \
     343433 06x32",
    "05 00x7 01, 01010e3132372e302e302e313a3734303001",
    "06 00x8 01, 01 05x32 fbd00701 06x32 1668747470733a2f2f3132372e302e302e313a38343433",
    "0700000001, 0101010b43616e6469646174652031000141fb4e01 02x32 00",
    "08000100000000, 0116",
    "090d96a9278b4c0eccf6fbe1c2c289211a2c1706a84fd0f0c76e227d52e2369463, 01060610",
    "0a0d96a9278b4c0eccf6fbe1c2c289211a2c1706a84fd0f0c76e227d52e236946300000000, 01067365616c6564",
    "0b000000010001, 010653616d706c650d96a9278b4c0eccf6fbe1c2c289211a2c1706a84fd0f0c76e227d52e2369463060101 \
     01010100040107120502",
    "0c0000000100010001, 01010812",
    "0d00000001, 0101074d6f726e696e67010100fbd007fb60ea01010141 03x32 0a",
    "0e000000010001, 010101 08x32 0b1c",
    "0f00000001 00x7 4d, 010115475a24165f6e8beb30a4c8a2f0e1bf360cc11b3c281d0e7593aa3f59c8a8f5",
    "1000000001 00x7 4d 00x8, 0120036f707301397cbe9359233660ddc9061319f848b08ad393f57ba19a2317f25b17e03b2e \
     376a504b460100000001 00x7 4d 00x7 0100000001 00x32 \
     0d02000101020101090101fb1027397cbe9359233660ddc9061319f848b08ad393f57ba19a2317f25b17e03b2e37",
    "1100000001000201, 010122036f7073",
    "120000000100020100000001, 010103322e350134 09x32 03020100056974656d73",
    "13 00x7 01, 0100014db0616e6f7468657220686973746f72792063616d6520666f722073657175656e63652031206f66206c \
     6f6720312d 30x14 34643b206974206973206b6570742061732065766964656e636520616e6420776173206e6f74206d6572 \
     6765642e20546865206e6f64652773206469736b2077617320726573746f726564206f7220616c74657265643a206c65742069 \
     742074616b652061206e657720696e6361726e6174696f6e202001",
    "14 00x7 01, 0100036f70730c696e697420636c757374657204446f6e65",
    "15, 01 04x32 05x32 01060107",
    "1600000001 00x7 4d, 01014d09 01x32 fb504640 03x64",
    "17000000010001 00x7 ab, 010101410003322e352c",
    "18000000010001, 0103302e35",
    "19 00x7 01, 010441736861 01x32 3000",
    "1adc8450ad24f02b8a0c12adcadf87d86d7e6183a742e67f6030f8c638a074c805, 01040101044173686140",
    "1b000000020001, 010d4173686120616e642042616c7536",
    "1c000000020001, 01fd00d0ca9f170300000d4173686120616e642042616c75",
    "1d000000030001, 010b697420776173207365656e3e0e",
    "1e000000010001, 010101 09x32 0f",
    "1f000000010001, 0101 05x32 06x32 07x32 05302e312e300010",
    "2000000002, 0105302e312e3000",
    // Since then
    "21 00x8 02, 01010e6e617368696b2e6578616d706c65",
    "2200000001, 0102",
    "23, 0101",
    "2400000009, 0158",
    "25 00x7 1f, 01 02x32 fcd0fb0100",
    "260000003d, 013d074d6f726e696e670101fc20bf0200fcf0c60200fb60ea01010141 03x32",
    "27 00x8 01, 010204 03x32 00",
    "28, 0128026361",
    "290001, 0129010701010203040178",
    "2a 00x7 01, 010178",
    "2b00000001, 01020103",
    "2c000100000000, 012a",
    "2e00000001, 01017801782b",
    "2f00000001000201, 01 01x32 02 03x32 04 05x32 06",
    "3000000001000000010001, 0101 07x32 00010178036f707376",
    "3100000001, 0101",
    "3200000001, 010001010b43616e646964617465203100010141",
    "330000000100000001, 01014e0152",
    "34000000010001 00x7 ab, 010101410003322e352c7a0178",
    "350001, 01010450756e65",
    "3600000002, 010102010b43616e6469646174652032000141fb4e01 02x32 000082036f707301780184",
    "37000000020001, 0101c8fbe803fb8813fb8813fca0860100014001017801d2017801d001010101017901026d72017a44",
    "38000000020000000000000005, 01d00d4173686120616e642042616c750201010501010101017901026d72017a0178",
    "3900000041, 0101010101",
    "3a000000010001, 01000000000001000000",
    "3b0001, 0139 07x32",
    "3c0000000000000003, 0103014301310800010203040506070101c80000010204417368610442616c75c80100",
    "3d 07x32, 010143013101010101c8",
    "3e, 0101",
    "3f 00x7 4f, 014fc8036f70730e6368616e67652073697474696e672070617065722032763120666f72207369747469 \
     6e67203220696e20506f6f6e61000178030c506f6f6e613a207061706572033176310332763112706170 \
     6572203276313a2072656c6561736517323032332d31312d31352030333a34333a323020495354173139 \
     37302d30312d30312030353a33303a3030204953540861736b65642062790004417368610efbc3ebbad6 \
     55d4fe7e1cc37dba8e86b80236275a5ba70c6101ed8e63da91bf",
    "403ae7d805f6789a6402acb70ad4096a85a56bf6804eaf25c0493ac697548d30b5, 010179c8",
    "41 00x7 01, 0104",
    "42000000010001, 01 0163 0168 024131",
    "43000100000000, 014c",
    "4400000001, 01 027572 010173",
    "45000100000000, 014d",
    "46 05x32, 01 0101730102",
];

/// Of the tables that no golden command leaves a row in: an adoption under way, who was taken out of a sitting, and an irregularity.
const OTHER_ROWS: &[&str] = &[
    "56 000003e9, 01 fde9f58b102e49bb27",
    "59 00000001, 01 08 3a30 00x6",
    "5a 00000001 00x7 07, 01 01 02 0161 c8 01 014d",
    // The officers whose sign-ins turned strict mode on.
    "60, 01 02 01 02",
    // A portal from before the approvals, and what one person granted alone.
    "a7, 01 01 0175",
    "a8, 01 03 0001 01 07x32 020175",
    "a9 07x32, 01 0141",
    // A venue's reopenings.
    "7c 0001 00x7 03, 01 05 00",
    // What is retired in a district.
    "7d 0001, 01 0104 00 00 08 3a30 00x6 05 010405 00 00 00",
    // The revision of an owner's closed test.
    "7f 00x7 05 805a31dee1a2a0d3, 01 66",
    // A venue's amendments, a lost one, the venues of a change, and a start at two sites.
    "82 000003e8 0001 00x7 03, 01 000000 01 00x4 000000 02 00x4 05",
    "83 000003e8 0001 00x7 03, 01 000000 03 00x4",
    "84 000003e8 00x7 01, 01 01 010103",
    "85 000003e8 00000002, 01 01",
    "86 000003e8 00000002, 01 02 02",
    // A district's retired tests.
    "e0 0001, 01 05 c8 00",
];
