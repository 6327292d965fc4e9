//! One PC after another is lost during an exam, while the backup's drive is pulled, stopped and named, and lost PCs are
//! switched on again. No restore may go back without saying so. Once the old disks are imported, each candidate's last
//! acknowledged answer must count, or be offered to the officer.

mod class;
mod closing;
mod model;
mod plan;
mod seen;

use std::path::{Path, PathBuf};

use anyhow::{Context, Result, ensure};
use rand::{RngExt, SeedableRng, rngs::StdRng, seq::IndexedRandom};
use tests::{
    backup::{self, Drive},
    cluster::until,
    disk::Keep,
    one_pc::{College, Pc},
};

use self::{
    class::Class,
    model::Model,
    plan::Step,
    seen::{Case, Seen},
};
use crate::campaign;

/// The fields are dropped in this order: no process may use the folder or the drive when they go.
struct Story<'a> {
    /// All PCs so far. The last one is in use, unless it has just been lost.
    pcs: Vec<Pc>,
    college: College,
    drive: Drive,
    class: Class,
    model: Model,
    random: &'a mut StdRng,
    seen: &'a mut Seen,
}

/// Waits until the PC's main server has all that its exam server has acknowledged.
async fn until_delivered(pc: &Pc) -> Result<()> {
    until("all answers are delivered", async || {
        let log = pc.node_status().await?["log"].take();
        ensure!(
            log["head"].is_number() && log["delivered"] == log["head"],
            "{log}"
        );
        Ok(())
    })
    .await
}

impl<'a> Story<'a> {
    async fn begin(random: &'a mut StdRng, seen: &'a mut Seen) -> Result<Self> {
        let (drive, mut college) = (Drive::mount()?, College::new()?);
        let mut pc = college.new_pc()?;
        pc.serve(&[]).await?;
        let mut class = Class::prepare(&pc).await?;
        class.sit_down(&pc, &[]).await?;
        let model = Model::new(class.answer_most(random).await?);
        Ok(Self {
            pcs: vec![pc],
            college,
            drive,
            class,
            model,
            random,
            seen,
        })
    }

    async fn take(&mut self, step: Step) -> Result<()> {
        let last = self.pcs.len() - 1;
        match step {
            Step::Answer => self.model.add_answers(self.class.answer(self.random).await?),
            Step::HandIn => self
                .model
                .add_hand_in(self.class.one_hands_in(self.random).await?),
            Step::Confirm if self.model.is_named() => self.confirm(last).await?,
            Step::Confirm | Step::Name => self.name().await?,
            Step::Pull => {
                let keep = Keep::Sectors(self.random.random_range(0..=100));
                self.drive.disk.pull(keep, self.random);
                self.model.pull();
            }
            Step::Plug => self.plug(),
            Step::Stop => {
                let data = self.pcs[last].data.join("coordinator");
                backup::coordinator(&format!("backup --stop --data {}", data.display())).await?;
                self.model.stop();
            }
            Step::Lose => self.cut_power(last)?,
            Step::StartEarlier | Step::StartLatest => {
                let source = self.model.source();
                let mut named = self.model.named_pcs();
                named.retain(|pc| (*pc == source) == (step == Step::StartLatest));
                if let Some(&pc) = named.choose(self.random) {
                    self.pcs[pc].serve(&[]).await?;
                    self.confirm(pc).await?;
                    if pc < source {
                        let alarm = "a restore has replaced this main server";
                        backup::until_alarm(&self.pcs[pc].board(), alarm).await?;
                    }
                    self.cut_power(pc)?;
                }
            }
            Step::Restore => self.restore().await?,
        }
        Ok(())
    }

    fn plug(&mut self) {
        self.drive.disk.plug_in();
        self.model.plug();
    }

    /// Waits until the status of a running PC says that its backup has everything.
    async fn confirm(&mut self, pc: usize) -> Result<()> {
        self.plug();
        until_delivered(&self.pcs[pc]).await?;
        backup::flush(&self.pcs[pc].board(), class::DISTRICT).await?;
        self.model.confirm(pc, &self.drive.series()?);
        Ok(())
    }

    async fn name(&mut self) -> Result<()> {
        self.plug();
        let pc = &self.pcs[self.pcs.len() - 1];
        until_delivered(pc).await?;
        // A refused command is an entry too. With it, a new folder on the drive goes further than any earlier one.
        pc.board()
            .ctl_output(&["district", "add", &class::DISTRICT.to_uppercase()])
            .await?;
        let said = self.drive.follow(&pc.data.join("coordinator")).await?;
        ensure!(said.contains("has everything"), "{said}");
        self.model.name(&self.drive.series()?);
        Ok(())
    }

    fn cut_power(&mut self, pc: usize) -> Result<()> {
        self.pcs[pc].cut_power()?;
        let keep = Keep::Sectors(self.random.random_range(0..=100));
        self.drive.disk.cut_power(keep, self.random);
        self.model.end_writing(pc);
        Ok(())
    }

    /// Restores on a new PC, follows the advice if that is refused, and lets the class go on there.
    async fn restore(&mut self) -> Result<()> {
        self.plug();
        let _strangers = futures::future::try_join_all(self.pcs.iter().map(Pc::give_address_away)).await?;
        let (mut pc, key) = (self.college.new_pc()?, self.pcs[0].data.join("cluster.key"));
        let mut from = async |folder: PathBuf| {
            let [restore, with] = ["--restore", "--cluster-key"].map(Path::new);
            pc.serve(&[restore, &folder, with, &key]).await
        };
        let said = match from(self.drive.path().into()).await {
            Ok(said) => {
                self.model.check_needs_no_choice(&said)?;
                said
            }
            Err(refusal) => from(self.model.check_refusal(&format!("{refusal:#}"), self.seen)?).await?,
        };
        let answers = self.model.check_restore(&said, self.seen)?;
        let hand_ins = self.class.sit_down(&pc, &answers).await?;
        self.model.begin_pc(answers, hand_ins, self.seen)?;
        self.pcs.push(pc);
        Ok(())
    }

    async fn end(mut self) -> Result<()> {
        self.class.all_hand_in().await?;
        let (pc, lost) = self.pcs.split_last().context("there is a PC")?;
        until_delivered(pc).await?;
        closing::import(pc, lost, self.seen).await?;
        closing::judge(&pc.board(), &self.class, self.seen).await?;
        self.seen.note(Case::Story);
        Ok(())
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_restore_goes_back_unsaid_and_each_last_answer_can_count() -> Result<()> {
    let (name, runs) = ("losses", campaign::runs(1, 12));
    let (mut random, mut seen) = (StdRng::seed_from_u64(campaign::seed(name)), Seen::default());
    for run in 0..runs {
        let steps = plan::draw(if run == 0 { 0 } else { 4 }, &mut random);
        println!("story {run}: {steps:?}");
        let mut story = Box::pin(Story::begin(&mut random, &mut seen)).await?;
        for (index, step) in steps.into_iter().enumerate() {
            let taken = Box::pin(story.take(step)).await;
            taken.with_context(|| format!("story {run}, step {index}: {step:?}"))?;
        }
        let ended = Box::pin(story.end()).await;
        ended.with_context(|| format!("the end of story {run}"))?;
    }
    println!("{name}: {seen:?}");
    seen.check_is_complete()
}
