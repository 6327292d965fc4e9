//! The exam day with a pair of nodes at each venue. A few pairs are real processes; the others are simulated, over real links.

mod fleet;
mod layout;

use std::time::Duration;

use anyhow::{Context, Result, ensure};
use local::demo::plan::COORDINATORS;
use protocol::hash::Hash;
use serde_json::Value;
use tests::{crowd, process};
use tokio::time::{Instant, sleep, sleep_until};

pub(super) use self::layout::introduction;
use self::{
    fleet::{Fleet, Invited, RealNodes},
    layout::{Layout, REAL_VENUES},
};
use super::{Run, plan};
use crate::{
    centre::Centre,
    model::{EXAM, OTHER_EXAM},
    pacer::Live,
    real_district,
    report::{
        ALL_RESTARTED, BACKLOG_MS, CHANGE_TO_ALL, IDLE_PERCENT, LEADER_KILLED, LIVE_RATE, LIVE_RATE_AIM,
        Metrics, PAGE_MS, RELEASE_TO_ALL, RELEASE_WITH_FETCH_MS, WAIT_WITH_FETCH_MS, WAIT_WITHOUT_FETCH_MS,
        figures,
    },
};

/// Each page is asked for so often, with this pause: a little longer than that of an open page.
const PAGE_LOOKS: usize = 3;
const PAGE_PAUSE: Duration = Duration::from_millis(1_600);
/// After this pause the centre has no overview to give, so a request waits for the whole computation.
const OVERVIEW_EXPIRES: Duration = Duration::from_secs(4);

/// Answers in a second of the real test, on average.
const REAL_RATE: u32 = 5_500;

/// Enough to see whether answers wait behind a paper.
const BESIDE_PAPER_RATE: u32 = 500;

/// Time for every node to hear that the answers begin.
const LIVE_LEAD: Duration = Duration::from_millis(1_500);

