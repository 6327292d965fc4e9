//! The result of a closed exam, and its publications. The crate `results` implements the rules, and this module gathers
//! its inputs from the state.
//!
//! No result is stored. Each request computes it from the parsed answer sheets, which are cached in memory while
//! officers work with them.

mod adjustments;
mod chosen_answers;
pub(crate) mod class_marks;
mod difference;
mod differing_keys;
mod explain;
mod explanations;
pub(crate) mod follow;
pub(crate) mod handler;
pub(crate) mod held_marks;
pub(crate) mod inputs;
mod lists;
mod mark_list;
mod marks_only;
mod named;
mod order_list;
mod orders;
mod progress;
mod publications;
mod recent;
mod report;
pub(crate) mod revision;
mod round_questions;
mod rules;
mod scale;
pub(crate) mod sheets;
mod shown;
pub(crate) mod standings;
mod stored;
mod topics;
mod trials;
mod undelivered;
mod view;

pub(crate) use self::{
    adjustments::preview as preview_adjustment,
    inputs::adjustments_of,
    marks_only::{complete_at, write_marks_file},
    order_list::orders_of_candidate,
    orders::preview as preview_order,
    progress::is_fully_marked,
    publications::{
        portal_file::write_portal_file,
        publish::{preview_of_draft, require_current},
    },
    rules::{check_scale, preview as preview_rules},
    sheets::ResultCaches,
    stored::asked_at,
    trials::{analysis, certified_by, disqualified, findings, key_effects, sheet_effects, with_status},
};
