//! An exam goes from its provisional key to certificates on two real portals, one with a line and one by stick. Then the centre is
//! restored from a backup that is older than nearly all of that.

mod restore;
mod stick;

use std::fs;

use anyhow::{Context, Result, ensure};
use portal::api::{CertificateStatus, MyCertificate, Objecting, Refusal};
use protocol::ids::{CandidateId, ItemNo};
use results::Status;
use serde_json::{Value, json};
use tests::{
    cluster::{Cluster, until},
    crowd::{self, SignIn},
    portal::{
        Failure, Portal,
        sample::{self, ANSWER, DISPUTED, EVIDENCE, MOTHERS_NAME, PEOPLE, Sample, ctl},
        search,
    },
};

use crate::{care, staff};

#[tokio::test(flavor = "multi_thread")]
async fn a_portal_shows_an_exam_from_its_key_to_its_certificates_and_outlives_a_restore() -> Result<()> {
    let mut cluster = Cluster::builder().districts(&["pune"]).start().await?;
    let mut sample = Sample::closed(&cluster).await?;
    let (mut portal, mut offline) = (Portal::of(&cluster).await?, Portal::new("offline-portal")?);
    offline.join(&cluster, &["--offline"]).await?;

    nothing_is_shown_before_its_time(&cluster, &portal, &sample.sign_ins[0]).await?;
    let backup = care::backup(&cluster).await?;
    stick::carry(&cluster, &mut offline, "old-stick").await?;
    the_proof_is_the_centres(&cluster, &portal, &sample.sign_ins[0], 1).await?;
    objections_reach_the_board(&cluster, &portal, &sample).await?;
    sample.sign_ins[0] = a_new_code_replaces_the_old(&cluster, &portal, &sample.sign_ins[0]).await?;
    let certificate = she_passes_by_her_objection(&cluster, &portal, &sample).await?;
    the_proof_is_the_centres(&cluster, &portal, &sample.sign_ins[0], 2).await?;

    stick::only_whole_and_newer_files_count(&cluster, &portal, &mut offline, &sample).await?;
    stick::objections_come_back_once(&cluster, &portal, &mut offline, &sample).await?;
    another_exam_follows(&cluster, &portal, &sample.sign_ins[0]).await?;
    a_correction_suspends_a_certificate(&cluster, &portal, &sample.sign_ins[1]).await?;
    portal.kill();
    until_alarm(&cluster, "portal-trouble", 1).await?;
    portal.start().await?;
    until_alarm(&cluster, "portal-trouble", 0).await?;
    it_stands(&portal, &certificate).await?;

    restore::the_portal_stays_ahead(&mut cluster, &mut portal, &sample, &backup).await?;
    it_stands(&portal, &certificate).await?;
    for one in [&portal, &offline] {
        its_disk_has_no_secret(one, &sample)?;
    }
    Ok(())
}

/// Fails unless the portal refused it so.
fn refused<T>(outcome: Result<T, Failure>, wanted: &Refusal) -> Result<()> {
    let failure = outcome.err();
    ensure!(
        matches!(&failure, Some(Failure::Refused(why)) if why == wanted),
        "not refused with {wanted:?}: {failure:?}"
    );
    Ok(())
}

/// All that anybody and these candidates see first.
async fn shown(portal: &Portal, sign_ins: &[SignIn]) -> Result<Value> {
    let mut all = vec![json!(portal.board().await?)];
    for sign_in in sign_ins {
        all.push(json!(portal.visitor(sign_in).exams().await?));
    }
    Ok(all.into())
}

async fn nothing_is_shown_before_its_time(cluster: &Cluster, portal: &Portal, asha: &SignIn) -> Result<()> {
    sample::publish(cluster, "tet", "provisional").await?;
    sample::in_step(cluster).await?;
    ensure!(portal.board().await?.exams.is_empty(), "it is not scheduled");

    sample::show(cluster, "tet", 1, "--at +1h --objections-until +1h").await?;
    let listed = portal.board().await?.exams;
    ensure!(
        matches!(&listed[..], [one] if one.publications.is_empty() && one.next_at.is_some()),
        "{listed:?}"
    );
    let visitor = portal.visitor(asha);
    refused(visitor.exams().await, &Refusal::SignIn)?;
    refused(visitor.sheet("tet").await, &Refusal::SignIn)?;
    let public = ["", "/proof", "/papers/1v1", "/keys/1v1?medium=mr"];
    let status = async |path| {
        anyhow::Ok(
            portal
                .get(&format!("/api/v1/exams/tet/1{path}"))
                .send()
                .await?
                .status(),
        )
    };
    for path in public {
        ensure!(status(path).await? == 404, "{path} is shown too early");
    }

    let soon = jiff::Timestamp::from_second(jiff::Timestamp::now().as_second() + 6)?;
    sample::show(cluster, "tet", 1, &format!("--at {soon}")).await?;
    until("the key is live", async || {
        ensure!(status("").await? == 200);
        Ok(())
    })
    .await?;
    ensure!(jiff::Timestamp::now() >= soon, "it went live too early");
    for path in public {
        ensure!(status(path).await? == 200, "{path} is not shown");
    }
    let (exam, sheet) = (visitor.exam("tet").await?, visitor.sheet("tet").await?);
    ensure!(
        exam.person.name == PEOPLE[0].0 && exam.result.is_none(),
        "{exam:?}"
    );
    ensure!(exam.objecting == Objecting::Open, "{exam:?}");
    ensure!(
        json!(sheet.marks) == json!({ "total": "5", "max": "10" }),
        "{sheet:?}"
    );
    Ok(())
}

