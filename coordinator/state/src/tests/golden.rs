//! Golden tests: bytes of what the centre stores and coordinators send each other. Those above a line `// Since then` were written by the
//! program of commit 13700c9.

mod acts;
mod answers;
mod commands;
mod level_eight;
mod level_five;
mod level_seven;
mod level_six;
mod rows;
mod samples;
mod subjects;

pub(crate) use samples::publication as golden_publication;
pub(crate) use subjects::Golden;
