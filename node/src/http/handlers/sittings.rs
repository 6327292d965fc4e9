//! `GET /api/v1/sittings`: lists the candidate's sittings with their states, the district time, and when to poll again.
//! Thousands of waiting pages poll this, so a page that sends its `ETag` gets a short 304 if nothing has changed.

use std::hash::{DefaultHasher, Hash, Hasher};

use axum::{
    Json,
    extract::State,
    http::{HeaderMap, HeaderName, HeaderValue, StatusCode, header},
    response::{IntoResponse, Response},
};
use protocol::{
    amendment::Amendment,
    choices::Choices,
    deadline,
    feed::PaperNotice,
    ids::{AttemptKey, CandidateId, SittingId},
    roster::Candidate,
    sitting::Sitting,
    time::Instant,
    token::Claims,
};

use crate::{
    attempts::{eligibility::is_theirs, placement::Placement, state::AttemptState, wall},
    disk_work::disk_work,
    feed::{Catalogue, Listing},
    http::{
        backend::{Backend, candidate},
        extract::SignedIn,
        forms::{BoardForm, CandidateForm, SealedForm, SittingForm, SittingState, SittingsReply, TestForm},
        look_again::look_again_ms,
        page::{is_unchanged, quoted},
        problem::Problem,
    },
};

const LOOK_AGAIN_MS: HeaderName = HeaderName::from_static("look-again-ms");
const SERVER_TIME_MS: HeaderName = HeaderName::from_static("server-time-ms");

/// A candidate's sittings at one moment, the earliest first.
pub(super) struct Lobby<'a> {
    sittings: Vec<LobbyEntry<'a>>,
    /// The candidate's listing for their current or next sitting. Medium and electives may differ between exams.
    listing: Listing<'a>,
    /// The medium and electives for the current or next sitting, with the invigilator's corrections.
    choices: Choices,
    now: Instant,
    is_time_known: bool,
}

struct LobbyEntry<'a> {
    sitting: &'a Sitting,
    /// Whether what an examiner wrote must be left out, because the board has this day.
    is_barred: bool,
    test: Option<TestForm>,
    exam_title: Option<&'a str>,
    amendment: &'a Amendment,
    original: SittingId,
    state: SittingState,
    deadline: Option<Instant>,
    extra_ms: i64,
    is_released: bool,
    /// The paper's metadata from the feed. `None` until the sealed paper is on this node.
    sealed: Option<&'a PaperNotice>,
}

pub async fn sittings(
    State(backend): State<Backend>,
    SignedIn(claims): SignedIn,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    backend.limiter().read(&claims)?;
    let catalogue = backend.feed().catalogue();
    let candidate = candidate(&backend, &catalogue, &claims)?;
    let when = backend.when();
    let lobby = Lobby::of(&backend, &catalogue, candidate, &claims, when.at);
    let tag = lobby.tag(&catalogue);
    let mut response = if is_unchanged(&headers, &tag) {
        let number = |number: i64| HeaderValue::from(number);
        let mut response = StatusCode::NOT_MODIFIED.into_response();
        let answer = response.headers_mut();
        answer.insert(LOOK_AGAIN_MS, number(lobby.look_again_ms().into()));
        answer.insert(SERVER_TIME_MS, number(when.at.0));
        response
    } else {
        // Check for the photo file on this thread. The sign-in has put its path into the kernel's cache, and a hand-off
        // to a blocking thread would cost more than the whole request.
        let photo = claims.test.is_none() && backend.photos().is_some_and(|photos| photos.has(candidate.id));
        Json(SittingsReply {
            server_time: when.at,
            clock_error_ms: when.error_ms,
            look_again_ms: lobby.look_again_ms(),
            candidate: lobby.candidate_form(photo),
            sittings: lobby.forms(),
        })
        .into_response()
    };
    response.headers_mut().insert(header::ETAG, tag);
    Ok(response)
}

pub(super) async fn has_photo(backend: &Backend, candidate: CandidateId) -> bool {
    let Some(photos) = backend.photos().cloned() else {
        return false;
    };
    disk_work(move || photos.has(candidate)).await
}

// === impl Lobby ===

