//! The stored form of a command's author: [`crate::Stamped::by`], which the audit chain also records.
//!
//! The Raft log stores it as text, and rules parse it again. It is a released format, and only this module writes or
//! parses it.

use std::fmt;

/// An account or a named token. Its stored form has a prefix, so that no name can impersonate a part of the system such
/// as `ops`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Actor<'a> {
    /// A person whose approvals count.
    Officer(&'a str),
    /// A person who runs her own tests, and may issue only the commands that concern them.
    Examiner(&'a str),
    /// Any other person with an account.
    User(&'a str),
    /// A program with a named token.
    Token(&'a str),
    /// An examiner who acts for a programme: her duty, her name, and the programme's short name.
    Acting(Duty, &'a str, &'a str),
    /// A program with an owner's token: the token's name and number, such as `app#7`, and then its owner and maker in words.
    Program(&'a str, &'a str),
}

/// How a person acts for a programme.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Duty {
    /// She does all that an owner of tests does.
    Manager,
    /// She looks after the groups for which the list names her.
    Trainer,
}

impl<'a> Actor<'a> {
    /// Parses the stored form. Returns `None` for the operators' token and for the centre's own tasks.
    pub fn parse(by: &'a str) -> Option<Self> {
        let (prefix, name) = by.split_once(' ')?;
        // A short name has no spaces or brackets, so the last bracket is the programme's.
        let acting = name.strip_suffix(')').and_then(|rest| rest.rsplit_once(" ("));
        let acting = acting.into_iter().flat_map(|(name, programme)| {
            [Duty::Manager, Duty::Trainer].map(|duty| Self::Acting(duty, name, programme))
        });
        let program = name.split_once(" for ");
        [
            Self::Officer(name),
            Self::Examiner(name),
            Self::User(name),
            Self::Token(name),
        ]
        .into_iter()
        .chain(acting)
        .chain(program.map(|(label, behalf)| Self::Program(label, behalf)))
        .find(|actor| actor.prefix() == prefix)
    }

    pub fn name(self) -> &'a str {
        let (Self::Officer(name)
        | Self::Examiner(name)
        | Self::User(name)
        | Self::Token(name)
        | Self::Acting(_, name, _)
        | Self::Program(name, _)) = self;
        name
    }

    fn prefix(self) -> &'static str {
        match self {
            Self::Officer(_) => "officer",
            Self::Examiner(_) => "examiner",
            Self::User(_) => "user",
            Self::Token(_) => "token",
            Self::Acting(Duty::Manager, ..) => "manager",
            Self::Acting(Duty::Trainer, ..) => "trainer",
            Self::Program(..) => "program",
        }
    }
}

impl fmt::Display for Actor<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.prefix(), self.name())?;
        match self {
            Self::Acting(_, _, programme) => write!(f, " ({programme})"),
            Self::Program(_, behalf) => write!(f, " for {behalf}"),
            Self::Officer(_) | Self::Examiner(_) | Self::User(_) | Self::Token(_) => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_actor_has_its_released_form_and_is_read_back() {
        for (actor, stored) in [
            (Actor::Officer("Asha Rao"), "officer Asha Rao"),
            (Actor::User("officer Asha"), "user officer Asha"),
            (Actor::Examiner("Meera"), "examiner Meera"),
            (Actor::Token("ops"), "token ops"),
            (Actor::Program("app#7", "A for B"), "program app#7 for A for B"),
            (
                Actor::Acting(Duty::Manager, "Meera", "fln"),
                "manager Meera (fln)",
            ),
            (
                Actor::Acting(Duty::Trainer, "A (b)", "fln"),
                "trainer A (b) (fln)",
            ),
        ] {
            assert_eq!(actor.to_string(), stored);
            assert_eq!(Actor::parse(stored), Some(actor));
        }
        for other in ["", "ops", "officer", "unknown at ::1", "Asha and Bala"] {
            assert_eq!(Actor::parse(other), None);
        }
    }
}
