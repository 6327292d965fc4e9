//! Invitations for venues' nodes. An engineer issues them, and the district hands them out later. A token's secret is
//! therefore derived from the cluster key, so that it can be shown again until it is used. The state stores only its
//! hash.

use std::{collections::BTreeSet, time::Duration};

use exams::Venue;
use ops_api::{
    NodeInvitation, Permission, VenuesToInvite,
    machines::members::{HandOutInvitations, InviteVenueNodes},
};
use protocol::{
    hash::Hash,
    ids::NodeId,
    site::Site,
    wire::{
        invitation::{COORDINATORS_MAX, Invitation},
        join::{JoinToken, Newcomer},
    },
};
use state::{
    Command, State, SubjectCommand,
    sites::{InvitedNode, SiteCommand, VenueInvitation},
};

use super::{
    ca,
    join_tokens::{secret, waits_until},
};
use crate::{Caller, Handler, Remedy, Service, ServiceError, machines::districts, query::district_name};

/// The lifetime of an invitation. It is long enough for one person to visit all of a district's venues.
const LASTS: Duration = Duration::from_hours(30 * 24);

/// The number of nodes that a venue gets, unless a single node is invited by name.
const PAIR: usize = 2;

/// The maximum lengths of the district's and the venue's parts in a node's name. With a suffix, the name still fits
/// into one DNS label.
const DISTRICT_CHARS_MAX: usize = 16;
const VENUE_CHARS_MAX: usize = 32;

impl Handler for InviteVenueNodes {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (asked, now) = (self.body, service.now());
        check_names(&asked)?;
        let district = districts::find(&service, &asked.district)?;
        service
            .wait_until_applied(|state| state.has_site_keys().then_some(()))
            .await?;
        // Validate all invitations before proposing any.
        let (sites, new) = service.centre.read(|state| {
            let venues = requested_venues(state, district, asked.venue.as_deref())?;
            let mut taken = state.nodes().map(|(_, row)| row.name.to_lowercase()).collect();
            let mut new: Vec<_> = venues
                .iter()
                .map(|venue| invitation(&service, state, venue, &asked, &mut taken))
                .collect();
            new.retain(|one| !one.nodes.is_empty());
            new.iter()
                .try_for_each(|one| state.check_invitation(one, now).map(drop))?;
            Ok::<_, ServiceError>((
                venues.iter().map(|venue| venue.site()).collect::<BTreeSet<_>>(),
                new,
            ))
        })?;
        for one in &new {
            let command = SubjectCommand::Sites(SiteCommand::Invite(one.clone()));
            service.propose(&caller, Command::Subject(command)).await?;
        }
        if let Some(last) = new.last() {
            let (site, secret_hash) = (
                Venue::site_named(district, &last.venue),
                last.nodes[0].secret_hash,
            );
            let is_there = |state: &State| {
                let mut joins = state
                    .nodes_at(site)
                    .filter_map(|(id, _)| state.join(Newcomer::Node(id)));
                joins.any(|join| join.secret_hash == secret_hash).then_some(())
            };
            service.wait_until_applied(is_there).await?;
        }
        let mut all = waiting(&service, |site| sites.contains(&site))?;
        all.retain(|one| asked.name.as_ref().is_none_or(|name| one.node == name.trim()));
        for one in &mut all {
            one.changed = new
                .iter()
                .flat_map(|made| &made.nodes)
                .any(|made| made.name == one.node);
        }
        Ok(all)
    }
}

impl Handler for HandOutInvitations {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let scope = caller.scope(Permission::Invitations);
        let district = self
            .district
            .map(|name| districts::find(&service, &name))
            .transpose()?;
        if district.is_some_and(|district| !scope.sees(district)) {
            return Err(ServiceError::forbidden("that is not one of your districts"));
        }
        let all = waiting(&service, |site| {
            scope.sees(site.district) && district.is_none_or(|district| district == site.district)
        })?;
        if !all.is_empty() {
            let district_of =
                |state: &State, one: &NodeInvitation| Some(state.node(NodeId(one.id))?.district);
            let districts = service
                .centre
                .read(|state| all.iter().filter_map(|one| district_of(state, one)).collect());
            let note = SubjectCommand::Sites(SiteCommand::NoteHandedOut(all.len() as u32, districts));
            service.propose(&caller, Command::Subject(note)).await?;
        }
        Ok(all)
    }
}

