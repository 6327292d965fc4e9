//! The pages for coordinators and nodes, and for the files that are carried by hand to and from sites without a network
//! connection.

use ops_api::{
    CoordinatorRow, DistrictName, DistrictStatus, Download, MakeNodeToken, NodeStatus, UpgradeState, Wan,
    exam_day::overview::{GetOverview, GetVersions, Overview},
    machines::{
        districts::{AddDistrict, GetBundle},
        lan::{GetLan, Lan},
        logs::{ExportEnds, FinishLogImport, ImportLog},
        members::{InviteNode, ListCoordinators, RemoveNode},
    },
};
use service::ErrorKind;
use store::exported::{Exported, ExportedError, Step};

use crate::{pages::exam_day::problems, prelude::*};

#[derive(Template)]
#[template(path = "machines/members/page.html")]
struct Machines<'a> {
    cx: &'a Context,
    overview: &'a Overview,
    /// The state of the upgrade. `None` for callers who see only their own districts.
    upgrade: Option<std::sync::Arc<UpgradeState>>,
    lan: Lan,
    heard: usize,
    nodes: usize,
}

#[derive(Template)]
#[template(path = "machines/members/invited.html")]
struct Invited {
    invitation: String,
    expires: i64,
}

impl Machines<'_> {
    fn version(&self, row: &CoordinatorRow) -> Option<&String> {
        self.upgrade
            .as_ref()?
            .coordinators
            .iter()
            .find(|one| one.id == row.id)?
            .version
            .as_ref()
    }

    fn silence(&self, node: &NodeStatus) -> Text {
        let now = self.overview.at;
        problems::not_known(
            node.last_heard_seconds
                .map(|seconds| now - (seconds * 1_000.0) as i64),
            now,
        )
    }
}

/// Counts the nodes of a district's venues, and returns `(connected, total)`.
fn at_venues(district: &DistrictStatus) -> (usize, usize) {
    let nodes = district.venues.iter().flat_map(|venue| &venue.nodes);
    (
        nodes.clone().filter(|node| node.wan == Wan::Connected).count(),
        nodes.count(),
    )
}

pub(crate) async fn page(cx: Context) -> PageResult {
    let overview = &*cx.call(GetOverview { recent: true }).await?;
    let nodes = || {
        overview
            .status
            .districts
            .iter()
            .flat_map(DistrictStatus::all_nodes)
    };
    let (heard, nodes) = (
        nodes().filter(|node| node.wan == Wan::Connected).count(),
        nodes().count(),
    );
    Reply::page(
        t("common.machines"),
        &Machines {
            cx: &cx,
            overview,
            upgrade: cx.call_if_allowed(GetVersions {}).await,
            lan: cx.call(GetLan {}).await?,
            heard,
            nodes,
        },
    )
}

pub(crate) async fn certificate(cx: Context) -> PageResult {
    let certificate = cx.call(GetLan {}).await?.certificate;
    let certificate = certificate.ok_or_else(|| ServiceError::not_found(t("machines.no_certificate")))?;
    let file = Download::new(
        "application/x-x509-ca-cert",
        std::iter::once(Ok(certificate.into())),
    );
    Ok(Reply::File("pariksha.crt".to_owned(), file))
}

pub(crate) async fn add_district(cx: Context) -> PageResult {
    let added = cx
        .call(AddDistrict {
            body: DistrictName {
                name: cx.form.text("name"),
            },
        })
        .await?;
    Ok(Reply::done(
        "",
        t("machines.district_is_added_engineer").with("district", added.now.name),
    ))
}

pub(crate) async fn invite(cx: Context) -> PageResult {
    let host: Option<String> = cx.form.get("host")?;
    if host
        .as_ref()
        .is_some_and(|host| link::web::name_in(&format!("https://{host}")) != Some(host.to_lowercase()))
    {
        return Err(ServiceError::bad_request(t("machines.write_host_name_like")));
    }
    let made = cx
        .call(InviteNode {
            body: MakeNodeToken {
                name: cx.form.text("name"),
                district: cx.form.text("district"),
                keep: false,
            },
        })
        .await?;
    let invitation = made
        .invitation(&cx.call(ListCoordinators {}).await?, host)
        .map_err(ServiceError::fault)?;
    Reply::fragment(&Invited {
        invitation: invitation.to_string(),
        expires: made.expires,
    })
}

pub(crate) async fn remove(cx: Context) -> PageResult {
    let removal = RemoveNode {
        node: cx.form.text("node"),
        undelivered: cx.form.has("undelivered"),
        replacing: None,
    };
    match cx.call(removal).await {
        Err(error) if error.kind == ErrorKind::AwaitsApproval => {
            return Ok(Reply::done("", error.message.sentence()));
        }
        other => other?,
    }
    Ok(Reply::done(
        "",
        t("machines.node_is_removed").with("node", cx.form.text("node")),
    ))
}

pub(crate) async fn bundle(cx: Context) -> PageResult {
    let district = cx.form.text("district");
    let venue = Some(cx.form.text("venue")).filter(|venue| !venue.is_empty());
    Ok(Reply::File(
        format!("{}.bundle", venue.as_ref().unwrap_or(&district)),
        cx.call(GetBundle { district, venue }).await?,
    ))
}

pub(crate) async fn import_answers(cx: Context) -> PageResult {
    let (_, bytes) = cx.form.file()?;
    let (logs, ends) = blocking::run(move || logs_of(&bytes))
        .await?
        .map_err(|error| ServiceError::bad_request(error.to_string()))?;
    let mut new = 0;
    for log in logs {
        let imported = cx
            .call(ImportLog {
                index: None,
                after: None,
                body: log.into(),
            })
            .await?;
        new += imported.after.saturating_sub(imported.before);
    }
    let finished = cx.call(FinishLogImport { body: ends }).await?;
    let mut lines = vec![t("machines.centre_has_all_that").count(new.grouped()).to_string()];
    lines.extend(
        finished
            .confirmed
            .iter()
            .chain(&finished.warnings)
            .map(|line| line.sentence()),
    );
    Ok(Reply::done("", lines.join(" ")))
}

/// Splits a node's exported log file into uploads, one for each log that has frames: its header followed by its frames.
/// Also returns where each log ends.
fn logs_of(file: &[u8]) -> Result<(Vec<Vec<u8>>, ExportEnds), ExportedError> {
    let mut ends = ExportEnds::default();
    let (mut file, mut logs, mut header, mut frames) =
        (Exported::new(file), Vec::new(), Vec::new(), Vec::new());
    while let Some(step) = file.next_step()? {
        match step {
            Step::Log { bytes, .. } => (header, frames) = (bytes, Vec::new()),
            Step::Frame { bytes, .. } => frames.extend(bytes),
            Step::End(extent) => {
                ends.push(&header, extent, &file);
                logs.extend((!frames.is_empty()).then(|| [&*header, &*frames].concat()));
            }
        }
    }
    Ok((logs, ends))
}
