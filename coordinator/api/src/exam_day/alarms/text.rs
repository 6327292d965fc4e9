//! An alarm in English: what is wrong, then what to do. Nothing here names a command. Scripts match these sentences in the status's
//! `alarms`, so their words are part of the API.

use std::fmt;

use protocol::wire::renewal::URGENT_DAYS;

use super::{Alarm, AlarmKind as Kind, AlarmPlace, CertificateCause as Cause, Named};

impl fmt::Display for Alarm {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}", self.problem(), self.remedy())
    }
}

/// Writes the name of the node, or else of the district, or else of the coordinator.
impl fmt::Display for AlarmPlace {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (self.node.as_ref().or(self.district.as_ref()), self.coordinator) {
            (Some(named), _) => f.write_str(&named.name),
            (None, Some(id)) => write!(f, "machine {id} of the main server"),
            (None, None) => f.write_str("the main server"),
        }
    }
}

impl Alarm {
    /// Returns the English text on what is wrong and what follows from it.
    #[rustfmt::skip] // One kind a line reads as a table.
    pub fn problem(&self) -> String {
        let place = &self.place;
        let Named { id: sitting, name: title } = place.sitting.clone().unwrap_or_default();
        match &self.kind {
            Kind::LogIncident { fault, log, detail, count, .. } => {
                let fault = serde_json::to_value(fault).unwrap_or_default();
                format!("{}: log {log}: {detail} ({count} times)", fault.as_str().unwrap_or_default())
            }
            Kind::NodeIncident { text, .. } => format!("incident: {text}"),
            Kind::Irregularity { text, .. } if place.sitting.is_none() => format!("incident: {text}"),
            Kind::Irregularity { text, .. } => format!("incident in sitting {sitting}, {title}: {text}"),
            Kind::UnseenIncidents { omitted: 0 } => "when you have looked at these incidents".to_owned(),
            Kind::UnseenIncidents { omitted } => format!("there are {omitted} more incidents"),
            Kind::NearLimit { what, count, max } if place.node.is_some() => format!("the main server has {count} {what} of {place}, and takes {max} at most"),
            Kind::NearLimit { what, count, max } => format!("the main server has {count} {what}, and takes {max} at most"),
            Kind::SittingsLost { sittings } => format!("the main server was put back from a copy that lacks sittings which exam servers have: {}", sittings.iter().map(u32::to_string).collect::<Vec<_>>().join(", ")),
            Kind::ClosingLost { exam: Some(exam), edition } => format!("the main server was put back from a copy that lacks edition {edition} of the answer sheets of exam {exam}"),
            Kind::ClosingLost { exam: None, edition } => format!("the main server was put back from a copy that lacks a closed exam, and edition {edition} of its answer sheets"),
            Kind::PortalTrouble { url, problems } => format!("portal {url}: {}", problems.join(". Also, ")),
            Kind::ResultOutdated { exam, publication } => format!("the result of exam {exam} has changed since publication {publication}, whose marks and certificates are still valid"),
            Kind::CorrectionNotScheduled { exam, publication } => format!("publication {publication} corrects the result of exam {exam}, but the portal still shows the old one"),
            Kind::GrantsNotConfirmed { count } => format!("accounts and tokens that one person made alone do not work, and there {} {count}", if *count == 1 { "is" } else { "are" }),
            Kind::LinksNotApproved { count } => format!("candidates are not sent to addresses that officers have not approved, and there {} {count}", if *count == 1 { "is" } else { "are" }),
            Kind::OfficerReset { account, .. } => format!("somebody at a machine of the main server has announced a reset of the officer {account}, and can take that account two days after the announcement"),
            Kind::WildcardAddress { address } => format!("{place} is registered at {address}, where no other machine finds it"),
            Kind::OpenFiles { open, max } => format!("{place}: {open} of {max} files that this process may open are open"),
            Kind::DataRecovered { text } => text.clone(),
            Kind::BackupTrouble { folder, problem } => format!("the backup of {place} in {folder}: {problem}"),
            Kind::EvidenceNotCopied { problem } => format!("{place} lacks {problem}"),
            Kind::ArchiveDamaged { sittings } => format!("{place} has damaged or missing files in its archive, and cannot read the recorded answers of sittings {}", sittings.iter().map(u32::to_string).collect::<Vec<_>>().join(", ")),
            Kind::CoordinatorIsCopy { address } => format!("this is a copy of {place}, which runs at {address}: nobody hears it, and nothing that is done here counts"),
            Kind::CoordinatorRunsTwice { address } => format!("{place} runs twice: a copy of it runs at {address}. Nobody hears the copy"),
            Kind::DiskNearlyFull { free_bytes, needed_bytes } => format!("the disk of {place} is nearly full: {} MiB are free, {} are needed", free_bytes >> 20, needed_bytes >> 20),
            Kind::CoordinatorLags { lag_seconds } => format!("{place} lags {lag_seconds} s behind the others. It catches up by itself; if another fails before that, releases and deliveries wait for it"),
            Kind::ClockSkew { ahead_ms, is_served: true } => format!("{}; exam servers that are linked to it are told that time and set it aside", skew(place, *ahead_ms)),
            Kind::ClockSkew { ahead_ms, is_served: false } => format!("{}; no deadline moves", skew(place, *ahead_ms)),
            Kind::CertificateEnds { days_left, cause } => certificate(place, *days_left, *cause),
            Kind::CaBeingReplaced => "the main server's CA is being replaced".to_owned(),
            Kind::CaEnds { days_left } => format!("the main server's CA {}. Browsers refuse the exam servers after its end", ends(*days_left)),
            Kind::WebCertificateEnds { days_left: ..0 } => format!("{place}: its certificate for browsers HAS ENDED"),
            Kind::WebCertificateEnds { days_left } => format!("{place}: its certificate for browsers ends in {days_left} days"),
            Kind::UpgradeUnfinished => "some of what this version can do waits until the upgrade is finished".to_owned(),
            Kind::NoLeader { answering, members } => format!("the main server has no leader: {answering} of {members} machines answer, and more than half must. Imports, releases and results wait; exams in the districts go on"),
            Kind::TooFewCoordinators { voters, recommended } => format!("too few machines: the main server has {voters} of {recommended}, so it stops when one fails"),
            Kind::CoordinatorSilent { address } => format!("{place} at {address} does not answer"),
            Kind::RepeatedQuestions(repeated) => format!("`{title}`: {repeated}"),
            Kind::OtherMaximum(other) => format!("`{title}`: {other}"),
            Kind::NobodyBegan { expected, open_minutes } => format!("{place}: nobody has begun `{title}`, which opened {open_minutes} minutes ago; {expected} should sit there"),
            Kind::CutBeforeStart { expected, open_minutes, silent_seconds } => format!("{place}: nothing is heard {}, and {expected} should sit `{title}` there, which opened {open_minutes} minutes ago", silence(*silent_seconds)),
            Kind::CutWhileSitting { open, silent_seconds } => format!("{place}: nothing is heard {}, and {open} were sitting `{title}`. If only the line is down, they go on. If the server is off, they cannot", silence(*silent_seconds)),
            Kind::NoAnswers { open, quiet_minutes } => format!("{place}: {open} are sitting `{title}`, and none has answered for {quiet_minutes} minutes. The hall may have no power or no network"),
            Kind::NodeSilent { silent_seconds, connected_node: other } => {
                let district = place.district.clone().unwrap_or_default().name;
                format!("{district}: {place} was not heard {}, though {other} is: it is off, or its cable is out. Candidates go on at {other}", silence(Some(*silent_seconds)))
            }
            Kind::Unreplicated { nodes } => format!("{place}: no other exam server confirms the answers of {}, so each is on one disk until the main server has it. The exam servers reach the main server but not each other, or a disk is slow or full", nodes.join(" and ")),
            Kind::SittingNotDelivered { more: 0 } => format!("{place} is cut off, and has not confirmed that it has sitting {sitting} `{title}` with its paper"),
            Kind::SittingNotDelivered { more } => format!("{place} is cut off, and has not confirmed that it has sitting {sitting} `{title}` with its paper, nor {more} more"),
            Kind::ConnectionsStalled => format!("{place}: many connections are stalled or idle. Somebody may be trying to block it, or the candidates' network is failing. It goes on, and closes the slowest when it needs room"),
            Kind::NodeRunsTwice => format!("{place} runs twice: somebody started a copy of its machine. The answers of both count"),
            Kind::NoNode { expected } => format!("{place} has no exam server of its own, so {expected} cannot begin `{title}`"),
            Kind::DistrictNotKnown => format!("{place} is cut off or lags, and sits `{title}`"),
            Kind::NodeNotReady { reasons } => format!("{place} is not ready: {}", reasons.join("; ")),
            Kind::PaperNotReleased { paper } => format!("paper {paper} will not be released when `{title}` opens"),
            Kind::AnswersOutstanding { detail, .. } => format!("{place} has not delivered `{title}`: {detail}"),
            Kind::Venues { cause, venues } if place.sitting.is_some() => format!("{place}, `{title}`: {}", cause.problem(venues)),
            Kind::Venues { cause, venues } => format!("{place}: {}", cause.problem(venues)),
            Kind::Unknown(_) => format!("{place} has an alarm that only a later version can describe"),
        }
    }

