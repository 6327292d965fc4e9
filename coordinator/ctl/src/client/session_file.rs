//! The file with the token that commands use: the file given with `--token-file`, or else this user's session for this
//! context.

use std::path::{Path, PathBuf};

use protocol::hash::Hash;

use super::context::Context;
use crate::{failure::Failure, files::secret};

const SESSION_PREFIX: &str = "pks1-";

pub(crate) enum SessionFile {
    /// The file given with `--token-file`. Reading fails if it is missing, because falling back to the context's token
    /// would act with more rights than intended.
    Named(PathBuf),
    /// The default session file, which exists while the user is signed in. `None` for a user without a home directory.
    Usual(Option<PathBuf>),
}

impl SessionFile {
    pub(crate) fn new(named: Option<PathBuf>, context: &Context) -> Self {
        let usual = || {
            let variable = |name| {
                std::env::var_os(name)
                    .filter(|value| !value.is_empty())
                    .map(PathBuf::from)
            };
            let state =
                variable("XDG_STATE_HOME").or_else(|| Some(variable("HOME")?.join(".local/state")))?;
            let context = Hash::blake3(context.path.canonicalize().ok()?.as_os_str().as_encoded_bytes());
            Some(state.join(format!("pariksha/session-{:.16}", context.to_string())))
        };
        named.map_or_else(|| Self::Usual(usual()), Self::Named)
    }

    pub(crate) fn read(&self) -> Result<Option<String>, Failure> {
        let path = match self {
            Self::Named(path) => Some(path),
            Self::Usual(path) => path.as_ref().filter(|path| path.exists()),
        };
        path.map(|path| {
            secret::read(
                path,
                "a token: one line, as `parikshactl token add` or `login` writes it",
            )
        })
        .transpose()
    }

    /// Returns the path at which a session may be written or deleted, and creates its folder. Fails if a named file
    /// contains anything other than a session.
    pub(crate) fn prepare(&self) -> Result<&Path, Failure> {
        let (Self::Named(path) | Self::Usual(Some(path))) = self else {
            return Err(Failure::Usage(
                "HOME is not set; say with --token-file FILE where to keep the session".into(),
            ));
        };
        let is_other = |_| {
            !self
                .read()
                .is_ok_and(|token| token.is_some_and(|token| token.starts_with(SESSION_PREFIX)))
        };
        if matches!(self, Self::Named(_))
            && path
                .metadata()
                .ok()
                .filter(|file| file.len() > 0)
                .is_some_and(is_other)
        {
            return Err(Failure::Usage(format!(
                "{} holds something else than a session; name another file",
                path.display()
            )));
        }
        let folder = path.parent().unwrap_or(path);
        std::fs::create_dir_all(folder).map_err(|error| Failure::file(folder, &error))?;
        Ok(path)
    }
}
