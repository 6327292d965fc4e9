//! The portal's page as files. `index.html` is served at `/`, and `busy.html` in its place under overload. All others are served at
//! `/{VERSION}/{name}`, and never change there.

use crate::File;

include!(concat!(env!("OUT_DIR"), "/portal_files.rs"));