    /// Returns the English text on what to do. It continues [`Self::problem`], so it begins with punctuation.
    #[rustfmt::skip] // One kind a line reads as a table.
    pub(super) fn remedy(&self) -> &'static str {
        let is_node = self.place.node.is_some();
        match &self.kind {
            Kind::LogIncident { .. } | Kind::NodeIncident { .. } | Kind::Irregularity { .. } | Kind::DataRecovered { .. } | Kind::NoLeader { .. } | Kind::CoordinatorSilent { .. } | Kind::PortalTrouble { .. }
            | Kind::BackupTrouble { .. }
            | Kind::EvidenceNotCopied { .. } | Kind::Unknown(_) => "",
            Kind::ArchiveDamaged { .. } => ". Until they are repaired, its new backups lack those answers too. It repairs them by itself from another machine that runs and has them, or once you connect a drive with an earlier backup and name it as the backup's folder. You can also import the exported logs of an exam server that still has those answers",
            Kind::UnseenIncidents { omitted: 0 } => ", mark them as seen",
            Kind::UnseenIncidents { .. } => ". Look at all of them, and mark them as seen",
            Kind::NearLimit { .. } if is_node => ". When nobody sits there, remove the exam server and join it anew",
            Kind::NearLimit { .. } => ". If coming exams need more, set up a new installation for them, and keep this one for its results",
            Kind::SittingsLost { .. } => ". Take each back, which plans it again as it was",
            Kind::ClosingLost { exam: Some(_), .. } => ". Take back its lost sittings, if any, and then the closing from the board's copy of the sheets",
            Kind::ClosingLost { exam: None, .. } => ". Create the exam under its old name, take back its sittings, and then the closing from the board's copy of the sheets. If it was a test, there is no such copy: let its examiner create it again under its old title",
            Kind::ResultOutdated { .. } => ". Publish a revised result",
            Kind::CorrectionNotScheduled { .. } => ". Put it on the portal",
            Kind::GrantsNotConfirmed { .. } => ". Remove those that the board does not know, and confirm the others",
            Kind::LinksNotApproved { .. } => ". Approve the links",
            Kind::OfficerReset { .. } => ". Unless the board wants that, an officer must cancel it",
            Kind::WildcardAddress { .. } if is_node => ": have the district register the exam server's real address",
            Kind::WildcardAddress { .. } => ": set link.advertise in its coordinator.toml, and restart it",
            Kind::OpenFiles { .. } => ": raise the limit (LimitNOFILE of its service, or `ulimit -Hn`) and restart it",
            Kind::CoordinatorIsCopy { .. } | Kind::CoordinatorRunsTwice { .. } => "; stop it",
            Kind::DiskNearlyFull { .. } => "; make room there, and delete nothing of Pariksha's",
            Kind::CoordinatorLags { .. } => ". If this lasts, check its line and its disk",
            Kind::ClockSkew { .. } => "; set that clock right (chrony or another NTP service)",
            Kind::CertificateEnds { cause: Cause::NotRenewed, .. } if is_node => ". Give it a line to the main server, or renew it by a file",
            Kind::CertificateEnds { cause: Cause::NotRenewed, .. } => ". Check its clock and its file cluster.key. If that does not help, stop it and renew it by hand",
            Kind::CertificateEnds { cause: Cause::ExternalIssuer, .. } => ": put a new one into identity/https.crt, and restart the program",
            Kind::CertificateEnds { cause: Cause::AwaitsIdle, .. } => ": leave the machine on",
            Kind::CaBeingReplaced => ": take the steps that are left",
            Kind::CaEnds { .. } => ". Replace it",
            Kind::WebCertificateEnds { .. } => ". Renew it",
            Kind::UpgradeUnfinished => ": finish it when all machines run well with it. Until then each can go back to the version before",
            Kind::TooFewCoordinators { .. } => ". Add the next",
            Kind::RepeatedQuestions(_) => ". Use another paper, or drop those questions after the closing",
            Kind::OtherMaximum(_) => ". Correct their electives before they begin",
            Kind::NobodyBegan { .. } | Kind::CutBeforeStart { .. } | Kind::CutWhileSitting { .. } | Kind::NoAnswers { .. } | Kind::NodeSilent { .. } => ". Telephone the hall",
            Kind::DistrictNotKnown | Kind::NodeNotReady { .. } => ". Telephone the district",
            Kind::NoNode { .. } => ". Install exam servers for the district or their exam centres, or seat them elsewhere",
            Kind::PaperNotReleased { .. } => ". Release it, or schedule its release",
            Kind::Unreplicated { .. } => ". Have the district check both",
            Kind::SittingNotDelivered { .. } => ". Mend the line, or send the district a bundle. The main server cannot see an import: this alarm stays until the district is heard or the sitting ends",
            Kind::AnswersOutstanding { .. } => super::venues::VenueCause::AnswersOutstanding.remedy(),
            Kind::Venues { cause, .. } => cause.remedy(),
            Kind::ConnectionsStalled => ". The exam server's status names their address: have it blocked there, unless candidates use it",
            Kind::NodeRunsTwice => ". Stop the copy when nobody sits there, and join that machine under a name of its own",
        }
    }
}

