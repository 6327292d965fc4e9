//! `drill`: simulated candidates sit a practice exam on the site's real nodes. During it, the link to the centre is cut
//! and this node is stopped. It prints a report of which steps passed. The nodes' side is in [`crate::peers::drill`].

mod class;

use std::{fmt::Write, time::Duration};

use anyhow::{Context, Result, anyhow, ensure};
use daemon::{stdout, telemetry::say};
use protocol::{
    feed::NodeEntry,
    hash::Hash,
    ids::SittingId,
    wire::{
        peer::{Drill, DrillStage},
        preparation::DrillOutcome,
    },
    zone::Zone,
};
use upkeep::{Package, within};

use self::class::Class;
use super::{
    Failure,
    operator_port::{CARE_MAX, NodeArgs},
};
use crate::{admin::Diagnostics, service::Report};

/// The timeout for a link to go down or to come back.
const CHANGES_WITHIN: Duration = Duration::from_mins(1);

/// The seconds after which systemd restarts the stopped node, in case this command is killed.
const STOPPED_SECONDS_MAX: u32 = 20;

/// The flags of `drill`.
#[derive(Debug, clap::Args)]
pub(super) struct Flags {
    #[command(flatten)]
    here: NodeArgs,
}

/// One line of the drill's report.
#[derive(Debug, serde::Serialize)]
struct Step {
    what: &'static str,
    /// `None` if the step could not be tried.
    passed: Option<bool>,
    said: String,
}

struct Run<'a> {
    here: &'a NodeArgs,
    drill: Drill,
    class: Class,
    nodes: Vec<NodeEntry>,
    /// Whether this is a one-PC installation, which skips the steps that need two nodes.
    is_only_pc: bool,
    steps: Vec<Step>,
}

pub(super) fn run(Flags { here }: &Flags) -> Result<(), Failure> {
    let diagnostics = here.diagnostics()?;
    let own = diagnostics.own.clone().context(
        "this exam server has not heard from the main server yet; `pariksha-node doctor` says why",
    )?;
    let drill = Drill {
        sitting: SittingId(rand::random_range(SittingId::FIRST_DRILL.0..u32::MAX)),
        // Open slightly in the past, because a peer's clock may be a moment behind.
        opens: diagnostics.now.plus_ms(-5_000),
        secret: Hash(rand::random()),
        stage: DrillStage::Sitting,
    };
    let absent: Vec<String> = here.ask("/drill", &drill, CARE_MAX)?;
    let others = diagnostics.others.iter().map(|(peer, _)| peer.clone());
    let others = others.filter(|peer| {
        !absent
            .iter()
            .any(|why| why.starts_with(&format!("{}: ", peer.name)))
    });
    let nodes: Vec<NodeEntry> = [own].into_iter().chain(others).collect();
    let mut run = Run {
        here,
        drill,
        class: Class::of(&drill, &nodes)?,
        nodes,
        is_only_pc: diagnostics.is_only_pc,
        steps: Vec::new(),
    };
    run.all(&absent);
    // If this request fails, the drill ends by itself after its time limit.
    let _ = run.go_to(DrillStage::Over);
    let outcome = run.outcome();
    if let Err(failure) = here.ask::<()>("/drill/outcome", &outcome, CARE_MAX) {
        say(format_args!(
            "The main server will not learn of this drill: {:#}",
            failure.error
        ));
    }
    let passed = outcome.failed.is_none();
    stdout::line(if here.json {
        serde_json::to_string_pretty(&serde_json::json!({ "passed": passed, "steps": run.steps }))?
    } else {
        sheet(&here.zone(), &diagnostics, &run, passed)?
    })?;
    if passed {
        Ok(())
    } else {
        Err(
            anyhow!("the drill has failed; `sudo pariksha-node doctor` on each exam server says what to do")
                .into(),
        )
    }
}

