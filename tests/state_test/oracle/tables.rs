//! Checks every row of the exported tables and of the merit list.

use std::{fs::File, io::Read, path::Path};

use anyhow::{Context, Result, ensure};
use protocol::ids::CandidateId;

use super::ledger::Ledger;
use crate::model::{Model, QUESTIONS};

/// The folder of `result export --dir`. Returns the number of rows.
pub(crate) fn export(model: Model, folder: &Path) -> Result<u64> {
    ensure!(
        folder.join("manifest.json").exists(),
        "the export has no manifest"
    );
    let open = |name| File::open(folder.join(name)).context(name);
    let control = Model {
        seed: !model.seed,
        ..model
    };
    ensure!(
        results(control, open("results.csv")?).is_err(),
        "the oracle takes these results for another seed's too"
    );
    std::thread::scope(|scope| {
        let events = scope.spawn(|| events(model, open("events.csv")?).context("events.csv"));
        let rows = results(model, open("results.csv")?).context("results.csv")?
            + responses(model, open("responses.csv")?).context("responses.csv")?;
        Ok(rows + events.join().ok().context("the check of events.csv panicked")??)
    })
}

pub(crate) fn results(model: Model, table: impl Read) -> Result<u64> {
    let mut expected = model.everybody().map(|index| model.candidate(index));
    let rows = each_row(
        table,
        ["candidate", "total", "max", "omitted", "digest"],
        |[id, total, max, omitted, digest]| {
            let candidate = expected.next().context("a row too many")?;
            let sheet = candidate.sheet();
            ensure!(number(id)? == candidate.id().0);
            ensure!(number(total)? == sheet.total());
            ensure!(number(max)? == QUESTIONS);
            ensure!(number(omitted)? == QUESTIONS - sheet.answered());
            ensure!(digest == sheet.digest().to_string().as_bytes());
            Ok(())
        },
    )?;
    ensure!(expected.next().is_none(), "it ends after {rows} rows");
    Ok(rows)
}

fn responses(model: Model, table: impl Read) -> Result<u64> {
    let candidates = model.everybody().map(|index| model.candidate(index));
    let mut expected =
        candidates.flat_map(|candidate| candidate.sheet().0.map(|answer| (candidate.id(), answer)));
    let rows = each_row(
        table,
        ["candidate", "item", "marks", "response"],
        |[id, item, marks, response]| {
            let (candidate, answer) = expected.next().context("a row too many")?;
            ensure!(number(id)? == candidate.0);
            ensure!(number(item)? == u32::from(answer.item.0));
            ensure!(number(marks)? == u32::from(answer.is_right()));
            ensure!(response == answer.json().unwrap_or_default().as_bytes());
            Ok(())
        },
    )?;
    ensure!(expected.next().is_none(), "it ends after {rows} rows");
    Ok(rows)
}

fn events(model: Model, table: impl Read) -> Result<u64> {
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

/// Everybody is on it once, with their total, and ranks behind all who have more and before all who have less.
pub(crate) fn merit_list(model: Model, table: impl Read) -> Result<u64> {
    let mut sorted: Vec<u32> = model
        .everybody()
        .map(|index| model.candidate(index).sheet().total())
        .collect();
    let mut unlisted: Vec<Option<u32>> = sorted.iter().copied().map(Some).collect();
    sorted.sort_unstable_by(|one, other| other.cmp(one));
    let rows = each_row(
        table,
        ["candidate", "total", "rank", "at_most"],
        |[id, total, rank, at_most]| {
            let candidate = model
                .find(CandidateId(number(id)?))
                .context("nobody sat under this number")?;
            let expected = unlisted[candidate.index as usize]
                .take()
                .context("listed twice")?;
            let better = sorted.partition_point(|other| *other > expected);
            let ranks = better + 1..=sorted.partition_point(|other| *other >= expected);
            ensure!(number(total)? == expected);
            ensure!(
                ranks.contains(&(number(rank)? as usize)),
                "the rank is not in {ranks:?}"
            );
            ensure!(number(at_most)? as usize == sorted.len() - better);
            Ok(())
        },
    )?;
    ensure!(rows == sorted.len() as u64, "it ends after {rows} rows");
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
