//! Two boards whose draws differ only in their seeds get the same replies, until a drawn paper is released.

use std::collections::{BTreeMap, BTreeSet};

use ops_api::Spec;
use protocol::{
    feed::Document,
    hash::Hash,
    ids::{DistrictId, Revision},
};
use serde_json::json;
use state::retirement::Audience;

use super::{
    super::{
        banks::{numbers, request},
        board::{ACCOUNTS, Board},
    },
    ask, bodies, comparable, known, requests_with,
};

/// Its questions differ in whatever might show: kind, options, key, length and a tag of their own.
fn bank(count: u8) -> String {
    let row = |n: u8| {
        let noise: Vec<_> = (0..n).map(|part| Hash::blake3(&[n, part]).to_string()).collect();
        let rest = [
            "choice,A,p,q,",
            "choice,C,p,q,r",
            "number,7,,,",
            "text,Pune,,,",
            "essay,,,,",
        ][usize::from(n % 5)];
        format!("own{n},Question #{n}# {},{rest}", noise.join(" "))
    };
    format!(
        "tags,stem,kind,key,a,b,c\n{}",
        (0..count).map(row).collect::<Vec<_>>().join("\n")
    )
}

/// Papers 2v1 and 3v1 are drawn, and planned as a sitting and its reserve. Half the bank was since sat as paper 4v1 of another exam,
/// and paper 5v1 is the bank with one more question.
async fn drawn() -> Board {
    let board = Board::with_paper(&bank(40)).await;
    board
        .draw(request(&["1v1"], 2, &json!([{ "questions": 10 }])))
        .await;
    board.enrol(&[1, 2]).await;
    let mut plan = Board::plan_body("2v1", "real", -300..-240);
    plan["reserve"] = "3v1".into();
    board.post("asha", "sittings", plan).await.unwrap();
    board
        .send("setter", "papers?title=Mine", &bank(20))
        .await
        .unwrap();
    board.create_exam("other", "Other").await;
    let plan = Board::plan_body_in("other", "4v1", "nobody", -300..-240);
    board.post("asha", "sittings", plan).await.unwrap();
    board.release("4v1").await;
    board
        .post("asha", "exams/other/closing", json!({}))
        .await
        .unwrap();
    board.approve().await;
    let sat = "4v1".parse().unwrap();
    board.cluster.until(|state| state.key_opened(sat)).await;
    board
        .send("setter", "papers?title=Again", &bank(41))
        .await
        .unwrap();
    board
}

/// The lengths of the drawn papers' notices in a bundle, which the district's account reads without any key.
async fn notice_lengths(board: &Board) -> BTreeSet<usize> {
    let path = "/api/v1/districts/mumbai/bundle";
    let file = board
        .bytes("clerk", reqwest::Method::GET, path, Vec::new())
        .await
        .unwrap();
    let length_at = |at: usize| u32::from_be_bytes(file[at..at + 4].try_into().unwrap()) as usize;
    let audience = Audience::from(DistrictId(1));
    // The head follows four bytes of magic. It and each piece have a length before them, and a signature after them.
    let (mut at, mut lengths) = (4, BTreeSet::new());
    for entry in board.read(|state| state.feed(audience, Revision(0), usize::MAX)) {
        at += 4 + length_at(at) + 64;
        if let Document::Paper(notice) = entry.document
            && board.read(|state| state.draw_of(notice.paper)).is_some()
        {
            lengths.insert(length_at(at));
        }
    }
    lengths
}

fn probes(spec: Spec) -> Option<Vec<String>> {
    let each_tag = (0..40).map(|n| json!({ "tags": [format!("own{n}")], "questions": 1 }));
    match spec.name {
        "ComparePaper" | "ImportPaper" => Some(vec![bank(10)]),
        "PreviewDraw" | "DrawPapers" => {
            let rows = each_tag.collect();
            Some(
                ["1v1", "5v1"]
                    .map(|source| request(&[source], 1, &rows).to_string())
                    .into(),
            )
        }
        _ => Some(
            bodies(spec)?
                .iter()
                .map(|body| body.replace("1v1", "2v1"))
                .collect(),
        ),
    }
}

async fn differing(twins: &[Board; 2], callers: &[&str]) -> BTreeMap<String, [String; 2]> {
    let mut found = BTreeMap::new();
    for who in callers {
        for (spec, path, body) in requests_with(who, probes) {
            let mut paths: Vec<_> = ["1v1", "2v1", "4v1"]
                .map(|paper| {
                    format!(
                        "{}&{}",
                        path.replace("1v1", paper),
                        known(spec, "sources=1v1&title=x")
                    )
                })
                .into();
            paths.extend(
                (2..=10)
                    .filter(|_| spec.path.contains("{item}"))
                    .map(|item| path.replace("scripts/1", &format!("scripts/{item}"))),
            );
            paths.extend((spec.name == "CountBank").then(|| format!("{path}&sources=5v1")));
            paths.extend((spec.name == "GetRepeats").then(|| path.replace("1v1", "3v1")));
            paths.dedup();
            for path in paths {
                let request = (spec, path, body.clone());
                let (one, other) = tokio::join!(ask(&twins[0], who, &request), ask(&twins[1], who, &request));
                let both = [one, other].map(|reply| comparable(spec, &reply));
                if both[0] != both[1] {
                    found.insert(spec.name.into(), both);
                }
            }
        }
    }
    found
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_reply_tells_two_seeds_apart_until_the_release() {
    let papers = ["2v1", "3v1"].map(|name| name.parse().unwrap());
    // The second officer stays out, so nothing is approved.
    let callers: Vec<_> = ACCOUNTS
        .iter()
        .map(|(name, _)| *name)
        .filter(|name| !["bala", "nitin"].contains(name))
        .chain(["ops"])
        .collect();
    let twins = [drawn().await, drawn().await];
    assert_ne!(
        numbers(&twins[0].opened(papers[0])),
        numbers(&twins[1].opened(papers[0]))
    );
    // The comparison takes long numbers for times, so sizes are compared here.
    assert_eq!(
        (&twins[0].sealed_sizes(&papers) | &twins[1].sealed_sizes(&papers)).len(),
        1
    );
    assert_eq!(
        (&notice_lengths(&twins[0]).await | &notice_lengths(&twins[1]).await).len(),
        1
    );
    let warning = twins[0].get("asha", "papers/2v1/repeats").await.unwrap();
    assert_eq!(
        warning["sources"],
        json!(["4v1"]),
        "the comparison covers a warning"
    );
    let found = differing(&twins, &callers).await;
    assert!(found.is_empty(), "{found:#?}");
    for board in twins {
        board.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_same_comparison_notices_the_seed_after_the_closing() {
    let twins = [drawn().await, drawn().await];
    for board in &twins {
        board.release("2v1").await;
        board.close().await;
    }
    let found = differing(&twins, &["asha"]).await;
    assert!(
        ["TracePaper", "ExportPaper"]
            .iter()
            .all(|name| found.contains_key(*name)),
        "{:?}",
        found.keys()
    );
    for board in twins {
        board.stop().await;
    }
}
