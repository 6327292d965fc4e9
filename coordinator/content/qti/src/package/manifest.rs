//! Finds a package's entry point, which is its test or else its items. It uses the manifest or, without one, the root
//! elements of all files.

use super::refusal::Refusal;
use crate::{
    fault::excerpt,
    files::{Package, folder_of, resolve},
    xml::{self, Element, qti_name, root_name},
};

const MANIFEST: &str = "imsmanifest.xml";
const MANIFEST_BYTES_MAX: usize = 8 * 1024 * 1024;
/// The number of bytes at the start of a file that are searched for its root element.
const HEAD_BYTES: usize = 64 * 1024;
const RESOURCES_MAX: usize = 5_000;

/// The files from which a paper is assembled.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum EntryPoint {
    Test(String),
    /// The paths of the item files, in the order of the manifest or else of their names.
    Items(Vec<String>),
}

pub(super) fn beginning(package: &Package) -> Result<EntryPoint, Refusal> {
    let mut tests = Vec::new();
    let mut items = Vec::new();
    let named = match manifest(package)? {
        Some(path) => resources(package, path)?,
        None => package.paths().map(str::to_owned).collect(),
    };
    for path in named {
        let Some(bytes) = package.get(&path) else {
            return Err(Refusal::file(
                &path,
                "the manifest names this file, and it is not in the package; add it",
            ));
        };
        match root_of(&path, bytes) {
            Some(Root::Test) => tests.push(path),
            Some(Root::Item) => items.push(path),
            None => {}
        }
    }
    match (&tests[..], items.is_empty()) {
        ([_], _) => Ok(EntryPoint::Test(tests.remove(0))),
        ([], false) => Ok(EntryPoint::Items(items)),
        ([], true) => Err(Refusal::file(
            "",
            "there is no QTI item and no QTI test in it; give a package of QTI 2.1, 2.2 or 3.0",
        )),
        ([first, second, ..], _) => Err(Refusal::file(
            second,
            format!(
                "the package holds several tests (another is `{}`); a paper is made of one, pack each for itself",
                excerpt(first)
            ),
        )),
    }
}

enum Root {
    Test,
    Item,
}

/// Classifies a file by the name of its root element. The rest is not parsed, so malformed XML is reported only when
/// the file is read.
fn root_of(path: &str, bytes: &[u8]) -> Option<Root> {
    let ending = path
        .rsplit('/')
        .next()?
        .rsplit_once('.')
        .map(|(_, ending)| ending);
    if !ending.is_none_or(|ending| ending.eq_ignore_ascii_case("xml") || ending.eq_ignore_ascii_case("txt")) {
        return None;
    }
    match qti_name(&root_name(&bytes[..bytes.len().min(HEAD_BYTES)])?).as_str() {
        "assessmenttest" => Some(Root::Test),
        "assessmentitem" => Some(Root::Item),
        _ => None,
    }
}

/// Returns the path of the manifest that is nearest to the root. Fails if there are several at that depth.
fn manifest(package: &Package) -> Result<Option<&str>, Refusal> {
    let depth = |path: &str| path.split('/').count();
    let is_one = |path: &&str| path.rsplit('/').next() == Some(MANIFEST);
    let found: Vec<&str> = package.paths().filter(is_one).collect();
    let highest = found.iter().map(|path| depth(path)).min();
    let mut of_those = found.into_iter().filter(|path| Some(depth(path)) == highest);
    let first = of_those.next();
    match of_those.next() {
        Some(other) => Err(Refusal::file(
            other,
            "the archive holds several packages; give each for itself",
        )),
        None => Ok(first),
    }
}

/// Returns the files of the manifest's QTI resources, in its order and without duplicates.
fn resources(package: &Package, path: &str) -> Result<Vec<String>, Refusal> {
    let refused = |line: u32, why: String| Refusal {
        line: u64::from(line),
        ..Refusal::file(path, why)
    };
    let bytes = package.get(path).unwrap_or_default();
    if bytes.len() > MANIFEST_BYTES_MAX {
        return Err(refused(
            0,
            format!(
                "the manifest has {} bytes, at most {MANIFEST_BYTES_MAX} are read; split the package",
                bytes.len()
            ),
        ));
    }
    let root = xml::parse(bytes).map_err(|error| refused(error.line, error.fault.to_string()))?;
    let all: Vec<&Element> = root
        .first("resources")
        .into_iter()
        .flat_map(|all| all.elements_named("resource"))
        .collect();
    if all.len() > RESOURCES_MAX {
        return Err(refused(
            root.line,
            format!("more than {RESOURCES_MAX} resources; split the package"),
        ));
    }
    let base = |element: &Element| element.attribute("xml:base").unwrap_or_default().to_owned();
    let above = base(&root) + &root.first("resources").map_or_default(base);
    let mut files = Vec::new();
    for resource in all {
        let Some(href) = resource.attribute("href") else {
            continue;
        };
        let href = format!("{above}{}{href}", base(resource));
        let file = resolve(folder_of(path), &href).ok_or_else(|| {
            refused(
                resource.line,
                format!(
                    "`{}` is not a file within the package; correct it",
                    excerpt(&href)
                ),
            )
        })?;
        let is_qti = resource.attribute("type").is_none_or(|kind| kind.contains("qti"));
        if is_qti && !files.contains(&file) {
            files.push(file);
        }
    }
    Ok(files)
}
