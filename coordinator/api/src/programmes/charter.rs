//! What officers decide about a programme, and what its managers do about its trainers' accounts.

use serde::{Deserialize, Serialize};

use crate::{Decided, access::accounts::Secret, operation::operations};

operations! {
    /// Lists the programmes, the newest first. Officers and auditors get all, and an examiner those that she manages or
    /// trains in.
    Get "/api/v1/programmes", Records,
    ListProgrammes {} => Vec<ProgrammeRow>;

    /// Adds a programme, which takes two officers. A manager without an account gets an examiner's account, whose
    /// invitation the approving officers fetch with `GetInvitation`.
    Post "/api/v1/programmes", Officers,
    AddProgramme {} with NewProgramme => Decided;

    /// Returns one programme.
    Get "/api/v1/programmes/{programme}", Records,
    GetProgramme {
        /// The programme's short name.
        programme: String,
    } => ProgrammeRow;

    /// Changes a programme's title, districts or managers, which takes two officers. If a manager leaves, the trainers'
    /// open invitations are replaced.
    Post "/api/v1/programmes/{programme}", Officers,
    ChangeProgramme {
        /// The programme's short name.
        programme: String,
    } with ProgrammeChange => Decided;

    /// Returns the open invitations of the trainers whose accounts this programme's list made, for its managers alone.
    /// It first renews those that have expired.
    Post "/api/v1/programmes/{programme}/invitations", Officers,
    InviteTrainers {
        /// The programme's short name.
        programme: String,
    } => Vec<TrainerInvitation>;

    /// Settles the slips that a former manager or trainer could print. Returns how many got a new code.
    Post "/api/v1/programmes/{programme}/exposed-slips", Officers,
    SettleSlips {
        /// The programme's short name.
        programme: String,
        /// Gives those slips new codes, so that they must be printed again. Otherwise they stay valid.
        renew: bool,
    } => u64;
}

/// A programme.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ProgrammeRow {
    /// Its short name, which commands and paths use.
    pub name: String,
    /// Its title.
    pub title: String,
    /// The names of the districts in which it may hold tests. Empty for all.
    pub districts: Vec<String>,
    /// Its managers.
    pub managers: Vec<ManagerRow>,
    /// How the caller acts for it. Null for officers and auditors, who only read.
    pub duty: Option<Duty>,
    /// The number of people on its list.
    pub people: u32,
    /// The number of trainers that its list names.
    pub trainers: u32,
    /// The number of those trainers whose invitation its managers can fetch. 0 for a trainer.
    pub invitations: u32,
    /// The number of its rounds, not counting cancelled ones.
    pub rounds: u32,
    /// The former managers and trainers who could print slips that may still work. Empty for a trainer.
    pub leavers: Vec<String>,
    /// The number of valid certificates whose holders no longer meet the rule. It is 0 for a trainer.
    pub unearned_certificates: u32,
}

/// A manager of a programme.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ManagerRow {
    /// The name of her account.
    pub name: String,
    /// Whether she has activated it.
    pub is_active: bool,
}

/// How a person acts for a programme.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Duty {
    /// She does all that the programme does.
    Manager,
    /// She looks after the groups for which its list names her.
    Trainer,
}

/// A programme that is to be added.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct NewProgramme {
    /// Its title, such as `FLN training 2027`.
    pub title: String,
    /// Its short name: at most 20 small letters, digits and dashes. By default it is made from the title.
    #[serde(default)]
    pub name: Option<String>,
    /// The names of the districts in which it may hold tests. Empty for all.
    #[serde(default)]
    pub districts: Vec<String>,
    /// The names of 1 to 20 managers.
    pub managers: Vec<String>,
}

/// Changes to a programme. A field that is null keeps its value.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct ProgrammeChange {
    /// Its title.
    pub title: Option<String>,
    /// All its districts from now on. Empty for all districts.
    pub districts: Option<Vec<String>>,
    /// All its managers from now on.
    pub managers: Option<Vec<String>>,
}

/// What a trainer needs to activate her account.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct TrainerInvitation {
    /// The name of her account.
    pub name: String,
    /// The names of the districts of her groups.
    pub districts: Vec<String>,
    /// The invitation's code.
    pub code: Secret,
    /// When the code stops working.
    pub expires: i64,
}
