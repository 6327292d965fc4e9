//! Queries on the marks given in manual marking.

use protocol::ids::{ItemNo, SittingId};

use crate::{
    model::script::ScriptId,
    state::State,
    tables::marks::{ScriptMarks, WithdrawnMark},
};

impl State {
    pub fn script_marks(&self, sitting: SittingId, item: ItemNo, script: ScriptId) -> Option<&ScriptMarks> {
        self.marks.scripts.get(&((sitting, item), script))
    }

    /// Returns a script's withdrawn marks, in the order of their withdrawal.
    pub fn withdrawn_marks(&self, sitting: SittingId, item: ItemNo, script: ScriptId) -> &[WithdrawnMark] {
        let held = self.marks.withdrawn.get(&((sitting, item), script));
        held.map_or(&[], Vec::as_slice)
    }

    /// The marked scripts of an item, by id.
    pub fn marked_scripts(
        &self,
        sitting: SittingId,
        item: ItemNo,
    ) -> impl Iterator<Item = (ScriptId, &ScriptMarks)> {
        self.marks.of((sitting, item))
    }

    /// Returns a sitting's marked scripts from (`item`, `script`) onwards, ordered by item and id, for pagination.
    pub fn marked_scripts_from(
        &self,
        sitting: SittingId,
        item: ItemNo,
        script: ScriptId,
    ) -> impl Iterator<Item = (ItemNo, ScriptId, &ScriptMarks)> {
        let from = ((sitting, item), script);
        let to = ((sitting, ItemNo(u16::MAX)), ScriptId(u64::MAX));
        let rows = self.marks.scripts.range(from..=to);
        rows.map(|(((_, item), script), row)| (*item, *script, row))
    }

    /// Returns how far two markers may differ on an item, as a decimal text, or `None` if no tolerance was set.
    pub fn tolerance(&self, sitting: SittingId, item: ItemNo) -> Option<&str> {
        let held = self.marks.tolerances.get(&(sitting, item))?;
        Some(&held.marks)
    }
}
