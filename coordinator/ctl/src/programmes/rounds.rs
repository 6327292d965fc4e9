//! `parikshactl round`: plans, moves, cancels and repeats rounds. Each command shows its preview, asks, and then waits until
//! the main server has changed the tests.

mod arguments;

use std::time::Duration;

use ops_api::{
    Operation,
    outline::programmes as wording,
    prepare::class_tests::ClassQuestions,
    programmes::planning::{
        CancelRound, GetPlanning, MoveRound, NewRepeat, NewRound, PlanRound, PlanRoundFromFile, RepeatRound,
        RoundAudience, RoundMove, RoundPlan,
    },
};
use papers::plural::counted;

pub(crate) use self::arguments::RoundCommand;
use self::arguments::{Confirming, PlanOptions, RepeatOptions, RoundOptions, Which};
use super::{marks, progress};
use crate::{
    client::Client,
    failure::Failure,
    outline,
    output::Output,
    prepare::{class_tests::create, papers::test_banks},
};

const POLL_EVERY: Duration = Duration::from_millis(200);

/// One command about a programme's round.
struct Run<'a> {
    client: &'a Client,
    output: &'a Output,
    programme: String,
    confirming: Confirming,
    /// What the command does, and that word's past participle.
    verb: (&'static str, &'static str),
}

pub(crate) async fn run(command: RoundCommand, client: &Client, output: &Output) -> Result<(), Failure> {
    let begin = |programme: &String, confirming, verb| Run {
        client,
        output,
        programme: programme.clone(),
        confirming,
        verb,
    };
    match command {
        RoundCommand::Plan(options) => {
            let run = begin(&options.programme, options.confirming, ("Plan", "planned"));
            run.plan(*options).await
        }
        RoundCommand::Move {
            which: Which { programme, round },
            districts,
            when,
            confirming,
        } => {
            let (days, slots) = (when.days, when.slots);
            let body = RoundMove {
                districts,
                days,
                slots,
            };
            let request = |confirmed| MoveRound {
                programme: programme.clone(),
                round: round.clone(),
                confirmed,
                body: body.clone(),
            };
            begin(&programme, confirming, ("Move", "moved"))
                .ask(request)
                .await
        }
        RoundCommand::Cancel {
            which: Which { programme, round },
            confirming,
        } => {
            let request = |confirmed| CancelRound {
                programme: programme.clone(),
                round: round.clone(),
                confirmed,
            };
            begin(&programme, confirming, ("Cancel", "cancelled"))
                .ask(request)
                .await
        }
        RoundCommand::Repeat(options) => {
            let run = begin(&options.which.programme, options.confirming, ("Plan", "planned"));
            run.repeat(&options).await
        }
        RoundCommand::List(options) => progress::list(options, client, output).await,
        RoundCommand::Show(options) => progress::show(options, client, output).await,
        RoundCommand::Slips(options) => progress::slips(options, client, output).await,
        RoundCommand::Link(options) => progress::link(options, client, output).await,
        RoundCommand::Marks(options) => marks::marks(options, client, output).await,
        RoundCommand::Questions(options) => marks::questions(options, client, output).await,
    }
}

fn new_round(options: &RoundOptions) -> Result<NewRound, Failure> {
    let audience = RoundAudience {
        districts: options.districts.clone(),
        trainers: options.trainers.clone(),
        batches: options.batches.clone(),
    };
    let bank = (!options.bank.is_empty()).then(|| ClassQuestions::Papers(options.bank.clone()));
    Ok(NewRound {
        title: options.title.clone().unwrap_or_default(),
        audience: (options.everybody || audience != RoundAudience::default()).then_some(audience),
        questions: bank.or(options.same_as.clone().map(ClassQuestions::SameAs)),
        draw: create::draw(options.blueprint.as_deref(), options.reuse)?,
        days: options.when.days.clone(),
        slots: options.when.slots.clone(),
        minutes: options.minutes,
        grace_minutes: options.grace,
        unsupervised: options.unsupervised,
        open_days: options.open_days,
    })
}

