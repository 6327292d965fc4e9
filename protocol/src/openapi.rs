//! Builds an OpenAPI 3.1 document from descriptions of operations. The node and the coordinator each declare their routes once
//! and describe them with these types; the schemas come from the types that are sent, through [`JsonSchema`].

use std::collections::BTreeMap;

use schemars::{JsonSchema, Schema, SchemaGenerator, generate::SchemaSettings};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};

/// One HTTP API.
#[derive(Debug, Clone, Default)]
pub struct Api {
    /// The document's title.
    pub title: &'static str,
    /// The version of the API, not of the program.
    pub version: &'static str,
    /// Rules that apply to all operations, in Markdown.
    pub description: &'static str,
    /// The prefix of every operation's path, such as `/api/v1`.
    pub base_path: &'static str,
    /// The kinds of token that [`Operation::security`] may name.
    pub bearer_schemes: Vec<BearerScheme>,
    /// The groups that [`Operation::tags`] may name, in the order in which a viewer shows them.
    pub tags: Vec<Tag>,
    /// Example calls, by [`Operation::id`].
    pub examples: BTreeMap<String, Example>,
    /// The operations. No two may share an id, or both a method and a path.
    pub operations: Vec<Operation>,
    /// Types that no operation refers to, such as the lines of a stream.
    pub other_schemas: Vec<Type>,
}

/// A group of operations.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Tag {
    /// The group's heading. Generated clients name a class or module after it.
    pub name: String,
    /// What the group's operations are for, in Markdown.
    pub description: String,
}

/// One successful call of an operation. `tests/page/openapi.test.mjs` checks each value against its schema.
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Example {
    /// The values of the path's and the query's parameters.
    pub parameters: Map<String, Value>,
    /// The request's body. A file is given as a string.
    pub request: Option<Value>,
    /// The body of the response with status 200.
    pub response: Option<Value>,
}

/// A kind of token that is sent as `Authorization: Bearer …`.
#[derive(Debug, Clone, Copy)]
pub struct BearerScheme {
    /// The name by which [`Operation::security`] refers to this scheme.
    pub name: &'static str,
    /// Who has such a token, and where they get it.
    pub description: &'static str,
}

/// One method on one path.
#[derive(Debug, Clone, Default)]
pub struct Operation {
    /// The name that generated clients give to the call.
    pub id: &'static str,
    /// The HTTP method, in upper or lower case.
    pub method: &'static str,
    /// The path, with parameters in braces: `/sittings/{id}/start`.
    pub path: &'static str,
    /// What the operation does, in one line.
    pub summary: String,
    /// A longer description in Markdown, omitted if empty.
    pub description: String,
    /// The names of its [`Tag`]s. Generated clients file the call under the first.
    pub tags: Vec<String>,
    /// The names of the [`BearerScheme`]s, any of which is enough. It is empty if the operation needs no token.
    pub security: Vec<&'static str>,
    /// The parameters. Those that `path` names in braces are path parameters, and all others are query parameters.
    pub parameters: Vec<Parameter>,
    /// Headers that the request may carry.
    pub headers: Vec<Header>,
    /// The request's body.
    pub request: Option<Body>,
    /// The possible responses, at most one for each status.
    pub responses: Vec<Response>,
}

/// One possible response of an operation.
#[derive(Debug, Clone, Default)]
pub struct Response {
    /// The HTTP status. `None` is the default response, for every status that is not listed.
    pub status: Option<u16>,
    /// When this response is returned, and what the caller should then do.
    pub description: String,
    /// The response's headers.
    pub headers: Vec<Header>,
    /// The response's body, or `None` if it has none.
    pub body: Option<Body>,
}

/// A parameter of a path or query.
#[derive(Debug, Clone, Copy)]
pub struct Parameter {
    /// The name in the path's braces, or in the query string.
    pub name: &'static str,
    /// The parameter's meaning, omitted if empty.
    pub description: &'static str,
    /// Whether the parameter is required. Must be `true` for a path parameter.
    pub is_required: bool,
    /// The type of the parameter's value.
    pub value: Type,
}

/// A header of a request or a response.
#[derive(Debug, Clone, Copy)]
pub struct Header {
    /// The header's name in HTTP.
    pub name: &'static str,
    /// The meaning of the header's value.
    pub description: &'static str,
    /// The type of the header's value.
    pub value: Type,
}

