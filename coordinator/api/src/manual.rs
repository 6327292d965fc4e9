//! Writes `docs/reference/ops.openapi.json` and the table of operations in `docs/reference/permissions.md` from the declarations. The
//! tests fail when a file is out of date, and rewrite it when `PARIKSHA_UPDATE_DOCS=1` is set.

mod examples;
mod maps;
mod tags;

use std::{any::TypeId, collections::BTreeSet, path::Path};

use daemon::generated_docs;
use protocol::openapi::{self, Api, BearerScheme, Body, Response, Type};
use protocol::role::Role;
use schemars::JsonSchema;
use serde_json::Value;

use crate::{
    AttemptRow, Method, Operation, Parameter, Permission, PersonalData, ProblemBody, Spec, Upload, Visit,
    access::{examiners, named::Named, token_rights},
    download, operations,
};

const REFERENCE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../docs/reference");

/// The documentation and schemas of a declared operation, which its [`Spec`] does not contain.
pub(crate) struct Docs {
    /// The path of the module that declares it.
    pub(crate) module: &'static str,
    /// The doc comment, as one line.
    pub(crate) text: &'static str,
    pub(crate) parameters: Vec<openapi::Parameter>,
    pub(crate) request: Option<Body>,
    pub(crate) response: Option<Body>,
}

pub(crate) trait Documented: Operation {
    fn docs() -> Docs;
}

/// How a type is described as the body of a request or response.
pub(crate) trait Schema {
    fn body() -> Option<Body>;
}

impl<T: JsonSchema + 'static> Schema for T {
    fn body() -> Option<Body> {
        (TypeId::of::<T>() != TypeId::of::<()>()).then_some(Body::Json(Type::of::<T>()))
    }
}

impl Schema for Upload {
    fn body() -> Option<Body> {
        Some(Body::Media(&[download::BINARY]))
    }
}

/// Describes a parameter for the OpenAPI document. Parameters that many operations share get their description here,
/// unless they have their own.
pub(crate) fn parameter<T: Parameter + JsonSchema>(
    name: &'static str,
    description: &'static str,
) -> openapi::Parameter {
    openapi::Parameter {
        name,
        description: match (description.trim(), name) {
            ("", "paper") => "The paper's version, such as `1v1`.",
            ("", "programme") => "The programme's short name.",
            ("", "round") => "The round's number, such as `2` or `2.1`.",
            ("", "log") => "The log's id, `<node>-<incarnation>`.",
            ("", "key_version") => {
                "Use the scores by this version of the answer key. Without it, those finished last."
            }
            ("", "count_late") => {
                "Whether late answers count. Of several sets of scores that fit, the one finished last is used."
            }
            (own, _) => own,
        },
        is_required: T::absent().is_none(),
        value: Type::of::<T>(),
    }
}

struct Declarations(Vec<(Spec, Docs)>);

impl<O: Documented> Visit<O> for Declarations {
    fn visit(&mut self) {
        let mut docs = O::docs();
        if O::SPEC.is_whole_list() {
            docs.parameters.extend([
                parameter::<Option<u32>>("skip", "The number of rows to skip."),
                parameter::<Option<u32>>("limit", "The most rows to return. The default is all."),
            ]);
        }
        self.0.push((O::SPEC, docs));
    }
}

fn declarations() -> Vec<(Spec, Docs)> {
    let mut all = Declarations(Vec::new());
    operations::visit(&mut all);
    all.0
}

impl Docs {
    /// Splits the doc comment into its first sentence and the rest.
    fn summary_and_description(&self) -> (&str, &str) {
        let text = self.text.trim();
        text.split_at(text.find(". ").map_or(text.len(), |end| end + 1))
    }
}

