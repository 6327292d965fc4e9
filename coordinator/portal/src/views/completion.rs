//! Finds and checks certificates of completion, in the files that the centre has signed for programmes.

use portal_format::{FileName, completions::CompletionId};
use protocol::ids::CandidateId;

use super::{Snapshot, certificate::qr};
use crate::{
    api::{CompletionCheck, CompletionStatus, MyCompletion},
    error::Error,
};

impl Snapshot {
    /// Returns `None` for a wrong number or check code.
    pub(crate) fn check_completion(&self, id: &CompletionId) -> Result<Option<CompletionCheck>, Error> {
        let Some(file) = self.catalogue.completions.get(&id.programme) else {
            let name = FileName::Completions(id.programme.clone());
            if self.catalogue.damaged.contains(&name) {
                return Err(Error::Content("file"));
            }
            return Ok(None);
        };
        let holder = file.holder(&self.invitation.keys, id)?;
        Ok(holder.map(|holder| CompletionCheck {
            status: match holder.withdrawn_at {
                Some(_) => CompletionStatus::Withdrawn,
                None => CompletionStatus::Completed,
            },
            name: holder.name,
            former_names: holder.former_names,
            id: holder.id,
            programme: file.head.programme.clone(),
            title: file.head.title.clone(),
            hours: file.head.hours,
            issued_at: holder.issued_at,
            withdrawn_at: holder.withdrawn_at,
            checked_at: self.now,
            offsets: (self.catalogue.board.zone_at(holder.issued_at)).offsets(holder.issued_at, self.now),
        }))
    }

    /// Finds the certificate that a slip opens. A candidate number belongs to one programme, so there is at most one.
    /// Fails if it may be in a damaged file.
    pub(crate) fn completion_of(
        &self,
        candidate: CandidateId,
        code: &str,
    ) -> Result<Option<(CompletionId, CompletionCheck)>, Error> {
        let all = &self.catalogue.completions;
        let is_lost = |name: &FileName| matches!(name, FileName::Completions(one) if !all.contains_key(one));
        let mut failure = self
            .catalogue
            .damaged
            .iter()
            .any(is_lost)
            .then_some(Error::Content("file"));
        for file in all.values() {
            match file.id_of(&self.invitation.keys, candidate, code) {
                Ok(Some(id)) => return Ok(self.check_completion(&id)?.map(|check| (id, check))),
                Ok(None) => {}
                Err(error) => failure = Some(error.into()),
            }
        }
        failure.map_or(Ok(None), Err)
    }

    /// Makes a certificate ready to print. One PC's portal has only a loopback address, so its QR code takes the
    /// `origin` at which the holder's browser has reached the exam server.
    pub(crate) fn printable(
        &self,
        id: CompletionId,
        check: CompletionCheck,
        origin: Option<&str>,
    ) -> MyCompletion {
        use daemon::local_portal::{PREFIX, is_url};
        let own = &self.invitation.url;
        let origin = origin.filter(|_| is_url(own));
        let portal_url = origin.map_or_else(|| own.clone(), |origin| format!("{origin}{PREFIX}"));
        MyCompletion {
            qr: qr(&format!("{portal_url}/#check/{}/{}", id.number(), id.check_code)),
            number: id.number(),
            check_code: id.check_code,
            portal_url,
            check,
        }
    }
}
