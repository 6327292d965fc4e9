//! An invitation: a join token together with everything else that a new machine cannot discover, as one word to paste.
//! The format is `TOKEN@HOST:PORT,HOST:PORT/NAME=CHECK`, where `/NAME` is optional. A bare token is also accepted. The
//! checksum `CHECK` detects truncation and typing errors.

use std::{fmt, str::FromStr};

use super::join::{BadToken, JoinToken};
use crate::hash::Hash;

/// The maximum number of coordinators in an invitation.
pub const COORDINATORS_MAX: usize = 9;

/// Everything that the `setup` command needs in order to join a machine.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Invitation {
    /// The one-time token.
    pub token: JoinToken,
    /// The coordinators' addresses, as `host:port`.
    pub coordinators: Vec<String>,
    /// The host name by which candidates will reach the node, if one was chosen.
    pub host: Option<String>,
}

impl fmt::Display for Invitation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let host = self.host.as_ref().map(|host| format!("/{host}"));
        let text = format!(
            "{}@{}{}",
            self.token,
            self.coordinators.join(","),
            host.unwrap_or_default()
        );
        write!(f, "{text}={}", check_of(&text))
    }
}

fn check_of(text: &str) -> String {
    Hash::blake3(text.as_bytes()).to_string()[..6].to_owned()
}

impl FromStr for Invitation {
    type Err = BadToken;

    /// Ignores white space and quotation marks, because mail breaks long lines and people copy the quotes around an
    /// invitation.
    fn from_str(text: &str) -> Result<Self, BadToken> {
        let is_noise = |sign: char| sign.is_whitespace() || "\u{feff}\u{200b}\"'“”‘’<>".contains(sign);
        let text = text.replace(is_noise, "");
        let (text, check) = text.split_once('=').unwrap_or((&text, ""));
        if text.contains('@') && check != check_of(text) {
            return Err(BadToken);
        }
        let (token, rest) = text.split_once('@').unwrap_or((text, ""));
        let (coordinators, host) = rest.split_once('/').unwrap_or((rest, ""));
        let coordinators: Vec<&str> = coordinators.split(',').filter(|one| !one.is_empty()).collect();
        let has_port = |address: &&str| {
            let port = address.rsplit_once(':').map(|(_, port)| port.parse::<u16>());
            matches!(port, Some(Ok(_)))
        };
        if coordinators.len() > COORDINATORS_MAX || !coordinators.iter().all(has_port) {
            return Err(BadToken);
        }
        Ok(Self {
            token: token.parse()?,
            coordinators: coordinators.into_iter().map(str::to_owned).collect(),
            host: (!host.is_empty()).then(|| host.to_owned()),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{ids::NodeId, wire::join::Newcomer};

    #[test]
    fn an_invitation_is_read_back_also_as_mail_brings_it_and_a_token_alone_is_one() {
        let whole = Invitation {
            token: JoinToken {
                newcomer: Newcomer::Node(NodeId(7)),
                secret: [1; 16],
                ca_fingerprint: Hash([2; 32]),
            },
            coordinators: vec!["centre.example:7400".into(), "[2001:db8::1]:7400".into()],
            host: Some("pune-1.exam.example".into()),
        };
        let text = whole.to_string();
        assert_eq!(text.parse(), Ok(whole.clone()));
        let mailed = format!("\u{feff} “{}\r\n{}”\r\n", &text[..70], &text[70..]);
        assert_eq!(mailed.parse(), Ok(whole.clone()));
        let bare: Invitation = whole.token.to_string().parse().unwrap();
        assert_eq!((bare.coordinators.len(), bare.host), (0, None));
        assert_eq!(text.replace("pune", "pume").parse::<Invitation>(), Err(BadToken));
        for cut in (0..text.len()).filter(|cut| Some(*cut) != text.find('@')) {
            assert_eq!(text[..cut].parse::<Invitation>(), Err(BadToken));
        }
    }
}
