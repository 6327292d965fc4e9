//! Compares a file with a programme's list.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use exams::fold;
use ops_api::programmes::list::{ChangedPeople, ChangedPerson, ChangedValue, ListChanges, ListedDistrict};
use state::programme_lists::{Member, StagedMember};

use super::{export::Names, file::ListFile, warnings};

/// How many people of each kind of change are named.
const NAMED_MAX: usize = 20;

pub(super) struct Difference {
    pub(super) reply: ListChanges,
    /// The members who change, as they are afterwards.
    pub(super) rows: Vec<StagedMember>,
}

impl Difference {
    /// `held` has all whom the list has ever named.
    pub(super) fn new(file: ListFile, held: &[Member], mut names: Names) -> Self {
        let current: BTreeSet<_> = held
            .iter()
            .filter(|one| !one.is_removed)
            .filter_map(|one| one.group.trainer)
            .collect();
        let known = file.trainers.iter().filter(|(id, _)| !current.contains(id));
        let new_trainers: BTreeSet<_> = file
            .people
            .iter()
            .map(|one| &one.new_trainer)
            .filter(|name| !name.is_empty())
            .collect();
        let mut reply = ListChanges {
            people: file.people.len(),
            districts: districts(&file.people, &names),
            new_trainers: new_trainers.into_iter().cloned().collect(),
            known_trainers: known.map(|(_, name)| name.clone()).collect(),
            notes: file.notes,
            ..ListChanges::default()
        };
        names.trainers.extend(file.trainers);
        let mut unlisted: HashMap<_, _> = held.iter().map(|one| (fold(&one.row.id), one)).collect();
        let mut changes = Vec::new();
        for mut new in file.people {
            let old = unlisted.remove(&fold(&new.member.row.id));
            if let Some(old) = old.filter(|_| !file.has_extra_time) {
                new.member.extra_time = old.extra_time;
            }
            let kind = match old {
                None => &mut reply.added,
                Some(old) if old.is_removed => &mut reply.returning,
                Some(old) if old.group != new.member.group || !new.new_trainer.is_empty() => &mut reply.moved,
                Some(old) if *old != new.member => &mut reply.corrected,
                Some(_) => {
                    reply.unchanged += 1;
                    continue;
                }
            };
            count(kind, old, &new, &names);
            changes.push((old, new));
        }
        for old in held
            .iter()
            .filter(|one| !one.is_removed && unlisted.contains_key(&fold(&one.row.id)))
        {
            let new = StagedMember {
                member: Member {
                    is_removed: true,
                    ..old.clone()
                },
                new_trainer: String::new(),
            };
            count(&mut reply.removed, Some(old), &new, &names);
            changes.push((Some(old), new));
        }
        reply.warnings = warnings::about(&reply, &changes, &names);
        let rows = changes.into_iter().map(|(_, new)| new).collect();
        Self { reply, rows }
    }
}

fn count(kind: &mut ChangedPeople, old: Option<&Member>, new: &StagedMember, names: &Names) {
    kind.count += 1;
    if kind.first.len() >= NAMED_MAX {
        return;
    }
    let after = names.cells(&new.member, &new.new_trainer);
    let before = old.map_or_else(|| after.clone(), |old| names.cells(old, ""));
    let cell = |cells: &[(&str, String)], header: &str| {
        cells
            .iter()
            .find(|(own, _)| *own == header)
            .map_or_default(|(_, cell)| cell.clone())
    };
    let mut seen = BTreeSet::new();
    let headers = after.iter().chain(&before).map(|(header, _)| *header);
    let values = headers
        .filter(|header| seen.insert(*header))
        .map(|header| ChangedValue {
            column: header.to_owned(),
            old: cell(&before, header),
            new: cell(&after, header),
        });
    let group = ["District", "Trainer", "Batch"].map(|header| cell(&after, header));
    kind.first.push(ChangedPerson {
        id: new.member.row.id.clone(),
        name: new.member.name.clone(),
        group: group
            .into_iter()
            .filter(|part| !part.is_empty())
            .collect::<Vec<_>>()
            .join(", "),
        values: values.filter(|value| value.old != value.new).collect(),
    });
}

fn districts(people: &[StagedMember], names: &Names) -> Vec<ListedDistrict> {
    let mut all = BTreeMap::<_, (usize, BTreeSet<_>, BTreeSet<_>)>::new();
    for StagedMember { member, new_trainer } in people {
        let (people, trainers, groups) = all.entry(names.district(member.group.district)).or_default();
        let trainer = (member.group.trainer, new_trainer);
        *people += 1;
        trainers.extend((trainer.0.is_some() || !new_trainer.is_empty()).then_some(trainer));
        groups.insert((trainer, &member.group.batch));
    }
    let rows = all
        .into_iter()
        .map(|(name, (people, trainers, groups))| ListedDistrict {
            name: name.to_owned(),
            people,
            trainers: trainers.len(),
            groups: groups.len(),
        });
    rows.collect()
}
