//! The file in which a portal gets a programme's certificates of completion.

use std::io::Write;

use portal_format::{
    FileName, PortalKeys,
    completions::{self, Head, Holder},
    signed_file::Revision,
};
use state::{
    State,
    completions::{Certificates, Completion},
};

use crate::{Service, ServiceError, programmes::certificates};

/// Returns the files of the programmes that have issued a certificate.
pub(super) fn issued(state: &State) -> impl Iterator<Item = (FileName, &Certificates)> {
    let all = state.all_certificates().filter(|(_, own)| own.count > 0);
    all.map(|(id, own)| {
        (
            FileName::Completions(state.examiner_name(id).to_ascii_lowercase()),
            own,
        )
    })
}

pub(super) fn wanted(state: &State) -> impl Iterator<Item = (FileName, Revision)> {
    issued(state).map(|(name, own)| (name, own.revision.0))
}

/// Writes a programme's file. The revision is read first, so a concurrent change raises it, and the file is sent again.
pub(super) fn write(
    service: &Service,
    name: &str,
    portal_keys: &PortalKeys,
    out: impl Write,
) -> Result<(), ServiceError> {
    let (programme, all) = service.centre.read(|state| {
        let programme = state.programme_named(name)?;
        Ok::<_, ServiceError>((programme, state.programme_certificates(programme).cloned()))
    })?;
    let all = all.ok_or_else(|| ServiceError::not_found(format!("programme {name} has no certificates")))?;
    let head = Head {
        programme: all.programme_title,
        title: all.rule.title,
        hours: all.rule.hours,
        count: all.count,
    };
    let holders = certificates::each(service, programme, |state, id, one| {
        (state.code_hash(id), holder(one))
    });
    let keys = (
        &service.cluster_key.portal_key(),
        portal_keys,
        &service.cluster_key.board_key(),
    );
    completions::write(out, (name, all.revision.0), keys, &head, holders).map_err(ServiceError::fault)
}

fn holder(one: &Completion) -> Holder {
    let former = one.former_names.iter().filter(|name| **name != one.name);
    Holder {
        name: one.name.clone(),
        former_names: former.cloned().collect(),
        id: one.person_id.clone(),
        issued_at: one.issued_at,
        withdrawn_at: one.withdrawn_at(),
    }
}
