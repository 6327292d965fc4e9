//! `POST /api/v1/sign-in`: checks a candidate's number and access code, or a link for one test, against the candidate
//! lists, and issues a token that is valid at every node of the site.

use std::net::IpAddr;

use axum::{Json, extract::State};
use protocol::{
    deadline,
    epoch::Stays,
    exam::ExamId,
    hash::Hash,
    ids::{AttemptKey, CandidateId, DeviceTag, DistrictId, SittingId},
    roster::{Candidate, is_access_code},
    sign_in_link::Sealed,
    sitting::Sitting,
    time::Instant,
    token::Claims,
};

use super::{
    onward::{self, Typed},
    sittings::{Lobby, has_photo},
};
use crate::{
    attempts::{eligibility, spare_code, wall},
    feed::Catalogue,
    http::{
        backend::{Backend, district, token_keys},
        extract::{Anyone, JsonBody},
        forms::{NodeForm, NodesReply, OnwardForm, SignInForm, SignInReply},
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

/// Somebody whose code or link was right, and the limits of their token.
struct Admitted<'a> {
    candidate: &'a Candidate,
    only: Option<SittingId>,
    test: Option<ExamId>,
}

pub async fn sign_in(
    State(backend): State<Backend>,
    Anyone(address): Anyone,
    JsonBody(form): JsonBody<SignInForm>,
) -> Result<Json<SignInReply>, Problem> {
    let catalogue = backend.feed().catalogue();
    let reply = match (form.candidate, &form.access_code, &form.link) {
        (Some(number), Some(code), None) => {
            by_code(&backend, &catalogue, address, Typed { number, code }).await
        }
        (None, None, Some(link)) => {
            let admitted = open_link(&backend, &catalogue, address, link)?;
            Ok(admit(&backend, &catalogue, admitted).await?.0)
        }
        _ => Err(Problem::bad_request(
            "send `candidate` and `access_code`, or else only `link`",
        )),
    };
    reply.map(Json)
}

async fn by_code(
    backend: &Backend,
    catalogue: &Catalogue,
    address: IpAddr,
    typed: Typed<'_>,
) -> Result<SignInReply, Problem> {
    let Some(admitted) = authenticate(backend, catalogue, address, typed).await? else {
        let seated = onward::find_seat(backend, catalogue, typed).await;
        let onward = onward::form(backend, catalogue, &seated);
        let refusal = match (seated, catalogue.venue()) {
            (Seated::Elsewhere(whereabouts, url), _) => Problem::seated_elsewhere(whereabouts, url),
            (Seated::Unknown, Some(venue)) => Problem::sign_in_refused_at(venue),
            (Seated::Unknown, None) | (Seated::Nowhere, _) => Problem::sign_in_refused(),
        };
        return Err(refusal.with(&onward));
    };
    let outcome = admit(backend, catalogue, admitted).await;
    // Somebody who has moved stays on the lists of their earlier tests here.
    let may_have_moved = !matches!(outcome, Ok((_, true)))
        && catalogue
            .exams_of(typed.number)
            .any(|exam| catalogue.test(exam).is_some());
    let seated = if may_have_moved {
        onward::find_seat(backend, catalogue, typed).await
    } else {
        Seated::Nowhere
    };
    let onward = onward::form(backend, catalogue, &seated);
    match outcome {
        Ok((reply, _)) => Ok(SignInReply { onward, ..reply }),
        Err(problem) => Err(problem.with(&onward)),
    }
}

/// Issues the token. Also returns whether the candidate has anything to sit here.
async fn admit(
    backend: &Backend,
    catalogue: &Catalogue,
    Admitted {
        candidate,
        only,
        test,
    }: Admitted<'_>,
) -> Result<(SignInReply, bool), Problem> {
    // Generate a new device tag at each sign-in. An id stored by the page could have been copied to other computers
    // with a disk image.
    let device = DeviceTag(rand::random());
    let now = backend.when().at;
    // Even the lobby shows what an examiner wrote.
    let is_walled = match test {
        Some(test) => catalogue.test(test).is_some_and(|test| test.is_walled),
        None => wall::is_only_in_tests(catalogue, backend.attempts().table(), candidate.id),
    };
    if is_walled && wall::has_board_day(catalogue, now, now) {
        let is_paused = wall::has_open_window(catalogue, candidate.id, now);
        return Err(Problem::board_day(
            is_paused.then(|| wall::pause_end(catalogue, now)),
        ));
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
        test,
    };
    if backend.limiter().is_sign_in_noted(candidate.id) {
        let keys = current_attempts(backend, catalogue, candidate, &claims, now);
        backend.attempts().signed_in(&keys, device).await?;
    }
    let photo = test.is_none() && has_photo(backend, candidate.id).await;
    let lobby = Lobby::of(backend, catalogue, candidate, &claims, now);
    let reply = SignInReply {
        token: backend.token(district(catalogue)?, &claims)?,
        device,
        candidate: lobby.candidate_form(photo),
        server_time: now,
        nodes: nodes(backend, catalogue),
        sittings: lobby.forms(),
        look_again_ms: lobby.look_again_ms(),
        onward: OnwardForm::default(),
    };
    Ok((reply, lobby.has_anything_to_sit()))
}

/// Authenticates a candidate by number and access code, and returns `None` if they do not belong together. The code is
/// checked before any rate limit, so that other people's wrong codes cannot lock a candidate out. An unknown number is
/// treated like a wrong code, so that valid numbers cannot be enumerated. A spare code limits the sign-in to one sitting.
async fn authenticate<'a>(
    backend: &Backend,
    catalogue: &'a Catalogue,
    address: IpAddr,
    Typed { number, code }: Typed<'_>,
) -> Result<Option<Admitted<'a>>, Problem> {
    let code_key = &district(catalogue)?.code_key;
    let known = eligibility::candidate(catalogue, backend.attempts().table(), number);
    let one = known.unwrap_or(&NOBODY);
    // Code hashes are rehashed for the site if the candidate is registered for an exam, but not for a drill or in
    // lists that an earlier release stored. Check both ways, so that the timing reveals nothing.
    let is_entrant = (catalogue.site.as_ref()).is_some_and(|site| site.is_access_code(code_key, one, code));
    let is_own_code = is_access_code(code_key, one, code) | is_entrant;
    let only = if is_own_code {
        None
    } else {
        spare_code::redeem(backend.attempts(), catalogue, number, code).await?
    };
    let Some(candidate) = known.filter(|_| is_own_code || only.is_some()) else {
        backend.limiter().wrong_code(address, number)?;
        return Ok(None);
    };
    backend.limiter().sign_in_from(address)?;
    Ok(Some(Admitted {
        candidate,
        only,
        test: None,
    }))
}

