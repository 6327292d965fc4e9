//! Stages an import's rows. A programme has at most one staged import, so of two managers who import at once, the one who
//! began first is refused. Staged rows belong to one revision of the list, and go when it changes.

use protocol::time::Instant;
use serde::{Deserialize, Serialize};

use super::{ListImport, MEMBERS_MAX, StagedMember};
use crate::{
    model::{
        bounds::{NAME_BYTES_MAX, count_within, optional_text},
        effects::Changes,
        rejection::Rejection,
    },
    state::State,
    storage::row::{Number, Offset},
    subjects::examiner_id::ExaminerId,
};

/// The maximum number of staged rows of all programmes. It allows five imports at once that each replace a full list.
const STAGED_MAX: usize = 10 * MEMBERS_MAX;
/// The number of staged rows that are stored together, so that a commit has few to remove. They take under 64 KB.
const PIECE_MAX: usize = 20;
/// The time after its last chunk from which an import counts as abandoned. The next change to any list drops it.
const ABANDONED_MS: i64 = 600_000;

/// An import that is being staged.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Draft {
    import: ListImport,
    /// How many of its rows are staged.
    staged: u32,
    /// When its last chunk came.
    at: Instant,
}

impl State {
    /// Refuses an import unless the list is the one that it was compared with, and its first `count` rows are staged.
    pub(super) fn check_staged(&self, import: &ListImport, count: u32) -> Result<(), Rejection> {
        let why = if self.list_head(import.programme).revision != import.revision {
            "the list was changed meanwhile"
        } else if self.draft(import).map_or(0, |draft| draft.staged) < count {
            "another import of this list began meanwhile"
        } else {
            return Ok(());
        };
        Err(Rejection::NotPossible(format!(
            "{why}, so this file was not imported; preview it again"
        )))
    }

    fn draft(&self, import: &ListImport) -> Option<&Draft> {
        let drafts = &self.subjects.programme_lists.drafts;
        let draft = drafts.get(&Number(import.programme.0));
        draft.filter(|draft| draft.import == *import)
    }

    pub(super) fn check_chunk(
        &self,
        import: &ListImport,
        first: u32,
        rows: &[StagedMember],
    ) -> Result<(), Rejection> {
        self.check_staged(import, first)?;
        let what = "changes in one import";
        count_within(what, import.rows as usize, 2 * MEMBERS_MAX)?;
        count_within(what, first as usize + rows.len(), import.rows as usize)?;
        let drafts = self.subjects.programme_lists.drafts.values();
        let others = drafts.filter(|draft| draft.import.programme != import.programme);
        let others: usize = others.map(|draft| draft.staged as usize).sum();
        // A first chunk is always taken, because it drops the abandoned imports.
        if first > 0 && others + first as usize > STAGED_MAX {
            return Err(Rejection::NotPossible(
                "too many lists are being imported at once; try again in ten minutes".into(),
            ));
        }
        rows.iter().try_for_each(|row| {
            optional_text("a trainer's name", &row.new_trainer, NAME_BYTES_MAX)?;
            row.member.check()
        })
    }

    pub(super) fn stage_chunk(
        &mut self,
        import: &ListImport,
        first: u32,
        rows: &[StagedMember],
        at: Instant,
        changes: &mut Changes,
    ) {
        let held = self.draft(import).map(|draft| draft.staged);
        if held.is_none() {
            self.take_staged(import.programme, changes);
        }
        let (tables, key) = (&mut self.subjects.programme_lists, Number(import.programme.0));
        // A chunk that is sent again has the same rows, because its import has the same hash.
        let (import, mut staged) = (*import, held.unwrap_or(0));
        let new = rows.get((staged - first) as usize..).unwrap_or_default();
        for piece in new.chunks(PIECE_MAX) {
            tables.staged.put(changes, (key, Offset(staged)), piece.to_vec());
            staged += piece.len() as u32;
        }
        tables.drafts.put(changes, key, Draft { import, staged, at });
    }

    pub(super) fn staged(&self, programme: ExaminerId) -> impl Iterator<Item = &StagedMember> {
        let key = Number(programme.0);
        let all = &self.subjects.programme_lists.staged;
        all.range((key, Offset(0))..=(key, Offset(u32::MAX)))
            .flat_map(|(_, piece)| piece)
    }

    /// Drops a programme's staged import, and returns its rows.
    pub(super) fn take_staged(&mut self, programme: ExaminerId, changes: &mut Changes) -> Vec<StagedMember> {
        let rows: Vec<_> = self.staged(programme).cloned().collect();
        let (tables, key) = (&mut self.subjects.programme_lists, Number(programme.0));
        let pieces = tables.staged.range((key, Offset(0))..=(key, Offset(u32::MAX)));
        for piece in pieces.map(|(piece, _)| *piece).collect::<Vec<_>>() {
            tables.staged.remove(changes, &piece);
        }
        tables.drafts.remove(changes, &key);
        rows
    }

    pub(super) fn drop_abandoned_imports(&mut self, at: Instant, changes: &mut Changes) {
        let drafts = self.subjects.programme_lists.drafts.values();
        let abandoned = drafts.filter(|Draft { import, at: last, .. }| {
            at.since_ms(*last) >= ABANDONED_MS || self.list_head(import.programme).revision != import.revision
        });
        for programme in abandoned.map(|draft| draft.import.programme).collect::<Vec<_>>() {
            self.take_staged(programme, changes);
        }
    }
}
