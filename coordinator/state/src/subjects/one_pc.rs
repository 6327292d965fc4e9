//! The mode of an installation founded on one PC, in which one officer may approve alone (`docs/decisions/0056`).
//!
//! The mode can be entered only at the founding. It ends permanently as soon as two officers are able to approve.

use numbered::numbered;
use protocol::{
    exam::ExamId,
    ids::{PaperRef, SittingId},
    sitting::Sitting,
    time::Instant,
};
use serde::{Deserialize, Serialize};

use crate::{
    model::{
        act::{AccessChange, Act, Profile},
        actor::Actor,
        command::{
            Audit::Audited,
            CommandSpec, Credentials,
            Retry::{AtMostOnce, Idempotent},
        },
        effects::{Changes, Outcome},
        rejection::Rejection,
        wording::time,
    },
    rules::Rules,
    state::State,
    storage::{any_table::tables, table::Table},
};

tables! {
    pub(crate) struct OnePc {
        /// The approval mode. It has no row in a cluster that was not founded on one PC.
        mode: Table<(), Mode> = Table::new(235_u8),
        /// Has a row once the cluster key was downloaded. The value is `true` once somebody has confirmed that the copy
        /// is stored safely.
        key: Table<(), bool> = Table::new(236_u8),
        /// When a backup was last downloaded.
        backup: Table<(), Instant> = Table::new(237_u8),
    }
}

#[numbered]
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
enum Mode {
    OneOfficer = 0,
    /// Approvals need two officers. The value is the number of exams that existed when this mode began.
    TwoOfficers(u32) = 1,
}

/// The commands that only an installation on one PC uses.
#[numbered]
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum OnePcCommand {
    /// Enters the one-officer mode. The founding coordinator proposes it before it registers itself, and it is rejected
    /// from then on.
    Found = 0,
    /// Creates the only officer's account, already activated. The proposer has verified the set-up link.
    MakeFirstAccount(Profile, Credentials) = 1,
    /// Records that the cluster key is being downloaded.
    FetchKey = 2,
    /// Records that the downloaded key is kept away from the PC.
    ConfirmKeySaved = 3,
    /// Records that a backup is being downloaded.
    FetchBackup = 4,
    /// Records in the audit log that a person has confirmed the current time.
    ConfirmTime(Instant) = 5,
    /// Records in the audit log the drive that the officer chose for the continuous backup. `None` means that the
    /// officer stopped the backup.
    ChooseBackupDrive(Option<String>) = 6,
}

impl State {
    /// Whether the cluster was founded on one PC. That stays true when it grows.
    pub fn is_one_pc(&self) -> bool {
        self.subjects.one_pc.mode.contains(&())
    }

    /// Whether the cluster was founded on one PC and has at most one joined node.
    pub fn has_one_disk(&self) -> bool {
        let mut joined = self.nodes().filter(|(_, row)| row.contact.is_some());
        self.is_one_pc() && joined.nth(1).is_none()
    }

    /// Whether one officer, or the operators' token, may alone do what otherwise needs two officers.
    pub fn approves_alone(&self) -> bool {
        self.subjects.one_pc.mode.get(&()) == Some(&Mode::OneOfficer)
    }

