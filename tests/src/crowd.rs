//! Candidates who sit an exam at their own pace, change answers, and remember every acknowledgement.

use std::{
    collections::{BTreeMap, VecDeque},
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};

use anyhow::Context;
use local::teacher::{Client, Given, Memory, SittingView, any_response, submission_id};
use protocol::ids::{CandidateId, ItemNo, SittingId};
use rand::{RngExt, SeedableRng, rngs::StdRng, seq::IndexedRandom};
use reqwest::Method;
use serde_json::Value;

use crate::{
    cluster::{Cluster, PATIENCE, eventually},
    exam::Exam,
};

/// How often a call is tried while nodes are busy or gone: some minutes in all.
pub const RETRY_LIMIT: usize = 600;

/// A candidate's way to sign in.
#[derive(Debug, Clone)]
pub struct SignIn {
    /// The candidate number that is typed at sign-in.
    pub candidate: CandidateId,
    /// The access code.
    pub code: String,
    /// The name of the candidate's district.
    pub district: String,
}

/// What the crowd has done so far.
#[derive(Debug, Default)]
pub struct Progress {
    /// Answers that were acknowledged.
    pub acknowledged: AtomicU64,
    /// Attempts that were handed in.
    pub submitted: AtomicU64,
}

/// The name of the exam that [`enrol`] creates and [`open_sitting`] opens.
pub const EXAM: &str = "tet";

/// Returns a list of `per_district` applicants in each of the cluster's districts.
pub fn applicants(cluster: &Cluster, per_district: usize) -> String {
    let (whole, districts) = (
        local::demo::sample::roster(per_district),
        cluster.plan.districts(),
    );
    let mut lines = whole.split_inclusive('\n');
    let header = lines.next().unwrap_or_default().to_owned();
    let own = lines.filter(|line| line.split(',').any(|cell| districts.contains(&cell)));
    own.fold(header, |list, line| list + line)
}

/// Creates [`EXAM`] with `per_district` candidates in each of the cluster's districts, and returns their sign-ins.
pub async fn enrol(cluster: &Cluster, per_district: usize) -> anyhow::Result<Vec<SignIn>> {
    register(cluster, EXAM, &applicants(cluster, per_district)).await
}

/// Creates an exam, and [imports its applicants](import_applicants).
pub async fn register(cluster: &Cluster, exam: &str, applicants: &str) -> anyhow::Result<Vec<SignIn>> {
    cluster.ctl(&["exam", "create", exam, "--title", exam]).await?;
    import_applicants(cluster, exam, applicants).await
}

/// Imports an exam's first applicants from a list with the columns `number` and `district`. Returns the sign-ins of the
/// people who are new, in the order of the list.
pub async fn import_applicants(
    cluster: &Cluster,
    exam: &str,
    applicants: &str,
) -> anyhow::Result<Vec<SignIn>> {
    let list = cluster.file(&format!("{exam}-applicants.csv"), applicants)?;
    let codes = cluster.path(format!("{exam}-codes.csv"));
    let import = [
        "candidate",
        "import",
        &list,
        "--exam",
        exam,
        "--codes",
        &codes.to_string_lossy(),
    ];
    if cluster.ctl(&import).await?["codes_made"] == 0 {
        return Ok(Vec::new());
    }
    let mut codes: BTreeMap<_, _> = column(&std::fs::read_to_string(codes)?, "access_code")?
        .into_iter()
        .collect();
    let sign_in = |(candidate, district)| {
        let code = codes.remove(&candidate)?;
        Some(SignIn {
            candidate,
            code,
            district,
        })
    };
    Ok(column(applicants, "district")?
        .into_iter()
        .filter_map(sign_in)
        .collect())
}

/// Returns the cell under `header` of each row of a CSV table, with the row's `number`.
pub(crate) fn column(table: &str, header: &str) -> anyhow::Result<Vec<(CandidateId, String)>> {
    let cell = |row: csv::Result<BTreeMap<String, String>>| {
        let mut row = row?;
        let mut take = |name: &str| {
            row.remove(name)
                .with_context(|| format!("the table has no column {name}"))
        };
        Ok((take("number")?.parse()?, take(header)?))
    };
    csv::Reader::from_reader(table.as_bytes())
        .into_deserialize()
        .map(cell)
        .collect()
}

/// Imports a paper from a file with this name and content; gives its version.
pub async fn import_paper(cluster: &Cluster, name: &str, content: &str) -> anyhow::Result<String> {
    let file = cluster.file(name, content)?;
    let imported = cluster.ctl(&["paper", "import", &file, "--title", name]).await?;
    let paper = imported["paper"]
        .as_str()
        .context("paper import names the paper")?;
    Ok(paper.to_owned())
}

