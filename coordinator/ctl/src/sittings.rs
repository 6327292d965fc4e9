//! `parikshactl sitting`: create, list, and take back what a restored centre lacks.

use ops_api::{
    CreateSitting, PlanWarning, SittingRow,
    operations::sittings::{ListLostSittings, ListSittings, PlanSitting, TakeBackSitting},
};
use protocol::ids::SittingId;

use super::{
    arguments::SittingCommand,
    client::Client,
    failure::Failure,
    output::{Output, table},
    times,
};

const MS_PER_MINUTE: u32 = 60_000;

pub(super) async fn run(command: SittingCommand, client: &Client, output: &Output) -> Result<(), Failure> {
    match command {
        SittingCommand::Create {
            paper,
            title,
            opens,
            closes,
            duration,
            districts,
            batch,
            node_min,
            node_max,
        } => {
            let opens = opens.resolve_ms(times::now_ms());
            let closes = closes.resolve_ms(opens);
            if closes <= opens {
                return Err(Failure::Usage("the sitting would close before it opens".into()));
            }
            let request = CreateSitting {
                paper,
                title,
                opens,
                closes,
                duration_ms: duration,
                districts,
                batch,
                node_min,
                node_max,
            };
            let planned = client.call(PlanSitting { body: request }).await?;
            let row = &planned.sitting;
            output.show(&planned, |_| sittings(std::slice::from_ref(row)))?;
            if row.candidates == 0 {
                output.note(&nobody(row));
            }
            for warning in &planned.warnings {
                output.warn(&describe(warning, row));
            }
            Ok(())
        }
        SittingCommand::List => {
            let rows = client.call(ListSittings {}).await?;
            output.show(&rows, |rows| sittings(rows))
        }
        SittingCommand::Lost => {
            let rows = client.call(ListLostSittings {}).await?;
            if rows.is_empty() {
                output.note("no sitting was lost, as far as the nodes that are connected know");
            }
            output.show(&rows, |rows| sittings(rows))
        }
        SittingCommand::TakeBack { sitting } => {
            let row = client
                .call(TakeBackSitting {
                    sitting: SittingId(sitting),
                })
                .await?;
            output.show(&row, |row| sittings(std::slice::from_ref(row)))
        }
    }
}

fn describe(warning: &PlanWarning, row: &SittingRow) -> String {
    match warning {
        PlanWarning::ShortWindow => format!(
            "the exam lasts {}, but the sitting closes {} after it opens: nobody gets the full time",
            times::length(row.duration_ms.into()),
            times::length(row.closes - row.opens)
        ),
        PlanWarning::OpensInPast => format!("the sitting is open already, since {}", times::shown(row.opens)),
        PlanWarning::ClosesInPast => format!(
            "the sitting closed on {}, so nobody can sit it; plan another with the right date",
            times::shown(row.closes)
        ),
        PlanWarning::NoNode { districts } => format!(
            "no node has joined in {}, so nobody can sit there yet; invite one with parikshactl node invite",
            districts.join(", ")
        ),
        PlanWarning::Unknown => "the centre has a warning that needs a newer parikshactl".to_owned(),
    }
}

/// What to say of a sitting that no candidate may sit.
fn nobody(row: &SittingRow) -> String {
    let of = match row.batch.as_str() {
        "" => String::new(),
        batch => format!(" of batch `{batch}` (capitals matter)"),
    };
    format!(
        "no candidate{of} is registered in {} yet: nobody can sit this",
        row.districts.join(", ")
    )
}

fn sittings(rows: &[SittingRow]) -> String {
    table(
        &[
            "id",
            "title",
            "paper",
            "opens",
            "closes",
            "minutes",
            "districts",
            "batch",
            "candidates",
        ],
        rows.iter().map(|row| {
            vec![
                row.id.to_string(),
                row.title.clone(),
                if row.withdrawn {
                    format!("{} (withdrawn)", row.paper)
                } else {
                    row.paper.clone()
                },
                times::shown(row.opens),
                times::shown(row.closes),
                (row.duration_ms / MS_PER_MINUTE).to_string(),
                row.districts.join(", "),
                row.batch.clone(),
                row.candidates.to_string(),
            ]
        }),
    )
}
