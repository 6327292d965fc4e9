//! The cursor of the list of changes. It holds only replicated values, so it works at every coordinator. Its MAC finds a
//! cursor that is damaged or another owner's, which would otherwise skip changes unnoticed.

use cluster::keys::cluster_key::ClusterKey;
use state::{State, examiners::ExaminerId, mark_changes::ChangePosition};

use crate::ServiceError;

const START_AGAIN: &str = "empty your copy, and start again without a cursor";

/// How far a program has read one owner's changes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Cursor {
    history: u64,
    /// A digest of the owner's districts. They decide which tests she reaches, and change no test's position.
    districts: u64,
    pub(super) position: ChangePosition,
}

impl Cursor {
    /// Returns the cursor from which a request goes on. After a change of the owner's districts, that is the beginning.
    pub(super) fn resume(
        state: &State,
        owner: ExaminerId,
        given: Option<Self>,
    ) -> Result<Self, ServiceError> {
        let districts = state
            .examiner(owner)
            .into_iter()
            .flat_map(|one| &one.profile.districts);
        let districts: Vec<u8> = districts.flat_map(|id| id.0.to_be_bytes()).collect();
        let beginning = Self {
            history: state.history_id().0,
            districts: shortened(blake3::hash(&districts)),
            position: ChangePosition::default(),
        };
        let Some(given) = given else {
            return Ok(beginning);
        };
        if given.history != beginning.history || given.position > state.newest_change(owner) {
            return Err(ServiceError::bad_request(format!(
                "cursor: the main server was restored since, and may lack marks that you have; {START_AGAIN}"
            )));
        }
        Ok(if given.districts == beginning.districts {
            given
        } else {
            beginning
        })
    }

    pub(super) fn text(self, key: &ClusterKey, owner: ExaminerId) -> String {
        let ChangePosition { revision, test } = self.position;
        let fields = format!("{:x}-{:x}-{revision:x}-{test:x}", self.history, self.districts);
        let mac = key.mac("pariksha changes cursor v1", &format!("{} {fields}", owner.0));
        format!("{fields}-{:x}", shortened(mac))
    }

    pub(super) fn parse(text: &str, key: &ClusterKey, owner: ExaminerId) -> Result<Self, ServiceError> {
        let mut fields = text.split('-').map(|field| u64::from_str_radix(field, 16).ok());
        let mut read = || {
            Some(Self {
                history: fields.next()??,
                districts: fields.next()??,
                position: ChangePosition {
                    revision: fields.next()??,
                    test: fields.next()??,
                },
            })
        };
        let cursor = read().filter(|cursor| cursor.text(key, owner) == text);
        cursor.ok_or_else(|| {
            ServiceError::bad_request(format!(
                "cursor: it is damaged, or belongs to another owner or installation; {START_AGAIN}"
            ))
        })
    }
}

fn shortened(hash: blake3::Hash) -> u64 {
    let first = hash.as_bytes().first_chunk();
    first.map_or_default(|bytes| u64::from_be_bytes(*bytes))
}
