//! From merged attempts to scores: the scorer, the scripts that people mark, and the check whether stored scores are still current.

pub(crate) mod score_pages;
pub(crate) mod scorer;
pub(crate) mod scripts;
pub(crate) mod staleness;