/// The body of a request or a response.
#[derive(Debug, Clone, Copy)]
pub enum Body {
    /// An `application/json` body of this type.
    Json(Type),
    /// `application/problem+json` (RFC 9457).
    Problem(Type),
    /// Bytes of one of these media types.
    Media(&'static [&'static str]),
}

/// A Rust type, as a value from which its schema can be made.
#[derive(Debug, Clone, Copy)]
pub struct Type {
    reference: fn(&mut SchemaGenerator) -> Schema,
}

impl Type {
    /// Returns the value that describes the type `T`.
    pub const fn of<T: JsonSchema + ?Sized>() -> Self {
        Self {
            reference: SchemaGenerator::subschema_for::<T>,
        }
    }
}

impl Response {
    /// Creates a response without headers.
    pub fn new(status: u16, description: impl Into<String>, body: Option<Body>) -> Self {
        Self {
            status: Some(status),
            description: description.into(),
            headers: Vec::new(),
            body,
        }
    }

    fn to_json(&self, schemas: &mut SchemaGenerator) -> Value {
        let mut response = json!({ "description": self.description });
        for header in &self.headers {
            response["headers"][header.name] = header.to_json(schemas);
        }
        if let Some(body) = self.body {
            response["content"] = body.to_json(schemas);
        }
        response
    }
}

impl Api {
    /// Renders the document as indented JSON with a final newline. The same declarations always produce the same bytes.
    pub fn document(&self) -> String {
        let settings = SchemaSettings::draft2020_12();
        let settings = settings.with(|settings| settings.definitions_path = "/components/schemas".into());
        let mut received = settings.clone().for_deserialize().into_generator();
        let mut sent = settings.for_serialize().into_generator();
        let mut document = json!({
            "openapi": "3.1.0",
            "info": {
                "title": self.title,
                "version": self.version,
                "description": self.description,
                "license": { "name": "Apache-2.0", "identifier": "Apache-2.0" },
            },
            "tags": self.tags,
            "servers": [{ "url": if self.base_path.is_empty() { "/" } else { self.base_path } }],
        });
        for operation in &self.operations {
            // Both generators must see the request types first, so that they give them the same names.
            operation.without_responses(&mut sent);
        }
        for operation in &self.operations {
            let mut described = operation.without_responses(&mut received);
            for response in &operation.responses {
                let status = response
                    .status
                    .map_or("default".into(), |status| status.to_string());
                described["responses"][status] = response.to_json(&mut sent);
            }
            if let Some(example) = self.examples.get(operation.id) {
                example.add_to(&mut described);
            }
            document["paths"][operation.path][operation.method.to_ascii_lowercase()] = described;
        }
        for other in &self.other_schemas {
            (other.reference)(&mut sent);
        }
        for scheme in &self.bearer_schemes {
            document["components"]["securitySchemes"][scheme.name] =
                json!({ "type": "http", "scheme": "bearer", "description": scheme.description });
        }
        // A type that is both sent and received is described in its received form, which requires fewer fields.
        let mut schemas = sent.take_definitions(true);
        schemas.extend(received.take_definitions(true));
        document["components"]["schemas"] = schemas.into();
        spell_out_items(&mut document);
        document.sort_all_objects();
        // Rustdoc links do not work in OpenAPI, so keep only their text.
        format!("{document:#}\n").replace("[`", "`").replace("`]", "`")
    }
}

/// Gives every array an object as `items`, because many OpenAPI tools refuse it otherwise. JSON Schema describes a tuple
/// by `prefixItems` alone, and any element by `true`. A tuple gains no extra elements, because `maxItems` limits it.
fn spell_out_items(value: &mut Value) {
    match value {
        Value::Object(object) => {
            if object.contains_key("prefixItems") {
                object.entry("items").or_insert_with(|| json!({}));
            }
            if let Some(items @ Value::Bool(true)) = object.get_mut("items") {
                *items = json!({});
            }
            object.values_mut().for_each(spell_out_items);
        }
        Value::Array(values) => values.iter_mut().for_each(spell_out_items),
        _ => {}
    }
}

impl Example {
    fn add_to(&self, operation: &mut Value) {
        let parameters = operation.get_mut("parameters").and_then(Value::as_array_mut);
        for parameter in parameters.into_iter().flatten() {
            if let Some(value) = parameter["name"]
                .as_str()
                .and_then(|name| self.parameters.get(name))
            {
                parameter["example"] = value.clone();
            }
        }
        for (place, body) in [
            ("/requestBody/content", &self.request),
            ("/responses/200/content", &self.response),
        ] {
            if let (Some(body), Some(Value::Object(content))) = (body, operation.pointer_mut(place)) {
                for media_type in content.values_mut() {
                    media_type["example"] = body.clone();
                }
            }
        }
    }
}

