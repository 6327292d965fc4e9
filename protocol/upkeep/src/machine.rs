//! Checks of this machine alone: disk, ports, addresses, open files, certificates. They need no network and no running service.

use std::{
    fs::{self, File},
    io::{self, Write},
    net::{IpAddr, SocketAddr, TcpListener, UdpSocket},
    path::Path,
    time::Duration,
};

use daemon::own_server::{self, NotOwnServer};
use link::Identity;
use protocol::{
    time::Instant,
    wire::renewal::{ALARM_DAYS, URGENT_DAYS, days_until},
};

use crate::{
    finding::{Finding, Verdict},
    network,
    package::Package,
    system::run,
    volatile,
};

/// Less free space than this is a fault: the programs refuse new work, or soon will.
const FREE_BYTES_MIN: u64 = 256 << 20;

/// Less free space than this is a warning, because a large exam day may not fit.
const FREE_BYTES_RECOMMENDED: u64 = 2 << 30;

const WRITES: usize = 15;

/// An fsynced write that takes longer than this is a warning, because each answer waits for one. For comparison, a node
/// waits five times as long for its peer's copy.
const WRITE_MAX: Duration = Duration::from_millis(50);

/// The lowest limit on open files that gives no warning. Each candidate's connection needs a file descriptor.
const OPEN_FILES_MIN: u64 = 16_384;

/// The [`Finding::subject`] that reports a folder whose files will not survive a restart.
pub const VOLATILE: &str = "storage";

/// Checks the free space and speed of the disk for `data`, which need not exist yet. Storage that does not survive a
/// restart is only a warning.
pub fn disk(data: &Path) -> Vec<Finding> {
    let mut findings = node_disk(data);
    for finding in findings.iter_mut().filter(|finding| finding.subject == VOLATILE) {
        finding.verdict = Verdict::Warning;
    }
    findings
}

/// Like [`disk`], but volatile storage is a fault, because a node's disk may have the only copy of an answer.
pub fn node_disk(data: &Path) -> Vec<Finding> {
    let mut findings = storage(data);
    if findings.iter().all(|finding| finding.verdict != Verdict::Fault) {
        findings.push(speed(nearest(data)));
    }
    findings
}

/// Checks the free space for `data`, and whether it survives a restart. It writes nothing, so it is safe during an
/// exam.
pub fn storage(data: &Path) -> Vec<Finding> {
    let there = nearest(data);
    let volatile = volatile::cause(there).map(|cause| {
        let said = format!(
            "{} {cause}, so a restart or a power cut loses everything. Turn off what resets this machine, or mount a disk there.",
            there.display()
        );
        Finding::fault(VOLATILE, said, find_mount(there))
    });
    [space(there)].into_iter().chain(volatile).collect()
}

pub(crate) fn nearest(data: &Path) -> &Path {
    data.ancestors()
        .find(|path| path.exists())
        .unwrap_or(Path::new("."))
}

fn find_mount(there: &Path) -> String {
    format!("findmnt --target {}", there.display())
}

fn space(there: &Path) -> Finding {
    let place = there.display();
    let free = match rustix::fs::statvfs(there) {
        Ok(stat) => stat.f_bavail.saturating_mul(stat.f_frsize),
        Err(error) => return Finding::fault("disk", format!("{place}: {error}."), find_mount(there)),
    };
    if free >= FREE_BYTES_RECOMMENDED {
        return Finding::good("space", format!("{} GiB are free.", free >> 30));
    }
    let mount = run("findmnt", &["-n", "-o", "TARGET", "--target", &place.to_string()]);
    let mount = mount
        .ok()
        .and_then(|found| found.lines().last().map(str::to_owned));
    let largest = format!(
        "sudo du -xah {} | sort -h | tail -20",
        mount.as_deref().unwrap_or("/")
    );
    let left = format!(
        "Only {} MiB are free for {place}. Delete large files that are not Pariksha's.",
        free >> 20
    );
    if free < FREE_BYTES_MIN {
        Finding::fault("space", left, largest)
    } else {
        Finding::warning("space", left, largest)
    }
}

fn speed(there: &Path) -> Finding {
    let (place, look) = (there.display(), find_mount(there));
    match write_time(there) {
        Err(error) if error.kind() == io::ErrorKind::PermissionDenied => Finding::fault(
            "disk",
            format!("This user may not write to {place}. Give the command as root:"),
            "sudo !!",
        ),
        Err(error) => Finding::fault("disk", format!("{place} cannot be written: {error}."), look),
        Ok(time) if time > WRITE_MAX => {
            let said = format!(
                "A write takes {} ms, and every answer waits for one. Use an SSD.",
                time.as_millis()
            );
            Finding::warning("disk", said, "lsblk -o NAME,MODEL,ROTA,MOUNTPOINT")
        }
        Ok(time) => Finding::good(
            "disk",
            format!("A write takes {:.1} ms.", time.as_secs_f64() * 1000.0),
        ),
    }
}

