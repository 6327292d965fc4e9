//! The secrets of an account: its password hash, TOTP secret, invitation and sessions.
//!
//! Sessions and invitations are MACs under the cluster key, so every coordinator can check them and none stores them.
//! Each MAC covers the account's generation, so incrementing the generation revokes them.

use argon2::{Argon2, PasswordHasher, PasswordVerifier};
use protocol::{roster, time::Instant};
use state::{Account, State};
use totp_rs::{Builder, Totp, TotpError};
use unicode_normalization::UnicodeNormalization;

use super::cluster_key::ClusterKey;

pub const SESSION_PREFIX: &str = "pks1-";

/// The prefix of a session token that also carries the time of its last use.
const STAMPED_PREFIX: &str = "pkc1-";

/// The length that RFC 4226 recommends.
const TOTP_SECRET_BYTES: usize = 20;

/// Normalises a password to NFKC, so that the same text typed on another keyboard is the same password.
pub fn normalise(password: &str) -> String {
    password.nfkc().collect()
}

/// Hashes a password with Argon2id and the crate's defaults, which are OWASP's: 19 MiB and two passes. Blocks.
pub fn hash_password(password: &str) -> Result<String, argon2::password_hash::Error> {
    let salt: [u8; 16] = rand::random();
    Ok(Argon2::default()
        .hash_password_with_salt(password.as_bytes(), &salt)?
        .to_string())
}

/// Returns whether `typed` matches `hash`. It takes just as long when `hash` is `None`, so that timing does not reveal
/// which accounts exist. Blocks.
pub fn is_password(typed: &str, hash: Option<&str>) -> bool {
    let normal = normalise(typed);
    // Up to feature level 8, passwords were hashed without normalisation.
    has_hash(&normal, hash) || (normal != typed && has_hash(typed, hash))
}

fn has_hash(password: &str, hash: Option<&str>) -> bool {
    let Some(hash) = hash else {
        let _ = std::hint::black_box(hash_password(password));
        return false;
    };
    Argon2::default()
        .verify_password(password.as_bytes(), hash)
        .is_ok()
}

/// Derives the TOTP secret that is offered when an account is activated, so that both steps of the activation get the
/// same one. It depends on the chosen password, so others who knew the invitation cannot have seen it.
pub fn new_totp_secret(key: &ClusterKey, account: &Account, password: &str) -> Vec<u8> {
    key.mac(
        "pariksha totp secret v1",
        &format!("{} {password}", identity(account)),
    )
    .as_bytes()[..TOTP_SECRET_BYTES]
        .to_vec()
}

/// Builds a TOTP generator with six digits, 30-second steps and SHA-1, which every authenticator app supports. A clock
/// may be one step off.
pub fn totp(secret: Vec<u8>, name: &str) -> Result<Totp, TotpError> {
    Builder::new()
        .with_secret(secret)
        .with_issuer(Some("Pariksha"))
        .with_account_name(name.replace(':', " "))
        .build()
}

/// Returns the parts of an account's invitation code, each with the only officer who may see it (`None` if it is not
/// tied to an officer). With two parts, no officer can activate a second officer's account alone.
pub fn invitation_parts<'a>(key: &ClusterKey, account: &'a Account) -> Vec<(Option<&'a str>, String)> {
    let Some(invitation) = &account.invitation else {
        return Vec::new();
    };
    // Skip an officer who approved their own account's reset: they have no session left in which to fetch their part of
    // the code.
    let officers = invitation
        .officers
        .iter()
        .filter(|name| account.profile.is_officer() && **name != account.profile.name);
    let mut holders: Vec<Option<&str>> = officers.map(|name| Some(name.as_str())).collect();
    if holders.is_empty() {
        holders.push(None);
    }
    let part = |holder: Option<&'a str>| {
        let mac = key.mac(
            "pariksha invitation v1",
            &format!(
                "{} {} {}",
                identity(account),
                invitation.at.0,
                holder.unwrap_or_default()
            ),
        );
        (
            holder,
            roster::access_code(std::array::from_fn(|index| mac.as_bytes()[index])),
        )
    };
    holders.into_iter().map(part).collect()
}

