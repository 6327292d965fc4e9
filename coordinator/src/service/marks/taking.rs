//! Marks that come back from a marker: the whole file is checked first, and with one line at fault nothing is taken.

use std::collections::BTreeMap;

use axum::extract::State;
use ops_api::MarksTaken;
use protocol::{
    ids::{ItemNo, SittingId},
    merge::LatePolicy,
};
use serde::Deserialize;
use state::{Command, NewMark, Outcome, bounds::MARKS_PER_COMMAND_MAX};

use super::{
    by_hand,
    checking::{Checked, Import},
    file::{self, Line},
    known_as, not_by_hand,
};
use crate::{
    scoring::scripts,
    service::{
        Api,
        extract::{Query, Upload, unknown_sitting},
        long,
        problem::Problem,
    },
};

#[derive(Debug, Clone, Deserialize)]
pub(in crate::service) struct TakeQuery {
    marker: String,
    #[serde(default)]
    moderate: bool,
    #[serde(default)]
    overwrite: bool,
}

pub(in crate::service) async fn take(
    State(api): State<Api>,
    Query(query): Query<TakeQuery>,
    upload: Upload,
) -> Result<axum::Json<MarksTaken>, Problem> {
    let mut file = file::read(&upload.bytes)?;
    let mut items = Vec::new();
    for (sitting, lines) in file.lines {
        items.extend(check(&api, sitting, lines, query.clone()).await?);
    }
    for (_, checked) in &mut items {
        file.errors.append(&mut checked.errors);
    }
    file::refuse(file.errors)?;
    let mut taken = MarksTaken {
        empty: file.empty,
        ..MarksTaken::default()
    };
    for (import, checked) in items {
        for some in checked.marks.chunks(MARKS_PER_COMMAND_MAX) {
            let (new, same) = propose(&api, &import, some).await?;
            taken.taken += new;
            taken.unchanged += same;
        }
        taken.changed.extend(checked.changed);
        taken.warnings.extend(checked.warnings);
    }
    Ok(axum::Json(taken))
}

/// Checks the lines of one sitting, item by item.
async fn check(
    api: &Api,
    sitting: SittingId,
    lines: BTreeMap<ItemNo, Vec<Line>>,
    query: TakeQuery,
) -> Result<Vec<(Import, Checked)>, Problem> {
    if api.centre.read(|state| state.sitting(sitting).is_none()) {
        return Err(unknown_sitting(sitting));
    }
    let scripts = by_hand(api, sitting).await?;
    let api = api.clone();
    let of_item = move |(item, lines): (ItemNo, Vec<Line>)| {
        let rules = scripts.item(item).ok_or_else(|| not_by_hand(sitting, item))?;
        let policies = [LatePolicy::InTimeOnly, LatePolicy::CountLate].into_iter();
        let known = policies.flat_map(|policy| scripts.of(item, policy));
        let import = Import {
            sitting,
            item,
            rules: rules.clone(),
            known: known.map(|script| script.id).collect(),
            marker: known_as(&api, sitting, item, &query.marker),
            role: scripts::role(query.moderate),
            may_overwrite: query.overwrite,
        };
        let checked = import.check(&api.centre, &lines);
        Ok((import, checked))
    };
    long::work(move || lines.into_iter().map(of_item).collect()).await?
}

async fn propose(api: &Api, import: &Import, marks: &[NewMark]) -> Result<(u64, u64), Problem> {
    let Import {
        sitting, item, role, ..
    } = *import;
    let command = Command::AssignMarks {
        sitting,
        item,
        marker: import.marker.clone(),
        role,
        marks: marks.to_vec(),
    };
    // The audit names who marked, not only that it came through this API.
    let by = format!("marker {}", import.marker);
    let Outcome::Marks { taken, unchanged } = api.centre.propose(&by, command).await? else {
        return Err(Problem::fault("taking marks gave an unexpected answer"));
    };
    // The caller's next question to this coordinator must see it.
    if let Some(last) = marks.last() {
        api.wait_until_applied(|state| {
            let held = state.script_marks(sitting, item, last.script)?;
            (held.by(&import.marker, role)?.marks == last.marks).then_some(())
        })
        .await?;
    }
    Ok((taken.into(), unchanged.into()))
}