/// Imports a paper, and opens the sitting of [`EXAM`] with it.
pub async fn open_sitting(cluster: &Cluster, paper: &Exam, duration: &str) -> anyhow::Result<SittingId> {
    open_exam(cluster, EXAM, &paper.csv, duration).await
}

/// Imports a paper from its CSV, and opens the sitting of `exam` with it.
pub async fn open_exam(
    cluster: &Cluster,
    exam: &str,
    paper: &str,
    duration: &str,
) -> anyhow::Result<SittingId> {
    let paper = import_paper(cluster, "paper.csv", paper).await?;
    open_paper(cluster, exam, &paper, duration).await
}

/// Plans a sitting of `exam` that is open in all districts for the next three hours, and releases its imported paper.
pub async fn open_paper(
    cluster: &Cluster,
    exam: &str,
    paper: &str,
    duration: &str,
) -> anyhow::Result<SittingId> {
    let sitting = plan(cluster, exam, paper, ["now", "+3h", duration]).await?;
    cluster.ctl(&["paper", "release", paper]).await?;
    Ok(sitting)
}

/// Plans a sitting of `exam` in all districts, and does not release its paper. The times are as `sitting create` takes them.
pub async fn plan(
    cluster: &Cluster,
    exam: &str,
    paper: &str,
    [opens, closes, duration]: [&str; 3],
) -> anyhow::Result<SittingId> {
    let create = format!(
        "sitting create --exam {exam} --paper {paper} --title Morning --opens {opens} --closes {closes} --duration {duration}"
    );
    let mut made = cluster.ctl(&create.split(' ').collect::<Vec<_>>()).await?;
    Ok(serde_json::from_value(made["id"].take())?)
}

/// Waits until these candidates can start at each node of their districts.
pub async fn wait_until_startable(
    cluster: &Cluster,
    sign_ins: &[SignIn],
    sitting: SittingId,
) -> anyhow::Result<()> {
    for node in cluster.plan.nodes() {
        let Some(one) = sign_ins.iter().rfind(|one| one.district == node.district) else {
            continue;
        };
        let what = format!("{} can start the sitting", node.name);
        let url = format!("http://localhost:{}", node.plain.port());
        until_startable_at(&url, one, sitting).await.context(what)?;
    }
    Ok(())
}

/// Waits until a node has the candidate, the sitting, its key and its sealed paper. Each arrives by itself.
pub async fn until_startable_at(url: &str, sign_in: &SignIn, sitting: SittingId) -> anyhow::Result<()> {
    let client = signed_in_at(url, sign_in).await?;
    eventually("the sitting can be started", PATIENCE, || async {
        let lobby: Value = client
            .call(Method::GET, "sittings", None)
            .await
            .map_err(|error| error.to_string())?;
        let is_there = |view: &Value| {
            view["id"] == sitting.0
                && view["released"] == true
                && view["sealed"].is_object()
                && view["state"] != "waiting"
        };
        lobby["sittings"]
            .as_array()
            .into_iter()
            .flatten()
            .any(is_there)
            .then_some(())
            .ok_or_else(|| lobby.to_string())
    })
    .await
}

/// Signs in once the list of candidates has reached a node. Backs off, because a node takes only ten tries a minute from a candidate.
pub async fn signed_in_at(url: &str, sign_in: &SignIn) -> anyhow::Result<Client> {
    let mut client = client(vec![url.to_owned()], sign_in)?;
    let mut pause = Duration::from_millis(500);
    while let Err(error) = client.sign_in_with_retry(RETRY_LIMIT).await {
        anyhow::ensure!(
            !error.is_passing() && pause < PATIENCE,
            "candidate {} at {url}: {error}",
            sign_in.candidate
        );
        tokio::time::sleep(pause).await;
        pause *= 2;
    }
    Ok(client)
}

/// Waits until a node shows a candidate what is waited for. Signs in once: a node takes only so many sign-ins of each.
pub async fn until_shown(
    what: &str,
    limit: Duration,
    url: &str,
    sign_in: &SignIn,
    is_shown: impl Fn(&[SittingView]) -> bool,
) -> anyhow::Result<()> {
    let client = signed_in_at(url, sign_in).await?;
    let look = async || -> anyhow::Result<()> {
        let views = client.sittings().await?;
        anyhow::ensure!(is_shown(&views), "{views:?}");
        Ok(())
    };
    let look = || async { look().await.map_err(|error| error.to_string()) };
    eventually(what, limit, look).await
}

