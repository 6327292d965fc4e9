//! Labels, which tell sittings with equal titles apart.

use ops_api::SittingRow;

/// Replaces `title` with the unique label of sitting `id`, if that is in `sittings`.
pub(super) fn relabel(title: &mut String, id: u32, sittings: &[SittingRow]) {
    if let Some(row) = sittings.iter().find(|row| row.id == id) {
        title.clone_from(&row.label);
    }
}
