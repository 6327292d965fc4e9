//! Files that contain a single secret. An officer's secret is generated on their own machine, and only its hash leaves
//! that machine.

use std::{
    fs::OpenOptions,
    io::{ErrorKind, Write},
    os::unix::fs::OpenOptionsExt,
    path::Path,
};

use ops_api::access::officer_secret::{encode_hash, new as new_officer_secret, token_hash};
use serde::Serialize;

use crate::{failure::Failure, output::Output};

const FILE_BYTES_MAX: u64 = 1024;

/// What `officer secret` prints. None of it is secret.
#[derive(Serialize)]
struct NewSecret<'a> {
    file: &'a Path,
    secret_hash: String,
    fingerprint: String,
}

/// Writes a new secret to a file that only its owner can read, and prints its hash. It never overwrites a file.
pub(crate) fn make(path: &Path, output: &Output) -> Result<(), Failure> {
    let secret = new_officer_secret();
    let failed = |error| Failure::file(path, &error);
    let mut file = OpenOptions::new()
        .write(true)
        .create_new(true)
        .mode(0o600)
        .open(path)
        .map_err(|error| match error.kind() {
            ErrorKind::AlreadyExists => Failure::Usage(format!(
                "{} exists, and a secret is never written over another file; name a new one",
                path.display()
            )),
            _ => failed(error),
        })?;
    let written = writeln!(file, "{secret}").and_then(|()| file.sync_all());
    written.map_err(failed)?;
    let hash = token_hash(&secret);
    let made = NewSecret {
        file: path,
        secret_hash: encode_hash(&hash),
        fingerprint: hash.fingerprint(),
    };
    output.note(&format!(
        "{} holds your secret: give it to nobody, and name it with --officer-token. Tell this hash to two officers \
         yourself, and its fingerprint, which they will be shown: {}",
        path.display(),
        made.fingerprint
    ));
    output.show(&made, |made| made.secret_hash.clone())
}

/// Reads a token or a session from a file. `what` completes the error message "FILE does not hold".
pub(crate) fn read(path: &Path, what: &str) -> Result<String, Failure> {
    let failed = |error| Failure::file(path, &error);
    let is_short = std::fs::metadata(path).map_err(failed)?.len() <= FILE_BYTES_MAX;
    let bytes = if is_short {
        std::fs::read(path).map_err(failed)?
    } else {
        Vec::new()
    };
    let token = str::from_utf8(&bytes).map_or_default(str::trim);
    if token.is_empty() || !token.bytes().all(|byte| byte.is_ascii_graphic()) {
        return Err(Failure::Usage(format!("{} does not hold {what}", path.display())));
    }
    Ok(token.to_owned())
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt;

    use super::*;

    #[test]
    fn a_secret_is_its_owners_alone_and_never_takes_anothers_place() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("meera.token");
        let output = Output::new(true);
        make(&path, &output).unwrap();
        let secret = std::fs::read_to_string(&path).unwrap();
        assert_eq!(
            std::fs::metadata(&path).unwrap().permissions().mode() & 0o777,
            0o600
        );
        assert!(make(&path, &output).is_err());
        assert_eq!(std::fs::read_to_string(&path).unwrap(), secret);
    }
}
