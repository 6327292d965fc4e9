//! `doctor`: checks the disk, the certificate, every byte of the files, and the service. It can run while the portal is
//! running.

use std::{
    io::{self, Read as _, Write as _},
    net::{Ipv4Addr, SocketAddr, TcpStream},
    path::PathBuf,
    process::{Command, Stdio},
    time::Duration,
};

use anyhow::Result;
use daemon::{Clock as _, SystemClock, own_server};
use portal_format::{Invitation, objections::lists_folder};
use protocol::{time::Instant, wire::renewal::days_until};
use upkeep::{Finding, Findings, machine};

use super::place::{PACKAGE, PortalDirectory};
use crate::{
    certificate_files::{CertificateFiles, host_of},
    data::each_name,
    disk::Disk,
    library::{Library, TestShelf},
    objections::{DAMAGED, exams_in},
    settings::HttpSettings,
};

/// Warn when a certificate has fewer days left than this. A 90-day certificate is normally renewed with 30 days left,
/// so its renewal must be failing.
const RENEWAL_DAYS: i64 = 14;
const ANSWER_WITHIN: Duration = Duration::from_secs(5);

pub(super) fn examine(place: &PortalDirectory) -> Result<Findings> {
    let (invitation, settings) = (place.invitation()?, place.settings()?);
    let mut findings = Findings::default();
    findings.add([Finding::good(
        "invitation",
        format!("It is the portal at {}.", invitation.url),
    )]);
    findings.add(machine::disk(place.path()));
    if Disk::new(&place.0, &settings.disk).is_full() {
        let look = format!("df -h {}", place.path().display());
        findings.add([Finding::fault(
            "space",
            "Objections are refused for lack of room.",
            look,
        )]);
    }
    findings.add(https(place, &settings.http, &invitation));
    findings.add(files(place, &invitation)?);
    findings.add(objections(place)?);
    findings.add(service(place, &settings.http));
    Ok(findings)
}

pub(super) fn https(
    place: &PortalDirectory,
    settings: &HttpSettings,
    invitation: &Invitation,
) -> Vec<Finding> {
    let Some(files) = CertificateFiles::of(settings) else {
        let address = settings.address;
        return vec![if address.ip().is_loopback() {
            Finding::good(
                "https",
                format!("A reverse proxy does it, and reaches the portal at {address}."),
            )
        } else {
            let said =
                format!("It serves plain HTTP at {address}. Let only the reverse proxy reach that port.");
            Finding::warning(
                "https",
                said,
                place.command("setup --behind-proxy --listen 127.0.0.1:7600"),
            )
        }];
    };
    let renew = place.command("setup --certificate FILE --key FILE");
    let certificate = match files.load() {
        Ok(certificate) => certificate,
        Err(why) => {
            return vec![Finding::fault(
                "certificate",
                format!("It cannot be used: {why}."),
                renew,
            )];
        }
    };
    let mut findings = Vec::from_iter(unreadable_for_service(place, &files));
    let host = host_of(&invitation.url);
    if !certificate.is_for(host) {
        let said = format!(
            "It is for {}, and candidates come to {host}.",
            certificate.names.join(", ")
        );
        findings.push(Finding::fault("certificate", said, &renew));
    }
    findings.push(
        match days_until(certificate.not_after, Instant(SystemClock.wall_ms())) {
            ..0 => Finding::fault(
                "certificate",
                "It has ended, or this machine's clock is far ahead.",
                renew,
            ),
            days @ 0..RENEWAL_DAYS => {
                Finding::warning("certificate", format!("It ends in {days} days. Renew it."), renew)
            }
            days => Finding::good("certificate", format!("Good for {days} days.")),
        },
    );
    findings
}

