//! Builds the exam page's files from its sources. It bundles the modules into one file per loading step, strips
//! comments, joins the styles, joins each language's texts, and compresses everything. The build fails if a language
//! lacks a text, if a text's placeholders differ between languages, or if a module uses syntax that the bundler does
//! not support.

use std::{collections::BTreeMap, env, path::PathBuf};

use bundler::{Failed, Later, Plan, embed, hash, languages, listed, scripts, style, written};
use serde_json::json;

/// The module with which `parikshactl paper preview` shows questions. It is bundled standalone, because a preview does
/// not start the exam page.
const PREVIEW: &str = "js/question/preview.js";

const PLAN: Plan = Plan {
    start: "js/app.js",
    // Everything that a candidate needs from the sign-in on.
    parts: "js/parts.js",
    later: Later::AfterParts,
    standalone: &[PREVIEW],
    own_prefix: "js/",
};

fn main() -> Result<(), Failed> {
    for folder in ["js", "css", "locales"] {
        println!("cargo::rerun-if-changed={folder}");
    }
    let root = PathBuf::from(env::var("CARGO_MANIFEST_DIR")?);
    let (mut files, maps) = scripts(&written(&root, "js")?, &PLAN)?;
    files.insert("app.css".to_owned(), style(&listed(&root.join("css"), "css")?)?);
    let languages = languages(&root)?;
    for (language, words) in &languages {
        files.insert(format!("locales/{language}.json"), serde_json::to_string(words)?);
    }
    // The service worker is served from the root, not with the versioned files.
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
    embed(&files, &constants)
}
