//! The sign-in addresses that are printed on admit cards.

use std::collections::BTreeMap;

use ops_api::{NodeRow, prepare::cards::VenueCards};

use super::CardsError;

/// The addresses of the exam page, by district. For a venue with its own nodes, the centre supplies the address
/// instead.
#[derive(Default)]
pub struct Addresses {
    pub(super) everywhere: Option<String>,
    /// The nodes' addresses, keyed by district name.
    pub(super) of_nodes: BTreeMap<String, Vec<String>>,
}

impl Addresses {
    /// Uses `address` for all districts. Fails unless it is an HTTPS address.
    pub fn everywhere(address: String) -> Result<Self, CardsError> {
        if !address.starts_with("https://") {
            return Err(CardsError::NotHttps);
        }
        Ok(Self {
            everywhere: Some(address),
            ..Self::default()
        })
    }

    /// Spreads each district's candidates over those of its nodes that have joined the cluster. Venues' own nodes are
    /// ignored.
    pub fn of_nodes(nodes: Vec<NodeRow>) -> Self {
        let mut all = Self::default();
        for node in nodes
            .into_iter()
            .filter(|node| node.venue.is_none() && !node.candidate_url.is_empty())
        {
            let of_district = all.of_nodes.entry(node.district).or_default();
            of_district.push(node.candidate_url);
        }
        all
    }

    /// Checks that the candidates of `venue` have an address to sign in at.
    pub(super) fn check(&self, venue: &VenueCards) -> Result<(), CardsError> {
        match (venue.candidates.first(), venue.own_nodes) {
            (Some(first), None) => self.of_candidate(&venue.district, first.0).map(drop),
            (Some(_), Some(0)) => Err(CardsError::NoVenueAddress(format!(
                "{} ({})",
                venue.venue, venue.district
            ))),
            (None, _) | (_, Some(_)) => Ok(()),
        }
    }

    /// Returns the URL of the exam page for one candidate, with the candidate number in its fragment.
    pub(super) fn of_candidate(&self, district: &str, number: u32) -> Result<String, CardsError> {
        let of_nodes = self.of_nodes.get(district).map_or(&[][..], Vec::as_slice);
        let place = number as usize % of_nodes.len().max(1);
        let base = self.everywhere.as_ref().or_else(|| of_nodes.get(place));
        let base = base.ok_or_else(|| CardsError::NoAddress(district.to_owned()))?;
        Ok(format!("{}/#c={number}", base.trim_end_matches('/')))
    }
}
