//! `parikshactl result versions` and `compare`.

use ops_api::{ChangedItem, ChangedRow, ScoreSetRow, mark::stored_scores::CompareScores};
use papers::plural::{counted, form};
use protocol::ids::SittingId;

use super::{
    sets::{self, list, select},
    warnings,
};
use crate::{
    client::{self, Client},
    failure::Failure,
    output::{Output, table},
    times,
};

pub(super) async fn versions(sitting: SittingId, client: &Client, output: &Output) -> Result<(), Failure> {
    let rows = list(sitting, client).await?;
    output.show(&rows, |rows| {
        let header = [
            "answer key",
            "policy",
            "finished",
            "candidates",
            "stands",
            "out of date",
        ];
        let row = |row: &ScoreSetRow| {
            vec![
                row.key_version.to_string(),
                row.policy.clone(),
                row.finished.map_or_else(|| "not yet".to_owned(), times::shown),
                row.rows.to_string(),
                if row.stands { "yes" } else { "" }.to_owned(),
                if sets::warnings(row).iter().any(|warning| warning.outdated) {
                    "yes"
                } else {
                    ""
                }
                .to_owned(),
            ]
        };
        table(&header, rows.iter().map(row))
    })?;
    if let Some(current) = select(&rows, None) {
        warnings::about(sitting, current, &rows, output);
    }
    Ok(())
}

/// Streams the candidates whose marks differ between the key versions `from` and `to`, printing each line as it
/// arrives.
pub(super) async fn compare(
    sitting: SittingId,
    (from, to): (u16, u16),
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let request = CompareScores {
        sitting,
        from,
        to,
        count_late: None,
    };
    let mut response = output.spin("comparing", client.download(request)).await?;
    let (mut rest, mut changed) = (Vec::new(), 0u64);
    while let Some(piece) = client::piece(&mut response).await? {
        rest.extend_from_slice(&piece);
        while let Some(end) = rest.iter().position(|byte| *byte == b'\n') {
            let line: Vec<u8> = rest.drain(..=end).collect();
            changed += 1;
            if output.is_json() {
                output.data(&line)?;
            } else {
                let row = serde_json::from_slice(&line).map_err(|error| Failure::Other(error.to_string()))?;
                output.data(sentence(&row).as_bytes())?;
            }
        }
    }
    output.note(&format!(
        "{} of sitting {sitting} {} other marks by answer key version {to} than by {from}",
        counted(changed, "candidate", "candidates"),
        form(changed, "has", "have")
    ));
    let all = list(sitting, client).await?;
    if let (Some(before), Some(after)) = (select(&all, Some(from)), select(&all, Some(to))) {
        if before.policy != after.policy {
            output.warn(&format!(
                "late answers make differences too: version {from} was scored {}, and version {to} {}",
                before.policy, after.policy
            ));
        }
        warnings::about(sitting, after, &all, output);
    }
    Ok(())
}

fn sentence(row: &ChangedRow) -> String {
    let shown = |marks: &Option<String>| marks.clone().unwrap_or_else(|| "none".to_owned());
    let item = |item: &ChangedItem| {
        format!(
            "question {} {} -> {}",
            item.item,
            shown(&item.from),
            shown(&item.to)
        )
    };
    let items: Vec<String> = row.items.iter().map(item).collect();
    let difference = match &row.difference {
        Some(less) if less.starts_with('-') => format!(" ({less})"),
        Some(more) => format!(" (+{more})"),
        None => String::new(),
    };
    let roll = if row.roll.is_empty() {
        String::new()
    } else {
        format!(" {}", row.roll)
    };
    format!(
        "{}{roll}: {} -> {}{difference}: {}\n",
        row.candidate,
        shown(&row.from),
        shown(&row.to),
        items.join(", ")
    )
}
