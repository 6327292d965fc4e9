//! The `config set` command. It changes one setting in a configuration file, and preserves the rest of the file's text.

use std::{fs, path::Path};

use anyhow::{Context, Result, ensure};
use store::whole_file;
use toml_edit::{DocumentMut, Item, Table, Value};

use crate::outcome::Outcome;

/// Sets `key` in `file`, provided that `loads` accepts the resulting file. `value` is tried as TOML, then as a string,
/// then as a comma-separated list of strings. An empty value restores the default. A file that has the value already is
/// left alone.
pub fn set(file: &Path, key: &str, value: &str, loads: impl Fn(&Path) -> Result<()>) -> Result<Outcome> {
    let text = fs::read_to_string(file).with_context(|| format!("{} cannot be read", file.display()))?;
    let document: DocumentMut = text
        .parse()
        .with_context(|| format!("{} is not TOML", file.display()))?;
    let list: Value = value.split(',').map(str::trim).collect();
    let readings = match value.parse::<Value>() {
        _ if value.is_empty() => vec![Item::None],
        parsed => parsed
            .into_iter()
            .chain([value.into(), list])
            .map(Item::Value)
            .collect(),
    };
    let trial = file.with_extension("trial.toml");
    let mut refusal = None;
    for reading in readings {
        if is_in_force(&document, key, &reading) && loads(file).is_ok() {
            return Ok(Outcome::Unchanged);
        }
        let changed = with(document.clone(), key, reading)?;
        whole_file::replace(&trial, changed.as_bytes())?;
        let loaded = loads(&trial);
        fs::remove_file(&trial)?;
        match loaded {
            Ok(()) => {
                whole_file::replace_public(file, changed.as_bytes())?;
                return Ok(Outcome::Changed);
            }
            // Prefer the error for a form of `value` that deserialised but was then rejected, because it says more than
            // a type error.
            Err(error) if refusal.is_none() || !error.is::<daemon::SettingsError>() => refusal = Some(error),
            Err(_) => {}
        }
    }
    let why = refusal.map_or_default(|error| format!("{error:#}"));
    anyhow::bail!("nothing was changed: {}", why.replace(".trial.toml", ".toml"))
}

/// Returns whether `document` gives `key` this `value`, whatever its quotes, spaces and comments.
fn is_in_force(document: &DocumentMut, key: &str, value: &Item) -> bool {
    let held = key
        .split('.')
        .try_fold(document.as_item(), |item, part| item.get(part));
    match (held, value.as_value()) {
        (None, None) => true,
        (Some(held), Some(value)) => held.as_value().is_some_and(|held| plain(held) == plain(value)),
        (None, Some(_)) | (Some(_), None) => false,
    }
}

fn plain(value: &Value) -> String {
    match value {
        Value::String(text) => format!("{:?}", text.value()),
        Value::Array(all) => format!("{:?}", Vec::from_iter(all.iter().map(plain))),
        other => other.clone().decorated("", "").to_string(),
    }
}

fn with(mut document: DocumentMut, key: &str, value: Item) -> Result<String> {
    let mut item = document.as_item_mut();
    for part in key.split('.') {
        if item.is_none() {
            *item = Item::Table(Table::new());
        }
        ensure!(
            item.is_table_like(),
            "there is no setting {key}; `config show` lists them"
        );
        item = &mut item[part];
    }
    *item = value;
    Ok(document.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_value_is_read_as_what_the_setting_takes_and_a_refused_one_changes_nothing() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("node.toml");
        fs::write(&file, "# mine\n[link]\nport = 1\n").unwrap();
        let wants = |wanted: &'static str| {
            move |trial: &Path| {
                ensure!(fs::read_to_string(trial)?.contains(wanted), "no");
                Ok(())
            }
        };
        set(&file, "link.to", "a:1, b:2", wants(r#"to = ["a:1", "b:2"]"#)).unwrap();
        set(&file, "names.answer", "true", wants("[names]\nanswer = true")).unwrap();
        let before = fs::read_to_string(&file).unwrap();
        assert!(before.starts_with("# mine\n[link]\nport = 1\n"));
        assert!(set(&file, "link.port", "x", wants("never")).is_err());
        assert!(set(&file, "link.port.deeper", "1", wants("")).is_err());
        assert_eq!(fs::read_to_string(&file).unwrap(), before);
        assert!(set(&file, "link.port", "", wants("")).unwrap().is_changed());
        assert!(!fs::read_to_string(&file).unwrap().contains("port"));
        assert_eq!(fs::read_dir(folder.path()).unwrap().count(), 1);
    }

    #[test]
    fn a_value_that_is_in_force_leaves_the_file_as_it_was_written() {
        let folder = tempfile::tempdir().unwrap();
        let (file, text) = (
            folder.path().join("node.toml"),
            "[link]\nport=1 # mine\nto = [ 'a:1' ]\n",
        );
        fs::write(&file, text).unwrap();
        for (key, value) in [
            ("link.port", "1"),
            ("link.to", r#"["a:1"]"#),
            ("names.answer", ""),
        ] {
            assert_eq!(
                set(&file, key, value, |_| Ok(())).unwrap(),
                Outcome::Unchanged,
                "{key}"
            );
        }
        assert_eq!(fs::read_to_string(&file).unwrap(), text);
    }
}
