//! Makes the page's files of its sources: modules joined for each step in which they are loaded, without comments; the styles
//! joined into one, the texts of each language joined into one; all compressed. Fails where a language lacks a text, where the
//! places in a text differ between languages, and where a module is written in a way that the bundler does not understand.
//! The portal's page is made in the same way.

mod bundler;
mod comments;
mod embed;
mod portal;
mod source_map;
mod texts;

use std::{
    collections::BTreeMap,
    env, error, fs,
    path::{Path, PathBuf},
};

use serde_json::json;
use sha2::{Digest, Sha256};

use self::{
    bundler::{Bundle, PREVIEW, Sources},
    comments::without_comments,
    source_map::source_map,
    texts::languages,
};

type Failed = Box<dyn error::Error>;

/// Files by the names under which they are served.
type Files = BTreeMap<String, String>;

/// What is no module: it runs before the page, or beside it.
const SCRIPTS: [&str; 2] = ["js/first.js", "js/sw.js"];
/// Digits of a file's hash in the list: they tell a damaged file from a whole one, and no more.
const HASH_DIGITS: usize = 8;

fn main() -> Result<(), Failed> {
    for folder in ["build", "js", "css", "locales", "portal"] {
        println!("cargo::rerun-if-changed={folder}");
    }
    let root = PathBuf::from(env::var("CARGO_MANIFEST_DIR")?);
    let (mut files, maps) = scripts(&written(&root, "js")?, bundler::bundle)?;
    files.insert("app.css".to_owned(), style(&listed(&root.join("css"), "css")?)?);
    let languages = languages(&root)?;
    for (language, words) in &languages {
        files.insert(format!("locales/{language}.json"), serde_json::to_string(words)?);
    }
    // Served from the root, not with the version's files.
    let worker = files.remove("js/sw.js").ok_or("js/sw.js is missing")?;
    let of_page = files.iter().filter(|(name, _)| *name != PREVIEW);
    let all: BTreeMap<&String, String> = of_page.map(|(name, text)| (name, hash(text))).collect();
    let list = json!({ "all": all }).to_string();
    files.insert("files.json".to_owned(), list);
    files.insert("sw.js".to_owned(), worker);
    files.extend(maps);
    let codes: Vec<&String> = languages.keys().collect();
    let constants =
        format!("/// The languages in which there are texts.\npub const LANGUAGES: &[&str] = &{codes:?};\n");
    embed::write("page", &files, &constants)?;
    portal::write(&root, &languages)
}

/// The first digits of a text's SHA-256, which browsers can compute.
fn hash(text: &str) -> String {
    let digest = Sha256::digest(text.as_bytes());
    format!("{digest:x}")[..HASH_DIGITS].to_owned()
}

/// What is written, with its modules joined by `bundle`; and the source maps of those.
fn scripts(
    written: &Files,
    bundle: fn(&Sources) -> Result<Vec<Bundle>, String>,
) -> Result<(Files, Files), Failed> {
    let (mut files, mut modules, mut maps) = (Files::new(), Files::new(), Files::new());
    for (name, text) in written {
        let lean = without_comments(text, name)?;
        // A module of types alone is nothing to a browser.
        if lean.trim().is_empty() || lean.trim() == "export {};" {
            continue;
        }
        let is_script = Path::new(name).extension().is_some_and(|one| one == "js");
        let is_module = is_script && !SCRIPTS.contains(&name.as_str());
        let kind = if is_module { &mut modules } else { &mut files };
        kind.insert(name.clone(), lean);
    }
    for file in bundle(&modules)? {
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

/// Scripts and styles below a folder as their authors wrote them.
fn written(root: &Path, folder: &str) -> Result<Files, Failed> {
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

/// Stylesheets as one.
fn style(paths: &[PathBuf]) -> Result<String, Failed> {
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

/// The files of a folder that end so, by name.
fn listed(folder: &Path, extension: &str) -> Result<Vec<PathBuf>, Failed> {
    let entries = fs::read_dir(folder)?.map(|entry| entry.map(|entry| entry.path()));
    let mut paths = entries.collect::<Result<Vec<_>, _>>()?;
    paths.retain(|path| path.extension().is_some_and(|one| one == extension));
    paths.sort();
    Ok(paths)
}
