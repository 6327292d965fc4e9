//! Checks every row of the exported events.

use std::io::Read;

use anyhow::{Context, Result};
use protocol::ids::CandidateId;

use super::ledger::Ledger;
use crate::model::Model;

/// Returns the number of rows.
pub(crate) fn events(model: Model, table: impl Read) -> Result<u64> {
    let mut ledger = Ledger::new(model, model.answers(model.everybody()));
    let rows = each_row(
        table,
        ["event", "candidate", "seq", "item", "response"],
        |[event, id, seq, item, response]| {
            if event == b"answered" {
                let item = number(item)?;
                ledger.found(CandidateId(number(id)?), number(seq)?, |given| {
                    u32::from(given.item.0) == item && given.json().unwrap_or_default().as_bytes() == response
                });
            }
            Ok(())
        },
    )?;
    ledger.balance()?;
    Ok(rows)
}

/// Passes the named cells of each row to `check`, and counts the rows.
pub(super) fn each_row<const N: usize>(
    table: impl Read,
    names: [&str; N],
    mut check: impl FnMut([&[u8]; N]) -> Result<()>,
) -> Result<u64> {
    let mut reader = csv::ReaderBuilder::new()
        .buffer_capacity(1 << 18)
        .from_reader(table);
    let mut columns = [0; N];
    for (column, name) in columns.iter_mut().zip(names) {
        *column = reader
            .headers()?
            .iter()
            .position(|header| header == name)
            .with_context(|| format!("no column {name}"))?;
    }
    let (mut row, mut rows) = (csv::ByteRecord::new(), 0);
    while reader.read_byte_record(&mut row)? {
        rows += 1;
        check(columns.map(|column| &row[column])).with_context(|| format!("row {rows}, {row:?}"))?;
    }
    Ok(rows)
}

fn number(cell: &[u8]) -> Result<u32> {
    Ok(str::from_utf8(cell)?.parse()?)
}
