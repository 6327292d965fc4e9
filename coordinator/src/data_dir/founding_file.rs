//! `founding.bin` contains the command that initialises the cluster. `init` writes it. `run` proposes the command, and
//! removes the file once it is applied. The file has mode 0600, because it contains the cluster's shared secrets. Among
//! them, the CA's key is encrypted with the cluster key.

use std::{io, path::Path};

use protocol::{codec, zone::Zone};
use state::Command;
use store::whole_file;

const FOUNDING_FILE: &str = "founding.bin";

/// An empty file beside `founding.bin`, which exists if the cluster is founded on one PC.
const ONE_PC_MARK: &str = "founding-one-pc";

/// A file beside `founding.bin` with the cluster's first time zone as JSON, unless that is India's. It stays, so that a
/// repeated `init` can be compared with it.
const ZONE_FILE: &str = "founding-zone.json";

pub(crate) fn write_zone(data: &Path, zone: &Zone) -> io::Result<()> {
    whole_file::create(&data.join(ZONE_FILE), &serde_json::to_vec(zone)?)
}

pub(crate) fn read_zone(data: &Path) -> io::Result<Option<Zone>> {
    match std::fs::read(data.join(ZONE_FILE)) {
        Ok(bytes) => Ok(Some(serde_json::from_slice(&bytes)?)),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(error),
    }
}

pub(crate) fn mark_one_pc(data: &Path) -> io::Result<()> {
    whole_file::create(&data.join(ONE_PC_MARK), b"")
}

pub(crate) fn is_one_pc(data: &Path) -> bool {
    data.join(ONE_PC_MARK).exists()
}

pub(crate) fn write(data: &Path, command: &Command) -> io::Result<()> {
    let bytes = codec::encode(command).map_err(io::Error::other)?;
    whole_file::create(&data.join(FOUNDING_FILE), &bytes)
}

pub(crate) fn read(data: &Path) -> io::Result<Option<Command>> {
    match std::fs::read(data.join(FOUNDING_FILE)) {
        Ok(bytes) => codec::decode(&bytes).map(Some).map_err(io::Error::other),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(error),
    }
}

pub(crate) fn remove(data: &Path) -> io::Result<()> {
    if is_one_pc(data) {
        std::fs::remove_file(data.join(ONE_PC_MARK))?;
    }
    std::fs::remove_file(data.join(FOUNDING_FILE))
}