async fn the_proof_is_the_centres(
    cluster: &Cluster,
    portal: &Portal,
    asha: &SignIn,
    number: u32,
) -> Result<()> {
    let proof = portal.visitor(asha).proof("tet").await?;
    let name = format!("centre-{number}.tlog-proof");
    ctl(
        cluster,
        &format!("exam publications tet --publication {number} --candidate 1 --out @{name}"),
    )
    .await?;
    ensure!(
        proof == fs::read_to_string(cluster.path(name))?,
        "the centre gives another file"
    );
    cluster.file("portal.tlog-proof", proof)?;
    let report = ctl(cluster, "verify @portal.tlog-proof --closing @tet-closing").await?;
    ensure!(
        report["faults"] == json!([]) && report["candidate"]["name"] == PEOPLE[0].0,
        "{report}"
    );
    Ok(())
}

/// Candidate 3 changes an objection, and candidate 5 withdraws one that the centre had.
async fn objections_reach_the_board(cluster: &Cluster, portal: &Portal, sample: &Sample) -> Result<()> {
    sample.objects(portal).await?;
    let [om, ila] = [2, 4].map(|place| portal.visitor(&sample.sign_ins[place]));
    let first = om
        .object("tet", 1, DISPUTED, &sample::objection("A first thought", 3))
        .await?;
    ila.object(
        "tet",
        1,
        ItemNo(9),
        &sample::objection("Walking is difficult too", 1),
    )
    .await?;
    sample::in_step(cluster).await?;
    ensure!(objected(cluster).await? == json!([[3, 3], [1, 1], [9, 1]]));

    let mut second = sample::objection("The atlas says Godavari", 1);
    second.replaces = Some(first.at);
    ensure!(om.object("tet", 1, DISPUTED, &second).await?.slip == first.slip);
    ila.withdraw("tet", 1, ItemNo(9)).await?;
    sample::in_step(cluster).await?;
    ensure!(objected(cluster).await? == json!([[3, 3], [1, 1]]));
    let of_om = ctl(cluster, "objection show tet 1 --candidate 3").await?;
    ensure!(
        of_om["total"] == 1 && of_om["rows"][0]["text"] == second.text,
        "{of_om}"
    );

    let of_asha = ctl(cluster, "objection show tet 1 --candidate 1").await?;
    let id = of_asha["rows"][0]["evidence"]["id"]
        .as_str()
        .context("no evidence")?;
    ctl(
        cluster,
        &format!("objection evidence tet 1 {id} --out @evidence.pdf"),
    )
    .await?;
    ensure!(fs::read(cluster.path("evidence.pdf"))? == EVIDENCE);
    Ok(())
}

/// Each question of the provisional key with its number of objections, as the board sees them.
async fn objected(cluster: &Cluster) -> Result<Value> {
    let questions = ctl(cluster, "objection list tet 1").await?;
    Ok(staff::rows(&questions)
        .map(|one| json!([one["item"], one["objections"]]))
        .collect())
}

async fn a_new_code_replaces_the_old(cluster: &Cluster, portal: &Portal, old: &SignIn) -> Result<SignIn> {
    let before = shown(portal, std::slice::from_ref(old)).await?;
    ctl(cluster, "candidate correct 1 --new-code @lost.csv").await?;
    sample::in_step(cluster).await?;
    let mut new = sample::sign_ins(cluster, "lost.csv")?;
    ensure!(
        shown(portal, &new).await? == before,
        "the new code opens something else"
    );
    refused(portal.visitor(old).exams().await, &Refusal::SignIn)?;
    let of_another = SignIn {
        candidate: CandidateId(2),
        ..new[0].clone()
    };
    refused(portal.visitor(&of_another).exams().await, &Refusal::SignIn)?;
    Ok(new.remove(0))
}

