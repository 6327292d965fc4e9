//! Invitations for the nodes of exam centres: an engineer makes them, and a district hands them out.

use base64::{Engine, engine::general_purpose::STANDARD};
use ops_api::{
    DistrictRow, NodeInvitation, VenuesToInvite,
    machines::{
        districts::ListDistricts,
        members::{HandOutInvitations, InviteVenueNodes},
    },
};

use crate::prelude::*;

#[derive(Template)]
#[template(path = "machines/members/venues.html")]
struct Choose<'a> {
    cx: &'a Context,
    districts: Vec<DistrictRow>,
}

#[derive(Template)]
#[template(path = "machines/members/invitations.html")]
struct Sheet {
    invitations: Vec<NodeInvitation>,
    /// The invitations as a Base64-encoded CSV file.
    file: String,
}

/// Returns the Base64-encoded invitation file that `pariksha-node setup` looks for on a USB drive.
fn file_of(one: &NodeInvitation) -> String {
    STANDARD.encode(format!("{}\n", one.invitation))
}

pub(crate) async fn page(cx: Context) -> PageResult {
    let districts = cx.call(ListDistricts {}).await?;
    Reply::page(t("invitations.title"), &Choose { cx: &cx, districts })
}

pub(crate) async fn hand_out(cx: Context) -> PageResult {
    let district = cx.form.get("district")?;
    sheet(cx.call(HandOutInvitations { district }).await?)
}

pub(crate) async fn invite(cx: Context) -> PageResult {
    let body = VenuesToInvite {
        district: cx.form.text("district"),
        venue: cx.form.get("venue")?,
        domain: cx.form.get("domain")?,
        ..VenuesToInvite::default()
    };
    sheet(cx.call(InviteVenueNodes { body }).await?)
}

fn sheet(invitations: Vec<NodeInvitation>) -> PageResult {
    let file = STANDARD.encode(export::invitations::csv(&invitations).map_err(ServiceError::fault)?);
    Reply::fragment(&Sheet { invitations, file })
}