impl Run<'_> {
    pub(super) async fn day_at_venues(&mut self) -> Result<()> {
        let Self { centre, model, .. } = *self;
        let layout = Layout::of(model);
        layout.import(centre).await?;
        let sign_ins = self
            .register(layout.applicants_csv()?, layout.real_candidates())
            .await?;
        let invited = self.step("invite", Invited::all(centre, layout), async |all| {
            Ok(figures([("nodes", all.count())]))
        });
        let invited = invited.await?.context("no node can join without an invitation")?;
        let joined = self.step("join", invited.join(centre), async |_| Ok(Metrics::new()));
        let real = joined.await?.context("nobody can sit without nodes")?;
        let sitting = plan(centre, EXAM).await?;
        let fleet = Fleet::start(centre, layout, &invited, sitting)?;
        self.plain_step("link", fleet.until_linked()).await?;
        self.idle(layout).await?;

        let (paper, id) = (sitting.paper.to_string(), sitting.id.to_string());
        self.plain_step(RELEASE_TO_ALL, async {
            centre.ctl(&["paper", "release", &paper]).await?;
            fleet.until(|progress| progress.released.len()).await
        })
        .await?;
        // Nobody has previewed it, so the command waits for the preview too.
        self.plain_step(CHANGE_TO_ALL, async {
            centre
                .ctl(&["sitting", "change", &id, "--more-time", "1m"])
                .await?;
            fleet.until(|progress| progress.amended.len()).await
        })
        .await?;
        self.restarts(&fleet).await?;

        let sit = sit_at_real_nodes(centre, layout, &real, sitting.id, &sign_ins);
        self.plain_step("real venues", sit).await?;
        self.measured_step("begin", begin(layout, &fleet)).await?;
        self.measured_step("live", live(centre, layout, &fleet, sitting.id))
            .await?;
        self.measured_step("live at the aim", live_at_the_aim(layout, &fleet))
            .await?;
        self.large_paper(layout, &fleet).await?;
        let acknowledged = fleet.progress().answers + model.answers(layout.real_candidates());
        let has_all =
            async || Ok(centre.logs(2).await?.iter().map(|log| log.answered).sum::<u64>() >= acknowledged);
        tokio::time::timeout(crate::meter::step_limit(model), centre.wait_for(2, has_all))
            .await
            .unwrap_or(Ok(()))?;
        self.cancel_and_close(&id).await?;
        self.oracle(acknowledged).await
    }

    /// One node of each venue fetches a paper of the greatest size, all at once. Meanwhile it is released, and a few candidates answer.
    async fn large_paper(&mut self, layout: Layout, fleet: &Fleet) -> Result<()> {
        let centre = self.centre;
        let without = self.step("without fetch", few_answers(layout, fleet), async |ms| {
            Ok(figures([(WAIT_WITHOUT_FETCH_MS, *ms)]))
        });
        let without = without
            .await?
            .context("the fetch has nothing to be compared with")?;
        let planned = self.step(
            "large paper",
            plan_large_paper(centre, layout, fleet),
            async |(_, bytes, _)| Ok(figures([("paper_bytes", u64::from(*bytes))])),
        );
        let (paper, bytes, hash) = planned.await?.context("there is no paper to fetch")?;
        let (fetches, begun) = (fleet.fetch(hash), Instant::now());
        let release = async {
            let asked = Instant::now();
            centre.ctl(&["paper", "release", &paper]).await?;
            fleet.until(|progress| progress.released.len()).await?;
            anyhow::Ok(asked.elapsed().as_millis() as u64)
        };
        self.measured_step("with fetch", async {
            let (released, with) = tokio::try_join!(release, few_answers(layout, fleet))?;
            Ok(figures([
                (RELEASE_WITH_FETCH_MS, released),
                (WAIT_WITH_FETCH_MS, with),
                (WAIT_WITHOUT_FETCH_MS, without),
            ]))
        })
        .await?;
        self.measured_step("rest of fetch", async {
            let lengths = fetches.join_all().await;
            ensure!(lengths.iter().all(|length| *length == u64::from(bytes)));
            Ok(figures([(
                "fetched_milliseconds",
                begun.elapsed().as_millis() as u64,
            )]))
        })
        .await
    }

    /// The oracle can read the frames only after the closing, and the sitting would run for hours.
    async fn cancel_and_close(&mut self, sitting: &str) -> Result<()> {
        let centre = self.centre;
        let cancel = format!("sitting change {sitting} --cancel --districts all --reason Over");
        self.plain_step("cancel and close", async {
            centre.ctl(&cancel.split(' ').collect::<Vec<_>>()).await?;
            centre.ctl(&["exam", "close", EXAM]).await.map(drop)
        })
        .await
    }

    async fn plain_step(&mut self, name: &str, work: impl Future<Output = Result<()>>) -> Result<()> {
        self.step(name, work, async |()| Ok(Metrics::new()))
            .await
            .map(drop)
    }

    /// A step whose work gives its figures.
    async fn measured_step(&mut self, name: &str, work: impl Future<Output = Result<Metrics>>) -> Result<()> {
        self.step(name, work, async |figures| Ok(figures.clone()))
            .await
            .map(drop)
    }

    /// What the links cost while nobody answers.
    async fn idle(&mut self, layout: Layout) -> Result<()> {
        let cluster = &self.centre.cluster;
        // The first heads are noted meanwhile.
        sleep(layout.period()).await;
        let pids = cluster.process_ids().await?;
        let seconds = || -> Result<Vec<f64>> {
            let names = cluster.plan.coordinators().into_iter().map(|one| one.name);
            names.map(|name| process::cpu_seconds(pids[&name])).collect()
        };
        let idle = async {
            let before = seconds()?;
            sleep(layout.period()).await;
            let used = seconds()?
                .into_iter()
                .zip(before)
                .map(|(after, before)| after - before);
            Ok((100.0 * used.fold(0.0, f64::max) / layout.period().as_secs_f64()).round() as u64)
        };
        self.step("idle", idle, async |percent| {
            Ok(figures([(IDLE_PERCENT, *percent)]))
        })
        .await?;
        Ok(())
    }

    /// A step ends when every node has the whole feed again, on a link that has outlived the failure.
    async fn restarts(&mut self, fleet: &Fleet) -> Result<()> {
        let cluster = &self.centre.cluster;
        let leader = cluster.leader().await?;
        cluster.kill(&leader).await?;
        self.plain_step(LEADER_KILLED, fleet.until_linked_without_the_dead())
            .await?;
        for coordinator in cluster
            .plan
            .coordinators()
            .into_iter()
            .filter(|one| one.name != leader)
        {
            cluster.kill(&coordinator.name).await?;
        }
        let killed = Instant::now();
        self.plain_step(ALL_RESTARTED, async {
            for index in 1..=COORDINATORS {
                cluster.start_again(&cluster.plan.coordinator(index).name).await?;
            }
            fleet
                .until(|progress| progress.linked.values().filter(|since| **since > killed).count())
                .await
        })
        .await
    }
}