    /// Returns "you" or "two officers", as the subject of a message about approving an act.
    pub fn approvers(&self) -> &'static str {
        if self.approves_alone() {
            "you"
        } else {
            "two officers"
        }
    }

    /// Like [`Self::approvers`], for an act in `exam`, which may be an examiner's test.
    pub(crate) fn approvers_in(&self, exam: Option<ExamId>) -> &'static str {
        if self.is_examiners_exam(exam) {
            "its examiners"
        } else {
            self.approvers()
        }
    }

    /// Whether the link that creates the first account is valid. It becomes valid again if the only officer is removed.
    pub fn awaits_first_account(&self) -> bool {
        self.approves_alone() && self.registry.consent.active().next().is_none()
    }

    /// Whether the account needs an authenticator app. Officers do, except a sole officer who approves alone.
    pub fn needs_authenticator(&self, profile: &Profile) -> bool {
        profile.is_officer() && (!self.approves_alone() || self.registry.other_officers(&profile.name) > 0)
    }

    /// Whether somebody has confirmed that a copy of the cluster key is stored away from the PC.
    pub fn is_key_saved(&self) -> bool {
        self.subjects.one_pc.key.get(&()) == Some(&true)
    }

    pub fn backup_downloaded(&self) -> Option<Instant> {
        self.subjects.one_pc.backup.get(&()).copied()
    }

    /// Whether `by` needs approval for the commands that an exam restricts to two officers. While one officer approves
    /// alone, a marker or other non-officer still does. An examiner never does, because she reaches only her tests.
    pub fn needs_countersignature(&self, by: &str) -> bool {
        match Actor::parse(by) {
            Some(Actor::Examiner(_) | Actor::Acting(..) | Actor::Program(..)) => false,
            Some(Actor::User(_) | Actor::Token(_)) => self.has_officers() || self.approves_alone(),
            Some(Actor::Officer(_)) | None => self.has_officers(),
        }
    }

    /// Whether an act needs a second officer's approval.
    pub(crate) fn takes_two(&self, act: &Act) -> bool {
        !self.approves_alone()
            && !self.removes_lone_officer(act)
            && self.registry.consent.has_officers_for(act)
    }

    /// Whether an act removes an officer while the two-officer rule is not yet in force. No act reduces two officers to
    /// one, so this cannot end that rule.
    pub fn removes_lone_officer(&self, act: &Act) -> bool {
        let consent = &self.registry.consent;
        let (Act::Access(AccessChange::RemoveAccount(name)) | Act::DismissOfficer { name }) = act else {
            return false;
        };
        self.level() >= 10
            && consent.require_active(name).is_ok()
            && (self.approves_alone() || consent.active().count() == 1)
    }

    /// Formats the approvers `by` for an exam's signed files. It adds a note if one person could have decided
    /// everything, because outsiders must be able to see that.
    pub(crate) fn signed_by(&self, exam: ExamId, by: &str) -> String {
        let by = if self.has_marked_approver(by) {
            &format!("{by} (with an account that goes back to a reset by one person)")
        } else {
            by
        };
        if self.test(exam).is_some() {
            format!("{by}{}", exams::edition::TEST_MARK)
        } else if self.approves_alone() {
            format!("{by} (one officer, approving alone)")
        } else if self.was_begun_alone(exam) {
            format!("{by} (exam begun under one officer, approving alone)")
        } else if self.level() >= 11
            && self.has_officers()
            && self
                .sittings_in(Some(exam))
                .any(|one| self.was_released_alone(one.paper))
        {
            format!("{by} (with a paper that one person released alone)")
        } else {
            by.to_owned()
        }
    }

    /// Whether a paper was released, or its release approved, before the two-officer rule began.
    fn was_released_alone(&self, paper: PaperRef) -> bool {
        let consent = &self.registry.consent;
        let second_since = consent.officers.values().nth(1).map(|row| row.since);
        let approvers = [
            consent.authorised.get(&paper).map(|row| &row.by),
            consent.schedules.get(&paper).map(|row| &row.by),
        ];
        let is_one_person = |by: &String| by == "ops" || consent.officers.values().any(|row| row.name == *by);
        approvers.into_iter().flatten().any(is_one_person)
            || self
                .registry
                .releases
                .get(&paper)
                .is_some_and(|row| Some(row.at) < second_since)
    }

    /// Whether a single marker's mark decides an essay in this sitting. That is fixed when the exam is created, so
    /// adding a second officer changes no result.
    pub fn has_one_marker(&self, sitting: SittingId) -> bool {
        let exam = self.sitting(sitting).and_then(Sitting::exam);
        exam.is_some_and(|exam| self.test(exam).is_some() || self.was_begun_alone(exam))
    }

    fn was_begun_alone(&self, exam: ExamId) -> bool {
        match self.subjects.one_pc.mode.get(&()) {
            Some(Mode::OneOfficer) => true,
            Some(Mode::TwoOfficers(before)) => self.exam(exam).is_some_and(|one| one.serial <= *before),
            None => false,
        }
    }

    /// Ends the one-officer mode once two officers can approve. It runs after every accepted command, so it catches
    /// every way of gaining an officer. A pending invitation does not count: if nobody accepted it, nothing could ever
    /// be approved again.
    pub(crate) fn begin_rule_of_two_if_due(&mut self, changes: &mut Changes) {
        if self.approves_alone() && self.registry.other_officers("") >= 2 {
            let mode = Mode::TwoOfficers(self.exams().len() as u32);
            self.subjects.one_pc.mode.put(changes, (), mode);
            self.registry.access.void_officers_invitations(changes);
        }
    }

    fn is_being_founded(&self) -> bool {
        self.coordinators().next().is_none()
            && self.officers().next().is_none()
            && self.districts().next().is_none()
    }
}

fn add_account(profile: &Profile) -> Act {
    Act::Access(AccessChange::AddAccount(profile.clone()))
}

