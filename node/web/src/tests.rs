//! What is embedded is whole, and leads back to what its authors wrote.

use std::{collections::BTreeSet, fs, path::Path};

use serde_json::Value;

use super::*;
use crate::bundler::{PARTS, PORTAL_PARTS, PORTAL_START, PREVIEW, Sources, bundle, bundle_portal};

fn text(name: &str) -> &'static str {
    std::str::from_utf8(file(name).unwrap().plain).unwrap()
}

#[test]
fn the_page_is_whole() {
    for name in [FIRST, START, PARTS, PREVIEW, STYLE, WORKER, "files.json"] {
        assert!(file(name).is_some_and(|file| !file.plain.is_empty()), "{name}");
    }
    assert!(LANGUAGES.iter().all(|language| words(language).is_some()));
    let holds = |name: &str, module: &str| text(name).contains(&format!("pageModules[\"{module}\"] = {{"));
    assert!(holds(START, "js/district/client.js") && !holds(START, "js/attempt/attempt.js"));
    assert!(holds(PARTS, "js/attempt/attempt.js") && !holds(PARTS, "js/district/client.js"));
}

#[test]
fn candidates_fetch_all_that_is_for_them_and_nothing_else() {
    let list: Value = serde_json::from_str(text("files.json")).unwrap();
    let listed: BTreeSet<&str> = list["all"]
        .as_object()
        .unwrap()
        .keys()
        .map(String::as_str)
        .collect();
    let others = FILES
        .iter()
        .map(|file| file.name)
        .filter(|name| !listed.contains(name));
    let (maps, others): (Vec<&str>, Vec<&str>) = others.partition(|name| name.ends_with(".js.map"));
    assert_eq!(others, ["files.json", PREVIEW, WORKER]);
    assert!(maps.len() > 5, "{maps:?}");
}

#[test]
fn compressed_files_are_smaller() {
    let app = file(START).unwrap();
    assert!(app.brotli.unwrap().len() < app.gzip.unwrap().len());
    for file in FILES {
        let packed = [file.gzip, file.brotli].into_iter().flatten();
        assert!(
            packed.into_iter().all(|packed| packed.len() < file.plain.len()),
            "{}",
            file.name
        );
    }
}

/// The numbers of a line of a source map: see `build/source_map.rs`.
fn numbers(segment: &str) -> Vec<i64> {
    const DIGITS: &str = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    let (mut found, mut number, mut shift) = (Vec::new(), 0, 0);
    for digit in segment.chars().map(|one| DIGITS.find(one).unwrap() as i64) {
        number |= (digit & 31) << shift;
        shift += 5;
        if digit < 32 {
            found.push(if number & 1 == 1 {
                -(number >> 1)
            } else {
                number >> 1
            });
            (number, shift) = (0, 0);
        }
    }
    found
}

#[test]
fn an_error_leads_to_the_line_that_its_author_wrote() {
    let maps = FILES
        .iter()
        .filter_map(|map| Some((map.name.strip_suffix(".map")?, map)));
    for (name, map) in maps {
        let map: Value = serde_json::from_slice(map.plain).unwrap();
        let (mut source, mut line, mut mapped) = (0, 0, 0);
        for (segment, served) in map["mappings"]
            .as_str()
            .unwrap()
            .split(';')
            .zip(text(name).lines())
        {
            let &[0, sources, lines, 0] = numbers(segment).as_slice() else {
                assert!(segment.is_empty(), "{segment}");
                continue;
            };
            (source, line, mapped) = (source + sources, line + lines, mapped + 1);
            let path = map["sources"][source as usize].as_str().unwrap();
            let written = map["sourcesContent"][source as usize].as_str().unwrap();
            assert_eq!(
                written,
                fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join(path)).unwrap()
            );
            let written = written.lines().nth(line as usize).unwrap();
            let word = |text: &str| {
                text.split(|one: char| !one.is_alphanumeric())
                    .next_back()
                    .map(str::to_owned)
            };
            assert_eq!(word(served), word(written), "{path}:{}: {served}", line + 1);
        }
        assert!(mapped > 5, "{name}");
    }
}

// === The bundler

fn sources(own: &[(&str, &str)]) -> Sources {
    let mut all = Sources::from(
        [(START, ""), (PARTS, ""), (PREVIEW, "")].map(|(name, text)| (name.to_owned(), text.to_owned())),
    );
    all.extend(
        own.iter()
            .map(|(name, text)| ((*name).to_owned(), (*text).to_owned())),
    );
    all
}

