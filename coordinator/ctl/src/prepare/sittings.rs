//! `parikshactl sitting` plans, lists, shows and changes sittings. It also recovers sittings that were lost when the
//! centre was restored from a backup.

mod change;
mod resit;
pub(crate) mod venues;
pub(crate) mod view;
pub(crate) mod warnings;

use clap::Subcommand;
use ops_api::{
    CreateSitting, PlannedSitting,
    exam_day::amendments::{GetSitting, ListCodes},
    prepare::sittings::{
        ListLostSittings, ListSittings, PlanSitting, Replan, ReplanSitting, TakeBackSitting,
    },
};
use protocol::ids::SittingId;

pub(crate) use self::change::next_steps;
use crate::{
    client::Client,
    exam_day::write_off,
    failure::Failure,
    mark::{analysis, reconciliation, records},
    output::Output,
    times,
};

#[derive(Debug, Subcommand)]
pub(crate) enum SittingCommand {
    /// Plans a sitting
    Create(Plan),
    /// Gives a sitting another title or other times, until its paper is released or scheduled; it keeps its candidates and seats
    Replan(NewPlan),
    /// Lists the sittings
    List,
    /// Shows a sitting by district, with its changes, whom its notices reached, and who has not delivered
    Show {
        /// Its number, as `sitting list` shows it
        sitting: SittingId,
    },
    /// Moves a sitting, starts it late, gives more time, changes its paper or cancels it; a second officer approves
    ///
    /// Without --districts or --venue, the change is for everybody. Lengths are totals, up to 12 hours: after 15m, write 25m for 10 more.
    /// A late start does not give back time that was lost during an attempt; --more-time does.
    ///
    /// More time, a late start and a cancellation cannot be undone. --dry-run shows them first.
    Change(change::ChangeOptions),
    /// Shows a message to everybody who sits, until the end; a second officer approves
    ///
    /// This cannot be undone. --dry-run checks it first.
    Notice(change::NoticeOptions),
    /// Lists the codes to read out by telephone to districts and exam centres without a line
    Codes {
        /// Its number, as `sitting list` shows it
        sitting: SittingId,
        /// Only where an exam server is cut off
        #[arg(long)]
        cut_off: bool,
    },
    /// Plans a resit, which counts instead of its candidates' first attempt; a second officer approves
    ///
    /// This cannot be undone. --dry-run checks it first.
    Resit(resit::ResitOptions),
    /// Stops waiting for the answers of an exam centre whose disks are lost; a second officer approves
    ///
    /// This cannot be undone. --dry-run checks it first.
    WriteOff(write_off::WriteOffOptions),
    /// Writes every answer, event and marker's mark of a sitting as tables
    ///
    /// The table `events` has each answer with its time, also those that were changed later. It is refused until the exam is
    /// closed. `exam results` has the results.
    ///
    /// A sitting with scores that version 0.8.0 or an earlier one stored also gets `results`, `responses` and manifest.json.
    Export(records::ExportOptions),
    /// Shows how hard each question of a closed sitting was, and whether it told strong candidates from weak
    ///
    /// The terminal and a workbook get a summary. JSON has every answer's count, also by district.
    Analyse(analysis::AnalysisOptions),
    /// Checks that every candidate and every confirmed answer is accounted for
    ///
    /// The report must end with `balances`. Otherwise it lists the differences by candidate, and the exit code is 6.
    Reconcile {
        /// The sitting's number
        sitting: SittingId,
    },
    /// Lists the sittings and changes that exam servers have and the main server has lost: it was restored from an older backup
    Lost,
    /// Plans a lost sitting again, as it was, and restores its lost changes
    TakeBack {
        /// Its number, as `sitting lost` shows it
        sitting: SittingId,
    },
}

#[derive(Debug, clap::Args)]
pub(crate) struct Plan {
    /// The paper's version, e.g. 1v1
    #[arg(long)]
    paper: String,
    /// What people call it
    #[arg(long)]
    title: String,
    /// From when attempts may start: now, +30m, 09:00 (today), or 2027-01-31T09:00
    #[arg(long, value_parser = times::moment)]
    opens: times::Moment,
    /// Until when: +2h (after the opening), 11:00 (that day), or 2027-01-31T11:00
    #[arg(long, value_parser = times::moment)]
    closes: times::Moment,
    /// How long an attempt lasts, e.g. 60m
    #[arg(long, value_parser = times::duration_ms)]
    duration: u32,
    /// Only these districts, by name or number: mumbai,pune [default: all]
    #[arg(long, alias = "district", value_delimiter = ',')]
    districts: Vec<String>,
    /// The exam whose candidates sit it
    #[arg(long)]
    exam: String,
    /// The newest version of the exam server's program that may serve it
    #[arg(long, value_name = "VERSION", default_value = "")]
    node_max: String,

    /// A second paper, delivered sealed in case the first leaks; it takes the next sitting number
    #[arg(long, value_name = "PAPER")]
    reserve: Option<String>,
}

