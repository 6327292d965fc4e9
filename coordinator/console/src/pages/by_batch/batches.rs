//! The only entry point to the roster and to sittings by batch. The menu shows it only in a cluster that uses them.

use ops_api::{SittingRow, prepare::sittings::ListSittings};

use crate::{navigation, pages::mark::stored_scores, prelude::*};

#[derive(Template)]
#[template(path = "by_batch/batches.html")]
struct Batches<'a> {
    cx: &'a Context,
    /// The sittings by batch, the newest first, without reserves that nobody sat.
    sittings: Vec<SittingRow>,
}

pub(crate) async fn page(cx: Context) -> PageResult {
    let mut all = cx.call(ListSittings { recent: false }).await?;
    all.retain(|row| row.exam.is_none());
    let now = cx.now();
    let mut sittings = stored_scores::opened(&all, now);
    sittings.extend(
        all.into_iter()
            .filter(|row| row.opens > now && row.reserve_of.is_none()),
    );
    sittings.sort_by_key(|row| std::cmp::Reverse((row.opens, row.id)));
    Reply::page(t("batches.title"), &Batches { cx: &cx, sittings })
}

/// Redirects the legacy addresses that listed all sittings for marking and for results.
pub(crate) async fn older_list(cx: Context) -> PageResult {
    Ok(Reply::Moved(navigation::batches_or_exams(&cx).into()))
}
