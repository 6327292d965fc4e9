//! `parikshactl` behind a slow line.

use std::{fmt::Write as _, net::SocketAddr, time::Duration};

use ops_api::Registered;
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt},
    net::{TcpListener, TcpStream},
    task::JoinSet,
    time::{Instant, sleep},
};

use crate::harness::Cluster;

const SILENCE: Duration = Duration::from_secs(2);

/// Relays connections, and lets 1 KiB go up in each pause.
async fn relay(listener: TcpListener, to: SocketAddr, pause: Duration) {
    let mut connections = JoinSet::<std::io::Result<()>>::new();
    loop {
        let (mut near, _) = listener.accept().await.unwrap();
        connections.spawn(async move {
            let mut far = TcpStream::connect(to).await?;
            let ((mut from_near, mut to_near), (mut from_far, mut to_far)) = (near.split(), far.split());
            let up = async {
                let mut buffer = [0; 1024];
                while let length @ 1.. = from_near.read(&mut buffer).await? {
                    to_far.write_all(&buffer[..length]).await?;
                    sleep(pause).await;
                }
                to_far.shutdown().await
            };
            tokio::try_join!(up, tokio::io::copy(&mut from_far, &mut to_near)).map(drop)
        });
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_upload_may_take_longer_than_the_read_timeout_while_it_keeps_coming() {
    let cluster = Cluster::start_with(&[], |settings| {
        settings.ops.read_timeout_ms = SILENCE.as_millis() as u64;
    })
    .await;
    assert_eq!(cluster.ctl(&["district", "add", "Pune"]).await, 0);
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let mut context = cluster.context.clone();
    context.urls = vec![format!("https://{}", listener.local_addr().unwrap())];
    cluster.write_context(&context);

    let mut roster = "number,name,roll,district,batch\n".to_owned();
    for number in 1..=1000 {
        writeln!(roster, "{number},{},R{number},Pune,A", "Asha".repeat(20)).unwrap();
    }
    let (file, codes) = (cluster.file("roster.csv", &roster), cluster.path("codes.csv"));
    let import = ["roster", "import", &file, "--codes", codes.to_str().unwrap()];
    let began = Instant::now();
    tokio::select! {
        () = relay(listener, cluster.running.ops_address(), Duration::from_millis(16)) => unreachable!(),
        code = cluster.ctl(&import) => assert_eq!(code, 0),
    }
    assert!(began.elapsed() > SILENCE);
    let registered: Registered = cluster.get("candidates").await;
    assert_eq!(registered.candidates.len(), 1000);
    cluster.stop().await;
}
