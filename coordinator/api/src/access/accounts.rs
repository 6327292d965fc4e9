//! Accounts and sessions for people. In paths, `{account}` is the person's name, in any letter case.

use std::{collections::BTreeSet, fmt};

use protocol::role::Role;
use serde::{Deserialize, Serialize};

use crate::{Decided, operation::operations};

operations! {
    /// Signs a person in for 12 hours. An officer who needs an authenticator app and sends no `code` gets no session.
    /// Failed attempts are rate-limited.
    Post "/api/v1/accounts/{account}/sign-in", Anyone,
    SignIn { account: String } with SignInForm => SignedIn;

    /// Sets the first password, and signs the person in. An officer first gets `totp_uri`, and then repeats the request
    /// with a `code`. A sole officer who approves alone needs neither.
    Post "/api/v1/accounts/{account}/activate", Anyone,
    ActivateAccount { account: String } with Activation => SignedIn;

    /// Returns the caller's profile.
    Get "/api/v1/me", SignedIn,
    GetCaller {} => CallerRow;

    /// Changes the caller's password. Their other sessions end.
    Post "/api/v1/me/password", SignedIn,
    ChangePassword {} with NewPassword => SignedIn;

    /// Ends all sessions of the caller.
    Post "/api/v1/me/sign-out", SignedIn,
    SignOut {} => ();

    /// Lists the accounts.
    Get "/api/v1/accounts", Records,
    ListAccounts {} => Vec<AccountRow>;

    /// Creates an account, with roles or as an examiner.
    Post "/api/v1/accounts", Officers,
    AddAccount {} with Profile => Decided;

    /// Changes an account's phone, roles or districts. Somebody who becomes an officer must activate their account
    /// again. An examiner gets no role, and nobody else becomes an examiner.
    Post "/api/v1/accounts/{account}", Officers,
    EditAccount { account: String } with ProfileEdit => Decided;

    /// Resets an account after a lost password or phone. Its sessions end, and the person needs a new invitation.
    Post "/api/v1/accounts/{account}/reset", Officers,
    ResetAccount { account: String } => Decided;

    /// Resets an officer's account without approvals. The first call announces that to the officers, and a call two days
    /// later returns the invitation. `pariksha-coordinator reset-officer` uses it.
    Post "/api/v1/own/officer-reset", Host,
    ResetOfficer {} with LostOfficer => OfficerReset;

    /// Cancels a reset that was announced from a machine of the main server. One officer is enough.
    Post "/api/v1/accounts/{account}/cancel-reset", Officers,
    CancelReset { account: String } => ();

    /// Removes an account permanently.
    Post "/api/v1/accounts/{account}/remove", Officers,
    RemoveAccount { account: String } => Decided;

    /// Returns the caller's part of an invitation. The invitation of a new officer has one part for each officer who
    /// approved the account.
    Get "/api/v1/accounts/{account}/invitation", Officers,
    GetInvitation { account: String } => InvitationPart;

    /// Confirms the accounts, tokens and links that one person made alone. In strict mode they do not work before that.
    /// One request has at most 200 of them. Open invitations are replaced by new ones.
    Post "/api/v1/grants/confirm", Officers,
    ConfirmGrants {} => Decided;

    /// Switches strict mode on or off. In strict mode the operators' token has only the role `engineer`, and officers
    /// must sign in.
    Post "/api/v1/strict", Officers,
    SetStrict {} with Strict => Decided;
}

/// A password, code or token. It is never written to a log.
#[derive(Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(transparent)]
pub struct Secret(pub String);

impl fmt::Debug for Secret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Secret(not shown)")
    }
}

/// The credentials with which a person signs in.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct SignInForm {
    /// The account's password.
    pub password: Secret,
    /// The six digits of an officer's authenticator app. Each code works once.
    pub code: Option<Secret>,
}

/// The invitation and the first password, which together activate an account.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Activation {
    /// All parts of the invitation, in any order. An officer who was added with an officer's secret sends that secret
    /// instead.
    pub invitation: Secret,
    /// The first password, of at least 12 characters.
    pub password: Secret,
    /// For an officer, the six digits that their app makes from `totp_uri`.
    pub code: Option<Secret>,
}

