//! What is embedded is whole, and leads back to what its authors wrote.

use std::{collections::BTreeSet, fs, path::Path};

use serde_json::Value;

use super::*;

const PREVIEW: &str = "js/question/preview.js";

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
    assert_eq!(others, ["files.json", PREVIEW, SHELL_TEXTS, WORKER]);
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

/// The numbers of a line of a source map: see `bundler/src/source_map.rs`.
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
