//! `POST /api/v1/sign-in`: checks a candidate's number and access code against the candidate lists, and issues a token
//! that is valid at every node of the site.

use std::net::IpAddr;

use axum::{Json, extract::State};
use protocol::{
    deadline,
    epoch::Stays,
    feed::District,
    hash::Hash,
    ids::{AttemptKey, CandidateId, DeviceTag, DistrictId, SittingId},
    roster::{Candidate, access_code_hash, is_access_code, normal_access_code},
    sitting::Sitting,
    time::Instant,
    token::Claims,
};

use super::sittings::{Lobby, has_photo};
use crate::{
    attempts::{eligibility, spare_code, wall},
    feed::Catalogue,
    http::{
        backend::{Backend, district},
        extract::{Anyone, JsonBody},
        forms::{NodeForm, NodesReply, SignInForm, SignInReply},
        problem::Problem,
        whereabouts::Seated,
    },
};

/// A sign-in is logged for a sitting if it happens at most this long before the sitting opens.
const AHEAD_MS: i64 = 12 * 3_600_000;

/// A dummy candidate, checked in place of an unknown number so that the response time does not reveal which numbers
/// exist. No code matches it.
static NOBODY: Candidate = Candidate {
    id: CandidateId(0),
    district: DistrictId(0),
    name: String::new(),
    roll: String::new(),
    batch: String::new(),
    extra_permille: 0,
    code_hash: Hash::ZERO,
};

pub async fn sign_in(
    State(backend): State<Backend>,
    Anyone(address): Anyone,
    JsonBody(form): JsonBody<SignInForm>,
) -> Result<Json<SignInReply>, Problem> {
    let catalogue = backend.feed().catalogue();
    let district = district(&catalogue)?;
    let (candidate, only) = authenticate(&backend, &catalogue, district, address, &form).await?;
    // Generate a new device tag at each sign-in. An id stored by the page could have been copied to other computers
    // with a disk image.
    let device = DeviceTag(rand::random());
    let now = backend.when().at;
    // Even the lobby shows what an examiner wrote.
    if wall::is_only_in_tests(&catalogue, backend.attempts().table(), candidate.id)
        && wall::has_board_day(&catalogue, now, now)
    {
        return Err(Problem::board_day());
    }
    let claims = Claims {
        candidate: candidate.id,
        district: candidate.district,
        device,
        expires: backend.token_expires(now, None),
        attempt: None,
        stays: Stays::default(),
        code: catalogue.code(candidate.id),
        only,
    };
    if backend.limiter().is_sign_in_noted(candidate.id) {
        let mut keys = current_attempts(&backend, &catalogue, candidate, now);
        keys.retain(|key| claims.covers(catalogue.original_of(key.sitting)));
        backend.attempts().signed_in(&keys, device).await?;
    }
    let photo = has_photo(&backend, candidate.id).await;
    let lobby = Lobby::of(&backend, &catalogue, candidate, &claims, now);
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

/// Authenticates a candidate by number and access code. The code is checked before any rate limit, so that other
/// people's wrong codes cannot lock a candidate out. An unknown number is treated like a wrong code, so that valid
/// numbers cannot be enumerated. For a spare code, it also returns the sitting to which the sign-in is limited.
async fn authenticate<'a>(
    backend: &Backend,
    catalogue: &'a Catalogue,
    district: &District,
    address: IpAddr,
    form: &SignInForm,
) -> Result<(&'a Candidate, Option<SittingId>), Problem> {
    let known = eligibility::candidate(catalogue, backend.attempts().table(), form.candidate);
    let (one, typed) = (known.unwrap_or(&NOBODY), &form.access_code);
    // Code hashes are rehashed for the site if the candidate is registered for an exam, but not for a drill or in
    // lists that an earlier release stored. Check both ways, so that the timing reveals nothing.
    let is_entrant =
        (catalogue.site.as_ref()).is_some_and(|site| site.is_access_code(&district.code_key, one, typed));
    let is_own_code = is_access_code(&district.code_key, one, typed) | is_entrant;
    let only = if is_own_code {
        None
    } else {
        spare_code::redeem(backend.attempts(), catalogue, form.candidate, typed).await?
    };
    let Some(candidate) = known.filter(|_| is_own_code || only.is_some()) else {
        backend.limiter().wrong_code(address, form.candidate)?;
        return Err(refusal(backend, catalogue, district, form).await);
    };
    backend.limiter().sign_in_from(address)?;
    Ok((candidate, only))
}

/// Builds the refusal of a sign-in. It first asks the centre whether the candidate is seated elsewhere, because they
/// may have come to the wrong venue.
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
        (Seated::Elsewhere(whereabouts, url), _) => Problem::seated_elsewhere(whereabouts, url),
        (Seated::Unknown, Some(venue)) => Problem::sign_in_refused_at(venue),
        (Seated::Unknown, None) | (Seated::Nowhere, _) => Problem::sign_in_refused(),
    }
}

/// Returns the keys of the candidate's attempts in sittings that are running or open soon.
fn current_attempts(
    backend: &Backend,
    catalogue: &Catalogue,
    candidate: &Candidate,
    now: Instant,
) -> Vec<AttemptKey> {
    let is_current = |sitting: &Sitting| {
        let extra_permille = || catalogue.listing(sitting, candidate).candidate.extra_permille;
        // Skip closed exams: a new record would make the centre load all their attempts again.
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

/// `GET /api/v1/nodes`: lists the nodes for the device check, which tries each of them before anybody has signed in.
pub async fn district_nodes(State(backend): State<Backend>, _: Anyone) -> Json<NodesReply> {
    Json(NodesReply {
        nodes: nodes(&backend, &backend.feed().catalogue()),
    })
}

/// Returns the nodes that the page may use: this node, and then the others of the site.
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
