//! The computer at which a candidate sits, and the lock (kiosk software) that it reports. A node cannot verify the
//! report, so this catches mistakes but proves nothing. See decision 49.

use std::{fmt, net::IpAddr};

use serde::{Deserialize, Serialize};

use crate::ids::DeviceTag;

/// The prefix of the number of an exam stick (a bootable, locked-down USB drive) in its browser's `User-Agent`.
const STICK_PRODUCT: &str = "ParikshaStick/";
const STICK_CHARS_MAX: usize = 32;

/// The kiosk software that a computer reports running. Its JSON names are a stored format.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(tag = "lock", rename_all = "kebab-case")]
pub enum Lock {
    /// An ordinary browser.
    None,
    /// Safe Exam Browser, but not with the settings of this exam and site.
    OtherSeb,
    /// Safe Exam Browser with the exam's settings file.
    Seb,
    /// The exam stick, a bootable USB drive with a locked-down browser.
    Stick {
        /// The stick's number, chosen at random when it first boots.
        stick: String,
    },
}

/// The computer at which an attempt was started, or to which it was moved. Its JSON names are a stored format.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Computer {
    /// The device's tag within this attempt.
    pub device: DeviceTag,
    /// The address that the node saw. Behind a router, a whole school shares one address.
    pub address: IpAddr,
    /// The reported lock, whose fields are flattened into this object in JSON.
    #[serde(flatten)]
    pub lock: Lock,
}

impl Lock {
    /// Returns the exam stick that a `User-Agent` header names, if any.
    pub fn of_user_agent(agent: &str) -> Option<Self> {
        let number = agent
            .split(' ')
            .find_map(|word| word.strip_prefix(STICK_PRODUCT))?;
        let is_number = (1..=STICK_CHARS_MAX).contains(&number.len())
            && number.bytes().all(|byte| byte.is_ascii_alphanumeric());
        is_number.then(|| Self::Stick { stick: number.into() })
    }

    /// Returns whether this satisfies an exam that requires locked-down computers.
    pub fn is_locked(&self) -> bool {
        match self {
            Self::None | Self::OtherSeb => false,
            Self::Seb | Self::Stick { .. } => true,
        }
    }

    /// Returns the stick's number, or `None` if the lock is not an exam stick.
    pub fn stick(&self) -> Option<&str> {
        match self {
            Self::Stick { stick } => Some(stick),
            Self::None | Self::OtherSeb | Self::Seb => None,
        }
    }
}

impl Computer {
    /// Creates a value.
    pub fn new(device: DeviceTag, address: IpAddr, lock: Lock) -> Self {
        Self {
            device,
            address,
            lock,
        }
    }
}

/// Formats the computer as, for example, `10.0.0.7, exam stick 0A1B2C3D4E5F`.
impl fmt::Display for Computer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}, ", self.address)?;
        match &self.lock {
            Lock::None => f.write_str("not locked"),
            Lock::OtherSeb => f.write_str("Safe Exam Browser without this exam's file"),
            Lock::Seb => f.write_str("Safe Exam Browser"),
            Lock::Stick { stick } => write!(f, "exam stick {stick}"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        hall::{Entry, EntryId, FullEntry},
        record::Event,
    };

    #[test]
    fn a_stick_is_known_by_its_user_agent() {
        let of = |product: &str| Lock::of_user_agent(&format!("Mozilla/5.0 (X11; Linux x86_64) {product}"));
        assert_eq!(
            of("ParikshaStick/0A1B2C3D4E5F").unwrap().stick(),
            Some("0A1B2C3D4E5F")
        );
        let long = format!("ParikshaStick/{}", "A".repeat(STICK_CHARS_MAX + 1));
        for other in ["Chrome/140", "ParikshaStick/", "ParikshaStick/<b>", &long] {
            assert_eq!(of(other), None, "{other}");
        }
    }

    #[test]
    fn stored_entries_about_computers_are_read_and_written_alike() {
        let id = EntryId([1; 6]);
        for (act, words) in [
            (
                r#""computer-used","device":7,"address":"10.0.0.7","lock":"stick","stick":"0A1B""#,
                "at computer 10.0.0.7, exam stick 0A1B",
            ),
            (
                r#""computer-used","device":7,"address":"fd00::7","lock":"seb""#,
                "at computer fd00::7, Safe Exam Browser",
            ),
            (
                r#""computer-refused","device":7,"address":"10.0.0.7","lock":"other-seb""#,
                "not let in at computer 10.0.0.7, Safe Exam Browser without this exam's file",
            ),
            (
                r#""computer-refused","device":7,"address":"10.0.0.7","lock":"none""#,
                "not let in at computer 10.0.0.7, not locked",
            ),
            (
                r#""lock-waived","device":7,"why":"no stick""#,
                "computer without a lock allowed (no stick)",
            ),
            (r#""page-left""#, "the exam page was out of view for a while"),
        ] {
            let note = format!(r#"{{"at":5,"by":"","act":{act}}}"#);
            assert_eq!(
                Entry::parse(id.record_id(), &note),
                None,
                "older programs only keep it"
            );
            let entry = FullEntry::read(&[(id.record_id(), note.clone())].into(), id).unwrap();
            assert_eq!(entry.to_string(), words);
            let record = Event::Incident {
                id: id.record_id(),
                note,
            };
            assert_eq!(entry.events(id), [record]);
        }
    }
}