/// Returns a fault if the service's user cannot read the certificate or key. Root can read any file, so the test runs
/// as that user.
pub(super) fn unreadable_for_service(place: &PortalDirectory, files: &CertificateFiles) -> Option<Finding> {
    let user = PACKAGE.name;
    let is_unreadable = |path: &&PathBuf| {
        let mut test = Command::new("runuser");
        test.args(["-u", user, "--", "test", "-r"])
            .arg(path)
            .stdin(Stdio::null());
        test.output()
            .is_ok_and(|done| !done.status.success() && done.stderr.is_empty())
    };
    if !place.is_service_directory() || !rustix::process::geteuid().is_root() {
        return None;
    }
    let path = [&files.chain, &files.key]
        .into_iter()
        .find(is_unreadable)?
        .display();
    let said = format!(
        "The user {user} cannot read {path}. Copy chain and key to /etc/{user}, also at each renewal, and name the copies."
    );
    let remedy = format!(
        "sudo install -D -m 640 -g {user} -t /etc/{user} {} {}",
        files.chain.display(),
        files.key.display()
    );
    Some(Finding::fault("certificate", said, remedy))
}

fn files(place: &PortalDirectory, invitation: &Invitation) -> Result<Vec<Finding>> {
    let mut checked = Library::open(&place.0, &invitation.board_key)?.check_all();
    checked.extend(TestShelf::new(&place.0, &invitation.board_key).check_all()?);
    let fault = |(name, checked): &(_, Result<(), String>)| {
        let why = checked.as_ref().err()?;
        let said =
            format!("{name}: {why}. Over a line that happens by itself. Without one, use a USB drive.");
        Some(Finding::fault("files", said, place.command("import DIR")))
    };
    let faults: Vec<_> = checked.iter().filter_map(fault).collect();
    Ok(match checked.len() {
        0 => vec![Finding::warning(
            "files",
            "The main server has sent nothing yet. Ask there.",
            "parikshactl portal status",
        )],
        count if faults.is_empty() => vec![Finding::good(
            "files",
            format!("Checked whole, and sound: {count}."),
        )],
        _ => faults,
    })
}

/// Counts the objection lists of each exam. The portal cannot decrypt a list without its candidate's code, so it cannot
/// check their content.
fn objections(place: &PortalDirectory) -> io::Result<Vec<Finding>> {
    let (folder, mut findings) = (lists_folder(place.path()), Vec::new());
    for exam in exams_in(&folder)? {
        let (folder, mut lists, mut damaged) = (folder.join(&exam), 0, 0);
        each_name(&folder, |name| {
            lists += usize::from(name.parse::<u32>().is_ok());
            damaged += usize::from(name.contains(DAMAGED));
            Ok(())
        })?;
        findings.push(Finding::good(
            "objections",
            format!("Candidates who have objected in {exam}: {lists}."),
        ));
        if damaged > 0 {
            let said = format!(
                "Damaged lists that were set aside: {damaged}. The main server keeps what it had collected. Check the disk."
            );
            findings.push(Finding::warning(
                "objections",
                said,
                format!("sudo find {} -name '*{DAMAGED}*'", folder.display()),
            ));
        }
    }
    Ok(findings)
}

fn service(place: &PortalDirectory, settings: &HttpSettings) -> Vec<Finding> {
    let address = settings.metrics_address;
    if let Some(another) = machine::another_server(PACKAGE, place.path(), address) {
        return vec![another];
    }
    let is_running = own_server::check(place.path(), address).is_ok() && answers(address).unwrap_or(false);
    let mut findings = match (is_running, place.is_service_directory()) {
        (true, _) => {
            let runs = Finding::good(
                "service",
                format!("It runs, and listens at {}.", settings.address),
            );
            [runs]
                .into_iter()
                .chain(machine::open_files(PACKAGE, place.path()))
                .collect()
        }
        (false, true) => machine::silent_service(PACKAGE, || {
            machine::ports(&[settings.address, settings.metrics_address], &[])
        }),
        (false, false) => vec![Finding::warning(
            "service",
            "It does not run.",
            place.command("run"),
        )],
    };
    findings.extend(
        place
            .is_service_directory()
            .then(|| PACKAGE.starts_with_the_machine()),
    );
    findings
}

fn answers(mut address: SocketAddr) -> io::Result<bool> {
    if address.ip().is_unspecified() {
        address.set_ip(Ipv4Addr::LOCALHOST.into());
    }
    let mut stream = TcpStream::connect_timeout(&address, ANSWER_WITHIN)?;
    stream.set_read_timeout(Some(ANSWER_WITHIN))?;
    stream.write_all(b"GET /healthz HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n")?;
    let mut start = [0; 12];
    stream.read_exact(&mut start)?;
    Ok(&start == b"HTTP/1.1 200")
}
