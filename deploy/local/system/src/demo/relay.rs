//! The UDP relays that simulate the demonstration's lines. There is one from each node to each coordinator, and one in
//! front of each node that has peers. A relay applies its line's conditions to every datagram silently, as a real
//! network does.

use std::{collections::BTreeMap, net::SocketAddr};

use anyhow::Context;
use daemon::Tasks;
use rand::RngExt;
use tokio::{net::UdpSocket, time::Instant};

pub use crate::demo::line::{Line, Lines};
use crate::demo::{line::Way, plan::RelayPlan};

const DATAGRAM_BYTES_MAX: usize = 65_535;

/// The maximum number of datagrams that a relay holds back. Further ones are dropped, as in any router.
const HELD_MAX: usize = 4096;

pub async fn start(plan: RelayPlan, lines: &Lines, tasks: &Tasks) -> anyhow::Result<()> {
    let near = UdpSocket::bind(plan.listen)
        .await
        .with_context(|| format!("the relay cannot bind {}", plan.listen))?;
    let far = UdpSocket::bind("127.0.0.1:0")
        .await
        .context("the relay cannot bind a port")?;
    far.connect(plan.to).await?;
    let relay = Relay {
        near,
        far,
        lines: lines.clone(),
        plan,
        speaker: None,
        held: BTreeMap::new(),
        taken: 0,
    };
    tasks.spawn("relay", relay.carry(tasks.child_token()));
    Ok(())
}

/// A side of the relay: `Near` faces the node that dials, and `Far` faces the target.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Side {
    Near,
    Far,
}

/// A datagram that is held back until it is due.
struct Held {
    to: Side,
    datagram: Vec<u8>,
}

struct Relay {
    near: UdpSocket,
    far: UdpSocket,
    lines: Lines,
    plan: RelayPlan,
    /// The address that last sent to the near socket, and to which replies go. Only one node dials each relay, from one
    /// socket.
    speaker: Option<SocketAddr>,
    /// The held datagrams, ordered by when they are due and then by `taken`.
    held: BTreeMap<(Instant, u64), Held>,
    /// The number of datagrams that have ever been delayed. It keeps the keys of `held` unique and in order.
    taken: u64,
}

// === impl Relay ===

impl Relay {
    async fn carry(mut self, stop: daemon::CancellationToken) -> anyhow::Result<()> {
        let (mut up, mut down) = (vec![0; DATAGRAM_BYTES_MAX], vec![0; DATAGRAM_BYTES_MAX]);
        loop {
            let due = self.held.first_key_value().map(|((due, _), _)| *due);
            // A receive error is only an ICMP report of a closed port. The line itself is intact, so carry on.
            tokio::select! {
                () = stop.cancelled() => return Ok(()),
                received = self.near.recv_from(&mut up) => if let Ok((length, from)) = received {
                    self.speaker = Some(from);
                    self.take(Side::Far, &up[..length]).await;
                },
                received = self.far.recv(&mut down) => match received {
                    Ok(length) => self.take(Side::Near, &down[..length]).await,
                    Err(_) => tokio::task::yield_now().await,
                },
                () = until(due) => self.release().await,
            }
        }
    }

    async fn take(&mut self, to: Side, datagram: &[u8]) {
        let way = if (to == Side::Near) == self.plan.home_dials {
            Way::ToHome
        } else {
            Way::FromHome
        };
        let dice = rand::rng().random_range(0..100);
        let now = Instant::now();
        match self
            .lines
            .carry(self.plan.line, way, datagram.len() as u64, dice, now)
        {
            Some(due) if due <= now && self.held.is_empty() => self.send(to, datagram).await,
            Some(due) if self.held.len() < HELD_MAX => {
                self.taken += 1;
                let datagram = datagram.to_vec();
                self.held.insert((due, self.taken), Held { to, datagram });
            }
            // The line dropped the datagram, or too many are held.
            Some(_) | None => {}
        }
    }

