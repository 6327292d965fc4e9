//! Marks that people gave.

use protocol::ids::{ItemNo, SittingId};

use crate::{
    model::script::ScriptId,
    state::State,
    tables::marks::{ScriptMarks, WithdrawnMark},
};

impl State {
    /// The marks of a script; `None` before the first.
    pub fn script_marks(&self, sitting: SittingId, item: ItemNo, script: ScriptId) -> Option<&ScriptMarks> {
        self.marks.scripts.get(&((sitting, item), script))
    }

    /// The marks of a script that count no more, in the order of their withdrawal.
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

    /// The marked scripts of a sitting from this one on, by item and id: to go through them in pages.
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

    /// How far two markers may differ for an item, as it is stored; `None` when it was never said.
    pub fn tolerance(&self, sitting: SittingId, item: ItemNo) -> Option<&str> {
        let held = self.marks.tolerances.get(&(sitting, item))?;
        Some(&held.marks)
    }
}
