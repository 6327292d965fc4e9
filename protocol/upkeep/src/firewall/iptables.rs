//! Reads the table `filter` as `iptables-save` prints it.

use super::{Action, Holds, Packet, Ruleset};

pub(super) fn parse(saved: &str, packet: &Packet) -> Ruleset {
    let mut ruleset = Ruleset::default();
    for line in saved.lines() {
        // Remove quoted strings, such as comments and log prefixes, which may contain anything.
        let unquoted: String = line.replace("\\\"", "").split('"').step_by(2).collect();
        match &unquoted.split_whitespace().collect::<Vec<_>>()[..] {
            [declared, policy, ..] if declared.starts_with(':') => {
                ruleset.chains.entry(declared[1..].to_owned()).or_default();
                if *declared == ":INPUT" {
                    ruleset.inputs.push(("INPUT".to_owned(), *policy != "DROP"));
                }
            }
            ["-A", chain, words @ ..] => {
                let rules = ruleset.chains.entry((*chain).to_owned()).or_default();
                rules.extend(rule(words, packet));
            }
            _ => {}
        }
    }
    ruleset
}

/// Parses one rule into its condition and action. Returns `None` for a rule that only counts or logs.
fn rule(words: &[&str], packet: &Packet) -> Option<(Holds, Action)> {
    let mut all = Holds::Yes;
    for (at, option) in words.iter().enumerate().filter(|(_, word)| word.starts_with('-')) {
        let value = words.get(at + 1).copied().unwrap_or_default();
        let holds = match *option {
            "-j" => return Some((all, action(value)?)),
            "-g" => return Some((all, Action::Goto(value.to_owned()))),
            "-m" | "--comment" => continue,
            "-p" => Holds::when(matches!(value, "tcp" | "6" | "all")),
            "-i" => packet.comes_by(value),
            "-s" | "-d" => Packet::has_address_in(value),
            "--dport" | "--dports" => any(value, |ports| has_port(ports, packet.to.port())),
            "--ctstate" | "--state" => any(value, |state| Holds::when(state == "NEW")),
            _ => Holds::Maybe,
        };
        let is_negated = words[..at].last() == Some(&"!");
        all = all.min(if is_negated { holds.negated() } else { holds });
    }
    None
}

/// Parses a `-j` target. An unknown target is treated as a jump to an unknown chain, which may do anything.
fn action(target: &str) -> Option<Action> {
    Some(match target {
        "ACCEPT" => Action::Accept,
        "DROP" | "REJECT" => Action::Drop,
        "RETURN" => Action::Return,
        "LOG" | "NFLOG" => return None,
        chain => Action::Jump(chain.to_owned()),
    })
}

fn any(list: &str, holds: impl Fn(&str) -> Holds) -> Holds {
    list.split(',').map(holds).max().unwrap_or(Holds::Maybe)
}

fn has_port(ports: &str, port: u16) -> Holds {
    let (first, last) = ports.split_once(':').unwrap_or((ports, ports));
    match (first.parse(), last.parse()) {
        (Ok(first), Ok(last)) => Holds::when((first..=last).contains(&port)),
        _ => Holds::Maybe,
    }
}

#[cfg(test)]
mod tests {
    use super::{super::packet, *};

    /// Rules in the style that ufw writes.
    const RULES: &str = r#"*filter
:INPUT DROP [0:0]
:before - [0:0]
:not-local - [0:0]
:user - [0:0]
-A INPUT -j before
-A INPUT -m limit --limit 3/min -j LOG --log-prefix "[UFW BLOCK] -j ACCEPT"
-A before -i lo -j ACCEPT
-A before -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
-A before -p icmp -m icmp --icmp-type 8 -j ACCEPT
-A before -j not-local
-A before -d 224.0.0.251/32 -p udp -m udp --dport 5353 -j ACCEPT
-A before -j user
-A not-local -m addrtype --dst-type LOCAL -j RETURN
-A not-local -j DROP
-A user -i eth0 -p tcp -m tcp --dport 8005 -j REJECT --reject-with tcp-reset
-A user -p tcp -m multiport --dports 22,8000:8010 -m comment --comment "a \" -j DROP" -j ACCEPT
-A user -s 10.0.0.0/8 -p tcp -m tcp --dport 9000 -j ACCEPT
-A user -p tcp -m tcp --dport 9001 -j NFQUEUE
-A user ! -p tcp -j ACCEPT
COMMIT"#;

    #[test]
    fn a_port_is_blocked_only_if_nobody_may_get_in() {
        let is_blocked = |port| parse(RULES, &packet(port)).blocker().is_some();
        assert_eq!([443, 8005, 8011].map(is_blocked), [true; 3]);
        assert_eq!([22, 8010, 9000, 9001].map(is_blocked), [false; 4]);
        let open = RULES.replace(":INPUT DROP", ":INPUT ACCEPT");
        assert_eq!(parse(&open, &packet(443)).blocker(), None);
        assert_eq!(parse("", &packet(443)).blocker(), None);
    }
}
