//! `parikshactl status`: coordinators and districts at a glance.

use ops_api::OutstandingSite;
use ops_api::{
    DistrictStatus, NodeStatus, SittingAttendance, SittingCounts, Status, Wan,
    exam_day::monitoring::GetStatus,
    machines::backups::{BackupCheck, BackupStatus},
};
use papers::plural::counted;

use crate::{
    client::Client,
    failure::Failure,
    machines::{members, tls},
    output::{Output, table},
};

pub(crate) async fn run(client: &Client, output: &Output) -> Result<(), Failure> {
    let status = output
        .spin("asking the main server", client.call(GetStatus {}))
        .await?;
    output.show(&status, text)
}

fn text(status: &Status) -> String {
    let alarms = if status.alarms.is_empty() {
        "no alarms".to_owned()
    } else {
        let lines: Vec<String> = status
            .alarms
            .iter()
            .map(|alarm| format!("ALARM {alarm}"))
            .collect();
        lines.join("\n")
    };
    let leader = match status.leader {
        Some(_) => "",
        None => "there is no leader just now: changes wait\n",
    };
    format!(
        "{}\n\n{}\n\n{}{}{}{}{}{}{leader}{alarms}",
        members::coordinators(&status.coordinators),
        districts(&status.districts),
        sittings(&status.sittings),
        outstanding(&status.outstanding),
        slow_lines(&status.districts),
        not_ready(&status.districts),
        venues(&status.districts),
        backups(status)
    )
}

fn backups(status: &Status) -> String {
    let lines = status.continuous_backups.iter().map(|(id, backup)| {
        format!(
            "the backup of machine {id} in {} {}\n",
            crate::output::printable(&backup.folder),
            with_check(&backup_state(backup), backup)
        )
    });
    let on_own_disk = status.own_disk_backup.iter().map(|backup| {
        format!(
            "the machine that answers has no drive for its backup. The one on its own disk, in {}, {}\n",
            crate::output::printable(&backup.folder),
            backup_state(backup)
        )
    });
    lines.chain(on_own_disk).collect::<Vec<_>>().concat()
}

fn backup_state(backup: &BackupStatus) -> String {
    match (backup.current_at.map(crate::times::shown), backup.lacks()) {
        (None, _) => "is not complete yet".into(),
        (Some(at), None) => format!("had everything at {at}"),
        (Some(at), Some(lacks)) => format!("is INCOMPLETE: it lacks {lacks}, and had all else at {at}"),
    }
}

fn with_check(state: &str, backup: &BackupStatus) -> String {
    match (backup.checked_at.map(crate::times::shown), backup.checked_by) {
        (None, _) => state.into(),
        (Some(at), None) => format!("{state}; checked at {at}"),
        (Some(at), Some(BackupCheck::TrialRestore)) => format!("{state}; checked by a trial restore at {at}"),
        (Some(at), Some(BackupCheck::Reading)) => {
            format!(
                "{state}; only read at {at}, because that machine could not finish a trial restore, which needs room and memory"
            )
        }
    }
}

/// Returns one line that summarises all venues with nodes of their own. The alarms name any that are in trouble.
fn venues(districts: &[DistrictStatus]) -> String {
    let venues: Vec<_> = districts.iter().flat_map(|district| &district.venues).collect();
    if venues.is_empty() {
        return String::new();
    }
    let count = |is_so: fn(&NodeStatus) -> bool| {
        venues
            .iter()
            .flat_map(|venue| &venue.nodes)
            .filter(|node| is_so(node))
            .count()
    };
    format!(
        "{} own exam servers: {} of {} are heard, {} not ready, {} on a slow line. `parikshactl readiness` says more\n",
        counted(venues.len(), "exam centre has its", "exam centres have their"),
        count(|node| node.wan == Wan::Connected),
        count(|_| true),
        count(|node| !node.not_ready.is_empty()),
        count(|node| node.slow_line.is_some())
    )
}

/// Formats a line for each sitting, with its counts summed over all districts.
fn sittings(rows: &[SittingAttendance]) -> String {
    let lines = rows
        .chunk_by(|one, next| one.sitting == next.sitting)
        .map(|rows| {
            let sum = |of: fn(SittingCounts) -> u64| rows.iter().map(|row| of(row.counts)).sum::<u64>();
            format!(
                "sitting {}, {}: {} expected, {} not begun, {} sitting, {} handed in\n",
                rows[0].sitting,
                rows[0].title,
                sum(|counts| counts.expected),
                sum(|counts| counts.not_begun),
                sum(|counts| counts.open),
                sum(|counts| counts.handed_in)
            )
        });
    lines.collect()
}

