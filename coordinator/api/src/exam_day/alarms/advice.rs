//! The text of an alarm for somebody at a terminal. Where a command helps, it replaces the general remedy. The service
//! layer never calls this module.

use super::{Alarm, AlarmKind as Kind, CertificateCause as Cause, venues::VenueCause};

impl Alarm {
    /// Returns the text that `parikshactl status` prints. In contrast, `to_string` names no command.
    pub fn command_line_text(&self) -> String {
        self.problem() + &self.command_line_remedy()
    }

    #[rustfmt::skip] // One kind a line reads as a table.
    fn command_line_remedy(&self) -> String {
        let (place, is_node) = (self.place.to_string(), self.place.node.is_some());
        match &self.kind {
            Kind::UnseenIncidents { omitted: 0 } => ", give `parikshactl incident seen`".into(),
            Kind::UnseenIncidents { .. } => ". `parikshactl incident list` shows all; when you have looked at them, give `parikshactl incident seen`".into(),
            Kind::NearLimit { .. } if is_node => format!(". When nobody sits there, give `parikshactl node remove {place}` and join it anew"),
            Kind::SittingsLost { .. } => ". `parikshactl sitting lost` shows them, `parikshactl sitting take-back NUMBER` plans one again as it was".into(),
            Kind::ClosingLost { exam: Some(exam), .. } => format!(". If `parikshactl sitting lost` shows sittings of it, take those back first. Then take the closing back from the board's copy: `parikshactl exam take-back {exam} DIR`"),
            Kind::ClosingLost { exam: None, .. } => ". Create the exam under its old name, and take back what `parikshactl sitting lost` shows. Then take the closing back from the board's copy: `parikshactl exam take-back EXAM DIR`. If it was a test, there is no such copy: let its examiner create it again under its old title".into(),
            Kind::ResultOutdated { exam, .. } => format!(". Publish a revised result: `parikshactl exam publish {exam} --stage correction --note TEXT`"),
            Kind::CorrectionNotScheduled { exam, publication } => format!(". This ends when it goes live. If it has no time yet, put it there: `parikshactl portal schedule {exam} {publication} --at now`"),
            Kind::OfficerReset { account, .. } => format!(". Unless the board wants that, an officer must cancel it: `parikshactl account cancel-reset \"{account}\"`"),
            Kind::WildcardAddress { .. } if is_node => ": give `pariksha-node move` there".into(),
            Kind::CertificateEnds { cause: Cause::NotRenewed, .. } if is_node => ". Give it a line to the main server, or carry a file: `pariksha-node renew request` there begins that".into(),
            Kind::CertificateEnds { cause: Cause::NotRenewed, .. } => ". Check its clock and its file cluster.key. If that does not help, stop it and give `pariksha-coordinator renew`".into(),
            Kind::GrantsNotConfirmed { .. } => ". Remove those that the board does not know, and confirm the others: `parikshactl account confirm`".into(),
            Kind::LinksNotApproved { .. } => ": `parikshactl portal links` lists the addresses".into(),
            Kind::CaBeingReplaced => ": `parikshactl ca show` says what is left to do".into(),
            Kind::CaEnds { .. } => ". Replace it: `parikshactl ca replace`".into(),
            Kind::WebCertificateEnds { .. } => ". Renew it: `parikshactl web renew`".into(),
            Kind::UpgradeUnfinished => ": `parikshactl upgrade finish` says what holds it up".into(),
            Kind::TooFewCoordinators { .. } => ". Add the next: `parikshactl coordinator invite`".into(),
            Kind::ConnectionsStalled => ". `pariksha-node status` there names their address: have it blocked, unless candidates use it".into(),
            Kind::Unreplicated { .. } => ". Have the district give `pariksha-node doctor` on both".into(),
            Kind::SittingNotDelivered { .. } => {
                let district = if place.contains(' ') { format!("\"{place}\"") } else { place };
                format!(". Mend the line, or write `parikshactl district bundle {district} --out FILE` and have `pariksha-node feed import FILE` given there. The main server cannot see an import: this alarm stays until the district is heard or the sitting ends")
            }
            Kind::Venues { cause: VenueCause::NotDelivered, .. } => ". Mend the line, or write `parikshactl district bundle DISTRICT --venue NAME --out FILE` and have `pariksha-node feed import FILE` given there".into(),
            Kind::AnswersOutstanding { .. } | Kind::Venues { cause: VenueCause::AnswersOutstanding, .. } => {
                let sitting = self.place.sitting.as_ref().map_or(0, |named| named.id);
                format!(". Telephone the district: give those exam servers a line, or carry the file of `pariksha-node log export` from each, and wipe no disk. `parikshactl sitting show {sitting}` lists them. If a disk is lost: `parikshactl sitting write-off {sitting}`")
            }
            _ => self.remedy().into(),
        }
    }
}
