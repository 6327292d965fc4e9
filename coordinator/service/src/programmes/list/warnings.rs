//! Finds the changes that suggest a wrong or damaged file. Each could also be meant, so none refuses it.

use std::collections::{BTreeSet, HashMap, HashSet};

use ops_api::programmes::list::ListChanges;
use papers::plural::counted;
use protocol::{ids::CandidateId, time::Instant, wording::first_few};
use state::{
    State,
    examiners::ExaminerId,
    programme_lists::{Member, StagedMember},
};

use super::export::Names;

/// How many cases a warning names.
const NAMED_MAX: usize = 5;
/// The number of removed people that counts as many, however long the list is.
const MANY_REMOVED: usize = 200;

/// A member before and after an import. A new one has no old row.
type Change<'a> = (Option<&'a Member>, StagedMember);

pub(super) fn about(found: &ListChanges, changes: &[Change<'_>], names: &Names) -> Vec<String> {
    let removed = changes
        .iter()
        .map(|(_, new)| &new.member)
        .filter(|one| one.is_removed);
    let mut emptied: BTreeSet<_> = removed.map(|one| names.district(one.group.district)).collect();
    emptied.retain(|name| found.districts.iter().all(|own| own.name != *name));
    let has_lost_trainer = |(old, new): &&Change<'_>| {
        old.is_some_and(|old| old.group.trainer.is_some())
            && new.member.group.trainer.is_none()
            && new.new_trainer.is_empty()
    };
    let without_trainer = changes
        .iter()
        .filter(has_lost_trainer)
        .map(|(_, new)| new.member.name.clone());
    let all = [
        many_removed(found),
        naming(
            "The file has nobody in these districts, whose people are all removed",
            emptied.into_iter().map(str::to_owned),
            "A file replaces the whole list, so it must have every district.",
        ),
        naming(
            "These IDs get a different person's name",
            renamed(changes),
            "Whoever has an ID gets its slip and its marks. Check that no column was sorted or shifted by itself.",
        ),
        naming(
            "These people are removed, and the same name is added with another ID",
            renumbered(changes),
            "A new ID is a new person, with a new slip and without the old marks.",
        ),
        naming(
            "These people lose their trainer",
            without_trainer,
            "Check the column `Trainer`.",
        ),
        naming(
            "These trainers have an account already, which gets their groups' slips and marks",
            found.known_trainers.iter().cloned(),
            "If that account is a namesake's, write your trainer's name differently, for example with an initial.",
        ),
    ];
    all.into_iter().flatten().collect()
}

/// Names the people whom `rows` move or remove, but who stay in a test that has opened and is not closed.
pub(super) fn staying(
    state: &State,
    programme: ExaminerId,
    rows: &[StagedMember],
    now: Instant,
) -> Option<String> {
    let open = state
        .rounds(programme)
        .flat_map(|(round, _)| state.tests_of_round(programme, round))
        .filter(|exam| state.editions(*exam).next().is_none() && state.has_opened(*exam, now));
    let people = open.flat_map(|exam| {
        let all = state.registered_after(exam, CandidateId(0));
        all.filter(move |id| !state.has_left_test(exam, *id))
    });
    let people: BTreeSet<_> = people.collect();
    let names = rows.iter().filter_map(|new| {
        let (id, old) = state.member_with_id(programme, &new.member.row.id)?;
        let leaves = new.member.is_removed || old.group != new.member.group || !new.new_trainer.is_empty();
        (leaves && people.contains(&id)).then(|| old.name.clone())
    });
    naming(
        "These people stay in a test that has opened",
        names,
        "They sit that round with their old group, and get no other test in it.",
    )
}

fn naming(what: &str, cases: impl Iterator<Item = String>, advice: &str) -> Option<String> {
    let cases = first_few(cases, NAMED_MAX);
    (!cases.is_empty()).then(|| format!("{what}: {cases}. {advice}"))
}

fn many_removed(found: &ListChanges) -> Option<String> {
    let removed = found.removed.count;
    let listed = removed + found.moved.count + found.corrected.count + found.unchanged;
    (removed * 2 > listed || removed >= (listed / 10).clamp(5, MANY_REMOVED)).then(|| {
        format!(
            "This removes {removed} of the list's {}. A file replaces the whole list, so it must also have everybody who stays.",
            counted(listed, "person", "people")
        )
    })
}

/// Names the IDs whose new name shares no word with the old one, or was that of another ID which loses it. The second
/// rule finds a shifted column in a list that is sorted by surname.
fn renamed(changes: &[Change<'_>]) -> impl Iterator<Item = String> {
    let words = |name: &str| -> BTreeSet<String> {
        let all = name
            .split([' ', '.', ','])
            .filter(|word| word.chars().count() > 1);
        all.map(str::to_lowercase).collect()
    };
    let pairs = changes
        .iter()
        .filter_map(|(old, new)| Some(((*old)?, &new.member)));
    let differs = |(old, new): &(&Member, &Member)| old.name.to_lowercase() != new.name.to_lowercase();
    let lost = pairs.clone().filter(|pair| pair.1.is_removed || differs(pair));
    let lost: HashSet<_> = lost.map(|(old, _)| old.name.to_lowercase()).collect();
    pairs
        .filter(differs)
        .filter(move |(old, new)| {
            words(&old.name).is_disjoint(&words(&new.name)) || lost.contains(&new.name.to_lowercase())
        })
        .map(|(old, new)| format!("{} ({} → {})", new.row.id, old.name, new.name))
}

fn renumbered(changes: &[Change<'_>]) -> impl Iterator<Item = String> {
    let key = |one: &Member| (one.name.to_lowercase(), one.group.district);
    let removed = changes
        .iter()
        .map(|(_, new)| &new.member)
        .filter(|one| one.is_removed);
    let removed: HashMap<_, _> = removed.map(|one| (key(one), &one.row.id)).collect();
    let added = changes
        .iter()
        .filter(|(old, _)| old.is_none())
        .map(|(_, new)| &new.member);
    added.filter_map(move |one| {
        Some(format!(
            "{} ({} → {})",
            one.name,
            removed.get(&key(one))?,
            one.row.id
        ))
    })
}