#[derive(Debug, clap::Args)]
#[command(group(clap::ArgGroup::new("change").required(true).multiple(true)))]
pub(crate) struct NewPlan {
    /// Its number, as `sitting list` shows it
    sitting: SittingId,
    /// What people call it
    #[arg(long, group = "change")]
    title: Option<String>,
    /// From when attempts may start: 14:30 (on the day that is planned), now, +30m (from now), or 2027-01-31T09:00
    #[arg(long, group = "change", value_parser = times::moment)]
    opens: Option<times::Moment>,
    /// Until when: +2h (after the opening), 11:00 (that day), or date and time [default: as long after opening as
    /// before]
    #[arg(long, group = "change", value_parser = times::moment)]
    closes: Option<times::Moment>,
    /// How long an attempt lasts, e.g. 60m
    #[arg(long, group = "change", value_parser = times::duration_ms)]
    duration: Option<u32>,
    /// Only show the new plan and its warnings
    #[arg(long)]
    dry_run: bool,
}

pub(crate) async fn run(command: SittingCommand, client: &Client, output: &Output) -> Result<(), Failure> {
    match command {
        SittingCommand::Create(plan) => create(plan, client, output).await,
        SittingCommand::Replan(plan) => replan(plan, client, output).await,
        SittingCommand::List => output.show(&client.call(ListSittings { recent: false }).await?, |rows| {
            view::list(rows)
        }),
        SittingCommand::Show { sitting } => output.show(
            &output
                .spin("counting", client.call(GetSitting { sitting }))
                .await?,
            view::detail,
        ),
        SittingCommand::Change(options) => change::change(options, client, output).await,
        SittingCommand::Notice(options) => change::notice(options, client, output).await,
        SittingCommand::Codes { sitting, cut_off } => output.show(
            &client
                .call(ListCodes {
                    sitting,
                    cut_off: cut_off.then_some(true),
                })
                .await?,
            |codes| {
                if cut_off && codes.is_empty() {
                    return "no district or exam centre that is cut off has a telephone code".into();
                }
                view::codes(codes)
            },
        ),
        SittingCommand::Resit(options) => resit::run(options, client, output).await,
        SittingCommand::WriteOff(options) => write_off::run(options, client, output).await,
        SittingCommand::Export(options) => records::run(&options, client, output).await,
        SittingCommand::Analyse(options) => analysis::run(&options, client, output).await,
        SittingCommand::Reconcile { sitting } => reconciliation::run(sitting, client, output).await,
        SittingCommand::Lost => {
            let rows = client.call(ListLostSittings {}).await?;
            if rows.is_empty() {
                output.note("no sitting was lost, as far as the exam servers that are connected know");
            }
            output.show(&rows, |rows| view::list(rows))
        }
        SittingCommand::TakeBack { sitting } => output
            .show(&client.call(TakeBackSitting { sitting }).await?, |row| {
                view::list(std::slice::from_ref(row))
            }),
    }
}

async fn create(plan: Plan, client: &Client, output: &Output) -> Result<(), Failure> {
    let zone = client.zone().await?;
    let opens = plan.opens.resolve_ms(&zone, times::now_ms())?;
    let closes = plan.closes.resolve_ms(&zone, opens)?;
    if closes <= opens {
        return Err(Failure::Usage("the sitting would close before it opens".into()));
    }
    let body = CreateSitting {
        paper: plan.paper,
        title: plan.title,
        opens,
        closes,
        duration_ms: plan.duration,
        districts: if plan.districts.is_empty() {
            vec!["all".to_owned()]
        } else {
            plan.districts
        },
        exam: Some(plan.exam),
        batch: String::new(),
        node_max: plan.node_max,
        reserve: plan.reserve.clone(),
    };
    let planned = client.call(PlanSitting { body }).await?;
    let row = &planned.sitting;
    output.show(&planned, |_| view::list(std::slice::from_ref(row)))?;
    if let Some(reserve) = plan.reserve {
        output.note(&format!("the reserve is sitting {}. Nobody sees it until: parikshactl sitting change {} --paper {reserve}", row.id + 1, row.id));
    }
    warn(&planned, output);
    Ok(())
}

async fn replan(plan: NewPlan, client: &Client, output: &Output) -> Result<(), Failure> {
    let rows = client.call(ListSittings { recent: false }).await?;
    // The default of 0 is harmless, because the centre refuses an unknown sitting.
    let planned_opens = rows
        .iter()
        .find(|row| row.id == plan.sitting.0)
        .map_or(0, |row| row.opens);
    let zone = client.zone().await?;
    let opens = plan.opens.map(|moment| match moment {
        times::Moment::OfDay(_) => moment.resolve_ms(&zone, planned_opens),
        _ => moment.resolve_ms(&zone, times::now_ms()),
    });
    let opens = opens.transpose()?;
    let closes = plan
        .closes
        .map(|moment| moment.resolve_ms(&zone, opens.unwrap_or(planned_opens)));
    let closes = closes.transpose()?;
    let body = Replan {
        title: plan.title,
        opens,
        closes,
        duration_ms: plan.duration,
        dry_run: plan.dry_run,
    };
    let planned = client
        .call(ReplanSitting {
            sitting: plan.sitting,
            body,
        })
        .await?;
    output.show(&planned, |planned| {
        view::list(std::slice::from_ref(&planned.sitting))
    })?;
    warn(&planned, output);
    if plan.dry_run {
        output.note("this was a dry run: the sitting stays as it was");
    }
    Ok(())
}

fn warn(PlannedSitting { sitting, warnings }: &PlannedSitting, output: &Output) {
    if let Some(exam) = sitting.exam.as_ref().filter(|_| sitting.candidates == 0) {
        output.note(&format!(
            "no candidate of {exam} has this sitting yet; parikshactl exam show {exam} says what comes next"
        ));
    }
    for warning in warnings {
        output.warn(&warnings::describe(warning, sitting));
    }
}
