//! The context file `ops.json`, which contains a cluster's URLs, its CA and the operators' token.
//! `pariksha-coordinator init` writes it with mode 0600. `--context` or the variable `PARIKSHA_OPS` gives its path.

use std::path::{Path, PathBuf};

use ops_api::context_file::{ContextFile, INSTALLED_CONTEXT};
use reqwest::Url;

use super::discovery::Discovery;
use crate::failure::Failure;

const DEFAULT_FILE: &str = "ops.json";

const CONTEXT_BYTES_MAX: u64 = 1024 * 1024;

#[derive(Clone)]
pub(crate) struct Context {
    /// The API's addresses, tried in this order.
    pub(crate) urls: Vec<Url>,
    /// The cluster's CA certificate as PEM. No other CA is trusted.
    pub(crate) ca: String,
    pub(crate) token: String,
    pub(crate) path: PathBuf,
}

const URLS_MAX: usize = 16;

impl Context {
    /// Reads the file at `path`. The default is `ops.json` in the current directory, or else the copy that the
    /// coordinator's package installs for root.
    pub(crate) fn read(path: Option<&Path>) -> Result<Self, Failure> {
        let usual = [DEFAULT_FILE, INSTALLED_CONTEXT]
            .map(Path::new)
            .into_iter()
            .find(|path| path.exists());
        let path = path.or(usual).unwrap_or(Path::new(DEFAULT_FILE)).to_owned();
        let size = std::fs::metadata(&path).map_err(|error| {
            Failure::Usage(format!(
                "{}: {error}; name the main server's file with --context FILE or PARIKSHA_OPS (its first machine wrote ops.json; sudo finds it in /etc/pariksha)",
                path.display()
            ))
        })?;
        if size.len() > CONTEXT_BYTES_MAX {
            return Err(Failure::Usage(format!(
                "{} is not a context file: it is too large",
                path.display()
            )));
        }
        let text = std::fs::read_to_string(&path).map_err(|error| Failure::file(&path, &error))?;
        let file: ContextFile = serde_json::from_str(&text)
            .map_err(|error| Failure::Usage(format!("{} is not a context file: {error}", path.display())))?;
        Self::checked(file, path.clone())
            .map_err(|problem| Failure::Usage(format!("{}: {problem}", path.display())))
    }

    /// Updates the file: adds newly discovered coordinators, moves unreachable ones to the end, and trusts `ca` from
    /// now on. The file thus keeps working even after all coordinators have been replaced one by one. A failure to
    /// write it is ignored.
    pub(crate) fn follow(&self, discovery: &Discovery, ca: String) {
        let (silent, mut urls): (Vec<Url>, Vec<Url>) = self
            .urls
            .iter()
            .cloned()
            .partition(|url| discovery.silent.contains(url));
        let listed = discovery.listed.iter().filter_map(|url| url.parse::<Url>().ok());
        for url in listed.filter(|url| url.scheme() == "https") {
            if !urls.contains(&url) && !silent.contains(&url) {
                urls.push(url);
            }
        }
        urls.extend(silent);
        urls.truncate(URLS_MAX);
        if discovery.listed.is_empty() || (urls == self.urls && ca == self.ca) {
            return;
        }
        let file = ContextFile {
            urls: urls
                .iter()
                .map(|url| url.as_str().trim_end_matches('/').to_owned())
                .collect(),
            ca,
            token: self.token.clone(),
        };
        // The file may belong to another user, or be on a read-only disk.
        let _ = file.write_to(&self.path);
    }

    fn checked(file: ContextFile, path: PathBuf) -> Result<Self, String> {
        let urls: Vec<Url> = file
            .urls
            .iter()
            .map(|url| {
                url.parse()
                    .map_err(|error| format!("{url} is not a URL: {error}"))
            })
            .collect::<Result<_, String>>()?;
        if urls.is_empty() {
            return Err("it names no URL".into());
        }
        if let Some(plain) = urls.iter().find(|url| url.scheme() != "https") {
            return Err(format!(
                "{plain} is not an https URL; the token is sent over TLS only"
            ));
        }
        Ok(Self {
            urls,
            ca: file.ca,
            token: file.token,
            path,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const A: &str = "https://a.example:7443";
    const B: &str = "https://b.example:7443";
    const C: &str = "https://c.example:7443";

    fn file(urls: &[&str], ca: &str) -> ContextFile {
        ContextFile {
            urls: urls.iter().copied().map(String::from).collect(),
            ca: ca.into(),
            token: "secret".into(),
        }
    }

    /// Returns a context file with the URLs A and B after [`Context::follow`] has updated it.
    fn followed(listed: &[&str], silent: &[&str], ca: &str) -> ContextFile {
        let place = tempfile::tempdir().unwrap();
        file(&[A, B], "ca").write(place.path()).unwrap();
        let discovery = Discovery {
            listed: listed.iter().copied().map(String::from).collect(),
            silent: silent.iter().map(|url| url.parse().unwrap()).collect(),
            ..Discovery::default()
        };
        let context = Context::read(Some(&place.path().join(DEFAULT_FILE))).unwrap();
        context.follow(&discovery, ca.into());
        ContextFile::read(place.path()).unwrap().unwrap()
    }

    #[test]
    fn the_file_follows_new_coordinators_and_a_new_ca_and_names_the_silent_last() {
        assert_eq!(followed(&[A, B, C], &[A], "ca"), file(&[B, C, A], "ca"));
        assert_eq!(followed(&[A, B], &[], "next"), file(&[A, B], "next"));
    }

    #[test]
    fn the_file_stays_when_nobody_answered_or_what_is_listed_is_not_https() {
        let same = file(&[A, B], "ca");
        assert_eq!(followed(&[], &[A], "ca"), same);
        assert_eq!(followed(&["http://c.example", "no URL"], &[], "ca"), same);
    }

    #[test]
    fn the_silent_are_the_first_to_leave_a_full_file() {
        let many: Vec<_> = (0..URLS_MAX).map(|n| format!("https://c{n}.example")).collect();
        let many: Vec<_> = many.iter().map(String::as_str).collect();
        let expected = [&[B], &many[..URLS_MAX - 1]].concat();
        assert_eq!(followed(&many, &[A], "ca"), file(&expected, "ca"));
    }
}
