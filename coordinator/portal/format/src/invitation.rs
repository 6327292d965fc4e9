//! The invitation: everything that a new portal needs from its centre, as one line that a person can paste. It is
//! secret, but grants no access to the centre.

use std::{fmt, str::FromStr};

use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use protocol::hash::Hash;
use serde::{Deserialize, Serialize};

use crate::PortalKeys;

const PREFIX: &str = "pariksha-portal-1.";
const CHECK_DIGITS: usize = 8;

#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Invitation {
    /// The URL at which candidates and the centre reach the portal, such as `https://results.example.org`. It has no
    /// path.
    pub url: String,
    /// The board's public key, as a C2SP verifier key. The portal accepts only files that are signed with it.
    pub board_key: String,
    /// The BLAKE3 hash of the centre's bearer token.
    pub token_hash: Hash,
    /// The keys that, together with an access code, decrypt a candidate's record.
    pub keys: PortalKeys,
}

impl Invitation {
    /// Returns whether `token` is the centre's bearer token. The comparison takes constant time.
    pub fn is_token(&self, token: &str) -> bool {
        blake3::hash(token.as_bytes()) == self.token_hash.0
    }
}

impl fmt::Display for Invitation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let text = URL_SAFE_NO_PAD.encode(serde_json::to_vec(self).map_err(|_| fmt::Error)?);
        write!(f, "{PREFIX}{text}.{}", check(&text))
    }
}

/// Parses an invitation, ignoring any spaces and line breaks that a mail program has added.
impl FromStr for Invitation {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let text: String = text.trim_start_matches('\u{feff}').split_whitespace().collect();
        let rest = text
            .strip_prefix(PREFIX)
            .ok_or("this is not a portal's invitation; those begin with pariksha-portal-1")?;
        let whole = rest
            .split_once('.')
            .filter(|(text, digits)| check(text) == *digits);
        let json = whole.and_then(|(text, _)| URL_SAFE_NO_PAD.decode(text).ok());
        json.and_then(|json| serde_json::from_slice(&json).ok())
            .ok_or("the invitation is cut short or mistyped; copy all of it again")
    }
}

fn check(text: &str) -> String {
    Hash::blake3(text.as_bytes()).to_string()[..CHECK_DIGITS].to_owned()
}
