//! Whether this machine's packet filter drops every new TCP connection from another machine to a port. It reads the rules of nftables and
//! iptables, which ufw and firewalld write, and that takes root. A condition that it does not understand may or may not hold, so it
//! never blames a firewall that lets anybody in.

mod iptables;
mod nftables;

use std::{collections::BTreeMap, net::SocketAddr};

use crate::system::run;

/// How deep chains may call each other. The kernel allows nftables 16 levels.
const DEPTH_MAX: usize = 32;

/// The first packet of a connection from the hall.
struct Packet {
    to: SocketAddr,
    /// The network card that has the address, where it is known.
    card: Option<String>,
}

/// Whether a condition holds for the packet. The least of several is their conjunction, and the greatest their disjunction.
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

/// Chains by name, with the rules that end or leave them.
#[derive(Debug, Default)]
struct Ruleset {
    chains: BTreeMap<String, Vec<(Holds, Action)>>,
    /// The chains that every incoming packet passes, each with whether its policy accepts.
    inputs: Vec<(String, bool)>,
}

/// What a chain may do with the packet, beside dropping it.
#[derive(Debug, Clone, Copy, Default)]
struct Fate {
    may_accept: bool,
    may_return: bool,
}

/// The chain that drops every connection to this address of the machine, for people. `None` where none does, or the rules cannot be read.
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
    /// The hall may be reached by another card too, but never by loopback.
    fn comes_by(&self, card: &str) -> Holds {
        match card {
            "lo" => Holds::No,
            _ if self.card.as_deref() == Some(card) => Holds::Yes,
            _ => Holds::Maybe,
        }
    }

    /// The hall's addresses are not known, but neither they nor the packet's destination are those of loopback.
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
