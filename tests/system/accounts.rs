//! Accounts at three coordinators: what each role may do, and how people get in and out.

use std::{collections::BTreeMap, sync::Arc, time::Duration};

use anyhow::{Context, Result, ensure};
use local::teacher::Client;
use ops_api::{BodyKind, Method, Permission, access::examiners, context_file::ContextFile};
use protocol::role::Role;
use reqwest::StatusCode;
use tests::{
    cluster::{Cluster, PATIENCE, eventually},
    crowd::{self, Pace},
    exam::Exam,
    oracle,
};

use crate::staff::{PASSWORD, Person, both, close, ops, refused, rows, stderr};

type Officers<'a> = [Person<'a>; 2];
type Staff<'a> = BTreeMap<Role, Person<'a>>;

#[tokio::test(flavor = "multi_thread")]
async fn people_do_what_their_roles_allow_and_nothing_else() -> Result<()> {
    let cluster = Cluster::builder()
        .coordinators(3)
        .districts(&["mumbai", "pune"])
        .start()
        .await?;
    let officers = Person::officers(&cluster).await?;
    refused(
        ops(&cluster, "account add Third --roles officer").await,
        "officer's approval",
    )?;
    refused(ops(&cluster, "account reset Asha").await, "officer's approval")?;
    let mut staff = Staff::new();
    for role in Role::ALL {
        let districts = if role == Role::District {
            " --districts pune"
        } else {
            ""
        };
        both(
            &officers,
            &format!("account add {role} --roles {role}{districts}"),
        )
        .await?;
        staff.insert(role, invited(&cluster, &officers, role.name()).await?);
    }
    officers_need_a_fresh_code(&staff[&Role::Officer]).await?;
    verdicts_wait_for_the_closing(&cluster, &officers, &staff).await?;
    a_district_sees_only_itself(&staff[&Role::District]).await?;
    two_officers_bring_somebody_back_or_put_them_out(&cluster, &officers).await?;
    one_officer_cancels_a_reset_from_a_machine(&cluster, &officers[1]).await?;
    five_wrong_tries_are_five_at_all_coordinators(&cluster).await?;
    strict_mode_takes_the_exam_from_the_shared_token(&cluster, &officers).await?;
    without_a_majority_people_see_only_the_status(&cluster, &staff[&Role::Auditor]).await?;
    each_role_tries_each_operation(&cluster, &staff).await
}

async fn invited<'a>(cluster: &'a Cluster, officers: &Officers<'_>, name: &'a str) -> Result<Person<'a>> {
    let (mut person, command, mut parts) = (
        Person::new(cluster, name),
        format!("account invitation {name}"),
        Vec::new(),
    );
    for officer in officers {
        parts.push(
            officer.ctl(&command).await?["code"]
                .as_str()
                .context("a code")?
                .to_lowercase(),
        );
    }
    parts.dedup();
    if let [one, _] = parts.as_slice() {
        refused(ops(cluster, &command).await, "only Asha and Balu")?;
        refused(person.activate(one).await, "both of its parts")?;
    }
    person.activate(&parts.join(" ")).await?;
    ensure!(
        person.app.is_some() == (parts.len() == 2),
        "an officer has two parts and a second factor"
    );
    refused(person.activate(&parts.join(" ")).await, "it was used")?;
    Ok(person)
}

async fn login(person: &Person<'_>, typed: &str) -> Result<()> {
    let output = person
        .typing(&format!("login {}", person.name.to_uppercase()), typed)
        .await?;
    ensure!(output.status.success(), "{}", stderr(&output));
    Ok(())
}

async fn officers_need_a_fresh_code(officer: &Person<'_>) -> Result<()> {
    refused(login(officer, PASSWORD).await, "six digits")?;
    refused(
        login(officer, &format!("{PASSWORD}\n12345")).await,
        "the code is wrong",
    )?;
    let typed = format!("{PASSWORD}\n{}", officer.fresh_code()?);
    login(officer, &typed).await?;
    refused(login(officer, &typed).await, "used already")
}

