//! Moves a complete log into a plain file ([`super::packed`]), and removes its database.

use std::{
    fs::{self, File},
    io::{self, BufWriter, ErrorKind, Write},
    path::Path,
};

use protocol::{frame::Frame, ids::Sequence};

use super::{
    DATABASE, FrameReader,
    packed::{PACKED, Packed, Places},
};
use crate::directory;

const COPY_BYTES: usize = 1024 * 1024;

/// Writes a log's frames into one file beside its database. The database can be removed afterwards.
pub(super) fn write(dir: &Path, reader: &FrameReader) -> io::Result<Packed> {
    let unnamed = dir.join("frames.new");
    let mut file = BufWriter::new(File::create(&unnamed)?);
    let mut places = Places::default();
    let mut from = Sequence(1);
    loop {
        let frames = reader.read(from, COPY_BYTES).map_err(io::Error::other)?;
        let Some(last) = frames.last().map(Frame::last) else {
            break;
        };
        for frame in &frames {
            places.pass(frame);
            file.write_all(&(frame.bytes().len() as u32).to_be_bytes())?;
            file.write_all(frame.bytes())?;
        }
        from = last.next();
    }
    let file = file.into_inner().map_err(io::IntoInnerError::into_error)?;
    file.sync_all()?;
    let path = dir.join(PACKED);
    fs::rename(&unnamed, &path)?;
    directory::sync(dir)?;
    Ok(places.packed(path, File::open(dir.join(PACKED))?))
}

/// Removes a complete log's database, or whatever remains of it.
pub(super) fn remove_database(dir: &Path) -> io::Result<()> {
    match fs::remove_dir_all(dir.join(DATABASE)) {
        Err(error) if error.kind() != ErrorKind::NotFound => Err(error),
        _ => directory::sync(dir),
    }
}
