//! Reads a page's scripts and styles, and builds the files that are served.

use std::{
    collections::BTreeMap,
    error, fs,
    path::{Path, PathBuf},
};

use sha2::{Digest, Sha256};

use crate::{
    bundle::{Plan, bundle},
    comments::without_comments,
    source_map::source_map,
};

/// Why a page cannot be built. A build script only prints it.
pub type Failed = Box<dyn error::Error>;

/// File contents, keyed by the names under which they are served.
pub type Files = BTreeMap<String, String>;

/// The exam page's scripts that are not modules. They run before the page, or beside it as its service worker.
pub const SCRIPTS: [&str; 2] = ["js/first.js", "js/sw.js"];
/// The number of hexadecimal digits of a file's hash in `files.json`. They only need to detect accidental damage.
const HASH_DIGITS: usize = 8;

/// Returns the first digits of a text's SHA-256, a hash that browsers can compute too.
pub fn hash(text: &str) -> String {
    let digest = Sha256::digest(text.as_bytes());
    hex::encode(&digest[..HASH_DIGITS / 2])
}

/// Bundles the modules by `plan` and strips all comments. Returns the files, and the source maps of the bundles.
pub fn scripts(written: &Files, plan: &Plan) -> Result<(Files, Files), Failed> {
    let (mut files, mut modules, mut maps) = (Files::new(), Files::new(), Files::new());
    for (name, text) in written {
        let lean = without_comments(text, name)?;
        // Skip a module that contains only type annotations.
        if lean.trim().is_empty() || lean.trim() == "export {};" {
            continue;
        }
        let is_script = Path::new(name).extension().is_some_and(|one| one == "js");
        let is_module = is_script && !SCRIPTS.contains(&name.as_str());
        let kind = if is_module { &mut modules } else { &mut files };
        kind.insert(name.clone(), lean);
    }
    for file in bundle(plan, &modules)? {
        let map = format!("{}.map", file.name);
        let place = map.rsplit('/').next().unwrap_or_default();
        files.insert(
            file.name.clone(),
            format!("{}//# sourceMappingURL={place}\n", file.text()),
        );
        maps.insert(map, source_map(&file, written));
    }
    Ok((files, maps))
}

/// Reads all files under `root/folder` unchanged, keyed by their paths relative to `root`.
pub fn written(root: &Path, folder: &str) -> Result<Files, Failed> {
    let mut found = Files::new();
    let mut folders = vec![root.join(folder)];
    while let Some(folder) = folders.pop() {
        for entry in fs::read_dir(folder)? {
            let path = entry?.path();
            if path.is_dir() {
                folders.push(path);
            } else {
                let name = path.strip_prefix(root)?.to_string_lossy().replace('\\', "/");
                found.insert(name, fs::read_to_string(&path)?);
            }
        }
    }
    Ok(found)
}

/// Joins stylesheets in the given order, without comments.
pub fn style(paths: &[PathBuf]) -> Result<String, Failed> {
    let mut joined = String::new();
    for path in paths {
        let name = path.display().to_string();
        let lean = without_comments(&fs::read_to_string(path)?, &name)?;
        for line in lean.lines().filter(|line| !line.is_empty()) {
            joined.push_str(line);
            joined.push('\n');
        }
    }
    Ok(joined)
}

/// Lists the files in `folder` that have `extension`, sorted by name.
pub fn listed(folder: &Path, extension: &str) -> Result<Vec<PathBuf>, Failed> {
    let entries = fs::read_dir(folder)?.map(|entry| entry.map(|entry| entry.path()));
    let mut paths = entries.collect::<Result<Vec<_>, _>>()?;
    paths.retain(|path| path.extension().is_some_and(|one| one == extension));
    paths.sort();
    Ok(paths)
}
