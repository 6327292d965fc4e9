//! Manual marking: its progress, exporting scripts to markers, and importing their marks. A script is one candidate's
//! response to one item. Markers see responses and items, but not whose script it is. Other markers' marks are shown
//! only to a moderator who must decide between them.

mod batches;
mod checking;
mod file;
mod history;
mod preview;
mod question;
mod scripts;
mod single;
mod taking;
mod withdrawing;

use std::{collections::BTreeSet, sync::Arc};

use ops_api::{
    KeyChange, MarkingRow, SetTolerance,
    mark::marks::{ChangeTolerance, GetMarkingStatus},
};
use papers::{
    AnswerKey, Key, Marks,
    manual::{Mark, Marking, is_same_person},
};
use protocol::ids::{ItemNo, SittingId};
use state::{Command, GivenMark, MARKERS, MarkerRole, ScriptId, ScriptMarks};

pub(crate) use self::{history::history, preview::preview};
use crate::{
    Caller, Handler, Remedy, Service, ServiceError,
    access::approvals::countersign,
    blocking,
    lookup::known_sitting,
    mark::{
        scripts::{ByHand, Script, Scripts},
        sitting_key,
    },
    query::policy_of,
};

/// Loads a sitting's scripts for the items that are marked by hand, according to its latest answer key.
async fn by_hand(service: &Service, sitting: SittingId) -> Result<Scripts, ServiceError> {
    let key = sitting_key::open(service, sitting, None)?;
    let attempts = Arc::new(service.centre.load_counted(sitting).await?);
    Ok(Scripts::new(&attempts, &service.cluster_key, &key))
}

fn not_by_hand(sitting: SittingId, item: ItemNo) -> ServiceError {
    ServiceError::conflict(format!(
        "question {item} of sitting {sitting} is not marked by hand"
    ))
    .remedy(Remedy::ListMarkedItems(sitting))
}

/// Returns the spelling under which `marker` has already marked the item, matched ignoring case and spacing. For a new
/// marker, returns the name with its spacing tidied. Under two spellings, one person would count as two markers who
/// agree.
fn known_as(service: &Service, sitting: SittingId, item: ItemNo, marker: &str) -> String {
    let names = marker_names(service, sitting, item);
    let same = || names.iter().find(|name| is_same_person(name, marker));
    let known = names.get(marker).or_else(same).cloned();
    known.unwrap_or_else(|| marker.split_whitespace().collect::<Vec<_>>().join(" "))
}

fn marker_names(service: &Service, sitting: SittingId, item: ItemNo) -> BTreeSet<String> {
    service.centre.read(|state| {
        let given = state
            .marked_scripts(sitting, item)
            .flat_map(|(_, held)| &held.given);
        let names: BTreeSet<&str> = given.map(|given| given.marker.as_str()).collect();
        names.into_iter().map(str::to_owned).collect()
    })
}

impl Handler for GetMarkingStatus {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let sitting = known_sitting(&service, self.sitting)?;
        if self.whole_test {
            return batches::progress(service, sitting, policy_of(self.count_late)).await;
        }
        let scripts = Arc::new(by_hand(&service, sitting).await?);
        let work = move || {
            let row = |(item, rules)| {
                let all = scripts.of(item, policy_of(self.count_late));
                marking_row(&service, (sitting, item), rules, &all)
            };
            scripts.items().map(row).collect()
        };
        blocking::run(work).await
    }
}

fn marking_row(
    service: &Service,
    (sitting, item): (SittingId, ItemNo),
    rules: &ByHand,
    scripts: &[Script],
) -> MarkingRow {
    let mut row = MarkingRow {
        item,
        max: rules.max.to_string(),
        tolerance: rules.tolerance.shown(rules.max).unwrap_or_default().to_string(),
        one_marker: rules.one_marker,
        scripts: scripts.len() as u32,
        new: 0,
        once: 0,
        agreed: 0,
        differing: 0,
        moderated: 0,
        outdated: 0,
        copies: Vec::new(),
    };
    let mut marked = 0;
    for script in scripts {
        let held = |state: &state::State| {
            let held = state.script_marks(sitting, item, script.id)?;
            (!held.given.is_empty()).then(|| rules.marking(held))
        };
        let standing = service.centre.read(held);
        marked += u32::from(standing.is_some());
        let count = match standing {
            None | Some(Marking::New) => &mut row.new,
            Some(Marking::Once) => &mut row.once,
            Some(Marking::Agreed(_)) => &mut row.agreed,
            Some(Marking::Differs) => &mut row.differing,
            Some(Marking::Moderated(_)) => &mut row.moderated,
        };
        *count += 1;
    }
    let held = service.centre.read(|state| {
        let scripts = state.marked_scripts(sitting, item);
        scripts.filter(|(_, held)| !held.given.is_empty()).count()
    });
    row.outdated = (held as u32).saturating_sub(marked);
    row
}

