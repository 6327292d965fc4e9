//! The authenticated caller of an operation, and what their roles permit.

use std::{collections::BTreeSet, net::IpAddr};

use ops_api::{
    AlarmPlace, Permission, Spec,
    access::{examiners, token_rights::token_may_call},
};
use protocol::{ids::DistrictId, role::Role};
use state::{Account, Actor, Profile, examiners::ExaminerId, programmes::Duty};

/// The name under which the operators' token appears, for example in the audit log.
pub(crate) const OPS: &str = "ops";

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Caller {
    Anonymous(IpAddr),
    /// The holder of the operators' token, outside strict mode.
    Operator,
    /// The leader, when it acts in a test under the name of one PC's only officer.
    Officer(String),
    Person(Profile),
    /// A person without a role, who may call only [`examiners::OPERATIONS`], and only about her own tests.
    Examiner(ExaminerId, Profile),
    /// An examiner who acts for a programme, or whose account is only a trainer's: see [`crate::Service::acting`].
    Acting(Box<Acting>),
    /// A program that acts for one examiner or programme, and may call only what [`token_may_call`] allows.
    Token(Box<TokenHolder>),
    /// The holder of a named token, or of the operators' token in strict mode.
    Program(Profile),
    /// A command on this coordinator's machine, which proved that it can read the coordinator's private key.
    Host,
}

/// A manager or trainer in a request that names her programme.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Acting {
    /// The programme. Without one it is the person, who then owns nothing.
    pub(crate) owner: ExaminerId,
    /// The programme's short name.
    pub(crate) programme: Option<String>,
    pub(crate) person: ExaminerId,
    pub(crate) duty: Duty,
    /// The person's name, with the programme's districts.
    pub(crate) profile: Profile,
}

/// The holder of an owner's token. Unlike a manager, it acts for the same owner in every request.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TokenHolder {
    pub(crate) number: u64,
    pub(crate) owner: ExaminerId,
    /// The owner's short name, if it is a programme.
    pub(crate) programme: Option<String>,
    pub(crate) is_read_only: bool,
    /// The stored form of its [`Actor`].
    pub(crate) actor: String,
    /// The token's name, with the owner's districts.
    pub(crate) profile: Profile,
}

/// The districts that a caller may see. `None` means all districts.
#[derive(Debug, Clone, Default)]
pub(crate) struct Scope(Option<BTreeSet<DistrictId>>);

impl Caller {
    pub(crate) fn signed_in(account: &Account) -> Self {
        let profile = account.profile.clone();
        if profile.is_examiner() {
            Self::Examiner(ExaminerId(account.number), profile)
        } else {
            Self::Person(profile)
        }
    }

    /// Returns whether the caller may call an operation at all. What its parameters name is checked separately.
    pub fn may_call(&self, spec: Spec) -> bool {
        let is_in = |list: &[&str]| list.contains(&spec.name);
        let is_examiners = || is_in(examiners::OPERATIONS) || is_in(examiners::TRAINERS_OPERATIONS);
        self.has(spec.permission)
            || match self {
                Self::Examiner(..) => is_examiners(),
                Self::Acting(acting) => match acting.duty {
                    Duty::Manager => is_examiners() && !is_in(examiners::NOT_FOR_PROGRAMMES),
                    Duty::Trainer => is_in(examiners::TRAINERS_OPERATIONS),
                },
                Self::Token(holder) => {
                    token_may_call(spec, holder.is_read_only)
                        && !(holder.programme.is_some() && is_in(examiners::NOT_FOR_PROGRAMMES))
                }
                _ => false,
            }
    }

    /// Returns the owner whose tests an examiner's request is about: herself, or the programme that she acts for.
    pub fn examiner(&self) -> Option<ExaminerId> {
        match self {
            Self::Examiner(id, _) => Some(*id),
            Self::Acting(acting) => Some(acting.owner),
            Self::Token(holder) => Some(holder.owner),
            _ => None,
        }
    }

    /// Returns the examiner herself, even if she acts for a programme. A token is no person, and has none of its maker's
    /// other duties.
    pub fn person(&self) -> Option<ExaminerId> {
        match self {
            Self::Acting(acting) => Some(acting.person),
            Self::Token(_) => None,
            other => other.examiner(),
        }
    }

    /// Returns whether the caller is a program with an owner's token.
    pub(crate) fn is_owners_token(&self) -> bool {
        matches!(self, Self::Token(_))
    }

