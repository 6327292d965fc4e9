//! Checks whether this machine's packet filter drops every new TCP connection from other machines to a port. It reads
//! the rules of nftables and iptables, which ufw and firewalld write, and so needs root. It treats a condition that it
//! does not understand as possibly true, so it never blames a firewall that lets some connection in.

mod iptables;
mod nftables;

use std::{collections::BTreeMap, net::SocketAddr};

use crate::system::run;

/// The maximum depth of jumps between chains that is followed. The kernel allows nftables 16 levels.
const DEPTH_MAX: usize = 32;

/// The simulated packet: the first packet of a TCP connection from a computer in the exam hall.
struct Packet {
    to: SocketAddr,
    /// The network interface that has the address `to`, if it is known.
    card: Option<String>,
}

/// Whether a condition is true of the packet, in three-valued logic. `min` is AND, and `max` is OR.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Holds {
    No,
    Maybe,
    Yes,
}

#[derive(Debug, Clone, PartialEq, Eq)]
enum Action {
    Accept,
    Drop,
    Return,
    Jump(String),
    Goto(String),
}

/// A firewall's chains by name, reduced to the rules that accept, drop, return or jump.
#[derive(Debug, Default)]
struct Ruleset {
    chains: BTreeMap<String, Vec<(Holds, Action)>>,
    /// The input chains that every incoming packet passes through, each with whether its default policy is to accept.
    inputs: Vec<(String, bool)>,
}

/// What a chain might do with the packet, other than drop it.
#[derive(Debug, Clone, Copy, Default)]
struct Fate {
    may_accept: bool,
    may_return: bool,
}

/// Names the chain that drops every connection to `to`, an address of this machine. Returns `None` if no chain does, or
/// if the rules cannot be read.
pub fn blocker(to: SocketAddr) -> Option<String> {
    if !rustix::process::geteuid().is_root() || to.ip().is_loopback() {
        return None;
    }
    let listed = run("ip", &["-o", "address", "show", "to", &to.ip().to_string()]).unwrap_or_default();
    let card = listed.split_whitespace().nth(1).map(str::to_owned);
    let packet = Packet { to, card };
    let by_nftables =
        || nftables::parse(&run("nft", &["--json", "list", "ruleset"]).ok()?, &packet)?.blocker();
    let by_iptables = || {
        let program = if to.is_ipv4() {
            "iptables-save"
        } else {
            "ip6tables-save"
        };
        iptables::parse(&run(program, &["-t", "filter"]).ok()?, &packet).blocker()
    };
    by_nftables()
        .or_else(by_iptables)
        .map(|chain| format!("the chain {chain}"))
}

impl Holds {
    fn when(is_so: bool) -> Self {
        if is_so { Self::Yes } else { Self::No }
    }

    fn negated(self) -> Self {
        match self {
            Self::No => Self::Yes,
            Self::Maybe => Self::Maybe,
            Self::Yes => Self::No,
        }
    }
}

impl Packet {
    /// Returns whether the packet arrives on the interface `card`. It may also arrive on an interface that does not
    /// have its address, but never on loopback.
    fn comes_by(&self, card: &str) -> Holds {
        match card {
            "lo" => Holds::No,
            _ if self.card.as_deref() == Some(card) => Holds::Yes,
            _ => Holds::Maybe,
        }
    }

    /// Returns whether the packet's source or destination is in `network`. The hall's addresses are unknown, so the
    /// only certainty is that neither is a loopback address.
    fn has_address_in(network: &str) -> Holds {
        let is_loopback = network.starts_with("127.") || matches!(network, "::1" | "::1/128");
        if is_loopback { Holds::No } else { Holds::Maybe }
    }
}

impl Ruleset {
    fn blocker(&self) -> Option<String> {
        let mut known = BTreeMap::new();
        let blocking = self.inputs.iter().find(|(chain, accepts)| {
            let fate = self.fate(chain, DEPTH_MAX, &mut known);
            !(fate.may_accept || (fate.may_return && *accepts))
        });
        blocking.map(|(chain, _)| chain.clone())
    }

    fn fate<'a>(&'a self, chain: &'a str, depth: usize, known: &mut BTreeMap<&'a str, Fate>) -> Fate {
        let anything = Fate {
            may_accept: true,
            may_return: true,
        };
        let (Some(rules), Some(depth)) = (self.chains.get(chain), depth.checked_sub(1)) else {
            return anything;
        };
        if let Some(fate) = known.get(chain) {
            return *fate;
        }
        let (mut fate, mut goes_on) = (Fate::default(), true);
        for (holds, action) in rules.iter().filter(|(holds, _)| *holds != Holds::No) {
            let mut comes_back = false;
            match action {
                Action::Accept => fate.may_accept = true,
                Action::Drop => {}
                Action::Return => fate.may_return = true,
                Action::Jump(other) | Action::Goto(other) => {
                    let there = self.fate(other, depth, known);
                    fate.may_accept |= there.may_accept;
                    comes_back = there.may_return && matches!(action, Action::Jump(_));
                    fate.may_return |= there.may_return && !comes_back;
                }
            }
            if *holds == Holds::Yes && !comes_back {
                goes_on = false;
                break;
            }
        }
        fate.may_return |= goes_on;
        known.insert(chain, fate);
        fate
    }
}

#[cfg(test)]
fn packet(port: u16) -> Packet {
    Packet {
        to: ([192, 168, 1, 11], port).into(),
        card: Some("eth0".into()),
    }
}