async fn she_passes_by_her_objection(
    cluster: &Cluster,
    portal: &Portal,
    sample: &Sample,
) -> Result<MyCertificate> {
    let [asha, ravi] = [0, 3].map(|place| portal.visitor(&sample.sign_ins[place]));
    sample::uphold(cluster).await?;
    ctl(cluster, "notice post --en Published").await?;
    sample::in_step(cluster).await?;
    let waiting = asha.exam("tet").await?;
    ensure!(
        waiting.objections[0].answer.is_none(),
        "the answer comes with the result"
    );

    sample::publish(cluster, "tet", "final").await?;
    sample::show(cluster, "tet", 2, "--objections-until +1h").await?;
    let exam = asha.exam("tet").await?;
    let (result, answer) = (json!(exam.result), json!(exam.objections[0].answer));
    ensure!(
        answer == json!({ "text": ANSWER, "is_accepted": true }),
        "{answer}"
    );
    ensure!(
        result["status"] == "qualified" && result["marks"]["raw"]["total"] == "6",
        "{result}"
    );
    ensure!(result["before"]["marks"]["total"] == "5", "{result}");
    let too_late = sample::objection("Too late", 1);
    refused(
        asha.object("tet", 1, ItemNo(7), &too_late).await,
        &Refusal::Closed,
    )?;

    ensure!(ravi.exam("tet").await?.result.map(|one| one.status) == Some(Status::NotQualified));
    refused(ravi.certificate("tet").await, &Refusal::NotFound)?;
    let certificate = asha.certificate("tet").await?;
    it_stands(portal, &certificate).await?;
    refused(
        portal.check(&certificate.number, "AAAA-AAAA-AAAA-AAAA").await,
        &Refusal::NotFound,
    )?;
    Ok(certificate)
}

async fn it_stands(portal: &Portal, certificate: &MyCertificate) -> Result<()> {
    let check = portal.check(&certificate.number, &certificate.check_code).await?;
    ensure!(
        check.status == CertificateStatus::Stands
            && check.name == PEOPLE[0].0
            && check.marks == certificate.check.marks,
        "{check:?}"
    );
    Ok(())
}

/// Somebody new sits it. Then a list for a later exam is imported, which has Asha too.
async fn another_exam_follows(cluster: &Cluster, portal: &Portal, asha: &SignIn) -> Result<()> {
    let applicants = "number,name,district\n6,Lata Shinde,pune\n";
    let lata = sample::register(cluster, "next", "The next test", applicants).await?;
    let paper = crowd::import_paper(cluster, "next.csv", "key,stem,a,b\nA,Is it next?,yes,no\n").await?;
    let sitting = sample::open(cluster, "next", &paper, &lata).await?;
    sample::sit(cluster, &lata[0], sitting, &[1]).await?;
    sample::close(cluster, "next").await?;
    sample::publish(cluster, "next", "final").await?;
    let later = format!(
        "number,name,district\n1,{},pune\n7,Gauri Naik,pune\n",
        PEOPLE[0].0
    );
    sample::register(cluster, "later", "A later test", &later).await?;
    sample::show(cluster, "next", 1, "").await?;

    for (sign_in, exam) in [(asha, "tet"), (&lata[0], "next")] {
        let exams = json!(portal.visitor(sign_in).exams().await?);
        let found: Value = staff::rows(&exams)
            .map(|one| json!([one["exam"], one["result"]["status"]]))
            .collect();
        ensure!(found == json!([[exam, "qualified"]]), "{exams}");
    }
    Ok(())
}

async fn a_correction_suspends_a_certificate(
    cluster: &Cluster,
    portal: &Portal,
    holder: &SignIn,
) -> Result<()> {
    let visitor = portal.visitor(holder);
    let certificate = visitor.certificate("tet").await?;
    ctl(
        cluster,
        &format!("exam withhold tet {} --reason Documents", holder.candidate),
    )
    .await?;
    let number = sample::publish(cluster, "tet", "correction --note Documents").await?;
    until_alarm(cluster, "correction-not-scheduled", 1).await?;
    sample::show(cluster, "tet", number, "--at +48h").await?;
    until_alarm(cluster, "correction-not-scheduled", 1).await?;
    sample::show(cluster, "tet", number, "--at now").await?;
    until_alarm(cluster, "correction-not-scheduled", 0).await?;
    let check = portal.check(&certificate.number, &certificate.check_code).await?;
    ensure!(
        check.status == CertificateStatus::Suspended && check.marks.is_none(),
        "{check:?}"
    );
    refused(visitor.certificate("tet").await, &Refusal::NotFound)
}

async fn until_alarm(cluster: &Cluster, kind: &str, count: usize) -> Result<()> {
    until(&format!("there are {count} alarms {kind}"), async || {
        let status: Value = serde_json::from_slice(&cluster.ctl_output(&["status"]).await?.stdout)?;
        let found = staff::rows(&status["alarm_details"]).filter(|one| one["kind"] == kind);
        ensure!(found.count() == count, "{status}");
        Ok(())
    })
    .await
}

fn its_disk_has_no_secret(portal: &Portal, sample: &Sample) -> Result<()> {
    // It stands in the gzipped paper, which shows that the search can find something here.
    let public = "Which is the longest river";
    let texts = [
        public,
        MOTHERS_NAME,
        "\"choices\"",
        "121321121",
        "The atlas says",
        "पाठ्यपुस्तकानुसार",
        "geography textbook",
        stick::TEXT,
    ];
    let mut secrets = Vec::from(texts.map(String::from));
    secrets.extend(PEOPLE.map(|(name, ..)| name.to_owned()));
    secrets.extend(
        sample
            .sign_ins
            .iter()
            .flat_map(|one| [one.code.clone(), one.code.replace('-', "")]),
    );
    let mut found = search::found_in(&portal.data, &secrets)?;
    found.extend(search::found_in(&portal.log, &secrets)?);
    ensure!(found == [public].into(), "found at {}: {found:?}", portal.url);
    Ok(())
}
