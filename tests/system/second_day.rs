//! Whoever tries Pariksha starts it again: after a mistake in another terminal, the next morning, from another folder. What is
//! there goes on, and nothing of the sample comes to it.

use tests::{binary::pariksha, cluster::Cluster, exam::Exam};
use tokio::process::Command;

use crate::staff::Person;

#[tokio::test(flavor = "multi_thread")]
async fn a_system_goes_on_with_what_is_there_wherever_it_lies() -> anyhow::Result<()> {
    // Many offices set a proxy. This one never answers, and nothing on the same machine goes through it.
    let proxy = std::net::TcpListener::bind("127.0.0.1:0")?;
    let address = format!("http://{}", proxy.local_addr()?);
    let settings = [("HTTP_PROXY", &*address), ("NO_PROXY", "")];
    let mut cluster = Cluster::whole().settings(&settings).start().await?;
    let paper = cluster.file("paper.csv", Exam::made(3).csv)?;
    cluster
        .ctl(&["paper", "import", &paper, "--title", "Not released"])
        .await?;
    let asked = Person::officers(&cluster).await?[0]
        .ctl("paper release 1v1")
        .await?;
    a_second_copy_says_how_to_reach_the_first(&cluster).await?;
    let before = cluster.ctl(&["paper", "list"]).await?;
    assert_eq!(before[0]["released"], false);
    cluster.ctl(&["district", "rename", "pune", "Poona"]).await?;
    cluster.ctl(&["district", "rename", "mumbai", "Mumbai"]).await?;

    cluster.restart_elsewhere().await?;

    assert_eq!(cluster.ctl(&["paper", "list"]).await?, before);
    assert_eq!(cluster.ctl(&["sitting", "list"]).await?, serde_json::json!([]));
    let waiting = cluster.ctl(&["approval", "list"]).await?;
    assert!(asked["request"].is_string() && waiting[0]["id"] == asked["request"]);
    let healed = cluster.local(&["wan", "heal", "Mumbai"]).await?;
    assert!(healed.status.success(), "as the welcome writes it: {healed:?}");
    the_data_directory_may_stand_on_either_side(&cluster).await
}

#[tokio::test]
async fn a_command_to_the_wrong_folder_says_that_no_system_runs_there() -> anyhow::Result<()> {
    let empty = tempfile::tempdir()?;
    for command in [&["status"][..], &["ctl", "status"]] {
        let mut given = Command::new(pariksha());
        let output = given
            .arg("--data")
            .arg(empty.path())
            .args(command)
            .output()
            .await?;
        let said = String::from_utf8_lossy(&output.stderr);
        assert!(
            !output.status.success() && said.contains("no system runs from"),
            "{said}"
        );
    }
    let mut offline = Command::new(pariksha());
    offline
        .current_dir(empty.path())
        .args(["ctl", "paper", "check", "missing.csv"]);
    let said = String::from_utf8(offline.output().await?.stderr)?;
    assert!(
        said.contains("missing.csv") && !said.contains("no system"),
        "{said}"
    );
    Ok(())
}

async fn a_second_copy_says_how_to_reach_the_first(cluster: &Cluster) -> anyhow::Result<()> {
    let second = cluster.local(&[]).await?;
    let said = String::from_utf8_lossy(&second.stderr);
    assert!(!second.status.success());
    let site = cluster.plan.nodes()[0].plain.port();
    for word in ["runs already", &format!("http://localhost:{site}"), "status"] {
        assert!(said.contains(word), "{word} is missing: {said}");
    }
    Ok(())
}

async fn the_data_directory_may_stand_on_either_side(cluster: &Cluster) -> anyhow::Result<()> {
    let node = &cluster.nodes_of("pune")[0];
    let [system, of_node] = [&cluster.plan.data, &node.data].map(|path| path.to_string_lossy());
    for line in [
        vec!["--data", &*of_node, "as-node", "status"],
        vec!["as-node", "status", "--data", &*of_node],
        vec!["--data", &*system, "as-ctl", "district", "list"],
        vec!["as-ctl", "district", "list", "--data", &*system],
        vec!["ctl", "district", "list", "--data", &*system],
    ] {
        let output = Command::new(pariksha()).args(&line).output().await?;
        assert!(
            output.status.success(),
            "{line:?}: {}",
            String::from_utf8_lossy(&output.stderr)
        );
    }
    Ok(())
}