/// Measures the median time of a small write followed by an fsync.
fn write_time(folder: &Path) -> io::Result<Duration> {
    let path = folder.join(format!("disk-check-{}", std::process::id()));
    let mut file = File::create_new(&path)?;
    fs::remove_file(&path)?;
    let mut times = Vec::new();
    for _ in 0..WRITES {
        let began = tokio::time::Instant::now();
        file.write_all(&[0; 4096])?;
        file.sync_data()?;
        times.push(began.elapsed());
    }
    times.sort_unstable();
    Ok(times[WRITES / 2])
}

/// Checks that the ports which a service needs are free. The service must not be running.
pub fn ports(tcp: &[SocketAddr], udp: &[SocketAddr]) -> Vec<Finding> {
    let tcp = tcp
        .iter()
        .map(|address| ("TCP", address, TcpListener::bind(address).map(drop)));
    let udp = udp
        .iter()
        .map(|address| ("UDP", address, UdpSocket::bind(address).map(drop)));
    let (mut free, mut taken) = (Vec::new(), Vec::new());
    for (kind, address, bound) in tcp.chain(udp) {
        match bound {
            Err(error) if error.kind() == io::ErrorKind::AddrInUse => {
                let (said, remedy) = port_holder(kind, *address);
                taken.push(Finding::fault("ports", said, remedy));
            }
            Err(error) if error.kind() == io::ErrorKind::AddrNotAvailable => {
                let said = format!(
                    "The settings name the address {}, which this machine does not have.",
                    address.ip()
                );
                taken.push(Finding::fault("ports", said, "hostname -I"));
            }
            // Other errors count as a free port, because only root can bind ports below 1024.
            Ok(()) | Err(_) => free.push(format!("{kind} {}", address.port())),
        }
    }
    if taken.is_empty() {
        taken.push(Finding::good("ports", format!("{} are free.", free.join(", "))));
    }
    taken
}

/// Returns a sentence that names the program using a port, and a command that helps to free it. `kind` is "TCP" or
/// "UDP".
pub fn port_holder(kind: &str, address: SocketAddr) -> (String, String) {
    let port = address.port();
    let flags = if kind == "TCP" { "-Hltnp" } else { "-Hlunp" };
    let listening = run("ss", &[flags, &format!("sport = :{port}")]).unwrap_or_default();
    let process = process_at(&listening, address);
    let group = process.and_then(|process| fs::read_to_string(format!("/proc/{process}/cgroup")).ok());
    let unit = group.as_deref().and_then(|group| group.trim().rsplit('/').next());
    if let Some(unit) = unit.filter(|unit| Path::new(unit).extension().is_some_and(|kind| kind == "service"))
    {
        let said =
            format!("{kind} {port} is taken by {unit}. If this machine does not need that, turn it off.");
        return (said, format!("sudo systemctl disable --now {unit}"));
    }
    let said = format!("{kind} {port} is taken by another program. Find it, and end it.");
    (said, format!("sudo ss {flags} 'sport = :{port}'"))
}

/// Finds, in the output of `ss`, the id of the process whose socket conflicts with `address`. A socket on another
/// address does not conflict, such as systemd-resolved's port 53 on 127.0.0.53.
fn process_at(listening: &str, address: SocketAddr) -> Option<&str> {
    let is_in_the_way = |line: &&str| {
        let local = line
            .split_whitespace()
            .nth(3)
            .and_then(|local| local.rsplit_once(':'));
        let host = local
            .and_then(|(host, _)| host.split('%').next())
            .unwrap_or_default();
        let Ok(held) = host.trim_matches(['[', ']']).parse::<IpAddr>() else {
            return host == "*";
        };
        held == address.ip() || held.is_unspecified() || address.ip().is_unspecified()
    };
    let line = listening.lines().find(is_in_the_way)?;
    line.split("pid=").nth(1)?.split(',').next()
}

/// Returns this machine's IPv4 addresses without loopback, or its stable IPv6 addresses if it has none.
pub fn addresses() -> Vec<IpAddr> {
    let listed = run("hostname", &["-I"]).unwrap_or_default();
    let all = listed.split_whitespace().filter_map(|word| word.parse().ok());
    let ipv4: Vec<IpAddr> = all.filter(IpAddr::is_ipv4).collect();
    if ipv4.is_empty() {
        network::stable_ipv6_addresses()
    } else {
        ipv4
    }
}

/// Returns whether `address` belongs to this machine, by trying to bind it.
pub fn is_here(address: IpAddr) -> bool {
    UdpSocket::bind((address, 0)).is_ok()
}