impl Run<'_> {
    async fn plan(&self, options: PlanOptions) -> Result<(), Failure> {
        let body = new_round(&options.round)?;
        let Some(mut file) = create::question_file(&options.file, &options.flags, options.new_bank)? else {
            let request = |confirmed| PlanRound {
                programme: self.programme.clone(),
                confirmed,
                body: body.clone(),
            };
            return self.ask(request).await;
        };
        let with_file = |file: &_| {
            PlanRoundFromFile::new(&self.programme, &body, file).map_err(|why| Failure::Other(why.0))
        };
        let Some(plan) = self.preview(with_file(&file)?).await? else {
            return Ok(());
        };
        if let Some(found) = &plan.bank {
            create::agree_to_bank(
                &mut file,
                found,
                (options.keep_key, self.confirming.yes),
                self.client,
                self.output,
            )?;
        }
        let request = PlanRoundFromFile {
            confirmed: true,
            ..with_file(&file)?
        };
        self.confirm(&plan, request).await
    }

    async fn repeat(&self, options: &RepeatOptions) -> Result<(), Failure> {
        let body = NewRepeat {
            absent: options.absent,
            below_percent: options.below,
            round: new_round(&options.round)?,
        };
        let request = |confirmed| RepeatRound {
            programme: self.programme.clone(),
            round: options.which.round.clone(),
            confirmed,
            body: body.clone(),
        };
        self.ask(request).await
    }

    async fn ask<O: Operation<Output = RoundPlan>>(
        &self,
        request: impl Fn(bool) -> O,
    ) -> Result<(), Failure> {
        match self.preview(request(false)).await? {
            Some(plan) => self.confirm(&plan, request(true)).await,
            None => Ok(()),
        }
    }

    /// Prints the preview. Returns `None` in a dry run.
    async fn preview(
        &self,
        request: impl Operation<Output = RoundPlan>,
    ) -> Result<Option<RoundPlan>, Failure> {
        let output = self.output;
        let plan = output
            .spin("checking the round", self.client.call(request))
            .await?;
        match &plan.bank {
            Some(found) => test_banks::report(found, output),
            None => output.list("look at these:", &plan.file_warnings),
        }
        if self.confirming.dry_run {
            outline::show(&plan, &wording::round(&plan), output)?;
        } else {
            outline::note(&wording::round(&plan), output);
        }
        if !plan.refusals.is_empty() {
            return Err(Failure::conflict(format!(
                "nothing was {}: {}",
                self.verb.1,
                plan.refusals.join(". ")
            )));
        }
        if self.confirming.dry_run {
            output.note("this was a dry run: nothing was changed");
            return Ok(None);
        }
        Ok(Some(plan))
    }

    async fn confirm(
        &self,
        plan: &RoundPlan,
        request: impl Operation<Output = RoundPlan>,
    ) -> Result<(), Failure> {
        let (output, (verb, done)) = (self.output, self.verb);
        if !(plan.is_done || self.confirming.yes || output.agreed(&format!("{verb} round {}?", plan.round))) {
            return Err(Failure::Other(format!("nothing was {done}")));
        }
        let already = if plan.is_done { " already" } else { "" };
        let plan = output
            .spin("storing the round", self.client.call(request))
            .await?;
        let problems = self.wait(&plan).await?;
        if !problems.is_empty() {
            return Err(Failure::conflict(format!(
                "round {} is {done}, but some of its tests are not; the main server keeps trying: {}",
                plan.round,
                problems.join(". ")
            )));
        }
        output.show(&plan, |plan| {
            format!("Round {} is {done}{already}: {}.", plan.round, size(plan))
        })
    }

    /// Waits until the main server has tried each test, and returns its problems. It goes on if this program is stopped.
    async fn wait(&self, plan: &RoundPlan) -> Result<Vec<String>, Failure> {
        let bar = self.output.bar(Some(plan.tests.into()), "tests");
        loop {
            let (programme, round) = (self.programme.clone(), plan.round.clone());
            let planning = self.client.call(GetPlanning { programme, round }).await?;
            if !planning.is_running {
                bar.finish_and_clear();
                return Ok(planning.problems);
            }
            bar.set_position(planning.done.into());
            tokio::time::sleep(POLL_EVERY).await;
        }
    }
}

fn size(plan: &RoundPlan) -> String {
    let (tests, people) = (
        counted(plan.tests, "test", "tests"),
        counted(plan.people, "person", "people"),
    );
    format!("{tests} for {people}")
}
