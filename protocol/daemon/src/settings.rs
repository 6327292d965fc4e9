//! The configuration loader: defaults < TOML file < environment < command line. It also tracks where each value came
//! from.
//!
//! Each `main` calls it with the daemon's own settings struct, which must be `Serialize` (its `Default` is the first
//! layer), `Deserialize` and `#[serde(deny_unknown_fields)]` at every level, so that a misspelt key is an error and not
//! a silent default. `deny_unknown_fields` does not work together with `#[serde(flatten)]`: nest instead. The value of
//! a secret is never shown, not even in an error.
//!
//! ```ignore
//! let settings = Settings::with_defaults(&NodeSettings::default())?
//!     .file(&cli.config)?
//!     .environment("PARIKSHA_NODE_")?
//!     .override_with("http.port", cli.port, "--port")?;
//! let node: NodeSettings = settings.load()?;
//! for shown in settings.show()? { println!("{shown}"); }
//! ```

mod error;
mod layers;
mod show;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;
use std::ffi::OsString;
use std::path::{Path, PathBuf};

use figment::Figment;
use figment::value::Value;
use serde::Serialize;
use serde::de::DeserializeOwned;

use layers::Layer;

pub use error::SettingsError;
pub use show::Shown;

/// A setting is secret if any segment of its dotted key ends in one of these suffixes. `cluster_key_file` is not
/// secret, since a file name may be shown.
pub const SECRET_SUFFIXES: [&str; 4] = ["token", "secret", "key", "password"];

/// A larger configuration file is probably the wrong file, and is refused.
pub const FILE_BYTES_MAX: u64 = 1024 * 1024;

/// The source of a setting's value.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum Origin {
    Default,
    File(PathBuf),
    /// The environment variable with this name.
    Environment(String),
    /// The command-line flag with this name.
    CommandLine(String),
}

/// A stack of configuration layers, in which later layers override earlier ones.
#[derive(Debug, Clone)]
pub struct Settings {
    merged: Figment,
    defaults: Value,
    excepted: BTreeSet<String>,
}

impl Settings {
    /// Starts with the built-in defaults, which also determine each key's type.
    pub fn with_defaults<T: Serialize>(defaults: &T) -> Result<Self, SettingsError> {
        let layer = Layer::defaults(defaults)?;
        let defaults = Value::from(layer.dict().clone());
        Ok(Self {
            merged: Figment::from(layer),
            defaults,
            excepted: BTreeSet::new(),
        })
    }

    /// Ignores environment variables that have the prefix but are not settings, such as the variable that names the
    /// configuration file. Pass their full names, and call this before [`Settings::environment`].
    #[must_use]
    pub fn except_variables(mut self, names: &[&str]) -> Self {
        self.excepted.extend(names.iter().map(|name| (*name).to_owned()));
        self
    }

    /// Adds a TOML file. Fails if the file does not exist.
    pub fn file(mut self, path: &Path) -> Result<Self, SettingsError> {
        self.merged = self.merged.merge(Layer::file(path)?);
        Ok(self)
    }

    pub fn file_if_present(self, path: &Path) -> Result<Self, SettingsError> {
        // An unreadable file is an error. Treating it as absent would silently drop its settings.
        match std::fs::metadata(path) {
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => Ok(self),
            Ok(_) | Err(_) => self.file(path),
        }
    }

    /// Adds this process's environment variables that begin with `prefix`. The rest of the name is the key,
    /// case-insensitive and with `__` between its segments: `PARIKSHA_NODE_HTTP__PORT` is `http.port`. A list is
    /// written `a, b` or `["a", "b"]`.
    pub fn environment(self, prefix: &str) -> Result<Self, SettingsError> {
        self.environment_of(prefix, std::env::vars_os())
    }

    /// Like [`Self::environment`], but reads `variables` instead of the process's environment.
    pub fn environment_of(
        mut self,
        prefix: &str,
        variables: impl IntoIterator<Item = (OsString, OsString)>,
    ) -> Result<Self, SettingsError> {
        for layer in layers::environment(prefix, variables, &self.excepted, &self.defaults)? {
            self.merged = self.merged.merge(layer);
        }
        Ok(self)
    }

    /// Sets `key` from the command line if `value` is `Some`. `flag` is the flag's name, such as `--port`, and is
    /// reported as the value's origin.
    pub fn override_with<V: Serialize>(
        mut self,
        key: &str,
        value: Option<V>,
        flag: &str,
    ) -> Result<Self, SettingsError> {
        if let Some(value) = value {
            self.merged = self.merged.merge(Layer::command_line(key, &value, flag)?);
        }
        Ok(self)
    }

    /// Deserialises the merged layers into the daemon's settings struct.
    pub fn load<T: DeserializeOwned>(&self) -> Result<T, SettingsError> {
        // Lossy extraction converts text from the environment to a number or a boolean where the struct expects one.
        self.merged
            .extract_lossy()
            .map_err(|error| SettingsError::of_value(&error, |key| self.origin_of(key), is_secret))
    }

    /// Lists every key with its value and origin, sorted by key. The values of secrets are hidden.
    pub fn show(&self) -> Result<Vec<Shown>, SettingsError> {
        let mut shown = Vec::new();
        let merged = self.merged_value()?;
        show::flatten(&merged, "", &is_secret, &mut |key, value, tag| {
            let origin = self
                .merged
                .get_metadata(tag)
                .map_or(Origin::Default, layers::origin);
            shown.push(Shown { key, value, origin });
        });
        Ok(shown)
    }

    /// Returns the origin of the value of `key`. If the key has no value, returns the origin of its nearest parent.
    pub fn origin_of(&self, key: &str) -> Origin {
        let mut part = key;
        loop {
            if let Some(metadata) = self.merged.find_metadata(part) {
                return layers::origin(metadata);
            }
            match part.rsplit_once('.') {
                Some((parent, _)) => part = parent,
                None => return Origin::Default,
            }
        }
    }

    fn merged_value(&self) -> Result<Value, SettingsError> {
        self.merged
            .extract()
            .map_err(|error| SettingsError::of_value(&error, |key| self.origin_of(key), is_secret))
    }
}

/// Returns whether any segment of a dotted key marks it as secret. Everything nested under a secret is secret too.
fn is_secret(key: &str) -> bool {
    key.split('.').any(|word| {
        let word = word.to_ascii_lowercase();
        SECRET_SUFFIXES.iter().any(|suffix| word.ends_with(suffix))
    })
}
