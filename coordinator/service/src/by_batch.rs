//! Features of the older sittings by batch, which select their candidates from the roster by its batch label. The
//! features are the roster itself, merit lists, and versions of stored scores. New features do not belong here.

pub(crate) mod merit_list;
pub(crate) mod name_corrections;
pub(crate) mod roster;
pub(crate) mod score_versions;