fn skew(place: &AlarmPlace, ahead_ms: i64) -> String {
    let seconds = ahead_ms.unsigned_abs().saturating_add(500) / 1_000;
    let (minutes, seconds) = (seconds / 60, seconds % 60);
    let direction = if ahead_ms < 0 { "behind" } else { "ahead of" };
    format!("the clock of {place} is {minutes} min {seconds} s {direction} the main server's time")
}

fn certificate(place: &AlarmPlace, days_left: i64, cause: Cause) -> String {
    let ends = ends(days_left);
    match cause {
        Cause::NotRenewed => format!("{place}: its certificate was not renewed and {ends}"),
        Cause::ExternalIssuer => format!("{place}: its HTTPS certificate {ends}. Others issued it"),
        Cause::AwaitsIdle => format!(
            "{place}: its HTTPS certificate {ends}. The new one is used when nobody sits and no sitting is near, in the last {URGENT_DAYS} days when nobody sits"
        ),
    }
}

fn ends(days_left: i64) -> String {
    match days_left {
        ..0 => "HAS ENDED".to_owned(),
        0..=URGENT_DAYS => format!("ends in {days_left} days: ACT TODAY"),
        _ => format!("ends in {days_left} days"),
    }
}

fn silence(seconds: Option<f64>) -> String {
    match seconds {
        Some(seconds) if seconds < 120.0 => format!("for {seconds:.0} seconds"),
        Some(seconds) => format!("for {:.0} minutes", (seconds / 60.0).floor()),
        None => "since the main server started".to_owned(),
    }
}
