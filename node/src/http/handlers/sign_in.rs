//! `POST /api/v1/sign-in`: candidate number and access code against the roster; a token for every node of the site.

use std::net::IpAddr;

use axum::{Json, extract::State};
use protocol::{
    deadline,
    epoch::Stays,
    feed::District,
    hash::Hash,
    ids::{AttemptKey, CandidateId, DeviceTag, DistrictId},
    roster::{Candidate, access_code_hash, is_access_code, normal_access_code},
    sitting::Sitting,
    time::Instant,
    token::Claims,
};

use super::sittings::{Lobby, has_photo};
use crate::{
    attempts::{eligibility, spare_code},
    feed::Catalogue,
    http::{
        backend::{Backend, district},
        extract::{Anyone, JsonBody},
        forms::{NodeForm, NodesReply, SignInForm, SignInReply},
        problem::Problem,
        whereabouts::Seated,
    },
};

/// A sign-in this long before a sitting opens is noted as one for that sitting.
const AHEAD_MS: i64 = 12 * 3_600_000;

/// Stands for whoever has a number that nobody has, so that looking takes as long. No code is theirs.
static NOBODY: Candidate = Candidate {
    id: CandidateId(0),
    district: DistrictId(0),
    name: String::new(),
    roll: String::new(),
    batch: String::new(),
    extra_permille: 0,
    code_hash: Hash::ZERO,
};

/// Signs a candidate in.
pub async fn sign_in(
    State(backend): State<Backend>,
    Anyone(address): Anyone,
    JsonBody(form): JsonBody<SignInForm>,
) -> Result<Json<SignInReply>, Problem> {
    let catalogue = backend.feed().catalogue();
    let district = district(&catalogue)?;
    let candidate = whose(&backend, &catalogue, district, address, &form).await?;
    // Another each time: what a page tells of its device, another computer may have been copied with.
    let device = DeviceTag(rand::random());
    let now = backend.when().at;
    if backend.limiter().is_sign_in_noted(candidate.id) {
        let keys = current_attempts(&backend, &catalogue, candidate, now);
        backend.attempts().signed_in(&keys, device).await?;
    }
    let claims = Claims {
        candidate: candidate.id,
        district: candidate.district,
        device,
        expires: backend.token_expires(now, None),
        attempt: None,
        stays: Stays::default(),
    };
    let photo = has_photo(&backend, candidate.id).await;
    let lobby = Lobby::of(&backend, &catalogue, candidate, now);
    Ok(Json(SignInReply {
        token: backend.token(district, &claims)?,
        device,
        candidate: lobby.candidate_form(photo),
        server_time: now,
        nodes: nodes(&backend, &catalogue),
        sittings: lobby.forms(),
        look_again_ms: lobby.look_again_ms(),
    }))
}

/// The candidate whose number and code these are. The code is looked at before any limit, so that nobody is shut out by the
/// wrong ones of others; and a number that nobody has is treated as any other, so that nobody learns which there are.
async fn whose<'a>(
    backend: &Backend,
    catalogue: &'a Catalogue,
    district: &District,
    address: IpAddr,
    form: &SignInForm,
) -> Result<&'a Candidate, Problem> {
    let known = eligibility::candidate(catalogue, backend.attempts().table(), form.candidate);
    let (one, typed) = (known.unwrap_or(&NOBODY), &form.access_code);
    // Only an exam's entrants come with their hashes rehashed. Both are computed, so that the time tells nothing.
    let is_entrant =
        (catalogue.site.as_ref()).is_some_and(|site| site.is_access_code(&district.code_key, one, typed));
    let is_right = (is_access_code(&district.code_key, one, typed) | is_entrant)
        || spare_code::redeem(backend.attempts(), catalogue, form.candidate, &form.access_code).await?;
    let Some(candidate) = known.filter(|_| is_right) else {
        backend.limiter().wrong_code(address, form.candidate)?;
        return Err(refusal(backend, catalogue, district, form).await);
    };
    backend.limiter().sign_in_from(address)?;
    Ok(candidate)
}

/// They may have come to the wrong exam centre.
async fn refusal(
    backend: &Backend,
    catalogue: &Catalogue,
    district: &District,
    form: &SignInForm,
) -> Problem {
    let Some(code) = normal_access_code(&form.access_code) else {
        return Problem::sign_in_refused();
    };
    let code_hash = access_code_hash(&district.code_key, form.candidate, &code);
    let seated = match backend.seat_finder() {
        Some(finder) => finder.find(form.candidate, code_hash).await,
        None => Seated::Unknown,
    };
    match (seated, catalogue.venue()) {
        (Seated::Elsewhere(whereabouts), _) => Problem::seated_elsewhere(whereabouts),
        (Seated::Unknown, Some(venue)) => Problem::sign_in_refused_at(venue),
        (Seated::Unknown, None) | (Seated::Nowhere, _) => Problem::sign_in_refused(),
    }
}

/// The candidate's attempts of sittings that are on, or soon will be.
fn current_attempts(
    backend: &Backend,
    catalogue: &Catalogue,
    candidate: &Candidate,
    now: Instant,
) -> Vec<AttemptKey> {
    let is_current = |sitting: &Sitting| {
        let extra_permille = || {
            catalogue
                .listing(sitting.exam(), candidate)
                .candidate
                .extra_permille
        };
        // A record of a closed exam would make the centre load all its attempts again.
        !catalogue.is_closed(sitting.id)
            && eligibility::is_theirs(catalogue, backend.attempts().table(), sitting, candidate)
            && now <= deadline::at_start(sitting, sitting.closes, extra_permille()).max(sitting.closes)
            && now >= sitting.opens.plus_ms(-AHEAD_MS)
    };
    let sittings = catalogue.sittings.values().filter(|sitting| is_current(sitting));
    sittings
        .map(|sitting| AttemptKey {
            sitting: sitting.id,
            candidate: candidate.id,
        })
        .collect()
}

/// `GET /api/v1/nodes`: for the device check, which tries each node before anybody has signed in.
pub async fn district_nodes(State(backend): State<Backend>, _: Anyone) -> Json<NodesReply> {
    Json(NodesReply {
        nodes: nodes(&backend, &backend.feed().catalogue()),
    })
}

/// Where the page may go: this node, then the others of the district.
fn nodes(backend: &Backend, catalogue: &Catalogue) -> Vec<NodeForm> {
    let own = backend.attempts().table().own();
    let peers = catalogue.peers_of(own);
    let entries = catalogue.node(own).into_iter().chain(peers);
    entries
        .map(|entry| NodeForm {
            name: entry.name.clone(),
            url: entry.candidate_url.clone(),
        })
        .collect()
}
