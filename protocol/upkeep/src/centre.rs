//! Checks the connection to the centre: whether its names resolve, whether it answers over UDP and over TCP, and what
//! its clock shows. It changes nothing at the centre.

use std::{net::SocketAddr, time::Duration};

use daemon::{Clock, SystemClock};
use futures::{StreamExt, future::join_all, stream::FuturesUnordered};
use link::{Carrier, Closed, ConnectError, Limits, TrustAnchor};
use protocol::{
    time::Instant,
    wire::{
        join::JoinToken,
        probe::{GoodToken, Probe, ProbeAnswer},
    },
    zone::Zone,
};
use tokio::time::timeout;

use crate::finding::Finding;

const LOOK_UP_MAX: Duration = Duration::from_secs(6);

/// A clock that is off by more than this is a warning. At ten times as much, it is a fault.
const CLOCK_OFF_MS_MAX: i64 = 10_000;

/// The results of probing all coordinators.
#[derive(Debug)]
pub struct Reachability {
    looks: Vec<ProbeResult>,
    tcp_port: u16,
}

#[derive(Debug)]
struct ProbeResult {
    name: String,
    /// The address at which the coordinator answered, or else its first address. `None` if its name did not resolve.
    found: Option<SocketAddr>,
    udp: Reply,
    tcp: Reply,
}

#[derive(Debug)]
enum Reply {
    /// The coordinator's answer, and the milliseconds by which this machine's clock is ahead of it.
    Answer(ProbeAnswer, i64),
    /// The coordinator runs an older version that does not support probes.
    Earlier,
    /// The machine that answered is not a coordinator of this cluster.
    Stranger,
    Silent,
}

/// Resolves `host:port`. Returns no addresses if the lookup fails or times out.
pub async fn look_up(name: &str) -> Vec<SocketAddr> {
    let found = timeout(LOOK_UP_MAX, link::addresses(name)).await;
    found.ok().and_then(Result::ok).unwrap_or_default()
}

/// Returns the program version of the coordinator at `name` (`host:port`), if it answers a probe over UDP.
pub async fn version_at(name: &str, known: &TrustAnchor) -> Option<String> {
    let found = look_up(name).await;
    match ask_any(&found, known, Carrier::Udp, Probe::default(), &Limits::default())
        .await
        .1
    {
        Reply::Answer(answer, _) => Some(answer.version),
        Reply::Earlier | Reply::Stranger | Reply::Silent => None,
    }
}

/// Probes all `addresses` at once, because a network may carry only IPv4 or only IPv6. Returns the first address that
/// answers, with its reply.
async fn ask_any(
    addresses: &[SocketAddr],
    known: &TrustAnchor,
    carrier: Carrier,
    probe: Probe,
    limits: &Limits,
) -> (Option<SocketAddr>, Reply) {
    let mut asked = FuturesUnordered::new();
    for address in addresses.iter().copied() {
        asked.push(async move { (address, ask(address, known, carrier, probe, limits).await) });
    }
    let mut otherwise = Reply::Silent;
    while let Some((address, reply)) = asked.next().await {
        match reply {
            Reply::Answer(..) | Reply::Earlier => return (Some(address), reply),
            Reply::Stranger => otherwise = reply,
            Reply::Silent => {}
        }
    }
    (None, otherwise)
}

async fn ask(
    address: SocketAddr,
    known: &TrustAnchor,
    carrier: Carrier,
    probe: Probe,
    limits: &Limits,
) -> Reply {
    let link = match Box::pin(link::probe_connect(address, known.clone(), carrier, limits)).await {
        Ok(link) => link,
        Err(ConnectError::Refused {
            reason: Closed::NoCommonVersion,
            ..
        }) => return Reply::Earlier,
        Err(ConnectError::Refused {
            reason: Closed::RefusedHere(_),
            ..
        }) => return Reply::Stranger,
        Err(_) => return Reply::Silent,
    };
    let sent = Instant(SystemClock.wall_ms());
    match timeout(link::GUEST_TIME_MAX, link.ask::<ProbeAnswer>(&probe)).await {
        Ok(Ok(Some(answer))) => {
            let ahead_ms = sent.since_ms(answer.now);
            Reply::Answer(answer, ahead_ms)
        }
        Ok(Ok(None) | Err(_)) | Err(_) => Reply::Silent,
    }
}

impl Reply {
    fn is_there(&self) -> bool {
        matches!(self, Self::Answer(..) | Self::Earlier)
    }
}