fn check_names(asked: &VenuesToInvite) -> Result<(), ServiceError> {
    for host in asked.host.iter().chain(&asked.domain) {
        if link::web::name_in(&format!("https://{host}")) != Some(host.to_lowercase()) {
            return Err(ServiceError::bad_request(format!(
                "`{host}` is not a host name or domain, such as exam.example.org"
            )));
        }
    }
    let why = match (&asked.venue, &asked.name, &asked.host, &asked.domain) {
        (None, Some(_), ..) => "an exam server's name is for one exam centre; name that too",
        (_, None, Some(_), _) => {
            "a host name is for one exam server; name that exam server, or give a domain for all"
        }
        (_, Some(name), None, Some(_)) if label(name, usize::MAX) != name.to_lowercase() => {
            "with a domain, an exam server's name has only letters a to z, digits and dashes"
        }
        _ => return Ok(()),
    };
    Err(ServiceError::bad_request(why))
}

fn requested_venues<'a>(
    state: &'a State,
    district: protocol::ids::DistrictId,
    name: Option<&str>,
) -> Result<Vec<&'a Venue>, ServiceError> {
    let venues = match name {
        Some(name) => Vec::from_iter(state.venue(district, name)),
        None => state
            .venues()
            .into_iter()
            .filter(|venue| venue.district == district)
            .collect(),
    };
    if venues.is_empty() {
        let place = district_name(state, district);
        let has_any = state.venues().iter().any(|venue| venue.district == district);
        return Err(match name.filter(|_| has_any) {
            Some(name) => ServiceError::not_found(format!(
                "{place} has no exam centre `{name}`; give its whole name"
            ))
            .remedy(Remedy::ListVenues),
            None => ServiceError::not_found(format!(
                "{place} has no exam centre; import the list of exam centres first"
            )),
        });
    }
    Ok(venues)
}

/// Builds the invitation for the nodes that a venue lacks, and for those whose invitation has expired or needs another
/// host. `taken` contains all node names in lower case, and the new names are added to it.
fn invitation(
    service: &Service,
    state: &State,
    venue: &Venue,
    asked: &VenuesToInvite,
    taken: &mut BTreeSet<String>,
) -> VenueInvitation {
    let now = service.now();
    let host = |name: &str, held: Option<&String>| {
        let in_domain = asked.domain.as_ref().map(|domain| format!("{name}.{domain}"));
        asked
            .host
            .clone()
            .or(in_domain)
            .map(|host| host.to_lowercase())
            .or(held.cloned())
    };
    let mut nodes = Vec::new();
    if let Some(name) = &asked.name {
        let (name, wanted) = (name.trim(), host(name.trim(), None));
        let is_as_asked = state.nodes_at(venue.site()).any(|(id, row)| {
            let waits = || {
                waits_until(service, state, Newcomer::Node(id), name).is_some()
                    && invited_host(state, id) == wanted.as_ref()
            };
            row.name == name && (row.contact.is_some() || waits())
        });
        if !(asked.keep && is_as_asked) {
            nodes.push((name.to_owned(), wanted));
        }
    } else {
        for (id, row) in state
            .nodes_at(venue.site())
            .filter(|(_, row)| row.contact.is_none())
        {
            let held = invited_host(state, id);
            let has_expired = state
                .join(Newcomer::Node(id))
                .is_none_or(|join| join.expires < now);
            if has_expired || host(&row.name, held).as_ref() != held {
                nodes.push((row.name.clone(), host(&row.name, held)));
            }
        }
        let (stem, lacking) = (
            stem(state, venue, taken),
            PAIR.saturating_sub(state.nodes_at(venue.site()).count()),
        );
        let free = (1_u32..)
            .map(|number| format!("{stem}-{number}"))
            .filter(|name| taken.insert(name.clone()));
        nodes.extend(free.take(lacking).map(|name| (name.clone(), host(&name, None))));
    }
    let expires = now.plus_ms(LASTS.as_millis() as i64);
    let invited = |(name, host): (String, _)| InvitedNode {
        secret_hash: JoinToken::secret_hash(&secret(service, &name, expires)),
        name,
        host,
    };
    VenueInvitation {
        district: venue.district,
        venue: venue.name.clone(),
        nodes: nodes.into_iter().map(invited).collect(),
        expires,
    }
}

