//! Words each preview once, as an [`Outline`]: a list of lines and tables. The console turns an outline into HTML, and
//! `parikshactl` into text. Neither knows which act it describes.
//!
//! An outline is a pure function of the preview that the service has sent. It is never sent, stored or signed, so its
//! words can change freely. All of its text is plain, and the renderer escapes it.

mod acts;
mod blocks;
mod closings;
mod keys;
mod labels;
mod line;
pub mod people;
pub mod preparation;
pub mod programmes;
pub mod results;
pub mod sittings;

pub use self::{
    acts::act,
    blocks::{Audience, Block, Outline, Reader, Tone},
    labels::{Label, field_label},
    line::{Grouped, Line, Span, capitalised, in_groups, length},
};

/// What a module that words a preview needs.
pub mod prelude {
    pub use super::{
        blocks::{Tone::*, *},
        labels::*,
        line::*,
    };
    pub use crate::{cells, words};
}