/// Formats a line for each sitting that has ended, but whose answers have not arrived from every site. The districts'
/// table cannot show that, because it counts only the answers that nodes have reported.
fn outstanding(sites: &[OutstandingSite]) -> String {
    let lines = sites
        .chunk_by(|one, next| one.sitting == next.sitting)
        .map(|sites| {
            let (written_off, waiting): (Vec<_>, Vec<_>) =
                sites.iter().partition(|one| one.written_off.is_some());
            let part = |(what, sites): (&str, Vec<&OutstandingSite>)| {
                let names: Vec<_> = sites.iter().map(|one| one.name()).collect();
                (!names.is_empty()).then(|| {
                    format!(
                        "{what} {}",
                        ops_api::first_names(names.iter().map(String::as_str))
                    )
                })
            };
            let parts: Vec<_> = [("waiting for", waiting), ("written off:", written_off)]
                .into_iter()
                .filter_map(part)
                .collect();
            let line = format!(
                "sitting {} is not delivered from everywhere; {}",
                sites[0].sitting,
                parts.join("; ")
            );
            crate::output::printable(&line) + "\n"
        });
    lines.collect()
}

/// Formats a line for each node that has undelivered answers and a slow connection.
fn slow_lines(districts: &[DistrictStatus]) -> String {
    let nodes = districts.iter().flat_map(|district| &district.nodes);
    let lines = nodes.filter_map(|node| {
        let waiting =
            Some(node.acknowledged.saturating_sub(node.delivered)).filter(|answers| *answers > 0)?;
        Some(format!(
            "slow line: {}: {}; {}\n",
            node.name,
            counted(waiting, "answer waits", "answers wait"),
            node.slow_line?
        ))
    });
    lines.collect()
}

fn not_ready(districts: &[DistrictStatus]) -> String {
    let nodes = districts.iter().flat_map(|district| &district.nodes);
    let lines = nodes.flat_map(|node| {
        let line = |reason: &String| format!("not ready: {}: {reason}\n", node.name);
        node.not_ready.iter().map(line)
    });
    lines.collect()
}

fn districts(rows: &[DistrictStatus]) -> String {
    let header = [
        "district",
        "WAN",
        "registered",
        "signed in",
        "open",
        "submitted",
        "acknowledged",
        "delivered",
        "lag s",
        "heard s ago",
        "certificate",
        "disks",
    ];
    let mut lines = Vec::new();
    for row in rows {
        let counts = row.candidates;
        lines.push(vec![
            row.name.clone(),
            district_wan(row),
            counts.registered.to_string(),
            counts.signed_in.to_string(),
            counts.open.to_string(),
            counts.submitted.to_string(),
            row.acknowledged.to_string(),
            row.delivered.to_string(),
            format!(
                "{:.1}",
                row.all_nodes().map(|node| node.lag_seconds).fold(0.0, f64::max)
            ),
            String::new(),
            String::new(),
            String::new(),
        ]);
        lines.extend(row.nodes.iter().map(|node| {
            let mut line = vec![format!("  {}", node.name), wan(node.wan).to_owned()];
            line.extend(std::iter::repeat_n(String::new(), 4));
            line.extend([
                node.acknowledged.to_string(),
                node.delivered.to_string(),
                format!("{:.1}", node.lag_seconds),
                last_heard(node),
                tls::days(node.certificate_days),
                node.replicated
                    .map_or("?", |is_replicated| if is_replicated { "2" } else { "1" })
                    .to_owned(),
            ]);
            line
        }));
    }
    table(&header, lines)
}

fn last_heard(node: &NodeStatus) -> String {
    match (node.last_heard_seconds, node.wan) {
        (Some(ago), _) => format!("{ago:.0}"),
        (None, Wan::Never) => "never".to_owned(),
        (None, Wan::Cut | Wan::Connected) => "?".to_owned(),
    }
}

/// Formats a district's WAN column. A district or a venue does not count as cut off while any of its nodes is
/// connected.
fn district_wan(district: &DistrictStatus) -> String {
    let connected = |nodes: &[NodeStatus]| nodes.iter().filter(|node| node.wan == Wan::Connected).count();
    let own = match (district.wan, connected(&district.nodes)) {
        (Wan::Cut, count @ 1..) => format!("{count} of {}", district.nodes.len()),
        (all, _) => wan(all).to_owned(),
    };
    let heard = district
        .venues
        .iter()
        .filter(|venue| connected(&venue.nodes) > 0)
        .count();
    match (district.nodes.len(), district.venues.len()) {
        (_, 0) => own,
        (0, all) => format!("{heard} of {}", counted(all, "exam centre", "exam centres")),
        (_, all) => format!(
            "{own}; {heard} of {}",
            counted(all, "exam centre", "exam centres")
        ),
    }
}

fn wan(wan: Wan) -> &'static str {
    match wan {
        Wan::Connected => "connected",
        Wan::Cut => "CUT",
        Wan::Never => "never seen",
    }
}
