//! `parikshactl sitting`: create, list, and take back what a restored centre lacks.

use ops_api::{
    CreateSitting, SittingRow,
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
            let row = client.call(PlanSitting { body: request }).await?;
            if row.candidates == 0 {
                output.note(&nobody(&row));
            }
            output.show(&row, |row| sittings(std::slice::from_ref(row)))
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
                row.paper.clone(),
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
