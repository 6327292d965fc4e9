//! Builds the portal's page from this folder, and from the modules, styles and texts that it borrows from the exam
//! page.

use std::{
    collections::BTreeMap,
    env, fs,
    path::{Path, PathBuf},
};

use base64::{Engine as _, engine::general_purpose::STANDARD};
use bundler::{
    Failed, Files, Later, Plan, SCRIPTS, Words, embed, hash, languages, listed, scripts, style, written,
};
use sha2::{Digest, Sha256};

const PLAN: Plan = Plan {
    // The first bundle has everything needed to show a result.
    start: "portal/js/app.js",
    // The second bundle has the modules that display questions.
    parts: "portal/js/parts.js",
    later: Later::AfterPartsIfNeeded,
    standalone: &[],
    own_prefix: "portal/",
};

/// The mock test is a page of its own, so a visit to a result loads none of it.
const MOCK_PLAN: Plan = Plan {
    start: "portal/js/mock/page.js",
    // The mock test loads this bundle, like the exam page, for any paper that has more than plain choices.
    parts: "js/question/kinds/question.js",
    later: Later::AfterParts,
    standalone: &[],
    own_prefix: "portal/js/mock/",
};

const EXAM_PAGE: &str = "../../../node/web/";
/// The file with replacement wording for tests, where a board's vocabulary does not fit.
const CLASS_WORDS: &str = "class_words.json";
/// The script that `go.html` includes.
const GO_SCRIPT: &str = "portal/js/go.js";
/// The exam page's styles that the portal builds on.
const STYLES: [&str; 3] = ["css/1_base.css", "css/2_exam.css", "css/6_direction.css"];

fn main() -> Result<(), Failed> {
    for own in [
        "js",
        "css",
        "locales",
        "mock",
        "index.html",
        "busy.html",
        "go.html",
    ] {
        println!("cargo::rerun-if-changed={own}");
    }
    for borrowed in ["js", "css", "locales", CLASS_WORDS] {
        println!("cargo::rerun-if-changed={EXAM_PAGE}{borrowed}");
    }
    let root = PathBuf::from(env::var("CARGO_MANIFEST_DIR")?);
    let exam_page = root.join(EXAM_PAGE);
    let mut sources = sources(&root, &exam_page)?;
    let go_script = sources.remove(GO_SCRIPT).ok_or("js/go.js is missing")?;
    let go = go_page(&root, &go_script)?;
    let mock = mock_test(&root, &exam_page, &sources)?;
    sources.retain(|name, _| !name.starts_with(MOCK_PLAN.own_prefix));
    let (mut files, maps) = scripts(&sources, &PLAN)?;
    files.extend(texts(&root, &languages(&exam_page)?, &files)?);
    files.insert(
        format!("locales/{CLASS_WORDS}"),
        fs::read_to_string(exam_page.join(CLASS_WORDS))?,
    );
    let mut styles = STYLES.map(|name| exam_page.join(name)).to_vec();
    styles.extend(listed(&root.join("css"), "css")?);
    files.insert("app.css".to_owned(), style(&styles)?);
    files.extend(maps);
    files.extend(
        mock.into_iter()
            .map(|(name, text)| (format!("mock/{name}"), text)),
    );

    let version = hash(&serde_json::to_string(&files)?);
    let busy = fs::read_to_string(root.join("busy.html"))?;
    let go_policy = policy(&go, "", "https:")?;
    let policy = policy(&busy, "'self' ", "'self'")?;
    for (name, source) in [("index.html", "index.html"), ("mock.html", "mock/index.html")] {
        let document = fs::read_to_string(root.join(source))?;
        files.insert(name.to_owned(), document.replace("{{version}}", &version));
    }
    files.insert("busy.html".to_owned(), busy);
    let class = for_a_class(&files["index.html"], &exam_page)?;
    files.insert("class.html".to_owned(), class);
    let constants = format!(
        "/// The folder of all files but the documents. It changes whenever one of them does.\n\
         pub const VERSION: &str = {version:?};\n\
         /// The header's value for all documents but [`GO`].\n\
         pub const CONTENT_SECURITY_POLICY: &str = {policy:?};\n\
         /// The page that leads a sign-in link to an exam server. The portal replaces `{{{{districts}}}}` in it.\n\
         pub const GO: &str = {go:?};\n\
         /// The header's value for [`GO`], which calls the exam servers.\n\
         pub const GO_CONTENT_SECURITY_POLICY: &str = {go_policy:?};\n"
    );
    embed(&files, &constants)
}