/// Checks the open-file limit of the process whose data directory is `data`. Returns `None` if that process cannot be
/// found.
pub fn open_files(package: Package, data: &Path) -> Option<Finding> {
    let process: u32 = fs::read_to_string(data.join("running"))
        .ok()?
        .trim()
        .parse()
        .ok()?;
    let limits = fs::read_to_string(format!("/proc/{process}/limits")).ok()?;
    let line = limits
        .lines()
        .find_map(|line| line.strip_prefix("Max open files"))?;
    let allowed: u64 = line.split_whitespace().next()?.parse().ok()?;
    Some(if allowed < OPEN_FILES_MIN {
        let said =
            format!("It may open only {allowed} files, and each connection is one. Set LimitNOFILE=65536.");
        Finding::warning(
            "open files",
            said,
            format!("sudo systemctl edit {}", package.name),
        )
    } else {
        Finding::good("open files", format!("{allowed} are allowed."))
    })
}

/// Checks how long this machine's link certificate remains valid. `remedy` is the command that renews it.
pub fn certificate(identity: &Identity, now: Instant, remedy: &str) -> Finding {
    match days_until(identity.validity().not_after.into(), now) {
        ..0 => Finding::fault(
            "certificates",
            "This machine's certificate has ended, or its clock is far ahead.",
            remedy,
        ),
        days @ 0..=URGENT_DAYS => Finding::fault(
            "certificates",
            format!("This machine's ends in {days} days."),
            remedy,
        ),
        days if days <= ALARM_DAYS => Finding::warning(
            "certificates",
            format!("This machine's ends in {days} days."),
            remedy,
        ),
        days => Finding::good(
            "certificates",
            format!("Good for {days} days, and renewed by themselves."),
        ),
    }
}

/// Reports that the server at `address` runs from another directory than `data`. It replaces [`silent_service`], whose
/// remedies would turn that server off, or start an old disk beside it.
pub fn another_server(package: Package, data: &Path, address: SocketAddr) -> Option<Finding> {
    let Err(NotOwnServer::Another { other, .. }) = own_server::check(data, address) else {
        return None;
    };
    let (data, other) = (data.display(), other.display());
    let said = format!(
        "The server at {address} runs from {other} and not from {data}, so it was not asked. To check that server:"
    );
    // One PC has only the program `pariksha`, which contains the others.
    let is_one_pc = std::env::current_exe().is_ok_and(|own| own.ends_with(Package::ONE_PC.name));
    let program = match package.name.strip_prefix("pariksha-") {
        Some(role) if is_one_pc => format!("pariksha as-{role}"),
        _ => package.name.to_owned(),
    };
    let remedy = format!("sudo {program} doctor --data {other}");
    Some(Finding::fault("service", said, remedy))
}

/// Reports that the service does not answer, with a remedy. It also runs the `ports` check, unless the service is
/// active and so uses those ports itself.
pub fn silent_service(package: Package, ports: impl FnOnce() -> Vec<Finding>) -> Vec<Finding> {
    let name = package.name;
    let state = run("systemctl", &["show", "--value", "-p", "ActiveState", name]).unwrap_or_default();
    let mut findings = vec![if matches!(&*state, "active" | "activating") {
        let said = "It does not answer: it is starting, or fails again and again. Its last lines say why.";
        Finding::fault("service", said, format!("sudo journalctl -u {name} -n 20"))
    } else {
        Finding::fault(
            "service",
            "It does not run.",
            format!("sudo systemctl start {name}"),
        )
    }];
    if state != "active" {
        findings.extend(ports());
    }
    findings
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_port_that_is_taken_is_a_fault_with_a_remedy() {
        let held = TcpListener::bind("127.0.0.1:0").unwrap();
        let found = ports(&[held.local_addr().unwrap()], &["127.0.0.1:0".parse().unwrap()]);
        let [found] = found.as_slice() else {
            panic!("{found:?}")
        };
        assert_eq!(found.verdict, Verdict::Fault);
        assert!(
            found
                .said
                .starts_with(&format!("TCP {} is taken", held.local_addr().unwrap().port()))
        );
        assert!(found.remedy.is_some());
    }

    #[test]
    fn a_program_at_another_address_is_not_blamed_for_a_port() {
        let stub = "UNCONN 0 0 127.0.0.53%lo:53 0.0.0.0:* users:((\"systemd-resolve\",pid=7,fd=13))\n";
        let (one, every) = ("192.168.1.11:53".parse().unwrap(), "0.0.0.0:53".parse().unwrap());
        assert_eq!(
            (process_at(stub, one), process_at(stub, every)),
            (None, Some("7"))
        );
        for held in ["192.168.1.11", "0.0.0.0", "*", "[::]"] {
            let both = format!("{stub}UNCONN 0 0 {held}:53 *:* users:((\"dnsmasq\",pid=8,fd=4))");
            assert_eq!(process_at(&both, one), Some("8"), "{held}");
        }
    }

    #[test]
    fn the_disk_of_a_folder_that_is_to_come_is_tried_and_nothing_is_left_there() {
        let folder = tempfile::tempdir().unwrap();
        assert_eq!(disk(&folder.path().join("not/yet"))[0].subject, "space");
        assert_eq!(fs::read_dir(folder.path()).unwrap().count(), 0);
    }
}