/// Returns whether `typed` consists of all parts of the invitation, in either order, ignoring case, spaces and dashes.
pub fn is_invitation(key: &ClusterKey, account: &Account, typed: &str) -> bool {
    let hash = |text: &str| {
        blake3::hash(
            text.to_uppercase()
                .replace(|sign: char| !sign.is_alphanumeric(), "")
                .as_bytes(),
        )
    };
    let parts: Vec<String> = invitation_parts(key, account)
        .into_iter()
        .map(|(_, part)| part)
        .collect();
    let reversed: String = parts.iter().rev().cloned().collect();
    !parts.is_empty()
        && [parts.concat(), reversed]
            .iter()
            .any(|whole| hash(whole) == hash(typed))
}

/// Creates a session token for an activated account.
pub fn session(key: &ClusterKey, account: &Account, expires: Instant) -> String {
    format!(
        "{SESSION_PREFIX}{}-{}-{}",
        account.number,
        expires.0,
        session_mac(key, account, expires)
    )
}

/// Returns the account of a session token, or `None` if the token is invalid, revoked or expired.
pub fn account_of<'a>(key: &ClusterKey, state: &'a State, token: &str, now: Instant) -> Option<&'a Account> {
    let mut parts = token.strip_prefix(SESSION_PREFIX)?.splitn(3, '-');
    let account = state.account_by_number(parts.next()?.parse().ok()?)?;
    let expires = Instant(parts.next()?.parse().ok()?);
    let mac: blake3::Hash = parts.next()?.parse().ok()?;
    (now < expires && mac == session_mac(key, account, expires)).then_some(account)
}

/// Derives a token that carries the session's time of last use. The original session token cannot be extracted from it
/// without the cluster key. Returns `None` if `session` is not a session token.
pub fn stamp(key: &ClusterKey, session: &str, used: Instant) -> Option<String> {
    let (account_and_end, _) = session.strip_prefix(SESSION_PREFIX)?.rsplit_once('-')?;
    let mac = stamp_mac(key, session, used);
    Some(format!("{STAMPED_PREFIX}{account_and_end}-{}-{mac}", used.0))
}

/// Reverses [`stamp`], returning the session token and its time of last use. Returns `None` if the token is invalid or
/// the account's generation has changed.
pub fn unstamp(key: &ClusterKey, state: &State, token: &str) -> Option<(String, Instant)> {
    let mut parts = token.strip_prefix(STAMPED_PREFIX)?.splitn(4, '-');
    let account = state.account_by_number(parts.next()?.parse().ok()?)?;
    let session = session(key, account, Instant(parts.next()?.parse().ok()?));
    let used = Instant(parts.next()?.parse().ok()?);
    let mac: blake3::Hash = parts.next()?.parse().ok()?;
    (mac == stamp_mac(key, &session, used)).then_some((session, used))
}

fn stamp_mac(key: &ClusterKey, session: &str, used: Instant) -> blake3::Hash {
    key.mac("pariksha stamped session v1", &format!("{session} {}", used.0))
}

/// Computes a session's MAC. It covers the password's hash too, because a restored centre reuses generation numbers.
fn session_mac(key: &ClusterKey, account: &Account, expires: Instant) -> blake3::Hash {
    let password = account
        .credentials
        .as_ref()
        .map_or("", |credentials| &credentials.password_hash);
    key.mac(
        "pariksha session v1",
        &format!("{} {} {password}", identity(account), expires.0),
    )
}

/// Returns the text that identifies an account in MACs. It includes the creation time, because a restored centre may
/// reuse the account's number.
fn identity(account: &Account) -> String {
    format!("{} {} {}", account.number, account.since.0, account.generation)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_password_that_was_hashed_as_typed_keeps_working() {
        let typed = "मेरी \u{95B}मीन पर पे\u{95C} है";
        assert_ne!(normalise(typed), typed);
        let hash = hash_password(typed).unwrap();
        assert!(is_password(typed, Some(&hash)));
        assert!(!is_password("मेरी \u{95B}मीन पर घर है", Some(&hash)));
    }
}