impl Reachability {
    /// Probes all `coordinators` at once over both UDP and TCP, and asks them to check `token`.
    pub async fn to(
        coordinators: &[String],
        known: &TrustAnchor,
        token: Option<&JoinToken>,
        limits: &Limits,
    ) -> Self {
        let token = token.map(|token| (token.newcomer, JoinToken::secret_hash(&token.secret)));
        let look = async |name: &String| {
            let found = look_up(name).await;
            let by = |carrier| ask_any(&found, known, carrier, Probe { token }, limits);
            let ((by_udp, udp), (by_tcp, tcp)) = tokio::join!(by(Carrier::Udp), by(Carrier::Tcp));
            ProbeResult {
                name: name.clone(),
                found: by_udp.or(by_tcp).or(found.first().copied()),
                udp,
                tcp,
            }
        };
        Self {
            looks: join_all(coordinators.iter().map(look)).await,
            tcp_port: limits.tcp_port,
        }
    }

    /// Returns the names of the coordinators that answered.
    pub fn answering(&self) -> Vec<String> {
        let there = self
            .looks
            .iter()
            .filter(|look| look.udp.is_there() || look.tcp.is_there());
        there.map(|look| look.name.clone()).collect()
    }

    /// Returns the program versions in the coordinators' answers.
    pub fn versions(&self) -> Vec<String> {
        self.answers().map(|(answer, _)| answer.version.clone()).collect()
    }

    /// Returns the addresses at which coordinators answered.
    pub fn answering_addresses(&self) -> impl Iterator<Item = SocketAddr> {
        let there = self
            .looks
            .iter()
            .filter(|look| look.udp.is_there() || look.tcp.is_there());
        there.filter_map(|look| look.found)
    }

    /// Returns the names of the coordinators that answer over UDP but not over TCP, among those for which TCP is
    /// enabled.
    pub fn without_tcp(&self, limits: &Limits) -> Vec<String> {
        let is_tried = |look: &&ProbeResult| look.found.is_some_and(|udp| limits.tcp_address(udp).is_some());
        let lacking = self.looks.iter().filter(is_tried);
        let lacking = lacking.filter(|look| look.udp.is_there() && !look.tcp.is_there());
        lacking.map(|look| look.name.clone()).collect()
    }

    /// Returns the centre's verdict on the join token. One coordinator that accepts it is enough, because the others
    /// may lag behind.
    pub fn token(&self) -> Option<Result<GoodToken, String>> {
        let said = self.answers().filter_map(|(answer, _)| answer.token.clone());
        said.max_by_key(Result::is_ok)
    }

    /// Reports [`Self::token`] as a finding. `again` is the command that makes a new invitation at the centre.
    pub fn token_finding(&self, again: &str) -> Option<Finding> {
        Some(match self.token()? {
            Ok(good) => Finding::good("invitation", format!("For {}.", good.whose)),
            Err(why) => Finding::fault(
                "invitation",
                format!(
                    "The main server says: {why}. Is it another machine's, or an old one? If you have no other, the board makes one:"
                ),
                again,
            ),
        })
    }

    /// Reports whether the coordinators' names resolve, or `None` if all are given as IP addresses. `by_address` is the
    /// remedy, a command that uses an address instead.
    pub fn names(&self, by_address: &str) -> Option<Finding> {
        let named = self
            .looks
            .iter()
            .filter(|look| look.name.parse::<SocketAddr>().is_err());
        let (found, lost): (Vec<&ProbeResult>, Vec<&ProbeResult>) =
            named.partition(|look| look.found.is_some());
        let Some(first) = lost.first() else {
            return found
                .first()
                .map(|_| Finding::good("DNS", "The main server's names are found."));
        };
        let said = format!(
            "{} is not found. Mend the name server in /etc/resolv.conf, or ask the board for the main server's address and put that for ADDRESS.",
            first.name
        );
        Some(Finding::warning("DNS", said, by_address))
    }

