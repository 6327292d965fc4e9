//! Fault campaigns: the local cluster of real processes with one thing broken at a time. Each campaign prints its seed
//! (`PARIKSHA_SEED` repeats it), takes its number of runs from `PARIKSHA_FAULT_RUNS`, and ends with one line of counts.
//! The ordinary run has each kind of fault; `tests/run full` repeats them more often.

mod campaign;
mod candidate;
mod certificates;
mod clocks;
mod disk;
mod identity;
mod losses;
mod network;
mod portal;
mod process;
mod slow_lines;
mod upgrade;
mod years;