    async fn release(&mut self) {
        if let Some((_, held)) = self.held.pop_first() {
            self.send(held.to, &held.datagram).await;
        }
    }

    async fn send(&self, to: Side, datagram: &[u8]) {
        // A datagram that cannot be sent is lost, as on any line.
        match (to, self.speaker) {
            (Side::Far, _) => drop(self.far.send(datagram).await),
            (Side::Near, Some(speaker)) => drop(self.near.send_to(datagram, speaker).await),
            (Side::Near, None) => {}
        }
    }
}

async fn until(due: Option<Instant>) {
    match due {
        Some(due) => tokio::time::sleep_until(due).await,
        None => std::future::pending().await,
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;
    use crate::demo::plan::{LineName, Plan};

    async fn hears(socket: &UdpSocket) -> bool {
        let mut buffer = [0; 64];
        tokio::time::timeout(Duration::from_millis(300), socket.recv_from(&mut buffer))
            .await
            .is_ok()
    }

    struct Bench {
        centre: UdpSocket,
        node: UdpSocket,
        relay: SocketAddr,
        lines: Lines,
        tasks: Tasks,
    }

    async fn bench() -> Bench {
        let bind = || UdpSocket::bind("127.0.0.1:0");
        let centre = bind().await.unwrap();
        let relay = bind().await.unwrap().local_addr().unwrap();
        let plan = RelayPlan {
            line: LineName::Wan("mumbai"),
            home_dials: true,
            listen: relay,
            to: centre.local_addr().unwrap(),
        };
        let (lines, tasks) = (
            Lines::of(&Plan::of_directory("x".as_ref(), 0)),
            Tasks::new(daemon::CancellationToken::new()),
        );
        start(plan, &lines, &tasks).await.unwrap();
        Bench {
            node: bind().await.unwrap(),
            centre,
            relay,
            lines,
            tasks,
        }
    }

    #[tokio::test]
    async fn a_cut_line_carries_nothing_and_a_healed_one_carries_again() {
        let bench = bench().await;
        for (line, carried) in [(Line::Whole, true), (Line::Cut, false), (Line::Whole, true)] {
            bench.lines.set_wan("mumbai", line).unwrap();
            bench.node.send_to(b"datagram", bench.relay).await.unwrap();
            assert_eq!(hears(&bench.centre).await, carried, "{line:?}");
        }
        assert!(bench.tasks.stop(Duration::from_secs(2)).await.is_clean());
    }

    #[tokio::test]
    async fn a_deaf_district_is_heard_and_hears_nothing() {
        let bench = bench().await;
        bench.lines.set_wan("mumbai", Line::Deaf).unwrap();
        bench.node.send_to(b"one", bench.relay).await.unwrap();
        let (_, from) = bench.centre.recv_from(&mut [0; 64]).await.unwrap();
        bench.centre.send_to(b"answer", from).await.unwrap();
        assert!(!hears(&bench.node).await);
        bench.lines.set_wan("mumbai", Line::Mute).unwrap();
        bench.node.send_to(b"two", bench.relay).await.unwrap();
        assert!(!hears(&bench.centre).await);
        bench.centre.send_to(b"answer", from).await.unwrap();
        assert!(hears(&bench.node).await);
        assert!(bench.tasks.stop(Duration::from_secs(2)).await.is_clean());
    }

    #[tokio::test]
    async fn a_slow_line_carries_everything_late_and_in_order() {
        let bench = bench().await;
        bench.lines.set_wan("mumbai", Line::Delay(200)).unwrap();
        let sent = Instant::now();
        for number in 0..5_u8 {
            bench.node.send_to(&[number], bench.relay).await.unwrap();
        }
        for number in 0..5_u8 {
            let mut buffer = [0; 64];
            bench.centre.recv_from(&mut buffer).await.unwrap();
            assert_eq!(buffer[0], number);
        }
        assert!(sent.elapsed() >= Duration::from_millis(200));
        assert!(bench.tasks.stop(Duration::from_secs(2)).await.is_clean());
    }
}