/// A request to change the caller's password.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct NewPassword {
    /// The current password.
    pub old: Secret,
    /// The new password, of at least 12 characters.
    pub new: Secret,
}

/// The result of a sign-in, which is incomplete until an officer has sent a code.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct SignedIn {
    /// The new session. Null if an officer has not yet sent a code.
    pub session: Option<Session>,
    /// The `otpauth` URI for an officer who has not yet set up an authenticator app.
    pub totp_uri: Option<Secret>,
}

/// A person's session, which every coordinator accepts.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Session {
    /// The session's secret, to be sent as a bearer token.
    pub token: Secret,
    /// When the person must sign in again.
    pub expires: i64,
    /// The profile of the person who signed in.
    pub profile: Profile,
}

/// The identity and permissions of an account or token.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Profile {
    /// The name that appears in the audit log. It has at most 64 bytes, and cannot be changed.
    pub name: String,
    /// The phone number at which colleagues reach the person.
    #[serde(default)]
    pub phone: String,
    /// The roles. An examiner has none, and anybody else has at least one.
    #[serde(default)]
    pub roles: BTreeSet<Role>,
    /// The districts, by name or number, to which the role `district` applies, or in which an examiner may hold tests.
    /// An examiner without districts may hold them in all.
    #[serde(default)]
    pub districts: Vec<String>,
    /// Whether this is an examiner, who runs her own tests without approvals. It cannot be changed later.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub examiner: bool,
}

impl Profile {
    /// Returns the roles' names with commas, or `examiner`.
    pub fn roles_in_words(&self) -> String {
        if self.examiner {
            "examiner".into()
        } else {
            Role::list(&self.roles)
        }
    }
}

/// Changes to a profile. An omitted field keeps its value.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct ProfileEdit {
    /// The new phone number. An empty string removes it.
    pub phone: Option<String>,
    /// The roles that replace the current roles.
    pub roles: Option<BTreeSet<Role>>,
    /// The districts that replace the current districts.
    pub districts: Option<Vec<String>>,
}

/// An account or a named token.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct AccountRow {
    /// The profile, whose districts are given by name.
    #[serde(flatten)]
    pub profile: Profile,
    /// When the account or token was created.
    pub since: i64,
    /// Whether it can be used: it was not removed and, if it is an account, has been activated.
    pub active: bool,
    /// Whether it was removed permanently.
    pub removed: bool,
    /// From when a machine of the main server can reset the account. Absent unless that was announced.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reset_due: Option<i64>,
    /// Whether one person made it alone, so that it works in strict mode only once two officers have confirmed it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub unconfirmed: bool,
}

/// The identity as which the centre has authenticated the caller.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct CallerRow {
    /// The caller's profile. The operators' token has the name `ops`.
    #[serde(flatten)]
    pub profile: Profile,
    /// Whether strict mode is on.
    pub strict: bool,
}

/// The part of an invitation that one officer passes on to the invited person.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct InvitationPart {
    /// The name of the account that the invited person activates.
    pub account: String,
    /// This part of the invitation: sixteen letters and digits.
    pub code: Secret,
    /// The officer who has the other part. Null if the invitation has only this part.
    pub other_part: Option<String>,
    /// When the invitation expires. After that, the account must be reset.
    pub expires: i64,
}

/// The officer whose account is to be reset from a machine of the main server.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct LostOfficer {
    /// The name of the account.
    pub account: String,
}

/// The progress of a reset from a machine of the main server.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct OfficerReset {
    /// The time that is left until the account can be reset. Zero once it is reset.
    pub waits_ms: u64,
    /// The whole invitation. Null until the account is reset.
    pub invitation: Option<Secret>,
}

/// The wanted state of strict mode.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Strict {
    /// Whether strict mode should be on. Switching it on needs two officers with activated accounts.
    pub on: bool,
}
