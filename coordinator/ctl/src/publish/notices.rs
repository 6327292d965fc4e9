//! `parikshactl notice` manages the board's public notices on the portals. A notice to candidates during an exam is a
//! change of their sitting instead (`sitting notice`).

use clap::Subcommand;
use ops_api::publish::portal::{ListNotices, NewNotice, PortalNoticeRow, PostNotice, RemoveNotice};

use crate::{
    client::Client,
    failure::Failure,
    output::{Output, printable, quoted},
    times,
};

#[derive(Debug, Subcommand)]
pub(crate) enum NoticeCommand {
    /// Posts a notice on the portals at once, as plain text in one language or several
    ///
    /// Anybody can read it without signing in. Each text has at most 2,000 characters.
    Post(Texts),
    /// Lists the notices on the portals, the newest first
    List,
    /// Takes a notice off the portals
    Remove {
        /// Its id, as `notice list` shows it
        id: i64,
    },
}

#[derive(Debug, clap::Args)]
#[group(required = true, multiple = true)]
pub(crate) struct Texts {
    /// In Marathi
    #[arg(long, value_name = "TEXT")]
    mr: Option<String>,
    /// In Hindi
    #[arg(long, value_name = "TEXT")]
    hi: Option<String>,
    /// In English
    #[arg(long, value_name = "TEXT")]
    en: Option<String>,
    /// In Urdu
    #[arg(long, value_name = "TEXT")]
    ur: Option<String>,
}

impl From<Texts> for NewNotice {
    fn from(Texts { mr, hi, en, ur }: Texts) -> Self {
        let given = [("mr", mr), ("hi", hi), ("en", en), ("ur", ur)].into_iter();
        let text = given.filter_map(|(language, text)| Some((language.to_owned(), text?)));
        Self { text: text.collect() }
    }
}

pub(crate) async fn run(command: NoticeCommand, client: &Client, output: &Output) -> Result<(), Failure> {
    match command {
        NoticeCommand::Post(texts) => {
            client.call(PostNotice { body: texts.into() }).await?;
            output.note("the notice is posted");
        }
        NoticeCommand::List => {}
        NoticeCommand::Remove { id } => {
            client.call(RemoveNotice { id }).await?;
            output.note("the notice is removed");
        }
    }
    output.show(&client.call(ListNotices {}).await?, |rows| notices(rows))
}

fn notices(rows: &[PortalNoticeRow]) -> String {
    if rows.is_empty() {
        return "the portals have no notice".to_owned();
    }
    let notice = |row: &PortalNoticeRow| {
        let mut lines = vec![format!("notice {}, {}", row.id, times::shown(row.id))];
        for (language, text) in &row.text {
            lines.push(format!("  {}:", printable(&papers::medium_names([language]))));
            lines.extend(quoted(text));
        }
        lines.join("\n")
    };
    rows.iter().map(notice).collect::<Vec<_>>().join("\n\n")
}

#[cfg(test)]
mod tests {
    use clap::Parser;

    use super::*;

    #[derive(Parser)]
    enum Line {
        Post(Texts),
    }

    #[test]
    fn a_notice_needs_a_text_and_is_listed_with_its_id_and_languages() {
        assert!(Line::try_parse_from(["notice", "post"]).is_err());
        let Line::Post(texts) = Line::parse_from(["notice", "post", "--mr", "निकाल", "--en", "One\nTwo"]);
        let text = NewNotice::from(texts).text;
        assert_eq!(
            notices(&[PortalNoticeRow { id: 1_000, text }]),
            "notice 1000, 01 Jan 1970 05:30:01 IST\n  English:\n  | One\n  | Two\n  Marathi:\n  | निकाल"
        );
    }
}
