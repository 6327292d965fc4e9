//! Warns about portals that cannot read a publication in the current format. Such a portal refuses the file, and keeps
//! showing the previous publication.

use std::sync::PoisonError;

use state::{portal::Portal, shifts::ScaleMethod};

use crate::Service;

/// Returns a warning for each portal that is too old, or whose version is unknown and might be. `format` is the
/// publication's format. If it is `None`, only the format of the answer sheet editions is considered.
pub(crate) fn warnings(service: &Service, format: Option<u16>) -> Vec<String> {
    let versions = service
        .caches
        .portal_versions
        .lock()
        .unwrap_or_else(PoisonError::into_inner)
        .clone();
    service.centre.read(|state| {
        // Only an installation that has signed an edition in format 1 can still have a portal of version 0.5.
        let is_upgraded = state.all_editions().any(|(exam, row)| state.edition_format(exam, row.edition.number).0 == 1);
        // The first version that reads the format, the versions from 0.6 on that do not, and the method of the exams
        // that were created since. An installation without an older exam has had no older portal.
        let (needed, too_old, since): (_, &[_], _) = match format {
            Some(5..) => ("0.9", &["0.6", "0.7", "0.8"], ScaleMethod::Declared),
            Some(4) => ("0.8", &["0.6", "0.7"], ScaleMethod::Declared),
            Some(3) => ("0.7", &["0.6"], ScaleMethod::Inferred),
            _ => ("0.6", &[], ScaleMethod::LargestPaper),
        };
        let has_older_exam = state.unsorted_exams().any(|exam| state.scale_method(exam.id()) < since);
        let warning = |Portal { url, is_offline, .. }| match versions.get(&url).filter(|_| !is_offline) {
            Some(version) if too_old.iter().any(|old| version.starts_with(&format!("{old}."))) => {
                Some(format!("the portal {url} has version {version}, which cannot show this publication; upgrade it first"))
            }
            None if has_older_exam => {
                Some(format!("the portal {url} cannot be asked for its version, and this publication needs {needed}; make sure that it is upgraded"))
            }
            Some(version) => version.starts_with("0.5.").then(|| {
                format!("the portal {url} has version 0.5, which cannot show new publications; upgrade it first")
            }),
            None => is_upgraded.then(|| {
                format!("the portal {url} cannot be asked for its version, and version 0.5 cannot show new publications; make sure that it is upgraded")
            }),
        };
        let portals = state.portal_board().portals.into_iter();
        portals.filter(|_| state.current_format() > 1).filter_map(warning).collect()
    })
}

/// Returns a warning for each portal that does not get a test's marks by itself.
pub(crate) fn test_warnings(service: &Service) -> Vec<String> {
    let portals = service.centre.read(state::State::portal_board).portals;
    let versions = service
        .caches
        .portal_versions
        .lock()
        .unwrap_or_else(PoisonError::into_inner);
    let is_old = |version: &&String| {
        ["0.5.", "0.6.", "0.7."]
            .iter()
            .any(|old| version.starts_with(old))
    };
    let warning = |Portal { url, is_offline, .. }| {
        if is_offline {
            return Some(format!(
                "the portal {url} gets the marks only on a USB drive, and needs version 0.8 for them; tell an officer"
            ));
        }
        let version = versions.get(&url).filter(is_old)?;
        Some(format!(
            "the portal {url} has version {version}, and gets nothing of any test; have it upgraded"
        ))
    };
    portals.into_iter().filter_map(warning).collect()
}