async fn verdicts_wait_for_the_closing(
    cluster: &Cluster,
    officers: &Officers<'_>,
    staff: &Staff<'_>,
) -> Result<()> {
    let (exam, sign_ins) = (Arc::new(Exam::made(3)), crowd::enrol(cluster, 1).await?);
    let paper = crowd::import_paper(cluster, "paper.csv", &exam.csv).await?;
    let sitting = crowd::plan(cluster, crowd::EXAM, &paper, ["now", "+3h", "60m"]).await?;
    both(officers, "paper release 1v1").await?;
    crowd::wait_until_startable(cluster, &sign_ins, sitting).await?;
    let pace = Pace {
        arrive_within: Duration::ZERO,
        think_at_most: Duration::ZERO,
        change_percent: 0,
    };
    crowd::sit_all(cluster, &sign_ins[1..], sitting, &exam, &pace).await?;
    oracle::all_is_delivered(cluster).await?;
    for command in ["sitting analyse 1", "marks review 1"] {
        refused(officers[0].ctl(command).await, "stays sealed")?;
        refused(ops(cluster, command).await, "stays sealed")?;
    }
    refused(officers[0].ctl("exam results tet").await, "has no result until")?;
    refused(close(officers, crowd::EXAM).await, "still runs")?;
    crowd::sit_all(cluster, &sign_ins[..1], sitting, &exam, &pace).await?;
    oracle::all_is_delivered(cluster).await?;
    close(officers, crowd::EXAM).await?;
    both(
        officers,
        &format!(
            "paper key correct 1v1 {}",
            cluster.file("key.csv", "item,key\n1,A\n")?
        ),
    )
    .await?;
    let analysis = officers[0].ctl("sitting analyse 1").await?;
    ensure!(
        analysis["items"][0]["candidates"] == sign_ins.len() && analysis["key_version"] == 2,
        "{analysis}"
    );
    let marks = cluster.file("marks.csv", "sitting,item,script,marks\n")?;
    refused(
        staff[&Role::Marker]
            .ctl(&format!("marks import {marks} --marker Other"))
            .await,
        "your own name",
    )
}

async fn a_district_sees_only_itself(person: &Person<'_>) -> Result<()> {
    for command in [
        "status",
        "district list",
        "sitting list",
        "sitting show 1",
        "candidate find a",
        "hall sheet",
    ] {
        let shown = person.ctl(command).await?.to_string();
        ensure!(
            shown.contains("pune") && !shown.contains("mumbai"),
            "{command}: {shown}"
        );
    }
    refused(
        person.ctl("hall sheet --district mumbai").await,
        "not one of your districts",
    )?;
    refused(person.ctl("candidate show 100001").await, "not of your districts")?;
    let file = tempfile::tempdir()?;
    refused(
        person
            .ctl(&format!(
                "district bundle mumbai --out {}/bundle",
                file.path().display()
            ))
            .await,
        "not one of your districts",
    )
}

async fn two_officers_bring_somebody_back_or_put_them_out(
    cluster: &Cluster,
    officers: &Officers<'_>,
) -> Result<()> {
    both(officers, "account add Chitra --roles viewer").await?;
    for ending in [
        "account change Chitra --roles officer",
        "account reset Chitra",
        "account remove Chitra",
    ] {
        let session = invited(cluster, officers, "Chitra").await?.token()?;
        everywhere(cluster, &session, "api/v1/status", StatusCode::OK).await?;
        both(officers, ending).await?;
        let took = everywhere(cluster, &session, "api/v1/status", StatusCode::UNAUTHORIZED).await?;
        println!("{ending}: out at all three coordinators after {took:.1?}");
    }
    let stranger = Person::new(cluster, "Nobody");
    for _ in 0..5 {
        refused(login(&stranger, "guess").await, "name or the password is wrong")?;
    }
    refused(login(&stranger, "guess").await, "too many wrong tries")
}

async fn one_officer_cancels_a_reset_from_a_machine(cluster: &Cluster, officer: &Person<'_>) -> Result<()> {
    let data = cluster.plan.coordinator(2).data.display().to_string();
    let announce = ["as-coordinator", "reset-officer", "Asha", "--data", &data];
    let said = cluster.local(&announce).await?;
    ensure!(
        String::from_utf8_lossy(&said.stdout).contains("again in 48 hours"),
        "{said:?}"
    );
    officer.ctl("account cancel-reset Asha").await?;
    refused(officer.ctl("account cancel-reset Asha").await, "no reset of Asha")
}

