//! Applies the commands that upload, publish and release sealed papers and correct their answer keys.

use crate::{
    model::{
        command::{Command, Stamped},
        effects::{Changes, Outcome},
        rejection::Rejection,
    },
    state::State,
    tables::{blobs::Piece, registry::NewPaper},
};

impl State {
    pub(super) fn decide_paper(
        &mut self,
        stamped: &Stamped,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        match &stamped.command {
            Command::PutBlob {
                hash,
                offset,
                total,
                bytes,
            } => {
                let piece = Piece {
                    hash: *hash,
                    offset: *offset,
                    total: *total,
                    bytes,
                };
                let (examiners, bytes_max) = (&self.subjects.examiners, self.registry.capacity().blobs_bytes);
                self.blobs.put(
                    &piece,
                    stamped.at,
                    bytes_max,
                    |blob| examiners.is_examiners_blob(blob),
                    changes,
                )
            }
            Command::PublishPaper {
                paper,
                title,
                blob,
                bytes,
                outline,
                wrapped_key,
                wrapped_answer_key,
            } => {
                let new = NewPaper {
                    paper: *paper,
                    title,
                    blob: *blob,
                    bytes: *bytes,
                    outline,
                    wrapped_key,
                    wrapped_answer_key,
                };
                self.publish(&new, stamped, changes)
            }
            Command::SetElectives(blob, electives) => self.registry.set_electives(*blob, electives, changes),
            Command::CorrectKey {
                paper,
                wrapped_answer_key,
            } => self
                .registry
                .correct_key(*paper, wrapped_answer_key, stamped.at, changes),
            Command::Release { paper, key } => self.registry.release_paper(*paper, *key, stamped.at, changes),
            // `decide` routes only the commands above to this function.
            _ => Err(Rejection::Misrouted),
        }
    }

    fn publish(
        &mut self,
        new: &NewPaper<'_>,
        stamped: &Stamped,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        let held = self
            .blobs
            .whole(&new.blob)
            .ok_or(Rejection::BlobMissing(new.blob))?;
        if held.total != new.bytes {
            return Err(Rejection::PaperLength {
                held: held.total,
                given: new.bytes,
            });
        }
        let outcome = self.registry.publish_paper(new, stamped.at, changes)?;
        if let Outcome::Paper(paper) = outcome {
            self.index_owned_paper(paper, changes);
        }
        Ok(outcome)
    }
}