fn describe(spec: Spec, docs: &Docs, has_example: bool) -> openapi::Operation {
    let (summary, description) = docs.summary_and_description();
    let error = Response {
        description: "An error. `docs/reference/ops-api.md` lists their types.".into(),
        body: Some(Body::Problem(Type::of::<ProblemBody>())),
        ..Response::default()
    };
    let dry_run = if crate::dry_run::OPERATIONS.contains(&spec) {
        " With `/dry-run` added to the path, it is only checked."
    } else {
        ""
    };
    let examiners = if is_examiners(spec.name) {
        " An examiner may call it, about her own tests."
    } else {
        ""
    };
    let owners = match [false, true].map(|is_read_only| token_rights::token_may_call(spec, is_read_only)) {
        [false, _] => "",
        [true, false] => " An owner's token may call it, unless it is read-only.",
        [true, true] => " An owner's token may call it, also a read-only one.",
    };
    let first_tag = has_example.then(|| tags::INTEGRATION.to_owned());
    let status = if docs.response.is_some() { 200 } else { 204 };
    openapi::Operation {
        id: spec.name,
        method: spec.method.as_str(),
        path: spec.path,
        summary: summary.into(),
        description: format!("{description}{examiners}{owners}{dry_run}").trim().into(),
        tags: first_tag.into_iter().chain([tags::name(docs.module)]).collect(),
        security: match spec.permission {
            Permission::Anyone => Vec::new(),
            Permission::Host => vec!["host"],
            _ if owners.is_empty() => vec!["operator"],
            _ => vec!["operator", "owner"],
        },
        parameters: docs.parameters.clone(),
        headers: Vec::new(),
        request: docs.request,
        responses: vec![Response::new(status, "Done.", docs.response), error],
    }
}

fn document() -> String {
    let (all, examples) = (declarations(), examples::all());
    let operations = all
        .iter()
        .map(|(spec, docs)| describe(*spec, docs, examples.contains_key(spec.name)));
    let api = Api {
        title: "Pariksha: the operators' API",
        version: "1",
        description: "Every coordinator serves it. To connect your own system, start with the tag `integration`. Times are \
                      milliseconds since 1970 (UTC), marks are decimal text, and a paper's version is written `1v1`. \
                      `docs/reference/ops-api.md` has the rules for lists and parameters, and the limits, errors and headers.",
        base_path: "",
        bearer_schemes: vec![
            BearerScheme {
                name: "operator",
                description: "A session, a named token, or the operators' token from `ops.json`. `docs/reference/permissions.md` has the roles.",
            },
            BearerScheme {
                name: "owner",
                description: "A token that acts for an examiner or a programme. It may call only the operations that name this scheme.",
            },
            BearerScheme {
                name: "host",
                description: "Derived from the private key of the coordinator that is asked.",
            },
        ],
        tags: tags::all(all.iter().map(|(_, docs)| docs.module).collect()),
        operations: operations.collect(),
        examples,
        other_schemas: vec![Type::of::<AttemptRow>()],
    };
    maps::named(&api.document())
}

/// Whether an examiner may call an operation, for herself or as a trainer.
fn is_examiners(name: &str) -> bool {
    examiners::OPERATIONS.contains(&name) || examiners::TRAINERS_OPERATIONS.contains(&name)
}

#[test]
fn the_openapi_document_is_up_to_date() {
    generated_docs::assert_file(&Path::new(REFERENCE).join("ops.openapi.json"), &document());
}

#[test]
fn the_table_of_permissions_is_up_to_date() {
    let rows = declarations().into_iter().map(|(spec, docs)| {
        let who = match spec.permission {
            Permission::Anyone => "anyone".into(),
            Permission::SignedIn => "any role".into(),
            Permission::Overview => "any role but metrics".into(),
            Permission::Officers => "officers".into(),
            Permission::Host => "host".into(),
            other if other.shows_verdicts() => format!("{}; after the exam", Role::list(other.roles())),
            other => Role::list(other.roles()),
        };
        let who = if is_examiners(spec.name) {
            format!("{who}; examiner")
        } else {
            who
        };
        let request = format!("{} {}", spec.method.as_str(), spec.path);
        [request, who, docs.summary_and_description().0.to_owned()]
    });
    generated_docs::assert_permission_table(
        &Path::new(REFERENCE).join("permissions.md"),
        "operators' API",
        rows,
    );
}

