//! Withdrawing an import: marks that stand under a name count no more, and the place is free for another marker. The
//! marks stay in the history with the reason.

use std::collections::BTreeMap;

use axum::extract::{Path, State};
use ops_api::{ChangedMark, MarksWithdrawn};
use papers::manual::Mark;
use protocol::{
    ids::{ItemNo, SittingId},
    time::Instant,
};
use serde::Deserialize;
use state::{Command, GivenMark, Outcome, ScriptId, ScriptMarks, bounds::MARKS_PER_COMMAND_MAX};

use super::{by_hand, file, item_number, known_as, marker_names, not_by_hand, predecessors};
use crate::{
    scoring::scripts::ByHand,
    service::{
        Api,
        extract::{Query, Upload, known_sitting},
        problem::Problem,
    },
};

#[derive(Debug, Deserialize)]
pub(in crate::service) struct WithdrawQuery {
    marker: String,
    reason: String,
    /// Every mark under the name, instead of those of a file.
    #[serde(default)]
    all: bool,
}

/// The marks of the file whose import is withdrawn; `None` stands for every mark under the name.
type Selection = Option<BTreeMap<ScriptId, Mark>>;

pub(in crate::service) async fn withdraw(
    State(api): State<Api>,
    Path((sitting, item)): Path<(String, String)>,
    Query(query): Query<WithdrawQuery>,
    upload: Upload,
) -> Result<axum::Json<MarksWithdrawn>, Problem> {
    let (sitting, item) = (known_sitting(&api, &sitting)?, item_number(&item)?);
    let scripts = by_hand(&api, sitting).await?;
    let rules = scripts.item(item).ok_or_else(|| not_by_hand(sitting, item))?;
    let selection = (!query.all)
        .then(|| marks_of_file(&upload.bytes, (sitting, item), rules))
        .transpose()?;
    let mut done = MarksWithdrawn {
        marker: known_as(&api, sitting, item, &query.marker),
        ..MarksWithdrawn::default()
    };
    let mut marks: Vec<(ScriptId, Instant)> = Vec::new();
    api.centre.read(|state| {
        for (script, held) in state.marked_scripts(sitting, item) {
            let selected = select(&selection, rules, (script, held), &done.marker);
            marks.extend(selected.iter().map(|given| (script, given.at)));
            done.changed
                .extend(restored(rules, (item, script), held, &selected));
        }
    });
    if marks.is_empty() {
        let which = if query.all {
            "no mark"
        } else {
            "no mark of this file"
        };
        let names = Vec::from_iter(marker_names(&api, sitting, item));
        let names = if names.is_empty() {
            "nobody".to_owned()
        } else {
            names.join(", ")
        };
        return Err(Problem::conflict(format!(
            "{which} stands under the name {}, so nothing was withdrawn; item {item} of sitting {sitting} has marks of {names}",
            done.marker
        )));
    }
    for some in marks.chunks(MARKS_PER_COMMAND_MAX) {
        let (withdrawn, moderations) =
            propose(&api, (sitting, item), &done.marker, &query.reason, some).await?;
        done.withdrawn += withdrawn;
        done.moderations += moderations;
    }
    Ok(axum::Json(done))
}

fn marks_of_file(
    bytes: &[u8],
    (sitting, item): (SittingId, ItemNo),
    rules: &ByHand,
) -> Result<BTreeMap<ScriptId, Mark>, Problem> {
    let file = file::read(bytes)?;
    file::refuse(file.errors)?;
    let lines = file.lines.get(&sitting).and_then(|items| items.get(&item));
    let lines = lines.into_iter().flatten();
    Ok(lines.map(|line| (line.script, line.mark(rules))).collect())
}

/// The marks of one script that are to be withdrawn.
fn select<'a>(
    selection: &Selection,
    rules: &ByHand,
    (script, held): (ScriptId, &'a ScriptMarks),
    marker: &str,
) -> Vec<&'a GivenMark> {
    let mut own = held.given.iter().filter(|given| given.marker == marker);
    let Some(of_file) = selection else {
        return own.collect();
    };
    let is_of_file = |given: &&GivenMark| {
        let both = rules.mark(given).zip(of_file.get(&script));
        both.is_some_and(|(held, mark)| held.is_repeated_by(*mark))
    };
    own.rfind(is_of_file).into_iter().collect()
}

/// The earlier mark that counts again once these are withdrawn.
fn restored(
    rules: &ByHand,
    (item, script): (ItemNo, ScriptId),
    held: &ScriptMarks,
    selected: &[&GivenMark],
) -> Option<ChangedMark> {
    let one = selected.first()?;
    let given = predecessors(&held.given, &one.marker, one.role);
    let from = given.last().filter(|latest| selected.contains(latest))?;
    let to = given.iter().rfind(|given| !selected.contains(given))?;
    Some(ChangedMark {
        item,
        script: script.to_string(),
        from: rules.shown(rules.mark(from)),
        to: rules.shown(rules.mark(to)),
    })
}

async fn propose(
    api: &Api,
    (sitting, item): (SittingId, ItemNo),
    marker: &str,
    reason: &str,
    marks: &[(ScriptId, Instant)],
) -> Result<(u64, u64), Problem> {
    let command = Command::WithdrawMarks {
        sitting,
        item,
        marker: marker.to_owned(),
        reason: reason.to_owned(),
        marks: marks.to_vec(),
    };
    let Outcome::MarksWithdrawn {
        withdrawn,
        moderations,
        ..
    } = api.propose(command).await?
    else {
        return Err(Problem::fault("withdrawing marks gave an unexpected answer"));
    };
    // The caller's next question to this coordinator must see it.
    if let Some((script, at)) = marks.last() {
        let is_it = |given: &GivenMark| given.marker == marker && given.at == *at;
        api.wait_until_applied(|state| {
            let withdrawn = state.withdrawn_marks(sitting, item, *script);
            withdrawn.iter().any(|one| is_it(&one.given)).then_some(())
        })
        .await?;
    }
    Ok((withdrawn.into(), moderations.into()))
}
