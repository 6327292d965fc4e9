//! Builds the exam page's files from its sources. It bundles the modules into one file per loading step, strips
//! comments, joins the styles, joins each language's texts, and compresses everything. The build fails if a language
//! lacks a text, if a text's placeholders differ between languages, or if a module uses syntax that the bundler does
//! not support.

use std::{collections::BTreeMap, env, fs, path::PathBuf};

use bundler::{Failed, Later, Plan, Words, embed, hash, languages, listed, scripts, style, written};
use serde_json::{Value, json};

/// The module with which `parikshactl paper preview` shows questions. It is bundled standalone, because a preview does
/// not start the exam page.
const PREVIEW: &str = "js/question/preview.js";

/// The files with what a test replaces in the texts. See `js/wording.js`.
const CLASS_WORDS: &str = "class_words.json";
const TEST_WORDS: &str = "test_words.json";

/// The texts that only the document shows. Scripts never load them.
const SHELL_ONLY: [&str; 3] = ["loading", "needsScript", "outdated"];
/// The texts that the document shares with the scripts.
const SHELL_SHARED: [&str; 5] = [
    "skip",
    "signIn",
    "candidateNumber",
    "accessCode",
    "accessCodeHint",
];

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
    let mut shell = BTreeMap::new();
    for (language, words) in &languages {
        let own = &test[language];
        let rewordings = [&class[language], &own["test"], &own["unsupervised"]];
        if rewordings.iter().any(|layer| layer.is_null()) {
            return Err(format!("{CLASS_WORDS} or {TEST_WORDS} lacks the language {language}").into());
        }
        files.insert(format!("locales/{language}.json"), locale(words, rewordings));
        shell.insert(language, shell_texts(words, &own["test"]["texts"]));
    }
    // The service worker is served from the root, not with the versioned files.
    let worker = files.remove("js/sw.js").ok_or("js/sw.js is missing")?;
    let of_page = files.iter().filter(|(name, _)| *name != PREVIEW);
    let all: BTreeMap<&String, String> = of_page.map(|(name, text)| (name, hash(text))).collect();
    let list = json!({ "all": all }).to_string();
    files.insert("files.json".to_owned(), list);
    files.insert("shell.json".to_owned(), serde_json::to_string(&shell)?);
    files.insert("sw.js".to_owned(), worker);
    files.extend(maps);
    let codes: Vec<&String> = languages.keys().collect();
    let constants =
        format!("/// The languages in which there are texts.\npub const LANGUAGES: &[&str] = &{codes:?};\n");
    embed(&files, &constants)
}

/// Builds a language's file: the texts that scripts use, and what the `rewordings` replace in those.
fn locale(words: &Words, rewordings: [&Value; 3]) -> String {
    let mut words = words.clone();
    words.retain(|name, _| !SHELL_ONLY.contains(&name.as_str()));
    let mut rewordings = rewordings.map(Value::clone);
    for texts in rewordings
        .iter_mut()
        .filter_map(|layer| layer["texts"].as_object_mut())
    {
        texts.retain(|name, _| words.contains_key(name));
    }
    let mut file = json!(words);
    file["rewordings"] = json!(rewordings);
    file.to_string()
}

/// Returns the document's texts for the board, and for a node that has only tests.
fn shell_texts(words: &Words, for_tests: &Value) -> [Words; 2] {
    [&Value::Null, for_tests].map(|own| {
        let text = |name: &str| own[name].as_str().unwrap_or(&words[name]).to_owned();
        let names = SHELL_ONLY.into_iter().chain(SHELL_SHARED);
        names.map(|name| (name.to_owned(), text(name))).collect()
    })
}
