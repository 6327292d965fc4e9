//! The tags of the OpenAPI document. Each module that declares operations is one tag, and the first paragraph of its
//! own documentation describes it.

use protocol::openapi::Tag;

/// The tag of the calls that another system needs. They are the calls that have an example.
pub(super) const INTEGRATION: &str = "integration";

const INTEGRATION_DESCRIPTION: &str = "**Start here to connect your own system.** Make a token once with `AddOwnToken`. Then \
    keep the list current with `ImportList`, plan a round with `PlanRound`, wait for its tests with `GetPlanning`, follow it \
    with `GetRound`, send a person into her test with `GetSignInLink`, and copy marks and certificates with \
    `ListMarkChanges`. Each has an example.";

/// The crate's top-level modules, in the order of their tags.
const SUBJECTS: [&str; 8] = [
    "programmes",
    "prepare",
    "exam_day",
    "close",
    "mark",
    "publish",
    "access",
    "machines",
];

/// Returns the tag's name for a module, such as `exam-day-cases` for `ops_api::exam_day::cases`.
pub(super) fn name(module: &str) -> String {
    segments(module).join("-").replace('_', "-")
}

/// Returns [`INTEGRATION`], and then one tag for each of `modules`.
pub(super) fn all(mut modules: Vec<&str>) -> Vec<Tag> {
    modules.sort_by_key(|&module| {
        let subject = SUBJECTS.iter().position(|one| *one == segments(module)[0]);
        (subject, module)
    });
    modules.dedup();
    let integration = Tag {
        name: INTEGRATION.into(),
        description: INTEGRATION_DESCRIPTION.into(),
    };
    let others = modules.into_iter().map(|module| Tag {
        name: name(module),
        description: first_paragraph(module),
    });
    std::iter::once(integration).chain(others).collect()
}

fn segments(module: &str) -> Vec<&str> {
    module.split("::").skip(1).collect()
}

fn first_paragraph(module: &str) -> String {
    let path = format!(
        "{}/src/{}.rs",
        env!("CARGO_MANIFEST_DIR"),
        segments(module).join("/")
    );
    let source = std::fs::read_to_string(&path).unwrap();
    let lines = Vec::from_iter(source.lines().map_while(|line| line.strip_prefix("//! ")));
    assert!(
        !lines.is_empty(),
        "begin {path} with a comment that says what its operations are for"
    );
    lines.join(" ")
}
