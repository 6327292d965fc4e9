//! Builds the exam page's files from its sources. It bundles the modules into one file per loading step, strips
//! comments, joins the styles, joins each language's texts, and compresses everything. The build fails if a language
//! lacks a text, if a text's placeholders differ between languages, or if a module uses syntax that the bundler does
//! not support.

use std::{collections::BTreeMap, env, fs, path::PathBuf};

use bundler::{Failed, Later, Plan, embed, hash, languages, listed, scripts, style, written};
use serde_json::{Value, json};

/// The module with which `parikshactl paper preview` shows questions. It is bundled standalone, because a preview does
/// not start the exam page.
const PREVIEW: &str = "js/question/preview.js";

/// The files with what a test replaces in the texts. See `js/wording.js`.
const CLASS_WORDS: &str = "class_words.json";
const TEST_WORDS: &str = "test_words.json";

const PLAN: Plan = Plan {
    start: "js/app.js",
    // Everything that a candidate needs from the sign-in on.
    parts: "js/parts.js",
    later: Later::AfterParts,
    standalone: &[PREVIEW],
    own_prefix: "js/",
};

fn main() -> Result<(), Failed> {
    for source in ["js", "css", "locales", CLASS_WORDS, TEST_WORDS] {
        println!("cargo::rerun-if-changed={source}");
    }
    let root = PathBuf::from(env::var("CARGO_MANIFEST_DIR")?);
    let (mut files, maps) = scripts(&written(&root, "js")?, &PLAN)?;
    files.insert("app.css".to_owned(), style(&listed(&root.join("css"), "css")?)?);
    let languages = languages(&root)?;
    let class: Value = serde_json::from_slice(&fs::read(root.join(CLASS_WORDS))?)?;
    let test: Value = serde_json::from_slice(&fs::read(root.join(TEST_WORDS))?)?;
    for (language, words) in &languages {
        let own = &test[language];
        let rewordings = [&class[language], &own["test"], &own["unsupervised"]];
        if rewordings.iter().any(|layer| layer.is_null()) {
            return Err(format!("{CLASS_WORDS} or {TEST_WORDS} lacks the language {language}").into());
        }
        let mut file = json!(words);
        file["rewordings"] = json!(rewordings);
        files.insert(format!("locales/{language}.json"), file.to_string());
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
