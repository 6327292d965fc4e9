//! Gives a schema of its own to each map that is a field of an enum's variant. `openapi-python-client` reads such a map
//! twice, and then drops the variant.

use serde_json::{Map, Value, json};

/// Returns the document with those maps named after their enum and field, such as `ChangeTranslations`.
pub(super) fn named(document: &str) -> String {
    let mut document: Value = serde_json::from_str(document).unwrap();
    let schemas = document["components"]["schemas"].as_object_mut().unwrap();
    let mut maps = Map::new();
    for (owner, schema) in schemas.iter_mut() {
        let variants = schema.get_mut("oneOf").and_then(Value::as_array_mut);
        let fields = variants.into_iter().flatten();
        let fields = fields.filter_map(|variant| variant.get_mut("properties")?.as_object_mut());
        for (field, value) in fields.flatten().filter(|(_, value)| value["type"] == "object") {
            let name = format!("{owner}{}{}", field[..1].to_uppercase(), &field[1..]);
            let reference = json!({ "$ref": format!("#/components/schemas/{name}") });
            assert_eq!(maps.insert(name, std::mem::replace(value, reference)), None);
        }
    }
    for (name, map) in maps {
        assert_eq!(schemas.insert(name, map), None);
    }
    format!("{document:#}\n")
}
