//! Whether each venue could hold the coming sittings, and what it still lacks.

use std::{collections::BTreeMap, sync::Arc};

use serde::{Deserialize, Serialize};

use crate::operation::operations;

operations! {
    /// Shows what the venues lack for the coming sittings, and whom to call. It may be a few seconds old, and is cheap to poll.
    Get "/api/v1/readiness", Status,
    GetReadiness {
        /// Its name or number. Left out: all that the caller sees.
        district: Option<String>,
    } => Arc<ReadinessReport>;
}

/// The venues in which candidates of a coming sitting are seated. Until seats are given, or a sitting is planned, all venues count.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ReadinessReport {
    /// When it was computed.
    pub at: i64,
    /// The sum over the districts.
    pub venues: u64,
    /// Those that lack nothing.
    pub ready: u64,
    /// By name. Those without a part in the coming sittings are left out.
    pub districts: Vec<DistrictReadiness>,
}

/// One district's venues.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct DistrictReadiness {
    /// As the list of districts has it.
    pub name: String,
    /// Its own nodes count as one if they serve candidates, but no imported venue.
    pub venues: u64,
    /// Those that lack nothing. A venue without nodes is ready when the district's own nodes are.
    pub ready: u64,
    /// Its accounts that have a phone number.
    pub contacts: Vec<Contact>,
    /// Its own nodes if it needs them, and then the venues with nodes, by name.
    pub sites: Vec<SiteReadiness>,
}

/// Somebody to call.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Contact {
    /// The name of their account.
    pub name: String,
    /// As it was entered.
    pub phone: String,
}

/// One group of nodes.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct SiteReadiness {
    /// The name of their venue; null for the district's own.
    pub venue: Option<String>,
    /// The venues without nodes that the district's own serve.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub serves: Vec<String>,
    /// Those of their largest coming sitting.
    pub candidates: u64,
    /// What they lack, each with what the centre knows of it in English. Empty when they are ready.
    pub missing: BTreeMap<Gap, String>,
}

/// What a group of nodes can lack, in the order in which it is put right.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum Gap {
    /// Candidates depend on the district's own nodes, and none was invited.
    NoNode,
    /// A node was invited and has not joined.
    NotJoined,
    /// There is no second node, so the exam stops if the first fails.
    OneNode,
    /// A node is off, or has no line.
    NotHeard,
    /// A node lacks the candidates of a coming sitting, or their latest changes.
    Roster,
    /// A node lacks a coming sitting or its sealed paper.
    Paper,
    /// A node's certificate ends within 14 days, or it has none for browsers though most nodes have.
    Certificate,
    /// A node's clock is wrong or not confirmed.
    Clock,
    /// No drill counts: the last one failed, is over 30 days old, or a node or an address has changed since.
    Drill,
    /// The hall codes changed after the sheets were made, because a node was removed.
    HallSheets,
    /// A node's doctor finds a fault, its copies are not confirmed, it gives another reason, or it is too old to say.
    Other,
}

impl Gap {
    /// As in JSON and in the labels of metrics.
    pub fn name(self) -> &'static str {
        match self {
            Self::NoNode => "no-node",
            Self::NotJoined => "not-joined",
            Self::OneNode => "one-node",
            Self::NotHeard => "not-heard",
            Self::Roster => "roster",
            Self::Paper => "paper",
            Self::Certificate => "certificate",
            Self::Clock => "clock",
            Self::Drill => "drill",
            Self::HallSheets => "hall-sheets",
            Self::Other => "other",
        }
    }
}

/// The sites of one district that lack the same thing.
#[derive(Debug, Clone)]
pub struct Lacking<'a> {
    /// With whom to call.
    pub district: &'a DistrictReadiness,
    /// Each with its sentence about this gap.
    pub sites: Vec<(&'a SiteReadiness, &'a str)>,
}

impl ReadinessReport {
    /// Sums the districts up.
    pub fn new(at: i64, districts: Vec<DistrictReadiness>) -> Self {
        Self {
            at,
            venues: districts.iter().map(|one| one.venues).sum(),
            ready: districts.iter().map(|one| one.ready).sum(),
            districts,
        }
    }

    /// What is missing, by gap and then by district: one telephone call each.
    pub fn by_gap(&self) -> BTreeMap<Gap, Vec<Lacking<'_>>> {
        let mut all = BTreeMap::<_, Vec<_>>::new();
        for district in &self.districts {
            let mut own = BTreeMap::<_, Vec<_>>::new();
            for site in &district.sites {
                for (gap, detail) in &site.missing {
                    own.entry(*gap).or_default().push((site, detail.as_str()));
                }
            }
            for (gap, sites) in own {
                all.entry(gap).or_default().push(Lacking { district, sites });
            }
        }
        all
    }
}

impl SiteReadiness {
    /// How many venues depend on these nodes.
    pub fn venues(&self) -> u64 {
        self.serves.len().max(1) as u64
    }
}

impl Lacking<'_> {
    /// How many venues depend on these sites.
    pub fn venues(&self) -> u64 {
        self.sites.iter().map(|(site, _)| site.venues()).sum()
    }
}