/// An HTTP client that waits out a stall of the machine. It trusts only the CA that is given, in PEM.
pub fn patient_http(ca: &str) -> anyhow::Result<reqwest::Client> {
    let trusted = reqwest::Certificate::from_pem_bundle(ca.as_bytes())?;
    let builder = reqwest::Client::builder().tls_certs_only(trusted).no_proxy();
    Ok(builder.timeout(PATIENCE).build()?)
}

/// A client of these nodes. It leaves a node that is gone, and waits for one that is slow.
pub fn client(nodes: Vec<String>, sign_in: &SignIn) -> anyhow::Result<Client> {
    Ok(Client::new(
        patient_http("")?,
        nodes,
        sign_in.candidate,
        &sign_in.code,
    ))
}

/// The addresses of a district's nodes, beginning with another for each candidate.
pub fn addresses(cluster: &Cluster, sign_in: &SignIn) -> Vec<String> {
    let nodes = cluster.nodes_of(&sign_in.district);
    let first = sign_in.candidate.0 as usize % nodes.len();
    (0..nodes.len())
        .map(|offset| {
            format!(
                "http://localhost:{}",
                nodes[(first + offset) % nodes.len()].plain.port()
            )
        })
        .collect()
}

/// How one candidate behaves.
#[derive(Debug, Clone)]
pub struct Pace {
    /// Before signing in, at most.
    pub arrive_within: Duration,
    /// Between two saves, at most.
    pub think_at_most: Duration,
    /// How many answers are changed afterwards, in percent of the items.
    pub change_percent: usize,
}

/// One candidate sits the exam from sign-in to receipt.
pub async fn sit(
    mut client: Client,
    sitting: SittingId,
    exam: Arc<Exam>,
    pace: Pace,
    seed: u64,
    progress: Arc<Progress>,
) -> anyhow::Result<Memory> {
    let mut random = StdRng::seed_from_u64(seed);
    tokio::time::sleep(pace.arrive_within.mul_f64(random.random())).await;
    client.sign_in_with_retry(RETRY_LIMIT).await.context("sign-in")?;
    let started = client
        .start_with_retry(sitting, RETRY_LIMIT)
        .await
        .context("start")?;
    let order: Vec<_> = started.order.iter().map(|place| place.item).collect();
    let mut seq = started.next_seq;
    let changes = order.len() * pace.change_percent / 100;
    let changed: Vec<ItemNo> = order.sample(&mut random, changes).copied().collect();
    let mut waiting: VecDeque<ItemNo> = order.into_iter().chain(changed).collect();
    while !waiting.is_empty() {
        tokio::time::sleep(pace.think_at_most.mul_f64(random.random())).await;
        let count = random.random_range(1..=waiting.len().min(3));
        let mut responses = Vec::with_capacity(count);
        for item in waiting.drain(..count) {
            let response =
                (!random.random_bool(0.03)).then(|| any_response(&exam.items[&item].kind, &mut random));
            responses.push(Given {
                item,
                seq,
                response,
                marked: random.random_bool(0.1),
            });
            seq += 1;
        }
        let saved = client
            .save_with_retry(&responses, RETRY_LIMIT)
            .await
            .context("save")?;
        anyhow::ensure!(saved.refused.is_empty(), "refused: {:?}", saved.refused);
        progress
            .acknowledged
            .fetch_add(saved.acknowledged.len() as u64, Ordering::Relaxed);
    }
    let submission = submission_id(&mut random);
    client
        .submit_with_retry(&submission, RETRY_LIMIT)
        .await
        .context("submit")?;
    progress.submitted.fetch_add(1, Ordering::Relaxed);
    Ok(client.memory)
}

/// Lets all of them sit, each with a seed of their own, and gives what they were told.
pub async fn sit_all(
    cluster: &Cluster,
    sign_ins: &[SignIn],
    sitting: SittingId,
    exam: &Arc<Exam>,
    pace: &Pace,
) -> anyhow::Result<Memories> {
    let progress = Arc::new(Progress::default());
    let sat = sign_ins.iter().map(|sign_in| async {
        let client = client(addresses(cluster, sign_in), sign_in)?;
        let (seed, progress) = (u64::from(sign_in.candidate.0), Arc::clone(&progress));
        let memory = sit(client, sitting, Arc::clone(exam), pace.clone(), seed, progress).await?;
        anyhow::Ok((sign_in.candidate, memory))
    });
    Ok(futures::future::try_join_all(sat).await?.into_iter().collect())
}

/// All memories by candidate.
pub type Memories = BTreeMap<CandidateId, Memory>;
