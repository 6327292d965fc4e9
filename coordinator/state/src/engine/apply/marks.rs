//! Applies the commands of manual marking and review, after checking that the sitting's paper has the item.

use protocol::ids::{ItemNo, SittingId};

use crate::{
    model::{
        command::{Command, Stamped},
        effects::{Changes, Outcome},
        rejection::Rejection,
    },
    state::State,
    tables::marks::OfItem,
};

impl State {
    pub(super) fn decide_marks(
        &mut self,
        stamped: &Stamped,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        match &stamped.command {
            Command::AssignMarks {
                sitting,
                item,
                marker,
                role,
                marks,
            } => {
                let of = self.known_item(*sitting, *item)?;
                self.marks.assign(
                    of,
                    (marker, *role),
                    marks,
                    self.registry.capacity().marked_scripts,
                    stamped,
                    changes,
                )
            }
            Command::WithdrawMarks {
                sitting,
                item,
                marker,
                reason,
                marks,
            } => {
                let of = self.known_item(*sitting, *item)?;
                self.marks
                    .withdraw(of, (marker, reason), marks, stamped.at, changes)
            }
            Command::SetTolerance {
                sitting,
                item,
                tolerance,
            } => {
                let of = self.known_item(*sitting, *item)?;
                self.marks.tolerate(of, tolerance, changes)
            }
            Command::DecideReview {
                attempt,
                item,
                decision,
            } => {
                self.known_item(attempt.sitting, *item)?;
                let item = ((attempt.sitting, attempt.candidate), *item);
                self.decisions.add(item, decision, stamped, changes)
            }
            // `decide` routes only the commands above to this function.
            _ => Err(Rejection::Misrouted),
        }
    }

    fn known_item(&self, sitting: SittingId, item: ItemNo) -> Result<OfItem, Rejection> {
        let known = self.sitting(sitting).ok_or(Rejection::UnknownSitting(sitting))?;
        let paper = self.registry.known_paper(known.paper)?;
        if paper.outline.items.contains_key(&item) {
            Ok((sitting, item))
        } else {
            Err(Rejection::UnknownItem { sitting, item })
        }
    }
}
