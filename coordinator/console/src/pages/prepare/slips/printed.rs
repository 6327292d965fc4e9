//! One candidate's slip in their language, and the choices for printing or downloading many. A test's page and a
//! round's page share both.

use export::slips::SlipTable;
use ops_api::{Download, download::CSV, prepare::slips::Slip};
use protocol::zone::Zone;

use super::words::{self, SlipWords};
use crate::prelude::*;

#[derive(Template)]
#[template(path = "prepare/slips/slip.html")]
pub(crate) struct Printed<'a> {
    slip: &'a Slip,
    board: &'a str,
    /// Empty if the slip need not name a batch.
    batch: &'a str,
    words: &'static SlipWords,
}

/// What the page's address asks for.
pub(crate) struct Choice {
    pub(crate) language: Option<String>,
    /// Whether the QR codes lead straight to the exam servers.
    pub(crate) is_direct: bool,
    /// Whether some link leads through a portal, so that `is_direct` makes a difference.
    pub(crate) has_portal: bool,
    /// `csv` or `xlsx` for a table, and `None` for the page.
    format: Option<String>,
}

impl<'a> Printed<'a> {
    pub(crate) fn new(slip: &'a Slip, board: &'a str, batch: &'a str) -> Self {
        Self {
            slip,
            board,
            batch,
            words: words::of(slip.language.as_deref()),
        }
    }

    /// Says when they sit: at the opening, or at any time of an unsupervised test's window.
    fn times(&self) -> Option<String> {
        let (times, words) = (self.slip.times?, self.words);
        let opens = words.moment(times.opens);
        if !times.is_unsupervised {
            return Some(opens);
        }
        let window = words.window.replace("OPENS", &opens);
        let minutes = times.duration_ms.div_ceil(60_000).to_string();
        Some(
            window
                .replace("CLOSES", &words.moment(times.closes))
                .replace("COUNT", &minutes),
        )
    }

    fn extra_time(&self) -> Option<String> {
        let minutes = self.slip.extra_minutes();
        (minutes > 0).then(|| self.words.extra_time.replace("COUNT", &minutes.to_string()))
    }

    /// Returns the exam server's own link, unless that is the slip's link anyway.
    fn second_link(&self) -> Option<&str> {
        second_link(self.slip)
    }
}

impl Choice {
    pub(crate) fn read(form: &Form) -> Result<Self, ServiceError> {
        Ok(Self {
            language: form.get("language")?,
            is_direct: form.has("direct"),
            has_portal: false,
            format: form.get("format")?,
        })
    }

    /// Notes which choices matter for these slips.
    pub(crate) fn among<'a>(self, slips: impl IntoIterator<Item = &'a Slip>) -> Self {
        Self {
            has_portal: slips.into_iter().any(|slip| second_link(slip).is_some()),
            ..self
        }
    }

    pub(crate) fn is_table(&self) -> bool {
        self.format.is_some()
    }

    /// Returns the value of the operations' parameter `qr`. A table needs no QR codes.
    pub(crate) fn qr(&self) -> Option<String> {
        let field = if self.is_direct { "server_link" } else { "link" };
        (!self.is_table()).then(|| field.to_owned())
    }

    /// Returns each language's code and name, and whether it is chosen.
    pub(crate) fn languages(&self) -> Vec<(&'static str, &'static str, bool)> {
        let is_chosen = |code| self.language.as_deref() == Some(code);
        let all = words::ALL.iter();
        all.map(|one| (one.code, one.name, is_chosen(one.code))).collect()
    }

    /// Returns the fields of an address that keep these choices. Empty fields are left out.
    pub(crate) fn kept(&self) -> Vec<(&'static str, String)> {
        let language = self.language.clone().map(|code| ("language", code));
        let direct = self.is_direct.then(|| ("direct", "on".to_owned()));
        language.into_iter().chain(direct).collect()
    }

    /// Returns a query with `filters` and these choices, to which one more field can be appended.
    pub(crate) fn query(&self, mut filters: Vec<(&'static str, String)>) -> String {
        filters.retain(|(_, value)| !value.is_empty());
        filters.extend(self.kept());
        let fields = filters.iter();
        fields.fold("?".to_owned(), |query, (name, value)| {
            format!("{query}{name}={}&", value.percent_encoded())
        })
    }

    /// Writes the table outside the runtime's threads, because a round's has up to 100,000 rows.
    pub(crate) async fn download(
        &self,
        name: &str,
        table: impl FnOnce(&Zone) -> SlipTable + Send + 'static,
    ) -> PageResult {
        let (zone, name) = (zone(), format!("{name}-links"));
        if self.format.as_deref() != Some("csv") {
            return Reply::workbook(&name, blocking::run(move || table(&zone).workbook()).await?);
        }
        let csv = blocking::run(move || table(&zone).csv()).await?;
        let chunks = std::iter::once(Ok(csv.map_err(ServiceError::fault)?));
        Ok(Reply::File(format!("{name}.csv"), Download::new(CSV, chunks)))
    }
}

fn second_link(slip: &Slip) -> Option<&str> {
    let (link, second) = (slip.link.as_ref()?, slip.server_link.as_ref()?);
    (link.0 != second.0).then_some(second.0.as_str())
}
