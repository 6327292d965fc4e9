//! The embedded page is whole, and apart from the exam page.

use super::*;

const START: &str = "portal/js/app.js";
const PARTS: &str = "portal/js/parts.js";

#[test]
fn the_portals_document_names_files_that_are_there() {
    let served = |name: &str| FILES.iter().find(|file| file.name == name);
    let index = std::str::from_utf8(served("index.html").unwrap().plain).unwrap();
    let folder = format!("\"/{VERSION}/");
    let named = index
        .split(&folder)
        .skip(1)
        .map(|rest| rest.split('"').next().unwrap());
    assert_eq!(named.collect::<Vec<_>>(), ["app.css", START]);
    for name in [
        "app.css",
        START,
        PARTS,
        "busy.html",
        "js/question/kinds/kinds.css",
    ] {
        assert!(served(name).is_some(), "{name}");
    }
    assert!(served(page::START).is_none() && served(page::FIRST).is_none());
    assert!(page::FILES.iter().all(|file| !file.name.starts_with("portal")));
}