async fn sit_at_real_nodes(
    centre: &Centre,
    layout: Layout,
    real: &RealNodes,
    sitting: protocol::ids::SittingId,
    sign_ins: &[crowd::SignIn],
) -> Result<()> {
    for venue in 0..REAL_VENUES {
        let (candidates, nodes) = (layout.candidates(venue), real.of(venue));
        let first = layout.model.candidate(candidates.start).id();
        let first = sign_ins
            .iter()
            .find(|one| one.candidate == first)
            .context("a code")?;
        for node in nodes {
            crowd::until_startable_at(&format!("http://{}", node.plain), first, sitting).await?;
        }
        let addresses: Vec<_> = nodes.iter().map(|node| node.https).collect();
        real_district::sit(centre, (layout.model, candidates), sitting, sign_ins, &addresses).await?;
    }
    Ok(())
}

/// Lets each simulated node's candidates answer at this rate, from a moment on that it returns.
fn answer(fleet: &Fleet, length: Duration, answers_per_second: f64) -> Instant {
    let from = Instant::now() + LIVE_LEAD;
    fleet.answer(Live {
        from,
        until: from + length,
        answers_per_second,
    });
    from
}

/// The answers that the centre acknowledges in a second, and the longest wait for that, in the last three quarters of a period.
async fn watch(fleet: &Fleet, from: Instant, period: Duration, name: &str) -> Metrics {
    sleep_until(from + period / 4).await;
    let (before, measured_from) = (fleet.progress().answers, Instant::now());
    fleet.forget_waits();
    sleep_until(from + period).await;
    let progress = fleet.progress();
    let rate = (progress.answers - before) as f64 / measured_from.elapsed().as_secs_f64();
    figures([
        (name, rate as u64),
        (
            "longest_wait_milliseconds",
            progress.longest_wait.as_millis() as u64,
        ),
    ])
}

/// Lets each simulated node's candidates act at this rate, until all is delivered. Gives the longest wait for the centre.
async fn longest_wait_ms(fleet: &Fleet, length: Duration, actions_per_second: f64) -> Result<u64> {
    fleet.forget_waits();
    sleep_until(answer(fleet, length, actions_per_second) + length).await;
    fleet.until_delivered().await?;
    Ok(fleet.progress().longest_wait.as_millis() as u64)
}

/// All begin within three periods, and those who have begun answer as often: at the full size, that is the real test's rate.
/// The rate is a fifth higher than the starts take, because their moments are random.
async fn begin(layout: Layout, fleet: &Fleet) -> Result<Metrics> {
    let (length, at_one_node) = (3 * layout.period(), layout.candidates(0).len() as f64 / 2.0);
    let starts_per_second = 1.2 * at_one_node / length.as_secs_f64();
    let retries = fleet.progress().retries;
    let backlog = longest_wait_ms(fleet, length, 2.0 * starts_per_second).await?;
    let progress = fleet.progress();
    Ok(figures([
        (BACKLOG_MS, backlog),
        ("starts", progress.starts),
        ("acknowledged", progress.answers),
        ("retries", progress.retries - retries),
    ]))
}

