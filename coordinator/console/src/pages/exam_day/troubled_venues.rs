//! Lists the exam centres that are affected by one problem on the page Today. An officer selects them here for a
//! change, a notice, a resit or their telephone codes.

use ops_api::{
    AlarmKind, TroubledVenue, VenueCause as Cause,
    access::accounts::Profile,
    exam_day::overview::{GetOverview, Overview},
};

use super::problems;
use crate::prelude::*;

/// This page does not refresh itself, so that checkboxes do not move while somebody ticks them.
#[derive(Template)]
#[template(path = "exam_day/troubled_venues.html")]
struct Page<'a> {
    overview: &'a Overview,
    title: &'a str,
    advice: String,
    /// The sitting's number and label, if the cause concerns a sitting.
    sitting: Option<(u32, String)>,
    districts: Vec<District<'a>>,
    address: String,
    /// The address and length of the same list for all districts, if that list is longer.
    everywhere: Option<(String, usize)>,
    can_pick: bool,
    offers_bundles: bool,
    is_ticked: bool,
}

struct District<'a> {
    name: &'a str,
    contact: Option<&'a Profile>,
    venues: &'a [TroubledVenue],
}

pub(crate) async fn page(cx: Context) -> PageResult {
    let overview = &*cx.call(GetOverview { recent: true }).await?;
    let (wanted, only) = (cx.form.text("cause"), cx.form.text("district"));
    let id = cx.form.get::<Option<u32>>("sitting")?;
    let (mut districts, mut found, mut all) = (Vec::new(), None, 0);
    for problem in &overview.problems {
        let place = &problem.alarm.place;
        if let (AlarmKind::Venues { cause, venues }, Some(district)) = (&problem.alarm.kind, &place.district)
            && cause.name() == wanted
            && place.sitting.as_ref().map(|named| named.id) == id
        {
            all += venues.len();
            if only.is_empty() || only == district.name {
                found = Some((*cause, problems::label(problem, overview)));
                districts.push(District {
                    name: &district.name,
                    contact: problems::contact(overview, Some(&district.name)),
                    venues,
                });
            }
        }
    }
    let (cause, label): (Cause, _) =
        found.ok_or_else(|| ServiceError::not_found(t("troubled_venues.it_is_over")))?;
    districts.sort_by_cached_key(|one| one.name.to_lowercase());
    let venues: Vec<_> = districts.iter().flat_map(|one| one.venues).collect();
    let what = problems::venues_title(cause, &venues).to_string();
    let title = &if only.is_empty() {
        what.capitalised()
    } else {
        format!("{only}: {what}")
    };
    Reply::page(
        title,
        &Page {
            overview,
            title,
            advice: problems::venues_advice(cause, &venues),
            sitting: id.map(|id| (id, label)),
            districts,
            address: problems::venues_address(cause, id, &only),
            everywhere: (all > venues.len()).then(|| (problems::venues_address(cause, id, ""), all)),
            can_pick: id.is_some() && cx.may(Permission::Officers),
            offers_bundles: cause == Cause::NotDelivered && cx.may(Permission::Bundles),
            is_ticked: !cx.form.has("unticked"),
        },
    )
}
