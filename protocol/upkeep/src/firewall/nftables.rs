//! Reads what `nft --json list ruleset` prints. A chain is named by its family, its table and its own name.

use serde_json::Value;

use super::{Action, Holds, Packet, Ruleset};

pub(super) fn parse(json: &str, packet: &Packet) -> Option<Ruleset> {
    let (listed, mut ruleset): (Value, _) = (serde_json::from_str(json).ok()?, Ruleset::default());
    let objects = listed["nftables"].as_array()?;
    let family = if packet.to.is_ipv4() { "ip" } else { "ip6" };
    let table_of = |object: &Value, key: &str| {
        let own = object["family"]
            .as_str()
            .filter(|own| ["inet", family].contains(own))?;
        Some(format!("{own} {}", object[key].as_str()?))
    };
    let dormant = objects.iter().map(|object| &object["table"]);
    let dormant = dormant.filter(|table| table["flags"].to_string().contains("dormant"));
    let dormant: Vec<_> = dormant.filter_map(|table| table_of(table, "name")).collect();
    for (chain, rule) in objects.iter().map(|object| (&object["chain"], &object["rule"])) {
        if let Some(table) = table_of(chain, "table").filter(|table| !dormant.contains(table)) {
            let name = format!("{table} {}", chain["name"].as_str()?);
            ruleset.chains.entry(name.clone()).or_default();
            if chain["hook"] == "input" && chain["type"] == "filter" {
                ruleset.inputs.push((name, chain["policy"] != "drop"));
            }
        } else if let Some(table) = table_of(rule, "table") {
            let name = format!("{table} {}", rule["chain"].as_str()?);
            let rules = rules(rule["expr"].as_array()?, &table, packet);
            ruleset.chains.entry(name).or_default().extend(rules);
        }
    }
    Some(ruleset)
}

/// Parses the statements of one rule. A rule with a verdict map becomes one rule for each entry of the map.
fn rules(statements: &[Value], table: &str, packet: &Packet) -> Vec<(Holds, Action)> {
    let (mut all, mut found) = (Holds::Yes, Vec::new());
    for statement in statements {
        let Some((kind, body)) = statement.as_object().and_then(|one| one.iter().next()) else {
            continue;
        };
        match kind.as_str() {
            "counter" | "log" => {}
            "match" => all = all.min(holds(&body["left"], body["op"].as_str(), &body["right"], packet)),
            "vmap" => match body["data"]["set"].as_array() {
                Some(entries) => found.extend(entries.iter().filter_map(|entry| {
                    let holds = holds(&body["key"], Some("=="), &entry[0], packet);
                    Some((all.min(holds), action(&entry[1], table)?))
                })),
                None => found.push((all.min(Holds::Maybe), Action::Accept)),
            },
            // An iptables extension cannot be interpreted here, and a queue's program may decide anything, so assume
            // that it may accept.
            "xt" | "queue" | "synproxy" if body["type"] != "match" => {
                found.push((all.min(Holds::Maybe), Action::Accept));
            }
            _ => match action(statement, table) {
                Some(action) => found.push((all, action)),
                None => all = all.min(Holds::Maybe),
            },
        }
    }
    found
}

fn action(statement: &Value, table: &str) -> Option<Action> {
    let (kind, body) = statement.as_object()?.iter().next()?;
    let target = || Some(format!("{table} {}", body["target"].as_str()?));
    Some(match kind.as_str() {
        "accept" => Action::Accept,
        "drop" | "reject" => Action::Drop,
        "return" => Action::Return,
        "jump" => Action::Jump(target()?),
        "goto" => Action::Goto(target()?),
        _ => return None,
    })
}

fn holds(left: &Value, operator: Option<&str>, right: &Value, packet: &Packet) -> Holds {
    let word = |value: &Value| value.as_str().unwrap_or_default().to_owned();
    let (header, field) = (
        word(&left["payload"]["protocol"]),
        word(&left["payload"]["field"]),
    );
    let other_family = if packet.to.is_ipv4() { "ip6" } else { "ip" };
    // A condition on a header that the packet lacks is false, even when it is negated.
    if [
        other_family,
        "udp",
        "udplite",
        "icmp",
        "icmpv6",
        "igmp",
        "sctp",
        "dccp",
        "esp",
        "ah",
    ]
    .contains(&&*header)
    {
        return Holds::No;
    }
    let (meta, tracked) = (word(&left["meta"]["key"]), word(&left["ct"]["key"]));
    let holds = any(right, &|value| match (&*field, &*meta, &*tracked) {
        ("dport", ..) => has_port(value, packet.to.port()),
        ("protocol" | "nexthdr", ..) | (_, "l4proto", _) => Holds::when(value == "tcp" || value == 6),
        ("saddr" | "daddr", ..) => {
            Packet::has_address_in(value["prefix"]["addr"].as_str().unwrap_or(&word(value)))
        }
        (_, "iif" | "iifname", _) => packet.comes_by(&word(value)),
        (.., "state") if value.is_string() => Holds::when(value == "new"),
        (.., "status") if value == "dnat" => Holds::No,
        _ => Holds::Maybe,
    });
    match operator {
        Some("==" | "in") => holds,
        Some("!=") => holds.negated(),
        _ => Holds::Maybe,
    }
}

/// Evaluates `holds` for the value `right`, or for any element if that is a list or an anonymous set. A named set
/// yields `Maybe`, because it can change at any time.
fn any(right: &Value, holds: &dyn Fn(&Value) -> Holds) -> Holds {
    match right["set"].as_array().or(right.as_array()) {
        Some(values) => values
            .iter()
            .map(|value| any(value, holds))
            .max()
            .unwrap_or(Holds::No),
        None if right.as_str().is_some_and(|name| name.starts_with('@')) => Holds::Maybe,
        None if right["elem"].is_object() => any(&right["elem"]["val"], holds),
        None => holds(right),
    }
}

fn has_port(value: &Value, port: u16) -> Holds {
    let bound = |end: usize| value.as_u64().or(value["range"][end].as_u64());
    match (bound(0), bound(1)) {
        (Some(first), Some(last)) => Holds::when((first..=last).contains(&port.into())),
        _ => Holds::Maybe,
    }
}

#[cfg(test)]
mod tests {
    use super::{super::packet, *};

    /// Output of nft with three tables: one in the style of firewalld, one that closes port 8005, and one for IPv6
    /// only.
    const RULES: &str = include_str!("sample.json");

    #[test]
    fn a_port_is_blocked_only_if_nobody_may_get_in() {
        let blocker = |port| parse(RULES, &packet(port)).unwrap().blocker();
        for port in [443, 7411, 8011, 9002] {
            assert_eq!(blocker(port).as_deref(), Some("inet school input"), "{port}");
        }
        assert_eq!(blocker(8005).as_deref(), Some("ip second input"));
        assert_eq!([22, 8010, 9000, 9001].map(blocker), [None, None, None, None]);
    }
}
