//! Tells a sign-in where a candidate with nothing to sit here can go on: to their marks, or to the district to which
//! they have moved.

use daemon::local_portal::PREFIX;
use protocol::{
    ids::CandidateId,
    roster::{access_code_hash, normal_access_code},
    sign_in_link::PORTAL_PATH,
};
use reqwest::Url;

use crate::{
    feed::Catalogue,
    http::{backend::Backend, forms::OnwardForm, whereabouts::Seated},
};

/// A number and a code, as they were typed or as a slip's link has them.
#[derive(Clone, Copy)]
pub(super) struct Typed<'a> {
    pub(super) number: CandidateId,
    pub(super) code: &'a str,
}

/// Asks the centre whether another site serves the candidate. The centre answers only for the right code.
pub(super) async fn find_seat(backend: &Backend, catalogue: &Catalogue, typed: Typed<'_>) -> Seated {
    let Some((district, code)) = catalogue.district.as_ref().zip(normal_access_code(typed.code)) else {
        return Seated::Nowhere;
    };
    let code_hash = access_code_hash(&district.code_key, typed.number, &code);
    match backend.seat_finder() {
        Some(finder) => finder.find(typed.number, code_hash).await,
        None => Seated::Unknown,
    }
}

pub(super) fn form(backend: &Backend, catalogue: &Catalogue, seated: &Seated) -> OnwardForm {
    // The notices of all tests name the same portal.
    let portal = catalogue
        .tests
        .values()
        .find_map(|test| test.marks_url.as_deref());
    let moved_url = match seated {
        Seated::Elsewhere(place, Some(url)) => Some(moved_url(portal, &place.district, url)),
        Seated::Elsewhere(_, None) | Seated::Nowhere | Seated::Unknown => None,
    };
    let on_this_pc = || backend.settings().portal_address.map(|_| format!("{PREFIX}/"));
    OnwardForm {
        marks_url: portal.map(str::to_owned).or_else(on_this_pc),
        moved_url,
    }
}

/// Prefers the way through the portal, whose page finds an exam server that works.
fn moved_url(portal: Option<&str>, district: &str, exam_url: &str) -> String {
    let through = portal.and_then(|portal| {
        let page = format!("{}{PORTAL_PATH}", portal.trim_end_matches('/'));
        Url::parse_with_params(&page, [("to", district)]).ok()
    });
    through.map_or_else(|| exam_url.to_owned(), String::from)
}