/// A name without an account fares the same, so the answers do not tell which names have one.
async fn five_wrong_tries_are_five_at_all_coordinators(cluster: &Cluster) -> Result<()> {
    let http = http(cluster)?;
    // The viewer has used up one try, with an invitation that was spent.
    for (name, left) in [("viewer", 4), ("Somebody", 5)] {
        let mut tries = tokio::task::JoinSet::new();
        for place in cluster.plan.coordinators() {
            for _ in 0..4 {
                let request = http.post(format!("https://{}/api/v1/accounts/{name}/sign-in", place.ops));
                tries.spawn(request.body(r#"{"password":"guess"}"#).send());
            }
        }
        let mut statuses = Vec::new();
        for response in tries.join_all().await {
            statuses.push(response?.status().as_u16());
        }
        statuses.sort_unstable();
        ensure!(
            statuses == [vec![401; left], vec![429; 12 - left]].concat(),
            "{name}: {statuses:?}"
        );
    }
    Ok(())
}

async fn strict_mode_takes_the_exam_from_the_shared_token(
    cluster: &Cluster,
    officers: &Officers<'_>,
) -> Result<()> {
    both(
        officers,
        &format!(
            "token add prometheus --roles metrics --out {}",
            cluster.path("prometheus").display()
        ),
    )
    .await?;
    let token = Person::new(cluster, "prometheus").token()?;
    everywhere(cluster, &token, "metrics", StatusCode::OK).await?;
    everywhere(cluster, &token, "api/v1/status", StatusCode::FORBIDDEN).await?;
    both(officers, "token remove prometheus").await?;
    everywhere(cluster, &token, "metrics", StatusCode::UNAUTHORIZED).await?;

    let context = ContextFile::read(&cluster.plan.coordinator(1).data)?.context("ops.json")?;
    cluster.file("operator", context.token)?;
    let operator = Person::new(cluster, "operator");
    operator.ctl("node list").await?;
    for command in ["exam create other --title Other", "cluster strict off"] {
        refused(operator.ctl(command).await, "strict mode")?;
    }
    let refusals = officers[0].ctl("audit list --find refused --by ops").await?;
    ensure!(
        rows(&refusals).any(|entry| entry["operation"] == "create exam"),
        "{refusals}"
    );
    both(officers, "cluster strict off").await
}

async fn without_a_majority_people_see_only_the_status(
    cluster: &Cluster,
    auditor: &Person<'_>,
) -> Result<()> {
    for name in ["coordinator-2", "coordinator-3"] {
        cluster.kill(name).await?;
    }
    eventually("personal data is refused", PATIENCE, || async {
        refused(auditor.ctl("candidate show 100001").await, "majority").map_err(|error| error.to_string())
    })
    .await?;
    login(auditor, PASSWORD).await?;
    auditor.ctl("status").await?;
    for name in ["coordinator-2", "coordinator-3"] {
        cluster.start_again(name).await?;
    }
    everywhere(cluster, &auditor.token()?, "api/v1/audit", StatusCode::OK)
        .await
        .map(drop)
}

async fn each_role_tries_each_operation(cluster: &Cluster, staff: &Staff<'_>) -> Result<()> {
    let (http, address, mut specs) = (
        http(cluster)?,
        cluster.plan.coordinator(1).ops,
        ops_api::operations::specs(),
    );
    // These two need no body, and change how the next request fares.
    specs.sort_by_key(|spec| (spec.name == "SignOut", spec.name == "ReplaceCa"));
    let mut posts: BTreeMap<Role, Vec<&str>> = BTreeMap::new();
    for spec in &specs {
        let path: Vec<&str> = spec
            .path
            .split('/')
            .map(|part| if part.starts_with('{') { "77" } else { part })
            .collect();
        for (role, person) in staff {
            let request = http
                .request(
                    spec.method.as_str().parse()?,
                    format!("https://{address}{}", path.join("/")),
                )
                .bearer_auth(person.token()?);
            let status = status_once_available(&request).await?;
            let is_admitted = ![StatusCode::UNAUTHORIZED, StatusCode::FORBIDDEN].contains(&status);
            let is_allowed = spec.permission.roles().contains(role);
            let is_managers = spec.name == "AnalyseRound"
                || (spec.method != Method::Get
                    && spec.has_path_parameter("programme")
                    && examiners::OPERATIONS.contains(&spec.name));
            // What a programme's managers do alone is refused even to a role with the permission. A missing JSON body is
            // refused before that.
            let is_right = if is_allowed && is_managers {
                status == StatusCode::FORBIDDEN
                    || (spec.body == Some(BodyKind::Json) && status == StatusCode::BAD_REQUEST)
            } else {
                is_admitted == is_allowed
            };
            ensure!(is_right, "{role}, {}: {status}", spec.name);
            let is_personal = matches!(spec.permission, Permission::Anyone | Permission::SignedIn);
            posts
                .entry(*role)
                .or_default()
                .extend((is_admitted && !is_personal && spec.method != Method::Get).then_some(spec.name));
        }
    }
    println!("{} roles tried {} operations each", staff.len(), specs.len());
    check_posts(&posts)
}

/// What each role may post is written out, so that a slip in the table of permissions shows.
fn check_posts(posts: &BTreeMap<Role, Vec<&str>>) -> Result<()> {
    ensure!(
        [Role::Viewer, Role::Metrics]
            .iter()
            .all(|role| posts[role].is_empty()),
        "{posts:?}"
    );
    assert_eq!(
        posts[&Role::Content],
        ["ImportPaper", "ComparePaper", "AnswerQuestion", "OpenEvidence"]
    );
    assert_eq!(
        posts[&Role::District],
        [
            "ClaimProblem",
            "HandOutInvitations",
            "MakeHallSheets",
            "ReplaceHallCode",
            "MakeTestSheets",
            "ReplaceTestCode"
        ]
    );
    assert_eq!(posts[&Role::Marker], ["GiveMark", "ImportMarks"]);
    assert_eq!(
        posts[&Role::Auditor],
        ["PlanCards", "ReadCards", "OpenEvidence", "CheckReceipt"]
    );
    let shared: Vec<_> = posts[&Role::Engineer]
        .iter()
        .filter(|name| posts[&Role::Officer].contains(name))
        .copied()
        .collect();
    assert_eq!(
        shared,
        [
            "AcknowledgeIncidents",
            "ClaimProblem",
            "AddDistrict",
            "InvitePortal",
            "RemovePortal",
            "ImportLog",
            "FinishLogImport",
            "ConfirmTime"
        ]
    );
    Ok(())
}

/// During an election a coordinator says neither yes nor no.
async fn status_once_available(request: &reqwest::RequestBuilder) -> Result<StatusCode> {
    for _ in 0..300 {
        let response = request
            .try_clone()
            .context("no body")?
            .timeout(Duration::from_mins(1))
            .send()
            .await?;
        let status = response.status();
        response.bytes().await?;
        if status != StatusCode::SERVICE_UNAVAILABLE {
            return Ok(status);
        }
        tokio::time::sleep(Duration::from_millis(200)).await;
    }
    anyhow::bail!("{request:?} stays unavailable")
}

/// Waits until every coordinator answers so; gives how long that took.
async fn everywhere(cluster: &Cluster, token: &str, path: &str, expected: StatusCode) -> Result<Duration> {
    let (http, begun) = (http(cluster)?, tokio::time::Instant::now());
    for place in cluster.plan.coordinators() {
        eventually(
            &format!("{path} is {expected} at {}", place.name),
            PATIENCE,
            || async {
                let answer = http
                    .get(format!("https://{}/{path}", place.ops))
                    .bearer_auth(token)
                    .send()
                    .await;
                answer
                    .as_ref()
                    .is_ok_and(|answer| answer.status() == expected)
                    .then_some(())
                    .ok_or(format!("{answer:?}"))
            },
        )
        .await?;
    }
    Ok(begun.elapsed())
}

pub(crate) fn http(cluster: &Cluster) -> Result<reqwest::Client> {
    let context = ContextFile::read(&cluster.plan.coordinator(1).data)?.context("ops.json")?;
    Ok(Client::http(Some(context.ca.as_bytes()))?)
}