    /// Returns the examiner if she acts only as a trainer. She then reaches only the tests that she trains.
    pub fn trainer(&self) -> Option<ExaminerId> {
        match self {
            Self::Acting(acting) if acting.duty == Duty::Trainer => Some(acting.person),
            _ => None,
        }
    }

    /// Returns the short name of the programme for which a manager, a trainer or a token acts.
    pub fn programme(&self) -> Option<&str> {
        match self {
            Self::Acting(acting) => acting.programme.as_deref(),
            Self::Token(holder) => holder.programme.as_deref(),
            _ => None,
        }
    }

    /// Returns whether the caller has `permission`. Approval by two officers is enforced separately, by the state
    /// machine.
    pub fn has(&self, permission: Permission) -> bool {
        match self {
            _ if permission == Permission::Anyone => true,
            Self::Anonymous(_) | Self::Examiner(..) | Self::Acting(_) | Self::Token(_) => false,
            Self::Operator | Self::Officer(_) => permission != Permission::Host,
            Self::Person(profile) | Self::Program(profile) => {
                permission.roles().iter().any(|role| profile.roles.contains(role))
            }
            Self::Host => permission == Permission::Host,
        }
    }

    /// Returns the caller's profile, or `None` for callers whose access is not based on roles.
    pub fn profile(&self) -> Option<&Profile> {
        match self {
            Self::Person(profile) | Self::Examiner(_, profile) | Self::Program(profile) => Some(profile),
            Self::Acting(acting) => Some(&acting.profile),
            Self::Token(holder) => Some(&holder.profile),
            Self::Anonymous(_) | Self::Operator | Self::Officer(_) | Self::Host => None,
        }
    }

    /// Returns the districts in which the caller has `permission`: their own, unless a role other than `district`
    /// grants it.
    pub(crate) fn scope(&self, permission: Permission) -> Scope {
        if let Some(profile) = self.examiner().and(self.profile()) {
            return Scope(Some(profile.districts.clone()).filter(|own| !own.is_empty()));
        }
        let is_limited = |profile: &&Profile| {
            permission
                .roles()
                .iter()
                .all(|role| *role == Role::District || !profile.roles.contains(role))
        };
        Scope(
            self.profile()
                .filter(is_limited)
                .map(|profile| profile.districts.clone()),
        )
    }

    /// Returns whether the caller presented only the operators' token, in strict mode or not. That token does not
    /// identify a person.
    pub(crate) fn is_shared_token(&self) -> bool {
        *self == Self::Operator || matches!(self, Self::Program(profile) if profile.name == OPS)
    }

    /// Returns the officer's name under which the caller's approvals count, or `None` if the caller is not an officer.
    pub(crate) fn officer(&self) -> Option<&str> {
        match self {
            Self::Officer(name) => Some(name),
            Self::Person(profile) => profile.is_officer().then_some(&profile.name),
            Self::Anonymous(_)
            | Self::Operator
            | Self::Examiner(..)
            | Self::Acting(_)
            | Self::Token(_)
            | Self::Program(_)
            | Self::Host => None,
        }
    }

    pub fn audit_name(&self) -> String {
        match self {
            Self::Anonymous(address) => format!("unknown at {address}"),
            Self::Operator => OPS.to_owned(),
            Self::Officer(name) => Actor::Officer(name).to_string(),
            Self::Person(profile) if profile.is_officer() => Actor::Officer(&profile.name).to_string(),
            Self::Person(profile) => Actor::User(&profile.name).to_string(),
            Self::Examiner(_, profile) => Actor::Examiner(&profile.name).to_string(),
            Self::Acting(acting) => match &acting.programme {
                Some(programme) => Actor::Acting(acting.duty, &acting.profile.name, programme).to_string(),
                None => Actor::Examiner(&acting.profile.name).to_string(),
            },
            Self::Token(holder) => holder.actor.clone(),
            Self::Program(profile) => Actor::Token(&profile.name).to_string(),
            Self::Host => "host".to_owned(),
        }
    }
}

impl Scope {
    pub(crate) fn sees(&self, district: DistrictId) -> bool {
        self.0.as_ref().is_none_or(|own| own.contains(&district))
    }

    /// Returns whether an alarm's location is in scope. Locations without a district belong to the centre, and are
    /// visible only to callers who see all districts.
    pub(crate) fn sees_place(&self, place: &AlarmPlace) -> bool {
        place.district.as_ref().map_or(self.is_whole_state(), |named| {
            self.sees(DistrictId(named.id as u16))
        })
    }

    pub(crate) fn is_whole_state(&self) -> bool {
        self.0.is_none()
    }
}