/// Returns the modules of both pages under their served paths: the exam page's in `js/`, and the portal's in
/// `portal/js/`. The portal's imports from the exam page are rewritten to match that layout.
fn sources(root: &Path, exam_page: &Path) -> Result<Files, Failed> {
    let mut sources = written(exam_page, "js")?;
    sources.retain(|name, _| !SCRIPTS.contains(&name.as_str()));
    for (name, text) in written(root, "js")? {
        sources.insert(
            format!("{}{name}", PLAN.own_prefix),
            text.replace(EXAM_PAGE, "../"),
        );
    }
    Ok(sources)
}

/// Builds each language's locale file: the portal's own texts, plus the exam page's texts that the portal's scripts
/// use.
fn texts(root: &Path, exam_texts: &BTreeMap<String, Words>, scripts: &Files) -> Result<Files, Failed> {
    let mut own = languages(root)?;
    let mut files = Files::new();
    for (language, borrowed) in exam_texts {
        let mut words = own
            .remove(language)
            .ok_or_else(|| format!("locales/{language} is missing"))?;
        for (name, text) in borrowed {
            let quoted = format!("\"{name}\"");
            let is_named = scripts.values().any(|script| script.contains(&quoted));
            if is_named && words.insert(name.clone(), text.clone()).is_some() {
                return Err(format!("locales: the exam page has a text {quoted} too").into());
            }
        }
        // Few visitors need these texts, so js/certificate/screens.js fetches them.
        let later = fs::read_to_string(root.join(format!("locales/{language}/certificate.json")))?;
        let later: Words = serde_json::from_str(&later)?;
        words.retain(|name, _| !later.contains_key(name));
        files.insert(
            format!("locales/{language}-certificate.json"),
            serde_json::to_string(&later)?,
        );
        files.insert(format!("locales/{language}.json"), serde_json::to_string(&words)?);
    }
    Ok(files)
}

/// Builds the mock test's files. They include all of the exam page's styles and texts, and the portal's texts that the
/// mock test's script uses.
fn mock_test(root: &Path, exam_page: &Path, sources: &Files) -> Result<Files, Failed> {
    let (mut files, _) = scripts(sources, &MOCK_PLAN)?;
    let (own, portal) = (languages(&root.join("mock"))?, languages(root)?);
    for (language, mut words) in languages(exam_page)? {
        for more in [&own, &portal] {
            let more = more
                .get(&language)
                .ok_or_else(|| format!("locales/{language} is missing"))?;
            let named = more
                .iter()
                .filter(|(name, _)| files[MOCK_PLAN.start].contains(&format!("\"{name}\"")));
            words.extend(named.map(|(name, text)| (name.clone(), text.clone())));
        }
        files.insert(format!("locales/{language}.json"), serde_json::to_string(&words)?);
    }
    let mut styles = listed(&exam_page.join("css"), "css")?;
    styles.push(root.join("mock/mock.css"));
    files.insert("app.css".to_owned(), style(&styles)?);
    Ok(files)
}

/// Returns `go.html` with its script, without the lines that are comments.
fn go_page(root: &Path, script: &str) -> Result<String, Failed> {
    let lines = script.lines().map(str::trim);
    let code: Vec<_> = lines
        .filter(|line| !line.is_empty() && !line.starts_with(['/', '*']))
        .collect();
    Ok(fs::read_to_string(root.join("go.html"))?.replace("{{script}}", &code.join("\n")))
}

/// Builds a Content Security Policy. It allows scripts and styles from `files`, requests to `connections`, and the
/// inline style and script of `document`, which must not need a second request.
fn policy(document: &str, files: &str, connections: &str) -> Result<String, Failed> {
    let hash_of = |begin: &str, end: &str| {
        let inline = document
            .split_once(begin)
            .and_then(|(_, rest)| rest.split_once(end));
        let (text, _) = inline.ok_or_else(|| format!("a document has no {begin}"))?;
        Ok::<_, Failed>(STANDARD.encode(Sha256::digest(text)))
    };
    let (script, style) = (hash_of("<script>", "</script>")?, hash_of("<style>", "</style>")?);
    Ok(format!(
        "default-src 'none'; script-src {files}'sha256-{script}'; style-src {files}'sha256-{style}'; \
         connect-src {connections}; img-src 'self' data: blob:; base-uri 'none'; form-action 'none'; \
         frame-ancestors 'none'"
    ))
}

/// Returns the index page with the wording for a class test. Its URLs are relative, because a node serves it under a
/// path prefix.
fn for_a_class(index: &str, exam_page: &Path) -> Result<String, Failed> {
    let words = fs::read_to_string(exam_page.join(CLASS_WORDS))?;
    let words = words.replace('&', "&amp;").replace('\'', "&#39;");
    Ok(index
        .replace("=\"/", "=\"./")
        .replace("Candidates' portal", "Marks")
        .replacen("<html", &format!("<html data-class-words='{words}'"), 1))
}
