//! Withdraws an import of marks. The marker's marks no longer count, and another marker can take their place. They
//! remain in the history, with the reason.

use std::collections::BTreeMap;

use ops_api::{ChangedMark, MarksWithdrawn, mark::marks::WithdrawMarks};
use papers::manual::Mark;
use protocol::{
    ids::{ItemNo, SittingId},
    time::Instant,
};
use state::{Command, GivenMark, Outcome, ScriptId, ScriptMarks, bounds::MARKS_PER_COMMAND_MAX};

use super::{by_hand, file, known_as, marker_names, not_by_hand, predecessors};
use crate::{
    Caller, Handler, Service, ServiceError, access::approvals::countersign, lookup::known_sitting,
    mark::scripts::ByHand,
};

/// The marks to withdraw, as read from the imported file. `None` selects all of the marker's marks.
type Selection = Option<BTreeMap<ScriptId, Mark>>;

impl Handler for WithdrawMarks {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (sitting, item) = (known_sitting(&service, self.sitting)?, self.item);
        let scripts = by_hand(&service, sitting).await?;
        let rules = scripts.item(item).ok_or_else(|| not_by_hand(sitting, item))?;
        let selection = (!self.all)
            .then(|| marks_of_file(&self.body.0, (sitting, item), rules))
            .transpose()?;
        let mut done = MarksWithdrawn {
            marker: known_as(&service, sitting, item, &self.marker),
            ..MarksWithdrawn::default()
        };
        let mut marks: Vec<(ScriptId, Instant)> = Vec::new();
        service.centre.read(|state| {
            for (script, held) in state.marked_scripts(sitting, item) {
                let selected = select(&selection, rules, (script, held), &done.marker);
                marks.extend(selected.iter().map(|given| (script, given.at)));
                done.changed
                    .extend(restored(rules, (item, script), held, &selected));
            }
        });
        if marks.is_empty() {
            let which = if self.all {
                "no mark"
            } else {
                "no mark of this file"
            };
            let names = Vec::from_iter(marker_names(&service, sitting, item));
            let names = if names.is_empty() {
                "nobody".to_owned()
            } else {
                names.join(", ")
            };
            return Err(ServiceError::conflict(format!(
                "{which} stands under the name {}, so nothing was withdrawn; question {item} of sitting {sitting} has marks of {names}",
                done.marker
            )));
        }
        let command = |some: &[(ScriptId, Instant)]| Command::WithdrawMarks {
            sitting,
            item,
            marker: done.marker.clone(),
            reason: self.reason.clone(),
            marks: some.to_vec(),
        };
        let commands: Vec<_> = marks.chunks(MARKS_PER_COMMAND_MAX).map(command).collect();
        if countersign::request_all(&service, &caller, commands.clone()).await? {
            done.withdrawn = marks.len() as u64;
            return Ok(done);
        }
        for (command, some) in commands.into_iter().zip(marks.chunks(MARKS_PER_COMMAND_MAX)) {
            let (withdrawn, moderations) =
                propose(&service, &caller, command, (sitting, item), &done.marker, some).await?;
            done.withdrawn += withdrawn;
            done.moderations += moderations;
        }
        Ok(done)
    }
}

fn marks_of_file(
    bytes: &[u8],
    (sitting, item): (SittingId, ItemNo),
    rules: &ByHand,
) -> Result<BTreeMap<ScriptId, Mark>, ServiceError> {
    let file = file::read(bytes)?;
    file::refuse(file.errors)?;
    let lines = file.lines.get(&sitting).and_then(|items| items.get(&item));
    let lines = lines.into_iter().flatten();
    Ok(lines.map(|line| (line.script, line.mark(rules))).collect())
}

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

/// If withdrawing `selected` makes an earlier mark count again, returns that change of mark.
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
    service: &Service,
    caller: &Caller,
    command: Command,
    (sitting, item): (SittingId, ItemNo),
    marker: &str,
    marks: &[(ScriptId, Instant)],
) -> Result<(u64, u64), ServiceError> {
    let Outcome::MarksWithdrawn {
        withdrawn,
        moderations,
        ..
    } = service.propose(caller, command).await?
    else {
        return Err(ServiceError::fault("withdrawing marks gave an unexpected answer"));
    };
    // Wait, so that the caller's next request to this coordinator sees the withdrawal.
    if let Some((script, at)) = marks.last() {
        let is_it = |given: &GivenMark| given.marker == marker && given.at == *at;
        service
            .wait_until_applied(|state| {
                let withdrawn = state.withdrawn_marks(sitting, item, *script);
                withdrawn.iter().any(|one| is_it(&one.given)).then_some(())
            })
            .await?;
    }
    Ok((withdrawn.into(), moderations.into()))
}
