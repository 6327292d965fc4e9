//! Chooses the wording of an act that needs approval.

use super::{
    blocks::{Audience, Outline},
    closings, keys, people, programmes, results, sittings,
};
use crate::access::approvals::ActPreview;

/// Words what an act would do. The first and the second officer read the same.
pub fn act(preview: &ActPreview, audience: Audience<'_>) -> Outline {
    Outline::new(|out| {
        match preview {
            ActPreview::Change(change) => sittings::change(out, change, audience.now),
            ActPreview::Releases(plan) => sittings::releases(out, plan),
            ActPreview::Zone(change) => sittings::zone(out, change),
            ActPreview::Key(key) => keys::correction(out, key, audience),
            ActPreview::Marks(marks) => keys::marks(out, marks),
            ActPreview::Closing(found) => closings::closing(out, found, audience.reader),
            ActPreview::Exception(exception) => closings::exception(out, exception, audience.reader),
            ActPreview::WriteOff(site) => out.say(closings::outstanding(site)),
            ActPreview::Rules(rules) => results::rules(out, rules, audience.exam),
            ActPreview::Order(order) => results::order(out, order),
            ActPreview::Adjustment(order) => results::adjustment(out, order),
            ActPreview::Publication(publication) => results::publication(out, publication, audience.exam),
            ActPreview::Debarment(change) => people::debarment(out, change),
            ActPreview::CertificateRule(change) => programmes::certificate_rule(out, change),
        }
        for other in preview.other_exams() {
            people::other_exam(out, other, audience.ticked);
        }
    })
}
