//! `import` and `export`: exchange data with the centre through a USB drive instead of the network. Both can run while
//! the portal is running.

use std::{
    collections::BTreeSet,
    fs::{self, File},
    io,
    path::Path,
};

use anyhow::{Context as _, Result, ensure};
use daemon::{Clock as _, SystemClock, stdout, telemetry::say};
use portal_format::{
    FileName,
    objections::{evidence_folder, lists_folder},
};
use protocol::time::Instant;

use super::place::PortalDirectory;
use crate::{
    data::{each_name, if_present},
    disk::Disk,
    library::{Installed, Library, TestShelf},
    objections::exams_in,
};

/// Installs the portal files in `folder`. A refused file does not stop the others from being installed.
pub(super) fn import(place: &PortalDirectory, folder: &Path) -> Result<()> {
    let (invitation, settings) = (place.invitation()?, place.settings()?);
    let mut names = BTreeSet::new();
    let listed = each_name(folder, |name| {
        names.extend(name.parse::<FileName>().ok());
        Ok(())
    });
    listed.with_context(|| format!("{} cannot be read", folder.display()))?;
    ensure!(
        !names.is_empty(),
        "{} has no files of a portal; `parikshactl portal export` writes them",
        folder.display()
    );
    let (library, disk) = (
        Library::open(&place.0, &invitation.board_key)?,
        Disk::new(&place.0, &settings.disk),
    );
    let (shelf, mut refused) = (TestShelf::new(&place.0, &invitation.board_key), 0);
    for name in &names {
        match shelf.import(
            &library,
            (&folder.join(name.to_string()), name),
            &disk,
            Instant(SystemClock.wall_ms()),
        ) {
            Ok(Installed::Now) => stdout::line(format_args!("{name}: taken"))?,
            Ok(Installed::Before) => stdout::line(format_args!("{name}: the portal has it already"))?,
            Err(why) => {
                say(format_args!("{name}: refused, because {why}"));
                refused += 1;
            }
        }
    }
    shelf.announce_change()?;
    ensure!(
        refused == 0,
        "{refused} of {} files were refused, and have changed nothing",
        names.len()
    );
    Ok(())
}

/// Copies all objections and evidence to `folder`. Nothing is removed from the portal.
pub(super) fn export(place: &PortalDirectory, folder: &Path) -> Result<()> {
    place.invitation()?;
    let unwritable = || format!("{} cannot be written; the export is not whole", folder.display());
    fs::create_dir_all(lists_folder(folder)).with_context(unwritable)?;
    ensure!(
        folder.canonicalize()? != place.path().canonicalize()?,
        "that is the portal's own folder; name one on a USB drive"
    );
    // Copy the lists first. Evidence is stored before the list that refers to it, so every file that a copied list
    // needs is then copied too.
    let lists = copy_exams(&lists_folder(place.path()), &lists_folder(folder)).with_context(unwritable)?;
    let files =
        copy_exams(&evidence_folder(place.path()), &evidence_folder(folder)).with_context(unwritable)?;
    // Sync once for all files, because each sync is slow on a USB drive.
    rustix::fs::syncfs(File::open(folder)?).with_context(unwritable)?;
    let folder = folder.display();
    stdout::line(format_args!(
        "Candidates with objections: {lists}. Files of evidence: {files}."
    ))?;
    Ok(stdout::line(format_args!(
        "At the main server, type: parikshactl portal collect {folder}"
    ))?)
}

/// Copies the files in each exam's folder, and returns their number. Names with a dot are half-written or set aside as
/// damaged, and are skipped.
fn copy_exams(from: &Path, to: &Path) -> io::Result<usize> {
    let mut copied = 0;
    for exam in exams_in(from)? {
        let (from, to) = (from.join(&exam), to.join(&exam));
        fs::create_dir_all(&to)?;
        each_name(&from, |name| {
            if !name.contains('.')
                && let Some(bytes) = if_present(fs::read(from.join(name)))?
            {
                let part = to.join(format!(".{name}.part"));
                fs::write(&part, bytes)?;
                fs::rename(part, to.join(name))?;
                copied += 1;
            }
            Ok(())
        })?;
    }
    Ok(copied)
}