#[test]
fn a_module_comes_once_and_after_what_it_imports() {
    let files = bundle(&sources(&[
        (START, "import { two } from \"./a/two.js\";\nimport { one } from \"./one.js\";\nconst later = import(\"./parts.js\");"),
        ("js/one.js", "\nexport const one = 1;"),
        ("js/a/two.js", "import { one } from \"../one.js\";\nexport { one };\nexport const two = new URL(\"./b\", import.meta.url);"),
        (PARTS, "import { one } from \"./one.js\";\nconst late = import(\"./a/late.js\");\nexport { two } from \"./a/two.js\";"),
        ("js/a/late.js", "export class Late {}"),
    ]))
    .unwrap();
    let texts: Vec<(&str, String)> = files
        .iter()
        .map(|file| (file.name.as_str(), file.text()))
        .collect();
    let app = "export const pageModules = {};\n{\nconst one = 1;\npageModules[\"js/one.js\"] = { one };\n}\n\
               {\nconst { one } = pageModules[\"js/one.js\"];\nconst two = new URL(\"../js/a/b\", import.meta.url);\n\
               pageModules[\"js/a/two.js\"] = { one, two };\n}\n\
               {\nconst { two } = pageModules[\"js/a/two.js\"];\nconst { one } = pageModules[\"js/one.js\"];\n\
               const later = import(\"../js/parts.js\");\npageModules[\"js/app.js\"] = {  };\n}\n\
               export const {  } = pageModules[\"js/app.js\"];\n";
    assert_eq!(texts[0], (START, app.to_owned()));
    assert!(texts[1].1.starts_with(
        "import { pageModules } from \"../js/app.js\";\nexport { pageModules };\n{\nconst { one }"
    ));
    assert!(texts[1].1.ends_with("{ two: pageModules[\"js/a/two.js\"].two };\n}\nexport const { two } = pageModules[\"js/parts.js\"];\n"));
    assert!(
        texts[2]
            .1
            .starts_with("import { pageModules } from \"../../js/parts.js\";")
    );
    assert_eq!(
        (texts[2].0, files[2].lines[3].source.as_ref().unwrap().1),
        ("js/a/late.js", 0)
    );
}

#[test]
fn what_the_bundler_does_not_understand_is_refused_by_its_line() {
    let one = "js/one.js";
    for (text, told) in [
        ("import one from \"./parts.js\";", "js/one.js:1: write it as"),
        ("import * as one from \"./parts.js\";", "js/one.js:1: write it as"),
        (
            "import { a as b } from \"./parts.js\";",
            "js/one.js:1: write it as",
        ),
        ("import \"./parts.js\";", "js/one.js:1: write it as"),
        (
            "import { a } from \"./none.js\";",
            "js/one.js:1: there is no module ./none.js",
        ),
        (
            "\nconst a = 1;\nimport { b } from \"./parts.js\";",
            "js/one.js:3: imports stand above",
        ),
        ("export default 1;", "js/one.js:1: export a const"),
        ("export let a = 1;", "js/one.js:1: export a const"),
        ("export const { a } = {};", "js/one.js:1: export a const"),
        ("export * from \"./parts.js\";", "js/one.js:1: export a const"),
        (
            "import(`./${name}`);",
            "js/one.js:1: a module that is loaded later",
        ),
        (
            "import(\"./none.js\");",
            "js/one.js:1: there is no module ./none.js",
        ),
        (
            "const here = import.meta.url;",
            "js/one.js:1: an address is made as",
        ),
        ("import { a } from \"./app.js\";", "it imports itself"),
    ] {
        let refused = bundle(&sources(&[
            (START, "import { one } from \"./one.js\";"),
            (one, text),
        ]))
        .unwrap_err();
        assert!(refused.contains(told), "{text}: {refused}");
    }
    let lonely = bundle(&sources(&[(one, "export const one = 1;")])).unwrap_err();
    assert_eq!(lonely, "js/one.js: no module imports it");
    let both = "import { one } from \"./one.js\";";
    let later = "import(\"./a.js\");\nimport(\"./b.js\");";
    let shared = sources(&[
        (START, later),
        ("js/a.js", both),
        ("js/b.js", both),
        (one, "export const one = 1;"),
    ]);
    assert!(
        bundle(&shared)
            .unwrap_err()
            .contains("js/a.js and js/b.js both import it")
    );
}

// === The portal

#[test]
fn the_portals_document_names_files_that_are_there() {
    let served = |name: &str| portal::FILES.iter().find(|file| file.name == name);
    let index = std::str::from_utf8(served("index.html").unwrap().plain).unwrap();
    let folder = format!("\"/{}/", portal::VERSION);
    let named = index
        .split(&folder)
        .skip(1)
        .map(|rest| rest.split('"').next().unwrap());
    assert_eq!(named.collect::<Vec<_>>(), ["app.css", PORTAL_START]);
    for name in [
        "app.css",
        PORTAL_START,
        PORTAL_PARTS,
        "busy.html",
        "js/question/kinds/kinds.css",
    ] {
        assert!(served(name).is_some(), "{name}");
    }
    assert!(served(START).is_none() && served(FIRST).is_none());
    assert!(FILES.iter().all(|file| !file.name.starts_with("portal")));
}

#[test]
fn a_later_file_of_the_portal_loads_the_questions_only_if_it_needs_them() {
    let own = [
        (PORTAL_START, "import(\"./plain.js\");\nimport(\"./sheet.js\");"),
        (PORTAL_PARTS, "export { one } from \"../../js/one.js\";"),
        ("js/one.js", "export const one = () => import(\"./parts.js\");"),
        ("portal/js/plain.js", "export const plain = 1;"),
        ("portal/js/sheet.js", "import { one } from \"../../js/one.js\";"),
    ];
    let files = bundle_portal(&sources(&own)).unwrap();
    let names: Vec<&str> = files.iter().map(|file| file.name.as_str()).collect();
    assert_eq!(names, [PORTAL_START, PORTAL_PARTS, own[3].0, own[4].0]);
    assert!(files[2].lines[0].text.contains(PORTAL_START));
    assert!(files[3].lines[0].text.contains(PORTAL_PARTS));

    let mut lonely = sources(&own);
    lonely.insert("portal/js/lonely.js".to_owned(), String::new());
    let refused = bundle_portal(&lonely).unwrap_err();
    assert_eq!(refused, "portal/js/lonely.js: no module imports it");
}
