//! A site is what one group of nodes serves: a venue that has its own nodes, or the rest of a district. Its nodes are
//! each other's peers, and share one feed and one set of keys. See decision 48.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::{
    hash::Hash,
    ids::{CandidateId, DistrictId},
    roster::{Candidate, access_code_hash, normal_access_code},
};

/// A venue's id within its district. It is derived from the venue's name, so a restored centre cannot reuse it for
/// another venue.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct VenueId(pub u64);

/// Identifies a site. A district's own site sorts before the sites of its venues.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Site {
    /// The site's district, by which roles, results and the console group sites.
    pub district: DistrictId,
    /// The venue, or `None` for the district's own nodes.
    pub venue: Option<VenueId>,
}

/// What a node knows of its site in addition to [`crate::feed::District`]. The token key in that document is also
/// specific to the site.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SiteInfo {
    /// The node's site, which never changes.
    pub site: Site,
    /// The venue's name; empty for a district's own site.
    pub venue: String,
    /// The site's key for [`rehash`]. Only this site's nodes have it, so it also proves to a restored centre which site
    /// a node belongs to.
    pub code_key: Hash,
}

impl Site {
    /// Returns the district's own site, for the district that this site is in.
    #[must_use]
    pub fn of_district(self) -> Self {
        self.district.into()
    }
}

impl From<DistrictId> for Site {
    fn from(district: DistrictId) -> Self {
        Self {
            district,
            venue: None,
        }
    }
}

/// Formats the site as, for example, `7` or `7/00c0ffee00c0ffee`. Keys are derived from this text, so never change it.
impl fmt::Display for Site {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.district)?;
        self.venue.map_or(Ok(()), |venue| write!(f, "/{:016x}", venue.0))
    }
}

impl SiteInfo {
    /// Creates a value.
    pub fn new(site: Site, venue: String, code_key: Hash) -> Self {
        Self {
            site,
            venue,
            code_key,
        }
    }

    /// Returns whether `typed` is the access code of `entrant`, whose hash was rehashed for this site. `cluster_key` is
    /// [`crate::feed::District::code_key`].
    pub fn is_access_code(&self, cluster_key: &Hash, entrant: &Candidate, typed: &str) -> bool {
        normal_access_code(typed).is_some_and(|code| {
            let first = access_code_hash(cluster_key, entrant.id, &code);
            // blake3's own comparison is constant-time.
            blake3::Hash::from(rehash(&self.code_key, entrant.id, first).0) == entrant.code_hash.0
        })
    }
}

impl fmt::Debug for SiteInfo {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "SiteInfo({}, key not shown)", self.site)
    }
}

/// Hashes an access code's hash again under a site's key, which gives the hash that the site receives. The centre
/// stores only `code_hash`, so it cannot hash the printed code itself under another key.
pub fn rehash(site_key: &Hash, candidate: CandidateId, code_hash: Hash) -> Hash {
    let input = [&candidate.0.to_be_bytes()[..], code_hash.as_bytes()].concat();
    Hash(*blake3::keyed_hash(site_key.as_bytes(), &input).as_bytes())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_rehashed_code_fits_its_own_site_alone() {
        let (cluster_key, id) = (Hash([1; 32]), CandidateId(5));
        let info = |key| SiteInfo::new(DistrictId(1).into(), String::new(), Hash([key; 32]));
        let first = access_code_hash(&cluster_key, id, "ABCDEFGHJKLMNPQR");
        let entrant = Candidate {
            id,
            district: DistrictId(1),
            name: String::new(),
            roll: String::new(),
            batch: String::new(),
            extra_permille: 0,
            code_hash: rehash(&info(2).code_key, id, first),
        };
        assert!(info(2).is_access_code(&cluster_key, &entrant, "abcd-efgh-jklm-npqr"));
        assert!(!info(2).is_access_code(&cluster_key, &entrant, "abcd-efgh-jklm-npqs"));
        assert!(!info(3).is_access_code(&cluster_key, &entrant, "abcd-efgh-jklm-npqr"));
    }

    #[test]
    fn the_text_that_keys_are_derived_from_stays() {
        let district = Site::from(DistrictId(7));
        let venue = Site {
            venue: Some(VenueId(0xc0_ffee)),
            ..district
        };
        assert_eq!(
            [district, venue].map(|site| site.to_string()),
            ["7", "7/0000000000c0ffee"]
        );
    }
}
