//! `parikshactl` behind a slow line.

use std::{fmt::Write as _, net::SocketAddr, time::Duration};

use tokio::{
    io::{AsyncReadExt, AsyncWriteExt},
    net::{TcpListener, TcpStream},
    task::JoinSet,
    time::{Instant, sleep},
};

use super::{codes_flag, import, registered};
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
    cluster
        .run_all(&["district add Pune", "exam create tet --title TET"])
        .await;
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let mut context = cluster.context.clone();
    context.urls = vec![format!("https://{}", listener.local_addr().unwrap())];
    cluster.write_context(&context);

    let mut list = "number,name,roll,district\n".to_owned();
    for number in 1..=1000 {
        writeln!(list, "{number},{},R{number},Pune", "Asha".repeat(20)).unwrap();
    }
    let flag = codes_flag(&cluster);
    let began = Instant::now();
    tokio::select! {
        () = relay(listener, cluster.running.ops_address(), Duration::from_millis(16)) => unreachable!(),
        code = import(&cluster, &list, &flag) => assert_eq!(code, 0),
    }
    assert!(began.elapsed() > SILENCE);
    assert_eq!(registered(&cluster).len(), 1000);
    cluster.stop().await;
}
