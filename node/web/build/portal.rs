//! Makes the portal's page of `portal/`, and of what that takes from the exam page: modules, styles and texts.

use std::{collections::BTreeMap, fs, path::Path};

use base64::{Engine as _, engine::general_purpose::STANDARD};
use sha2::{Digest, Sha256};

use crate::{
    Failed, Files, SCRIPTS,
    bundler::bundle_portal,
    embed, hash, listed, scripts, style,
    texts::{Words, languages},
    written,
};

/// The exam page's styles that the portal builds on.
const STYLES: [&str; 3] = ["css/1_base.css", "css/2_exam.css", "css/6_direction.css"];

/// Writes `portal_files.rs`. `exam_texts` has the exam page's texts by language.
pub(crate) fn write(root: &Path, exam_texts: &BTreeMap<String, Words>) -> Result<(), Failed> {
    let mut sources = written(root, "js")?;
    sources.retain(|name, _| !SCRIPTS.contains(&name.as_str()));
    sources.extend(written(root, "portal/js")?);
    let (mut files, maps) = scripts(&sources, bundle_portal)?;
    files.extend(texts(root, exam_texts, &files)?);
    let mut styles = STYLES.map(|name| root.join(name)).to_vec();
    styles.extend(listed(&root.join("portal/css"), "css")?);
    files.insert("app.css".to_owned(), style(&styles)?);
    files.extend(maps);

    let version = hash(&serde_json::to_string(&files)?);
    let index = fs::read_to_string(root.join("portal/index.html"))?;
    let busy = fs::read_to_string(root.join("portal/busy.html"))?;
    let policy = policy(&busy)?;
    files.insert("index.html".to_owned(), index.replace("{{version}}", &version));
    files.insert("busy.html".to_owned(), busy);
    let constants = format!(
        "/// The folder of all files but the two documents. It changes whenever one of them does.\n\
         pub const VERSION: &str = {version:?};\n\
         /// The header's value for both documents.\n\
         pub const CONTENT_SECURITY_POLICY: &str = {policy:?};\n"
    );
    embed::write("portal", &files, &constants)
}

/// Each language's file: the portal's own texts, and those of the exam page that its scripts name.
fn texts(root: &Path, exam_texts: &BTreeMap<String, Words>, scripts: &Files) -> Result<Files, Failed> {
    let mut own = languages(&root.join("portal"))?;
    let mut files = Files::new();
    for (language, borrowed) in exam_texts {
        let mut words = own
            .remove(language)
            .ok_or_else(|| format!("portal/locales/{language} is missing"))?;
        for (name, text) in borrowed {
            let quoted = format!("\"{name}\"");
            let is_named = scripts.values().any(|script| script.contains(&quoted));
            if is_named && words.insert(name.clone(), text.clone()).is_some() {
                return Err(format!("portal/locales: the exam page has a text {quoted} too").into());
            }
        }
        files.insert(format!("locales/{language}.json"), serde_json::to_string(&words)?);
    }
    Ok(files)
}

/// Allows the portal's own files, and the one style within `busy.html`, which must not need a second request.
fn policy(busy: &str) -> Result<String, Failed> {
    let (style, _) = busy
        .split_once("<style>")
        .and_then(|(_, rest)| rest.split_once("</style>"))
        .ok_or("portal/busy.html has no style")?;
    let style = STANDARD.encode(Sha256::digest(style));
    Ok(format!(
        "default-src 'none'; script-src 'self'; style-src 'self' 'sha256-{style}'; connect-src 'self'; \
         img-src 'self' data: blob:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"
    ))
}