impl<'a> Lobby<'a> {
    /// Collects the sittings that `candidate` may see at `now` with a token that has `claims`.
    pub(super) fn of(
        backend: &Backend,
        catalogue: &'a Catalogue,
        candidate: &'a Candidate,
        claims: &Claims,
        now: Instant,
    ) -> Self {
        let sittings = catalogue.sittings.values();
        let theirs = sittings.filter(|sitting| {
            claims.covers(sitting, catalogue.original_of(sitting.id))
                && is_theirs(catalogue, backend.attempts().table(), sitting, candidate)
                && (catalogue.is_unsupervised(sitting) || !wall::is_barred(catalogue, sitting, now))
        });
        let mut sittings: Vec<LobbyEntry<'a>> = theirs
            .map(|sitting| LobbyEntry::of(backend, catalogue, sitting, candidate, now))
            .collect();
        sittings.sort_by_key(|entry| (entry.sitting.opens, entry.sitting.id));
        let first = |state| sittings.iter().find(|entry| entry.state == state);
        let current = [SittingState::Started, SittingState::Open, SittingState::Waiting]
            .into_iter()
            .find_map(first);
        let current = current.or(sittings.last()).map(|entry| entry.sitting);
        let listing = current.map_or_else(
            || {
                let in_test = claims.test.and_then(|test| catalogue.entrant(test, candidate.id));
                in_test.map_or_else(|| catalogue.any_listing(candidate), Listing::new)
            },
            |sitting| catalogue.listing(sitting, candidate),
        );
        Self {
            choices: current.map_or_else(
                || listing.choices.clone(),
                |sitting| Placement::of(catalogue, backend.attempts().table(), sitting, candidate).choices,
            ),
            listing,
            sittings,
            now,
            is_time_known: !backend.attempts().is_time_in_question(),
        }
    }

    pub(super) fn candidate_form(&self, photo: bool) -> CandidateForm {
        let (candidate, choices) = (self.listing.candidate, &self.choices);
        CandidateForm {
            id: candidate.id,
            name: candidate.name.clone(),
            roll: candidate.roll.clone(),
            district: candidate.district,
            photo,
            needs: self.listing.needs(),
            medium: choices.medium.clone(),
            electives: choices.electives.clone(),
        }
    }

    pub(super) fn forms(&self) -> Vec<SittingForm> {
        self.sittings.iter().map(LobbyEntry::form).collect()
    }

    /// Returns whether the candidate can still sit any of these sittings.
    pub(super) fn has_anything_to_sit(&self) -> bool {
        self.sittings.iter().any(|entry| {
            !matches!(
                entry.state,
                SittingState::Submitted | SittingState::Closed | SittingState::Withdrawn
            )
        })
    }

    /// Returns the milliseconds until the page should poll again.
    pub(super) fn look_again_ms(&self) -> u32 {
        let waits = self.sittings.iter().map(|entry| {
            let is_complete = entry.is_released && entry.sealed.is_some();
            match entry.state {
                // While the time is unconfirmed, the sitting may really have opened long ago, so poll often.
                SittingState::Waiting if !self.is_time_known => {
                    (SittingState::Open, entry.sitting.opens, false)
                }
                state => (state, entry.sitting.opens, is_complete),
            }
        });
        look_again_ms(waits, self.now, rand::random())
    }

    /// Computes the `ETag`. It changes whenever the list does: through the feed, the candidate's own actions, a
    /// correction in the hall, or the passing of time.
    fn tag(&self, catalogue: &Catalogue) -> HeaderValue {
        let mut hasher = DefaultHasher::new();
        (catalogue.cache_key(), self.is_time_known).hash(&mut hasher);
        (&self.choices.medium, &self.choices.electives).hash(&mut hasher);
        for entry in &self.sittings {
            (entry.sitting.id, entry.state, entry.deadline, entry.is_released).hash(&mut hasher);
            (entry.sealed.is_some(), entry.is_barred, &entry.test).hash(&mut hasher);
        }
        quoted(&format!("{:016x}", hasher.finish()))
    }
}

