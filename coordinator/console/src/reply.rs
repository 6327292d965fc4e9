//! The replies that a page's handler can return.

use askama::Template;
use ops_api::{Decided, Download, download::CSV};
use service::ServiceError;

use crate::{format::Words, texts::t};

pub(crate) type PageResult = Result<Reply, ServiceError>;

pub(crate) enum Reply {
    Page(Page),
    /// HTML for the console's script to insert into the current page: a form's response, or a part that is loaded
    /// later.
    Fragment(String),
    Redirect(&'static str),
    /// A redirect from an outdated URL to the page's current one.
    Moved(String),
    /// The browser opens `to` and shows the message there. An empty `to` means the current page.
    Done {
        to: String,
        message: String,
    },
    /// Signs the browser in with this token, or out with an empty one.
    Session(String),
    File(String, Download),
}

/// The content of a page, without the layout.
pub(crate) struct Page {
    pub(crate) title: String,
    pub(crate) html: String,
    /// The sitting that the page belongs to, if its URL does not name it.
    pub(crate) sitting: Option<u32>,
}

impl Reply {
    pub(crate) fn page(title: impl Into<String>, template: &impl Template) -> PageResult {
        Ok(Self::Page(Page {
            title: title.into(),
            html: render(template)?,
            sitting: None,
        }))
    }

    pub(crate) fn fragment(template: &impl Template) -> PageResult {
        render(template).map(Self::Fragment)
    }

    pub(crate) fn done(to: impl Into<String>, message: impl Into<String>) -> Self {
        Self::Done {
            to: to.into(),
            message: message.into(),
        }
    }

    pub(crate) fn decided(to: impl Into<String>, decided: &Decided) -> Self {
        // A request that awaits approval needs no message, because it appears at the top of every page.
        Self::done(
            to,
            if decided.done {
                t("reply.done_what").with("what", decided.what.titled()).into()
            } else {
                String::new()
            },
        )
    }

    pub(crate) fn workbook(name: &str, bytes: Result<Vec<u8>, export::Error>) -> PageResult {
        let bytes = bytes.map_err(|why| match why {
            export::Error::TermTooLarge { .. } => ServiceError::bad_request(why.to_string()),
            _ => ServiceError::fault(why),
        })?;
        let chunks = std::iter::once(Ok(bytes));
        Ok(Self::File(
            format!("{name}.xlsx"),
            Download::new(
                "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet",
                chunks,
            ),
        ))
    }
}

/// Prepends a byte order mark to a CSV file, without which Excel does not read it as UTF-8. Other files stay as they
/// are.
pub(crate) fn for_excel(mut file: Download) -> Download {
    const MARK: &[u8] = "\u{feff}".as_bytes();
    if file.media_type == CSV {
        file.chunks = Box::new(file.chunks.enumerate().map(|(index, chunk)| match chunk {
            Ok(first) if index == 0 && !first.starts_with(MARK) => Ok([MARK, &first].concat()),
            other => other,
        }));
    }
    file
}

pub(crate) fn render(template: &impl Template) -> Result<String, ServiceError> {
    template.render().map_err(ServiceError::fault)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_csv_gets_a_byte_order_mark_and_only_one() {
        let sent = |media_type, header: &'static str| {
            let file = Download::new(
                media_type,
                [header, "आशा"].into_iter().map(|text| Ok(text.into())),
            );
            String::from_utf8(for_excel(file).chunks.flat_map(Result::unwrap).collect()).unwrap()
        };
        assert_eq!(sent(CSV, "name\n"), "\u{feff}name\nआशा");
        assert_eq!(sent(CSV, "\u{feff}name\n"), "\u{feff}name\nआशा");
        assert_eq!(sent(ops_api::download::TEXT, "name\n"), "name\nआशा");
    }
}
