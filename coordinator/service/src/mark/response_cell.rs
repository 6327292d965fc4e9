//! Writes a response into a cell of an exported table, as JSON. A missing response leaves the cell empty.

use std::sync::LazyLock;

use import::spreadsheet::{EscapedCell, Writer};
use protocol::{ids::OptionId, response::Response};

/// The pre-encoded cells of single-choice responses, indexed by option. Nearly every response is of this kind.
static CHOICES: LazyLock<Vec<EscapedCell>> = LazyLock::new(|| {
    let json = |option| serde_json::json!(Response::Choice(OptionId(option))).to_string();
    (0..=u8::MAX)
        .map(|option| EscapedCell::new(&json(option)))
        .collect()
});

pub(super) fn write(csv: &mut Writer, response: Option<&Response>) -> serde_json::Result<()> {
    match response {
        None => csv.empty(),
        Some(Response::Choice(option)) => csv.escaped(&CHOICES[usize::from(option.0)]),
        Some(other) => csv.text(&serde_json::to_string(other)?),
    };
    Ok(())
}
