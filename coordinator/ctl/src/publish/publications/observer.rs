//! `parikshactl observer` lets somebody from outside the board generate a signing key, and countersign the publications
//! that they have verified.

use std::path::Path;

use exams::tlog::{self, ProofFile};
use results::{publication::names, verify::Report};
use serde::Serialize;

use super::{
    arguments::ObserverCommand,
    folder,
    verify::{self, KEY_BYTES_MAX},
    view,
};
use crate::{failure::Failure, files, output::Output};

/// What `observer key` prints. None of it is secret.
#[derive(Serialize)]
struct NewKey<'a> {
    file: &'a Path,
    public_file: &'a Path,
    public_key: String,
}

/// The result of `observer sign`, as `--json` prints it.
#[derive(Serialize)]
struct Signed {
    #[serde(flatten)]
    report: Report,
    signed: bool,
}

pub(crate) fn run(command: &ObserverCommand, output: &Output) -> Result<(), Failure> {
    match command {
        ObserverCommand::Key { name, out } => make_key(name, out, output),
        ObserverCommand::Sign {
            folder,
            key,
            closing,
            previous,
        } => sign(folder, key, closing, previous.as_deref(), output).map_err(verify::as_fault),
    }
}

fn make_key(name: &str, file: &Path, output: &Output) -> Result<(), Failure> {
    const WHY_NOT: &str = ", and a key is never written over another file; name a new one";
    let (private_key, public_key) =
        tlog::new_key(name, rand::random()).map_err(|why| Failure::Usage(why.to_string()))?;
    let mut public_file = file.as_os_str().to_owned();
    public_file.push(".pub");
    let public_file = Path::new(&public_file);
    if public_file.exists() {
        return Err(Failure::Usage(format!(
            "{} exists{WHY_NOT}",
            public_file.display()
        )));
    }
    files::create_new(file, format!("{private_key}\n").as_bytes(), WHY_NOT)?;
    store::whole_file::replace_public(public_file, format!("{public_key}\n").as_bytes())
        .map_err(|error| Failure::file(public_file, &error))?;
    output.note(&format!(
        "keep {} to yourself, away from the board. Anybody may have {}, which holds:",
        file.display(),
        public_file.display()
    ));
    output.show(
        &NewKey {
            file,
            public_file,
            public_key,
        },
        |made| made.public_key.clone(),
    )
}

/// Verifies the publication in the folder `path`, and countersigns it if it has no faults. It signs the Merkle root
/// that it read and verified, even if the folder has changed since.
fn sign(
    path: &Path,
    key: &Path,
    closing: &Path,
    previous: Option<&Path>,
    output: &Output,
) -> Result<(), Failure> {
    let private_key = folder::text(folder::read(key, KEY_BYTES_MAX)?);
    let (evidence, set) = (
        verify::evidence(Some(closing), previous)?,
        folder::read_set(path)?,
    );
    let report = verify::check_set((path, &set), Some(closing), evidence, output)?;
    let verdict = verify::refuse_faults(&report);
    if verdict.is_ok() {
        let file = path.join(names::PROOF);
        let mut proof = ProofFile::parse(&set.files.proof).map_err(|why| folder::not_proved(&file, why))?;
        proof
            .countersign(&private_key)
            .map_err(|why| Failure::Usage(format!("{}: {why}", key.display())))?;
        store::whole_file::replace(&file, proof.to_string().as_bytes())
            .map_err(|error| Failure::file(&file, &error))?;
    }
    output.show(
        &Signed {
            report,
            signed: verdict.is_ok(),
        },
        |Signed { report, signed }| {
            let end = if *signed {
                format!("your signature is added to {}", names::PROOF)
            } else {
                "nothing was signed".to_owned()
            };
            format!("{}\n{end}", view::report(report))
        },
    )?;
    verdict
}
