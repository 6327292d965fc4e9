//! Features that only the older sittings by batch use: the roster, merit lists, and versions of stored scores. New
//! features do not belong here.

pub(crate) mod merit_list;
pub(crate) mod name_corrections;
pub(crate) mod roster;
pub(crate) mod score_versions;
