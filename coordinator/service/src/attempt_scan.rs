//! Reads a sitting's attempts one by one. Where a count is enough, [`super::attempt_counts`] is much cheaper.

use std::sync::Arc;

use protocol::{
    hall::Hall,
    ids::{AttemptKey, CandidateId, DistrictId, SittingId},
    merge::MergedAttempt,
    site::Site,
    sitting::Sitting,
};
use state::{HallRoll, Milestones, Remainder, Stages, State};

use crate::{Service, ServiceError, attempt_counts::Census, query::CANDIDATES_AT_ONCE};

/// A candidate who is assigned to a sitting or has begun it.
pub(crate) struct Sitter<'a> {
    pub(crate) id: CandidateId,
    pub(crate) district: DistrictId,
    /// The site whose times and paper apply to the candidate. In an exam it is their venue, even one without nodes.
    /// Otherwise it is their district.
    pub(crate) site: Site,
    /// The original or reserve sitting that the candidate began, and that attempt without its answers.
    pub(crate) begun: Option<(SittingId, &'a Remainder)>,
    pub(crate) milestones: Option<Milestones>,
    /// Whether the candidate has signed in but not begun.
    pub(crate) is_waiting: bool,
    pub(crate) hall: &'a Hall,
    /// Whether the hall marked the candidate present, or `None` if it recorded no attendance for them.
    pub(crate) is_present: Option<bool>,
}

/// Calls `visit` for each candidate of a sitting and its reserves. It reads in chunks, so that the state's lock never
/// delays applying Raft entries for long.
pub(crate) async fn visit(
    service: &Service,
    original: &Sitting,
    visit: impl FnMut(&State, Sitter<'_>),
) -> Result<(), ServiceError> {
    visit_if(service, original, |_, _| true, visit).await.map(drop)
}

/// Like [`visit`], but only for candidates who have begun. The returned counts and halls still cover all candidates.
pub(crate) async fn visit_begun(
    service: &Service,
    original: &Sitting,
    visit: impl FnMut(&State, Sitter<'_>),
) -> Result<(Census, Arc<Vec<HallRoll>>), ServiceError> {
    visit_if(service, original, |stages, id| stages.begun.contains(id.0), visit).await
}

async fn visit_if(
    service: &Service,
    original: &Sitting,
    is_wanted: fn(&Stages, CandidateId) -> bool,
    mut visit: impl FnMut(&State, Sitter<'_>),
) -> Result<(Census, Arc<Vec<HallRoll>>), ServiceError> {
    let sittings: Vec<SittingId> = service.centre.read(|state| {
        std::iter::once(original)
            .chain(state.reserves_of(original.id))
            .map(|one| one.id)
            .collect()
    });
    let mut loaded = Vec::new();
    for &sitting in &sittings {
        loaded.push(service.centre.load(sitting).await?);
    }
    let census = Census::of(service, original).await?;
    let halls = census.halls(service, original).await?;
    let sites: Vec<Site> = halls.iter().map(|roll| site_of(original, roll)).collect();
    let by_hall = halls.iter().enumerate();
    let mut everybody: Vec<_> = by_hall
        .flat_map(|(index, roll)| roll.candidates.iter().map(move |id| (CandidateId(id), index)))
        .filter(|(id, _)| is_wanted(&census.stages, *id))
        .collect();
    everybody.sort_unstable();
    for piece in everybody.chunks(CANDIDATES_AT_ONCE) {
        service.centre.read(|state| {
            let mut cursors: Vec<_> = sittings
                .iter()
                .map(|sitting| (*sitting, state.progress_from(*sitting, piece[0].0)))
                .collect();
            for &(id, index) in piece {
                let mut is_present = None;
                let (mut begun, mut milestones, mut is_signed_in) = (None, None, false);
                for (sitting, (reached, attempt)) in cursors
                    .iter_mut()
                    .filter_map(|(sitting, at)| Some((*sitting, at(id)?)))
                {
                    is_signed_in |= reached.has_signed_in;
                    is_present = is_present.or(reached.is_present);
                    if reached.started.is_some() {
                        (begun, milestones) = (Some((sitting, attempt)), Some(reached));
                    }
                }
                let sitter = Sitter {
                    id,
                    district: sites[index].district,
                    site: sites[index],
                    begun,
                    milestones,
                    is_waiting: begun.is_none() && is_signed_in,
                    hall: &halls[index].hall,
                    is_present,
                };
                visit(state, sitter);
            }
        });
        tokio::task::yield_now().await;
    }
    Ok((census, halls))
}

/// Returns the site whose times and paper apply to a hall: its venue in an exam, and otherwise its district.
pub(crate) fn site_of(sitting: &Sitting, roll: &HallRoll) -> Site {
    match sitting.exam() {
        Some(_) => exams::Venue::site_named(roll.district, &roll.hall.centre),
        None => roll.district.into(),
    }
}

/// Returns whether any of the sitting's attempts in memory satisfies `is_so`. It reads in chunks, so that the state's
/// lock never delays applying Raft entries for long.
pub(crate) fn any(service: &Service, sitting: SittingId, is_so: impl Fn(&MergedAttempt) -> bool) -> bool {
    let candidates = service.centre.read(|state| state.candidates_of([sitting]));
    candidates.chunks(CANDIDATES_AT_ONCE).any(|piece| {
        service.centre.read(|state| {
            piece
                .iter()
                .filter_map(|&candidate| state.progress(AttemptKey { sitting, candidate }))
                .any(|attempt| is_so(&attempt))
        })
    })
}
