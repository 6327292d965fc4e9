//! How modules are divided into files, and which modules are refused.

use crate::bundle::{Later, Plan, Sources, bundle};

const START: &str = "js/app.js";
const PARTS: &str = "js/parts.js";
const PREVIEW: &str = "js/question/preview.js";
const PORTAL_START: &str = "portal/js/app.js";
const PORTAL_PARTS: &str = "portal/js/parts.js";

const EXAM: Plan = Plan {
    start: START,
    parts: PARTS,
    later: Later::AfterParts,
    standalone: &[PREVIEW],
    own_prefix: "js/",
};
const PORTAL: Plan = Plan {
    start: PORTAL_START,
    parts: PORTAL_PARTS,
    later: Later::AfterPartsIfNeeded,
    standalone: &[],
    own_prefix: "portal/",
};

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
    let files = bundle(&EXAM, &sources(&[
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
        let refused = bundle(
            &EXAM,
            &sources(&[(START, "import { one } from \"./one.js\";"), (one, text)]),
        )
        .unwrap_err();
        assert!(refused.contains(told), "{text}: {refused}");
    }
    let lonely = bundle(&EXAM, &sources(&[(one, "export const one = 1;")])).unwrap_err();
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
        bundle(&EXAM, &shared)
            .unwrap_err()
            .contains("js/a.js and js/b.js both import it")
    );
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
    let files = bundle(&PORTAL, &sources(&own)).unwrap();
    let names: Vec<&str> = files.iter().map(|file| file.name.as_str()).collect();
    assert_eq!(names, [PORTAL_START, PORTAL_PARTS, own[3].0, own[4].0]);
    assert!(files[2].lines[0].text.contains(PORTAL_START));
    assert!(files[3].lines[0].text.contains(PORTAL_PARTS));

    let mut lonely = sources(&own);
    lonely.insert("portal/js/lonely.js".to_owned(), String::new());
    let refused = bundle(&PORTAL, &lonely).unwrap_err();
    assert_eq!(refused, "portal/js/lonely.js: no module imports it");
}