impl<'a> LobbyEntry<'a> {
    fn of(
        backend: &Backend,
        catalogue: &'a Catalogue,
        sitting: &'a Sitting,
        candidate: &Candidate,
        now: Instant,
    ) -> Self {
        let slot = backend.attempts().table().get(AttemptKey {
            sitting: sitting.id,
            candidate: candidate.id,
        });
        let (state, deadline) = slot.map_or((state_before_start(sitting, now), None), |slot| {
            slot.read(|attempt| (sitting_state(attempt, sitting, now), attempt.merged.deadline()))
        });
        let notice = catalogue.papers.get(&sitting.paper);
        let (is_withdrawn, amendment) = (
            catalogue.stopped(sitting).is_some(),
            catalogue.amendment(sitting.id),
        );
        let extra_permille = catalogue.listing(sitting, candidate).candidate.extra_permille;
        Self {
            sitting,
            is_barred: catalogue.is_unsupervised(sitting) && wall::is_barred(catalogue, sitting, now),
            test: test_form(catalogue, (sitting, candidate), state, now),
            exam_title: catalogue.exam_title(sitting),
            amendment,
            original: catalogue.original_of(sitting.id),
            state: match state {
                SittingState::Submitted => SittingState::Submitted,
                _ if is_withdrawn => SittingState::Withdrawn,
                SittingState::Open if catalogue.is_closed_test(sitting.id) => SittingState::Closed,
                other => other,
            },
            deadline,
            // The extra time is how far past `closes` an attempt that starts at `closes` would run.
            extra_ms: deadline::at_start(sitting, sitting.closes, extra_permille).0 - sitting.closes.0
                + i64::from(amendment.time.more_ms),
            is_released: catalogue.releases.contains_key(&sitting.paper),
            sealed: notice.filter(|notice| backend.feed().has_blob(notice.blob)),
        }
    }

    fn form(&self) -> SittingForm {
        let sitting = self.sitting;
        SittingForm {
            id: sitting.id,
            title: if self.is_barred {
                String::new()
            } else {
                sitting.title.clone()
            },
            exam_title: self.exam_title.filter(|_| !self.is_barred).map(str::to_owned),
            test: self.test.clone(),
            paper: sitting.paper,
            opens: sitting.opens,
            closes: sitting.closes,
            duration_ms: sitting.duration_ms,
            extra_ms: self.extra_ms,
            state: self.state,
            deadline: self.deadline,
            board: BoardForm::of(self.amendment, |_| false).filter(|_| !self.is_barred),
            reserve_of: Some(self.original).filter(|original| *original != sitting.id),
            released: self.is_released,
            sealed: self.sealed.map(|notice| SealedForm {
                url: format!("/api/v1/papers/{}/{}", sitting.paper.paper, sitting.paper.version),
                bytes: notice.bytes,
                hash: notice.blob,
            }),
        }
    }
}

/// Returns `None` for a sitting of the board.
fn test_form(
    catalogue: &Catalogue,
    (sitting, candidate): (&Sitting, &Candidate),
    state: SittingState,
    now: Instant,
) -> Option<TestForm> {
    let unsupervised = catalogue.test(sitting.exam()?)?.is_unsupervised;
    let offered = catalogue.electives.get(&sitting.paper);
    let questions = catalogue.papers.get(&sitting.paper).map(|notice| {
        let listing = catalogue.listing(sitting, candidate);
        let all = notice.outline.items.keys();
        all.filter(|item| offered.is_none_or(|offered| offered.includes(&listing.choices.electives, **item)))
            .count()
    });
    let paused_until = match state {
        _ if !unsupervised => None,
        SittingState::Waiting | SittingState::Open => {
            wall::start_barred_until(catalogue, sitting, candidate, now.max(sitting.opens))
        }
        SittingState::Started => {
            wall::is_barred(catalogue, sitting, now).then(|| wall::pause_end(catalogue, now))
        }
        SittingState::Submitted | SittingState::Closed | SittingState::Withdrawn => None,
    };
    Some(TestForm {
        unsupervised,
        questions,
        penalty: catalogue.penalties.get(&sitting.paper).cloned(),
        paused_until,
    })
}

fn sitting_state(attempt: &AttemptState, sitting: &Sitting, now: Instant) -> SittingState {
    if attempt.merged.submission().is_some() {
        SittingState::Submitted
    } else if attempt.merged.started.is_some() {
        SittingState::Started
    } else {
        state_before_start(sitting, now)
    }
}

fn state_before_start(sitting: &Sitting, now: Instant) -> SittingState {
    if now < sitting.opens {
        SittingState::Waiting
    } else if now < sitting.closes {
        SittingState::Open
    } else {
        SittingState::Closed
    }
}
