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
}

impl<'a> Actor<'a> {
    /// Parses the stored form. Returns `None` for the operators' token and for the centre's own tasks.
    pub fn parse(by: &'a str) -> Option<Self> {
        let (prefix, name) = by.split_once(' ')?;
        [
            Self::Officer(name),
            Self::Examiner(name),
            Self::User(name),
            Self::Token(name),
        ]
        .into_iter()
        .find(|actor| actor.prefix() == prefix)
    }

    pub fn name(self) -> &'a str {
        let (Self::Officer(name) | Self::Examiner(name) | Self::User(name) | Self::Token(name)) = self;
        name
    }

    fn prefix(self) -> &'static str {
        match self {
            Self::Officer(_) => "officer",
            Self::Examiner(_) => "examiner",
            Self::User(_) => "user",
            Self::Token(_) => "token",
        }
    }
}

impl fmt::Display for Actor<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.prefix(), self.name())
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
        ] {
            assert_eq!(actor.to_string(), stored);
            assert_eq!(Actor::parse(stored), Some(actor));
        }
        for other in ["", "ops", "officer", "unknown at ::1", "Asha and Bala"] {
            assert_eq!(Actor::parse(other), None);
        }
    }
}
