//! The `config set` command. It changes one setting in a configuration file, and preserves the rest of the file's text.

use std::{fs, path::Path};

use anyhow::{Context, Result, ensure};
use store::whole_file;
use toml_edit::{DocumentMut, Item, Table, Value};

/// Sets `key` in `file`, provided that `loads` accepts the resulting file. `value` is tried as TOML, then as a string,
/// then as a comma-separated list of strings. An empty value restores the default.
pub fn set(file: &Path, key: &str, value: &str, loads: impl Fn(&Path) -> Result<()>) -> Result<()> {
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
        let changed = with(document.clone(), key, reading)?;
        whole_file::replace(&trial, changed.as_bytes())?;
        let loaded = loads(&trial);
        fs::remove_file(&trial)?;
        match loaded {
            Ok(()) => return Ok(whole_file::replace_public(file, changed.as_bytes())?),
            // Prefer the error for a form of `value` that deserialised but was then rejected, because it says more than
            // a type error.
            Err(error) if refusal.is_none() || !error.is::<daemon::SettingsError>() => refusal = Some(error),
            Err(_) => {}
        }
    }
    let why = refusal.map_or_default(|error| format!("{error:#}"));
    anyhow::bail!("nothing was changed: {}", why.replace(".trial.toml", ".toml"))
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
        set(&file, "link.port", "", wants("")).unwrap();
        assert!(!fs::read_to_string(&file).unwrap().contains("port"));
        assert_eq!(fs::read_dir(folder.path()).unwrap().count(), 1);
    }
}
