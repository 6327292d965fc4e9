//! A `.seb` file: the settings of Safe Exam Browser as a property list. It is not encrypted, so nobody types a password at each computer.

use protocol::lock::seb::Settings;
use serde_json::Value;

pub const MEDIA_TYPE: &str = "application/seb";

const HEAD: &str = r#"<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE plist PUBLIC "-//Apple//DTD PLIST 1.0//EN" "http://www.apple.com/DTDs/PropertyList-1.0.dtd">
<plist version="1.0">
"#;

/// Returns the text of a `.seb` file: an XML property list, neither compressed nor encrypted.
pub fn file(settings: &Settings) -> String {
    format!("{HEAD}{}</plist>\n", element(settings.value()))
}

/// Returns a file name such as `tet-1-pune-2.seb`. It is valid on any file system, and contains no path separator.
pub fn file_name(exam: &str, node: &str) -> String {
    let is_unsafe = |sign: char| sign.is_whitespace() || sign.is_control() || sign.is_ascii_punctuation();
    format!("{}.seb", format!("{exam}-{node}").replace(is_unsafe, "-"))
}

fn element(value: &Value) -> String {
    match value {
        Value::Object(members) => {
            let member = |(key, member): (&String, &Value)| format!("<key>{key}</key>{}", element(member));
            let members: Vec<_> = members.iter().map(member).collect();
            format!("<dict>\n{}</dict>\n", members.concat())
        }
        Value::Array(items) => format!(
            "<array>\n{}</array>\n",
            items.iter().map(element).collect::<String>()
        ),
        Value::String(text) => format!(
            "<string>{}</string>\n",
            text.replace('&', "&amp;").replace('<', "&lt;")
        ),
        Value::Number(number) => format!("<integer>{number}</integer>\n"),
        Value::Bool(is_so) => format!("<{is_so}/>\n"),
        Value::Null => "<string/>\n".to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use protocol::{
        exam::ExamId,
        hash::Hash,
        lock::{ExamLock, seb::config_key},
    };
    use qti::xml::{self, Element};

    use super::*;

    fn parse(file: &str) -> Value {
        let list = xml::parse(&file.as_bytes()[file.find("<plist").unwrap()..]).unwrap();
        value(list.first("dict").unwrap())
    }

    fn value(element: &Element) -> Value {
        match element.name.as_str() {
            "dict" => {
                let all: Vec<_> = element.elements().collect();
                Value::Object(
                    all.chunks(2)
                        .map(|pair| (pair[0].text(), value(pair[1])))
                        .collect(),
                )
            }
            "array" => element.elements().map(value).collect(),
            "string" => element.text().into(),
            "data" => element.text().split_whitespace().collect::<String>().into(),
            "integer" => element.text().parse::<i64>().unwrap().into(),
            other => other.parse::<bool>().unwrap().into(),
        }
    }

    #[test]
    fn five_files_of_seb_and_moodle_have_their_config_keys() {
        let Some(folder) = fixtures::shared("data/seb-config-keys") else {
            return;
        };
        let read = |name: &str| fs::read_to_string(folder.join(name)).unwrap();
        let expected = read("expected.csv");
        let rows: Vec<_> = expected
            .lines()
            .skip(1)
            .filter_map(|row| row.split_once(','))
            .collect();
        assert_eq!(rows.len(), 5);
        for (name, key) in rows {
            assert_eq!(config_key(&parse(&read(name))).to_string(), key, "{name}");
        }
    }

    #[test]
    fn the_file_holds_the_settings_that_a_node_checks_and_keeps_the_profile() {
        let settings = Settings::new(
            &ExamLock::new(ExamId(1), true, Hash([1; 32])),
            "https://a&b.example",
        );
        let read = parse(&file(&settings));
        assert_eq!(&read, settings.value());
        for key in ["removeBrowserProfile", "examSessionClearCookiesOnEnd"] {
            assert_eq!(read[key], false, "{key}");
        }
    }

    #[test]
    fn the_file_for_screen_readers_has_the_other_kiosk_mode_and_keeps_its_key() {
        let lock = ExamLock::new(ExamId(1), true, Hash([1; 32]));
        let read = parse(&file(
            &Settings::new(&lock, "https://a.example").with_screen_reader(),
        ));
        assert_eq!(read["createNewDesktop"], false);
        assert_eq!(read["killExplorerShell"], true);
        assert_eq!(
            config_key(&read).to_string(),
            "ac5e77329d1fb8ee2402f9c4a1911d26edec90fbe61f973d707e1938f1253370"
        );
    }

    #[test]
    fn a_nodes_name_cannot_lead_out_of_the_folder() {
        assert_eq!(file_name("tet-1", "../pune 2"), "tet-1----pune-2.seb");
    }
}
