//! An installation that is made with the operating guide's own commands, as an operations team makes it. Each command is
//! typed twice, and all once more while the servers run. Then it stands behind the guide's nginx.

mod guide;
mod proxy;
mod set_up;

use anyhow::{Result, ensure};
use reqwest::StatusCode;
use tests::{backup::Drive, cluster::until};

use self::guide::{Desk, Port};

async fn until_probe(desk: &Desk, port: Port, path: &str, wanted: StatusCode) -> Result<()> {
    let url = format!("https://{}{path}", desk.address(port));
    until(&format!("{url} gives {wanted}"), async || {
        let reply = proxy::client(1)?.get(&url).send().await?;
        ensure!(reply.status() == wanted, "{}", reply.status());
        ensure!(reply.bytes().await?.is_empty(), "the reply reveals something");
        Ok(())
    })
    .await
}

/// The second of two coordinators stops, so the first has no majority, and the node delivers nothing.
async fn readiness_follows_the_majority(desk: &mut Desk) -> Result<()> {
    for port in [Port::Api, Port::Console, Port::ExamPage, Port::Portal] {
        until_probe(desk, port, "/live", StatusCode::OK).await?;
        until_probe(desk, port, "/ready", StatusCode::OK).await?;
    }
    desk.stop("coordinator-2").await?;
    for port in [Port::Api, Port::Console] {
        until_probe(desk, port, "/ready", StatusCode::SERVICE_UNAVAILABLE).await?;
        until_probe(desk, port, "/live", StatusCode::OK).await?;
    }
    desk.stop("coordinator-1").await?;
    until("the node has lost its line", async || {
        let status = desk.json("pariksha-node status").await?;
        ensure!(status["wan"]["state"] == "cut", "{}", status["wan"]);
        Ok(())
    })
    .await?;
    until_probe(desk, Port::ExamPage, "/ready", StatusCode::OK).await
}

#[tokio::test(flavor = "multi_thread")]
async fn the_guides_commands_can_be_repeated_and_its_nginx_keeps_clients_apart() -> Result<()> {
    let drive = Drive::mount()?;
    let mut desk = Desk::new(drive.path())?;
    set_up::main_server(&mut desk).await?;
    set_up::exam_server(&mut desk).await?;
    set_up::monitoring(&mut desk).await?;
    proxy::keeps_clients_apart(&desk).await?;
    set_up::certificates_and_portal(&mut desk).await?;
    set_up::settings_and_officers(&mut desk).await?;
    desk.type_all_again().await?;
    set_up::other_requests_are_refused(&desk).await?;
    assert_eq!(
        desk.untyped(),
        [""; 0],
        "type these in this test, or list them as no set-up"
    );
    readiness_follows_the_majority(&mut desk).await
}
