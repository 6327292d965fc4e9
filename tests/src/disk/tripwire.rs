//! Lets the disk fail at an exact step of a piece of work, so that a campaign can try every step in turn.
//!
//! The work begins when a thread creates a file of a given name. Its steps are that thread's calls which change the disk.

use std::ffi::OsStr;

use fuser::Errno;

/// How the disk fails from the chosen step on.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Failure {
    /// Nothing reaches the disk any more, as in the moment before a power cut.
    Dead,
    /// Every change finds no space.
    Full,
}

/// A failure that waits for its step.
#[derive(Debug, Clone, Copy)]
pub struct Tripwire {
    /// The work begins with the creation of a file whose name is a number with this extension. That is step 0.
    pub extension: &'static str,
    /// The step that fails.
    pub step: u32,
    /// How it fails.
    pub failure: Failure,
}

#[derive(Debug, Clone, Copy)]
pub(super) struct Armed {
    wire: Tripwire,
    /// The thread that does the work, and how many steps it has begun.
    progress: Option<(u32, u32)>,
}

impl Armed {
    pub(super) fn new(wire: Tripwire) -> Self {
        Self { wire, progress: None }
    }

    pub(super) fn has_tripped(&self) -> bool {
        self.progress.is_some_and(|(_, steps)| steps > self.wire.step)
    }

    /// Counts a call of `thread`, which creates the file `created` if that is given. Fails if the disk has failed.
    pub(super) fn step(&mut self, thread: u32, created: Option<&OsStr>) -> Result<(), Errno> {
        let name = created
            .and_then(OsStr::to_str)
            .and_then(|name| name.split_once('.'));
        if name
            .is_some_and(|(stem, extension)| extension == self.wire.extension && stem.parse::<u64>().is_ok())
        {
            self.progress.get_or_insert((thread, 0));
        }
        if let Some((_, steps)) = self.progress.as_mut().filter(|(worker, _)| *worker == thread) {
            *steps += 1;
        }
        match self.wire.failure {
            _ if !self.has_tripped() => Ok(()),
            Failure::Dead => Err(Errno::EIO),
            Failure::Full => Err(Errno::ENOSPC),
        }
    }
}