/// Authenticates a candidate by a link for one test, under the same rate limits as a code.
fn open_link<'a>(
    backend: &Backend,
    catalogue: &'a Catalogue,
    address: IpAddr,
    text: &str,
) -> Result<Admitted<'a>, Problem> {
    let (keys, own, now) = (token_keys(catalogue)?, district(catalogue)?.id, backend.when().at);
    let sealed = Sealed::parse(text).ok_or_else(Problem::link_refused)?;
    let link = sealed.unverified();
    // An exam of the board has no test's notice, so no link opens it.
    let listed = catalogue
        .entrant(link.test, link.candidate)
        .filter(|_| link.district == own && catalogue.test(link.test).is_some())
        .map(|entrant| &entrant.candidate);
    let is_genuine = keys.has_sealed(&sealed, listed.unwrap_or(&NOBODY).code_hash, now);
    let Some(candidate) = listed.filter(|_| is_genuine) else {
        backend.limiter().wrong_code(address, link.candidate)?;
        return Err(Problem::link_refused());
    };
    if link.expires < now {
        return Err(Problem::link_expired());
    }
    backend.limiter().sign_in_from(address)?;
    Ok(Admitted {
        candidate,
        only: None,
        test: Some(link.test),
    })
}

/// Returns the keys of the candidate's attempts in sittings that are running or open soon.
fn current_attempts(
    backend: &Backend,
    catalogue: &Catalogue,
    candidate: &Candidate,
    claims: &Claims,
    now: Instant,
) -> Vec<AttemptKey> {
    let is_current = |sitting: &Sitting| {
        let extra_permille = || catalogue.listing(sitting, candidate).candidate.extra_permille;
        // Skip closed exams: a new record would make the centre load all their attempts again.
        !catalogue.is_closed(sitting.id)
            && claims.covers(sitting, catalogue.original_of(sitting.id))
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
