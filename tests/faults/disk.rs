//! Power cuts and disk faults: a district node whose data directory lies on the tests' own disk.

mod archive;
mod backup;
mod centre;
mod district;
mod faults;
mod power_cut;
