//! The refusals of a sign-in, and its end by a new access code. The refusals of a number and code share one slug, so
//! that a client that knows only the basic refusal treats them all as final.

use axum::http::StatusCode;
use protocol::wire::whereabouts::Whereabouts;

use super::{Extensions, Problem};
use crate::attempts::tokens::TokenError;

impl Problem {
    /// Returns the 401 for a wrong number or code. It never reveals which of them is wrong.
    pub fn sign_in_refused() -> Self {
        let detail = "this number and access code do not belong together; check both on the admit card, or ask the \
                      invigilator";
        Self::new(
            "sign-in-refused",
            "Number or access code is not right",
            StatusCode::UNAUTHORIZED,
            detail,
        )
    }

    /// Returns the sign-in refusal of a node that serves one venue and could not ask the centre. It cannot distinguish
    /// a wrong code from a candidate of another venue.
    pub fn sign_in_refused_at(venue: &str) -> Self {
        let detail = format!(
            "nobody at {venue} has this number and access code; check both on the admit card, which also names the \
             candidate's exam centre"
        );
        let more = Extensions {
            venue: Some(venue.to_owned()),
            ..Extensions::default()
        };
        Self {
            detail,
            ..Self::sign_in_refused()
        }
        .with(&more)
    }

    /// Returns the 401 for a link for one test that is not valid here. It never reveals why.
    pub fn link_refused() -> Self {
        let detail = "this link opens no test at this exam server; get a new link where this one came from";
        Self::new(
            "link-refused",
            "The link is not valid",
            StatusCode::UNAUTHORIZED,
            detail,
        )
    }

    /// Returns the 401 for a genuine link for one test whose time is over.
    pub fn link_expired() -> Self {
        let detail = "this link has expired; get a new one where it came from, everything that was saved is still there";
        Self::new(
            "link-expired",
            "The link has expired",
            StatusCode::UNAUTHORIZED,
            detail,
        )
    }

    /// Returns the 401 for a token whose access code was replaced. It has the slug on which every client signs in again.
    pub fn code_replaced() -> Self {
        let more = Extensions {
            code_replaced: Some(true),
            ..Extensions::default()
        };
        Self {
            detail: "this candidate has a new access code; sign in with it, everything that was saved is still there"
                .into(),
            ..Self::from(TokenError::Invalid)
        }
        .with(&more)
    }

    /// Returns the refusal for a correct code of a candidate who is seated at another site.
    pub fn seated_elsewhere(seated_at: Whereabouts, exam_url: Option<String>) -> Self {
        let more = Extensions {
            seated_at: Some(seated_at),
            exam_url,
            ..Extensions::default()
        };
        Self {
            title: "The exam is at another place",
            detail: "this candidate is seated elsewhere, and can begin only there; `seated_at` says where"
                .into(),
            ..Self::sign_in_refused()
        }
        .with(&more)
    }
}
