//! Ends the secrets that an officer knows, so that they do not outlive her access: the open invitations that she could
//! read, and the tokens that she made.

use protocol::hash::Hash;

use super::grants::GRANTS_LEVEL;
use crate::{
    Invitation,
    model::{
        act::{AccessChange, Act, Profile},
        effects::Changes,
    },
    state::State,
};

/// The maximum number of tokens that an act's description names.
const NAMED_MAX: usize = 3;

impl State {
    /// Records who made a token, and ends what a departed officer knows. Call it after `act` was carried out.
    /// `officers` are those before the act.
    pub(crate) fn end_known_secrets(
        &mut self,
        act: &Act,
        approvers: &[&str],
        officers: &[String],
        changes: &mut Changes,
    ) {
        if self.level() < GRANTS_LEVEL {
            return;
        }
        let is_officer = |name: &str| officers.iter().any(|one| one == name);
        match (act, approvers) {
            (Act::Access(AccessChange::AddToken(_, hash)), [first, ..]) if is_officer(first) => {
                let makers = &mut self.subjects.access.token_makers;
                makers.put(changes, *hash, (*first).to_owned());
            }
            // The account may have been stolen. Its tokens stay, because most resets follow a lost phone.
            (Act::Access(AccessChange::ResetAccount(name)), _) if is_officer(name) => {
                self.void_invitations_known_to(name, changes);
            }
            _ => {}
        }
        let present = self.officer_names();
        for former in officers.iter().filter(|name| !present.contains(name)) {
            self.void_invitations_known_to(former, changes);
            for hash in self.tokens_made_by(former) {
                self.registry.access.tokens.remove(changes, &hash);
            }
        }
        let makers = self.subjects.access.token_makers.iter().map(|(hash, _)| *hash);
        let revoked: Vec<_> = makers.filter(|hash| self.token(hash).is_none()).collect();
        for hash in revoked {
            self.subjects.access.token_makers.remove(changes, &hash);
        }
    }

    /// Returns the end of `act`'s description, which names the tokens that the act revokes. It is empty if there are none.
    pub(crate) fn describe_revoked_tokens(&self, act: &Act) -> String {
        let hashes = match act {
            Act::Access(AccessChange::EditAccount(profile)) if !profile.is_officer() => {
                self.tokens_made_by(&profile.name)
            }
            Act::Access(AccessChange::RemoveAccount(name)) | Act::DismissOfficer { name } => {
                self.tokens_made_by(name)
            }
            _ => Vec::new(),
        };
        if hashes.is_empty() {
            return String::new();
        }
        let tokens = hashes.iter().filter_map(|hash| self.token(hash));
        let names: Vec<_> = tokens.take(NAMED_MAX).map(|one| &*one.profile.name).collect();
        let more = if hashes.len() > NAMED_MAX { " and more" } else { "" };
        format!(
            ", which revokes the tokens that this officer made ({}{more})",
            names.join(", ")
        )
    }

    fn tokens_made_by(&self, officer: &str) -> Vec<Hash> {
        let makers = self.subjects.access.token_makers.iter();
        let own = makers.filter(|(_, maker)| *maker == officer);
        own.map(|(hash, _)| *hash).collect()
    }

    /// Cancels the open invitations of other people that `officer` could read.
    fn void_invitations_known_to(&mut self, officer: &str, changes: &mut Changes) {
        // One PC's only officer could read the invitations that name nobody.
        let was_alone = self.is_one_pc() && !self.approves_alone();
        let is_known = |profile: &Profile, invitation: &Invitation| {
            profile.name != officer
                && (invitation.officers.iter().any(|name| name == officer)
                    || (was_alone && invitation.officers.is_empty()))
        };
        self.registry.access.void_invitations(is_known, changes);
    }
}
