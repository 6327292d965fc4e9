//! The frame around every page: the menu, the breadcrumbs, the clock, and the pending requests. It also renders errors.

use axum::http::Uri;
use ops_api::access::approvals::{ListRequests, PendingRequest};
use service::{ErrorKind, Remedy};

use crate::{
    navigation::{Position, menu},
    prelude::*,
    reply::{Page, render},
    texts::is_examiner,
};

#[derive(Template)]
#[template(path = "layout.html")]
struct Layout<'a> {
    cx: &'a Context,
    page: &'a Page,
    position: Position,
    requests: Vec<PendingRequest>,
}

#[derive(Template)]
#[template(path = "error.html")]
struct Error<'a> {
    title: Option<Text>,
    error: &'a ServiceError,
}

#[derive(Template)]
#[template(path = "access/requests/first.html")]
struct FirstApproval {
    why: String,
}

pub(crate) async fn wrap(cx: &Context, address: &Uri, page: &Page) -> Result<String, ServiceError> {
    let mut requests = cx
        .call_if_allowed(ListRequests {})
        .await
        .filter(|_| cx.may(Permission::Officers))
        .unwrap_or_default();
    requests.sort_by_key(|request| request.by == cx.name());
    let position = Position::of(cx, address, page.sitting).await;
    render(&Layout {
        cx,
        page,
        position,
        requests,
    })
}

/// Turns the error `AwaitsApproval` from any form into a notice, because creating a request for a second officer is not
/// a failure. Other errors are passed on.
pub(crate) fn first_approval(error: ServiceError) -> PageResult {
    if error.kind == ErrorKind::AwaitsApproval {
        Reply::fragment(&FirstApproval { why: error.message })
    } else {
        Err(error)
    }
}

pub(crate) fn error_box(error: &ServiceError) -> Result<String, ServiceError> {
    render(&Error { title: None, error })
}

pub(crate) fn error_page(error: &ServiceError) -> PageResult {
    let title = match error.kind {
        ErrorKind::Forbidden => t("layout.this_is_not_open"),
        ErrorKind::NotFound => t("layout.there_is_nothing_here"),
        _ => t("layout.this_page_cannot_be"),
    };
    Reply::page(
        title.clone(),
        &Error {
            title: Some(title),
            error,
        },
    )
}

/// Returns the address and label of the page on which the error's remedy can be carried out. Returns `None` for
/// remedies that are for a terminal, or that belong in the form itself.
fn remedy(error: &ServiceError) -> Option<(String, Text)> {
    Some(match error.remedy.as_ref()? {
        Remedy::ListExams | Remedy::ListSittings if is_examiner() => ("/".into(), t("tests.see_yours")),
        _ if is_examiner() => return None,
        Remedy::CheckStatus => ("/today".into(), t("layout.see_what_is_wrong")),
        Remedy::FindCandidate => ("/candidates".into(), t("layout.find_candidate")),
        Remedy::ListExams | Remedy::Adopt(_) => ("/exams".into(), t("layout.see_all_exams")),
        Remedy::ListRequests | Remedy::Approve(_) => ("/requests".into(), t("requests.see_requests")),
        Remedy::ListVenues => ("/venues".into(), t("layout.see_all_venues")),
        Remedy::ListPapers => ("/papers".into(), t("layout.see_all_papers")),
        Remedy::ListSittings => ("/sittings".into(), t("layout.see_all_sittings")),
        Remedy::SeeExamResults(exam) => (format!("/exams/{exam}/result"), t("layout.see_exam_results")),
        Remedy::Annul(exam, sitting) => (
            format!("/exams/{exam}/orders/annul?sitting={sitting}"),
            t("orders.annul"),
        ),
        _ => return None,
    })
}