impl Rules for OnePcCommand {
    fn spec(&self) -> CommandSpec {
        let (name, retry) = match self {
            Self::ChooseBackupDrive(_) => {
                return CommandSpec::new("choose backup drive", 11, AtMostOnce, Audited);
            }
            Self::Found => ("found on one PC", Idempotent),
            Self::MakeFirstAccount(..) => ("make first account", AtMostOnce),
            Self::FetchKey => ("download key", AtMostOnce),
            Self::ConfirmKeySaved => ("confirm copy of key", Idempotent),
            Self::FetchBackup => ("download backup", AtMostOnce),
            Self::ConfirmTime(_) => ("confirm time", AtMostOnce),
        };
        CommandSpec::new(name, 10, retry, Audited)
    }

    fn needs_two_officers(&self, _: &State) -> bool {
        false
    }

    fn check(&self, state: &State, at: Instant) -> Result<(), Rejection> {
        let why = match self {
            Self::Found if state.is_being_founded() => return Ok(()),
            Self::Found => "only a new installation can have one officer who approves alone",
            _ if !state.is_one_pc() => "this is only for an installation that `pariksha serve` founded",
            Self::MakeFirstAccount(profile, _) if state.awaits_first_account() => {
                return state.registry.check_act(&add_account(profile), at);
            }
            Self::MakeFirstAccount(..) => "the first account exists already; sign in",
            Self::FetchKey | Self::FetchBackup | Self::ChooseBackupDrive(_) if !state.approves_alone() => {
                "a backup and the key together open every paper, so with two officers neither is given out; make backups on the PC itself"
            }
            Self::ConfirmKeySaved if !state.subjects.one_pc.key.contains(&()) => "download the key first",
            Self::FetchKey
            | Self::FetchBackup
            | Self::ConfirmKeySaved
            | Self::ConfirmTime(_)
            | Self::ChooseBackupDrive(_) => {
                return Ok(());
            }
        };
        Err(Rejection::NotPossible(why.into()))
    }

    fn apply(
        &self,
        state: &mut State,
        _: &str,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        let is_saved = state.is_key_saved();
        let (tables, registry) = (&mut state.subjects.one_pc, &mut state.registry);
        match self {
            Self::Found => tables.mode.put(changes, (), Mode::OneOfficer),
            Self::MakeFirstAccount(profile, credentials) => {
                registry.carry_out(&add_account(profile), &[], at, changes)?;
                registry
                    .access
                    .set_credentials(&profile.name, 0, credentials, changes)?;
            }
            Self::FetchKey => tables.key.put(changes, (), is_saved),
            Self::ConfirmKeySaved => tables.key.put(changes, (), true),
            Self::FetchBackup => tables.backup.put(changes, (), at),
            Self::ConfirmTime(_) | Self::ChooseBackupDrive(_) => {}
        }
        Ok(Outcome::Done)
    }

    fn describe(&self, _: &State) -> String {
        match self {
            Self::Found => "one officer approves alone".into(),
            Self::MakeFirstAccount(profile, _) => profile.name.clone(),
            Self::FetchKey | Self::ConfirmKeySaved => "the main server's key".into(),
            Self::FetchBackup => "the whole installation".into(),
            Self::ConfirmTime(at) => time(*at),
            Self::ChooseBackupDrive(folder) => folder
                .as_ref()
                .map_or("none".into(), |folder| format!("{folder:.200}")),
        }
    }
}

/// These commands run on a cluster that is being founded.
#[cfg(test)]
pub(crate) fn golden() -> crate::tests::Golden {
    use OnePcCommand as C;
    let profile = Profile {
        name: "a".into(),
        roles: [protocol::role::Role::Officer].into(),
        ..Profile::default()
    };
    let credentials = Credentials {
        password_hash: "p".into(),
        wrapped_totp: None,
    };
    let commands = [
        (
            "12 00",
            C::Found,
            "level 10|found on one PC|one officer approves alone||",
        ),
        (
            "12 01 0161 00 0104 00 0170 00",
            C::MakeFirstAccount(profile, credentials),
            "level 10|make first account|a||",
        ),
        (
            "12 02",
            C::FetchKey,
            "level 10|download key|the main server's key||",
        ),
        (
            "12 03",
            C::ConfirmKeySaved,
            "level 10|confirm copy of key|the main server's key||",
        ),
        (
            "12 04",
            C::FetchBackup,
            "level 10|download backup|the whole installation||",
        ),
        (
            "12 05 02",
            C::ConfirmTime(Instant(1)),
            "level 10|confirm time|1970-01-01 05:30:00 IST||",
        ),
        (
            "12 06 01 0164",
            C::ChooseBackupDrive(Some("d".into())),
            "level 11|choose backup drive|d||",
        ),
    ];
    crate::tests::Golden {
        commands: commands
            .map(|(bytes, command, entry)| (bytes, crate::SubjectCommand::OnePc(command), entry))
            .into(),
        rows: &["eb, 01 00", "ec, 01 01", "ed, 01 c8"],
    }
}
