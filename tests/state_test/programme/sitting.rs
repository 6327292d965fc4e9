//! Lets a round's teachers sit at their districts' nodes. One teacher of each test keeps it open, so that all tests can end at once.

use anyhow::{Context, Result, ensure};
use futures::{StreamExt, TryStreamExt, stream};
use local::teacher::{Client, submission_id};
use protocol::ids::SittingId;
use serde_json::Value;
use tests::{
    cluster::Cluster,
    crowd::{self, RETRY_LIMIT, SignIn},
};

use super::teachers::{Teacher, Teachers};
use crate::{pc::answers, staff::rows};

const GROUPS_AT_ONCE: usize = 100;

/// One test, as its slips describe it.
pub(super) struct Group {
    pub(super) people: Vec<(Teacher, SignIn)>,
    sitting: SittingId,
    url: String,
}

impl Group {
    /// Fails unless the slips are those of the group that the list names for these teachers.
    pub(super) fn new(cluster: &Cluster, teachers: Teachers, round: u16, group: &Value) -> Result<Self> {
        let named = ["district", "trainer", "batch"].map(|field| group[field].as_str().unwrap_or_default());
        let district = named[0].to_lowercase();
        let person = |slip: &Value| {
            let teacher = Teacher::with_id(slip["roll"].as_str().unwrap_or_default())?;
            let own = teachers.group(teacher, round);
            ensure!(
                own.join(",").eq_ignore_ascii_case(&named.join(",")),
                "{teacher:?} of {own:?} is in {named:?}"
            );
            let sign_in = SignIn {
                candidate: serde_json::from_value(slip["number"].clone())?,
                code: slip["access_code"].as_str().context("a slip has no code")?.into(),
                district: district.clone(),
            };
            Ok((teacher, sign_in))
        };
        let node = cluster.nodes_of(&district).into_iter().next();
        Ok(Self {
            people: rows(&group["slips"]).map(person).collect::<Result<_>>()?,
            sitting: serde_json::from_value(group["slips"][0]["sitting"].clone())?,
            url: format!("http://{}", node.context("the district has no node")?.plain),
        })
    }

    /// Returns the last teacher's client, which has not handed in.
    async fn sit(&self, http: &reqwest::Client, round: u16) -> Result<Client> {
        let (_, first) = self.people.first().context("a test has nobody")?;
        crowd::until_startable_at(&self.url, first, self.sitting).await?;
        let mut last = None;
        for (teacher, SignIn { candidate, code, .. }) in &self.people {
            let mut client = Client::new(http.clone(), vec![self.url.clone()], *candidate, code);
            client.sign_in_with_retry(RETRY_LIMIT).await?;
            client.start_with_retry(self.sitting, RETRY_LIMIT).await?;
            client
                .save_with_retry(&answers(teacher.known(round)), RETRY_LIMIT)
                .await?;
            if let Some(before) = last.replace(client) {
                submit(before).await?;
            }
        }
        last.context("a test has nobody")
    }
}

/// Returns the clients that keep the tests open.
pub(super) async fn sit(groups: &[Group], round: u16) -> Result<Vec<Client>> {
    let http = crowd::patient_http("")?;
    let all = stream::iter(groups).map(|group| group.sit(&http, round));
    all.buffer_unordered(GROUPS_AT_ONCE).try_collect().await
}

pub(super) async fn hand_in(clients: Vec<Client>) -> Result<()> {
    let all = stream::iter(clients).map(submit);
    all.buffer_unordered(GROUPS_AT_ONCE).try_collect().await
}

async fn submit(mut client: Client) -> Result<()> {
    let id = submission_id(&mut rand::rng());
    client.submit_with_retry(&id, RETRY_LIMIT).await?;
    Ok(())
}
