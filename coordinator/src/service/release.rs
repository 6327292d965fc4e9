//! What two officers decide: releases, their times, withdrawals, shares; and who is an officer. An officer's token comes
//! beside the operators' own and is checked here; the rule of two is the state's.

use axum::{
    extract::{FromRequestParts, Path, State},
    http::request::Parts,
};
use ops_api::{
    AddOfficer, Decided, MakeShares, OfficerRow, ScheduleRequest, ShareRow, SharesMade, WithdrawRequest,
    officer_secret::{self, token_hash},
};
use papers::manual::is_same_person;
use protocol::{hash::Hash, ids::PaperRef, shares, time::Instant};
use state::{Act, Command, Decision, Outcome};

use super::{
    Api,
    extract::{Json, paper_ref},
    problem::Problem,
};
use crate::keys::paper_key::{make_check, paper_key};

/// The header that carries an officer's token.
const OFFICER_HEADER: &str = "pariksha-officer";

/// Whose token came with the request, if one did.
pub(super) struct Officer(Option<String>);

impl FromRequestParts<Api> for Officer {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, api: &Api) -> Result<Self, Problem> {
        let Some(given) = parts.headers.get(OFFICER_HEADER) else {
            return Ok(Self(None));
        };
        let given = token_hash(given.to_str().unwrap_or_default());
        // blake3's own comparison is constant-time; every officer's hash is compared.
        let is_theirs = |hash: &Hash| blake3::Hash::from(hash.0) == blake3::Hash::from(given.0);
        let name = api.centre.read(|state| {
            let active = state.officers().filter(|row| !row.is_removed);
            active.fold(None, |found, row| {
                is_theirs(&row.token_hash).then(|| row.name.clone()).or(found)
            })
        });
        match name {
            Some(name) => Ok(Self(Some(name))),
            None => Err(Problem::not_an_officer()),
        }
    }
}

/// Takes one approval in; says whether it is done now.
async fn decide(api: &Api, officer: &Officer, act: Act) -> Result<Decided, Problem> {
    let paper = act.paper().map(|paper| paper.to_string());
    let by = match &officer.0 {
        Some(name) => format!("officer {name}"),
        None => super::BY.to_owned(),
    };
    let command = Command::Decide {
        act,
        officer: officer.0.clone(),
    };
    let decided = |what, done, first| Decided {
        paper,
        what,
        done,
        first,
    };
    match api.centre.propose(&by, command).await? {
        Outcome::Decided(Decision::Done { what }) => Ok(decided(what, true, None)),
        Outcome::Decided(Decision::Waits { what, first }) => Ok(decided(what, false, Some(first))),
        _ => Err(Problem::fault("a decision gave an unexpected answer")),
    }
}

/// Gives a paper's key to the nodes: at once where there are no officers, else with the second approval.
pub(super) async fn release(
    State(api): State<Api>,
    officer: Officer,
    Path(paper): Path<String>,
) -> Result<axum::Json<Decided>, Problem> {
    let paper = paper_ref(&paper)?;
    // First, so that a wrong cluster key is known before anybody's approval counts.
    let key = paper_key(&api.centre, &api.cluster_key, paper)?;
    let decided = decide(&api, &officer, Act::Release(paper)).await?;
    if decided.done {
        api.propose(Command::Release { paper, key }).await?;
        api.wait_until_applied(|state| state.is_released(paper).then_some(()))
            .await?;
        tracing::info!(%paper, "a paper's key was released");
    }
    Ok(axum::Json(decided))
}

/// Sets the time at which a paper is released by itself.
pub(super) async fn schedule(
    State(api): State<Api>,
    officer: Officer,
    Path(paper): Path<String>,
    Json(request): Json<ScheduleRequest>,
) -> Result<axum::Json<Decided>, Problem> {
    let (paper, at) = (paper_ref(&paper)?, Instant(request.at));
    paper_key(&api.centre, &api.cluster_key, paper)?;
    Ok(axum::Json(
        decide(&api, &officer, Act::Schedule { paper, at }).await?,
    ))
}

/// Takes that time back.
pub(super) async fn unschedule(
    State(api): State<Api>,
    officer: Officer,
    Path(paper): Path<String>,
) -> Result<axum::Json<Decided>, Problem> {
    let act = Act::Unschedule(paper_ref(&paper)?);
    Ok(axum::Json(decide(&api, &officer, act).await?))
}

/// Withdraws a paper.
pub(super) async fn withdraw(
    State(api): State<Api>,
    officer: Officer,
    Path(paper): Path<String>,
    Json(request): Json<WithdrawRequest>,
) -> Result<axum::Json<Decided>, Problem> {
    let act = Act::Withdraw {
        paper: paper_ref(&paper)?,
        reason: request.reason,
    };
    Ok(axum::Json(decide(&api, &officer, act).await?))
}

