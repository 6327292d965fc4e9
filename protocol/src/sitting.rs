//! A sitting: one paper, offered in one time window to a group of candidates in some districts.

use serde::{Deserialize, Serialize};

use crate::{
    hash::Hash,
    ids::{DistrictId, PaperRef, SittingId},
    time::Instant,
};

/// A sitting as the centre plans it and sends it to the nodes that serve it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sitting {
    /// The id that the centre assigned when the sitting was planned.
    pub id: SittingId,
    /// The title that people see.
    pub title: String,
    /// The paper's version that is sat.
    pub paper: PaperRef,
    /// The earliest time at which an attempt may be started.
    pub opens: Instant,
    /// The end of the sitting's window.
    pub closes: Instant,
    /// How long an attempt lasts, in milliseconds, before extra time.
    pub duration_ms: u32,
    /// The districts in which the sitting takes place.
    pub districts: Vec<DistrictId>,
    /// The batch whose candidates may sit, or empty for any batch. An exam's sitting has a reserved batch that no
    /// candidate is in: see [`Self::exam`].
    pub batch: String,
    /// The key for shuffling items and options ([`crate::order`]). The MAC of a telephone code also covers it.
    pub order_secret: Hash,
}

impl Sitting {
    /// Returns whether the sitting admits candidates of `district` and `batch`.
    pub fn includes(&self, district: DistrictId, batch: &str) -> bool {
        self.districts.contains(&district) && (self.batch.is_empty() || self.batch == batch)
    }

    #[cfg(test)]
    pub(crate) fn sample() -> Self {
        use crate::ids::{PaperId, PaperVersion};
        Self {
            id: SittingId(1),
            title: "Sample".into(),
            paper: PaperRef {
                paper: PaperId(1),
                version: PaperVersion(1),
            },
            opens: Instant(0),
            closes: Instant(1),
            duration_ms: 1,
            districts: vec![DistrictId(1)],
            batch: String::new(),
            order_secret: Hash::ZERO,
        }
    }
}
