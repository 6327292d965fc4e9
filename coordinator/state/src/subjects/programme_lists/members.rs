//! Writes a list's members, and keeps its size, its revision and its trainers in step with them.

use std::collections::{BTreeMap, BTreeSet};

use exams::fold;
use protocol::{
    ids::{CandidateId, DistrictId},
    time::Instant,
};

use super::{ListHead, ListImport, MEMBERS_MAX, Member, StagedMember};
use crate::{
    model::{
        bounds::count_within,
        effects::{Changes, Outcome},
        rejection::Rejection,
    },
    rules::Rules,
    state::State,
    storage::row::Number,
    subjects::{exam::ExamCommand, examiner_id::ExaminerId},
};

/// The maximum number of people that one list has ever named. An import reads them all.
const FORMER_MEMBERS_MAX: usize = 5 * MEMBERS_MAX;
/// The maximum number of people that all lists have ever named.
const ALL_MEMBERS_MAX: usize = 50 * MEMBERS_MAX;
/// The maximum number of imports that added somebody. Each keeps its range of numbers in memory.
const RANGES_MAX: usize = 500_000;

impl State {
    /// Checks that a list has room for a difference, and that its districts and trainers are the programme's. `rows` have
    /// different IDs.
    pub fn check_list_changes<'a>(
        &self,
        programme: ExaminerId,
        rows: impl Iterator<Item = &'a StagedMember>,
    ) -> Result<(), Rejection> {
        let (mut replaced, mut groups, mut new_trainers) =
            (BTreeSet::new(), BTreeSet::new(), BTreeSet::new());
        let (mut people, mut added) = (0, 0);
        for StagedMember { member, new_trainer } in rows {
            match self.member_with_id(programme, &member.row.id) {
                Some((id, _)) => _ = replaced.insert(id),
                None => added += 1,
            }
            if !member.is_removed {
                people += 1;
                groups.insert((member.group.district, member.group.trainer));
            }
            new_trainers.extend(Some(new_trainer.as_str()).filter(|name| !name.is_empty()));
        }
        let mut trainers: BTreeSet<_> = groups.iter().filter_map(|(_, trainer)| *trainer).collect();
        for (district, _) in groups {
            self.check_list_district(programme, district)?;
        }
        if !trainers
            .iter()
            .all(|id| self.examiner(*id).is_some() && self.programme(*id).is_none())
        {
            return Err(Rejection::NotFound("there is no such trainer".into()));
        }
        for name in &new_trainers {
            if self.trainer_named(programme, name)?.is_some() {
                return Err(Rejection::NotPossible(
                    "a new trainer got an account meanwhile, so this file was not imported; preview it again"
                        .into(),
                ));
            }
        }
        let mut ever = added;
        for (id, member) in self.members_from(programme, CandidateId(0)) {
            ever += 1;
            if !member.is_removed && !replaced.contains(&id) {
                people += 1;
                trainers.extend(member.group.trainer);
            }
        }
        let tables = &self.subjects.programme_lists;
        count_within("people on a programme's list", people, MEMBERS_MAX)?;
        count_within("people that this list has ever named", ever, FORMER_MEMBERS_MAX)?;
        count_within(
            "people that all lists have ever named",
            tables.members.len() + added,
            ALL_MEMBERS_MAX,
        )?;
        count_within(
            "imports that added people",
            tables.numbers.len() + added.min(1),
            RANGES_MAX,
        )?;
        self.check_trainers_room(trainers.len() + new_trainers.len(), new_trainers.len())
    }

    fn check_list_district(&self, programme: ExaminerId, district: DistrictId) -> Result<(), Rejection> {
        let name = &self.registry.known_district(district)?.name;
        if self.list_districts(programme).any(|own| own == district) {
            return Ok(());
        }
        Err(Rejection::NotPossible(format!(
            "{name} is not one of the programme's districts; choose another, or ask the officers to add it"
        )))
    }

    /// Returns the districts that a programme's list may name.
    pub fn list_districts(&self, programme: ExaminerId) -> impl Iterator<Item = DistrictId> {
        let own = self.examiner(programme).map(|account| &account.profile.districts);
        let all = self.districts().map(|(id, _)| id);
        all.filter(move |id| own.is_some_and(|own| own.is_empty() || own.contains(id)))
    }

    pub(super) fn check_import(&self, import: &ListImport) -> Result<(), Rejection> {
        self.check_staged(import, import.rows)?;
        let ids: BTreeSet<_> = self
            .staged(import.programme)
            .map(|row| fold(&row.member.row.id))
            .collect();
        if ids.len() != import.rows as usize {
            return Err(Rejection::Invalid("an import must name each ID once".into()));
        }
        self.check_list_changes(import.programme, self.staged(import.programme))
    }

    pub(super) fn commit_import(
        &mut self,
        import: &ListImport,
        by: &str,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<(), Rejection> {
        let programme = import.programme;
        let number_of = |row: &StagedMember| Some(self.member_with_id(programme, &row.member.row.id)?.0);
        let numbers: Vec<_> = self.staged(programme).map(number_of).collect();
        // Only this step can fail, so it comes first.
        let count = numbers.iter().filter(|number| number.is_none()).count() as u32;
        let mut next = CandidateId(0);
        if count > 0
            && let Outcome::Numbers(first) =
                ExamCommand::ReserveNumbers(count).apply(self, by, at, changes)?
        {
            let ranges = &mut self.subjects.programme_lists.numbers;
            ranges.put(changes, first, (count, programme));
            next = first;
        }
        let mut created = BTreeMap::new();
        for (row, number) in self.take_staged(programme, changes).into_iter().zip(numbers) {
            let (mut member, id) = (row.member, number.unwrap_or(next));
            if !row.new_trainer.is_empty() {
                let trainer = created.entry(row.new_trainer).or_insert_with_key(|name| {
                    let namesake = self.trainer_named(programme, name).ok().flatten();
                    namesake.unwrap_or_else(|| self.add_trainer(programme, name, at, changes))
                });
                member.group.trainer = Some(*trainer);
            }
            if number.is_none() {
                self.index_id(programme, &member.row.id, id, changes);
                next.0 += 1;
            }
            let members = &mut self.subjects.programme_lists.members;
            members.put(changes, (Number(programme.0), id), member);
        }
        self.revise_list(programme, at, changes);
        Ok(())
    }

    pub(super) fn check_member_change(
        &self,
        programme: ExaminerId,
        id: CandidateId,
        member: &Member,
    ) -> Result<(), Rejection> {
        let held = self.member(programme, id);
        let held = held.ok_or_else(|| Rejection::NotFound(format!("the list has no candidate {id}")))?;
        if fold(&held.row.id) != fold(&member.row.id) {
            return Err(Rejection::Invalid(
                "a person's ID cannot be changed; import a list with the new ID".into(),
            ));
        }
        member.check()?;
        // A name can still be corrected when the group's district or trainer is no longer the programme's.
        if (&held.group, held.is_removed) == (&member.group, member.is_removed) {
            return Ok(());
        }
        let row = StagedMember {
            member: member.clone(),
            new_trainer: String::new(),
        };
        self.check_list_changes(programme, std::iter::once(&row))
    }

    pub(super) fn change_member(
        &mut self,
        programme: ExaminerId,
        id: CandidateId,
        member: &Member,
        at: Instant,
        changes: &mut Changes,
    ) {
        if self.member(programme, id) != Some(member) {
            let members = &mut self.subjects.programme_lists.members;
            members.put(changes, (Number(programme.0), id), member.clone());
            self.revise_list(programme, at, changes);
        }
    }

    /// Raises a list's revision, and counts its people and trainers again.
    fn revise_list(&mut self, programme: ExaminerId, at: Instant, changes: &mut Changes) {
        let (mut people, mut trainers) = (0, BTreeSet::new());
        for (_, member) in self.members_from(programme, CandidateId(0)) {
            if !member.is_removed {
                people += 1;
                trainers.extend(member.group.trainer);
            }
        }
        trainers.retain(|id| self.examiner(*id).is_some());
        let revision = self.list_head(programme).revision + 1;
        let heads = &mut self.subjects.programme_lists.heads;
        heads.put(changes, Number(programme.0), ListHead { revision, people });
        self.set_trainers(programme, trainers, at, changes);
    }
}