/// Sets how far two markers' marks for an item may differ.
impl Handler for ChangeTolerance {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let request = self.body;
        let sitting = known_sitting(&service, self.sitting)?;
        let scripts = by_hand(&service, sitting).await?;
        let item = request.item;
        let rules = scripts.item(item).ok_or_else(|| not_by_hand(sitting, item))?;
        let marks: Marks = request
            .tolerance
            .parse()
            .map_err(|error: qti::marks::NotMarks| ServiceError::bad_request(error.to_string()))?;
        let stored = Mark {
            marks,
            out_of: rules.max,
        }
        .to_string();
        let command = Command::SetTolerance {
            sitting,
            item,
            tolerance: stored.clone(),
        };
        countersign::propose(&service, &caller, command).await?;
        service
            .wait_until_applied(|state| (state.tolerance(sitting, item)? == stored).then_some(()))
            .await?;
        let tolerance = marks.to_string();
        Ok(SetTolerance { item, tolerance })
    }
}

/// Describes how a key correction rescales manual marks. Candidates can see what an item is worth, so this reveals
/// nothing about the key and is shown even while somebody may still sit.
pub(crate) fn scalings(before: &AnswerKey, after: &AnswerKey) -> Vec<KeyChange> {
    let by_hand = after
        .items
        .iter()
        .filter(|(_, item)| matches!(item.key, Key::ByHand));
    let scalings = by_hand.filter_map(|(no, item)| {
        let (old, new) = (before.items.get(no)?.marks, item.marks);
        let effect = if old == Marks::ZERO {
            "marks given out of 0 do not count, and must be given again".to_owned()
        } else {
            format!(
                "the tolerance and all marks given so far are scaled: {old} of {old} becomes {new} of {new}"
            )
        };
        (old != new).then(|| KeyChange {
            what: format!("marks by people for question {no}"),
            question: String::new(),
            before: format!("out of {old}"),
            after: format!("out of {new}; {effect}"),
        })
    });
    scalings.collect()
}

/// Returns whether `marker` may give or change a mark for a script, in this `role`.
fn is_open_to(held: Option<&ScriptMarks>, marker: &str, role: MarkerRole, rules: &ByHand) -> bool {
    match (role, held) {
        (MarkerRole::Marker, None) => true,
        (MarkerRole::Moderator, None) => false,
        (_, Some(held)) if rules.is_decided_by_another(held, marker) => false,
        (MarkerRole::Marker, Some(held)) => {
            let markers = held.markers();
            let is_own = markers.iter().any(|given| given.marker == marker);
            held.moderation().is_none() && (is_own || markers.len() < MARKERS)
        }
        (MarkerRole::Moderator, Some(held)) => {
            let is_own = held.markers().iter().any(|given| given.marker == marker);
            !is_own && matches!(rules.marking(held), Marking::Differs | Marking::Moderated(_))
        }
    }
}

/// Returns the earlier marks that a new mark by this person would supersede, oldest first: a marker's own marks, or
/// those of all moderators.
fn predecessors<'a>(
    given: impl IntoIterator<Item = &'a GivenMark>,
    marker: &str,
    role: MarkerRole,
) -> Vec<&'a GivenMark> {
    let is_in_line =
        |given: &&GivenMark| given.role == role && (role == MarkerRole::Moderator || given.marker == marker);
    given.into_iter().filter(is_in_line).collect()
}

/// Returns a script's revision: how many marks this marker (or, for a moderator, any moderator) has ever given it,
/// including withdrawn ones. An exported file carries this number, so an import can detect that the file is older than
/// a mark. It reveals nothing about the other marker.
fn revision(
    state: &state::State,
    (sitting, item, script): (SittingId, ItemNo, ScriptId),
    marker: &str,
    role: MarkerRole,
) -> usize {
    let held = state.script_marks(sitting, item, script).into_iter();
    let withdrawn = state.withdrawn_marks(sitting, item, script).iter();
    let all = held
        .flat_map(|held| &held.given)
        .chain(withdrawn.map(|one| &one.given));
    predecessors(all, marker, role).len()
}
