//! The portals on which candidates see their answers and results, and the board's notices there.

pub(crate) mod schedule;

use ops_api::prepare::board::{GetBoard, LANGUAGES};
use ops_api::publish::portal::{
    ApprovePortalLinks, InvitePortal, LinkAddresses, ListNotices, ListPortalLinks, ListPortals, NewNotice,
    NewPortal, PortalAddress, PortalFileState, PortalInvitation, PortalLink, PortalNoticeRow, PortalRow,
    PostNotice, RemoveNotice, RemovePortal,
};

use crate::{pages::prepare::exams::medium, prelude::*};

#[derive(Template)]
#[template(path = "publish/portal/page.html")]
struct PortalPage<'a> {
    cx: &'a Context,
    portals: Vec<PortalRow>,
    links: Vec<PortalLink>,
    notices: Vec<PortalNoticeRow>,
    /// A message that names the details which the board has yet to enter about itself, if any.
    board_lacks: Option<String>,
}

#[derive(Template)]
#[template(path = "publish/portal/invited.html")]
struct Invited {
    made: PortalInvitation,
}

/// Returns the icon name and the text of a portal's status.
fn status(portal: &PortalRow) -> (&'static str, Text) {
    if portal.is_offline {
        ("unknown", t("portal.is_offline"))
    } else if portal.version.is_none() {
        ("act", t("portal.does_not_answer"))
    } else if !portal.problems.is_empty() {
        ("act", t("portal.needs_somebody"))
    } else if portal.is_current {
        ("ok", t("portal.has_everything"))
    } else {
        ("open", t("portal.is_catching_up"))
    }
}

fn waits(links: &[PortalLink]) -> bool {
    links.iter().any(|one| !one.is_approved)
}

fn file_status(state: impl std::borrow::Borrow<PortalFileState>) -> (&'static str, Text) {
    match state.borrow() {
        PortalFileState::Held => ("ok", t("portal.has_it")),
        PortalFileState::Sending => ("open", t("portal.is_getting_it")),
        PortalFileState::Refused => ("act", t("portal.has_refused_it")),
        PortalFileState::Ahead => ("act", t("portal.is_ahead")),
    }
}

pub(crate) async fn page(cx: Context) -> PageResult {
    let (portals, notices) = (cx.call(ListPortals {}).await?, cx.call(ListNotices {}).await?);
    let links = cx.call(ListPortalLinks {}).await?;
    let board_lacks = cx.call(GetBoard {}).await?.missing();
    Reply::page(
        t("portal.portal"),
        &PortalPage {
            cx: &cx,
            portals,
            links,
            notices,
            board_lacks,
        },
    )
}

pub(crate) async fn invite(cx: Context) -> PageResult {
    let form = &cx.form;
    let ca = form
        .files()
        .last()
        .map(|(_, bytes)| String::from_utf8_lossy(bytes));
    let body = NewPortal {
        url: form.text("url"),
        ca_certificate: ca.unwrap_or_default().into_owned(),
        is_offline: form.has("offline"),
        takes_objections: form.has("objections").then_some(true),
    };
    let made = cx.call(InvitePortal { body }).await?;
    Reply::fragment(&Invited { made })
}

pub(crate) async fn remove(cx: Context) -> PageResult {
    let url = cx.form.text("url");
    let done = t("portal.is_removed").with("url", &url);
    cx.call(RemovePortal {
        body: PortalAddress { url },
    })
    .await?;
    Ok(Reply::done("", done))
}

pub(crate) async fn approve_links(cx: Context) -> PageResult {
    let body = LinkAddresses {
        urls: cx.form.all("url"),
    };
    Ok(Reply::decided("", &cx.call(ApprovePortalLinks { body }).await?))
}

pub(crate) async fn post_notice(cx: Context) -> PageResult {
    let text = LANGUAGES.map(|code| (code.to_owned(), cx.form.text(code))).into();
    cx.call(PostNotice {
        body: NewNotice { text },
    })
    .await?;
    Ok(Reply::done("", t("portal.notice_is_posted")))
}

pub(crate) async fn remove_notice(cx: Context) -> PageResult {
    let id = cx.form.get("id")?;
    cx.call(RemoveNotice { id }).await?;
    Ok(Reply::done("", t("portal.notice_is_removed")))
}
