//! Lists of applicants that the centre refuses, and corrections of one candidate.

use cluster::samples;
use ops_api::prepare::candidates::{CandidateRecord, CandidatesFound, ExamStatus};
use protocol::{
    epoch::Epoch,
    ids::{AttemptKey, CandidateId, PaperId, PaperRef, SittingId},
    needs::Need,
    record::Event,
    time::Instant,
};

use super::{codes_flag, codes_in, import, is_access_code, registered, with_exam};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_list_that_is_refused_in_a_later_chunk_imports_nobody() {
    let cluster = with_exam().await;
    assert_eq!(cluster.run("district add Beed").await, 0);
    let rows = (1..=1200).map(|number| match number {
        // Few enough characters for a file, but too many bytes for the centre.
        700 | 1100 => format!("{number},Long,Pune,{}", "क".repeat(30)),
        _ => format!("{number},Asha Kale,Pune,"),
    });
    let list = format!(
        "number,name,district,roll\n{}",
        rows.collect::<Vec<_>>().join("\n")
    );
    let flag = codes_flag(&cluster);
    assert_eq!(import(&cluster, &list, "--dry-run").await, 4);
    assert_eq!(import(&cluster, &list, &flag).await, 4);
    assert!(registered(&cluster).is_empty() && !cluster.path("codes.csv").exists());

    assert_eq!(import(&cluster, &list, &format!("{flag} --partial")).await, 0);
    let expected = (1..=1200).filter(|number| ![700, 1100].contains(number));
    assert!(registered(&cluster).into_iter().eq(expected));
    let found: CandidatesFound = cluster.get("candidates/search?text=काळे").await;
    assert_eq!((found.candidates.len(), found.total), (50, 1198));
    for (district, total) in [("pune", 1198), ("beed", 0)] {
        let found: CandidatesFound = cluster
            .get(&format!("candidates/search?text=kale%20{district}"))
            .await;
        assert_eq!(found.total, total, "{district}");
    }
    let scrape = cluster.http().get(format!("{}/metrics", cluster.context.urls[0]));
    let answer = scrape.bearer_auth(&cluster.context.token).send().await;
    let metrics = answer.unwrap().text().await.unwrap();
    assert!(
        metrics.contains("capacity_used{resource=\"registrations\"} 1198\n"),
        "{metrics}"
    );
    assert!(metrics.contains("capacity_limit{resource=\"registrations\"} "));
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_correction_follows_the_rules_of_a_list_and_outlives_a_removal_that_is_undone() {
    const CODE: &str = "ABCD-EFGH-JKLM-NPQR";
    let cluster = with_exam().await;
    let list = format!("number,name,roll,district,needs,access_code\n7,Asa,R7,Pune,scribe,{CODE}\n");
    assert_eq!(import(&cluster, &list, "").await, 0);
    let candidate = async |line: &str, exit_code: u8| {
        assert_eq!(
            cluster.run(&format!("candidate {line}")).await,
            exit_code,
            "{line}"
        );
    };
    for (line, exit_code) in [
        ("correct 7 --name Kale,\"Asha\";R --extra-minutes-per-hour 30", 0),
        ("correct 7", 2),
        ("correct 6 --name Nobody", 4),
        ("correct 7 --district Atlantis", 5),
        ("correct 7 --name =SUM(A1)", 5),
        ("correct 7 --name=", 5),
    ] {
        candidate(line, exit_code).await;
    }
    assert!(is_access_code(&cluster, 7, CODE));
    let codes = cluster.path("new.csv");
    candidate(&format!("correct 7 --new-code {}", codes.display()), 0).await;
    for (line, exit_code) in [
        ("remove 7 --reason mistake", 0),
        ("restore 6", 4),
        ("restore 7", 0),
        ("restore 7", 0),
    ] {
        candidate(line, exit_code).await;
    }
    assert!(!is_access_code(&cluster, 7, CODE) && is_access_code(&cluster, 7, &codes_in(&codes)[0].1));
    let record: CandidateRecord = cluster.get("candidates/7").await;
    let row = record.candidate;
    assert_eq!(
        [row.name, row.roll, row.district],
        ["Kale,\"Asha\";R", "R7", "Pune"]
    );
    assert_eq!(
        (record.extra_permille, record.needs),
        (500, [Need::Scribe].into())
    );
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_latest_evicted_exam_is_loaded_and_an_older_one_on_request() {
    let cluster = with_exam().await;
    cluster.propose(samples::exam("later")).await;
    let token = cluster.node_token("pune-1", "Pune").await;
    let mut node = cluster.join_node(&token).await.unwrap();
    for (number, exam, opens) in [(1, "tet", 0), (2, "later", 86_400_000)] {
        let paper = PaperRef {
            paper: PaperId(number),
            ..samples::PAPER
        };
        let (sitting, candidate, deadline) = (SittingId(number), CandidateId(7), Instant(opens + 5_000));
        let started = Event::Started {
            epoch: Epoch::UNPROVED,
            paper,
            deadline,
        };
        let frame = node.frame(vec![(AttemptKey { sitting, candidate }, started)]);
        let frames = vec![frame.bytes().clone()];
        for command in samples::next_paper(paper, 1).into_iter().chain([
            samples::register(exam, 7..8),
            samples::sitting(exam, paper, "Long ago", Instant(opens), deadline),
            state::Command::Frames { frames },
        ]) {
            cluster.propose(command).await;
        }
    }
    let statuses = async |path: &str| {
        cluster.running.centre().evict_unused();
        let record: CandidateRecord = cluster.get(path).await;
        record
            .exams
            .iter()
            .map(|exam| (exam.sitting.0, exam.status))
            .collect::<Vec<_>>()
    };
    assert_eq!(
        statuses("candidates/7").await,
        [(1, ExamStatus::Archived), (2, ExamStatus::Open)]
    );
    assert_eq!(statuses("candidates/7?sitting=1").await, [(1, ExamStatus::Open)]);
    cluster.stop().await;
}