    /// Reports whether the centre answers, and whether UDP gets through. If no coordinator answers, the finding is
    /// created by `grave`, which is `Finding::warning` or `Finding::fault`.
    pub fn lines(&self, grave: fn(&'static str, String, String) -> Finding) -> Vec<Finding> {
        let (there, all, port) = (self.answering().len(), self.looks.len(), self.tcp_port);
        let address = self.looks.iter().find_map(|look| look.found);
        if there == 0 {
            let is_stranger = |look: &ProbeResult| {
                matches!(look.udp, Reply::Stranger) || matches!(look.tcp, Reply::Stranger)
            };
            let said = match address {
                _ if self.looks.iter().any(is_stranger) => {
                    "Another installation answers at the main server's address. Ask the board.".to_owned()
                }
                Some(address) => format!(
                    "The main server does not answer. Look at the cable and the router. The firewall must let UDP {} or TCP {port} out to {}.",
                    address.port(),
                    address.ip()
                ),
                None => "No address of the main server is known.".to_owned(),
            };
            let remedy = address.map_or("cat /etc/resolv.conf".to_owned(), |address| {
                format!("ip route get {}", address.ip())
            });
            return vec![grave("centre", said, remedy)];
        }
        let udp = if self.looks.iter().any(|look| look.udp.is_there()) {
            Finding::good("UDP", "It gets through.")
        } else {
            let said = format!(
                "UDP {} is blocked on the way to the main server. The link goes over TCP {port} instead, and is just as safe.",
                address.map_or(0, |address| address.port())
            );
            Finding::good("UDP", said)
        };
        vec![
            Finding::good(
                "centre",
                format!("{there} of {all} machines of the main server answer."),
            ),
            udp,
        ]
    }

    /// Compares this machine's clock with the centre's.
    pub fn clock(&self, zone: &Zone) -> Finding {
        let Some(ahead_ms) = self
            .answers()
            .map(|(_, ahead_ms)| ahead_ms)
            .min_by_key(|ms| ms.abs())
        else {
            let shown = zone.format(Instant(SystemClock.wall_ms()), "%-d %B %Y, %H:%M");
            let said = format!(
                "It shows {shown} in {}, and nobody can be asked. Compare it with a watch, and set it if they differ.",
                zone.place()
            );
            return Finding::warning("clock", said, set_clock(zone, "YYYY-MM-DD HH:MM"));
        };
        clock_finding(ahead_ms)
    }

    fn answers(&self) -> impl Iterator<Item = (&ProbeAnswer, i64)> {
        let replies = self.looks.iter().flat_map(|look| [&look.udp, &look.tcp]);
        replies.filter_map(|reply| match reply {
            Reply::Answer(answer, ahead_ms) => Some((answer, *ahead_ms)),
            Reply::Earlier | Reply::Stranger | Reply::Silent => None,
        })
    }
}

/// Returns the shell command that sets this machine's clock to `time` in `zone`. It turns NTP off meanwhile,
/// because `set-time` is refused while NTP is on, even if no time server is reachable. It sets `TZ`, because the
/// machine's zone is often UTC and Debian 12's systemd refuses a zone within the time.
fn set_clock(zone: &Zone, time: &str) -> String {
    format!(
        "sudo timedatectl set-ntp false; sudo TZ={} timedatectl set-time '{time}'; sudo timedatectl set-ntp true",
        zone.name()
    )
}

/// Returns the advice for setting the clock by hand, when there is no connection.
pub fn set_clock_by_hand(zone: &Zone) -> String {
    format!(
        "Set the clock right, for example: {}",
        set_clock(zone, "2027-01-31 09:45")
    )
}

fn clock_finding(ahead_ms: i64) -> Finding {
    if ahead_ms.abs() <= CLOCK_OFF_MS_MAX {
        return Finding::good("clock", "It agrees with the main server's.");
    }
    let seconds = (ahead_ms.abs() + 500) / 1000;
    let far = match seconds {
        ..120 => format!("{seconds} seconds"),
        120..172_800 => format!("{} h {} min", (seconds + 30) / 3600, (seconds + 30) / 60 % 60),
        _ => format!("{} days", (seconds + 43_200) / 86_400),
    };
    // Suggest a relative adjustment rather than a time, so that the command is still right if somebody types it
    // tomorrow.
    let (way, step) = if ahead_ms > 0 {
        ("ahead of", format!("{seconds}s ago"))
    } else {
        ("behind", format!("+{seconds}s"))
    };
    let remedy = set_clock(&Zone::INDIA, &step);
    let said = format!("It is {far} {way} the main server's. Type this once.");
    if ahead_ms.abs() > 10 * CLOCK_OFF_MS_MAX {
        Finding::fault("clock", said, remedy)
    } else {
        Finding::warning("clock", said, remedy)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::finding::Verdict;

    #[test]
    fn a_wrong_clock_is_told_how_far_to_step_and_which_way() {
        assert_eq!(clock_finding(-9_000).verdict, Verdict::Good);
        assert_eq!(clock_finding(30_000).verdict, Verdict::Warning);
        let ahead = clock_finding(19_799_700);
        assert!(ahead.verdict == Verdict::Fault && ahead.said.contains("5 h 30 min ahead"));
        assert!(ahead.remedy.unwrap().contains("'19800s ago'"));
        let behind = clock_finding(-400 * 86_400_000);
        assert!(behind.said.contains("400 days behind") && behind.remedy.unwrap().contains("'+34560000s'"));
    }
}