impl Run<'_> {
    fn all(&mut self, absent: &[String]) {
        if !self.step("Candidates sign in and begin", |run| run.class.begin()) {
            return;
        }
        if !self.is_only_pc {
            self.try_copies(absent);
        }
        self.step("The exam goes on without the line", Self::without_the_line);
        self.step("The main server gets them when it is back", |run| {
            run.go_to(DrillStage::Sitting)?;
            run.class.await_delivery()
        });
        if !self.is_only_pc {
            self.try_failover();
        }
        self.step("All hand in; the main server has every answer", |run| {
            run.class.await_delivery()?;
            run.class.hand_in()
        });
    }

    fn try_copies(&mut self, absent: &[String]) {
        self.step("Each answer is on two disks", |run| {
            ensure!(absent.is_empty(), "{}", absent.join("; "));
            ensure!(run.nodes.len() > 1, "there is no second exam server here");
            let (all, copied) = run.class.answer_some()?;
            ensure!(
                copied == all,
                "only {copied} of {all} answers were confirmed by both exam servers"
            );
            Ok(format!("{all} answers"))
        });
    }

    fn try_failover(&mut self) {
        let stopped = "The exam goes on without this exam server";
        let not_tried = match Package::NODE.may_be_changed("drill") {
            _ if self.nodes.len() < 2 => Some("no other exam server takes part".to_owned()),
            Ok(()) if Package::NODE.serves(&self.here.place.data) => None,
            Ok(()) | Err(_) => Some("it needs the package's service, and sudo".to_owned()),
        };
        if let Some(said) = not_tried {
            self.steps.push(Step {
                what: stopped,
                passed: None,
                said,
            });
        } else {
            self.step(stopped, Self::without_this_node);
            self.step("This exam server comes back", Self::back_again);
        }
    }

    fn outcome(&self) -> DrillOutcome {
        let failed = self.steps.iter().find(|step| step.passed == Some(false));
        let nodes = self.nodes.iter().map(|node| node.id).collect();
        let is_whole = self.steps.iter().all(|step| step.passed.is_some());
        DrillOutcome::new(self.drill.opens, nodes, failed.map(|step| step.what), is_whole)
    }

    fn step(&mut self, what: &'static str, step: impl FnOnce(&mut Self) -> Result<String>) -> bool {
        if !self.here.json {
            say(format_args!("{what} …"));
        }
        let outcome = step(self);
        let passed = outcome.is_ok();
        let said = outcome.unwrap_or_else(|error| format!("{error:#}"));
        self.steps.push(Step {
            what,
            passed: Some(passed),
            said,
        });
        passed
    }

    fn without_the_line(&mut self) -> Result<String> {
        self.go_to(DrillStage::LineCut)?;
        ensure!(
            self.shows(|status| status.wan.state == "cut"),
            "the exam server does not notice the cut"
        );
        let (all, _) = self.class.answer_some()?;
        let waiting = self.class.undelivered()?;
        ensure!(
            waiting >= all,
            "the line was not cut: only {waiting} of {all} answers waited"
        );
        Ok(format!("{all} answers waited at the exam servers"))
    }

    fn without_this_node(&mut self) -> Result<String> {
        Package::NODE.stop_for(STOPPED_SECONDS_MAX)?;
        let (all, _) = self.class.answer_some()?;
        Ok(format!("{all} answers at {}", self.nodes[1].name))
    }

    fn back_again(&mut self) -> Result<String> {
        Package::NODE.systemctl("start")?;
        ensure!(
            self.shows(|status| status.ready && status.durability == "district"),
            "it is not ready with the other exam server"
        );
        self.go_to(DrillStage::Sitting)?;
        Ok("it has the other exam server again".to_owned())
    }

    fn go_to(&self, stage: DrillStage) -> Result<Vec<String>> {
        self.here
            .ask("/drill", &Drill { stage, ..self.drill }, CARE_MAX)
            .map_err(|failure| failure.error)
    }

    fn shows(&self, is_so: impl Fn(&Report) -> bool) -> bool {
        within(CHANGES_WITHIN, || {
            self.here.status().is_ok_and(|status| is_so(&status))
        })
    }
}

fn sheet(zone: &Zone, diagnostics: &Diagnostics, run: &Run<'_>, passed: bool) -> Result<String> {
    let names: Vec<&str> = run.nodes.iter().map(|node| node.name.as_str()).collect();
    let mut sheet = format!(
        "\nPariksha {}: drill at {}, {}\n\n",
        env!("CARGO_PKG_VERSION"),
        names.join(" and "),
        zone.format(diagnostics.now, "%-d %B %Y, %H:%M")
    );
    for Step { what, passed, said } in &run.steps {
        let verdict = passed.map_or("not tried", |passed| if passed { "passed" } else { "FAILED" });
        writeln!(sheet, "{verdict:11}{what:46} {said}")?;
    }
    let end = match (passed, run.steps.iter().all(|step| step.passed.is_some())) {
        (true, true) => "The drill has passed.",
        (true, false) => "The drill has passed, as far as it could be tried.",
        (false, _) => "The drill has FAILED.",
    };
    Ok(format!("{sheet}\n{end}"))
}
