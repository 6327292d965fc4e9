//! The page on which officers change the installation's time zone.

use ops_api::machines::zone::{NewZone, PreviewZone, SetZone};
use protocol::zone::Zone;

use crate::{pages::access::approval_steps, prelude::*};

pub(crate) const ADDRESS: &str = "/zone";

#[derive(Template)]
#[template(path = "machines/zone/page.html")]
struct ZonePage {
    now: i64,
    names: Vec<String>,
}

pub(crate) async fn page(cx: Context) -> PageResult {
    let is_of_a_place = |name: &String| name.contains('/') && !name.starts_with("Etc/");
    let names = Zone::names().filter(is_of_a_place).collect();
    Reply::page(t("zone.time_zone"), &ZonePage { now: cx.now(), names })
}

pub(crate) async fn change(cx: Context) -> PageResult {
    let body = NewZone {
        zone: cx.form.text("zone"),
    };
    approval_steps::ask(&cx, PreviewZone { body: body.clone() }, SetZone { body }, "").await
}