impl Operation {
    fn without_responses(&self, schemas: &mut SchemaGenerator) -> Value {
        let security = Vec::from_iter(self.security.iter().map(|&scheme| json!({ scheme: [] })));
        let mut operation = json!({
            "operationId": self.id,
            "tags": self.tags,
            "summary": self.summary,
            "security": security,
        });
        if !self.description.is_empty() {
            operation["description"] = self.description.as_str().into();
        }
        let parameters = self.parameters(schemas);
        if !parameters.is_empty() {
            operation["parameters"] = parameters.into();
        }
        if let Some(body) = self.request {
            operation["requestBody"] = json!({ "required": true, "content": body.to_json(schemas) });
        }
        operation
    }

    fn parameters(&self, schemas: &mut SchemaGenerator) -> Vec<Value> {
        let mut parameters = Vec::new();
        for declared in &self.parameters {
            let is_in_path = self.path.contains(&format!("{{{}}}", declared.name));
            let mut parameter = json!({
                "name": declared.name,
                "in": if is_in_path { "path" } else { "query" },
                "required": declared.is_required,
                "schema": (declared.value.reference)(schemas),
            });
            if !declared.description.is_empty() {
                parameter["description"] = declared.description.into();
            }
            parameters.push(parameter);
        }
        for header in &self.headers {
            let mut parameter = header.to_json(schemas);
            parameter["name"] = header.name.into();
            parameter["in"] = "header".into();
            parameters.push(parameter);
        }
        parameters
    }
}

impl Header {
    fn to_json(self, schemas: &mut SchemaGenerator) -> Value {
        json!({ "description": self.description, "schema": (self.value.reference)(schemas) })
    }
}

impl Body {
    fn to_json(self, schemas: &mut SchemaGenerator) -> Value {
        match self {
            Self::Json(of) => json!({ "application/json": { "schema": (of.reference)(schemas) } }),
            Self::Problem(of) => json!({ "application/problem+json": { "schema": (of.reference)(schemas) } }),
            Self::Media(types) => {
                // Client generators leave out an operation whose body has no schema.
                let types = types.iter().map(|&name| {
                    let mut schema = json!({ "type": "string" });
                    if !name.starts_with("text/") {
                        schema["format"] = "binary".into();
                    }
                    (name.to_owned(), json!({ "schema": schema }))
                });
                types.collect::<Map<_, _>>().into()
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::{AttemptKey, SittingId};

    #[test]
    fn an_operation_lists_its_parameters_and_refers_to_the_schemas_of_its_types() {
        let parameter = |name, is_required| Parameter {
            name,
            description: "",
            is_required,
            value: Type::of::<SittingId>(),
        };
        let operation = Operation {
            id: "find",
            method: "GET",
            path: "/sittings/{id}",
            security: vec!["token"],
            parameters: vec![parameter("id", true), parameter("after", false)],
            responses: vec![Response::new(
                200,
                "Done.",
                Some(Body::Json(Type::of::<AttemptKey>())),
            )],
            ..Operation::default()
        };
        let example = json!({ "parameters": { "id": 7 }, "response": { "sitting": 7, "candidate": 1 } });
        let api = Api {
            operations: vec![operation],
            examples: serde_json::from_value(json!({ "find": example })).unwrap(),
            ..Api::default()
        };
        let document: Value = serde_json::from_str(&api.document()).unwrap();
        let found = &document["paths"]["/sittings/{id}"]["get"];
        let parameters = found["parameters"].as_array().unwrap().iter();
        let parameters: Value = parameters
            .map(|one| json!([one["name"], one["in"], one["required"], one["example"]]))
            .collect();
        let expected = json!([["id", "path", true, 7], ["after", "query", false, null]]);
        assert_eq!(parameters, expected);
        assert_eq!(found["security"], json!([{ "token": [] }]));
        let content = &found["responses"]["200"]["content"]["application/json"];
        assert_eq!(content["example"], example["response"]);
        let reference = content["schema"]["$ref"].as_str();
        let schema = document
            .pointer(reference.unwrap().trim_start_matches('#'))
            .unwrap();
        assert_eq!(schema["required"], json!(["sitting", "candidate"]));
    }
}