/// Deals a paper's key to officers. The answer is the only place where the shares ever stand: nothing of them is kept.
pub(super) async fn shares(
    State(api): State<Api>,
    officer: Officer,
    Path(paper): Path<String>,
    Json(request): Json<MakeShares>,
) -> Result<axum::Json<SharesMade>, Problem> {
    let paper = paper_ref(&paper)?;
    let (officers, need) = (request.officers, request.need);
    if !(shares::NEED_MIN..=officers.min(shares::OFFICERS_MAX)).contains(&need)
        || officers > shares::OFFICERS_MAX
    {
        return Err(Problem::bad_request(shares::SharesError::Numbers.to_string()));
    }
    let key = paper_key(&api.centre, &api.cluster_key, paper)?;
    make_check(&api.centre, &key, paper).await?;
    let act = Act::DealShares {
        paper,
        officers,
        need,
    };
    let decided = decide(&api, &officer, act).await?;
    let shares = if decided.done {
        tracing::warn!(%paper, officers, need, "a paper's key was dealt to officers");
        deal(&key, paper, officers, need)?
    } else {
        Vec::new()
    };
    Ok(axum::Json(SharesMade { decided, shares }))
}

fn deal(key: &[u8; 32], paper: PaperRef, officers: u8, need: u8) -> Result<Vec<ShareRow>, Problem> {
    let coefficients: Vec<[u8; 32]> = (1..need).map(|_| rand::random()).collect();
    let dealt = shares::deal(key, paper, officers, rand::random(), &coefficients);
    let dealt = dealt.map_err(|error| Problem::bad_request(error.to_string()))?;
    let row = |share: &shares::Share| ShareRow {
        number: share.number,
        words: share.to_string(),
    };
    Ok(dealt.iter().map(row).collect())
}

/// All officers.
pub(super) async fn officers(State(api): State<Api>) -> axum::Json<Vec<OfficerRow>> {
    axum::Json(api.centre.read(|state| {
        let row = |row: &state::OfficerRow| OfficerRow {
            name: row.name.clone(),
            since: row.since.0,
            removed: row.is_removed,
            token: None,
            fingerprint: row.token_hash.fingerprint(),
        };
        state.officers().map(row).collect()
    }))
}

/// Adds an officer. They make their secret themselves; the centre gets its hash, and both approvals name it.
pub(super) async fn add_officer(
    State(api): State<Api>,
    officer: Officer,
    Json(request): Json<AddOfficer>,
) -> Result<axum::Json<(Decided, OfficerRow)>, Problem> {
    let name = request.name.trim().to_owned();
    let namesake = api.centre.read(|state| {
        let mut officers = state.officers().filter(|row| !row.is_removed && row.name != name);
        officers
            .find(|row| is_same_person(&row.name, &name))
            .map(|row| row.name.clone())
    });
    if let Some(namesake) = namesake {
        return Err(Problem::conflict(format!(
            "{namesake} is an officer already; another person needs a name that differs by more than capitals and blanks"
        )));
    }
    let Some(secret_hash) = &request.secret_hash else {
        return add_first_officer(&api, &officer, name).await;
    };
    let secret_hash = officer_secret::heard(secret_hash).ok_or_else(|| {
        Problem::bad_request(
            "secret_hash is not what `parikshactl officer secret FILE` prints: 64 hexadecimal digits, a dash and four more; a \
             digit is missing or mistyped, so copy it whole",
        )
    })?;
    let act = Act::AppointOfficer {
        name: name.clone(),
        secret_hash,
    };
    let decided = decide(&api, &officer, act).await?;
    Ok(axum::Json((decided, added(&api, name, &secret_hash, None))))
}

/// The way of 13700c9: the token is made here and shown to whoever asked. It stands for the first two officers alone: until
/// there are two, whoever operates could make both anyway. After that, it would make one officer two.
async fn add_first_officer(
    api: &Api,
    officer: &Officer,
    name: String,
) -> Result<axum::Json<(Decided, OfficerRow)>, Problem> {
    let own_secret = || {
        Problem::conflict(format!(
            "{name} must make the secret themselves, so that nobody else has it: {name} runs `parikshactl officer secret FILE` and \
             tells two officers the hash that it prints; each of them runs `parikshactl officer add {name} --secret-hash HASH`"
        ))
    };
    let has_two = |state: &state::State| state.officers().filter(|row| !row.is_removed).count() >= 2;
    if officer.0.is_some() || api.centre.read(has_two) {
        return Err(own_secret());
    }
    let token = officer_secret::new();
    let token_hash = token_hash(&token);
    let act = Act::AddOfficer {
        name: name.clone(),
        token_hash,
    };
    let decided = decide(api, officer, act).await?;
    if !decided.done {
        return Err(own_secret());
    }
    Ok(axum::Json((decided, added(api, name, &token_hash, Some(token)))))
}

fn added(api: &Api, name: String, secret_hash: &Hash, token: Option<String>) -> OfficerRow {
    OfficerRow {
        name,
        since: api.now().0,
        removed: false,
        token,
        fingerprint: secret_hash.fingerprint(),
    }
}

/// Removes an officer.
pub(super) async fn remove_officer(
    State(api): State<Api>,
    officer: Officer,
    Path(name): Path<String>,
) -> Result<axum::Json<Decided>, Problem> {
    Ok(axum::Json(
        decide(&api, &officer, Act::DismissOfficer { name }).await?,
    ))
}
