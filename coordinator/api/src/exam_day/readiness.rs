//! Whether each venue could hold the coming sittings, and what it still lacks.

use std::{collections::BTreeMap, sync::Arc};

use serde::{Deserialize, Serialize};

use crate::operation::operations;

operations! {
    /// Shows what the venues lack for the coming sittings, and whom to call. It may be a few seconds old, and is cheap to poll.
    Get "/api/v1/readiness", Status,
    GetReadiness {
        /// The district's name or number. The default is all districts that the caller may see.
        district: Option<String>,
    } => Arc<ReadinessReport>;
}

/// The readiness of the venues in which candidates of a coming sitting are seated. While no sitting is planned, or a
/// district has assigned no seats, all venues count.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ReadinessReport {
    /// When it was computed.
    pub at: i64,
    /// The number of venues in all listed districts.
    pub venues: u64,
    /// The number of venues that lack nothing.
    pub ready: u64,
    /// The districts, sorted by name. Districts that take no part in the coming sittings are omitted.
    pub districts: Vec<DistrictReadiness>,
}

/// One district's venues.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct DistrictReadiness {
    /// The district's name.
    pub name: String,
    /// The number of the district's venues. Its own nodes count as one venue if they serve candidates but no imported
    /// venue.
    pub venues: u64,
    /// The number of venues that lack nothing. A venue without nodes is ready when the district's own nodes are.
    pub ready: u64,
    /// The accounts that have the role `district` here, and a phone number.
    pub contacts: Vec<Contact>,
    /// The district's own nodes, if it needs them, and then the venues that have nodes, sorted by name.
    pub sites: Vec<SiteReadiness>,
}

/// Somebody to call.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Contact {
    /// The name of their account.
    pub name: String,
    /// The phone number, as it was entered.
    pub phone: String,
}

/// The readiness of one site: the nodes of a venue, or a district's own nodes.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct SiteReadiness {
    /// The venue's name. Null for the district's own nodes.
    pub venue: Option<String>,
    /// For the district's own nodes, the venues that they serve because those have no nodes.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub serves: Vec<String>,
    /// The number of candidates in the site's largest coming sitting.
    pub candidates: u64,
    /// What the site lacks, each gap with an English explanation. Empty when the site is ready.
    pub missing: BTreeMap<Gap, String>,
}

/// What a site can lack, in the order in which it should be put right.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum Gap {
    /// Candidates depend on the district's own nodes, and none was invited.
    NoNode,
    /// A node was invited and has not joined.
    NotJoined,
    /// There is no second node, so the exam stops if the first fails. Not reported for an installation on one PC.
    OneNode,
    /// A node is off, or cannot reach the centre.
    NotHeard,
    /// A node lacks the candidates of a coming sitting, or their latest changes.
    Roster,
    /// A node lacks a coming sitting or its sealed paper.
    Paper,
    /// A node's certificate expires within 14 days, or the node has no certificate for browsers though most nodes have
    /// one.
    Certificate,
    /// A node's clock is wrong or not confirmed.
    Clock,
    /// There is no valid drill (test run of the site): none was held, the last one failed or is over 30 days old, or a
    /// node or an address has changed since. On one PC, only a failed drill is reported.
    Drill,
    /// The hall codes changed after the sheets were made, because a node was removed.
    HallSheets,
    /// Another problem: a node's `doctor` check finds a fault, no other node confirms its answers, it reports another
    /// reason, or its version is too old to report readiness.
    Other,
}

impl Gap {
    /// Returns the name that is used in JSON and in the labels of metrics.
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
    /// The district, including the contacts to call.
    pub district: &'a DistrictReadiness,
    /// The sites, each with its English explanation of the gap.
    pub sites: Vec<(&'a SiteReadiness, &'a str)>,
}

impl ReadinessReport {
    pub fn new(at: i64, districts: Vec<DistrictReadiness>) -> Self {
        Self {
            at,
            venues: districts.iter().map(|one| one.venues).sum(),
            ready: districts.iter().map(|one| one.ready).sum(),
            districts,
        }
    }

    /// Groups the sites by gap and then by district, so that each [`Lacking`] is one telephone call.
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
    /// Returns the number of venues that depend on this site's nodes, at least 1.
    pub fn venues(&self) -> u64 {
        self.serves.len().max(1) as u64
    }
}

impl Lacking<'_> {
    /// Returns the number of venues that depend on these sites.
    pub fn venues(&self) -> u64 {
        self.sites.iter().map(|(site, _)| site.venues()).sum()
    }
}
