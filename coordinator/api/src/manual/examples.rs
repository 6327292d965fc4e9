//! The example calls of the OpenAPI document. The test here decodes their requests as the server does, and
//! `tests/page/openapi.test.mjs` checks their responses against the schemas.

use std::collections::BTreeMap;

use protocol::openapi::Example;
use serde_json::Value;

use super::tags;
use crate::{
    Operation, Parameters, Visit,
    access::{token_rights, tokens},
    operations,
};

/// Returns the examples by the name of their operation.
pub(super) fn all() -> BTreeMap<String, Example> {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/src/manual/examples.json");
    serde_json::from_str(&std::fs::read_to_string(path).unwrap()).unwrap()
}

/// The examples whose operation was not visited yet.
struct Unchecked(BTreeMap<String, Example>);

impl<O: Operation> Visit<O> for Unchecked {
    fn visit(&mut self) {
        let Some(example) = self.0.remove(O::SPEC.name) else {
            return;
        };
        let parameters = example
            .parameters
            .iter()
            .map(|(name, value)| (name.clone(), text(value)));
        let parameters = Parameters(parameters.collect());
        let mut query = parameters.0.clone();
        query.retain(|(name, _)| !O::SPEC.has_path_parameter(name));
        let body = example.request.as_ref().map_or_default(text);
        let checked = O::SPEC
            .check_query(&query)
            .and_then(|()| O::decode(&parameters, body.into())?.check_instants());
        assert_eq!(checked, Ok(()), "{}", O::SPEC.name);
    }
}

/// Returns a value as it is sent: a string without its quotes, and anything else as JSON.
fn text(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_owned)
}

#[test]
fn the_server_decodes_the_request_of_each_example() {
    let mut unchecked = Unchecked(all());
    operations::visit(&mut unchecked);
    assert!(
        unchecked.0.is_empty(),
        "no such operations: {:?}",
        unchecked.0.keys()
    );
}

#[test]
fn the_first_tag_names_each_example_and_an_owners_token_may_call_them() {
    let (examples, description) = (all(), tags::all(Vec::new()).remove(0).description);
    let mut named = Vec::from_iter(description.split('`').skip(1).step_by(2));
    named.sort_unstable();
    assert_eq!(named, Vec::from_iter(examples.keys()));
    let mut refused = operations::specs();
    refused.retain(|spec| examples.contains_key(spec.name) && !token_rights::token_may_call(*spec, false));
    assert_eq!(
        refused,
        [tokens::AddOwnToken::SPEC],
        "a token makes no further token"
    );
}
