//! Reads, as text for the audit log, the values that a command may overwrite.

use std::collections::BTreeSet;

use protocol::{
    audit::ValueChange,
    choices::{self, Choices},
    hall::Seat,
    ids::{CandidateId, ItemNo, PaperRef, SittingId},
};

use crate::{
    model::{
        act::{AccessChange, Act, KeyCorrection, Profile},
        command::Command,
        owner::Owner,
        script::ScriptId,
        wording::{length, time},
    },
    rules::Values,
    state::State,
};

struct Reader<'a> {
    state: &'a State,
    values: Values,
}

/// Returns the current values of the fields that `command` may overwrite. If the command requests, approves or rejects
/// `act`, returns that act's fields instead.
pub(super) fn of(state: &State, command: &Command, act: Option<&Act>) -> Values {
    let mut reader = Reader {
        state,
        values: Values::new(),
    };
    match act {
        Some(act) => reader.act(act),
        None => reader.command(command),
    };
    reader.values
}

/// Returns the fields whose current value differs from `before`. Rows that the command created are not listed: they
/// have no old values, and the entry's subject describes them.
pub(super) fn changes(
    state: &State,
    command: &Command,
    act: Option<&Act>,
    before: &Values,
) -> Vec<ValueChange> {
    let after = if before.is_empty() {
        Values::new()
    } else {
        of(state, command, act)
    };
    let mut changes = Vec::new();
    for (owner, fields) in before {
        for (field, old) in fields {
            let new = after
                .get(owner)
                .and_then(|fields| fields.get(field))
                .map_or("", String::as_str);
            if old != new {
                let (old, new) = if owner.hides(field, state.level()) {
                    ("", "changed")
                } else {
                    (old.as_str(), new)
                };
                changes.push(ValueChange {
                    field: format!("{owner}: {field}"),
                    old: old.into(),
                    new: new.into(),
                });
            }
        }
    }
    changes
}

