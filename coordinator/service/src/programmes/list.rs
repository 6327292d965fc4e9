//! Imports a programme's list. Each request reads the file and compares it with the list again, so a confirmation needs
//! nothing from its preview but the hash of the difference.

mod difference;
mod export;
mod file;
mod warnings;

use ops_api::programmes::list::{ImportList, ListChanges};
use protocol::{codec, hash::Hash, ids::CandidateId, limits::ENTRY_BYTES_MAX};
use state::{
    Command, State, SubjectCommand,
    examiners::ExaminerId,
    programme_lists::{ListCommand, ListImport, StagedMember},
};

use self::{difference::Difference, file::ListFile};
use crate::{Caller, ErrorKind, Handler, Service, ServiceError, blocking, lookup};

/// How often a request waits for a commit whose outcome is unknown. Each wait takes five to ten seconds.
const WAITS_MAX: usize = 4;

/// A difference, ready to be proposed.
struct Plan {
    reply: ListChanges,
    import: ListImport,
    chunks: Vec<Vec<StagedMember>>,
}

impl Handler for ImportList {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let programme = lookup::programme(&service, &self.programme)?;
        let plan = || {
            let (worker, bytes) = (service.clone(), self.body.0.clone());
            blocking::run(move || Plan::new(&worker, programme, &bytes))
        };
        let Plan {
            mut reply,
            import,
            chunks,
        } = plan().await??;
        if caller.is_owners_token() {
            service
                .centre
                .read(|state| check_keeps_trainers(state, programme, &chunks))?;
        }
        // This also answers a request that is repeated after its reply was lost.
        reply.is_imported = chunks.is_empty();
        if reply.is_imported || !self.confirmed {
            return Ok(reply);
        }
        check_is_previewed(&reply, self.preview.as_deref())?;
        service.has_room()?;
        let command = |own| Command::Subject(SubjectCommand::ProgrammeLists(own));
        let mut first = 0;
        for chunk in chunks {
            let count = chunk.len() as u32;
            service
                .propose(&caller, command(ListCommand::Stage(import, first, chunk)))
                .await?;
            first += count;
        }
        let is_revised =
            |state: &State| (state.list_head(programme).revision > import.revision).then_some(());
        match service
            .propose(&caller, command(ListCommand::Commit(import)))
            .await
        {
            Ok(_) => service.wait_until_applied(is_revised).await?,
            // A busy machine may apply a long list too late for the proposal, and a leader may be lost. The list then
            // shows the outcome.
            Err(error) if error.kind == ErrorKind::OutcomeUnknown => {
                for _ in 0..WAITS_MAX {
                    if service.wait_until_applied(is_revised).await.is_ok() {
                        break;
                    }
                }
                if !plan().await??.chunks.is_empty() {
                    return Err(error);
                }
            }
            Err(error) => return Err(error),
        }
        reply.is_imported = true;
        Ok(reply)
    }
}

/// Refuses a token's import that would appoint a trainer. The state would refuse it too, but only after the preview.
fn check_keeps_trainers(
    state: &State,
    programme: ExaminerId,
    chunks: &[Vec<StagedMember>],
) -> Result<(), ServiceError> {
    let mut rows = chunks.iter().flatten();
    let Some(row) = rows.find(|row| state.names_new_trainer(programme, row)) else {
        return Ok(());
    };
    let known = row.member.group.trainer.filter(|_| row.new_trainer.is_empty());
    let name = known.map_or(row.new_trainer.as_str(), |id| state.examiner_name(id));
    Err(ServiceError::forbidden(format!(
        "this file makes {name} a trainer, and a token appoints nobody; ask a manager to import it this time"
    )))
}

fn check_is_previewed(found: &ListChanges, preview: Option<&str>) -> Result<(), ServiceError> {
    match (preview, found.warnings.first()) {
        (None, None) => Ok(()),
        (Some(seen), _) if seen == found.preview => Ok(()),
        (Some(_), _) => Err(ServiceError::conflict(
            "the list or the file has changed since the preview, so nothing was imported; preview it again",
        )),
        (None, Some(warning)) => Err(ServiceError::conflict(format!(
            "nothing was imported, because a file with warnings needs a preview; confirm it with that `preview`. {warning}"
        ))),
    }
}

impl Plan {
    /// Blocks the thread. The state is locked only to copy from it and to check the result.
    fn new(service: &Service, programme: ExaminerId, bytes: &[u8]) -> Result<Self, ServiceError> {
        let (revision, held, names) = service.centre.read(|state| {
            let held = state
                .members_from(programme, CandidateId(0))
                .map(|(_, one)| one.clone());
            let held: Vec<_> = held.collect();
            let names = export::Names::new(state, &held);
            (state.list_head(programme).revision, held, names)
        });
        let file = ListFile::read(service, programme, bytes, &held)?;
        let Difference { mut reply, rows } = Difference::new(file, &held, names);
        service
            .centre
            .read(|state| state.check_list_changes(programme, rows.iter()))?;
        let staying = service
            .centre
            .read(|state| warnings::staying(state, programme, &rows, service.now()));
        reply.notes.splice(..0, staying);

        let count = rows.len() as u32;
        let mut hashed = codec::encode(&(programme, revision)).map_err(ServiceError::fault)?;
        let (mut chunks, mut chunk_start) = (Vec::<Vec<_>>::new(), 0);
        for row in rows {
            hashed.extend(codec::encode(&row).map_err(ServiceError::fault)?);
            match chunks.last_mut() {
                Some(chunk) if hashed.len() - chunk_start < ENTRY_BYTES_MAX * 3 / 4 => chunk.push(row),
                _ => {
                    chunks.push(vec![row]);
                    chunk_start = hashed.len();
                }
            }
        }
        let import = ListImport {
            programme,
            revision,
            digest: Hash::blake3(&hashed),
            rows: count,
        };
        reply.preview = import.digest.to_string();
        Ok(Self {
            reply,
            import,
            chunks,
        })
    }
}
