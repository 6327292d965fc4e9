//! Resolves the venue names in a request, and abbreviates long lists of places.

use std::collections::{BTreeSet, HashMap};

use exams::fold;
use protocol::{site::Site, wording::first_few};
use state::State;

use crate::{Remedy, ServiceError, query::district_name};

/// The maximum number of places or nodes that one warning names.
const NAMED_MAX: usize = 8;

/// Resolves `names` to sites among `known`. A venue may be named alone if its name is unique, or as
/// `Pune/Modern College` or `Modern College (Pune)`.
pub(crate) fn find<'a>(
    state: &State,
    known: impl Iterator<Item = (Site, &'a str)>,
    names: &[String],
) -> Result<BTreeSet<Site>, ServiceError> {
    let mut by_name = HashMap::<String, BTreeSet<Site>>::new();
    for (site, venue) in known.filter(|_| !names.is_empty()) {
        let district = district_name(state, site.district);
        for name in [
            venue,
            &format!("{district}/{venue}"),
            &format!("{venue} ({district})"),
        ] {
            by_name.entry(fold(name)).or_default().insert(site);
        }
    }
    let unknown: Vec<_> = names
        .iter()
        .filter(|name| !by_name.contains_key(&fold(name)))
        .collect();
    if !unknown.is_empty() {
        let unknown = some_of(
            unknown
                .into_iter()
                .map(|name| format!("`{}`", name.escape_debug())),
        );
        return Err(
            ServiceError::not_found(format!("there is no exam centre {unknown} to choose here"))
                .remedy(Remedy::ListVenues),
        );
    }
    let only = |name: &String| {
        let sites = &by_name[&fold(name)];
        sites
            .first()
            .copied()
            .filter(|_| sites.len() == 1)
            .ok_or_else(|| {
                let all = sites
                    .iter()
                    .map(|site| format!("`{}/{name}`", district_name(state, site.district)));
                ServiceError::bad_request(format!(
                    "several exam centres are called `{name}`; write one of {}",
                    some_of(all)
                ))
            })
    };
    names.iter().map(only).collect()
}

/// Returns the names of the venues chosen for an exam, in a form that [`find`] accepts.
pub(crate) fn of_exam(state: &State, exam: protocol::exam::ExamId) -> Vec<String> {
    let own = state.venues_of(exam);
    let all = state.venues().into_iter().filter(|one| own.contains(&one.site()));
    all.map(|one| format!("{}/{}", district_name(state, one.district), one.name))
        .collect()
}

/// Joins the first few names, followed by a count of the rest.
pub(crate) fn some_of(all: impl IntoIterator<Item = String>) -> String {
    first_few(all, NAMED_MAX)
}