/// Four periods at the real test's mean rate. The first is measured. Then some venues are cut off, and the board looks. In the
/// last they deliver what they have kept.
async fn live(
    centre: &Centre,
    layout: Layout,
    fleet: &Fleet,
    sitting: protocol::ids::SittingId,
) -> Result<Metrics> {
    let (period, before) = (layout.period(), fleet.progress().answers);
    let from = answer(
        fleet,
        4 * period,
        f64::from(REAL_RATE) / f64::from(2 * layout::VENUES),
    );
    let mut all = watch(fleet, from, period, "usual_answers_per_second").await;
    let cut = fleet.cut();
    let pages = pages(centre, layout, sitting).await;
    sleep_until(from + 3 * period).await;
    fleet.heal();
    sleep_until(from + 4 * period).await;
    fleet.until_delivered().await?;
    all.extend(figures([
        ("venues_cut_off", cut),
        ("acknowledged", fleet.progress().answers - before),
    ]));
    all.extend(pages?);
    Ok(all)
}

/// One period at the rate of the aim. What the centre cannot take meanwhile waits at the nodes.
async fn live_at_the_aim(layout: Layout, fleet: &Fleet) -> Result<Metrics> {
    let retries = fleet.progress().retries;
    let from = answer(
        fleet,
        layout.period(),
        f64::from(LIVE_RATE_AIM) / f64::from(2 * layout::VENUES),
    );
    let mut all = watch(fleet, from, layout.period(), LIVE_RATE).await;
    fleet.until_delivered().await?;
    all.extend(figures([("retries", fleet.progress().retries - retries)]));
    Ok(all)
}

/// The middle time of each of the board's three pages, once the venues that are cut off show.
async fn pages(centre: &Centre, layout: Layout, sitting: protocol::ids::SittingId) -> Result<Metrics> {
    let shows_them = async || {
        let report = centre.json(1, "readiness").await?;
        let rows = |list: &Value| list.as_array().cloned().unwrap_or_default();
        let sites = rows(&report["districts"])
            .into_iter()
            .flat_map(|district| rows(&district["sites"]));
        Ok(sites
            .filter(|site| site["missing"].get("not-heard").is_some())
            .count()
            >= layout.cut_off().len())
    };
    centre.wait_for(1, shows_them).await?;
    let mut all = Metrics::new();
    let of_sitting = format!("/sittings/{sitting}");
    let pages = [
        ("today", "/today", "not heard"),
        ("readiness", "/readiness", "not heard"),
        ("sitting", &of_sitting, "not known"),
    ];
    let median_ms = async |address: &str, words: &str, pause| {
        let mut times = Vec::new();
        for _ in 0..PAGE_LOOKS {
            sleep(pause).await;
            let asked = Instant::now();
            let page = centre.console_page(address).await?;
            times.push(asked.elapsed().as_millis() as u64);
            ensure!(
                page.to_lowercase().contains(words),
                "{address} shows nobody as {words}"
            );
        }
        times.sort_unstable();
        Ok(times[PAGE_LOOKS / 2])
    };
    let computed = median_ms("/today", "not heard", OVERVIEW_EXPIRES).await?;
    for (name, address, words) in pages {
        all.insert(
            format!("{name}_milliseconds"),
            median_ms(address, words, PAGE_PAUSE).await?,
        );
    }
    all.insert(
        PAGE_MS.to_owned(),
        all.values().copied().max().unwrap_or_default(),
    );
    all.insert("today_computed_milliseconds".to_owned(), computed);
    Ok(all)
}

/// One period at a low rate. Gives the longest wait in milliseconds.
async fn few_answers(layout: Layout, fleet: &Fleet) -> Result<u64> {
    let rate = f64::from(BESIDE_PAPER_RATE) / f64::from(2 * layout::VENUES);
    longest_wait_ms(fleet, layout.period(), rate).await
}

/// Gives the paper's name, length and hash, once a node has heard of it.
async fn plan_large_paper(centre: &Centre, layout: Layout, fleet: &Fleet) -> Result<(String, u32, Hash)> {
    let paper = crowd::import_paper(&centre.cluster, "large.csv", &layout.large_paper_csv()).await?;
    fleet.forget_releases();
    let plan = format!(
        "sitting create --exam {OTHER_EXAM} --paper {paper} --title Later --opens +72h --closes +3h --duration 150m"
    );
    centre.ctl(&plan.split(' ').collect::<Vec<_>>()).await?;
    let (bytes, hash) = fleet.large_paper().await?;
    Ok((paper, bytes, hash))
}