#[test]
fn every_parameter_that_a_path_names_is_a_required_field_of_its_request() {
    for (spec, docs) in declarations() {
        let fields = docs
            .parameters
            .iter()
            .filter(|one| one.is_required && spec.has_path_parameter(one.name));
        assert_eq!(fields.count(), spec.path.matches('{').count(), "{}", spec.name);
    }
}

#[test]
fn every_list_takes_limit_and_either_skip_or_a_cursor() {
    // These grow while they are read, so that `skip` would repeat or miss rows.
    const CURSORS: [(&str, &str); 2] = [("ListAudit", "before"), ("ListMarkChanges", "cursor")];
    // These are reports with several parts, and are always whole.
    const REPORTS: [&str; 3] = ["ListArrivals", "ListDisagreements", "ListReportChoices"];
    for (spec, docs) in declarations() {
        let names = spec.query_parameters();
        let documented = docs.parameters.iter().map(|one| one.name);
        let documented = Vec::from_iter(documented.filter(|name| !spec.has_path_parameter(name)));
        assert_eq!(documented, names, "{}", spec.name);
        let cursor = CURSORS.iter().find(|(name, _)| *name == spec.name);
        let position = cursor.map_or("skip", |(_, cursor)| cursor);
        let is_list = spec.method == Method::Get
            && (spec.returns_array || spec.name.starts_with("List"))
            && !REPORTS.contains(&spec.name);
        if is_list || names.contains(&"skip") || names.contains(&"limit") {
            let counts =
                ["limit", position].map(|wanted| names.iter().filter(|name| **name == wanted).count());
            assert_eq!(counts, [1, 1], "{} must take `limit` and `{position}`", spec.name);
        }
    }
}

#[test]
fn every_parameter_that_an_examiner_can_send_is_classified() {
    let all = declarations();
    for name in examiners::OPERATIONS {
        let (_, docs) = all.iter().find(|(spec, _)| spec.name == *name).unwrap();
        for parameter in &docs.parameters {
            assert!(
                Named::by_parameter(parameter.name).is_some(),
                "say in access/named.rs what `{}` of {name} names",
                parameter.name
            );
        }
    }
}

/// Whether a schema of the OpenAPI document has a candidate's name or date of birth anywhere within it.
fn has_personal_data(document: &Value, schema: &Value, seen: &mut BTreeSet<String>) -> bool {
    if let Some(path) = schema["$ref"].as_str()
        && seen.insert(path.to_owned())
        && has_personal_data(document, document.pointer(&path[1..]).unwrap(), seen)
    {
        return true;
    }
    let has = |field| schema["properties"].get(field).is_some();
    let members = schema.as_object().into_iter().flat_map(|all| all.values());
    let mut inner = members.chain(schema.as_array().into_iter().flatten());
    has("date_of_birth")
        || (has("name") && ["candidate", "roll", "seat"].into_iter().any(has))
        || inner.any(|one| has_personal_data(document, one, seen))
}

#[test]
fn an_operation_whose_json_has_personal_data_declares_it() {
    let document: Value = serde_json::from_str(&document()).unwrap();
    let undeclared = operations::specs().into_iter().filter(|spec| {
        let described = &document["paths"][spec.path][spec.method.as_str().to_lowercase()];
        let is_declared = match spec.personal_data {
            PersonalData::None => false,
            PersonalData::Quotes => spec.method != Method::Get,
            PersonalData::Shows(_) => true,
        };
        !is_declared && has_personal_data(&document, described, &mut BTreeSet::new())
    });
    // `ListRequests` returns the same type as a single approval request, but leaves the previews with personal data
    // empty.
    assert_eq!(
        undeclared.map(|spec| spec.name).collect::<Vec<_>>(),
        ["ListRequests"]
    );
}