/// Returns the prefix of a venue's node names, such as `pune-modern-college`. Six hexadecimal digits of [`Venue::key`]
/// are appended if the venue's name has no Latin letters, or if another venue's nodes use the same prefix.
fn stem(state: &State, venue: &Venue, taken: &BTreeSet<String>) -> String {
    let district = label(&district_name(state, venue.district), DISTRICT_CHARS_MAX);
    let name = label(&venue.name, VENUE_CHARS_MAX);
    let joined = |parts: &[&str]| {
        parts
            .iter()
            .filter(|part| !part.is_empty())
            .copied()
            .collect::<Vec<_>>()
            .join("-")
    };
    let plain = joined(&[&district, &name]);
    let is_anothers = (1..=PAIR).map(|number| format!("{plain}-{number}")).any(|first| {
        taken.contains(&first) && state.nodes_at(venue.site()).all(|(_, row)| row.name != first)
    });
    if name.contains(|sign: char| sign.is_ascii_alphabetic()) && !is_anothers {
        return plain;
    }
    joined(&[
        &district,
        &name,
        &format!("v{:06x}", Venue::key(&venue.name) >> 40),
    ])
}

/// Turns `text` into a DNS label: its ASCII letters and digits in lower case, with one dash for each run of other
/// characters.
fn label(text: &str, chars_max: usize) -> String {
    let words = text
        .split(|sign: char| !sign.is_ascii_alphanumeric())
        .filter(|word| !word.is_empty());
    let mut label = words.collect::<Vec<_>>().join("-").to_ascii_lowercase();
    label.truncate(chars_max);
    label.trim_end_matches('-').to_owned()
}

fn invited_host(state: &State, node: NodeId) -> Option<&String> {
    state.hosts(Newcomer::Node(node))?.first()
}

/// Returns the unused and unexpired invitations of the venues that satisfy `is_wanted`, sorted by district, venue and
/// node.
fn waiting(service: &Service, is_wanted: impl Fn(Site) -> bool) -> Result<Vec<NodeInvitation>, ServiceError> {
    let (ca_fingerprint, now) = (
        Hash(*ca::held(service)?.1.fingerprint().as_bytes()),
        service.now(),
    );
    let mut all: Vec<_> = service.centre.read(|state| {
        let coordinators = state
            .coordinators()
            .filter(|(_, row)| !row.removed)
            .take(COORDINATORS_MAX);
        let coordinators: Vec<_> = coordinators
            .map(|(_, row)| row.entry.link_address.clone())
            .collect();
        let planned = state.nodes().filter(|(_, row)| row.contact.is_none());
        let one = |(id, row): (NodeId, &state::NodeRow)| {
            let site = state.site_of_node(id).filter(|site| is_wanted(*site))?;
            let (venue, newcomer) = (
                state.venue(site.district, state.venue_name(site)?)?,
                Newcomer::Node(id),
            );
            let expires = state.join(newcomer).filter(|join| now <= join.expires)?.expires;
            let invitation = Invitation {
                token: JoinToken {
                    newcomer,
                    secret: secret(service, &row.name, expires),
                    ca_fingerprint,
                },
                coordinators: coordinators.clone(),
                host: invited_host(state, id).cloned(),
            };
            Some(NodeInvitation {
                id: id.0,
                node: row.name.clone(),
                district: district_name(state, site.district),
                venue: venue.name.clone(),
                address: venue.address.clone(),
                invitation: invitation.to_string(),
                host: invitation.host,
                expires: expires.0,
                changed: false,
            })
        };
        planned.filter_map(one).collect()
    });
    all.sort_by_cached_key(|one| (one.district.clone(), exams::fold(&one.venue), one.id));
    Ok(all)
}
