//! Checks that each link leads somewhere, and that links lead from the README to every file of the manual.

use std::collections::BTreeSet;

use super::page::{Files, Pages, is_page};

/// Packages install the manual elsewhere, so a path may begin with one of these instead of `docs`.
const FOLDERS: [&str; 5] = ["guides", "operating", "reference", "developing", "decisions"];

pub(super) fn faults(files: &Files, pages: &Pages<'_>) -> Vec<String> {
    let mut faults = Vec::new();
    for (path, text) in files {
        let targets: BTreeSet<String> = match pages.get(path.as_str()) {
            Some(page) => {
                let code = page
                    .spans
                    .iter()
                    .chain(&page.block_lines)
                    .flat_map(|code| named_pages(code));
                page.links
                    .iter()
                    .filter_map(|link| resolve(path, link))
                    .chain(code)
                    .collect()
            }
            None => named_pages(text).collect(),
        };
        for target in targets {
            faults.extend(fault(files, pages, &target).map(|why| format!("{path}: {target}: {why}")));
        }
    }
    let reached = reached(files, pages);
    let orphans = files
        .keys()
        .filter(|path| path.starts_with("docs/") && !reached.contains(*path));
    faults.extend(orphans.map(|path| format!("{path}: no link leads here from the README")));
    faults
}

fn fault(files: &Files, pages: &Pages<'_>, target: &str) -> Option<&'static str> {
    let (path, anchor) = split(target);
    let folder = format!("{path}/");
    if !files.contains_key(path) && !files.keys().any(|file| file.starts_with(&folder)) {
        return Some("there is no such file");
    }
    (!anchor.is_empty() && !pages.get(path)?.anchors.contains(anchor)).then_some("there is no such heading")
}

fn split(target: &str) -> (&str, &str) {
    target.split_once('#').unwrap_or((target, ""))
}

/// A link's target from the root of the checkout, or `None` for a link to the web.
fn resolve(page: &str, link: &str) -> Option<String> {
    if link.contains(':') {
        return None;
    }
    if link.starts_with('#') {
        return Some(format!("{page}{link}"));
    }
    let mut parts: Vec<&str> = page.split('/').collect();
    parts.pop();
    for part in link.split('/') {
        match part {
            "" | "." => {}
            ".." if parts.last().is_some_and(|last| *last != "..") => parts.truncate(parts.len() - 1),
            _ => parts.push(part),
        }
    }
    Some(parts.join("/"))
}

/// The pages of the manual that a program, script or rule names.
fn named_pages(text: &str) -> impl Iterator<Item = String> {
    let lines = text.lines().filter(|line| line.contains(".md"));
    let words = lines
        .flat_map(|line| line.split(|letter: char| !letter.is_alphanumeric() && !"/.#-_".contains(letter)));
    words.filter_map(|word| {
        let mut parts = word.trim_end_matches('.').rsplit('/');
        let name = parts.next().filter(|name| is_page(split(name).0))?;
        match (parts.next()?, parts.next()) {
            ("docs", _) => Some(format!("docs/{name}")),
            (folder, above) => {
                (above == Some("docs") || FOLDERS.contains(&folder)).then(|| format!("docs/{folder}/{name}"))
            }
        }
    })
}

/// A link to a folder leads to its README, or else to all of its pages.
fn reached(files: &Files, pages: &Pages<'_>) -> BTreeSet<String> {
    let (mut reached, mut next) = (BTreeSet::new(), vec!["README.md".to_owned()]);
    while let Some(target) = next.pop() {
        let path = split(&target).0;
        if !reached.insert(path.to_owned()) {
            continue;
        }
        let index = format!("{path}/README.md");
        if let Some(page) = pages.get(path) {
            next.extend(page.links.iter().filter_map(|link| resolve(path, link)));
        } else if files.contains_key(&index) {
            next.push(index);
        } else {
            let inside = pages
                .keys()
                .filter(|page| page.rsplit_once('/').is_some_and(|(folder, _)| folder == path));
            next.extend(inside.map(|page| (*page).to_owned()));
        }
    }
    reached
}