impl Reader<'_> {
    fn put<const N: usize>(&mut self, owner: impl Into<Owner>, fields: [(&'static str, String); N]) {
        self.values.insert(owner.into(), fields.into());
    }

    fn marks(
        &mut self,
        (sitting, item): (SittingId, ItemNo),
        marker: &str,
        scripts: impl Iterator<Item = ScriptId>,
    ) {
        let state = self.state;
        for script in scripts.filter(|_| state.has_exams()) {
            let given = state
                .script_marks(sitting, item, script)
                .into_iter()
                .flat_map(|held| &held.given);
            let own = given.rev().find(|given| given.marker == marker);
            self.put(
                format!("script {script}"),
                [("marks", own.map_or_default(|given| given.marks.clone()))],
            );
        }
    }

    fn choices(&mut self, id: CandidateId) {
        let chosen = self.state.choices(id);
        if chosen != Choices::NONE {
            self.put(
                id,
                [
                    ("medium", chosen.medium.clone()),
                    ("electives", choices::listed(&chosen.electives)),
                ],
            );
        }
    }

    /// Collects the values that `command` may overwrite. The `Option` only lets `?` return early when the command's
    /// target does not exist.
    fn command(&mut self, command: &Command) -> Option<()> {
        let state = self.state;
        match command {
            Command::ImportCandidates { candidates }
            | Command::Enrol { candidates }
            | Command::EnrolPastWithdrawn { candidates } => {
                for candidate in candidates {
                    self.candidate(candidate.id);
                }
            }
            Command::SetChoices(all) => all.iter().for_each(|(id, _)| self.choices(*id)),
            Command::SetSeats(seats) => {
                for (id, district, _) in seats {
                    if let Some(Seat { hall, label }) = state.seat(*id, *district).cloned() {
                        self.put(
                            *id,
                            [("centre", hall.centre), ("hall", hall.name), ("seat", label)],
                        );
                    }
                }
            }
            Command::CorrectNames { sitting, names } => {
                for (id, person) in names
                    .iter()
                    .filter_map(|(id, _)| Some((id, state.person(*sitting, *id)?)))
                {
                    self.put(*id, [("name", person.name.into()), ("roll", person.roll.into())]);
                }
            }
            Command::AssignMarks {
                sitting,
                item,
                marker,
                marks,
                ..
            } => {
                self.marks((*sitting, *item), marker, marks.iter().map(|mark| mark.script));
            }
            Command::WithdrawMarks {
                sitting,
                item,
                marker,
                marks,
                ..
            } => {
                self.marks((*sitting, *item), marker, marks.iter().map(|(script, _)| *script));
            }
            Command::SignIn { .. } => {
                let mode = if state.is_strict() { "on" } else { "off" };
                self.put("installation".to_owned(), [("strict mode", mode.into())]);
            }
            Command::RenameDistrict { district, .. } => self.put(
                format!("district {district}"),
                [("name", state.district(*district)?.name.clone())],
            ),
            Command::MoveNode { node, .. } | Command::MoveSharingPrivate { node, .. } => {
                let contact = state.node(*node)?.contact.clone()?;
                self.put(
                    format!("node {node}"),
                    [("address", contact.link_address), ("URL", contact.candidate_url)],
                );
            }
            Command::FinishUpgrade { .. } => {
                self.put("cluster".to_owned(), [("level", state.level().to_string())]);
            }
            Command::CorrectKey { paper, .. } => self.paper(*paper)?,
            Command::TakeBackSitting { sitting } => self.sitting(*sitting, &BTreeSet::new())?,
            Command::Subject(command) => self.values = command.rules().values(state),
            // The other commands overwrite nothing that is worth showing in the audit log.
            _ => {}
        }
        Some(())
    }

    fn act(&mut self, act: &Act) -> Option<()> {
        let access = &self.state.registry.access;
        match act {
            Act::ChangeSitting(change) | Act::ChangeVenues(change, _) => {
                if let crate::model::act::Change::Paper(paper) = change.change {
                    self.paper(paper);
                }
                self.sitting(change.sitting, act.change()?.1)?;
            }
            Act::Schedule { paper, .. }
            | Act::Unschedule(paper)
            | Act::CorrectKey(KeyCorrection { paper, .. }) => self.paper(*paper)?,
            Act::Access(
                AccessChange::EditAccount(Profile { name, .. }) | AccessChange::RemoveAccount(name),
            ) => self.profile(&access.account(name).ok()?.profile),
            Act::Access(AccessChange::RemoveToken(name)) => self.profile(&access.token(name).ok()?.1.profile),
            Act::Subject(command) => self.values = command.rules().values(self.state),
            _ => {}
        }
        Some(())
    }

    fn candidate(&mut self, id: CandidateId) {
        let Some(one) = self.state.roster_entry(id) else {
            return;
        };
        let fields = [
            ("name", one.name.clone()),
            ("roll", one.roll.clone()),
            ("district", self.state.registry.district_names([&one.district])),
            ("batch", one.batch.clone()),
            ("extra time in thousandths", one.extra_permille.to_string()),
            // A prefix of the keyed hash is enough to show that the code changed.
            ("access code", format!("#{:.8}", one.code_hash.to_string())),
        ];
        self.put(id, fields);
    }

    fn paper(&mut self, paper: PaperRef) -> Option<()> {
        let release = self.state.schedule(paper).map_or_default(|row| time(row.at));
        let key = self.state.paper(paper)?.key_version.to_string();
        self.put(
            format!("paper {paper}"),
            [("release", release), ("key version", key)],
        );
        Some(())
    }

    fn sitting(&mut self, id: SittingId, venues: &BTreeSet<protocol::site::Site>) -> Option<()> {
        let registry = &self.state.registry;
        let original = registry.known_sitting(registry.original_of(id)).ok()?;
        let districts = original.districts.iter().map(|district| (*district).into());
        for site in districts
            .chain(venues.iter().copied())
            .chain(registry.changed_venues(original.id))
        {
            let terms = registry.selected(original, site);
            let fields = [
                ("opens", time(terms.opens())),
                ("closes", time(terms.closes())),
                ("more time", length(terms.amendment.time.more_ms / 1000)),
                ("paper", terms.planned.paper.to_string()),
                (
                    "cancelled",
                    if terms.is_cancelled() { "yes" } else { "no" }.into(),
                ),
            ];
            self.put(registry.place_name(site), fields);
        }
        let papers: BTreeSet<PaperRef> = registry
            .reserves_of(original.id)
            .chain([original])
            .map(|one| one.paper)
            .collect();
        papers.into_iter().try_for_each(|paper| self.paper(paper))
    }

    fn profile(&mut self, profile: &Profile) {
        let districts = self.state.registry.district_names(&profile.districts);
        self.put(
            profile.name.clone(),
            [
                ("phone", profile.phone.clone()),
                ("roles", profile.roles_in_words()),
                ("districts", districts),
            ],
        );
    }
}
